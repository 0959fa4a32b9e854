"""A call is changed while drafts, sent applications and opinions go by it."""

from datetime import date

import pytest

from app.funding.applications.domain.calls import CriteriaStatus
from app.funding.applications.domain.states import ApplicationState as S
from app.funding.applications.services import Colleague
from app.funding.applying.services import submissions
from app.funding.calls.services import invite_to_call, notices
from app.funding.casework import exchange
from app.funding.casework.routes.tasks import list_handling_tasks
from app.funding.casework.services.reminders import list_awaited
from app.funding.preparation import documents
from app.funding.preparation.services.opinions import rounds
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from tests.factories.applications import create_application
from tests.factories.people import create_person
from tests.integration.funding.applying.applicant_acts import open_call
from tests.integration.funding.preparation.preparing_acts import send_opinion_for_member
from tests.support.effects import refused

OLD = "Insatsen når unga."
NEW = "Bara personer över 55 år."
FATIMA = "fatima@medlefors.example"
OLLE = "olle@annan.example"


@pytest.fixture
def call(db_session):
    return open_call(db_session, criteria=OLD)


@pytest.fixture
def draft(make, call):
    return make(S.DRAFT, call_id=call.id)


@pytest.fixture
def sent(db_session, call):
    olle = create_person(db_session, "Olle Annan", email=OLLE)
    values = {"state": S.REGISTERED, "call_id": call.id, "criteria": OLD}
    application = create_application(db_session, applicant=olle, **values)
    application.name = "Olles kurs"
    return application


@pytest.fixture
def edit(office, call, db_session):
    def post(*, tell, **values):
        url = f"/ansokningar/utlysningar/{call.id}/andra"
        posted = {**office.get(url).form(), **values}
        assert posted.pop("tell", "y") == "y"
        if "criteria" in values:
            posted["criteria-tree"] = ""
        assert office.post(url, data=posted | ({"tell": "y"} if tell else {})).status_code == 303
        db_session.expire_all()

    return post


@pytest.fixture
def task_days(app, db_session, office_actor):
    def list_days():
        with app.test_request_context():
            tasks = list_handling_tasks(db_session, office_actor, kernel_clock.today())
        return [task.due for task in tasks if "/utlysningar/" in task.href]

    return list_days


def list_reminder_days(session):
    return [row.due_on for row in list_awaited(session, kernel_clock.today())]


def test_an_application_keeps_the_criteria_it_was_sent_under(db_session, draft, applicant_actor, edit, office):
    submissions.submit_application(db_session, actor=applicant_actor, application_id=draft.id)
    assert draft.criteria_status is CriteriaStatus.SAME

    edit(criteria=NEW, tell=False)

    assert (draft.criteria, draft.criteria_status) == (OLD, CriteriaStatus.CHANGED)
    both = f"När ansökan skickades in {OLD} I utlysningen nu {NEW}"
    assert both in office.get(f"/ansokningar/{draft.id}").words
    brief = documents.build_brief_context(db_session, draft, frame=(), clauses=())
    assert [text for block in brief["sammanfattning"][-4:] for text in block.values()] == [
        "Bedömningskriterier när ansökan skickades in",
        OLD,
        "Bedömningskriterier i utlysningen nu",
        NEW,
    ]
    assert OLD.encode() in exchange.export_application(db_session, draft.case_number)


@pytest.mark.parametrize(("changed_on", "kept"), [(date(2017, 2, 12), OLD), (date(2017, 2, 13), None)])
def test_criteria_are_not_guessed_for_paper_that_came_before_a_change(db_session, call, office_actor, changed_on, kept):
    call.criteria_changed_on = changed_on
    paper = create_application(db_session, on_paper=True, call_id=call.id)
    scan = submissions.Scan("ansokan.txt", b"Text")
    submissions.submit_application(
        db_session, actor=office_actor, application_id=paper.id, received_on=date(2017, 2, 13), scan=scan
    )
    assert paper.criteria_words == kept


def test_new_criteria_reach_drafts_sent_applications_and_reviewers(
    db_session, world, call, draft, sent, office_actor, office, applicant, edit, outbox, task_days
):
    rounds.assign_to_group(db_session, actor=office_actor, application_id=sent.id, body_id=world.group.id)
    send_opinion_for_member(db_session, world, sent, 0)
    form_words = office.get(f"/ansokningar/utlysningar/{call.id}/andra").words
    assert "Ett utkast, en inskickad ansökan och en medlem som har yttrat sig har" in form_words

    edit(criteria=NEW, tell=True)

    bodies = {mail.recipient: mail.body for mail in outbox()}
    assert set(bodies) == {FATIMA, OLLE, world.group_users[0].person.email}
    assert all(NEW in body for body in bodies.values())
    assert "Olle" not in bodies[FATIMA]
    assert task_days() == []
    page = applicant.get(f"/ansokningar/{draft.id}").words
    assert f"Bedömningskriterierna har ändrats. Bedömningskriterierna nu {NEW}" in page
    assert "Olle" not in page


@pytest.mark.parametrize(
    ("closes_on", "sentence", "reminders"),
    [
        ("2017-02-15", "Sista ansökningsdag är nu den 15 februari 2017.", [date(2017, 2, 15)]),
        ("2017-04-28", "Sista ansökningsdag är nu den 28 april 2017.", [date(2017, 4, 28)]),
        ("2017-02-14", "Utlysningen är stängd.", []),
        ("", "Ansökningar tas nu emot löpande.", []),
    ],
)
def test_a_new_last_day_reaches_drafts_and_their_reminders(
    db_session, draft, sent, edit, outbox, closes_on, sentence, reminders
):
    edit(closes_on=closes_on, tell=True)

    (mail,) = outbox()
    assert mail.recipient == FATIMA
    assert sentence in mail.body
    assert list_reminder_days(db_session) == reminders


def test_a_reopened_call_tells_the_drafts_and_outlasts_their_own_extra_time(db_session, call, draft, edit, outbox):
    call.closes_on = date(2017, 2, 1)
    draft.reopened_until = date(2017, 2, 10)
    edit(text="Insatser för alla.", **{"text-tree": ""}, tell=True)
    assert outbox() == []

    edit(closes_on="2017-03-10", tell=True)

    assert [mail.recipient for mail in outbox()] == [FATIMA]
    assert list_reminder_days(db_session) == [date(2017, 3, 10)]


@pytest.mark.parametrize(("do", "recipients"), [("", [FATIMA]), ("waive", [])])
def test_an_untold_change_is_a_task_for_today(call, draft, edit, office, outbox, task_days, do, recipients):
    edit(closes_on="2017-03-01", tell=False)
    assert (outbox(), task_days()) == ([], [date(2017, 2, 15)])
    url = f"/ansokningar/utlysningar/{call.id}"
    assert "Den berör ett utkast: Fatima Hadad" in office.get(url).words

    office.post(f"{url}/meddela", data={"do": do, "version": "1"})
    assert task_days() == [date(2017, 2, 15)]
    office.post(f"{url}/meddela", data={"do": do})
    office.post(f"{url}/meddela", data={"do": do})

    assert ([mail.recipient for mail in outbox()], task_days()) == (recipients, [])


def test_a_call_closed_by_mistake_is_opened_before_anybody_is_told(draft, edit, outbox, task_days):
    edit(closes_on="2017-02-01", tell=False)
    edit(closes_on="2017-03-31", tell=True)
    assert (outbox(), task_days()) == ([], [])


def test_a_called_off_call_takes_no_drafts_and_keeps_what_was_sent(
    db_session, call, draft, sent, edit, outbox, applicant, applicant_actor, office
):
    edit(status="off", tell=True)

    assert {(mail.recipient, mail.heading) for mail in outbox()} == {
        (address, "Inställd utlysning: Insatser 2017") for address in (FATIMA, OLLE)
    }
    assert (sent.state, list_reminder_days(db_session)) == (S.REGISTERED, [])
    assert "Insatser 2017" not in applicant.get("/sok-medel").words
    for browser, url in (
        (applicant, f"/sok-medel/{call.id}"),
        (applicant, f"/ansokningar/{draft.id}"),
        (applicant, f"/ansokningar/{draft.id}/skicka-in"),
        (office, f"/ansokningar/{sent.id}"),
        (office, f"/ansokningar/utlysningar/{call.id}"),
    ):
        assert "är inställd" in browser.get(url).words
    with pytest.raises(DomainError) as refused:
        submissions.submit_application(db_session, actor=applicant_actor, application_id=draft.id)
    assert refused.value.details["reasons"] == ["application.call_called_off"]

    edit(status="on", tell=True)
    assert ["inte längre inställd" in mail.body for mail in outbox()[2:]] == [True, True]
    assert list_reminder_days(db_session) == [date(2017, 3, 31)]


def test_an_application_in_the_wrong_call_is_moved(db_session, sent, office, outbox):
    other = open_call(db_session, title="Förstudier", criteria=NEW)
    url = f"/ansokningar/utlysningar/{other.id}"
    assert "Olles kurs (Insatser 2017)" in office.get(url).words
    for chosen in ("", "999", sent.id):
        assert office.post(f"{url}/flytta-hit", data={"application_id": chosen}).status_code == 303

    db_session.expire_all()
    assert (sent.call, sent.criteria, sent.criteria_status) == (other, OLD, CriteriaStatus.CHANGED)
    assert [(mail.recipient, NEW in mail.body) for mail in outbox()] == [(OLLE, True)]


def test_only_one_who_has_applied_hears_that_the_old_criteria_hold(draft, sent, edit, outbox):
    edit(criteria=NEW, tell=True)
    assert [mail.recipient for mail in outbox() if "som gällde när ni skickade in den" in mail.body] == [OLLE]


def test_the_office_hears_of_a_passed_day_and_of_no_email_that_was_not_made(call, sent, edit, office):
    edit(opens_on="2017-01-02", closes_on="2017-02-14", tell=True)
    words = office.get(f"/ansokningar/utlysningar/{call.id}").words
    assert "Sista ansökningsdag har passerat" in words
    assert "får e-post." not in words


def test_the_office_lets_nobody_into_a_call_that_is_called_off(db_session, call, draft, make, office_actor):
    other = make(S.DRAFT)
    nils = Colleague("Nils", "Nyström", "nils@medlefors.example")
    call.is_called_off = True

    with refused(db_session, "application.call_called_off"):
        submissions.extend_submission_deadline(
            db_session, actor=office_actor, application_id=draft.id, until=date(2017, 6, 1), reason="Sjukdom"
        )
    with refused(db_session, "application.call_called_off"):
        invite_to_call(db_session, actor=office_actor, call_id=call.id, colleague=nils, build_link=str, page_of=str)
    with refused(db_session, "application.call_called_off"):
        notices.move_application(db_session, actor=office_actor, call_id=call.id, application_id=other.id)


def test_what_is_moved_into_a_call_must_be_undecided_and_only_a_draft_gets_its_terms(
    db_session, call, make, office_actor, outbox
):
    draft, sent, decided = map(make, (S.DRAFT, S.REGISTERED, S.DECIDED))
    call.closes_on = date(2017, 4, 28)

    for application in (draft, sent):
        notices.move_application(db_session, actor=office_actor, call_id=call.id, application_id=application.id)
    with refused(db_session, "application.not_pending"):
        notices.move_application(db_session, actor=office_actor, call_id=call.id, application_id=decided.id)

    assert (draft.call, sent.call, sent.criteria) == (call, call, "")
    assert ["Sista ansökningsdag är den 28 april 2017." in mail.body for mail in outbox()] == [True, False]
