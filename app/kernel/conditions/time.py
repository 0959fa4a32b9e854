"""The clock is right: deadlines, signatures and notices follow it."""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta

from sqlalchemy import func, select
from sqlalchemy.exc import SQLAlchemyError

from app.kernel import clock, health
from app.kernel.conditions.database import reading
from app.kernel.health import Condition, State
from app.kernel.settings import settings

PART = "Klocka"
_MUCH = timedelta(seconds=30)


@health.part(PART)
def time() -> Iterator[Condition]:
    """Hold the clock against the database server's; SQLite has none of its own."""
    if found := list(_beside_database()):
        yield from found
        return
    now = clock.now().astimezone(clock.STOCKHOLM)
    yield Condition(PART, State.RIGHT, f"Klockan är {now:%H.%M} den {now:%Y-%m-%d} i Sverige.")


def _beside_database() -> Iterator[Condition]:
    with suppress(SQLAlchemyError), reading() as session:
        if session.get_bind().dialect.name == "postgresql":
            theirs = session.scalar(select(func.clock_timestamp()))
            yield from difference(theirs, "databasen") if theirs else ()


def difference(theirs: datetime, whose: str) -> Iterator[Condition]:
    """Tell when this machine's clock and another's are far apart."""
    apart = clock.now() - theirs
    if settings().clock is None and abs(apart) > _MUCH:
        way = "före" if apart > timedelta() else "efter"
        sentence = f"Datorns klocka går {_words(abs(apart))} {way} klockan hos {whose}."
        advice = "Låt båda hämta tiden från en tidsserver (NTP)."
        yield Condition(PART, State.WARNING, sentence, advice)


def _words(apart: timedelta) -> str:
    seconds = round(apart.total_seconds())
    return f"{seconds} sekunder" if seconds < 120 else f"{seconds // 60} minuter"  # noqa: PLR2004
