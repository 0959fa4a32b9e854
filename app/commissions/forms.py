"""Forms of commissions: to give one at a §, to tell what was done."""

from collections.abc import Iterable
from typing import Any, Self

from wtforms import BooleanField, SelectField
from wtforms.validators import Optional

from app.accounts.queries import PersonRow
from app.kernel.forms import Day, Form, LongText, Text, chosen_id

NOBODY = 0


class CommissionForm(Form):
    """Who is asked to do what, by when."""

    makes_new = True
    to_words = Text(
        "Uppdraget ges till",
        limit=200,
        description="Som det ska stå i beslutet, till exempel förbundschefen.",
    )
    person = SelectField("Person som följer upp uppdraget", [Optional()], coerce=chosen_id)
    what = LongText("Att", "Skriv vad som ska göras.", limit=2000)
    due_on = Day("Redovisas senast")

    @classmethod
    def of(cls, people: Iterable[PersonRow]) -> Self:
        """Return the form with everybody in the register to choose among."""
        form = cls()
        form.person.choices = {str(NOBODY): "Ingen vald"} | {
            str(person.id): person.name for person in people
        }
        return form

    @property
    def given(self) -> dict[str, Any]:
        """Return what was typed, as the services want it."""
        typed = super().given
        return {"person_id": typed.pop("person") or None, **typed}


class ReportForm(Form):
    """What was done, and when it was told."""

    text = LongText("Vad har gjorts?", "Skriv vad som har gjorts.", limit=20_000)
    reported_on = Day("Redovisat den", "Ange vilken dag uppdraget redovisades.")
    register = BooleanField("Registrera redovisningen i ärendet")
