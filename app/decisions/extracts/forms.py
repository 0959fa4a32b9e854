"""Forms that send extracts and note what was posted."""

from collections.abc import Sequence
from typing import Any, Self

from wtforms import FieldList, FormField, RadioField
from wtforms import Form as PlainForm
from wtforms.widgets import HiddenInput

from app.decisions.extracts.domain import WAY_WORDS, DeliveryMethod, Suggestion
from app.decisions.extracts.services import Choice, validate_address
from app.kernel.core.errors import DomainError, format_error
from app.kernel.http.fields import MultiCheckboxField
from app.kernel.http.forms import ApprovalReasonField, DateField, EmailField, Form, TextField, coerce_id


class RecipientRow(PlainForm):
    """One recipient's delivery method and address."""

    ids = TextField("Rader", limit=2000, widget=HiddenInput())
    name = TextField("Mottagare", limit=2000, widget=HiddenInput())
    way = RadioField(
        "Leveranssätt",
        choices={str(way): words for way, words in WAY_WORDS.items()},
        coerce=DeliveryMethod,
        default=DeliveryMethod.MAIL,
    )
    address = TextField("E-postadress, adress på kuvertet eller skäl", limit=500)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.address.flags.optional = False  # what it needs depends on the way

    def validate(self, extra_validators: Any = None) -> bool:
        """Require what the delivery method needs; a posted letter may use just the name."""
        is_valid = super().validate(extra_validators)
        text, name = self.address.data or "", self.name.data or "mottagaren"
        try:
            self.address.data = validate_address(self.way.data, text, name)
        except DomainError as error:
            self.address.errors = self.address.errors or [format_error(error)]
            return False
        return bool(is_valid)


class SendForm(Form):
    """Everybody whom the chosen §§ go to."""

    recipients = FieldList(FormField(RecipientRow))
    annex_ids = MultiCheckboxField("Bifoga i e-posten", coerce=coerce_id, validate_choice=False)
    release_reason = ApprovalReasonField()

    @classmethod
    def of(cls, lines: Sequence[tuple[str, list[int], Suggestion]]) -> Self:
        """Return the form filled with what the register suggests for each line."""
        rows = [
            {"ids": ",".join(map(str, ids)), "name": name, "way": suggestion.way, "address": suggestion.address}
            for name, ids, suggestion in lines
        ]
        return cls(data={"recipients": rows})

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        """The error messages, each linked to the field in its own row."""
        form_errors = [error for error in super().summary_errors if error[0] != f"#{self.recipients.id}"]
        return form_errors + [
            (f"#{field.id}", str(text)) for entry in self.recipients for field in entry.form for text in field.errors
        ]

    def choices(self) -> list[Choice]:
        """Return each recipient's delivery method and address, for the service."""
        rows = self.recipients.data
        return [Choice(_parse_ids(row["ids"]), row["way"], row["address"] or "") for row in rows]

    def row_of(self, name: str) -> Any:
        """Return the named recipient's fields, or None if the form has no such row."""
        rows = (entry.form for entry in self.recipients)
        return next((row for row in rows if row.name.data == name), None)


def _parse_ids(text: str | None) -> tuple[int, ...]:
    return tuple(int(part) for part in (text or "").split(",") if part.isdecimal())


class ResendForm(Form):
    """Where an extract is sent again, and the reason if it has become sensitive since."""

    address = EmailField("E-postadress", "Fyll i e-postadressen.")
    annex_ids = MultiCheckboxField("Bifoga i e-posten", coerce=coerce_id, validate_choice=False)
    release_reason = ApprovalReasonField()


class PostedForm(Form):
    """The day when a letter was posted."""

    posted_on = DateField("Postat den", "Ange den dag då brevet postades.")
