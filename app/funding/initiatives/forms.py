"""Forms for describing an imported initiative or an own project, and for ending a grant."""

from typing import Any

import wtforms
from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField
from wtforms.validators import InputRequired, Optional

from app.funding.applications.domain.form import FOLLOW_UP_METHODS
from app.funding.applications.domain.states import DIRECTION_WORDS, InitiativeDirection
from app.funding.initiatives.domain import OwnAnswers, OwnDescription
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.forms import (
    DateField,
    Form,
    InlineConflictForm,
    LongTextField,
    TextField,
    ValidationError,
    WholeNumberField,
)
from app.kernel.text.sensitive_content import find_personal_numbers

_ROWS = 6
_NAME_LIMIT = 200
_MOST_PARTICIPANTS = 100_000
_YEARS_BACK, _YEARS_AHEAD = 30, 20


class EndForm(Form):
    """The confirmation of an ending. The service asks for the day when it is early."""

    last_day = DateField("Insatsens sista dag")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.last_day.flags.optional = False  # it is shown only where it is needed


class GoalForm(wtforms.Form):
    """One goal, as the application's form has it."""

    goal = TextField("Mål", limit=500)
    indicator = TextField("Indikator", limit=500)
    target = TextField("Målvärde", limit=200)

    def validate(self, extra_validators: None = None) -> bool:  # type: ignore[override]
        """Refuse a row without its goal, or with a personnummer (rule F4)."""
        super().validate(extra_validators)
        row_text = " ".join(filter(None, self.data.values()))
        if row_text and not self.goal.data:
            self.goal.errors = ["Skriv målet, eller töm raden."]
        elif find_personal_numbers(row_text):
            self.goal.errors = ["Ta bort det som ser ut som ett personnummer."]
        return not self.errors


class DescriptionForm(InlineConflictForm):
    """The direction, and the goals that reports are written against."""

    direction = RadioField(
        "Inriktning", choices={str(direction): label for direction, label in DIRECTION_WORDS.items()}
    )
    goals = FieldList(FormField(GoalForm), min_entries=_ROWS, max_entries=_ROWS)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The direction and the non-empty goal rows, as service arguments."""
        goals = [row for row in self.goals.data if row["goal"]]
        return {"direction": InitiativeDirection(self.direction.data), "goals": goals}


def _refuse_personal_numbers(_form: wtforms.Form, field: wtforms.Field) -> None:
    if find_personal_numbers(field.data or ""):
        raise ValidationError("Ta bort det som ser ut som ett personnummer.")


def _check_count(_form: wtforms.Form, field: wtforms.Field) -> None:
    if not 0 <= (field.data or 0) <= _MOST_PARTICIPANTS:
        raise ValidationError("Skriv ett antal mellan 0 och 100 000.")


def _check_year(year: int) -> None:
    first, last = clock.today().year - _YEARS_BACK, clock.today().year + _YEARS_AHEAD
    if not first <= year <= last:
        raise ValidationError(f"Välj ett år från {first} till {last}.")


def _check_day(_form: wtforms.Form, field: wtforms.Field) -> None:
    if field.data:
        _check_year(field.data.year)


class OwnProjectForm(DescriptionForm):
    """What an application and an agreement say of a granted initiative."""

    keeps_no_wordings = "a few sentences of facts, saved by a press; the year's documents keep their own texts"
    name = TextField("Namn", "Skriv vad projektet heter.", limit=_NAME_LIMIT)
    summary = LongTextField("Beskrivning", "Beskriv projektet kort.", plain="statement", limit=1_500)
    target_group = LongTextField("Målgrupp", plain="statement", limit=1_500)
    starts_on = DateField("Startdatum", "Skriv när projektet började eller börjar.")
    ends_on = DateField("Slutdatum", "Skriv till vilken dag projektet är beslutat.")
    first_report_year = WholeNumberField("Rapporteras i Klubba från och med år", [InputRequired("Skriv ett årtal.")])
    women = WholeNumberField("Planerat antal kvinnor", [Optional()])
    men = WholeNumberField("Planerat antal män", [Optional()])
    method = SelectField("Uppföljningsmetod", choices={"": "Inte vald", **FOLLOW_UP_METHODS})
    is_esf = BooleanField("Projektet har medel från Europeiska socialfonden (ESF)")

    validate_name = validate_summary = validate_target_group = _refuse_personal_numbers
    validate_women = validate_men = _check_count
    validate_starts_on = validate_ends_on = _check_day

    def validate_first_report_year(self, field: WholeNumberField) -> None:
        if field.data is not None:
            _check_year(field.data)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        answers = OwnAnswers(
            summary=self.summary.data or "",
            target_group=self.target_group.data or "",
            women=self.women.data,
            men=self.men.data,
            method=self.method.data or "",
            is_esf=self.is_esf.data,
        )
        description = OwnDescription(
            name=db.require(self.name.data),
            starts_on=db.require(self.starts_on.data),
            ends_on=db.require(self.ends_on.data),
            first_report_year=db.require(self.first_report_year.data),
            answers=answers,
            **super().service_kwargs,
        )
        return {"description": description}
