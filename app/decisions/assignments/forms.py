"""Forms for giving a commission at a § and for reporting it."""

from collections.abc import Iterable
from typing import Any, Self

from wtforms import BooleanField, SelectField
from wtforms.validators import Optional

from app.association.accounts.queries import PersonRow
from app.decisions.assignments.domain import CommissionRow
from app.kernel.http.forms import DateField, Form, LongTextField, PrintedTextField, TextField, coerce_id

NOBODY = 0


class CommissionForm(Form):
    """Who is asked to do what, by when."""

    prevent_double_submit = True
    to_words = TextField(
        "Uppdraget ges till", limit=200, description="Som det ska stå i beslutet, till exempel förbundschefen."
    )
    person = SelectField("Person som följer upp uppdraget", [Optional()], coerce=coerce_id)
    what = LongTextField("Att", "Skriv vad som ska göras.", plain="clause", limit=2000)
    due_on = DateField("Redovisas senast")

    @classmethod
    def of(cls, people: Iterable[PersonRow], row: CommissionRow | None = None) -> Self:
        """Return the form with everybody in the register to choose among, filled in with any commission."""
        form = cls()
        if row:
            is_named = row.named_person_id is not None and row.named_person_id == row.person_id
            to_words = "" if is_named else row.to_words  # left empty, it follows a change of person
            form = cls(to_words=to_words, person=row.person_id, what=row.what, due_on=row.due_on)
        form.person.choices = {str(NOBODY): "Ingen vald"} | {str(person.id): person.label for person in people}
        return form

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The submitted values as arguments for the service."""
        values = super().service_kwargs
        return {"person_id": values.pop("person") or None, **values}


class ReportForm(Form):
    """The report of a commission and its date."""

    text = PrintedTextField("Vad har gjorts?", "Skriv vad som har gjorts.", plain="statement", limit=20_000)
    reported_on = DateField("Redovisat den", "Ange vilken dag uppdraget redovisades.")
    register = BooleanField("Registrera redovisningen i ärendet")
