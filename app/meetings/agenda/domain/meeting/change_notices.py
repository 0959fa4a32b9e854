"""Types and wording for notifying people that a meeting's time or place has changed (ADR 74). Pure.

Klubba stores the ``Occasion`` that each group of recipients was last notified of. A recipient needs a new notice when
that differs from the meeting's present occasion.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, time
from enum import StrEnum

# The place of a remote meeting in public notices. Only the summoned get the link.
REMOTE_PLACE = "på distans (kontakta förbundets kansli för att följa sammanträdet)"


class Audience(StrEnum):
    """A group of recipients who get the same information about a meeting."""

    SUMMONED = "summoned"  # includes guests, and people who get the summons for information
    APPLICANTS = "applicants"
    NOTICE_BOARDS = "notice_boards"  # where a public meeting is announced


@dataclass(frozen=True, slots=True)
class Occasion:
    """Whether, when and where a meeting is held, in the words of a summons."""

    day: str
    hours: str
    place: str
    link: str
    is_remote: bool
    is_cancelled: bool

    def as_time(self) -> dict[str, str]:
        """Return the time and place as a summons stores them, under "tid" in its template data."""
        return {"dag": self.day, "klockslag": self.hours, "plats": self.place, "lank": self.link}

    def as_seen_by(self, audience: Audience) -> Occasion:
        """Return a copy with only the fields that concern an audience, so that two occasions can be compared."""
        if self.is_cancelled:
            return Occasion("", "", "", "", is_remote=False, is_cancelled=True)  # the time and place do not matter
        if audience is Audience.SUMMONED:
            return self
        if audience is Audience.APPLICANTS:  # they are given only the day
            return replace(self, hours="", place="", link="", is_remote=False)
        return replace(self, link="")  # a public notice has no link


@dataclass(frozen=True, slots=True)
class Recipient:
    """A person or notice board that has been given a meeting's day. Without e-mail, the office must notify it."""

    audience: Audience
    name: str
    is_emailed: bool

    @property
    def channel(self) -> Channel:
        return self.audience, self.is_emailed


@dataclass(frozen=True, slots=True)
class Resumption:
    """The time at which an adjourned meeting resumes, or would have resumed if it is called off."""

    day: date
    at: time
    item_ids: frozenset[int]  # the agenda items that remain
    is_called_off: bool
    is_emailed: bool  # whether to e-mail the recipients about it
    day_number: int  # 2 after the first adjournment


Channel = tuple[Audience, bool]
"""An audience, and whether it is e-mailed. All recipients in a channel are notified together."""


def list_names(recipients: Iterable[Recipient], *, is_emailed: bool) -> list[str]:
    return [recipient.name for recipient in recipients if recipient.is_emailed is is_emailed]


def name_change(last_notified: Occasion, present: Occasion) -> str:
    """Return the words that describe the change after "sammanträdet", such as "är flyttat"."""
    if present.is_cancelled:
        return "är inställt"
    if last_notified.is_cancelled:
        return "hålls ändå"
    if last_notified.day != present.day:
        return "är flyttat"
    if last_notified.hours != present.hours:
        return "har ny tid" if last_notified.place == present.place else "har ny tid och plats"
    if last_notified.is_remote != present.is_remote:
        return "hålls helt på distans" if present.is_remote else "hålls på plats"
    return "har ny plats eller länk"
