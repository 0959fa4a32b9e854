"""Template data for a call's Word form: every question, with its answer or room for one."""

from collections.abc import Iterator, Sequence
from itertools import groupby

from sqlalchemy.orm import Session

from app.documents.word import parse_prose
from app.funding.agreements.domain.terms import USUAL_TERMS
from app.funding.applications.documents import Context, build_header, number_cells
from app.funding.applications.domain.call_form import FormPreset, TailoredForm, list_requested_attachments
from app.funding.applications.domain.form import Answers, Content, Field, FieldType, Section
from app.funding.applications.models import Call
from app.funding.applying.queries import list_municipality_names
from app.funding.calls.domain import printed_answers
from app.funding.calls.domain.questions import RHYTHM_WORDS
from app.funding.calls.domain.word_form import OPTIONAL, list_printed_pages
from app.funding.calls.queries import mask_call
from app.kernel.core import clock
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.stored_text import join_texts
from app.kernel.text.swedish import format_day

INSTRUCTIONS = (
    (
        "Skriv i rutorna, och låt rubriker och frågor stå som de står. Välj genom att klicka i en "
        "kryssruta eller skriva x efter alternativet. Lägg till rader i tabellerna om ni behöver. "
        "En stor ruta rymmer 10\u00a0000 tecken, om inget annat står."
    ),
    (
        "Spara blanketten som Word-fil. Börja sedan på en ansökan under Sök medel och välj ”Läs in "
        "en ifylld blankett”. Skriv aldrig personnummer eller uppgifter om enskilda deltagare."
    ),
)
FILLED_INSTRUCTION = (
    "Blanketten har svaren ur er ansökan. Spara den som Word-fil och välj ”Läs in en ifylld blankett” på ansökans "
    "sida. Skriv aldrig personnummer eller uppgifter om enskilda deltagare."
)
_HINTS = {
    FieldType.DAY: "År, månad och dag.",
    FieldType.CHOICE: "Välj ett.",
    FieldType.CHOICES: "Välj ett eller flera.",
}
_ROWS, _ROWS_OF_COSTS = 3, 8


def build_blank_form_context(session: Session, form: TailoredForm, call: Call | None) -> Context:
    """Build the ANSOKNINGSBLANKETT template data for a blank application form."""
    closes_on = call.closes_on if call else None
    reports = f"Rapporter till förbundet: {RHYTHM_WORDS[form.reports].lower()}."
    reports += " Överenskommelsen har också allmänna villkor, bland annat om insyn, ändringar och återbetalning."
    terms = (
        "" if form.start is FormPreset.IDEA else join_texts((form.terms or USUAL_TERMS, reports), Notation.SIMPLE, "\n")
    )
    heading = mask_call(session, call).title if call else "Ansökan om medfinansiering"
    return {
        # Not today: the same questions give the same bytes, by which their PDF is found.
        **build_header(session, "Ansökningsblankett", heading, "", day=call.opens_on if call else None),
        "sista_dag": f"Sista dag att söka är den {format_day(closes_on)}." if closes_on else "",
        "anvisning": list(INSTRUCTIONS),
        "delar": _build_parts(list_printed_pages(form, list_municipality_names(session, clock.today())), {}),
        "bilagor": [
            ": ".join(filter(None, (_format_label(attachment.field), attachment.help)))
            for attachment in list_requested_attachments(form)
        ],
        "villkor": parse_prose(terms),
    }


def build_filled_form_context(
    session: Session, form: TailoredForm, call: Call | None, pages: Sequence[Section], content: Content
) -> Context:
    """Build the same template's data with an application's present answers."""
    return build_blank_form_context(session, form, call) | {
        "datum": clock.today().isoformat(),
        "anvisning": [INSTRUCTIONS[0], FILLED_INSTRUCTION],
        "delar": _build_parts(pages, content),
    }


def _build_parts(pages: Sequence[Section], content: Content) -> list[Context]:
    return [
        {
            "rubrik": page.title,
            "inledning": page.lead,
            "fragor": list(_iter_question_blocks(page, content.get(page.key, {}))),
        }
        for page in pages
    ]


def _iter_question_blocks(page: Section, answers: Answers) -> Iterator[Context]:
    """Yield a page's template blocks: short questions grouped, texts and tables apart."""
    for stands_alone, fields in groupby(page.fields, lambda field: field.sort in {FieldType.TEXT, FieldType.ROWS}):
        if stands_alone:
            yield from (
                _build_table_question(page, field, answers) if field.fields else _build_long_question(field, answers)
                for field in fields
            )
        else:
            yield {"korta": [_build_short_question(field, answers) for field in fields]}


def _format_label(question: Field) -> str:
    return question.label + ("" if question.required else OPTIONAL)


def _join_sentences(sentences: Sequence[str]) -> str:
    return " ".join(filter(None, sentences))


def _build_question(question: Field) -> Context:
    scope_note = "Gäller inte strukturövergripande insatser." if question.of_participants else ""
    hint = _HINTS.get(question.sort, "")
    return {"fraga": _format_label(question), "hjalp": _join_sentences([hint, question.help, scope_note])}


def _build_long_question(question: Field, answers: Answers) -> Context:
    text = printed_answers.read_running_text(question, answers)
    return {"lang": [_build_question(question) | {"svar": parse_prose(text)}]}


def _build_short_question(question: Field, answers: Answers) -> Context:
    chosen = printed_answers.list_chosen(question, answers)
    return _build_question(question) | {
        "val": [{"text": label, "vald": key in chosen} for key, label in (question.choices or {}).items()],
        "svar": "" if question.choices else printed_answers.format_cell(question, answers),
    }


def _build_table_question(page: Section, question: Field, answers: Answers) -> Context:
    columns = question.fields
    choice_hints = [
        f"Under {column.label} står något av: {', '.join(column.choices.values())}."
        for column in columns
        if column.choices
    ]
    filled = [row.cells for row in printed_answers.list_printed_rows(question, answers)]
    spare = max((_ROWS_OF_COSTS if question.name == "costs" else _ROWS) - len(filled), 1)
    rows = [{"svar": "", **number_cells(cells)} for cells in [*filled, *[[""] * len(columns)] * spare]]
    return {
        "rubrik": "" if _format_label(question) == page.title else _format_label(question),
        "hjalp": _join_sentences([question.help, *choice_hints]),
        f"tabell{len(columns)}": [{**number_cells([_format_label(column) for column in columns]), "rader": rows}],
    }
