"""Queries about who gets signed minutes, and who has got them."""

from collections.abc import Collection, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import exists, func, select
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import MemberOrganisation
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import select_member_addresses
from app.association.organisation.queries.departures import may_email
from app.decisions.circulation.domain import Audience, Recipient
from app.decisions.circulation.models import Circulation
from app.documents.files.models import FileVersion
from app.kernel.core.actor import Role
from app.kernel.database import db, secrecy
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import ANNEX_ITSELF, Annex, Meeting
from app.meetings.corrections.models import Correction
from app.meetings.minutes.models import Extract, MinutesVersion, Paragraph
from app.meetings.signing.models import AttestedDocument


def map_recipients(session: Session, meeting: Meeting, today: date) -> dict[Audience, list[Recipient]]:
    """Return those who hold the seats today, or did at the meeting. Only the board's minutes go outside the body."""
    seats = seat_queries.list_seats_now_or_at_meeting(session, today, body_id=meeting.body_id, held_on=meeting.held_on)
    seats = [seat for seat in seats if (seat.valid_to or today) >= today or may_email(session, seat.email)]
    people = {seat.person_id: Recipient(seat.name, seat.email, person_id=seat.person_id) for seat in seats}
    in_body = {seat.person_id: people[seat.person_id] for seat in seats if seat.body_id == meeting.body_id}
    if meeting.body.kind is not BodyKind.BOARD:
        return {Audience.BODY: list(in_body.values())}
    auditors = {seat.person_id: people[seat.person_id] for seat in seats if seat.role is Role.AUDITOR}
    return {
        Audience.BODY: list(in_body.values()),
        Audience.AUDITORS: list(auditors.values()),
        Audience.MEMBERS: list_member_recipients(session, today),
    }


def list_member_recipients(session: Session, today: date) -> list[Recipient]:
    statement = select_member_addresses(today).order_by(MemberOrganisation.position, MemberOrganisation.id)
    return [Recipient(row.name, row.email, row.id) for row in session.execute(statement)]


class ParagraphMarks(NamedTuple):
    """What has to be known of a § beside its frozen text."""

    id: int
    number: int | None
    provision: str  # empty if it is not secret
    is_corrected: bool
    meeting_has_secret_annexes: bool


def map_paragraph_marks(session: Session, meeting_id: int) -> dict[int | None, ParagraphMarks]:
    """Return the marks of a meeting's §§ by their numbers."""
    secret = secrecy.select_provisions(Paragraph)
    is_corrected = exists().where(Correction.paragraph_id == Paragraph.id)
    has_secret_annexes = exists().where(Annex.meeting_id == meeting_id, secrecy.is_secret(Annex.id, ANNEX_ITSELF))
    statement = (
        select(
            Paragraph.id,
            Paragraph.number,
            func.coalesce(secret.c.provision, "").label("provision"),
            is_corrected.label("is_corrected"),
            has_secret_annexes.label("meeting_has_secret_annexes"),
        )
        .select_from(Paragraph)
        .outerjoin(secret, secret.c.id == Paragraph.id)
        .where(Paragraph.meeting_id == meeting_id)
    )
    return {row.number: row for row in db.fetch_all(session, ParagraphMarks, statement)}


def map_signed_versions(session: Session, checksums: Collection[str]) -> dict[str, MinutesVersion]:
    """Return the signed minutes among some files, as frozen or with the signatures filled in, by SHA-256."""
    rows = session.execute(
        select(FileVersion.sha256, MinutesVersion)
        .select_from(MinutesVersion)
        .join(AttestedDocument, AttestedDocument.minutes_version_id == MinutesVersion.id)
        .join(FileVersion, FileVersion.id.in_([AttestedDocument.file_version_id, MinutesVersion.file_version_id]))
        .where(FileVersion.sha256.in_(checksums))
    )
    return {row.sha256: row.MinutesVersion for row in rows}


def map_extracts(session: Session, checksums: Collection[str]) -> dict[str, tuple[MinutesVersion, list[int]]]:
    """Return the extracts among some files, each as its minutes and the numbers of its §§, by SHA-256."""
    rows = session.execute(
        select(FileVersion.sha256, FileVersion.data, MinutesVersion)
        .select_from(Extract)
        .join(FileVersion, FileVersion.id == Extract.file_version_id)
        .join(MinutesVersion, MinutesVersion.id == Extract.minutes_version_id)
        .where(FileVersion.sha256.in_(checksums))
    )
    return {
        sha256: (version, [printed["tal"] for printed in (data or {}).get("paragrafer", ())])
        for sha256, data, version in rows
    }


def list_circulations(session: Session, version_id: int) -> Sequence[Circulation]:
    return session.scalars(select(Circulation).filter_by(minutes_version_id=version_id).order_by(Circulation.id)).all()


def list_messages(session: Session, circulations: Sequence[Circulation]) -> Sequence[OutboxMessage]:
    if not circulations:
        return []
    statement = select(OutboxMessage).where(
        OutboxMessage.subject_type == Circulation.__tablename__,
        OutboxMessage.subject_id.in_([circulation.id for circulation in circulations]),
    )
    return session.scalars(statement.order_by(OutboxMessage.id)).all()
