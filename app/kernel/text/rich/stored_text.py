"""Running text among other values in a JSON object, and texts put together or counted (ADR 56). Pure.

The words of a text stay under its name, where earlier releases and every plain reader find them.
Its blocks are beside them under ``<name>_blocks``. Without them the words are older text.
"""

import re
from collections.abc import Iterable, Mapping
from typing import Any
from urllib.parse import unquote

from app.kernel.text.rich.editor_tree import find_line_breaks, get_kind
from app.kernel.text.rich.notation import Block, Notation, parse_notation
from app.kernel.text.rich.rich_text import RichText, format_words, has_own_blocks, has_words

BLOCKS_SUFFIX = "_blocks"


def is_plain(blocks: Iterable[Block]) -> bool:
    """Return whether the blocks are paragraphs without any formatting."""
    return all(block.keys() == {"stycke"} for block in blocks)


def needs_blocks(text: RichText) -> bool:
    """Return whether a page or a document would show the words alone in another way than the text."""
    blocks = text.normalized
    return not is_plain(blocks) or any(parse_notation(text, notation) != blocks for notation in Notation)


def pack_texts(values: Mapping[str, Any]) -> dict[str, Any]:
    """Return the values as they are stored: each text as its words and, if it needs them, its blocks."""
    packed = {}
    for name, value in values.items():
        packed[name] = str(value) if isinstance(value, RichText) else value
        if has_own_blocks(value) and needs_blocks(value):
            packed[name + BLOCKS_SUFFIX] = {"blocks": value.normalized}
    return packed


def unpack_texts(stored: Mapping[str, Any]) -> dict[str, Any]:
    """Return stored values with a ``RichText`` for each text that has blocks."""
    return {name: read_value(stored, name) for name in stored if not name.endswith(BLOCKS_SUFFIX)}


def read_value(stored: Mapping[str, Any], name: str) -> Any:
    """Return one stored value, or None. The words decide: blocks that say something else are ignored."""
    value, look = stored.get(name), stored.get(name + BLOCKS_SUFFIX)
    if look and isinstance(value, str) and has_words(look["blocks"], value):
        return RichText(value, look["blocks"])
    return value


def join_texts(texts: Iterable[str | None], notation: Notation, gap: str = "\n\n") -> str:
    """Put texts after each other. Those without blocks are read in ``notation``, as the result is."""
    filled = [text for text in texts if text]
    if not any(map(has_own_blocks, filled)):
        return gap.join(filled)
    parts = [text if has_own_blocks(text) else RichText(text, notation=notation) for text in filled]
    blocks = [block for part in parts for block in part.blocks]
    return RichText.from_blocks(blocks, gap.join(part.words for part in parts))


def count_characters(text: str) -> int:
    """Count what the writer sees: no bullets, list numbers or blank lines, and one for each break."""
    if not isinstance(text, RichText):
        return len(text)
    lines = [(block[get_kind(block)], block.get("utseende", ())) for block in text.blocks]
    hidden = sum(end - start - 1 for line in lines for start, end in find_line_breaks(*line).items())
    return len("\n".join(words for words, _ in lines)) - hidden


def spell_out_links(text: str) -> str:
    """Return the words with each link's address after it, for a place that has no links."""
    if not has_own_blocks(text) or not any(map(_list_links, text.blocks)):
        return str(text)
    return format_words(map(_spell_out_links, text.blocks))


def remove_links(pattern: re.Pattern[str], text: str) -> str:
    """Return the text without the links whose words or address the pattern matches. Their words stay."""
    if not has_own_blocks(text):
        return text
    return RichText(text, [_remove_links(pattern, block) for block in text.blocks])


def _remove_links(pattern: re.Pattern[str], block: Block) -> Block:
    spans = [match.span() for match in pattern.finditer(block[get_kind(block)])]
    removed = [
        link
        for link in _list_links(block)
        if pattern.search(unquote(link["lank"]))
        or any(link["fran"] < end and start < link["till"] for start, end in spans)
    ]
    return block | {"utseende": [fmt for fmt in block["utseende"] if fmt not in removed]} if removed else block


def _list_links(block: Block) -> list[Block]:
    return [fmt for fmt in block.get("utseende", ()) if "lank" in fmt]


def _spell_out_links(block: Block) -> Block:
    kind = get_kind(block)
    words = block[kind]
    for link in sorted(_list_links(block), key=lambda fmt: -fmt["till"]):
        address = link["lank"].removeprefix("mailto:").removeprefix("tel:")
        if words[link["fran"] : link["till"]] != address:
            words = f"{words[: link['till']]} ({address}){words[link['till'] :]}"
    return block | {kind: words}
