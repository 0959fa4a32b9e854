"""Planning a meeting: creating, editing and reinstating it, and choosing its invitees."""

import uuid
from collections.abc import Iterable
from datetime import date, time
from typing import Any, Required, TypedDict, Unpack

from sqlalchemy import select
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain.bodies import format_genitive
from app.association.organisation.services.body_closure import require_active
from app.association.register.services import cases as register_cases
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.days import MeetingDate
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, edit_conflicts
from app.kernel.text.swedish import join_words
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import WaitingReason
from app.meetings.agenda.domain.meeting import states
from app.meetings.agenda.domain.meeting.hours import Hours, validate_digital_link
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteePart, SummonsKind
from app.meetings.agenda.models import AgendaItem, FormerMeetingDay, Meeting, Summons, WaitingMatter
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.meeting.meetings import find_last_planned_meeting, find_present_day
from app.meetings.agenda.queries.summons.deliveries import find_last_summons
from app.meetings.agenda.queries.summons.replies import list_reply_entities
from app.meetings.agenda.services.items import secrecy_marks
from app.meetings.agenda.services.items.agenda import (
    add_standing_items,
    can_restore_ruling_item,
    case_returned,
    notify_case_of_agenda_change,
    remove_item,
    syncing_previous_minutes,
    transition_meeting,
)
from app.meetings.agenda.services.items.requeue import take_back_carried
from app.meetings.agenda.services.items.waiting_matters import strike_notification
from app.meetings.agenda.services.meeting import conveners, last_notified
from app.meetings.agenda.services.summons import guests

_record_audit = audit_log.Recorder("meeting")


class MeetingValues(TypedDict, total=False):
    """A meeting's time, place and convener."""

    held_on: Required[date]
    starts_at: Required[time]
    ends_at: Required[time]
    ends_on: date | None
    place: Required[str]
    details: str
    digital_link: str
    is_remote: bool
    convener_id: int | None


def create_meeting(session: Session, *, actor: Actor | None, body_id: int, **values: Unpack[MeetingValues]) -> Meeting:
    """Create a meeting with its case in the register, standing items and office invitees.

    Raises:
        DomainError: on ``held_on``, ``ends_at``, ``ends_on``, ``place`` or ``digital_link``.
    """
    columns = _validate_meeting_values(session, body_id, values)
    if last := find_last_planned_meeting(session, body_id):
        columns["remind_unopened"] = last.remind_unopened
        if "convener_id" not in values:
            columns["convener_id"] = conveners.find_carried_convener_id(session, body_id)
    body = organisation_queries.get_body(session, body_id)
    day = queries.allocate_meeting_date(session, body, values["held_on"])
    heading = _format_case_heading(body.name, day)
    case = register_cases.open_case(session, actor=actor, heading=heading)
    meeting = Meeting(
        body_id=body_id,
        case_id=case.id,
        day=day,
        state=MeetingState.PLANNED,
        calendar_uid=f"{uuid.uuid4()}@klubba",
        **columns,
    )
    with syncing_previous_minutes(session, actor=actor, body_id=body_id):
        session.add(meeting)
        try:
            session.flush()
        except IntegrityError as error:  # somebody else planned the same day at the same moment
            raise DomainError("meeting.same_day", field="held_on") from error
        guests.invite_office(session, meeting)
        guests.copy_previous_recipients(session, meeting)
        add_standing_items(session, meeting)
    _record_audit(session, actor, meeting, "created", f"planerade sammanträdet {day.text}")
    return meeting


def _format_case_heading(body_name: str, day: MeetingDate) -> str:
    """Return what the meeting's case is called: "Styrelsens sammanträde 2017-02-24"."""
    return f"{format_genitive(body_name)} sammanträde {day.text}"


def _validate_meeting_values(
    session: Session, body_id: int, values: MeetingValues, own_id: int | None = None
) -> dict[str, Any]:
    """Validate hours, link, place and overlap; return the cleaned column values."""
    held_on, starts_at, ends_at = values["held_on"], values["starts_at"], values["ends_at"]
    hours = Hours.of(held_on, starts_at, ends_at, values.get("ends_on"))
    require_active(organisation_queries.get_body(session, body_id), held_on)
    validate_digital_link(values.get("digital_link", ""))
    if values.get("is_remote") and not values.get("digital_link") and hours.ends > clock.now():
        raise DomainError("meeting.remote_without_link", field="digital_link")
    if not values["place"].strip():
        raise DomainError("meeting.no_place", field="place")
    require_no_overlap(session, body_id=body_id, hours=hours, own_id=own_id)
    return {
        "digital_link": "",
        "convener_id": None,
        **values,
        "ends_on": hours.ends_on,
        "place": values["place"].strip(),
        "details": values.get("details", "").strip(),
    }


def require_no_overlap(session: Session, *, body_id: int, hours: Hours, own_id: int | None = None) -> None:
    """Raise DomainError on ``held_on`` if the body has another meeting at these hours."""
    for other in queries.list_meetings_on_day(session, body_id=body_id, day=hours.held_on):
        is_ignored = other.state is MeetingState.CANCELLED or other.id == own_id
        if not is_ignored and hours.overlaps(other.hours):
            raise DomainError("meeting.same_day", field="held_on")


# Each field's label on the edit conflict page, and its name in the audit log.
_FIELD_NAMES = {
    "held_on": ("Datum", "dagen"),
    "starts_at": ("Börjar", "starttiden"),
    "ends_at": ("Slutar", "sluttiden"),
    "ends_on": ("Slutar en annan dag", "slutdagen"),
    "place": ("Plats", "platsen"),
    "details": ("Upplysningar", "upplysningarna"),
    "digital_link": ("Länk", "länken"),
    "is_remote": ("", "om alla deltar på distans"),
    "convener_id": ("", "sammankallande"),
}
_LABELS = {name: label for name, (label, _) in _FIELD_NAMES.items() if label}


def edit_meeting(
    session: Session, *, actor: Actor | None, meeting: Meeting, version: int, **values: Unpack[MeetingValues]
) -> Meeting:
    """Change a meeting's time and place; a new date also changes its URL and case name.

    What differs is kept in the log (rule O4). Other meetings' items on the previous minutes follow.

    Raises:
        DomainError: as in :func:`create_meeting`, or when the meeting has begun.
        EditConflict: when somebody else saved other values since ``version``.
    """
    if meeting.state not in states.AGENDA_OPEN:
        raise DomainError("meeting.started")
    ends_on, moved_by = values.get("ends_on"), values["held_on"] - meeting.held_on
    if ends_on is not None and ends_on == meeting.ends_on:
        values["ends_on"] = ends_on + moved_by  # a moved meeting keeps its length
    columns = _validate_meeting_values(session, meeting.body_id, values, meeting.id)
    changed = {name: new_value for name, new_value in columns.items() if new_value != getattr(meeting, name)}
    if not changed:
        return meeting
    _require_not_before_summons(session, meeting, values["held_on"])
    last_notified.store_before_change(session, meeting)
    audit_details: dict[str, object] = {"after": {name: edit_conflicts.format_value(changed[name]) for name in changed}}
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        audit_details |= edit_conflicts.save(session, meeting, changed, version=version, labels=_LABELS) or {}
        if moved_by:
            is_shared = states.is_agenda_shared(meeting.state, meeting.calendar_sequence)
            _follow_new_day(session, actor, meeting, was_shared=is_shared)
        # subscribed calendars update before any e-mail
        if meeting.state is MeetingState.SUMMONED:
            meeting.calendar_sequence += 1
    changed_fields = join_words([word for name, (_, word) in _FIELD_NAMES.items() if name in changed])
    _record_audit(session, actor, meeting, "edited", f"ändrade {changed_fields}", **audit_details)
    return meeting


def advance_calendar_sequence(session: Session, meeting: Meeting) -> None:
    """Count a change of a summoned meeting. Its first summons leaves the sequence at 0.

    Any other meeting stays at 0, since a higher number shares its agenda (rule O5).
    """
    if meeting.calendar_sequence or queries.find_last_summons_with_document(session, meeting.id):
        meeting.calendar_sequence += 1


def set_days_of_opened(session: Session, *, actor: Actor | None, meeting: Meeting, hours: Hours) -> None:
    """Give a meeting that has begun other days. The minutes say when that may be done.

    Raises:
        DomainError: ``meeting.same_day``, ``meeting.before_summons``.
    """
    _require_not_before_summons(session, meeting, hours.held_on)
    require_no_overlap(session, body_id=meeting.body_id, hours=hours, own_id=meeting.id)
    sentence = f"rättade sammanträdets dag från {meeting.hours.dates} till {hours.dates}"
    advance_calendar_sequence(session, meeting)
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        is_moved = hours.held_on != meeting.held_on
        meeting.held_on = hours.held_on
        meeting.ends_on = hours.ends_on
        if is_moved:
            _follow_new_day(session, actor, meeting, was_shared=meeting.calendar_sequence > 0)
    _record_audit(session, actor, meeting, "day_corrected", sentence)


def _require_not_before_summons(session: Session, meeting: Meeting, held_on: date) -> None:
    """Refuse to move a meeting to a day before its last summons was sent, unless it already is on such a day."""
    summons = find_last_summons(session, meeting.id, Summons.kind.in_([SummonsKind.FIRST, SummonsKind.REVISED]))
    if summons and held_on < summons.sent_on <= meeting.held_on:
        raise DomainError("meeting.before_summons", field="held_on", day=summons.sent_on.isoformat())


def _follow_new_day(session: Session, actor: Actor | None, meeting: Meeting, *, was_shared: bool) -> None:
    """Let the URLs, the case's heading, the items' cases and what was tabled to a meeting follow its ``held_on``."""
    day = queries.allocate_meeting_date(session, meeting.body, meeting.held_on, meeting.id)
    session.add(FormerMeetingDay(meeting_id=meeting.id, day=meeting.day, was_shared=was_shared))
    tabled = select(WaitingMatter).filter_by(body_id=meeting.body_id, reason=WaitingReason.TABLED)
    for matter in session.scalars(tabled.filter_by(not_before=meeting.day)).all():
        matter.not_before = find_present_day(session, meeting.body_id, meeting.day)
    headings = (_format_case_heading(meeting.body.name, meeting.day), _format_case_heading(meeting.body.name, day))
    register_cases.follow_source(session, actor, meeting.case, heading=headings)
    meeting.day = day
    for case_id in agenda.list_case_ids_on_agenda(session, meeting.id):
        notify_case_of_agenda_change(session, actor=actor, case_id=case_id)


def set_invitees(
    session: Session, *, actor: Actor | None, meeting: Meeting, invited: Iterable[tuple[int, InviteePart]]
) -> None:
    """Replace the list of invitees from outside the body, each with a column in the summons."""
    if meeting.state not in states.AGENDA_OPEN:
        raise DomainError("meeting.started")
    if not guests.store_invitees(session, meeting, dict(invited)):
        return
    _record_audit(session, actor, meeting, "invitees", "ändrade vilka utanför styrelsen som kallas")


def reinstate_meeting(session: Session, *, actor: Actor | None, meeting: Meeting) -> list[str]:
    """Reinstate a cancelled meeting, clear its replies and drop items taken up elsewhere.

    Return the dropped items' headings. The revised summons asks everybody to reply again.

    Raises:
        DomainError: when the meeting is not cancelled, or the body meets at that time now.
    """
    if meeting.not_held_cause:
        raise DomainError("meeting.was_not_held")
    sentence = "ångrade att sammanträdet var inställt"
    headings = revive_meeting(session, actor=actor, meeting=meeting, event=MeetingEvent.REINSTATE, sentence=sentence)
    for reply in list_reply_entities(session, meeting.id):
        reply.answer = reply.answered_at = reply.serves_for_id = None
        reply.comment = reply.answered_by = ""
    return headings


def revive_meeting(
    session: Session, *, actor: Actor | None, meeting: Meeting, event: MeetingEvent, sentence: str
) -> list[str]:
    """Take a meeting out of the cancelled state; return the headings of items taken up elsewhere meanwhile."""
    queries.lock_meeting(session, meeting.id)
    require_no_overlap(session, body_id=meeting.body_id, hours=meeting.hours, own_id=meeting.id)
    if not meeting.not_held_cause:  # nobody was told of that
        last_notified.store_before_change(session, meeting)
    moved_item_ids = {
        item.id
        for item in agenda.list_item_entities(session, meeting.id)
        if item.ruling and not can_restore_ruling_item(session, item.case_id)
    }
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        transition_meeting(session, actor=actor, meeting=meeting, event=event, sentence=sentence)
    meeting.cancelled_because = ""
    meeting.not_held_cause = None
    return _reclaim_items(session, actor, meeting, moved_item_ids)


def _reclaim_items(session: Session, actor: Actor | None, meeting: Meeting, moved_item_ids: set[int]) -> list[str]:
    """Reclaim a reinstated meeting's matters; remove items taken up elsewhere meanwhile."""
    lost_item_ids = (
        moved_item_ids | _reattach_waiting_matters(session, actor, meeting) | take_back_carried(session, meeting)
    )
    lost_items = [item for item in agenda.list_item_entities(session, meeting.id) if item.id in lost_item_ids]
    headings = [item.heading for item in lost_items]
    for item in lost_items:
        remove_item(session, actor=actor, meeting=meeting, item_id=item.id)
    for item in agenda.list_item_entities(session, meeting.id):
        secrecy_marks.follow_marks(session, item, is_new=False)
    for case_id in agenda.list_case_ids_on_agenda(session, meeting.id):
        notify_case_of_agenda_change(session, actor=actor, case_id=case_id)
        case_returned(session, actor, case_id)
    return headings


def _reattach_waiting_matters(session: Session, actor: Actor | None, meeting: Meeting) -> set[int]:
    """Relink matters that still wait to their items; return the ids of items left without."""
    reattached_item_ids = set()
    lost: list[tuple[int, WaitingMatter]] = []
    for requeued in agenda.list_requeued_matters(session, meeting.id):
        item_id = requeued.agenda_item_id
        matter = session.get_one(WaitingMatter, requeued.waiting_matter_id, with_for_update=True)
        session.delete(requeued)
        if matter.waits:
            matter.agenda_item_id = item_id
            reattached_item_ids.add(item_id)
        else:
            lost.append((item_id, matter))
    session.flush()
    for item_id, matter in lost:
        if item_id in reattached_item_ids:
            strike_notification(session, actor, session.get_one(AgendaItem, item_id), matter)
    return {item_id for item_id, _ in lost} - reattached_item_ids
