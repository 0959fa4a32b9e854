"""Adds and edits notice boards: the association's own, and one for each member that announces its minutes.

A ``digital`` board is one that Klubba itself shows on the web, so it cannot be a member's.
"""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain import bodies
from app.association.organisation.services.changes import apply_changes, require_unique_name
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("association")


def add_notice_board(
    session: Session,
    *,
    actor: Actor | None,
    name: str,
    place: str,
    digital: bool,
    member_organisation_id: int | None = None,
    registrar_email: str = "",
) -> None:
    """Add a board on which the association announces: a member's, or its own (rule F7)."""
    require_unique_name(session, models.NoticeBoard, name, "association.notice_board_exists")
    if member_organisation_id is not None:
        _check_board_member(session, member_organisation_id, digital=digital)
    board = models.NoticeBoard(
        name=name,
        place=place,
        digital=digital,
        member_organisation_id=member_organisation_id,
        registrar_email=registrar_email,
    )
    session.add(board)
    _record_audit(session, actor, board, "add_notice_board", f"lade till anslagstavlan {name}")


board_used: QuestionHook[[Session, int], bool] = QuestionHook()
"""Answers whether anything has been posted on a notice board."""


def edit_notice_board(
    session: Session,
    *,
    actor: Actor | None,
    board_id: int,
    name: str,
    place: str,
    digital: bool,
    ended_on: date | None,
    member_organisation_id: int | None,
    registrar_email: str,
) -> None:
    """Change a notice board; with a last day nothing more is posted on it (rule F7)."""
    board = queries.get_row(session, models.NoticeBoard, board_id)
    require_unique_name(session, models.NoticeBoard, name, "association.notice_board_exists", board_id)
    if digital != board.digital and board_used(session, board_id):  # past notices would appear on or leave the web
        raise DomainError("association.notice_board_used", field="digital")
    had_other_member = board.member_organisation_id not in {None, member_organisation_id}
    if had_other_member and board_used(session, board_id):
        raise DomainError("association.board_member_fixed", field="member_organisation_id")
    if member_organisation_id is not None:
        _check_board_member(session, member_organisation_id, digital=digital, board_id=board_id, ended_on=ended_on)
    values = {"name": name, "place": place, "digital": digital, "ended_on": ended_on}
    owner = {"member_organisation_id": member_organisation_id, "registrar_email": registrar_email}
    before = apply_changes(board, values | owner)
    _record_audit(session, actor, board, "edit_notice_board", f"ändrade anslagstavlan {name}", before=before)


def _check_board_member(
    session: Session, member_id: int, *, digital: bool, board_id: int | None = None, ended_on: date | None = None
) -> None:
    """Reject a board that cannot be this member's. A board with no last day must be a kommun's or region's only one."""
    member = queries.get_row(session, models.MemberOrganisation, member_id)
    field = "member_organisation_id"
    if digital:
        raise DomainError("association.board_member_digital", field=field)
    if ended_on is not None:
        return
    if member.party_type not in bodies.PARTIES_WITH_BOARD:
        raise DomainError("association.board_member_kind", field=field)
    for other in queries.list_notice_boards(session, date.max):  # the boards with no last day
        if other.member_organisation_id == member_id and other.id != board_id:
            raise DomainError("association.board_member_taken", field=field, member=member.name, board=other.name)


def build_board_name(member: models.MemberOrganisation) -> str:
    return f"{bodies.format_genitive(member.name)} anslagstavla"


def set_member_board(
    session: Session, *, actor: Actor | None, member_id: int, board_id: int | None = None, registrar_email: str = ""
) -> None:
    """Give a kommun or region its notice board: one that exists already, or else a new one."""
    member = queries.get_row(session, models.MemberOrganisation, member_id)
    if board_id is None:
        add_notice_board(
            session,
            actor=actor,
            name=build_board_name(member),
            place=f"{bodies.format_genitive(member.name)} webbplats",
            digital=False,
            member_organisation_id=member_id,
            registrar_email=registrar_email,
        )
        return
    board = queries.get_row(session, models.NoticeBoard, board_id)
    edit_notice_board(
        session,
        actor=actor,
        board_id=board_id,
        name=board.name,
        place=board.place,
        digital=board.digital,
        ended_on=board.ended_on,
        member_organisation_id=member_id,
        registrar_email=registrar_email,
    )
