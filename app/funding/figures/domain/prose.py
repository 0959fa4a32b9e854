"""Placeholder fields in prose, so that a text cannot contradict a table. Pure."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from itertools import pairwise
from typing import Any

from app.documents.word.prose import cell_text, parse_prose, parse_table, split_spans
from app.kernel.text.rich.rich_text import substitute
from app.kernel.text.swedish import join_words

_FIELD = re.compile(r"\{\{([^{}\n]{0,80})\}\}")
# A field has its unit, so one that is typed after it is not printed again.
_WITH_UNIT = re.compile(rf"{_FIELD.pattern}(?:[^\S\n]?(:-|%|(?:kr|kronor|procent)\b))?")
_UNITS = {":-": "kr", "kr": "kr", "kronor": "kr", "%": "%", "procent": "%"}
_BEFORE_WHOLE = re.compile(rf"{_FIELD.pattern} av\b")
_SINGLE = re.compile(r"(?<!\{)\{([^{}\n]{1,80})\}(?!\})")
_HALF = re.compile(r"\{\{[\w.]{0,40}\}?|\{?[\w.]{0,40}\}\}")
_PLAIN = str.maketrans("åäö ", "aao_")
_HAND_TYPED_FIGURE = re.compile(
    r"(?<![\d,.])\d{1,12}(?:[^\S\n]\d{3}){0,4}(?:[,.]\d{1,3}){0,3}[^\S\n]?"
    r"(?:%|:-|(?:procent|kronor|[tm]?kr|mnkr|[kmt]?sek|miljon(?:er)?)\b)",
    re.IGNORECASE,
)
# A row of a table that has lost its tabs, as when it is copied from a PDF.
_ENDS_IN_NUMBER = re.compile(r"\s[-–−+(]?\d[\d,.]*(?<!\.)\)?$")
_MOST_NAMED = 5


@dataclass(frozen=True, slots=True)
class Caveat:
    """Why a field misleads in a text that has the field ``beside`` too, ``unless`` it has a third."""

    text: str
    beside: str
    unless: str


@dataclass(frozen=True, slots=True)
class ProseField:
    """What prose may hold as ``{{name}}``; ``value`` is None while the figure is not known."""

    name: str
    explanation: str
    value: str | None
    source: str = ""  # where a missing value is entered, unless that goes without saying
    caveat: Caveat | None = None


def _normalise_field_name(raw_name: str) -> str:
    """Return the name of a field however it was typed: "Eget kapital" is eget_kapital."""
    return " ".join(raw_name.casefold().split()).translate(_PLAIN)


def list_used_fields(text: str, fields: Mapping[str, ProseField]) -> list[ProseField]:
    """List the known fields that a text holds, each once."""
    names = dict.fromkeys(map(_normalise_field_name, _FIELD.findall(text)))
    return [fields[name] for name in names if name in fields]


def fill_fields(text: str, fields: Mapping[str, ProseField]) -> str:
    """Replace each ``{{field}}`` with its value; one without a value stays as written."""

    def substitute_field(match: re.Match[str]) -> str:
        field = fields.get(_normalise_field_name(match[1]))
        if field is None or field.value is None:
            return match[0]
        repeats_unit = match[2] and field.value.endswith(_UNITS[match[2]])
        return field.value + ("" if repeats_unit else match[0].partition("}}")[2])

    return substitute(_WITH_UNIT, substitute_field, text)


@dataclass(frozen=True, slots=True)
class Remark:
    """A finding about a text; one that ``stops`` prevents printing."""

    text: str
    stops: bool = True


def check_prose(text: str, fields: Mapping[str, ProseField]) -> list[Remark]:
    """Report fields that cannot be filled, and figures that are typed by hand."""
    findings, unknown_yet = [], {}
    for raw_name in dict.fromkeys(_FIELD.findall(text)):
        field, placeholder = fields.get(_normalise_field_name(raw_name)), f"{{{{{raw_name}}}}}"
        if field is None:
            close_names = get_close_matches(_normalise_field_name(raw_name), fields, n=1)
            suggestion = f"Menar du {{{{{close_names[0]}}}}}?" if close_names else "Välj ett fält ur listan."
            findings.append(Remark(f"Fältet {placeholder} finns inte. {suggestion}"))
        elif field.value is None:
            unknown_yet[placeholder] = field.source
    if unknown_yet:
        message = f"Det finns inget värde för {join_words(unknown_yet)} ännu."
        findings.append(Remark(" ".join([message, *filter(None, unknown_yet.values())])))
    for raw_name in dict.fromkeys(_BEFORE_WHOLE.findall(text)):
        field = fields.get(_normalise_field_name(raw_name))
        if field and " av " in (field.value or ""):
            message = f"{{{{{raw_name}}}}} blir ”{field.value}”, så ”av” efter fältet behövs inte."
            findings.append(Remark(message, stops=False))
    findings += _list_caveats(text, fields)
    remaining_text = _FIELD.sub(" ", text)
    single_braced = [
        match[0] for match in _SINGLE.finditer(remaining_text) if _normalise_field_name(match[1]) in fields
    ]
    findings += [
        Remark(f"”{fragment}” är inget helt fält. Ett fält har två klamrar på varje sida.")
        for fragment in dict.fromkeys([*_HALF.findall(remaining_text), *single_braced])
    ]
    if hand_typed := list(dict.fromkeys(_HAND_TYPED_FIGURE.findall(remaining_text))):
        overflow = [f"{len(hand_typed) - _MOST_NAMED} till"] if len(hand_typed) > _MOST_NAMED else []
        message = (
            f"Skrivet för hand: {join_words([*hand_typed[:_MOST_NAMED], *overflow])}. "
            "Sådana tal följer inte tabellerna. Använd ett fält där det finns ett."
        )
        findings.append(Remark(message, stops=False))
    if _has_typed_table(substitute(_FIELD, lambda _: "fält", text)):
        findings.append(Remark(TYPED_TABLE, stops=False))
    return findings


def _list_caveats(text: str, fields: Mapping[str, ProseField]) -> list[Remark]:
    names = dict.fromkeys(map(_normalise_field_name, _FIELD.findall(text)))
    return [
        Remark(caveat.text, stops=False)
        for name in names
        if name in fields and (caveat := fields[name].caveat) and caveat.unless not in names
        if any(other.startswith(caveat.beside) for other in names)
    ]


TYPED_TABLE = (
    "Skrivet för hand: en tabell med tal. Den följer inte bokföringen, och dess summor "
    "kontrolleras inte. Stäm av den själv."
)


def _has_typed_table(text: str) -> bool:
    """Return whether prose has a table with digits, or adjacent lines ending in numbers."""
    blocks: list[Any] = parse_prose(text, marked=True)
    for table in (parse_table(block) for block in blocks if "tabell" in block):
        cells = (cell_text(cell) for row in table.rows for cell in row[1:])
        if table.amounts or any(character.isdigit() for character in "".join(cells)):
            return True
    spans = (split_spans(block.get("stycke") or block.get("punkt", ""), block.get("utseende", ())) for block in blocks)
    rows = (_ENDS_IN_NUMBER.search(line) for block in spans for line in cell_text(tuple(block)).split("\n"))
    return any(above and below for above, below in pairwise(rows))
