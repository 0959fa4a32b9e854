"""Convert between blocks and the tree that the editor in the browser works on (ADR 56). Pure.

The tree is ProseMirror's JSON for the schema in ``static/js/editor/schema.js``. Positions are
counted here, since the browser counts some letters as two.

A second line in a block or cell is stored as a space with the format ``radbrytning``, so that
search, masking and every other reader of the words need not know of it.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import groupby, repeat
from operator import itemgetter
from typing import Any

from app.kernel.text.cleaning import clean_inline
from app.kernel.text.rich.notation import MAX_LIST_DEPTH, Block, is_valid_link, normalize_link

Node = dict[str, Any]
Marks = tuple[str, bool, bool]  # link, bold, italic
Letter = tuple[str, Marks]

_NODE_TYPES = {"stycke": "paragraph", "mellanrubrik": "heading", "punkt": "point"}
_KINDS = {node_type: kind for kind, node_type in _NODE_TYPES.items()}
_FORMAT_KEYS = ("lank", "fet", "kursiv")  # in the order of Marks
PLAIN: Marks = ("", False, False)
_MAX_NUMBER = 9999
BREAK = "\u2028"  # a line break among letters; never stored
_BREAK_WITH_SPACES = re.compile(rf"(?<!\s)\s*{BREAK}\s*")
_BETWEEN_NUMBERS = re.compile(rf"(?<=[0-9]){BREAK}(?=[-–−+]? ?[0-9])")
_SPACE, _NUMBER_SEPARATOR = " ", "; "  # 100 above 200 must not read 100 200
_get_character, _get_marks = itemgetter(0), itemgetter(1)


class InvalidTreeError(ValueError):
    """The tree is not one that the editor makes."""


def get_kind(block: Block) -> str:
    """Return the key that holds a block's text."""
    [kind] = _NODE_TYPES.keys() & block.keys()
    return kind


def find_line_breaks(text: str, formats: Iterable[Mapping[str, Any]]) -> dict[int, int]:
    """Return the end, by the start, of each separator that is shown as a line break.

    Masking can leave such a format on other words, and those must stay visible.
    """
    ranges = ((fmt["fran"], fmt["till"]) for fmt in formats if fmt.get("radbrytning"))
    return {start: end for start, end in ranges if text[start:end] in (_SPACE, _NUMBER_SEPARATOR)}


def build_tree(blocks: Iterable[Block]) -> Node:
    return {"type": "doc", "content": [_build_node(block) for block in blocks]}


def _build_node(block: Block) -> Node:
    kind = get_kind(block)
    letters = list_letters(block[kind], block.get("utseende", ()))
    if "tabell" in block:
        rows = [
            {"type": "row", "content": [_build_cell(cell) for cell in _split(line, "\t")]}
            for line in _split(letters, "\n")
        ]
        return {"type": "table", "attrs": {"head": block["tabell"]["rubrikrad"]}, "content": rows}
    node = _build_text_node(_NODE_TYPES[kind], letters)
    if kind == "punkt":
        list_type = "letter" if "bokstav" in block else "number" if "nummer" in block else "bullet"
        level, number = block.get("niva", 0), block.get("nummer")
        node["attrs"] = {"level": level, "list": list_type, "number": number}
    return node


def list_letters(text: str, formats: Sequence[Block]) -> list[Letter]:
    """Pair each character of the text with its link, bold and italic marks."""
    columns: dict[str, list[Any]] = {key: [plain] * len(text) for key, plain in zip(_FORMAT_KEYS, PLAIN, strict=True)}
    for fmt in formats:
        span = slice(fmt["fran"], fmt["till"])
        for key in fmt.keys() & columns.keys():
            columns[key][span] = [fmt[key]] * len(text[span])
    letters = list(zip(text, zip(*columns.values(), strict=True), strict=True))
    for start, end in sorted(find_line_breaks(text, formats).items(), reverse=True):
        letters[start:end] = [(BREAK, letters[start][1])]
    return letters


def _join_text(letters: Iterable[Letter]) -> str:
    return "".join(map(_get_character, letters))


def _split(letters: Iterable[Letter], separator: str) -> list[list[Letter]]:
    parts: list[list[Letter]] = [[]]
    for letter in letters:
        if letter[0] == separator:
            parts.append([])
        else:
            parts[-1].append(letter)
    return parts


def _build_cell(letters: Iterable[Letter]) -> Node:
    return {"type": "cell", "content": [_build_text_node("paragraph", letters)]}


def _build_text_node(node_type: str, letters: Iterable[Letter]) -> Node:
    runs = []
    for (link, bold, italic), run in groupby(letters, _get_marks):
        marks: list[Node] = [{"type": "link", "attrs": {"href": link}}] if link else []
        marks += [{"type": name} for name, is_on in (("bold", bold), ("italic", italic)) if is_on]
        for text in filter(None, re.split(f"({BREAK})", _join_text(run))):
            inline: Node = {"type": "line_break"} if text == BREAK else {"type": "text", "text": text}
            runs.append(inline | ({"marks": marks} if marks else {}))
    return {"type": node_type, **({"content": runs} if runs else {})}


def parse_tree(tree: Any) -> list[Block]:
    """Return the blocks of a tree from outside, without the empty ones.

    Raises:
        InvalidTreeError: for an unknown node, mark or attribute value, or a forbidden link.
    """
    try:
        blocks = map(_parse_node, _get_children(tree, "doc"))
        return [block for block in blocks if block[get_kind(block)].strip()]
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise InvalidTreeError from error


def _get_children(node: Node, node_type: str) -> list[Node]:
    if node["type"] != node_type:
        raise ValueError(node["type"])
    return list(node.get("content", ()))


def _parse_node(node: Node) -> Block:
    if node["type"] == "table":
        letters = _join(map(_join_cells, _parse_rows(node)), "\n")
        head = {"rubrikrad": bool(node["attrs"]["head"])}
        return build_block("stycke", letters) | {"tabell": head}
    block = build_block(_KINDS[node["type"]], _parse_letters(node, node["type"]))
    return block | _parse_point(node["attrs"]) if "punkt" in block else block


def _parse_rows(table: Node) -> list[list[list[Letter]]]:
    rows = [[_parse_cell(cell) for cell in _get_children(row, "row")] for row in _get_children(table, "table")]
    if len(set(map(len, rows))) > 1:
        raise ValueError("rows of different lengths")
    return rows


def _parse_cell(cell: Node) -> list[Letter]:
    [paragraph] = _get_children(cell, "cell")
    letters = _parse_letters(paragraph, "paragraph")
    return [(character.replace("\t", " "), marks) for character, marks in letters]


def _join_cells(cells: Iterable[list[Letter]]) -> list[Letter]:
    return _join(cells, "\t")


def _join(parts: Iterable[list[Letter]], separator: str) -> list[Letter]:
    return [letter for part in parts for letter in ((separator, PLAIN), *part)][1:]


def _parse_point(attrs: Node) -> Block:
    """Convert a list item's editor attributes to block keys: number, letter and level."""
    level, number = range(MAX_LIST_DEPTH).index(attrs["level"]), attrs["number"]
    list_attributes: Block = {}
    if attrs["list"] != "bullet":
        lowest = {"number": 0, "letter": 1}[attrs["list"]]
        if type(number) is not int or not lowest <= number <= _MAX_NUMBER:
            raise ValueError(number)
        list_attributes = {"nummer": number, **({"bokstav": True} if attrs["list"] == "letter" else {})}
    return list_attributes | ({"niva": level} if level else {})


def _parse_letters(node: Node, node_type: str) -> list[Letter]:
    """Return the letters of a paragraph, heading or point, without empty lines or spaces at the lines' ends."""
    letters: list[Letter] = []
    for run in _get_children(node, node_type):
        marks = _parse_marks(run.get("marks", ()))
        letters += zip(BREAK if run.get("type") == "line_break" else clean_inline(run["text"]), repeat(marks))
    for gap in reversed([*_BREAK_WITH_SPACES.finditer(_join_text(letters))]):
        letters[gap.start() : gap.end()] = [letters[gap.start() + gap[0].index(BREAK)]]
    text = _join_text(letters)
    return letters[len(text) - len(text.lstrip()) : len(text.rstrip())]


def _parse_marks(marks: Iterable[Node]) -> Marks:
    by_type = {mark["type"]: mark for mark in marks}
    link = by_type["link"]["attrs"]["href"] if "link" in by_type else ""
    if link and not is_valid_link(link):
        link = normalize_link(link)  # letters outside ASCII are encoded
    if by_type.keys() - {"link", "bold", "italic"} or (link and not is_valid_link(link)):
        raise ValueError(by_type)
    return link or "", "bold" in by_type, "italic" in by_type


def build_block(kind: str, letters: Sequence[Letter]) -> Block:
    letters, breaks = _spell_out_breaks(letters)
    formats = sorted([*_list_formats(letters), *breaks], key=lambda fmt: fmt["fran"])
    text = _join_text(letters)
    return {kind: text, **({"utseende": formats} if formats else {})}


def flatten_breaks(text: str) -> str:
    """Put a text on one line, with the separators that its line breaks are stored as."""
    trimmed = BREAK.join(filter(None, (line.strip(" ") for line in text.split(BREAK))))
    return _BETWEEN_NUMBERS.sub(_NUMBER_SEPARATOR, trimmed).replace(BREAK, _SPACE)


def _spell_out_breaks(letters: Sequence[Letter]) -> tuple[Sequence[Letter], list[Block]]:
    """Return the letters with a separator for each line break, and the formats of those separators."""
    text = _join_text(letters)
    if BREAK not in text:
        return letters, []
    spelled: list[Letter] = []
    breaks = []
    for index, (character, marks) in enumerate(letters):
        if character == BREAK:
            separator = _NUMBER_SEPARATOR if _BETWEEN_NUMBERS.match(text, index) else _SPACE
            breaks.append({"fran": len(spelled), "till": len(spelled) + len(separator), "radbrytning": True})
            spelled += zip(separator, repeat(marks))
        else:
            spelled.append((character, marks))
    return spelled, breaks


def _list_formats(letters: Sequence[Letter]) -> Iterator[Block]:
    runs = [(marks, len(list(run))) for marks, run in groupby(letters, _get_marks)]
    for index, key in enumerate(_FORMAT_KEYS):
        start = 0
        for value, alike in groupby([(marks[index], n) for marks, n in runs], itemgetter(0)):
            end = start + sum(length for _, length in alike)
            if value:
                yield {"fran": start, "till": end, key: value}
            start = end


def normalize_blocks(blocks: Iterable[Block]) -> list[Block]:
    """Return the blocks in canonical form, which is equal for blocks that print alike."""
    return parse_tree(build_tree(blocks))
