"""Saving what the chair finds at a §, and taking it back."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.kernel.actor import Actor
from app.minutes import queries
from app.minutes.domain import leading
from app.minutes.domain.facts import ActKind, MinutesFacts, ParagraphFacts, PropositionFacts
from app.minutes.domain.leading import Consequence, Side
from app.minutes.domain.terms import Outcome
from app.minutes.services.access import open_paragraph
from app.minutes.services.deliberating import remove_from_paragraph, save_proposition
from app.minutes.services.outcomes import set_outcome, write_decision

if TYPE_CHECKING:
    from app.meetings.models import Meeting


@dataclass(frozen=True, slots=True)
class AtParagraph:
    """The chair at one § of a meeting that goes on."""

    session: Session
    actor: Actor
    meeting: Meeting
    paragraph_id: int

    def save_finding(self, side: Side, asked: str | None) -> Consequence:
        """Save the answer to the question that the chair saw; a second tap answers no other.

        A question between several motions stands in the minutes, unless a vote tells it already.
        """
        facts, paragraph = self._read()
        said = leading.to_say(facts, paragraph.place)
        if said is None or said.question.asked != asked:
            return Consequence()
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

    def undo(self) -> Consequence:
        """Take back the last thing that was found, and what followed from it."""
        facts, paragraph = self._read()
        if not leading.may_undo(facts, paragraph.place):
            return Consequence()
        follows = self._take_back(facts, paragraph)
        _, now = self._read()
        row = open_paragraph(self.session, self.meeting, self.paragraph_id)
        row.from_proposal = bool(now.proposal) and now.clauses == now.proposal
        return follows

    def _take_back(self, facts: MinutesFacts, paragraph: ParagraphFacts) -> Consequence:
        last = leading.last_answer(facts, paragraph.place)
        self.set_outcome(Outcome.NONE)
        # Plain approval is no proposition in the minutes: it was the outcome alone.
        left = leading.unanswered(facts, paragraph.place)
        if last is None or (paragraph.outcome is Outcome.DECIDED and left and not left[0].found_no):
            return Consequence()
        remove_from_paragraph(
            self.session, part=ActKind.PROPOSITION, row_id=last.act.id, **self._about
        )
        follows = leading.taken_back(paragraph, last.question)
        self._save(follows)
        return follows

    def set_outcome(self, outcome: Outcome) -> None:
        """Save what became of the matter."""
        set_outcome(self.session, outcome=outcome, **self._about)

    def _save(self, follows: Consequence) -> None:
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
