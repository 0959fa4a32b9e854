"""Edit the contents of a preparatory group's summons: time and place, agenda points, files and guests."""

import hashlib
import uuid
from collections import Counter
from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.decisions.assignments.queries import list_for_meeting, list_open_to
from app.documents.files import services as files
from app.documents.files.services.versions import unlink_source
from app.funding.applications.models import Application, GroupMeeting
from app.funding.preparation.domain import Occasion
from app.funding.preparation.models import GroupGuest, GroupPoint, PointFile
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.queries import list_groups
from app.funding.preparation.queries import summonses as summons_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.text.cleaning import BULLET
from app.meetings.agenda.domain.items.agenda import strip_heading_number
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import Body

_record_audit = audit_log.Recorder("group_meeting")
_LABELS = {"starts_at": "Börjar", "ends_at": "Slutar", "place": "Plats", "digital_link": "Länk till mötet"}


def require_not_cancelled(meeting: GroupMeeting) -> GroupMeeting:
    if meeting.is_cancelled:
        raise DomainError("group.cancelled", day=meeting.held_on.isoformat())
    return meeting


def require_while_pending(application: Application, day: date, field: str, *, stored: date | None = None) -> None:
    """Refuse a meeting or an opinion before the application or after its decision, if worse than the ``stored`` day."""
    first, last = clock.local_date(db.require(application.submitted_at)), application.decided_on or date.max
    if day < min(first, stored or first):
        raise DomainError("preparation.before_application", field=field, name=application.name, day=first)
    if day > max(last, stored or last):
        raise DomainError("preparation.after_decision", field=field, name=application.name, day=last)


def make_calendar_uid() -> str:
    return f"{uuid.uuid4()}@klubba"


def save_plan(
    session: Session,
    *,
    actor: Actor,
    meeting: GroupMeeting,
    version: int,
    occasion: Occasion,
    headings: Mapping[GroupPoint, str],
) -> None:
    """Save the time, place and points' headings. Raises EditConflict if another user has saved since ``version``."""
    occasion.validate()
    if occasion.starts_at is None and meeting.calendar_sequence:  # the sequence is 0 until a summons is sent
        raise DomainError("group.hours_missing", field="starts_at")
    texts = [(f"heading{point.id}", f"Punkt {point.position}", text, point.heading) for point, text in headings.items()]
    replaced = edit_conflicts.save(session, meeting, asdict(occasion), version=version, labels=_LABELS, texts=texts)
    if replaced is None:  # nothing changed
        return
    for point, heading in headings.items():
        if heading != point.heading:
            unlink_source(session, (point, "heading"))  # so that erasing an earlier file spares the new heading
            point.heading = heading
    meeting.calendar_uid = meeting.calendar_uid or make_calendar_uid()
    _record_audit(session, actor, meeting, "plan", "ändrade i kallelsen")


def add_points(
    session: Session,
    *,
    actor: Actor | None,
    meeting: GroupMeeting,
    headings: Iterable[str],
    seen: Collection[GroupPoint] = (),
) -> None:
    """Add a point for each line. ``seen`` are the points that the submitted page showed.

    If all the lines are already among the other points, the form was submitted twice, and nothing is added.
    """
    stored = summons_queries.list_points(session, meeting.id)
    added = [_strip_list_mark(line) for line in map(str.strip, headings) if line]
    if Counter(added) <= Counter(point.heading for point in stored if point not in seen):
        return
    for position, heading in enumerate(added, start=len(stored) + 1):
        session.add(GroupPoint(meeting_id=meeting.id, position=position, heading=heading))
        _record_audit(session, actor, meeting, "plan", f"lade till punkt {position}")


def add_commissions(
    session: Session, actor: Actor | None, body: Body, paragraph_ids: Container[int] | None = None
) -> None:
    """Give a group's next meeting a point for each open commission (uppdrag) to the group, or for those in some §§."""
    session.flush()
    coming = meeting_queries.list_meetings_since(session, [body.id], clock.today())
    meeting = next((row for row in coming if not row.present), None)
    if meeting is None:
        return
    for row in list_open_to(session, body.name):
        if paragraph_ids is None or row.paragraph_id in paragraph_ids:
            heading = f"Uppdrag att {row.what} ({row.body} {row.meeting_on}, {row.paragraph})"
            add_points(session, actor=actor, meeting=meeting, headings=[heading])


def add_attested_commissions(session: Session, actor: Actor | None, attested: AttestedMinutes) -> None:
    """Pass the commissions of newly attested minutes on to the groups that they are given to."""
    if paragraph_ids := {row.paragraph_id for row in list_for_meeting(session, attested.meeting_id)}:
        for body in list_groups(session):
            add_commissions(session, actor, body, paragraph_ids)


def _strip_list_mark(line: str) -> str:
    bullet = BULLET.match(line)
    return strip_heading_number(line[bullet.end() :] if bullet else line) or line


def move_point_up(session: Session, *, actor: Actor, meeting: GroupMeeting, row_id: int) -> None:
    points = summons_queries.list_points(session, meeting.id)
    point = db.or_404(next((point for point in points if point.id == row_id), None))
    index = points.index(point)
    points.insert(max(index - 1, 0), points.pop(index))
    _renumber(points)
    _record_audit(session, actor, meeting, "plan", "ändrade punkternas ordning")


def remove_point(session: Session, *, actor: Actor, meeting: GroupMeeting, row_id: int) -> None:
    points = summons_queries.list_points(session, meeting.id)
    point = db.or_404(next((point for point in points if point.id == row_id), None))
    if point.note:  # its text in the meeting's notes would be lost
        raise DomainError("group.point_has_note")
    file_ids = [file.file_version_id for file in point.files]
    points.remove(point)
    # Files that were written from the heading refer to the point by its id, which SQLite may give to the next point.
    unlink_source(session, (point, "heading"))
    session.delete(point)
    _renumber(points)
    _record_audit(session, actor, meeting, "plan", f"tog bort punkt {point.position}")
    files.files_detached(session, actor, file_ids)  # erases those that were never sent


def _renumber(points: Sequence[GroupPoint]) -> None:
    for position, point in enumerate(points, start=1):
        point.position = position


def add_file(session: Session, *, actor: Actor, point: GroupPoint, filename: str, content: bytes) -> None:
    media_type = files.validate_upload(filename, content)
    if hashlib.sha256(content).hexdigest() not in {file.file_version.sha256 for file in point.files}:
        version = files.store(
            session,
            actor=actor,
            kind="bilaga",
            title=filename,
            filename=filename,
            media_type=media_type,
            content=content,
        )
        point.files.append(PointFile(file_version=version))


def remove_file(session: Session, *, actor: Actor, meeting: GroupMeeting, row_id: int) -> None:
    """Detach a file, so that the summons's links stop opening it. A file that was sent stays in the register."""
    attached = {file.id: file for file in summons_queries.list_point_files(session, meeting.id)}
    file = db.or_404(attached.get(row_id))
    file.point.files.remove(file)
    _record_audit(session, actor, meeting, "plan", f"tog bort fil {file.file_version_id}")
    files.files_detached(session, actor, [file.file_version_id])


def add_guest(session: Session, *, actor: Actor, meeting: GroupMeeting, name: str, email: str) -> None:
    if all(guest.email != email.lower() for guest in summons_queries.list_guests(session, meeting.id)):
        session.add(GroupGuest(meeting_id=meeting.id, name=name, email=email.lower()))
        _record_audit(session, actor, meeting, "plan", "lade till en gäst")


def remove_guest(session: Session, *, actor: Actor, meeting: GroupMeeting, row_id: int) -> None:
    guests = {guest.id: guest for guest in summons_queries.list_guests(session, meeting.id)}
    session.delete(db.or_404(guests.get(row_id)))
    _record_audit(session, actor, meeting, "plan", "tog bort en gäst")
