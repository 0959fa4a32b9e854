"""Queries about dispatched extracts, with a deterministic order."""

from collections.abc import Collection, Iterable, Sequence
from datetime import date, datetime
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, and_, or_, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.organisation.queries.seats import list_all_seats_on
from app.decisions.circulation.domain import Recipient
from app.decisions.circulation.queries import list_member_recipients
from app.decisions.extracts.domain import DeliveryFacts, DeliveryMethod, Register, is_applicant
from app.decisions.extracts.models import Dispatch, DispatchRecipient
from app.decisions.notice_board.queries import list_attested_versions
from app.documents.files.domain import ERASED_SHA256
from app.documents.files.models import FileVersion
from app.documents.secret_text.queries.files import list_marked_files
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, secrecy
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.mail.attachments import list_checksums
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import AnnexRow
from app.meetings.agenda.queries.annexes.annex_withdrawal import filter_readable
from app.meetings.agenda.queries.items.agenda import list_annexes
from app.meetings.corrections.models import Correction
from app.meetings.minutes.domain.terms import ALL_MEMBERS, AUDITORS
from app.meetings.minutes.models import Extract, MinutesVersion, Paragraph


class WaitingLine(NamedTuple):
    """A recipient that somebody at the office has to do something about."""

    meeting_id: int
    held_on: date
    case_id: int | None
    name: str
    way: DeliveryMethod | None  # None: nothing has been done yet
    is_outdated: bool


class LetterRow(NamedTuple):
    """A decision letter to an applicant, sent or to be sent, about a § on a case."""

    case_id: int
    held_on: date
    application_id: int
    organisation: str
    sent_at: datetime | None


class CaseRow(NamedTuple):
    """An extract that was sent to somebody about a case."""

    held_on: date
    paragraphs: str
    recipient: str
    way: DeliveryMethod
    posted_on: date | None
    sent_at: datetime | None
    failed_at: datetime | None
    last_error: str | None


applicant_letters: QuestionHook[[Session, Sequence[int]], list[LetterRow]] = QuestionHook()
"""The decision letters about some cases. Their applicants need no extract."""


def list_recipients(session: Session, meeting_id: int) -> Sequence[DispatchRecipient]:
    """Return everybody that the §§ of a meeting go to, in the order of the minutes."""
    return list(map_outdated(session, meeting_id))


def map_outdated(session: Session, meeting_id: int) -> dict[DispatchRecipient, bool]:
    """Map each recipient, in the order of the minutes, to whether their extract lacks a rättelse."""
    rows = session.execute(
        select(DispatchRecipient, _is_outdated())
        .join(DispatchRecipient.paragraph)
        .where(DispatchRecipient.meeting_id == meeting_id)
        .order_by(Paragraph.number, DispatchRecipient.position, DispatchRecipient.id)
        .options(
            joinedload(DispatchRecipient.paragraph),
            joinedload(DispatchRecipient.dispatch).joinedload(Dispatch.message),
            joinedload(DispatchRecipient.dispatch).joinedload(Dispatch.extract),
        )
        .execution_options(populate_existing=True)
    )
    return {recipient: bool(is_outdated) for recipient, is_outdated in rows}


@cache
def _is_outdated() -> ColumnElement[bool]:
    """Build the SQL condition for a recipient whose extract prints a § that has been corrected since."""
    dispatch = aliased(Dispatch)
    extract = aliased(Extract)
    file = aliased(FileVersion)
    corrected = aliased(Paragraph)
    return (
        select(Correction.id)
        .join(corrected, corrected.id == Correction.paragraph_id)
        .join(extract, extract.file_version_id < Correction.file_version_id)  # files are numbered as they are made
        .join(dispatch, dispatch.extract_id == extract.id)
        .join(file, file.id == extract.file_version_id)
        .where(Correction.meeting_id == DispatchRecipient.meeting_id, dispatch.id == DispatchRecipient.dispatch_id)
        .where(
            Correction.first_page.is_not(None) | secrecy.json_list_has(file.data, "paragrafer", "tal", corrected.number)
        )
        .correlate(DispatchRecipient)
        .exists()
    )


def map_wordings(session: Session, meeting_id: int) -> dict[int, dict[str, str]]:
    """Map each corrected § to the texts that its rättelser quote, each with the latest replacement."""
    statement = select(Correction).where(Correction.meeting_id == meeting_id, Correction.first_page.is_(None))
    wordings: dict[int, dict[str, str]] = {}
    for correction in session.scalars(statement.order_by(Correction.number)):
        wordings.setdefault(correction.paragraph_id, {})[correction.was] = correction.should_be
    return wordings


def map_next_addresses(session: Session, meeting_id: int, dispatch: Dispatch) -> dict[DispatchRecipient, str]:
    """Map the recipients of a dispatch to where another extract goes; "" if somebody has to choose.

    A typed address stays, and that of a member or an auditor follows the register.
    """
    lines = [line for line in list_recipients(session, meeting_id) if line.dispatch_id == dispatch.id]
    if dispatch.message is None:
        return dict.fromkeys(lines, dispatch.address)
    used = dispatch.message.recipient
    # The address of an undelivered e-mail can be corrected in the outbox.
    is_typed = used != dispatch.address or dispatch.is_address_typed
    addresses = {} if is_typed else load_register(session).addresses
    return {line: addresses.get(line.addressee, used) for line in lines}


def list_added_recipients(session: Session, line: DispatchRecipient) -> Sequence[DispatchRecipient]:
    return session.scalars(select(DispatchRecipient).filter_by(added_to_id=line.id)).all()


def get_frozen_paragraphs(version: MinutesVersion) -> list[dict[str, Any]]:
    """Return the §§ of a frozen version as they were printed."""
    rows: list[dict[str, Any]] = (version.file_version.data or {}).get("paragrafer") or []
    return rows


def list_attachable_annexes(session: Session, meeting_id: int, numbers: Collection[int]) -> list[AnnexRow]:
    """List the annexes that these signed §§ name, except confidential, withdrawn and erased ones (rule O3)."""
    signed = [row for version in list_attested_versions(session, meeting_id) for row in get_frozen_paragraphs(version)]
    named = {int(annex["nr"]) for row in signed if row["tal"] in numbers for annex in row["bilagor"]}
    annexes = [annex for annex in filter_readable(list_annexes(session, meeting_id)) if annex.number in named]
    withheld = {ERASED_SHA256, *list_marked_files(session, [annex.sha256 for annex in annexes])}
    return [annex for annex in annexes if annex.sha256 not in withheld]


def list_annexes_to_repeat(session: Session, meeting_id: int, dispatch: Dispatch) -> list[AnnexRow]:
    """List the annexes of a dispatch's e-mail that may still be attached."""
    sent = list_checksums(dispatch.message.attachments[1:]) if dispatch.message else []  # the first is the extract
    attachable = list_attachable_annexes(session, meeting_id, list_numbers(dispatch.extract)) if sent else []
    return [annex for annex in attachable if annex.sha256 in sent]


def list_numbers(extract: Extract) -> list[int]:
    """List the numbers of the §§ that an extract prints."""
    return [row["tal"] for row in (extract.file_version.data or {}).get("paragrafer", ())]


def build_delivery_facts(dispatch: Dispatch) -> DeliveryFacts:
    """Build the delivery facts of a dispatch whose e-mail is already loaded."""
    mail = dispatch.message
    if mail is None:
        return DeliveryFacts(dispatch.way, posted_on=dispatch.posted_on)
    return DeliveryFacts(dispatch.way, mail.sent_at, mail.failed_at, mail.last_error or "")


def map_paragraphs_by_number(session: Session, meeting_id: int) -> dict[int, Paragraph]:
    """Return the §§ of a meeting that have numbers, by number."""
    rows = session.scalars(select(Paragraph).filter_by(meeting_id=meeting_id))
    return {paragraph.number: paragraph for paragraph in rows if paragraph.number is not None}


def get_dispatch(session: Session, *, meeting_id: int, dispatch_id: int) -> Dispatch:
    """Return a dispatch of this meeting; raises NotFound."""
    dispatch = session.scalar(
        select(Dispatch)
        .join(Dispatch.extract)
        .join(MinutesVersion, MinutesVersion.id == Extract.minutes_version_id)
        .where(Dispatch.id == dispatch_id, MinutesVersion.meeting_id == meeting_id)
        .options(
            joinedload(Dispatch.message),
            joinedload(Dispatch.extract).joinedload(Extract.file_version).joinedload(FileVersion.document),
        )
        .execution_options(populate_existing=True)
    )
    return db.or_404(dispatch)


def find_meeting_day(session: Session, message_id: int) -> date | None:
    """Return the day of the meeting whose extract an e-mail carries, or None."""
    return session.scalar(
        select(Meeting.day)
        .join(MinutesVersion, MinutesVersion.meeting_id == Meeting.id)
        .join(Extract, Extract.minutes_version_id == MinutesVersion.id)
        .join(Dispatch, Dispatch.extract_id == Extract.id)
        .where(Dispatch.outbox_message_id == message_id)
    )


def find_dispatch(session: Session, *, extract_id: int, address: str) -> Dispatch | None:
    """Return the sending of an extract to an address, or None."""
    return session.scalar(
        select(Dispatch)
        .where(Dispatch.extract_id == extract_id, Dispatch.address == address)
        .options(joinedload(Dispatch.message))
    )


def find_extract(session: Session, *, version_id: int, paragraphs: str) -> Extract | None:
    """Return the latest extract of the same §§ of the same minutes, or None."""
    return session.scalar(
        select(Extract)
        .where(Extract.minutes_version_id == version_id, Extract.paragraphs == paragraphs)
        .order_by(Extract.id.desc())
        .limit(1)
        .options(joinedload(Extract.file_version))
    )


def _needs_action() -> ColumnElement[bool]:
    """Build the SQL condition for a recipient that needs action, as in domain.WAITING."""
    untouched = and_(DispatchRecipient.dispatch_id.is_(None), DispatchRecipient.not_needed == "")
    unposted = and_(Dispatch.way == DeliveryMethod.LETTER, Dispatch.posted_on.is_(None))
    return or_(untouched, unposted, OutboxMessage.failed_at.is_not(None), _is_outdated())


def list_waiting_recipients(session: Session) -> list[WaitingLine]:
    """List the recipients, across all meetings, that the office has to act on.

    An applicant who gets a decision letter about the same § is not among them.
    """
    lines = db.fetch_all(session, WaitingLine, _select_waiting())
    case_ids = {line.case_id for line in lines if line.case_id is not None and line.way is None}
    letters = list_decision_letters(session, case_ids)
    return [
        line for line in lines if line.way or not find_applicant_letter(line.name, line.case_id, line.held_on, letters)
    ]


@prepared
def _select_waiting() -> Statement:
    return (
        select(
            DispatchRecipient.meeting_id,
            Meeting.day.label("held_on"),
            Paragraph.case_id,
            DispatchRecipient.name,
            Dispatch.way,
            _is_outdated().label("is_outdated"),
        )
        .join(Meeting, Meeting.id == DispatchRecipient.meeting_id)
        .join(Paragraph, Paragraph.id == DispatchRecipient.paragraph_id)
        .outerjoin(Dispatch, Dispatch.id == DispatchRecipient.dispatch_id)
        .outerjoin(OutboxMessage, OutboxMessage.id == Dispatch.outbox_message_id)
        .where(_needs_action())
        .order_by(Meeting.held_on, DispatchRecipient.id)
    )


def find_applicant_letter(
    name: str, case_id: int | None, held_on: date, letters: Iterable[LetterRow]
) -> LetterRow | None:
    """Return the decision letter to the applicant that a line means, about that day's decision."""
    return next(
        (
            letter
            for letter in letters
            if (letter.case_id, letter.held_on) == (case_id, held_on) and is_applicant(name, letter.organisation)
        ),
        None,
    )


def list_decision_letters(session: Session, case_ids: Iterable[int]) -> list[LetterRow]:
    """Return the attested decisions about applications on some cases, with their letters."""
    ids = sorted(case_ids)
    return applicant_letters(session, ids) if ids else []


def load_register(session: Session) -> Register:
    """Return today's members and auditors."""
    today = clock.today()
    seats = list_all_seats_on(session, today)
    auditors = dict.fromkeys(Recipient(seat.name, seat.email) for seat in seats if seat.role is Role.AUDITOR)
    return Register({ALL_MEMBERS: list_member_recipients(session, today), AUDITORS: list(auditors)})


def list_case_dispatches(session: Session, case_id: int) -> list[CaseRow]:
    """List the extracts that were sent about a case, with their delivery facts."""
    statement = (
        select(
            Meeting.day.label("held_on"),
            Extract.paragraphs,
            Dispatch.recipient,
            Dispatch.way,
            Dispatch.posted_on,
            OutboxMessage.sent_at,
            OutboxMessage.failed_at,
            OutboxMessage.last_error,
        )
        .select_from(Dispatch)
        .join(DispatchRecipient, DispatchRecipient.dispatch_id == Dispatch.id)
        .join(Paragraph, Paragraph.id == DispatchRecipient.paragraph_id)
        .join(Meeting, Meeting.id == DispatchRecipient.meeting_id)
        .join(Extract, Extract.id == Dispatch.extract_id)
        .outerjoin(OutboxMessage, OutboxMessage.id == Dispatch.outbox_message_id)
        .where(Paragraph.case_id == case_id)
        .order_by(Dispatch.id)
    )
    return list(dict.fromkeys(db.fetch_all(session, CaseRow, statement)))
