"""Store, read and register the uploads or the e-mail from which the office enters an application sent to it."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from hashlib import sha256
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.inbox import queries as inbox_queries
from app.association.inbox import services as inbox
from app.association.register.domain.records import RecordDirection, RecordFacts
from app.association.saved_mail import services as saved_mail
from app.documents.files import services as files
from app.documents.files.domain import EMAIL_KIND, RECEIVED_KIND, clean_filename, get_extension
from app.funding.applications.models import Application
from app.funding.applications.services import register_in_case
from app.funding.casework.domain.registration import Registration
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.text import emails
from app.kernel.text.emails.pictures import is_signature

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


@dataclass(frozen=True, slots=True)
class Received:
    """Uploaded files, or one e-mail. ``sender`` and ``arrived_on`` are set only if the e-mail's headers give them."""

    files: Sequence[emails.Attachment]  # those that can be the application; an e-mail's own text comes last
    stored: Sequence[FileVersion] = ()  # the uploads; none for a message in the inbox
    inbox_id: int | None = None
    message: emails.Message | None = None
    message_sha256: str = ""
    message_size: int = 0
    text: str = ""
    sender: emails.Address | None = None
    arrived_on: date | None = None
    refusals: Sequence[str] = ()  # why other attachments cannot be used

    @property
    def documents(self) -> Sequence[emails.Attachment]:
        """The files without the e-mail's own text."""
        return self.files[:-1] if self.text else self.files

    @property
    def checksums(self) -> list[str]:
        return [sha256(file.content).hexdigest() for file in self.files]


def store_uploads(session: Session, *, actor: Actor, uploads: Sequence[emails.Attachment]) -> list[int]:
    """Keep the uploads while the form is filled in. Unless they are registered within a day, they are erased."""
    if not uploads:
        raise DomainError("registering.no_file")
    file_ids = []
    for upload in uploads:
        name, content = clean_filename(upload.filename), upload.content
        if get_extension(name) in {"eml", "msg"}:
            if len(uploads) > 1:
                raise DomainError("registering.one_message")
            saved_mail.check_readable(content)
            file = saved_mail.store_original(session, actor=actor, content=content, filename=name)
        else:
            media_type = files.validate_upload(name, content)
            file = files.store(
                session,
                actor=actor,
                kind=RECEIVED_KIND,
                title="Ansökan",
                filename=name,
                media_type=media_type,
                content=content,
            )
        file_ids.append(file.id)
    return file_ids


def read_stored(session: Session, stored: Sequence[FileVersion]) -> Received:
    if any(file.is_erased for file in stored):  # they were not registered in time
        raise DomainError("registering.gone")
    for file in stored:
        if file.document.kind == EMAIL_KIND:
            received = _read_message(session, saved_mail.read_leniently(files.read_content(file)))
            return replace(received, stored=[file], message_sha256=file.sha256, message_size=file.size)
    return Received([emails.Attachment(file.filename, files.read_content(file)) for file in stored], stored)


def read_inbox(session: Session, message_id: int) -> Received:
    row = inbox_queries.find_message(session, message_id)
    if row is None:
        raise DomainError("inbox.handled")
    received = _read_message(session, inbox.read_message(row), row.arrived_at)
    return replace(received, inbox_id=row.id, message_sha256=row.sha256, message_size=row.size)


def _read_message(session: Session, message: emails.Message, arrived_at: datetime | None = None) -> Received:
    proposal = saved_mail.propose_record(session, message, arrived_at)
    usable, refusals = [], []
    for file in message.files:
        if is_signature(file):  # a logotype or similar in the sender's signature
            continue
        try:
            files.validate_upload(file.filename, file.content)
        except DomainError as error:
            refusals.append(format_error(error))
        else:
            usable.append(file)
    if text := proposal.letter.text:
        usable.append(emails.Attachment("Meddelandets text", saved_mail.encode_letter(text)))
    if not usable:
        raise DomainError("registering.nothing_usable")
    # ``proposal`` has the suggested values for the e-mail's record, and ``unknown`` names those that are left empty.
    is_incoming = proposal.facts.direction is RecordDirection.IN and "direction" not in proposal.unknown
    is_dated = proposal.letter.received_at or proposal.letter.sent_at
    return Received(
        usable,
        message=message,
        text=text,
        sender=proposal.letter.sender if is_incoming else None,
        arrived_on=proposal.facts.dated if is_incoming and is_dated else None,
        refusals=refusals,
    )


def register_received(
    session: Session, actor: Actor, application: Application, received: Received, registration: Registration
) -> list[FileVersion]:
    """Register the arrival as one record, and return the chosen files. An e-mail is registered whole."""
    case, day = db.require(application.case), registration.received_on
    numbers = registration.file_numbers  # the positions of the chosen files in ``received.files``, from 1
    heading = case.heading
    if application.submissions:
        heading = (
            "Ansökan, som ersätter en felregistrerad fil" if registration.is_correction else "Komplettering av ansökan"
        )
    checksums = received.checksums
    chosen = list(dict.fromkeys(checksums[number - 1] for number in numbers))
    if received.message is None:
        by_checksum = {file.sha256: file for file in received.stored}
        file_ids = [by_checksum[checksum].id for checksum in chosen]
        register_in_case(session, actor, application, RecordDirection.IN, heading, file_ids, dated=day)
    else:
        facts = RecordFacts(RecordDirection.IN, day, application.organisation, heading)
        if received.inbox_id:
            record = inbox.register_message(
                session, actor=actor, message_id=received.inbox_id, case_id=case.id, facts=facts
            )
        else:
            record = saved_mail.register_message(
                session, actor=actor, file_version_id=received.stored[0].id, case_id=case.id, facts=facts
            )
        session.flush()
        text = received.text if len(received.files) in numbers else ""  # the e-mail's text is the last of the files
        usable, _ = saved_mail.unpack_letter(session, actor, record, record.files[0].file_version, text)
        by_checksum = {file.sha256: file for file in usable}
    session.flush()
    return [by_checksum[checksum] for checksum in chosen]
