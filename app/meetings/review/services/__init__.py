"""Services of the review before signing: read, comment, mark ready, send back, remind."""

from __future__ import annotations

import logging
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.freezing import attestation_dates
from app.meetings.review import models, notifications, queries
from app.meetings.review.domain import WaitingSigner, fingerprints, labels_of, to_remind

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion

log = logging.getLogger(__name__)

MORNING = 7  # the hour in Sweden before which nobody is reminded

_note = audit_log.Recorder("review")


def is_open(version: MinutesVersion) -> bool:
    """Return whether a version still awaits signatures; only then can it be commented on."""
    return version.voided_at is None and bool(version.waiting)


def queue_to_those_who_signed(
    session: Session, actor: Actor | None, version: MinutesVersion
) -> None:
    """E-mail the signers whose signatures were voided when the version was unlocked (UNL)."""
    given = {one.person_id for one in version.attestations} - {actor.person_id if actor else 0}
    if not given:
        return
    addresses = queries.addresses(session, version.id)
    for signer in version.signers:
        if signer.person_id in given and (email := addresses[signer.person_id]):
            notifications.queue_unlocked(session, version, (signer.name, email))


def _locked(session: Session, version_id: int, signer: Actor | None = None) -> MinutesVersion:
    """Return the version, with its meeting locked, while it waits for signatures.

    Raises:
        DomainError: ``review.not_open``; ``review.not_signer`` unless ``signer`` is one.
    """
    agenda_queries.lock_meeting(session, minutes.version(session, version_id).meeting_id)
    version = minutes.version(session, version_id)
    if not is_open(version):
        raise DomainError("review.not_open")
    if signer and not version.is_signer(signer.person_id):
        raise DomainError("review.not_signer")
    return version


def comment(
    session: Session, *, actor: Actor, version_id: int, paragraph_id: int | None, text: str
) -> models.ReviewComment:
    """Add a comment on a §, or on the front page when ``paragraph_id`` is None.

    A signer of the version comments as a signer, everybody else as the office.

    Raises:
        DomainError: ``review.not_open``, ``review.no_text`` on ``text``,
            ``review.no_such_paragraph``.
    """
    version = _locked(session, version_id)
    if not text.strip():
        raise DomainError("review.no_text", field="text")
    label = _label(session, version, paragraph_id)
    signer = version.is_signer(actor.person_id)
    made = models.ReviewComment(
        meeting_id=version.meeting_id,
        minutes_version_id=version.id,
        paragraph_id=paragraph_id,
        person_id=actor.person_id,
        signer_id=actor.person_id if signer else None,
        by_office=not signer,
        written_by=actor.name,
        written_at=clock.now(),
        text=text.strip(),
    )
    session.add(made)
    _note(session, actor, made, "commented", f"kommenterade {label} före justeringen")
    return made


def _label(session: Session, version: MinutesVersion, paragraph_id: int | None) -> str:
    """Return a §'s label; raises DomainError for a § of another meeting or version."""
    if paragraph_id is None:
        return "första sidan"
    labels = labels_of(version.data)
    by_id = {one: n for n, one in queries.paragraph_ids(session, version.meeting_id).items()}
    label = labels.get(by_id.get(paragraph_id, -1))
    if label is None:
        raise DomainError("review.no_such_paragraph")
    return label


def resolve(session: Session, *, actor: Actor, comment_id: int) -> models.ReviewComment:
    """Mark a comment as resolved; does nothing if it already is."""
    found = queries.comment(session, comment_id)
    if found.resolved_at is None:
        found.resolved_at, found.resolved_by = clock.now(), actor.name
        _note(session, actor, found, "resolved", f"avslutade en kommentar av {found.written_by}")
    return found


def reopen(session: Session, *, actor: Actor, comment_id: int) -> models.ReviewComment:
    """Reopen a resolved comment; does nothing if it is open."""
    found = queries.comment(session, comment_id)
    if found.resolved_at is not None:
        found.resolved_at, found.resolved_by = None, ""
        _note(session, actor, found, "reopened", f"öppnade en kommentar av {found.written_by} igen")
    return found


def mark_ready(session: Session, *, actor: Actor, version_id: int) -> None:
    """Record that a signer has read the version and has no more comments; safe to repeat.

    Raises:
        DomainError: ``review.not_open``, ``review.not_signer``.
    """
    version = _locked(session, version_id, actor)
    if queries.mark(session, version_id=version.id, person_id=actor.person_id) is None:
        session.add(
            models.ReviewMark(
                minutes_version_id=version.id, person_id=actor.person_id, marked_at=clock.now()
            )
        )
        _note(session, actor, version.meeting, "ready", "klarmarkerade protokollet")


def take_back_ready(session: Session, *, actor: Actor, version_id: int) -> None:
    """Remove a signer's ready mark; safe to repeat.

    Raises:
        DomainError: ``review.not_open``, ``review.not_signer``.
    """
    version = _locked(session, version_id, actor)
    found = queries.mark(session, version_id=version.id, person_id=actor.person_id)
    if found is not None:
        session.delete(found)
        _note(session, actor, version.meeting, "not_ready", "ångrade sin klarmarkering")


def refuse(session: Session, *, actor: Actor, version_id: int, reason: str) -> models.ReviewRefusal:
    """Send the version back to the secretary, voiding it and its signatures (rule UNL).

    The office gets an e-mail.

    Raises:
        DomainError: ``review.not_open``, ``review.not_signer``, ``review.no_reason`` on ``reason``.
    """
    version = _locked(session, version_id, actor)
    if not reason.strip():
        raise DomainError("review.no_reason", field="reason")
    made = models.ReviewRefusal(
        minutes_version_id=version.id,
        person_id=actor.person_id,
        name=actor.name,
        reason=reason.strip(),
        refused_at=clock.now(),
    )
    session.add(made)
    _unlock(session, actor, version, f"{actor.name} skickade tillbaka texten: {made.reason}")
    _queue_to_office(session, version, made)
    return made


def _unlock(session: Session, actor: Actor, version: MinutesVersion, reason: str) -> None:
    meeting, only = version.meeting, version.paragraph_id
    if only is None:
        minutes_services.unlock(session, actor=actor, meeting=meeting, reason=reason)
    else:
        minutes_services.unlock_immediate(
            session, actor=actor, meeting=meeting, paragraph_id=only, reason=reason
        )


def _queue_to_office(
    session: Session, version: MinutesVersion, refusal: models.ReviewRefusal
) -> None:
    office = organisation.list_office_seats(session, clock.today())
    for email, name in {row.email: row.name for row in office if row.email}.items():
        notifications.queue_sent_back(
            session, version, (name, email), signer=refusal.name, reason=refusal.reason
        )


def note_reading(session: Session, *, version: MinutesVersion, person_id: int) -> None:
    """Record a signer's first opening of a version, with a fingerprint of each §."""
    if queries.has_read(session, version_id=version.id, person_id=person_id):
        return
    session.add(
        models.ReviewReading(
            minutes_version_id=version.id,
            person_id=person_id,
            read_at=clock.now(),
            fingerprints=fingerprints(version.data),
        )
    )
    session.flush()


def remember_reading(session: Session, *, version: MinutesVersion, person_id: int) -> None:
    """Record a signer's reading in its own transaction, beside a read-only page."""
    if queries.has_read(session, version_id=version.id, person_id=person_id):
        return
    try:
        with db.new_transaction() as own:
            note_reading(own, version=version, person_id=person_id)
    except (IntegrityError, OperationalError):
        # Another tab was first, or the database is busy: no reason to keep anybody from reading.
        log.warning("Det gick inte att notera att version %s har lästs.", version.id)


def remind(session: Session) -> None:
    """E-mail the reminders that are due to people who have not signed; for the worker (K7).

    Safe to run again: nobody gets two e-mails about the same version on one day.
    """
    if clock.local_now().hour < MORNING:
        return
    charter, today = organisation.get_charter(session), clock.today()
    for signer in queries.waiting(session):
        if to_remind(signer, attestation_dates(signer.over_on, charter), today):
            _remind(session, signer, today)


def _remind(session: Session, signer: WaitingSigner, today: date) -> None:
    version = minutes.version(session, signer.version_id)
    session.add(
        models.ReviewReminder(
            minutes_version_id=version.id, person_id=signer.person_id, sent_on=today
        )
    )
    _queue_reminder(session, None, version, signer.person_id, (signer.name, signer.email))


def remind_signer(
    session: Session, *, actor: Actor, version: MinutesVersion, person_id: int
) -> str:
    """Remind one signer now, at their current e-mail address, and return that address.

    Raises:
        DomainError: the version does not wait for this person, or there is no address.
    """
    signer = next((row for row in version.waiting if row.person_id == person_id), None)
    if signer is None or not is_open(version):
        raise DomainError("review.not_awaited")
    email = queries.addresses(session, version.id)[person_id]
    if not email:
        raise DomainError("review.no_address", name=signer.name)
    _queue_reminder(session, actor, version, person_id, (signer.name, email))
    return email


def _queue_reminder(
    session: Session,
    actor: Actor | None,
    version: MinutesVersion,
    person_id: int,
    recipient: tuple[str, str],
) -> None:
    notifications.queue_reminder(session, actor, version, person_id, recipient)
    _note(session, actor, version.meeting, "reminded", f"påminde {recipient[0]} om justeringen")
