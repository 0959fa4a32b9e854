"""Who holds a meeting's time and place, and what they must be told of a change (ADR 74). Pure."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from datetime import date, time
from enum import StrEnum

# What the public is told, since the link is for those who are called.
REMOTE_PLACE = "på distans (kontakta förbundets kansli för att följa sammanträdet)"


class Audience(StrEnum):
    """People who are told the same thing about a meeting."""

    SUMMONED = "summoned"  # guests, and those who get the summons for information, too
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
        """Return the occasion under the keys of a summons context."""
        return {"dag": self.day, "klockslag": self.hours, "plats": self.place, "lank": self.link}

    def as_seen_by(self, audience: Audience) -> "Occasion":
        """Return only what concerns an audience, so that two occasions can be compared."""
        if self.is_cancelled:
            return Occasion("", "", "", "", is_remote=False, is_cancelled=True)
        if audience is Audience.SUMMONED:
            return self
        public = replace(self, link="")
        return replace(public, hours="", place="", is_remote=False) if audience is Audience.APPLICANTS else public


@dataclass(frozen=True, slots=True)
class Holder:
    """Somebody who has been given a meeting's day. The office itself tells those who are not e-mailed."""

    audience: Audience
    name: str
    is_emailed: bool

    @property
    def channel(self) -> "Channel":
        return self.audience, self.is_emailed


@dataclass(frozen=True, slots=True)
class Resumption:
    """When an adjourned meeting goes on, or was to."""

    day: date
    at: time
    item_ids: frozenset[int]  # the agenda items that remain
    is_called_off: bool
    is_emailed: bool  # Klubba tells people now
    day_number: int  # 2 after the first adjournment


Channel = tuple[Audience, bool]
"""Those of an audience who are e-mailed, or those who are not. Each is told as a whole."""


def list_names(holders: Iterable[Holder], *, is_emailed: bool) -> list[str]:
    return [holder.name for holder in holders if holder.is_emailed is is_emailed]


def name_change(known: Occasion, present: Occasion) -> str:
    """Return what has happened, to follow "sammanträdet": "är flyttat"."""
    if present.is_cancelled:
        return "är inställt"
    if known.is_cancelled:
        return "hålls ändå"
    if known.day != present.day:
        return "är flyttat"
    if known.hours != present.hours:
        return "har ny tid"
    if known.is_remote != present.is_remote:
        return "hålls helt på distans" if present.is_remote else "hålls på plats"
    return "har ny plats eller länk"
