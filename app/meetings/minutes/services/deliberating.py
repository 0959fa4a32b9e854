"""Saving a §'s motions, propositions, ballots, dissents and statements.

Everything is checked against who serves at that § when it is saved. The decision follows each
motion, question and ballot that is saved, moved or removed.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import astuple, dataclass, replace
from typing import TYPE_CHECKING, Any, TypeVar

from sqlalchemy import delete, update
from sqlalchemy.orm import Session

from app.association.register.domain.rulings import ruling_to_json
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import editing
from app.kernel.text.swedish import format_day, format_time, join_words
from app.meetings.agenda.domain.agenda import moved
from app.meetings.minutes import models, queries
from app.meetings.minutes.domain import acts, ballots, motions, options
from app.meetings.minutes.domain.drafts import RULING_KEY
from app.meetings.minutes.domain.facts import (
    ActKind,
    BallotFacts,
    CandidateFacts,
    Deliberation,
    DissentFacts,
    MinutesFacts,
    MotionFacts,
    ParagraphFacts,
    PropositionFacts,
    StatementFacts,
    Thing,
)
from app.meetings.minutes.domain.presence import Attendee
from app.meetings.minutes.domain.questions import question_of
from app.meetings.minutes.domain.terms import BallotKind, Majority, MotionKind
from app.meetings.minutes.services.access import note, open_paragraph, own_attendance, writable
from app.meetings.minutes.services.decisions import make_ending, store_decision

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

Row = TypeVar("Row")
_ROWS: dict[ActKind, type[Any]] = {
    ActKind.MOTION: models.Motion,
    ActKind.PROPOSITION: models.Proposition,
    ActKind.BALLOT: models.Ballot,
    ActKind.DISSENT: models.Dissent,
    ActKind.STATEMENT: models.Statement,
}
_NAMES = {
    ActKind.MOTION: "ett yrkande",
    ActKind.PROPOSITION: "en proposition",
    ActKind.BALLOT: "en omröstning",
    ActKind.DISSENT: "en reservation",
    ActKind.STATEMENT: "ett yttrande",
}

_TEXTS = {  # the text fields shown in an edit conflict
    ActKind.MOTION: {"text": "Typ av yrkande"},
    ActKind.PROPOSITION: {"asked": "Frågan", "found": "Vad ordföranden fann"},
    ActKind.BALLOT: {"yes_means": "Ja-röst innebär", "no_means": "Nej-röst innebär"},
    ActKind.DISSENT: {"motivation": "Motivering"},
    ActKind.STATEMENT: {"text": "Texten"},
}


@dataclass(frozen=True, slots=True)
class LockedParagraph:
    """A § and its current facts, locked so that nobody else edits its acts until the commit."""

    facts: MinutesFacts
    place: int
    paragraph: models.Paragraph

    @property
    def happened(self) -> Deliberation:
        """The §'s motions, ballots and other acts."""
        return self.facts.at(self.place).deliberation

    def save(
        self,
        session: Session,
        actor: Actor | None,
        mine: Thing,
        version: int,
        write: Callable[[Row], None],
    ) -> Row:
        """Create or update an act's row through ``write``, unless it is unchanged (rule O4).

        A new act goes last. So does one that somebody has removed meanwhile, so that nothing typed
        is lost.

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
            if version != editing.content_version(theirs):
                raise EditConflict(
                    self._both(mine, theirs), version=editing.content_version(theirs)
                )
        write(row)
        session.add(row)
        session.flush()
        verb, before = ("ändrade", [self._worded(theirs)]) if theirs else ("antecknade", [])
        self.note(session, actor, f"{part}_saved", f"{verb} {_NAMES[part]}", replaced=before)
        self._update_decision(session, part)
        return row

    def _both(self, mine: Thing, theirs: Thing) -> list[tuple[str, str, str, str]]:
        """List the differing texts for an edit conflict, and the full wording if needed."""
        differing = [
            (name, label, getattr(mine, name), getattr(theirs, name))
            for name, label in _TEXTS[mine.part].items()
            if getattr(mine, name) != getattr(theirs, name)
        ]
        if not differing or mine.part in {ActKind.BALLOT, ActKind.PROPOSITION}:
            differing.append(("", *self._worded(mine), self._worded(theirs)[1]))
        return differing

    def removed(self, session: Session, actor: Actor | None, part: ActKind, row_id: int) -> None:
        """Delete an act's row, and keep its wording in the audit log (rule O4)."""
        said = self._worded(self.happened.find(part, row_id))
        if part is ActKind.PROPOSITION:
            self.close_gap(session, row_id)
        session.delete(session.get_one(_ROWS[part], row_id))
        session.flush()
        self.note(session, actor, f"{part}_removed", f"tog bort {_NAMES[part]}", replaced=[said])
        self._update_decision(session, part)

    def _update_decision(self, session: Session, part: ActKind) -> None:
        if part in {ActKind.MOTION, ActKind.PROPOSITION, ActKind.BALLOT}:
            store_decision(session, self.paragraph)

    def _worded(self, thing: Thing) -> tuple[str, str]:
        return acts.ACT_WORDS[thing.part], acts.act_words(self.facts, self.place, thing)

    def moved(
        self, session: Session, actor: Actor | None, part: ActKind, row_id: int, step: int
    ) -> None:
        """Move an act ``step`` places; does nothing if it is gone or cannot go further.

        Propositions and ballots share one order; each other kind has its own.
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
        self._update_decision(session, part)

    def close_gap(self, session: Session, proposition_id: int) -> None:
        """Keep the ballots in order when a proposition is removed."""
        index = [each.id for each in self.happened.propositions].index(proposition_id)
        for ballot in self.happened.ballots:
            if ballot.put_before is not None and ballot.put_before > index:
                session.get_one(models.Ballot, ballot.id).put_before = ballot.put_before - 1

    def make_room(self, session: Session, question: options.Question) -> None:
        """Keep ballots ahead of a new proposition, except one on that same question."""
        paragraph, count = self.facts.at(self.place), len(self.happened.propositions)
        is_put = any(
            question_of(paragraph, each) == question for each in self.happened.propositions
        )
        follows = False
        for ballot in self.happened.ballots:
            if ballot.put_before is None:
                follows = follows or (question_of(paragraph, ballot) == question and not is_put)
                session.get_one(models.Ballot, ballot.id).put_before = count + follows

    def turn_of(self, ballot: BallotFacts) -> int | None:
        """Return how many propositions come before a new ballot; None is all of them.

        It follows the proposition on its question, and any earlier ballot that has no proposition,
        such as a kontravotering.
        """
        paragraph, put = self.facts.at(self.place), self.happened.propositions
        question = question_of(paragraph, ballot)
        same = [
            number
            for number, each in enumerate(put, start=1)
            if question and question_of(paragraph, each) == question
        ]
        put_questions = {question_of(paragraph, each) for each in put}
        earlier = [
            other.put_before or len(put)
            for other in self.happened.ballots
            if question_of(paragraph, other) not in put_questions
        ]
        turn = max([*same, *earlier]) if same else len(put)
        return turn if turn < len(put) else None

    def note(
        self, session: Session, actor: Actor | None, action: str, sentence: str, **details: Any
    ) -> None:
        """Write an audit entry about the §."""
        where = f"{sentence} i ”{self.paragraph.heading}”"
        note(session, actor, self.paragraph, action, where, **details)


def lock_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> LockedParagraph:
    """Lock an editable § until the commit, and return it with freshly loaded facts.

    Raises:
        DomainError: ``minutes.not_open``; NotFound for another meeting's §.
    """
    writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    session.flush()
    session.refresh(paragraph, with_for_update={"of": models.Paragraph})
    _forget(session)
    facts = queries.minutes_whole(session, meeting.id)
    return LockedParagraph(facts, facts.by_id(paragraph_id).place, paragraph)


def _forget(session: Session) -> None:
    """Expire the act rows loaded before the lock, so that they are read again."""
    session.flush()
    for row in list(session.identity_map.values()):
        if isinstance(row, tuple(_ROWS.values())):
            session.expire(row)


_STRANGER = "Någon utanför närvaron"


def checked_ballot(facts: MinutesFacts, place: int, ballot: BallotFacts) -> BallotFacts:
    """Validate a ballot and return it normalized for storing (rules K1, K10, K12, F14, F15).

    Raises:
        DomainError: as :func:`app.meetings.minutes.services.save_ballot` says.
    """
    is_election = ballot.kind is BallotKind.ELECTION
    kept = _election(ballot) if is_election else _question(facts.at(place), ballot)
    wrong = [person.name for person in ballots.not_entitled(facts, place, kept)]
    if wrong:
        raise DomainError("ballot.not_serving", name=join_words(wrong))
    _check_strangers(facts, kept)
    if kept.majority is not Majority.SIMPLE and not facts.charter.qualified_majorities.strip():
        raise DomainError("ballot.majority_not_in_charter", field="majority")  # rule F15
    if ballots.too_many(facts, place, kept):
        raise DomainError("ballot.too_many", number=ballots.voters(facts, place, kept))
    if ballots.chair_abstains_at_tie(facts, place, kept):
        raise DomainError("ballot.chair_abstains")  # rule K1
    return _decided(facts, place, kept)


def _check_strangers(facts: MinutesFacts, ballot: BallotFacts) -> None:
    """Refuse votes by people of another meeting."""
    if not {key for key, _ in ballot.votes} <= {person.id for person in facts.attendees}:
        raise DomainError("ballot.not_serving", name=_STRANGER)


def _question(paragraph: ParagraphFacts, ballot: BallotFacts) -> BallotFacts:
    question = question_of(paragraph, ballot)
    if question is None:
        raise DomainError("question.unknown", field="sides")
    yes, no = ballot.yes_means.strip().rstrip("."), ballot.no_means.strip().rstrip(".")
    for name, text in (("yes_means", yes), ("no_means", no)):
        if not text and question == options.POINT_OF_ORDER:
            raise DomainError("ballot.meaning_missing", field=name)
    kept = replace(ballot, yes_means=yes, no_means=no, candidates=(), lot_fell_on="")
    if ballot.secret:
        return replace(kept, votes=())
    votes = tuple(sorted(dict(ballot.votes).items()))
    return replace(kept, votes=votes, yes_count=None, no_count=None, abstain_count=None)


def _election(ballot: BallotFacts) -> BallotFacts:
    named = [CandidateFacts(one.name.strip(), one.votes) for one in ballot.candidates]
    candidates = tuple(one for one in named if one.name)
    names = {one.name.casefold() for one in candidates}
    if len(names) < len(candidates):
        raise DomainError("ballot.candidate_twice", field="candidates")
    if not candidates:
        raise DomainError("ballot.candidate_missing", field="candidates")
    return replace(
        ballot,
        yes_means="",
        no_means="",
        yes=None,
        no=None,
        majority=Majority.SIMPLE,
        votes=(),
        yes_count=None,
        no_count=None,
        abstain_count=ballot.abstain_count if ballot.secret else None,
        casting=None,
        candidates=candidates,
        lot_fell_on=ballot.lot_fell_on.strip(),
    )


def _decided(facts: MinutesFacts, place: int, ballot: BallotFacts) -> BallotFacts:
    """Keep a casting vote and a lot only where the votes are equal (rule F14)."""
    found = ballots.result(facts, place, ballot)
    if not found.tie:
        return replace(ballot, casting=None, lot_fell_on="")
    if ballot.lot_fell_on and ballot.lot_fell_on not in found.tied:
        raise DomainError("ballot.lot_outside", field="lot_fell_on", names=join_words(found.tied))
    return ballot


_LEADING_ATT = re.compile(r"^att\s+", re.IGNORECASE)


def _phrase(text: str) -> str:
    """Strip a leading "att" and a final full stop, for use in the middle of a sentence."""
    return _LEADING_ATT.sub("", text.strip()).rstrip(".").strip()


def save_motion(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    motion: MotionFacts,
    version: int = 0,
) -> models.Motion:
    """Create or update a motion; ``motion.id`` is 0 for a new one (rule K3).

    ``motion.text`` follows "yrkar att". A withdrawn one is kept and never printed.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``motion.mover_missing`` or ``motion.mover_not_serving`` on ``movers``,
            ``motion.text_missing`` on ``text``; on ``parts``, ``target`` or ``until``;
            ``minutes.not_open``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    mine = _tidy_motion(at.facts.at(at.place), motion)
    _check_motion(at.facts, at.place, mine)
    if mine.ending:
        chosen = mine.ending
        if chosen.until is not None and chosen.until <= meeting.held_on:
            raise DomainError("outcome.day_passed", field="until", day=format_day(meeting.held_on))
        ending = make_ending(
            session, meeting, motions.POSTPONING[mine.kind], chosen.reason, chosen.until
        )
        mine = replace(mine, ending=ending if ending.reason or ending.until else None)

    def write(row: models.Motion) -> None:
        row.kind, row.text, row.withdrawn = mine.kind, mine.text, mine.withdrawn
        row.part_keys, row.target_id = list(mine.keys) or None, mine.target_id
        row.ruling = ruling_to_json(mine.ruling)
        row.ending = mine.ending.to_json() if mine.ending else None
        row.movers = [own_attendance(session, meeting, key) for key in mine.movers]

    return at.save(session, actor, mine, version, write)


def _tidy_motion(paragraph: ParagraphFacts, motion: MotionFacts) -> MotionFacts:
    """Return the motion without what its kind has no use for.

    An amendment must name what it replaces, unless there is only one thing that it can replace.
    """
    kind, parts = motion.kind, paragraph.draft.parts
    target_id = motion.target_id if kind in motions.TAKES_SIDES else None
    names_parts = kind not in {MotionKind.APPROVAL, MotionKind.ADDITION} and target_id is None
    keys = motion.keys if names_parts else ()
    if not set(keys) <= parts.keys():
        raise DomainError("motion.parts_gone", field="parts")
    if kind is MotionKind.AMENDMENT and not keys and len(parts) > 1 and not motion.withdrawn:
        raise DomainError("motion.parts_missing", field="parts")
    keys = paragraph.draft.narrow(keys)
    others = {other.id for other in paragraph.deliberation.motions if other.id != motion.id}
    if target_id not in {None, *others}:
        raise DomainError("motion.target_gone", field="target")
    replaces_ruling = kind is MotionKind.AMENDMENT and motions.overlap(keys, [RULING_KEY])
    needs_ruling = RULING_KEY in parts and (
        replaces_ruling or (kind is MotionKind.REJECTION and RULING_KEY in keys)
    )
    ruling = motion.ruling if replaces_ruling else None
    if needs_ruling and ruling is None and not motion.withdrawn:
        raise DomainError("motion.ruling_missing", field="ruling_verdict")
    return replace(
        motion,
        text=_phrase(motion.text),
        movers=tuple(sorted(set(motion.movers))),
        keys=keys,
        target_id=target_id,
        ruling=ruling,
        ending=motion.ending if kind in motions.POSTPONING else None,
    )


def _check_motion(facts: MinutesFacts, place: int, motion: MotionFacts) -> None:
    if not motion.movers:
        raise DomainError("motion.mover_missing", field="movers")
    if motion.kind in motions.NEEDS_TEXT and not (motion.text or motion.ruling):
        raise DomainError("motion.text_missing", field="text")
    if not motion.withdrawn:
        may = motions.may_move(facts.table, place)
        _refuse_outsiders("motion.mover_not_serving", "movers", facts, motion.movers, may)


def _refuse_outsiders(
    code: str, field: str, facts: MinutesFacts, wanted: Iterable[int], may: Iterable[Attendee]
) -> None:
    """Raise a DomainError naming any of the attendees who are not eligible."""
    allowed = {person.id for person in may}
    wrong = [key for key in wanted if key not in allowed]
    if wrong:
        raise DomainError(code, field=field, name=join_words(facts.names(wrong)) or _STRANGER)


def save_proposition(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    proposition: PropositionFacts,
    version: int = 0,
) -> models.Proposition:
    """Create or update a proposition: the chair's question and finding (rule K3).

    Custom wording is optional except in a point of order: ``asked`` follows "ställer proposition
    på", ``found`` follows "finner att".

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``proposition.asked_missing`` on ``asked``, ``proposition.found_missing`` on
            ``found``, ``question.unknown`` on ``finding``; ``minutes.not_open``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    asked, found = proposition.asked.strip().rstrip("."), _phrase(proposition.found)
    question = question_of(at.facts.at(at.place), proposition)
    if question is None or proposition.winner is None or proposition.loser is None:
        raise DomainError("question.unknown", field="finding")
    winner, loser = proposition.winner, proposition.loser
    if not asked and question == options.POINT_OF_ORDER:
        raise DomainError("proposition.asked_missing", field="asked")
    if not found and question == options.POINT_OF_ORDER:
        raise DomainError("proposition.found_missing", field="found")

    def write(row: models.Proposition) -> None:
        if at.happened.find(proposition.part, proposition.id) is None:
            at.make_room(session, question)
        row.asked, row.found = asked, found
        row.winner_kind, row.winner_motion_id = winner.kind, winner.motion_id
        row.loser_kind, row.loser_motion_id = loser.kind, loser.motion_id

    return at.save(session, actor, replace(proposition, asked=asked, found=found), version, write)


def save_ballot(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    ballot: BallotFacts,
    version: int = 0,
) -> models.Ballot:
    """Create or update a ballot; saving the same twice changes nothing (F14, F15).

    Only those who serve at the § and take part in the decision have a vote, one each. A casting
    vote and a lot are kept only where the votes are equal; a ballot may wait for them.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``question.unknown``, ``ballot.meaning_missing``,
            ``ballot.not_serving``, ``ballot.too_many``,
            ``ballot.chair_abstains`` (rule K1), ``ballot.candidate_twice``,
            ``ballot.lot_outside``, ``ballot.majority_not_in_charter`` on ``majority`` (rule F15);
            ``minutes.not_open``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    mine = checked_ballot(at.facts, at.place, ballot)

    def write(row: models.Ballot) -> None:
        if at.happened.find(mine.part, mine.id) is None:
            row.put_before = at.turn_of(mine)
        apart = {"id", "put_before", "votes", "candidates", "yes", "no"}
        for name in set(mine.__match_args__) - apart:
            setattr(row, name, getattr(mine, name))
        row.yes_kind, row.yes_motion_id = astuple(mine.yes) if mine.yes else (None, None)
        row.no_kind, row.no_motion_id = astuple(mine.no) if mine.no else (None, None)
        _write_votes(row, mine)
        _write_candidates(session, row, mine)

    return at.save(session, actor, mine, version, write)


def _write_votes(row: models.Ballot, ballot: BallotFacts) -> None:
    """Replace a ballot's votes, reusing rows so that each voter has exactly one."""
    wanted = dict(ballot.votes)
    for vote in list(row.votes):
        if vote.attendance_id in wanted:
            vote.choice = wanted.pop(vote.attendance_id)
        else:
            row.votes.remove(vote)
    row.votes += [models.Vote(attendance_id=key, choice=choice) for key, choice in wanted.items()]


def _write_candidates(session: Session, row: models.Ballot, ballot: BallotFacts) -> None:
    wanted = [(one.name, one.votes) for one in ballot.candidates]
    if wanted == [(one.name, one.votes) for one in row.candidates]:
        return
    row.candidates = []
    session.flush()  # positions are unique: the old ones go first
    row.candidates = [
        models.Candidate(position=position, name=name, votes=votes)
        for position, (name, votes) in enumerate(wanted, start=1)
    ]


def set_not_taking_part(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    attendance_ids: Iterable[int],
) -> None:
    """Set who takes no part in a §'s decision, which is not the same as abstaining (rule K1).

    Raises:
        DomainError: ``deliberating.not_serving``, ``deliberating.has_voted`` or
            ``deliberating.has_dissented`` on ``people``; ``minutes.not_open``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    wanted = set(attendance_ids)
    happened = at.happened
    if wanted == set(happened.not_taking_part):
        return
    new = wanted - set(happened.not_taking_part)
    serving = at.facts.table.servers(at.place, "")
    _refuse_outsiders("deliberating.not_serving", "people", at.facts, new, serving)
    voted = {key for ballot in happened.ballots for key, _ in ballot.votes}
    dissented = {dissent.attendee_id for dissent in happened.dissents}
    _refuse_those_in("deliberating.has_voted", at.facts, wanted & voted)
    _refuse_those_in("deliberating.has_dissented", at.facts, wanted & dissented)
    session.execute(
        delete(models.NonParticipation).where(models.NonParticipation.paragraph_id == paragraph_id)
    )
    session.expire_all()
    session.add_all(
        models.NonParticipation(paragraph_id=paragraph_id, attendance_id=key)
        for key in sorted(wanted)
    )
    at.note(session, actor, "not_taking_part", "ändrade vilka som inte deltar i beslutet")


def _refuse_those_in(code: str, facts: MinutesFacts, wrong: set[int]) -> None:
    if names := facts.names(wrong):
        raise DomainError(code, field="people", name=join_words(names))


def save_dissent(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    dissent: DissentFacts,
    version: int = 0,
) -> models.Dissent:
    """Create or update a dissent (rule K2, KL 4:27).

    Only by one who took part in the decision, notified while the meeting went on; the motivation
    may come later, as long as the minutes are written.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``dissent.not_taking_part`` or ``dissent.twice`` on ``person``,
            ``dissent.late`` on ``notified_at``; ``minutes.not_open``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    mine = replace(dissent, motivation=dissent.motivation.strip())
    _check_dissent(at, mine)

    def write(row: models.Dissent) -> None:
        row.attendance_id, row.motion_id = mine.attendee_id, mine.motion_id
        row.notified_at, row.motivation = mine.notified_at, mine.motivation

    return at.save(session, actor, mine, version, write)


def _check_dissent(at: LockedParagraph, dissent: DissentFacts) -> None:
    facts, happened = at.facts, at.happened
    may = acts.may_dissent(facts, at.place)
    _refuse_outsiders("dissent.not_taking_part", "person", facts, [dissent.attendee_id], may)
    others = [one.attendee_id for one in happened.dissents if one.id != dissent.id]
    if dissent.attendee_id in others:
        raise DomainError("dissent.twice", field="person")
    if not acts.in_time(facts, dissent.notified_at):
        when = f"från kl. {format_time(facts.opened_at or facts.starts_at)}"
        if facts.closed_at:
            when = f"{when.removeprefix('från ')}–{format_time(facts.closed_at)}"
        raise DomainError("dissent.late", field="notified_at", when=when)
    if dissent.motion_id not in {None, *(one.id for one in happened.motions)}:
        raise DomainError("dissent.motion_gone", field="motion")


def save_statement(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    statement: StatementFacts,
    version: int = 0,
) -> models.Statement:
    """Create or update a särskilt yttrande or a note for the minutes.

    Raises:
        EditConflict: when somebody else changed it since ``version``.
        DomainError: ``statement.text_missing`` on ``text``; ``minutes.not_open``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    mine = replace(statement, text=statement.text.strip())
    if not mine.text:
        raise DomainError("statement.text_missing", field="text")
    if mine.attendee_id is not None:
        own_attendance(session, meeting, mine.attendee_id)

    def write(row: models.Statement) -> None:
        row.kind, row.text, row.attendance_id = mine.kind, mine.text, mine.attendee_id

    return at.save(session, actor, mine, version, write)


def remove_from_paragraph(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    part: ActKind,
    row_id: int,
) -> None:
    """Remove a motion, proposition, ballot, dissent or statement, if it still exists.

    Its wording is kept in the audit log (rule O4). A dissent in favour of a removed motion remains,
    without the link.

    Raises:
        DomainError: ``motion.in_question``.
    """
    at = lock_paragraph(session, meeting, paragraph_id)
    if at.happened.find(part, row_id) is None:
        return
    if part is ActKind.MOTION:
        if row_id in _referenced_motions(at.happened):
            raise DomainError("motion.in_question")
        speaks_for = models.Dissent.motion_id == row_id
        session.execute(update(models.Dissent).where(speaks_for).values(motion_id=None))
    at.removed(session, actor, part, row_id)


def _referenced_motions(happened: Deliberation) -> set[int | None]:
    sides = [side for each in happened.propositions for side in (each.winner, each.loser)]
    sides += [side for ballot in happened.ballots for side in (ballot.yes, ballot.no)]
    targets = {motion.target_id for motion in happened.motions}
    return targets | {side.motion_id for side in sides if side}


def move_in_paragraph(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    part: ActKind,
    row_id: int,
    step: int,
) -> None:
    """Move a motion, question, ballot or statement ``step`` places, as far as it goes."""
    at = lock_paragraph(session, meeting, paragraph_id)
    at.moved(session, actor, part, row_id, step)
