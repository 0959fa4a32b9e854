"""WTForms fields that parse values the way people type them and format them for display."""

import datetime as dt
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Any, Literal

from flask import has_request_context, request
from werkzeug.datastructures import FileStorage
from wtforms import (
    BooleanField,
    Field,
    FieldList,
    FormField,
    MultipleFileField,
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

from app.kernel.core import money
from app.kernel.text import cleaning, parsing
from app.kernel.text.rich import literal_signs

_CONTROL = re.compile("[\x00-\x08\x0b\x0c\x0e-\x1f\x7f\ufffe\uffff\ud800-\udfff]")
_CONTROL_PICTURES = re.compile("[\u2400-\u2421]")
MAX_TEXT_LENGTH = 100_000
PASTE_TOO_LONG = f"Tabellen är för stor. Klistra in högst {MAX_TEXT_LENGTH} tecken åt gången."
MAX_PASSWORD_LENGTH = 200  # characters; hashing more would only cost time
_INVALID_EMAIL = "E-post kan inte skickas till den adressen. Kontrollera den."


def clean_text(text: str | None) -> str | None:
    """Normalize text for storage; None (the field was not submitted) stays None."""
    return None if text is None else cleaning.clean_text(text)


def no_control_characters(_form: Any, field: Field) -> None:
    """Reject control characters, replacing them with visible symbols that can be deleted."""
    text = field.data or ""
    visible = _CONTROL.sub(lambda m: chr(0x2400 + ord(m[0])) if ord(m[0]) < 0x20 else "␡", text)  # noqa: PLR2004
    if visible != text or _CONTROL_PICTURES.search(text):
        field.data = visible
        raise StopValidation(
            "Texten innehåller osynliga styrtecken. De visas nu som små tecken, till exempel ␇. "
            "Radera dem och spara igen."
        )


class MaxLength(Length):
    """Limits a text on the server only. With the attribute ``maxlength``, a browser would cut a paste in silence."""

    def __init__(self, limit: int, message: str = "") -> None:
        super().__init__(max=limit, message=message or f"Texten är för lång. Skriv högst {limit} tecken.")
        self.field_flags = {}


class _CleanedTextField(StringField):
    """Text that is normalized on input. Whitespace alone counts as empty."""

    default_limit: int  # characters; ``limit`` overrides it
    normalize: Callable[[str], str]
    length_validator: type[MaxLength] = MaxLength

    def __init__(
        self,
        label: str,
        required: str | None = None,
        *,
        limit: int | None = None,
        validators: Sequence[Any] = (),
        **kwargs: Any,
    ) -> None:
        self.limit = limit or self.default_limit
        presence = DataRequired(required) if required else Optional(strip_whitespace=True)
        chain = [no_control_characters, presence, self.length_validator(self.limit), *validators]
        super().__init__(label, chain, filters=[lambda text: text and self.normalize(text)], **kwargs)


class TextField(_CleanedTextField):
    """One line of text."""

    default_limit, normalize = 300, staticmethod(cleaning.clean_line)


PlainReason = Literal[
    "address",  # the lines of a postal address
    "list",  # one name or value on each line, which Klubba reads one by one
    "rows",  # cells pasted from a spreadsheet, which Klubba reads as figures
    "clause",  # an att-sats, or words that become part of a sentence
    "cell",  # printed in one cell of a table, where a list or a table has no room
    "reason",  # a few sentences on why, quoted in the log, a notice or a decision
    "message",  # a few sentences in a plain e-mail, a comment or a private note
    "statement",  # a few sentences that a page or a document prints at a fixed place
    "quotation",  # compared word for word with another text
]
"""Why a field of several lines is not running text, which is written in a ``RichTextField``."""


class PlainTextArea(TextAreaField):
    """Several lines without the editor. A test requires ``plain`` wherever one is declared."""

    def __init__(self, *args: Any, plain: PlainReason | None = None, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.plain = plain
        if plain == "message":  # see unsent-message.js
            self.render_kw = {**(self.render_kw or {}), "data-message": True}


class LongTextField(_CleanedTextField, PlainTextArea):
    """Text of several lines."""

    default_limit, normalize = MAX_TEXT_LENGTH, staticmethod(cleaning.clean_text)


class PrintedTextField(LongTextField):
    """Plain text that a document prints through the notation, where dashes and tabs have a look."""

    def process_formdata(self, valuelist: list[Any]) -> None:
        stored = self.object_data or ""
        super().process_formdata([literal_signs.protect_signs(text, stored) for text in valuelist])

    def _value(self) -> str:
        """Return the text to display, with the leading tabs that were posted."""
        posted: str = self.raw_data[0] if self.raw_data else ""
        return "\t" * (len(posted) - len(posted.lstrip("\t"))) + (self.data or "")


class ApprovalReasonField(LongTextField):
    """The reason for sending out something that ``sensitive`` has flagged."""

    def __init__(self, label: str = "Skäl för att ändå skicka", **kwargs: Any) -> None:
        help_text = "Gäller allt som räknas upp här och sparas i loggen. Lämna tomt annars."
        super().__init__(label, plain="reason", limit=500, description=help_text, **kwargs)


class OwnLinesField(LongTextField):
    """A few lines of the sender's own, at the top of an e-mail that Klubba words."""

    def __init__(self, **kwargs: Any) -> None:
        help_text = "Står först i e-posten och diarieförs. Skriv inget som omfattas av sekretess."
        super().__init__("Egna rader", plain="message", limit=2000, description=help_text, **kwargs)


class TellField(BooleanField):
    """Whether those who hold the old version are told of a change. Render it with the ``tell_them`` macro.

    It is ticked when the page opens, but a post without it sends nothing.
    """

    def __init__(self, **kwargs: Any) -> None:
        super().__init__("Meddela dem", default=not _is_empty_post(), **kwargs)


def _is_empty_post() -> bool:
    """Tell whether this is a post with no fields at all, which WTForms treats as a form that is first shown."""
    return has_request_context() and request.method == "POST" and not request.form


class MultiCheckboxField(SelectMultipleField):
    """Multiple choice, rendered as checkboxes."""

    widget = ListWidget(prefix_label=False)
    option_widget = CheckboxInput()


def peek(upload: FileStorage) -> bytes:
    """Return an upload's bytes, and leave it unread."""
    content = upload.stream.read()
    upload.stream.seek(0)
    return content


class UploadsField(MultipleFileField):
    """Any number of files. Text posted under the field's name is ignored."""

    def process_formdata(self, valuelist: list[Any]) -> None:
        self.data = [value for value in valuelist if isinstance(value, FileStorage)]
        self.raw_data = self.data  # or the text would satisfy InputRequired


class EnumRadioField(RadioField):
    """Radio buttons for the enum members in ``labels``."""

    def __init__(self, label: str, labels: Mapping[Any, str], required: str | None = None, **kwargs: Any) -> None:
        validators = [InputRequired(required)] if required else []
        choices = {str(value): text for value, text in labels.items()}
        super().__init__(label, validators, choices=choices, coerce=type(next(iter(labels))), **kwargs)


class EmailField(TextField):
    """A deliverable e-mail address. Also accepts a pasted "Name <address>"."""

    widget = TextInput()  # type="email" would discard the text around the address

    def __init__(self, label: str, required: str | None = None, **kwargs: Any) -> None:
        check = Email(message=_INVALID_EMAIL, allow_smtputf8=True)
        super().__init__(label, required, validators=[_parse_email, check], **kwargs)


def _parse_email(_form: Any, field: Field) -> None:
    try:
        field.data = parsing.parse_email(field.data)
    except parsing.ParseError as error:
        raise StopValidation(str(error)) from None


class RequiredPasswordField(PasswordField):
    """A required password. It is never rendered back or normalized."""

    def __init__(self, label: str, required: str, **kwargs: Any) -> None:
        too_long = f"Lösenordet är för långt. Skriv högst {MAX_PASSWORD_LENGTH} tecken."
        validators = [InputRequired(required), MaxLength(MAX_PASSWORD_LENGTH, too_long)]
        super().__init__(label, validators, **kwargs)


class _ParsedField(Field):
    """A text input that is parsed into a value. Invalid input is shown again as typed."""

    widget = TextInput()  # native date and number inputs submit nothing when half filled

    def parse(self, text: str) -> Any:
        """Parse the input, or raise the parser's error with a message for the user."""
        raise NotImplementedError

    def format_value(self, value: Any) -> str:
        """Format a value the way a user would type it."""
        return str(value)

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Parse the input; blank input gives None."""
        text = str(valuelist[0]).strip() if valuelist else ""
        self.data = None
        if text:
            self.data = self.parse(text)
        else:
            self.raw_data = [""] * len(valuelist)  # or whitespace would satisfy InputRequired

    def _value(self) -> str:
        if self.raw_data:
            return " ".join(self.raw_data)
        return "" if self.data is None else self.format_value(self.data)


class _SimpleParsedField(_ParsedField):
    """A parsed field that is required if ``required`` gives the error message."""

    def __init__(self, label: str, required: str | None = None, **kwargs: Any) -> None:
        super().__init__(label, [InputRequired(required) if required else Optional()], **kwargs)


class DateField(_SimpleParsedField):
    """A date. One that is typed without its year is shown again with it."""

    def __init__(self, label: str, required: str | None = None, *, looks_ahead: bool = False, **kwargs: Any) -> None:
        super().__init__(label, required, **kwargs)
        self.looks_ahead = looks_ahead

    def parse(self, text: str) -> dt.date:
        return parsing.parse_coming_date(text) if self.looks_ahead else parsing.parse_near_date(text)

    def _value(self) -> str:
        typed = super()._value()
        try:
            parsing.parse_date(typed)
        except parsing.ParseError:
            return typed if self.data is None else self.format_value(self.data)
        return typed


class TimeField(_SimpleParsedField):
    """A time of day."""

    def parse(self, text: str) -> dt.time:
        return parsing.parse_time(text)

    def format_value(self, value: dt.time) -> str:
        return value.strftime("%H.%M")


class MoneyField(_ParsedField):
    """An amount in kronor; ``data`` is whole öre."""

    data: int | None

    def parse(self, text: str) -> int:
        return parsing.parse_ore(text)

    def format_value(self, value: int) -> str:
        return money.format_kronor(value, unit=False)


class WholeNumberField(_ParsedField):
    """A whole number."""

    data: int | None

    def parse(self, text: str) -> int:
        return parsing.parse_integer(text)


class VersionField(Field):
    """The version of the row that the form was filled from, for optimistic locking."""

    widget = HiddenInput()
    data: int | None

    def process_formdata(self, valuelist: list[Any]) -> None:
        """Parse the number. A missing or malformed one becomes 0, which is always stale."""
        number = str(valuelist[0] if valuelist else "").partition(" ")[0]
        self.data = int(number) if re.fullmatch(r"[0-9]{1,18}", number) else 0

    def _value(self) -> str:
        return str(self.data or 0)


def coerce_id(value: Any) -> int:
    """Coerce a select value to an id. A malformed one becomes 0, meaning no choice."""
    return int(value) if re.fullmatch(r"[0-9]{1,9}", str(value)) else 0


def format_field_value(field: Field, value: Any) -> str:
    """Format a value as the field would display it; a list gets one line per row."""
    if isinstance(field, FieldList):
        return _format_rows(field, value or ())
    if isinstance(field, FormField):
        return _format_row(field, value)
    if isinstance(field, BooleanField):
        return "Ja" if value else "Nej"
    if isinstance(field, SelectFieldBase) and value:
        chosen = set(map(str, value if isinstance(value, list | tuple) else [value]))
        return ", ".join(str(choice[1]) for choice in field.iter_choices() if str(choice[0]) in chosen)
    if isinstance(field, _ParsedField) and value is not None:
        return field.format_value(value)
    return str(value or "")


def format_fields(fields: Iterable[Field], *, stored: bool) -> str:
    """Format the stored or the submitted values of several fields, each after its label."""
    lines = []
    for field in fields:
        if text := format_field_value(field, field.object_data if stored else field.data):
            separator = "\n" if isinstance(field, FieldList) else " "
            lines.append(f"{field.label.text}:{separator}{text}")
    return "\n".join(lines)


def _format_rows(field: Any, rows: Iterable[Any]) -> str:
    if not field.entries:  # a row's fields are needed to format the values
        field.append_entry()
        text = _format_rows(field, rows)
        field.pop_entry()
        return text
    return "\n".join(filter(None, (format_field_value(field.entries[0], row) for row in rows)))


def _format_row(row: Any, values: Mapping[str, Any]) -> str:
    """Join the non-empty cells. A row with values only in its selects counts as empty."""
    visible = [cell for cell in row if not isinstance(cell.widget, HiddenInput)]
    cells = [(cell, values[cell.short_name]) for cell in visible if values.get(cell.short_name)]
    if all(isinstance(cell, SelectField) for cell, _ in cells):
        return ""
    return ", ".join(cell.label.text if value is True else format_field_value(cell, value) for cell, value in cells)
