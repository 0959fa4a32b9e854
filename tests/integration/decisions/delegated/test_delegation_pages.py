"""The pages of decisions outside meetings, without script."""

import pytest
from sqlalchemy import select

from app.association.organisation.models import Setting
from app.decisions.delegated import queries
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.meetings.agenda.models import WaitingMatter
from tests.factories import meetings as make

FORM = {
    "kind": "delegated",
    "decided_on": "2017-02-03",
    "heading": "Hyra av lokal",
    "ground": "Delegationsordningen punkt 3.2",
    "clauses-0": "hyra lokalen",
    "case_id": "0",
    "do": "save",
}
PATH = "/delegationsbeslut"


@pytest.fixture
def form(world):
    return FORM | {"decided_by_id": str(world.director.person_id)}


def test_a_decision_is_registered_read_and_downloaded(office, db_session, form):
    assert "Inga beslut 2017" in office.get(PATH, follow_redirects=True).words
    answer = office.post(f"{PATH}/nytt", data=form)

    assert answer.status_code == 303
    page = office.get(answer.location)
    assert page.heading == "Delegationsbeslut 1/2017"
    assert "Beslutet är inte anmält" in page.words
    assert "att hyra lokalen" in page.words
    file = office.get(f"{answer.location}/beslut.docx")
    assert file.data[:2] == b"PK"
    listed = office.get(PATH, follow_redirects=True).words
    assert "Inte klara 1 Hyra av lokal Delegationsbeslut 1/2017" in listed
    assert "Inga beslut 2017" in office.get(f"{PATH}?ar=2017&slag=urgent", follow_redirects=True).words
    office.post(f"{PATH}/nytt", data=form | {"heading": "Köp av dator"})
    assert "Inte klara 2" in office.get(f"{PATH}?ar=1999", follow_redirects=True).words


def test_invalid_form_shows_field_errors_and_keeps_the_input(office, db_session, form):
    page = office.post(f"{PATH}/nytt", data=form | {"decided_by_id": "0", "heading": ""})
    assert page.status_code == 422
    assert "Välj vem som har beslutat." in page.words

    page = office.post(f"{PATH}/nytt", data=form | {"ground": ""})
    assert page.status_code == 422
    assert "punkt i delegationsordningen" in page.words
    assert page.value("heading") == "Hyra av lokal"
    assert queries.list_unreported(db_session) == []


def test_rows_are_added_without_script(office, form):
    page = office.post(f"{PATH}/nytt", data=form | {"do": "add"})

    assert page.value("clauses-1") == ""


def test_rule_f17_k16_the_office_is_warned_while_a_decision_is_unreported(office, db_session, world, decide):
    decision = decide()
    assert f"Anmäl {decision.label}, Hyra av lokal" in office.get("/oversikt").words
    make.create_meeting(db_session, world)

    assert "Ett beslut utanför sammanträde väntar på att anmälas" in (office.get("/sammantraden/2017-02-24").words)
    assert f"Anmäl {decision.label}" in office.get("/oversikt").words
    decide(heading="Inköp")
    assert "2 beslut utanför sammanträde väntar" in office.get("/sammantraden/2017-02-24").words
    assert "Att anmäla" in office.get("/sammantraden/2017-02-24/dagordning").words
    first = db_session.scalars(select(WaitingMatter).order_by(WaitingMatter.id)).first()
    office.post("/sammantraden/2017-02-24/dagordning/vantar", data={"do": f"take:{first.id}"})
    words = office.get("/oversikt").words
    assert f"Anmäl {decision.label}" not in words
    assert "Anmäl Delegationsbeslut 2/2017" in words


def test_the_case_shows_its_decisions(office, decide):
    decision = decide()

    assert decision.label in office.get(f"/diarium/{decision.case_id}").words


def test_auditor_may_read_but_not_register_decisions(client, sign_in, decide, world):
    decision = decide()
    sign_in(client, Role.AUDITOR)

    assert client.get(f"{PATH}/{decision.id}").status_code == 200
    assert "Registrera ett beslut" not in client.get(PATH, follow_redirects=True).words
    assert client.get(f"{PATH}/nytt").status_code == 403
    assert client.get(f"{PATH}/999").status_code == 404


def test_applicant_may_not_read_decisions(client, sign_in, decide):
    decision = decide()
    sign_in(client, Role.APPLICANT)

    assert client.get(PATH).status_code == 403
    assert client.get(f"{PATH}/{decision.id}").status_code == 403


def test_the_link_for_an_urgent_decision_chooses_that_kind(office, db_session):
    db_session.add(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
    db_session.flush()
    (link,) = office.get("/per-capsulam/ny").tree.xpath('//main//a[contains(., "brådskande")]/@href')

    assert office.get(link).form()["kind"] == "urgent"
    assert office.get(f"{PATH}/nytt").form()["kind"] == "delegated"
