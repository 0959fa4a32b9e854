"""Template data for a call's blank Word form: every question, with room for its answer."""

from collections.abc import Iterator, Sequence
from itertools import groupby

from sqlalchemy.orm import Session

from app.documents.word import parse_prose
from app.funding.agreements.domain import USUAL_TERMS
from app.funding.applications.documents import Context, head, numbered
from app.funding.applications.domain.form import Field, Section, Sort
from app.funding.applications.domain.tailoring import Start, TailoredForm, attachments
from app.funding.applications.models import Call
from app.funding.applying.queries import places
from app.funding.calls.domain.questions import RHYTHM_WORDS
from app.funding.calls.domain.word_form import OPTIONAL, printed
from app.funding.calls.queries import mask_call
from app.kernel.core import clock
from app.kernel.text.swedish import format_day

_HOW = (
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
_HINTS = {
    Sort.DAY: "År, månad och dag.",
    Sort.CHOICE: "Välj ett.",
    Sort.CHOICES: "Välj ett eller flera.",
}
_ROWS, _ROWS_OF_COSTS = 3, 8


def blank_context(session: Session, form: TailoredForm, call: Call | None) -> Context:
    """Build the ANSOKNINGSBLANKETT template data for a blank application form."""
    closes_on = call.closes_on if call else None
    reports = f"Rapporter till förbundet: {RHYTHM_WORDS[form.reports].lower()}."
    terms = "" if form.start is Start.IDEA else f"{form.terms or USUAL_TERMS}\n{reports}"
    heading = mask_call(session, call).title if call else "Ansökan om medfinansiering"
    return {
        # Not today: the same questions give the same bytes, by which their PDF is found.
        **head(session, "Ansökningsblankett", heading, "", day=call.opens_on if call else None),
        "sista_dag": f"Sista dag att söka är den {format_day(closes_on)}." if closes_on else "",
        "anvisning": list(_HOW),
        "delar": [
            {"rubrik": page.title, "inledning": page.lead, "fragor": list(_questions(page))}
            for page in printed(form, places(session, clock.today()))
        ],
        "bilagor": [
            ": ".join(filter(None, (_label(one.field), one.help))) for one in attachments(form)
        ],
        "villkor": parse_prose(terms),
    }


def _questions(page: Section) -> Iterator[Context]:
    """Yield a page's template blocks: short questions grouped, texts and tables apart."""
    for alone, some in groupby(page.fields, lambda one: one.sort in {Sort.TEXT, Sort.ROWS}):
        if alone:
            yield from (
                _table(page, one) if one.fields else {"lang": [_asked(one)]} for one in some
            )
        else:
            yield {"korta": [_short(one) for one in some]}


def _label(question: Field) -> str:
    return question.label + ("" if question.required else OPTIONAL)


def _sentences(some: Sequence[str]) -> str:
    return " ".join(filter(None, some))


def _asked(question: Field) -> Context:
    only = "Gäller inte strukturövergripande insatser." if question.of_participants else ""
    hint = _HINTS.get(question.sort, "")
    return {"fraga": _label(question), "hjalp": _sentences([hint, question.help, only])}


def _short(question: Field) -> Context:
    return _asked(question) | {"val": list((question.choices or {}).values())}


def _table(page: Section, question: Field) -> Context:
    columns = question.fields
    choices = [
        f"Under {one.label} står något av: {', '.join(one.choices.values())}."
        for one in columns
        if one.choices
    ]
    rows = [{"svar": ""}] * (_ROWS_OF_COSTS if question.name == "costs" else _ROWS)
    return {
        "rubrik": "" if _label(question) == page.title else _label(question),
        "hjalp": _sentences([question.help, *choices]),
        f"tabell{len(columns)}": [{**numbered([_label(one) for one in columns]), "rader": rows}],
    }
