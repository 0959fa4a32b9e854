"""Forms for an own duty, a deadline that the office sets for itself, and for marking one as done."""

from wtforms import BooleanField, SelectField

from app.decisions.own_duties.domain import RECURRENCE_LABELS, Recurrence
from app.kernel.http.forms import (
    DateField,
    EnumRadioField,
    Form,
    InlineConflictForm,
    LongTextField,
    TextField,
    coerce_id,
)


class OwnDutyForm(InlineConflictForm):
    text_owner = "own_duty"
    heading = TextField("Rubrik", "Skriv vad som ska göras.", limit=200)
    due_on = DateField("Sista dag", "Ange sista dag.", looks_ahead=True)
    recurrence = EnumRadioField("Återkommer uppgiften?", RECURRENCE_LABELS, default=Recurrence.NEVER)
    responsible_id = SelectField("Ansvarig", coerce=coerce_id, default=0)
    note = LongTextField("Anteckning", plain="message", limit=2000, description="Läses av kansliet och revisorerna.")
    is_for_board = BooleanField("Ska till styrelsen")
    proposal = LongTextField(
        "Stående förslag till beslut",
        plain="clause",
        limit=4000,
        description="En att-sats per rad. Uppgiften är gjord när styrelsen har beslutat så.",
    )


class DoneForm(Form):
    done_on = DateField("Gjort den", "Ange när det gjordes.")
    note = LongTextField(
        "Resultat", plain="message", limit=2000, description="Skriv en anteckning, eller välj en handling."
    )
    record_id = SelectField("Handling i diariet", coerce=coerce_id, default=0)
