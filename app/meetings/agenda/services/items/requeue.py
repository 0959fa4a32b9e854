"""Return agenda items to the queue of waiting matters when a meeting is cancelled or does not reach them.

An item that came from a waiting matter or a case returns with that matter or case. The meeting's *own* items, which the
office typed, have neither. They are *carried over*: each gets a new waiting matter that points back at the item.
"""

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
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, WaitingReason, build_standing_items
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import AgendaItem, Meeting, RequeuedMatter, WaitingMatter
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.items import secrecy_marks
from app.meetings.agenda.services.items.agenda import notify_case_of_agenda_change, remove_item, requeue_matters
from app.meetings.agenda.services.items.waiting_matters import copy_item, enqueue_matter, follow_item


def list_own_items(session: Session, meeting: Meeting) -> list[AgendaItem]:
    """List the items that would be lost with a cancelled meeting unless they are carried over."""
    charter = settings_queries.get_charter(session)
    fixed_headings = {item.heading for item in build_standing_items(charter.fixed_items, "")}
    ids_with_annexes = {annex.agenda_item_id for annex in meeting.annexes}
    own_items = []
    for item in agenda.list_items_without_matter(session, meeting.id):
        if item.standing is not StandingPart.NONE:
            continue
        if item.heading in fixed_headings and not (item.background or item.clauses or item.id in ids_with_annexes):
            continue  # every agenda gets this heading, and nothing has been added to it
        if not _returns_with_its_case(session, item):
            own_items.append(item)
    return own_items


def _returns_with_its_case(session: Session, item: AgendaItem) -> bool:
    if item.ruling:  # it proposes a ruling on an application or another matter, which has a case
        return True
    # Releases up to 0.2.0 stored no ``ruling`` on an item, only its att-satser. So ask whether the case itself has a
    # matter that this body is about to decide.
    matter = register_hooks.find_matter(session, item.case_id) if item.kind is ItemKind.DECISION else None
    return bool(matter and matter.stage is MatterStage.ON_AGENDA and matter.is_decided_by(item.meeting.body_id))


def return_matters(session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]) -> None:
    """Requeue the cases and matters of a meeting that was just cancelled, and carry over the own items ``item_ids``."""
    carry_over(session, actor=actor, meeting=meeting, item_ids=item_ids)
    for case_id in agenda.list_case_ids_on_agenda(session, meeting.id):
        notify_case_of_agenda_change(session, actor=actor, case_id=case_id)
    # An item that was carried to this meeting gets a new matter with its present text, so the old one is not requeued.
    matters = [matter for matter in queries.list_matters_on_agenda(session, meeting.id) if not matter.is_carried]
    for matter in matters:  # remember each matter's item, in case the cancellation is undone
        session.add(RequeuedMatter(agenda_item_id=matter.agenda_item_id, waiting_matter_id=matter.id))
    requeue_matters(session, matters)


def carry_over(session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]) -> None:
    """Queue a cancelled meeting's own items. Their text and annexes stay on it until another meeting takes them up."""
    queries.lock_meeting(session, meeting.id)
    if meeting.state is not MeetingState.CANCELLED:
        raise DomainError("waiting.not_cancelled")
    _enqueue_own_items(session, actor, meeting, item_ids)


def return_untreated(session: Session, *, meeting: Meeting, item_ids: Collection[int]) -> None:
    """Requeue the items that a held meeting left untreated. The caller notifies their cases."""
    _enqueue_own_items(session, None, meeting, item_ids)
    matters = queries.list_matters_on_agenda(session, meeting.id)
    untreated = [matter for matter in matters if matter.agenda_item_id in item_ids and not matter.is_carried]
    requeue_matters(session, untreated)


def _enqueue_own_items(session: Session, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]) -> None:
    if not item_ids:
        return
    for item in list_own_items(session, meeting):
        if item.id in item_ids:
            enqueue_matter(
                session,
                actor=actor,
                body_id=meeting.body_id,
                reason=WaitingReason.WISHED,  # with ``earlier_item_id``, this makes the matter ``is_carried``
                kind=item.kind,
                heading=item.heading,
                case_id=item.case_id,
                source_label=f"Skulle ha tagits upp den {format_day(meeting.held_on)}",
                earlier_item_id=item.id,
            )


def move_item(session: Session, *, actor: Actor, meeting: Meeting, item_id: int, target: Meeting) -> None:
    """Move an item to another meeting's agenda, with its sub-items, annexes, co-authors and waiting matters."""
    moved_ids = [item_id, *agenda.list_sub_item_ids(session, meeting.id, item_id)]
    for moved_id in moved_ids:
        moved = copy_item(session, actor=actor, meeting=target, item_id=moved_id, with_annexes=True)
        moved.subordinate = moved_id != item_id
        follow_item(session, actor, moved, session.get_one(AgendaItem, moved_id))
        for matter in queries.list_matters_of_item(session, moved_id):
            matter.agenda_item_id = moved.id
    for moved_id in reversed(moved_ids):
        remove_item(session, actor=actor, meeting=meeting, item_id=moved_id)


def take_back_carried(session: Session, meeting: Meeting) -> set[int]:
    """Undo the carrying over when a cancelled meeting is reinstated.

    Return the ids of the items that cannot come back, since another meeting has taken them up or they were dropped.
    """
    lost_item_ids = set()
    for carried in agenda.lock_matters_carried_from(session, meeting.id):
        if not carried.waits and carried.earlier_item_id:  # it is on another agenda, or has been dropped
            lost_item_ids.add(carried.earlier_item_id)
            # An item that had been carried here too has an older matter, which must follow it to its new agenda.
            for older_matter in queries.list_matters_of_item(session, carried.earlier_item_id):
                older_matter.agenda_item_id = carried.agenda_item_id
        else:  # the item comes back, with any secrecy mark that it got on another agenda meanwhile
            carried.agenda_item_id = carried.earlier_item_id  # ``follow_marks`` finds the matter through this
            secrecy_marks.follow_marks(session, db.require(carried.earlier_item), is_new=False)
        session.delete(carried)
    session.flush()
    return lost_item_ids


def return_notification(session: Session, matter: WaitingMatter) -> None:
    """Requeue the report of a delegated decision that the meeting did not deal with, and remember its item."""
    session.merge(RequeuedMatter(agenda_item_id=matter.agenda_item_id, waiting_matter_id=matter.id))
    requeue_matters(session, [matter])
