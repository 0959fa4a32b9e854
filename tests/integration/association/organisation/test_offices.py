"""A ledamot becomes chair or vice chair, and the seats are split at the day."""

from datetime import date
from functools import partial

import pytest

from app.association.organisation.domain.offices import Office
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services.offices import give_office
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError

MARCH = date(2017, 3, 1)


def list_periods(session, user):
    seats = seat_queries.list_person_seats(session, user.person_id)
    return sorted((str(seat.valid_from), str(seat.valid_to), seat.role) for seat in seats)


def test_an_office_neither_ends_before_it_begins_nor_is_taken_from_somebody_who_lacks_it(db_session, world, director):
    elected, other = world.board_users[2:4]
    elect = partial(give_office, db_session, actor=director, person_id=elected.person_id, office=Office.VICE_CHAIR)

    with pytest.raises(DomainError, match="seat_ends_before_start"):
        elect(first_day=MARCH, last_day=date(2017, 2, 28))
    with pytest.raises(DomainError, match="not_holder"):
        elect(first_day=MARCH, replaces_id=other.person_id)

    assert list_periods(db_session, elected) == [("2015-04-01", "2019-03-31", Role.REGULAR)]


def test_a_chair_for_the_year_is_seated_once_and_stays_as_ledamot_when_replaced_early(db_session, world, director):
    first, second = world.board_users[2:4]
    elect = partial(give_office, db_session, actor=director, office=Office.CHAIR)
    for _ in range(2):
        elect(person_id=first.person_id, first_day=MARCH, last_day=date(2017, 12, 31))

    elect(person_id=second.person_id, first_day=date(2017, 9, 1))

    assert list_periods(db_session, first) == [
        ("2015-04-01", "2017-02-28", Role.REGULAR),
        ("2017-03-01", "2017-08-31", Role.CHAIR),
        ("2017-09-01", "2017-12-31", Role.REGULAR),
        ("2018-01-01", "2019-03-31", Role.REGULAR),
    ]
    assert list_periods(db_session, second)[1:] == [("2017-09-01", "2019-03-31", Role.CHAIR)]
