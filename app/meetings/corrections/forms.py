"""Forms that write a rättelse, and sign it."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from flask_wtf.file import FileField, FileRequired
from wtforms import BooleanField, Field, HiddenField, SelectField

from app.kernel.core.errors import DomainError
from app.kernel.http.forms import DateField, Form, LongTextField, MultiCheckboxField, ReauthForm, TextField, TimeField
from app.meetings.corrections.domain.correction import MAX_TEXT_LENGTH, CorrectionRequest
from app.meetings.corrections.domain.first_page import FirstPageChange, PersonChange
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import BOARD, CAPACITY_WORDS
from app.meetings.minutes.forms.rulings import RulingFields

PAGE_PREFIX = "page_"
_PRESENT, _ABSENT = "present", "absent"


class FirstPageFields:
    """The fields for a rättelse of the first page, filled with what it says now."""

    def __init__(self, facts: MinutesFacts, members: Sequence[str]) -> None:
        self.facts = facts
        self.data: dict[str, Any] = {
            "page_place": facts.place,
            "page_opened_at": facts.hours.starts_at,
            "page_closed_at": facts.hours.ends_at,
        }
        self.fields: dict[str, Any] = {
            "first_page": self,
            "page_place": TextField("Plats", "Ange platsen."),
            "page_opened_at": TimeField("Öppnat kl.", "Ange när sammanträdet öppnades."),
            "page_closed_at": TimeField("Avslutat kl.", "Ange när sammanträdet avslutades."),
            "page_guest_name": TextField("Namn"),
            "page_guest_title": TextField("Titel och organisation"),
        }
        places = {str(paragraph.place): paragraph.label for paragraph in facts.paragraphs}
        seats = {
            str(index): f"Tjänstgjorde för {each.name}" for index, each in enumerate(facts.attendees) if each.seated
        }
        for index, person in enumerate(facts.attendees):
            choices = {"": "Som i protokollet", _ABSENT: "Frånvarande", _PRESENT: "Närvarande"}
            if person.substitute:
                choices |= {_PRESENT: "Närvarande utan att tjänstgöra", **seats}
            self._add_details(f"page_{index}", person, members)
            self.fields |= {
                f"page_{index}_presence": SelectField("Närvaro", choices=choices, default=""),
                f"page_{index}_first": SelectField("Felet gäller från och med", choices=places, coerce=int, default=1),
                f"page_{index}_last": SelectField(
                    "Felet gäller till och med", choices=places, coerce=int, default=len(places)
                ),
            }

    def _add_details(self, prefix: str, person: Attendee, members: Sequence[str]) -> None:
        """Add a person's name, role and organisation. A seat's role and member are chosen, and the others typed."""
        role: Field = TextField("Titel", limit=100)
        organisation: Field = TextField("Organisation", limit=200)
        if person.capacity in BOARD:
            role = SelectField("Roll", choices={str(key): word for key, word in CAPACITY_WORDS.items() if key in BOARD})
        if person.member_organisation:
            organisation = SelectField("Medlem", choices={name: name for name in (*members, person.where)})
        details = {
            "name": (TextField("Namn", "Ange namnet."), person.name),
            "role": (role, str(person.capacity) if person.capacity in BOARD else person.role),
            "organisation": (organisation, person.where),
        }
        for name, (field, value) in details.items():
            self.fields[f"{prefix}_{name}"], self.data[f"{prefix}_{name}"] = field, value

    def read(self, form: Form) -> FirstPageChange:
        people = [self._read_person(form, index) for index in range(len(self.facts.attendees))]
        return FirstPageChange(
            people=tuple(person for person in people if person != PersonChange(person.index, last=person.last)),
            guest_name=self._read_changed(form, "page_guest_name"),
            guest_title=self._read_changed(form, "page_guest_title"),
            place=self._read_changed(form, "page_place"),
            opened_at=self._read_changed(form, "page_opened_at"),
            closed_at=self._read_changed(form, "page_closed_at"),
        )

    def _read_changed(self, form: Form, name: str) -> str:
        value = form[name].data
        return "" if value in {None, self.data.get(name)} else str(value)

    def _read_person(self, form: Form, index: int) -> PersonChange:
        fields = [form[f"page_{index}_{name}"] for name in ("presence", "first", "last")]
        presence, first, last = (field.data for field in fields)
        has_range_only = not presence and (first, last) != (1, self.facts.table.places)
        if has_range_only or any(field.errors for field in fields):
            raise DomainError("correction.no_presence", field=f"page_{index}_presence")
        role = self._read_changed(form, f"page_{index}_role")
        is_in_board = self.facts.attendees[index].capacity in BOARD
        return PersonChange(
            index,
            capacity=role if is_in_board else "",
            title="" if is_in_board else role,
            organisation=self._read_changed(form, f"page_{index}_organisation"),
            name=self._read_changed(form, f"page_{index}_name"),
            is_present=presence != _ABSENT if presence else None,
            first=first,
            last=last,
            serves_for=int(presence) if presence.isdecimal() else None,
        )


class CorrectionForm(Form):
    """What is wrong in a §, what it should be, and why."""

    ruling: RulingFields | None = None
    first_page: FirstPageFields | None = None

    was = LongTextField(
        "Vad är fel i paragrafen?",
        plain="quotation",
        limit=MAX_TEXT_LENGTH,
        description="Skriv av det ordagrant ur paragrafen, bara det som är fel.",
    )
    should_be = LongTextField("Vad ska det stå?", plain="quotation", limit=MAX_TEXT_LENGTH)
    leaves_ruling = BooleanField("Rättelsen av texten ändrar inte belopp, villkor eller utgång")
    reason = TextField(
        "Varför är det ett uppenbart fel?",
        "Skriv varför det är ett uppenbart skrivfel, räknefel eller liknande.",
        description="Till exempel: Juni har 30 dagar.",
    )


class SignCorrectionForm(ReauthForm):
    """Signs the exact document that the page shows, after re-authentication."""

    ruling: RulingFields | None = None
    first_page: FirstPageFields | None = None

    was = HiddenField()
    should_be = HiddenField()
    leaves_ruling = HiddenField()
    reason = HiddenField()
    sha256 = HiddenField()


class CountersignForm(ReauthForm):
    """Signs the proposed rättelse that the page shows."""

    sha256 = HiddenField()


class PaperForm(Form):
    """Registers the scan of a rättelse that was signed on paper."""

    sha256 = HiddenField()
    file = FileField("Skannad rättelse", [FileRequired("Välj den skannade rättelsen.")], description="PDF eller bild.")
    person_ids = MultiCheckboxField("Vilka har undertecknat?", coerce=int)
    signed_on = DateField("Datum på underskriften", "Ange den dag då den sista undertecknade.")


def read_correction_request(form: CorrectionForm | SignCorrectionForm) -> CorrectionRequest:
    """Build the correction request from a submitted form.

    Raises:
        DomainError: on the field of a corrected ruling that is wrong.
    """
    correction = CorrectionRequest.of(form.was.data or "", form.should_be.data or "", form.reason.data or "")
    if form.first_page:
        return replace(correction, first_page=form.first_page.read(form))
    ruling = form.ruling.read(form) if form.ruling and form.ruling.is_answered else None
    if form.ruling and ruling and not ruling.has_same_effect(form.ruling.initial):
        form.ruling.check(form, ruling)
        return replace(correction, ruling=ruling)
    return replace(correction, leaves_ruling=bool(form.leaves_ruling.data))
