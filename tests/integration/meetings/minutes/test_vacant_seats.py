"""Vacant seats count without a setting, and the member's own substitute serves in one (rules F13, SUB)."""

from datetime import date

import pytest
from sqlalchemy import update

from app.association.organisation.domain.offices import Office
from app.association.organisation.models import Seat
from app.association.organisation.services import duties
from app.association.organisation.services.board_size import confirm_board_seats
from app.decisions.matters.routes import findings
from app.decisions.matters.services import audit
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.services.summons import replies
from app.meetings.minutes.domain.attendance.attendance_sentences import presence_sentences
from app.meetings.minutes.domain.terms import Capacity, ChangeKind
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.attendance.roll_call import RosterMark
from app.meetings.minutes.services.attendance.roster import sync_roster_with_seats
from app.meetings.minutes.services.decision.chair_election import record_office_election
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle, immediately


@pytest.fixture
def meeting(db_session, world):
    """Two have resigned, so the chair, the vice chair and one ledamot remain."""
    leaving = [user.person_id for user in world.board_users[3:5]]
    db_session.execute(update(Seat).where(Seat.person_id.in_(leaving)).values(valid_to=date(2016, 10, 31)))
    return cycle.create_closed_meeting(db_session, world)


def mark(session, meeting, user, *, present):
    (row,) = (row for row in cycle.load_minutes_facts(session, meeting).attendees if row.person_id == user.person_id)
    roll_call.mark_presence(session, actor=None, meeting=meeting, marks=[RosterMark(row.id, present=present)])
    session.flush()
    return cycle.load_minutes_facts(session, meeting)


def list_codes(session, meeting):
    return {
        problem.code
        for problem in minutes_lock.list_freezing_problems(session, cycle.load_minutes_facts(session, meeting))
    }


def test_rule_f13_two_of_five_cannot_lock_after_two_resignations(db_session, world, meeting):
    facts = mark(db_session, meeting, world.vice_chair, present=False)

    assert facts.table.quorum(1).text == "2 av 5, inte beslutsför"
    assert "freeze.no_quorum" in list_codes(db_session, meeting)
    assert presence_sentences(facts, 1)[0] == (
        "Styrelsen har 5 platser enligt förbundets förteckning över uppdrag, varav två är vakanta."
    )


def test_rule_sub_only_the_members_own_substitute_takes_the_vacant_seat_by_coming(db_session, world, meeting):
    own = world.board_users[8]
    assert mark(db_session, meeting, world.board_users[5], present=True).table.quorum(1).serving == 3

    facts = mark(db_session, meeting, own, present=True)
    assert facts.table.quorum(1).serving == 4
    assert f"{own.person.name} ({world.members[3].name}) tjänstgör på vakant plats." in presence_sentences(facts, 1)

    assert mark(db_session, meeting, own, present=False).table.quorum(1).serving == 3


def test_rule_sub_a_substitute_who_has_accepted_serves_from_the_opening(db_session, world, clock):
    clock.stop("2016-11-10T12:00")
    db_session.execute(
        update(Seat).filter_by(person_id=world.board_users[4].person_id).values(valid_to=date(2016, 10, 31))
    )
    meeting = cycle.create_summoned_meeting(db_session, world)
    person_id = world.board_users[9].person_id
    reply = replies.give_answer(
        db_session, actor=None, meeting=meeting, person_id=person_id, answer=ReplyAnswer.ATTENDS
    )
    assert reply.serves_vacancy

    cycle.open_with_duties(db_session, world, meeting)

    assert cycle.load_minutes_facts(db_session, meeting).table.quorum(1).text == "5 av 5, beslutsför"


def test_the_audit_counts_a_substitute_who_served_in_a_vacant_seat(db_session, world, meeting):
    mark(db_session, meeting, world.vice_chair, present=False)
    mark(db_session, meeting, world.board_users[8], present=True)
    cycle.freeze_and_sign(db_session, world, meeting)
    assert audit.list_findings(db_session) == []

    confirm_board_seats(db_session, actor=None, seats=6)

    sentences = {finding.sentence for finding in audit.list_findings(db_session)}
    assert sentences == {"Styrelsen var inte beslutsför: 3 av 6 ordinarie platser var besatta."}


def test_a_paragraph_that_is_attested_by_itself_keeps_its_number_of_seats(db_session, world):
    meeting, _ = immediately.create_attested_paragraph(db_session, world)
    before = list_codes(db_session, meeting)

    confirm_board_seats(db_session, actor=None, seats=7)

    assert list_codes(db_session, meeting) == before


def change_seat(session, user, **days):
    session.execute(update(Seat).filter_by(person_id=user.person_id).values(**days))


@pytest.mark.parametrize("days", [{"valid_to": date(2016, 10, 31)}, {"valid_from": date(2018, 1, 1)}])
def test_rule_f13_the_lock_stops_when_the_quorum_rests_on_somebody_without_a_seat(db_session, world, meeting, days):
    change_seat(db_session, world.vice_chair, **days)
    problems = minutes_lock.list_freezing_problems(db_session, cycle.load_minutes_facts(db_session, meeting))
    (problem,) = (each for each in problems if each.code == "freeze.unseated_quorum")
    assert "Detsamma gäller § " in problem.sentence

    mark(db_session, meeting, world.board_users[8], present=True)
    assert "freeze.unseated_quorum" not in list_codes(db_session, meeting)

    sync_roster_with_seats(db_session, actor=None, meeting=meeting)
    assert cycle.load_minutes_facts(db_session, meeting).table.quorum(1).text == "3 av 5, beslutsför"


def test_a_last_day_before_a_signed_meeting_shows_in_the_handover_and_the_audit(db_session, world, meeting):
    def list_served(last_day):
        open_duties = duties.list_open_duties(db_session, world.vice_chair.person_id, last_day)
        return [link.href for duty, links in open_duties if duty.key == "served" for link in links]

    cycle.freeze_and_sign(db_session, world, meeting)
    change_seat(db_session, world.vice_chair, valid_from=date(2018, 1, 1))  # the register begins after the minutes
    assert audit.list_findings(db_session) == []

    change_seat(db_session, world.vice_chair, valid_from=date(2015, 4, 1), valid_to=date(2016, 10, 31))

    (sentence,) = {finding.sentence for finding in audit.list_findings(db_session)}
    assert "2 av 5" in sentence
    assert f"{world.vice_chair.person.name} hade inget uppdrag" in sentence
    assert list_served(date(2016, 10, 31)) == [f"/sammantraden/{meeting.day.slug}/protokoll"]
    assert list_served(meeting.held_on) == []


def test_the_worker_makes_an_urgent_task_as_soon_as_a_last_day_takes_a_quorum_away(app, db_session, world, meeting):
    def list_due_days():
        db_session.commit()
        audit.run_check_if_due()
        with app.test_request_context():
            return {task.due for task in findings.list_tasks(db_session, cycle.office(world), meeting.held_on)}

    cycle.freeze_and_sign(db_session, world, meeting)
    assert list_due_days() == set()

    change_seat(db_session, world.vice_chair, valid_to=date(2016, 10, 31))

    assert list_due_days() == {meeting.held_on}


def test_rule_sub_the_roll_call_fills_and_frees_the_vacant_seat(db_session, world, meeting):
    facts = cycle.load_minutes_facts(db_session, meeting)
    substitute = facts.by_person(world.board_users[8].person_id)
    about = {"actor": None, "meeting": meeting, "attendance_id": substitute.id}

    roll_call.record_roll_call(db_session, present=True, **about)
    assert cycle.load_minutes_facts(db_session, meeting).table.quorum(1).serving == 4

    presence_changes.add_change(db_session, kind=ChangeKind.ABSENT, from_paragraph_id=facts.at(3).id, **about)
    roll_call.record_roll_call(db_session, present=False, **about)

    facts = cycle.load_minutes_facts(db_session, meeting)
    assert facts.table.quorum(1).serving == 3
    assert [change.kind for change in facts.attendee(substitute.id).changes] == [ChangeKind.ABSENT]


def test_a_substitute_cannot_be_elected_chair(held_meeting, world):
    substitute = held_meeting.facts.by_person(world.board_users[8].person_id)

    with pytest.raises(DomainError, match=r"election\.not_regular"):
        held_meeting.do(record_office_election, attendance_id=substitute.id, office=Office.CHAIR)


def test_an_updated_roster_keeps_the_role_that_the_elected_came_with(held_meeting, db_session, world):
    elected = world.board_users[3]
    attendance_id = held_meeting.facts.by_person(elected.person_id).id
    held_meeting.do(record_office_election, "Förstudie", attendance_id=attendance_id, office=Office.VICE_CHAIR)
    held_meeting.do(minutes_lock.declare_immediate, "Förstudie")
    held_meeting.do(minutes_lock.freeze_immediate, "Förstudie")
    change_seat(db_session, elected, role=Role.VICE_CHAIR)

    sync_roster_with_seats(db_session, actor=None, meeting=held_meeting.meeting)

    assert held_meeting.facts.attendee(attendance_id).capacity is Capacity.REGULAR
