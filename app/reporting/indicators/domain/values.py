"""Parse one row of figures as people type it and spreadsheets write it. Pure."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal

from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.small_groups import compute_percent
from app.kernel.text import cleaning, parsing
from app.kernel.text.parsing import ParseError
from app.reporting.indicators.domain import entries
from app.reporting.indicators.domain.entries import (
    NATIONAL_QUESTIONS,
    RESPONSES_PREFIX,
    FigureEntry,
    Source,
    format_per_cent,
)

_EMPTY_MARKER = re.compile(r"[-*.x ]*|n/?a|saknas|dolt|uppgift saknas|#\S+")
_ASIDE = re.compile(r"(?<=.)\s*\(.*|\*+$")  # last year's figure in brackets, a footnote
_PART_OF_WHOLE = re.compile(r"(\d[\d ]*?)\s*(?:st\.?\s)?(?:av|utav|/)\s*(\d[\d ]*?)(?:\s+[a-zåäö ]+)?")
_NUMBER = re.compile(r"(?P<number>-?\d{0,6}[.,]\d{1,20}|-?\d{1,6})\s*(?P<sign>%|procent)?")
_FRACTION = re.compile(r"0?[.,]\d+")
_NEAR = (-1, 1, -2, 2, -3, 3)  # Offsets to try on the number of answers.
_GENDER_POSSESSIVES = {Gender.WOMEN: "Kvinnornas", Gender.MEN: "Männens"}


def normalize_cell(cell: str) -> str:
    """Strip a cell down to its figure; return "" if it is marked as missing."""
    text = " ".join(cleaning.fold_for_search(cell).lower().split()).lstrip("'=").strip('" ')
    text = _ASIDE.sub("", text).strip()
    return "" if _EMPTY_MARKER.fullmatch(text) else text


def is_figure(cell: str) -> bool:
    """Say whether a cell holds a number, a share or "20 av 25"."""
    return bool(_NUMBER.fullmatch(normalize_cell(cell)) or _PART_OF_WHOLE.fullmatch(normalize_cell(cell)))


def are_fractions(cells: Iterable[str]) -> bool:
    """Say whether shares are written as 0,87, so that 1 is all."""
    return any(_FRACTION.fullmatch(normalize_cell(cell)) for cell in cells)


@dataclass
class RowFigures:
    """The text cells of one row, by gender."""

    key: str
    parts: Mapping[Gender, str]
    wholes: Mapping[Gender, str] = field(default_factory=dict)
    counted: bool = True  # whether a bare number among the parts is a count, and not per cent
    fractions: bool = False
    remarks: list[str] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)  # why some cells are not in the entry

    def entry(self, source: Source) -> FigureEntry | None:
        """Parse the cells to an entry, or None if they are empty; raises ParseError."""
        parse_cell = self._parse_national_cell if source is Source.NATIONAL else self._parse_own_cell
        cells = {gender: normalize_cell(text) for gender, text in self.parts.items() if normalize_cell(text)}
        if not cells:
            return None
        if Gender.ALL not in cells:
            raise ParseError("Talet för alla saknas. Lägg till det: alla anger inte sitt kön.")
        doubt = self._describe_implausible_shares(source, cells)
        try:
            pairs = {gender: parse_cell(gender, text) for gender, text in cells.items()}
        except ParseError as error:
            raise ParseError(f"{error} {doubt}".strip()) from None
        part, whole = pairs[Gender.ALL]
        women, men = (pairs.get(each_gender, (None, None)) for each_gender in _GENDER_POSSESSIVES)
        entry = FigureEntry(self.key, part or 0, whole, *women, *men)
        if error_text := entries.describe_impossible_entry(entry, source) or self._check_gender_sum(entry, pairs):
            raise ParseError(error_text)
        self.remarks += filter(None, [doubt])
        return entry

    def _parse_national_cell(self, _gender: Gender, text: str) -> tuple[int | None, int | None]:
        match = _PART_OF_WHOLE.fullmatch(text)
        if match and (whole := parsing.parse_integer(match[2])):
            return compute_percent(parsing.parse_integer(match[1]), whole), None
        return self._parse_per_cent(text), None

    def _parse_own_cell(self, gender: Gender, text: str) -> tuple[int | None, int | None]:
        """Parse a cell to (part, whole); a gender's percentage without a whole is dropped."""
        if match := _PART_OF_WHOLE.fullmatch(text):
            return parsing.parse_integer(match[1]), parsing.parse_integer(match[2])
        whole_text = normalize_cell(self.wholes.get(gender, ""))
        whole = parse_count(whole_text) if whole_text else None
        bare = text if self.fractions else re.sub(r"[.,]00?$", "", text)  # as programs write 20
        if self.key not in NATIONAL_QUESTIONS or (self.counted and not re.search(r"[%.,]|procent", bare)):
            return parse_count(text), whole
        share = self._parse_per_cent(text)
        if whole:
            return self._count_from_percentage(share, whole), whole
        if gender is Gender.ALL:
            raise ParseError(f"{format_per_cent(share)} av hur många? Skriv antal, till exempel 20 av 25.")
        self.dropped.append(
            f"{_GENDER_POSSESSIVES.get(gender, 'Övrigas')} {format_per_cent(share)} kan inte sparas utan antal svar."
        )
        return None, None

    def _parse_per_cent(self, text: str) -> int:
        match = _NUMBER.fullmatch(text)
        if match is None:
            raise ParseError(f"”{text[:40]}” går inte att läsa. Skriv till exempel 87 %.")
        percentage = Decimal(match["number"].replace(",", "."))
        if not match["sign"] and percentage == 1 and text == "1" and not self.fractions:
            raise ParseError("1 kan vara både 1 % och 100 %. Skriv procenttecknet.")
        percentage *= 100 if not match["sign"] and percentage <= 1 else 1
        return int(percentage.quantize(Decimal(1), ROUND_HALF_UP))

    def _count_from_percentage(self, share: int, whole: int) -> int:
        """Return the only count that gives a percentage, which is never stored (rule SHARE)."""
        parts = entries.list_counts_for_percentage(share, whole)
        description = f"{format_per_cent(share)} av {whole} svar"
        if len(parts) > 1:
            raise ParseError(f"{description} kan vara flera antal. Skriv antalet i stället.")
        if not parts:
            below = max(0, min(share * whole // 100, whole - 1))
            nearest_texts = (
                f"{candidate} svar är {format_per_cent(compute_percent(candidate, whole))}"
                for candidate in (below, below + 1)
            )
            raise ParseError(
                f"{description} går inte ihop: {' och '.join(nearest_texts)}. "
                f"{_suggest_nearest_counts(share, whole)}".strip()
            )
        if compute_percent(parts[0], whole) != share:
            rounded = format_per_cent(compute_percent(parts[0], whole))
            self.remarks.append(f"{description} läses som {parts[0]} svar, som avrundas till {rounded}.")
        return parts[0]

    def _check_gender_sum(self, entry: FigureEntry, pairs: Mapping[Gender, tuple[int | None, object]]) -> str:
        """Return an error if a response row's genders do not add up to its total, or ""."""
        if Gender.NOT_STATED not in pairs or not self.key.startswith(RESPONSES_PREFIX):
            return ""
        gender_total = sum(part or 0 for gender, (part, _) in pairs.items() if gender is not Gender.ALL)
        message = f"Kvinnor, män och ej uppgivet blir {gender_total}, men antalet svar är {entry.part}."
        return "" if gender_total == entry.part else message

    def _describe_implausible_shares(self, source: Source, cells_by_gender: Mapping[Gender, str]) -> str:
        """Return a warning if the percentages hardly fit together; counts are checked later."""
        cells = [cells_by_gender.get(gender, "") for gender in (Gender.ALL, *_GENDER_POSSESSIVES)]
        are_percentages = all(source is Source.NATIONAL or "%" in cell or not self.counted for cell in cells)
        if not (self.key in NATIONAL_QUESTIONS and are_percentages and all(map(_NUMBER.fullmatch, cells))):
            return ""
        return entries.describe_total_outside_genders(*map(self._parse_per_cent, cells))


def _suggest_nearest_counts(share: int, whole: int) -> str:
    """Suggest nearby counts that give the share: a report's n is often the whole group's."""
    for other_whole in (whole + step for step in _NEAR if whole + step > 0):
        for part in entries.list_counts_for_percentage(share, other_whole):
            if compute_percent(part, other_whole) == share:
                return f"Frågan kan ha ett annat antal svar. Skriv i så fall {part} av {other_whole}."
    return ""


def parse_count(text: str) -> int:
    """Read a number of answers."""
    if "%" in text or not re.match(r"-?\d", text) or re.search(r"[.,]0*[1-9]", text):
        raise ParseError(f"”{text[:40]}” är inget antal. Skriv ett heltal, till exempel 25.")
    return parsing.parse_integer(text)
