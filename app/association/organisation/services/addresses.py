"""Saves the e-mail addresses of all member organisations at once, from the one form in which the office enters them."""

from collections.abc import Mapping
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.services import members, notice_boards
from app.kernel.core import clock
from app.kernel.core.actor import Actor


class Addresses(NamedTuple):
    """Where a member gets minutes and notices. ``registrar_email`` is None if it was not asked for."""

    email: str
    registrar_email: str | None


def save_addresses(session: Session, *, actor: Actor, addresses: Mapping[int, Addresses]) -> None:
    """Store the addresses that differ, by member id. Each is logged as a change of its member or notice board."""
    for row in queries.list_member_boards(session, clock.today()):
        if row.member_id not in addresses:
            continue
        email, registrar_email = addresses[row.member_id]
        if email != row.email:
            _change_email(session, actor, row.member_id, email)
        if registrar_email is not None and registrar_email != (row.registrar_email or ""):
            notice_boards.set_member_board(
                session, actor=actor, member_id=row.member_id, board_id=row.board_id, registrar_email=registrar_email
            )


def _change_email(session: Session, actor: Actor, member_id: int, email: str) -> None:
    member = queries.get_row(session, models.MemberOrganisation, member_id)
    members.edit_member(
        session,
        actor=actor,
        member_id=member_id,
        name=member.name,
        party_type=member.party_type,
        joined_on=member.joined_on,
        left_on=member.left_on,
        outside_region=member.outside_region,
        organisation_number=member.organisation_number,
        email=email,
    )
