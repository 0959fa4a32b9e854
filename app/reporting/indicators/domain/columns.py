"""Identify the columns of a pasted table from its headings. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import accumulate, chain, repeat

from app.funding.figures.domain.measures import Gender
from app.reporting.indicators.domain.entries import NATIONAL_QUESTIONS, Source

YEAR = re.compile(r"\b20\d\d\b")
ANSWER_WORDS = {word.lower() for ask in NATIONAL_QUESTIONS.values() for word in ask.answers}
_GENDERS = {
    Gender.NOT_STATED: r"uppgivet|okänt|annat|övriga",
    Gender.WOMEN: r"kvinn|^kv?$",
    Gender.MEN: r"\bmän|^man$|^m$",
}
_LABEL_ROLES = {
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
_SOURCE_PATTERNS = {Source.NATIONAL: r"\brik|nationell|landet|sverige", Source.OWN: r"förbund|\bege[nt]|\begna|lokal"}
_MAX_HEADING_LENGTH = 80  # characters of a heading


@dataclass(frozen=True, slots=True)
class Column:
    """A pasted column; ``role`` is a kind of label, a kind of figure, or an answer word."""

    # The column's index.
    at: int
    heading: str
    role: str
    gender: Gender = Gender.ALL
    whose: Source | None = None
    year: str = ""

    @property
    def has_figures(self) -> bool:
        """Whether the column holds figures rather than labels."""
        return self.role not in _LABEL_ROLES

    def is_question_number(self, cell: str) -> bool:
        """Return whether a cell is a question number, which reports use for the indicator's."""
        return cell.isdecimal() and self.heading.lower().startswith("fråg")


def detect_gender(text: str) -> Gender:
    """Return the gender that a text names, or ``Gender.ALL``."""
    return next((key for key, pattern in _GENDERS.items() if re.search(pattern, text)), Gender.ALL)


def merge_heading_rows(above: Sequence[str], row: Sequence[str]) -> list[str]:
    """Merge two heading rows into one; a merged cell spans the empty cells after it."""
    spread: Iterable[str] = accumulate(above, lambda previous, cell: cell or previous)
    last = next(filter(None, reversed(above)), "")
    upper_cells = chain(spread, repeat(last))
    return [f"{upper} {lower}".strip() for lower, upper in zip(row, upper_cells, strict=False)]


def parse_heading_row(row: Sequence[str]) -> list[Column]:
    """Parse a row of headings into columns; empty if it is another kind of row."""
    columns: list[Column] = []
    for index, heading in enumerate(row):
        columns += filter(None, [_parse_heading(index, heading, columns[-1] if columns else Column(0, "", ""))])
    is_heading = any(column.at and column.has_figures for column in columns)
    return columns if is_heading and max(map(len, row)) <= _MAX_HEADING_LENGTH else []


def _parse_heading(index: int, heading: str, previous: Column) -> Column | None:
    text = heading.lower()
    label_role = next((role for role, pattern in _LABEL_ROLES.items() if re.search(pattern, text)), "")
    if label_role or text in ANSWER_WORDS:
        return Column(index, heading, label_role or text)
    gender = detect_gender(text)
    source = next((key for key, pattern in _SOURCE_PATTERNS.items() if re.search(pattern, text)), None)
    role = next((role for role, pattern in _ROLES.items() if re.search(pattern, text)), "")
    if "?" in text or not (role or source or gender is not Gender.ALL):
        return None
    year = next(iter(re.findall(rf"{YEAR.pattern}|föregående|förra|fjol", text)), "")
    if gender is not Gender.ALL:  # "Varav kvinnor" refers to the previous column.
        source, year = source or previous.whose, year or previous.year
    return Column(index, heading, role or "part", gender, source, year)


def select_relevant_columns(columns: Sequence[Column], source: Source, year: int) -> list[Column]:
    """Return the columns to read, skipping other years, the other source and duplicates."""
    total_sources = {column.whose for column in columns if column.has_figures and column.gender is Gender.ALL}
    # Next to a column labelled riket, unlabelled columns are the association's own.
    accepts_unnamed = source is Source.OWN or Source.NATIONAL not in total_sources or total_sources == {Source.NATIONAL}
    selected: dict[tuple[str, Gender], Column] = {}
    for column in columns:
        matches_source = column.whose is source or (column.whose is None and accepts_unnamed)
        if matches_source and column.year in {"", str(year)} and column.has_figures:
            selected.setdefault((column.role, column.gender), column)
    return [column for column in columns if column in selected.values() or not column.has_figures]
