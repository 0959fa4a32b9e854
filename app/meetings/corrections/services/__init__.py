"""Correcting obvious clerical errors in attested minutes by a signed note (rule UNL, FL 36 §)."""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services.strong import confirm_strongly
from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.authority import CorrectorRole, SignedCorrection, list_missing_correctors
from app.association.register.domain.rulings import MatterRuling, RuledMatter, Verdict
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.documents import kinds
from app.documents.files import domain
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.documents.signed_papers.services import CheckedScan, store_scan
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, db
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import format_day, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import ItemKind, WaitingReason
from app.meetings.agenda.domain.items.agenda import Origin
from app.meetings.corrections import notifications, queries
from app.meetings.corrections.documents import (
    build_correction_context,
    build_correction_properties,
    correction_filename,
    format_signers,
)
from app.meetings.corrections.domain import (
    APPROVED,
    FIRST_PAGE,
    ON_PAPER,
    CorrectionRequest,
    build_ruling_correction,
    describe_awaited,
    first_page,
    format_correction_title,
    format_target,
    hash_wording,
    list_changed_parts,
    list_quoted_votes,
    require_results_unaffected,
    require_ruling_unaffected,
    touches_decision,
    validate_text_correction,
)
from app.meetings.corrections.models import Correction, CorrectionProposal, CorrectionSignature
from app.meetings.corrections.services.notes import may_quote
from app.meetings.corrections.services.signers import (
    describe_signer,
    find_awaited_role,
    get_attested_paragraph,
    get_own_role,
    list_awaited_roles,
    list_recused_ids,
    map_correctors,
    map_paper_signers,
    may_call_off,
    name_roles,
)
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.facts import MinutesFacts

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion, Paragraph

_record_audit = audit_log.Recorder("correction")
_PAPER = "paper"  # in place of how the signer authenticated
_LINE_TO_SIGN = "\u2060\n\u2060\n__________\n"  # the word joiners keep two empty lines to write in

ruling_correction_proposed: Hook[[Session, int, MatterRuling], None] = Hook()
"""Called with a § (its id) and its new ruling before anybody signs; raises if that is refused."""

ruling_corrected: Hook[[Session, Actor, int, MatterRuling, SignedCorrection, str], None] = Hook()
"""Called with a § (its id), its new ruling, who signed and the rättelse's name when that has been signed."""

text_corrected: Hook[[Session, Actor, Correction], None] = Hook()
"""Called when a rättelse of a §'s text has been signed."""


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
        return _render(session, meeting, number, request, signers)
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


def _render(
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


def _confirm(
    session: Session, actor: Actor, meeting: Meeting, number: int, sha256: str, credentials: Mapping[str, str]
) -> str:
    statement = f"Jag undertecknar rättelsen av {format_target(number)} från den {format_day(meeting.held_on)}"
    return confirm_strongly(session, actor=actor, bound_to=sha256, statement=statement, **credentials)


def sign_correction(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    number: int,
    request: CorrectionRequest,
    sha256: str,
    credentials: Mapping[str, str],
) -> Correction | CorrectionProposal:
    """Sign a rättelse, and make it unless it needs the chair and a justerare.

    The attested minutes are unchanged (rule UNL). ``number`` is the § number, and ``sha256`` the
    hash of what the signer read.
    """
    # so that two corrections cannot get the same number
    agenda_queries.lock_meeting(session, meeting.id)
    prepared = prepare_correction(session, actor=actor, meeting=meeting, number=number, request=request)
    if prepared.sha256 != sha256:
        raise DomainError("correction.changed")
    assurance = _confirm(session, actor, meeting, number, sha256, credentials)
    role = get_own_role(actor, meeting)
    if prepared.needs:
        return _propose_and_sign(session, actor, meeting, number, prepared, assurance)
    made_by = format_signers(name_roles(prepared.version, [(actor.name, role)]))
    authority = SignedCorrection([(actor.person_id, role)])
    return _make_correction(session, actor, meeting, prepared, made_by, assurance, authority)


def is_signed_on_paper(session: Session, version: MinutesVersion) -> bool:
    """Say whether a rättelse is offered on paper: somebody signed the minutes so, or the association does now."""
    has_paper = any(attestation.scan_id or attestation.evidence_id for attestation in version.attestations)
    return has_paper or settings_queries.get_charter(session).signs_on_paper


def propose_on_paper(
    session: Session, *, actor: Actor, meeting: Meeting, number: int, request: CorrectionRequest
) -> CorrectionProposal:
    """Store a rättelse to print and sign. Nobody is asked by e-mail."""
    agenda_queries.lock_meeting(session, meeting.id)
    prepared = prepare_correction(session, actor=actor, meeting=meeting, number=number, request=request)
    if not is_signed_on_paper(session, prepared.version):
        raise NotFound
    return _propose(session, actor, meeting, number, prepared)


def _propose(
    session: Session, actor: Actor, meeting: Meeting, number: int, prepared: PreparedCorrection
) -> CorrectionProposal:
    """Store a rättelse that waits for signatures. It replaces another that waits."""
    request = prepared.request
    sha256 = hash_wording(prepared.version.sha256, prepared.context["paragraf"], request)
    if earlier := queries.find_open_proposal(session, prepared.paragraph.id, number):
        if earlier.sha256 == sha256:
            return earlier
        _close_unmade(session, actor, meeting, earlier, is_replaced=True)
    is_on_paper = is_signed_on_paper(session, prepared.version)
    proposal = CorrectionProposal(
        paragraph_id=prepared.paragraph.id,
        ruling=request.ruling.to_json() if request.ruling else {},
        was=request.was,
        should_be=request.should_be,
        reason=request.reason,
        sha256=sha256,
        first_page=request.first_page.to_json() if request.first_page else None,
        printout=_store_printout(session, actor, meeting, number, prepared) if is_on_paper else None,
        is_minor=not prepared.needs,
    )
    session.add(proposal)
    session.flush()
    if proposal.printout:
        sealing.request_pdf(session, source=proposal.printout, sealed=False, is_awaited=True)
    _record_audit(session, actor, meeting, "proposed", f"skrev en rättelse av {format_target(number)}", sha256=sha256)
    return proposal


def _store_printout(
    session: Session, actor: Actor, meeting: Meeting, number: int, prepared: PreparedCorrection
) -> FileVersion:
    """Store the document to sign by hand. It has no number, since another rättelse may be registered before it."""
    context = dict(build_unsigned_context(session, meeting, number, prepared.request))
    awaited = describe_awaited(prepared.needs or [CorrectorRole.DIRECTOR])
    context["nummer"] = "Anges när rättelsen registreras"
    context["mening"] = f"Rättelsen undertecknas av {awaited}."
    context["underskrift"] = dict.fromkeys(("dag", "hur", "namn", "roll"), _LINE_TO_SIGN * max(len(prepared.needs), 1))
    filename = f"rattelse-{meeting.day.slug}-att-underteckna.docx"
    return files.render_and_store(session, kinds.RATTELSE, context, actor=actor, filename=filename)


def _propose_and_sign(
    session: Session, actor: Actor, meeting: Meeting, number: int, prepared: PreparedCorrection, assurance: str
) -> CorrectionProposal:
    """Store a rättelse with its first signature, and ask for the others unless the association signs on paper."""
    proposal = _propose(session, actor, meeting, number, prepared)
    if proposal.signatures:
        return proposal
    correctors = map_correctors(session, meeting, number)
    role = next((role for seat, role in correctors.items() if seat.person_id == actor.person_id), None)
    _add_signature(session, actor, meeting, proposal, role or CorrectorRole.DIRECTOR, assurance)
    if not _are_signers_asked(session, proposal):
        return proposal
    awaited = [seat for seat, role in correctors.items() if role in list_awaited_roles(proposal)]
    path = f"/sammantraden/{meeting.day.slug}/paragraf/{number}/ratta/vantar"
    notifications.queue_signature_requests(
        session, actor, proposal, awaited, heading=prepared.context["rubrik"], path=path
    )
    return proposal


def _are_signers_asked(session: Session, proposal: CorrectionProposal) -> bool:
    return bool(proposal.signatures) and not settings_queries.get_charter(session).signs_on_paper


def _add_signature(
    session: Session, actor: Actor, meeting: Meeting, proposal: CorrectionProposal, role: CorrectorRole, assurance: str
) -> None:
    proposal.signatures.append(
        CorrectionSignature(
            person_id=actor.person_id, name=actor.name, role=role, signed_at=clock.now(), assurance=assurance
        )
    )
    session.flush()
    version = get_attested_paragraph(session, meeting, proposal.target)[1]
    title = describe_signer(session, version, proposal.signatures[-1])
    sentence = f"undertecknade en rättelse av {format_target(proposal.target)} som {title}"
    _record_audit(session, actor, meeting, "signed", sentence, sha256=proposal.sha256, assurance=assurance)


def _lock_proposal(session: Session, meeting: Meeting, number: int, sha256: str) -> CorrectionProposal:
    """Return the rättelse that waits at a §, if it is the one that was read."""
    agenda_queries.lock_meeting(session, meeting.id)
    proposal = queries.find_open_proposal(session, get_attested_paragraph(session, meeting, number)[0].id, number)
    if proposal is None:
        raise DomainError("correction.not_waiting")
    if proposal.sha256 != sha256:
        raise DomainError("correction.changed")
    session.refresh(proposal, ["signatures"])
    return proposal


def countersign_correction(
    session: Session, *, actor: Actor, meeting: Meeting, number: int, sha256: str, credentials: Mapping[str, str]
) -> Correction | CorrectionProposal:
    """Sign a proposed rättelse. The last signature makes it, and has it reported to the board."""
    proposal = _lock_proposal(session, meeting, number, sha256)
    role = find_awaited_role(session, actor, meeting, proposal)
    if role is None:
        raise DomainError("correction.not_yours")
    prepared = _prepare_again(session, actor, meeting, proposal)
    assurance = _confirm(session, actor, meeting, number, sha256, credentials)
    _add_signature(session, actor, meeting, proposal, role, assurance)
    if list_awaited_roles(proposal):
        return proposal
    return _make_proposed(session, actor, meeting, proposal, prepared)


def _prepare_again(
    session: Session, actor: Actor, meeting: Meeting, proposal: CorrectionProposal
) -> PreparedCorrection:
    """Validate a proposed rättelse as things stand now, and refuse it if its wording would be another."""
    if proposal.ruling:
        request = CorrectionRequest("", "", proposal.reason, MatterRuling.from_json(proposal.ruling))
    else:
        request = read_proposal(proposal)
    prepared = prepare_correction(session, actor=actor, meeting=meeting, number=proposal.target, request=request)
    if hash_wording(prepared.version.sha256, prepared.context["paragraf"], prepared.request) != proposal.sha256:
        raise DomainError("correction.overtaken")
    return prepared


def register_paper(
    session: Session,
    *,
    actor: Actor,
    meeting: Meeting,
    number: int,
    sha256: str,
    person_ids: Sequence[int],
    signed_on: date,
    filename: str,
    content: bytes,
    check: CheckedScan | None,
) -> Correction:
    """Make a rättelse from a scan with all its missing signatures, and notify those who are said to have signed."""
    proposal = _lock_proposal(session, meeting, number, sha256)
    printout = db.require(proposal.printout)
    prepared = _prepare_again(session, actor, meeting, proposal)
    allowed = map_paper_signers(session, meeting, proposal)
    signers = {seat: role for seat, role in allowed.items() if seat.person_id in person_ids}
    awaited = list_awaited_roles(proposal)
    if not len(signers) == len(set(signers.values())) == len(awaited):  # one in each role
        raise DomainError("correction.wrong_signers", field="person_ids", awaited=describe_awaited(awaited))
    written_on = clock.local_date(printout.created_at)
    if not written_on <= signed_on <= clock.today():
        raise DomainError("correction.wrong_day", field="signed_on", day=format_day(written_on))
    scan = store_scan(session, actor=actor, filename=filename, content=content, locked=printout, check=check)
    proposal.signatures += [
        CorrectionSignature(
            person_id=seat.person_id, name=seat.name, role=role, signed_at=clock.now(), assurance=_PAPER
        )
        for seat, role in signers.items()
    ]
    correction = _make_proposed(session, actor, meeting, proposal, prepared, SignedPaper(scan, signed_on))
    others = [seat for seat in signers if seat.person_id != actor.person_id]
    notifications.queue_registered(
        session, proposal, others, heading=prepared.context["rubrik"], by=actor.name, signed_on=signed_on
    )
    return correction


def _make_proposed(
    session: Session,
    actor: Actor,
    meeting: Meeting,
    proposal: CorrectionProposal,
    prepared: PreparedCorrection,
    paper: SignedPaper | None = None,
) -> Correction:
    """Make a proposed rättelse that has all its signatures, and have it reported to the board."""
    by_role = {signature.role: signature for signature in proposal.signatures}
    printed = [by_role[needed] for needed in prepared.needs] or proposal.signatures
    signers = [(signature.name, describe_signer(session, prepared.version, signature)) for signature in printed]
    rendered = _render(session, meeting, proposal.target, prepared.request, signers, paper)
    authority = SignedCorrection([(signature.person_id, signature.role) for signature in proposal.signatures])
    made_by, assurance = format_signers(signers), proposal.signatures[-1].assurance
    correction = _make_correction(session, actor, meeting, rendered, made_by, assurance, authority, paper)
    proposal.closed_at, proposal.correction_id = clock.now(), correction.id
    agenda_services.enqueue_matter(
        session,
        actor=actor,
        body_id=organisation.get_board(session).id,
        reason=WaitingReason.NOTIFICATION,
        kind=ItemKind.NOTIFICATION,
        heading=f"{rendered.context['rubrik']}, {rendered.context['paragraf_rubrik']}",
        case_id=prepared.paragraph.case_id,
        source_label=_describe_for_board(session, correction),
        origin=Origin(correction_id=correction.id),
    )
    return correction


def _describe_for_board(session: Session, correction: Correction) -> str:
    """Say who made a rättelse and, unless its § is secret, what it changed."""
    byline = f"gjord den {correction.signed_on or clock.today()} av {correction.made_by}"
    if not may_quote(session, correction):
        return byline
    return f"{byline}: ”{correction.was}” ska rätteligen vara ”{correction.should_be}”"


def call_off_correction(session: Session, *, actor: Actor, meeting: Meeting, number: int, sha256: str) -> None:
    """Close a proposed rättelse without making it."""
    proposal = _lock_proposal(session, meeting, number, sha256)
    if not may_call_off(session, actor, meeting, proposal):
        raise DomainError("correction.not_yours")
    _close_unmade(session, actor, meeting, proposal, is_replaced=False)
    _record_audit(
        session, actor, meeting, "called_off", f"avbröt en rättelse av {format_target(number)}", sha256=sha256
    )


def _close_unmade(
    session: Session, actor: Actor, meeting: Meeting, proposal: CorrectionProposal, *, is_replaced: bool
) -> None:
    """Close a proposed rättelse, and tell the others who have signed it or been asked to.

    Those who were only asked hear of a replacement by being asked again.
    """
    proposal.closed_at = clock.now()
    number = proposal.target
    awaited = list_awaited_roles(proposal) if _are_signers_asked(session, proposal) and not is_replaced else []
    person_ids = {signature.person_id for signature in proposal.signatures}
    person_ids |= {seat.person_id for seat, role in map_correctors(session, meeting, number).items() if role in awaited}
    notifications.queue_called_off(
        session,
        proposal,
        [accounts.get_person(session, person_id) for person_id in sorted(person_ids - {actor.person_id})],
        paragraph=f"{get_attested_paragraph(session, meeting, number)[2]['nummer']} den {meeting.held_on.isoformat()}",
        by=actor.name,
        is_replaced=is_replaced,
        link=f"{settings().base_url}/sammantraden/{meeting.day.slug}/rattelser",
    )


def _make_correction(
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
    _record_audit(session, actor, meeting, "made", log_sentence, **details)


def verify_corrections(session: Session) -> list[Verification]:
    """Verify that every rättelse's file still has the bytes that were signed (rules UNL, O4)."""
    rows = queries.list_all_corrections(session)
    findings = tuple(
        Finding(f"correction {row.id}", f"{format_correction_title(row.number)} har inte den fil som undertecknades.")
        for row in rows
        if row.file_version.sha256 != row.sha256 or files.describe_file_damage(row.sha256)
    )
    return [Verification(pluralize(len(rows), "1 rättelse", "rättelser"), findings)]
