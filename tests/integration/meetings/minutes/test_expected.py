"""The initial attendance list follows the replies to the summons."""

import pytest

from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.services.summons import replies
from app.meetings.minutes import queries
from app.meetings.minutes.domain.terms import Mode
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.lifecycle import open_and_close
from tests.factories import meetings as make
from tests.factories.people import create_world

YES, REMOTE, NO = ReplyAnswer.ATTENDS, ReplyAnswer.DISTANCE, ReplyAnswer.ABSENT


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def opened(db_session, world):
    """``opened({user number in the board: answer})`` opens the meeting after those answers."""

    def open_after_answers(answers, director=None):
        meeting = make.create_meeting(db_session, world)
        make.send_summons(db_session, world, meeting)
        people = [(world.board_users[number], answer) for number, answer in answers.items()]
        for user, answer in people:
            replies.give_answer(db_session, actor=None, meeting=meeting, person_id=user.person_id, answer=answer)
        open_and_close.open_meeting(db_session, actor=make.director(world), meeting=meeting)
        rows = draft_rows.list_attendances(db_session, meeting.id)
        return {row.person_id: row for row in rows}, meeting

    return open_after_answers


def test_rule_sub_declining_member_is_absent_and_the_asked_substitute_serves(db_session, world, opened):
    rows, meeting = opened({2: NO, 7: YES})
    regular, substitute = (rows[world.board_users[n].person_id] for n in (2, 7))

    assert not regular.present
    assert substitute.present
    assert substitute.replaces_id == regular.id
    table = queries.load_minutes(db_session, meeting.id).table
    assert table.quorum(1).text == "5 av 5, beslutsför"


def test_remote_attendee_defaults_to_video(world, opened):
    rows, _ = opened({1: REMOTE})

    assert rows[world.vice_chair.person_id].mode is Mode.VIDEO
    assert rows[world.vice_chair.person_id].present


def test_a_substitute_who_has_not_answered_the_question_does_not_serve(world, opened):
    rows, _ = opened({2: NO})

    assert not rows[world.board_users[7].person_id].present
    assert rows[world.board_users[7].person_id].replaces_id is None


def test_a_substitute_who_comes_without_being_asked_is_there_in_nobodys_seat(world, opened):
    rows, _ = opened({7: YES})

    assert rows[world.board_users[7].person_id].present
    assert rows[world.board_users[7].person_id].replaces_id is None


def test_the_vice_chair_leads_when_the_chair_has_said_no(world, opened):
    rows, _ = opened({0: NO})

    assert not rows[world.chair.person_id].chairs
    assert rows[world.vice_chair.person_id].chairs


def test_the_chair_leads_when_neither_has_said_to_come(world, opened):
    rows, _ = opened({0: NO, 1: NO})

    assert rows[world.chair.person_id].chairs


def test_without_replies_regulars_are_present_and_substitutes_absent(world, opened):
    rows, _ = opened({})

    assert all(rows[user.person_id].present for user in world.board_users[:5])
    assert not any(rows[user.person_id].present for user in world.board_users[5:])


def test_declining_substitute_is_absent_and_nobody_is_listed_twice(world, opened):
    rows, _ = opened({9: NO})

    assert rows[world.board_users[9].person_id].present is False
    assert len(rows) == len({row.id for row in rows.values()})
