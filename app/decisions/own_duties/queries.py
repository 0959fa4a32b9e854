"""Queries for the office's own duties: deadlines that it sets for itself, once or recurring.

Each time that a duty falls due is a numbered occurrence. An occurrence for the board is queued for an agenda as a
``WaitingMatter``, whose ``part`` is that number.
"""

from collections.abc import Iterator, Sequence
from datetime import date
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import Select, select
from sqlalchemy.orm import Session, joinedload

from app.association.organisation.queries import settings as settings_queries
from app.association.register.models import Record
from app.decisions.own_duties import domain
from app.decisions.own_duties.models import OwnDuty, OwnDutyDone
from app.kernel.core import clock
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import AgendaItem, Meeting, WaitingMatter
from app.meetings.calendar.domain import DutyOccurrence, DutyParagraph
from app.meetings.minutes.domain.facts import ParagraphFacts
from app.meetings.minutes.domain.terms import format_label, label_to_anchor
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import load_minutes

_RECORD_CHOICES = 100
_SIGNED = (MeetingState.ATTESTED, MeetingState.POSTED, MeetingState.FINAL)
# Not ended, and either recurring or not yet done. For a duty that does not recur, ``anchor_number`` is the number of
# its last occurrence.
_IS_ACTIVE = OwnDuty.ended_on.is_(None) & (
    (OwnDuty.recurrence != domain.Recurrence.NEVER)
    | ~select(OwnDutyDone.id)
    .where(OwnDutyDone.duty_id == OwnDuty.id, OwnDutyDone.number == OwnDuty.anchor_number)
    .exists()
)


@cache
def _select_duties() -> Select[OwnDuty]:
    return select(OwnDuty).options(joinedload(OwnDuty.completions), joinedload(OwnDuty.case)).order_by(OwnDuty.id)


@prepared
def _select_active() -> Statement:
    return _select_duties().where(_IS_ACTIVE).options(joinedload(OwnDuty.matters))


def list_active(session: Session) -> Sequence[OwnDuty]:
    return execute(session, _select_active()).unique().scalars().all()


def list_for_case(session: Session, case_id: int) -> Sequence[OwnDuty]:
    return session.scalars(_select_duties().where(OwnDuty.case_id == case_id)).unique().all()


def get_duty(session: Session, duty_id: int) -> OwnDuty:
    return db.or_404(session.get(OwnDuty, duty_id))


def select_open_by_person(_after: date) -> Select[*tuple[Any, ...]]:
    """Select the active duties with the person responsible, for the handover when that person leaves."""
    columns = OwnDuty.responsible_id.label("person_id"), OwnDuty.id.label("row_id"), OwnDuty.heading
    return select(*columns).where(_IS_ACTIVE)


def get_listed_heading(session: Session, duty: OwnDuty) -> str:
    """Return the heading to show in lists. For a duty in a confidential case it is only the case number (rule O3)."""
    return f"Bevakning i {duty.case.number}" if duty.case and secrecy.list_grounds(session, duty) else duty.heading


def list_year(session: Session, year: int) -> list[DutyOccurrence]:
    duties = session.scalars(_select_duties()).unique().all()
    through = date(min(year, clock.today().year + domain.MAX_YEARS_AHEAD), 12, 31)
    return [row for row in list_occurrences(session, duties, through) if row.due_on.year == year]


def list_occurrences(session: Session, duties: Sequence[OwnDuty], through: date) -> list[DutyOccurrence]:
    """List the completed occurrences, and the open ones up to the first after ``through``, sorted by due day."""
    paragraph_ids = [done.paragraph_id for duty in duties for done in duty.completions if done.paragraph_id]
    paragraphs = dict(_iter_paragraphs(session, paragraph_ids)) if paragraph_ids else {}
    rows = []
    for duty in duties:
        heading = get_listed_heading(session, duty)
        for number, day in duty.map_open_days(through).items():
            if duty.ended_on is None or day < duty.ended_on:
                tag = domain.choose_open_tag(day, clock.today(), is_ended=duty.ended_on is not None)
                rows.append(DutyOccurrence(duty.id, number, heading, day, tag))
        rows += [
            DutyOccurrence(
                duty.id,
                done.number,
                heading,
                done.due_on,
                ("done", "Gjort"),  # the status tag's icon and text
                done_on=done.done_on,
                done_by=done.done_by,
                paragraph=paragraphs.get(done.paragraph_id or 0),
                case_number=done.record.case.number if done.record else "",
                record_number=done.record.number if done.record else "",
            )
            for done in duty.completions
        ]
    return sorted(rows, key=lambda row: (row.due_on, row.duty_id))


def _iter_paragraphs(session: Session, ids: Sequence[int]) -> Iterator[tuple[int, DutyParagraph]]:
    charter = settings_queries.get_charter(session)
    statement = select(Paragraph.id, Paragraph.number, Meeting).join(Meeting, Meeting.id == Paragraph.meeting_id)
    for paragraph_id, number, meeting in session.execute(statement.where(Paragraph.id.in_(ids))):
        year = meeting.held_on.year
        label = format_label(charter.get_paragraph_pattern(meeting.body_id, year), number or 0, year)
        yield paragraph_id, DutyParagraph(f"{meeting.body.name} {label}", label_to_anchor(label), meeting)


def map_matters(session: Session, duty: OwnDuty) -> dict[int, list[WaitingMatter]]:
    """Map each queued occurrence's number to its chain of waiting matters.

    The first is the matter that the duty queued. Each postponement at a meeting adds one, so the last is the current.
    """
    matters = {
        matter.part: [matter] for matter in session.scalars(select(WaitingMatter).filter_by(own_duty_id=duty.id))
    }
    for chain in matters.values():
        while item_id := chain[-1].agenda_item_id:
            later = select(WaitingMatter).filter_by(earlier_item_id=item_id).where(WaitingMatter.id > chain[-1].id)
            postponed = session.scalar(later.order_by(WaitingMatter.id))
            if postponed is None:
                break
            chain.append(postponed)
    return matters


class Treatment(NamedTuple):
    """The § in which the board dealt with an occurrence."""

    paragraph: ParagraphFacts
    decided_on: date


def find_treatment(session: Session, meeting_id: int, item_id: int) -> Treatment | None:
    facts = load_minutes(session, meeting_id)
    for paragraph in facts.paragraphs:
        if item_id == paragraph.agenda_item_id or item_id in dict(paragraph.sub_items):
            return Treatment(paragraph, facts.day_of(paragraph.place))
    return None


def find_signed_treatment(session: Session, matter: WaitingMatter) -> Treatment | None:
    statement = select(AgendaItem).filter_by(id=matter.agenda_item_id).join(AgendaItem.meeting)
    item = session.scalar(statement.where(Meeting.state.in_(_SIGNED)))
    return find_treatment(session, item.meeting_id, item.id) if item else None


def list_record_choices(session: Session, duty: OwnDuty) -> Sequence[Record]:
    """List the records of the duty's case, and then the latest of the others."""
    statement = select(Record).filter_by(struck_at=None, erased_at=None).options(joinedload(Record.case))
    is_of_other_case = Record.case_id != (duty.case_id or 0)  # false sorts first
    statement = statement.order_by(is_of_other_case, Record.id.desc())
    return session.scalars(statement.limit(_RECORD_CHOICES)).all()
