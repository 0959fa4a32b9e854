"""Finding cases: case-insensitive text search, year and state filters, and paging."""

from datetime import date

import pytest

from app.association.register import queries
from app.association.register.domain.records import CaseState, RecordDirection
from app.association.register.queries import CaseFilter
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.kernel.core.errors import NotFound


@pytest.fixture
def three_cases(db_session, clock):
    """Three cases, the middle one closed, the last one with a record."""

    def make(heading: str, counterpart: str, day: date):
        return register_cases.open_case(db_session, actor=None, heading=heading, counterpart=counterpart, opened_on=day)

    old = make("Årsredovisning 2015", "Revisionen", date(2016, 3, 1))
    closed = make("Ansökan [ESF] 100 %", "Älvby kommun", date(2017, 1, 10))
    register_cases.close_case(db_session, actor=None, case_id=closed.id)
    new = make("Sammanträde", "", date(2017, 2, 1))
    register_records.register_record(
        db_session,
        actor=None,
        case_id=new.id,
        direction=RecordDirection.IN,
        dated=date(2017, 2, 6),
        counterpart="Östra gruppen",
        content="Förslag till ÄNDRING",
    )
    return old, closed, new


def list_headings(session, **values) -> list[str]:
    return [row.heading for row in queries.list_cases(session, CaseFilter(**values))]


OLD, CLOSED, NEW = "Årsredovisning 2015", "Ansökan [ESF] 100 %", "Sammanträde"


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        ({}, [NEW, CLOSED, OLD]),
        ({"year": 2016}, [OLD]),
        ({"year": 2015}, []),
        ({"state": CaseState.CLOSED}, [CLOSED]),
        ({"late": True}, [NEW]),
        ({"late": True, "year": 2016}, []),
        ({"text": "årsredo"}, [OLD]),
        ({"text": "ÅRSREDO"}, [OLD]),
        ({"text": "älvby KOMMUN"}, [CLOSED]),
        ({"text": "2016/0001"}, [OLD]),
        ({"text": "ändring sammanträde"}, [NEW]),
        ({"text": '"ändring sammanträde"'}, []),
        ({"text": "östra"}, [NEW]),
        ({"text": "förslag till ändring"}, [NEW]),
        ({"text": "[esf]"}, [CLOSED]),
        ({"text": "100 %"}, [CLOSED]),
        ({"text": "%"}, [CLOSED]),
        ({"text": "_"}, []),
        ({"text": "*"}, []),
        ({"text": "?"}, []),
        ({"text": "^"}, []),
        ({"text": "]"}, [CLOSED]),
        ({"text": "ß"}, []),
        ({"text": "arsredo"}, []),
    ],
)
def test_cases_are_found(db_session, three_cases, values, expected):
    assert list_headings(db_session, **values) == expected


def test_a_list_row_tells_how_many_records_came_late(db_session, three_cases):
    rows = queries.list_cases(db_session, CaseFilter())

    assert [row.late for row in rows] == [1, 0, 0]


def test_cases_come_a_page_at_a_time(db_session, clock, monkeypatch):
    monkeypatch.setattr(queries, "PAGE", 2)
    for n in range(5):
        register_cases.open_case(db_session, actor=None, heading=f"Ärende {n}")

    pages = [[row.heading for row in queries.list_cases(db_session, CaseFilter(), page=page)] for page in (1, 2, 3, 4)]

    assert pages == [["Ärende 4", "Ärende 3", "Ärende 2"], ["Ärende 2", "Ärende 1", "Ärende 0"], ["Ärende 0"], []]


def test_the_years_go_from_the_newest_to_the_oldest(db_session, three_cases):
    assert queries.list_case_years(db_session) == (2017, 2016)


def test_an_empty_register_has_no_years(db_session):
    assert queries.list_case_years(db_session) == ()


def test_a_case_is_found_by_its_number(db_session, three_cases):
    assert queries.get_case_by_number(db_session, "2016/0001").heading == OLD
    with pytest.raises(NotFound):
        queries.get_case_by_number(db_session, "2016/0002")


def test_unknown_case_or_record_raises_not_found(db_session, three_cases):
    with pytest.raises(NotFound):
        queries.get_case(db_session, 999)
    with pytest.raises(NotFound):
        queries.get_record(db_session, case_id=three_cases[0].id, serial=1)
