"""A duty is entered once, reaches the right agenda, and is done by its § or by the office."""

import re
from datetime import date
from io import BytesIO
from zipfile import ZipFile

import pytest
from flask import current_app
from sqlalchemy import select

from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.decisions.own_duties import queries, routes, services
from app.decisions.own_duties.domain import Recurrence, Schedule, choose_agenda_day
from app.decisions.own_duties.models import OwnDuty, OwnDutyDone
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services import drop_matter
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle, immediately
from tests.factories.deciding import decide, finish, list_waiting, mark_secret, open_at, take_up_first, write_clauses
from tests.factories.leaving import list_handover_links
from tests.factories.meetings import create_meeting

pytestmark = pytest.mark.usefixtures("clock")
HEADING = "Plan för intern kontroll"
FOR_BOARD = {"is_for_board": "y", "proposal": "att anta planen"}


def send(office, path, **values):
    return office.post(path, data=office.get(path).form() | values)


def add(office, path="/uppgifter/ny", **values):
    response = send(office, path, **{"heading": HEADING, "due_on": "2017-03-31", "recurrence": "yearly"} | values)
    assert response.status_code == 303
    return response.location


def list_states(session, *years):
    session.expire_all()
    return [(str(row.due_on), row.tag[1]) for year in years for row in queries.list_year(session, year)]


def list_task_days(session, director, today):
    session.commit()
    session.expire_all()
    with current_app.test_request_context():
        return [str(task.due) for task in routes.list_tasks(session, director, date.fromisoformat(today))]


def test_a_yearly_duty_reaches_the_agenda_two_years_running_and_the_auditor_follows_it(
    db_session, world, office, as_user, clock
):
    path = add(office, **FOR_BOARD)
    for year in (2017, 2018):
        clock.stop(f"{year}-02-15T12:00")
        office = as_user(world.director)
        early, right, _ = (create_meeting(db_session, world, held_on=date(year, month, 23)) for month in (2, 3, 5))
        services.queue_due_duties(db_session)

        assert ["Väntar till senare" in row for row in list_waiting(office, early)] == [True]
        assert ["Ska tas upp nu" in row for row in list_waiting(office, right)] == [True]
        take_up_first(office, right)
        decide(db_session, world, clock, right, HEADING)

    assert [state for _, state in list_states(db_session, 2017, 2018, 2019)] == ["Gjort", "Gjort", "Kommer"]
    auditor = as_user(world.auditor)
    for year in (2017, 2018):
        duty_href, href = auditor.get(f"/aret/{year}/revision").tree.xpath("//*[@id='uppgifter']//a/@href")
        address, anchor = href.split("#")
        assert (duty_href, address) == (path, f"/sammantraden/{year}-03-23/protokoll")
        assert HEADING in "".join(auditor.get(address).tree.get_element_by_id(anchor).itertext())
        assert "att anta planen" in auditor.get(address).words
    assert len(auditor.get(path).tree.xpath("//main//a[contains(@href, '/protokoll#')]")) == 2

    as_user(world.director).post(f"{path}/gjord/1/angra")
    assert list_states(db_session, 2017) == [("2017-03-31", "Försenat")]
    assert [row.part for row in db_session.scalars(select(WaitingMatter)) if row.waits] == [1]


def test_a_duty_that_the_agenda_proposes_to_put_off_stays_open(db_session, world, office, clock):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    add(office, **FOR_BOARD)
    db_session.scalars(select(WaitingMatter)).one().clauses = ["ta upp frågan igen i december"]
    take_up_first(office, meeting)

    decide(db_session, world, clock, meeting, HEADING)

    assert list_states(db_session, 2017) == [("2017-03-31", "Aktuellt nu")]


@pytest.mark.parametrize(
    ("clause", "answer", "done_days", "waiting"),
    [("anta planen med en ändring", "gjord/1", [date(2017, 3, 23)], 0), ("vänta till hösten", "till-styrelsen", [], 1)],
)
def test_the_office_is_asked_about_other_words_than_the_proposal(
    db_session, world, office, director, as_user, clock, clause, answer, done_days, waiting
):
    first, second = (create_meeting(db_session, world, held_on=date(2017, month, 23)) for month in (3, 5))
    path = add(office, **FOR_BOARD, due_on="2017-05-20")
    take_up_first(office, first)
    write_clauses(db_session, open_at(db_session, world, clock, first, HEADING), clause)
    office = as_user(world.director)
    office.post(f"{path}/gjord/1", data={"do": "paragraph"})  # not signed yet
    finish(db_session, world, first)
    assert list_states(db_session, 2017) == [("2017-05-20", "Kommer")]
    assert list_task_days(db_session, director, "2017-03-23") == ["2017-05-20"]

    form = office.get(path).form(f"{path}/{answer}")
    for _ in range(2):
        office.post(f"{path}/{answer}", data=form)

    assert db_session.scalars(select(OwnDutyDone.done_on).where(OwnDutyDone.paragraph_id > 0)).all() == done_days
    assert len(list_waiting(office, second)) == waiting


@pytest.mark.parametrize("outcome", [Outcome.TABLED, Outcome.REFERRED_BACK, Outcome.WITHDRAWN])
def test_an_undecided_duty_waits_once_and_a_later_paragraph_does_it(db_session, world, office, as_user, clock, outcome):
    first, second = (create_meeting(db_session, world, held_on=date(2017, month, 23)) for month in (3, 5))
    add(office, **FOR_BOARD)
    take_up_first(office, first)

    decide(db_session, world, clock, first, HEADING, outcome)

    assert list_states(db_session, 2017) == [("2017-03-31", "Aktuellt nu")]
    office = as_user(world.director)
    assert len(list_waiting(office, second)) == 1
    take_up_first(office, second)
    write_clauses(db_session, open_at(db_session, world, clock, second, HEADING), "anta planen")
    finish(db_session, world, second)
    assert db_session.scalars(select(OwnDutyDone.done_on)).all() == [date(2017, 5, 23)]


def test_the_waiting_matter_follows_the_meetings_and_the_duty(db_session, world, office, director):
    def list_matters():
        db_session.expire_all()
        return [(str(row.not_before), row.clauses) for row in db_session.scalars(select(WaitingMatter)) if row.waits]

    _, march = (create_meeting(db_session, world, held_on=date(2017, month, 23)) for month in (2, 3))
    path = add(office, **FOR_BOARD)
    assert list_matters() == [("2017-03-23", ["anta planen"])]
    assert list_task_days(db_session, director, "2017-02-15") == ["2017-03-16"]

    take_up_first(office, march)
    send_summons.cancel_meeting(db_session, actor=director, meeting=march, reason="Snöstorm")
    services.queue_due_duties(db_session)
    send(office, f"{path}/andra", proposal="godkänna planen")
    waiting = [("2017-02-23", ["godkänna planen"])]
    assert list_matters() == waiting

    drop_matter(db_session, actor=director, waiting_id=db_session.scalar(select(WaitingMatter.id)), reason="Misstag")
    services.queue_due_duties(db_session)
    assert list_matters() == []
    office.post(f"{path}/till-styrelsen", data=office.get(path).form(f"{path}/till-styrelsen"))
    assert list_matters() == waiting

    office.post(f"{path}/avsluta")
    assert (list_matters(), list_states(db_session, 2017)) == ([], [])
    office.post(f"{path}/avsluta", data=office.get(path).form())
    assert list_matters() == waiting
    send(office, f"{path}/andra", due_on="2017-11-30")
    assert list_matters() == []


def test_a_late_one_hides_no_other_and_what_is_done_keeps_its_day(db_session, office, director):
    path = add(office, due_on="2016-03-31")
    assert list_task_days(db_session, director, "2017-02-28") == ["2016-03-31"]
    assert list_task_days(db_session, director, "2017-03-01") == ["2016-03-31", "2017-03-31"]
    assert send(office, f"{path}/andra", due_on="2017-03-31").status_code == 422
    done = f"{path}/gjord/1"
    form = office.get(done).form() | {"note": "Utan anmärkning"}

    changes = ({"note": ""}, {"done_on": "2017-02-16"}, {}, {})
    assert [office.post(done, data=form | change).status_code for change in changes] == [422, 422, 303, 422]
    assert send(office, f"{path}/andra", due_on="2117-04-30").status_code == 422
    send(office, f"{path}/andra", due_on="2017-04-30")

    assert list_states(db_session, 2016, 2017) == [("2016-03-31", "Gjort"), ("2017-04-30", "Kommer")]
    office.post(f"{done}/angra")
    assert list_states(db_session, 2016) == [("2016-04-30", "Försenat")]


def test_a_watch_on_a_secret_case_shows_only_its_number(db_session, world, office, director, as_user):
    case = register_cases.open_case(db_session, actor=director, heading="Remiss")
    record = register_records.register_record(db_session, actor=director, case_id=case.id, content="Svar")
    path = add(office, f"/uppgifter/ny/{case.id}", recurrence="never", responsible_id=director.person_id)
    assert len(list_handover_links(db_session, world.director, "own_duties")) == 1
    assert office.get(f"/diarium/{case.id}", follow_redirects=True).tree.xpath("//a[@href=$path]", path=path)
    send(office, f"{path}/gjord/1", record_id=record.id)
    office.post("/sammantraden/plan/2017/forslag")

    mark_secret(db_session, case.id)

    chair = as_user(world.chair)
    page = chair.get("/sammantraden/plan/2017")
    word = ZipFile(BytesIO(chair.get("/sammantraden/plan/2017.docx").data)).read("word/document.xml").decode()
    for text in (page.words, word):
        assert (f"Bevakning i {case.number}" in text, record.number in text, HEADING in text) == (True, True, False)
    assert len(page.tree.xpath("//*[@role='img']//*[@class='wheel-duty']")) == 3 + 1
    assert (queries.list_active(db_session), list_states(db_session, 2018)) == ([], [])


def test_only_the_suggestions_that_get_a_day_are_added(db_session, office):
    assert send(office, "/uppgifter/forslag").status_code == 422

    send(office, "/uppgifter/forslag", day_4="2019-04-30")

    assert db_session.scalars(select(OwnDuty.heading)).all() == ["Val av ordförande och vice ordförande"]
    assert [day for day, _ in list_states(db_session, *range(2017, 2025))] == ["2019-04-30", "2023-04-30"]


def test_a_leap_day_returns_and_a_distant_last_meeting_is_not_chosen():
    schedule = Schedule(1, date(2028, 2, 29), Recurrence.YEARLY)
    assert [schedule.compute_day(number).day for number in (2, 5)] == [28, 29]
    today, may, due, october = (date(2027, month, 1) for month in (4, 5, 9, 10))
    assert [choose_agenda_day(due, days, today) for days in ([], [may], [may, october])] == [None, None, may]


def test_a_last_day_is_at_most_five_years_back_and_thirty_ahead():
    for day in (date(2012, 1, 1), date(2047, 12, 31)):
        services.check_due_day(day)
    for day in (date(2011, 12, 31), date(2048, 1, 1)):
        with pytest.raises(DomainError, match=r"own_duty\.far_off"):
            services.check_due_day(day)


def test_what_was_missed_before_a_duty_ended_stays_as_not_done(db_session, director):
    facts = services.DutyFacts(HEADING, date(2016, 3, 31), Recurrence.YEARLY)
    duty = services.add_duty(db_session, actor=director, facts=facts)

    services.set_ended(db_session, actor=director, duty=duty, is_ended=True)

    assert list_states(db_session, 2016, 2017) == [("2016-03-31", "Inte gjort")]


def test_a_duty_on_an_agenda_is_left_alone_by_other_minutes_and_keeps_its_words(db_session, world, office):
    earlier, version = cycle.create_frozen_minutes(db_session, world)
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office, **FOR_BOARD)
    take_up_first(office, meeting)

    cycle.sign_all(db_session, world, earlier, version)
    assert send(office, f"{path}/andra", heading="Kontrollplan", proposal="godkänna planen").status_code == 303

    assert list_states(db_session, 2017) == [("2017-03-31", "Kommer")]
    matter = db_session.scalars(select(WaitingMatter)).one()
    assert (matter.waits, matter.heading, matter.clauses) == (False, HEADING, ["anta planen"])


def test_a_duty_that_is_tabled_in_a_paragraph_signed_at_once_waits_once(db_session, world, office, clock):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    add(office, **FOR_BOARD)
    take_up_first(office, meeting)
    at = open_at(db_session, world, clock, meeting, HEADING)
    outcomes.set_outcome(db_session, **at, outcome=Outcome.TABLED)
    cycle.close(db_session, world, meeting)
    minutes_lock.declare_immediate(db_session, **at)
    version = minutes_lock.freeze_immediate(db_session, **at)

    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    cycle.freeze_and_sign(db_session, world, meeting)

    assert list_states(db_session, 2017) == [("2017-03-31", "Aktuellt nu")]
    assert [row.heading for row in db_session.scalars(select(WaitingMatter)) if row.waits] == [HEADING]


@pytest.mark.parametrize(
    ("typed", "stored"),
    [
        ("15 februari", [date(2017, 2, 15)]),
        ("31 mars", [date(2017, 3, 31)]),
        ("30 november 2016", [date(2016, 11, 30)]),
        ("30 november", []),
        ("31 januari", []),
        ("snart", []),
    ],
)
def test_a_last_day_without_its_year_is_never_taken_to_have_passed(db_session, office, typed, stored):
    send(office, "/uppgifter/ny", heading=HEADING, due_on=typed, recurrence="yearly")

    assert db_session.scalars(select(OwnDuty.due_on)).all() == stored


def test_a_later_day_renews_a_watch_that_is_done(db_session, office):
    path = add(office, recurrence="never")
    send(office, f"{path}/gjord/1", done_on="2017-02-15", note="Avtalet är förlängt")

    send(office, f"{path}/andra", due_on="2018-11-30")

    assert list_states(db_session, 2017, 2018) == [("2017-03-31", "Gjort"), ("2018-11-30", "Kommer")]


@pytest.mark.parametrize(("next_day", "told"), [("03-31", []), ("05-31", ["31 mars 2017", "31 maj 2017"])])
def test_undoing_a_mark_tells_when_the_last_day_has_moved(db_session, office, next_day, told):
    path = add(office)
    send(office, f"{path}/gjord/1", done_on="2017-02-15", note="Klart")
    send(office, f"{path}/andra", due_on=f"2018-{next_day}")

    page = office.post(f"{path}/gjord/1/angra", follow_redirects=True)

    (message,) = page.tree.xpath("//body//text()[contains(., 'Markeringen är ångrad')]")
    assert re.findall(r"\d+ \w+ \d{4}", " ".join(message.split())) == told
    assert list_states(db_session, 2017) == [(f"2017-{next_day}", "Kommer")]
