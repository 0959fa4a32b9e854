"""Who may edit which section and when: completion, paper, expired login, query counts."""

import pytest

from app.association.accounts.models import Person
from app.devtools.seed_applications import VAGEN_VIDARE
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Collaborator, CompletionPoint, CompletionRequest
from app.funding.applying.services import collaborators, drafts
from app.kernel.core import clock
from app.kernel.core.actor import Role
from tests.factories.applications import create_application
from tests.integration.funding.applying.applicant_acts import add_collaborator


def section_url(application, key):
    return f"/ansokningar/{application.id}/del/{key}"


@pytest.fixture
def writer(client, sign_in):
    return sign_in(client, Role.APPLICANT)


@pytest.fixture
def application_to_complete(db_session, writer):
    """A registered application with an open request to complete the need and the files."""
    application = create_application(db_session, state=ApplicationState.REGISTERED, actor=writer)
    db_session.add(
        Collaborator(
            application_id=application.id,
            person_id=writer.person_id,
            part=WriterPart.SUBMIT,
            added_at=clock.now(),
            added_by="Kansliet",
        )
    )
    request = CompletionRequest(
        application_id=application.id,
        number=1,
        before_number=1,
        due_on=clock.today(),
        sent_at=clock.now(),
        sent_by="Kansliet",
    )
    db_session.add(request)
    db_session.flush()
    for position, (key, text) in enumerate([("need", "Beskriv hur många det gäller."), ("files", "Bifoga stadgarna.")]):
        point = CompletionPoint(request_id=request.id, position=position, key=key, text=text)
        db_session.add(point)
    db_session.flush()
    return application


def test_requested_section_shows_what_to_complete_and_can_be_saved(client, db_session, application_to_complete):
    response = client.get(section_url(application_to_complete, "need"))
    assert "Kansliet ber om en komplettering" in response.words
    assert "Beskriv hur många det gäller." in response.words
    assert "ska kompletteras" in response.words

    form_values = {**response.form(section_url(application_to_complete, "need")), "need": "Det gäller 78 personer."}
    assert client.post(section_url(application_to_complete, "need"), data=form_values).status_code == 303
    assert queries.get_answers(db_session, application_to_complete.id)["need"]["need"] == "Det gäller 78 personer."


def test_a_part_that_is_not_asked_about_is_locked(client, db_session, application_to_complete):
    response = client.get(section_url(application_to_complete, "goals"))
    assert "ingår inte i begäran om komplettering" in response.words
    assert "låst" in response.words
    assert "Spara och fortsätt" not in response.text

    answer = client.post(section_url(application_to_complete, "goals"), data={"goals-0-goal": "Annat", "version": "1"})
    assert answer.status_code == 422
    assert "kan inte ändras" in answer.words
    assert queries.get_answers(db_session, application_to_complete.id)["goals"] == VAGEN_VIDARE["goals"]


def test_attachments_that_are_asked_for_can_be_added(client, application_to_complete):
    response = client.get(f"/ansokningar/{application_to_complete.id}/bilagor")

    assert "Bifoga stadgarna." in response.words
    assert "Lägg till bilagor" in response.words


def test_the_office_writes_what_came_on_paper(client, db_session, sign_in):
    office = sign_in(client, Role.ADMINISTRATOR)
    draft = drafts.create_draft(db_session, actor=office, on_paper=True)
    db_session.flush()

    form_values = {**client.get(section_url(draft, "need")).form(section_url(draft, "need")), "need": "Stöd"}
    assert client.post(section_url(draft, "need"), data=form_values).status_code == 303
    assert queries.get_answers(db_session, draft.id)["need"] == {"need": "Stöd"}


def test_office_cannot_access_applicants_draft(client, new_client, db_session, sign_in):
    draft = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    db_session.flush()
    office = new_client()
    sign_in(office, Role.DIRECTOR)

    assert office.get(section_url(draft, "need")).status_code == 404
    assert office.post(section_url(draft, "need"), data={"need": "Annat"}).status_code == 404


def test_typed_text_is_kept_when_login_has_expired(client, new_client, db_session, sign_in):
    draft = drafts.create_draft(db_session, actor=sign_in(client, Role.APPLICANT))
    db_session.flush()

    response = new_client().post(section_url(draft, "need"), data={"need": "En lång text"})

    assert response.status_code == 401
    assert response.value("kept-need") == "En lång text"


def test_section_query_count_does_not_grow_with_content(client, db_session, writer, counting):
    empty = drafts.create_draft(db_session, actor=writer)
    full = drafts.create_draft(db_session, actor=writer)
    for key, content in VAGEN_VIDARE.items():
        drafts.save_section(db_session, actor=writer, application_id=full.id, key=key, version=0, content=content)
    client.get(section_url(full, "goals"))
    query_counts = []
    for draft in (empty, full):
        with counting() as statements:
            client.get(section_url(draft, "goals"))
        query_counts.append(len(statements))

    assert query_counts[0] == query_counts[1]


def test_a_removed_colleague_keeps_the_text_and_learns_whom_to_ask(client, db_session, writer, sign_in, new_client):
    draft = drafts.create_draft(db_session, actor=writer)
    draft.name = "Vägen vidare"
    lead = db_session.get_one(Person, writer.person_id)
    lead.email = "lead@sokande.example"
    other_browser = new_client()
    other = sign_in(other_browser, Role.APPLICANT)
    colleague = db_session.get_one(Person, other.person_id)
    add_collaborator(db_session, draft, colleague, WriterPart.WRITE)
    url = section_url(draft, "need")
    form_values = {**other_browser.get(url).form(url), "need": "Det gäller\n78 personer.", "experience": "Goda."}

    collaborators.remove_collaborator(db_session, actor=writer, application_id=draft.id, person_id=other.person_id)
    response = other_browser.post(url, data=form_values)

    assert response.status_code == 404
    assert f"{lead.name} (lead@sokande.example), som kan bjuda in dig igen" in response.words
    assert "Det gäller\n78 personer.\n\nGoda.</textarea>" in response.text
    saving = other_browser.post(url, data=form_values, headers={"Accept": "application/json"})
    assert "arbetar inte längre med ansökan Vägen vidare" in saving.json["sentences"][0]
    stranger = new_client()
    sign_in(stranger, Role.APPLICANT)
    assert "lead@sokande.example" not in stranger.get(url).text


def test_writer_demoted_to_commenter_gets_typed_text_back(client, db_session, writer):
    draft = drafts.create_draft(db_session, actor=writer)
    url = section_url(draft, "need")
    form_values = {**client.get(url).form(url), "need": "Det gäller 78 personer."}
    queries.list_collaborators(db_session, draft.id)[0].part = WriterPart.COMMENT
    db_session.flush()

    response = client.post(url, data=form_values)

    assert response.status_code == 403
    assert "Det gäller 78 personer.</textarea>" in response.text
