"""Word-by-word comparison of two texts. Pure."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from difflib import SequenceMatcher

# "280 000" is one word. A comma after a word is not part of it.
_TOKEN = re.compile(r"\d{1,3}(?:[ \u00a0\u202f]\d{3}(?!\d))+\S*|\S*[^\s,]|,+|\s+")
_MAX_TOKENS = 4_000  # longer texts take too long to compare, and are marked as changed in full


@dataclass(frozen=True, slots=True)
class TextPiece:
    text: str
    changed: bool = False


def diff_words(before: str, after: str) -> tuple[tuple[TextPiece, ...], tuple[TextPiece, ...]]:
    """Split both texts into pieces, marking what was removed from one and added to the other."""
    old, new = _TOKEN.findall(before), _TOKEN.findall(after)
    if len(old) + len(new) > _MAX_TOKENS or not old or not new:
        return _all_changed(before), _all_changed(after)
    opcodes = SequenceMatcher(None, old, new, autojunk=False).get_opcodes()
    before_pieces = _join_runs((tag != "equal", old[i:j]) for tag, i, j, _, _ in opcodes)
    after_pieces = _join_runs((tag != "equal", new[i:j]) for tag, _, _, i, j in opcodes)
    return before_pieces, after_pieces


def _all_changed(text: str) -> tuple[TextPiece, ...]:
    return (TextPiece(text, changed=True),) if text else ()


def _join_runs(runs: Iterable[tuple[bool, Sequence[str]]]) -> tuple[TextPiece, ...]:
    return tuple(TextPiece("".join(tokens), changed) for changed, tokens in runs if tokens)
