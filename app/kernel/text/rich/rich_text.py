"""Running text as one value: its plain words, and the blocks that print (ADR 56). Pure."""

import re
from collections import defaultdict, deque
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import groupby
from string import ascii_lowercase
from typing import Any, Self, TypeGuard

from app.kernel.text.rich.editor_tree import get_kind, normalize_blocks
from app.kernel.text.rich.notation import Block, Notation, parse_literal_table, parse_notation, separate_lists

Replacement = Callable[[re.Match[str]], str]

# A spreadsheet quotes a cell that has several lines.
_QUOTED_CELL = re.compile(r'(?<![^\t\n])"((?:[^"\t]|"")*)"(?![^\t\n])')


class RichText(str):  # noqa: SLOT000 -- it caches its blocks
    """A string of plain words, for search, checks and history, that also knows its look.

    Without ``blocks`` it is older text, whose look is read from its signs in ``notation``.
    Its own methods keep the look; other string operations give the words alone.
    """

    own_blocks: list[Block] | None
    notation: Notation

    def __new__(
        cls, words: str = "", blocks: Iterable[Block] | None = None, notation: Notation = Notation.NONE
    ) -> Self:
        text = super().__new__(cls, words)
        text.own_blocks, text.notation = None if blocks is None else list(blocks), notation
        return text

    @classmethod
    def from_blocks(cls, blocks: Sequence[Block], words: str = "") -> Self:
        """Make the text of blocks. ``words`` are kept, with their blank lines, if they fit."""
        words = words.strip(" \n")
        return cls(words if words and has_words(blocks, words) else format_words(blocks), blocks)

    @classmethod
    def from_text(cls, text: str, notation: Notation = Notation.MARKED) -> RichText:
        """Return a ``RichText`` as it is, and read any other string in the notation."""
        return text if isinstance(text, RichText) else cls(text, notation=notation)

    @cached_property
    def blocks(self) -> list[Block]:
        return parse_notation(self, self.notation) if self.own_blocks is None else self.own_blocks

    @cached_property
    def normalized(self) -> list[Block]:
        """The blocks in a form that is the same for texts that print alike."""
        return normalize_blocks(self.blocks)

    @property
    def words(self) -> str:
        """The text without the signs of a notation."""
        return str(self) if has_words(self.blocks, self) else format_words(self.blocks)

    def __eq__(self, other: object) -> bool:
        """Compare the words, and also the formatting if both are ``RichText``."""
        has_same_words = str(self) == (str(other) if isinstance(other, str) else other)
        if not has_same_words or not isinstance(other, RichText):
            return has_same_words
        is_read_alike = (self.own_blocks, self.notation) == (other.own_blocks, other.notation)
        return is_read_alike or self.normalized == other.normalized

    def __ne__(self, other: object) -> bool:
        return not self == other

    __hash__ = str.__hash__

    def strip(self, chars: str | None = None, /) -> str:
        """Strip ``chars`` if given; otherwise change only text that is all whitespace.

        A tab at either end is an empty cell.
        """
        stripped = super().strip(chars)
        return self if stripped and chars is None else stripped

    def append(self, *blocks: Block) -> RichText:
        """Return the text with more blocks after it."""
        if not blocks:
            return self
        gap = "\n" if "punkt" in blocks[0] else "\n\n"
        words = gap.join(filter(None, (self.words, format_words(blocks))))
        return RichText(words, [*self.blocks, *blocks])

    def replace(self, old: str, new: str) -> RichText:  # type: ignore[override]  # no count
        """Replace words within each block. The new ones take the look of the old."""
        if not old or old not in self.words:
            return self
        return self.substitute(re.compile(re.escape(old)), lambda _: new)

    def substitute(self, pattern: re.Pattern[str], replace: Replacement) -> RichText:
        """Replace what the pattern matches, never across a block or a cell."""
        blocks = [_substitute_in_block(block, pattern, replace) for block in self.blocks]
        return self.from_blocks(normalize_blocks(blocks), pattern.sub(replace, self.words))

    def retype(self, words: str) -> RichText:
        """Return a text with these edited words, keeping the look of unchanged blocks.

        Any other line is literal text, and tabs make a table.
        """
        if has_words(self.blocks, words):
            return RichText(words, self.blocks)
        blocks = list(_match_blocks(unquote_cells(words).split("\n"), self.blocks))
        return self.from_blocks(blocks, words)


def has_own_blocks(text: str) -> TypeGuard[RichText]:
    """Return whether a text has explicit blocks, rather than formatting read from notation."""
    return isinstance(text, RichText) and text.own_blocks is not None


def substitute(pattern: re.Pattern[str], replace: Replacement, text: str) -> str:
    """Apply ``pattern.sub`` to any text, keeping the blocks of one that has its own."""
    return text.substitute(pattern, replace) if has_own_blocks(text) else pattern.sub(replace, text)


def format_label(block: Mapping[str, Any]) -> str:
    """Return a list item's label, such as "• ", "2. " or "b) "."""
    if "bokstav" in block:
        rounds, index = divmod(block["nummer"] - 1, len(ascii_lowercase))
        return f"{ascii_lowercase[index] * (rounds + 1)}) "  # Word continues with aa, bb
    if "nummer" in block:
        return f"{block['nummer']}. "
    return "• " if "punkt" in block else ""


def format_words(blocks: Iterable[Block]) -> str:
    """Return a line for each block and table row. ``static/js/editor/plain-text.js`` does the same."""
    lines, follows_table = [], False
    for block in blocks:
        if follows_table and "tabell" in block:
            lines.append("")
        lines.append(format_label(block) + block[get_kind(block)])
        follows_table = "tabell" in block
    return "\n".join(lines)


def has_words(blocks: Iterable[Block], words: str) -> bool:
    """Return whether the blocks have exactly this text, ignoring spaces and blank lines."""
    return _fold_lines(format_words(blocks)) == _fold_lines(words)


def _fold_lines(text: str) -> tuple[str, ...]:
    return tuple(
        "\t".join(" ".join(cell.split()) for cell in line.split("\t")) for line in text.split("\n") if line.strip()
    )


def unquote_cells(text: str) -> str:
    """Put each cell that a spreadsheet has quoted for its line breaks on one line."""

    def unquote(match: re.Match[str]) -> str:
        is_cell = "\t" in (text[match.start() - 1 : match.start()], text[match.end() :][:1])
        if not is_cell or "\n" not in match[1]:
            return match[0]
        return " ".join(match[1].replace('""', '"').split())

    return _QUOTED_CELL.sub(unquote, text)


def _match_blocks(lines: Iterable[str], blocks: Iterable[Block]) -> Iterator[Block]:
    """Yield blocks for the lines, reusing each old block whose text is unchanged."""
    unused: defaultdict[tuple[str, ...], deque[Block]] = defaultdict(deque)
    heads = {}  # whether a table that begins with the line has a head row
    for block in blocks:
        folded = _fold_lines(format_words([block]))
        unused[folded].append(block)
        if "tabell" in block:
            heads[folded[:1]] = block["tabell"]
    for run in _group_lines(lines, set(unused)):
        has_tabs = "\t" in run[0]
        folded = _fold_lines("\n".join(run))
        is_prose = all(unused[line,] for line in folded)  # paragraphs may have tabs in them
        if has_tabs and not is_prose and unused[folded]:
            yield unused[folded].popleft()
        elif has_tabs and not is_prose and (table := parse_literal_table(run)):
            yield table | {"tabell": heads.get(folded[:1], table["tabell"])}
        else:
            for line in filter(str.strip, run):
                same = unused[_fold_lines(line)]
                yield same.popleft() if same else {"stycke": line.strip()}


def _group_lines(lines: Iterable[str], known: Container[tuple[str, ...]]) -> Iterator[list[str]]:
    """Yield the runs of lines with tabs and without. A table that is ``known`` stays whole."""
    for has_tabs, group in groupby(lines, lambda line: "\t" in line):
        run = list(group)
        yield from separate_lists(run) if has_tabs and _fold_lines("\n".join(run)) not in known else [run]


def _substitute_in_block(block: Block, pattern: re.Pattern[str], replace: Replacement) -> Block:
    kind = get_kind(block)
    text = block[kind]
    spans = [
        (*match.span(), replace(match))
        for cell in re.finditer(r"[^\t\n]+", text)
        for match in pattern.finditer(text, *cell.span())
    ]

    def move(edge: int) -> int:
        return edge + sum(len(new) - (min(end, edge) - start) for start, end, new in spans if start < edge)

    for start, end, new in reversed(spans):
        text = text[:start] + new + text[end:]
    formats = [fmt | {"fran": move(fmt["fran"]), "till": move(fmt["till"])} for fmt in block.get("utseende", ())]
    return block | {kind: text, **({"utseende": formats} if formats else {})}
