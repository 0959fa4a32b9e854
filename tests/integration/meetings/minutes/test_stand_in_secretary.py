"""A stand-in secretary may edit the minutes of that meeting only."""

from datetime import date

import pytest

from app.meetings.minutes.domain.terms import Capacity, ChangeKind
from app.meetings.minutes.policies import READ_MINUTES, WRITE_MINUTES
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import cycle
from tests.factories.people import create_login, create_person

PAGE = "/sammantraden/2016-11-18"


@pytest.fixture
def stand_in(db_session, world):
    return create_login(db_session, create_person(db_session, "Märta Sundvall"))


@pytest.fixture
def meeting(db_session, world):
    opened_meeting = cycle.create_summoned_meeting(db_session, world)
    open_meeting(db_session, actor=cycle.office(world), meeting=opened_meeting)
    return opened_meeting


@pytest.fixture
def row(db_session, world, meeting, stand_in):
    return roll_call.add_person(
        db_session, actor=cycle.office(world), meeting=meeting, capacity=Capacity.OFFICIAL, person_id=stand_in.person_id
    )


def name_secretary(session, world, meeting, row):
    chair = next(p for p in cycle.load_minutes_facts(session, meeting).attendees if p.chairs)
    set_duties(session, actor=cycle.office(world), meeting=meeting, chair_id=chair.id, secretary_id=row.id)
    session.commit()


def test_stand_in_secretary_gets_a_task_and_can_edit_the_minutes(db_session, world, meeting, row, stand_in, as_user):
    browser = as_user(stand_in)
    assert browser.get(f"{PAGE}/protokoll/skriv").status_code == 403
    name_secretary(db_session, world, meeting, row)

    assert f"{PAGE}/protokoll/skriv" in browser.get("/oversikt/att-gora").text
    page = browser.get(f"{PAGE}/protokoll/skriv?oppen=6")
    form = page.form(f"{PAGE}/protokoll/skriv/6") | {"background": "Skrivet av en vikarie"}
    browser.post(f"{PAGE}/protokoll/skriv/6", data=form)
    assert cycle.load_minutes_facts(db_session, meeting).at(6).background == "Skrivet av en vikarie"
    for link in page.tree.iter("a"):
        url = link.get("href") or ""
        if url.startswith("/"):
            assert browser.get(url).status_code not in {403, 404}, url


def test_a_secretary_of_some_paragraphs_writes_too_and_no_other_meeting(
    db_session, world, meeting, row, stand_in, as_user
):
    presence_changes.add_change(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        attendance_id=row.id,
        kind=ChangeKind.WRITING,
        from_paragraph_id=cycle.load_minutes_facts(db_session, meeting).at(3).id,
        to_paragraph_id=None,
    )
    cycle.create_closed_meeting(db_session, world, date(2016, 12, 9))
    db_session.commit()
    browser = as_user(stand_in)
    assert browser.get(f"{PAGE}/protokoll/skriv?oppen=3").status_code == 200
    assert browser.get("/sammantraden/2016-12-09/protokoll/skriv?oppen=3").status_code == 403


def test_every_minutes_view_refuses_a_user_without_a_duty_at_the_meeting(app, db_session, meeting, stand_in, as_user):
    db_session.commit()
    browser = as_user(stand_in)
    url_values = {"day": meeting.held_on, "place": 1, "number": 1, "path": "yrkande"}
    request_count = 0
    for rule in app.url_map.iter_rules():
        needed = getattr(app.view_functions[rule.endpoint], "permission", None)
        if needed not in {WRITE_MINUTES, READ_MINUTES} or "day" not in rule.arguments:
            continue
        values = {name: url_values.get(name, 1) for name in rule.arguments}
        with app.test_request_context():
            url = app.url_for(rule.endpoint, **values)
        for send_request in (getattr(browser, method.lower()) for method in rule.methods & {"GET", "POST"}):
            assert send_request(url).status_code in {403, 404}, url
            request_count += 1
    assert request_count > 50
