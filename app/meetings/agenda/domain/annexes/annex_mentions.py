"""Where an item's text names an annex by number, and how to put another number there. Pure."""

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache
from itertools import cycle, islice
from typing import NamedTuple
from zlib import crc32

from app.kernel.text.rich.rich_text import RichText

_SPACE = r"[^\S\t\n]"  # within a line or a cell
_NUMBER = r"[1-9]\d{0,2}(?!\d)"
_RANGE = rf"{_NUMBER}(?:{_SPACE}*[-–]{_SPACE}*{_NUMBER})?"
_MORE = rf"(?:,{_SPACE}*{_RANGE})"
_LAST = rf"{_SPACE}+(?:och|samt|eller|&){_SPACE}+{_RANGE}"
_CITATION = re.compile(
    rf"\b(?:bilagan?|(?P<plural>bilagor(?:na)?)|bil\.){_SPACE}*(?:(?:nr\.?|nummer){_SPACE}*)?"
    rf"(?P<first>{_RANGE})(?P<more>{_MORE}*{_LAST}|{_MORE}+(?={_SPACE}*(?:[.)\t\n]|$)))?",
    re.IGNORECASE,
)
# As in ”avtalets bilaga 1”, ”§ 12, bilaga 1” and ”SOU 2020:24, bilaga 1”
_OWNER_BEFORE = re.compile(rf"(?:\ws|§{_SPACE}*\d+,?|\d:\d+,?){_SPACE}+$")
# As in ”bilaga 1 till avtalet”, ”bilaga 1b” and ”bilaga 1.2”
_OWNER_AFTER = re.compile(rf",?{_SPACE}+(?:till|i|av|från|ur|under|hos|[a-h])\b|\w|[.,:/–-]\w", re.IGNORECASE)
_WORD_AFTER = re.compile(rf"{_SPACE}+[\w%]")
_SENTENCE_END = re.compile(r"[.!?](?:\s|$)")
_DIGITS = re.compile(r"\d+")
_LETTERS = re.compile(r"[^\W\d_]+")
_NEARBY = 80  # characters on each side in which the neighbouring words are looked for
_WORDS_AROUND = 4


class Wording(NamedTuple):
    """An item's texts. Klubba never writes in the ``fixed`` ones: the heading, and a ruling's att-satser."""

    background: str
    clauses: tuple[str, ...] = ()
    fixed: tuple[str, ...] = ()


class Mention(NamedTuple):
    """One annex number in a text; "bilaga 1 och 2" has two."""

    number: int
    is_plain: bool  # nothing beside it suggests another document's annex
    context: int  # a checksum of the neighbouring words, by which it is known again after an edit
    quote: str
    is_fixed: bool = False


def may_mention(*texts: str) -> bool:
    """Tell cheaply whether the texts can name an annex. Most do not."""
    return "bil" in " ".join(texts).lower().replace("rehabil", "")  # rehabilitering is in most of them


def find_mentions(wording: Wording) -> list[Mention]:
    """Return the mentions in the order of the background, the att-satser and the fixed texts."""
    texts = (_get_words(wording.background), *wording.clauses)
    fixed = (mention for text in wording.fixed for _, mention in _scan(text))
    return [
        *(mention for text in texts for _, mention in _scan(text)),
        *(mention._replace(is_plain=False, is_fixed=True) for mention in fixed),
    ]


def write_numbers(wording: Wording, numbers: Sequence[int]) -> Wording:
    """Return the wording with these numbers in the places of its mentions. The look is kept."""
    remaining = iter(numbers)

    def rewrite(text: str, words: str) -> str:
        old_numbers = [mention.number for _, mention in _scan(words)]
        new_numbers = list(islice(remaining, len(old_numbers)))
        return text if new_numbers == old_numbers else _replace_numbers(text, new_numbers)

    background = RichText.from_text(wording.background)
    rewritten = rewrite(background, _get_words(background))
    return wording._replace(
        background=wording.background if rewritten is background else rewritten,
        clauses=tuple(rewrite(clause, clause) for clause in wording.clauses),
    )


def _get_words(background: str) -> str:
    """Return the words to search. Most backgrounds name no annex, and need not be parsed."""
    return RichText.from_text(background).words if may_mention(background) else ""


def _replace_numbers(text: str, numbers: Sequence[int]) -> str:
    upcoming = cycle(numbers)  # a RichText is gone through twice: its blocks, and its words

    @lru_cache(maxsize=1)
    def find_starts(words: str) -> set[int]:
        return {start for start, _ in _scan(words)}

    def replace(match: re.Match[str]) -> str:
        return str(next(upcoming)) if match.start() in find_starts(match.string) else match[0]

    return text.substitute(_DIGITS, replace) if isinstance(text, RichText) else _DIGITS.sub(replace, text)


def _scan(text: str) -> Iterator[tuple[int, Mention]]:
    """Yield each mention with the offset of its number."""
    for citation in _CITATION.finditer(text):
        before = re.split(r"[\t\n]", text[max(0, citation.start() - _NEARBY) : citation.start()])[-1]
        after = re.split(r"[\t\n]", text[citation.end() : citation.end() + _NEARBY])[0]
        has_several = citation["more"] or not citation["first"].isdigit()
        may_count_things = has_several and not citation["plural"] and _WORD_AFTER.match(after)  # "1 och 2 ledamöter"
        is_plain = not (_OWNER_BEFORE.search(before) or _OWNER_AFTER.match(after) or may_count_things)
        before, after = _SENTENCE_END.split(before)[-1], _SENTENCE_END.split(after)[0]
        neighbours = [*_LETTERS.findall(before)[-_WORDS_AROUND:], "", *_LETTERS.findall(after)[:_WORDS_AROUND]]
        context = crc32(" ".join(neighbours).encode())
        lead = " ".join(before.split(" ")[-_WORDS_AROUND - 1 :])
        tail = " ".join(after.split(" ")[: _WORDS_AROUND + 1])
        quote = f"{lead}{citation[0]}{tail}".strip()
        for number in _DIGITS.finditer(text, *citation.span()):
            yield number.start(), Mention(int(number[0]), is_plain, context, quote)
