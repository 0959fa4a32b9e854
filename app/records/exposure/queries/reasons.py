"""Decides whether e-mailing a confidential item was permitted, so that it is not reported as a disclosure.

It was if a person approved it beforehand, or if it was sent before the meeting that made the item confidential. A
``Receipt`` describes one sent e-mail, and its ``subject`` is the (table, id) that the e-mail is filed under.
"""

from collections.abc import Collection, Iterable, Iterator
from datetime import date, datetime, timedelta

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.outgoing.queries import Receipt
from app.association.register.models import RecordFile
from app.decisions.public_minutes.models import Masking
from app.documents.files.models import FileVersion
from app.documents.screening import queries as screening
from app.documents.screening.models import FindingApproval
from app.documents.secret_text.domain import Passage
from app.documents.secret_text.queries import build_source_finding
from app.kernel.core import clock
from app.kernel.database.secrecy import Ground
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from app.meetings.agenda.models import Meeting, Summons, SummonsRecipient
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.records.record_requests.models import RecordRequest, RequestedRecord

# Where a legal provision was missing, release 1.0.0 built an approval's key from one of these texts instead.
_EARLIER_GROUNDS = ("Ärendet behandlades inom stängda dörrar.", "maskat vid publiceringen")
_EARLIER_TICK = "Texten"  # the ``found_in`` of an answer about typed text, up to release 1.3.0


def find_summons(session: Session, receipt: Receipt) -> Summons | None:
    """Return the summons that an e-mail delivered, or None for other e-mail."""
    subject_type, subject_id = receipt.subject
    if subject_type == SummonsRecipient.__tablename__:
        subject_id = session.get_one(SummonsRecipient, subject_id).summons_id
    elif subject_type != Summons.__tablename__:
        return None
    return session.get(Summons, subject_id)


def is_before_ground(session: Session, receipt: Receipt, ground: Ground) -> bool:
    """Return whether the e-mail predates the ground: a closed session, or a mask in a meeting's minutes.

    The summons to that meeting counts as earlier.
    """
    held_on = _find_meeting_day(session, ground)
    if held_on is None:
        return False
    if summons := find_summons(session, receipt):
        return session.get_one(Meeting, summons.meeting_id).held_on <= held_on
    return receipt.sent_at is not None and clock.local_date(receipt.sent_at) < held_on


def _find_meeting_day(session: Session, ground: Ground) -> date | None:
    if ground.table == Paragraph.__tablename__:
        return session.get_one(Meeting, session.get_one(Paragraph, ground.row_id).meeting_id).held_on
    if ground.table == Masking.__tablename__:
        version_id = session.get_one(Masking, ground.row_id).minutes_version_id
        return session.get_one(MinutesVersion, version_id).meeting.held_on
    return None


def has_approval(
    session: Session, receipt: Receipt, grounds: Iterable[Ground], checksums: Collection[str], paragraph_id: int | None
) -> bool:
    """Return whether a person had approved e-mailing the §, or a requested record with one of these files.

    An approval is stored under a key made from a place and a provision, so every possible key is looked up.
    """
    provisions = {*(ground.provision for ground in grounds), *_EARLIER_GROUNDS}
    keys = [
        screening.finding_key(SensitiveFinding(SensitiveKind.SECRECY, place, "", text))
        for place in _iter_places(session, receipt, checksums, paragraph_id)
        for text in provisions
    ]
    approvals = select(FindingApproval.id).where(FindingApproval.key.in_(keys))
    earlier_approvals = approvals.where(FindingApproval.decided_at <= (receipt.sent_at or clock.now()))
    return session.scalar(earlier_approvals.limit(1)) is not None


def was_reviewed(session: Session, source: Passage, queued_at: datetime) -> bool:
    """Return whether a sender had ticked that these words may be sent, by the time an e-mail with them was queued.

    Earlier releases did not store which words, so their tick counts for the e-mail that was queued with it.
    """
    is_of_source = FindingApproval.key == screening.finding_key(build_source_finding(source))
    is_earlier_tick = (FindingApproval.found_in == _EARLIER_TICK) & (
        FindingApproval.decided_at > queued_at - timedelta(minutes=1)
    )
    ticks = select(FindingApproval.id).where(is_of_source | is_earlier_tick, FindingApproval.decided_at <= queued_at)
    return session.scalar(ticks.limit(1)) is not None


def _iter_places(
    session: Session, receipt: Receipt, checksums: Collection[str], paragraph_id: int | None
) -> Iterator[str]:
    """Yield the places that an approval of this e-mail may name: the §, or the parts of a request for records."""
    subject_type, subject_id = receipt.subject
    if subject_type != RecordRequest.__tablename__:
        yield f"paragraph:{paragraph_id}"
        return
    request = f"request:{subject_id}:{receipt.address}"
    yield f"{request}:paragraph:{paragraph_id}"
    records = (
        select(RequestedRecord.record_id)
        .join(RecordFile, RecordFile.record_id == RequestedRecord.record_id)
        .join(FileVersion, FileVersion.id == RecordFile.file_version_id)
        .where(RequestedRecord.request_id == subject_id, FileVersion.sha256.in_(checksums))
    )
    for record_id in session.scalars(records):
        yield f"{request}:record:{record_id}"
