"""Forms that give a seat to a person, who may be new to the register."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from wtforms import RadioField, SelectField
from wtforms.validators import InputRequired, Optional
from wtforms.widgets import TelInput

from app.association.accounts.queries import PersonRow
from app.association.organisation.domain.bodies import ROLE_WORDS
from app.association.organisation.forms.fields import create_enum_field, number_or_none
from app.association.organisation.models import MemberOrganisation
from app.association.organisation.queries.seats import SeatRow
from app.association.organisation.services.seats import SeatValues
from app.association.organisation.services.succession import NOBODY
from app.kernel.core.actor import Role
from app.kernel.http.forms import DateField, EmailField, InlineConflictForm, TextField, WholeNumberField


class AssignmentForm(InlineConflictForm):
    """A role outside bodies; the choices depend on where it is."""

    nobody = "Ingen"

    person_id: Any = SelectField("Person", [InputRequired("Välj en person.")])
    role = create_enum_field("Roll", "Välj en roll.", Role, {})
    member_organisation_id = SelectField("Medlem", [Optional()], coerce=number_or_none)
    appointed_by = TextField(
        "Utsedd av", limit=300, description="Till exempel Norrsele kommunfullmäktige 2022-12-12, § 90."
    )
    valid_from = DateField("Från och med", "Fyll i från vilken dag uppdraget gäller.")
    valid_to = DateField("Till och med")

    def set_choices(
        self, people: Iterable[PersonRow], members: Sequence[MemberOrganisation], roles: Iterable[Role]
    ) -> None:
        """Fill the choices."""
        if self.person_id is not None:
            names = {
                str(person.id): f"{person.family_name}, {person.given_name}{person.label_suffix}" for person in people
            }
            self.person_id.choices = {"": "Välj en person"} | names
        self.member_organisation_id.choices = {"": self.nobody} | {str(member.id): member.name for member in members}
        self.role.choices = {role.value: ROLE_WORDS[role].capitalize() for role in roles}

    def to_values(self, body_id: int | None) -> SeatValues:
        """Convert the submitted fields to SeatValues."""
        person_id = int(self.service_kwargs.get("person_id", 0))  # a newcomer has none yet
        order = self.service_kwargs.get("order_of_call") or 0
        return self.to_dataclass(SeatValues, person_id=person_id, body_id=body_id, order_of_call=order)


class SeatForm(AssignmentForm):
    """A seat in a body."""

    order_of_call = WholeNumberField(
        "Ordning", [Optional()], description="Ersättare kallas in i den här ordningen, med början på 1."
    )


class BoardSeatForm(SeatForm):
    """A seat in the board, which always belongs to a member (rule F9)."""

    nobody = "Välj en medlem"
    member_organisation_id = SelectField(
        "Medlem", [InputRequired("Välj vilken medlem uppdraget hör till.")], coerce=number_or_none
    )
    # Shown once the board proves to be full. The service checks it.
    predecessor_id = RadioField("Vem efterträder personen?", choices={}, coerce=int, validate_choice=False)

    def offer_predecessors(self, predecessors: Mapping[SeatRow, bool]) -> None:
        choices = {
            str(seat.id): f"{seat.name}, som {'blir ersättare igen' if has_stepped_in else 'slutar dagen före'}"
            for seat, has_stepped_in in predecessors.items()
        }
        self.predecessor_id.choices = choices and choices | {str(NOBODY): "Ingen, styrelsen får en ledamot till"}


def create_namesake_field() -> RadioField:
    """Build the question that is shown once a typed name has namesakes. The service checks it."""
    return RadioField("Vilken person gäller det?", choices={}, validate_choice=False)


class NewcomerForm(SeatForm):
    """A person who is not in the register yet, with a seat in a body."""

    person_id = None
    given_name = TextField("Förnamn", "Fyll i förnamnet.", limit=100)
    family_name = TextField("Efternamn", "Fyll i efternamnet.", limit=100)
    email = EmailField("E-postadress")
    telephone = TextField("Telefon", limit=50, widget=TelInput())
    same_as = create_namesake_field()

    def to_values(self, body_id: int | None) -> SeatValues:
        """Return the seat; the order that was suggested is for a substitute only."""
        values = super().to_values(body_id)
        return values if values.role is Role.SUBSTITUTE else replace(values, order_of_call=0)


class BoardNewcomerForm(NewcomerForm, BoardSeatForm):
    """A new person in the board."""
