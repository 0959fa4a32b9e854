"""The editor pages where the office customises a call's form, as form sections. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from app.funding.agreements import domain as agreement_domain
from app.funding.applications.domain import tailoring
from app.funding.applications.domain.form import (
    BUDGET,
    COST_CATEGORIES,
    Answers,
    Field,
    Section,
    Sort,
)
from app.funding.applications.domain.tailoring import (
    Ask,
    OwnQuestion,
    Place,
    Rhythm,
    Start,
    TailoredForm,
)
from app.kernel.core.errors import DomainError
from app.kernel.text.cleaning import BULLET

SENTENCES = {
    "call_form.no_question": "Skriv frågan, eller ta bort raden.",
    "call_form.too_few_choices": (
        "Frågan ”{question}” behöver minst två alternativ. Skriv ett på varje rad."
    ),
    "call_form.twice": "Frågan ”{question}” står två gånger. Ta bort den ena.",
}
START_HELP = {
    Start.WHOLE: "Alla delar, för en insats som ska pågå länge eller kosta mycket.",
    Start.SHORT: "För små belopp: vad, för vilka, med vem och vad det kostar.",
    Start.IDEA: "Några rader. Blir det något av idén följer svaren med till ansökan.",
    Start.FILE: "Den sökande bifogar sin egen ansökan och svarar bara på det viktigaste.",
}
RHYTHM_WORDS = {
    Rhythm.HALF_YEAR: "Varje halvår, och en slutrapport",
    Rhythm.QUARTER: "Varje kvartal, och en slutrapport",
    Rhythm.YEAR: "Varje år, och en slutrapport",
    Rhythm.FINAL: "Bara en slutrapport",
}
ASK_WORDS = {Ask.REQUIRED: "Krävs", Ask.OPTIONAL: "Valfri", Ask.OFF: "Frågas inte"}
SORT_WORDS = {
    Sort.LINE: "Kort text",
    Sort.TEXT: "Lång text",
    Sort.WHOLE: "Heltal",
    Sort.DAY: "Datum",
    Sort.YES_NO: "Ja eller nej",
    Sort.CHOICE: "Ett val",
    Sort.CHOICES: "Flera val",
}
_FILES = Section(tailoring.FILES, "Bilagor", "Bilagor som ni vill ha till ansökan.")
_OWN = "own"
_ASK = "ask_"  # before the names of questions: here they are no dates, ages or telephones


def parts(form: TailoredForm) -> tuple[Section, ...]:
    """List every form page that can be customised, with the attachments last."""
    return (*tailoring.every_section(form.version), _FILES)


def about_parts(form: TailoredForm) -> Section:
    """Build the editor page for included pages, cost categories, reporting and terms."""
    fixed = {page for page, _ in tailoring.always_asked(form.start)}
    free = {
        page.key: page.title
        for page in tailoring.every_section(form.version)
        if page.key not in {tailoring.MORE, *fixed}
    }
    return Section(
        "form",
        "Delar och villkor",
        "",
        (
            Field(
                "parts",
                "Delar som ingår",
                Sort.CHOICES,
                "Uppgifter som behövs för beslutet ingår alltid.",
                required=False,
                choices=free,
            ),
            Field(
                "categories",
                "Kostnadsslag i budgeten",
                help="Ett på varje rad.",
                required=False,
                limit=2_000,
            ),
            Field(
                "reports",
                "Rapporteringsintervall",
                Sort.CHOICE,
                "Rapportdatumen förifylls i överenskommelsen.",
                choices={str(one): words for one, words in RHYTHM_WORDS.items()},
            ),
            Field(
                "terms",
                "Villkor i överenskommelsen",
                help="Texten förifylls i överenskommelsen. Den visas för den som söker.",
                required=False,
            ),
        ),
    )


def answers_about_parts(form: TailoredForm) -> dict[str, object]:
    """Return a form's current settings as answers to the overview editor."""
    free = about_parts(form).fields[0].choices or {}
    return {
        "parts": [key for key in free if key not in form.left_out],
        "categories": "\n".join(form.categories or COST_CATEGORIES.values()),
        "reports": str(form.reports),
        "terms": form.terms or agreement_domain.USUAL_TERMS,
    }


def with_parts(form: TailoredForm, answers: Answers) -> TailoredForm:
    """Return the form updated with the overview editor's answers."""
    free = about_parts(form).fields[0].choices or {}
    lines = (_unlisted(line.strip()) for line in (answers.get("categories") or "").splitlines())
    first: dict[str, str] = {}  # "Tolk" and "tolk" are one kind
    categories = tuple(dict.fromkeys(first.setdefault(one.casefold(), one) for one in lines if one))
    terms = answers.get("terms") or ""
    return replace(
        form,
        left_out=frozenset(free) - set(answers.get("parts") or ()),
        categories=() if categories == tuple(COST_CATEGORIES.values()) else categories,
        terms="" if terms == agreement_domain.USUAL_TERMS else terms,
        reports=Rhythm(answers.get("reports") or Rhythm.HALF_YEAR),
    )


def usual(page: Section, question: Field) -> Ask:
    """Return whether the full form has a question as required or optional."""
    rows = question.sort is Sort.ROWS and page.key != BUDGET
    required = question.at_least > 0 if rows else question.required
    return Ask.REQUIRED if required else Ask.OPTIONAL


def _free(form: TailoredForm, page: Section) -> Iterator[Field]:
    fixed = tailoring.always_asked(form.start)
    return (one for one in page.fields if (page.key, one.name) not in fixed)


def fixed_questions(form: TailoredForm, page: Section) -> list[str]:
    """List the labels of a page's questions that are always asked."""
    return [one.label for one in page.fields if one not in _free(form, page)]


def about_part(form: TailoredForm, page: Section) -> Section:
    """Build the editor page for one form page's questions."""
    asks = [
        Field(f"{_ASK}{one.name}", one.label, Sort.CHOICE, choices=_choices(page, one))
        for one in _free(form, page)
    ]
    own = () if page.key == BUDGET else (_own_rows(page),)  # the budget is its tables alone
    key = f"{_ASK}{page.key}" if page.key == BUDGET else page.key  # or it is read as a budget
    return replace(page, key=key, fields=(*asks, *own))


def _choices(page: Section, question: Field) -> Mapping[str, str]:
    # The tables of the budget have to agree with each other: one is there, or it is not.
    asks = {usual(page, question), Ask.OFF} if page.key == BUDGET else set(Ask)
    return {str(ask): words for ask, words in ASK_WORDS.items() if ask in asks}


def _own_rows(page: Section) -> Field:
    is_file = page.key == tailoring.FILES
    columns = [
        Field("label", "Bilaga" if is_file else "Fråga", Sort.LINE, limit=200),
        Field("help", "Hjälptext", Sort.LINE, required=False, limit=300),
        Field(
            "required",
            "Obligatorisk bilaga" if is_file else "Obligatorisk fråga",
            Sort.YES_NO,
        ),
    ]
    if not is_file:
        kinds = {str(sort): words for sort, words in SORT_WORDS.items()}
        choices = Field(
            "choices", "Alternativ", help="Vid val: ett på varje rad.", required=False, limit=2_000
        )
        columns[1:1] = [Field("sort", "Svarstyp", Sort.CHOICE, choices=kinds), choices]
    label = "Begärda bilagor" if is_file else "Egna frågor"
    word = "bilaga" if is_file else "fråga"
    return Field(_OWN, label, Sort.ROWS, required=False, fields=tuple(columns), row_word=word)


def answers_about_part(form: TailoredForm, page: Section) -> dict[str, object]:
    """Return a page's current settings as answers to its editor."""
    asks = {
        f"{_ASK}{one.name}": str(form.ask(page.key, one.name) or usual(page, one))
        for one in _free(form, page)
    }
    return asks | {_OWN: [_row(one) for one in form.own_of(page.key)]}


def _row(one: OwnQuestion) -> dict[str, str]:
    return {
        "label": one.label,
        "sort": str(one.sort),
        "choices": "\n".join(one.choices),
        "help": one.help,
        "required": "yes" if one.required else "no",
    }


def with_part(form: TailoredForm, page: Section, answers: Answers) -> TailoredForm:
    """Return the form updated with the answers to one page's editor.

    Raises:
        DomainError: on ``own``, when a question of the association's own cannot be asked.
    """
    asks: dict[Place, Ask] = {place: ask for place, ask in form.asks if place[0] != page.key}
    for one in _free(form, page):
        ask = Ask(answers.get(f"{_ASK}{one.name}") or usual(page, one))
        if ask is not usual(page, one):
            asks[page.key, one.name] = ask
    own = [_question(row) for row in answers.get(_OWN) or ()]
    _refuse_twice([*(one.label for one in page.fields), *(one.label for one in own)])
    others = (pair for pair in form.own if pair[0] != page.key)
    return replace(
        form,
        asks=frozenset(asks.items()),
        own=(*others, *((page.key, one) for one in own)),
    )


def _question(row: Answers) -> OwnQuestion:
    label = row.get("label") or ""
    if not label:
        raise DomainError("call_form.no_question", field=_OWN)
    sort = Sort(row.get("sort") or Sort.LINE)
    lines = (_unlisted(line.strip()) for line in (row.get("choices") or "").splitlines())
    choices = tuple(dict.fromkeys(line for line in lines if line))
    if sort not in {Sort.CHOICE, Sort.CHOICES}:
        choices = ()
    elif len(choices) < 2:  # noqa: PLR2004 -- one is no choice
        raise DomainError("call_form.too_few_choices", field=_OWN, question=label)
    return OwnQuestion(label, sort, row.get("required") != "no", row.get("help") or "", choices)


def _refuse_twice(labels: Sequence[str]) -> None:
    """Refuse duplicate labels: a filled-in Word form could not tell them apart."""
    seen: set[str] = set()
    for label in labels:
        if label.casefold() in seen:
            raise DomainError("call_form.twice", field=_OWN, question=label)
        seen.add(label.casefold())


def _unlisted(line: str) -> str:
    """Return a line of a pasted list without its bullet."""
    bullet = BULLET.match(line)
    return line[bullet.end() :] if bullet else line
