"""Parsed import rows: typed fields, each kept with its source text. Pure."""

import re
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, time, timedelta
from enum import StrEnum
from typing import Any

from app.imports.existing_data.domain.origins import Origins
from app.imports.existing_data.domain.source import comparison_key
from app.kernel.core import money
from app.kernel.text import parsing, sensitive_content
from app.kernel.text.cleaning import clean_line, clean_text


class Type(StrEnum):
    """A field's type; a validated row has the value noted here, or None when empty."""

    TEXT = "text"  # str, "" when empty
    LONG = "long"  # str of several lines, "" when empty
    LINES = "lines"  # tuple of str, one a line
    DAY = "day"  # date
    CLOCK = "clock"  # time
    WHOLE = "whole"  # int
    MONEY = "money"  # int, in öre
    YES = "yes"  # bool
    CHOICE = "choice"  # str, a key of ``choices``
    EMAIL = "email"  # str, "" when empty
    TELEPHONE = "telephone"  # str, "" when empty
    ANSWER = "answer"  # str; never read from a file, and shown only with a Question


@dataclass(frozen=True, slots=True)
class Field:
    """One fact of a row, as the page asks for it; ``suggests`` names a list of the Context."""

    name: str
    label: str
    type: Type = Type.TEXT
    required: bool = False
    choices: Mapping[Any, str] = field(default_factory=dict)
    suggests: str = ""
    shared: bool = False  # as a rule the same in every row, so it can be filled in once
    copied: bool = False  # word for word, so other words in its cell have not been read


@dataclass(frozen=True, slots=True)
class Question:
    """A question that existing data raises in an ANSWER field; ``fault`` until answered."""

    field: str
    choices: Mapping[str, str]
    fault: str = ""


@dataclass(frozen=True, slots=True)
class Group:
    """A kind of row. Kinds that are not ``saved`` are only shown, with ``note`` as why.

    ``title`` names the fields that tell one row from another.
    """

    name: str
    label: str  # in the plural: "Ärenden"
    fields: tuple[Field, ...]
    title: tuple[str, ...] = ()
    saved: bool = True
    note: str = ""
    adds: Mapping[str, str] = field(default_factory=dict)  # children to add: "en paragraf"
    counted: bool = True  # False for a setting, which is left out of the row counts
    rather: str = ""  # The label of the button that converts the row to ``extra["rather"]``
    title_prefix: str = ""  # "§"


@dataclass(frozen=True, slots=True)
class Context:
    """The association's existing data; empty before it is set up."""

    association: str = ""
    board: str = "Styrelsen"
    bodies: tuple[str, ...] = ()
    members: tuple[str, ...] = ()
    today: date = date.min
    groups: tuple[str, ...] = ()  # the bodies that prepare applications
    term_starts: str = "01-01"  # month and day of the board's term of office
    term_years: int = 4


@dataclass(frozen=True, slots=True)
class ImportRow:
    """One parsed row of an import.

    A reader gives each value typed or as raw text. ``validate_row`` types all of them; text that
    cannot be parsed goes to ``unread``, and the error to ``faults``. A doubt flags a field ("" the
    whole row) and blocks nothing. ``extra`` is JSON that is carried along but not shown.
    ``origins`` names the cells of each value; a draft does not store them.
    """

    group: str
    values: Mapping[str, Any]
    read: str = ""  # the text that it was read from
    where: str = ""  # "Blad1, rad 7"
    doubts: Mapping[str, str] = field(default_factory=dict)
    children: tuple[ImportRow, ...] = ()  # one level: a case's records
    left_out: bool = False
    extra: Mapping[str, Any] = field(default_factory=dict)
    unread: Mapping[str, str] = field(default_factory=dict)
    faults: Mapping[str, str] = field(default_factory=dict)
    origins: Origins = field(default_factory=dict, compare=False, repr=False)

    def __getitem__(self, name: str) -> Any:
        return self.values[name]

    def list_children(self, group: str) -> list[ImportRow]:
        """Return the children of one sort that are not left out."""
        return list_included_rows(self.children, group)

    def with_doubts(self, doubts: Mapping[str, str]) -> ImportRow:
        """Return a copy with the doubts added."""
        return replace(self, doubts={**self.doubts, **doubts})

    def without_doubts(self, names: Container[str]) -> ImportRow:
        return replace(self, doubts={name: text for name, text in self.doubts.items() if name not in names})

    def as_json(self, *names: str) -> dict[str, Any]:
        """Return the named values, or all of them, as JSON."""
        return {name: to_json_value(self[name]) for name in names or self.values}

    def with_children(self) -> Iterator[ImportRow]:
        """Yield the row and its children."""
        yield self
        yield from self.children


def list_included_rows(rows: Sequence[ImportRow], group: str) -> list[ImportRow]:
    """Return the rows of one group that are not left out."""
    return [row for row in rows if row.group == group and not row.left_out]


def to_json_value(value: Any) -> Any:
    """Convert a value for JSON: 2025-02-14, 09:00, a list."""
    if isinstance(value, time):
        return f"{value:%H:%M}"
    if isinstance(value, date):
        return value.isoformat()
    return list(value) if isinstance(value, tuple) else value


def format_field_value(row_field: Field, value: Any) -> str:
    """Format a value as the text of its form field."""
    if value is None or isinstance(value, str):
        return value or ""
    if row_field.type is Type.YES:
        return "ja" if value else ""
    if row_field.type is Type.MONEY:
        return money.format_kronor(value)
    return "\n".join(map(clean_line, value)) if row_field.type is Type.LINES else str(to_json_value(value))


def format_row_fields(group: Group, row: ImportRow) -> dict[str, str]:
    """Return the form text of every field of a row, by field name."""
    return {
        row_field.name: row.unread.get(row_field.name) or format_field_value(row_field, row.values.get(row_field.name))
        for row_field in group.fields
    }


def parse_day(text: str) -> date:
    """Parse a date, including an unformatted Excel serial number."""
    if re.fullmatch(r"[3-5]\d{4}", text):
        return date(1899, 12, 30) + timedelta(days=int(text))
    if re.fullmatch(r"år \d{4}", text):
        raise parsing.ParseError("Filen anger bara året. Skriv datumet som år-månad-dag.")
    return parsing.parse_date(text)


_CONTROL = re.compile("[\x00-\x08\x0e-\x1f\x7f\ufffe\uffff]")
_NO = {"", "nej", "n", "no", "false", "falskt", "0"}
_EMPTY: Mapping[Type, Any] = {
    **dict.fromkeys((Type.TEXT, Type.LONG, Type.EMAIL, Type.TELEPHONE, Type.ANSWER), ""),
    Type.LINES: (),
    Type.YES: False,
}
_PARSERS: Mapping[Type, Callable[[str], Any]] = {
    Type.TEXT: clean_line,
    Type.ANSWER: clean_line,
    Type.LONG: clean_text,
    Type.LINES: lambda text: tuple(filter(None, map(clean_line, text.split("\n")))),
    Type.DAY: parse_day,
    Type.CLOCK: parsing.parse_time,
    Type.WHOLE: lambda text: parsing.parse_integer(text.strip("§ ")),
    Type.MONEY: parsing.parse_ore,
    Type.YES: lambda text: comparison_key(text) not in _NO,
    Type.EMAIL: parsing.parse_email,
    Type.TELEPHONE: parsing.parse_phone,
}


def _parse_field_value(row_field: Field, text: str) -> Any:
    if row_field.type is not Type.CHOICE:
        return _PARSERS[row_field.type](text)
    for value, label in row_field.choices.items():
        if comparison_key(text) in {comparison_key(value), comparison_key(label)}:
            return str(value)
    raise parsing.ParseError(f"Det står ”{text}”. Välj i listan vad som menas.")


def validate_row(groups: Mapping[str, Group], row: ImportRow) -> ImportRow:
    """Return the row with typed values, errors and personnummer masked (rule GDPR)."""
    group = groups[row.group]
    values, unread, faults, telephones = {}, {}, {}, []
    for row_field, raw_text in zip(group.fields, format_row_fields(group, row).values(), strict=True):
        text = clean_text(_CONTROL.sub("", clean_text(raw_text)))
        if row_field.type is Type.TELEPHONE and re.fullmatch(r"0\d{9}", text):
            telephones.append(text)
        else:
            text = sensitive_content.mask_personal_numbers(text)
        values[row_field.name] = _EMPTY.get(row_field.type)
        try:
            if text:
                values[row_field.name] = _parse_field_value(row_field, text)
            elif row_field.required:
                faults[row_field.name] = f"Fyll i {row_field.label[0].lower()}{row_field.label[1:]}."
        except parsing.ParseError as error:
            unread[row_field.name], faults[row_field.name] = text, str(error)
    return replace(
        row,
        values=values,
        unread=unread,
        faults=faults,
        read=_mask_text(row.read, telephones),
        doubts=_mask_nested(dict(row.doubts)),
        extra=_mask_nested(dict(row.extra)),
        children=tuple(validate_row(groups, child) for child in row.children),
    )


def _mask_text(text: str, telephones: Sequence[str]) -> str:
    """Mask each personnummer in a text, except the given telephone numbers."""
    for start, end in reversed(sensitive_content.personal_number_spans(text)):
        if text[start:end] not in telephones:
            text = f"{text[:start]}{sensitive_content.MASKED}{text[end:]}"
    return text


def _mask_nested(data: Any) -> Any:
    """Mask each personnummer in the strings of nested dicts and lists."""
    if isinstance(data, dict):
        return {name: _mask_nested(value) for name, value in data.items()}
    if isinstance(data, list | tuple):
        return [_mask_nested(value) for value in data]
    return sensitive_content.mask_personal_numbers(data) if isinstance(data, str) else data
