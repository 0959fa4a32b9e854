"""Turn each field, loop and condition in a template into an XML processing instruction.

The tree stays well-formed, so it can be serialised once and split at the instructions (see
``compiler``). What repeats is decided here, from the shape of the vocabulary:

- ``{{#list}}`` … ``{{/list}}``, each in its own paragraph, repeats the content between them;
- a table row that uses fields of one list repeats per item; otherwise the paragraph does;
- a row or paragraph with only optional fields is omitted when they are all empty.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, nullcontext

from app.documents.word import ooxml
from app.documents.word.ooxml import Element, Token
from app.documents.word.vocabulary import Shape

_PROPERTIES = {ooxml.qname("w:tcPr"), ooxml.qname("w:sectPr")}
_UNREMOVABLE = ".//w:fldChar | .//w:fldSimple | .//w:drawing | .//w:pict | .//w:sectPr"
_BODY = ooxml.qname("w:body")
_STORIES = "./w:body | ./w:footnote | ./w:endnote"
NumberingLookup = Callable[[Element], tuple[int, int] | None]


class TemplateError(ValueError):
    """The template has a syntax error. The message is in Swedish and says where."""


class Preprocessor:
    """Inserts processing instructions into the parts of one template, in place.

    ``get_numbering`` returns (list instance, level) for a paragraph whose numbering should restart
    on each repetition.
    """

    def __init__(self, shape: Shape, get_numbering: NumberingLookup) -> None:
        self._shape = shape
        self._get_numbering = get_numbering
        self._bound_lists: list[str] = []

    def process_part(self, root: Element) -> None:
        """Process a body, header, footer or notes part."""
        for paragraph in root.iter(ooxml.PARAGRAPH):
            ooxml.join_split_tokens(paragraph)
        for drawing in ooxml.find(root, ".//wp:docPr"):
            drawing.set("id", "klubba:id")
        for story in ooxml.find(root, _STORIES) or [root]:
            self._visit_container(story)

    def _visit_container(self, container: Element) -> None:
        children = [child for child in container if child.tag not in _PROPERTIES]
        if children and "{{" in "".join(str(text) for text in container.itertext()):
            if container.tag != _BODY:
                width = ooxml.find_text(container, "w:tcPr/w:tcW[@w:type='dxa']/@w:w")
                ooxml.wrap(f"container {width if width.isdecimal() else 0}", children[0], children[-1])
            self._visit_sequence(children)

    def _visit_sequence(self, children: Sequence[Element]) -> None:
        index = 0
        while index < len(children):
            marker = ooxml.parse_block_marker(children[index])
            if marker is None:
                self._visit_element(children[index])
                index += 1
            else:
                end = _find_block_end(children, index, marker)
                self._visit_block(marker, children[index : end + 1])
                index = end + 1

    def _visit_block(self, marker: Token, children: Sequence[Element]) -> None:
        start, *body, end = children
        repeats = marker.mark == "#" and marker.path in self._shape.lists
        if repeats:
            with self._loop_scope(marker.path, body):
                self._visit_sequence(body)
        else:
            self._visit_sequence(body)
        command = "each" if repeats else "unless" if marker.mark == "^" else "when"
        _replace(start, ooxml.make_instruction(f"open {command} {marker.path}"))
        _replace(end, ooxml.make_instruction("close"))

    def _visit_element(self, element: Element) -> None:
        if element.tag == ooxml.PARAGRAPH:
            self._visit_paragraph(element)
        elif element.tag == ooxml.TABLE:
            self._visit_table(element)
        elif element.tag == ooxml.CONTROL:
            for content in element.iterchildren(ooxml.CONTROL_CONTENT):
                self._visit_container(content)

    def _visit_paragraph(self, paragraph: Element) -> None:
        for box in ooxml.find(paragraph, ".//w:txbxContent"):
            if ooxml.enclosing_paragraph(box) is paragraph:
                self._visit_container(box)
        if paths := ooxml.field_paths(paragraph):
            self._mark_loops(paragraph, paths)

    def _mark_fields(self, paragraph: Element, paths: Sequence[str]) -> None:
        """Turn a paragraph's fields into instructions, with its omission and numbering."""
        self._mark_if_optional(paragraph, paths)
        lone_path = ooxml.parse_lone_field(paragraph)
        if lone_path and not ooxml.find(paragraph, _UNREMOVABLE):
            ooxml.wrap(f"lines {lone_path}", paragraph)
        for text in ooxml.text_elements(paragraph):
            _replace_fields(text)
        numbering = self._get_numbering(paragraph)
        if numbering and self._bound_lists:
            _restart_numbering(paragraph, numbering, self._bound_lists[-1])
        if lone_path and (lone_path.endswith(".punkt") or lone_path in self._shape.running):
            _allow_numbering_override(paragraph, lone_path)

    def _visit_table(self, table: Element) -> None:
        data_rows = ooxml.find(table, "./w:tr[not(./w:trPr/w:tblHeader)]")
        if data_rows:
            ooxml.wrap("table", table)
        for row in list(table.iterchildren(ooxml.ROW)):
            if row in data_rows:
                ooxml.wrap("row", row)
            self._visit_row(row)

    def _visit_row(self, row: Element) -> None:
        """Mark a row to repeat if it uses exactly one new list, then process its cells."""
        paths, has_blocks = _scan_row(row)
        lists = self._find_unbound_lists(paths)
        if repeats := len(lists) == 1:
            ooxml.wrap(f"rows {lists[0]}", row)
        with self._loop_scope(lists[0], [row]) if repeats else nullcontext():
            if not has_blocks:
                self._mark_if_optional(row, paths)
            for cell in ooxml.row_cells(row):
                self._visit_container(cell)

    def _mark_if_optional(self, element: Element, paths: Sequence[str]) -> None:
        all_optional = bool(paths) and all(path in self._shape.optional for path in paths)
        if all_optional and not ooxml.find(element, _UNREMOVABLE):
            ooxml.wrap("any " + " ".join(paths), element)

    def _mark_loops(self, paragraph: Element, paths: Sequence[str]) -> None:
        """Repeat a paragraph for the outermost list it uses, then for each nested one."""
        lists = self._find_unbound_lists(paths)
        if not lists:
            self._mark_fields(paragraph, paths)
            return
        ooxml.wrap(f"rows {lists[0]}", paragraph)
        with self._loop_scope(lists[0], [paragraph]):
            self._mark_loops(paragraph, paths)

    def _find_unbound_lists(self, paths: Iterable[str]) -> list[str]:
        """Return the outermost lists in these paths that no enclosing loop repeats yet."""
        used = {prefix for path in paths for prefix in parent_paths(path)} & self._shape.lists
        unbound = used - set(self._bound_lists)
        return sorted(path for path in unbound if not unbound.intersection(parent_paths(path)))

    @contextmanager
    def _loop_scope(self, path: str, body: Iterable[Element]) -> Iterator[None]:
        """Bind ``path`` while a loop body is processed. Drops bookmarks, which must be unique."""
        for element in body:
            for bookmark in ooxml.find(element, ".//w:bookmarkStart | .//w:bookmarkEnd"):
                ooxml.remove(bookmark)
        self._bound_lists.append(path)
        yield
        self._bound_lists.pop()


def parent_paths(path: str) -> list[str]:
    """Return the ancestors of a dotted path, outermost first."""
    parts = path.split(".")
    return [".".join(parts[:n]) for n in range(1, len(parts))]


def _scan_row(row: Element) -> tuple[list[str], bool]:
    """Return the row's fields outside any block, and whether its cells contain blocks."""
    paths: list[str] = []
    has_blocks = False
    for cell in ooxml.row_cells(row):
        depth = 0
        for paragraph in ooxml.find(cell, "./w:p | ./w:sdt/w:sdtContent/w:p"):
            marker = ooxml.parse_block_marker(paragraph)
            if marker:
                depth += -1 if marker.mark == "/" else 1
                has_blocks = True
            elif depth == 0:
                paths += ooxml.field_paths(paragraph)
    return paths, has_blocks


def _find_block_end(children: Sequence[Element], start: int, opening: Token) -> int:
    if opening.mark == "/":
        raise TemplateError(f"slutmärket {{{{/{opening.path}}}}} saknar start")
    open_paths: list[str] = []
    for index in range(start, len(children)):
        marker = ooxml.parse_block_marker(children[index])
        if marker and marker.mark != "/":
            open_paths.append(marker.path)
        elif marker and open_paths.pop() != marker.path:
            raise TemplateError(f"slutmärket {{{{/{marker.path}}}}} saknar start")
        if not open_paths:
            return index
    raise TemplateError(f"blocket ”{opening.path}” har inget slutmärke {{{{/{opening.path}}}}}")


def _replace(element: Element, replacement: Element) -> None:
    element.addprevious(replacement)
    ooxml.remove(element)


def _replace_fields(text: Element) -> None:
    """Replace each field in a text element with a processing instruction."""
    first, *rest = ooxml.TOKEN.split(text.text or "")
    text.text = first
    for path, tail in zip(rest[1::3], rest[2::3], strict=True):
        instruction = ooxml.make_instruction(f"field {path}")
        instruction.tail = tail
        text.append(instruction)


def _restart_numbering(paragraph: Element, numbering: tuple[int, int], path: str) -> None:
    """Give the paragraph a new list instance for each repetition of ``path``."""
    instance, level = numbering
    properties = paragraph.get_or_add_pPr().get_or_add_numPr()  # type: ignore[attr-defined]
    properties.get_or_add_ilvl().val = level
    properties.get_or_add_numId().set(ooxml.qname("w:val"), f"klubba:num:{instance}:{path}")


def _allow_numbering_override(paragraph: Element, path: str) -> None:
    """Let a list item in the data override the paragraph's own numbering."""
    properties = paragraph.get_or_add_pPr()  # type: ignore[attr-defined]
    original = properties.numPr
    num_pr = properties.get_or_add_numPr()
    ooxml.wrap(f"point {path}", num_pr)
    if original is None:
        ooxml.remove(num_pr)
