"""Correcting obvious clerical errors in attested minutes by a signed note (rule UNL, FL 36 §)."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy.orm import Session

from app.association.accounts.services.strong import confirm_strongly
from app.association.organisation import queries as organisation
from app.association.organisation.domain import ROLE_WORDS, Charter
from app.association.register import services as register
from app.association.register.domain.rulings import MatterRuling, RuledMatter
from app.documents import kinds
from app.documents.files import domain
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections import queries
from app.meetings.corrections.documents import (
    build_correction_context,
    build_correction_properties,
    correction_filename,
)
from app.meetings.corrections.domain import (
    CorrectionRequest,
    build_ruling_correction,
    describe_correction,
    format_correction_title,
    require_ruling_unaffected,
    validate_text_correction,
)
from app.meetings.corrections.models import Correction
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.presence import is_recused_in_any_part
from app.meetings.minutes.domain.terms import ATTESTED, ParagraphNote, format_label

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion, Paragraph

_record_audit = audit_log.Recorder("correction")

ruling_corrected: Hook[[Session, Actor, int, MatterRuling, str], None] = Hook()
"""Called with a § (its id), its new ruling and the rättelse's name when that has been signed."""


class PreparedCorrection(NamedTuple):
    """A rättelse ready to be signed: its context, its exact bytes, and its §."""

    number: int
    context: Mapping[str, Any]
    content: bytes
    sha256: str
    paragraph: Paragraph
    version: MinutesVersion
    request: CorrectionRequest  # as it is worded


def get_attested_paragraph(
    session: Session, meeting: Meeting, number: int
) -> tuple[Paragraph, MinutesVersion, Mapping[str, Any]]:
    """Return a fully signed §, the minutes version that contains it, and its frozen data.

    Raises:
        DomainError: ``correction.not_attested``. NotFound: when there is no such §.
    """
    rows = minutes.list_paragraphs(session, meeting.id)
    paragraph = db.or_404(next((row for row in rows if row.number == number), None))
    version = minutes.find_current_version(session, meeting.id)
    if version is None or meeting.state not in ATTESTED:
        version = minutes.find_current_version(session, meeting.id, paragraph.id)
    if version is None or version.waiting:
        raise DomainError("correction.not_attested")
    frozen_paragraphs = version.data["paragrafer"]
    return paragraph, version, next(row for row in frozen_paragraphs if row["tal"] == number)


def find_ruling(session: Session, paragraph: Paragraph) -> tuple[RuledMatter, MatterRuling] | None:
    """Return the matter of a § and its ruling, if that ruling is in effect."""
    matter = register.find_matter(session, paragraph.case_id) if paragraph.record_id else None
    ruling = matter.find_ruling_in_effect(paragraph.record_id or 0) if matter else None
    return (matter, ruling) if matter and ruling else None


def _validate_correction(
    session: Session, correction: CorrectionRequest, paragraph: Paragraph, row: Mapping[str, Any]
) -> CorrectionRequest:
    """Validate a correction of the text or of the ruling, and return it as worded."""
    matter, in_effect = find_ruling(session, paragraph) or (None, None)
    if correction.ruling is not None:
        if matter is None or in_effect is None or not matter.accepts_ruling:
            raise DomainError("decision.no_matter")
        if minutes.has_locked_ruling(session, [paragraph.case_id]):
            raise DomainError("decision.awaits_signatures")
        matter.check_ruling(correction.ruling)
        return build_ruling_correction(correction, in_effect, correction.ruling)
    validate_text_correction(correction, row)
    if matter and in_effect:
        require_ruling_unaffected(correction, row, in_effect, matter)
    return correction


def prepare_correction(
    session: Session, *, actor: Actor, meeting: Meeting, number: int, request: CorrectionRequest
) -> PreparedCorrection:
    """Validate and render a rättelse as it would be signed now; nothing is stored.

    Raises:
        DomainError: what :func:`get_attested_paragraph` and :func:`domain.validate_text_correction`
            raise;
            ``correction.recused``.
    """
    paragraph, version, row = get_attested_paragraph(session, meeting, number)
    facts = minutes.load_minutes(session, meeting.id)
    own_attendance = (attendee for attendee in facts.attendees if attendee.person_id == actor.person_id)
    if any(is_recused_in_any_part(attendee, facts.by_id(paragraph.id).place) for attendee in own_attendance):
        raise DomainError("correction.recused")
    request = _validate_correction(session, request, paragraph, row)
    today, next_number = clock.today(), queries.get_last_correction_number(session, meeting.id) + 1
    # The person signs as chair if they chair the body, else as director.
    is_chair = (Role.CHAIR, meeting.body_id) in actor.seats
    context = build_correction_context(
        version,
        row,
        request,
        number=next_number,
        made_on=today,
        name=actor.name,
        role=ROLE_WORDS[Role.CHAIR if is_chair else Role.DIRECTOR],
    )
    rendered = files.render_document(session, kinds.RATTELSE, context, build_correction_properties(context, today))
    return PreparedCorrection(next_number, context, rendered.content, rendered.sha256, paragraph, version, request)


def sign_correction(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    number: int,
    request: CorrectionRequest,
    sha256: str,
    credentials: Mapping[str, str],
) -> Correction:
    """Sign, store and register a rättelse, apply any new ruling, and order its PDF.

    The attested minutes are unchanged (rule UNL). ``number`` is the § number, and ``sha256`` the
    hash of the document that the signer read. ``strong`` has the credentials for
    :func:`confirm_strongly`.

    Raises:
        DomainError: what :func:`prepare_correction` and :func:`confirm_strongly` raise;
            ``correction.changed`` when the bytes became others.
    """
    # so that two corrections cannot get the same number
    agenda_queries.lock_meeting(session, meeting.id)
    prepared = prepare_correction(session, actor=actor, meeting=meeting, number=number, request=request)
    if prepared.sha256 != sha256:
        raise DomainError("correction.changed")
    statement = f"Jag undertecknar rättelsen av § {number} från den {format_day(meeting.held_on)}"
    assurance = confirm_strongly(session, actor=actor, bound_to=sha256, statement=statement, **credentials)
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
    signature = prepared.context["underskrift"]
    saved_correction = Correction(
        meeting_id=meeting.id,
        paragraph_id=prepared.paragraph.id,
        minutes_version_id=prepared.version.id,
        number=prepared.number,
        was=prepared.request.was,
        should_be=prepared.request.should_be,
        reason=request.reason,
        made_by_id=actor.person_id,
        made_by=f"{signature['namn']}, {signature['roll']}",
        made_at=clock.now(),
        file_version_id=file_version.id,
        sha256=file_version.sha256,
        assurance=assurance,
    )
    session.add(saved_correction)
    session.flush()
    _register_correction(session, actor, meeting, saved_correction, prepared)
    if request.ruling is not None:
        cause = f"{format_correction_title(saved_correction.number)} av {prepared.context['paragraf']}"
        ruling_corrected(session, actor, prepared.paragraph.id, request.ruling, cause)
    sealing.request_pdf(session, source=file_version, sealed=True, is_awaited=True)
    return saved_correction


def _register_correction(
    session: Session, actor: Actor, meeting: Meeting, correction: Correction, prepared: PreparedCorrection
) -> None:
    """Register a rättelse in the cases of the minutes and of the §, and log it (rule O4)."""
    label_text = prepared.context["paragraf"]
    for case_id in sorted(filter(None, {meeting.case_id, prepared.paragraph.case_id})):
        register.register_record(
            session,
            actor=actor,
            case_id=case_id,
            content=(f"{format_correction_title(correction.number)} av {label_text} den {meeting.day.text}"),
            is_public=True,
            file_version_ids=[correction.file_version_id],
        )
    log_sentence = f"rättade {label_text}: ”{correction.was}” ska vara ”{correction.should_be}”"
    details = {"sha256": correction.sha256, "assurance": correction.assurance}
    _record_audit(session, actor, meeting, "made", log_sentence, **details)


def list_paragraph_notes(session: Session, paragraph_ids: Sequence[int]) -> list[ParagraphNote]:
    """Return the rättelser of §§ as the minutes, their extracts and lists show them."""
    rows_by_paragraph = queries.map_corrections_by_paragraph(session, paragraph_ids)
    if not rows_by_paragraph:
        return []
    charter = organisation.get_charter(session)
    return [
        ParagraphNote(
            paragraph_id=row.paragraph_id,
            number=row.number,
            title=format_correction_title(row.number),
            text=_describe_row(row, paragraph_label(charter, row)),
        )
        for rows in rows_by_paragraph.values()
        for row in rows
    ]


def _describe_row(row: queries.CorrectionRow, label_text: str) -> str:
    correction, made_on = (CorrectionRequest(row.was, row.should_be, row.reason), clock.local_date(row.made_at))
    return describe_correction(label_text, row.held_on, correction, made_by=row.made_by, made_on=made_on)


def paragraph_label(charter: Charter, row: queries.CorrectionRow) -> str:
    """Return the label of the § that a rättelse corrects."""
    year = row.held_on.year
    return format_label(charter.get_paragraph_pattern(row.body_id, year), row.paragraph_number, year)


def verify_corrections(session: Session) -> list[Verification]:
    """Verify that every rättelse's file still has the bytes that were signed (rules UNL, O4)."""
    rows = queries.list_all_corrections(session)
    findings = tuple(
        Finding(f"correction {row.id}", f"{format_correction_title(row.number)} har inte den fil som undertecknades.")
        for row in rows
        if row.file_version.sha256 != row.sha256 or files.describe_file_damage(row.sha256)
    )
    return [Verification(f"{len(rows)} rättelser", findings)]
