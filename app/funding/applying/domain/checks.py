"""Check an application's completeness and timeliness before submission. Pure.

An answer's format is checked when it is saved (``applications.domain.answers``); this module checks
what is required and what must agree across pages.
"""

import hashlib
import json
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from enum import StrEnum
from typing import Any

from app.funding.applications.domain import budget, call_form
from app.funding.applications.domain.answers import TRUNCATION_MARK
from app.funding.applications.domain.call_form import Requirement, TailoredForm, find_section
from app.funding.applications.domain.calls import compute_last_day
from app.funding.applications.domain.error_messages import KIND_CODE, FormProblem, build_error, build_warning
from app.funding.applications.domain.form import BUDGET, PURPOSES, Answers, Content, Field, FieldType, Section
from app.funding.applications.domain.states import ApplicationKind
from app.kernel.core.money import NBSP


def check_application(
    form: TailoredForm, content: Content, *, today: date, continues_grant: bool, attached_titles: Collection[str] = ()
) -> tuple[FormProblem, ...]:
    """Return an application's errors and warnings, in the form's order.

    ``today`` decides which state aid counts; ``continues_grant`` means that the application was
    begun from a granted initiative. An application without errors may be submitted.
    """
    form = call_form.narrow_form_to_answers(form, content)
    pages = call_form.list_sections(form)
    problems = [problem for page in pages for problem in _check_required(page, content)]
    cross_page_problems = [problem for check in _CHECKS for problem in check(content, today)]
    if not continues_grant:
        cross_page_problems += [*_check_kind(content), *_check_start(content, today)]
    problems += [problem for problem in cross_page_problems if _applies_to_form(form, problem)]
    for attachment in call_form.list_missing_attachments(form, attached_titles):
        problems.append(build_error(call_form.FILES, "file", "attachment", f"Lägg till bilagan ”{attachment.label}”."))
    order = [*(page.key for page in pages), call_form.FILES]
    return tuple(sorted(problems, key=lambda problem: order.index(problem.section)))


def is_left_to_file(problem: FormProblem) -> bool:
    """Tell whether the office may leave this out when it registers a file: people, purpose, a change's reasons."""
    return problem.section in {"contacts", "purpose"} or (problem.field, problem.code) == ("reason", "required")


def _applies_to_form(form: TailoredForm, problem: FormProblem) -> bool:
    """Return whether the form has the problem's field and, for an error, requires it."""
    page = find_section(form, problem.section)
    names = {field.name for field in page.fields} if page else set()
    if problem.code == budget.DISAGREES:  # about two tables, of which the costs may be there alone
        return "costs" in names
    is_optional = form.get_requirement(problem.section, problem.field) is Requirement.OPTIONAL
    return problem.field.partition("-")[0] in names and not (is_optional and problem.level == "error")


def _check_required(section: Section, content: Content) -> Iterator[FormProblem]:
    """Yield errors for a page's truncated answers and, outside the budget, missing ones."""
    answers = content.get(section.key) or {}
    for field in section.fields:
        if TRUNCATION_MARK in str(answers.get(field.name)):
            text = f"Svaret under ”{field.label}” var för långt. Korta det, och ta bort {TRUNCATION_MARK}."
            yield build_error(section.key, field.name, "cut", text)
        if section.key != BUDGET:
            yield from _check_required_field(section, field, answers.get(field.name))


def _check_required_field(section: Section, field: Field, value: Any) -> Iterator[FormProblem]:
    if field.sort is FieldType.ROWS:
        yield from _check_required_rows(section, field, value or ())
    # Rule F3 has its own error message for the purposes.
    elif field.required and field.choices is not PURPOSES and value in (None, "", []):
        yield build_error(section.key, field.name, "required", _describe_missing_answer(field))


def _check_required_rows(section: Section, field: Field, rows: Sequence[Answers]) -> Iterator[FormProblem]:
    """Yield errors for too few rows and for empty required cells."""
    if len(rows) < field.at_least:
        minimum_text = _AT_LEAST[min(field.at_least, len(_AT_LEAST) - 1)]
        text = f"Fyll i {minimum_text} under ”{field.label}”."
        yield build_error(section.key, field.name, "rows.too_few", text)
    for index, row in enumerate(rows):
        for column in field.fields:
            if column.required and row.get(column.name) in (None, "", []):
                path = f"{field.name}-{index}-{column.name}"
                text = f"{_describe_missing_answer(column)[:-1]} på rad {index + 1} under ”{field.label}”."
                yield build_error(section.key, path, "required", text)


_AT_LEAST = ("minst en rad", "minst en rad", "minst två rader", "minst tre rader")
_CHOICE_TYPES = {FieldType.CHOICE, FieldType.CHOICES, FieldType.MUNICIPALITIES}


def _describe_missing_answer(field: Field) -> str:
    if field.sort is FieldType.YES_NO:
        return f"Svara på frågan ”{field.label}”."
    if field.sort in _CHOICE_TYPES:
        return f"Gör ett val under ”{field.label}”."
    return f"Fyll i ”{field.label}”."


_CONTINUATION_LABELS: Mapping[Any, str] = {
    ApplicationKind.EXTENSION: "En förlängning",
    ApplicationKind.CHANGE: "En ändring",
}


def _check_kind(content: Content) -> Iterator[FormProblem]:
    """Refuse an extension or a change that was not begun from what it extends or changes."""
    kind = (content.get("initiative") or {}).get("kind")
    if kind_label := _CONTINUATION_LABELS.get(kind):
        text = (
            f"{kind_label} söks från en beviljad insats. Öppna insatsen och välj "
            "”Ansök om förlängning eller ändring”, eller välj ”Ny insats” här."
        )
        yield build_error("initiative", "kind", KIND_CODE, text)


def _check_start(content: Content, today: date) -> Iterator[FormProblem]:
    """Warn when the start date has passed, as when last year's form is reused."""
    starts_on = (content.get("initiative") or {}).get("starts_on")
    if starts_on and starts_on < today.isoformat():
        text = f"Startdatumet {starts_on} har passerat. Se över insatsens tid och åren i budgeten."
        yield build_warning("initiative", "starts_on", "start.passed", text)


def _check_giro(content: Content, _today: date) -> Iterator[FormProblem]:
    """Require a bankgiro or a plusgiro number."""
    organisation = content.get("organisation") or {}
    if not organisation.get("bankgiro") and not organisation.get("plusgiro"):
        text = "Fyll i bankgiro eller plusgiro, så att medel kan betalas ut."
        yield build_error("organisation", "bankgiro", "giro.missing", text)


def _check_owner(content: Content, _today: date) -> Iterator[FormProblem]:
    """Warn that an association should not own a project itself (rule F31)."""
    if (content.get("organisation") or {}).get("form") == "coordination":
        yield build_warning(
            "organisation",
            "form",
            "owner.association",
            "Sökanden är ett samordningsförbund. Ett förbund bör inte självt äga ett projekt som får ESF-stöd.",
        )


def _check_contacts(content: Content, _today: date) -> Iterator[FormProblem]:
    """Require both a contact person and a signatory, if anybody is listed."""
    people = (content.get("contacts") or {}).get("people") or ()
    roles = {row.get("role") for row in people}
    for role, role_label in (("contact", "kontaktperson"), ("signatory", "behörig firmatecknare")):
        if people and role not in roles:
            yield build_error("contacts", "people", f"contacts.no_{role}", f"Ange minst en {role_label}.")


_MIN_AGE, _MAX_AGE = 16, 64


def _check_target_group(content: Content, _today: date) -> Iterator[FormProblem]:
    """Warn of ages outside 16–64, and require a non-empty group (rule F4, rule F6)."""
    answers = content.get("target_group") or {}
    ages = [answers.get("age_from"), answers.get("age_to")]
    if any(age is not None and not _MIN_AGE <= age <= _MAX_AGE for age in ages):
        text = (
            "Åldern ligger utanför 16–64 år, som förbundets insatser riktar sig till. "
            "Förklara varför i beskrivningen av målgruppen."
        )
        yield build_warning("target_group", "age_from", "ages.outside", text)
    counts = [answers.get(name) for name in ("women", "men", "other")]
    if None not in counts[:2] and not any(counts):
        text = "Ange hur många kvinnor, män eller övriga som insatsen är till för."
        yield build_error("target_group", "women", "target_group.nobody", text)


def _check_purpose(content: Content, _today: date) -> Iterator[FormProblem]:
    """Require one of the purposes in 7 § (rule F3, FinsamL 7 §)."""
    if not (content.get("purpose") or {}).get("purposes"):
        text = "Välj minst en av förbundets uppgifter enligt 7 § lagen om finansiell samordning."
        yield build_error("purpose", "purposes", "purpose.none", text)


MEMBER_PARTY_TYPES = frozenset({"state_af", "state_fk", "region", "municipality"})
PARTIES_CODE = "parties.one_type"
"""The code of the lack that the office may override (rule F5)."""

_PARTY_TYPES_NEEDED = 2


def _check_parties(content: Content, _today: date) -> Iterator[FormProblem]:
    """Require two types of party to share the need; two kommuner are one type (rule F5)."""
    rows = (content.get("parties") or {}).get("parties") or ()
    types = {row.get("party_type") for row in rows} & MEMBER_PARTY_TYPES
    if rows and len(types) < _PARTY_TYPES_NEEDED:
        yield build_error(
            "parties",
            "parties",
            PARTIES_CODE,
            "Minst två slags parter ska dela behovet: Arbetsförmedlingen, Försäkringskassan, "
            "region eller kommun. Två kommuner räknas som ett slag.",
        )


def _check_plan(content: Content, _today: date) -> Iterator[FormProblem]:
    """Warn about activities that fall outside the initiative's period."""
    period = content.get("initiative") or {}
    starts_on, ends_on = period.get("starts_on"), period.get("ends_on")
    rows = (content.get("activities") or {}).get("plan") or ()
    if not starts_on or not ends_on:
        return
    for index, row in enumerate(rows):
        begins, ends = row.get("starts_on") or starts_on, row.get("ends_on") or ends_on
        if begins < starts_on or ends > ends_on:
            text = f"Aktiviteten på rad {index + 1} ligger utanför insatsens tid."
            yield build_warning("activities", f"plan-{index}-starts_on", "plan.outside", text)


AID_CEILING = 300_000
"""Euro of state aid of minor importance in three years (rule DEMIN)."""

_AID_YEARS = 3


def _check_state_aid(content: Content, today: date) -> Iterator[FormProblem]:
    """Require details of state aid received, and warn above the ceiling (rule DEMIN)."""
    answers = content.get("state_aid") or {}
    aids = answers.get("aids") or ()
    if answers.get("received") == "yes" and not aids:
        text = "Fyll i vilket stöd organisationen har fått, från vem och hur mycket."
        yield build_error("state_aid", "aids", "aid.missing", text)
    since = _years_before(today, _AID_YEARS).isoformat()
    euro = sum(row.get("euro") or 0 for row in aids if (row.get("granted_on") or since) >= since)
    if euro > AID_CEILING:
        amount = f"{euro:,}".replace(",", NBSP)
        text = f"Stöden de senaste tre åren är {amount} euro. Taket för stöd av mindre betydelse är 300{NBSP}000 euro."
        yield build_warning("state_aid", "aids", "aid.above_ceiling", text)


def _years_before(day: date, years: int) -> date:
    """Return the same day some years before; 29 February becomes 1 March."""
    try:
        return day.replace(year=day.year - years)
    except ValueError:
        return date(day.year - years, 3, 1)


def _check_budget(content: Content, _today: date) -> Iterator[FormProblem]:
    return budget.check_budget(content.get(BUDGET), content.get("initiative") or {})


_CHECKS: Sequence[Callable[[Content, date], Iterator[FormProblem]]] = (
    _check_giro,
    _check_owner,
    _check_contacts,
    _check_target_group,
    _check_purpose,
    _check_parties,
    _check_plan,
    _check_budget,
    _check_state_aid,
)


class SectionState(StrEnum):
    """How far one page of the form has come."""

    UNTOUCHED = "coming"
    MISSING = "missing"
    WARNED = "warning"
    DONE = "done"


def compute_section_states(
    form: TailoredForm, content: Content, problems: Sequence[FormProblem]
) -> Mapping[str, SectionState]:
    """Return each page's completion state; an empty page is untouched, not in error."""
    levels: dict[str, set[str]] = {}
    for problem in problems:
        levels.setdefault(problem.section, set()).add(problem.level)
    return {
        page.key: _compute_section_state(bool(content.get(page.key)), levels.get(page.key, set()))
        for page in call_form.list_sections(form)
    }


def _compute_section_state(touched: bool, levels: set[str]) -> SectionState:  # noqa: FBT001 -- a fact
    # An empty page with only warnings needs no answers, so it counts as done.
    if not touched and levels != {"warning"}:
        return SectionState.UNTOUCHED
    if "error" in levels:
        return SectionState.MISSING
    return SectionState.WARNED if levels else SectionState.DONE


@dataclass(frozen=True, slots=True)
class Progress:
    """How many pages are done, of how many."""

    done: int
    total: int


def compute_progress(states: Mapping[str, SectionState]) -> Progress:
    """Count the pages that are complete, with or without warnings."""
    finished = {SectionState.DONE, SectionState.WARNED}
    return Progress(sum(state in finished for state in states.values()), len(states))


PREPARATION_DAYS = 21
"""So long before a meeting of the board an application has to be in, for the group to prepare."""

SENTENCES = {
    "application.only_paper": (
        "Ansökan skrivs av den sökande själv. Bara en ansökan på papper skickas in av kansliet."
    ),
    "application.received_in_future": ("Datumet {day} ligger i framtiden. Ange den dag då ansökan kom in."),
    "application.received_missing": "Ange vilken dag ansökan kom in.",
    "application.scan_missing": "Välj den inskannade filen, så som ansökan kom in.",
    "application.reason_missing": "Skriv skälet. Det antecknas i ärendets logg.",
    "application.reopen_past": "Datumet {day} har passerat. Ange en dag från och med i dag.",
    "application.only_drafts": ("Ansökan är redan inskickad. Be i stället om komplettering, så kan den sökande ändra."),
    "application.board_has_treated_it": (
        "Protokollet visar att styrelsen har behandlat ansökan, eller så är det låst. Återtogs ansökan före beslutet "
        "rättar du paragrafen först. Annars står beslutet kvar, och du registrerar efter justeringen att "
        "sökanden avstår."
    ),
    "application.board_treats_it": (
        "Styrelsen behandlar ansökan på sitt sammanträde, och då kan den inte återtas här. Kontakta kansliet."
    ),
}


def to_canonical_json(content: Mapping[str, Any]) -> bytes:
    """Return the snapshot as bytes: JSON with sorted names and no spaces, in UTF-8."""
    return json.dumps(content, ensure_ascii=False, sort_keys=True, separators=(",", ":"), allow_nan=False).encode()


def hash_submission(content: Mapping[str, Any]) -> str:
    """Return the hex SHA-256 of a submission snapshot's canonical JSON."""
    return hashlib.sha256(to_canonical_json(content)).hexdigest()


def is_late(received_on: date, *, closes_on: date | None, reopened_until: date | None) -> bool:
    """Return whether a date is after both the closing date and any extension."""
    last_day = compute_last_day(closes_on, reopened_until)
    return last_day is not None and received_on > last_day


def compute_earliest_board_day(received_on: date) -> date:
    """Return the first date that the board could consider an application received then."""
    return received_on + timedelta(days=PREPARATION_DAYS)


def list_blocking_problems(problems: Iterable[FormProblem], *, parties_override: bool) -> tuple[FormProblem, ...]:
    """Return the errors that block submission.

    One party type is enough when the office has said so (rule F5).
    """
    return tuple(
        problem
        for problem in problems
        if problem.level == "error" and not (parties_override and problem.code == PARTIES_CODE)
    )
