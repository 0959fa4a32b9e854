"""Queries about who gets signed minutes, and who has got them."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain import BodyKind
from app.decisions.circulation.domain import Audience, Recipient
from app.decisions.circulation.models import Circulation
from app.kernel.core.actor import Role
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import Meeting


def map_recipients(session: Session, meeting: Meeting, today: date) -> dict[Audience, list[Recipient]]:
    """Return those who hold the seats today. Only the board's minutes go outside the body."""
    seats = organisation.list_all_seats_on(session, today)
    in_body = {seat.person_id: Recipient(seat.name, seat.email) for seat in seats if seat.body_id == meeting.body_id}
    if meeting.body.kind is not BodyKind.BOARD:
        return {Audience.BODY: list(in_body.values())}
    auditors = {seat.person_id: Recipient(seat.name, seat.email) for seat in seats if seat.role is Role.AUDITOR}
    boards = organisation.list_notice_boards(session, today)
    registrars = {board.member_organisation_id: board.registrar_email for board in boards if board.registrar_email}
    members = [
        Recipient(member.name, member.email or registrars.get(member.id, ""), member.id)
        for member in organisation.list_members(session, today)
    ]
    return {
        Audience.BODY: list(in_body.values()),
        Audience.AUDITORS: list(auditors.values()),
        Audience.MEMBERS: members,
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
