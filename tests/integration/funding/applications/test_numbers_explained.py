"""A number that only looks like a personnummer is refused until it is explained."""

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.services import drafts
from app.kernel.core.actor import Role
from app.kernel.database.audit_log import AuditEntry
from tests.factories.applications import create_application
from tests.factories.people import create_person, create_world
from tests.integration.funding.applying.applicant_acts import PDF
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation, snapshot_opinion

pytestmark = pytest.mark.usefixtures("clock")
NUMBER = "811228-9874"
EXPLANATION = "vårt diarienummer"


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


@pytest.fixture
def application(db_session, world):
    return create_application_in_preparation(db_session, world)


def list_logged_explanations(session):
    return session.scalars(select(AuditEntry.sentence).where(AuditEntry.sentence.endswith(EXPLANATION))).all()


def test_member_can_explain_number_in_opinion(client, sign_in, db_session, world, application):
    sign_in(client, world.group_users[0])
    url = f"/ansokningar/{application.id}/beredning/yttrande"
    text = f"Se {NUMBER}."

    refused = client.post(url, data=client.get(url, follow_redirects=True).form() | {"text": text})
    saved = client.post(url, data=refused.form() | {"what_number": EXPLANATION})

    assert refused.status_code == 422
    assert "Skriv vad det är" in refused.words
    assert saved.status_code == 303
    assert snapshot_opinion(db_session, application, 0).text == text
    assert list_logged_explanations(db_session) == [
        f"angav att det som ser ut som personnummer i yttrandet är något annat: {EXPLANATION}"
    ]
    again = client.get(url, follow_redirects=True)
    assert "Skriv vad det är" not in again.words
    assert client.post(url, data=again.form() | {"text": f"{text} Ja."}).status_code == 303


def test_explanation_may_not_contain_personnummer(client, sign_in, db_session, world, application):
    sign_in(client, world.group_users[0])
    url = f"/ansokningar/{application.id}/beredning/yttrande"
    form_values = {"text": f"Se {NUMBER}.", "what_number": f"Numret till Ann, {NUMBER}"}

    refused = client.post(url, data=client.get(url, follow_redirects=True).form() | form_values)

    assert refused.status_code == 422
    assert "Skriv inget personnummer här" in refused.words
    assert snapshot_opinion(db_session, application, 0).text == ""


def test_a_request_for_completion_goes_out_whole_when_its_number_is_explained(
    client, sign_in, outbox, db_session, world
):
    fatima = create_person(db_session, "Fatima Hadad", email="fatima@norrsele.example")
    application = create_application(db_session, applicant=fatima, state=ApplicationState.SUBMITTED)
    sign_in(client, world.director)
    url = f"/ansokningar/{application.id}/komplettering/ny"
    form_values = {"point_budget": f"Ta bort {NUMBER}."}

    refused = client.post(url, data=client.get(url).form() | form_values)
    assert refused.status_code == 422
    assert NUMBER in refused.words
    assert not [email for email in outbox() if email.heading.startswith("Komplettera")]
    client.post(url, data=refused.form() | {"what_number": EXPLANATION})

    (mail,) = [email for email in outbox() if email.heading.startswith("Komplettera")]
    assert f"Ta bort {NUMBER}." in mail.body
    assert "bifogad." in mail.body
    assert mail.attachments


@pytest.mark.parametrize(("page", "field"), [("forslag", "conditions"), ("avskriv", "reason")])
def test_office_can_explain_number(client, sign_in, world, application, page, field):
    sign_in(client, world.director)
    url = f"/ansokningar/{application.id}/{page}"
    values = client.get(url).form() | {field: f"Enligt {NUMBER}", "do": "save"}

    refused = client.post(url, data=values)
    assert refused.status_code == 422
    saved = client.post(url, data=refused.form() | {"what_number": EXPLANATION, "do": "save"})

    assert saved.status_code == 303


def test_office_can_explain_a_number_at_the_groups_meeting(client, sign_in, db_session, world):
    create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15))
    sign_in(client, world.director)
    url = "/ansokningar/grupper/1"

    refused = client.post(url, data=client.get(url).form(url) | {"round1-notes": f"Enligt {NUMBER}"})
    saved = client.post(url, data=refused.form(url) | {"round1-what_number": EXPLANATION})

    assert (refused.status_code, saved.status_code) == (422, 303)


def test_a_number_in_the_name_of_an_attachment_is_asked_about(client, sign_in, db_session):
    draft = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    url = f"/ansokningar/{draft.id}/bilagor"

    def add(**typed):
        file = (BytesIO(PDF), f"Avtal {NUMBER}.pdf")
        return client.post(url, data=client.get(url).form() | {"file": file} | typed)

    refused = add()
    assert refused.status_code == 422
    assert f"Filens namn innehåller {NUMBER}" in refused.words
    assert add(what_number=EXPLANATION).status_code == 303


def test_applicants_explanation_of_number_is_logged(client, sign_in, db_session):
    draft = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    url = f"/ansokningar/{draft.id}/del/need"
    form_values = client.get(url).form() | {"need": f"Se {NUMBER}", "do": "save"}

    refused = client.post(url, data=form_values)
    answer = refused.form() | {"no_personal_numbers": NUMBER, "what_number": EXPLANATION, "do": "save"}

    assert refused.status_code == 422
    assert client.post(url, data=answer).status_code == 303
    (log_message,) = list_logged_explanations(db_session)
    assert log_message.endswith(f"inte är personnummer: {EXPLANATION}")
