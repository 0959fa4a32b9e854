"""Correcting and completing an application that the office has registered from a file."""

from datetime import date

import pytest
from sqlalchemy import func, select

from app.association.register.models import Record
from app.funding.agreements.queries.annex import cite_application
from app.funding.applications.domain import CompletionState
from app.funding.applications.models import Preparation
from app.funding.applying.services import completions
from app.funding.rulings.queries.history import load_history
from app.kernel.core.actor import Role
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.queries.agenda import list_item_annexes, list_items_about_case
from app.meetings.minutes.queries.writing import list_paragraphs
from tests.factories.economy import create_financed_initiative
from tests.factories.meetings import create_meeting, director
from tests.factories.minutes import seed_minutes_opened
from tests.factories.people import create_world
from tests.integration.funding.casework.test_registering import BUDGET, FILE, PAGE, drop, find_latest, read_all, submit
from tests.support.emails import build_eml


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def placed(office, db_session, world):
    create_meeting(db_session, world)
    submit(
        office,
        drop(office),
        do="agenda",
        stance="grant",
        taken_on="2017-02-08",
        contact_name="Bo Ek",
        contact_email="bo@skola.example",
    )
    return find_latest(db_session)


def correct(office, application, status=303, **values):
    return submit(office, f"{PAGE}?rattar={application.id}", values, status)


def list_incoming(session, application):
    records = session.scalars(select(Record).filter_by(case_id=application.case_id, direction="in").order_by(Record.id))
    return [(record.dated.day, read_all(record.files)) for record in records]


@pytest.mark.parametrize(("group_saw", "seen_ore"), [("right", 550_000_00), ("wrong", 150_000_00)])
def test_corrected_amount_reaches_the_agenda_and_is_no_completion(office, db_session, placed, group_saw, seen_ore):
    emails = db_session.scalar(select(func.count(OutboxMessage.id)))
    correct(office, placed, 422, ore_2017="500 000")
    correct(office, placed, ore_2017="500 000", group_saw=group_saw)

    (item,) = list_items_about_case(db_session, placed.case_id)
    assert (placed.applied_ore, db_session.scalar(select(Preparation)).seen_ore) == (550_000_00, seen_ore)
    assert "550" in item.ruling_texts[0]
    assert load_history(db_session, placed).is_plain == (group_saw == "right")
    assert item.background.words.startswith("Älvsta folkhögskola ansöker om 550")
    assert "komplett" not in item.background.words + cite_application(db_session, placed)
    assert list_incoming(db_session, placed) == [(1, [FILE])]
    assert db_session.scalar(select(func.count(OutboxMessage.id))) == emails


def test_corrected_name_leaves_the_position(office, db_session, placed):
    url = f"{PAGE}?rattar={placed.id}"
    stale = office.get(url).form()
    correct(office, placed, 422)
    correct(office, placed, name="Nästa steg")
    assert office.post(url, data=stale).status_code == 422

    (item,) = list_items_about_case(db_session, placed.case_id)
    assert all("Nästa steg" in text for text in (item.heading, placed.case.heading, item.ruling_texts[0]))
    assert not db_session.scalar(select(Preparation)).is_outdated
    assert load_history(db_session, placed).is_plain


def test_nothing_changes_once_the_meeting_has_begun(office, db_session, placed):
    url = f"{PAGE}?rattar={placed.id}"
    form = office.get(url).form()
    list_items_about_case(db_session, placed.case_id)[0].meeting.state = MeetingState.MINUTES_DRAFTING
    db_session.commit()
    assert office.post(url, data={**form, "name": "Annat"}).location == f"/ansokningar/{placed.id}"
    assert placed.name == "Steget vidare"


def test_completion_reaches_the_register_and_the_board(office, db_session, placed):
    url = drop(office, BUDGET, query=f"?kompletterar={placed.id}")
    submit(office, url, {"received_on": "2017-01-31"}, 422)
    submit(office, url, {"received_on": "2017-02-10", "ore_2017": "130 000"})
    submit(office, url, {"received_on": "2017-02-10"}, 422)

    (item,) = list_items_about_case(db_session, placed.case_id)
    assert list_incoming(db_session, placed) == [(1, [FILE]), (10, [BUDGET])]
    assert read_all(list_item_annexes(db_session, item))[1:] == [FILE, BUDGET]
    assert (placed.applied_ore, db_session.scalar(select(Preparation)).seen_ore) == (180_000_00, 150_000_00)
    assert load_history(db_session, placed).events[-1].day == date(2017, 2, 10)


def test_email_answers_the_request_but_a_correction_does_not(office, db_session, world):
    submit(office, drop(office))
    application = find_latest(db_session)
    assert application.begun_on == date(2017, 2, 1)
    assert "inte inskickad" not in office.get(f"/ansokningar/{application.id}").words
    request = completions.request_completion(
        db_session,
        actor=director(world),
        application_id=application.id,
        points=[("budget", "Hyran?")],
        due_on=date(2017, 3, 1),
    )
    correct(office, application, ore_2017="90 000")
    assert request.state is CompletionState.OPEN
    assert f"kompletterar={application.id}" in office.get(f"/ansokningar/{application.id}/komplettering/1").text
    email = build_eml("Hyran ingår.", date="Tue, 14 Feb 2017 09:00:00 +0100")
    submit(office, drop(office, email, "Svar.eml", f"?kompletterar={application.id}"), {})
    assert (request.state, request.answered_at.day, application.applied_ore) == (
        CompletionState.ANSWERED,
        14,
        140_000_00,
    )


def test_extension_can_be_corrected(office, db_session, world):
    initiative, _ = create_financed_initiative(db_session, world)
    url = drop(office, query=f"?insats={initiative.application_id}")
    submit(office, url, {"received_on": "2017-02-01", "ends_on": "2018-06-30"}, do="agenda")
    change = find_latest(db_session)
    correct(office, change, 422)
    correct(office, change, ends_on="2018-08-31")
    assert (change.ends_on, change.applied_ore) == (date(2018, 8, 31), 0)


def test_application_in_a_paragraph_is_corrected_until_that_has_a_ruling(client, sign_in, db_session, clock):
    paragraphs = list_paragraphs(db_session, seed_minutes_opened(db_session).meeting.id)
    sign_in(client, Role.DIRECTOR)
    row = [row for row in paragraphs if row.kind == "decision" and not row.case_id][-1]
    submit(client, drop(client, query=f"?paragraf={row.id}"), received_on="2016-11-01")
    application = find_latest(db_session)
    correct(client, application, ore_2017="10 000")
    assert application.applied_ore == 60_000_00
    row.ruling = {"verdict": "adopt", "terms": {}, "clauses": ["bevilja ansökan"]}
    db_session.commit()
    assert client.get(f"{PAGE}?rattar={application.id}").location == f"/ansokningar/{application.id}"
