"""Suggestions of whether a status, a heading or a column is about granted money. Pure.

The words only preselect an answer. What they do not cover is asked about.
"""

import re
from collections.abc import Container

GRANTED, NOT_GRANTED = "yes", "no"
OPTIONS = {GRANTED: "Beviljad", NOT_GRANTED: "Inte beviljad"}

_GRANTED = re.compile(
    r"bev(?:ilja\w*)?|beslutad?[et]?|bifall\w*|godkän\w+|pågå\w+|avslut\w+|aktiva?|förläng\w+|klara?"
    r"|slutför\w+|startad|finansier\w+|tilldela\w+|avsatta?|ja|x"
)
_NOT_GRANTED = re.compile(
    r"ej|inte|nej|avsl[ao]g\w*|avslås|nekad\w*|bordl\w+|åter(?:tag|remi|kall|för|bet)\w*"
    r"|(?:an)?sök(?:t|ta|ningar)|äska\w+|utbetal\w+|utfall|förbruk\w+|rekvi\w+|prognos"
)
_NEUTRAL = re.compile(
    r"blad|sheet|år|per|för|och|av|i|den|insats\w*|projekt|medel|belopp|budget|årsbudget|anslag"
    r"|bidrag|stöd|summa|tot(?:alt?)?|t?kr|kronor|[kmt]?sek|mn?kr|kkr|\w*förbund\w*|finsam|andel|reviderad"
    r"|[vh]t|q|kv\w*|halvår\w*|tertial|vår(?:en)?|höst(?:en)?|individ\w*|struktur\w*|översikt"
    r"|styrelse\w*|beslut|deleg\w*|del|ordf\w*|protokoll|sammanträde|dnr|punkt|alla"
)


def guess_status(text: str, neutral_words: Container[str] = ()) -> str:
    """Classify a text as GRANTED or NOT_GRANTED by its words; "" when unsure.

    ``neutral_words`` are ignored, such as the initiatives' own names.
    """
    words = [word for word in split_words(text) if word not in neutral_words and not _NEUTRAL.fullmatch(word)]
    if any(map(_GRANTED.fullmatch, words)):
        words = [word for word in words if word != "ansökningar"]
    if any(map(_NOT_GRANTED.fullmatch, words)):
        return NOT_GRANTED
    return GRANTED if all(map(_GRANTED.fullmatch, words)) else ""


def says_not_granted(text: str) -> bool:
    """Say whether a text has a word like "avslag" and none like "beviljad"."""
    return guess_status(text) == NOT_GRANTED and not any(map(_GRANTED.fullmatch, split_words(text)))


def says_granted(text: str) -> bool:
    """Say whether a text has a word like "beviljad" and none like "avslag"."""
    return any(map(_GRANTED.fullmatch, split_words(text))) and guess_status(text) != NOT_GRANTED


def split_words(text: str) -> list[str]:
    """Return the words of a text in lower case, without its numbers."""
    return re.findall(r"[^\W\d_]+", text.lower())
