"""The pages of the preparation, read as the office, the group's members and others meet them."""

import re

import pytest

from app.funding.applications.domain.states import ApplicationState, Stance
from app.funding.preparation import queries
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.services.opinions import rounds
from tests.factories.applications import create_application
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    page_url,
    send_opinion_for_member,
)

pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


def preparation_url(application, suffix=""):
    return f"/ansokningar/{application.id}/beredning{suffix}"


def test_the_office_gives_an_application_to_a_group(client, sign_in, db_session, world, outbox):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    sign_in(client, world.director)
    assert "Lämna till beredning" in client.get(page_url(application)).words

    page = client.get(preparation_url(application, "/ny"))
    assert "Arbetsförmedlingen, Försäkringskassan" in page.words
    values = page.form() | {"due_on": "2017-02-20", "meets_on": "2017-02-24"}
    response = client.post(preparation_url(application, "/ny"), data=values)

    assert response.status_code == 303
    assert "5 utan svar" in client.get(response.location).words
    assert outbox() == []
    client.post(f"{response.location}/kallelse/annat-satt")
    mails = outbox()
    assert len(mails) == 5
    assert mails[0].heading == "Att yttra sig om: Vägen vidare, svara senast 20 februari"
    assert "senast den 20 februari 2017" in mails[0].body
    assert client.get(re.findall(r"/svara/yttrande/\S+", mails[0].body)[0]).status_code == 200


@pytest.mark.parametrize(
    ("values", "error"),
    [
        ({"due_on": "2017-02-01"}, "Datumet har passerat."),
        ({"due_on": "2017-02-25", "meets_on": "2017-02-24"}, "Be om yttranden senast den dagen."),
        ({"due_on": "2017-02-31"}, "Datumet 2017-02-31 finns inte."),
        ({"body_id": ""}, "Välj vilken grupp"),
    ],
)
def test_invalid_assignment_shows_field_error_and_assigns_nothing(client, sign_in, db_session, world, values, error):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    sign_in(client, world.director)
    page = client.get(preparation_url(application, "/ny"))
    response = client.post(preparation_url(application, "/ny"), data=page.form() | values)

    assert response.status_code == 422
    assert error in response.words
    assert queries.find_latest_round(db_session, application.id) is None


def test_the_office_ends_the_preparation_and_takes_it_up_again(client, sign_in, db_session, world, application):
    about = {"actor": director_actor(world), "application_id": application.id}
    rounds.set_position(db_session, **about, version=1, stance=Stance.GRANT)
    sign_in(client, world.director)
    assert "LSG tillstyrker ansökan." in client.get(page_url(application)).words

    ended = client.post(preparation_url(application, "/klar"))
    assert ended.status_code == 303
    db_session.expire_all()
    assert application.state is ApplicationState.READY_FOR_BOARD
    reopened = client.post(preparation_url(application, "/ta-tillbaka"))
    assert "Avsluta beredningen" in client.get(reopened.location).words


def test_a_refused_step_says_why_on_the_same_page(client, sign_in, world, application):
    sign_in(client, world.director)
    answered = client.post(preparation_url(application, "/klar"), follow_redirects=True)
    assert answered.request.path == page_url(application)
    assert "Gruppens ställningstagande saknas" in answered.words
    answered = client.post(preparation_url(application, "/ta-tillbaka"), follow_redirects=True)
    assert "Det går inte med nuvarande status" in answered.words


def test_the_time_can_be_changed(client, sign_in, db_session, world, application):
    sign_in(client, world.director)
    address = preparation_url(application, "/tid")
    values = client.get(address).form()
    assert values["due_on"] == "2017-02-20"
    assert client.post(address, data=values | {"due_on": "2017-02-01"}).status_code == 422
    answered = client.post(address, data=values | {"meets_on": "2017-03-10"})
    assert "LSG fredag 10 mars 2017" in client.get(answered.location).words


def test_to_the_board_without_preparation(client, sign_in, db_session, world):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    sign_in(client, world.director)
    url = preparation_url(application, "/utan")
    assert client.post(url, data=client.get(url).form()).status_code == 422
    response = client.post(url, data={"reason": "Liten ändring."} | client.get(url).form())
    assert response.status_code == 422  # the empty field of the form wins
    response = client.post(url, data=client.get(url).form() | {"reason": "Liten ändring."})
    assert response.status_code == 303
    assert client.get(url).status_code == 404


def test_pages_of_another_state_do_not_exist(client, sign_in, db_session, world):
    application = create_application(db_session, state=ApplicationState.SUBMITTED)
    sign_in(client, world.director)
    for rest in ("/ny", "/tid", "/stallningstagande", "/utan"):
        assert client.get(preparation_url(application, rest)).status_code == 404
    assert "Ingen grupp har fått ansökan" in client.get(page_url(application)).words
    application.state = ApplicationState.IN_PREPARATION
    db_session.flush()
    assert client.get(preparation_url(application, "/tid")).status_code == 404


def test_the_brief_is_read_made_and_registered(client, sign_in, db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    sign_in(client, world.director)
    url = preparation_url(application, "/underlag")
    page = client.get(url)
    assert "inte skapat ännu" in page.words
    assert client.get(f"{url}.docx").status_code == 404
    response = client.post(url)

    assert "registrerat i ärendet" in client.get(response.location).words
    file = client.get(f"{url}.docx")
    assert file.status_code == 200
    assert file.headers["Content-Disposition"].startswith("attachment")
    send_opinion_for_member(db_session, world, application, 1)
    assert "Något har ändrats" in client.get(url).words


def test_the_brief_can_be_read_and_not_made_by_a_member(client, sign_in, db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    sign_in(client, world.group_users[0])
    address = preparation_url(application, "/underlag")
    assert "Yttranden" in client.get(address).words
    client.post(address)
    assert board_queries.find_stored_brief(db_session, application.case_id) is None


def test_office_gets_tasks_for_position_and_proposal(client, sign_in, db_session, world, application, clock):
    sign_in(client, world.director)
    assert "mötet i LSG 24 februari" not in client.get("/oversikt").words
    for index in range(5):
        stance = Stance.REJECT if index == 4 else Stance.GRANT
        send_opinion_for_member(db_session, world, application, index, stance=stance)
    page = client.get("/oversikt")
    assert "Läs yttrandena inför mötet i LSG 24 februari" in page.words
    get_latest_round(db_session, application).meeting = None
    page = client.get("/oversikt")
    assert "Skriv gruppens ställningstagande om Vägen vidare" in page.words
    assert "LSG: 5 av 5 har svarat, delade meningar" in page.words
    preparation = get_latest_round(db_session, application)
    rounds.set_position(
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        version=preparation.version_id,
        stance=Stance.GRANT,
    )
    assert "Skriv förslag till beslut om Vägen vidare" in client.get("/oversikt").words
