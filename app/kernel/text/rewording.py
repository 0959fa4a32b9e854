"""Give running text the lines of an edited copy, and keep the look of the words that stay. Pure.

A line is what a reader of a Word file sees: a paragraph up to a line break, or a table's row with tabs between
its cells. A list item begins with ``ITEM``, whatever its bullet or number.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from itertools import groupby, product

from app.kernel.text.cleaning import clean_inline, fold_for_search
from app.kernel.text.editor_tree import BREAK, PLAIN, Letter, build_block, get_kind, list_letters, normalize_blocks
from app.kernel.text.notation import Block, parse_literal_table
from app.kernel.text.rich_text import RichText

ITEM = "- "
Pair = tuple[int | None, int | None]
"""The index of an old line and of the new one that it became. None on one side: added or deleted."""

_TOKEN = re.compile(r"\w+|.", re.DOTALL)
_ALIKE = 0.4  # the share of common words that makes a line an edit of another
_MAX_COMPARISONS = 2_500
_MAX_TOKENS = 6_000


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

    @property
    def is_item(self) -> bool:
        return self.kind == "punkt" and self.is_first

    @property
    def is_row(self) -> bool:
        return "tabell" in self.shape

    @property
    def text(self) -> str:
        return ITEM * self.is_item + "".join(letter for letter, _ in self.letters).replace(BREAK, " ")


def _split(text: RichText) -> list[_Line]:
    lines = []
    for group, block in enumerate(text.normalized):
        kind, end = get_kind(block), "\n" if "tabell" in block else BREAK
        shape = {name: value for name, value in block.items() if name not in {kind, "utseende"}}
        letters = list_letters(block[kind], block.get("utseende", ()))
        runs = (tuple(run) for is_end, run in groupby(letters, lambda letter: letter[0] == end) if not is_end)  # noqa: B023
        lines += [_Line(run, kind, shape, group, is_first=not index) for index, run in enumerate(runs)]
    return [line for line in lines if line.text.strip()]


def list_lines(text: RichText) -> list[str]:
    return [line.text for line in _split(text)]


def reword(text: RichText, lines: Sequence[str]) -> RichText:
    """Return the text with these lines. A changed line keeps its kind, and new words the look of the old."""
    old = _split(text)
    old_texts, new = [line.text for line in old], [clean_inline(line) for line in lines if line.strip()]
    pairs = pair_lines([*map(fold_line, old_texts)], [*map(fold_line, new)], old_texts, new)
    reworded: list[tuple[_Line | None, _Line | None]] = []
    above = None
    for position, (i, j) in enumerate(pairs):
        line = None if i is None or j is None else _edit_line(old[i], new[j])
        if line is None and j is not None:
            below = next((old[later] for later, _ in pairs[position:] if later is not None), None)
            line = _add_line(new[j], above, below, group=len(text.normalized) + position)
        reworded.append((None if i is None else old[i], line))
        above = line or above
    return RichText.from_blocks(normalize_blocks(_join(_renumber(reworded))))


def _edit_line(line: _Line, text: str) -> _Line | None:
    """Return the line with the new text, or None if that is another kind of line."""
    if fold_line(text) == fold_line(line.text):
        return line
    if text.startswith(ITEM) != line.text.startswith(ITEM) or ("\t" in text) != ("\t" in line.text):
        return None
    return replace(line, letters=tuple(_edit_letters(line.letters, text.removeprefix(ITEM * line.is_item))))


def _edit_letters(letters: Sequence[Letter], text: str) -> Iterator[Letter]:
    old = [letters[slice(*token.span())] for token in _TOKEN.finditer("".join(letter for letter, _ in letters))]
    new = _TOKEN.findall(text)
    if len(old) + len(new) > _MAX_TOKENS:
        yield from ((letter, PLAIN) for letter in text)
        return
    old_keys = [_fold_token("".join(letter for letter, _ in token)) for token in old]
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
    if text.startswith(ITEM):
        shape = next((line.shape for line in neighbours if line.kind == "punkt"), {})
        return _Line(_to_plain_letters(text.removeprefix(ITEM)), "punkt", shape, group)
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
    for old, new in pairs:
        if old and old.is_item and "nummer" in old.shape:
            level, number = old.shape.get("niva", 0), old.shape["nummer"]
            if level not in next_new or number != last_old.get(level, number - 1) + 1:
                next_new[level] = number
            last_old[level] = number
        if new and new.is_item and "nummer" in new.shape:
            level = new.shape.get("niva", 0)
            next_new.setdefault(level, new.shape["nummer"])
            yield replace(new, shape=new.shape | {"nummer": next_new[level]})
            next_new[level] += 1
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
                *line.letters,
                *[("\t", PLAIN)] * (max(widths) - width),
            ]
        yield build_block(first.kind, letters[1:]) | first.shape
