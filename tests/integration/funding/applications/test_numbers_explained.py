"""A number that only looks like a personnummer is refused until it is explained."""

from __future__ import annotations

from io import BytesIO

import pytest
from sqlalchemy import select

from app.funding.applications.domain import ApplicationState
from app.funding.applying.services import drafts
from app.kernel.core.actor import Role
from app.kernel.database.audit_log import AuditEntry
from tests.factories.applications import create_application
from tests.factories.people import create_person, create_world
from tests.integration.funding.applying.applicant_acts import PDF
from tests.integration.funding.preparation.preparing_acts import in_preparation, opinion_of

pytestmark = pytest.mark.usefixtures("clock")
NUMBER = "811228-9874"
WHAT = "vårt diarienummer"


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


@pytest.fixture
def application(db_session, world):
    return in_preparation(db_session, world)


def said(session):
    return session.scalars(
        select(AuditEntry.sentence).where(AuditEntry.sentence.endswith(WHAT))
    ).all()


def test_a_member_says_what_a_number_in_the_opinion_is(
    client, sign_in, db_session, world, application
):
    sign_in(client, world.group_users[0])
    address = f"/ansokningar/{application.id}/beredning/yttrande"
    text = f"Se {NUMBER}."

    refused = client.post(address, data=client.get(address).form() | {"text": text})
    saved = client.post(address, data=refused.form() | {"what_number": WHAT})

    assert refused.status_code == 422
    assert "Skriv vad det är" in refused.words
    assert saved.status_code == 303
    assert opinion_of(db_session, application, 0).text == text
    assert said(db_session) == [
        f"angav att det som ser ut som personnummer i yttrandet är något annat: {WHAT}"
    ]
    again = client.get(address)
    assert "Skriv vad det är" not in again.words
    assert client.post(address, data=again.form() | {"text": f"{text} Ja."}).status_code == 303


def test_the_answer_itself_holds_no_number(client, sign_in, db_session, world, application):
    sign_in(client, world.group_users[0])
    address = f"/ansokningar/{application.id}/beredning/yttrande"
    typed = {"text": f"Se {NUMBER}.", "what_number": f"Numret till Ann, {NUMBER}"}

    refused = client.post(address, data=client.get(address).form() | typed)

    assert refused.status_code == 422
    assert "Skriv inget personnummer här" in refused.words
    assert opinion_of(db_session, application, 0).text == ""


def test_a_request_for_completion_goes_out_whole_when_its_number_is_explained(
    client, sign_in, outbox, db_session, world
):
    fatima = create_person(db_session, "Fatima Hadad", email="fatima@norrsele.example")
    made = create_application(db_session, applicant=fatima, state=ApplicationState.SUBMITTED)
    sign_in(client, world.director)
    address = f"/ansokningar/{made.id}/komplettering/ny"
    typed = {"point_budget": f"Ta bort {NUMBER}."}

    refused = client.post(address, data=client.get(address).form() | typed)
    assert refused.status_code == 422
    assert NUMBER in refused.words
    assert not [one for one in outbox() if one.heading.startswith("Komplettera")]
    client.post(address, data=refused.form() | {"what_number": WHAT})

    (mail,) = [one for one in outbox() if one.heading.startswith("Komplettera")]
    assert f"Ta bort {NUMBER}." in mail.body
    assert "bifogad som Word-dokument" in mail.body
    assert mail.attachments


@pytest.mark.parametrize(
    ("page", "field"),
    [("beredning/stallningstagande", "notes"), ("forslag", "conditions"), ("avskriv", "reason")],
)
def test_the_office_says_what_a_number_is(client, sign_in, world, application, page, field):
    sign_in(client, world.director)
    address = f"/ansokningar/{application.id}/{page}"
    values = client.get(address).form() | {field: f"Enligt {NUMBER}", "do": "save"}

    refused = client.post(address, data=values)
    assert refused.status_code == 422
    saved = client.post(address, data=refused.form() | {"what_number": WHAT, "do": "save"})

    assert saved.status_code == 303


def test_a_number_in_the_name_of_an_attachment_is_asked_about(client, sign_in, db_session):
    made = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    address = f"/ansokningar/{made.id}/bilagor"

    def add(**typed):
        file = (BytesIO(PDF), f"Avtal {NUMBER}.pdf")
        return client.post(address, data=client.get(address).form() | {"file": file} | typed)

    refused = add()
    assert refused.status_code == 422
    assert f"Filens namn innehåller {NUMBER}" in refused.words
    assert add(what_number=WHAT).status_code == 303


def test_the_log_keeps_what_the_applicant_says_that_a_number_is(client, sign_in, db_session):
    made = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    address = f"/ansokningar/{made.id}/del/need"
    typed = client.get(address).form() | {"need": f"Se {NUMBER}", "do": "save"}

    refused = client.post(address, data=typed)
    answer = refused.form() | {"no_personal_numbers": NUMBER, "what_number": WHAT, "do": "save"}

    assert refused.status_code == 422
    assert client.post(address, data=answer).status_code == 303
    (told,) = said(db_session)
    assert told.endswith(f"inte är personnummer: {WHAT}")
