"""Send and publish a final document, and record the members' ansvarsfrihet (F25)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from hashlib import sha256
from pathlib import PurePath
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.services import get_association_name
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.documents.screening import services as screening
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, editing
from app.kernel.mail.templating import queue_rendered
from app.kernel.text.swedish import format_day, join_words
from app.reporting.annual_report import notifications, queries
from app.reporting.annual_report.domain import DocumentEvent, DocumentState
from app.reporting.annual_report.models import Discharge, YearDocument, YearSending
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.services import Upload, advance, audits, check_day, note, take_in

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


@dataclass(frozen=True, slots=True)
class Recipient:
    """A member, or an auditor, who has no ``member_id``."""

    name: str
    address: str
    member_id: int | None = None


def _final(session: Session, document_id: int) -> YearDocument:
    found = queries.document(session, document_id, locked=True)
    if found.final_id is None:
        raise DomainError("year_document.not_final")
    return found


def _clear_secret_names(
    session: Session, actor: Actor, document: YearDocument, outlet: secrecy.Outlet, reason: str
) -> None:
    findings = secrecy.list_findings(session, document, outlet)
    if findings and not reason.strip():
        raise DomainError("year_document.names_secret", field="release_reason")
    screening.approve_findings(session, actor=actor, findings=findings, reason=reason)


def send(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    recipients: Iterable[Recipient],
    message: str = "",
    release_reason: str = "",
) -> int:
    """E-mail the document and any revisionsberättelser; return the number of e-mails.

    Nobody gets the same files at the same address twice in a day.

    Raises:
        DomainError: ``year_document.not_final``, ``.no_recipient``, ``.names_secret``.
    """
    found, chosen, today = _final(session, document_id), list(recipients), clock.today()
    if not chosen:
        raise DomainError("year_document.no_recipient")
    _clear_secret_names(session, actor, found, secrecy.Outlet.MAIL, release_reason)
    same = [one for one in found.sendings if (one.sent_on, one.audit_id) == (today, found.audit_id)]
    had = {Recipient(one.name, one.address, one.member_id) for one in same}
    new = [one for one in dict.fromkeys(chosen) if one not in had]
    if not new:
        return 0
    files = [queries.best_file(session, found), *(report.file for report in found.audits)]
    for one in new:
        found.sendings.append(_mail(session, found, one, files, message))
    what = notifications.format_title_with_audits(found, found.title)
    register.register_record(
        session,
        actor=actor,
        case_id=db.or_404(found.case_id),
        content=f"{what}, skickad med e-post",
        direction=RecordDirection.OUT,
        counterpart="; ".join(one.name for one in new),
        file_version_ids=[file.id for file in files],
    )
    sentence = f"skickade {what.lower()} till {join_words(one.name for one in new)}"
    note(session, actor, found, "sent", sentence)
    return len(new)


def _name_attachments(files: list[FileVersion]) -> Iterator[str]:
    """Yield the files' names, numbering duplicates."""
    seen: Counter[str] = Counter()
    for file in files:
        seen[file.filename] += 1
        path, count = PurePath(file.filename), seen[file.filename]
        yield file.filename if count == 1 else f"{path.stem} {count}{path.suffix}"


def _mail(
    session: Session, found: YearDocument, to: Recipient, files: list[FileVersion], message: str
) -> YearSending:
    email = notifications.render_cover_note(
        session,
        found,
        db.or_404(found.adopted_on),
        member_id=to.member_id,
        address=to.address,
        message=message,
        seal_note=sealing.explain_seal(files),
    )
    queued = queue_rendered(
        session,
        email,
        sender=get_association_name(session),
        address=to.address,
        subject_type=found.__tablename__,
        subject_id=found.id,
        attachments=[
            {"sha256": file.sha256, "filename": filename, "media_type": file.media_type}
            for file, filename in zip(files, _name_attachments(files), strict=True)
        ],
    )
    return YearSending(
        member_id=to.member_id,
        name=to.name,
        address=to.address,
        audit_id=found.audit_id,
        sent_on=clock.today(),
        message=queued,
    )


def publish(
    session: Session, *, actor: Actor, document_id: int, public: bool, release_reason: str = ""
) -> None:
    """Publish or unpublish a final document.

    A revisionsberättelse goes with it, unless the screening finds something in the file.

    Raises:
        DomainError: ``year_document.not_final``, ``.names_secret``.
    """
    found = _final(session, document_id)
    if public:
        _clear_secret_names(session, actor, found, secrecy.Outlet.WEB, release_reason)
    if public != bool(found.published_on):
        found.published_on = clock.today() if public else None
        for report in found.audits:
            is_clear = public and not audits.list_findings(session, report)
            report.published_on = found.published_on if is_clear else None
        sentence = "publicerade dokumentet" if public else "tog bort dokumentet från webben"
        note(session, actor, found, "published" if public else "unpublished", sentence)


@dataclass(frozen=True, slots=True)
class Answer:
    """What a member decided, and when; without a new ``extract`` the earlier one stays."""

    day: date
    granted: bool
    remark: str = ""
    extract: Upload | None = None


def _member(session: Session, document_id: int, member_id: int) -> tuple[YearDocument, str]:
    found = queries.document(session, document_id, locked=True)
    if found.audit_id is None:
        raise DomainError("year_document.not_audited")
    names = {one.member_id: one.name for one in queries.discharges(session, found.year)}
    return found, db.or_404(names.get(member_id))


def _answer_of(found: YearDocument, member_id: int) -> Discharge | None:
    return next((one for one in found.discharges if one.member_id == member_id), None)


def version_of(row: Discharge | queries.DischargeRow | Answer | None) -> int:
    """Return a version number that changes with a member's recorded decision."""
    if row is None or row.granted is None:
        return 0
    day = row.day if isinstance(row, Answer) else row.decided_on
    return editing.content_version([day, row.granted, (row.remark or "").strip()])


def note_discharge(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    member_id: int,
    answer: Answer,
    version: int = 0,
) -> None:
    """Record or correct a member's decision; close the year once all have answered (F25).

    Raises:
        DomainError: ``year_document.not_audited``, ``.answer_came``; on ``day``, ``remark`` or
            ``file``.
        NotFound: when it was no member that year.
    """
    found, name = _member(session, document_id, member_id)
    check_day(answer.day, db.or_404(found.adopted_on))
    if not answer.granted and not answer.remark.strip():
        raise DomainError("year_document.no_remark", field="remark")
    row = _answer_of(found, member_id)
    if row and version_of(row) not in {version, version_of(answer)}:
        said = "beviljad" if row.granted else "inte beviljad"
        raise DomainError("year_document.answer_came", said=said, day=format_day(row.decided_on))
    replaced = [("Anmärkning", row.remark)] if row and row.remark else []
    extract = row.extract if row else None
    file = answer.extract
    if file and not (extract and extract.sha256 == sha256(file.content).hexdigest()):
        what = f"Beslut om ansvarsfrihet för {found.year}"
        extract = take_in(session, actor, found, file, what=what, sender=name)
    if row is None:
        row = Discharge(member_id=member_id)
        found.discharges.append(row)
    row.decided_on, row.granted = answer.day, answer.granted
    row.remark, row.extract = answer.remark.strip(), extract
    did = "beviljade" if answer.granted else "inte beviljade"
    sentence = f"registrerade att {name} {did} ansvarsfrihet den {format_day(answer.day)}"
    note(session, actor, found, "discharge_noted", sentence, replaced=replaced)
    _close(session, found)


def close_answered(session: Session) -> None:
    """Close the årsredovisningar that only awaited a non-member's answer. Run by the worker."""
    for one in queries.in_state(session, DocumentState.AUDITED):
        if one.discharges and _all_in(session, one):
            _close(session, queries.document(session, one.id, locked=True))


def _all_in(session: Session, found: YearDocument) -> bool:
    return all(one.decided_on for one in queries.discharges(session, found.year))


def _close(session: Session, found: YearDocument) -> None:
    if _all_in(session, found) and found.state is DocumentState.AUDITED:
        sentence = "avslutade året, eftersom alla medlemmar har svarat"
        advance(session, None, found, DocumentEvent.CLOSE, sentence)


def remove_discharge(session: Session, *, actor: Actor, document_id: int, member_id: int) -> None:
    """Remove a decision that was recorded by mistake; its extract stays in the register.

    Raises:
        DomainError: ``year_document.not_audited``.
    """
    found, name = _member(session, document_id, member_id)
    row = _answer_of(found, member_id)
    if row is None:
        return
    found.discharges.remove(row)
    note(session, actor, found, "discharge_removed", f"tog bort beslutet från {name}")
    if found.state is DocumentState.CLOSED:
        advance(session, actor, found, DocumentEvent.UNCLOSE, "öppnade året igen")
