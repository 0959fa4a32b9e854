"""A case follows its corrected first record, in the parts that nobody has changed."""

import pytest

from app.association.register.domain.records import Confidentiality, RecordDirection
from app.association.register.services import cases, marks, records
from app.kernel.core import clock
from tests.factories import cycle
from tests.integration.after_the_meeting import world

__all__ = ["world"]


@pytest.mark.parametrize(
    ("heading", "serial", "is_secret", "expected"),
    [
        ("Felrubrik", 1, False, ("Lokalfrågan", "Norsjö kommun")),
        ("Egen ärendemening", 1, False, ("Egen ärendemening", "Norsjö kommun")),
        ("Felrubrik", 2, False, ("Felrubrik", "Fel AB")),
        ("Felrubrik", 1, True, ("Felrubrik", "Fel AB")),
    ],
)
def test_the_case_follows(as_user, db_session, world, heading, serial, is_secret, expected):
    actor = cycle.office(world)
    case = cases.open_case(db_session, actor=actor, heading=heading, counterpart="Fel AB")
    db_session.flush()
    facts = {"content": "Felrubrik", "counterpart": "Fel AB", "direction": RecordDirection.IN}
    for _ in range(2):
        records.register_record(db_session, actor=actor, case_id=case.id, **facts)
    if is_secret:
        mark = Confidentiality("21 kap. 1 § OSL", "Förbundet", clock.today())
        marks.mark_case(db_session, actor=actor, case_id=case.id, serial=1, mark=mark)
    office, url = as_user(world.director), f"/diarium/{case.id}/handling/{serial}/ratta"

    saved = office.post(url, data=office.get(url).form() | {"content": "Lokalfrågan", "counterpart": "Norsjö kommun"})

    db_session.refresh(case)
    assert (saved.status_code, (case.heading, case.counterpart)) == (303, expected)
