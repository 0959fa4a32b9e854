"""Identify the columns of a pasted table from its headings. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import accumulate, chain, repeat

from app.funding.figures.domain import Gender
from app.reporting.indicators.domain.entries import ASKS, Source

YEAR = re.compile(r"\b20\d\d\b")
OPTIONS = {word.lower() for ask in ASKS.values() for word in ask.answers}
_GENDERS = {
    Gender.NOT_STATED: r"uppgivet|okänt|annat|övriga",
    Gender.WOMEN: r"kvinn|^kv?$",
    Gender.MEN: r"\bmän|^man$|^m$",
}
_NAMING = {
    "indicator": r"^(?:indikator|ind\b|nr\b|nummer)",
    "group": r"^\w*(?:grupp|respondent)\w*$",
    "initiative": r"^insats$",
    "year": r"^år$",
    "text": r"^(?:fråg|mått|kod$|nyckel$|tabell|kön$)",
    "comment": r"^(?:kommentar|anm|not$|förändring|diff|skillnad)|negativ|neutral",
}
_ROLES = {
    "rate": r"frekvens",
    "asked": r"tillfrågade|utskick|möjliga",
    "whole": r"^(?!.*(?:positiv|andel|%|\bja\b))(?:.*\b(?:n|svar|svarande|svaren)\b|antal$)",
    "part": r"andel|%|procent|positiv|\bja\b|resultat|nyckeltal|"
    r"värde|total|alla|samtliga|utfall|20\d\d",
}
_WHOSE = {
    Source.NATIONAL: r"\brik|nationell|landet|sverige",
    Source.OWN: r"förbund|\bege[nt]|\begna|lokal",
}
_LONGEST = 80  # characters of a heading


@dataclass(frozen=True, slots=True)
class Column:
    """One column; ``role`` is what names a row, a kind of figure, or an answer's own word."""

    at: int
    heading: str
    role: str
    gender: Gender = Gender.ALL
    whose: Source | None = None
    year: str = ""

    @property
    def has_figures(self) -> bool:
        """Whether the column holds figures rather than labels."""
        return self.role not in _NAMING

    def numbers(self, cell: str) -> bool:
        """Return whether a cell is a question number, which reports use for the indicator's."""
        return cell.isdecimal() and self.heading.lower().startswith("fråg")


def gender_in(words: str) -> Gender:
    """Return the gender that a text names, or ``Gender.ALL``."""
    return next((key for key, one in _GENDERS.items() if re.search(one, words)), Gender.ALL)


def under(above: Sequence[str], row: Sequence[str]) -> list[str]:
    """Merge two heading rows into one; a merged cell spans the empty cells after it."""
    spread: Iterable[str] = accumulate(above, lambda before, one: one or before)
    last = next(filter(None, reversed(above)), "")
    over = chain(spread, repeat(last))
    return [f"{one} {own}".strip() for own, one in zip(row, over, strict=False)]


def columns_of(row: Sequence[str]) -> list[Column]:
    """Parse a row of headings into columns; empty if it is another kind of row."""
    found: list[Column] = []
    for at, heading in enumerate(row):
        found += filter(None, [_column(at, heading, found[-1] if found else Column(0, "", ""))])
    is_heading = any(one.at and one.has_figures for one in found)
    return found if is_heading and max(map(len, row)) <= _LONGEST else []


def _column(at: int, heading: str, before: Column) -> Column | None:
    words = heading.lower()
    naming = next((role for role, one in _NAMING.items() if re.search(one, words)), "")
    if naming or words in OPTIONS:
        return Column(at, heading, naming or words)
    gender = gender_in(words)
    whose = next((key for key, one in _WHOSE.items() if re.search(one, words)), None)
    role = next((role for role, one in _ROLES.items() if re.search(one, words)), "")
    if "?" in words or not (role or whose or gender is not Gender.ALL):
        return None
    year = next(iter(re.findall(rf"{YEAR.pattern}|föregående|förra|fjol", words)), "")
    if gender is not Gender.ALL:  # "Varav kvinnor" is of what stands before it
        whose, year = whose or before.whose, year or before.year
    return Column(at, heading, role or "part", gender, whose, year)


def ours(columns: Sequence[Column], source: Source, year: int) -> list[Column]:
    """Return the columns to read, skipping other years, the other source and duplicates."""
    totals = {one.whose for one in columns if one.has_figures and one.gender is Gender.ALL}
    # Beside a column that is called riket's, those that are called nothing are the association's.
    unnamed = source is Source.OWN or Source.NATIONAL not in totals or totals == {Source.NATIONAL}
    kept: dict[tuple[str, Gender], Column] = {}
    for one in columns:
        of_source = one.whose is source or (one.whose is None and unnamed)
        if of_source and one.year in {"", str(year)} and one.has_figures:
            kept.setdefault((one.role, one.gender), one)
    return [one for one in columns if one in kept.values() or not one.has_figures]
