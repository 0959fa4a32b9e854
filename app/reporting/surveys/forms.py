"""The office's forms about surveys. The form that people answer is read in routes/answering."""

import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any, Self

from wtforms import BooleanField, Field, HiddenField, RadioField, SelectField, TextAreaField
from wtforms.validators import InputRequired, NumberRange, Optional, ValidationError

from app.funding.figures.domain import GENDERS, Gender
from app.kernel.core.errors import DomainError, format_error
from app.kernel.http.forms import (
    DateField,
    EditForm,
    Form,
    InlineConflictForm,
    LongTextField,
    TextField,
    WholeNumberField,
    coerce_id,
)
from app.kernel.text.cleaning import BULLET
from app.reporting.surveys.domain import (
    AskedQuestion,
    Group,
    catalogue,
    counting,
    pasting,
    seems_best_first,
)
from app.reporting.surveys.domain.counting import SHEETS, Counts
from app.reporting.surveys.domain.wording import field_of

_MOST = 100_000
_YEAR = [
    InputRequired("Skriv vilket år enkäten gäller."),
    NumberRange(2000, 2100, "Skriv året med fyra siffror, till exempel 2026."),
]
_COUNT = [Optional(), NumberRange(0, _MOST, "Skriv ett antal mellan 0 och 100 000.")]
_OWN = "own"


class _Named(Form):
    title = TextField("Namn", "Skriv vad enkäten ska heta.", limit=100)
    year = WholeNumberField("År", _YEAR, description="Det år som svaren ska redovisas på.")


class NewForm(_Named):
    """A new survey, and what it starts from."""

    start = RadioField("Börja med", [InputRequired("Välj vad enkäten ska börja med.")])


class DetailsForm(_Named, EditForm):
    """A survey's title, year, introduction and last day."""

    intro = LongTextField(
        "Inledning", limit=1000, description="Står ovanför frågorna. Skriv enkelt."
    )
    last_day = DateField("Sista svarsdag", description="Därefter tar länkarna inte emot fler svar.")


class GroupForm(InlineConflictForm):
    """A group of respondents who get the same questions."""

    name = TextField("Gruppens namn", "Skriv vad gruppen ska heta.", limit=80)
    asks_gender = BooleanField("Fråga om kön, så att kvinnor och män kan redovisas för sig")


class KeyFigureForm(EditForm):
    """How a question is counted, which those who answer never see."""

    positive = WholeNumberField(
        "Hur många av de bästa svaren räknas till nyckeltalet?",
        _COUNT,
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
    def of(cls, question: AskedQuestion, version: int) -> Self:
        """Build the form, prefilled from a question unless it has been submitted."""
        scales = {one.answers: key for key, one in catalogue.SCALES.items()}
        usual = question.positive == _usually_positive(question.answers)
        return cls(
            text=question.text,
            help=question.help,
            scale=scales.get(question.answers, _OWN),
            answers="" if question.answers in scales else "\n".join(question.answers),
            in_order=seems_best_first(question.answers),
            positive=None if usual else question.positive,
            indicator=question.indicator or 0,
            version=version,
        )

    def question(self, before: AskedQuestion) -> AskedQuestion:
        """Return the question with the entered values applied."""
        typed = self.positive.data
        positive = _usually_positive(before.answers) if typed is None else typed
        return replace(before, positive=positive, indicator=self.indicator.data or None)


class QuestionForm(KeyFigureForm):
    """One question with its answers."""

    text = TextField(
        "Fråga", "Skriv frågan.", description="Fråga om en sak i taget, med vanliga ord."
    )
    help = TextField(
        "Förklaring", description="Står under frågan, till exempel på enklare svenska."
    )
    scale = RadioField(
        "Svarsalternativ",
        [InputRequired("Välj svarsalternativ.")],
        choices={key: ", ".join(one.answers) for key, one in catalogue.SCALES.items()}
        | {_OWN: "Egna, som jag skriver här nedanför"},
    )
    answers = LongTextField(
        "Egna svarsalternativ",
        limit=1000,
        description="Ett på varje rad, från det sämsta till det bästa.",
    )
    in_order = BooleanField("Ordningen är rätt: det sista svaret är det bästa")

    def validate_answers(self, field: Field) -> None:
        """Reject custom answers that would be ignored, or that seem to be in reverse order."""
        if field.data and self.scale.data != _OWN:
            raise ValidationError("Välj Egna här ovanför, eller töm rutan.")
        counted = self.positive.data != 0 and not self.in_order.data
        if counted and seems_best_first(typed := self._typed()):
            raise ValidationError(
                f"Nyckeltalet skulle räkna ”{typed[-1]}” som det bästa svaret. Vänd på ordningen, "
                "så att det bästa står sist, eller kryssa i att den är rätt."
            )

    def _typed(self) -> tuple[str, ...]:
        return tuple(filter(None, map(_plain, (self.answers.data or "").splitlines())))

    def question(self, before: AskedQuestion) -> AskedQuestion:
        """Return the question with the entered values applied."""
        scale = catalogue.SCALES.get(self.scale.data)
        answers = scale.answers if scale else self._typed()
        text, explained = _plain(self.text.data or ""), _plain(self.help.data or "")
        return super().question(replace(before, text=text, help=explained, answers=answers))


def _plain(line: str) -> str:
    """Strip Word's bullet and hard spaces, so that equal wordings compare equal."""
    bullet = BULLET.match(line := line.strip())
    return " ".join(line[bullet.end() if bullet else 0 :].split()).replace(" ?", "?")


def _usually_positive(answers: Sequence[str]) -> int:
    return 1 if len(answers) < 4 else 2  # noqa: PLR2004 -- as the field's description says


class AskedForm(InlineConflictForm):
    """How many have been asked by one link."""

    asked = WholeNumberField(
        "Antal tillfrågade",
        _COUNT,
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


def translation_form(texts: Iterable[str], before: Mapping[str, str], version: int) -> EditForm:
    """Return a form with a field for each Swedish text."""
    fields = {
        field_of(text): (LongTextField if "\n" in text else TextField)(
            text, limit=2000, default=before.get(text)
        )
        for text in texts
    }
    return EditForm.with_fields(fields, version=version)


class BundleForm(InlineConflictForm):
    """The counts of some paper forms: for each gender a row for each question."""

    ticket = HiddenField(default=secrets.token_hex)
    genders: tuple[Gender, ...]
    questions: Sequence[AskedQuestion]
    unread: Sequence[str] = ()  # of what was pasted

    @classmethod
    def of(
        cls, group: Group, questions: Sequence[AskedQuestion], before: Counts, version: int
    ) -> Self:
        """Build the form for a group's questions, prefilled from a bundle's counts."""
        empty = counting.nothing(group, questions)
        labels = {SHEETS: (pasting.SHEETS_WORD,)} | {one.key: one.answers for one in questions}
        counts = counting.together(empty, before)
        fields: dict[str, Any] = {"genders": tuple(map(Gender, counts)), "questions": questions}
        for gender, rows in counts.items():
            fields[f"pasted-{gender}"] = TextAreaField("Rader från Excel")
            fields |= {
                f"{gender}-{key}-{at}": WholeNumberField(
                    labels[key][at], _COUNT, default=number or None
                )
                for key, row in rows.items()
                for at, number in enumerate(row)
            }
        form = cls.with_fields(fields, version=version)
        for gender in counts:
            form.cells(gender, SHEETS)[0].flags.optional = False  # wherever there are answers
        return form

    def cells(self, gender: str, key: str) -> list[Field]:
        """Return the fields of one row."""
        return [one for one in self if one.name.rpartition("-")[0] == f"{gender}-{key}"]

    @property
    def counts(self) -> Counts:
        """The entered counts; an empty field counts as 0."""
        keys = [SHEETS, *(one.key for one in self.questions)]
        return {
            gender.value: {key: [one.data or 0 for one in self.cells(gender, key)] for key in keys}
            for gender in self.genders
        }

    def take_pasted(self) -> bool:
        """Move pasted counts into the fields for review; return whether anything was pasted."""
        pasted = {one: self[f"pasted-{one}"] for one in self.genders}
        pasted = {one: field for one, field in pasted.items() if (field.data or "").strip()}
        for gender, field in pasted.items():
            try:
                rows, unread = pasting.read_counts(field.data, self.questions)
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
        numbers = {one.key: number for number, one in enumerate(self.questions, 1)}
        for gender, key in counting.faults(counts, self.questions):
            whose = f"{GENDERS[Gender(gender)]}: " if gender in GENDERS else ""
            if sheets := counts[gender][SHEETS][0]:
                told = f"Fråga {numbers[key]} har {sum(counts[gender][key])} svar"
                self.cells(gender, key)[0].errors = [f"{whose}{told} på {sheets} blanketter."]
            else:
                self.cells(gender, SHEETS)[0].errors = [f"{whose}Skriv antalet blanketter."]
        return not self.summary_errors
