"""Where a case is before a body and not yet decided, and the §§ that have been signed about it."""

from collections.abc import Collection
from dataclasses import dataclass

from sqlalchemy import or_, select
from sqlalchemy.orm import Session, joinedload

from app.association.register.domain.rulings import MatterRuling
from app.kernel.database import memo
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import MinutesVersion, Paragraph


@dataclass(frozen=True, slots=True)
class Treatment:
    """An item on an open agenda, or an unsigned §, that may decide a case."""

    meeting: Meeting
    ruling: MatterRuling | None  # the §'s, or else the proposed one
    paragraph: Paragraph | None = None
    proposed: MatterRuling | None = None  # what it was put on the agenda with

    @property
    def is_proposed(self) -> bool:
        """Whether the case was put on the agenda with a proposed ruling."""
        return self.proposed is not None


def list_open_treatments(session: Session, case_id: int) -> list[Treatment]:
    """List the open agenda items and unsigned §§ that may decide a case, earliest first."""
    treatments = []
    for item in execute(session, _select_open_items(case_id=case_id)).scalars():
        proposed = MatterRuling.from_json(item.ruling)
        treatments.append(Treatment(item.meeting, proposed, proposed=proposed))
    for row in execute(session, _select_unsigned(case_id=case_id)):
        ruling = MatterRuling.from_json(row.Paragraph.ruling or row.proposed)
        if ruling or row.Paragraph.kind is ItemKind.DECISION:
            proposed = MatterRuling.from_json(row.proposed)
            treatments.append(Treatment(row.Meeting, ruling, row.Paragraph, proposed))
    return sorted(treatments, key=lambda treatment: (treatment.meeting.held_on, treatment.meeting.starts_at))


@prepared
def _select_open_items(*, case_id: int) -> Statement:
    return (
        select(AgendaItem)
        .join(AgendaItem.meeting)
        .where(AgendaItem.case_id == case_id, AgendaItem.kind == ItemKind.DECISION)
        .where(Meeting.state.in_(sorted(AGENDA_OPEN)))
        .options(joinedload(AgendaItem.meeting))
    )


@prepared
def _select_unsigned(*, case_id: int) -> Statement:
    return (
        select(Paragraph, Meeting, AgendaItem.ruling.label("proposed"))
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .outerjoin(Paragraph.agenda_item)
        .where(Paragraph.case_id == case_id, Paragraph.record_id.is_(None))
        .where(Meeting.state.in_(sorted({*WRITING_STATES, MeetingState.FROZEN})))
        .order_by(Paragraph.position)
    )


def has_locked_ruling(session: Session, case_ids: Collection[int | None]) -> bool:
    """Return whether a frozen § with a ruling on one of these cases awaits its signatures.

    The lock has checked that the ruling can take effect, so what it rests on must not change.
    """
    return bool(list_locked_rulings(session, case_ids))


def list_locked_rulings(session: Session, case_ids: Collection[int | None]) -> list[MatterRuling]:
    """List the rulings on these cases whose frozen §§ await their signatures."""
    locked = session.scalars(
        select(Paragraph.ruling)
        .join(MinutesVersion, MinutesVersion.meeting_id == Paragraph.meeting_id)
        .join(MinutesVersion.meeting)
        .where(Meeting.state.not_in(sorted(ATTESTED)))  # imported §§ have no record
        .where(Paragraph.case_id.in_(case_ids), Paragraph.ruling.is_not(None))
        .where(Paragraph.record_id.is_(None), MinutesVersion.voided_at.is_(None))
        .where(or_(MinutesVersion.paragraph_id.is_(None), MinutesVersion.paragraph_id == Paragraph.id))
    )
    return [*filter(None, map(MatterRuling.from_json, locked))]


def list_signed_treatments(session: Session, case_id: int) -> list[Treatment]:
    """List the attested §§ about a case in the order in which they were decided."""
    statement = _select_signed(case_id=case_id)
    rows = memo.memoize(session, f"signed about {case_id}", lambda: execute(session, statement).all())
    return [Treatment(meeting, MatterRuling.from_json(paragraph.ruling), paragraph) for paragraph, meeting in rows]


@prepared
def _select_signed(*, case_id: int) -> Statement:
    return (
        select(Paragraph, Meeting)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Paragraph.case_id == case_id)
        .where(Meeting.state.in_(sorted(ATTESTED)) | Paragraph.record_id.is_not(None))
        .order_by(Meeting.held_on, Meeting.starts_at, Paragraph.number)
    )


def list_confirmations(session: Session, meeting_id: int) -> dict[int, str]:
    """Return what has been confirmed about free text, in a sentence for each § number."""
    rows = session.execute(
        select(Paragraph.number, Paragraph.draft).where(
            Paragraph.meeting_id == meeting_id, Paragraph.draft.is_not(None)
        )
    )
    return {
        number: f"{answer['name']} har bekräftat: {answer['statement']}."
        for number, draft in rows
        if number and draft and (answer := draft["confirmation"])
    }
