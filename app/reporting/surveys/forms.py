"""The office's forms about surveys. The form that people answer is read in routes/answering."""

import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Self

from wtforms import BooleanField, Field, HiddenField, RadioField, SelectField
from wtforms.validators import InputRequired, NumberRange, Optional, ValidationError

from app.funding.figures.domain.measures import GENDERS, Gender
from app.kernel.core.errors import DomainError, format_error
from app.kernel.http.fields import MAX_TEXT_LENGTH, PASTE_TOO_LONG
from app.kernel.http.forms import (
    DateField,
    EditForm,
    Form,
    InlineConflictForm,
    LongTextField,
    PlainTextArea,
    TextField,
    WholeNumberField,
    coerce_id,
)
from app.kernel.text.cleaning import BULLET
from app.reporting.surveys.domain import catalogue, pasted_counts
from app.reporting.surveys.domain import counts as count_rules
from app.reporting.surveys.domain.counts import SHEETS, Counts
from app.reporting.surveys.domain.survey import AskedQuestion, Group, seems_best_first
from app.reporting.surveys.domain.wording import translation_field_name

_MAX_COUNT = 100_000
_YEAR_VALIDATORS = [
    InputRequired("Skriv vilket år enkäten gäller."),
    NumberRange(2000, 2100, "Skriv året med fyra siffror, till exempel 2026."),
]
_COUNT_VALIDATORS = [Optional(), NumberRange(0, _MAX_COUNT, "Skriv ett antal mellan 0 och 100 000.")]
_OWN = "own"


class _TitleAndYearForm(Form):
    title = TextField("Namn", "Skriv vad enkäten ska heta.", limit=100)
    year = WholeNumberField("År", _YEAR_VALIDATORS, description="Det år som svaren ska redovisas på.")


class NewForm(_TitleAndYearForm):
    """A new survey, and what it starts from."""

    start = RadioField("Börja med", [InputRequired("Välj vad enkäten ska börja med.")])


class DetailsForm(_TitleAndYearForm, EditForm):
    """A survey's title, year, introduction and last day."""

    text_owner = "survey"
    intro = LongTextField(
        "Inledning", plain="statement", limit=1000, description="Står ovanför frågorna. Skriv enkelt."
    )
    last_day = DateField("Sista svarsdag", description="Därefter tar länkarna inte emot fler svar.")


class GroupForm(InlineConflictForm):
    """A group of respondents who get the same questions."""

    name = TextField("Gruppens namn", "Skriv vad gruppen ska heta.", limit=80)
    asks_gender = BooleanField("Fråga om kön, så att kvinnor och män kan redovisas för sig")


class KeyFigureForm(EditForm):
    """A question's key figure settings, which respondents never see."""

    positive = WholeNumberField(
        "Hur många av de bästa svaren räknas till nyckeltalet?",
        _COUNT_VALIDATORS,
        description="Tomt betyder två, eller ett om alternativen är färre än fyra. Skriv 0 om "
        "inget svar är bättre än något annat.",
    )
    indicator = SelectField(
        "Hör till indikator",
        [Optional()],
        coerce=coerce_id,
        default=0,
        choices={"0": "Ingen"}
        | {
            str(number): f"{number}. {text}"
            for number, text in catalogue.INDICATORS.items()
            if number != catalogue.REGISTER_STUDY
        },
    )

    @classmethod
    def from_question(cls, question: AskedQuestion, version: int, survey_id: int) -> Self:
        """Build the form, prefilled from a question unless it has been submitted."""
        scales = {scale.answers: key for key, scale in catalogue.SCALES.items()}
        has_default_positive = question.positive == _default_positive_count(question.answers)
        return cls(
            text=question.text,
            help=question.help,
            scale=scales.get(question.answers, _OWN),
            answers="" if question.answers in scales else "\n".join(question.answers),
            in_order=seems_best_first(question.answers),
            positive=None if has_default_positive else question.positive,
            indicator=question.indicator or 0,
            version=version,
            owner_id=survey_id if question.key else None,
            owner_part=f"question:{question.key}",
        )

    def question(self, original: AskedQuestion) -> AskedQuestion:
        """Return the question with the entered values applied."""
        entered_positive = self.positive.data
        positive = _default_positive_count(original.answers) if entered_positive is None else entered_positive
        return replace(original, positive=positive, indicator=self.indicator.data or None)


class QuestionForm(KeyFigureForm):
    """One question with its answers."""

    text_owner = "survey"
    text = TextField("Fråga", "Skriv frågan.", description="Fråga om en sak i taget, med vanliga ord.")
    help = TextField("Förklaring", description="Står under frågan, till exempel på enklare svenska.")
    scale = RadioField(
        "Svarsalternativ",
        [InputRequired("Välj svarsalternativ.")],
        choices={key: ", ".join(scale_option.answers) for key, scale_option in catalogue.SCALES.items()}
        | {_OWN: "Egna, som jag skriver här nedanför"},
    )
    answers = LongTextField(
        "Egna svarsalternativ",
        plain="list",
        limit=1000,
        description="Ett på varje rad, från det sämsta till det bästa.",
    )
    in_order = BooleanField("Ordningen är rätt: det sista svaret är det bästa")

    def validate_answers(self, field: Field) -> None:
        """Reject custom answers that would be ignored, or that seem to be in reverse order."""
        if field.data and self.scale.data != _OWN:
            raise ValidationError("Välj Egna här ovanför, eller töm rutan.")
        needs_order_check = self.positive.data != 0 and not self.in_order.data
        if needs_order_check and seems_best_first(custom_answers := self._parse_custom_answers()):
            raise ValidationError(
                f"Nyckeltalet skulle räkna ”{custom_answers[-1]}” som det bästa svaret. Vänd på ordningen, "
                "så att det bästa står sist, eller kryssa i att den är rätt."
            )

    def _parse_custom_answers(self) -> tuple[str, ...]:
        return tuple(filter(None, map(_clean_line, (self.answers.data or "").splitlines())))

    def question(self, original: AskedQuestion) -> AskedQuestion:
        """Return the question with the entered values applied."""
        scale = catalogue.SCALES.get(self.scale.data)
        answers = scale.answers if scale else self._parse_custom_answers()
        text, help_text = _clean_line(self.text.data or ""), _clean_line(self.help.data or "")
        return super().question(replace(original, text=text, help=help_text, answers=answers))


def _clean_line(line: str) -> str:
    """Strip Word's bullet and hard spaces, so that equal wordings compare equal."""
    bullet = BULLET.match(line := line.strip())
    return " ".join(line[bullet.end() if bullet else 0 :].split()).replace(" ?", "?")


def _default_positive_count(answers: Sequence[str]) -> int:
    return 1 if len(answers) < 4 else 2  # noqa: PLR2004 -- as the field's description says


class AskedForm(InlineConflictForm):
    """How many have been asked by one link."""

    asked = WholeNumberField(
        "Antal tillfrågade",
        _COUNT_VALIDATORS,
        description="Alla som har fått länken eller en blankett. Ger svarsfrekvensen.",
    )


class LinkForm(AskedForm):
    """A new link."""

    group = RadioField("Grupp", [InputRequired("Välj en grupp.")])
    initiative_id = SelectField("Insats", coerce=coerce_id, default=0)
    name = TextField(
        "Annan indelning",
        limit=80,
        description="I stället för en insats, till exempel en kommun. Syns för den som svarar.",
    )

    def validate_name(self, field: Field) -> None:
        """Reject a name when an initiative is chosen too, since its name would replace it."""
        if field.data and self.initiative_id.data:
            raise ValidationError("Välj antingen en insats eller en annan indelning.")


def build_translation_form(texts: Iterable[str], translations: Mapping[str, str], version: int) -> EditForm:
    """Return a form with a field for each Swedish text."""
    fields = {
        translation_field_name(text): (LongTextField if "\n" in text else TextField)(
            text, limit=2000, default=translations.get(text)
        )
        for text in texts
    }
    return EditForm.with_fields(fields, version=version)


class BundleForm(InlineConflictForm):
    """The counts of some paper forms: for each gender a row for each question."""

    ticket = HiddenField(default=secrets.token_hex)
    genders: tuple[Gender, ...]
    questions: Sequence[AskedQuestion]
    unread: Sequence[str] = ()  # Pasted content that was not used.

    @classmethod
    def for_group(cls, group: Group, questions: Sequence[AskedQuestion], stored_counts: Counts, version: int) -> Self:
        """Build the form for a group's questions, prefilled from a bundle's counts."""
        empty = count_rules.build_zero_counts(group, questions)
        labels = {SHEETS: (pasted_counts.SHEETS_WORD,)} | {question.key: question.answers for question in questions}
        counts = count_rules.merge_counts(empty, stored_counts)
        fields: dict[str, Any] = {"genders": tuple(map(Gender, counts)), "questions": questions}
        for gender, rows in counts.items():
            fields[f"pasted-{gender}"] = PlainTextArea("Rader från Excel", plain="rows")
            fields |= {
                f"{gender}-{key}-{answer_index}": WholeNumberField(
                    labels[key][answer_index], _COUNT_VALIDATORS, default=number or None
                )
                for key, row in rows.items()
                for answer_index, number in enumerate(row)
            }
        form = cls.with_fields(fields, version=version)
        for gender in counts:
            form.cells(gender, SHEETS)[0].flags.optional = False  # wherever there are answers
        return form

    def cells(self, gender: str, key: str) -> list[Field]:
        """Return the fields of one row."""
        return [field for field in self if field.name.rpartition("-")[0] == f"{gender}-{key}"]

    def list_row_errors(self, gender: str, key: str) -> list[str]:
        """Return the errors of one row's fields, each once."""
        return list(dict.fromkeys(error for field in self.cells(gender, key) for error in field.errors))

    @property
    def counts(self) -> Counts:
        """The entered counts; an empty field counts as 0."""
        keys = [SHEETS, *(question.key for question in self.questions)]
        return {
            gender.value: {key: [cell.data or 0 for cell in self.cells(gender, key)] for key in keys}
            for gender in self.genders
        }

    def apply_pasted(self) -> bool:
        """Move pasted counts into the fields for review; return whether anything was pasted."""
        pasted = {each_gender: self[f"pasted-{each_gender}"] for each_gender in self.genders}
        pasted = {each_gender: field for each_gender, field in pasted.items() if (field.data or "").strip()}
        for gender, field in pasted.items():
            if len(field.data) > MAX_TEXT_LENGTH:
                field.errors = [PASTE_TOO_LONG]
                continue
            try:
                rows, unread = self.run_unlocked(pasted_counts.parse_pasted_counts, field.data, self.questions)
            except DomainError as error:
                field.errors = [format_error(error)]
                continue
            field.data, field.raw_data = "", None
            self.unread = [*self.unread, *unread]
            for key, row in rows.items():
                for cell, number in zip(self.cells(gender, key), row, strict=True):
                    cell.data, cell.raw_data = number, None
        return bool(pasted)

    def adds_up(self) -> bool:
        """Return whether the counts are consistent, setting an error on each row that is not."""
        counts = self.counts
        numbers = {question.key: number for number, question in enumerate(self.questions, 1)}
        for gender, key in count_rules.find_invalid_rows(counts, self.questions):
            gender_prefix = f"{GENDERS[Gender(gender)]}: " if gender in GENDERS else ""
            if sheets := counts[gender][SHEETS][0]:
                problem = f"Fråga {numbers[key]} har {sum(counts[gender][key])} svar"
                self.cells(gender, key)[0].errors = [f"{gender_prefix}{problem} på {sheets} blanketter."]
            else:
                self.cells(gender, SHEETS)[0].errors = [f"{gender_prefix}Skriv antalet blanketter."]
        return not self.summary_errors
