"""From the group's position to the agenda, without a step for closing the preparation."""

from datetime import date

import pytest

from app.decisions.matters.services import lifecycle
from app.funding.applications.domain.states import ApplicationState, DecisionKind, Stance
from app.funding.preparation.queries import for_board
from app.funding.preparation.services.board import agenda
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings import queries as rulings
from app.funding.rulings.domain.ruling import Ruling, get_full_amounts
from app.funding.rulings.services import proposals
from app.kernel.core.errors import DomainError
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    send_opinion_for_member,
)

pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def world(db_session):
    return create_world(db_session)


def take_position(session, world, application, stance=Stance.GRANT, **values):
    version = get_latest_round(session, application).version_id
    about = {"actor": director_actor(world), "application_id": application.id}
    rounds.set_position(session, **about, version=version, stance=stance, **values)


def propose(session, world, application):
    ruling = Ruling(DecisionKind.GRANT, get_full_amounts(rulings.list_applied_lines(session, application.id)))
    about = {"actor": director_actor(world), "application_id": application.id}
    proposals.save_proposal(session, **about, version=0, proposed_ruling=ruling)


def test_each_next_step_leads_on_and_the_agenda_closes_the_preparation(client, sign_in, db_session, world, application):
    create_meeting(db_session, world, held_on=date(2017, 3, 24))
    sign_in(client, world.director)
    base = f"/ansokningar/{application.id}"

    def next_step():
        link = client.get(base).tree.find(".//a[@class='button button-primary']")
        return link.get("href").removeprefix(base)

    assert next_step() == "#beredning"
    take_position(db_session, world, application)
    assert next_step() == "/beredning/stallningstagande"
    propose(db_session, world, application)
    assert next_step() == "/dagordning"
    assert [row.case_id for row in for_board.list_waiting_matters(db_session)] == [application.case_id]

    page = client.get(f"{base}/dagordning")
    assert client.post(f"{base}/dagordning", data=page.form()).status_code == 303
    assert not get_latest_round(db_session, application).open
    assert application.state is ApplicationState.ON_AGENDA


def test_without_a_position_the_agenda_page_leads_to_it(client, sign_in, db_session, world, application):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    propose(db_session, world, application)
    sign_in(client, world.director)

    page = client.get(f"/ansokningar/{application.id}/dagordning")
    link = page.tree.find(".//a[@class='button button-primary']")
    assert link.get("href") == f"/ansokningar/{application.id}/beredning/stallningstagande"
    assert not for_board.list_waiting_matters(db_session)
    with pytest.raises(DomainError, match=r"transition\.blocked"):
        agenda.put_on_agenda(
            db_session, actor=director_actor(world), application_id=application.id, meeting_id=meeting.id
        )


def test_the_meetings_own_page_can_take_it_up(db_session, world, application):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    take_position(db_session, world, application)
    propose(db_session, world, application)

    assert lifecycle.call_up_matter(
        db_session, actor=director_actor(world), meeting_id=meeting.id, case_id=application.case_id
    )
    assert not get_latest_round(db_session, application).open
    assert application.state is ApplicationState.ON_AGENDA


def test_proposal_is_prefilled_with_groups_rejection(client, sign_in, db_session, world, application):
    take_position(db_session, world, application, Stance.REJECT, text="Överlappar annan insats.")
    sign_in(client, world.director)
    url = f"/ansokningar/{application.id}/forslag"

    client.post(url, data=client.get(url).form() | {"do": "save"})

    saved = rulings.read_ruling(rulings.find_proposal(db_session, application.id))
    assert saved == Ruling(DecisionKind.REJECT, reasons="Överlappar annan insats.")


def test_a_total_is_left_to_be_divided_and_another_total_is_pointed_out(
    client, sign_in, db_session, world, application
):
    take_position(db_session, world, application, Stance.GRANT_IN_PART, ore=20_000_000, text="Dyr.")
    sign_in(client, world.director)
    url, agenda_url = (f"/ansokningar/{application.id}/{end}" for end in ("forslag", "dagordning"))

    def save(**amounts):
        return client.post(url, data=client.get(url).form() | amounts | {"do": "save"}).status_code

    def count_warnings():
        pages = (client.get(address) for address in (url, agenda_url))
        return sum(page.tree.find(".//*[@id='avvikelse']") is not None for page in pages)

    page = client.get(url)
    assert page.tree.find(".//*[@id='att-fordela']/strong").text == "200\xa0000\xa0kr"
    assert {value for name, value in page.form().items() if name.startswith("ore_")} == {""}
    assert save() != 303
    assert (save(ore_2017_0="100 000"), count_warnings()) == (303, 2)
    assert (save(ore_2018_0="100 000"), count_warnings()) == (303, 0)


def test_nobody_is_waited_for_once_the_preparation_is_closed(client, sign_in, db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    take_position(db_session, world, application)
    sign_in(client, world.director)
    meeting_url = f"/ansokningar/grupper/{get_latest_round(db_session, application).meeting_id}"

    def count_words():
        pages = (client.get(url) for url in (meeting_url, f"/ansokningar/{application.id}"))
        return [(page.words.count("Väntar"), page.words.count("Inte lämnat")) for page in pages]

    assert count_words() == [(4, 0), (8, 0)]  # beside the application, and after it
    rounds.close_round(db_session, actor=director_actor(world), application_id=application.id)
    assert count_words() == [(0, 4), (0, 8)]
