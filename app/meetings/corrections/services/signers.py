"""Who may sign a rättelse of a signed §, and in what role."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.register.domain.authority import CorrectorRole, list_missing_correctors
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.meetings.corrections.domain.correction import CORRECTOR_WORDS, FIRST_PAGE, FIRST_PAGE_LABEL, STAND_IN_WORDS
from app.meetings.corrections.models import CorrectionProposal, CorrectionSignature
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.attendance.presence import is_recused_in_any_part
from app.meetings.minutes.domain.signatures.signers import list_appointed_signers
from app.meetings.minutes.domain.terms import ATTESTED, SignerRole, format_signer_title

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion, Paragraph


def get_attested_paragraph(
    session: Session, meeting: Meeting, number: int
) -> tuple[Paragraph, MinutesVersion, Mapping[str, Any]]:
    """Return a fully signed §, the minutes version that contains it, and its frozen data.

    ``FIRST_PAGE`` gives the first §, which such a rättelse is filed under, with the page's own label.

    Raises:
        DomainError: ``correction.not_attested``. NotFound: when there is no such §.
    """
    rows = minutes.list_paragraphs(session, meeting.id)
    if number == FIRST_PAGE and meeting.state in ATTESTED:
        page = {"nummer": FIRST_PAGE_LABEL, "rubrik": "Närvaro, plats och tid", "dnr": ""}
        return rows[0], db.require(minutes.find_current_version(session, meeting.id)), page
    paragraph = db.or_404(next((row for row in rows if row.number == number), None))
    version = minutes.find_current_version(session, meeting.id)
    if version is None or meeting.state not in ATTESTED:
        version = minutes.find_current_version(session, meeting.id, paragraph.id)
    if version is None or version.waiting:
        raise DomainError("correction.not_attested")
    frozen_paragraphs = version.data["paragrafer"]
    return paragraph, version, next(row for row in frozen_paragraphs if row["tal"] == number)


def list_recused_ids(session: Session, meeting: Meeting, paragraph: Paragraph) -> set[int | None]:
    facts = minutes.load_minutes(session, meeting.id)
    place = facts.by_id(paragraph.id).place
    return {attendee.person_id for attendee in facts.attendees if is_recused_in_any_part(attendee, place)}


def map_correctors(session: Session, meeting: Meeting, number: int) -> dict[seat_queries.SeatRow, CorrectorRole]:
    """Map those who may sign a rättelse of a §'s decision to their roles.

    They are the body's chair and the chairs and justerare of the minutes, if they still have a seat in the body and
    were not recused. If that leaves no chair, the highest-ranking other ledamot stands in. If it leaves no justerare,
    any other ledamot may.
    """
    paragraph, version, _ = get_attested_paragraph(session, meeting, number)
    signer_roles = _map_signer_roles(session, version)
    recused_ids = set() if number == FIRST_PAGE else list_recused_ids(session, meeting, paragraph)
    correctors, others = {}, []
    for seat in seat_queries.list_seats_on(session, body_id=meeting.body_id, day=clock.today()):
        signed_as = signer_roles.get(seat.person_id)
        if seat.person_id in recused_ids:
            continue
        if signed_as is SignerRole.ATTESTER:
            correctors[seat] = CorrectorRole.ATTESTER
        elif signed_as is SignerRole.CHAIR or seat.role is Role.CHAIR:
            correctors[seat] = CorrectorRole.CHAIR
        elif seat.role is not Role.SUBSTITUTE:
            others.append(seat)
    if others and CorrectorRole.CHAIR not in correctors.values():
        correctors[others.pop(0)] = CorrectorRole.CHAIR
    if CorrectorRole.ATTESTER not in correctors.values():
        correctors |= dict.fromkeys(others, CorrectorRole.ATTESTER)
    return correctors


def _map_signer_roles(session: Session, version: MinutesVersion) -> dict[int, SignerRole]:
    roles = {signer.person_id: signer.role for signer in version.signers}
    if any(signer.replaced_name for signer in version.signers):  # one who could not sign then may be back
        appointed = list_appointed_signers(minutes.load_minutes(session, version.meeting_id))
        return {signer.person_id: signer.role for signer in appointed} | roles
    return roles


def describe_signer(session: Session, version: MinutesVersion, signature: CorrectionSignature) -> str:
    """Return the role that a signature is printed with. A ledamot who stands in is not given the other's title."""
    role, day = signature.role, clock.local_date(signature.signed_at)
    seats = seat_queries.list_seats_on(session, body_id=version.meeting.body_id, day=day)
    is_chair = any(seat.person_id == signature.person_id and seat.role is Role.CHAIR for seat in seats)
    signed_as = _map_signer_roles(session, version).get(signature.person_id)
    if role in STAND_IN_WORDS and not is_chair and signed_as not in {SignerRole.CHAIR, SignerRole.ATTESTER}:
        return STAND_IN_WORDS[role]
    return name_roles(version, [(signature.name, role)])[0][1]


def get_own_role(actor: Actor, meeting: Meeting) -> CorrectorRole:
    """Return the role of the one who writes a rättelse."""
    return CorrectorRole.CHAIR if (Role.CHAIR, meeting.body_id) in actor.seats else CorrectorRole.DIRECTOR


def name_roles(version: MinutesVersion, signers: Sequence[tuple[str, CorrectorRole]]) -> list[tuple[str, str]]:
    """Pair each name with its role. Somebody who signed the minutes for another is not given that person's title."""
    stand_in_titles = {
        (signer.name, signer.role.value): f"justerade {format_signer_title(signer.role, signer.replaced_name)}"
        for signer in version.signers
        if signer.replaced_name
    }
    return [(name, stand_in_titles.get((name, role.value), CORRECTOR_WORDS[role])) for name, role in signers]


def list_awaited_roles(proposal: CorrectionProposal) -> list[CorrectorRole]:
    if proposal.is_minor:
        return [CorrectorRole.DIRECTOR]
    return list_missing_correctors({signature.role for signature in proposal.signatures})


def find_awaited_role(
    session: Session, actor: Actor, meeting: Meeting, proposal: CorrectionProposal
) -> CorrectorRole | None:
    """Return the role in which a proposed rättelse waits for this person."""
    if any(signature.person_id == actor.person_id for signature in proposal.signatures):
        return None
    correctors = map_correctors(session, meeting, proposal.target)
    own_roles = (role for seat, role in correctors.items() if seat.person_id == actor.person_id)
    return next((role for role in own_roles if role in list_awaited_roles(proposal)), None)


def map_paper_signers(
    session: Session, meeting: Meeting, proposal: CorrectionProposal
) -> dict[seat_queries.SeatRow, CorrectorRole]:
    """Map those who may give the missing signatures of a rättelse to their roles."""
    if not proposal.is_minor:
        signed_ids = {signature.person_id for signature in proposal.signatures}
        correctors = map_correctors(session, meeting, proposal.target).items()
        awaited = list_awaited_roles(proposal)
        return {seat: role for seat, role in correctors if role in awaited and seat.person_id not in signed_ids}
    seats = [
        *seat_queries.list_office_seats(session, clock.today()),
        *seat_queries.list_seats_on(session, body_id=meeting.body_id, day=clock.today()),
    ]
    roles = {Role.DIRECTOR: CorrectorRole.DIRECTOR, Role.CHAIR: CorrectorRole.CHAIR}
    recused_ids = list_recused_ids(session, meeting, proposal.paragraph)
    return {seat: roles[seat.role] for seat in seats if seat.role in roles and seat.person_id not in recused_ids}


def may_call_off(session: Session, actor: Actor, meeting: Meeting, proposal: CorrectionProposal) -> bool:
    """Return whether this person has signed a proposed rättelse, is asked to, or may write one on paper."""
    if proposal.printout_id and (Role.DIRECTOR in actor.roles or (Role.CHAIR, meeting.body_id) in actor.seats):
        return True
    has_signed = any(signature.person_id == actor.person_id for signature in proposal.signatures)
    return has_signed or find_awaited_role(session, actor, meeting, proposal) is not None
