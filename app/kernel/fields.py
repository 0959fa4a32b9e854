"""The fields of forms: each reads a value as people type it, and shows it again."""

import datetime as dt
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from wtforms import (
    BooleanField,
    Field,
    FieldList,
    FormField,
    PasswordField,
    RadioField,
    SelectField,
    SelectFieldBase,
    SelectMultipleField,
    StringField,
    TextAreaField,
)
from wtforms.validators import DataRequired, Email, InputRequired, Length, Optional, StopValidation
from wtforms.widgets import CheckboxInput, HiddenInput, ListWidget, TextInput

from app.kernel import money, reading, texts

_CONTROL = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufffe\uffff\ud800-\udfff]")
_PICTURES = re.compile("[\u2400-\u2421]")
LONG_TEXT = 100_000
LONG_PASSWORD = 200  # characters; hashing more would only cost time
_NOT_EMAIL = "Mejl kan inte skickas till den adressen. Kontrollera den."


def clean(text: str | None) -> str | None:
    """Return text as it is kept; a field that was not sent has none."""
    return None if text is None else texts.clean(text)


def no_control_characters(_form: Any, field: Field) -> None:
    """Refuse control characters, and show them as visible signs so that they can be erased."""
    data = field.data or ""
    visible = _CONTROL.sub(lambda m: chr(0x2400 + ord(m[0])) if ord(m[0]) < 0x20 else "␡", data)  # noqa: PLR2004
    if visible != data or _PICTURES.search(data):
        field.data = visible
        raise StopValidation(
            "Texten innehåller osynliga styrtecken. De visas nu som små tecken, till exempel ␇. "
            "Radera dem och spara igen."
        )


class _Written(StringField):
    """Text that is cleaned on its way in; only spaces count as nothing."""

    longest: int  # characters, unless a field has a limit of its own
    cleaned: Callable[[str], str]

    def __init__(
        self,
        label: str,
        required: str | None = None,
        *,
        limit: int | None = None,
        validators: Sequence[Any] = (),
        **kwargs: Any,
    ) -> None:
        limit = limit or self.longest
        first = DataRequired(required) if required else Optional(strip_whitespace=True)
        short = Length(max=limit, message=f"Texten är för lång. Skriv högst {limit} tecken.")
        rules = [no_control_characters, first, short, *validators]
        super().__init__(label, rules, filters=[lambda text: text and self.cleaned(text)], **kwargs)


class Text(_Written):
    """One line of text."""

    longest, cleaned = 300, staticmethod(texts.one_line)


class LongText(_Written, TextAreaField):
    """Text of several lines."""

    longest, cleaned = LONG_TEXT, staticmethod(texts.clean)


class ReleaseReason(LongText):
    """Why something that ``kernel.finding`` has pointed out may go out all the same."""

    def __init__(self, **kwargs: Any) -> None:
        told = "Gäller allt som räknas upp här, och står i loggen. Lämna tomt annars."
        super().__init__("Varför det får gå ut ändå", limit=500, description=told, **kwargs)


class RunningText(LongText):
    """Text with lists, tables, links and emphasis, written or pasted."""


class Ticks(SelectMultipleField):
    """Several of some choices, as checkboxes."""

    widget = ListWidget(prefix_label=False)
    option_widget = CheckboxInput()


class OneOf(RadioField):
    """One value of an enum, of those that have ``words``."""

    def __init__(
        self, label: str, words: Mapping[Any, str], required: str | None = None, **kwargs: Any
    ) -> None:
        rules = [InputRequired(required)] if required else []
        choices = {str(value): word for value, word in words.items()}
        super().__init__(label, rules, choices=choices, coerce=type(next(iter(words))), **kwargs)


class EmailAddress(Text):
    """An e-mail address that mail can be sent to, also when it was copied with a name around it."""

    widget = TextInput()  # a native field would throw away what is around the address

    def __init__(self, label: str, required: str | None = None, **kwargs: Any) -> None:
        check = Email(message=_NOT_EMAIL, allow_smtputf8=True)
        super().__init__(label, required, validators=[_read_address, check], **kwargs)


def _read_address(_form: Any, field: Field) -> None:
    try:
        field.data = reading.email(field.data)
    except reading.UnreadableError as error:
        raise StopValidation(str(error)) from None


class Password(PasswordField):
    """A password; it is neither shown again nor changed in any way."""

    def __init__(self, label: str, required: str, **kwargs: Any) -> None:
        too_long = f"Lösenordet är för långt. Skriv högst {LONG_PASSWORD} tecken."
        rules = [InputRequired(required), Length(max=LONG_PASSWORD, message=too_long)]
        super().__init__(label, rules, **kwargs)


class _Typed(Field):
    """What a field is typed as: read into a value, and shown again as typed when it cannot be."""

    widget = TextInput()  # the native fields of browsers send nothing when they are half filled

    def read(self, text: str) -> Any:
        """Return the value; raises UnreadableError with a sentence on what to write."""
        raise NotImplementedError

    def show(self, value: Any) -> str:
        """Return a stored value as a person would type it."""
        return str(value)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read what was typed; nothing typed is no value."""
        text = str(valuelist[0]).strip() if valuelist else ""
        self.data = None
        if text:
            self.data = self.read(text)
        else:
            self.raw_data = [""] * len(valuelist)  # or spaces would pass for what is required

    def _value(self) -> str:
        if self.raw_data:
            return " ".join(self.raw_data)
        return "" if self.data is None else self.show(self.data)


class _Plain(_Typed):
    """Typed, and ``required`` when there is a sentence that says so."""

    def __init__(self, label: str, required: str | None = None, **kwargs: Any) -> None:
        super().__init__(label, [InputRequired(required) if required else Optional()], **kwargs)


class Day(_Plain):
    """A date."""

    def read(self, text: str) -> dt.date:
        """Read the date, or say what is wrong with it."""
        return reading.day(text)


class Clock(_Plain):
    """A time of day."""

    def read(self, text: str) -> dt.time:
        """Read the time, or say how to write it."""
        return reading.clock(text)

    def show(self, value: dt.time) -> str:
        """Write "09.00"."""
        return value.strftime("%H.%M")


class Money(_Typed):
    """An amount in kronor; ``data`` is whole öre."""

    data: int | None

    def read(self, text: str) -> int:
        """Read the amount as öre."""
        return reading.ore(text)

    def show(self, value: int) -> str:
        """Write the amount with spaces."""
        return money.kronor(value, unit=False)


class Whole(_Typed):
    """A whole number."""

    data: int | None

    def read(self, text: str) -> int:
        """Read the number, or say what to write."""
        return reading.whole(text)


class Version(Field):
    """The version of the row that the form was filled from, for optimistic locking."""

    widget = HiddenInput()
    data: int | None

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Read the number; a missing or broken one counts as the oldest."""
        number = str(valuelist[0] if valuelist else "").partition(" ")[0]
        self.data = int(number) if re.fullmatch(r"[0-9]{1,18}", number) else 0

    def _value(self) -> str:
        """Write the number."""
        return str(self.data or 0)


def chosen_id(value: Any) -> int:
    """Read the chosen id; a broken one counts as nothing chosen."""
    return int(value) if re.fullmatch(r"[0-9]{1,9}", str(value)) else 0


def in_words(field: Field, value: Any) -> str:
    """Return a value as a field would show it; of a list, one row on each line."""
    if isinstance(field, FieldList):
        rows = (in_words(first, row) for first in field.entries[:1] for row in value or ())
        return "\n".join(filter(None, rows))
    if isinstance(field, FormField):
        return _row_in_words(field, value)
    if isinstance(field, BooleanField):
        return "Ja" if value else "Nej"
    if isinstance(field, SelectFieldBase) and value:
        chosen = set(map(str, value if isinstance(value, list | tuple) else [value]))
        return ", ".join(str(one[1]) for one in field.iter_choices() if str(one[0]) in chosen)
    if isinstance(field, _Typed) and value is not None:
        return field.show(value)
    return str(value or "")


def _row_in_words(row: Any, values: Mapping[str, Any]) -> str:
    """Return the cells that hold something; a row where a list is all that does is empty."""
    cells = [(one, values[one.short_name]) for one in row if values.get(one.short_name)]
    if all(isinstance(one, SelectField) for one, _ in cells):
        return ""
    return ", ".join(one.label.text if own is True else in_words(one, own) for one, own in cells)
