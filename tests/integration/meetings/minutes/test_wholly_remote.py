"""A meeting where everybody takes part at a distance (rule F16)."""

from dataclasses import replace

import pytest

from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda.queries.summons.sent_papers import format_time_and_place
from app.meetings.minutes.domain.attendance.attendance_sentences import list_remote_attendees, presence_sentences
from app.meetings.minutes.domain.locking.freeze_checks import freezing_problems
from app.meetings.minutes.domain.terms import FixLocation, Mode
from app.meetings.minutes.services.attendance import remote_attendance, roll_call
from tests.factories import cycle

DAY = "/sammantraden/2016-11-18"
BASIS = "styrelsens beslut den 12 februari 2016, § 8"
SUPPORT = f"Deltagandet på distans sker med stöd av {BASIS}."


def list_codes(session, meeting):
    problems = freezing_problems(cycle.load_minutes_facts(session, meeting))
    return [problem.code for problem in problems if problem.place is FixLocation.DISTANCE]


def list_sentences(session, meeting):
    facts = cycle.load_minutes_facts(session, meeting)
    return [text for place in facts.table.every for text in presence_sentences(facts, place) if "distans" in text]


def test_rule_f16_the_choice_in_the_plan_reaches_the_summons_and_the_minutes(db_session, world, as_user):
    meeting = cycle.create_summoned_meeting(db_session, world)
    office = as_user(world.director)

    office.post(
        f"{DAY}/andra",
        data=office.get(f"{DAY}/andra").form() | {"is_remote": "y", "digital_link": "https://video.example/1"},
    )

    db_session.refresh(meeting)
    assert format_time_and_place(meeting)["detaljer"].splitlines()[0] == "Alla deltar på distans."

    cycle.hold(db_session, world, meeting)
    assert "freeze.distance_basis" in list_codes(db_session, meeting)

    roll_call.set_distance(db_session, actor=None, meeting=meeting, basis=BASIS)
    assert list_sentences(db_session, meeting) == ["Alla deltar på distans med ljud och bild.", SUPPORT]


def test_rule_f16_nobody_is_asked_to_come_to_a_remote_meeting(db_session, world, as_user, clock):
    cycle.create_summoned_meeting(db_session, world).is_remote = True
    clock.stop("2016-11-15T12:00")

    page = as_user(world.board_users[3]).get(DAY)

    assert [button.get("value") for button in page.tree.findall(".//button[@name='answer']")] == ["distance", "absent"]


def test_rule_f16_a_held_meeting_is_registered_as_remote(db_session, world, as_user):
    meeting = cycle.create_summoned_meeting(db_session, world)
    office = as_user(world.director)

    office.post(f"{DAY}/hallet", data=office.get(f"{DAY}/hallet").form() | {"is_remote": "y"})

    assert {person.mode for person in cycle.load_minutes_facts(db_session, meeting).attendees} == {Mode.VIDEO}


def test_rule_f16_sound_only_is_still_named_and_the_choice_can_be_taken_back(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    arguments = {"actor": None, "meeting": meeting, "basis": BASIS}
    first, *others = cycle.load_minutes_facts(db_session, meeting).attendees
    by_phone = roll_call.ModeMark(first.id, Mode.AUDIO, "strömavbrott")
    marks = [by_phone, *(roll_call.ModeMark(person.id, Mode.VIDEO) for person in others)]

    remote_attendance.save_distance(db_session, **arguments, is_remote=True, marks=[by_phone])

    assert list_sentences(db_session, meeting) == [
        "Alla deltar på distans med ljud och bild, om inget annat anges.",
        f"{first.name} deltar på distans med enbart ljud med hänvisning till strömavbrott.",
        SUPPORT,
    ]
    with pytest.raises(DomainError, match=r"attendance\.all_are_remote"):
        remote_attendance.save_distance(
            db_session, **arguments, is_remote=True, marks=[replace(by_phone, mode=Mode.IN_ROOM)]
        )

    remote_attendance.save_distance(db_session, **arguments, is_remote=False, marks=marks)

    assert [p.id for p in list_remote_attendees(cycle.load_minutes_facts(db_session, meeting).table)] == [first.id]


@pytest.mark.parametrize(
    ("answer", "codes", "goes_to"), [("none", [], "las"), ("all", ["freeze.distance_basis"], "narvaro/distans")]
)
def test_rule_f16_the_lock_asks_about_a_link_that_nobody_used(db_session, world, as_user, answer, codes, goes_to):
    meeting = cycle.create_closed_meeting(db_session, world)
    meeting.digital_link = "https://mote.example/styrelsen"
    office = as_user(world.director)
    url = f"{DAY}/narvaro/distans/svar"
    assert list_codes(db_session, meeting) == ["freeze.link_unused"]

    answered = office.post(url, data=office.get(f"{DAY}/las").form(url) | {"remote": answer})

    assert (list_codes(db_session, meeting), answered.location) == (codes, f"{DAY}/{goes_to}")


def test_rule_f16_nobody_is_put_in_the_room_of_a_remote_meeting(db_session, held_meeting):
    about = {"actor": None, "meeting": held_meeting.meeting}
    remote_attendance.set_wholly_remote(db_session, is_remote=True, **about)
    chair_id = held_meeting.facts.chair.id

    with pytest.raises(DomainError, match=r"attendance\.all_are_remote"):
        roll_call.edit_person(db_session, attendance_id=chair_id, title="", organisation="", mode=Mode.IN_ROOM, **about)


def test_that_nobody_used_the_link_is_logged_once(db_session, held_meeting):
    for _ in range(2):
        remote_attendance.confirm_nobody_remote(db_session, actor=None, meeting=held_meeting.meeting)

    logged = [entry.sentence for entry in audit_log.list_entries(db_session, held_meeting.meeting)]
    assert logged.count("angav att ingen deltog på distans") == 1
