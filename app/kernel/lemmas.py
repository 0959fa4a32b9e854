"""What a text is found by: its words in every inflection, sums, days, §§ and case numbers. Pure.

A word is kept as it stands, as the dictionary has it, and without its ending: dictionaries lack
many compounds, and take "beslutet" for an adjective. Of a compound the last part is kept too.
"""

import re
from collections.abc import Iterator
from functools import cache, lru_cache
from typing import NamedTuple

from simplemma.strategies import DefaultStrategy

from app.kernel.reading import MONTHS
from app.kernel.searching import DAY, MONTH, ROUNDED, day_in, spellings
from app.kernel.texts import SEARCHABLE

_TOKEN = re.compile(
    rf"(?P<day>(?<!\d)(?:{DAY})(?!\d))"
    rf"|(?P<yearly>(?<!\d)\d{{1,2}} (?:{MONTH})[a-z]*\b(?! \d{{4}}))"
    rf"|(?P<month>(?<!\d )\b(?:{MONTH})[a-z]* \d{{4}}\b)"
    rf"|(?P<sum>(?<![\d.,/-])(?:{ROUNDED}|\d{{1,3}}(?:[ .]\d{{3}})+(?![\d.])))"
    r"|(?P<case>(?<!\d)(?<!\d-)(?:19|20)\d\d[-:/](?!20\d\d)\d+)"  # not from a year to another
    r"|(?P<paragraph>§ ?\d+)"
    r"|(?P<number>\d+)"
    r"|(?P<word>[^\W\d_]+)",
    re.IGNORECASE,
)
_ENDING = re.compile(r"(?:[aeo]r(?:na)?|na|en|et|ade|ad|at|a|e)$")
_GENITIVE = re.compile(r"(?<=[^s])s$")
_SHORTEST_ROOT, _SHORTEST_PART = 4, 4
_LONGEST = 60  # letters; what is longer is no word
_ALSO = {  # two words to the dictionary, one thing to whoever searches
    "ansökning": "ansökan",
    "avslag": "avslå",
    "bordläggning": "bordlägga",
    "återremissa": "återremittera",
    "överklagan": "överklaga",
}
_EMPTY = re.compile(  # what stands everywhere and tells nothing
    "att|av|de[nmt]?|denna|dessa|detta|där|då|efter|eller|en|ett|från|för|ha[rd]?e?|i|inom|inte|kan|"
    "man|med|mellan|men|mot|när|och|om|på|samt|sig|sina?|ska|skall|som|till|under|upp|ut|var|vara|"
    "vid|är"
)


class WordToken(NamedTuple):
    """One word of a text, where it stands, and what it is found by; the first is the word."""

    start: int
    end: int
    keys: tuple[str, ...]
    parts: tuple[str, ...] = ()  # what it is also found by, less exactly
    begins: bool = False  # whether the beginning of other words may be meant


def tokens(text: str) -> Iterator[WordToken]:
    """Yield the words of a text in their order; what stands everywhere is left out."""
    # A sign for a sign, so that the places are those of the text itself.
    for found in _TOKEN.finditer(text.translate(SEARCHABLE)):
        kind, written = str(found.lastgroup), found[0].lower()
        if kind == "word":
            if len(written) > 1 and not _EMPTY.fullmatch(written) and len(written) <= _LONGEST:
                yield WordToken(*found.span(), _forms(written), _last_part(written), begins=True)
        else:
            keys = _figures(kind, written)
            yield WordToken(*found.span(), keys[:1], keys[1:])


def _figures(kind: str, written: str) -> tuple[str, ...]:
    """Return what a number is found by, the whole of it first."""
    match kind:
        case "day" if day := day_in(written):
            return day.isoformat(), f"{day:%Y-%m}", str(day.year), f"{day:%m-%d}"
        case "month" | "yearly":
            return _of_a_month(written)
        case "sum":
            return (next(filter(str.isdecimal, spellings(written)), re.sub(r"\D", "", written)),)
        case "case":
            year, serial = written[:4], written[5:]
            return f"{year}/{int(serial)}", year, str(int(serial))
        case "paragraph":
            number = str(int(written.lstrip("§ ")))
            return f"§{number}", number
    return (str(int(written)) if len(written) <= _LONGEST else written[:_LONGEST],)


def _of_a_month(written: str) -> tuple[str, ...]:
    """Return what "december 2026" is found by, or "18 december" of whatever year."""
    first, last = written.split(" ")
    if first.isdecimal():
        return (f"{MONTHS.index(last[:3]) + 1:02d}-{int(first):02d}",)
    return f"{last}-{MONTHS.index(first[:3]) + 1:02d}", last


@lru_cache(maxsize=1 << 16)
def _forms(word: str) -> tuple[str, ...]:
    """Return a word, what the dictionary calls it, and both without their endings."""
    lemma = (_dictionary().get_lemma(word, "sv") or word).lower()
    return tuple(dict.fromkeys((word, _ALSO.get(lemma, lemma), _root(word))))


def stem(word: str) -> str:
    """Return what the inflections of a word begin with; what is no plain word stays."""
    return _root(word.lower()) if word.isalpha() and len(word) > _SHORTEST_ROOT + 2 else word


def _root(word: str) -> str:
    """Return a word without its ending, as long as enough is left to tell it from others."""
    bare = _GENITIVE.sub("", word)
    root = _ENDING.sub("", bare)
    return root if len(root) >= _SHORTEST_ROOT else bare


@lru_cache(maxsize=1 << 16)
def _last_part(word: str) -> tuple[str, ...]:
    """Return the forms of the last part of a compound: of "ungdomsinsatser" those of "insats"."""
    known = _dictionary().is_dictionary_member
    for start in range(_SHORTEST_PART, len(word) - _SHORTEST_PART + 1):
        first, last = word[:start], word[start:]
        if known(last, "sv") and (known(first, "sv") or known(first.removesuffix("s"), "sv")):
            return _forms(last)
    return ()


@cache
def _dictionary() -> DefaultStrategy:
    return DefaultStrategy(greedy=True, low_memory=True)


def prepare() -> None:
    """Read the dictionary, which takes a second or two, before anybody waits for it."""
    _forms("insatserna")
