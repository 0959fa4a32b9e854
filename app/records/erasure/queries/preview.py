"""What the page tells the office before an erasure: what goes with it, and what stays."""

from collections.abc import Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from app.association.inbox import queries as inbox
from app.association.register.models import Record
from app.association.saved_mail.queries import list_holders_by_id
from app.documents.files.domain import EMAIL_ATTACHMENT_KIND, EMAIL_KIND
from app.documents.files.models import FileVersion
from app.records.erasure.queries import (
    Plan,
    list_holding_records,
    list_identical_files,
    list_unregistered_annexes,
    traces,
)
from app.records.erasure.queries.protection import find_file_protection


@dataclass(frozen=True, slots=True)
class Preview:
    separately_erasable: Sequence[FileVersion]  # files that can go by themselves
    holders: Sequence[Record]  # the records that lose a file which is erased by itself
    rewritten_documents: Sequence[FileVersion]
    packet_count: int
    email_count: int
    unsent_email_count: int
    is_named_in_minutes: bool
    identical_files: Sequence[tuple[FileVersion, Record | None]]
    inbox_copy_ids: Sequence[int]  # have the same bytes, and go too
    similar_inbox_ids: Sequence[int]  # have only the same Message-ID, and stay
    similar_records: Sequence[Record]
    is_email: bool  # so that a mailbox has the original


def build_preview(session: Session, plan: Plan) -> Preview:
    files = () if plan.protection else plan.files
    all_traces = [traces.find_traces(session, file) for file in files]
    documents = [
        document
        for trace in all_traces
        for document in (*trace.documents, *(row.file_version for row in trace.submissions))
        if document not in files and not document.is_erased
    ]
    emails = {email for file in files for email in traces.list_emails_with(session, file.sha256)}
    id_hashes = [file.document.message_id_hash for file in files if file.document.message_id_hash]
    inbox_copy_ids = inbox.list_ids_by_bytes(session, [file.sha256 for file in files])
    return Preview(
        is_email=any(file.document.kind in {EMAIL_KIND, EMAIL_ATTACHMENT_KIND} for file in files),
        inbox_copy_ids=inbox_copy_ids,
        similar_inbox_ids=[
            key for key in inbox.list_ids_by_message_id(session, id_hashes) if key not in inbox_copy_ids
        ],
        similar_records=[
            record
            for record in list_holders_by_id(session, id_hashes)
            if {link.file_version.sha256 for link in record.files[:1]}.isdisjoint(file.sha256 for file in files)
            and record is not plan.record
        ],
        separately_erasable=_list_erasable_files(session, plan.record) if plan.record else (),
        holders=() if plan.record or not files else list_holding_records(session, files[0].id),
        rewritten_documents=list(dict.fromkeys(documents)),
        packet_count=len({packet.id for trace in all_traces for packet in trace.packets}),
        email_count=len(emails),
        unsent_email_count=sum(email.sent_at is None for email in emails),
        is_named_in_minutes=any(traces.is_named_in_minutes(session, trace) for trace in all_traces),
        identical_files=[
            (file, next(iter(list_holding_records(session, file.id)), None))
            for file in list_identical_files(session, plan)
        ],
    )


def _list_erasable_files(session: Session, record: Record) -> list[FileVersion]:
    """List a record's separately erasable files and its case's unregistered annexes.

    A meeting's late annexes are in no record, so every record of its case offers them.
    """
    files = [link.file_version for link in record.files]
    files += list_unregistered_annexes(session, record.case_id)
    return [file for file in files if not (file.is_erased or find_file_protection(session, file))]
