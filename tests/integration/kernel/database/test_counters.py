"""Number series hold under pressure (rule NUM)."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from app.association.accounts.models import Person
from app.kernel.database import counters, db
from tests.factories import people

THREADS, ROUNDS = 8, 25


@pytest.mark.slow
def test_rule_num_eight_threads_never_get_the_same_number_and_leave_no_gap(app):
    def work(_number: int) -> list[int]:
        taken = []
        for _ in range(ROUNDS):
            with app.app_context(), db.new_session() as session, db.committing(session):
                taken.append(counters.allocate(session, "paragraph:1:2016"))
        return taken

    with ThreadPoolExecutor(THREADS) as pool:
        numbers = [n for taken in pool.map(work, range(THREADS)) for n in taken]

    assert sorted(numbers) == list(range(1, THREADS * ROUNDS + 1))


def test_rule_num_a_number_of_a_rolled_back_transaction_is_given_again(app, db_session):
    assert counters.allocate(db_session, "x") == 1
    db_session.rollback()

    assert counters.allocate(db_session, "x") == 1


def test_several_numbers_are_taken_at_once(db_session):
    assert counters.allocate(db_session, "x", count=14) == 1
    assert counters.allocate(db_session, "x") == 15
    assert counters.get_last(db_session, "x") == 15
    assert counters.get_last(db_session, "y") == 0


def test_a_series_goes_on_after_what_was_used_before(db_session):
    counters.continue_from(db_session, "x", 56)
    assert counters.allocate(db_session, "x") == 57

    counters.continue_from(db_session, "x", 12)
    assert counters.allocate(db_session, "x") == 58


def test_rule_num_numbers_from_elsewhere_are_freed_but_never_those_given_here(db_session):
    counters.continue_from(db_session, "x", 14)
    counters.release_imported(db_session, "x", lambda: 7)
    assert counters.allocate(db_session, "x") == 8

    counters.release_imported(db_session, "x", lambda: 0)
    assert counters.allocate(db_session, "x") == 9


def test_rule_num_concurrent_imports_leave_no_gap(app):
    def bring(number: int) -> None:
        with app.app_context(), db.new_session() as session, db.committing(session):
            counters.continue_from(session, "case:2025", number)

    with ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(bring, [13, 5, 13, 12, 13, 1, 13, 13]))

    with app.app_context(), db.new_session(read_only=True) as session:
        assert counters.get_last(session, "case:2025") == 13


def test_the_id_of_a_removed_person_is_never_given_again(db_session):
    mistake = people.create_person(db_session, "Ulf Fel")
    deleted_id = mistake.id
    db_session.delete(mistake)
    db_session.flush()

    new_people = [Person(given_name=name, family_name="Ek", sort_key=name) for name in ("Vera", "Ylva")]
    db_session.add_all(new_people)
    db_session.flush()

    assert sorted(person.id for person in new_people) == [deleted_id + 1, deleted_id + 2]
