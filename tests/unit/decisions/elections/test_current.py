"""When a signed election no longer says who holds the office."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation.domain.offices import Office
from app.association.organisation.domain.seats import SeatFacts
from app.decisions.elections.domain import Election, is_current
from app.kernel.core.actor import Role

HELD = date(2017, 2, 24)
TODAY = date(2017, 6, 1)
TERM_END = date(2019, 3, 31)
VICE = {"office": Office.VICE_CHAIR}
ELECTION = Election(
    paragraph_id=1,
    key="a-0",
    meeting_id=1,
    day=HELD,
    held_on=HELD,
    clause="utse Ann Berg till ordförande",
    office=Office.CHAIR,
    person_id=1,
    name="Ann Berg",
    first_day=HELD,
    last_day=None,
    is_certain=True,
    is_being_corrected=False,
    is_entered=None,
    follows_entered_wording=False,
)
LATER = replace(ELECTION, paragraph_id=2, meeting_id=2, held_on=TODAY, first_day=TODAY, person_id=2)


@pytest.mark.parametrize(("last_day", "expected"), [(date(2017, 5, 31), False), (TODAY, True), (None, True)])
def test_an_election_lapses_when_the_elected_has_left_the_board(last_day, expected):
    seat = SeatFacts(1, "Ann Berg", Role.REGULAR, None, None, date(2015, 4, 1), last_day)

    assert is_current(ELECTION, [ELECTION], [seat], today=TODAY, term_end=TERM_END) is expected


@pytest.mark.parametrize(
    ("earlier", "later", "expected"),
    [
        pytest.param({}, {}, False, id="another chair"),
        pytest.param({}, {"is_entered": False}, True, id="declined"),
        pytest.param({}, {"first_day": date(2017, 6, 2)}, True, id="not begun"),
        pytest.param({}, VICE, True, id="another office"),
        pytest.param({}, VICE | {"person_id": 1}, False, id="the same person in another office"),
        pytest.param({"person_id": None}, VICE | {"person_id": None}, True, id="two unknown people"),
        pytest.param(VICE, VICE, True, id="a second vice chair"),
        pytest.param(VICE | {"is_certain": False}, VICE, False, id="a vice chair read from words"),
    ],
)
def test_an_election_holds_until_a_later_one_takes_its_office_or_its_person(earlier, later, expected):
    election = replace(ELECTION, **earlier)
    elections = [election, replace(LATER, **later)]

    assert is_current(election, elections, [], today=TODAY, term_end=TERM_END) is expected
