"""An applicant's text answers, questions and deadline extensions are registered."""

from datetime import date
from functools import partial

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink
from app.association.register import queries as register
from app.association.register.domain.records import RecordDirection
from app.documents.files import queries as stored
from app.documents.files import services as files
from app.funding.applications.domain.states import ApplicationState, CompletionState
from app.funding.applying.services import questions, submissions
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.applications import full_answers
from tests.integration.funding.applications.handling import application_url
from tests.integration.funding.applying.applicant_acts import open_call

S = ApplicationState
LATER = date(2017, 3, 15)


@pytest.fixture
def applicant(new_client, sign_in, fatima):
    """The applicant's browser."""
    browser = new_client()
    sign_in(browser, fatima)
    return browser


@pytest.fixture
def browser(client, sign_in, world):
    """The office's browser."""
    sign_in(client, world.director)
    return client


def post(browser, url, **data):
    """Post a form, follow redirects and return the resulting HTML."""
    return browser.post(url, data=data, follow_redirects=True).text


def list_text_records(session, application):
    """Return direction, summary and text of each plain-text record in the case."""
    return [
        (record.direction, record.content, read_text_file(session, file))
        for record in register.list_records(session, application.case_id)
        for file in record.files
        if file.media_type == "text/plain"
    ]


def read_text_file(session, file):
    return files.read_content(stored.get_file_version(session, file.id)).decode()


def test_a_request_is_answered_with_words_alone(applicant, browser, db_session, make, ask):
    application = make()
    request = ask(application)
    url = f"{application_url(application)}/komplettering/1"
    assert "Ingenting är ändrat" in post(applicant, f"{url}/svara", text="")

    answer_text = "Vi har inga lokaler: alla möts hos kommunen."
    assert "Kompletteringen är skickad." in post(applicant, f"{url}/svara", text=answer_text)
    db_session.refresh(request)
    assert (request.state, request.answer_text) == (CompletionState.ANSWERED, answer_text)
    assert answer_text in browser.get(f"{application_url(application)}/skillnad/2").text
    registered = "Komplettering av ansökan, version 2"
    assert list_text_records(db_session, application) == [(RecordDirection.IN, registered, f"{answer_text}\n")]


def test_a_question_is_registered_answered_and_mailed(applicant, browser, db_session, make, outbox):
    application = make()
    url = f"{application_url(application)}/fragor"
    assert "Väntar på svar" in post(applicant, url, text="Kan vi byta startdag?")
    assert "Svara på frågan om ansökan Vägen vidare" in browser.get("/oversikt").text

    assert "Ja, skriv" in post(browser, f"{url}/1", text="Ja, skriv den nya i en komplettering.")
    question, answer = list_text_records(db_session, application)
    assert question == (RecordDirection.IN, "Fråga från den sökande", "Fatima Hadad:\n\nKan vi byta startdag?\n")
    assert answer[:2] == (RecordDirection.OUT, "Svar på den sökandes fråga")
    email = outbox()[-1]
    assert email.recipient == "fatima@medlefors.example"
    assert "Ja, skriv den nya" in email.body
    assert "/svara/konto/" in email.body  # she has not chosen a password
    assert db_session.scalars(select(EntryLink.target)).one() == url
    assert "Frågan är besvarad." in browser.get(f"{url}/1", follow_redirects=True).text


def test_more_time_moves_the_last_day_of_the_completion(applicant, browser, db_session, make, ask, outbox):
    application = make()
    request = ask(application)
    url = f"{application_url(application)}/fragor"
    early = post(applicant, url, text="Vi hinner inte.", wanted_until="2017-03-01")
    assert "innebär ingen förlängning" in early

    post(applicant, url, text="Ekonomen är sjuk.", wanted_until="2017-03-15")
    form = browser.get(f"{url}/1").form()
    assert form["given_until"] == "2017-03-15"
    browser.post(f"{url}/1", data={**form, "text": "Det går bra."})
    db_session.refresh(request)
    assert request.due_on == LATER
    assert "Ny sista dag är den 15 mars 2017." in outbox()[-1].body


def test_question_about_draft_is_registered_on_submission(applicant, browser, db_session, make, applicant_actor):
    call = open_call(db_session, closes_on=date(2017, 2, 28))
    draft = make(S.DRAFT, call_id=call.id, answers=full_answers())
    url = f"{application_url(draft)}/fragor"
    post(applicant, url, text="Får två kommuner söka ihop?", wanted_until="2017-03-15")
    assert browser.get(application_url(draft)).status_code == 404
    post(browser, f"{url}/1", text="Ja.", given_until="2017-03-15")
    db_session.refresh(draft)
    assert draft.reopened_until == LATER

    submissions.submit_application(db_session, actor=applicant_actor, application_id=draft.id)
    contents = [record[1] for record in list_text_records(db_session, draft)]
    assert contents == ["Fråga från den sökande", "Svar på den sökandes fråga"]


def test_others_neither_read_nor_ask(new_client, sign_in, db_session, make, world):
    application = make()
    stranger = new_client()
    sign_in(stranger, world.chair)
    assert stranger.get(f"{application_url(application)}/fragor").status_code in {403, 404}
    assert questions.find_current_deadline(db_session, application) is None


def test_the_office_answers_and_does_not_ask(browser, make):
    page = f"{application_url(make())}/fragor"
    assert browser.post(page, data={"text": "Hej"}).status_code == 404


def test_invalid_answers_to_question_are_refused(db_session, make, applicant_actor, world):
    draft = make(S.DRAFT, call_id=open_call(db_session).id, answers=full_answers())
    question = questions.ask_question(db_session, actor=applicant_actor, application_id=draft.id, text="När?")
    answer = partial(
        questions.answer_question,
        db_session,
        actor=world.actor(world.director, Role.DIRECTOR),
        application_id=draft.id,
        question_id=question.id,
        text="I mars.",
    )

    def refusal_code(**values):
        with pytest.raises(DomainError) as refused:
            answer(**values)
        return refused.value.code

    assert refusal_code(text=" ") == "question.empty"
    assert refusal_code(given_until=date(2017, 2, 14)) == "question.day_over"
    submissions.submit_application(db_session, actor=applicant_actor, application_id=draft.id)
    assert [record[1] for record in list_text_records(db_session, draft)] == ["Fråga från den sökande"]
    assert refusal_code(given_until=LATER) == "question.nothing_to_extend"
    answer()
    assert refusal_code() == "question.answered"
