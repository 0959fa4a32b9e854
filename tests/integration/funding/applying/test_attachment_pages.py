"""The attachments' page, and remarks between those who write."""

import io

import pytest

from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Collaborator
from app.funding.applications.queries import list_attachments
from app.funding.applying.services import drafts
from app.kernel.core import clock
from app.kernel.core.actor import Role
from tests.factories.applications import create_application

PDF = b"%PDF-1.7\n%\xe2\xe3\xcf\xd3\n1 0 obj\nendobj\n%%EOF\n"


@pytest.fixture
def writer(db_session, client, sign_in):
    return sign_in(client, Role.APPLICANT)


@pytest.fixture
def draft(db_session, writer):
    application = drafts.create_draft(db_session, actor=writer)
    db_session.flush()
    return application


def section_url(draft, key):
    return f"/ansokningar/{draft.id}/del/{key}"


def add_collaborator(session, application, person_id, part):
    session.add(
        Collaborator(
            application_id=application.id, person_id=person_id, part=part, added_at=clock.now(), added_by="Fatima"
        )
    )
    session.flush()


def test_remarks_are_written_and_settled_on_a_part(client, draft):
    url = f"{section_url(draft, 'need')}/kommentar"
    assert client.post(url, data={"text": ""}).status_code == 422
    refused = client.post(url, data={"text": "Anna 811228-9874"})
    assert refused.value("text") == "Anna 811228-9874"
    client.post(url, data={"text": "Räcker det?"})
    response = client.get(section_url(draft, "need"))
    assert "Räcker det?" in response.words
    assert "1 kommentar" in response.words

    settle = f"/ansokningar/{draft.id}/kommentar/1/klar"
    assert client.post(settle).location.endswith(section_url(draft, "need"))
    assert "Klara kommentarer" in client.get(section_url(draft, "need")).words
    client.post(f"{section_url(draft, 'files')}/kommentar", data={"text": "a"})
    client.post(f"{section_url(draft, 'files')}/kommentar", data={"text": "Vilket intyg?"})
    assert "2 kommentarer" in client.get(section_url(draft, "need")).words
    assert client.post(f"/ansokningar/{draft.id}/kommentar/2/klar").location.endswith("bilagor")


def upload(client, draft, *names, title=""):
    files = [(io.BytesIO(PDF), name) for name in names]
    return client.post(
        f"/ansokningar/{draft.id}/bilagor", data={"file": files, "title": title}, content_type="multipart/form-data"
    )


def test_attachments_are_added_downloaded_and_removed(client, draft):
    url = f"/ansokningar/{draft.id}/bilagor"
    assert "Inga bilagor ännu." in client.get(url).words
    assert upload(client, draft, "avsikt.pdf", title="Avsiktsförklaring").status_code == 303
    assert upload(client, draft, "a.pdf", "b.pdf").status_code == 303
    assert "Avsiktsförklaring" in client.get(url).words
    assert "3 bilagor" in client.get(url).words

    assert client.get(f"{url}/1").data == PDF
    assert "följer inte längre" in client.get(f"{url}/1/ta-bort").words
    assert client.post(f"{url}/1/ta-bort").status_code == 303
    assert client.get(f"{url}/1").status_code == 404


def test_one_bad_file_keeps_all_of_them_out(client, draft):
    answer = upload(client, draft, "a.pdf", "program.exe")

    assert answer.status_code == 422
    assert "program.exe kan inte tas emot" in answer.words
    assert "Inga bilagor ännu." in answer.words
    assert upload(client, draft).status_code == 422


def test_every_file_that_is_refused_is_named(client, draft):
    files = [(io.BytesIO(PDF), "program.exe"), (io.BytesIO(PDF[:25]), "halv.pdf")]
    answer = client.post(f"/ansokningar/{draft.id}/bilagor", data={"file": files}, content_type="multipart/form-data")

    assert answer.status_code == 422
    assert "program.exe kan inte tas emot" in answer.words
    assert "halv.pdf går inte att öppna: slutet av den saknas" in answer.words


def test_title_of_several_files_prefixes_their_names(client, draft):
    upload(client, draft, "norsjo_kommun.pdf", "regionen.pdf", title="Avsiktsförklaring")

    page_text = client.get(f"/ansokningar/{draft.id}/bilagor").words
    assert "Avsiktsförklaring, norsjo kommun" in page_text
    assert "Avsiktsförklaring, regionen" in page_text


def test_attachments_of_submitted_application_cannot_be_changed(client, db_session, writer, draft):
    upload(client, draft, "a.pdf")
    sent = create_application(db_session, state=ApplicationState.SUBMITTED, actor=writer)
    add_collaborator(db_session, sent, writer.person_id, WriterPart.SUBMIT)

    url = f"/ansokningar/{sent.id}/bilagor"
    assert "Lägg till bilagor" not in client.get(url).words
    assert client.get(f"{url}/1/ta-bort").status_code == 404
    assert upload(client, sent, "b.pdf").status_code == 422


def test_text_in_the_place_of_a_file_is_refused(client, db_session, draft):
    answer = client.post(f"/ansokningar/{draft.id}/bilagor", data={"file": "budget.pdf"})

    assert (answer.status_code, list(list_attachments(db_session, draft.id))) == (422, [])
