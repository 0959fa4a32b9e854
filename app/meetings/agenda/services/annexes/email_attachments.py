"""Let an attachment of a registered e-mail become an annex."""

from collections import defaultdict
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.saved_mail.domain import Destination
from app.documents.files.domain import choose_annex_title
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import secrecy
from app.meetings.agenda import queries
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import AgendaItem, Annex, Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.services.annexes.annex_files import attach_stored_files

if TYPE_CHECKING:
    from app.association.register.models import Record
    from app.documents.files.models import FileVersion

_PREFIX = f"{AgendaItem.__tablename__}:"


def list_items(session: Session, actor: Actor, case_id: int) -> list[Destination]:
    """List the items of the coming meetings whose agendas can still be written."""
    is_open = Meeting.state.in_(sorted(AGENDA_OPEN)) & (Meeting.held_on >= clock.today())
    items = select(AgendaItem.id, AgendaItem.heading, AgendaItem.case_id, Meeting)
    items = items.join(Meeting, Meeting.id == AgendaItem.meeting_id).where(is_open)
    annexes = select(Annex.agenda_item_id, Annex.file_version_id).join(Meeting, Meeting.id == Annex.meeting_id)
    file_ids = defaultdict(set)
    for item_id, file_id in session.execute(annexes.where(is_open)):
        file_ids[item_id].add(file_id)
    return [
        Destination(
            f"{_PREFIX}{item.id}",
            f"{item.Meeting.body.name} {item.Meeting.held_on}, {item.heading}",
            item.case_id == case_id,
            frozenset(file_ids[item.id]),
        )
        for item in session.execute(items.order_by(Meeting.held_on, Meeting.id, AgendaItem.position)).all()
        if actor.may(PLAN_MEETINGS, item.Meeting)
    ]


def on_attachment_sent(session: Session, actor: Actor, key: str, record: Record, file: FileVersion) -> None:
    """The annex takes the record's mark, or that of its case (rule O3)."""
    if not key.startswith(_PREFIX):
        return
    item = session.get_one(AgendaItem, int(key.removeprefix(_PREFIX)))
    queries.lock_meeting(session, item.meeting_id)
    meeting = session.get_one(Meeting, item.meeting_id)
    provision = secrecy.find_provision(session, record)
    papers = [(choose_annex_title("", file.filename), file.id, provision)]
    attach_stored_files(session, actor=actor, meeting=meeting, item_id=item.id, papers=papers)
