"""What becomes of a matter, as the secretary writes or the chair finds it; and its way back."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import WaitingReason
from app.meetings.minutes import queries
from app.meetings.minutes.domain import leading, outcomes
from app.meetings.minutes.domain.facts import (
    ActKind,
    MinutesFacts,
    ParagraphFacts,
    PropositionFacts,
)
from app.meetings.minutes.domain.freezing import AttestedMinutes
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import writing
from app.meetings.minutes.services.access import note, open_paragraph, writable
from app.meetings.minutes.services.deliberating import remove_from_paragraph, save_proposition
from app.meetings.minutes.services.writing import decide

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def write_decision(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    clauses: Sequence[str],
) -> Paragraph:
    """Let these att-satser be the decision, with the one that it is attested at once (rule IMM).

    Raises:
        DomainError: ``minutes.not_open``.
    """
    paragraph = open_paragraph(session, meeting, paragraph_id)
    kept = {outcomes.IMMEDIATE_CLAUSE} & set(paragraph.texts) - set(clauses)
    return decide(session, actor, paragraph, [*clauses, *kept])


def add_clause(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, clause: str
) -> Paragraph:
    """Add an att-sats last in a decision, before the one that it is attested at once (rule IMM).

    One that stands there already is not added again.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    paragraph = open_paragraph(session, meeting, paragraph_id)
    if clause in paragraph.texts:
        return paragraph
    return decide(session, actor, paragraph, outcomes.with_clause(paragraph.texts, clause))


def remove_clause(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, clause: str
) -> Paragraph:
    """Take an att-sats out of a decision; one that has been rewritten stays.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    paragraph = open_paragraph(session, meeting, paragraph_id)
    wanted = [text for text in paragraph.texts if text != clause]
    return decide(session, actor, paragraph, wanted)


_REASONS = {
    Outcome.TABLED: WaitingReason.TABLED,
    Outcome.REFERRED_BACK: WaitingReason.REFERRED_BACK,
}


def set_outcome(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    outcome: Outcome,
    reason: str = "",
    until: date | None = None,
    part: Sequence[str] | None = None,
) -> Paragraph:
    """Say what became of the matter, and write the usual att-sats into the decision.

    ``reason`` is to whom or what for a matter is referred back, ``until`` the day that it is
    tabled until; without a day it is tabled until the next meeting. ``part`` holds the att-satser
    that alone are put off, none for the whole matter; without it the words of the decision tell.
    The att-sats can be edited afterwards.

    Raises:
        DomainError: ``outcome.no_quorum`` without quorum for what is a decision (rule F13);
            ``outcome.no_reason`` on ``reason``; ``outcome.day_passed`` on ``until``;
            ``outcome.numbered_immediately``; ``minutes.not_open``.
    """
    writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    facts = queries.minutes_whole(session, meeting.id)
    here = facts.by_id(paragraph.id)
    ending = _ending(session, meeting, outcome, reason, until)
    _check(facts, here, ending)
    clauses = outcomes.clauses_after(ending, paragraph.texts, here.proposal, part)
    gone = [("Att-sats", text) for text in paragraph.texts if text not in clauses]
    decide(session, actor, paragraph, clauses)
    write_ending(paragraph, ending)
    session.flush()
    word = outcomes.ending_words(ending) or outcomes.OUTCOME_WORDS[outcome]
    note(session, actor, paragraph, "outcome", f"angav utfallet: {word.rstrip('.')}", replaced=gone)
    return paragraph


def _ending(
    session: Session, meeting: Meeting, outcome: Outcome, reason: str, until: date | None
) -> outcomes.Ending:
    """Return what was chosen, without what that outcome has no use for."""
    if outcome is Outcome.REFERRED_BACK:
        return outcomes.Ending(outcome, reason=reason.strip())
    if outcome is not Outcome.TABLED or until is None:
        return outcomes.Ending(outcome)
    met = agenda_queries.meeting_that_day(session, body_id=meeting.body_id, day=until)
    return outcomes.Ending(outcome, until=until, at_meeting=met is not None)


def _check(facts: MinutesFacts, here: ParagraphFacts, ending: outcomes.Ending) -> None:
    quorum = facts.table.quorum(here.place).reached
    if ending.outcome not in outcomes.outcomes_offered(quorum=quorum):
        raise DomainError("outcome.no_quorum", field="outcome", body=facts.body_name)
    if ending.outcome is Outcome.WITHDRAWN and here.at_once:
        raise DomainError("outcome.numbered_immediately", field="outcome")
    if ending.outcome is Outcome.REFERRED_BACK and not ending.reason:
        raise DomainError("outcome.no_reason", field="reason")
    if ending.until is not None and ending.until <= facts.held_on:
        raise DomainError("outcome.day_passed", field="until", day=format_day(facts.held_on))


def write_ending(paragraph: Paragraph, ending: outcomes.Ending) -> None:
    """Keep what became of the matter on its §."""
    paragraph.outcome = ending.outcome
    paragraph.outcome_reason = ending.reason
    paragraph.tabled_until = ending.until


def follow_words(session: Session, actor: Actor | None, paragraph: Paragraph) -> None:
    """Let the outcome be what the decision says, since it was worded elsewhere.

    A § that is attested at once keeps the att-sats that says so (rule IMM).
    """
    said = outcomes.ending_in(paragraph.texts)
    write_ending(paragraph, said or outcomes.Ending(Outcome.DECIDED))
    if paragraph.at_once and outcomes.IMMEDIATE_CLAUSE not in paragraph.texts:
        decide(session, actor, paragraph, [*paragraph.texts, outcomes.IMMEDIATE_CLAUSE])
    session.flush()


def set_closed_doors(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, closed: bool
) -> Paragraph:
    """Say whether the matter was dealt with behind closed doors.

    Raises:
        DomainError: ``minutes.not_open``.
    """
    writable(session, meeting)
    paragraph = open_paragraph(session, meeting, paragraph_id)
    if paragraph.behind_closed_doors is closed:
        return paragraph
    paragraph.behind_closed_doors = closed
    words = "inom stängda dörrar" if closed else "inom öppna dörrar"
    note(session, actor, paragraph, "doors", f"angav att ärendet behandlas {words}")
    return paragraph


def bring_back(session: Session, _actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Let what was tabled or referred back wait for a meeting, once, when minutes are attested.

    What comes back by a way of its own, as applications and decisions to notify do, is left to
    that. A § attested at once comes back when it is, not with the whole minutes (rule IMM).
    """
    facts = queries.minutes_whole(session, minutes.meeting_id)
    for one in facts.paragraphs:
        told = one.id == minutes.paragraph_id or (
            minutes.paragraph_id is None and one.immediate_version is None
        )
        if told and one.outcome in outcomes.RETURNS and not _returns_itself(session, one):
            for count, back in enumerate(outcomes.returning(one), start=1):
                _wait(session, facts, one, back, "" if count == 1 else f":{count}")


def _returns_itself(session: Session, one: ParagraphFacts) -> bool:
    if one.case_id is not None and any(register.returns_itself(session, one.case_id)):
        return True
    points = [line for line in one.background.splitlines() if line.strip()]
    notified = [
        matter.heading
        for matter in agenda_queries.matters_of_item(session, one.agenda_item_id or 0)
        if matter.reason is WaitingReason.NOTIFICATION
    ]
    return bool(notified) and all(any(name in point for name in notified) for point in points)


def _wait(
    session: Session, facts: MinutesFacts, one: ParagraphFacts, back: outcomes.Returning, which: str
) -> None:
    agenda_services.wait(
        session,
        actor=None,
        body_id=facts.body_id,
        reason=_REASONS[back.ending.outcome],
        kind=one.kind,
        heading=one.heading,
        background=one.background,
        marked_up=one.marked_up,
        clauses=back.clauses,
        case_id=one.case_id,
        presenter=one.presenter,
        not_before=back.ending.until,
        told=f"{one.label}, {format_day(facts.held_on)}",
        earlier_item_id=one.agenda_item_id,
        source=f"paragraph:{one.id}{which}",
    )


def write_case_decision(
    session: Session, actor: Actor, case_id: int, clauses: Sequence[str], earlier: Sequence[str]
) -> int:
    """Write a decision's att-satser into the open minutes' § about a case; return how many §§.

    Of several §§ about it in the same meeting the first one that decides gets them. Minutes that
    are frozen are left alone. The outcome of the § follows the words. A § that has them all
    loses only those that they replace, the ``earlier``; what another loses stands in the log.

    Raises:
        DomainError: ``minutes.proposal_fell``.
    """
    rows = writing.open_paragraphs_about(session, case_id)
    for row in rows:
        facts = queries.minutes_whole(session, row.meeting_id)
        one = facts.by_id(row.id)
        if leading.restores_what_fell(facts, one.place, clauses):
            raise DomainError("minutes.proposal_fell", paragraph=one.label)
        others = [text for text in row.texts if text not in (*clauses, *earlier)]
        whole = set(clauses) <= set(row.texts)
        kept = [text for text in row.texts if text in (*clauses, *others)]
        decide(session, actor, row, kept if whole else clauses)
        if others and not whole:
            gone = [("Att-sats", text) for text in others]
            note(session, actor, row, "worded", "skrev in beslutet från ansökan", replaced=gone)
        follow_words(session, actor, row)
    return len(rows)


@dataclass(frozen=True, slots=True)
class AtParagraph:
    """The chair at one § of a meeting that goes on."""

    session: Session
    actor: Actor
    meeting: Meeting
    paragraph_id: int

    def save_finding(self, side: leading.Side, asked: str | None) -> leading.Consequence:
        """Save the answer to the question that the chair saw; a second tap answers no other.

        A question between several motions stands in the minutes, unless a vote tells it already.
        """
        facts, paragraph = self._read()
        said = leading.next_words(facts, paragraph.place)
        if said is None or said.question.asked != asked:
            return leading.Consequence()
        question, side = said.question, said.settled or side
        if question.found_no and not said.settled:
            put = PropositionFacts(0, question.asked, leading.found(question, side))
            save_proposition(self.session, proposition=put, **self._about)
        follows = leading.consequence(paragraph, question, side)
        self._save(follows)
        if follows.by_hand:
            return follows
        if follows.outcome is not Outcome.NONE:
            self.set_outcome(follows.outcome)
        elif all(one == question for one in leading.unanswered(facts, paragraph.place)):
            self.set_outcome(Outcome.DECIDED)
        return follows

    def undo(self) -> leading.Consequence:
        """Take back the last thing that was found, and what followed from it."""
        facts, paragraph = self._read()
        if not leading.may_undo(facts, paragraph.place):
            return leading.Consequence()
        follows = self._take_back(facts, paragraph)
        _, now = self._read()
        row = open_paragraph(self.session, self.meeting, self.paragraph_id)
        row.from_proposal = bool(now.proposal) and now.clauses == now.proposal
        return follows

    def _take_back(self, facts: MinutesFacts, paragraph: ParagraphFacts) -> leading.Consequence:
        last = leading.last_answer(facts, paragraph.place)
        self.set_outcome(Outcome.NONE)
        # Plain approval is no proposition in the minutes: it was the outcome alone.
        left = leading.unanswered(facts, paragraph.place)
        if last is None or (paragraph.outcome is Outcome.DECIDED and left and not left[0].found_no):
            return leading.Consequence()
        remove_from_paragraph(
            self.session, part=ActKind.PROPOSITION, row_id=last.act.id, **self._about
        )
        follows = leading.taken_back(paragraph, last.question)
        self._save(follows)
        return follows

    def set_outcome(self, outcome: Outcome) -> None:
        """Save what became of the matter."""
        set_outcome(self.session, outcome=outcome, **self._about)

    def _save(self, follows: leading.Consequence) -> None:
        if follows.reopens:
            self.set_outcome(Outcome.NONE)
        if follows.clauses is not None:
            write_decision(self.session, clauses=follows.clauses, **self._about)

    def _read(self) -> tuple[MinutesFacts, ParagraphFacts]:
        facts = queries.minutes_whole(self.session, self.meeting.id)
        return facts, facts.by_id(self.paragraph_id)

    @property
    def _about(self) -> dict[str, Any]:
        return {"actor": self.actor, "meeting": self.meeting, "paragraph_id": self.paragraph_id}
