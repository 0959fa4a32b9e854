"""Queries for the stored disclosures of confidential items, as the task, the page and the command show them."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import date

from sqlalchemy import func, select
from sqlalchemy.orm import Session, selectinload

from app.association.accounts.models import Person
from app.association.outgoing.queries import Receipt, list_receipts
from app.decisions.public_minutes.models import Masking, PublishedVersion
from app.kernel.core import clock
from app.kernel.database import db, secrecy
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.records.exposure.models import Exposure, ExposureEmail

_IS_UNHANDLED = Exposure.handled_at.is_(None)


@dataclass(frozen=True, slots=True)
class Summary:
    """An unhandled disclosure, with the details that its task shows."""

    id: int
    reference: str
    found_on: date
    was_public: bool
    recipients: list[str] = field(default_factory=list)


@dataclass(frozen=True, slots=True)
class Sending:
    """The e-mails of one kind that went on one day."""

    what: str  # the kind, such as "Kallelse"
    sent_on: date | None  # None while they are queued
    receipts: list[Receipt]  # one for each recipient


@prepared
def _select_summaries() -> Statement:
    """Select a row for each unhandled disclosure and e-mail. The recipient is a known person's name, or an address."""
    name = (
        select(func.min(Person.given_name + " " + Person.family_name))
        .where(func.lower(Person.email) == func.lower(OutboxMessage.recipient))
        .scalar_subquery()
    )
    was_public = Exposure.on_web_from.is_not(None) | Exposure.listed_from.is_not(None)
    return (
        select(Exposure.id, Exposure.reference, Exposure.found_at, was_public.label("was_public"))
        .add_columns(func.coalesce(name, OutboxMessage.recipient).label("recipient"))
        .select_from(Exposure)
        .outerjoin(ExposureEmail)
        .outerjoin(OutboxMessage)
        .where(_IS_UNHANDLED)
        .order_by(Exposure.id, name.is_not(None), OutboxMessage.id)
    )


def list_summaries(session: Session) -> list[Summary]:
    """List the unhandled disclosures, in one statement. Recipients outside the association come first."""
    summaries: dict[int, Summary] = {}
    for row in db.fetch_rows(session, _select_summaries()):
        empty = Summary(row.id, row.reference, clock.local_date(row.found_at), bool(row.was_public))
        summary = summaries.setdefault(row.id, empty)
        if row.recipient not in {None, ERASED_TEXT, *summary.recipients}:
            summary.recipients.append(row.recipient)
    return list(summaries.values())


def list_exposures(session: Session) -> Sequence[Exposure]:
    return session.scalars(select(Exposure).options(selectinload(Exposure.emails)).order_by(Exposure.id)).all()


def summarize_marks(session: Session) -> tuple[int | None, ...]:
    """Return a fingerprint that changes when something is marked confidential or masked, or minutes are unpublished."""
    return tuple(db.fetch_rows(session, _select_mark_summary()).one())


@prepared
def _select_mark_summary() -> Statement:
    parts = [select(func.count(PublishedVersion.unpublished_at)), select(func.count(Masking.id))]
    # For each kind of confidentiality mark, the sum of the ids of the rows that have one.
    parts += [select(func.sum(mark.own_id)).where(*mark.conditions) for mark in secrecy.MARKS]
    return select(*(part.scalar_subquery() for part in parts))


def lock_versions(session: Session, version_ids: Sequence[int]) -> Sequence[PublishedVersion]:
    return session.scalars(select(PublishedVersion).where(PublishedVersion.id.in_(version_ids)).with_for_update()).all()


def lock_exposure(session: Session, exposure_id: int) -> Exposure:
    return db.or_404(session.get(Exposure, exposure_id, with_for_update=True))


def map_sendings(session: Session, exposures: Sequence[Exposure]) -> dict[int, list[Sending]]:
    """Map each exposure's id to the e-mails that disclosed it, grouped by kind and day."""
    message_ids = {email.message_id for exposure in exposures for email in exposure.emails}
    receipts = list_receipts(session, {OutboxMessage.__tablename__: message_ids}) if message_ids else []
    return {exposure.id: _group_receipts(exposure, receipts) for exposure in exposures}


def _group_receipts(exposure: Exposure, receipts: Sequence[Receipt]) -> list[Sending]:
    message_ids = {email.message_id for email in exposure.emails}
    groups: dict[tuple[str, date | None], list[Receipt]] = {}
    for receipt in receipts:
        if receipt.message_id in message_ids:
            sent_on = clock.local_date(receipt.sent_at) if receipt.sent_at else None
            groups.setdefault((receipt.what, sent_on), []).append(receipt)
    return [Sending(what, sent_on, group) for (what, sent_on), group in groups.items()]
