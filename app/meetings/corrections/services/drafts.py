"""Validate a rättelse and render its document, before anybody signs it."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy.orm import Session

from app.association.register.domain.authority import CorrectorRole, list_missing_correctors
from app.association.register.domain.rulings import MatterRuling, RuledMatter, Verdict
from app.association.register.services import hooks as register_hooks
from app.documents import kinds
from app.documents.files import services as files
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.database import db
from app.meetings.corrections import queries
from app.meetings.corrections.documents import build_correction_context, build_correction_properties
from app.meetings.corrections.domain import first_page
from app.meetings.corrections.domain.correction import (
    APPROVED,
    FIRST_PAGE,
    ON_PAPER,
    CorrectionRequest,
    build_ruling_correction,
    hash_wording,
    list_changed_parts,
    list_quoted_votes,
    require_results_unaffected,
    require_ruling_unaffected,
    touches_decision,
    validate_text_correction,
)
from app.meetings.corrections.models import CorrectionProposal
from app.meetings.corrections.services.signers import (
    get_attested_paragraph,
    get_own_role,
    list_recused_ids,
    map_correctors,
    name_roles,
)
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import MinutesFacts

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion, Paragraph


ruling_correction_proposed: Hook[[Session, int, MatterRuling], None] = Hook()
"""Called with a § (its id) and its new ruling before anybody signs; raises if that is refused."""


class PreparedCorrection(NamedTuple):
    """A rättelse ready to be signed: its context, its exact bytes, and its §.

    One that ``needs`` several signatures has no bytes yet, and ``sha256`` is that of its wording.
    """

    number: int
    context: Mapping[str, Any]
    content: bytes
    sha256: str
    paragraph: Paragraph
    version: MinutesVersion
    request: CorrectionRequest  # as it is worded
    needs: Sequence[CorrectorRole] = ()


class SignedPaper(NamedTuple):
    scan: FileVersion
    signed_on: date


def load_first_page(session: Session, meeting_id: int) -> MinutesFacts:
    """Load signed minutes as their first page reads, with earlier rättelser."""
    frozen = db.require(minutes.find_current_version(session, meeting_id)).data
    as_signed = first_page.restore_signed_names(minutes.load_minutes(session, meeting_id), frozen)
    return queries.apply_first_page_corrections(session, as_signed)


def warn_of_quorum(session: Session, meeting: Meeting, request: CorrectionRequest) -> str:
    """Name the §§ that lack a quorum once a rättelse of the first page applies."""
    if request.first_page is None:
        return ""
    corrected = first_page.apply_change(load_first_page(session, meeting.id), request.first_page)
    return first_page.describe_missing_quorum(corrected)


def list_renamed(session: Session, meeting_id: int, stored: Mapping[str, Any] | None) -> list[tuple[int, str]]:
    """List the person's id and the name, for each name that a rättelse corrects and the register does not have."""
    if not stored:
        return []
    attendees = minutes.load_minutes(session, meeting_id).attendees
    changes = first_page.FirstPageChange.from_json(stored).people
    renamed = [
        (attendees[change.index], change.name) for change in changes if change.name and change.index < len(attendees)
    ]
    return [(person.person_id, name) for person, name in renamed if person.person_id and person.name != name]


def read_proposal(proposal: CorrectionProposal) -> CorrectionRequest:
    change = first_page.FirstPageChange.from_json(proposal.first_page) if proposal.first_page else None
    return CorrectionRequest(proposal.was, proposal.should_be, proposal.reason, leaves_ruling=True, first_page=change)


def find_ruling(session: Session, paragraph: Paragraph) -> tuple[RuledMatter, MatterRuling] | None:
    """Return the matter of a § and its ruling, if that ruling is in effect."""
    matter = register_hooks.find_matter(session, paragraph.case_id) if paragraph.record_id else None
    ruling = matter.find_ruling_in_effect(paragraph.record_id or 0) if matter else None
    return (matter, ruling) if matter and ruling else None


def list_correctable_verdicts(session: Session, paragraph: Paragraph, in_effect: MatterRuling) -> list[Verdict]:
    """List the verdict in effect. 0.1.0–0.3.0 let a rättelse change it, and a new one may restore the §'s."""
    signed = MatterRuling.from_json(paragraph.ruling)
    may_be_changed = signed is None or signed.verdict is not in_effect.verdict
    if may_be_changed and queries.map_corrections_by_paragraph(session, [paragraph.id]).get(paragraph.id):
        return [Verdict.ADOPT, Verdict.REJECT]
    return [in_effect.verdict]


def _validate_correction(
    session: Session, correction: CorrectionRequest, paragraph: Paragraph, row: Mapping[str, Any]
) -> tuple[CorrectionRequest, list[CorrectorRole]]:
    """Validate a correction of a text, a ruling or the first page; return it as worded, and who must sign."""
    if correction.first_page:
        was, should_be = first_page.describe_change(
            load_first_page(session, paragraph.meeting_id), correction.first_page
        )
        if not correction.reason:
            raise DomainError("correction.no_reason", field="reason")
        return replace(correction, was=was, should_be=should_be), list_missing_correctors()
    matter, in_effect = find_ruling(session, paragraph) or (None, None)
    if correction.ruling is not None:
        if matter is None or in_effect is None or not matter.accepts_ruling:
            raise DomainError("decision.no_matter")
        ruling_correction_proposed(session, paragraph.id, correction.ruling)
        worded = build_ruling_correction(correction, in_effect, correction.ruling)
        return worded, list_missing_correctors()
    validate_text_correction(correction, row)
    facts = minutes.load_minutes(session, paragraph.meeting_id)
    names = [name for attendee in facts.attendees for name in (attendee.name, attendee.organisation) if name]
    names += [*(matter.names if matter else ()), *list_quoted_votes(correction, row)]
    for part in list_changed_parts(correction, row):
        if matter and in_effect:
            as_signed = MatterRuling.from_json(paragraph.ruling) or in_effect
            require_ruling_unaffected(part, row, (as_signed, in_effect), matter)
        require_results_unaffected(part, row, names)
    is_decided = touches_decision(correction, row, facts.by_id(paragraph.id).draft.upholding)
    return correction, list_missing_correctors() if is_decided else []


def prepare_correction(
    session: Session, *, actor: Actor, meeting: Meeting, number: int, request: CorrectionRequest
) -> PreparedCorrection:
    """Validate and render a rättelse as it would be signed now; nothing is stored."""
    paragraph, version, row = get_attested_paragraph(session, meeting, number)
    if number != FIRST_PAGE and actor.person_id in list_recused_ids(session, meeting, paragraph):
        raise DomainError("correction.recused")
    request, needs = _validate_correction(session, request, paragraph, row)
    if not needs:
        signers = name_roles(version, [(actor.name, get_own_role(actor, meeting))])
        return render(session, meeting, number, request, signers)
    if not set(needs) <= set(map_correctors(session, meeting, number).values()):
        raise DomainError("correction.nobody_signs")
    context = build_unsigned_context(session, meeting, number, request)
    sha256 = hash_wording(version.sha256, row["nummer"], request)
    return PreparedCorrection(0, context, b"", sha256, paragraph, version, request, needs)


def build_unsigned_context(
    session: Session, meeting: Meeting, number: int, request: CorrectionRequest
) -> Mapping[str, Any]:
    """Build the context of a rättelse that the chair and a justerare have yet to sign."""
    _, version, row = get_attested_paragraph(session, meeting, number)
    context = build_correction_context(version, row, request, number=0, made_on=clock.today(), signers=())
    return context | {"nummer": "", "underskrift": {}, "mening": "Rättelsen gäller inte ännu."}


def render(
    session: Session,
    meeting: Meeting,
    number: int,
    request: CorrectionRequest,
    signers: Sequence[tuple[str, str]],
    paper: SignedPaper | None = None,
) -> PreparedCorrection:
    paragraph, version, row = get_attested_paragraph(session, meeting, number)
    next_number = queries.get_last_correction_number(session, meeting.id) + 1
    day, how = (paper.signed_on, ON_PAPER) if paper else (clock.today(), APPROVED)
    context = build_correction_context(version, row, request, number=next_number, made_on=day, signers=signers, how=how)
    properties = build_correction_properties(context, day)
    rendered = files.render_document(session, kinds.RATTELSE, context, properties, mark=files.mark_version(context, 1))
    return PreparedCorrection(next_number, context, rendered.content, rendered.sha256, paragraph, version, request)
