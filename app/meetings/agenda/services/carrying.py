"""What becomes of the agenda of a meeting that is not held: nothing on it is forgotten, and nothing waits twice."""

from collections.abc import Collection

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.rulings import MatterStage
from app.association.register.services import hooks as register_hooks
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries
from app.meetings.agenda.domain import ItemKind, MeetingState, StandingPart, WaitingReason
from app.meetings.agenda.domain.agenda import build_standing_items
from app.meetings.agenda.models import AgendaItem, Meeting, RequeuedMatter, WaitingMatter
from app.meetings.agenda.queries import agenda
from app.meetings.agenda.services import marks
from app.meetings.agenda.services.agenda import notify_case_of_agenda_change, requeue_matters
from app.meetings.agenda.services.waiting import enqueue_matter


def list_own_items(session: Session, meeting: Meeting) -> list[AgendaItem]:
    """List the items that wait nowhere if the meeting is not held, unless they are carried over."""
    charter = settings_queries.get_charter(session)
    fixed_headings = {item.heading for item in build_standing_items(charter.fixed_items, "")}
    annexed_ids = {annex.agenda_item_id for annex in meeting.annexes}
    return [
        item
        for item in agenda.list_items_without_matter(session, meeting.id)
        if item.standing is StandingPart.NONE
        and (item.heading not in fixed_headings or item.background or item.clauses or item.id in annexed_ids)
        and not _returns_with_its_case(session, item)
    ]


def _returns_with_its_case(session: Session, item: AgendaItem) -> bool:
    if item.ruling:
        return True
    # An item from 0.2.0 or earlier proposes its ruling in words only.
    matter = register_hooks.find_matter(session, item.case_id) if item.kind is ItemKind.DECISION else None
    return bool(matter and matter.stage is MatterStage.ON_AGENDA and matter.is_decided_by(item.meeting.body_id))


def return_matters(session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]) -> None:
    """Let the cases and matters of a meeting that has just been cancelled wait again, with the chosen own items."""
    carry_over(session, actor=actor, meeting=meeting, item_ids=item_ids)
    for case_id in agenda.list_case_ids_on_agenda(session, meeting.id):
        notify_case_of_agenda_change(session, actor=actor, case_id=case_id)
    # An item that was carried here is carried on as it reads now, so its first matter stays with it.
    matters = [matter for matter in queries.list_matters_on_agenda(session, meeting.id) if not matter.is_carried]
    session.add_all(RequeuedMatter(agenda_item_id=m.agenda_item_id, waiting_matter_id=m.id) for m in matters)
    requeue_matters(session, matters)


def carry_over(session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]) -> None:
    """Put a cancelled meeting's own items among the waiting matters. Their text and annexes stay until taken up."""
    queries.lock_meeting(session, meeting.id)
    if meeting.state is not MeetingState.CANCELLED:
        raise DomainError("waiting.not_cancelled")
    _enqueue_own_items(session, actor, meeting, item_ids)


def return_untreated(session: Session, *, meeting: Meeting, item_ids: Collection[int]) -> None:
    """Let the items that a held meeting did not get to wait again. The caller tells their cases."""
    _enqueue_own_items(session, None, meeting, item_ids)
    matters = queries.list_matters_on_agenda(session, meeting.id)
    requeue_matters(session, [each for each in matters if each.agenda_item_id in item_ids and not each.is_carried])


def _enqueue_own_items(session: Session, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]) -> None:
    for item in list_own_items(session, meeting) if item_ids else ():
        if item.id in item_ids:
            enqueue_matter(
                session,
                actor=actor,
                body_id=meeting.body_id,
                reason=WaitingReason.WISHED,
                kind=item.kind,
                heading=item.heading,
                case_id=item.case_id,
                source_label=f"Skulle ha tagits upp den {format_day(meeting.held_on)}",
                earlier_item_id=item.id,
            )


def take_back_carried(session: Session, meeting: Meeting) -> set[int]:
    """End the wait of a reinstated meeting's own items. Return the ids of those taken up elsewhere or struck."""
    lost_item_ids = set()
    for matter in agenda.lock_matters_carried_from(session, meeting.id):
        if not matter.waits and matter.earlier_item_id:
            lost_item_ids.add(matter.earlier_item_id)
            for first in queries.list_matters_of_item(session, matter.earlier_item_id):
                first.agenda_item_id = matter.agenda_item_id
        else:  # it may have been marked on an agenda that it has left again
            matter.agenda_item_id = matter.earlier_item_id
            marks.follow_marks(session, db.require(matter.earlier_item), is_new=False)
        session.delete(matter)
    session.flush()
    return lost_item_ids


def return_notification(session: Session, matter: WaitingMatter) -> None:
    """Let what a signed § did not deal with wait again. The audit of decisions asks which item it left."""
    session.merge(RequeuedMatter(agenda_item_id=matter.agenda_item_id, waiting_matter_id=matter.id))
    requeue_matters(session, [matter])
