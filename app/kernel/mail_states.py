"""How a letter is, in a mark and in Swedish words, for every page that shows one. Pure."""

import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

STANDS_STILL = "E-posten står stilla: "
"""Begins what is noted on letters that wait for the installation and not for a recipient."""
UNCERTAIN = (
    "Det är oklart om brevet kom fram: förbindelsen bröts när servern skulle svara att den hade "
    "tagit emot det."
)
"""Noted on a letter that was handed over whole without an answer; it is repeated once."""
KEPT = "Sparat som fil, för ingen e-postserver är inställd."
"""Noted on a letter that is done but has reached nobody."""
SET_ASIDE = "Skickas inte igen. "
"""Begins what is noted on a refused letter that somebody has said is not needed."""

_PYTHON = re.compile(r"""\((\d{3}), b(['"])(.*?)\2""")


class MailState(StrEnum):
    """How far a letter has come."""

    COMING = "coming"
    HELD = "held"
    RETRYING = "retrying"
    SENT = "sent"
    KEPT = "kept"
    REFUSED = "refused"
    UNCERTAIN = "uncertain"
    SET_ASIDE = "set_aside"


REFUSED = frozenset({MailState.REFUSED, MailState.UNCERTAIN})
"""What somebody has to decide about."""

_SHOWN = {
    MailState.COMING: ("coming", "Skickas strax", "skickas strax"),
    MailState.HELD: ("warning", "E-posten står stilla", "väntar på att e-posten ska fungera"),
    MailState.RETRYING: ("warning", "Försöker igen", "väntar på ett nytt försök"),
    MailState.SENT: ("done", "Skickat", "har gått iväg"),
    MailState.KEPT: ("info", "Sparat som fil", "finns bara som fil"),
    MailState.REFUSED: ("late", "Kom inte fram", "kom inte fram"),
    MailState.UNCERTAIN: ("late", "Oklart om det kom fram", "kan ha kommit fram"),
    MailState.SET_ASIDE: ("skipped", "Skickas inte igen", "skickas inte igen"),
}


@dataclass(frozen=True, slots=True)
class LetterState:
    """A letter's state as pages show it; ``why`` is a sentence or empty."""

    state: MailState
    why: str = ""

    @property
    def mark(self) -> str:
        """Return the shape that goes with the word."""
        return _SHOWN[self.state][0]

    @property
    def word(self) -> str:
        """Return the state in a word or two."""
        return _SHOWN[self.state][1]

    @property
    def sentence(self) -> str:
        """Return the word and why."""
        return f"{self.word}. {self.why}" if self.why else self.word


def letter_state(
    sent_at: datetime | None, failed_at: datetime | None, error: str | None
) -> LetterState:
    """Return how a letter is from what its row in the outbox says."""
    noted = error or ""
    if sent_at:
        return LetterState(MailState.KEPT, "Ingen e-postserver är inställd.") if noted else SENT
    if failed_at:
        if noted.startswith(SET_ASIDE):
            return LetterState(MailState.SET_ASIDE, _readable(noted.removeprefix(SET_ASIDE)))
        if noted == UNCERTAIN:
            return LetterState(
                MailState.UNCERTAIN, "Servern svarade aldrig att den hade tagit emot det."
            )
        return LetterState(MailState.REFUSED, _readable(noted))
    if noted.startswith(STANDS_STILL):
        return LetterState(MailState.HELD, noted.removeprefix(STANDS_STILL))
    return (
        LetterState(MailState.RETRYING, _readable(noted))
        if noted
        else LetterState(MailState.COMING)
    )


SENT = LetterState(MailState.SENT)


def _readable(error: str) -> str:
    """Return an error for people; earlier versions noted the answer as Python writes it."""
    found = _PYTHON.search(error)
    return f"Servern tog inte emot brevet. Svaret var: {found[1]} {found[3]}" if found else error


def summary(letters: Iterable[LetterState]) -> str:
    """Return "12 av 14 brev har gått iväg, 2 kom inte fram"; what leaves in a moment is unsaid."""
    found = Counter(letter.state for letter in letters)
    unsaid = {MailState.SENT, MailState.COMING}
    others = [
        f"{found[state]} {_SHOWN[state][2]}"
        for state in MailState
        if found[state] and state not in unsaid
    ]
    return ", ".join([f"{found[MailState.SENT]} av {found.total()} brev har gått iväg", *others])
