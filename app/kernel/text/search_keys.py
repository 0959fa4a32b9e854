"""Tokenize Swedish text into search keys: words, amounts, dates, §§ and case numbers. Pure.

A word is indexed as written, as its dictionary lemma, and as a stem, because the dictionary lacks
many compounds and takes "beslutet" for an adjective. Compounds are not divided: a search looks
for its words inside the indexed ones (``find_inside``).
Accents are dropped from all keys, but å, ä and ö are letters of their own.
"""

import re
import unicodedata
from collections.abc import Iterable, Iterator, Mapping
from functools import cache, lru_cache
from typing import NamedTuple

from simplemma.strategies import DefaultStrategy
from simplemma.strategies.dictionaries import StreamDictionaryFactory

from app.kernel.text.cleaning import SEARCH_FOLDING
from app.kernel.text.parsing import MONTHS
from app.kernel.text.search_terms import (
    AMOUNT_WITH_UNIT_PATTERN,
    DATE_PATTERN,
    MONTH_PATTERN,
    spellings,
    try_parse_date,
)

_TOKEN = re.compile(
    rf"(?P<day>(?<!\d)(?:{DATE_PATTERN})(?!\d))"
    rf"|(?P<yearly>(?<!\d)\d{{1,2}} (?:{MONTH_PATTERN})\b(?! \d{{4}}))"
    rf"|(?P<month>(?<!\d )\b(?:{MONTH_PATTERN}) \d{{4}}\b)"
    rf"|(?P<sum>(?<![\d.,/-])(?:{AMOUNT_WITH_UNIT_PATTERN}|\d{{1,3}}(?:[ .]\d{{3}})+(?!\.?\d)))"
    r"|(?P<case>(?<!\d)(?<!\d-)(?:19|20)\d\d[-:/](?!20\d\d)\d+)"  # but not a range of years
    r"|(?P<paragraph>§ ?\d+)"
    r"|(?P<decimal>(?<!\d,)\d{1,3},\d\d?(?!,?\d))"
    r"|(?P<number>\d+)"
    r"|(?P<word>[^\W\d_]+)",
    re.IGNORECASE,
)
_ENDING = re.compile(r"(?:[aeo]r(?:na)?|na|en|et|ade|ad|at|a|e)$")
_GENITIVE = re.compile(r"(?<=[^s])s$")
_LETTERS = re.compile(r"[^\W\d_]+")
_MIN_STEM_LENGTH = 4
MIN_PART_LENGTH = 3
_DISTINCTIVE_LENGTH = 6  # so many letters are seldom in another word by chance
# After these a short word means something else: "beslut" is no kind of "slut".
_PREFIXES = re.compile("an|av|be|bi|de|en|er|för|ge|in|med|mot|om|på|re|sam|upp|ur|ut|van|vid|åt")
MAX_TOKEN_LENGTH = 60  # characters; anything longer is not a word
# Letters that Unicode does not decompose, as they are typed on a Swedish keyboard.
_RESPELLINGS = (
    str.maketrans({"ø": "o", "æ": "ae", "ł": "l", "đ": "d", "ß": "ss"}),
    str.maketrans({"ø": "ö", "æ": "ä"}),
)
_SYNONYMS = {  # different lemmas that mean the same to a user who searches
    "ansökning": "ansökan",
    "avslag": "avslå",
    "bordläggning": "bordlägga",
    "återremissa": "återremittera",
    "överklagan": "överklaga",
}
CONJUNCTIONS = ("och", "eller", "samt")  # "hälso- och sjukvård" has no divided word
_STOP_WORDS = re.compile(
    "att|av|de[nmt]?|denna|dessa|detta|där|då|efter|eller|en|ett|från|för|ha[rd]?e?|i|inom|inte|kan|"
    "man|med|mellan|men|mot|när|och|om|på|samt|sig|sina?|ska|skall|som|till|under|upp|ut|var|vara|"
    "vid|är"
)


class WordToken(NamedTuple):
    """A token, its position in the text and its search keys. The first key is the token itself."""

    start: int
    end: int
    keys: tuple[str, ...]
    parts: tuple[str, ...] = ()  # weaker keys, such as a date's year, or "etjänst" for "e-tjänst"
    begins: bool = False  # whether it may also match a part of a longer word
    phrase: str = ""  # in a search: the quotation that it stands in


def tokenize(text: str) -> Iterator[WordToken]:
    """Yield the tokens of a text in order, without stop words."""
    # The translation is one to one, so the spans are valid in the original text.
    text = text.translate(SEARCH_FOLDING)
    previous, previous_end = "", 0
    for match in _TOKEN.finditer(text):
        kind, token = str(match.lastgroup), match[0].lower()
        if kind == "word":
            if len(token) > 1 and not _STOP_WORDS.fullmatch(token) and len(token) <= MAX_TOKEN_LENGTH:
                is_joined = previous and text[previous_end : match.start()] in {"-", "-\n"}
                joined = _word_forms((previous + token)[:MAX_TOKEN_LENGTH]) if is_joined else ()
                yield WordToken(*match.span(), _word_forms(token), joined, begins=True)
            previous, previous_end = token, match.end()
        else:
            keys = _numeric_keys(kind, token)
            months = _LETTERS.findall(token) if kind in {"day", "month", "yearly"} else ()
            yield WordToken(*match.span(), keys[:1], (*keys[1:], *months))


def _numeric_keys(kind: str, token: str) -> tuple[str, ...]:
    """The search keys of a numeric token, the most exact one first."""
    match kind:
        case "day":
            return _day_keys(token)
        case "month" | "yearly":
            return _month_keys(token)
        case "sum":
            digits = re.sub(r"\D", "", token)
            kronor = next(filter(str.isdecimal, spellings(token)), digits)
            # "1150 tkr" is also found by the number as it is written.
            return (kronor,) if digits == kronor or "," in token else (kronor, digits)
        case "case":
            year, serial = token[:4], token[5:]
            return f"{year}/{int(serial)}", year, str(int(serial))
        case "paragraph":
            number = str(int(token.lstrip("§ ")))
            return f"§{number}", number
    return _number_keys(token)


def _number_keys(token: str) -> tuple[str, ...]:
    if "," in token:  # "9,90", which may also be two numbers of a list
        return token, *(str(int(number)) for number in token.split(","))
    return (str(int(token)) if len(token) <= MAX_TOKEN_LENGTH else token[:MAX_TOKEN_LENGTH],)


def _day_keys(token: str) -> tuple[str, ...]:
    if day := try_parse_date(token):
        return day.isoformat(), f"{day:%Y-%m}", str(day.year), f"{day:%m-%d}"
    return (token,)  # written like a date, but there is no such day


def _month_keys(token: str) -> tuple[str, ...]:
    """The search keys of "december 2026", or of "18 december" without a year."""
    first, last = token.split(" ")
    if first.isdecimal():
        return (f"{MONTHS.index(last[:3]) + 1:02d}-{int(first):02d}",)
    return f"{last}-{MONTHS.index(first[:3]) + 1:02d}", last


@lru_cache(maxsize=1 << 16)
def _word_forms(word: str) -> tuple[str, ...]:
    """The word, its lemma, stem and respellings, without accents or duplicates."""
    plain = _drop_accents(word)
    forms = plain, _find_lemma(word), _strip_ending(plain)
    return tuple(dict.fromkeys((*forms, *map(plain.translate, _RESPELLINGS))))


def _find_lemma(word: str) -> str:
    lemma = (_dictionary().get_lemma(word, "sv") or word).lower()
    return _drop_accents(_SYNONYMS.get(lemma, lemma))


def _drop_accents(word: str) -> str:
    return "".join(letter if letter in "åäö" else unicodedata.normalize("NFD", letter)[0] for letter in word)


def stem(word: str) -> str:
    """The prefix that a word's inflections share. Short or non-alphabetic words are unchanged."""
    return _strip_ending(word.lower()) if word.isalpha() and len(word) > _MIN_STEM_LENGTH + 2 else word


def _strip_ending(word: str) -> str:
    """Strip the inflectional ending, unless too little would be left to be distinctive."""
    bare = _GENITIVE.sub("", word)
    root = _ENDING.sub("", bare)
    return root if len(root) >= _MIN_STEM_LENGTH else bare


def list_inner_forms(word: WordToken) -> tuple[str, ...]:
    """The forms of a search word to look for inside other words."""
    return _inner_forms(word.keys[0]) if word.begins else ()


@lru_cache(maxsize=256)
def _inner_forms(typed: str) -> tuple[str, ...]:
    lemma, root = _find_lemma(typed), _strip_ending(typed)
    forms = {typed, lemma, *(synonym for synonym, meaning in _SYNONYMS.items() if meaning == lemma)}
    if len(root) > _MIN_STEM_LENGTH:  # a shorter one is found everywhere
        forms.add(root)
    return tuple(sorted(form for form in forms if len(form) >= MIN_PART_LENGTH and form.isalpha()))


def find_inside(key: str, forms: Iterable[str]) -> int | None:
    """Return where the first of the forms ends in an indexed word, or None if none is a part of it."""
    ends = (
        match.end()
        for form in forms
        if form in key
        for match in re.finditer(re.escape(form), key)
        if _is_part(key[: match.start()], form, key[match.end() :])
    )
    return min(ends, default=None)


def _is_part(before: str, form: str, after: str) -> bool:
    if len(form) >= _DISTINCTIVE_LENGTH:
        return True
    if len(before) == 1 or _PREFIXES.fullmatch(before):
        return False
    if len(form) > MIN_PART_LENGTH:
        return True
    # "mål" in "effektmål", but not "Per" in "grupper".
    return bool(before) and not after and any(map(_is_word, (before, before.removesuffix("s"))))


def _is_word(text: str) -> bool:
    return _dictionary().is_dictionary_member(text, "sv")


def find_matches(text: str, words: Iterable[WordToken]) -> list[tuple[int, int]]:
    """Return the spans of the tokens in a text that any of the search words finds."""
    keys, prefixes, forms = set[str](), list[str](), list[str]()
    for word in words:
        keys.update(word.keys)
        forms += list_inner_forms(word)
        if word.begins and len(word.keys[0]) >= MIN_PART_LENGTH:
            prefixes.append(word.keys[0])
    may_match = re.compile("|".join(map(re.escape, sorted({*keys, *forms})))).search  # rules out most tokens quickly
    return [
        (token.start, token.end)
        for token in tokenize(text)
        if any(
            key in keys or key.startswith(tuple(prefixes)) or find_inside(key, forms)
            for key in filter(may_match, token.keys + token.parts)
        )
    ]


class _SwedishDictionary:
    """Gives simplemma its dictionary in the form that takes least memory, read at first use."""

    words: Mapping[str, str] | None = None

    def get_dictionary(self, lang: str) -> Mapping[str, str]:
        if self.words is None:
            self.words = StreamDictionaryFactory().get_dictionary(lang)
        return self.words


_SWEDISH = _SwedishDictionary()


@cache
def _dictionary() -> DefaultStrategy:
    return DefaultStrategy(greedy=True, dictionary_factory=_SWEDISH)


def load_dictionary(saved: Mapping[str, str] | None = None) -> Mapping[str, str]:
    """Load and return the dictionary, so that no request has to wait for it.

    That takes half a second, unless ``saved`` is what an earlier process got from here.
    """
    if saved is not None:
        _SWEDISH.words = saved
    return _SWEDISH.get_dictionary("sv")
