"""Reminders to those who have not signed the minutes (rule K7)."""

from datetime import date
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries.departures import may_email
from app.association.reminders.services import Awaited, send_reminder
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.minutes import queries as minutes
from app.meetings.review import notifications, queries
from app.meetings.review.domain.draft_changes import WaitingSigner, list_reminder_offsets

if TYPE_CHECKING:
    from app.meetings.minutes.models import MinutesVersion


def list_awaited(session: Session, today: date) -> list[Awaited]:
    """List each signature that frozen minutes wait for."""
    signers = queries.list_waiting_signers(session)
    version_ids = {signer.version_id for signer in signers}
    versions = {version_id: minutes.get_version(session, version_id) for version_id in version_ids}
    asked = [signer for signer in signers if notifications.asks_signers(session, versions[signer.version_id])]
    return [_build_awaited(session, versions[signer.version_id], signer, today) for signer in asked]


def remind_signer(session: Session, *, actor: Actor, version: MinutesVersion, person_id: int) -> str:
    """Remind one signer now, at their current e-mail address, and return that address.

    This can be done again the same day, since the first reminder may have gone to a wrong address.

    Raises:
        DomainError: the version does not wait for this person, or there is no address.
    """
    waiting = {(row.version_id, row.person_id): row for row in queries.list_waiting_signers(session)}
    signer = waiting.get((version.id, person_id))
    if signer is None or not notifications.asks_signers(session, version):
        raise DomainError("review.not_awaited")
    if signer.email and not may_email(session, signer.email):
        raise DomainError("reminder.recipient_gone")
    awaited = _build_awaited(session, minutes.get_version(session, version.id), signer, clock.today())
    if not send_reminder(session, actor, awaited):
        raise DomainError("review.no_address", name=signer.name)
    return signer.email


def _build_awaited(session: Session, version: MinutesVersion, signer: WaitingSigner, today: date) -> Awaited:
    dates = minutes.get_attestation_dates(session, version.meeting_id)
    return Awaited(
        subject=version.meeting,
        part=signer.signer_id,
        title=notifications.describe_version(version),
        thing="justeringen",
        who=signer.name,
        since=clock.local_date(version.frozen_at),
        due_on=dates.last_day,
        days=list_reminder_offsets(dates, today),
        place=notifications.build_signing_path(version),
        build_email=partial(notifications.build_reminder, version, signer, dates),
        filed_under=version,
        responsible_ids=[signer.person_id],
    )
