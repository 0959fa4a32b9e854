"""Repayment claims as release 1.0.0 stored them."""

from collections.abc import Iterator
from contextlib import contextmanager

from sqlalchemy import event

from app.funding.payments.models import ClaimYear


@contextmanager
def disallowing(ore: int) -> Iterator[None]:
    """Let the one-year claim that is made in the block disallow costs. Its row cannot be changed afterwards."""

    def set_disallowed(_mapper: object, _connection: object, row: ClaimYear) -> None:
        assert ore <= row.ore
        row.disallowed_ore = ore

    event.listen(ClaimYear, "before_insert", set_disallowed)
    try:
        yield
    finally:
        event.remove(ClaimYear, "before_insert", set_disallowed)
