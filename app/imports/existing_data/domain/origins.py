"""Where in a file a value came from. Pure."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from app.imports.existing_data.domain.source import SourceCell, comparison_key


@dataclass(frozen=True, slots=True)
class Passage:
    """Identifies running text by its words, in the place of a cell's ``origin``."""

    text: str
    piece: str = ""  # that a reader has made a cell of


@dataclass(frozen=True, slots=True)
class Origin:
    """A cell or passage that gave a value; ``part`` has the words, if only some of them did."""

    cell: SourceCell
    part: str = ""


Origins = Mapping[str, tuple[Origin, ...]]
"""By field. "" has what a doubt about the row quotes, and the rest of a row that is not saved."""

NOT_IN_FILE = (Origin(SourceCell()),)
"""The origin of a default, or of the answer to a question about the whole file."""


def build_passage_cell(passage: str) -> SourceCell:
    """Return a cell that stands for a passage of running text."""
    return SourceCell(passage, origin=Passage(passage))


def from_cells(*cells: SourceCell) -> tuple[Origin, ...]:
    return tuple(Origin(cell) for cell in cells if cell.text)


def from_passage(passage: str) -> tuple[Origin, ...]:
    return from_cells(build_passage_cell(passage))


def merge_origins(first: Origins, second: Origins) -> Origins:
    return {name: (*first.get(name, ()), *second.get(name, ())) for name in (*first, *second)}


class TracedText(str):  # noqa: SLOT000 -- a subclass of str cannot have a slot
    """A text that keeps its origins while a reader passes it around."""

    origins: tuple[Origin, ...] = ()


def trace(text: str, origins: Iterable[Origin]) -> str:
    traced = TracedText(text)
    traced.origins = tuple(origins)
    return traced


def get_origins(*texts: str | None) -> tuple[Origin, ...]:
    return tuple(origin for text in texts if isinstance(text, TracedText) for origin in text.origins)


class Layout:
    """What a reader has found to hold no value: headers, headings, row numbers and checked totals."""

    def __init__(self) -> None:
        self.skipped_cells: set[object] = set()
        self.skipped_texts: list[str] = []
        self.column_names: dict[object, str] = {}  # by the origin of each cell below the name
        self.amount_unit: str | None = None  # of bare numbers, in a file where they are money
        self.labels: set[str] = set()  # what may stand in front of a value, by ``comparison_key``

    def skip_cells(self, cells: Iterable[SourceCell]) -> None:
        self.skipped_cells.update(cell.origin for cell in cells)

    def skip_text(self, text: str) -> None:
        self.skipped_texts += [text] if text else []

    def add_labels(self, labels: Iterable[str]) -> None:
        self.labels.update(map(comparison_key, labels))
