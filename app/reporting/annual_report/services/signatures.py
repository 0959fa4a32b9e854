"""The signatures under an årsredovisning (rule F22), and the final, sealed document."""

from collections.abc import Callable, Collection, Iterator
from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.services.authentication import confirm_strongly
from app.association.register.services import records as register_records
from app.association.reminders.services import queue_reminder_email
from app.association.reminders.services.arrivals import record_arrival
from app.documents.files.domain import SCAN_TYPES
from app.documents.files.services import describe_file_damage, validate_upload
from app.documents.sealing import services as sealing
from app.documents.signed_papers.queries import describe_confirmed_differences
from app.documents.signed_papers.services import CheckedScan, accept_scan
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.services import store_final_word
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.services import mark_duty
from app.reporting.annual_report import documents, notifications, queries
from app.reporting.annual_report.domain import clauses
from app.reporting.annual_report.domain.states import DocumentEvent, DocumentState, Signatory, SignatureAnswer
from app.reporting.annual_report.models import YearDocument, YearSignature
from app.reporting.annual_report.queries.signers import list_board_regulars, list_excusable_signers, list_paper_signers
from app.reporting.annual_report.services import (
    Upload,
    record_audit,
    register_incoming_file,
    require_day_in_range,
    transition,
)

_TERM_ENDED_TEXT = "Skriver inte under: uppdraget har upphört"


def _lock_with_signers(
    session: Session,
    document_id: int,
    person_ids: Collection[int],
    list_allowed: Callable[[Session, YearDocument], list[Signatory]],
) -> tuple[YearDocument, list[Signatory]]:
    """Lock a document and return it with the given signers, who must be among the allowed."""
    document = queries.get_document(session, document_id, locked=True)
    signers = [signer for signer in list_allowed(session, document) if signer.person_id in person_ids]
    if not signers or len(signers) != len(set(person_ids)):
        raise DomainError("year_document.not_awaited")
    return document, signers


def _add_signature(
    document: YearDocument,
    signer: Signatory,
    answer: SignatureAnswer,
    detail: str,
    day: date,
    paper_id: int | None = None,
) -> None:
    document.signatures.append(
        YearSignature(
            person_id=signer.person_id,
            name=signer.name,
            function=signer.function,
            member=signer.member,
            way=answer,
            how=detail,
            sha256=db.require(document.frozen).sha256,
            signed_on=day,
            noted_at=clock.now(),
            paper_id=paper_id,
        )
    )


def sign_document(session: Session, /, *, actor: Actor, document_id: int, sha256: str, **credentials: str) -> None:
    """Sign the adopted file after strong login, in the signer's board role (rule F22).

    Raises:
        DomainError: ``year_document.not_awaited``, ``.other_bytes``; what strong login refuses.
    """
    document, (signer,) = _lock_with_signers(session, document_id, [actor.person_id], queries.list_awaited_signers)
    if sha256 != db.require(document.frozen).sha256:
        raise DomainError("year_document.other_bytes")
    statement = f"Jag undertecknar årsredovisningen för {document.year}"
    assurance = confirm_strongly(session, actor=actor, bound_to=sha256, statement=statement, **credentials)
    _add_signature(document, signer, SignatureAnswer.LOGIN, assurance, clock.today())
    record_audit(session, actor, document, "signed", f"undertecknade som {signer.function}", sha256=sha256)
    _finalize_if_fully_signed(session, actor, document)


def sign_on_paper(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    person_ids: Collection[int],
    day: date,
    file: Upload,
    check: CheckedScan | None = None,
) -> None:
    """Record paper signatures, register the scanned page, and notify each signer.

    Raises:
        DomainError: ``year_document.not_awaited``; on ``day``; on ``file``.
    """
    document, signers = _lock_with_signers(session, document_id, person_ids, list_paper_signers)
    require_day_in_range(day, db.require(document.adopted_on))
    if validate_upload(file.filename, file.content) not in SCAN_TYPES:
        raise DomainError("year_document.not_scan", field="file")
    names = join_words(signatory.name for signatory in signers)
    title = f"Underskrifter på papper, {document.title.lower()}"
    stored = register_incoming_file(session, actor, document, file, title=title, sender=names)
    accept_scan(session, actor=actor, scan=stored, locked=db.require(document.frozen), check=check)
    for signer in signers:
        _add_signature(document, signer, SignatureAnswer.PAPER, actor.name, day, stored.id)
    record_audit(session, actor, document, "signed_on_paper", f"registrerade underskrift på papper av {names}")
    notice = notifications.build_paper_signature_notice(session, document, signers, day, actor.name)
    queue_reminder_email(session, notice, document)
    _finalize_if_fully_signed(session, actor, document)


def excuse_signer(session: Session, *, actor: Actor, document_id: int, person_id: int, reason: str) -> None:
    """Record that a regular does not sign; the reason is printed in place of the signature.

    Raises:
        DomainError: ``year_document.not_awaited``, ``.nobody_signs``; on ``reason``.
    """
    document, (signer,) = _lock_with_signers(session, document_id, [person_id], list_excusable_signers)
    if not reason.strip():
        raise DomainError("year_document.no_reason", field="reason")
    _add_signature(document, signer, SignatureAnswer.EXCUSED, reason.strip(), clock.today())
    if not _list_signing_dates(document) and not queries.list_awaited_signers(session, document):
        raise DomainError("year_document.nobody_signs")
    message = f"registrerade att {signer.name} inte undertecknar: {reason.strip()}"
    record_audit(session, actor, document, "excused", message)
    _finalize_if_fully_signed(session, actor, document)


def remove_recorded_signature(session: Session, *, actor: Actor, document_id: int, signature_id: int) -> None:
    """Remove a paper signature or an excuse, as long as signing is not complete.

    Raises:
        DomainError: ``year_document.signature_stays``.
    """
    document = queries.get_document(session, document_id, locked=True)
    signature = db.or_404(next((candidate for candidate in document.signatures if candidate.id == signature_id), None))
    if signature.way is SignatureAnswer.LOGIN or document.state is not DocumentState.ADOPTED:
        raise DomainError("year_document.signature_stays")
    session.delete(signature)
    record_audit(session, actor, document, "taken_back", f"ångrade registreringen om {signature.name}")
    session.expire(document, ["signatures"])


def _list_signing_dates(document: YearDocument) -> list[date]:
    return [signature.signed_on for signature in document.signatures if signature.way is not SignatureAnswer.EXCUSED]


def _finalize_if_fully_signed(session: Session, actor: Actor, document: YearDocument) -> None:
    """Finalize the årsredovisning if no signer is awaited, and mark the duty done (rule F20)."""
    if not _list_signing_dates(document) or queries.list_awaited_signers(session, document):
        return
    document.signed_on = max(_list_signing_dates(document))
    make_final(session, actor, document)
    transition(session, None, document, DocumentEvent.SIGN, "gjorde den undertecknade årsredovisningen")
    mark_duty(
        session,
        actor=None,
        year=document.year + 1,
        kind=DutyKind.ANNUAL_REPORT,
        done_on=document.signed_on,
        reference=clauses.format_decision_reference(document.paragraph_label, db.require(document.adopted_on)),
    )
    record_arrival(session, actor=actor, about=document, text=f"{document.title} är undertecknad.", path=document.path)


def finish_signing(session: Session, *, actor: Actor, document_id: int) -> None:
    """Finalize a document that lacks no signature, now that the board's seats have been corrected (rule F22)."""
    document = queries.get_document(session, document_id, locked=True)
    if document.state is DocumentState.ADOPTED:
        _finalize_if_fully_signed(session, actor, document)


def make_final(session: Session, actor: Actor | None, document: YearDocument) -> None:
    """Render the final file with decision and signatures, register it, and request its seal."""
    frozen = db.require(document.frozen)
    adopted_on = db.require(document.adopted_on)
    regulars = list_board_regulars(session, adopted_on) if document.kind is PaperKind.ANNUAL else []
    paper = documents.build_final_paper(document, queries.load_frozen_paper(document), regulars)
    scan_ids = [signature.paper_id for signature in document.signatures if signature.paper_id]
    if differences := describe_confirmed_differences(session, scan_ids):
        paper = replace(paper, signing=f"{paper.signing}\nUnderskrifter på papper: {' '.join(differences)}")
    document.final = store_final_word(session, paper, actor=actor, frozen=frozen)
    register_records.register_record(
        session,
        actor=None,  # the last signer did not do this
        case_id=db.require(document.case_id),
        content=f"{document.title}, {'underskriven' if document.signatures else 'fastställd'}",
        is_public=True,
        file_version_ids=[document.final.id],
    )
    sealing.request_pdf(session, source=document.final, sealed=True, is_awaited=True)


def verify_signatures(session: Session) -> list[Verification]:
    """Check that each adopted document's file is intact and its signatures are as printed."""
    adopted_documents = queries.list_adopted_documents(session)
    findings = tuple(
        Finding(f"year_document {document.id}", f"{document.title} {problem}.")
        for document in adopted_documents
        for problem in _list_integrity_problems(document)
    )
    scope = pluralize(
        len(adopted_documents), "1 fastställt dokument", "årsredovisningar och andra fastställda dokument"
    )
    return [Verification(scope, findings)]


def _list_integrity_problems(document: YearDocument) -> Iterator[str]:
    frozen = db.require(document.frozen)
    if describe_file_damage(frozen.sha256) or any(
        signature.sha256 != frozen.sha256 for signature in document.signatures
    ):
        yield "har inte den fil som fastställdes"
    if document.final is not None:
        stored = {(signature.name, documents.describe_signature(signature)) for signature in document.signatures}
        printed = {(row["namn"], row["undertecknat"]) for row in db.require(document.final.data)["underskrifter"]}
        # Files from 1.3.0 and earlier print a member who left without signing, for whom nothing is stored.
        if stored - printed or any(text != _TERM_ENDED_TEXT for _, text in printed - stored):
            yield "har andra underskrifter än de som står i den färdiga filen"
