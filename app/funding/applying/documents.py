"""Template data for the application, its budget and the request for completion."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from itertools import batched
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.documents.files.domain import clean_filename_part
from app.documents.word import parse_prose
from app.documents.word.validation import iter_texts
from app.funding.applications.documents import Context, build_header, build_labelled_rows, build_table, number_cells
from app.funding.applications.domain import answer_diff, call_form, grant_changes
from app.funding.applications.domain.budget import (
    ASSOCIATION,
    TOGETHER,
    ApplicationBudget,
    Cost,
    get_category_label,
    get_financing_form_label,
    read_budget,
)
from app.funding.applications.domain.form import BUDGET, Content, DisplayTable, Field, FieldType, Section
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application, CompletionRequest, Submission
from app.funding.applying.domain import completions
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.money import NBSP, format_kronor
from app.kernel.text.rich.stored_text import unpack_texts
from app.kernel.text.swedish import capfirst, format_datetime, format_day

ASSOCIATION_LABEL = "Samordningsförbundet"
_PERIODS_PER_TABLE = 4  # beside each other in one table
_SHARE = 10_000  # hundredths of a percent


def build_budget_parts(answers: Mapping[str, Any]) -> list[Context]:
    """Build the budget's tables with totals, omitting tables without rows."""
    budget = read_budget(answers)
    if not (budget.costs or budget.financing or budget.applied):
        return [{"rubrik": "", "text": [{"stycke": "—"}]}]
    return [
        *_build_category_tables(budget),
        *_build_cost_detail_table(budget),
        _build_financing_table(budget),
        *_build_applied_table(budget),
    ]


def format_amount(ore: int) -> str:
    """Format öre as kronor without the unit, which the table's heading gives."""
    return format_kronor(ore, unit=False)


def _build_category_tables(budget: ApplicationBudget) -> list[Context]:
    """Build tables of costs by category and period, split when the periods do not fit."""
    chunks = list(batched(budget.periods, _PERIODS_PER_TABLE, strict=False)) or [()]
    return [
        _build_category_table(budget, chunk, is_first=number == 0, is_last=number == len(chunks) - 1)
        for number, chunk in enumerate(chunks)
    ]


def _build_category_table(
    budget: ApplicationBudget, periods: Sequence[str], *, is_first: bool, is_last: bool
) -> Context:
    totals = budget.by_category()
    rows = [
        [get_category_label(name), *(format_amount(_sum_category_period(budget, name, period)) for period in periods)]
        + ([format_amount(total)] if is_last else [])
        for name, total in totals.items()
    ]
    by_period = budget.by_period()
    totals_row = ["Summa kostnader", *(format_amount(by_period[period]) for period in periods)]
    headings = ["Kostnadsslag, kronor", *periods]
    if is_last:
        headings, totals_row = [*headings, "Summa"], [*totals_row, format_amount(budget.total_cost)]
    title = "Kostnader per period" if is_first else "Kostnader per period, fortsättning"
    return build_amounts_part(title, headings, rows, [totals_row])


def _sum_category_period(budget: ApplicationBudget, category: str, period: str) -> int:
    return sum(cost.amounts.get(period, 0) for cost in budget.costs if cost.category == category)


def _build_cost_detail_table(budget: ApplicationBudget) -> list[Context]:
    """Build the table of individual costs, if any has its own text or financier."""
    has_details = any(
        cost.financier != TOGETHER or cost.text not in {"", get_category_label(cost.category)} for cost in budget.costs
    )
    if not has_details:
        return []
    rows = [[_describe_cost(cost), format_amount(cost.total)] for cost in budget.costs]
    headings = ["Kostnad", "Kronor"]
    totals_row = ["Summa kostnader", format_amount(budget.total_cost)]
    return [build_amounts_part("Kostnaderna rad för rad", headings, rows, [totals_row])]


def _describe_cost(cost: Cost) -> str:
    """Return "Personal: projektledare, betalas av Region Västerbotten"."""
    category = get_category_label(cost.category)
    description = f"{category}: {cost.text}" if cost.text not in {"", category} else category
    payer = ASSOCIATION_LABEL if cost.financier == ASSOCIATION else cost.financier
    return description if cost.financier == TOGETHER else f"{description}, betalas av {payer}"


def _build_financing_table(budget: ApplicationBudget) -> Context:
    payers = [
        (f"{contribution.financier}, {_format_financing_form(contribution.form)}", contribution.ore)
        for contribution in budget.financing
    ]
    payers.append((f"{ASSOCIATION_LABEL}, söks i den här ansökan", budget.total_applied))
    rows = [[label, _format_share(ore, budget), format_amount(ore)] for label, ore in payers]
    totals_row = ["Summa finansiering", "", format_amount(budget.total_financing)]
    headings = ["Finansiär", "Andel av kostnaden", "Kronor"]
    return {**build_amounts_part("Finansiering", headings, rows, [totals_row]), "anmarkning": _describe_balance(budget)}


def _format_financing_form(form: str) -> str:
    label = get_financing_form_label(form)
    return label if label[1:2].isupper() else f"{label[:1].lower()}{label[1:]}"


def _format_share(ore: int, budget: ApplicationBudget) -> str:
    """Return a share of the costs in percent with two decimals: "66,54 %"."""
    if not budget.total_cost:
        return ""
    hundredths = (ore * _SHARE * 2 + budget.total_cost) // (budget.total_cost * 2)
    return f"{hundredths // 100},{hundredths % 100:02d}{NBSP}%"


def _describe_balance(budget: ApplicationBudget) -> str:
    shortfall = budget.total_cost - budget.total_financing
    if not shortfall:
        return "Kostnader och finansiering går ihop."
    word = "saknas" if shortfall > 0 else "är för mycket"
    return f"Kostnader och finansiering går inte ihop: {format_kronor(abs(shortfall))} {word} i finansieringen."


def _build_applied_table(budget: ApplicationBudget) -> list[Context]:
    if not budget.applied:
        return []
    rows = [[str(year), format_amount(ore)] for year, ore in sorted(budget.applied.items())]
    totals_row = ["Summa", format_amount(budget.total_applied)]
    return [build_amounts_part(f"Söks av {ASSOCIATION_LABEL.lower()}", ["År", "Kronor"], rows, [totals_row])]


def build_amounts_part(
    title: str, headings: Sequence[str], rows: Sequence[Sequence[str]], sums: Sequence[Sequence[str]]
) -> Context:
    """Build a titled template table of amounts, whose first column is text."""
    amounts_table = build_table(headings, rows) | {"summor": [number_cells(row) for row in sums]}
    return {"rubrik": title, f"belopp{len(headings)}": [amounts_table]}


_EMPTY = "—"
_CARDS_FROM = 5  # columns; so many do not fit beside each other on paper
_UNEVEN_COLUMNS = 3  # the template has a second table of so many, whose last column is wide
_CONTENTS_FROM = 6_000  # characters of questions and answers, which fill about five pages
_SHORT = frozenset(FieldType) - {FieldType.TEXT, FieldType.ROWS}


def build_section_parts(section: Section, answers: Mapping[str, Any] | None) -> list[Context]:
    """Build a form page's document parts: short answers grouped, texts and tables apart.

    An unanswered question reads "—" if it is required, and is otherwise left out.
    """
    page_answers = unpack_texts(answers or {})
    if section.key == BUDGET:
        has_costs = any(field.name == "costs" for field in section.fields)
        return build_budget_parts(page_answers) if has_costs else _build_applied_table(read_budget(page_answers))
    parts: list[Context] = []
    for field in section.fields:
        value = page_answers.get(field.name)
        if value in (None, "", []) and not field.required:
            continue
        if field.sort in _SHORT:
            _append_short_answer(parts, field.label, format_document_answer(field, value))
        else:
            # A page with one question of its own name needs no second heading.
            heading = "" if field.label == section.title else field.label
            parts.append({"rubrik": heading, **_build_long_answer_part(field, value)})
    return parts


def _append_short_answer(parts: list[Context], label: str, text: str) -> None:
    """Append a short answer to the preceding group of short answers, or start one."""
    if not parts or "uppgifter" not in parts[-1]:
        parts.append({"rubrik": "", "uppgifter": []})
    parts[-1]["uppgifter"].append({"etikett": label, "text": text})


def _build_long_answer_part(field: Field, value: Any) -> Context:
    """Build the document part for a long text, a table, or a wide table's cards."""
    if field.sort is FieldType.TEXT:
        return {"text": parse_prose(value, pasted=True) if value else [{"stycke": _EMPTY}]}
    rows = [row for row in value or () if isinstance(row, Mapping)]
    if not rows:
        return {"text": [{"stycke": _EMPTY}]}
    if len(field.fields) >= _CARDS_FROM:
        return {"kort": _build_cards(field, rows)}
    cells = ([_format_cell(column, row.get(column.name)) for column in field.fields] for row in rows)
    table = build_table([column.label for column in field.fields], cells)
    if len(field.fields) == _UNEVEN_COLUMNS and field.fields[-1].sort is FieldType.TEXT:
        table["text_sist"] = True
    return {f"tabell{len(field.fields)}": [table]}


def _build_cards(field: Field, rows: Sequence[Mapping[str, Any]]) -> list[Context]:
    """Build one numbered label-and-text card per row, for tables too wide for paper."""
    return [
        {
            "rubrik": f"{capfirst(field.row_word)} {number}",
            "uppgifter": [
                {"etikett": column.label, "text": format_document_answer(column, row.get(column.name))}
                for column in field.fields
                if row.get(column.name) not in (None, "") or column.required
            ],
        }
        for number, row in enumerate(rows, start=1)
    ]


def _format_cell(column: Field, value: Any) -> str:
    return "" if value in (None, "") and not column.required else format_document_answer(column, value)


def format_document_answer(field: Field, value: Any) -> str:
    """Format one answer for the document; "—" when it is empty."""
    if value is None or value in ("", []):
        return _EMPTY
    if field.sort in {FieldType.WHOLE, FieldType.EURO}:
        return f"{value:,}".replace(",", NBSP)
    return str(value) if field.sort is FieldType.DAY else answer_diff.format_answer(field, value)


@dataclass(frozen=True, slots=True)
class SubmissionDetails:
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


def build_application_context(
    session: Session,
    application: Application,
    content: Content,
    files: Iterable[AttachedFile],
    *,
    submission: SubmissionDetails | None = None,
) -> Context:
    """Build the data for the ANSOKAN template; marked as a draft without a submission."""
    kind = application.about if submission else "Utkast till ansökan"
    name, by = application.name or "Ansökan utan namn", application.applicant or "Sökande"
    day = clock.local_date(submission.at) if submission else None
    sections = _build_change_parts(application, content) + [
        {"rubrik": section.title, "svar": build_section_parts(section, content.get(section.key))}
        for section in call_form.list_sections(call_form.narrow_form_to_answers(application.form, content))
        if section.key != grant_changes.AMOUNTS
    ]
    return {
        **build_header(session, kind, name, application.case_number, issuer=by, day=day),
        "utkast": "" if submission else _describe_draft(application),
        "sammanfattning": _build_summary(application),
        **_add_contents(sections),
        "bilagor": [
            {"nr": str(nr), "titel": file.title, "fil": file.filename, "sha256": file.sha256}
            for nr, file in enumerate(files, start=1)
        ],
        "inskickning": _format_submission(submission),
    }


def _add_contents(sections: Sequence[Context]) -> Context:
    """Return the sections, with a table of contents if they are long."""
    if sum(map(len, iter_texts(sections))) < _CONTENTS_FROM:
        return {"innehall": [], "sektioner": sections}
    marked = [section | {"bokmarke": number} for number, section in enumerate(sections, start=1)]
    entries = [{"niva": 1, "nummer": "", "rubrik": each["rubrik"], "bokmarke": each["bokmarke"]} for each in marked]
    return {"innehall": [{"forteckning": "Innehåll", "poster": entries}], "sektioner": marked}


def _build_comparison_part(comparison: DisplayTable) -> Context:
    """Build the document part with a change's before/after table."""
    comparison_table = build_table([column.label for column in comparison.columns], comparison.rows)
    return {"rubrik": "Ändringar", "svar": [{"rubrik": "", "tabell3": [comparison_table]}]}


def _build_change_parts(application: Application, content: Content) -> list[Context]:
    change = application.form.change
    if change is None:
        return []
    return [
        _build_comparison_part(
            grant_changes.build_comparison_table(change, grant_changes.compute_requested_grant(change, content))
        )
    ]


def build_decline_context(session: Session, application: Application, *, reported_by: str, reason: str) -> Context:
    """Build the ANSOKAN template data for the notice that an applicant declines a grant."""
    facts = {
        "Sökande": application.applicant,
        "Ansökan gällde": application.kind_words,
        "Avstår från": f"Beslutet i {application.paragraph_label}, {application.decided_on}",
        "Anmält av": reported_by,
    }
    return {
        **build_application_context(session, application, {}, ()),
        "dokumenttyp": "Anmälan om avstående",
        "utkast": "",
        "innehall": [],
        "sammanfattning": [{"etikett": label, "text": text} for label, text in facts.items()],
        "sektioner": [
            _build_comparison_part(
                grant_changes.build_declined_table(ruling_queries.sum_granted_by_year(session, [application.id]))
            ),
            {"rubrik": "Skäl", "svar": [{"rubrik": "", "text": parse_prose(reason, pasted=True)}]},
        ],
    }


def _describe_draft(application: Application) -> str:
    """Return the draft notice for an unsent application or an unsent completion."""
    if application.state is ApplicationState.DRAFT:
        return "Utkast. Ansökan är inte inskickad."
    return "Utkast till komplettering. Ändringarna är inte inskickade."


def _build_summary(application: Application) -> list[dict[str, str]]:
    """Build the summary rows at the top of the application, omitting unknown values."""
    rows = (
        ("Sökande", application.applicant),
        ("Organisationsnummer", "" if application.topic else application.organisation_number),
        ("Ansökan gäller", application.kind_words),
        ("Inriktning", application.direction_words),
        ("Period", "" if application.topic else format_date_range(application.starts_on, application.ends_on)),
        ("Sökt belopp", format_kronor(application.applied_ore) if application.applied_ore > 0 else ""),
        ("Diarienummer", application.case_number),
        ("Utlysning", application.call.title if application.call else ""),
    )
    return build_labelled_rows(rows)


def format_date_range(first: date | None, last: date | None) -> str:
    """Return "2017-04-03–2020-03-31", or what is known of it."""
    return "–".join(day.isoformat() for day in (first, last) if day)


def _format_submission(submission: SubmissionDetails | None) -> Mapping[str, str]:
    if submission is None:
        return {"nummer": "", "tid": "", "av": "", "sha256": ""}

    return {
        "nummer": str(submission.number),
        "tid": format_datetime(submission.at),
        "av": submission.by,
        "sha256": submission.sha256,
    }


def build_application_filename(application: Application, number: int) -> str:
    """Build "Ansökan Vägen vidare.docx", with "utkast" or a later submission's number."""
    name = clean_filename_part(application.name) or "utan namn"
    suffix = " utkast" if not number else f" {number}" if number > 1 else ""
    return f"Ansökan {name}{suffix}.docx"


def rebuild_submission_context(session: Session, application: Application, submission: Submission) -> Context:
    """Rebuild a submission's template data from its frozen answers, if none was stored."""
    files = [AttachedFile(**file_entry) for file_entry in submission.content["files"]]
    details = SubmissionDetails(submission.number, submission.submitted_at, submission.submitted_by, submission.sha256)
    return build_application_context(session, application, submission.content["sections"], files, submission=details)


_HOW_TO_ANSWER = (
    "Ändra i de delar av ansökan som står ovan och skicka kompletteringen. Saknar ni konto svarar ni med e-post.",
    "Den tidigare ansökan sparas som den är. Vi ser vad ni har ändrat.",
    ("Ansökan bereds inte vidare förrän kompletteringen har kommit. Kontakta oss om ni behöver mer tid."),
)


def build_completion_context(session: Session, application: Application, request: CompletionRequest) -> Context:
    """Build the KOMPLETTERING template data for a request for completion."""
    association = organisation_queries.get_association(session)
    title_by_key = completions.map_all_section_titles(application.form_version)
    heading = f"Komplettera {application.about.lower()}: {application.name}"
    day = clock.local_date(request.sent_at)
    return {
        **build_header(session, "Begäran om komplettering", heading, application.case_number, day=day),
        "mottagare": application.organisation,
        "insats": application.name,
        "svar_senast": request.due_on.isoformat(),
        "inledning": completions.format_lead_in(format_day(request.due_on)),
        "punkter": [
            {"nr": str(point.position), "del": title_by_key[point.key], "text": parse_prose(point.text, pasted=True)}
            for point in request.points
        ],
        "meddelande": parse_prose(request.message, pasted=True),
        "svara": list(_HOW_TO_ANSWER),
        "handlaggare": request.sent_by,
        "kontakt": ", ".join(filter(None, (association.email, association.telephone))),
    }
