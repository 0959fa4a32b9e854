"""What LibreOffice leaves out of a tagged PDF, for those who have the document read to them.

It marks all of a header as decoration, and drops the words of its pictures and of charts.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pikepdf
    from lxml import etree

_WP = "{http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing}"
_EMU = 12700  # to the point
_ROUNDING = 2  # points
_STRIPE = 12  # a picture so many times as wide as high is a line, and no logotype


def _described(headers: Iterable[etree._Element]) -> Iterator[tuple[float, float, str]]:
    """Yield width and height in points, and the words, of each picture that has any."""
    for header in headers:
        for size in header.iter(f"{_WP}extent"):
            about = next(size.itersiblings(f"{_WP}docPr"), size)
            sides = (size.get(side, "") for side in ("cx", "cy"))
            wide, high = (int(side) / _EMU if side.isdecimal() else 0 for side in sides)
            if (words := about.get("descr")) and wide < _STRIPE * high:
                yield wide, high, words


def _decorations(steps: list[Any]) -> Iterator[tuple[int, float, float]]:
    """Yield where each decoration begins that is one picture and no text, and how large it is."""
    operators = [str(step.operator) for step in steps]
    for at, operator in enumerate(operators):
        if operator == "BMC" and steps[at].operands[0] == "/Artifact":
            inside = operators[at + 1 : operators.index("EMC", at)]
            if inside.count("Do") == 1 and "cm" in inside and not {"BT", "BMC", "BDC"} & {*inside}:
                wide, _, _, high, _, _ = steps[at + 1 + inside.index("cm")].operands
                yield at, float(wide), float(high)


def name_logotype(pdf: pikepdf.Pdf, headers: Iterable[etree._Element]) -> None:
    """Make the picture at the head of page one the first thing that is read, by its words."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    described, page = list(_described(headers)), pdf.pages[0]
    if not described or page.obj.get("/StructParents") != 0:
        return
    steps: list[Any] = list(pikepdf.parse_content_stream(page))
    found = (
        (at, words)
        for at, wide, high in _decorations(steps)
        for as_wide, as_high, words in described
        if abs(wide - as_wide) + abs(high - as_high) < _ROUNDING
    )
    at, words = next(found, (0, ""))
    if not words:
        return
    tree: Any = pdf.Root.StructTreeRoot
    document, owners = tree.K[0], tree.ParentTree.Nums[1]  # of the page's marks, by their numbers
    figure, number = pikepdf.Name.Figure, len(owners)
    element = pikepdf.Dictionary(
        Type=pikepdf.Name.StructElem, S=figure, P=document, Pg=page.obj, K=number, Alt=words
    )
    owners.append(pdf.make_indirect(element))
    document.K = pikepdf.Array([owners[number], *document.K])
    steps[at] = ([figure, pikepdf.Dictionary(MCID=number)], pikepdf.Operator("BDC"))
    page.obj.Contents = pdf.make_stream(pikepdf.unparse_content_stream(steps))


def charts_in(body: etree._Element) -> tuple[str, ...]:
    """Return the words of each chart of a Word file, in order."""
    return tuple(
        about.get("descr", "")
        for about in body.iter(f"{_WP}docPr")
        if any(next(one.iter("{*}chart"), None) is not None for one in about.itersiblings())
    )


def _elements(element: Any) -> Iterator[Any]:
    """Yield everything inside an element of the structure, as it is read."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    inside = element.get("/K", ())
    for child in inside if isinstance(inside, pikepdf.Array) else [inside]:
        if isinstance(child, pikepdf.Dictionary) and "/S" in child:
            yield child
            yield from _elements(child)


def name_charts(pdf: pikepdf.Pdf, charts: Sequence[str]) -> None:
    """Give the charts their words, if they are the figures that have none."""
    every = _elements(pdf.Root.StructTreeRoot) if charts else ()
    mute = [one for one in every if one.S == "/Figure" and not str(one.get("/Alt", ""))]
    if len(mute) == len(charts):
        for figure, words in zip(mute, charts, strict=True):
            figure.Alt = words


def order_links(pdf: pikepdf.Pdf) -> None:
    """Let the tab key take the links as they are read; LibreOffice 7.4 misspells that."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    for page in pdf.pages:
        if "/Annots" in page.obj:
            page.obj.Tabs = pikepdf.Name.S
