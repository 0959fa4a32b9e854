"""The form for the member organisations' e-mail addresses: a table, on its own page and in the set-up."""

from collections.abc import Sequence
from typing import Any, NamedTuple

from app.association.organisation.services.addresses import Addresses
from app.kernel.http.forms import EmailField, Form, InlineConflictForm


class AddressRow(NamedTuple):
    """A member in the table. ``key`` is its id, or its position while the association is set up."""

    key: int
    name: str
    has_registrar: bool  # the row also asks for the address of the member's registry office (registrator)

    @property
    def email_field(self) -> str:
        return f"email_{self.key}"

    @property
    def registrar_field(self) -> str:
        return f"registrar_{self.key}"


class _AddressField(EmailField):
    """An address whose errors say whose it is, since the error summary lists them without labels."""

    def validate(self, form: Any, extra_validators: Any = ()) -> bool:
        is_valid = super().validate(form, extra_validators)
        self.errors = [f"{self.label.text}: {error}" for error in self.errors]
        return bool(is_valid)


class AddressesForm(InlineConflictForm):
    """Every member's addresses; the fields come from ``create_address_fields``."""

    has_independent_values = True


def create_address_fields(rows: Sequence[AddressRow]) -> dict[str, Any]:
    emails = {row.email_field: _AddressField(f"E-postadress till {row.name}") for row in rows}
    registrars = {
        row.registrar_field: _AddressField(f"Registrator hos {row.name}") for row in rows if row.has_registrar
    }
    return emails | registrars


def read_addresses(form: Form, row: AddressRow) -> Addresses:
    registrar_email = (form[row.registrar_field].data or "") if row.has_registrar else None
    return Addresses(form[row.email_field].data or "", registrar_email)
