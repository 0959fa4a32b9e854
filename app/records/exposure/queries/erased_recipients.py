"""Recovers the recipients of sent e-mail whose address has since been erased from the outbox.

When something is marked as confidential after it was sent, the office must know who got it. The outbox row may be blank
by then, but summonses, extracts and circulated minutes keep their own record of recipients. A ``Receipt`` is one such
e-mail with its recipient, and ``rows`` has the ids of the confidential rows by table.
"""

from collections.abc import Iterator
from typing import Any

from sqlalchemy import ColumnElement, Row, Select, and_, false, func, or_, select
from sqlalchemy.orm import Session

from app.association.organisation.models import MemberOrganisation
from app.association.outgoing.domain import name_email
from app.association.outgoing.queries import Receipt, Rows
from app.association.register.domain.records import RecordDirection
from app.association.register.models import Record, RecordFile
from app.decisions.circulation.domain import Audience
from app.decisions.circulation.models import Circulation
from app.decisions.extracts.models import Dispatch
from app.documents.screening import queries as screening
from app.kernel.core import clock
from app.kernel.database.erasure_log import ERASED_TEXT
from app.kernel.mail.outbox import Clearance, OutboxMessage
from app.meetings.agenda.domain.meeting.progress import scan_summons
from app.meetings.agenda.models import Meeting, Summons, SummonsRecipient
from app.meetings.minutes.models import Extract, MinutesVersion

_IS_BLANKED = and_(OutboxMessage.recipient == ERASED_TEXT, OutboxMessage.sent_at.is_not(None))
_AUDIENCES = {Audience.BODY: "ledamot eller ersättare", Audience.AUDITORS: "revisor"}


def list_receipts(session: Session, rows: Rows) -> list[Receipt]:
    """List the erased e-mails that carried any of the rows, with their recipients as far as those are known."""
    if session.scalar(select(OutboxMessage.id).where(_IS_BLANKED).limit(1)) is None:
        return []
    is_wanted = or_(
        OutboxMessage.id.in_(rows.get(OutboxMessage.__tablename__, ())),
        _is_about("summons", list(_iter_attached_summons_ids(session, rows))),
        _is_about("extract", list(rows.get("extract", ()))),
        _is_about("circulation", list(_iter_attached_circulation_ids(session, rows))),
    )
    messages = session.execute(_select_recipients().where(_IS_BLANKED, is_wanted))
    # Keep one receipt for each e-mail: the join repeats it if its recipient was carried over to a revised summons.
    # A WITHHELD e-mail had no typed text and no file, so it disclosed nothing.
    receipts = {row.id: _build_receipt(row) for row in messages if row.clearance is not Clearance.WITHHELD}
    return list(receipts.values())


def _build_receipt(row: Row[Any]) -> Receipt:
    return Receipt(
        message_id=row.id,
        address=row.address or "",
        name=row.name or _AUDIENCES.get(row.audience, ""),
        what=name_email(row.subject_type),
        sent_at=row.sent_at,
        clearance=row.clearance,
        subject=(row.subject_type, row.subject_id),
    )


def _is_about(subject_type: str, ids: list[int]) -> ColumnElement[bool]:
    return and_(OutboxMessage.subject_type == subject_type, OutboxMessage.subject_id.in_(ids)) if ids else false()


def _select_recipients() -> Select[*tuple[Any, ...]]:
    name = func.coalesce(SummonsRecipient.name, Dispatch.recipient, MemberOrganisation.name)
    address = func.coalesce(SummonsRecipient.email, Dispatch.address)
    is_circulated = and_(OutboxMessage.subject_type == "circulation", OutboxMessage.subject_id == Circulation.id)
    return (
        select(OutboxMessage.id, OutboxMessage.subject_type, OutboxMessage.subject_id, OutboxMessage.sent_at)
        .add_columns(OutboxMessage.clearance, name.label("name"), address.label("address"), Circulation.audience)
        .select_from(OutboxMessage)
        .outerjoin(SummonsRecipient, SummonsRecipient.outbox_message_id == OutboxMessage.id)
        .outerjoin(Dispatch, Dispatch.outbox_message_id == OutboxMessage.id)
        .outerjoin(Circulation, is_circulated)
        .outerjoin(MemberOrganisation, MemberOrganisation.id == Circulation.member_organisation_id)
    )


def _iter_attached_summons_ids(session: Session, rows: Rows) -> Iterator[int]:
    """Yield the summonses that were attached to their e-mail. For unapproved sensitive content, only a link is sent."""
    for summons in session.scalars(select(Summons).where(Summons.id.in_(rows.get("summons", ())))):
        if not screening.list_unapproved_findings(session, scan_summons(summons.data)):
            yield summons.id


def _iter_attached_circulation_ids(session: Session, rows: Rows) -> Iterator[int]:
    """Yield the circulations that attached the minutes: those whose file was registered as outgoing on the same day."""
    statement = (
        select(Circulation.id, Circulation.sent_at, Record.dated)
        .join(MinutesVersion, MinutesVersion.id == Circulation.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .join(Record, Record.case_id == Meeting.case_id)
        .join(RecordFile, RecordFile.record_id == Record.id)
        .where(RecordFile.file_version_id.not_in(select(Extract.file_version_id)))  # an extract is not the minutes
        .where(MinutesVersion.id.in_(rows.get("minutes_version", ())))
        .where(Record.direction == RecordDirection.OUT, RecordFile.file_version_id.in_(rows.get("file_version", ())))
    )
    for circulation_id, sent_at, registered_on in session.execute(statement):
        if clock.local_date(sent_at) == registered_on:
            yield circulation_id
