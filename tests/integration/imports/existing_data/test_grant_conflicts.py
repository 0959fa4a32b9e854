"""An import does not grant what is decided in Klubba."""

import pytest

from app.funding.initiatives.queries import list_all_initiatives
from app.imports.existing_data import queries
from app.imports.existing_data.domain.drafts import MoveState
from app.imports.existing_data.services import save
from tests.factories import board
from tests.factories.moving import submit_review, upload_for_import
from tests.factories.people import create_world


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-24T16:00")
    return create_world(db_session)


@pytest.fixture
def decided(db_session, world):
    return board.create_decided_application(db_session, world)


def preview(office, name="Bryggan", year=2017, decision="2016-11-18 § 48", case="2016/0999"):
    row = f"{name}\tNorrsele kommun\t{year}-01-01\t{year}-12-31\t200000\t{decision}\t{case}"
    text = f"Insats\tInsatsägare\tStart\tSlut\t{year}\tBeslut\tDnr\n{row}"
    return upload_for_import(office, kind="initiatives", text=text)


@pytest.mark.parametrize("field", ["case", "name", "decided_on"])
def test_the_review_and_the_save_refuse_a_row_and_name_the_cause(db_session, world, decided, as_user, field):
    values, cause = {
        "case": ({"case": decided.case_number}, f"Ärende {decided.case_number} är en ansökan"),
        "name": ({"name": decided.name.upper(), "decision": ""}, f"i ärende {decided.case_number}"),
        "decided_on": ({"decision": f"{decided.decided_on} § 5"}, "förs i Klubba"),
    }[field]

    review = preview(as_user(world.director), **values)

    assert cause in " ".join(review.words.split())
    (draft,) = queries.list_imports(db_session, MoveState.DRAFT)
    with pytest.raises(save.RowsRefusedError) as refusal:
        save.save_import(db_session, actor=None, move=draft)
    assert [list(faults) for faults in refusal.value.refusals.values()] == [[field]]
    assert not list_all_initiatives(db_session)


def test_an_earlier_grant_of_the_same_name_is_imported(db_session, world, decided, as_user):
    office = as_user(world.director)

    submit_review(office, preview(office, name=decided.name, year=2016, decision="2015-11-20 § 48"))

    assert [initiative.name for initiative in list_all_initiatives(db_session)] == [decided.name]
