"""The signatures under an årsredovisning (rule F22), and the final, sealed document."""

from collections.abc import Collection, Iterator
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.services.strong import confirm_strongly
from app.association.register import services as register
from app.association.reminders.services import queue_reminder_email
from app.association.reminders.services.arrivals import record_arrival
from app.documents.files.services import describe_file_damage, validate_upload
from app.documents.sealing import services as sealing
from app.funding.figures.services import store_as_word
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import join_words
from app.meetings.calendar.domain import DutyKind
from app.meetings.calendar.services import mark_duty
from app.reporting.annual_report import documents, domain, notifications, queries
from app.reporting.annual_report.domain import (
    DocumentEvent,
    DocumentState,
    Signatory,
    SignatureAnswer,
)
from app.reporting.annual_report.models import YearDocument, YearSignature
from app.reporting.annual_report.services import Upload, advance, check_day, note, take_in

_SCANS = frozenset({"application/pdf", "image/jpeg", "image/png"})


def _awaited(
    session: Session, document_id: int, person_ids: Collection[int]
) -> tuple[YearDocument, list[Signatory]]:
    """Lock a document and return it with the given signers, who must all be awaited."""
    found = queries.document(session, document_id, locked=True)
    chosen = [one for one in queries.awaited(session, found) if one.person_id in person_ids]
    if not chosen or len(chosen) != len(set(person_ids)):
        raise DomainError("year_document.not_awaited")
    return found, chosen


def _add(
    found: YearDocument,
    who: Signatory,
    way: SignatureAnswer,
    how: str,
    day: date,
    paper_id: int | None = None,
) -> None:
    found.signatures.append(
        YearSignature(
            person_id=who.person_id,
            name=who.name,
            function=who.function,
            member=who.member,
            way=way,
            how=how,
            sha256=db.or_404(found.frozen).sha256,
            signed_on=day,
            noted_at=clock.now(),
            paper_id=paper_id,
        )
    )


def sign(
    session: Session, /, *, actor: Actor, document_id: int, sha256: str, **strong: str
) -> None:
    """Sign the adopted file after strong login, in the signer's board role (rule F22).

    Raises:
        DomainError: ``year_document.not_awaited``, ``.other_bytes``; what strong login refuses.
    """
    found, (who,) = _awaited(session, document_id, [actor.person_id])
    if sha256 != db.or_404(found.frozen).sha256:
        raise DomainError("year_document.other_bytes")
    statement = f"Jag undertecknar årsredovisningen för {found.year}"
    assurance = confirm_strongly(
        session, actor=actor, bound_to=sha256, statement=statement, **strong
    )
    _add(found, who, SignatureAnswer.LOGIN, assurance, clock.today())
    note(session, actor, found, "signed", f"undertecknade som {who.function}", sha256=sha256)
    _finish(session, actor, found)


def sign_on_paper(
    session: Session,
    *,
    actor: Actor,
    document_id: int,
    person_ids: Collection[int],
    day: date,
    file: Upload,
) -> None:
    """Record paper signatures, register the scanned page, and notify each signer.

    Raises:
        DomainError: ``year_document.not_awaited``; on ``day``; on ``file``.
    """
    found, chosen = _awaited(session, document_id, person_ids)
    check_day(day, db.or_404(found.adopted_on))
    if validate_upload(file.filename, file.content) not in _SCANS:
        raise DomainError("year_document.not_scan", field="file")
    names = join_words(one.name for one in chosen)
    what = f"Underskrifter på papper, {found.title.lower()}"
    stored = take_in(session, actor, found, file, what=what, sender=names)
    for who in chosen:
        _add(found, who, SignatureAnswer.PAPER, actor.name, day, stored.id)
    note(session, actor, found, "signed_on_paper", f"registrerade underskrift på papper av {names}")
    notice = notifications.build_paper_signature_notice(session, found, chosen, day, actor.name)
    queue_reminder_email(session, notice, found)
    _finish(session, actor, found)


def excuse(
    session: Session, *, actor: Actor, document_id: int, person_id: int, reason: str
) -> None:
    """Record that a regular does not sign; the reason is printed in place of the signature.

    Raises:
        DomainError: ``year_document.not_awaited``, ``.nobody_signs``; on ``reason``.
    """
    found, (who,) = _awaited(session, document_id, [person_id])
    if not reason.strip():
        raise DomainError("year_document.no_reason", field="reason")
    _add(found, who, SignatureAnswer.EXCUSED, reason.strip(), clock.today())
    if not _days(found) and not queries.awaited(session, found):
        raise DomainError("year_document.nobody_signs")
    sentence = f"registrerade att {who.name} inte undertecknar: {reason.strip()}"
    note(session, actor, found, "excused", sentence)
    _finish(session, actor, found)


def take_back(session: Session, *, actor: Actor, document_id: int, signature_id: int) -> None:
    """Remove a paper signature or an excuse, as long as signing is not complete.

    Raises:
        DomainError: ``year_document.signature_stays``.
    """
    found = queries.document(session, document_id, locked=True)
    noted = db.or_404(next((one for one in found.signatures if one.id == signature_id), None))
    if noted.way is SignatureAnswer.LOGIN or found.state is not DocumentState.ADOPTED:
        raise DomainError("year_document.signature_stays")
    session.delete(noted)
    note(session, actor, found, "taken_back", f"ångrade registreringen om {noted.name}")
    session.expire(found, ["signatures"])


def _days(found: YearDocument) -> list[date]:
    return [one.signed_on for one in found.signatures if one.way is not SignatureAnswer.EXCUSED]


def _finish(session: Session, actor: Actor | None, found: YearDocument) -> None:
    """Finalize the årsredovisning if no signer is awaited, and mark the duty done (rule F20)."""
    if not _days(found) or queries.awaited(session, found):
        return
    found.signed_on = max(_days(found))
    make_final(session, actor, found)
    advance(session, None, found, DocumentEvent.SIGN, "gjorde den undertecknade årsredovisningen")
    mark_duty(
        session,
        actor=None,
        year=found.year + 1,
        kind=DutyKind.ANNUAL_REPORT,
        done_on=found.signed_on,
        reference=domain.decided_in(found.paragraph_label, db.or_404(found.adopted_on)),
    )
    record_arrival(session, actor=actor, text=f"{found.title} är undertecknad.", path=found.path)


def finish_after_ended_terms(session: Session) -> None:
    """Finalize documents that only awaited signers whose terms ended (rule F22, worker)."""
    for one in queries.in_state(session, DocumentState.ADOPTED):
        if _days(one) and not queries.awaited(session, one):
            found = queries.document(session, one.id, locked=True)
            if found.state is DocumentState.ADOPTED:
                _finish(session, None, found)


def make_final(session: Session, actor: Actor | None, found: YearDocument) -> None:
    """Render the final file with decision and signatures, register it, and request its seal."""
    frozen = db.or_404(found.frozen)
    adopted_on = db.or_404(found.adopted_on)
    paper = documents.final(found, queries.frozen_paper(found), adopted_on, frozen.sha256)
    found.final = store_as_word(session, paper, actor=actor, filename=frozen.filename, after=frozen)
    register.register_record(
        session,
        actor=actor,
        case_id=db.or_404(found.case_id),
        content=f"{found.title}, {'underskriven' if found.signatures else 'fastställd'}",
        is_public=True,
        file_version_ids=[found.final.id],
    )
    sealing.request_pdf(session, source=found.final, sealed=True)


def verify(session: Session) -> list[Verification]:
    """Check that each adopted document's file is intact and its signatures are as printed."""
    every = queries.adopted(session)
    findings = tuple(
        Finding(f"year_document {one.id}", f"{one.title} {what}.")
        for one in every
        for what in _faults(one)
    )
    return [Verification(f"{len(every)} årsredovisningar och andra fastställda dokument", findings)]


def _faults(found: YearDocument) -> Iterator[str]:
    frozen = db.or_404(found.frozen)
    if describe_file_damage(frozen.sha256) or any(
        one.sha256 != frozen.sha256 for one in found.signatures
    ):
        yield "har inte den fil som fastställdes"
    if found.final is not None:
        paper = queries.frozen_paper(found)
        now = documents.final(found, paper, db.or_404(found.adopted_on), frozen.sha256).signers
        printed = db.or_404(found.final.data)["underskrifter"]
        if [(one.name, one.signed) for one in now] != [
            (one["namn"], one["undertecknat"]) for one in printed
        ]:
            yield "har andra underskrifter än de som står i den färdiga filen"
