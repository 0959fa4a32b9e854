"""Propose a rättelse, sign it in Klubba or on paper, or call it off."""

from collections.abc import Mapping, Sequence
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services.authentication import confirm_strongly
from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.authority import CorrectorRole, SignedCorrection
from app.association.register.domain.rulings import MatterRuling
from app.documents import kinds
from app.documents.files import services as files
from app.documents.sealing import services as sealing
from app.documents.signed_papers.services import CheckedScan, store_scan
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.corrections import notifications, queries
from app.meetings.corrections.documents import format_signers
from app.meetings.corrections.domain.correction import CorrectionRequest, describe_awaited, format_target, hash_wording
from app.meetings.corrections.models import Correction, CorrectionProposal, CorrectionSignature
from app.meetings.corrections.services import drafts
from app.meetings.corrections.services.drafts import PreparedCorrection, SignedPaper
from app.meetings.corrections.services.notes import may_quote
from app.meetings.corrections.services.registration import make_correction, record_audit
from app.meetings.corrections.services.signers import (
    describe_signer,
    find_awaited_role,
    get_attested_paragraph,
    get_own_role,
    list_awaited_roles,
    map_correctors,
    map_paper_signers,
    may_call_off,
    name_roles,
)

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

_PAPER = "paper"  # in place of how the signer authenticated
_LINE_TO_SIGN = "\u2060\n\u2060\n__________\n"  # the word joiners keep two empty lines to write in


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
    prepared = drafts.prepare_correction(session, actor=actor, meeting=meeting, number=number, request=request)
    if prepared.sha256 != sha256:
        raise DomainError("correction.changed")
    assurance = _confirm(session, actor, meeting, number, sha256, credentials)
    role = get_own_role(actor, meeting)
    if prepared.needs:
        return _propose_and_sign(session, actor, meeting, number, prepared, assurance)
    made_by = format_signers(name_roles(prepared.version, [(actor.name, role)]))
    authority = SignedCorrection([(actor.person_id, role)])
    return make_correction(session, actor, meeting, prepared, made_by, assurance, authority)


def is_signed_on_paper(session: Session, version: MinutesVersion) -> bool:
    """Say whether a rättelse is offered on paper: somebody signed the minutes so, or the association does now."""
    has_paper = any(attestation.scan_id or attestation.evidence_id for attestation in version.attestations)
    return has_paper or settings_queries.get_charter(session).signs_on_paper


def propose_on_paper(
    session: Session, *, actor: Actor, meeting: Meeting, number: int, request: CorrectionRequest
) -> CorrectionProposal:
    """Store a rättelse to print and sign. Nobody is asked by e-mail."""
    agenda_queries.lock_meeting(session, meeting.id)
    prepared = drafts.prepare_correction(session, actor=actor, meeting=meeting, number=number, request=request)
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
    record_audit(session, actor, meeting, "proposed", f"skrev en rättelse av {format_target(number)}", sha256=sha256)
    return proposal


def _store_printout(
    session: Session, actor: Actor, meeting: Meeting, number: int, prepared: PreparedCorrection
) -> FileVersion:
    """Store the document to sign by hand. It has no number, since another rättelse may be registered before it."""
    context = dict(drafts.build_unsigned_context(session, meeting, number, prepared.request))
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
    record_audit(session, actor, meeting, "signed", sentence, sha256=proposal.sha256, assurance=assurance)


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
        request = drafts.read_proposal(proposal)
    prepared = drafts.prepare_correction(session, actor=actor, meeting=meeting, number=proposal.target, request=request)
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
    rendered = drafts.render(session, meeting, proposal.target, prepared.request, signers, paper)
    authority = SignedCorrection([(signature.person_id, signature.role) for signature in proposal.signatures])
    made_by, assurance = format_signers(signers), proposal.signatures[-1].assurance
    correction = make_correction(session, actor, meeting, rendered, made_by, assurance, authority, paper)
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
    record_audit(session, actor, meeting, "called_off", f"avbröt en rättelse av {format_target(number)}", sha256=sha256)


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
