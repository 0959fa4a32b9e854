"""A preparatory group's meetings: their days, attendance, applications and reports (PREP)."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.services.body_closure import require_active
from app.association.outgoing.services import map_unreviewed
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.kinds import GRUPPRAPPORT
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.applications.queries import get_case_id
from app.funding.applications.services import IN_OPINION, require_no_personal_numbers
from app.funding.preparation import documents as preparation_documents
from app.funding.preparation import queries
from app.funding.preparation.domain import Occasion, SendingKind
from app.funding.preparation.models import GroupPoint
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.services.group_meeting import recipients, send_summons, summons_content
from app.funding.preparation.services.group_meeting.meeting_page import load_sheet
from app.funding.preparation.services.opinions import opinion_requests
from app.funding.preparation.services.opinions.member_opinions import require_open_round
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log, edit_conflicts, wordings
from app.kernel.mail.templates import queue_rendered, render_email
from app.kernel.text.rich.stored_text import spell_out_links
from app.meetings.agenda.services.items.requeue import list_own_items
from app.meetings.agenda.services.summons.send_summons import cancel_meeting

if TYPE_CHECKING:
    from app.association.organisation.models import Body
    from app.documents.files.models import FileVersion
    from app.funding.applications.documents import Context
    from app.meetings.agenda.models import Meeting


_record_audit = audit_log.Recorder("group_meeting")


_LABELS = {"place": "Plats", "present": "Närvarande", "absent": "Frånvarande", "other_points": "Övriga punkter"}


def get_preparatory_group(session: Session, body_id: int) -> Body:
    """Return a preparatory group; raises DomainError on ``body_id`` for any other body."""
    body = organisation.get_body(session, body_id)
    if body.kind is not BodyKind.PREPARATORY:
        raise DomainError("preparation.not_preparatory", field="body_id", body=body.name)
    return body


def get_meeting_notes_place(meeting_id: int) -> str:
    """Return the screening key for personnummer in a group meeting's notes."""
    return f"{GroupMeeting.__tablename__}:{meeting_id}"


def get_or_create_meeting(session: Session, *, actor: Actor, body: Body, day: date | None) -> GroupMeeting | None:
    """Return the group's meeting on a date, creating it if needed; None without a date."""
    if day is None:
        return None
    meeting = meeting_queries.find_group_meeting_on(session, body_id=body.id, held_on=day)
    return summons_content.require_not_cancelled(
        meeting or create_meeting(session, actor=actor, body_id=body.id, held_on=day)
    )


def find_meeting_that_follows(session: Session, round_: Preparation) -> GroupMeeting | None:
    """Return the round's meeting if it moves along to a free date: a coming one with nothing but this round."""
    meeting = round_.meeting
    if meeting is None or meeting.held_on <= clock.today() or meeting.place or meeting.present or meeting.other_points:
        return None
    if meeting.starts_at or summons_queries.list_points(session, meeting.id):
        return None
    return meeting if queries.list_meeting_rounds(session, meeting.id) == (round_,) else None


def move_round_to_day(session: Session, actor: Actor, round_: Preparation, day: date | None) -> int | None:
    """Move a round to the group's meeting on a date. If its meeting moves along, return how many are e-mailed."""
    meeting = find_meeting_that_follows(session, round_)
    if meeting and day and not meeting_queries.find_group_meeting_on(session, body_id=meeting.body_id, held_on=day):
        return move_meeting(session, actor=actor, meeting_id=meeting.id, held_on=day)
    _change_meeting(session, actor, round_, get_or_create_meeting(session, actor=actor, body=round_.body, day=day))
    return None


def _fit_round_to_day(round_: Preparation, day: date, former_day: date | None, field: str) -> None:
    """Check a round's new meeting day, and let its opinions be due by then."""
    summons_content.require_while_pending(round_.application, day, field, stored=former_day)
    if round_.open and round_.due_on and round_.due_on > day:
        round_.due_on = day


def _change_meeting(session: Session, actor: Actor, round_: Preparation, meeting: GroupMeeting | None) -> None:
    """Move a round. The notes of a meeting that postponed it become an earlier wording, outside the next report."""
    former_day = round_.meets_on
    if meeting:
        _fit_round_to_day(round_, meeting.held_on, former_day, "meets_on")
    if meeting is not round_.meeting:
        opinion_requests.leave_summons(round_)
    round_.meeting, round_.has_lost_meeting = meeting, False
    if former_day is None or former_day > clock.today() or round_.position or not round_.notes:
        return
    if meeting is None or meeting.held_on > former_day:
        note = wordings.Text(
            f"round{round_.id}-notes", f"Anteckningar, {round_.application.name}", spell_out_links(round_.notes)
        )
        wordings.keep(session, wordings.Owner("preparation", round_.id, "meeting"), [note], user_id=actor.user_id)
        round_.notes = ""


def move_meeting(
    session: Session, *, actor: Actor, meeting_id: int, held_on: date, keeps_attendance: bool = False
) -> int:
    """Give a meeting another date. The group is e-mailed unless that day has passed; return to how many.

    A summons is sent anew, unless it has other changes that the office has not sent. Who could come on the old day
    says nothing about a day ahead, so the attendance is then emptied. The log keeps it.

    Raises:
        DomainError: ``group.day_taken`` on ``held_on``.
    """
    meeting = meeting_queries.get_group_meeting(session, meeting_id)
    earlier_day = meeting.held_on
    if held_on == earlier_day:
        return 0
    _require_free_day(session, meeting.body, held_on)
    if held_on > clock.today() and summons_queries.find_sending(session, meeting.id, SendingKind.NOTES):
        raise DomainError("group.notes_sent", field="held_on")
    summons = summons_queries.find_summons(session, meeting.id)
    if summons and held_on < clock.local_date(summons.sent_at):
        raise DomainError("group.before_summons", field="held_on")
    draft = send_summons.draft_summons(session, meeting) if meeting.calendar_sequence else None
    earlier: Mapping[str, Any] = {}
    if held_on > clock.today() and not keeps_attendance:
        if meeting.file_version:
            raise DomainError("group.reported", field="held_on")
        nobody = {"present": "", "absent": ""}
        earlier = edit_conflicts.save(session, meeting, nobody, version=meeting.version_id, labels=_LABELS) or {}
    meeting.held_on = held_on
    send_summons.redate_case(session, actor, meeting, earlier_day)
    for round_ in queries.list_meeting_rounds(session, meeting.id):
        _fit_round_to_day(round_, held_on, earlier_day, "held_on")
    _record_audit(session, actor, meeting, "save", f"flyttade mötet från {earlier_day} till {held_on}", **earlier)
    if held_on < clock.today() or meeting.is_cancelled:
        return 0
    return _notify_of_move(session, actor, meeting, earlier_day, draft)


def _notify_of_move(
    session: Session, actor: Actor, meeting: GroupMeeting, earlier_day: date, draft: send_summons.Draft | None
) -> int:
    """E-mail the group, and return to how many. The text must name no application."""
    if draft and draft.is_sent and draft.names and not map_unreviewed(session, draft.text, about=meeting):
        return send_summons.send_summons(session, actor=actor, meeting_id=meeting.id)
    email = render_email(
        "funding/preparation/email/meeting_moved.txt",
        group=meeting.name,
        earlier_day=earlier_day,
        day=meeting.held_on,
        link="" if draft else absolute_url(f"/ansokningar/grupper/{meeting.id}"),
    )
    names = {} if meeting.is_consultation else recipients.map_group_recipients(session, meeting.body_id)
    names |= recipients.map_summoned(session, meeting)
    sender = get_sender_name(session)
    for address, name in names.items():
        queue_rendered(
            session,
            email,
            sender=sender,
            address=address,
            name=name,
            subject_type=GroupMeeting.__tablename__,
            subject_id=meeting.id,
        )
    return len(names)


def create_meeting(session: Session, *, actor: Actor, body_id: int, held_on: date, place: str = "") -> GroupMeeting:
    """Create a preparatory group's meeting on a date.

    Raises:
        DomainError: on ``body_id`` or ``held_on``.
    """
    return _add_meeting(session, actor, get_preparatory_group(session, body_id), held_on, Occasion(place=place.strip()))


def plan_meetings(
    session: Session, *, actor: Actor, body_id: int, days: Iterable[date], occasion: Occasion
) -> list[GroupMeeting]:
    """Create a meeting on each day. With the board's id they are medlemssamråd."""
    occasion.validate()
    body = organisation.get_body(session, body_id)
    if body.kind is BodyKind.COMMITTEE:
        raise DomainError("preparation.not_preparatory", field="body_id", body=body.name)
    return [_add_meeting(session, actor, body, day, occasion) for day in sorted(set(days))]


def replace_planned_meeting(session: Session, *, actor: Actor, planned: Meeting) -> GroupMeeting:
    """Cancel a presidium's meeting that was planned with minutes, and create one with notes in its place."""
    if not planned.needs_notes:
        raise DomainError("group.not_replaceable")
    occasion = Occasion(planned.starts_at, planned.ends_at, planned.place, planned.digital_link)
    meeting = _add_meeting(session, actor, planned.body, planned.held_on, occasion)
    session.flush()
    headings = [item.heading for item in list_own_items(session, planned)]
    summons_content.add_points(session, actor=actor, meeting=meeting, headings=headings)
    cancel_meeting(session, actor=actor, meeting=planned, reason="Mötet hålls samma tid, men med anteckningar.")
    return meeting


def _add_meeting(session: Session, actor: Actor, body: Body, held_on: date, occasion: Occasion) -> GroupMeeting:
    _require_free_day(session, body, held_on)
    meeting = GroupMeeting(
        body=body, held_on=held_on, calendar_uid=summons_content.make_calendar_uid(), **asdict(occasion)
    )
    session.add(meeting)
    log_text = f"skapade mötet i {meeting.name} den {held_on.isoformat()}"
    _record_audit(session, actor, meeting, "create", log_text)
    if meeting in meeting_queries.list_meetings_since(session, [body.id], clock.today())[:1]:
        summons_content.add_commissions(session, actor, body)
    return meeting


def _require_free_day(session: Session, body: Body, held_on: date) -> None:
    require_active(body, held_on)
    if other := meeting_queries.find_group_meeting_on(session, body_id=body.id, held_on=held_on):
        day = held_on.isoformat()
        raise DomainError("group.day_taken", field="held_on", body=other.name, day=day)


def save_meeting(
    session: Session,
    *,
    actor: Actor,
    meeting_id: int,
    version: int,
    held_on: date | None = None,
    place: str = "",
    present: str = "",
    absent: str = "",
    other_points: str = "",
    notes: Mapping[GroupPoint, str] | None = None,
) -> GroupMeeting:
    """Save when and where a group met, who was there (one name a line) and the other points.

    Raises:
        EditConflict: when somebody else saved first; carries both texts.
        DomainError: on ``held_on`` or ``other_points``.
    """
    meeting = meeting_queries.get_group_meeting(session, meeting_id)
    notes = notes or {}
    by_field = {"other_points": other_points} | {f"note{point.id}": note for point, note in notes.items()}
    require_no_personal_numbers(session, get_meeting_notes_place(meeting_id), IN_OPINION, **by_field)
    compared = [(f"note{point.id}", f"Punkt {point.position}", note, point.note) for point, note in notes.items()]
    texts = (place, present, absent, other_points)
    values = dict(zip(_LABELS, (text.strip() for text in texts), strict=True))
    earlier = edit_conflicts.save(session, meeting, values, version=version, labels=_LABELS, texts=compared)
    if earlier is not None:
        for point, note in notes.items():
            point.note = note
        log_text = "skrev i anteckningarna från gruppens möte"
        _record_audit(session, actor, meeting, "save", log_text, **earlier)
    if held_on is not None:
        move_meeting(session, actor=actor, meeting_id=meeting_id, held_on=held_on, keeps_attendance=True)
    return meeting


def add_matter(session: Session, *, actor: Actor, meeting_id: int, preparation_id: int) -> Preparation:
    """Add a round to a group's meeting.

    Raises:
        DomainError: ``group.matter_elsewhere``, ``preparation.none_open``.
    """
    meeting = meeting_queries.get_group_meeting(session, meeting_id)
    round_ = require_open_round(queries.get_round(session, preparation_id))
    if round_.body_id != meeting.body_id:
        raise DomainError("group.matter_elsewhere")
    _change_meeting(session, actor, round_, summons_content.require_not_cancelled(meeting))
    opinion_requests.request_unless_summons_is_due(session, [round_])
    _record_audit(session, actor, meeting, "add", f"tog upp ärendet {round_.application.name}")
    return round_


def remove_matter(session: Session, *, actor: Actor, meeting_id: int, preparation_id: int) -> Preparation:
    """Remove a round from a group's meeting.

    Raises:
        DomainError: ``group.matter_elsewhere``, ``preparation.none_open``.
    """
    meeting = meeting_queries.get_group_meeting(session, meeting_id)
    round_ = require_open_round(queries.get_round(session, preparation_id))
    if round_.meeting_id != meeting.id:
        raise DomainError("group.matter_elsewhere")
    _change_meeting(session, actor, round_, None)
    round_.has_lost_meeting = True
    opinion_requests.request_unless_summons_is_due(session, [round_])
    _record_audit(session, actor, meeting, "remove", f"tog bort ärendet {round_.application.name}")
    return round_


def leave_meeting(preparation: Preparation) -> None:
    """Detach a round from its meeting, unless it has notes or a position, or the meeting is recorded as held."""
    meeting = preparation.meeting
    was_discussed = preparation.notes or preparation.position
    if meeting is not None and (meeting.held_on >= clock.today() or not meeting.present) and not was_discussed:
        preparation.meeting, preparation.has_lost_meeting = None, True


def build_report(session: Session, actor: Actor, meeting: GroupMeeting) -> Context:
    """Build the report's template data, with the money as the meeting's page counts it."""
    years = load_sheet(session, meeting, actor).years_by_positions
    return preparation_documents.build_group_report_context(session, meeting, years)


def make_report(session: Session, *, actor: Actor, meeting_id: int) -> FileVersion:
    """Make the group's report in Word and register it in the case of every matter treated.

    It has the number of the meeting's own case, and is registered there too. A later report is a new version of the
    same document.

    Raises:
        DomainError: ``group.nobody_present``, ``group.in_future``.
    """
    meeting = summons_content.require_not_cancelled(meeting_queries.get_group_meeting(session, meeting_id))
    if meeting.held_on > clock.today():
        raise DomainError("group.in_future", day=meeting.held_on.isoformat())
    if not meeting.present:
        raise DomainError("group.nobody_present")
    case_ids = {send_summons.get_or_open_case_id(session, actor, meeting)}
    context = build_report(session, actor, meeting)
    version = meeting.file_version = files.render_and_store(
        session,
        GRUPPRAPPORT,
        context,
        actor=actor,
        filename=preparation_documents.build_filename("Rapport", meeting.name, meeting.held_on),
        after=meeting.file_version,
    )
    case_ids.update(get_case_id(round_.application) for round_ in queries.list_meeting_rounds(session, meeting.id))
    case_ids.update(board_queries.list_case_ids_with_document(session, version.document_id))
    for case_id in sorted(case_ids):
        register_records.register_record(
            session,
            actor=actor,
            case_id=case_id,
            dated=meeting.held_on,
            counterpart=meeting.name,
            content=preparation_documents.build_report_title(meeting),
            is_public=True,
            file_version_ids=[version.id],
        )
    _record_audit(session, actor, meeting, "report", "gjorde rapporten från gruppens möte")
    return version
