"""The form of a value that the office gives to a national tool in the place of Klubba's."""

from typing import Any

from wtforms.validators import NumberRange, Optional

from app.kernel.forms import Form, Money, Text, Whole
from app.year.domain.export_forms import Kind
from app.year.domain.exports import Value

_LABEL = "Eget värde"
_HELP = "Lämna tomt för att använda det som Klubba har."


class OwnForm(Form):
    """One value; each kind has its own field."""

    own: Any

    @property
    def kept(self) -> str | None:
        """Return it as it is stored."""
        return None if self.own.data in {None, ""} else str(self.own.data)


class _MoneyForm(OwnForm):
    own = Money(_LABEL, [Optional()], description=f"Skriv hela beloppet i kronor. {_HELP}")


class _CountForm(OwnForm):
    own = Whole(
        _LABEL,
        [Optional(), NumberRange(min=0, message="Ett antal är aldrig mindre än noll.")],
        description=_HELP,
    )


class _TextForm(OwnForm):
    own = Text(_LABEL, limit=1000, description=_HELP)


def own_form(value: Value) -> OwnForm:
    """Return the form that suits a value, filled with the office's own."""
    if value.field.kind is Kind.TEXT:
        return _TextForm(own=value.kept.own)
    kind = _MoneyForm if value.field.kind is Kind.MONEY else _CountForm
    return kind(own=None if value.kept.own is None else int(value.kept.own))
