"""A seat's last day in SQL. One in a presidium or a committee ends with its holder's time in the board.

That day is computed, not stored, so that it follows a re-election or a corrected board seat.
"""

from datetime import date
from typing import Any

import sqlalchemy as sa
from sqlalchemy import ColumnElement, ColumnExpressionArgument, Select, func, select
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from app.association.organisation.domain.bodies import COMMITTEES, BodyKind
from app.association.organisation.models import Body, Seat


class _NextDay(FunctionElement[date]):
    type = sa.Date()
    inherit_cache = True


@compiles(_NextDay)
def _compile_next_day(element: _NextDay, compiler: SQLCompiler, **options: Any) -> str:
    day = compiler.process(element.clauses, **options)
    return f"date({day}, '+1 day')" if compiler.dialect.name == "sqlite" else f"({day} + 1)"


# Table aliases, since aliased() needs all models loaded and this runs during imports.
_in_board, _following = Seat.__table__.alias(), Seat.__table__.alias()
_board, _committee = Body.__table__.alias(), Body.__table__.alias()


def _select_board_ends(seat: Any) -> Select[Any]:
    """Select the last days of the board seats that a committee seat depends on. A member from outside has none."""
    return (
        select(_in_board.c.valid_to)
        .select_from(_in_board)
        .join(_board, (_board.c.id == _in_board.c.body_id) & (_board.c.kind == BodyKind.BOARD))
        .join(_committee, _committee.c.kind.in_(sorted(COMMITTEES)))
        .where(_committee.c.id == seat.body_id, _in_board.c.person_id == seat.person_id)
        .where(_in_board.c.valid_to >= seat.valid_from)
        .correlate_except(_in_board, _board, _committee)
    )


def holds_seat_after(person_id: ColumnExpressionArgument[Any], day: Any) -> ColumnElement[bool]:
    """Build the SQL condition that a person has a seat on some day after a day or a column.

    It asks the board seat in place of one that depends on it, since ``LAST_DAY`` is nested too deeply for SQLite here.
    """
    seat = Seat.__table__.alias()
    is_later = seat.c.valid_to.is_(None) | (seat.c.valid_to > day)
    is_independent = ~_select_board_ends(seat.c).exists()
    return sa.exists().where(seat.c.person_id == person_id, is_later, is_independent).correlate_except(seat)


def select_last_day(seat: Any) -> ColumnElement[date]:
    """Select a seat's last day, or NULL. Board seats that follow each other without a gap count as one."""
    continues = sa.exists().where(
        _following.c.person_id == _in_board.c.person_id,
        _following.c.body_id == _in_board.c.body_id,
        _following.c.valid_from <= _NextDay(_in_board.c.valid_to),
        _following.c.valid_to.is_(None) | (_following.c.valid_to > _in_board.c.valid_to),
    )
    is_earlier = seat.valid_to.is_(None) | (_in_board.c.valid_to < seat.valid_to)
    ends = _select_board_ends(seat).where(is_earlier, ~continues.correlate_except(_following))
    return func.coalesce(ends.order_by(_in_board.c.valid_to).limit(1).scalar_subquery(), seat.valid_to)


LAST_DAY = select_last_day(Seat.__table__.c)
