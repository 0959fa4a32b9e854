"""A seat's last day in SQL. One in a presidium or a committee ends with its holder's time in the board.

That day is computed, not stored, so that it follows a re-election or a corrected board seat.
"""

from datetime import date
from typing import Any

import sqlalchemy as sa
from sqlalchemy import ColumnElement, func, select
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.functions import FunctionElement

from app.association.organisation.domain import COMMITTEES, BodyKind
from app.association.organisation.models import Body, Seat


class _NextDay(FunctionElement[date]):
    type = sa.Date()
    inherit_cache = True


@compiles(_NextDay)
def _compile_next_day(element: _NextDay, compiler: SQLCompiler, **options: Any) -> str:
    day = compiler.process(element.clauses, **options)
    return f"date({day}, '+1 day')" if compiler.dialect.name == "sqlite" else f"({day} + 1)"


def select_last_day(seat: Any) -> ColumnElement[date]:
    """Select a seat's last day, or NULL. ``seat`` has the columns: ``Seat``, an alias of it, or a table's ``c``.

    Board seats that follow each other without a gap count as one. A committee's member from outside the board is not
    affected.
    """
    # Table aliases, since aliased() needs all models loaded and this runs during imports.
    in_board, following = Seat.__table__.alias(), Seat.__table__.alias()
    board, committee = Body.__table__.alias(), Body.__table__.alias()
    continues = sa.exists().where(
        following.c.person_id == in_board.c.person_id,
        following.c.body_id == in_board.c.body_id,
        following.c.valid_from <= _NextDay(in_board.c.valid_to),
        following.c.valid_to.is_(None) | (following.c.valid_to > in_board.c.valid_to),
    )
    leaves_board = (
        select(func.min(in_board.c.valid_to))
        .select_from(in_board)
        .join(board, (board.c.id == in_board.c.body_id) & (board.c.kind == BodyKind.BOARD))
        .join(committee, committee.c.kind.in_(sorted(COMMITTEES)))
        .where(committee.c.id == seat.body_id, in_board.c.person_id == seat.person_id)
        .where(in_board.c.valid_to >= seat.valid_from, seat.valid_to.is_(None) | (in_board.c.valid_to < seat.valid_to))
        .where(~continues.correlate_except(following))
        .correlate_except(in_board, board, committee)
    )
    return func.coalesce(leaves_board.scalar_subquery(), seat.valid_to)


LAST_DAY = select_last_day(Seat.__table__.c)
