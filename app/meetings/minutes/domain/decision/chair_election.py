"""Parse an att-sats (a clause of a decision) as an election of chair or vice chair. Pure.

The clause needs a verb for electing, and one phrase such as "till ordförande" for each election. The names stand either
before or after every such phrase, and any dates of the term follow it. The result is only a suggestion, which a person
confirms.
"""

import hashlib
import re
from collections.abc import Iterator
from datetime import date
from typing import NamedTuple

from app.association.organisation.domain.offices import Office
from app.kernel.text.parsing import ParseError, parse_date

_VERB = re.compile(r"(?i)\b(?:utse[rs]?|(?:om|ny)?välj(?:a|er|s))\b")
_OFFICE = re.compile(
    r"(?i)\b(?:till|som) (?:(?:ny|styrelsens|förbundets|först[ae]|andr[ae]|[12]:[ae]) )*(?P<vice>vice |v\. ?)?"
    r"(?:styrelse|förbunds)?ordförande\b"
)
# Words after the office that make it the chair of something else: "i LSG", "för dagens sammanträde". The lookahead
# excepts the board, the association, and the beginnings of a term of office.
_ELSEWHERE = re.compile(
    r"(?i) (?:i|för|vid|på|under) (?!styrelsen\b|\w*förbundet|tiden|\w*period|mandat|rest|åter|år|verksamhetsår|"
    r"kommande|innevarande|stället|ett år|\w+ år|\d)"
)
_DAY = r"(?:den )?(\d{4}-\d\d-\d\d|\d\d? [a-zåäö]+ \d{4})"
_FIRST_DAY = re.compile(rf"(?i)(?:från och med|från|fr\.? ?o\.? ?m\.?|tiden|perioden) {_DAY}")
_LAST_DAY = re.compile(rf"(?i)(?:till och med |t\.? ?o\.? ?m\.? |till |[–-] ?){_DAY}")
_INSTEAD = re.compile(r"(?i)\b(?:efter|i ?stället för)\b.*")
_SEPARATOR = re.compile(r"(?i)\b(?:och(?! med)|samt)\b")


class Reading(NamedTuple):
    names: str  # the part of the clause that should contain the elected person's name
    office: Office
    first_day: date | None
    last_day: date | None


def digest_clause(clause: str) -> str:
    """Return a short hash that identifies a clause, whatever its spacing."""
    return hashlib.sha256(" ".join(clause.split()).encode()).hexdigest()[:16]


def read_elections(clause: str) -> Iterator[Reading]:
    """Yield each election in "utse A till ordförande och B till vice ordförande", or "till ordförande välja A"."""
    text = " ".join(clause.split())
    mentions = list(_OFFICE.finditer(text))
    verb = _VERB.search(text)
    if not (verb and mentions):
        return
    # The names follow the office in "till ordförande välja A", and in "välja till ordförande A".
    is_office_before_verb = mentions[0].start() < verb.start()
    names_follow = is_office_before_verb or not text[verb.end() : mentions[0].start()].strip()
    # The text before and after each mention of an office reaches to the neighbouring mentions.
    starts = [verb.end(), *(mention.end() for mention in mentions[:-1])]
    ends = [*(mention.start() for mention in mentions[1:]), len(text)]
    for start, mention, end in zip(starts, mentions, ends, strict=True):
        after = text[mention.end() : end]
        if _ELSEWHERE.match(after):
            continue
        before = text[start : mention.start()]
        if mention is not mentions[0]:  # skip the end of the previous election, up to "och"
            before = _SEPARATOR.split(before, maxsplit=1)[-1]
        names = after if names_follow else before
        yield Reading(
            _INSTEAD.sub("", names),  # without the predecessor in "A efter B"
            Office.VICE_CHAIR if mention["vice"] else Office.CHAIR,
            _find_day(_FIRST_DAY, text[mention.end() :]),
            _find_day(_LAST_DAY, text[mention.end() :]),
        )


def _find_day(pattern: re.Pattern[str], text: str) -> date | None:
    match = pattern.search(text)
    try:
        return parse_date(match[1]) if match else None
    except ParseError:
        return None
