"""Stored messages, their attachments and the records that hold them."""

from collections.abc import Collection, Sequence
from email.utils import parseaddr

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import seats as seat_queries
from app.association.register import queries as register
from app.association.register.domain.records import CaseState
from app.association.register.models import Record, RecordFile
from app.association.saved_mail.domain.cases import Candidate, NameMatch, match_names
from app.association.saved_mail.domain.proposals import Office
from app.documents.files.domain import EMAIL_KIND
from app.documents.files.models import AttachedFile, Document, FileVersion
from app.documents.screening.domain import MessageFinding, MessageScreening
from app.documents.screening.queries.messages import screen_messages
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.text.emails import Message
from app.kernel.text.sensitive_content import list_numbers_and_masks, truncated_personal_numbers

initiative_names: QuestionHook[[Session], list[tuple[int, str]]] = QuestionHook()
"""Answers with pairs of a case's id and the name of its initiative or application."""


def list_name_matches(session: Session, subject: str) -> list[NameMatch]:
    """List the open cases that a subject names."""
    choices = register.list_case_choices(session)
    cases = [Candidate(case.id, case.number, case.heading) for case in choices if case.state is CaseState.OPEN]
    return match_names(subject, cases, initiative_names(session))


def select_message_ids() -> Select[int]:
    return select(FileVersion.id).join(Document).where(Document.kind == EMAIL_KIND)


def get_message_file(session: Session, file_version_id: int, *, lock: bool = False) -> FileVersion:
    """Return a stored message; raises NotFound for any other file."""
    statement = select(FileVersion).join(Document).where(FileVersion.id == file_version_id, Document.kind == EMAIL_KIND)
    if lock:
        statement = statement.with_for_update(of=FileVersion).execution_options(populate_existing=True)
    return db.or_404(session.scalar(statement))


def screen_message(session: Session, message: Message, *, sha256: str, size: int) -> MessageScreening:
    """Return what was found in a stored message. Failing that, the numbers in its text or a mask in its subject."""
    screening = screen_messages(session, {sha256: size})[sha256]
    if screening.numbers:
        return screening
    numbers = dict.fromkeys(truncated_personal_numbers(message.full_text) or list_numbers_and_masks(message.subject))
    return screening._replace(numbers=[MessageFinding("", number) for number in numbers])


def find_holder(session: Session, original: FileVersion) -> Record | None:
    """Return the record that the message has been registered as."""
    return session.scalar(_select_holders().where(FileVersion.id == original.id))


def list_holders_by_id(session: Session, id_hashes: Collection[str | None]) -> Sequence[Record]:
    """List the records that hold a message with one of these Message-IDs, the oldest first."""
    has_id = Document.message_id_hash.in_(list(filter(None, id_hashes)))
    return session.scalars(_select_holders().join(FileVersion.document).where(has_id)).unique().all()


def list_holders_by_bytes(session: Session, sha256: str) -> Sequence[Record]:
    return session.scalars(_select_holders().where(FileVersion.sha256 == sha256)).unique().all()


def _select_holders() -> Select[Record]:
    statement = select(Record).join(Record.files).join(RecordFile.file_version)
    return statement.where(Record.struck_at.is_(None)).order_by(Record.id)


def list_attachments(session: Session, original: FileVersion) -> Sequence[FileVersion]:
    statement = select(FileVersion).join(AttachedFile, AttachedFile.file_version_id == FileVersion.id)
    return session.scalars(statement.where(AttachedFile.message_id == original.id).order_by(AttachedFile.id)).all()


def load_office(session: Session) -> Office:
    """Return the association, its mailbox, Klubba's sender and today's office."""
    association = organisation.get_association(session)
    seats = seat_queries.list_office_seats(session, clock.today())
    mailbox = settings().imap
    _, sender = parseaddr(settings().mail_from)
    addresses = (association.email, sender, mailbox.username if mailbox else "", *(seat.email for seat in seats))
    return Office(
        {address.lower() for address in addresses if address}, [association.name, *(seat.name for seat in seats)]
    )
