"""Forms for leaving the board, and for a new term of office."""

from collections.abc import Sequence
from datetime import date
from typing import Any, Self

from wtforms import SelectField
from wtforms.validators import Optional

from app.association.accounts.queries import PersonRow
from app.association.accounts.services import PersonFacts
from app.association.accounts.services.person_lookup import match_typed_person
from app.association.organisation.domain.bodies import ROLE_WORDS, ROLES_IN, BodyKind
from app.association.organisation.forms.seats import create_namesake_field
from app.association.organisation.services.terms import Appointment, Place
from app.kernel.core.actor import Role
from app.kernel.http.forms import DateField, EmailField, Form, TextField, WholeNumberField

_ROLES = {role.value: ROLE_WORDS[role].capitalize() for role in ROLES_IN[BodyKind.BOARD]}


class TermForm(Form):
    """Each open place adds fields named "<key>-person", "<key>-role" and so on."""

    places: Sequence[Place] = ()

    first_day = DateField("Första dag", "Fyll i mandatperiodens första dag.")
    last_day = DateField("Sista dag", "Fyll i mandatperiodens sista dag.")

    @classmethod
    def for_places(cls, places: Sequence[Place], people: Sequence[PersonRow], first_day: date, last_day: date) -> Self:
        """Build the form with a group of fields for each place that has no successor."""
        open_places = [place for place in places if place.successor is None]
        names = {"": "Vakant eller ny person"} | {
            str(row.id): f"{row.family_name}, {row.given_name}{row.label_suffix}" for row in people
        }
        fields: dict[str, Any] = {"places": open_places}
        for place in open_places:
            holder = place.holder
            role = Role.SUBSTITUTE if place.role is Role.SUBSTITUTE else Role.REGULAR  # the new board elects its chairs
            place_fields = {
                "person": SelectField("Person", choices=names, default=str(holder.person_id) if holder else ""),
                "role": SelectField("Roll", choices=_ROLES, default=role.value),
                "order": WholeNumberField("Ordning", [Optional()], default=(holder and holder.order_of_call) or None),
                "given_name": TextField("Förnamn", limit=100),
                "family_name": TextField("Efternamn", limit=100),
                "email": EmailField("E-postadress"),
                "same_as": create_namesake_field(),
            }
            fields |= {f"{place.key}-{name}": field for name, field in place_fields.items()}
        form = cls.with_fields(fields, data={"first_day": first_day, "last_day": last_day})
        for place in open_places:
            for name in ("given_name", "family_name"):
                form.get_field(place, name).flags.optional = False  # for a new person
            if facts := form.get_typed_person(place):
                match = match_typed_person(people, facts.name, facts.email)
                form.get_field(place, "same_as").choices = match.choices
        return form

    def get_field(self, place: Place, name: str) -> Any:
        return self[f"{place.key}-{name}"]

    def get_typed_person(self, place: Place) -> PersonFacts | None:
        names = "given_name", "family_name", "email"
        values = [self.get_field(place, name).data or "" for name in names]
        return PersonFacts(*values) if any(values) else None

    def validate(self, extra_validators: Any = None) -> bool:
        is_valid = bool(super().validate(extra_validators))
        for place in filter(self.get_typed_person, self.places):
            for name in ("given_name", "family_name"):
                field = self.get_field(place, name)
                if not field.data:
                    field.errors = [f"Fyll i den nya personens {field.label.text.lower()}."]
                    is_valid = False
        return is_valid

    def to_appointments(self) -> list[Appointment]:
        """Build the appointments; a typed name overrides the person chosen in the list."""
        return [
            Appointment(
                place,
                person,
                Role(self.get_field(place, "role").data),
                self.get_field(place, "order").data or 0,
                self.get_field(place, "same_as").data or "",
            )
            for place in self.places
            if (person := self.get_typed_person(place) or int(self.get_field(place, "person").data or 0))
        ]
