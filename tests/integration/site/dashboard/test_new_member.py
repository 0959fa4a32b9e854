"""A new member gets her seat, is invited in time, and finds her colleagues. Her predecessor leaves."""

from datetime import date

import pytest

from app.association.accounts.queries import list_people
from app.association.organisation.domain.bodies import REGULAR_SEATS
from app.association.organisation.queries.seats import list_person_seats, list_seats_on
from app.association.organisation.queries.tasks import list_tasks
from app.association.organisation.services.board_size import confirm_board_seats
from app.association.organisation.services.seat_takeover import propose_substitute, step_in
from app.association.organisation.services.terms import end_seat
from app.decisions.circulation.domain import Audience
from app.decisions.circulation.queries import map_recipients
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.mail.outbox import mark_refused
from tests.factories import meetings
from tests.factories.people import create_person, create_seat

LAST_DAY = date(2017, 2, 1)


@pytest.fixture
def leaver(db_session, world):
    return list_person_seats(db_session, world.board_users[2].person_id)[0]


@pytest.fixture
def substitute(db_session, director, leaver):
    """Let the leaver's substitute step in, and return her seat as a substitute."""
    seat = propose_substitute(db_session, seat_id=leaver.id, last_day=LAST_DAY)
    end_seat(db_session, director, leaver.id, LAST_DAY)
    step_in(db_session, actor=director, seat_id=leaver.id, substitute_seat_id=seat.id)
    return seat


def add_successor(office, world, leaver, **values):
    url = f"/forbundet/organ/{world.board.id}/personer/ny"
    person = {"given_name": "Bodil", "family_name": "Renberg", "email": "bodil@alvbygden.example"}
    seat = {"role": "regular", "member_organisation_id": leaver.member_organisation_id}
    return office.post(url, data=office.get(url).form() | person | seat | values)


def map_roles(session, world):
    return {seat.name: seat.role for seat in list_seats_on(session, body_id=world.board.id, day=clock.today())}


def count_regulars(session, world):
    return sum(role in REGULAR_SEATS for role in map_roles(session, world).values())


def list_due_days(app, session, actor, beginning):
    with app.test_request_context():
        return [task.due for task in list_tasks(session, actor, clock.today()) if task.text.startswith(beginning)]


@pytest.mark.parametrize("first_day", ["2017-02-02", "2017-02-15"])
def test_a_successor_lets_the_one_who_stepped_in_be_a_substitute_again(
    db_session, world, office, leaver, substitute, first_day
):
    stepped_in = next(seat for seat in list_person_seats(db_session, substitute.person_id) if seat.role is Role.REGULAR)
    asked = add_successor(office, world, leaver, valid_from=first_day)
    assert f"{substitute.name}, som blir ersättare igen" in asked.text
    assert "Bodil Renberg" not in [person.name for person in list_people(db_session)]

    assert add_successor(office, world, leaver, valid_from=first_day, predecessor_id=stepped_in.id).status_code == 303

    roles = map_roles(db_session, world)
    assert (roles["Bodil Renberg"], roles[substitute.name]) == (Role.REGULAR, Role.SUBSTITUTE)
    assert count_regulars(db_session, world) == 5


@pytest.mark.parametrize(("replaces", "regulars"), [(True, 5), (False, 6)])
def test_a_full_board_grows_only_if_the_office_says_so(db_session, world, director, office, leaver, replaces, regulars):
    confirm_board_seats(db_session, actor=director, seats=5)
    assert add_successor(office, world, leaver).status_code != 303

    add_successor(office, world, leaver, predecessor_id=leaver.id if replaces else -1)

    assert count_regulars(db_session, world) == regulars
    assert (leaver.name in map_roles(db_session, world)) is not replaces


def test_a_vacant_seat_is_filled_without_a_question(db_session, world, director, office, leaver):
    confirm_board_seats(db_session, actor=director, seats=5)
    end_seat(db_session, director, leaver.id, LAST_DAY)

    assert add_successor(office, world, leaver).status_code == 303


@pytest.mark.both_databases
def test_a_task_says_to_invite_and_summon_her_before_the_summons_is_due(
    app, db_session, world, director, office, outbox
):
    meeting = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)
    person = create_person(db_session, "Bodil Renberg", email="bodil@alvbygden.example")
    create_seat(db_session, person, Role.SUBSTITUTE, body=world.board, member=world.members[0])
    db_session.commit()
    in_time = [date(2017, 2, 17)]
    assert list_due_days(app, db_session, director, "Bjud in") == in_time
    assert list_due_days(app, db_session, director, "Skicka en reviderad kallelse") == in_time

    office.post(f"/forbundet/personer/{person.id}/bjud-in", data={"email": person.email})
    assert list_due_days(app, db_session, director, "Bjud in") == []

    mark_refused(outbox()[-1], "Adressen finns inte")
    assert "Behöver ny inbjudan" in office.get(f"/forbundet/personer/{person.id}").text
    assert list_due_days(app, db_session, director, "Bjud in") == in_time


def test_a_member_finds_the_names_on_her_list_of_the_board_and_no_others(world, as_user):
    member = as_user(world.board_users[2])

    def search(text):
        found = member.get("/sok/forslag", query_string={"q": text}).json["suggestions"]
        return [(row["title"], row["href"]) for row in found if row["kind"] == "Person"]

    assert search("edvall") == [("Ann Edvall", "/forbundet/styrdokument#styrelsen")]
    assert search("Revelj") == search("alvbygden.example") == []
    assert "Vice ordförande, Försäkringskassan" in member.get("/sok?q=Ann+Edvall").text


@pytest.mark.parametrize(("last_day", "tasks"), [(date(2019, 5, 31), 0), (date(2029, 3, 31), 1)])
def test_a_seat_may_last_until_a_successor_is_elected(app, db_session, world, director, leaver, last_day, tasks):
    for seat in list_seats_on(db_session, body_id=world.board.id, day=clock.today()):
        end_seat(db_session, director, seat.id, last_day if seat.id == leaver.id else date(2019, 3, 31))

    assert len(list_due_days(app, db_session, director, "Avsluta de uppdrag")) == tasks


def test_a_leavers_overview_has_no_meeting_after_her_last_day(db_session, world, director, leaver, as_user):
    meetings.create_meeting(db_session, world)
    meetings.create_meeting(db_session, world, held_on=date(2017, 4, 7))
    end_seat(db_session, director, leaver.id, date(2017, 3, 31))

    page = as_user(world.board_users[2]).get("/oversikt").text

    assert ("/sammantraden/2017-02-24" in page, "/sammantraden/2017-04-07" in page) == (True, False)


def test_the_minutes_go_to_a_leaver_who_had_a_seat_at_the_meeting(db_session, world, director, leaver):
    meeting = meetings.create_meeting(db_session, world)
    end_seat(db_session, director, leaver.id, date(2017, 3, 31))

    recipients = map_recipients(db_session, meeting, date(2017, 4, 5))[Audience.BODY]

    assert sorted(row.person_id for row in recipients) == sorted(user.person_id for user in world.board_users)
