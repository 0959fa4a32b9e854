"""Store a message, register it with its attachments, and pass an attachment on."""

import hashlib
from collections.abc import Sequence
from dataclasses import asdict
from datetime import datetime
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.bounces import services as bounces
from app.association.organisation import queries as organisation
from app.association.personal_links.services import replace_returned_links
from app.association.register import queries as register_queries
from app.association.register.domain import records
from app.association.register.domain.records import Confidentiality, RecordDirection, RecordFacts
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.association.saved_mail import domain, queries
from app.association.saved_mail.domain import proposals
from app.association.saved_mail.queries.related_records import Kinship, find_kinship
from app.documents.files import services as files
from app.documents.files.domain import EMAIL_ATTACHMENT_KIND, EMAIL_KIND, check_size, clean_filename, get_extension
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.hooks import Hook
from app.kernel.database import db
from app.kernel.text import emails
from app.kernel.text.emails.pictures import is_signature
from app.kernel.text.spreadsheets.table_reader import OLE_MAGIC

if TYPE_CHECKING:
    from app.association.register.models import Record
    from app.documents.files.models import FileVersion

destinations: Hook[[Session, Actor, int], list[domain.Destination]] = Hook()
"""Answers with where a person can put an attachment from a case (its id)."""

attachment_sent: Hook[[Session, Actor, str, Record, FileVersion], None] = Hook()
"""Called with the key of a destination that was offered. Its owner adds the record's file."""


def store_original(session: Session, *, actor: Actor | None, content: bytes, filename: str = "") -> FileVersion:
    """Store a message unchanged, readable or not. Unless it is registered within a day, it is erased."""
    is_outlook = content.startswith(OLE_MAGIC)
    extension, media_type = ("msg", emails.MSG) if is_outlook else ("eml", emails.EML)
    filename = clean_filename(filename or "Meddelande")
    check_size(filename, content)
    if get_extension(filename) not in {"eml", "msg"}:
        filename = f"{filename}.{extension}"
    replace_returned_links(session, content, actor=actor)
    names = {"kind": EMAIL_KIND, "title": "E-postmeddelande", "filename": filename, "media_type": media_type}
    return files.store(session, actor=actor, content=content, data=None, after=None, **names)


def check_readable(content: bytes) -> None:
    try:
        emails.read_message(content)
    except emails.UnreadableMessage as refusal:
        raise DomainError("saved_mail.unreadable", reason=str(refusal)) from None


def read_leniently(content: bytes) -> emails.Message:
    """Return the message, or only the headers of an unreadable one."""
    try:
        return emails.read_message(content)
    except emails.UnreadableMessage:
        return emails.read_headers(content)


def propose_record(session: Session, message: emails.Message, arrived_at: datetime | None = None) -> proposals.Proposal:
    return proposals.propose_record(message, queries.load_office(session), clock.today(), arrived_at)


def register_message(
    session: Session,
    *,
    actor: Actor | None,
    file_version_id: int,
    case_id: int | None,
    facts: RecordFacts,
    without_mark: bool = False,
    provision: str = "",
) -> Record:
    """Register a message that :func:`store_original` has stored. Without a case, one is opened for it."""
    original = queries.get_message_file(session, file_version_id, lock=True)
    if original.is_erased:
        raise DomainError("saved_mail.gone")
    if holder := queries.find_holder(session, original):
        raise DomainError("saved_mail.registered", number=holder.number)
    attachments, kinship = unpack(session, actor, original)
    return register_facts(
        session,
        actor=actor,
        case_id=case_id,
        facts=facts,
        kinship=kinship,
        without_mark=without_mark,
        provision=provision,
        file_version_ids=[file.id for file in (original, *attachments)],
    )


def register_facts(
    session: Session,
    *,
    actor: Actor | None,
    case_id: int | None,
    facts: RecordFacts,
    kinship: Kinship,
    without_mark: bool = False,
    provision: str = "",
    file_version_ids: Sequence[int] = (),
) -> Record:
    """Register a record of a message, in a new case if none is given.

    ``without_mark`` declines a relative's mark. A ``provision`` marks the record, and a new case, in its place.
    """
    is_new_case = case_id is None
    records.check_record(facts, today=clock.today())
    if case_id is None:
        counterpart = "" if facts.direction is RecordDirection.INTERNAL else facts.counterpart
        responsible_id = actor.person_id if actor else None
        heading = records.propose_heading(facts)
        case = register_cases.open_case(
            session, actor=actor, heading=heading, counterpart=counterpart, responsible_id=responsible_id
        )
        session.flush()
        case_id = case.id
    record = register_records.register_record(
        session, actor=actor, case_id=case_id, file_version_ids=file_version_ids, **asdict(facts)
    )
    if provision:
        mark = Confidentiality(provision, organisation.get_association(session).name, clock.today())
        _mark(session, actor, record, mark, with_case=is_new_case)
    elif not (without_mark and kinship.is_mark_optional):
        pass_on_mark(session, actor, kinship, record, is_new_case=is_new_case)
    return record


def pass_on_mark(
    session: Session, actor: Actor | None, kinship: Kinship, record: Record, *, is_new_case: bool = False
) -> None:
    """Mark a new record as its relative is marked. A case that was opened for it has its subject as heading."""
    if kinship.secret is None:
        return
    ground = db.require(kinship.secret.ground)
    if (ground.table, ground.row_id) == (record.case.__tablename__, record.case.id):
        return
    authority = kinship.secret.authority or organisation.get_association(session).name
    mark = Confidentiality(ground.provision, authority, clock.today())
    _mark(session, actor, record, mark, with_case=is_new_case)


def _mark(session: Session, actor: Actor | None, record: Record, mark: Confidentiality, *, with_case: bool) -> None:
    session.flush()
    for serial in (record.serial, None) if with_case else (record.serial,):
        register_marks.mark_case(session, actor=actor, case_id=record.case_id, serial=serial, mark=mark)


def unpack(session: Session, actor: Actor | None, original: FileVersion) -> tuple[list[FileVersion], Kinship]:
    """Note a message's id, store its attachments as files, and find its relatives. An unreadable one has no files."""
    message = read_leniently(files.read_content(original))
    original.document.message_id_hash = emails.hash_message_id(message.message_id)
    bounces.note_bounce(session, actor, message)
    stored = [_store_attachment(session, actor, file) for file in message.files if not is_signature(file)]
    files.link_attachments(session, original, stored)
    return stored, find_kinship(session, original.sha256, message)


def _store_attachment(session: Session, actor: Actor | None, attachment: emails.Attachment) -> FileVersion:
    uploads = [(attachment.filename, attachment.content)]
    (file,) = register_records.store_uploads(
        session, actor, uploads, title="Bilaga till e-post", kind=EMAIL_ATTACHMENT_KIND
    )
    return file


def unpack_letter(
    session: Session, actor: Actor, record: Record, original: FileVersion, text: str
) -> tuple[list[FileVersion], list[FileVersion]]:
    """Give a registered message's text a file too. Return its files that pass as uploads, and the rest."""
    attachments = [file for file in queries.list_attachments(session, original) if not file.is_erased]
    content = encode_letter(text)
    if text and hashlib.sha256(content).hexdigest() not in {file.sha256 for file in attachments}:
        text_file = _store_attachment(session, actor, emails.Attachment(f"E-post {record.dated}.txt", content))
        files.link_attachments(session, original, [text_file])
        register_records.add_file(record, text_file)
        session.flush()
        attachments.insert(0, text_file)
    usable = list(filter(_is_usable, attachments))
    return usable, [file for file in attachments if file not in usable]


def encode_letter(text: str) -> bytes:
    return f"{text}\n".encode("utf-8-sig")


def _is_usable(file: FileVersion) -> bool:
    try:
        files.validate_upload(file.filename, files.read_content(file))
    except DomainError:
        return False
    return True


def discard_message(session: Session, *, actor: Actor, file_version_id: int) -> None:
    """Erase a message that was dropped but never registered. A registered one is left as it is."""
    files.files_detached(session, actor, [queries.get_message_file(session, file_version_id, lock=True).id])


def list_destinations(session: Session, actor: Actor, case_id: int) -> list[domain.Destination]:
    """List the case's own destinations first."""
    offered = (destination for answer in destinations(session, actor, case_id) for destination in answer)
    return sorted(offered, key=lambda destination: not destination.is_of_case)


def send_attachment(
    session: Session, *, actor: Actor, case_id: int, serial: int, file_version_id: int, key: str
) -> domain.Destination:
    """Make an attachment an annex or an application's file, after the checks of an upload. Twice changes nothing."""
    record = register_queries.get_record(session, case_id=case_id, serial=serial)
    destination = next((place for place in list_destinations(session, actor, case_id) if place.key == key), None)
    if destination is None:
        raise DomainError("saved_mail.no_destination")
    file = register_queries.get_record_file(session, case_id=case_id, serial=serial, file_version_id=file_version_id)
    session.refresh(file, with_for_update=True)
    if file.is_erased or file.document.kind != EMAIL_ATTACHMENT_KIND:
        raise NotFound
    files.validate_upload(file.filename, files.read_content(file))
    if file.id not in destination.file_ids:
        attachment_sent(session, actor, key, record, file)
    return destination
