"""Forms for describing an imported initiative."""

from typing import Any

import wtforms
from wtforms import FieldList, FormField, RadioField

from app.funding.applications.domain import DIRECTION_WORDS, InitiativeDirection
from app.kernel.http.forms import InlineConflictForm, TextField
from app.kernel.text.sensitive import find_personal_numbers

_ROWS = 6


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
