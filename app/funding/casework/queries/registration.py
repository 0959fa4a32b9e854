"""Queries for the page that registers an application which came as a file.

They find the agenda item or § that the page was opened from, the grants that the application may extend, and earlier
applications with the same file.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.files.models import FileVersion
from app.funding.applications.domain.grant_changes import CHANGE_GRACE_PERIOD
from app.funding.applications.domain.states import UNDECIDED
from app.funding.applications.models import Application
from app.funding.applications.queries import find_application_for_case
from app.funding.applying.queries import list_applications_with
from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.models import Initiative
from app.funding.rulings.queries import find_paragraph_awaiting_ruling
from app.kernel.core import clock
from app.kernel.database import db
from app.meetings.agenda.models import AgendaItem, Annex, Meeting
from app.meetings.agenda.queries import get_meeting
from app.meetings.agenda.queries.items.agenda import list_item_annexes
from app.meetings.agenda.queries.items.earlier_items import list_paragraph_annexes
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import has_locked_ruling
from app.meetings.minutes.queries.draft_rows import get_paragraph


@dataclass(frozen=True, slots=True)
class Origin:
    """The agenda item or § that an application is registered from. It will be linked to the application's case."""

    meeting: Meeting
    heading: str
    annexes: Sequence[Annex]
    is_taken: bool  # it cannot be linked: the item already has a case, or the § already has an application's case
    item_id: int | None = None
    clauses: Sequence[str] = ()  # the item's typed att-satser
    paragraph_id: int | None = None
    position: int = 0  # of the § in the minutes


def find_origin(session: Session, *, item_id: int, paragraph_id: int) -> Origin | None:
    """Return the § or else the item. An id is 0 if the page was not opened from such a row."""
    if paragraph_id:
        row = get_paragraph(session, paragraph_id)
        annexes = list(list_paragraph_annexes(session, row.id))
        if row.agenda_item:
            annexes += list_item_annexes(session, row.agenda_item)
        is_taken = bool(row.case_id and find_application_for_case(session, row.case_id))
        meeting = get_meeting(session, row.meeting_id)
        return Origin(meeting, row.heading, annexes, is_taken, paragraph_id=row.id, position=row.position)
    if item_id:
        item = db.or_404(session.get(AgendaItem, item_id))
        annexes = list(list_item_annexes(session, item))
        return Origin(item.meeting, item.heading, annexes, bool(item.case_id), item.id, item.free_texts)
    return None


def list_running_grants(session: Session) -> Sequence[Initiative]:
    """List the unfinished grants that can be extended. A late application may extend one that has recently ended."""
    statement = select(Initiative).where(
        Initiative.application_id.is_not(None),
        Initiative.state.not_in(FINISHED_STATES),
        Initiative.ends_on >= clock.today() - CHANGE_GRACE_PERIOD,
    )
    return session.scalars(statement.order_by(Initiative.name, Initiative.id)).all()


def list_applications_with_bytes(session: Session, checksums: Collection[str]) -> Sequence[Application]:
    file_ids = session.scalars(select(FileVersion.id).where(FileVersion.sha256.in_(checksums))).all()
    return list_applications_with(session, ids=(), file_ids=file_ids)


def has_unsigned_ruling(session: Session, application: Application) -> bool:
    """Return whether a § rules on the application but is not signed yet. It need not have an agenda item."""
    # A § gets its ``record_id`` when it is signed and registered.
    return any(session.scalars(select(Paragraph.ruling).filter_by(case_id=application.case_id, record_id=None)))


def is_decision_locked(session: Session, application: Application) -> bool:
    """Return whether the applicant, the amounts and the period are final: it is closed, or its § is locked."""
    if application.state not in UNDECIDED or has_locked_ruling(session, [application.case_id]):
        return True
    return find_paragraph_awaiting_ruling(session, application) is not None
