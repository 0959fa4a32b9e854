"""Placeholder fields in prose, so that a text cannot contradict a table. Pure."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from difflib import get_close_matches
from itertools import pairwise
from typing import Any

from app.documents.word.prose import cell_text, parse_prose, parse_table
from app.kernel.text.rich_text import substitute
from app.kernel.text.swedish import join_words

_FIELD = re.compile(r"\{\{([^{}\n]{0,80})\}\}")
# A field has its unit, so one that is typed after it is not printed again.
_WITH_UNIT = re.compile(rf"{_FIELD.pattern}(?:[^\S\n]?(:-|%|(?:kr|kronor|procent)\b))?")
_UNITS = {":-": "kr", "kr": "kr", "kronor": "kr", "%": "%", "procent": "%"}
_BEFORE_WHOLE = re.compile(rf"{_FIELD.pattern} av\b")
_SINGLE = re.compile(r"(?<!\{)\{([^{}\n]{1,80})\}(?!\})")
_HALF = re.compile(r"\{\{[\w.]{0,40}\}?|\{?[\w.]{0,40}\}\}")
_PLAIN = str.maketrans("åäö ", "aao_")
_TYPED = re.compile(
    r"(?<![\d,.])\d{1,12}(?:[^\S\n]\d{3}){0,4}(?:[,.]\d{1,3}){0,3}[^\S\n]?"
    r"(?:%|:-|(?:procent|kronor|[tm]?kr|mnkr|[kmt]?sek|miljon(?:er)?)\b)",
    re.IGNORECASE,
)
# A row of a table that has lost its tabs, as when it is copied from a PDF.
_ENDS_IN_NUMBER = re.compile(r"\s[-–−+(]?\d[\d,.]*(?<!\.)\)?$")
_MOST_NAMED = 5


@dataclass(frozen=True, slots=True)
class ProseField:
    """What prose may hold as ``{{name}}``; ``value`` is None while the figure is not known."""

    name: str
    explanation: str
    value: str | None
    source: str = ""  # where a missing value is entered, unless that goes without saying


def _name(written: str) -> str:
    """Return the name of a field however it was typed: "Eget kapital" is eget_kapital."""
    return " ".join(written.casefold().split()).translate(_PLAIN)


def filled(text: str, fields: Mapping[str, ProseField]) -> str:
    """Replace each ``{{field}}`` with its value; one without a value stays as written."""

    def value(found: re.Match[str]) -> str:
        field = fields.get(_name(found[1]))
        if field is None or field.value is None:
            return found[0]
        twice = found[2] and field.value.endswith(_UNITS[found[2]])
        return field.value + ("" if twice else found[0].partition("}}")[2])

    return substitute(_WITH_UNIT, value, text)


@dataclass(frozen=True, slots=True)
class Remark:
    """A finding about a text; one that ``stops`` prevents printing."""

    text: str
    stops: bool = True


def remarks(text: str, fields: Mapping[str, ProseField]) -> list[Remark]:
    """Report fields that cannot be filled, and figures that are typed by hand."""
    found, unknown_yet = [], {}
    for written in dict.fromkeys(_FIELD.findall(text)):
        field, shown = fields.get(_name(written)), f"{{{{{written}}}}}"
        if field is None:
            near = get_close_matches(_name(written), fields, n=1)
            meant = f"Menar du {{{{{near[0]}}}}}?" if near else "Välj ett fält ur listan."
            found.append(Remark(f"Fältet {shown} finns inte. {meant}"))
        elif field.value is None:
            unknown_yet[shown] = field.source
    if unknown_yet:
        told = f"Det finns inget värde för {join_words(unknown_yet)} ännu."
        found.append(Remark(" ".join([told, *filter(None, unknown_yet.values())])))
    for written in dict.fromkeys(_BEFORE_WHOLE.findall(text)):
        field = fields.get(_name(written))
        if field and " av " in (field.value or ""):
            told = f"{{{{{written}}}}} blir ”{field.value}”, så ”av” efter fältet behövs inte."
            found.append(Remark(told, stops=False))
    rest = _FIELD.sub(" ", text)
    single = [one[0] for one in _SINGLE.finditer(rest) if _name(one[1]) in fields]
    found += [
        Remark(f"”{half}” är inget helt fält. Ett fält har två klamrar på varje sida.")
        for half in dict.fromkeys([*_HALF.findall(rest), *single])
    ]
    if typed := list(dict.fromkeys(_TYPED.findall(rest))):
        more = [f"{len(typed) - _MOST_NAMED} till"] if len(typed) > _MOST_NAMED else []
        told = (
            f"Skrivet för hand: {join_words([*typed[:_MOST_NAMED], *more])}. "
            "Sådana tal följer inte tabellerna. Använd ett fält där det finns ett."
        )
        found.append(Remark(told, stops=False))
    if _has_typed_table(substitute(_FIELD, lambda _: "fält", text)):
        found.append(Remark(TYPED_TABLE, stops=False))
    return found


TYPED_TABLE = (
    "Skrivet för hand: en tabell med tal. Den följer inte bokföringen, och dess summor "
    "kontrolleras inte. Stäm av den själv."
)


def _has_typed_table(text: str) -> bool:
    blocks: list[Any] = parse_prose(text, marked=True)
    for table in (parse_table(block) for block in blocks if "tabell" in block):
        cells = (cell_text(cell) for row in table.rows for cell in row[1:])
        if table.amounts or any(character.isdigit() for character in "".join(cells)):
            return True
    rows = (
        _ENDS_IN_NUMBER.search(block.get("stycke") or block.get("punkt", "")) for block in blocks
    )
    return any(above and below for above, below in pairwise(rows))
