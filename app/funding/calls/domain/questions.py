"""The editor pages where the office customises a call's form, as form sections. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from app.funding.agreements.domain.terms import USUAL_TERMS
from app.funding.applications.domain import call_form
from app.funding.applications.domain.call_form import (
    CustomQuestion,
    FormPreset,
    Place,
    Requirement,
    Rhythm,
    TailoredForm,
)
from app.funding.applications.domain.form import BUDGET, COST_CATEGORIES, Answers, Field, FieldType, Section
from app.kernel.core.errors import DomainError
from app.kernel.text.cleaning import BULLET
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.rich.stored_text import read_value

SENTENCES = {
    "call_form.no_question": "Skriv frågan, eller ta bort raden.",
    "call_form.too_few_choices": ("Frågan ”{question}” behöver minst två alternativ. Skriv ett på varje rad."),
    "call_form.twice": "Frågan ”{question}” står två gånger. Ta bort den ena.",
}
START_HELP = {
    FormPreset.WHOLE: "Alla delar, för en insats som ska pågå länge eller kosta mycket.",
    FormPreset.SHORT: "För små belopp: vad, för vilka, med vem och vad det kostar.",
    FormPreset.IDEA: "Några rader. Blir det något av idén följer svaren med till ansökan.",
    FormPreset.FILE: "Den sökande bifogar sin egen ansökan och svarar bara på det viktigaste.",
}
RHYTHM_WORDS = {
    Rhythm.HALF_YEAR: "Varje halvår, och en slutrapport",
    Rhythm.QUARTER: "Varje kvartal, och en slutrapport",
    Rhythm.YEAR: "Varje år, och en slutrapport",
    Rhythm.FINAL: "Bara en slutrapport",
}
ASK_WORDS = {Requirement.REQUIRED: "Krävs", Requirement.OPTIONAL: "Valfri", Requirement.OFF: "Frågas inte"}
SORT_WORDS = {
    FieldType.LINE: "Kort text",
    FieldType.TEXT: "Lång text",
    FieldType.WHOLE: "Heltal",
    FieldType.DAY: "Datum",
    FieldType.YES_NO: "Ja eller nej",
    FieldType.CHOICE: "Ett val",
    FieldType.CHOICES: "Flera val",
}
_FILES = Section(call_form.FILES, "Bilagor", "Bilagor som ni vill ha till ansökan.")
_OWN = "own"
_ASK = "ask_"  # before the names of questions: here they are no dates, ages or telephones


def list_editable_parts(form: TailoredForm) -> tuple[Section, ...]:
    """List every form page that can be customised, with the attachments last."""
    return (*call_form.list_selectable_sections(form.version), _FILES)


def build_overview_editor(form: TailoredForm) -> Section:
    """Build the editor page for included pages, cost categories, reporting and terms."""
    mandatory_pages = {page for page, _ in call_form.get_mandatory_questions(form.start)}
    optional_pages = {
        page.key: page.title
        for page in call_form.list_selectable_sections(form.version)
        if page.key not in {call_form.MORE, *mandatory_pages}
    }
    return Section(
        "form",
        "Delar och villkor",
        "",
        (
            Field(
                "parts",
                "Delar som ingår",
                FieldType.CHOICES,
                "Uppgifter som behövs för beslutet ingår alltid.",
                required=False,
                choices=optional_pages,
            ),
            Field(
                "categories",
                "Kostnadsslag i budgeten",
                help="Ett på varje rad.",
                required=False,
                limit=2_000,
                is_list=True,
            ),
            Field(
                "reports",
                "Rapporteringsintervall",
                FieldType.CHOICE,
                "Rapportdatumen förifylls i överenskommelsen.",
                choices={str(rhythm): label for rhythm, label in RHYTHM_WORDS.items()},
            ),
            Field(
                "terms",
                "Villkor i överenskommelsen",
                help="Texten förifylls i överenskommelsen. Den visas för den som söker.",
                required=False,
            ),
        ),
    )


def get_overview_answers(form: TailoredForm) -> dict[str, object]:
    """Return a form's current settings as answers to the overview editor."""
    optional_pages = build_overview_editor(form).fields[0].choices or {}
    return {
        "parts": [key for key in optional_pages if key not in form.left_out],
        "categories": "\n".join(form.categories or COST_CATEGORIES.values()),
        "reports": str(form.reports),
        "terms": form.terms or USUAL_TERMS,
    }


def apply_overview_answers(form: TailoredForm, answers: Answers) -> TailoredForm:
    """Return the form updated with the overview editor's answers."""
    optional_pages = build_overview_editor(form).fields[0].choices or {}
    lines = (_strip_bullet(line.strip()) for line in (answers.get("categories") or "").splitlines())
    first_spelling: dict[str, str] = {}  # "Tolk" and "tolk" are one kind
    categories = tuple(
        dict.fromkeys(first_spelling.setdefault(category.casefold(), category) for category in lines if category)
    )
    terms = RichText.from_text(read_value(answers, "terms") or "", Notation.PASTED)
    return replace(
        form,
        left_out=frozenset(optional_pages) - set(answers.get("parts") or ()),
        categories=() if categories == tuple(COST_CATEGORIES.values()) else categories,
        terms="" if terms == USUAL_TERMS else terms,
        reports=Rhythm(answers.get("reports") or Rhythm.HALF_YEAR),
    )


def get_default_requirement(page: Section, question: Field) -> Requirement:
    """Return whether the full form has a question as required or optional."""
    is_table = question.sort is FieldType.ROWS and page.key != BUDGET
    required = question.at_least > 0 if is_table else question.required
    return Requirement.REQUIRED if required else Requirement.OPTIONAL


def _iter_adjustable_questions(form: TailoredForm, page: Section) -> Iterator[Field]:
    mandatory = call_form.get_mandatory_questions(form.start)
    return (question for question in page.fields if (page.key, question.name) not in mandatory)


def list_mandatory_labels(form: TailoredForm, page: Section) -> list[str]:
    """List the labels of a page's questions that are always asked."""
    return [question.label for question in page.fields if question not in _iter_adjustable_questions(form, page)]


def build_part_editor(form: TailoredForm, page: Section) -> Section:
    """Build the editor page for one form page's questions."""
    requirement_fields = [
        Field(
            f"{_ASK}{question.name}",
            question.label,
            FieldType.CHOICE,
            choices=_build_requirement_choices(page, question),
        )
        for question in _iter_adjustable_questions(form, page)
    ]
    custom_fields = (
        () if page.key == BUDGET else (_build_custom_questions_field(page),)
    )  # the budget is its tables alone
    key = f"{_ASK}{page.key}" if page.key == BUDGET else page.key  # or it is read as a budget
    return replace(page, key=key, fields=(*requirement_fields, *custom_fields))


def _build_requirement_choices(page: Section, question: Field) -> Mapping[str, str]:
    # The tables of the budget have to agree with each other: one is there, or it is not.
    allowed = {get_default_requirement(page, question), Requirement.OFF} if page.key == BUDGET else set(Requirement)
    return {str(requirement): label for requirement, label in ASK_WORDS.items() if requirement in allowed}


def _build_custom_questions_field(page: Section) -> Field:
    is_file = page.key == call_form.FILES
    columns = [
        Field("label", "Bilaga" if is_file else "Fråga", FieldType.LINE, limit=200),
        Field("help", "Hjälptext", FieldType.LINE, required=False, limit=300),
        Field("required", "Obligatorisk bilaga" if is_file else "Obligatorisk fråga", FieldType.YES_NO),
    ]
    if not is_file:
        type_choices = {str(sort): type_label for sort, type_label in SORT_WORDS.items()}
        choices = Field("choices", "Alternativ", help="Vid val: ett på varje rad.", required=False, limit=2_000)
        columns[1:1] = [Field("sort", "Svarstyp", FieldType.CHOICE, choices=type_choices), choices]
    label = "Begärda bilagor" if is_file else "Egna frågor"
    row_word = "bilaga" if is_file else "fråga"
    return Field(_OWN, label, FieldType.ROWS, required=False, fields=tuple(columns), row_word=row_word)


def get_part_answers(form: TailoredForm, page: Section) -> dict[str, object]:
    """Return a page's current settings as answers to its editor."""
    requirements = {
        f"{_ASK}{question.name}": str(
            form.get_requirement(page.key, question.name) or get_default_requirement(page, question)
        )
        for question in _iter_adjustable_questions(form, page)
    }
    return requirements | {_OWN: [_question_to_row(question) for question in form.list_custom_questions(page.key)]}


def _question_to_row(question: CustomQuestion) -> dict[str, str]:
    return {
        "label": question.label,
        "sort": str(question.sort),
        "choices": "\n".join(question.choices),
        "help": question.help,
        "required": "yes" if question.required else "no",
    }


def apply_part_answers(form: TailoredForm, page: Section, answers: Answers) -> TailoredForm:
    """Return the form updated with the answers to one page's editor.

    Raises:
        DomainError: on ``own``, when a question of the association's own cannot be asked.
    """
    requirements: dict[Place, Requirement] = {
        place: requirement for place, requirement in form.asks if place[0] != page.key
    }
    for question in _iter_adjustable_questions(form, page):
        requirement = Requirement(answers.get(f"{_ASK}{question.name}") or get_default_requirement(page, question))
        if requirement is not get_default_requirement(page, question):
            requirements[page.key, question.name] = requirement
    custom_questions = [_parse_custom_question(row) for row in answers.get(_OWN) or ()]
    _require_unique_labels(
        [*(question.label for question in page.fields), *(question.label for question in custom_questions)]
    )
    other_pages_questions = (pair for pair in form.custom_questions if pair[0] != page.key)
    return replace(
        form,
        asks=frozenset(requirements.items()),
        custom_questions=(*other_pages_questions, *((page.key, question) for question in custom_questions)),
    )


def _parse_custom_question(row: Answers) -> CustomQuestion:
    label = row.get("label") or ""
    if not label:
        raise DomainError("call_form.no_question", field=_OWN)
    sort = FieldType(row.get("sort") or FieldType.LINE)
    lines = (_strip_bullet(line.strip()) for line in (row.get("choices") or "").splitlines())
    choices = tuple(dict.fromkeys(line for line in lines if line))
    if sort not in {FieldType.CHOICE, FieldType.CHOICES}:
        choices = ()
    elif len(choices) < 2:  # noqa: PLR2004 -- one is no choice
        raise DomainError("call_form.too_few_choices", field=_OWN, question=label)
    return CustomQuestion(label, sort, row.get("required") != "no", row.get("help") or "", choices)


def _require_unique_labels(labels: Sequence[str]) -> None:
    """Refuse duplicate labels: a filled-in Word form could not tell them apart."""
    seen_labels: set[str] = set()
    for label in labels:
        if label.casefold() in seen_labels:
            raise DomainError("call_form.twice", field=_OWN, question=label)
        seen_labels.add(label.casefold())


def _strip_bullet(line: str) -> str:
    """Return a line of a pasted list without its bullet."""
    bullet = BULLET.match(line)
    return line[bullet.end() :] if bullet else line
