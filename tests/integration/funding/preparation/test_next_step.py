"""From the group's position to the agenda, without a step for closing the preparation."""

from __future__ import annotations

from datetime import date

import pytest

from app.decisions.matters.services import lifecycle
from app.funding.applications.domain import ApplicationState, DecisionKind, Stance
from app.funding.preparation.services import agenda, rounds
from app.funding.rulings import queries as rulings
from app.funding.rulings.domain import Ruling, in_full
from app.funding.rulings.services import proposals
from app.kernel.core.errors import DomainError
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import office, standing

pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def world(db_session):
    return create_world(db_session)


def take_position(session, world, application):
    version = standing(session, application).version_id
    about = {"actor": office(world), "application_id": application.id}
    rounds.set_position(session, **about, version=version, stance=Stance.GRANT)


def propose(session, world, application):
    ruling = Ruling(DecisionKind.GRANT, in_full(rulings.lines_of(session, application.id)))
    about = {"actor": office(world), "application_id": application.id}
    proposals.save_proposal(session, **about, version=0, wanted=ruling)


def test_each_next_step_leads_on_and_the_agenda_closes_the_preparation(
    client, sign_in, db_session, world, application
):
    create_meeting(db_session, world, held_on=date(2017, 3, 24))
    sign_in(client, world.director)
    base = f"/ansokningar/{application.id}"

    def next_step():
        link = client.get(base).tree.find(".//a[@class='button button-primary']")
        return link.get("href").removeprefix(base)

    assert next_step() == "/beredning"
    take_position(db_session, world, application)
    assert next_step() == "/forslag"
    propose(db_session, world, application)
    assert next_step() == "/dagordning"
    assert [row.case_id for row in agenda.waiting(db_session)] == [application.case_id]

    page = client.get(f"{base}/dagordning")
    assert client.post(f"{base}/dagordning", data=page.form()).status_code == 303
    assert not standing(db_session, application).open
    assert application.state is ApplicationState.ON_AGENDA


def test_without_a_position_the_agenda_page_leads_to_it(
    client, sign_in, db_session, world, application
):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    propose(db_session, world, application)
    sign_in(client, world.director)

    page = client.get(f"/ansokningar/{application.id}/dagordning")
    link = page.tree.find(".//a[@class='button button-primary']")
    assert link.get("href") == f"/ansokningar/{application.id}/beredning/stallningstagande"
    assert not agenda.waiting(db_session)
    with pytest.raises(DomainError, match=r"transition\.blocked"):
        agenda.put_on_agenda(
            db_session, actor=office(world), application_id=application.id, meeting_id=meeting.id
        )


def test_the_meetings_own_page_can_take_it_up(db_session, world, application):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    take_position(db_session, world, application)
    propose(db_session, world, application)

    assert lifecycle.call_up(
        db_session, actor=office(world), meeting_id=meeting.id, case_id=application.case_id
    )
    assert not standing(db_session, application).open
    assert application.state is ApplicationState.ON_AGENDA
