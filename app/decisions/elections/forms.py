"""The form where the staff confirm who a signed § elected as chair or vice chair, and for which period."""

from collections.abc import Sequence
from typing import Any

from wtforms import RadioField, SelectField

from app.association.organisation.domain.bodies import REGULAR_SEATS
from app.association.organisation.domain.offices import Office, list_holders
from app.association.organisation.domain.seats import SeatFacts
from app.kernel.http import forms

_NOBODY = "0"


class EnterForm(forms.Form):
    person_id = SelectField("Ledamot", coerce=forms.coerce_id)
    office = forms.EnumRadioField("Vald till", {office: office.word.capitalize() for office in Office}, "Välj uppdrag.")
    first_day = forms.DateField("Från och med", "Ange från vilken dag valet gäller.")
    last_day = forms.DateField("Till och med", description="Lämna tomt för resten av mandatperioden.")
    replaces_id = RadioField("Vem ersätts som vice ordförande?", validate_choice=False)

    def set_choices(self, seats: Sequence[SeatFacts]) -> None:
        """Fill in the choices: the ledamöter who can be elected, and the vice chairs who can be replaced."""
        day = self.first_day.data or self.first_day.object_data  # the typed day, or else the election's own
        regulars = (seat for seat in seats if seat.role in REGULAR_SEATS and (seat.valid_to or day) >= day)
        self.person_id.choices = {_NOBODY: "Välj en ledamot"} | {str(seat.person_id): seat.name for seat in regulars}
        vice_chairs = {str(seat.person_id): seat.name for seat in list_holders(seats, Office.VICE_CHAIR, day)}
        # Without a sitting vice chair there are no choices, and the question needs no answer.
        self.replaces_id.choices = (vice_chairs | {_NOBODY: "Ingen"}) if vice_chairs else {}

    def validate_replaces_id(self, field: Any) -> None:
        if self.office.data is Office.VICE_CHAIR and field.choices and field.data not in field.choices:
            raise forms.ValidationError("Välj vem som ersätts, eller Ingen om styrelsen ska ha två vice ordförande.")

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The arguments for ``enter_election``. A vice chair who is re-elected replaces nobody."""
        choice = self.replaces_id.data
        replaces_id = None
        is_vice_chair_chosen = choice in (self.replaces_id.choices or ()) and choice != _NOBODY
        if is_vice_chair_chosen and int(choice) != self.person_id.data:
            replaces_id = int(choice)
        return self.service_kwargs_except("replaces_id") | {"replaces_id": replaces_id}
