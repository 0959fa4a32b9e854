"""One § held while something that happened at it is written: rows, versions, order, the log."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, TypeVar
from zlib import crc32

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.actor import Actor
from app.kernel.errors import EditConflict
from app.meetings.domain.agenda import moved
from app.minutes import queries
from app.minutes.domain.acts import ACT_WORDS, act_words
from app.minutes.domain.facts import ActKind, Deliberation, MinutesFacts, Thing
from app.minutes.models import Ballot, Dissent, Motion, Paragraph, Proposition, Statement
from app.minutes.services.access import note, open_paragraph, writable

if TYPE_CHECKING:
    from app.meetings.models import Meeting

Row = TypeVar("Row")
_ROWS: dict[ActKind, type[Any]] = {
    ActKind.MOTION: Motion,
    ActKind.PROPOSITION: Proposition,
    ActKind.BALLOT: Ballot,
    ActKind.DISSENT: Dissent,
    ActKind.STATEMENT: Statement,
}
_NAMES = {
    ActKind.MOTION: "ett yrkande",
    ActKind.PROPOSITION: "en proposition",
    ActKind.BALLOT: "en omröstning",
    ActKind.DISSENT: "en reservation",
    ActKind.STATEMENT: "ett yttrande",
}

_TEXTS = {  # that two people compare, by their fields
    ActKind.MOTION: {"text": "Vad som yrkas"},
    ActKind.PROPOSITION: {"asked": "Frågan", "found": "Vad ordföranden fann"},
    ActKind.BALLOT: {"yes_means": "Ja-röst innebär", "no_means": "Nej-röst innebär"},
    ActKind.DISSENT: {"motivation": "Motivering"},
    ActKind.STATEMENT: {"text": "Texten"},
}


def seen_version(fact: object) -> int:
    """Return a number that is another when somebody has changed what was shown."""
    return crc32(repr(fact).encode())


@dataclass(frozen=True, slots=True)
class LockedParagraph:
    """A § that nobody else changes these things at until the commit, as it stands now."""

    facts: MinutesFacts
    place: int
    paragraph: Paragraph

    @property
    def happened(self) -> Deliberation:
        """Return what is written in at the §."""
        return self.facts.at(self.place).deliberation

    def save(
        self,
        session: Session,
        actor: Actor | None,
        mine: Thing,
        version: int,
        write: Callable[[Row], None],
    ) -> Row:
        """Return the row of something, after ``write`` unless nothing is changed (rule O4).

        What is new comes last. So does what somebody has removed meanwhile: nothing typed is lost.

        Raises:
            EditConflict: when somebody else changed it since ``version``, with both texts.
        """
        part, theirs = mine.part, self.happened.find(mine.part, mine.id)
        if theirs is None:
            last = len(getattr(self.happened, part)) + 1
            place = {} if part is ActKind.DISSENT else {"position": last}
            row: Row = _ROWS[part](paragraph_id=self.paragraph.id, **place)
        else:
            row = session.get_one(_ROWS[part], mine.id)
            if mine == theirs:
                return row
            if version != seen_version(theirs):
                raise EditConflict(self._both(mine, theirs), version=seen_version(theirs))
        write(row)
        session.add(row)
        session.flush()
        verb, before = ("ändrade", [self._worded(theirs)]) if theirs else ("skrev in", [])
        self.note(session, actor, f"{part}_saved", f"{verb} {_NAMES[part]}", replaced=before)
        return row

    def _both(self, mine: Thing, theirs: Thing) -> list[tuple[str, str, str, str]]:
        """Return the texts that differ, or what each says as a whole when no text does."""
        differing = [
            (name, label, getattr(mine, name), getattr(theirs, name))
            for name, label in _TEXTS[mine.part].items()
            if getattr(mine, name) != getattr(theirs, name)
        ]
        return differing or [("shown", *self._worded(mine), self._worded(theirs)[1])]

    def removed(self, session: Session, actor: Actor | None, part: ActKind, row_id: int) -> None:
        """Take the row away and tell what it said in the log (rule O4)."""
        said = self._worded(self.happened.find(part, row_id))
        if part is ActKind.PROPOSITION:
            self.keep_turns(session, row_id)
        session.delete(session.get_one(_ROWS[part], row_id))
        session.flush()
        self.note(session, actor, f"{part}_removed", f"tog bort {_NAMES[part]}", replaced=[said])

    def _worded(self, thing: Thing) -> tuple[str, str]:
        return ACT_WORDS[thing.part], act_words(self.facts, self.place, thing)

    def moved(
        self, session: Session, actor: Actor | None, part: ActKind, row_id: int, step: int
    ) -> None:
        """Change the order of things; what is gone or cannot go further stays.

        Propositions and ballots have one order together, the others one for each kind.
        """
        order: list[tuple[ActKind, int]] = [(part, one.id) for one in getattr(self.happened, part)]
        if part is ActKind.DISSENT or (part, row_id) not in order:
            return
        if part in {ActKind.PROPOSITION, ActKind.BALLOT}:
            order = [(one.part, one.id) for one in self.happened.in_turn]
        at = order.index((part, row_id))
        wanted = [order[place] for place in moved(range(len(order)), at, step)]
        if wanted == order:
            return
        last = dict.fromkeys(ActKind, 0)
        for kind, key in wanted:
            row = session.get_one(_ROWS[kind], key)
            last[kind] = row.position = last[kind] + 1
            if kind is ActKind.BALLOT:
                before = last[ActKind.PROPOSITION]
                row.put_before = before if before < len(self.happened.propositions) else None
        self.note(session, actor, f"{part}_moved", f"ändrade ordningen: {_NAMES[part]}")

    def keep_turns(self, session: Session, proposition_id: int = 0) -> None:
        """Keep the ballots in their turn when a new proposition comes last, or one is removed."""
        put = [one.id for one in self.happened.propositions]
        gone = put.index(proposition_id) if proposition_id else None
        for ballot in self.happened.ballots:
            row, before = session.get_one(Ballot, ballot.id), ballot.put_before
            if gone is None and before is None:
                row.put_before = max(1, len(put))  # a vote is called on something that was put
            elif gone is not None and before is not None and before > gone:
                row.put_before = before - 1

    def note(
        self, session: Session, actor: Actor | None, action: str, sentence: str, **details: Any
    ) -> None:
        """Write a row about the § in the log."""
        where = f"{sentence} i ”{self.paragraph.heading}”"
        note(session, actor, self.paragraph, action, where, **details)


def lock_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> LockedParagraph:
    """Return a § of a meeting whose minutes are written, held until the commit.

    Raises:
        DomainError: ``minutes.not_open``; NotFound for another meeting's §.
    """
    writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    session.execute(select(Paragraph.id).where(Paragraph.id == paragraph_id).with_for_update())
    _forget(session)
    facts = queries.minutes_whole(session, meeting.id)
    return LockedParagraph(facts, facts.by_id(paragraph_id).place, paragraph)


def _forget(session: Session) -> None:
    """Let what was read before the § was held be read again."""
    session.flush()
    for row in list(session.identity_map.values()):
        if isinstance(row, tuple(_ROWS.values())):
            session.expire(row)
