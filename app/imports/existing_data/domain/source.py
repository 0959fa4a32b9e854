"""Any file or pasted text in one plain shape: tables of cells, and paragraphs. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from datetime import date, datetime, time
from enum import StrEnum

from app.kernel.text.cleaning import clean_text, fold_for_search
from app.kernel.text.sensitive_content import MASKED, personal_number_spans
from app.kernel.text.skipped_content import quote_all

Stored = str | int | float | bool | date | datetime | time | None
SECRECY = re.compile(
    r"\(sekretess|^sekretess(?:ärende)?(?:$|[:,.]| [-–])|sekretess(?:belag|marker|skydd|pröv)"
    r"|(?:omfattas av|under|med) sekretess|sekretess (?:enligt|gäller|råder)|\bOSL\b"
    r"|sekretesslag|2009:400|\bhemlig(?:t|a|stämpl\w*)?\b|konfidentiell"
    r"|(?:ej|inte|icke) offentlig\b|[-–\[] ?sekretess\]?$"
    r"|(?:lyckta|stängda) dörrar|skyddade? (?:identitet|personuppgift)|får (?:inte|ej) lämnas ut",
    re.IGNORECASE | re.MULTILINE,
)
"""The ways in which offices say that something is secret (rule O3)."""


class SourceFormat(StrEnum):
    """The file format of a source."""

    WORKBOOK = "workbook"
    WORD = "word"
    PDF = "pdf"
    TEXT = "text"  # also CSV, a calendar, and what is pasted


@dataclass(frozen=True, slots=True)
class SourceParagraph:
    """A paragraph of Word, or one line of a PDF or of plain text; tabs and line breaks are kept.

    ``label`` is what Word's numbering puts in front ("§ 4", "att", "-" for any bullet). ``wrapped``
    says of a line in a PDF that it is so long that the next one may be the rest of it.
    """

    text: str
    label: str = ""
    bold: bool = False
    heading: bool = False  # by its style
    page: int = 0  # of a PDF, from 1
    wrapped: bool = False
    starts: tuple[float, ...] = ()  # in a PDF: where it begins, and each part after a tab
    origin: object = field(default_factory=object, compare=False, repr=False)  # as for a cell

    @property
    def whole(self) -> str:
        """The text with its numbering label in front, separated by a tab."""
        return f"{self.label}\t{self.text}" if self.label else self.text


@dataclass(frozen=True, slots=True)
class SourceCell:
    """``text`` is what a cell shows and ``value`` what a workbook stores in it.

    A day is shown as 2025-02-14 whatever its format, but as 2025-02 where the format has no day.
    ``origin`` identifies the cell through every copy, so that its use can be accounted for.
    """

    text: str = ""
    value: Stored = None
    bold: bool = False
    struck: bool = False  # through
    hidden: bool = False  # Its row is hidden in the sheet
    implied_unit: str = ""  # "tkr" when the number format has scaled it to thousands
    paragraphs: tuple[SourceParagraph, ...] = ()  # in Word
    origin: object = field(default_factory=object, compare=False, repr=False)


@dataclass(frozen=True, slots=True)
class SourceLine:
    """A row of a table that is not empty; ``number`` is its row in the file, from 1."""

    number: int
    cells: tuple[SourceCell, ...]

    def at(self, column: int | None) -> SourceCell:
        """Return the cell of a column, an empty one where there is none."""
        return self.cells[column] if column is not None and column < len(self.cells) else SourceCell()

    @property
    def filled(self) -> list[str]:
        """Return the texts of the cells that have one."""
        return [cell.text for cell in self.cells if cell.text]

    @property
    def struck(self) -> bool:
        """Say whether its first or second text is struck through."""
        return any(cell.struck for cell in [cell for cell in self.cells if cell.text][:2])

    @property
    def struck_or_hidden(self) -> bool:
        """Say whether the first or second filled cell is struck through or hidden."""
        return self.struck or any(c.hidden for c in [c for c in self.cells if c.text][:2])

    @property
    def text(self) -> str:
        """Return the row's cell texts joined for display."""
        return " | ".join(self.filled)


@dataclass(frozen=True, slots=True)
class SourceTable:
    """A sheet, a table in Word, or text with separators. Cells merged downwards are repeated."""

    lines: tuple[SourceLine, ...]
    name: str = ""  # of a sheet
    hidden: bool = False

    def where(self, line: SourceLine) -> str:
        """Describe a row's location for the user: "Blad1, rad 7"."""
        return f"{self.name}, rad {line.number}" if self.name else f"Rad {line.number}"


@dataclass(frozen=True, slots=True)
class Source:
    """One parsed file or paste, with personnummer masked.

    ``blocks`` are in the order of reading. Plain text is there line by line, and once more as a
    table in ``separated`` when it has separators. A scanned PDF has no blocks.
    """

    name: str
    form: SourceFormat
    blocks: tuple[SourceParagraph | SourceTable, ...]
    separated: SourceTable | None = None
    margins: tuple[SourceParagraph, ...] = ()  # Word's headers and footers
    raw: str = field(default="", repr=False)  # plain text with its white space, for a calendar
    remarks: tuple[str, ...] = ()  # on what is hidden or struck through
    unread: tuple[str, ...] = ()  # Visible content that is missing from ``blocks``

    @property
    def paragraphs(self) -> list[SourceParagraph]:
        """Return the paragraphs outside tables."""
        return [block for block in self.blocks if isinstance(block, SourceParagraph)]

    @property
    def tables(self) -> list[SourceTable]:
        """Return every table, and last the one that separators or tabs make of the paragraphs."""
        block_tables = [block for block in self.blocks if isinstance(block, SourceTable)]
        if self.separated is not None:
            return [*block_tables, self.separated]
        if any("\t" in paragraph.text for paragraph in self.paragraphs):
            block_tables.append(build_table(map(_split_at_tabs, self.paragraphs)))
        return block_tables

    @property
    def text(self) -> str:
        """The whole text, with a line per paragraph or row and tabs between cells."""
        return "\n".join(
            block.whole
            if isinstance(block, SourceParagraph)
            else "\n".join("\t".join(line.filled) for line in block.lines)
            for block in self.blocks
        )


def _split_at_tabs(paragraph: SourceParagraph) -> list[SourceCell]:
    parts = enumerate(re.split(r"\t+", paragraph.text))
    return [SourceCell(text, origin=(paragraph.origin, column)) for column, text in parts]


_PERSONAL_NUMBER_LABEL = re.compile(r"\b(?:pers(?:on)?\.?\s?-?n(?:umme)?r|p\.?\s?-?nr|födelsedat\w+)\b")
_TELEPHONE_PATTERN = re.compile(r"0\d{9}")
_AT = re.compile(r"(?<=\w) ?[(\[](?:at|snabel-?a)[)\]] ?(?=[\w-]+\.\w)")  # as on the web
_NEAR = 20  # characters in which a word names the number after it
_SLASHED = re.compile(r"(?:^|(?<=\d[-–])|(?<=\d [-–] ))(\d\d?)/(\d\d?)/(\d{4})\b")  # also as the end of a period
_DOUBTFUL_DATE = re.compile(r"(?<![\d/])0?(1[0-2]|[1-9])/(?!0?\1/)0?(?:1[0-2]|[1-9])/\d{4}\b")  # 10/1/2024
_MONTHS = 12
_WHOLE = re.compile(r"^(\d+)\.0$")  # as programs write a whole number
_HARD_SPACES = str.maketrans("\u00a0\u2007\u202f", "   ")


def sanitize_text(text: str) -> str:
    """Clean a text and mask its personnummer (rule GDPR).

    One mobile number in ten passes for a personnummer when it is written in one piece. Those stay
    until it is known which field they belong to.
    """
    text = _AT.sub("@", clean_text(text))
    for start, end in reversed(personal_number_spans(text)):
        label_match = _PERSONAL_NUMBER_LABEL.search(text[max(0, start - _NEAR) : start].lower())
        if label_match or not _TELEPHONE_PATTERN.fullmatch(text, start, end):
            text = f"{text[:start]}{MASKED}{text[end:]}"
    return text


def describe_struck_text(passages: Iterable[str]) -> tuple[str, ...]:
    """Return the remark on a file's struck text, if it has any."""
    quotes = quote_all(map(sanitize_text, passages))
    remark = f"Filen har överstruken text: {quotes}. Kontrollera om den ska vara med."
    return (remark,) if quotes else ()


def describe_doubtful_dates(source: Source) -> tuple[str, ...]:
    """Return the remark on dates whose day could be their month, if there are any."""
    prose = [] if source.separated else [line.text for line in source.paragraphs if "\t" not in line.text]
    text = "\n".join([*prose, *(line.text for table in source.tables for line in table.lines)])
    quotes = quote_all(dict.fromkeys(match[0] for match in _DOUBTFUL_DATE.finditer(text)))
    remark = f"Det står {quotes}, som läses med dagen först. Kontrollera vad som är dag och vad som är månad."
    return (remark,) if quotes else ()


def build_table(rows: Iterable[Iterable[SourceCell | str]], name: str = "", *, hidden: bool = False) -> SourceTable:
    """Build a table from rows, masking any personnummer column whatever its format."""
    lines: list[SourceLine] = []
    masked_columns: set[int] = set()
    for number, row in enumerate(rows, start=1):
        if not row:
            continue
        cells = [_sanitize_cell(raw_cell, masked=column in masked_columns) for column, raw_cell in enumerate(row)]
        masked_columns |= {n for n, cell in enumerate(cells) if _PERSONAL_NUMBER_LABEL.match(cell.text.lower())}
        if any(cell.text for cell in cells):
            lines.append(SourceLine(number, tuple(cells)))
    return SourceTable(_normalize_us_dates(lines), sanitize_text(name), hidden)


def _normalize_us_dates(lines: Sequence[SourceLine]) -> tuple[SourceLine, ...]:
    """Rewrite dates year first if some can only be month first and none only day first."""
    days = [match for line in lines for cell in line.cells for match in _SLASHED.finditer(cell.text)]
    first, second = (max((int(date_match[n]) for date_match in days), default=0) for n in (1, 2))
    if not first <= _MONTHS < second:
        return tuple(lines)

    def normalize_cell(cell: SourceCell) -> SourceCell:
        text = _SLASHED.sub(lambda day: f"{day[3]}-{day[1]:0>2}-{day[2]:0>2}", cell.text)
        return cell if text == cell.text else replace(cell, text=text, value=text)

    return tuple(replace(line, cells=tuple(map(normalize_cell, line.cells))) for line in lines)


def _sanitize_cell(raw_cell: SourceCell | str, *, masked: bool) -> SourceCell:
    """Clean a cell and mask personnummer; if ``masked``, any cell with six digits or more."""
    cell = SourceCell(raw_cell) if isinstance(raw_cell, str) else raw_cell
    digits = sum(map(str.isdecimal, cell.text))
    if masked and digits >= len("800101"):
        return SourceCell(MASKED, origin=cell.origin)
    text = sanitize_text(_WHOLE.sub(r"\1", cell.text)).translate(_HARD_SPACES)
    keeps_value = MASKED not in text and not isinstance(cell.value, str | None)
    return replace(cell, text=text, value=cell.value if keeps_value else text or None)


def comparison_key(text: str) -> str:
    """Normalize a name for comparison: "Fr.o.m." and "FR O M" both give "from"."""
    return re.sub(r"[^\w§]|_", "", fold_for_search(text).casefold())


def is_same_text(first: str, second: str) -> bool:
    return comparison_key(first) == comparison_key(second)
