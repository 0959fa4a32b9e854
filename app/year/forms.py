"""The form of a value that the office gives to a national tool in the place of Klubba's."""

from typing import Any

from wtforms.validators import NumberRange, Optional

from app.kernel.forms import Form, Money, Text, Whole
from app.year.domain.exports import Kind, Value

_LABEL = "Eget värde"
_HELP = "Lämna tomt för att använda det som Klubba har."
_NONE_BELOW = NumberRange(min=0, message="Ett antal är aldrig mindre än noll.")
_FIELDS = {
    Kind.MONEY: Money(_LABEL, [Optional()], description=f"Skriv hela beloppet i kronor. {_HELP}"),
    Kind.COUNT: Whole(_LABEL, [Optional(), _NONE_BELOW], description=_HELP),
    Kind.TEXT: Text(_LABEL, limit=1000, description=_HELP),
}


class OwnForm(Form):
    """One value; each kind has its own field."""

    own: Any

    @property
    def given(self) -> dict[str, Any]:
        """Return it as it is stored."""
        return {"own": None if self.own.data in {None, ""} else str(self.own.data)}


def own_form(value: Value) -> OwnForm:
    """Return the form that suits a value, filled with the office's own."""
    kind, own = value.field.kind, value.kept.own
    shown = own if own is None or kind is Kind.TEXT else int(own)
    return OwnForm.with_fields({"own": _FIELDS[kind]}, own=shown)
