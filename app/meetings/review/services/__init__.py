"""Services of the review before signing: read, comment, mark ready, send back."""

import logging
from typing import TYPE_CHECKING

from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.outgoing.services import check_typed_text
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.review import models, notifications, queries
from app.meetings.review.domain.draft_changes import compute_fingerprints, map_labels_by_place

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion

log = logging.getLogger(__name__)


_record_audit = audit_log.Recorder("review")


def is_open(version: MinutesVersion) -> bool:
    """Return whether a version still awaits signatures; only then can it be commented on."""
    return version.voided_at is None and bool(version.waiting)


def notify_earlier_signers(session: Session, actor: Actor | None, version: MinutesVersion) -> None:
    """E-mail the signers whose signatures were voided when the version was unlocked (UNL)."""
    signed_ids = {attestation.person_id for attestation in version.attestations} - {actor.person_id if actor else 0}
    if not signed_ids:
        return
    check_typed_text(session, version, reason=version.void_reason)
    addresses = queries.map_signer_emails(session, version.id)
    for signer in version.signers:
        if signer.person_id in signed_ids and (email := addresses[signer.person_id]):
            notifications.queue_unlocked(session, version, (signer.name, email))


def _lock_open_version(session: Session, version_id: int, signer: Actor | None = None) -> MinutesVersion:
    """Lock the meeting and return the version; refuse unless it awaits signatures.

    If ``signer`` is given, that user must be one of its signers.

    Raises:
        DomainError: ``review.not_open``; ``review.not_signer`` unless ``signer`` is one.
    """
    agenda_queries.lock_meeting(session, minutes.get_version(session, version_id).meeting_id)
    version = minutes.get_version(session, version_id)
    if not is_open(version):
        raise DomainError("review.not_open")
    if signer and not version.is_signer(signer.person_id):
        raise DomainError("review.not_signer")
    return version


def add_comment(
    session: Session, *, actor: Actor, version_id: int, paragraph_id: int | None, text: str
) -> models.ReviewComment:
    """Add a comment on a §, or on the front page when ``paragraph_id`` is None.

    A signer of the version comments as a signer, everybody else as the office.

    Raises:
        DomainError: ``review.not_open``, ``review.no_text`` on ``text``,
            ``review.no_such_paragraph``.
    """
    version = _lock_open_version(session, version_id)
    if not text.strip():
        raise DomainError("review.no_text", field="text")
    label = _get_paragraph_label(session, version, paragraph_id)
    is_signer = version.is_signer(actor.person_id)
    review_comment = models.ReviewComment(
        meeting_id=version.meeting_id,
        minutes_version_id=version.id,
        paragraph_id=paragraph_id,
        person_id=actor.person_id,
        signer_id=actor.person_id if is_signer else None,
        by_office=not is_signer,
        written_by=actor.name,
        written_at=clock.now(),
        text=text.strip(),
    )
    session.add(review_comment)
    _record_audit(session, actor, review_comment, "commented", f"kommenterade {label} före justeringen")
    return review_comment


def _get_paragraph_label(session: Session, version: MinutesVersion, paragraph_id: int | None) -> str:
    """Return a §'s label; raises DomainError for a § of another meeting or version."""
    if paragraph_id is None:
        return "första sidan"
    labels = map_labels_by_place(version.data)
    numbers_by_id = {row_id: n for n, row_id in queries.map_paragraph_ids(session, version.meeting_id).items()}
    label = labels.get(numbers_by_id.get(paragraph_id, -1))
    if label is None:
        raise DomainError("review.no_such_paragraph")
    return label


def resolve_comment(session: Session, *, actor: Actor, comment_id: int) -> models.ReviewComment:
    """Mark a comment as resolved; does nothing if it already is."""
    review_comment = queries.get_comment(session, comment_id)
    if review_comment.resolved_at is None:
        review_comment.resolved_at, review_comment.resolved_by = clock.now(), actor.name
        _record_audit(
            session, actor, review_comment, "resolved", f"avslutade en kommentar av {review_comment.written_by}"
        )
    return review_comment


def reopen_comment(session: Session, *, actor: Actor, comment_id: int) -> models.ReviewComment:
    """Reopen a resolved comment; does nothing if it is open."""
    review_comment = queries.get_comment(session, comment_id)
    if review_comment.resolved_at is not None:
        review_comment.resolved_at, review_comment.resolved_by = None, ""
        _record_audit(
            session, actor, review_comment, "reopened", f"öppnade en kommentar av {review_comment.written_by} igen"
        )
    return review_comment


def mark_ready(session: Session, *, actor: Actor, version_id: int) -> None:
    """Record that a signer has read the version and has no more comments; safe to repeat.

    Raises:
        DomainError: ``review.not_open``, ``review.not_signer``.
    """
    version = _lock_open_version(session, version_id, actor)
    if queries.find_ready_mark(session, version_id=version.id, person_id=actor.person_id) is None:
        session.add(models.ReviewMark(minutes_version_id=version.id, person_id=actor.person_id, marked_at=clock.now()))
        _record_audit(session, actor, version.meeting, "ready", "klarmarkerade protokollet")


def unmark_ready(session: Session, *, actor: Actor, version_id: int) -> None:
    """Remove a signer's ready mark; safe to repeat.

    Raises:
        DomainError: ``review.not_open``, ``review.not_signer``.
    """
    version = _lock_open_version(session, version_id, actor)
    ready_mark = queries.find_ready_mark(session, version_id=version.id, person_id=actor.person_id)
    if ready_mark is not None:
        session.delete(ready_mark)
        _record_audit(session, actor, version.meeting, "not_ready", "ångrade sin klarmarkering")


def send_back(session: Session, *, actor: Actor, version_id: int, reason: str) -> models.ReviewRefusal:
    """Send the version back to the secretary, voiding it and its signatures (rule UNL).

    The office gets an e-mail.

    Raises:
        DomainError: ``review.not_open``, ``review.not_signer``, ``review.no_reason`` on ``reason``.
    """
    version = _lock_open_version(session, version_id, actor)
    if not reason.strip():
        raise DomainError("review.no_reason", field="reason")
    check_typed_text(session, version, reason=reason)
    refusal = models.ReviewRefusal(
        minutes_version_id=version.id,
        person_id=actor.person_id,
        name=actor.name,
        reason=reason.strip(),
        refused_at=clock.now(),
    )
    session.add(refusal)
    _unlock_version(session, actor, version, f"{actor.name} skickade tillbaka texten: {refusal.reason}")
    office = seat_queries.list_office_seats(session, clock.today())
    for email, name in {row.email: row.name for row in office if row.email}.items():
        notifications.queue_sent_back(session, version, (name, email), signer=refusal.name, reason=refusal.reason)
    return refusal


def _unlock_version(session: Session, actor: Actor, version: MinutesVersion, reason: str) -> None:
    meeting, paragraph_id = version.meeting, version.paragraph_id
    if paragraph_id is None:
        minutes_services.unlock_minutes(session, actor=actor, meeting=meeting, reason=reason)
    else:
        minutes_services.unlock_immediate(
            session, actor=actor, meeting=meeting, paragraph_id=paragraph_id, reason=reason
        )


def record_reading(session: Session, *, version: MinutesVersion, person_id: int) -> None:
    """Record a signer's first opening of a version, with a fingerprint of each §."""
    if queries.has_read(session, version_id=version.id, person_id=person_id):
        return
    session.add(
        models.ReviewReading(
            minutes_version_id=version.id,
            person_id=person_id,
            read_at=clock.now(),
            fingerprints=compute_fingerprints(version.data),
        )
    )
    session.flush()


def record_reading_separately(session: Session, *, version: MinutesVersion, person_id: int) -> None:
    """Record a signer's reading in its own transaction, beside a read-only page."""
    if queries.has_read(session, version_id=version.id, person_id=person_id):
        return
    try:
        with db.new_transaction() as write_session:
            record_reading(write_session, version=version, person_id=person_id)
    except IntegrityError, OperationalError:
        # Another tab was first, or the database is busy: no reason to keep anybody from reading.
        log.warning("Det gick inte att notera att version %s har lästs.", version.id)
