"""Three associations set up forms of their own in the pages alone, and applicants answer them."""

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.funding.agreements.queries.drafts import build_default_terms
from app.funding.applications import queries
from app.funding.applications.domain.answer_diff import format_answers
from app.funding.applications.domain.call_form import FormPreset, list_sections
from app.funding.applications.domain.error_messages import AnswersRefused
from app.funding.applications.domain.states import ApplicationKind, ApplicationState
from app.funding.applications.models import Application, Call
from app.funding.applying.services import drafts
from app.funding.applying.services.submissions import list_problems
from app.funding.calls.services.questions import change_form
from app.funding.casework.exchange import export_application, import_application
from app.funding.preparation.services.board.agenda import list_application_papers
from app.kernel.core.actor import Actor
from tests.factories.applications import create_application, full_answers
from tests.factories.meetings import create_meeting
from tests.integration.funding.applying.applicant_acts import PDF, open_call

ALL = "/ansokningar/utlysningar"


def submit_form(browser, url, action=None, **values):
    """Post a page's form with some fields changed and the rest as displayed."""
    page = browser.get(url)
    response = browser.post(action or url, data={**page.form(action), **values})
    assert response.status_code == 303, response.words
    return response


def create_published_call(office, db_session, start: str, **values) -> Call:
    """Create and publish a call through the office's pages."""
    submit_form(
        office,
        f"{ALL}/ny",
        title=f"Utlysning {start}",
        text="Insatser.",
        opens_on="2017-01-01",
        closes_on="2017-03-31",
        open_to_all="y",
        start=start,
        **values,
    )
    call = db_session.scalars(select(Call).order_by(Call.id.desc())).first()
    office.post(f"{ALL}/{call.id}/publicera")
    return call


def start_application(client, db_session, call: Call) -> Application:
    submit_form(client, f"/ansokningar/ny?utlysning={call.id}", kind="new", call_id=str(call.id))
    return db_session.scalars(select(Application).order_by(Application.id.desc())).first()


def save_sample_answers(session, application: Application, **overrides) -> None:
    """Save sample answers in every section of the form, with per-section overrides."""
    sample = full_answers()
    for page in list_sections(application.form):
        answers = {field.name: sample.get(page.key, {}).get(field.name) for field in page.fields}
        if page.key == "budget":
            answers = sample["budget"]
        drafts.save_section(
            session,
            actor=Actor(1, queries.list_collaborators(session, application.id)[0].person_id, "Fatima"),
            application_id=application.id,
            key=page.key,
            version=0,
            content={name: answer for name, answer in answers.items() if answer is not None}
            | overrides.get(page.key, {}),
        )


def test_a_small_association_takes_the_short_form(client, office, db_session, fatima):
    call = create_published_call(office, db_session, "short")
    assert "Kort formulär, 9 delar" in office.get(f"{ALL}/{call.id}").words

    application = start_application(client, db_session, call)
    page = client.get(f"/ansokningar/{application.id}")
    assert "Risker" not in page.words
    assert "Analys" not in client.get(f"/ansokningar/{application.id}/del/need").words
    budget = client.get(f"/ansokningar/{application.id}/del/budget").words
    assert "Söks av förbundet" in budget
    assert "Andra som betalar" not in budget

    save_sample_answers(
        db_session,
        application,
        budget={
            "periods": ["2017"],
            "costs": [{"category": "staff", "amounts": {"2017": 3_000_000}}],
            "financing": [],
            "applied": {"2017": 3_000_000},
        },
    )
    assert "Inget saknas" in client.get(f"/ansokningar/{application.id}/kontroll").words
    sent = client.post(
        f"/ansokningar/{application.id}/skicka-in",
        data={**client.get(f"/ansokningar/{application.id}/skicka-in").form(), "confirmed": "y"},
    )
    assert sent.status_code == 303
    words = office.get(f"/ansokningar/{application.id}").words
    assert "Risker" not in words
    assert "Kostnader" in words


def test_call_can_have_custom_questions_and_terms(client, office, db_session, fatima):
    call = create_published_call(office, db_session, "whole", criteria="Nytta för flera parter.")
    questions_url = f"{ALL}/{call.id}/fragor"
    submit_form(
        office,
        questions_url,
        parts=["need", "target_group", "goals", "parties", "contacts"],
        categories="Löner\nLokalhyra",
        reports="quarter",
        terms="Medlen betalas ut i efterskott.",
    )
    submit_form(
        office,
        f"{questions_url}/need",
        **{
            "ask_background": "off",
            "ask_experience": "required",
            "own-0-label": "Vilka har ni frågat?",
            "own-0-sort": "choices",
            "own-0-choices": "Deltagare\nHandläggare",
            "own-0-help": "Flera kan vara rätt.",
            "own-0-required": "yes",
            "own-1-label": "Antal möten",
            "own-1-sort": "whole",
            "own-1-required": "no",
        },
    )
    submit_form(office, f"{questions_url}/files", **{"own-0-label": "Avsiktsförklaring", "own-0-required": "yes"})
    assert "varav 2 egna" in office.get(questions_url).words

    application = start_application(client, db_session, call)
    url = f"/ansokningar/{application.id}"
    need = client.get(f"{url}/del/need")
    assert "Bakgrund" not in need.words
    assert "Vilka har ni frågat?" in need.words
    assert "Löner" in client.get(f"{url}/del/budget").words
    assert "Avsiktsförklaring" in client.get(f"{url}/bilagor").words
    words = client.get(f"{url}/kontroll").words
    assert "Gör ett val under ”Vilka har ni frågat?”." in words
    assert "Lägg till bilagan ”Avsiktsförklaring”." in words

    # What has been begun keeps the questions that it had.
    submit_form(office, f"{questions_url}/need", **{"own-0-label": "Vem har ni frågat?"})
    assert "Vilka har ni frågat?" in client.get(f"{url}/del/need").words
    again = start_application(client, db_session, call)
    assert "Vem har ni frågat?" in client.get(f"/ansokningar/{again.id}/del/need").words

    terms = build_default_terms(db_session, application)
    assert terms.terms == "Medlen betalas ut i efterskott."


def test_idea_can_be_expanded_into_full_application(client, office, db_session, fatima, world, outbox):
    create_meeting(db_session, world, held_on=date(2017, 5, 19))
    call = create_published_call(office, db_session, "idea")
    idea = start_application(client, db_session, call)
    url = f"/ansokningar/{idea.id}"
    save_sample_answers(
        db_session, idea, budget={"periods": [], "costs": [], "financing": [], "applied": {"2017": 500_000}}
    )
    form = client.get(f"{url}/skicka-in").form()
    assert client.post(f"{url}/skicka-in", data={**form, "confirmed": "y"}).status_code == 303
    number = idea.case.number
    assert "väntas tas upp" not in client.get(url).words
    assert "Ansökan gäller en idé" in office.get(url).words

    submit_form(office, f"{url}/hela-ansokan", asks="whole")
    assert "Ansökan gäller en idé" not in office.get(url).words
    assert outbox()[-1].heading.startswith("Skriv hela ansökan")
    assert "låst" not in outbox()[-1].body
    client.get(url)
    need = client.get(f"{url}/del/need")
    assert "Analys" in need.words
    assert full_answers()["need"]["need"][:40] in need.words
    assert "Risker" in client.get(f"{url}/komplettering/1").words
    submit_form(client, f"{url}/bilagor", file=(BytesIO(PDF), "plan.pdf"))

    # Taken back, it is the idea that it was.
    office.post(f"{url}/komplettering/1/ta-tillbaka")
    assert "Ansökan gäller en idé" in office.get(url).words
    assert 'id="del-risks"' not in office.get(url).text

    submit_form(office, f"{url}/hela-ansokan", asks="whole")
    save_full_answers(db_session, idea)
    assert client.post(f"{url}/komplettering/2/svara").status_code == 303
    words = office.get(f"{url}/skillnad/2").words
    assert "Analys" in words
    assert idea.case.number == number
    sent = queries.list_submissions(db_session, idea.id)
    assert [submission.form.start for submission in sent] == [FormPreset.WHOLE, FormPreset.IDEA]


def save_full_answers(session, application):
    actor = Actor(1, queries.list_collaborators(session, application.id)[0].person_id, "Fatima")
    for key, content in full_answers().items():
        row = queries.find_section_row(session, application.id, key)
        drafts.save_section(
            session,
            actor=actor,
            application_id=application.id,
            key=key,
            version=row.version_id if row else 0,
            content=content,
        )


def test_application_received_as_file_becomes_the_board_paper(office, db_session, world):
    actor = Actor(1, world.director.person_id, "Helena")
    application = drafts.create_draft(
        db_session, actor=actor, call_id=None, kind=ApplicationKind.NEW, on_paper=True, as_file=True
    )
    url = f"/ansokningar/{application.id}"
    sample = full_answers()
    for page in list_sections(application.form):
        names = {field.name for field in page.fields}
        content = {name: value for name, value in sample[page.key].items() if name in names}
        drafts.save_section(
            db_session, actor=actor, application_id=application.id, key=page.key, version=0, content=content
        )
    form = office.get(f"{url}/skicka-in").form()
    scan = (BytesIO(PDF), "ansokan.pdf")
    sent = {**form, "received_on": "2017-02-14", "confirmed": "y", "scan": scan}
    answered = office.post(f"{url}/skicka-in", data=sent, content_type="multipart/form-data")
    assert answered.status_code == 303, answered.words
    assert "Ansökan så som den kom in" in office.get(url).words
    (itself,) = list_application_papers(db_session, application)
    assert itself.title == "Ansökan, Vägen vidare"


def test_custom_form_survives_json_export_and_import(client, office, db_session, fatima):
    call = create_published_call(office, db_session, "short")
    questions = f"{ALL}/{call.id}/fragor/more"
    custom_question = {"own-0-label": "Hur hörde ni talas om oss?", "own-0-sort": "line"}
    submit_form(office, questions, **custom_question)
    application = start_application(client, db_session, call)
    name = application.form.list_custom_questions("more")[0].name
    save_sample_answers(db_session, application, more={name: "På webben"}, budget={"financing": []})
    db_session.commit()

    content = export_application(db_session, application.name)

    imported = import_application(db_session, actor=None, content=content)
    assert imported.form == application.form
    sections_by_key = {
        section.key: section for section in format_answers(imported.form, queries.get_answers(db_session, imported.id))
    }
    assert sections_by_key["more"].answers[0].words == "På webben"


@pytest.mark.parametrize(
    ("rows", "words"),
    [
        ({"own-0-sort": "line"}, "Skriv frågan, eller ta bort raden."),
        ({"own-0-label": "Var?", "own-0-sort": "choice"}, "minst två alternativ"),
        ({"own-0-label": "behov"}, "står två gånger"),
    ],
)
def test_a_question_that_cannot_be_asked_is_refused(office, db_session, rows, words):
    call = open_call(db_session)
    address = f"{ALL}/{call.id}/fragor/need"
    page = office.post(address, data={**office.get(address).form(), **rows})
    assert page.status_code == 422
    assert words in page.words


def test_the_questions_of_the_budget_can_be_changed(office, db_session):
    address = f"{ALL}/{open_call(db_session).id}/fragor/budget"

    submit_form(office, address, ask_financing="off")

    assert office.get(address).form()["ask_financing"] == "off"


def test_two_who_change_the_same_question_see_both(office, new_client, sign_in, db_session, world):
    call = open_call(db_session)
    address = f"{ALL}/{call.id}/fragor/need"
    first, second = office.get(address).form(), office.get(address).form()
    assert office.post(address, data={**first, "ask_need": "optional"}).status_code == 303
    # Another question is put together with the first one's.
    assert office.post(address, data={**second, "ask_analysis": "off"}).status_code == 303
    assert {str(ask) for _, ask in call.form.asks} == {"optional", "off"}
    assert office.post(address, data={**second, "ask_need": "off"}).status_code == 409


def test_another_ready_form_takes_the_place_of_the_questions(office, db_session):
    call = open_call(db_session)
    questions = f"{ALL}/{call.id}/fragor"
    submit_form(office, questions, f"{questions}/borja-om", start="idea")
    assert call.form.start is FormPreset.IDEA
    assert office.post(f"{questions}/borja-om", data={"start": ""}).status_code == 422
    assert office.get(f"{questions}/nonsens").status_code == 404


def test_an_application_from_before_opens_as_it_was(client, db_session, fatima):
    old = create_application(db_session, applicant=fatima, state=ApplicationState.SUBMITTED)
    assert old.own_form is None
    page = client.get(f"/ansokningar/{old.id}/del/risks")
    assert page.heading == "Risker"


def test_an_idea_is_asked_for_a_required_attachment(client, office, db_session, fatima):
    idea = start_application(client, db_session, create_published_call(office, db_session, "idea"))
    url, asks = (f"/ansokningar/{idea.id}", str(create_published_call(office, db_session, "short").id))
    submit_form(office, f"{ALL}/{asks}/fragor/files", **{"own-0-label": "Stadgar"})
    save_sample_answers(db_session, idea)
    submit_form(client, f"{url}/skicka-in", confirmed="y")
    form = {**office.get(f"{url}/hela-ansokan").form(), "asks": asks}
    assert office.post(f"{url}/hela-ansokan", data=form).status_code == 303
    assert office.post(f"{url}/hela-ansokan", data=form).status_code == 422

    assert "Lägg till bilagan ”Stadgar”." in client.get(f"{url}/komplettering/1").words
    assert "attachment" in {lack.code for lack in list_problems(db_session, idea, {})}
    submit_form(client, f"{url}/bilagor", wanted="Stadgar", file=(BytesIO(PDF), "vår.pdf"))
    assert "attachment" not in {lack.code for lack in list_problems(db_session, idea, {})}


def test_a_form_saved_as_it_is_or_wrongly_stays_as_it_is(office, db_session, world):
    call = open_call(db_session)
    submit_form(office, f"{ALL}/{call.id}/fragor")
    assert "ändrade delar" not in office.get(f"{ALL}/{call.id}").words
    with pytest.raises(AnswersRefused):
        change_form(
            db_session,
            actor=Actor(1, world.director.person_id, "Helena"),
            call_id=call.id,
            part=None,
            version=call.version_id,
            content={"reports": "weekly"},
            base_fingerprints=None,
        )


def test_call_can_copy_earlier_form_and_accepts_paper_after_deadline(office, db_session):
    first = create_published_call(office, db_session, "short")
    assert create_published_call(office, db_session, str(first.id)).form == first.form
    first.closes_on = date(2017, 2, 14)
    assert start_application(office, db_session, first).call == first


def test_a_call_is_published_as_it_is_created_and_its_terms_take_no_personal_number(office, db_session):
    days = {"opens_on": "2017-01-01", "closes_on": "2017-03-31"}
    submit_form(office, f"{ALL}/ny", title="Insatser 2017", text="Insatser.", do="publish", **days)
    call = db_session.scalars(select(Call)).one()
    url, form = f"{ALL}/{call.id}/fragor", call.form

    page = office.post(url, data=office.get(url).form() | {"terms": "Gäller 850709-9806."})  # mistyped

    db_session.expire_all()
    assert (page.status_code, "850709-…" in page.words) == (422, True)
    assert (call.published_at is not None, call.form) == (True, form)
