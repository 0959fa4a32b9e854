"""An applicant's text answers, questions and deadline extensions are registered."""

from __future__ import annotations

from datetime import date
from functools import partial

import pytest

from app.association.register import queries as register
from app.association.register.domain import RecordDirection
from app.documents.files import queries as stored
from app.documents.files import services as files
from app.funding.applications.domain import ApplicationState, CompletionState
from app.funding.applying.services import questions, submissions
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories.applications import full_answers
from tests.integration.funding.applications.handling import page_of
from tests.integration.funding.applying.applicant_acts import open_call

S = ApplicationState
LATER = date(2017, 3, 15)


@pytest.fixture
def applicant(new_client, sign_in, fatima):
    """The applicant's browser."""
    made = new_client()
    sign_in(made, fatima)
    return made


@pytest.fixture
def browser(client, sign_in, world):
    """The office's browser."""
    sign_in(client, world.director)
    return client


def post(browser, address, **data):
    """Post a form, follow redirects and return the resulting HTML."""
    return browser.post(address, data=data, follow_redirects=True).text


def texts(session, found):
    """Return direction, summary and text of each plain-text record in the case."""
    return [
        (one.direction, one.content, content_of(session, file))
        for one in register.list_records(session, found.case_id)
        for file in one.files
        if file.media_type == "text/plain"
    ]


def content_of(session, file):
    return files.read_content(stored.get_file_version(session, file.id)).decode()


def test_a_request_is_answered_with_words_alone(applicant, browser, db_session, make, ask):
    found = make()
    made = ask(found)
    page = f"{page_of(found)}/komplettering/1"
    assert "Ingenting är ändrat" in post(applicant, f"{page}/svara", text="")

    said = "Vi har inga lokaler: alla möts hos kommunen."
    assert "Kompletteringen är skickad." in post(applicant, f"{page}/svara", text=said)
    db_session.refresh(made)
    assert (made.state, made.answer_text) == (CompletionState.ANSWERED, said)
    assert said in browser.get(f"{page_of(found)}/skillnad/2").text
    registered = "Komplettering av ansökan, version 2"
    assert texts(db_session, found) == [(RecordDirection.IN, registered, f"{said}\n")]


def test_a_question_is_registered_answered_and_mailed(applicant, browser, db_session, make, outbox):
    found = make()
    page = f"{page_of(found)}/fragor"
    assert "Väntar på svar" in post(applicant, page, text="Kan vi byta startdag?")
    assert "Svara på frågan om ansökan Vägen vidare" in browser.get("/oversikt").text

    assert "Ja, skriv" in post(browser, f"{page}/1", text="Ja, skriv den nya i en komplettering.")
    question, answer = texts(db_session, found)
    assert question == (
        RecordDirection.IN,
        "Fråga från den sökande",
        "Fatima Hadad:\n\nKan vi byta startdag?\n",
    )
    assert answer[:2] == (RecordDirection.OUT, "Svar på den sökandes fråga")
    letter = outbox()[-1]
    assert letter.recipient == "fatima@medlefors.example"
    assert "Ja, skriv den nya" in letter.body
    assert f"{page_of(found)}/fragor" in letter.body
    assert "Frågan är besvarad." in browser.get(f"{page}/1", follow_redirects=True).text


def test_more_time_moves_the_last_day_of_the_completion(
    applicant, browser, db_session, make, ask, outbox
):
    found = make()
    made = ask(found)
    page = f"{page_of(found)}/fragor"
    early = post(applicant, page, text="Vi hinner inte.", wanted_until="2017-03-01")
    assert "innebär ingen förlängning" in early

    post(applicant, page, text="Ekonomen är sjuk.", wanted_until="2017-03-15")
    form = browser.get(f"{page}/1").form()
    assert form["given_until"] == "2017-03-15"
    browser.post(f"{page}/1", data={**form, "text": "Det går bra."})
    db_session.refresh(made)
    assert made.due_on == LATER
    assert "Ny sista dag är den 15 mars 2017." in outbox()[-1].body


def test_a_draft_is_asked_about_before_it_has_a_case(
    applicant, browser, db_session, make, applicant_actor
):
    call = open_call(db_session, closes_on=date(2017, 2, 28))
    found = make(S.DRAFT, call_id=call.id, answers=full_answers())
    page = f"{page_of(found)}/fragor"
    post(applicant, page, text="Får två kommuner söka ihop?", wanted_until="2017-03-15")
    assert browser.get(page_of(found)).status_code == 404
    post(browser, f"{page}/1", text="Ja.", given_until="2017-03-15")
    db_session.refresh(found)
    assert found.reopened_until == LATER

    submissions.submit_application(db_session, actor=applicant_actor, application_id=found.id)
    contents = [one[1] for one in texts(db_session, found)]
    assert contents == ["Fråga från den sökande", "Svar på den sökandes fråga"]


def test_others_neither_read_nor_ask(new_client, sign_in, db_session, make, world):
    found = make()
    stranger = new_client()
    sign_in(stranger, world.chair)
    assert stranger.get(f"{page_of(found)}/fragor").status_code in {403, 404}
    assert questions.find_current_deadline(db_session, found) is None


def test_the_office_answers_and_does_not_ask(browser, make):
    page = f"{page_of(make())}/fragor"
    assert browser.post(page, data={"text": "Hej"}).status_code == 404


def test_what_cannot_be_answered_is_refused(db_session, make, applicant_actor, world):
    found = make(S.DRAFT, call_id=open_call(db_session).id, answers=full_answers())
    asked = questions.ask_question(
        db_session, actor=applicant_actor, application_id=found.id, text="När?"
    )
    answer = partial(
        questions.answer_question,
        db_session,
        actor=world.actor(world.director, Role.DIRECTOR),
        application_id=found.id,
        question_id=asked.id,
        text="I mars.",
    )

    def refusal(**values):
        with pytest.raises(DomainError) as refused:
            answer(**values)
        return refused.value.code

    assert refusal(text=" ") == "question.empty"
    assert refusal(given_until=date(2017, 2, 14)) == "question.day_over"
    submissions.submit_application(db_session, actor=applicant_actor, application_id=found.id)
    assert [one[1] for one in texts(db_session, found)] == ["Fråga från den sökande"]
    assert refusal(given_until=LATER) == "question.nothing_to_extend"
    answer()
    assert refusal() == "question.answered"
