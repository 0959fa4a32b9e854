"""What may have to stay inside when something is sent or published: one finder for all. Pure.

A door is where others than those who log in can read: the web, plain mail. Each find says what it
is, where it stands, why it matters and what a person may do; the deciding is in ``release``.

The one place that knows what such a number looks like. It is written with ten or twelve digits, in
one piece or with a hyphen or, from the year when somebody becomes a hundred, a plus sign (lag
(1991:481) om folkbokföring 18 §); a coordination number has sixty added to its day. An
organisation number has twenty or more where the month stands, and is never one. People also write
the day as a date, and pasted text brings line breaks and signs that cannot be seen.
"""

import hmac
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Any

_SIGNS = "+‐‑‒–—―−\u00ad-"
_BETWEEN = rf"[\s\u00a0\u2000-\u200a\u202f/.{_SIGNS}]"
_SPACE = r"[ \u00a0\u2009\u202f]"
_UNSEEN = re.compile(
    "[\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]"
    rf"|(?<=\d)(?<!\d\d){_SPACE}(?=\d(?!\d))",  # one digit in each box of a form
    re.ASCII,
)
_CANDIDATE = re.compile(
    rf"(?<!\d)(?P<century>1[89]|20)?(?P<year>\d\d)(?P<first>{_BETWEEN}{{0,3}})(?P<month>\d\d)"
    rf"(?P<second>{_BETWEEN}{{0,3}})(?P<day>\d\d)(?P<gap>(?:{_BETWEEN}|[_:;·|()]){{0,9}})"
    rf"(?P<last>\d\d{_SPACE}?\d\d)(?!\d)",
    re.ASCII,
)
_ODD = re.compile(r"[_:;·|()]")
_GOES_ON = re.compile(r"[-‐‑–—/.]\d")  # as the later day of a period does, or a case number
_MONTHS = 12
_DAYS = 31
_COORDINATION = 60
"""Added to the day in a coordination number (samordningsnummer)."""


@dataclass(frozen=True, slots=True)
class _Found:
    """A place where a day and four more digits stand."""

    start: int
    end: int
    certain: bool  # the check digit is right
    meant: bool  # written so that a wrong check digit is a slip of the pen


def luhn(digits: str) -> bool:
    """Say whether the last digit fits the others (modulus 10)."""
    doubled = [int(digit) * (1 + i % 2) for i, digit in enumerate(reversed(digits))]
    return sum(number // 10 + number % 10 for number in doubled) % 10 == 0


def personal_numbers(text: str) -> tuple[str, ...]:
    """Return what is a personnummer or a coordination number, as it was written.

    The month, the day and the check digit are right (rule F4, rule F6).
    """
    return tuple(text[one.start : one.end] for one in _candidates(text) if one.certain)


def personal_number_spans(text: str) -> list[tuple[int, int]]:
    """Return where in the text something looks like a personnummer, in order (rule GDPR).

    Wider than :func:`personal_numbers`: with a sign between the date and the last four digits, a
    wrong check digit is taken for a slip of the pen.
    """
    return [(one.start, one.end) for one in _candidates(text) if one.certain or one.meant]


def _candidates(text: str) -> Iterator[_Found]:
    """Look at the text as it is read: what cannot be seen does not part two digits."""
    unseen = {found.start() for found in _UNSEEN.finditer(text)}
    places = [at for at in range(len(text)) if at not in unseen]
    seen = "".join(text[at] for at in places) if unseen else text
    at = 0
    while found := _CANDIDATE.search(seen, at):
        at = found.start() + 1
        if _is_a_day(found) and not _is_something_else(found):
            at = found.end()
            right = luhn(_digits(found))
            yield _Found(places[found.start()], places[at - 1] + 1, right, _is_meant(found))


def _digits(found: re.Match[str]) -> str:
    return "".join(filter(str.isdecimal, "".join(found.group("year", "month", "day", "last"))))


def _is_a_day(found: re.Match[str]) -> bool:
    return _fits_a_day(int(found["month"]), int(found["day"]) % _COORDINATION)


def _fits_a_day(month: int, day: int) -> bool:
    return 1 <= month <= _MONTHS and 1 <= day <= _DAYS


def _is_something_else(found: re.Match[str]) -> bool:
    """Tell a period, a date before another number, and a row of numbers from a day of birth."""
    first, second = found.group("first", "second")
    if _is_loose(found) and not luhn(_digits(found)):
        return True
    if bool(first) is not bool(second):
        return bool((first + second).strip()) or not _has_sign(found)
    if not first:
        return False
    if _GOES_ON.match(found.string, found.end()) or _ODD.search(found["gap"]):
        return True
    spaced = not (first.strip() or second.strip())
    return spaced and not found["century"] and not _has_sign(found)


def _is_loose(found: re.Match[str]) -> bool:
    """Say whether it is parted in a way that other numbers are too."""
    parted = bool(found["first"]) is not bool(found["second"]) or not found["last"].isdecimal()
    return parted or bool(_ODD.search(found["gap"]))


def _is_meant(found: re.Match[str]) -> bool:
    """Say whether a wrong check digit is a slip: not after a date and up to a later day or year."""
    if not _has_sign(found) or _is_loose(found):
        return False
    day, last = found["month"] + found["day"], found["last"]
    to_a_year = found["first"] and "1900" < last < "2100"
    to_a_day = not found["first"] and day < last and _fits_a_day(int(last[:2]), int(last[2:]))
    return not (found["century"] and (to_a_year or to_a_day))


def _has_sign(found: re.Match[str]) -> bool:
    return any(sign in found["gap"] for sign in _SIGNS)


MASKED = "[maskat: personnummer]"
_LAST = 4  # digits that are not shown again


class What(StrEnum):
    """What was found."""

    PERSONAL_NUMBER = "personal_number"
    SECRECY = "secrecy"
    HIDDEN = "hidden"
    COMMENT = "comment"
    TRACKED = "tracked"
    UNREAD = "unread"


WHAT_WORDS: Mapping[What, str] = {
    What.PERSONAL_NUMBER: "personnummer",
    What.SECRECY: "sekretess",
    What.HIDDEN: "dolt innehåll",
    What.COMMENT: "kommentar",
    What.TRACKED: "spårad ändring",
    What.UNREAD: "fil som inte kan läsas igenom",
}
_WHY: Mapping[What, str] = {
    What.PERSONAL_NUMBER: "Ett personnummer får bara visas när det är klart motiverat.",
    What.SECRECY: "Uppgiften kan vara hemlig, och vanlig e-post kan läsas av andra på vägen.",
    What.HIDDEN: "Den som får filen kan ta fram det som inte syns.",
    What.COMMENT: "Kommentaren följer med till den som får filen.",
    What.TRACKED: "Den som får filen ser också den text som har tagits bort.",
    What.UNREAD: "Klubba kan inte se om något i den behöver prövas.",
}
_DO: Mapping[What, str] = {
    What.PERSONAL_NUMBER: "Ta bort det, eller skriv varför det får gå ut.",
    What.SECRECY: "Pröva uppgiften, och skriv vad prövningen ledde till om den får gå ut.",
    What.HIDDEN: "Be om en fil utan det, eller skriv varför det får gå ut.",
    What.COMMENT: "Ta bort den och lägg till filen igen, eller skriv varför den får gå ut.",
    What.TRACKED: "Godkänn ändringarna och lägg till filen igen, eller skriv varför de får gå ut.",
    What.UNREAD: "Läs den själv.",
}


@dataclass(frozen=True, slots=True)
class Find:
    """Something that a person has to decide about before it goes out.

    ``place`` stays the same from one time to the next ("agenda_item:12"), ``where`` is for people
    ("Ärende 6"), and ``text`` says which one: a provision, a layer's name, a number cut short.
    ``whole`` tells it from others that are cut to the same; it is neither shown nor stored.
    """

    what: What
    place: str
    where: str
    text: str = ""
    whole: str = field(default="", repr=False)

    def key(self, secret: str) -> str:
        """Return what tells it from every other find; without the secret it tells nothing."""
        told = f"{self.what}\n{self.place}\n{self.whole or self.text}"
        return hmac.digest(secret.encode(), told.encode(), "sha256").hex()

    @property
    def words(self) -> str:
        """Return where and what: "Ärende 6: personnummer (121212-…)"."""
        return f"{self.where}: {WHAT_WORDS[self.what]}" + (f" ({self.text})" if self.text else "")

    @property
    def why(self) -> str:
        """Return why it matters."""
        return _WHY[self.what]

    @property
    def advice(self) -> str:
        """Return what a person may do about it."""
        return _DO[self.what]


def in_text(text: str, *, place: str, where: str) -> Iterator[Find]:
    """Yield each personnummer of a text, its last digits left out (rule GDPR)."""
    for start, end in personal_number_spans(text):
        number = " ".join(text[start:end].split())
        digits = "".join(filter(str.isdecimal, number))
        yield Find(What.PERSONAL_NUMBER, place, where, f"{number[:-_LAST]}…", digits)


def numbers_shown(text: str) -> tuple[str, ...]:
    """Return what looks like a personnummer in a text, each cut short: "121212-…"."""
    return tuple(find.text for find in in_text(text, place="", where=""))


def in_data(data: Any, *, place: str, where: str) -> Iterator[Find]:
    """Yield what the texts of a document's data hold, however deep they stand."""
    if isinstance(data, str):
        yield from in_text(data, place=place, where=where)
    elif isinstance(data, Mapping):
        for value in data.values():
            yield from in_data(value, place=place, where=where)
    elif isinstance(data, list | tuple):
        for value in data:
            yield from in_data(value, place=place, where=where)


def marked(provision: str, *, place: str, where: str) -> Iterator[Find]:
    """Yield the mark on secrecy that somebody has set, if any (rule O3)."""
    if provision:
        yield Find(What.SECRECY, place, where, provision)


def without_numbers(text: str) -> str:
    """Return a text for pages that nobody looks through, each personnummer masked (rule GDPR)."""
    for start, end in reversed(personal_number_spans(text)):
        text = f"{text[:start]}{MASKED}{text[end:]}"
    return text
