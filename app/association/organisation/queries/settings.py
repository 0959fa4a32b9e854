"""Reads the association's stored settings, and the history from which the board's size is computed.

Both come from one UNION over five tables, to save statements. A row's ``kind`` says which table it is from, and so
what its general columns (``id``, ``owner_id``, ``number``) mean. ``_load_board_register`` turns the rows into objects.
"""

from collections import defaultdict
from collections.abc import Sequence
from datetime import date
from typing import Any

import sqlalchemy as sa
from sqlalchemy import Select, and_, select
from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import LoginFactor
from app.association.organisation import models
from app.association.organisation.domain.board_size import (
    NO_FIXED_SIZE,
    BoardRegister,
    BoardSize,
    Confirmation,
    Membership,
    Tenure,
)
from app.association.organisation.domain.bodies import REGULAR_SEATS, BodyKind
from app.association.organisation.domain.charter import SETTING_NAMES, Charter
from app.association.organisation.domain.number_patterns import BodyPattern
from app.association.organisation.models import Body, MemberOrganisation, Seat, Setting
from app.kernel.core import clock
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, prepared

_SETTINGS_COLUMNS: dict[str, Any] = {
    "name": sa.Text,
    "value": sa.JSON,
    "changed_at": Setting.changed_at.type,
    "id": sa.Integer,
    "owner_id": sa.Integer,
    "number": sa.Integer,
    "first_day": sa.Date,
    "last_day": sa.Date,
}


def _select_settings_part(kind: str, **columns: Any) -> Select[*tuple[Any, ...]]:
    """Select one table's branch of the UNION, with NULL in the columns that it does not use."""
    padded = (columns.get(name, sa.cast(sa.null(), type_)).label(name) for name, type_ in _SETTINGS_COLUMNS.items())
    return select(sa.literal(kind).label("kind"), *padded)


@prepared
def _select_settings() -> Statement:
    """Select the settings, the bodies' § patterns and what the board's size follows from, in a single statement."""
    pattern = models.ParagraphPattern
    size = models.ConfirmedBoardSize
    member = MemberOrganisation
    is_ordinary = and_(Seat.body_id == Body.id, Body.kind == BodyKind.BOARD, Seat.role.in_(sorted(REGULAR_SEATS)))
    return _select_settings_part(
        "setting", name=Setting.name, value=Setting.value, changed_at=Setting.changed_at
    ).union_all(
        _select_settings_part(
            "pattern", name=pattern.pattern, id=pattern.id, owner_id=pattern.body_id, number=pattern.from_year
        ),
        _select_settings_part("size", number=size.seats, first_day=size.valid_from),
        _select_settings_part(
            "member", name=member.name, id=member.id, first_day=member.joined_on, last_day=member.left_on
        ),
        _select_settings_part(
            "seat",
            id=Seat.person_id,
            owner_id=Seat.member_organisation_id,
            first_day=Seat.valid_from,
            last_day=Seat.valid_to,
        ).where(is_ordinary),
    )


def get_charter(session: Session) -> Charter:
    """Return the association's settings, cached in sessions that do not write."""
    return get_board_register(session).charter


def get_board_register(session: Session) -> BoardRegister:
    """Return the settings with the board's seats over time; memoized."""
    return memo.memoize_in_batch(session, "charter", lambda: _load_board_register(session))


def count_board_seats(session: Session, day: date) -> BoardSize:
    return get_board_register(session).count_seats(day)


def count_body_seats(session: Session, kind: BodyKind, day: date) -> BoardSize:
    """Return the seats that a body's quorum is counted against, if more than are filled (rule F13)."""
    return count_board_seats(session, day) if kind is BodyKind.BOARD else NO_FIXED_SIZE


def _load_board_register(session: Session) -> BoardRegister:
    rows: dict[str, list[Any]] = defaultdict(list)
    for row in db.fetch_tuples(session, _select_settings()):
        rows[row.kind].append(row)
    values = {row.name: row.value for row in rows["setting"] if row.name in SETTING_NAMES}
    patterns = [BodyPattern(row.owner_id, row.number, row.name, row.id) for row in rows["pattern"]]
    patterns.sort(key=lambda pattern: (pattern.body_id, pattern.from_year))
    memberships = [
        Membership(row.id, row.first_day or date.min, row.last_day or date.max, row.name) for row in rows["member"]
    ]
    sizes = sorted((row.first_day, row.number) for row in rows["size"])
    # Version 1.0.0 stored the board's size as this setting, with no first day, so the day it was saved is needed.
    saved_at = next((row.changed_at for row in rows["setting"] if row.name == "board_seats"), None)
    return BoardRegister(
        charter=Charter(**values, paragraph_patterns=tuple(patterns)),
        memberships=tuple(memberships),
        tenures=tuple(Tenure(row.owner_id, row.id, row.first_day, row.last_day or date.max) for row in rows["seat"]),
        confirmations=tuple(Confirmation(valid_from, seats) for valid_from, seats in sizes),
        settings_saved_on=clock.local_date(saved_at) if saved_at else None,
    )


def get_login_factor(session: Session) -> LoginFactor:
    """Return when a login asks for a second factor, as the charter has it."""
    return LoginFactor(get_charter(session).login_second_factor)


def list_stored_settings(session: Session) -> Sequence[Setting]:
    """Return the settings that differ from their defaults."""
    return session.scalars(select(Setting).order_by(Setting.name)).all()
