"""Respondents share one lookup of the secret names, and a name that becomes secret leaves their pages (rule O3)."""

from datetime import date

import pytest

from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks
from app.kernel.database import secrecy_cache
from tests.factories import reports, surveys

pytestmark = pytest.mark.both_databases
NAME = "Stegen vidare"
PROVISION = "26 kap. 1 § OSL"


@pytest.fixture
def initiative(db_session, director):
    return reports.create_initiative(db_session, director, NAME, year=2017)


@pytest.fixture
def path(db_session, director, initiative):
    return f"/svara/{surveys.create_open_survey(db_session, director, initiative_id=initiative.id).code}"


def test_answers_do_not_make_later_respondents_ask_about_secrecy_again(new_client, path, counting):
    respondent = new_client()

    with counting() as statements:
        for _ in range(3):
            data = respondent.get(path).form() | {surveys.FIRST.key: "5"}
            thanks = respondent.post(path, data=data, without_token=True, follow_redirects=True)
            assert thanks.request.path == f"{path}/tack"

    assert sum(secrecy_cache.MARKER in statement for statement in statements) == 1


def test_a_mark_hides_the_name_at_once(db_session, director, new_client, initiative, path):
    respondent = new_client()
    assert NAME in respondent.get(path).text

    mark = Confidentiality(PROVISION, "Förbundet", date(2017, 2, 15))
    marks.mark_case(db_session, actor=director, case_id=initiative.case_id, mark=mark)

    assert NAME not in respondent.get(path).text


def test_a_change_that_is_not_logged_hides_the_name_after_a_second(new_client, initiative, path, clock):
    respondent = new_client()
    assert NAME in respondent.get(path).text

    initiative.case.confidentiality_provision = PROVISION
    initiative.case.confidentiality_authority = "Förbundet"
    initiative.case.confidentiality_marked_on = date(2017, 2, 15)
    clock.move(seconds=1)

    assert NAME not in respondent.get(path).text
