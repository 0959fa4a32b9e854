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

from app.funding.applications.domain import ApplicationKind, budget, tailoring
from app.funding.applications.domain.answers import CUT
from app.funding.applications.domain.form import (
    BUDGET,
    PURPOSES,
    Answers,
    Content,
    Field,
    Section,
    Sort,
)
from app.funding.applications.domain.refusals import KIND_CODE, Lack, error, warning
from app.funding.applications.domain.tailoring import Ask, TailoredForm, section
from app.kernel.core.money import NBSP


def missing(
    form: TailoredForm,
    content: Content,
    *,
    today: date,
    goes_on: bool,
    attached: Collection[str] = (),
) -> tuple[Lack, ...]:
    """Return an application's errors and warnings, in the form's order.

    ``today`` decides which state aid counts; ``continues_grant`` means that the application was
    begun from a granted initiative. An application without errors may be submitted.
    """
    form = tailoring.as_answered(form, content)
    pages = tailoring.sections(form)
    found = [lack for page in pages for lack in _required(page, content)]
    checked = [lack for check in _CHECKS for lack in check(content, today)]
    if not goes_on:
        checked += [*_check_kind(content), *_check_start(content, today)]
    found += [lack for lack in checked if _is_asked(form, lack)]
    for one in tailoring.attachments_missing(form, attached):
        found.append(
            error(tailoring.FILES, "file", "attachment", f"Lägg till bilagan ”{one.label}”.")
        )
    order = [*(page.key for page in pages), tailoring.FILES]
    return tuple(sorted(found, key=lambda lack: order.index(lack.section)))


def _is_asked(form: TailoredForm, lack: Lack) -> bool:
    """Return whether the form has the problem's field and, for an error, requires it."""
    page = section(form, lack.section)
    names = {field.name for field in page.fields} if page else set()
    if lack.code == budget.DISAGREES:  # about two tables, of which the costs may be there alone
        return "costs" in names
    eased = form.ask(lack.section, lack.field) is Ask.OPTIONAL
    return lack.field.partition("-")[0] in names and not (eased and lack.level == "error")


def _required(section: Section, content: Content) -> Iterator[Lack]:
    answers = content.get(section.key) or {}
    for field in section.fields:
        if CUT in str(answers.get(field.name)):
            text = f"Svaret under ”{field.label}” var för långt. Korta det, och ta bort {CUT}."
            yield error(section.key, field.name, "cut", text)
        if section.key != BUDGET:
            yield from _lacks_of(section, field, answers.get(field.name))


def _lacks_of(section: Section, field: Field, value: Any) -> Iterator[Lack]:
    if field.sort is Sort.ROWS:
        yield from _lacks_in_rows(section, field, value or ())
    # Rule F3 has its own error message for the purposes.
    elif field.required and field.choices is not PURPOSES and value in (None, "", []):
        yield error(section.key, field.name, "required", _ask(field))


def _lacks_in_rows(section: Section, field: Field, rows: Sequence[Answers]) -> Iterator[Lack]:
    if len(rows) < field.at_least:
        words = _AT_LEAST[min(field.at_least, len(_AT_LEAST) - 1)]
        text = f"Fyll i {words} under ”{field.label}”."
        yield error(section.key, field.name, "rows.too_few", text)
    for index, row in enumerate(rows):
        for column in field.fields:
            if column.required and row.get(column.name) in (None, "", []):
                path = f"{field.name}-{index}-{column.name}"
                text = f"{_ask(column)[:-1]} på rad {index + 1} under ”{field.label}”."
                yield error(section.key, path, "required", text)


_AT_LEAST = ("minst en rad", "minst en rad", "minst två rader", "minst tre rader")
_CHOSEN = {Sort.CHOICE, Sort.CHOICES, Sort.MUNICIPALITIES}


def _ask(field: Field) -> str:
    if field.sort is Sort.YES_NO:
        return f"Svara på frågan ”{field.label}”."
    if field.sort in _CHOSEN:
        return f"Gör ett val under ”{field.label}”."
    return f"Fyll i ”{field.label}”."


_GOES_ON: Mapping[Any, str] = {
    ApplicationKind.EXTENSION: "En förlängning",
    ApplicationKind.CHANGE: "En ändring",
}


def _check_kind(content: Content) -> Iterator[Lack]:
    """Refuse an extension or a change that was not begun from what it extends or changes."""
    chosen = (content.get("initiative") or {}).get("kind")
    if what := _GOES_ON.get(chosen):
        text = (
            f"{what} söks från en beviljad insats. Öppna insatsen och välj "
            "”Ansök om förlängning eller ändring”, eller välj ”Ny insats” här."
        )
        yield error("initiative", "kind", KIND_CODE, text)


def _check_start(content: Content, today: date) -> Iterator[Lack]:
    """Warn when the start date has passed, as when last year's form is reused."""
    first = (content.get("initiative") or {}).get("starts_on")
    if first and first < today.isoformat():
        text = f"Startdatumet {first} har passerat. Se över insatsens tid och åren i budgeten."
        yield warning("initiative", "starts_on", "start.passed", text)


def _check_giro(content: Content, _today: date) -> Iterator[Lack]:
    organisation = content.get("organisation") or {}
    if not organisation.get("bankgiro") and not organisation.get("plusgiro"):
        text = "Fyll i bankgiro eller plusgiro, så att medel kan betalas ut."
        yield error("organisation", "bankgiro", "giro.missing", text)


def _check_owner(content: Content, _today: date) -> Iterator[Lack]:
    """Warn that an association should not own a project itself (rule F31)."""
    if (content.get("organisation") or {}).get("form") == "coordination":
        yield warning(
            "organisation",
            "form",
            "owner.association",
            "Sökanden är ett samordningsförbund. Ett förbund bör inte självt äga ett projekt som "
            "får ESF-stöd.",
        )


def _check_contacts(content: Content, _today: date) -> Iterator[Lack]:
    people = (content.get("contacts") or {}).get("people") or ()
    roles = {row.get("role") for row in people}
    for role, words in (("contact", "kontaktperson"), ("signatory", "behörig firmatecknare")):
        if people and role not in roles:
            yield error("contacts", "people", f"contacts.no_{role}", f"Ange minst en {words}.")


_LOWEST, _HIGHEST = 16, 64


def _check_target_group(content: Content, _today: date) -> Iterator[Lack]:
    """Warn of ages outside 16–64, and require a non-empty group (rule F4, rule F6)."""
    answers = content.get("target_group") or {}
    ages = [answers.get("age_from"), answers.get("age_to")]
    if any(age is not None and not _LOWEST <= age <= _HIGHEST for age in ages):
        text = (
            "Åldern ligger utanför 16–64 år, som förbundets insatser riktar sig till. "
            "Förklara varför i beskrivningen av målgruppen."
        )
        yield warning("target_group", "age_from", "ages.outside", text)
    counts = [answers.get(name) for name in ("women", "men", "other")]
    if None not in counts[:2] and not any(counts):
        text = "Ange hur många kvinnor, män eller övriga som insatsen är till för."
        yield error("target_group", "women", "target_group.nobody", text)


def _check_purpose(content: Content, _today: date) -> Iterator[Lack]:
    """Require one of the purposes in 7 § (rule F3, FinsamL 7 §)."""
    if not (content.get("purpose") or {}).get("purposes"):
        text = "Välj minst en av förbundets uppgifter enligt 7 § lagen om finansiell samordning."
        yield error("purpose", "purposes", "purpose.none", text)


OF_THE_ASSOCIATION = frozenset({"state_af", "state_fk", "region", "municipality"})
PARTIES_CODE = "parties.one_type"
"""The code of the lack that the office may override (rule F5)."""

_PARTY_TYPES_NEEDED = 2


def _check_parties(content: Content, _today: date) -> Iterator[Lack]:
    """Require two types of party to share the need; two kommuner are one type (rule F5)."""
    rows = (content.get("parties") or {}).get("parties") or ()
    types = {row.get("party_type") for row in rows} & OF_THE_ASSOCIATION
    if rows and len(types) < _PARTY_TYPES_NEEDED:
        yield error(
            "parties",
            "parties",
            PARTIES_CODE,
            "Minst två slags parter ska dela behovet: Arbetsförmedlingen, Försäkringskassan, "
            "region eller kommun. Två kommuner räknas som ett slag.",
        )


def _check_plan(content: Content, _today: date) -> Iterator[Lack]:
    period = content.get("initiative") or {}
    first, last = period.get("starts_on"), period.get("ends_on")
    rows = (content.get("activities") or {}).get("plan") or ()
    if not first or not last:
        return
    for index, row in enumerate(rows):
        begins, ends = row.get("starts_on") or first, row.get("ends_on") or last
        if begins < first or ends > last:
            text = f"Aktiviteten på rad {index + 1} ligger utanför insatsens tid."
            yield warning("activities", f"plan-{index}-starts_on", "plan.outside", text)


AID_CEILING = 300_000
"""Euro of state aid of minor importance in three years (rule DEMIN)."""

_AID_YEARS = 3


def _check_state_aid(content: Content, today: date) -> Iterator[Lack]:
    """Require details of state aid received, and warn above the ceiling (rule DEMIN)."""
    answers = content.get("state_aid") or {}
    aids = answers.get("aids") or ()
    if answers.get("received") == "yes" and not aids:
        text = "Fyll i vilket stöd organisationen har fått, från vem och hur mycket."
        yield error("state_aid", "aids", "aid.missing", text)
    since = _years_before(today, _AID_YEARS).isoformat()
    euro = sum(row.get("euro") or 0 for row in aids if (row.get("granted_on") or since) >= since)
    if euro > AID_CEILING:
        amount = f"{euro:,}".replace(",", NBSP)
        text = (
            f"Stöden de senaste tre åren är {amount} euro. Taket för stöd av mindre betydelse är "
            f"300{NBSP}000 euro."
        )
        yield warning("state_aid", "aids", "aid.above_ceiling", text)


def _years_before(day: date, years: int) -> date:
    """Return the same day some years before; 29 February becomes 1 March."""
    try:
        return day.replace(year=day.year - years)
    except ValueError:
        return date(day.year - years, 3, 1)


def _check_budget(content: Content, _today: date) -> Iterator[Lack]:
    return budget.lacks(content.get(BUDGET), content.get("initiative") or {})


_CHECKS: Sequence[Callable[[Content, date], Iterator[Lack]]] = (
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


def section_states(
    form: TailoredForm, content: Content, lacks: Sequence[Lack]
) -> Mapping[str, SectionState]:
    """Return each page's completion state; an empty page is untouched, not in error."""
    levels: dict[str, set[str]] = {}
    for lack in lacks:
        levels.setdefault(lack.section, set()).add(lack.level)
    return {
        page.key: _state_of(bool(content.get(page.key)), levels.get(page.key, set()))
        for page in tailoring.sections(form)
    }


def _state_of(touched: bool, levels: set[str]) -> SectionState:  # noqa: FBT001 -- a fact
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


def progress(states: Mapping[str, SectionState]) -> Progress:
    """Count the pages that are complete, with or without warnings."""
    finished = {SectionState.DONE, SectionState.WARNED}
    return Progress(sum(state in finished for state in states.values()), len(states))


PREPARATION_DAYS = 21
"""So long before a meeting of the board an application has to be in, for the group to prepare."""

SENTENCES = {
    "application.only_paper": (
        "Ansökan skrivs av den sökande själv. Bara en ansökan på papper skickas in av kansliet."
    ),
    "application.received_in_future": (
        "Datumet {day} ligger i framtiden. Ange den dag då ansökan kom in."
    ),
    "application.received_missing": "Ange vilken dag ansökan kom in.",
    "application.scan_missing": "Välj den inskannade filen, så som ansökan kom in.",
    "application.reason_missing": "Skriv skälet. Det antecknas i ärendets logg.",
    "application.reopen_past": "Datumet {day} har passerat. Ange en dag från och med i dag.",
    "application.only_drafts": (
        "Ansökan är redan inskickad. Be i stället om komplettering, så kan den sökande ändra."
    ),
    "application.board_treats_it": (
        "Styrelsen behandlar ansökan på sitt sammanträde, och då kan den inte återtas här. "
        "Kontakta kansliet."
    ),
}


def canonical(content: Mapping[str, Any]) -> bytes:
    """Return the snapshot as bytes: JSON with sorted names and no spaces, in UTF-8."""
    return json.dumps(
        content, ensure_ascii=False, sort_keys=True, separators=(",", ":"), allow_nan=False
    ).encode()


def fingerprint(content: Mapping[str, Any]) -> str:
    """Return the hex SHA-256 of a submission snapshot's canonical JSON."""
    return hashlib.sha256(canonical(content)).hexdigest()


def is_late(received_on: date, *, closes_on: date | None, reopened_until: date | None) -> bool:
    """Return whether a date is after both the closing date and any extension."""
    if closes_on is None or received_on <= closes_on:
        return False
    return reopened_until is None or received_on > reopened_until


def ready_from(received_on: date) -> date:
    """Return the first date that the board could consider an application received then."""
    return received_on + timedelta(days=PREPARATION_DAYS)


def hindering(lacks: Iterable[Lack], *, parties_override: bool) -> tuple[Lack, ...]:
    """Return the errors that block submission.

    One party type is enough when the office has said so (rule F5).
    """
    return tuple(
        lack
        for lack in lacks
        if lack.level == "error" and not (parties_override and lack.code == PARTIES_CODE)
    )
