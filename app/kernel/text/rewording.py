"""Give running text the lines of an edited copy, and keep the look of the words that stay. Pure.

A line is what a reader of a Word file sees: a paragraph up to a line break, or a table's row with tabs between
its cells. A link's address follows its words. A list item begins with ``ITEM`` if it keeps its kind of list or joins
the list beside it, and otherwise with its indent and label (``format_item``).
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from itertools import groupby, product

from app.kernel.text.cleaning import clean_inline, fold_for_search
from app.kernel.text.editor_tree import (
    BREAK,
    PLAIN,
    Letter,
    build_block,
    flatten_breaks,
    get_kind,
    list_letters,
    normalize_blocks,
)
from app.kernel.text.notation import MAX_LIST_DEPTH, Block, parse_literal_table
from app.kernel.text.rich_text import RichText
from app.kernel.text.word_links import format_address

ITEM = "- "
Pair = tuple[int | None, int | None]
"""The index of an old line and of the new one that it became. None on one side: added or deleted."""

_INDENT = "\u2003"  # one for each level; ordinary spaces would be trimmed
_LABEL = re.compile(rf"(?P<indent>{_INDENT}*)(?:[-•]|(?P<number>[0-9]{{1,3}})[.)]|(?P<letter>[a-z])[.)]) ")
_TOKEN = re.compile(r"\w+|.", re.DOTALL)
_ALIKE = 0.4  # the share of common words that makes a line an edit of another
_MAX_COMPARISONS = 2_500
_MAX_TOKENS = 6_000


def format_item(label: str, level: int = 0, *, bullet: str = "•") -> str:
    """Return the start of a line with a label from Word. One that lists lack here, such as "2.1", becomes text."""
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
    label = _LABEL.match(line)
    return ITEM + line[label.end() :] if label else line


def fold_line(line: str) -> str:
    """Return a line without what word processors change by themselves: kinds of spaces and hyphens."""
    return "\t".join(" ".join(fold_for_search(cell).split()) for cell in line.split("\t")).strip("\t")


def measure_likeness(one: str, other: str) -> float:
    """Return the share of their words that two texts have in common."""
    first, second = (Counter(re.findall(r"\w+", text.casefold())) for text in (one, other))
    return 2 * (first & second).total() / (first.total() + second.total() or 1)


def pair_lines(old_keys: Sequence[str], new_keys: Sequence[str], old: Sequence[str], new: Sequence[str]) -> list[Pair]:
    """Pair lines in order: those with equal keys, then those whose texts are most alike."""

    def pair_changed(olds: range, news: range) -> Iterator[Pair]:
        candidates = product(olds, news) if len(olds) * len(news) <= _MAX_COMPARISONS else ()
        likeness, i, j = max(((measure_likeness(old[i], new[j]), i, j) for i, j in candidates), default=(0, 0, 0))
        if likeness >= _ALIKE:
            yield from pair_changed(range(olds.start, i), range(news.start, j))
            yield i, j
            yield from pair_changed(range(i + 1, olds.stop), range(j + 1, news.stop))
        elif len(olds) == len(news):
            yield from zip(olds, news, strict=True)
        else:
            yield from ((index, None) for index in olds)
            yield from ((None, index) for index in news)

    pairs: list[Pair] = []
    for tag, a, b, c, d in SequenceMatcher(None, old_keys, new_keys, autojunk=False).get_opcodes():
        pairs += (
            zip(range(a, b), range(c, d), strict=True) if tag == "equal" else pair_changed(range(a, b), range(c, d))
        )
    return pairs


@dataclass(frozen=True, slots=True)
class _Line:
    """Lines with the same ``group`` make one block. ``shape`` is that block without its text."""

    letters: tuple[Letter, ...]
    kind: str
    shape: Block
    group: int
    is_first: bool = True
    has_own_label: bool = False  # from Word, so it is not renumbered

    @property
    def is_item(self) -> bool:
        return self.kind == "punkt" and self.is_first

    @property
    def is_row(self) -> bool:
        return "tabell" in self.shape

    @property
    def text(self) -> str:
        return ITEM * self.is_item + flatten_breaks(_spell(self.letters))


def _spell(letters: Sequence[Letter]) -> str:
    return "".join(letter for letter, _ in letters)


def _iter_links(letters: Sequence[Letter]) -> Iterator[tuple[int, int, str]]:
    """Yield the start and end of each link's words, and the address as it is written after them."""
    start = 0
    for address, link in groupby(letters, lambda letter: letter[1][0]):
        words = _spell(list(link))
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
        position = _spell(remaining).find(written, end)
        if position >= 0:
            del remaining[position : position + len(written)]
        elif written not in _spell(letters):
            remaining[start:end] = [(letter, ("", bold, italic)) for letter, (_, bold, italic) in letters[start:end]]
    return remaining


def _split(text: RichText) -> list[_Line]:
    lines = []
    for group, block in enumerate(text.normalized):
        kind, end = get_kind(block), "\n" if "tabell" in block else BREAK
        shape = {name: value for name, value in block.items() if name not in {kind, "utseende"}}
        letters = list_letters(block[kind], block.get("utseende", ()))
        runs = (tuple(run) for is_end, run in groupby(letters, lambda letter: letter[0] == end) if not is_end)  # noqa: B023
        lines += [_Line(_add_addresses(run), kind, shape, group, is_first=not index) for index, run in enumerate(runs)]
    return [line for line in lines if line.text.strip()]


def list_lines(text: RichText) -> list[str]:
    return [line.text for line in _split(text)]


def reword(text: RichText, lines: Sequence[str], *, has_all_labels: bool = False) -> RichText:
    """Return the text with these lines. A changed line keeps its kind, and new words the look of the old.

    With ``has_all_labels``, ``ITEM`` is a bullet like any other.
    """
    old = _split(text)
    new = [clean_inline(line) for line in lines if line.strip()]
    old_texts = [_unify_label(line.text) for line in old]
    new_texts = [*map(_unify_label, new)]
    pairs = pair_lines([*map(fold_line, old_texts)], [*map(fold_line, new_texts)], old_texts, new_texts)
    reworded: list[tuple[_Line | None, _Line | None]] = []
    above = None
    for position, (i, j) in enumerate(pairs):
        line = None if i is None or j is None else _edit_line(old[i], new[j])
        if line is None and j is not None:
            below = next((old[later] for later, _ in pairs[position:] if later is not None), None)
            line = _add_line(new[j], above, below, group=len(text.normalized) + position)
        label = None if j is None else _LABEL.match(new[j])
        if line and line.is_item and label and (has_all_labels or label[0] != ITEM):
            line = replace(line, shape=_parse_label(label), has_own_label=True)
        reworded.append((None if i is None else old[i], line))
        above = line or above
    return RichText.from_blocks(normalize_blocks(_join(_renumber(reworded))))


def _edit_line(line: _Line, text: str) -> _Line | None:
    """Return the line with the new text, or None if that is another kind of line."""
    if line.is_item:
        text = _unify_label(text)
    if fold_line(text) == fold_line(line.text):
        return line
    is_relabelled = bool(_LABEL.match(text)) != bool(_LABEL.match(line.text))
    if (is_relabelled and not line.is_row) or ("\t" in text) != ("\t" in line.text):
        return None
    if "; " in line.text and "; " not in _spell(line.letters):  # line breaks between the figures of a cell
        text = re.sub(r"(?<=[0-9]); ", BREAK, text)
    return replace(line, letters=tuple(_edit_letters(line.letters, text.removeprefix(ITEM * line.is_item))))


def _edit_letters(letters: Sequence[Letter], text: str) -> Iterator[Letter]:
    old = [letters[slice(*token.span())] for token in _TOKEN.finditer(_spell(letters))]
    new = _TOKEN.findall(text)
    if len(old) + len(new) > _MAX_TOKENS:
        yield from ((letter, PLAIN) for letter in text)
        return
    old_keys = [_fold_token(_spell(token)) for token in old]
    for tag, a, b, c, d in SequenceMatcher(None, old_keys, [*map(_fold_token, new)], autojunk=False).get_opcodes():
        if tag == "equal":
            yield from (letter for token in old[a:b] for letter in token)
            continue
        around = old[a:b] if a < b else old[max(a - 1, 0) : a + 1]
        looks = {marks for token in around for _, marks in token}
        look = looks.pop() if len(looks) == 1 else PLAIN
        yield from ((letter, look) for letter in "".join(new[c:d]))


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
    if "\t" in text and parse_literal_table([text, text]):
        return _Line(_to_plain_letters(text), "stycke", {"tabell": {"rubrikrad": False}}, group)
    if above and below and above.group == below.group and not above.is_row:
        return replace(above, letters=_to_plain_letters(text), is_first=False)
    return _Line(_to_plain_letters(text), "stycke", {}, group)


def _to_plain_letters(text: str) -> tuple[Letter, ...]:
    return tuple((letter, PLAIN) for letter in text)


def _renumber(pairs: Sequence[tuple[_Line | None, _Line | None]]) -> Iterator[_Line]:
    """Yield the new lines, with numbers that follow each other where they did before."""
    last_old: dict[int, int] = {}  # by level
    next_new: dict[int, int] = {}
    added_level = None  # of a numbered item that was added just above, and so may be a list's new first item
    for old, new in pairs:
        if old and old.is_item and "nummer" in old.shape:
            level, number = old.shape.get("niva", 0), old.shape["nummer"]
            if last_old.get(level) != number - 1 and level != added_level:
                next_new[level] = number
            last_old[level] = number
        added_level = None
        if new and new.is_item and "nummer" in new.shape:
            level = new.shape.get("niva", 0)
            if new.has_own_label or level not in next_new:
                next_new[level] = new.shape["nummer"]
            yield replace(new, shape=new.shape | {"nummer": next_new[level]})
            next_new[level] += 1
            added_level = None if old else level
        elif new:
            yield new


def _join(lines: Iterator[_Line]) -> Iterator[Block]:
    for _, run in groupby(lines, lambda line: line.group):
        group = list(run)
        first = group[0]
        widths = [line.text.count("\t") * first.is_row for line in group]
        letters: list[Letter] = []
        for line, width in zip(group, widths, strict=True):
            letters += [
                ("\n" if first.is_row else BREAK, PLAIN),
                *_remove_addresses(line.letters),
                *[("\t", PLAIN)] * (max(widths) - width),
            ]
        yield build_block(first.kind, letters[1:]) | first.shape
