"""Compile a preprocessed template into a list of steps that write literal XML or data.

A template is compiled once and run once per document, which costs little more than joining the
strings.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial

from lxml import etree

from app.documents.word import exhibits, pictures, vocabulary
from app.documents.word.ooxml import Element, Parts, find, find_text, parse_part, qname
from app.documents.word.prose import spans_xml, split_spans
from app.documents.word.tables import prose_table_xml
from app.documents.word.vocabulary import NewList, RenderState, Shape, TemplateStyles, Value, ValuePath
from app.kernel.text.clauses import (
    CONDITION_LABEL,
    REASONS_LABEL,
    group_conditions,
    is_labelled,
    list_grouped_conditions,
    put_att_first,
)
from app.kernel.text.cleaning import remove_unprintable
from app.kernel.text.rich.rich_text import format_label

INSTRUCTION = re.compile(r"<\?klubba ([^?]*)\?>|klubba:(id|num:\d+:[\w.]+)")

# The properties that come before a paragraph's numbering, and that numbering.
_NUMBERING = re.compile(
    r"(<w:pPr>(?:<w:(?:pStyle|keepNext|keepLines|pageBreakBefore|framePr|widowControl)\b[^>]*/>)*)"
    r"(?:<w:numPr>.*?</w:numPr>)?"
)
# The word "att" that a template has typed before a field, when that field prints Villkor or Skäl.
_TYPED_ATT = re.compile(rf"(?<=>) *[Aa]tt((?:\s|<[^>]*>)*)(?={CONDITION_LABEL}|{REASONS_LABEL})")
_LABEL_RUN = re.compile(rf"<w:r>({vocabulary.TEXT_TAG})({CONDITION_LABEL}|{REASONS_LABEL})")


Step = Callable[[RenderState], None]
"""Writes a piece of XML to ``state.out``."""

ValuePaths = tuple[ValuePath, ...]


def run_steps(steps: Iterable[Step], state: RenderState) -> None:
    for step in steps:
        step(state)


def _write_literal(xml: str, state: RenderState) -> None:
    state.out.append(xml)


def _write_field(field_path: ValuePath, state: RenderState) -> None:
    """Write a field's value, current line or visible gap, with its item's bookmark."""
    xml = state.render_field(field_path) if state.line is None else state.line
    if (bookmark := state.current_item(field_path).get("bokmarke")) and bookmark not in state.bookmarks:
        state.bookmarks.add(bookmark)
        xml = exhibits.add_bookmark(bookmark, xml)
    state.out.append(xml)


def _write_rich_text(field_path: ValuePath, run_props: str, state: RenderState) -> None:
    """Write a block of rich text, with a new Word run wherever the formatting changes.

    ``run_props`` is the ``<w:rPr>`` of the enclosing run.
    """
    text, block = state.get(field_path), state.current_item(field_path)
    if not isinstance(text, str) or vocabulary.is_empty(text) or (state.line is not None and "\n" in text):
        _write_field(field_path, state)
        return
    if "nummer" in block and not state.has_lists:
        state.out.append(format_label(block))
    state.out.append(spans_xml(split_spans(remove_unprintable(text), block.get("utseende", ())), run_props, state))


def _write_drawing_id(state: RenderState) -> None:
    """Write a drawing id that is unique in the document."""
    state.pictures += 1
    state.out.append(str(state.pictures))


def _write_num_id(instance: int, path: str, state: RenderState) -> None:
    """Write a numbered paragraph's list instance; each repetition of ``path`` gets a new one."""
    state.out.append(str(state.get_or_add_list(path, instance)))


def _write_each(paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """``{{#list}}``: repeat per item. An empty list writes nothing but may count as a gap."""
    [field_path] = paths
    items = vocabulary.as_items(state.get(field_path))
    if not items:
        state.record_gap(field_path)
    _write_items(field_path, items, steps, state)


def _write_items(
    field_path: ValuePath, items: Sequence[Mapping[str, Value]], steps: list[Step], state: RenderState
) -> None:
    has_labels = any(map(_has_label, items))
    if has_labels:
        items = group_conditions(put_att_first(items) if field_path.path == "paragrafer.beslut" else items)
    for number, item in enumerate(items, start=1):
        start = len(state.out)
        _write_item(field_path.path, steps, state, item, number)
        if has_labels and _has_label(item) and len(state.out) > start:
            state.out[start:] = [_remove_typed_att("".join(state.out[start:]))]
        if field_path.path == "paragrafer":
            state.paragraph_spans.append((start, len(state.out), item))
    state.lists.pop(field_path.path, None)


def _has_label(item: Mapping[str, Value]) -> bool:
    return isinstance(text := item.get("text"), str) and is_labelled(text)


def _remove_typed_att(xml: str) -> str:
    """Remove the word and the space after it, but keep the elements between it and the field."""
    return _TYPED_ATT.sub(lambda match: "".join(re.findall(r"<(?!w:tab/)[^>]*>", match[1])), xml)


def _write_item(
    path: str, steps: list[Step], state: RenderState, item: Mapping[str, Value] | None, number: int
) -> None:
    """Run the steps with ``item`` as the current item of the list at ``path``."""
    previous = state.bound.get(path), state.index.get(path)
    state.bound[path], state.index[path] = item, number
    run_steps(steps, state)
    state.bound[path], state.index[path] = previous  # type: ignore[assignment]


def _write_rows(paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """Repeat a row or paragraph per item. An empty mandatory list gives one row of gaps."""
    [field_path] = paths
    if items := vocabulary.as_items(state.get(field_path)):
        _write_items(field_path, items, steps, state)
    elif state.record_gap(field_path):
        _write_item(field_path.path, steps, state, None, 0)
        state.lists.pop(field_path.path, None)


def _write_if_any(paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """Run the steps if any of the fields has a value.

    Used for ``{{?path}}``, ``{{#path}}`` on a non-list, and a row with only optional fields.
    """
    for field_path in paths:
        if not vocabulary.is_empty(state.get(field_path)):
            run_steps(steps, state)
            return


def _write_unless(paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """``{{^path}}``: run the steps only if the field is empty."""
    if vocabulary.is_empty(state.get(paths[0])):
        run_steps(steps, state)


def _write_numbering(paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """Write a rich text paragraph's numbering: the template's, unless the item overrides it."""
    block = state.current_item(paths[0])
    level, number = block.get("niva", 0), block.get("nummer")
    if state.has_lists and ("niva" in block or number is not None):
        instance = state.list_for_item(level, number, lettered="bokstav" in block)
        state.out.append(f'<w:numPr><w:ilvl w:val="{level}"/><w:numId w:val="{instance}"/></w:numPr>')
    else:
        run_steps(steps, state)


def _write_lines(paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """Repeat a one-field paragraph per line, or write its table, picture or contents.

    A rich text table, a picture or the table of contents replaces the paragraph. An exhibit is
    written after the paragraph that holds its caption.
    """
    if "tabell" in (block := state.current_item(paths[0])):
        state.out.append(prose_table_xml(block, state))
        return
    if "poster" in block:
        state.out.append(exhibits.toc_xml(block["poster"], state))
        return
    text, exhibit = vocabulary.as_text(state.get(paths[0])), block.get("uppstallning", {})
    if "bild" in block:
        state.out.append(pictures.picture_xml(block["bild"], text, state))
        return
    if block.get("ny_sida"):
        state.out.append(exhibits.NEW_PAGE)
    lines: list[str | None] = [vocabulary.escape(line) for line in text.split("\n") if line.strip()]
    is_plain = paths[0].keys[-1] not in vocabulary.BLOCK_KEYS
    for state.line in [] if exhibit.get("utan_rubrik") else lines or [None]:
        start = len(state.out)
        run_steps(steps, state)
        is_label = is_labelled(state.line or "")
        if is_plain and (is_label or list_grouped_conditions(text)):
            kind = vocabulary.UNMARKED_LIST if is_label else vocabulary.BULLET_LIST
            xml = _replace_list_mark("".join(state.out[start:]), state, kind)
            state.out[start:] = [_stress_label(xml) if is_label else xml]
    state.line = None
    if exhibit:
        state.out.append(exhibits.exhibit_xml(exhibit, state))


def _stress_label(paragraph: str) -> str:
    """Set Villkor or Skäl in bold and apart from what is above, unless the template has formatted it by hand."""
    spaced = paragraph.replace("</w:numPr></w:pPr>", '</w:numPr><w:spacing w:before="120"/></w:pPr>', 1)
    return _LABEL_RUN.sub(r"<w:r><w:rPr><w:b/></w:rPr>\1\2</w:t></w:r><w:r>\1", spaced, count=1)


def _replace_list_mark(paragraph: str, state: RenderState, kind: int) -> str:
    """Replace the "att" that a paragraph's style or list would put in front of it with a built-in list's mark.

    No mark is a list too, since validators reject a reference to list 0.
    """
    if state.first_list == 1:  # the template has no list
        return paragraph
    instance = state.get_or_add_list("", kind)
    return _NUMBERING.sub(rf'\1<w:numPr><w:ilvl w:val="0"/><w:numId w:val="{instance}"/></w:numPr>', paragraph, count=1)


def _write_container(width: int, steps: list[Step], state: RenderState) -> None:
    """Write a cell, header or text box, which must end with a paragraph even if empty."""
    start, outer_width = len(state.out), state.cell_width
    state.cell_width = width or outer_width
    run_steps(steps, state)
    state.cell_width = outer_width
    if not "".join(state.out[start:][-1:]).endswith("</w:p>"):
        state.out.append("<w:p/>")


def _write_table(_paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """Write a table, or omit it if it ends up with only header rows."""
    outer, state.has_data_row, start = state.has_data_row, False, len(state.out)
    run_steps(steps, state)
    if not state.has_data_row:
        del state.out[start:]
    state.has_data_row = outer


def _write_row(_paths: ValuePaths, steps: list[Step], state: RenderState) -> None:
    """Write a template row and record whether it produced any output."""
    start = len(state.out)
    run_steps(steps, state)
    state.has_data_row = state.has_data_row or len(state.out) > start


# Handlers for "open" instructions. Each decides whether and how often its nested steps run.
_BRANCHES: Mapping[str, Callable[[ValuePaths, list[Step], RenderState], None]] = {
    "each": _write_each,
    "rows": _write_rows,
    "when": _write_if_any,
    "unless": _write_unless,
    "any": _write_if_any,
    "lines": _write_lines,
    "point": _write_numbering,
    "table": _write_table,
    "row": _write_row,
}


def compile_steps(xml: str, shape: Shape) -> list[Step]:
    """Split preprocessed XML at its instructions and build the steps."""
    literal, *rest = INSTRUCTION.split(xml)
    program: list[Step] = [partial(_write_literal, literal)]
    stack = [program]
    run_props = _open_run_props(literal, "")
    for instruction, placeholder, after in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
        _compile_instruction(instruction or placeholder, stack, shape, run_props)
        if after:
            stack[-1].append(partial(_write_literal, after))
            run_props = _open_run_props(after, run_props)
    return program


def _open_run_props(literal: str, previous: str) -> str:
    """Return the ``<w:rPr>`` of the Word run that is open at the end of a literal."""
    _, run_start, run = literal.rpartition("<w:r>")
    properties, closing_tag, _ = run.partition("</w:rPr>")
    if not run_start:
        return previous
    return f"{properties}{closing_tag}" if properties.startswith("<w:rPr>") else ""


def _compile_instruction(instruction: str, stack: list[list[Step]], shape: Shape, run_props: str) -> None:
    """Compile one instruction: append a step, or open or close a branch."""
    command, *args = instruction.split(" ")
    if command == "close":
        stack.pop()
    elif command == "open":
        nested: list[Step] = []
        if args[0] == "container":
            stack[-1].append(partial(_write_container, int(args[1]), nested))
        else:
            paths = tuple(ValuePath.parse(path, shape.lists) for path in args[1:])
            stack[-1].append(partial(_BRANCHES[args[0]], paths, nested))
        stack.append(nested)
    elif command == "field":
        field_path = ValuePath.parse(args[0], shape.lists)
        is_rich_text = field_path.keys[-1] in vocabulary.BLOCK_KEYS or field_path.path in shape.running
        stack[-1].append(
            partial(_write_rich_text, field_path, run_props) if is_rich_text else partial(_write_field, field_path)
        )
    elif command == "id":
        stack[-1].append(_write_drawing_id)
    else:
        _, instance, path = command.split(":")
        stack[-1].append(partial(_write_num_id, int(instance), path))


_POSITION = qname("w:pos")
# LibreOffice capitalises the style names.
_RIGHT_TABS = (
    "./w:style[contains('|header|footer|', concat('|', translate(w:name/@w:val, 'HF', 'hf'), '|'))]"
    "/w:pPr/w:tabs/w:tab[@w:val='right']"
)


def clamp_tab_stops(parts: Parts) -> Parts:
    """Move right tab stops in header and footer styles back inside the text width.

    Word prints text beyond that width in the margin, but LibreOffice drops it, so the PDF would
    have no page numbers.
    """
    width = min(_iter_text_widths(parts), default=None)
    names = parts.names_by_type("styles+xml")
    if width is None or not names:
        return parts
    styles = parse_part(parts.blobs[names[0]])
    overflowing = [tab for tab in find(styles, _RIGHT_TABS) if int(tab.get(_POSITION, 0)) > width]
    if not overflowing:
        return parts
    for tab in overflowing:
        tab.set(_POSITION, str(width))
    return parts.with_blobs({names[0]: etree.tostring(styles)})


def read_styles(parts: Parts) -> TemplateStyles:
    """Read a template's style ids, colours, font, sizes and text width."""
    root = parse_part(parts.blob_by_type("styles+xml"))
    styles = {find_text(style, "w:name/@w:val").lower(): style for style in find(root, "./w:style")}
    colours = {key: find_text(style, "w:rPr/w:color/@w:val") for key, style in styles.items()}
    fonts = [
        *find(root, "./w:style[w:name/@w:val = 'Diagram']/w:rPr/w:rFonts[@w:ascii]"),
        *find(root, "./w:style[@w:default]/w:rPr/w:rFonts[@w:ascii]"),
        *find(root, "./w:docDefaults//w:rFonts[@w:ascii]"),
    ]
    defaults = TemplateStyles()
    return TemplateStyles(
        {key: style.get(qname("w:styleId"), "") for key, style in styles.items()},
        {key: rgb for key, rgb in colours.items() if re.fullmatch("[0-9A-Fa-f]{6}", rgb)},
        fonts[0].get(qname("w:ascii"), "") if fonts else defaults.font,
        min(_iter_text_widths(parts), default=defaults.width),
        {key: _find_size(root, style) for key, style in styles.items()},
    )


def _find_size(styles: Element, style: Element) -> int:
    """Return a style's font size in half points, which it may inherit."""
    chain = [style]
    for link in chain:
        if (size := find_text(link, "w:rPr/w:sz/@w:val")).isdecimal():
            return int(size)
        base = find_text(link, "w:basedOn/@w:val")
        chain += [other for other in styles if other.get(qname("w:styleId")) == base and other not in chain]
    size = find_text(styles, "w:docDefaults/w:rPrDefault/w:rPr/w:sz/@w:val")
    return int(size) if size.isdecimal() else vocabulary.DEFAULT_SIZE


def _iter_text_widths(parts: Parts) -> Iterator[int]:
    """Yield the text width of each section in twips."""
    for section in find(parse_part(parts.blob_by_type("document.main+xml")), ".//w:sectPr[w:pgSz][w:pgMar]"):
        margins = (_find_int(section, f"w:pgMar/@w:{side}") for side in ("left", "right", "gutter"))
        yield _find_int(section, "w:pgSz/@w:w") - sum(margins)


def _find_int(element: Element, path: str) -> int:
    return int(find_text(element, path) or 0)


_NUM_END = "</w:num>"
_BUILTIN_LISTS = {
    vocabulary.BULLET_LIST: ("bullet", "•", "–", "•"),
    vocabulary.NUMBERED_LIST: ("decimal", "%1.", "%2.", "%3."),
    vocabulary.LETTERED_LIST: ("lowerLetter", "%1)", "%2)", "%3)"),
    vocabulary.UNMARKED_LIST: ("none", ""),
}
_INDENT = 340  # twips per level


class Numbering:
    """A template's list definitions, read from its styles and numbering parts."""

    def __init__(self, styles: bytes | None, numbering: bytes | None) -> None:
        root = parse_part(numbering)
        self._styles = _read_style_numbering(parse_part(styles))
        self._abstract_ids = {
            _find_int(element, "@w:numId"): find_text(element, "w:abstractNumId/@w:val")
            for element in find(root, "./w:num")
        }
        self._formats = {
            (find_text(element, "../@w:abstractNumId"), _find_int(element, "@w:ilvl")): find_text(
                element, "w:numFmt/@w:val"
            )
            for element in find(root, "./w:abstractNum/w:lvl")
        }
        self._xml = etree.tostring(root, encoding="unicode") if numbering else ""

    @property
    def next_num_id(self) -> int:
        """The first list instance id after those that the template uses."""
        return max(self._abstract_ids, default=0) + 1

    def for_paragraph(self, paragraph: Element) -> tuple[int, int] | None:
        """Return (list instance, level) for a numbered paragraph; None for bullets and others."""
        num_prs = find(paragraph, "./w:pPr/w:numPr")
        style = find_text(paragraph, "w:pPr/w:pStyle/@w:val")
        numbering = _parse_num_pr(num_prs[0]) if num_prs else self._styles.get(style)
        return numbering if numbering and self._is_numbered(*numbering) else None

    def build_part(self, new_lists: Sequence[NewList]) -> bytes:
        """Return the numbering part with ``new_lists`` added, numbered from ``next_num_id``."""
        head, end, tail = self._xml.rpartition(_NUM_END)
        instances_xml = "".join(
            self._num_xml(num_id, new_list) for num_id, new_list in enumerate(new_lists, start=self.next_num_id)
        )
        builtin_kinds = {new_list.instance for new_list in new_lists} & _BUILTIN_LISTS.keys()
        if builtin_kinds:
            first, num, rest = head.partition("<w:num ")
            lists = "".join(
                _abstract_num_xml(self._builtin_id(kind), *_BUILTIN_LISTS[kind]) for kind in sorted(builtin_kinds)
            )
            head = f"{first}{lists}{num}{rest}"
        return f"{head}{end}{instances_xml}{tail}".encode()

    def _num_xml(self, num_id: int, new_list: NewList) -> str:
        abstract = self._abstract_ids.get(new_list.instance) or self._builtin_id(new_list.instance)
        return (
            f'<w:num w:numId="{num_id}"><w:abstractNumId w:val="{abstract}"/>'
            f'<w:lvlOverride w:ilvl="{new_list.level}"><w:startOverride w:val="{new_list.start}"/>'
            "</w:lvlOverride></w:num>"
        )

    def _builtin_id(self, kind: int) -> int:
        """Return an unused abstractNumId for one of the engine's built-in lists."""
        return max((int(key or 0) for key, _ in self._formats), default=0) - kind

    def _is_numbered(self, instance: int, level: int) -> bool:
        return self._formats.get((self._abstract_ids.get(instance, ""), level), "bullet") != "bullet"


def _abstract_num_xml(abstract_id: int, num_format: str, *labels: str) -> str:
    indent = _INDENT if any(labels) else 0
    suffix = "" if any(labels) else '<w:suff w:val="nothing"/>'
    levels = "".join(
        f'<w:lvl w:ilvl="{level}"><w:start w:val="1"/><w:numFmt w:val="{num_format}"/>{suffix}'
        f'<w:lvlText w:val="{label}"/><w:lvlJc w:val="left"/>'
        f'<w:pPr><w:ind w:left="{indent * (level + 1)}" w:hanging="{indent}"/></w:pPr></w:lvl>'
        for level, label in enumerate(labels)
    )
    return (
        f'<w:abstractNum w:abstractNumId="{abstract_id}"><w:multiLevelType w:val="multilevel"/>{levels}</w:abstractNum>'
    )


def _parse_num_pr(properties: Element) -> tuple[int, int]:
    return _find_int(properties, "w:numId/@w:val"), _find_int(properties, "w:ilvl/@w:val")


def _read_style_numbering(root: Element) -> dict[str, tuple[int, int]]:
    """Map each style id to its (list instance, level), following ``basedOn``."""
    styles = {style.get(qname("w:styleId")) or "": style for style in find(root, "./w:style")}
    numbering: dict[str, tuple[int, int]] = {}
    for style_id in styles:
        style, visited = style_id, set[str]()
        while style in styles and style not in visited:
            visited.add(style)
            num_prs = find(styles[style], "./w:pPr/w:numPr")
            if num_prs:
                numbering[style_id] = _parse_num_pr(num_prs[0])
                break
            style = find_text(styles[style], "w:basedOn/@w:val")
    return numbering
