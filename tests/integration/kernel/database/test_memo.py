"""A memoized query runs once, but never answers with what a write has outdated."""

from functools import partial
from itertools import count

import pytest
from sqlalchemy import select, text, update

from app.kernel.database import counters, db, memo
from app.kernel.database.counters import Counter

VALUE = select(Counter.value).filter_by(name="series")


@pytest.fixture
def session(app):
    with app.app_context(), db.new_session() as session:
        counters.allocate(session, "series")
        session.commit()
        yield session


def read_value(session):
    return memo.memoize(session, "value", lambda: session.scalar(VALUE))


@pytest.mark.parametrize("read_only", [True, False])
def test_a_question_is_asked_once_while_the_session_only_reads(app, read_only):
    with app.app_context(), db.new_session(read_only=read_only) as session:
        ask = partial(memo.memoize, session, "x", partial(next, count(1)))
        first = ask()
        session.scalar(VALUE)

        assert (first, ask()) == (1, 1)


@pytest.mark.parametrize(
    "write",
    [
        lambda session: setattr(session.get_one(Counter, "series"), "value", 7),
        lambda session: session.execute(update(Counter).values(value=7)),
        lambda session: session.connection().execute(text("UPDATE counter SET value = 7")),
        lambda session: session.execute(
            text("WITH new AS (SELECT 7 AS n) UPDATE counter SET value = (SELECT n FROM new)")
        ),
    ],
    ids=["unflushed", "orm", "connection", "common table expression"],
)
def test_a_write_is_seen(session, write):
    assert read_value(session) == 1
    write(session)

    assert read_value(session) == 7


def test_a_write_that_is_undone_is_forgotten(session):
    with db.trial(session):
        counters.allocate(session, "series")
        in_trial = read_value(session)
    after_trial = read_value(session)
    counters.allocate(session, "series", count=5)
    before_rollback = read_value(session)
    session.rollback()

    assert (in_trial, after_trial, before_rollback, read_value(session)) == (2, 1, 6, 1)


def test_the_next_transaction_sees_what_others_have_committed(session):
    assert read_value(session) == 1
    session.commit()
    with db.new_transaction() as other:
        counters.allocate(other, "series")

    assert read_value(session) == 2


@pytest.mark.both_databases
@pytest.mark.parametrize(
    "lock",
    [
        lambda session: session.execute(VALUE.with_for_update()),
        lambda session: session.execute(VALUE.with_for_update(read=True)),
        lambda session: db.try_lock(session, "anything"),
    ],
    ids=["update", "share", "advisory"],
)
def test_after_a_lock_the_session_sees_what_others_have_committed(session, lock, database_kind):
    assert read_value(session) == 1
    if database_kind == "sqlite":
        session.commit()  # nobody else can write while its transaction lasts
    with db.new_transaction() as other:
        counters.allocate(other, "series")
    lock(session)

    assert read_value(session) == 2
