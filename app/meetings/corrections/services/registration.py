"""Store and register a rättelse that has been signed, and verify the stored ones."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.authority import SignedCorrection
from app.association.register.domain.rulings import MatterRuling
from app.association.register.services import records as register_records
from app.documents import kinds
from app.documents.files import domain
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.corrections import queries
from app.meetings.corrections.documents import correction_filename
from app.meetings.corrections.domain.correction import format_correction_title
from app.meetings.corrections.models import Correction
from app.meetings.corrections.services.drafts import PreparedCorrection, SignedPaper

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


record_audit = audit_log.Recorder("correction")

ruling_corrected: Hook[[Session, Actor, int, MatterRuling, SignedCorrection, str], None] = Hook()
"""Called with a § (its id), its new ruling, who signed and the rättelse's name when that has been signed."""

text_corrected: Hook[[Session, Actor, Correction], None] = Hook()
"""Called when a rättelse of a §'s text has been signed."""


def make_correction(
    session: Session,
    actor: Actor,
    meeting: Meeting,
    prepared: PreparedCorrection,
    made_by: str,
    assurance: str,
    authority: SignedCorrection,
    paper: SignedPaper | None = None,
) -> Correction:
    """Store and register a signed rättelse, apply any new ruling, and order its PDF."""
    file_version = files.store(
        session,
        actor=actor,
        kind=kinds.RATTELSE.name,
        title=str(prepared.context["rubrik"]),
        filename=correction_filename(prepared.context, prepared.number),
        media_type=domain.DOCX,
        content=prepared.content,
        data=prepared.context,
    )
    request = prepared.request
    correction = Correction(
        meeting_id=meeting.id,
        paragraph_id=prepared.paragraph.id,
        minutes_version_id=prepared.version.id,
        number=prepared.number,
        was=request.was,
        should_be=request.should_be,
        reason=request.reason,
        made_by_id=list(authority.signers)[-1][0],
        made_by=made_by,
        made_at=clock.now(),
        file_version_id=file_version.id,
        sha256=file_version.sha256,
        assurance=assurance,
        first_page=request.first_page.to_json() if request.first_page else None,
        scan_id=paper.scan.id if paper else None,
        signed_on=paper.signed_on if paper else None,
    )
    session.add(correction)
    session.flush()
    _register_correction(session, actor, meeting, correction, prepared)
    if request.ruling is not None:
        cause = f"{format_correction_title(correction.number)} av {prepared.context['paragraf']}"
        ruling_corrected(session, actor, prepared.paragraph.id, request.ruling, authority, cause)
    elif request.first_page is None:
        text_corrected(session, actor, correction)
    sealing.request_pdf(session, source=file_version, sealed=True, is_awaited=True)
    for annex in queries.list_open_annexes(session, correction):
        if annex.agenda_item_id is not None:
            later = agenda_queries.get_meeting(session, annex.meeting_id)
            papers = [(file_version.document.title, file_version.id, annex.secrecy)]
            agenda_services.attach_stored_files(
                session, actor=actor, meeting=later, item_id=annex.agenda_item_id, papers=papers
            )
    return correction


def _register_correction(
    session: Session, actor: Actor, meeting: Meeting, correction: Correction, prepared: PreparedCorrection
) -> None:
    """Register a rättelse in the cases of the minutes and of the §, and log it (rule O4)."""
    label_text = prepared.context["paragraf"]
    for case_id in sorted(filter(None, {meeting.case_id, prepared.paragraph.case_id})):
        register_records.register_record(
            session,
            actor=actor,
            case_id=case_id,
            content=(f"{format_correction_title(correction.number)} av {label_text} den {meeting.day.text}"),
            is_public=True,
            file_version_ids=list(filter(None, [correction.file_version_id, correction.scan_id])),
        )
    log_sentence = f"rättade {label_text}: ”{correction.was}” ska vara ”{correction.should_be}”"
    details = {"sha256": correction.sha256, "assurance": correction.assurance}
    record_audit(session, actor, meeting, "made", log_sentence, **details)


def verify_corrections(session: Session) -> list[Verification]:
    """Verify that every rättelse's file still has the bytes that were signed (rules UNL, O4)."""
    rows = queries.list_all_corrections(session)
    findings = tuple(
        Finding(f"correction {row.id}", f"{format_correction_title(row.number)} har inte den fil som undertecknades.")
        for row in rows
        if row.file_version.sha256 != row.sha256 or files.describe_file_damage(row.sha256)
    )
    return [Verification(pluralize(len(rows), "1 rättelse", "rättelser"), findings)]
