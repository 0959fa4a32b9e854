"""The lists of applications, cases and reports: next steps, rights, shortcuts and cost."""

from datetime import date

import pytest

from app.association.organisation.queries import get_association
from app.devtools.bench import figures
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.actor import Role
from app.kernel.core.todo import NextStep, Task
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_world

pytestmark = pytest.mark.both_databases


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


def add_application(session, name, state):
    return create_application(session, state=state, answers=full_answers(initiative={"name": name}))


def add_initiatives(session, world, years):
    figures.seed_years(session, world.actor(world.director, Role.DIRECTOR), years, initiatives=1)


def list_names(page):
    return [link.text_content() for link in page.tree.xpath("//*[@class='list-name']/a")]


def list_step_urls(page):
    return page.tree.xpath("//*[@class='list-next']/a/@href")


def test_a_row_leads_to_the_readers_own_task(db_session, world, client, sign_in):
    path = "/ansokningar"
    application = add_application(db_session, "Vägen", ApplicationState.REGISTERED)
    sign_in(client, Role.DIRECTOR)
    (url,) = list_step_urls(client.get(path))

    assert url.startswith(f"/ansokningar/{application.id}/")
    assert url in client.get("/oversikt").tree.xpath("//main//a/@href")
    sign_in(client, Role.AUDITOR)
    assert list_step_urls(client.get(path)) == []


def test_a_step_leaves_out_the_name_that_the_row_shows():
    texts = ["Yttra er om Bron", "Lägg Bron på dagordningen", "Slutreglera Brons"]

    shortened = [NextStep(Task(text, "/"), is_overdue=False).format_beside("Bron") for text in texts]

    assert shortened == ["Yttra er", "Lägg på dagordningen", "Slutreglera Brons"]


@pytest.mark.parametrize(
    ("role", "names"),
    [
        (Role.DIRECTOR, {"Ny", "Hemlig", "Bron 2016"}),
        (Role.AUDITOR, {"Ny", "Hemlig", "Bron 2016"}),
        (Role.REGULAR, {"Hemlig", "Bron 2016"}),
        (Role.MEMBER, set()),
        (Role.APPLICANT, set()),
    ],
)
def test_each_role_sees_only_the_rows_that_it_may_open(db_session, world, client, sign_in, role, names):
    add_initiatives(db_session, world, range(2016, 2017))
    add_application(db_session, "Ny", ApplicationState.SUBMITTED)
    secret = add_application(db_session, "Hemlig", ApplicationState.ON_AGENDA)
    secret.case.confidentiality_provision = "26 kap. 1 § OSL"
    secret.case.confidentiality_authority, secret.case.confidentiality_marked_on = "Förbundet", date(2017, 2, 15)
    db_session.flush()
    sign_in(client, role)

    page = client.get("/ansokningar")

    assert sorted(list_names(page)) == sorted(names)
    assert {client.get(url).status_code for url in page.tree.xpath("//*[@class='list-name']/a/@href")} <= {200}


@pytest.mark.parametrize(
    ("query", "names"),
    [
        ("text=bron+2015", ["Bron 2015"]),
        ("text=skellefteå&standing=granted", ["Bron 2016", "Bron 2015"]),
        ("standing=pending", ["Brofästet"]),
        ("text=tunnel", []),
    ],
)
def test_the_filters_also_find_imported_grants(db_session, world, client, sign_in, query, names):
    add_initiatives(db_session, world, range(2015, 2017))
    add_application(db_session, "Brofästet", ApplicationState.SUBMITTED)
    sign_in(client, Role.DIRECTOR)
    assert list_names(client.get(f"/ansokningar?{query}")) == names

    sign_in(client, Role.APPLICANT)
    assert list_names(client.get(f"/ansokningar?{query}")) == []


def test_only_initiatives_are_listed_where_applications_are_turned_off(db_session, world, client, sign_in):
    add_initiatives(db_session, world, range(2016, 2017))
    add_application(db_session, "Ny", ApplicationState.SUBMITTED)
    get_association(db_session).hidden_features = ["applications"]
    db_session.flush()
    sign_in(client, Role.DIRECTOR)

    page = client.get("/insatser")

    assert (page.heading, list_names(page), list_step_urls(page)) == ("Insatser", ["Bron 2016"], [])


@pytest.mark.parametrize(
    ("address", "place"),
    [
        ("/insatser", "/ansokningar#insatser"),
        ("/insatser?sida=2", "/ansokningar?sida=2#avslutade"),
        ("/rapporter/laget", "/rapporter?ar=2017#uppfoljning"),
    ],
)
def test_a_shortcut_opens_the_list_for_the_same_readers(world, client, sign_in, address, place):
    sign_in(client, Role.AUDITOR)
    assert client.get(address).location == place

    sign_in(client, Role.MEMBER)
    assert client.get(address).status_code == 403


@pytest.mark.parametrize("path", ["/ansokningar", "/diarium", "/rapporter"])
def test_a_list_costs_as_many_statements_however_long_it_is(db_session, world, client, sign_in, counting, path):
    def count_after_adding(years):
        add_initiatives(db_session, world, years)
        for _ in years:
            for state in set(ApplicationState) - {ApplicationState.DRAFT}:
                add_application(db_session, "En av många", state)
        client.get(path)
        with counting() as statements:
            assert client.get(path).status_code == 200
        return len(statements)

    sign_in(client, Role.DIRECTOR)

    assert count_after_adding(range(2015, 2017)) == count_after_adding(range(2011, 2015))
