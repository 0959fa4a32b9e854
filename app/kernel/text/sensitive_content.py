"""Detect sensitive content in anything that is about to be sent or published. Pure.

This applies wherever people without a login can read: the public web and plain e-mail. A finding
says what it is, where it is, why it matters and what the user can do. Decisions about findings are
made in ``screening``.

This is the only module that knows what a personnummer looks like. It has ten or twelve digits,
written without a separator, with a hyphen or, from the year the person turns 100, with a plus sign
(lag (1991:481) om folkbokföring 18 §). A coordination number has 60 added to the day. An
organisation number has 20 or more in the month position, so it never matches. People also write
the first part as a date, and pasted text contains line breaks and invisible characters.
"""

import hmac
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

_SIGNS = "+‐‑‒–—―−\u00ad-"
_SEPARATOR = rf"[\s\u00a0\u2000-\u200a\u202f/.{_SIGNS}]"
_SPACE = r"[ \u00a0\u2009\u202f]"
_INVISIBLE = re.compile(
    "[\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]"
    rf"|(?<=\d)(?<!\d\d){_SPACE}(?=\d(?!\d))",  # one digit in each box of a form
    re.ASCII,
)
_CANDIDATE = re.compile(
    rf"(?<!\d)(?P<century>1[89]|20)?(?P<year>\d\d)(?P<first>{_SEPARATOR}{{0,3}})(?P<month>\d\d)"
    rf"(?P<second>{_SEPARATOR}{{0,3}})(?P<day>\d\d)(?P<gap>(?:{_SEPARATOR}|[_:;·|()]){{0,9}})"
    rf"(?P<last>\d\d{_SPACE}?\d\d)(?!\d)",
    re.ASCII,
)
_TEN_DIGITS = re.compile(r"(?:\D*+\d){10}", re.ASCII)
_UNUSUAL_SEPARATOR = re.compile(r"[_:;·|()]")
_CONTINUATION = re.compile(r"[-‐‑–—/.]\d")  # like a date range's end, or a case number
_MAX_MONTH = 12
_MAX_DAY = 31
_COORDINATION_OFFSET = 60
"""Added to the day in a coordination number (samordningsnummer)."""


@dataclass(frozen=True, slots=True)
class _Candidate:
    """A span of text that holds a date followed by four more digits."""

    start: int
    end: int
    certain: bool  # the check digit is valid
    meant: bool  # formatted so that a wrong check digit is probably a typo


def is_luhn_valid(digits: str) -> bool:
    """Validate the last digit as a Luhn (modulus 10) check digit."""
    doubled = [int(digit) * (1 + i % 2) for i, digit in enumerate(reversed(digits))]
    return sum(number // 10 + number % 10 for number in doubled) % 10 == 0


def find_personal_numbers(text: str) -> tuple[str, ...]:
    """The valid personnummer and coordination numbers in the text, as they were written.

    Valid means that the month, the day and the check digit are right (rule F4, rule F6).
    """
    return tuple(text[span.start : span.end] for span in _find_candidates(text) if span.certain)


def personal_number_spans(text: str) -> list[tuple[int, int]]:
    """The (start, end) of everything that looks like a personnummer, in order (rule GDPR).

    Matches more than :func:`find_personal_numbers`: if a hyphen or plus sign precedes the last four
    digits, a wrong check digit is treated as a typo.
    """
    return [(span.start, span.end) for span in _find_candidates(text) if span.certain or span.meant]


def possible_number_spans(text: str) -> list[tuple[int, int]]:
    """Like :func:`personal_number_spans`, but a wrong check digit passes in any spelling. For what a user searches."""
    return [(span.start, span.end) for span in _find_candidates(text)]


def _find_candidates(text: str) -> Iterator[_Candidate]:
    """Scan the text as a reader sees it: invisible characters do not separate digits."""
    if not _TEN_DIGITS.match(text):  # fast path for most short texts
        return
    visible = _INVISIBLE.sub("", text)
    offsets: Sequence[int] = range(len(text))
    if visible != text:
        invisible = {match.start() for match in _INVISIBLE.finditer(text)}
        offsets = [index for index in offsets if index not in invisible]
    position = 0
    while match := _CANDIDATE.search(visible, position):
        position = match.start() + 1
        if _has_valid_date(match) and not _is_false_positive(match):
            position = match.end()
            is_valid = is_luhn_valid(_digits(match))
            yield _Candidate(offsets[match.start()], offsets[position - 1] + 1, is_valid, _is_likely_typo(match))


def _digits(match: re.Match[str]) -> str:
    return "".join(filter(str.isdecimal, "".join(match.group("year", "month", "day", "last"))))


def _has_valid_date(match: re.Match[str]) -> bool:
    return _is_month_and_day(int(match["month"]), int(match["day"]) % _COORDINATION_OFFSET)


def _is_month_and_day(month: int, day: int) -> bool:
    return 1 <= month <= _MAX_MONTH and 1 <= day <= _MAX_DAY


def _is_false_positive(match: re.Match[str]) -> bool:
    """Whether this is a date range, a date before another number, or a series of numbers."""
    first, second = match.group("first", "second")
    if _is_loosely_separated(match) and not is_luhn_valid(_digits(match)):
        return True
    if bool(first) is not bool(second):
        return bool((first + second).strip()) or not _has_sign(match)
    if not first:
        return False
    if _CONTINUATION.match(match.string, match.end()) or _UNUSUAL_SEPARATOR.search(match["gap"]):
        return True
    spaced = not (first.strip() or second.strip())
    return spaced and not match["century"] and not _has_sign(match)


def _is_loosely_separated(match: re.Match[str]) -> bool:
    """Whether the digits are separated in a way that other kinds of numbers are too."""
    is_uneven = bool(match["first"]) is not bool(match["second"]) or not match["last"].isdecimal()
    return is_uneven or bool(_UNUSUAL_SEPARATOR.search(match["gap"]))


def _is_likely_typo(match: re.Match[str]) -> bool:
    """Whether a wrong check digit is a typo. Not if it reads as a range to a later day or year."""
    if not _has_sign(match) or _is_loosely_separated(match):
        return False
    day, last = match["month"] + match["day"], match["last"]
    ends_in_year = match["first"] and "1900" < last < "2100"
    ends_in_day = not match["first"] and day < last and _is_month_and_day(int(last[:2]), int(last[2:]))
    return not (match["century"] and (ends_in_year or ends_in_day))


def _has_sign(match: re.Match[str]) -> bool:
    return any(sign in match["gap"] for sign in _SIGNS)


ERASED_TEXT = "(texten är gallrad)"
MASKED = "[maskat: personnummer]"
_HIDDEN_DIGITS = 4  # trailing digits left out of a finding's text


class SensitiveKind(StrEnum):
    """The kind of sensitive content."""

    PERSONAL_NUMBER = "personal_number"
    SECRECY = "secrecy"
    HIDDEN = "hidden"
    COMMENT = "comment"
    TRACKED = "tracked"
    UNREAD = "unread"


KIND_LABELS: Mapping[SensitiveKind, str] = {
    SensitiveKind.PERSONAL_NUMBER: "personnummer",
    SensitiveKind.SECRECY: "sekretess",
    SensitiveKind.HIDDEN: "dolt innehåll",
    SensitiveKind.COMMENT: "kommentar",
    SensitiveKind.TRACKED: "spårad ändring",
    SensitiveKind.UNREAD: "innehåll som Klubba inte kan läsa",
}
_EXPLANATIONS: Mapping[SensitiveKind, str] = {
    SensitiveKind.PERSONAL_NUMBER: "Ett personnummer får bara visas när det är klart motiverat.",
    SensitiveKind.SECRECY: ("Uppgiften kan vara hemlig, och vanlig e-post kan läsas av andra på vägen."),
    SensitiveKind.HIDDEN: "Den som får filen kan ta fram det som inte syns.",
    SensitiveKind.COMMENT: "Kommentaren följer med till den som får filen.",
    SensitiveKind.TRACKED: "Den som får filen ser också den text som har tagits bort.",
    SensitiveKind.UNREAD: "Innehållet är inte kontrollerat och kan vara känsligt.",
}
_ADVICE: Mapping[SensitiveKind, str] = {
    SensitiveKind.PERSONAL_NUMBER: "Ta bort det, eller ange skäl för att ändå skicka.",
    SensitiveKind.SECRECY: "Pröva uppgiften, och ange resultatet av prövningen om den får skickas.",
    SensitiveKind.HIDDEN: "Be om en fil utan det, eller ange skäl för att ändå skicka.",
    SensitiveKind.COMMENT: ("Ta bort den och lägg till filen igen, eller ange skäl för att ändå skicka."),
    SensitiveKind.TRACKED: ("Godkänn ändringarna och lägg till filen igen, eller ange skäl för att ändå skicka."),
    SensitiveKind.UNREAD: "Granska filen själv, och ange skäl om den ändå ska lämnas ut.",
}
_REMEDIES: Mapping[SensitiveKind, str] = {
    SensitiveKind.PERSONAL_NUMBER: "Ta bort det om det inte behövs.",
    SensitiveKind.SECRECY: _ADVICE[SensitiveKind.SECRECY],
    SensitiveKind.HIDDEN: "Be om en fil utan det om det inte ska följa med.",
    SensitiveKind.COMMENT: "Ta bort den och lägg till filen igen om den inte ska följa med.",
    SensitiveKind.TRACKED: "Godkänn ändringarna och lägg till filen igen om de inte ska synas.",
    SensitiveKind.UNREAD: "Öppna filen och granska den själv.",
}


@dataclass(frozen=True, slots=True)
class SensitiveFinding:
    """Sensitive content that a user has to decide about before it is released.

    ``place`` is a stable identifier ("agenda_item:12") and ``where`` its label ("Ärende 6").
    ``text`` identifies the content: a legal provision, a layer's name, a truncated number.
    ``whole`` separates findings whose truncated text is equal; it is never shown or stored.
    """

    what: SensitiveKind
    place: str
    where: str
    text: str = ""
    whole: str = field(default="", repr=False)

    def key(self, secret: str) -> str:
        """A unique key for the finding. It is an HMAC, so it reveals nothing without the secret."""
        identity = f"{self.what}\n{self.place}\n{self.whole or self.text}"
        return hmac.digest(secret.encode(), identity.encode(), "sha256").hex()

    @property
    def description(self) -> str:
        """Where and what, for display: "Ärende 6: personnummer (121212-…)"."""
        return f"{self.where}: {KIND_LABELS[self.what]}" + (f" ({self.text})" if self.text else "")

    @property
    def why(self) -> str:
        """The Swedish explanation of why this kind of content matters."""
        return _EXPLANATIONS[self.what]

    @property
    def advice(self) -> str:
        return _ADVICE[self.what]

    @property
    def remedy(self) -> str:
        """The advice for a page that also sends without a reason."""
        return _REMEDIES[self.what]


def scan_text(text: str, *, place: str, where: str) -> Iterator[SensitiveFinding]:
    """Yield a finding for each personnummer, with its last digits left out (rule GDPR)."""
    for start, end in personal_number_spans(text):
        number = " ".join(text[start:end].split())
        digits = "".join(filter(str.isdecimal, number))
        yield SensitiveFinding(SensitiveKind.PERSONAL_NUMBER, place, where, f"{number[:-_HIDDEN_DIGITS]}…", digits)


def truncated_personal_numbers(text: str) -> tuple[str, ...]:
    """Everything that looks like a personnummer in the text, truncated: "121212-…"."""
    return tuple(finding.text for finding in scan_text(text, place="", where=""))


def list_numbers_and_masks(text: str) -> tuple[str, ...]:
    """The truncated personnummer of a heading, and its masks: the name beside a mask is still there (rule GDPR)."""
    return truncated_personal_numbers(text) + (MASKED,) * text.count(MASKED)


def scan_data(data: Any, *, place: str, where: str) -> Iterator[SensitiveFinding]:
    """Scan every string in a document's data, through nested mappings, lists and tuples."""
    if isinstance(data, str):
        yield from scan_text(data, place=place, where=where)
    elif isinstance(data, Mapping):
        for value in filter(None, data.values()):
            yield from scan_data(value, place=place, where=where)
    elif isinstance(data, list | tuple):
        for value in data:
            yield from scan_data(value, place=place, where=where)


def secrecy_findings(provision: str, *, place: str, where: str) -> Iterator[SensitiveFinding]:
    """Yield a secrecy finding if a user has marked the item with a provision (rule O3)."""
    if provision:
        yield SensitiveFinding(SensitiveKind.SECRECY, place, where, provision)


def mask_personal_numbers(text: str) -> str:
    """Mask every personnummer, for output that no person reviews first (rule GDPR)."""
    for start, end in reversed(personal_number_spans(text)):
        text = f"{text[:start]}{MASKED}{text[end:]}"
    return text


_SHORT_NAME = 5  # characters; such a name is part of too many ordinary words


def compile_names(names: Collection[str]) -> re.Pattern[str]:
    """Match every whole word that holds one of the names, in any case, also across a line break.

    A short name must be the whole word or its genitive, and not in lower case: an initiative called
    "Bron" hides neither "bron" nor "Bronäs".
    """
    choices = "|".join(map(_build_name_pattern, sorted(names, key=len, reverse=True)))
    return re.compile(rf"(?<![^\W_])(?:{choices})(?::[sS])?(?![^\W_])")


def _build_name_pattern(name: str) -> str:
    words = r"[\s\u2010-\u2013-]*".join(map(re.escape, name.split()))
    if len(name) > _SHORT_NAME:
        return rf"[^\W_]*?(?i:{words})[^\W_]*"
    not_lower_case = "" if name == name.lower() else f"(?!{words.lower()})"
    return f"{not_lower_case}(?i:{words}s?)"
