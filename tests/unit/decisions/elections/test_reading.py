"""Which words are read as an election of the board's chair or vice chair."""

from datetime import date

import pytest

from app.association.organisation.domain.offices import Office, list_named_offices
from app.kernel.text.swedish import mentions_name
from app.meetings.minutes.domain.decision.chair_election import read_elections

CHAIR = Office.CHAIR
VICE = Office.VICE_CHAIR
NAMES = ("Ann Berg", "Bo Ek")


@pytest.mark.parametrize(
    ("clause", "expected"),
    [
        ("utse Ann Berg till ordförande", [(["Ann Berg"], CHAIR)]),
        ("välja Ann Berg till 2:e vice ordförande för mandatperioden", [(["Ann Berg"], VICE)]),
        ("utse Ann Berg och Bo Ek till vice ordförande", [(["Ann Berg", "Bo Ek"], VICE)]),
        ("utse Ann Berg till ordförande och Bo Ek till vice ordförande", [(["Ann Berg"], CHAIR), (["Bo Ek"], VICE)]),
        ("till ordförande i styrelsen välja Ann Berg efter Bo Ek", [(["Ann Berg"], CHAIR)]),
        ("utse Mariann Bergström till ny ordförande efter Bo Ek", [([], CHAIR)]),
        ("utse Ann Berg till ordförande i LSG", []),
        ("utse Ann Berg till ordförande för dagens sammanträde", []),
        ("utse Ann Berg att tillsammans med ordföranden justera protokollet", []),
        ("uppdra till ordföranden att utse Bo Ek", []),
        ("entlediga Ann Berg som ordförande", []),
    ],
)
def test_only_an_election_to_the_boards_own_offices_is_read(clause, expected):
    readings = read_elections(clause)

    assert [([name for name in NAMES if mentions_name(row.names, name)], row.office) for row in readings] == expected


@pytest.mark.parametrize(
    ("words", "days"),
    [
        ("från och med den 1 april 2027", (date(2027, 4, 1), None)),
        ("för tiden 1 april 2027–31 mars 2028", (date(2027, 4, 1), date(2028, 3, 31))),
        ("t.o.m. 2027-12-31", (None, date(2027, 12, 31))),
        ("från den 31 februari 2027", (None, None)),
    ],
)
def test_the_days_are_read_where_they_are_whole(words, days):
    (reading,) = read_elections(f"utse Ann Berg till ordförande {words}")

    assert (reading.first_day, reading.last_day) == days


def test_a_heading_names_the_boards_offices_and_no_others():
    assert list_named_offices("Val av ordförande och vice ordförande") == {CHAIR, VICE}
    assert list_named_offices("Val av vice ordförande för 2027") == {VICE}
    assert list_named_offices("Val av ordförande i LSG") == set()
