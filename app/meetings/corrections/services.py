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
    correction_context,
    correction_filename,
    correction_properties,
)
from app.meetings.corrections.domain import (
    WantedCorrection,
    check,
    check_beside_ruling,
    sentence,
    title,
    word_ruling,
)
from app.meetings.corrections.models import Correction
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.presence import recused_in_part
from app.meetings.minutes.domain.terms import ATTESTED, ParagraphNote, label

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion, Paragraph

_note = audit_log.Recorder("correction")

ruling_corrected: Hook[[Session, Actor, int, MatterRuling, str], None] = Hook()
"""Called with a § (its id), its new ruling and the rättelse's name when that has been signed."""


class Prepared(NamedTuple):
    """A rättelse ready to be signed: its context, its exact bytes, and its §."""

    number: int
    context: Mapping[str, Any]
    content: bytes
    sha256: str
    paragraph: Paragraph
    version: MinutesVersion
    wanted: WantedCorrection  # as it is worded


def attested_paragraph(
    session: Session, meeting: Meeting, number: int
) -> tuple[Paragraph, MinutesVersion, Mapping[str, Any]]:
    """Return a fully signed §, the minutes version that contains it, and its frozen data.

    Raises:
        DomainError: ``correction.not_attested``. NotFound: when there is no such §.
    """
    rows = minutes.paragraphs_of(session, meeting.id)
    paragraph = db.or_404(next((row for row in rows if row.number == number), None))
    version = minutes.current_version(session, meeting.id)
    if version is None or meeting.state not in ATTESTED:
        version = minutes.current_version(session, meeting.id, paragraph.id)
    if version is None or version.waiting:
        raise DomainError("correction.not_attested")
    frozen = version.data["paragrafer"]
    return paragraph, version, next(row for row in frozen if row["tal"] == number)


def find_ruling(session: Session, paragraph: Paragraph) -> tuple[RuledMatter, MatterRuling] | None:
    """Return the matter of a § and its ruling, if that ruling is in effect."""
    matter = register.find_matter(session, paragraph.case_id) if paragraph.record_id else None
    ruling = matter.find_ruling_in_effect(paragraph.record_id or 0) if matter else None
    return (matter, ruling) if matter and ruling else None


def _checked(
    session: Session, wanted: WantedCorrection, paragraph: Paragraph, row: Mapping[str, Any]
) -> WantedCorrection:
    matter, in_effect = find_ruling(session, paragraph) or (None, None)
    if wanted.ruling is not None:
        if matter is None or in_effect is None or not matter.accepts_ruling:
            raise DomainError("decision.no_matter")
        if minutes.has_locked_ruling(session, [paragraph.case_id]):
            raise DomainError("decision.awaits_signatures")
        matter.check_ruling(wanted.ruling)
        return word_ruling(wanted, in_effect, wanted.ruling)
    check(wanted, row)
    if matter and in_effect:
        check_beside_ruling(wanted, row, in_effect, matter)
    return wanted


def prepare(
    session: Session, *, actor: Actor, meeting: Meeting, number: int, wanted: WantedCorrection
) -> Prepared:
    """Validate and render a rättelse as it would be signed now; nothing is stored.

    Raises:
        DomainError: what :func:`attested_paragraph` and :func:`domain.check` raise;
            ``correction.recused``.
    """
    paragraph, version, row = attested_paragraph(session, meeting, number)
    facts = minutes.minutes_whole(session, meeting.id)
    own = (one for one in facts.attendees if one.person_id == actor.person_id)
    if any(recused_in_part(one, facts.by_id(paragraph.id).place) for one in own):
        raise DomainError("correction.recused")
    wanted = _checked(session, wanted, paragraph, row)
    today, following = clock.today(), queries.last_number(session, meeting.id) + 1
    # The person signs as chair if they chair the body, else as director.
    chairs = (Role.CHAIR, meeting.body_id) in actor.seats
    context = correction_context(
        version,
        row,
        wanted,
        number=following,
        made_on=today,
        name=actor.name,
        role=ROLE_WORDS[Role.CHAIR if chairs else Role.DIRECTOR],
    )
    made = files.render_document(
        session, kinds.RATTELSE, context, correction_properties(context, today)
    )
    return Prepared(following, context, made.content, made.sha256, paragraph, version, wanted)


def correct(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    number: int,
    wanted: WantedCorrection,
    sha256: str,
    strong: Mapping[str, str],
) -> Correction:
    """Sign and store a rättelse of § ``number``; the attested minutes are unchanged (rule UNL).

    ``sha256`` is the hash of the document that the signer read. ``strong`` has the credentials for
    :func:`confirm_strongly`.

    Raises:
        DomainError: what :func:`prepare` and :func:`confirm_strongly` raise;
            ``correction.changed`` when the bytes became others.
    """
    # so that two corrections cannot get the same number
    agenda_queries.lock_meeting(session, meeting.id)
    made = prepare(session, actor=actor, meeting=meeting, number=number, wanted=wanted)
    if made.sha256 != sha256:
        raise DomainError("correction.changed")
    statement = f"Jag undertecknar rättelsen av § {number} från den {format_day(meeting.held_on)}"
    assurance = confirm_strongly(
        session, actor=actor, bound_to=sha256, statement=statement, **strong
    )
    file_version = files.store(
        session,
        actor=actor,
        kind=kinds.RATTELSE.name,
        title=str(made.context["rubrik"]),
        filename=correction_filename(made.context, made.number),
        media_type=domain.DOCX,
        content=made.content,
        data=made.context,
    )
    signed = made.context["underskrift"]
    kept = Correction(
        meeting_id=meeting.id,
        paragraph_id=made.paragraph.id,
        minutes_version_id=made.version.id,
        number=made.number,
        was=made.wanted.was,
        should_be=made.wanted.should_be,
        reason=wanted.reason,
        made_by_id=actor.person_id,
        made_by=f"{signed['namn']}, {signed['roll']}",
        made_at=clock.now(),
        file_version_id=file_version.id,
        sha256=file_version.sha256,
        assurance=assurance,
    )
    session.add(kept)
    session.flush()
    _register(session, actor, meeting, kept, made)
    if wanted.ruling is not None:
        cause = f"{title(kept.number)} av {made.context['paragraf']}"
        ruling_corrected(session, actor, made.paragraph.id, wanted.ruling, cause)
    sealing.request_pdf(session, source=file_version, sealed=True)
    return kept


def _register(
    session: Session, actor: Actor, meeting: Meeting, kept: Correction, made: Prepared
) -> None:
    """Register a rättelse in the cases of the minutes and of the §, and log it (rule O4)."""
    name = made.context["paragraf"]
    for case_id in sorted(filter(None, {meeting.case_id, made.paragraph.case_id})):
        register.register_record(
            session,
            actor=actor,
            case_id=case_id,
            content=f"{title(kept.number)} av {name} den {meeting.day.text}",
            is_public=True,
            file_version_ids=[kept.file_version_id],
        )
    said = f"rättade {name}: ”{kept.was}” ska vara ”{kept.should_be}”"
    facts = {"sha256": kept.sha256, "assurance": kept.assurance}
    _note(session, actor, meeting, "made", said, **facts)


def list_paragraph_notes(session: Session, paragraph_ids: Sequence[int]) -> list[ParagraphNote]:
    """Return the rättelser of §§ as the minutes, their extracts and lists show them."""
    found = queries.of_paragraphs(session, paragraph_ids)
    if not found:
        return []
    charter = organisation.get_charter(session)
    return [
        ParagraphNote(
            paragraph_id=row.paragraph_id,
            number=row.number,
            title=title(row.number),
            text=_sentence(row, paragraph_label(charter, row)),
        )
        for rows in found.values()
        for row in rows
    ]


def _sentence(row: queries.CorrectionRow, name: str) -> str:
    wanted, made_on = (
        WantedCorrection(row.was, row.should_be, row.reason),
        clock.local_date(row.made_at),
    )
    return sentence(name, row.held_on, wanted, made_by=row.made_by, made_on=made_on)


def paragraph_label(charter: Charter, row: queries.CorrectionRow) -> str:
    """Return the label of the § that a rättelse corrects."""
    year = row.held_on.year
    return label(charter.get_paragraph_pattern(row.body_id, year), row.paragraph_number, year)


def verify_corrections(session: Session) -> list[Verification]:
    """Verify that every rättelse's file still has the bytes that were signed (rules UNL, O4)."""
    rows = queries.all_corrections(session)
    findings = tuple(
        Finding(f"correction {row.id}", f"{title(row.number)} har inte den fil som undertecknades.")
        for row in rows
        if row.file_version.sha256 != row.sha256 or files.describe_file_damage(row.sha256)
    )
    return [Verification(f"{len(rows)} rättelser", findings)]
