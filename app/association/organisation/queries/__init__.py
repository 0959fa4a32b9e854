"""Queries about the association, its members, bodies and notice boards, in a deterministic order.

"Board" has two meanings here. ``get_board`` returns the governing body (styrelsen). Elsewhere it is a notice board
(anslagstavla), and a member with "board duty" is one on whose notice board the association must post its notices.
"""

from collections.abc import Sequence
from datetime import date
from functools import cache
from typing import NamedTuple

import sqlalchemy as sa
from sqlalchemy import ColumnElement, Select, SQLColumnExpression, and_, case, func, or_, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.accounts.models import User
from app.association.organisation.domain.bodies import PARTIES_WITH_BOARD, BodyKind, PartyType
from app.association.organisation.models import Association, Body, MemberOrganisation, NoticeBoard
from app.kernel.core import clock
from app.kernel.core.features import Feature
from app.kernel.database import db, memo
from app.kernel.database.db import Base
from app.kernel.database.prepared_statements import Statement, prepared


class PageHead(NamedTuple):
    """The association's facts that every page needs."""

    name: str
    organisation_number: str
    email: str
    telephone: str
    postal_address: str
    hidden_features: list[str]
    shows_first_steps: bool
    disposal_review_year: int | None
    is_demonstration: bool

    @property
    def hidden(self) -> frozenset[Feature]:
        stored = frozenset(map(Feature, self.hidden_features))
        # Hiding YEAR also hides the surveys, since settings saved by release 1.0.0 have only that switch for both.
        return stored | {Feature.SURVEYS} if Feature.YEAR in stored else stored

    def uses(self, feature: str) -> bool:
        """Return whether a feature is turned on."""
        return Feature(feature) not in self.hidden


class MemberBoard(NamedTuple):
    """A member and its notice board; the board's values are None when it has none."""

    member_id: int
    member_name: str
    party_type: PartyType
    outside_region: bool
    needs_board: bool
    board_id: int | None
    registrar_email: str | None
    email: str

    @property
    def lacks_board(self) -> bool:
        return self.needs_board and self.board_id is None


def find_association(session: Session) -> Association | None:
    """Return the association, or None before the set-up."""
    return session.get(Association, 1)


def find_page_head(session: Session) -> PageHead | None:
    """Return the name and addresses that pages show of the association, or None before set-up."""
    return memo.memoize_in_batch(session, "page_head", lambda: db.fetch_first(session, PageHead, _select_page_head()))


def get_hidden_features(session: Session) -> frozenset[Feature]:
    """Return the features that are turned off. A page has read them already, for its header."""
    head = find_page_head(session)
    return head.hidden if head else frozenset()


@prepared
def _select_page_head() -> Statement:
    return select(
        Association.name,
        Association.organisation_number,
        Association.email,
        Association.telephone,
        Association.postal_address,
        Association.hidden_features,
        Association.shows_first_steps,
        Association.disposal_review_year,
        User.is_first_from_demonstration().label("is_demonstration"),
    )


def get_row[R: Base](session: Session, model: type[R], row_id: int) -> R:
    """Return a row of a model by its id; raises NotFound."""
    return db.or_404(session.get(model, row_id))


def get_association(session: Session) -> Association:
    """Return the association; raises NotFound before the set-up."""
    return memo.memoize_in_batch(session, "association", lambda: get_row(session, Association, 1))


def not_ended_before(last_day: SQLColumnExpression[date | None], day: date | None) -> ColumnElement[bool]:
    """Build the SQL condition "has not ended before the day"; always true without a day."""
    return sa.true() if day is None else or_(last_day.is_(None), last_day >= day)


def list_members(session: Session, day: date | None = None) -> Sequence[MemberOrganisation]:
    """Return the members in list order; with a day, those that had not left before it."""
    statement = select(MemberOrganisation).where(not_ended_before(MemberOrganisation.left_on, day))
    return session.scalars(statement.order_by(MemberOrganisation.position, MemberOrganisation.id)).all()


def get_member_number(session: Session, name: str) -> str:
    """Return the organisationsnummer of the member that has exactly this name, or "" if none is known."""
    return session.scalar(select(MemberOrganisation.organisation_number).filter_by(name=name)) or ""


def list_bodies(session: Session, day: date | None = None) -> Sequence[Body]:
    """Return the bodies, the board first; with a day, those that exist on it."""
    rank = case({BodyKind.BOARD: 0, BodyKind.PREPARATORY: 2}, value=Body.kind, else_=1)
    statement = select(Body).where(not_ended_before(Body.ended_on, day))
    return session.scalars(statement.order_by(rank, Body.name, Body.id)).all()


def find_preparatory_group(session: Session, day: date) -> Body | None:
    return next((body for body in list_bodies(session, day) if body.kind is BodyKind.PREPARATORY), None)


def get_body(session: Session, body_id: int) -> Body:
    """Return one body; raises NotFound."""
    return get_row(session, Body, body_id)


def get_board(session: Session) -> Body:
    """Return the association's board; raises NotFound before the set-up."""
    return db.or_404(memo.memoize_in_batch(session, "board", lambda: session.scalar(_select_board())))


@cache
def _select_board() -> Select[Body]:
    return select(Body).where(Body.kind == BodyKind.BOARD).order_by(Body.ended_on.is_not(None), Body.id).limit(1)


def list_notice_boards(session: Session, day: date | None = None) -> Sequence[NoticeBoard]:
    """Return the boards on which the association announces (rule F7), the digital one first."""
    statement = select(NoticeBoard).where(not_ended_before(NoticeBoard.ended_on, day))
    return session.scalars(statement.order_by(NoticeBoard.digital.desc(), NoticeBoard.id)).all()


def list_members_with_board_duty(session: Session, day: date) -> list[MemberOrganisation]:
    """Return the kommuner and regions that are members on a day (rule F7)."""
    statement = select(MemberOrganisation).where(has_notice_board_duty(day))
    return list(session.scalars(statement.order_by(MemberOrganisation.position, MemberOrganisation.id)))


def has_notice_board_duty(day: date | InstrumentedAttribute[date]) -> ColumnElement[bool]:
    """Build the SQL condition that a row is a kommun or region and a member on a day."""
    joined_on, left_on = MemberOrganisation.joined_on, MemberOrganisation.left_on
    return and_(
        MemberOrganisation.party_type.in_(PARTIES_WITH_BOARD),
        or_(joined_on.is_(None), joined_on <= day),
        or_(left_on.is_(None), left_on >= day),
    )


def list_member_boards(session: Session, day: date) -> list[MemberBoard]:
    """Return the members that remain on a day, each with its notice board if it has one."""
    return db.fetch_all(session, MemberBoard, _select_member_boards(day=day))


@prepared
def _select_member_boards(*, day: date) -> Statement:
    in_force = and_(
        NoticeBoard.member_organisation_id == MemberOrganisation.id, not_ended_before(NoticeBoard.ended_on, day)
    )
    return (
        select(
            MemberOrganisation.id.label("member_id"),
            MemberOrganisation.name.label("member_name"),
            MemberOrganisation.party_type,
            MemberOrganisation.outside_region,
            has_notice_board_duty(day).label("needs_board"),
            NoticeBoard.id.label("board_id"),
            NoticeBoard.registrar_email,
            MemberOrganisation.email,
        )
        .outerjoin(NoticeBoard, in_force)
        .where(not_ended_before(MemberOrganisation.left_on, day))
        .order_by(MemberOrganisation.position, MemberOrganisation.id, NoticeBoard.id)
    )


def select_member_addresses(today: date, *, with_former: bool = False) -> Select[str, str, int]:
    """Select each member organisation's name, its own address or else its registrar's, and its id."""
    registrar = (
        select(NoticeBoard.registrar_email)
        .where(NoticeBoard.member_organisation_id == MemberOrganisation.id, NoticeBoard.registrar_email != "")
        .where(not_ended_before(NoticeBoard.ended_on, today))
        .order_by(NoticeBoard.id.desc())
        .limit(1)
        .scalar_subquery()
    )
    address = func.coalesce(func.nullif(MemberOrganisation.email, ""), registrar, "")
    statement = select(MemberOrganisation.name, address.label("email"), MemberOrganisation.id)
    return statement if with_former else statement.where(not_ended_before(MemberOrganisation.left_on, today))


def map_member_addresses(session: Session) -> dict[int, str]:
    """Map the id of each member, former ones too, to today's address; "" if it has none."""
    return {row.id: row.email for row in session.execute(select_member_addresses(clock.today(), with_former=True))}


def get_last_member_position(session: Session) -> int:
    """Return the position of the last member organisation in lists, or 0."""
    return session.scalar(select(func.max(MemberOrganisation.position))) or 0
