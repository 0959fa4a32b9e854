"""Apply plain-text edits, made in a Word copy, to rich text, and keep the formatting of the unchanged words. Pure.

``reword`` splits the rich text into lines and pairs them with the edited lines (``pair_lines``). A paired line is
diffed word by word, so that its formatting survives. An added line takes its kind from its neighbours. Then the lists
are renumbered, and the lines are joined into blocks again.

A line is what a reader of a Word file sees: a paragraph up to a line break, or a table's row with tabs between its
cells. A link's address follows its words. A list item begins either with its own indent and label, such as "2."
(``format_item``), or with the neutral ``ITEM``, which takes the style of the line's old list or of the list beside it.
A ``Letter`` is a character with its formatting: link address, bold and italic.

Blocks have Swedish keys: stycke (paragraph), punkt (list item), tabell (table), niva (level), nummer (number), bokstav
(lettered) and utseende (formatting).
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from itertools import groupby, product

from app.kernel.text.cleaning import clean_inline, fold_for_search
from app.kernel.text.rich import editor_tree
from app.kernel.text.rich.editor_tree import BREAK, PLAIN, Letter
from app.kernel.text.rich.notation import MAX_LIST_DEPTH, Block, parse_literal_table
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.word.word_links import format_address

ITEM = "- "
Pair = tuple[int | None, int | None]
"""The index of an old line and of the new one that it became. None on one side: added or deleted."""

_INDENT = "\u2003"  # one for each level; ordinary spaces would be trimmed
_LABEL = re.compile(rf"(?P<indent>{_INDENT}*)(?:[-•]|(?P<number>[0-9]{{1,3}})[.)]|(?P<letter>[a-z])[.)]) ")
_TOKEN = re.compile(r"\w+|.", re.DOTALL)
_MIN_LIKENESS = 0.4  # the share of common words that makes a line an edit of another
_MAX_COMPARISONS = 2_500
_MAX_TOKENS = 6_000


def format_item(label: str, level: int = 0, *, bullet: str = "•") -> str:
    """Return the indent and label that begin a list item from Word. A label such as "2.1" is later read as text."""
    if not label.strip():
        return ""
    return f"{_INDENT * level}{bullet if label == '-' else label.strip()} "


def keep_typed_minus(line: str) -> str:
    """Bind a typed hyphen to the figure after it, so that "- 2 000 kr" is not taken for a list item."""
    return re.sub(r"^- (?=[0-9])", "-\N{NO-BREAK SPACE}", line)


def _parse_label(label: re.Match[str]) -> Block:
    shape: Block = {"niva": min(len(label["indent"]), MAX_LIST_DEPTH - 1)}
    if label["number"]:
        shape["nummer"] = int(label["number"])
    elif label["letter"]:
        shape |= {"nummer": ord(label["letter"]) - ord("a") + 1, "bokstav": True}
    return shape


def _unify_label(line: str) -> str:
    """Replace any list label with ``ITEM``, so that a renumbered item compares equal."""
    label = _LABEL.match(line)
    return ITEM + line[label.end() :] if label else line


def fold_line(line: str) -> str:
    """Normalise the spaces and hyphens that word processors change by themselves, for comparing lines."""
    return "\t".join(" ".join(fold_for_search(cell).split()) for cell in line.split("\t")).strip("\t")


def measure_likeness(one: str, other: str) -> float:
    """Return the share of their words that two texts have in common."""
    first, second = (Counter(re.findall(r"\w+", text.casefold())) for text in (one, other))
    return 2 * (first & second).total() / (first.total() + second.total() or 1)


def pair_lines(old_keys: Sequence[str], new_keys: Sequence[str], old: Sequence[str], new: Sequence[str]) -> list[Pair]:
    """Pair old and new lines, keeping their order.

    A diff pairs the lines with equal keys. In each changed stretch, the two most similar texts are paired, and the
    lines above and below them are treated in the same way. If none are similar, the lines are paired by position when
    they are equally many, and otherwise count as deleted and added.
    """

    def pair_changed(olds: range, news: range) -> Iterator[Pair]:
        candidates = product(olds, news) if len(olds) * len(news) <= _MAX_COMPARISONS else ()
        scored = [(measure_likeness(old[i], new[j]), i, j) for i, j in candidates]
        likeness, best_old, best_new = max(scored, default=(0, 0, 0))
        if likeness >= _MIN_LIKENESS:
            yield from pair_changed(range(olds.start, best_old), range(news.start, best_new))
            yield best_old, best_new
            yield from pair_changed(range(best_old + 1, olds.stop), range(best_new + 1, news.stop))
        elif len(olds) == len(news):
            yield from zip(olds, news, strict=True)
        else:
            yield from ((index, None) for index in olds)
            yield from ((None, index) for index in news)

    pairs: list[Pair] = []
    for is_equal, olds, news in _diff(old_keys, new_keys):
        pairs += zip(olds, news, strict=True) if is_equal else pair_changed(olds, news)
    return pairs


def _diff(old: Sequence[str], new: Sequence[str]) -> Iterator[tuple[bool, range, range]]:
    """Yield whether each stretch is equal, with its indexes in the old and in the new sequence."""
    for tag, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        yield tag == "equal", range(old_start, old_end), range(new_start, new_end)


@dataclass(frozen=True, slots=True)
class _Line:
    """Lines with the same ``group`` make one block. ``shape`` is that block without its text."""

    letters: tuple[Letter, ...]
    kind: str
    shape: Block
    group: int
    is_first: bool = True  # in its block
    has_own_label: bool = False  # from Word, so it is not renumbered

    @property
    def is_item(self) -> bool:
        return self.kind == "punkt" and self.is_first

    @property
    def is_row(self) -> bool:
        return "tabell" in self.shape

    @property
    def text(self) -> str:
        text = editor_tree.flatten_breaks(_to_text(self.letters))
        return ITEM + text if self.is_item else text


def _to_text(letters: Sequence[Letter]) -> str:
    return "".join(letter for letter, _ in letters)


def _get_address(letter: Letter) -> str:
    _character, (address, _bold, _italic) = letter
    return address


def _iter_links(letters: Sequence[Letter]) -> Iterator[tuple[int, int, str]]:
    """Yield the start and end of each link's words, and the address as it is written after them."""
    start = 0
    for address, link in groupby(letters, _get_address):
        words = _to_text(list(link))
        if written := format_address(words, address):
            yield start, start + len(words.rstrip(" ")), written
        start += len(words)


def _add_addresses(letters: Sequence[Letter]) -> tuple[Letter, ...]:
    extended = list(letters)
    for _, end, written in reversed(list(_iter_links(letters))):
        extended[end:end] = _to_plain_letters(written)
    return tuple(extended)


def _remove_addresses(letters: Sequence[Letter]) -> list[Letter]:
    """Undo ``_add_addresses``. Words whose address is changed or gone lose their link; a new address stays as text."""
    remaining = list(letters)
    for start, end, written in reversed(list(_iter_links(letters))):
        position = _to_text(remaining).find(written, end)
        if position >= 0:
            del remaining[position : position + len(written)]
        elif written not in _to_text(letters):  # the address is gone, and has not just moved ahead of its words
            remaining[start:end] = [(letter, ("", bold, italic)) for letter, (_, bold, italic) in letters[start:end]]
    return remaining


def _split_into_lines(text: RichText) -> list[_Line]:
    lines = []
    for group, block in enumerate(text.normalized):
        kind = editor_tree.get_kind(block)
        shape = {name: value for name, value in block.items() if name not in {kind, "utseende"}}
        letters = editor_tree.list_letters(block[kind], block.get("utseende", ()))
        separator = "\n" if "tabell" in block else BREAK
        for index, match in enumerate(re.finditer(f"[^{separator}]+", _to_text(letters))):
            line_letters = _add_addresses(letters[match.start() : match.end()])
            lines.append(_Line(line_letters, kind, shape, group, is_first=index == 0))
    return [line for line in lines if line.text.strip()]


def list_lines(text: RichText) -> list[str]:
    return [line.text for line in _split_into_lines(text)]


def reword(text: RichText, lines: Sequence[str], *, has_all_labels: bool = False) -> RichText:
    """Return the rich text changed to have these lines. New words get the formatting of those that they replace.

    With ``has_all_labels``, every item has its own label, so ``ITEM`` is not neutral but makes a bulleted item.
    """
    old = _split_into_lines(text)
    new = [clean_inline(line) for line in lines if line.strip()]
    old_texts = [_unify_label(line.text) for line in old]
    new_texts = [_unify_label(line) for line in new]
    pairs = pair_lines(list(map(fold_line, old_texts)), list(map(fold_line, new_texts)), old_texts, new_texts)
    changes: list[tuple[_Line | None, _Line | None]] = []  # each old line, and the line that it became
    above = None
    for position, (old_index, new_index) in enumerate(pairs):
        old_line = None if old_index is None else old[old_index]
        if new_index is None:
            changes.append((old_line, None))
            continue
        new_text = new[new_index]
        line = _edit_line(old_line, new_text) if old_line else None
        if line is None:  # it is added, or has become another kind of line; its group must differ from all others
            below = next((old[index] for index, _ in pairs[position:] if index is not None), None)
            line = _add_line(new_text, above, below, group=len(text.normalized) + position)
        label = _LABEL.match(new_text)
        # An item keeps its old bullet or number, unless the new text states one. ``ITEM`` alone normally does not.
        if line.is_item and label and (has_all_labels or label[0] != ITEM):
            line = replace(line, shape=_parse_label(label), has_own_label=True)
        changes.append((old_line, line))
        above = line
    return RichText.from_blocks(editor_tree.normalize_blocks(_join_into_blocks(_renumber(changes))))


def _edit_line(line: _Line, text: str) -> _Line | None:
    """Return the line with the new text, or None if that is another kind of line."""
    if line.is_item:
        text = _unify_label(text)
    if fold_line(text) == fold_line(line.text):
        return line
    is_relabelled = bool(_LABEL.match(text)) != bool(_LABEL.match(line.text))
    if (is_relabelled and not line.is_row) or ("\t" in text) != ("\t" in line.text):
        return None
    # In a table's cell, ``line.text`` shows a line break between figures as "; ". Turn that back into a break.
    if "; " in line.text and "; " not in _to_text(line.letters):
        text = re.sub(r"(?<=[0-9]); ", BREAK, text)
    if line.is_item:
        text = text.removeprefix(ITEM)
    return replace(line, letters=tuple(_edit_letters(line.letters, text)))


def _edit_letters(letters: Sequence[Letter], text: str) -> Iterator[Letter]:
    """Yield the new text's letters. A new word is formatted like those that it replaces or stands between."""
    old = [letters[token.start() : token.end()] for token in _TOKEN.finditer(_to_text(letters))]
    new = _TOKEN.findall(text)
    if len(old) + len(new) > _MAX_TOKENS:
        yield from _to_plain_letters(text)
        return
    old_keys = [_fold_token(_to_text(token)) for token in old]
    new_keys = [_fold_token(token) for token in new]
    for is_equal, olds, news in _diff(old_keys, new_keys):
        if is_equal:
            for index in olds:
                yield from old[index]
            continue
        replaced = old[olds.start : olds.stop]
        neighbours = old[max(olds.start - 1, 0) : olds.start + 1]
        formats = {marks for token in replaced or neighbours for _, marks in token}
        new_format = formats.pop() if len(formats) == 1 else PLAIN
        yield from ((letter, new_format) for letter in "".join(new[news.start : news.stop]))


def _fold_token(token: str) -> str:
    return token if token == "\t" else fold_for_search(token)  # noqa: S105 -- a piece of text


def _add_line(text: str, above: _Line | None, below: _Line | None, *, group: int) -> _Line:
    """Make a new line: a row of the table or an item of the list beside it, or else a paragraph."""
    neighbours = [line for line in (above, below) if line]
    if "\t" in text and (row := next((line for line in neighbours if line.is_row), None)):
        return replace(row, letters=_to_plain_letters(text))
    if text.startswith(ITEM) or (_LABEL.match(text) and "\t" not in text):
        shape = next((line.shape for line in neighbours if line.kind == "punkt"), {})
        return _Line(_to_plain_letters(_unify_label(text).removeprefix(ITEM)), "punkt", shape, group)
    if "\t" in text and parse_literal_table([text, text]):  # it could be a table's row, so it begins a new table
        return _Line(_to_plain_letters(text), "stycke", {"tabell": {"rubrikrad": False}}, group)
    if above and below and above.group == below.group and not above.is_row:  # it lies inside one block
        return replace(above, letters=_to_plain_letters(text), is_first=False)
    return _Line(_to_plain_letters(text), "stycke", {}, group)


def _to_plain_letters(text: str) -> tuple[Letter, ...]:
    return tuple((letter, PLAIN) for letter in text)


def _renumber(pairs: Sequence[tuple[_Line | None, _Line | None]]) -> Iterator[_Line]:
    """Yield the new lines with their lists renumbered.

    Each level has a counter. It restarts where the old numbering did, and at an item whose number came from Word.
    An item that is added just above a list's first becomes the first itself, so the counter does not restart after it:
    with X added above "1. A", the list is "1. X, 2. A".
    """
    last_old_number: dict[int, int] = {}  # by level
    next_number: dict[int, int] = {}
    added_level = None  # set if the line above is an added, numbered item
    for old, new in pairs:
        if old and old.is_item and "nummer" in old.shape:
            level, number = old.shape.get("niva", 0), old.shape["nummer"]
            old_list_restarts = last_old_number.get(level) != number - 1
            if old_list_restarts and level != added_level:
                next_number[level] = number
            last_old_number[level] = number
        added_level = None
        if new and new.is_item and "nummer" in new.shape:
            level = new.shape.get("niva", 0)
            if new.has_own_label or level not in next_number:
                next_number[level] = new.shape["nummer"]
            yield replace(new, shape=new.shape | {"nummer": next_number[level]})
            next_number[level] += 1
            added_level = None if old else level
        elif new:
            yield new


def _join_into_blocks(lines: Iterator[_Line]) -> Iterator[Block]:
    for _, grouped in groupby(lines, lambda line: line.group):
        block_lines = list(grouped)
        first = block_lines[0]
        separator = "\n" if first.is_row else BREAK
        most_tabs = max(line.text.count("\t") for line in block_lines)
        letters: list[Letter] = []
        for index, line in enumerate(block_lines):
            if index:
                letters.append((separator, PLAIN))
            letters += _remove_addresses(line.letters)
            if first.is_row:  # fill a short row with empty cells
                letters += _to_plain_letters("\t" * (most_tabs - line.text.count("\t")))
        yield editor_tree.build_block(first.kind, letters) | first.shape
