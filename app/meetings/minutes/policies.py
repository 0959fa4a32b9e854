"""Who may do what with minutes: each permission is an OR of ANDs."""

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import object_session

from app.kernel.core.actor import (
    Actor,
    Role,
    has_meeting_seat,
    is_auditor,
    is_board,
    is_office,
    is_signed_in,
    permission,
)
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.policies import chairs_its_body, in_its_body
from app.meetings.minutes.domain.terms import ATTESTED, ChangeKind
from app.meetings.minutes.models import Attendance, MinutesVersion


def is_frozen(_actor: Actor | None, obj: object | None) -> bool:
    """Return whether the meeting's minutes have been frozen."""
    state = getattr(obj, "state", None)
    return obj is None or state is MeetingState.FROZEN or state in ATTESTED


def is_attested(_actor: Actor | None, obj: object | None) -> bool:
    """Return whether the meeting's minutes are attested, and so a public record (O5)."""
    return obj is None or getattr(obj, "state", None) in ATTESTED


def takes_its_minutes(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor is the meeting's secretary, for all or some of its §§."""
    session = object_session(obj) if obj is not None else None
    if actor is None or session is None:
        return actor is not None and obj is None
    statement = select_meetings_minuted_by(actor.person_id).where(Attendance.meeting_id == getattr(obj, "id", None))
    return session.scalar(statement) is not None


def is_acting_chair(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor is a vice chair who chairs the meeting, until it is frozen."""
    session = object_session(obj) if obj is not None else None
    if actor is None or session is None:
        return False
    if (Role.VICE_CHAIR, getattr(obj, "body_id", None)) not in actor.seats:
        return False
    statement = select(Attendance.id).filter_by(
        meeting_id=getattr(obj, "id", None), person_id=actor.person_id, chairs=True
    )
    return not is_frozen(actor, obj) and session.scalar(statement) is not None


def select_meetings_minuted_by(person_id: int) -> Select[int]:
    """Select the ids of the meetings where a person takes the minutes, for any §."""
    is_secretary = or_(Attendance.takes_minutes, Attendance.changes.any(kind=ChangeKind.WRITING))
    return select(Attendance.meeting_id).where(Attendance.person_id == person_id, is_secretary)


def is_signer(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor is a signer of the frozen version (rule ATT)."""
    if actor is None or obj is None:
        return actor is not None
    return isinstance(obj, MinutesVersion) and obj.is_signer(actor.person_id)


def of_its_body(actor: Actor | None, obj: object | None) -> bool:
    """Return whether the actor has a seat in the body of a meeting or frozen version."""
    return in_its_body(actor, getattr(obj, "meeting", obj))


def signed_by_all(_actor: Actor | None, obj: object | None) -> bool:
    """Return whether everybody has signed the version, making it a public record (rule O5)."""
    return not obj.waiting if isinstance(obj, MinutesVersion) else obj is None


# Write the minutes and mark attendance while they are a draft.
WRITE_MINUTES = permission("minutes.write", is_office, chairs_its_body, takes_its_minutes, is_acting_chair)
# Read them: a draft is the office's, the chair's and the secretary's, a frozen version the body's.
READ_MINUTES = permission(
    "minutes.read",
    is_office,
    chairs_its_body,
    (has_meeting_seat, in_its_body, is_frozen),
    (is_auditor, is_attested),
    takes_its_minutes,
    is_acting_chair,
)
# Freeze and unlock them, and register what was signed on paper.
FREEZE_MINUTES = permission("minutes.freeze", is_office)
# Lock the same text again with another signer. The chair may, since the office can be the one that is away.
RELOCK_MINUTES = permission("minutes.relock", is_office, chairs_its_body)
# Sign the frozen version oneself.
ATTEST_MINUTES = permission("minutes.attest", (is_signed_in, is_signer))
# Read a § that was frozen by itself, before the whole minutes are (rule IMM).
READ_IMMEDIATE = permission(
    "minutes.read_immediate",
    is_office,
    (has_meeting_seat, of_its_body),
    (is_signed_in, is_signer),
    (is_auditor, signed_by_all),
)
# Read a version that was voided when the minutes were unlocked (rule UNL).
READ_VOIDED = permission("minutes.read_voided", is_office, (is_signed_in, is_signer))
# Take certified extracts.
TAKE_EXTRACTS = permission("minutes.extract", is_office)
# Read the list of the year's decisions.
READ_DECISIONS = permission("minutes.decisions", is_office, is_board, is_auditor)
# See in that list what has been frozen but not yet attested.
READ_UNATTESTED_DECISIONS = permission("minutes.unattested_decisions", is_office)
