"""The pages of questions per capsulam, without script."""

from io import BytesIO

import pytest

from app.association.organisation.models import Setting
from app.decisions.per_capsulam import queries
from app.decisions.per_capsulam.domain import PcState
from app.kernel.core.actor import Role
from tests.factories.people import PASSWORD
from tests.support.oidc_provider import bind
from tests.support.second_factor import code_for

PATH = "/per-capsulam"
FORM = {
    "considered": "y",
    "heading": "Medfinansiering av föräldrakurs",
    "reason": "Kommunen behöver besked.",
    "clauses-0": "bevilja 180 000 kr",
    "deadline": "2017-02-22",
    "case_id": "0",
    "do": "save",
}
PDF = b"%PDF-1.4\n%%EOF\n"


def test_rule_pc_pages_warn_and_block_new_questions_while_the_form_is_off(office, db_session, world):
    db_session.get_one(Setting, "per_capsulam").value = False
    page = office.get(PATH, follow_redirects=True)
    assert "Förbundet använder inte beslut per capsulam." in page.words
    assert "Förbered en fråga" not in page.words
    assert office.get(f"{PATH}/ny").location == PATH
    assert "Formen saknar stöd i lagen" in office.get("/forbundet/installningar").words


def test_rule_pc_from_the_draft_to_the_question_that_is_sent(office, db_session, world):
    assert "Formen är rättsligt osäker" in office.get(f"{PATH}/ny").words
    missing = office.post(f"{PATH}/ny", data=FORM | {"considered": ""})
    assert missing.status_code == 422
    assert "övervägt ett kort sammanträde" in missing.words
    assert office.post(f"{PATH}/ny", data=FORM | {"do": "add"}).form()["clauses-1"] == ""
    papers = office.post(f"{PATH}/ny", data=FORM).location
    question_url = papers.removesuffix("/handlingar")
    upload = {"file": (BytesIO(PDF), "Ansökan.pdf"), "title": ""}
    assert office.post(papers, data=upload).location == papers
    assert "Ansökan" in office.get(papers).words
    assert office.post(papers, data={}).status_code == 422
    assert office.post(f"{papers}/1/ta-bort").location == papers
    office.post(papers, data={"file": (BytesIO(PDF), "Ansökan.pdf"), "title": "Ansökan 2017"})
    edited = office.get(f"{question_url}/andra")
    assert edited.value("heading") == FORM["heading"]
    assert office.post(f"{question_url}/andra", data=FORM | {"do": "add"}).status_code == 200
    assert office.post(f"{question_url}/andra", data=FORM | {"heading": ""}).status_code == 422
    stale_form = office.get(f"{question_url}/skicka").form() | {"nobody_recused": "y"}
    assert office.post(f"{question_url}/andra", data=FORM | {"background": "Oläst"}).location == question_url
    assert (
        "Åtgärden utfördes inte" in office.post(f"{question_url}/skicka", data=stale_form, follow_redirects=True).words
    )
    assert "Granska och skicka frågan" in office.get(question_url).words
    assert "Ersättare svarar inte" in office.get(f"{question_url}/skicka").words
    refused = office.post(f"{question_url}/skicka", data={})
    assert refused.status_code == 422
    assert "ingen ordinarie ledamot är jävig" in refused.words
    assert office.post(f"{question_url}/skicka", data={"nobody_recused": "y"}).location == question_url
    for after in ("andra", "handlingar", "skicka"):
        assert office.get(f"{question_url}/{after}").location == question_url
    assert office.get(f"{question_url}/beslut.docx").location == question_url
    (paper,) = queries.get_question(db_session, 1).papers
    assert office.get(f"{papers}/{paper.id}").data == PDF
    assert office.get(f"{question_url}/svara").status_code == 403


def test_rule_pc_from_the_question_to_the_decision(office, new_client, sign_in, db_session, world, sent_question):
    question_url = f"{PATH}/{sent_question.id}"
    for number, user in enumerate(world.board_users[:5]):
        voter_browser = new_client()
        sign_in(voter_browser, user)
        assert "Svara på frågan per capsulam" in voter_browser.get("/oversikt").words
        assert "Vad de andra har svarat visas när" in voter_browser.get(question_url).words
        answer = voter_browser.get(f"{question_url}/svara")
        assert "Lägg till en passnyckel eller en autentiseringsapp" in answer.words
        code = code_for(db_session, user)
        values = {"form": "yes", "matter": "yes", "password": PASSWORD, "code": code}
        if number == 0:
            assert voter_browser.post(f"{question_url}/svara", data=values | {"code": ""}).status_code == 422
            assert voter_browser.post(f"{question_url}/svara", data=values | {"matter": ""}).status_code == 422
        assert voter_browser.post(f"{question_url}/svara", data=values).location == question_url
        assert "Ja till formen" in voter_browser.get(question_url).words
        assert voter_browser.get(f"{question_url}/svara").location == question_url or number < 4

    question = queries.get_question(db_session, sent_question.id)
    assert question.state is PcState.DECIDED
    page = office.get(question_url)
    assert "Per capsulam 1/2017" in page.words
    assert "Beslutet är inte anmält" in page.words
    assert office.get(f"{question_url}/beslut.docx").data[:2] == b"PK"
    assert "Anmäl Per capsulam 1/2017" in office.get("/oversikt").words
    assert "Per capsulam 1/2017" in office.get(PATH, follow_redirects=True).words
    assert office.get(f"{question_url}/aterta").location == question_url
    assert "Per capsulam 1/2017" in office.get(f"/diarium/{question.case_id}").words


def test_question_is_withdrawn_on_its_page(office, db_session, sent_question):
    question_url = f"{PATH}/{sent_question.id}"
    assert "får veta det" in office.get(f"{question_url}/aterta").words
    assert office.post(f"{question_url}/aterta", data={"reason": ""}).status_code == 422
    assert office.post(f"{question_url}/aterta", data={"reason": "Fel belopp."}).location == question_url
    page = office.get(question_url)
    assert "Återtaget" in page.words
    assert "Planera ett sammanträde" in page.words


def test_only_the_office_sees_a_draft(client, sign_in, db_session, world, draft):
    question_url = f"{PATH}/{draft(clauses=[]).id}"
    sign_in(client, world.chair)
    assert client.get(question_url).status_code == 403
    assert client.get(PATH, follow_redirects=True).tree.find_class("list-row") == []
    sign_in(client, Role.DIRECTOR)
    assert "Skriv förslaget till beslut" in client.get(question_url).words
    assert "Utkast" in client.get(PATH, follow_redirects=True).words


@pytest.mark.parametrize("role", [Role.APPLICANT, Role.MEMBER])
def test_applicants_and_group_members_may_not_see_questions(client, sign_in, world, sent_question, role):
    sign_in(client, role)
    for address in (PATH, f"{PATH}/{sent_question.id}", f"{PATH}/{sent_question.id}/svara"):
        assert client.get(address).status_code == 403


def test_list_query_count_does_not_grow_with_questions(office, db_session, draft, counting):
    office.get("/sammantraden/beslut")
    draft()
    with counting() as few:
        office.get("/sammantraden/beslut")
    for number in range(5):
        draft(heading=f"Fråga {number}")
    with counting() as many:
        office.get("/sammantraden/beslut")
    assert len(many) == len(few)


@pytest.mark.oidc
def test_an_answer_outlasts_a_failed_eid_and_is_then_confirmed(
    sent_question, provider, as_user, db_session, world, clock
):
    bind(db_session, world.chair)
    chair, path = as_user(world.chair), f"{PATH}/{sent_question.id}/svara"
    typed = {"form": "yes", "matter": "no", "statement": "För dyrt."}
    assert chair.post(path, data=chair.get(path).form()).status_code == 422
    provider.set_scene(down="/eid")
    unavailable = chair.post(path, data=chair.get(path).form() | typed)
    again = chair.post(path, data=unavailable.form(path))
    clock.move(minutes=1)
    cancelled = provider.visit(chair, path, again.form(), error="access_denied")

    provider.visit(chair, path, cancelled.form())

    (answer,) = queries.get_question(db_session, sent_question.id).counted
    assert (answer.matter, answer.statement, answer.assurance) == ("no", "För dyrt.", "eid")
