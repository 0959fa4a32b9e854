"""Read the stored facts that an authority needs to check a ruling. Read-only."""

from dataclasses import dataclass
from datetime import date

from app.association.register.domain.authority import DelegateRuling, Origin
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, MatterStage
from app.association.register.services.hooks import find_funding_case
from app.decisions.matters import queries
from app.decisions.matters.queries import between_meetings, missing_rulings
from app.decisions.matters.services import lifecycle, ruling_corrections
from app.decisions.matters.services.between_meetings import find_delegate_ruling
from app.decisions.matters.services.matter import Matter
from app.kernel.database import db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import OptionKind

_PROCEDURAL = frozenset({OptionKind.TODAY, OptionKind.ORDER_FOR, OptionKind.ORDER_AGAINST})


@dataclass(frozen=True)
class StoredSituation:
    """Implements ``authority.Situation``, which describes each property."""

    matter: Matter
    decision: DecisionRecorded

    @property
    def day(self) -> date:
        return self.decision.meeting_on

    @property
    def is_open_to_body(self) -> bool:
        matter = self.matter
        is_being_prepared = matter.is_undecided and matter.stage is MatterStage.PREPARING
        if is_being_prepared and any(effect.record_id >= self.decision.record_id for effect in matter.list_effects()):
            return False  # it was referred back, so only a later § decides it
        return matter.accepts_ruling and matter.is_decided_by(self.decision.body_id)

    @property
    def has_later_ruling(self) -> bool:
        return lifecycle.has_later_ruling(self.matter, self.decision)

    @property
    def lacks_signatures(self) -> bool:
        return queries.lacks_signatures(self.matter.session, self.decision.record_id)

    @property
    def takes_statement(self) -> bool:
        decision = self.decision
        if decision.text_only and self.matter.may_rest_on_text(decision):
            return True
        if decision.ruling is not None:
            return not queries.list_applied(self.matter.session, decision.case_id, decision.record_id)
        if decision.paragraph_id is None or find_funding_case(self.matter.session, decision.case_id) is None:
            return False
        return bool(missing_rulings.list_unconfirmed_clauses(self.matter.session, decision.paragraph_id))

    @property
    def signed_with(self) -> MatterRuling | None:
        return self.decision.ruling

    @property
    def is_doubted(self) -> bool:
        return self.decision.ruling is not None and bool(
            ruling_corrections.list_open_finding_kinds(self.matter, self.decision)
        )

    def is_within_paragraph(self, ruling: MatterRuling) -> bool:
        return ruling_corrections.is_within_paragraph(self.matter, self.decision, ruling)

    @property
    def in_effect(self) -> MatterRuling | None:
        return self.matter.find_ruling_in_effect(self.decision.record_id)

    @property
    def delegate_ruling(self) -> DelegateRuling | None:
        return find_delegate_ruling(self.matter)

    @property
    def as_signed(self) -> MatterRuling | None:
        for row in reversed(queries.list_applied(self.matter.session, self.decision.case_id, self.decision.record_id)):
            if row.origin is not Origin.CORRECTION:
                return MatterRuling.from_json(row.content)
        return self.decision.ruling or self.in_effect

    @property
    def was_put(self) -> bool:
        session, paragraph_id = self.matter.session, db.require(self.decision.paragraph_id)
        facts = minutes.load_minutes(session, minutes.get_paragraph(session, paragraph_id).meeting_id)
        deliberation = facts.by_id(paragraph_id).deliberation
        questions = [(proposition.winner, proposition.loser) for proposition in deliberation.propositions]
        questions += [(ballot.yes, ballot.no) for ballot in deliberation.ballots]
        # 0.1.0 and 0.2.0 stored no sides, so their questions may have been about anything.
        return any(_PROCEDURAL.isdisjoint(side.kind for side in sides if side) for sides in questions)

    @property
    def has_locked_ruling(self) -> bool:
        return minutes.has_locked_ruling(self.matter.session, [self.matter.case_id])

    @property
    def has_minutes_of_day(self) -> bool:
        meetings = agenda_queries.list_meetings_on_day(self.matter.session, body_id=self.decision.body_id, day=self.day)
        return any(meeting.state not in {*AGENDA_OPEN, MeetingState.CANCELLED} for meeting in meetings)

    @property
    def last_treated_on(self) -> date | None:
        treatments = minutes.list_signed_treatments(self.matter.session, self.matter.case_id)
        meetings = [treatment.meeting for treatment in treatments if treatment.ruling]
        return max((m.held_on for m in meetings if self.matter.is_decided_by(m.body_id)), default=None)

    @property
    def unsigned_since(self) -> date | None:
        treatments = minutes.list_open_treatments(self.matter.session, self.matter.case_id)
        meetings = [treatment.meeting for treatment in treatments if treatment.paragraph and treatment.ruling]
        return min((m.held_on for m in meetings if self.matter.is_decided_by(m.body_id)), default=None)

    @property
    def needs_meeting(self) -> bool:
        return self.matter.needs_meeting

    @property
    def is_undecided(self) -> bool:
        return self.matter.is_undecided

    @property
    def is_prepared(self) -> bool:
        return self.matter.is_prepared

    @property
    def is_before_meeting(self) -> bool:
        has_begun = any(each.meeting.state not in AGENDA_OPEN for each in lifecycle.list_deciding(self.matter))
        return has_begun or self.matter.find_awaiting() is not None

    @property
    def is_being_asked(self) -> bool:
        return between_meetings.is_being_asked(self.matter.session, self.matter.case_id)

    @property
    def submitted_on(self) -> date | None:
        return self.matter.submitted_on
