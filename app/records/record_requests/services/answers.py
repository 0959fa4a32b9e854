"""The office's answer to a request, and what it is reminded of before records go out."""

import hashlib
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy import update
from sqlalchemy.orm import Session, object_session

from app.association.register.domain.records import RecordDirection
from app.documents.files import services as files
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.screening.domain import FileFinding
from app.documents.secrecy import queries as secret_files
from app.documents.secret_text import queries as secret_text
from app.documents.secret_text.queries.files import read_text
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, secrecy
from app.kernel.text import sensitive_content
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from app.meetings.agenda.queries.annexes.annex_withdrawal import select_withdrawn_file_ids
from app.records.record_requests import documents, domain, queries, services
from app.records.record_requests.domain import Answer, Delivery, Upload
from app.records.record_requests.models import RequestedRecord

if TYPE_CHECKING:
    from app.association.register.models import Record
    from app.documents.files.models import FileVersion
    from app.records.record_requests.models import RecordRequest

_HEADING = "Svar på begäran om allmän handling"


class _WithdrawnAnnex(SensitiveFinding):
    @property
    def description(self) -> str:
        return f"{self.where}: bilagan är återkallad, men följer med om handlingen lämnas ut"


def list_files(record: Record) -> list[FileVersion]:
    """List a record's files that have not been erased. Signed minutes are followed by their rättelser."""
    session = db.require(object_session(record))
    held = [link.file_version for link in record.files if not link.file_version.is_erased]
    return [*held, *(correction for file in held for correction in files.list_corrections(session, file.id))]


def list_findings(session: Session, record: Record) -> list[SensitiveFinding]:
    """List why a record or its files are secret, and the sensitive content in the files and their names."""
    place = f"record:{record.id}"
    where = f"Handling {record.number}"
    own_provision = secrecy.find_provision(session, record)
    findings = list(sensitive_content.secrecy_findings(own_provision, place=place, where=where))
    held = list_files(record)
    withdrawn_ids = set(session.scalars(select_withdrawn_file_ids(record.case_id)))
    check = secret_text.load_check(session)
    names = {}
    for number, file in enumerate(held, start=1):
        name = names[file.sha256] = f"{where}, fil {number}" if len(held) > 1 else where
        # One file at a time, so that two with the same provision are both named.
        marks = secret_files.list_findings(session, [file.sha256], place=place, where=name)
        findings += [mark for mark in marks if (mark.place, mark.text) != (place, own_provision)]
        findings += secret_text.list_text_findings(
            check, file.filename, place=f"name:{file.id}", where=f"{name}, namnet", about=record
        )
        if file.id in withdrawn_ids:
            findings.append(_WithdrawnAnnex(SensitiveKind.HIDDEN, f"withdrawn:{file.id}", name))
    findings += screening_queries.list_file_findings(session, names, scan_all=True)
    return list(dict.fromkeys(findings))


def list_covered_text(uploads: Sequence[Upload]) -> list[FileFinding]:
    """Find the masked copies that still have the words under their black bars."""
    findings = []
    for number, upload in enumerate(uploads, start=1):
        with suppress(DomainError):  # a file that cannot be stored is refused elsewhere
            media_type = files.detect_incoming_type(*upload)
            findings += screening_queries.list_upload_findings(upload.content, media_type, f"Bifogad fil {number}")
    return [finding for finding in findings if finding.is_covered_text]


def answer_request(
    session: Session,
    *,
    actor: Actor,
    request_id: int,
    answer: Answer,
    uploads: Sequence[Upload] = (),
    release_reason: str = "",
    warned_of: Collection[str] = (),
) -> None:
    """Register the answer and, for e-mail, screen and send it; it may be repeated.

    ``uploads`` are masked copies, or records that are not in the register. ``warned_of`` has the SHA-256 of
    those whose covered text the page has shown, since a reason that was typed earlier is about something else.
    """
    request = queries.get_request(session, request_id, lock=True)
    listed = queries.list_records(session, request.id)
    listed_ids = frozenset(record.id for record in listed)
    if not answer.record_ids <= listed_ids:
        raise NotFound
    domain.require_consistent_answer(answer, listed_ids=listed_ids, has_uploads=bool(uploads))
    if any(finding.sha256 not in warned_of for finding in list_covered_text(uploads)):
        raise DomainError("record_request.covered", field="file")
    released_records = [record for record in listed if record.id in answer.record_ids]
    findings: list[SensitiveFinding] = []
    if answer.delivery is Delivery.EMAIL:
        _require_sendable_attachments(released_records, uploads)
        findings = list(_scan_email(session, request, answer, released_records, uploads))
        screening.approve_findings(session, actor=actor, findings=findings, reason=release_reason)
        if unapproved := screening_queries.list_unapproved_findings(session, findings):
            names = "; ".join(finding.description for finding in unapproved)
            raise DomainError("record_request.unapproved", field="release_reason", findings=names)

    request.outcome, request.answered_on = answer.outcome, clock.today()
    request.email = answer.email
    request.provision = answer.provision if answer.outcome.withholds else ""
    if not answer.outcome.withholds:
        request.decision_asked_on = None
    session.execute(
        update(RequestedRecord)
        .filter_by(request_id=request.id, given_on=None)
        .where(RequestedRecord.record_id.in_(answer.record_ids))
        .values(given_on=request.answered_on)
    )
    numbers = [record.number for record in released_records]
    email = documents.build_answer(session, request, answer, numbers)
    copies = services.store_uploads(session, actor, uploads)
    letter = files.store_message(
        session,
        actor=actor,
        title=_HEADING,
        filename=f"Svar {clock.today()}.txt",
        sources=[(request, "")],
        content=documents.format_answer(session, email).encode("utf-8-sig"),
    )
    label = domain.OUTCOME_LABELS[answer.outcome].lower()
    released_files = list(dict.fromkeys(file for record in released_records for file in list_files(record)))
    facts = {
        "outcome": answer.outcome,
        "delivery": answer.delivery,
        "records": numbers,
        # The reason for e-mailing is erased with any of these records and files.
        "approval_ids": screening_queries.list_approval_ids(session, findings),
        "record_ids": [request.record_id, *sorted(answer.record_ids)],
        "file_version_ids": [file.id for file in (letter, *copies, *released_files)],
    }
    services.record_audit(session, actor, request.case, "answer", f"besvarade begäran: {label}", **facts)
    services.register_in_case(session, actor, request, RecordDirection.OUT, _HEADING, attached=[letter, *copies])
    if answer.delivery is Delivery.EMAIL:
        approval = secret_files.find_approval(session, findings)
        services.send_email(session, request, email, [*released_files, *copies], approval, as_stored=True)


def _require_sendable_attachments(released_records: Sequence[Record], uploads: Sequence[Upload]) -> None:
    """Refuse records without files unless there are uploads, and too large a total."""
    on_paper = [record for record in released_records if not list_files(record)]
    if on_paper and not uploads:
        raise DomainError("record_request.no_file", field="file", number=on_paper[0].number)
    size = sum(file.size for record in released_records for file in list_files(record))
    if size + sum(len(upload.content) for upload in uploads) > domain.MAX_ATTACHED_MB * 1024**2:
        raise DomainError("record_request.too_large", field="delivery")


def _scan_email(
    session: Session,
    request: RecordRequest,
    answer: Answer,
    released_records: Sequence[Record],
    uploads: Sequence[Upload],
) -> Iterator[SensitiveFinding]:
    """Scan the answer for sensitive content; an approval holds for this request and address."""
    findings = [finding for record in released_records for finding in list_findings(session, record)]
    check = secret_text.load_check(session)
    findings += secret_text.list_text_findings(
        check, [answer.message, answer.provision], place="message", where="Meddelandet", about=request.case
    )
    for number, upload in enumerate(uploads, start=1):
        media_type = files.detect_incoming_type(*upload)
        where = f"Bifogad fil {number}"
        sha256 = hashlib.sha256(upload.content).hexdigest()
        findings += screening_queries.list_upload_findings(upload.content, media_type, where)
        findings += secret_files.list_findings(session, [sha256], place=f"file:{sha256}", where=where)
        findings += secret_text.list_text_findings(
            check, upload.filename, place=f"name:{sha256}", where=f"{where}, namnet"
        )
        if check.index.passages:
            words = read_text(upload.content, media_type)
            findings += secret_text.list_copy_findings(check, words, place=f"file:{sha256}", where=where, is_file=True)
        own_provision = secrecy.find_provision(session, request.case)  # the file is registered there
        findings += sensitive_content.secrecy_findings(own_provision, place=f"file:{sha256}", where=where)
    for finding in findings:
        yield replace(finding, place=f"request:{request.id}:{answer.email}:{finding.place}")
