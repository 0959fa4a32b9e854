"""One § held while something that happened at it is written: rows, versions, order, the log."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any
from zlib import crc32

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel import history
from app.kernel.actor import Actor
from app.kernel.errors import EditConflict
from app.meetings.domain.agenda import moved
from app.minutes import queries
from app.minutes.domain.acts import ACT_WORDS, act_words, kind_of
from app.minutes.domain.facts import ActKind, MinutesFacts
from app.minutes.models import Ballot, Dissent, Motion, Paragraph, Proposition, Statement
from app.minutes.services.access import open_paragraph, writable

if TYPE_CHECKING:
    from app.meetings.models import Meeting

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
_note = history.Noting("minutes")


def seen_version(fact: object) -> int:
    """Return a number that is another when somebody has changed what was shown."""
    return crc32(repr(fact).encode())


@dataclass(frozen=True, slots=True)
class LockedParagraph:
    """A § that nobody else changes these things at until the commit, as it stands now."""

    facts: MinutesFacts
    place: int
    paragraph: Paragraph

    def stored(self, part: ActKind, row_id: int) -> Any:
        """Return one thing as it stands now, or None."""
        things = getattr(self.facts.at(self.place).deliberation, part)
        return next((thing for thing in things if thing.id == row_id), None)

    def row(self, session: Session, part: ActKind, row_id: int) -> Any:
        """Return the row to write in: the stored one of this §, else a new one, last.

        What somebody has removed meanwhile is written in anew, so that nothing typed is lost.
        """
        kind = _ROWS[part]
        if self.stored(part, row_id) is not None:
            return session.get_one(kind, row_id)
        things = getattr(self.facts.at(self.place).deliberation, part)
        values = {} if part is ActKind.DISSENT else {"position": len(things) + 1}
        return kind(paragraph_id=self.paragraph.id, **values)

    def same(
        self, part: ActKind, mine: Any, version: int, texts: Sequence[tuple[str, str, str]]
    ) -> bool:
        """Say whether nothing is changed; ``texts`` are (form field, label, attribute).

        Raises:
            EditConflict: when somebody else changed it since ``version``, with both texts.
        """
        theirs = self.stored(part, mine.id)
        if theirs is None or mine == theirs:
            return theirs is not None
        now = seen_version(theirs)
        if version != now:
            raise EditConflict(self._both(part, mine, theirs, texts), version=now)
        return False

    def _both(
        self, part: ActKind, mine: Any, theirs: Any, texts: Sequence[tuple[str, str, str]]
    ) -> list[tuple[str, str, str, str]]:
        """Return the texts that differ, or what each says as a whole when no text does."""
        differing = [
            (field, label, getattr(mine, name), getattr(theirs, name))
            for field, label, name in texts
            if getattr(mine, name) != getattr(theirs, name)
        ]
        return differing or [
            ("shown", *self._label_and_words(part, mine), self._label_and_words(part, theirs)[1])
        ]

    def saved(
        self, session: Session, actor: Actor | None, part: ActKind, row: Any, row_id: int
    ) -> None:
        """Put the row in its place and tell it in the log, with what it said before (rule O4)."""
        before = self.stored(part, row_id)
        session.add(row)
        session.flush()
        said = [] if before is None else [self._label_and_words(part, before)]
        verb = "skrev in" if before is None else "ändrade"
        self.note(session, actor, f"{part}_saved", f"{verb} {_NAMES[part]}", replaced=said)

    def removed(self, session: Session, actor: Actor | None, part: ActKind, row_id: int) -> None:
        """Take the row away and tell what it said in the log (rule O4)."""
        said = self._label_and_words(part, self.stored(part, row_id))
        if part is ActKind.PROPOSITION:
            self.keep_turns(session, row_id)
        session.delete(session.get_one(_ROWS[part], row_id))
        session.flush()
        self.note(session, actor, f"{part}_removed", f"tog bort {_NAMES[part]}", replaced=[said])

    def _label_and_words(self, part: ActKind, thing: Any) -> tuple[str, str]:
        return ACT_WORDS[part], act_words(self.facts, self.place, part, thing)

    def moved(
        self, session: Session, actor: Actor | None, part: ActKind, row_id: int, step: int
    ) -> None:
        """Change the order of things; what is gone or cannot go further stays.

        Propositions and ballots have one order together, the others one for each kind.
        """
        happened = self.facts.at(self.place).deliberation
        order: list[tuple[ActKind, int]] = [(part, one.id) for one in getattr(happened, part)]
        if part is ActKind.DISSENT or (part, row_id) not in order:
            return
        if part in {ActKind.PROPOSITION, ActKind.BALLOT}:
            order = [(kind_of(one), one.id) for one in happened.in_turn]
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
                row.put_before = before if before < len(happened.propositions) else None
        self.note(session, actor, f"{part}_moved", f"ändrade ordningen: {_NAMES[part]}")

    def keep_turns(self, session: Session, proposition_id: int = 0) -> None:
        """Keep the ballots in their turn when a new proposition comes last, or one is removed."""
        happened = self.facts.at(self.place).deliberation
        put = [one.id for one in happened.propositions]
        gone = put.index(proposition_id) if proposition_id else None
        for ballot in happened.ballots:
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
        _note(session, actor, self.paragraph, action, where, **details)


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
