"""Makes annotations accessible: PDF/UA-1 (ISO 14289-1, 7.18) wants each tagged and described."""

import re
from typing import Any

import pikepdf

from app.documents.pdf.page_images import open_pdf

_TOLERANCE = 1  # points
_DOT_LEADER = re.compile(r"\.{3,}")


def tag_annotation(pdf: pikepdf.Pdf, annotation: pikepdf.Object, page: pikepdf.Object, role: pikepdf.Name) -> None:
    """Append the annotation to the document's structure tree, in an element of its own."""
    root = pdf.Root.StructTreeRoot
    parent_tree = pikepdf.NumberTree(root.ParentTree)  # maps content to structure elements
    key = max(max((*parent_tree.keys(), -1)) + 1, int(root.get("/ParentTreeNextKey", 0)))
    root.ParentTreeNextKey = key + 1
    document = _as_list(root.K)[0]
    reference = pikepdf.Dictionary(Type=pikepdf.Name.OBJR, Obj=annotation, Pg=page)
    element = pdf.make_indirect(
        pikepdf.Dictionary(Type=pikepdf.Name.StructElem, S=role, P=document, Pg=page, K=reference)
    )
    document.K = pikepdf.Array([*_as_list(document.get("/K", pikepdf.Array())), element])
    parent_tree[key] = element
    annotation.StructParent = key


def _as_list(kids: pikepdf.Object) -> list[pikepdf.Object]:
    return list(kids) if isinstance(kids, pikepdf.Array) else [kids]


def repair_links(pdf: pikepdf.Pdf, content: bytes) -> None:
    """Tag and describe the links that LibreOffice has not, and remove duplicates.

    ``content`` is the PDF as bytes.
    """
    for number, page in enumerate(pdf.pages):
        if not _list_links(page):
            continue
        _remove_duplicates(page)
        undescribed = []
        for link in _list_links(page):
            is_tagged = "/StructParent" in link
            if not is_tagged:
                tag_annotation(pdf, link, page.obj, pikepdf.Name.Link)
            # An untagged link is a field's, and is described by the name of its bookmark.
            if not (is_tagged and str(link.get("/Contents", ""))):
                undescribed.append(link)
        for link, words in zip(undescribed, _read_words(content, number, undescribed), strict=True):
            link.Contents = words or str(link.get("/A", {}).get("/URI", "Länk"))


def _list_links(page: pikepdf.Page) -> list[Any]:
    return [entry for entry in page.obj.get("/Annots", ()) if entry.get("/Subtype") == "/Link"]


def _remove_duplicates(page: pikepdf.Page) -> None:
    """Remove untagged links inside tagged ones: the number and page in a line of the contents."""
    links = _list_links(page)
    tagged = [pikepdf.Rectangle(link.Rect) for link in links if "/StructParent" in link]
    duplicates = {
        link.objgen
        for link in links
        if "/StructParent" not in link and any(_contains(outer, pikepdf.Rectangle(link.Rect)) for outer in tagged)
    }
    if duplicates:
        annotations: Any = page.obj.Annots
        page.obj.Annots = pikepdf.Array([entry for entry in annotations if entry.objgen not in duplicates])


def _contains(outer: pikepdf.Rectangle, inner: pikepdf.Rectangle) -> bool:
    margins = (*(inner.llx - outer.llx, inner.lly - outer.lly), *(outer.urx - inner.urx, outer.ury - inner.ury))
    return min(margins) > -_TOLERANCE


def _read_words(content: bytes, page_number: int, links: list[Any]) -> list[str]:
    """Return the text under each link, without the dot leaders of a table of contents."""
    if not links:
        return []
    boxes = [pikepdf.Rectangle(link.Rect) for link in links]
    with open_pdf(content) as document:
        text = document[page_number].get_textpage()
        # A little inside the box, or the neighbouring letters come along.
        lines = [
            text.get_text_bounded(
                box.llx + _TOLERANCE, box.lly + _TOLERANCE, box.urx - _TOLERANCE, box.ury - _TOLERANCE
            )
            for box in boxes
        ]
    return [" ".join(_DOT_LEADER.sub(" ", line).split()) for line in lines]
