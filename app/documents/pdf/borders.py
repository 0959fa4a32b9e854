"""Marks paragraph borders in a PDF as decoration ("artifacts"), so that screen readers skip them.

The accessibility standard PDF/UA-1 (7.1) requires everything on a page to be marked as content or as an artifact, but
LibreOffice 7.4 leaves borders unmarked. Each unmarked path is therefore wrapped in ``/Artifact BMC … EMC``.
"""

from collections.abc import Iterator, Sequence
from typing import Any

import pikepdf

_BEGINS_PATH = {"m", "re"}
_PAINTS_PATH = {"S", "s", "f", "F", "f*", "B", "B*", "b", "b*"}
_NESTING = {"BMC": 1, "BDC": 1, "EMC": -1}


def mark_borders(pdf: pikepdf.Pdf) -> None:
    """Make an artifact of each path that is painted outside all marked content."""
    for page in pdf.pages:
        instructions: list[Any] = list(pikepdf.parse_content_stream(page))
        paths = list(_find_unmarked_paths([str(instruction.operator) for instruction in instructions]))
        for first, last in reversed(paths):  # from the end, so that the earlier indexes stay valid
            instructions.insert(last + 1, ([], pikepdf.Operator("EMC")))
            instructions.insert(first, ([pikepdf.Name.Artifact], pikepdf.Operator("BMC")))
        if paths:
            page.obj.Contents = pdf.make_stream(pikepdf.unparse_content_stream(instructions))


def _find_unmarked_paths(operators: Sequence[str]) -> Iterator[tuple[int, int]]:
    """Yield the indexes of each path's first and last operator."""
    depth = 0
    first: int | None = None
    for index, operator in enumerate(operators):
        depth += _NESTING.get(operator, 0)
        if first is None and not depth and operator in _BEGINS_PATH:
            first = index
        elif first is not None and operator in _PAINTS_PATH:
            yield first, index
            first = None
        elif operator == "n":  # the path only clips
            first = None
