"""Template data for the application, its budget and the request for completion."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.documents.files.domain import clean_filename_part
from app.documents.word import parse_prose
from app.funding.applications.documents import Context, head, labelled, numbered, table
from app.funding.applications.domain import ApplicationState, changes, differences, tailoring
from app.funding.applications.domain.budget import (
    ASSOCIATION,
    TOGETHER,
    ApplicationBudget,
    Cost,
    budget_of,
    category_words,
    form_words,
)
from app.funding.applications.domain.form import BUDGET, Content, Field, Section, ShownTable, Sort
from app.funding.applications.models import Application, CompletionRequest, Submission
from app.funding.applying.domain import completions
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.money import NBSP, format_kronor
from app.kernel.text.swedish import capfirst, format_datetime, format_day

OURS = "Samordningsförbundet"
_PERIODS = 4  # beside each other in one table
_SHARE = 10_000  # hundredths of a percent


def budget_parts(answers: Mapping[str, Any]) -> list[Context]:
    """Build the budget's tables with totals, omitting tables without rows."""
    budget = budget_of(answers)
    if not (budget.costs or budget.financing or budget.applied):
        return [{"rubrik": "", "text": [{"stycke": "—"}]}]
    return [
        *_by_category(budget),
        *_cost_rows(budget),
        _financing(budget),
        *_applied(budget),
    ]


def amount(ore: int) -> str:
    """Format öre as kronor without the unit, which the table's heading gives."""
    return format_kronor(ore, unit=False)


def _by_category(budget: ApplicationBudget) -> list[Context]:
    """Build tables of costs by category and period, split when the periods do not fit."""
    chunks = [
        budget.periods[start : start + _PERIODS]
        for start in range(0, len(budget.periods), _PERIODS)
    ] or [()]
    return [
        _category_table(budget, chunk, first=number == 0, last=number == len(chunks) - 1)
        for number, chunk in enumerate(chunks)
    ]


def _category_table(
    budget: ApplicationBudget, chunk: Sequence[str], *, first: bool, last: bool
) -> Context:
    totals = budget.by_category()
    rows = [
        [category_words(name), *(amount(_sum(budget, name, period)) for period in chunk)]
        + ([amount(total)] if last else [])
        for name, total in totals.items()
    ]
    by_period = budget.by_period()
    sums = ["Summa kostnader", *(amount(by_period[period]) for period in chunk)]
    heads = ["Kostnadsslag, kronor", *chunk]
    if last:
        heads, sums = [*heads, "Summa"], [*sums, amount(budget.total_cost)]
    title = "Kostnader per period" if first else "Kostnader per period, fortsättning"
    return amounts_part(title, heads, rows, [sums])


def _sum(budget: ApplicationBudget, category: str, period: str) -> int:
    return sum(one.amounts.get(period, 0) for one in budget.costs if one.category == category)


def _cost_rows(budget: ApplicationBudget) -> list[Context]:
    """Build the table of individual costs, if any has its own text or financier."""
    told = any(
        cost.financier != TOGETHER or cost.text not in {"", category_words(cost.category)}
        for cost in budget.costs
    )
    if not told:
        return []
    rows = [[_cost_words(cost), amount(cost.total)] for cost in budget.costs]
    heads = ["Kostnad", "Kronor"]
    sums = ["Summa kostnader", amount(budget.total_cost)]
    return [amounts_part("Kostnaderna rad för rad", heads, rows, [sums])]


def _cost_words(cost: Cost) -> str:
    """Return "Personal: projektledare, betalas av Region Västerbotten"."""
    category = category_words(cost.category)
    words = f"{category}: {cost.text}" if cost.text not in {"", category} else category
    payer = OURS if cost.financier == ASSOCIATION else cost.financier
    return words if cost.financier == TOGETHER else f"{words}, betalas av {payer}"


def _financing(budget: ApplicationBudget) -> Context:
    payers = [(f"{one.financier}, {_form_words(one.form)}", one.ore) for one in budget.financing]
    payers.append((f"{OURS}, söks i den här ansökan", budget.total_applied))
    rows = [[words, _share(ore, budget), amount(ore)] for words, ore in payers]
    sums = ["Summa finansiering", "", amount(budget.total_financing)]
    heads = ["Finansiär", "Andel av kostnaden", "Kronor"]
    return {
        **amounts_part("Finansiering", heads, rows, [sums]),
        "anmarkning": _adds_up(budget),
    }


def _form_words(form: str) -> str:
    words = form_words(form)
    return words if words[1:2].isupper() else f"{words[:1].lower()}{words[1:]}"


def _share(ore: int, budget: ApplicationBudget) -> str:
    """Return a share of the costs in percent with two decimals: "66,54 %"."""
    if not budget.total_cost:
        return ""
    hundredths = (ore * _SHARE * 2 + budget.total_cost) // (budget.total_cost * 2)
    return f"{hundredths // 100},{hundredths % 100:02d}{NBSP}%"


def _adds_up(budget: ApplicationBudget) -> str:
    left = budget.total_cost - budget.total_financing
    if not left:
        return "Kostnader och finansiering går ihop."
    word = "saknas" if left > 0 else "är för mycket"
    return (
        "Kostnader och finansiering går inte ihop: "
        f"{format_kronor(abs(left))} {word} i finansieringen."
    )


def _applied(budget: ApplicationBudget) -> list[Context]:
    if not budget.applied:
        return []
    rows = [[str(year), amount(ore)] for year, ore in sorted(budget.applied.items())]
    sums = ["Summa", amount(budget.total_applied)]
    return [amounts_part(f"Söks av {OURS.lower()}", ["År", "Kronor"], rows, [sums])]


def amounts_part(
    title: str,
    heads: Sequence[str],
    rows: Sequence[Sequence[str]],
    sums: Sequence[Sequence[str]],
) -> Context:
    """Build a titled template table of amounts, whose first column is text."""
    whole = table(heads, rows) | {"summor": [numbered(row) for row in sums]}
    return {"rubrik": title, f"belopp{len(heads)}": [whole]}


_EMPTY = "—"
_CARDS_FROM = 5  # columns; so many do not fit beside each other on paper
_SHORT = frozenset(Sort) - {Sort.TEXT, Sort.ROWS}


def section_parts(section: Section, answers: Mapping[str, Any] | None) -> list[Context]:
    """Build a form page's document parts: short answers grouped, texts and tables apart.

    An unanswered question reads "—" if it is required, and is otherwise left out.
    """
    found = answers or {}
    if section.key == BUDGET:
        asked = any(field.name == "costs" for field in section.fields)
        return budget_parts(found) if asked else _applied(budget_of(found))
    parts: list[Context] = []
    for field in section.fields:
        value = found.get(field.name)
        if value in (None, "", []) and not field.required:
            continue
        if field.sort in _SHORT:
            _fact(parts, field.label, answer(field, value))
        else:
            # A page with one question of its own name needs no second heading.
            heading = "" if field.label == section.title else field.label
            parts.append({"rubrik": heading, **_part(field, value)})
    return parts


def _fact(parts: list[Context], label: str, text: str) -> None:
    """Append a short answer to the preceding group of short answers, or start one."""
    if not parts or "uppgifter" not in parts[-1]:
        parts.append({"rubrik": "", "uppgifter": []})
    parts[-1]["uppgifter"].append({"etikett": label, "text": text})


def _part(field: Field, value: Any) -> Context:
    if field.sort is Sort.TEXT:
        return {"text": parse_prose(value, pasted=True) if value else [{"stycke": _EMPTY}]}
    rows = [row for row in value or () if isinstance(row, Mapping)]
    if not rows:
        return {"text": [{"stycke": _EMPTY}]}
    if len(field.fields) >= _CARDS_FROM:
        return {"kort": _cards(field, rows)}
    cells = ([_in_table(one, row.get(one.name)) for one in field.fields] for row in rows)
    return {f"tabell{len(field.fields)}": [table([one.label for one in field.fields], cells)]}


def _cards(field: Field, rows: Sequence[Mapping[str, Any]]) -> list[Context]:
    return [
        {
            "rubrik": f"{capfirst(field.row_word)} {number}",
            "uppgifter": [
                {"etikett": column.label, "text": answer(column, row.get(column.name))}
                for column in field.fields
                if row.get(column.name) not in (None, "") or column.required
            ],
        }
        for number, row in enumerate(rows, start=1)
    ]


def _in_table(column: Field, value: Any) -> str:
    return "" if value in (None, "") and not column.required else answer(column, value)


def answer(field: Field, value: Any) -> str:
    """Format one answer for the document; "—" when it is empty."""
    if value is None or value in ("", []):
        return _EMPTY
    if field.sort in {Sort.WHOLE, Sort.EURO}:
        return f"{value:,}".replace(",", NBSP)
    return str(value) if field.sort is Sort.DAY else differences.words(field, value)


@dataclass(frozen=True, slots=True)
class Sending:
    """The details of one submission, printed at the end of the document."""

    number: int
    at: datetime
    by: str
    sha256: str


@dataclass(frozen=True, slots=True)
class AttachedFile:
    """An attachment as the document lists it."""

    title: str
    filename: str
    sha256: str


def application_context(
    session: Session,
    application: Application,
    content: Content,
    files: Iterable[AttachedFile],
    *,
    sending: Sending | None = None,
) -> Context:
    """Build the data for the ANSOKAN template; marked as a draft without a submission."""
    kind = application.about if sending else "Utkast till ansökan"
    name, by = application.name or "Ansökan utan namn", application.applicant or "Sökande"
    day = clock.local_date(sending.at) if sending else None
    return {
        **head(session, kind, name, application.case_number, by=by, day=day),
        "utkast": "" if sending else _draft_words(application),
        "sammanfattning": _summary(application),
        "sektioner": _change(application, content)
        + [
            {"rubrik": section.title, "svar": section_parts(section, content.get(section.key))}
            for section in tailoring.sections(tailoring.as_answered(application.form, content))
            if section.key != changes.AMOUNTS
        ],
        "bilagor": [
            {"nr": str(nr), "titel": one.title, "fil": one.filename, "sha256": one.sha256}
            for nr, one in enumerate(files, start=1)
        ],
        "inskickning": _sending(sending),
    }


def _compared(shown: ShownTable) -> Context:
    """Build the document part with a change's before/after table."""
    both = table([column.label for column in shown.columns], shown.rows)
    return {"rubrik": "Ändringar", "svar": [{"rubrik": "", "tabell3": [both]}]}


def _change(application: Application, content: Content) -> list[Context]:
    change = application.form.change
    if change is None:
        return []
    return [_compared(changes.side_by_side(change, changes.asked_for(change, content)))]


def declining_context(
    session: Session, application: Application, *, by: str, reason: str
) -> Context:
    """Build the ANSOKAN template data for the notice that an applicant declines a grant."""
    facts = {
        "Sökande": application.applicant,
        "Ansökan gällde": application.kind_words,
        "Avstår från": f"Beslutet i {application.paragraph_label}, {application.decided_on}",
        "Anmält av": by,
    }
    return {
        **application_context(session, application, {}, ()),
        "dokumenttyp": "Anmälan om avstående",
        "utkast": "",
        "sammanfattning": [{"etikett": label, "text": text} for label, text in facts.items()],
        "sektioner": [
            _compared(changes.declined(ruling_queries.granted_by_year(session, [application.id]))),
            {"rubrik": "Skäl", "svar": [{"rubrik": "", "text": parse_prose(reason, pasted=True)}]},
        ],
    }


def _draft_words(application: Application) -> str:
    if application.state is ApplicationState.DRAFT:
        return "Utkast. Ansökan är inte inskickad."
    return "Utkast till komplettering. Ändringarna är inte inskickade."


def _summary(application: Application) -> list[dict[str, str]]:
    """Build the summary rows at the top of the application, omitting unknown values."""
    rows = (
        ("Sökande", application.applicant),
        ("Organisationsnummer", "" if application.topic else application.organisation_number),
        ("Ansökan gäller", application.kind_words),
        ("Inriktning", application.direction_words),
        ("Period", "" if application.topic else span(application.starts_on, application.ends_on)),
        (
            "Sökt belopp",
            format_kronor(application.applied_ore) if application.applied_ore > 0 else "",
        ),
        ("Diarienummer", application.case_number),
        ("Utlysning", application.call.title if application.call else ""),
    )
    return labelled(rows)


def span(first: date | None, last: date | None) -> str:
    """Return "2017-04-03–2020-03-31", or what is known of it."""
    return "–".join(day.isoformat() for day in (first, last) if day)


def _sending(sending: Sending | None) -> Mapping[str, str]:
    if sending is None:
        return {"nummer": "", "tid": "", "av": "", "sha256": ""}

    return {
        "nummer": str(sending.number),
        "tid": format_datetime(sending.at),
        "av": sending.by,
        "sha256": sending.sha256,
    }


def application_filename(application: Application, number: int) -> str:
    """Build "Ansökan Vägen vidare.docx", with "utkast" or a later submission's number."""
    name = clean_filename_part(application.name) or "utan namn"
    tail = " utkast" if not number else f" {number}" if number > 1 else ""
    return f"Ansökan {name}{tail}.docx"


def rebuilt_context(session: Session, application: Application, found: Submission) -> Context:
    """Rebuild a submission's template data from its frozen answers, if none was stored."""
    files = [AttachedFile(**one) for one in found.content["files"]]
    sending = Sending(found.number, found.submitted_at, found.submitted_by, found.sha256)
    return application_context(
        session, application, found.content["sections"], files, sending=sending
    )


_HOW_TO_ANSWER = (
    (
        "Ändra i ansökan, i de delar som står ovan, och skicka kompletteringen. Resten av ansökan "
        "är låst så länge."
    ),
    "Den tidigare ansökan sparas som den är. Vi ser vad ni har ändrat.",
    (
        "Ansökan bereds inte vidare förrän kompletteringen har kommit. Kontakta oss om ni behöver "
        "mer tid."
    ),
)


def completion_context(
    session: Session, application: Application, made: CompletionRequest
) -> Context:
    """Build the KOMPLETTERING template data for a request for completion."""
    association = organisation_queries.get_association(session)
    known = completions.every_title(application.form_version)
    heading = f"Komplettera {application.about.lower()}: {application.name}"
    day = clock.local_date(made.sent_at)
    return {
        **head(session, "Begäran om komplettering", heading, application.case_number, day=day),
        "mottagare": application.organisation,
        "insats": application.name,
        "svar_senast": made.due_on.isoformat(),
        "inledning": completions.lead_in(format_day(made.due_on)),
        "punkter": [
            {
                "nr": str(point.position),
                "del": known[point.key],
                "text": parse_prose(point.text, pasted=True),
            }
            for point in made.points
        ],
        "meddelande": parse_prose(made.message, pasted=True),
        "svara": list(_HOW_TO_ANSWER),
        "handlaggare": made.sent_by,
        "kontakt": ", ".join(filter(None, (association.email, association.telephone))),
    }
