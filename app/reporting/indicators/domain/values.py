"""Parse one row of figures as people type it and spreadsheets write it. Pure."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal

from app.funding.figures.domain import Gender
from app.funding.figures.domain.display import compute_percent
from app.kernel.text import cleaning, parsing
from app.kernel.text.parsing import ParseError
from app.reporting.indicators.domain import entries
from app.reporting.indicators.domain.entries import ASKS, RESPONSES, FigureEntry, Source, per_cent

_NOTHING = re.compile(r"[-*.x ]*|n/?a|saknas|dolt|uppgift saknas|#\S+")
_ASIDE = re.compile(r"(?<=.)\s*\(.*|\*+$")  # last year's figure in brackets, a footnote
_OF = re.compile(r"(\d[\d ]*?)\s*(?:st\.?\s)?(?:av|utav|/)\s*(\d[\d ]*?)(?:\s+[a-zåäö ]+)?")
_NUMBER = re.compile(r"(?P<number>-?\d{0,6}[.,]\d{1,20}|-?\d{1,6})\s*(?P<sign>%|procent)?")
_FRACTION = re.compile(r"0?[.,]\d+")
_NEAR = (-1, 1, -2, 2, -3, 3)  # answers more or fewer
_WHO = {Gender.WOMEN: "Kvinnornas", Gender.MEN: "Männens"}


def plain(cell: str) -> str:
    """Strip a cell down to its figure; return "" if it is marked as missing."""
    text = " ".join(cleaning.fold_for_search(cell).lower().split()).lstrip("'=").strip('" ')
    text = _ASIDE.sub("", text).strip()
    return "" if _NOTHING.fullmatch(text) else text


def is_figure(cell: str) -> bool:
    """Say whether a cell holds a number, a share or "20 av 25"."""
    return bool(_NUMBER.fullmatch(plain(cell)) or _OF.fullmatch(plain(cell)))


def are_fractions(cells: Iterable[str]) -> bool:
    """Say whether shares are written as 0,87, so that 1 is all."""
    return any(_FRACTION.fullmatch(plain(one)) for one in cells)


@dataclass
class Written:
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
        read = self._national if source is Source.NATIONAL else self._own
        given = {gender: plain(text) for gender, text in self.parts.items() if plain(text)}
        if not given:
            return None
        if Gender.ALL not in given:
            raise ParseError("Talet för alla saknas. Lägg till det: alla anger inte sitt kön.")
        doubt = self._doubt(source, given)
        try:
            pairs = {gender: read(gender, text) for gender, text in given.items()}
        except ParseError as error:
            raise ParseError(f"{error} {doubt}".strip()) from None
        part, whole = pairs[Gender.ALL]
        women, men = (pairs.get(one, (None, None)) for one in _WHO)
        entry = FigureEntry(self.key, part or 0, whole, *women, *men)
        if fault := entries.impossible(entry, source) or self._sum_fault(entry, pairs):
            raise ParseError(fault)
        self.remarks += filter(None, [doubt])
        return entry

    def _national(self, _gender: Gender, text: str) -> tuple[int | None, int | None]:
        found = _OF.fullmatch(text)
        if found and (whole := parsing.parse_integer(found[2])):
            return compute_percent(parsing.parse_integer(found[1]), whole), None
        return self._per_cent(text), None

    def _own(self, gender: Gender, text: str) -> tuple[int | None, int | None]:
        if found := _OF.fullmatch(text):
            return parsing.parse_integer(found[1]), parsing.parse_integer(found[2])
        beside = plain(self.wholes.get(gender, ""))
        whole = count(beside) if beside else None
        bare = text if self.fractions else re.sub(r"[.,]00?$", "", text)  # as programs write 20
        if self.key not in ASKS or (self.counted and not re.search(r"[%.,]|procent", bare)):
            return count(text), whole
        share = self._per_cent(text)
        if whole:
            return self._part(share, whole), whole
        if gender is Gender.ALL:
            raise ParseError(f"{per_cent(share)} av hur många? Skriv antal, till exempel 20 av 25.")
        self.dropped.append(
            f"{_WHO.get(gender, 'Övrigas')} {per_cent(share)} kan inte sparas utan antal svar."
        )
        return None, None

    def _per_cent(self, text: str) -> int:
        found = _NUMBER.fullmatch(text)
        if found is None:
            raise ParseError(f"”{text[:40]}” går inte att läsa. Skriv till exempel 87 %.")
        value = Decimal(found["number"].replace(",", "."))
        if not found["sign"] and value == 1 and text == "1" and not self.fractions:
            raise ParseError("1 kan vara både 1 % och 100 %. Skriv procenttecknet.")
        value *= 100 if not found["sign"] and value <= 1 else 1
        return int(value.quantize(Decimal(1), ROUND_HALF_UP))

    def _part(self, share: int, whole: int) -> int:
        """Return the only count that gives a percentage, which is never stored (rule SHARE)."""
        parts, said = entries.parts_giving(share, whole), f"{per_cent(share)} av {whole} svar"
        if len(parts) > 1:
            raise ParseError(f"{said} kan vara flera antal. Skriv antalet i stället.")
        if not parts:
            below = max(0, min(share * whole // 100, whole - 1))
            near = (
                f"{n} svar är {per_cent(compute_percent(n, whole))}" for n in (below, below + 1)
            )
            raise ParseError(
                f"{said} går inte ihop: {' och '.join(near)}. {_nearest(share, whole)}".strip()
            )
        if compute_percent(parts[0], whole) != share:
            rounded = per_cent(compute_percent(parts[0], whole))
            self.remarks.append(f"{said} läses som {parts[0]} svar, som avrundas till {rounded}.")
        return parts[0]

    def _sum_fault(
        self, entry: FigureEntry, pairs: Mapping[Gender, tuple[int | None, object]]
    ) -> str:
        if Gender.NOT_STATED not in pairs or not self.key.startswith(RESPONSES):
            return ""
        added = sum(part or 0 for gender, (part, _) in pairs.items() if gender is not Gender.ALL)
        fault = f"Kvinnor, män och ej uppgivet blir {added}, men antalet svar är {entry.part}."
        return "" if added == entry.part else fault

    def _doubt(self, source: Source, given: Mapping[Gender, str]) -> str:
        """Return a warning if the percentages hardly fit together; counts are checked later."""
        cells = [given.get(one, "") for one in (Gender.ALL, *_WHO)]
        shares = all(source is Source.NATIONAL or "%" in one or not self.counted for one in cells)
        if not (self.key in ASKS and shares and all(map(_NUMBER.fullmatch, cells))):
            return ""
        return entries.outside(*map(self._per_cent, cells))


def _nearest(share: int, whole: int) -> str:
    """Suggest nearby counts that give the share: a report's n is often the whole group's."""
    for other in (whole + step for step in _NEAR if whole + step > 0):
        if parts := [
            n for n in entries.parts_giving(share, other) if compute_percent(n, other) == share
        ]:
            return f"Frågan kan ha ett annat antal svar. Skriv i så fall {parts[0]} av {other}."
    return ""


def count(text: str) -> int:
    """Read a number of answers."""
    if "%" in text or not re.match(r"-?\d", text) or re.search(r"[.,]0*[1-9]", text):
        raise ParseError(f"”{text[:40]}” är inget antal. Skriv ett heltal, till exempel 25.")
    return parsing.parse_integer(text)
