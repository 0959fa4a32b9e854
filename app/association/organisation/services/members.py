"""Adds and edits the association's member organisations (förbundsmedlemmar) and its bodies, such as the board."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain.bodies import PARTIES_WITH_BOARD, BodyKind, PartyType
from app.association.organisation.domain.seats import normalize_organisation_number
from app.association.organisation.services.changes import apply_changes, require_unique_name
from app.association.organisation.services.notice_boards import build_board_name, set_member_board
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("association")


def add_member(
    session: Session,
    *,
    actor: Actor | None,
    name: str,
    party_type: PartyType,
    outside_region: bool = False,
    joined_on: date | None = None,
) -> models.MemberOrganisation:
    """Add a member organisation, last in lists; a kommun or region gets its notice board (rule F7).

    Raises:
        DomainError: when the name is taken, or ``outside_region`` is set for anything but a kommun.
    """
    require_unique_name(session, models.MemberOrganisation, name, "association.member_exists")
    _check_outside_region(party_type, outside_region=outside_region)
    position = queries.get_last_member_position(session) + 1
    member = models.MemberOrganisation(
        name=name, party_type=party_type, position=position, outside_region=outside_region, joined_on=joined_on
    )
    session.add(member)
    _record_audit(session, actor, member, "add_member", f"lade till medlemmen {name}")
    # If a notice board already has the name, it may or may not be this member's, so the office is asked instead.
    board_names = {board.name.casefold() for board in queries.list_notice_boards(session)}
    if party_type in PARTIES_WITH_BOARD and build_board_name(member).casefold() not in board_names:
        set_member_board(session, actor=actor, member_id=member.id)
    return member


def _check_outside_region(party_type: PartyType, *, outside_region: bool) -> None:
    """Only a kommun can be outside every region, as Gotland is."""
    if outside_region and party_type is not PartyType.MUNICIPALITY:
        raise DomainError("association.outside_region_kind", field="outside_region")


def edit_member(
    session: Session,
    *,
    actor: Actor,
    member_id: int,
    name: str,
    party_type: PartyType,
    joined_on: date | None,
    left_on: date | None,
    outside_region: bool = False,
    email: str = "",
    organisation_number: str = "",
) -> None:
    """Update a member organisation; one that has left gets ``left_on`` and is kept."""
    member = queries.get_row(session, models.MemberOrganisation, member_id)
    require_unique_name(session, models.MemberOrganisation, name, "association.member_exists", member_id)
    if joined_on and left_on and left_on < joined_on:
        raise DomainError("association.left_before_joining", field="left_on")
    _check_outside_region(party_type, outside_region=outside_region)
    kind = {"party_type": party_type, "outside_region": outside_region}
    details = {
        "email": email,
        "organisation_number": organisation_number and normalize_organisation_number(organisation_number),
    }
    before = apply_changes(member, {"name": name, **kind, **details, "joined_on": joined_on, "left_on": left_on})
    _record_audit(session, actor, member, "edit_member", f"ändrade medlemmen {name}", before=before)


def order_members(session: Session, *, actor: Actor, order: Sequence[int]) -> None:
    """Put the member organisations in this order of ids; those left out come after."""
    rank = {member_id: place for place, member_id in enumerate(order)}
    rows = sorted(queries.list_members(session), key=lambda member: (rank.get(member.id, len(rank)), member.position))
    for position, row in enumerate(rows, start=1):
        row.position = position
    association = queries.get_association(session)
    _record_audit(session, actor, association, "order_members", "ändrade medlemmarnas ordning")


def add_body(session: Session, *, actor: Actor | None, name: str, kind: BodyKind) -> models.Body:
    """Add a body; raises DomainError for a name that is taken or a second board."""
    require_unique_name(session, models.Body, name, "association.body_exists")
    if kind is BodyKind.BOARD and any(other.kind is kind for other in queries.list_bodies(session)):
        raise DomainError("association.one_board", field="kind")
    body = models.Body(name=name, kind=kind)
    session.add(body)
    _record_audit(session, actor, body, "add_body", f"lade till {name}")
    return body


def edit_body(
    session: Session, *, actor: Actor, body_id: int, name: str, kind: BodyKind, ended_on: date | None
) -> None:
    """Change a body. There is always exactly one board.

    Raises:
        DomainError: when the name is taken, the board would end or change kind, or another body would become a board.
    """
    body = queries.get_body(session, body_id)
    require_unique_name(session, models.Body, name, "association.body_exists", body_id)
    if body.kind is BodyKind.BOARD and (kind is not body.kind or ended_on is not None):
        raise DomainError("association.board_kept")
    if body.kind is not BodyKind.BOARD and kind is BodyKind.BOARD:
        raise DomainError("association.one_board", field="kind")
    before = apply_changes(body, {"name": name, "kind": kind, "ended_on": ended_on})
    _record_audit(session, actor, body, "edit_body", f"ändrade {name}", before=before)
