"""Who may do what with a meeting, role by role and before and after the summons."""

from datetime import date
from types import SimpleNamespace

import pytest

from app.kernel.core.actor import Actor, ComingSeat, Role
from app.meetings.agenda.domain.items.agenda import ItemAccess
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.policies import (
    PLAN_MEETINGS,
    READ_AGENDA,
    READ_MEETINGS,
    WISH_MATTER,
    WRITE_ITEM,
    is_summoned_ahead,
)

R, S = Role, MeetingState
BOARD, OTHER = 1, 2
DRAFT = Meeting(body_id=BOARD, state=S.DRAFTING, calendar_sequence=0)
SENT = Meeting(body_id=BOARD, state=S.SUMMONED, calendar_sequence=0)


def build_actor(role, body_id=BOARD):
    outside = {R.DIRECTOR, R.ADMINISTRATOR, R.AUDITOR, R.APPLICANT}
    return Actor(1, 1, "Åsa", frozenset({(role, None if role in outside else body_id)}))


# role: reads that there is a meeting, reads the draft, reads what was sent, plans
PERMISSIONS_BY_ROLE = {
    R.DIRECTOR: (True, True, True, True),
    R.ADMINISTRATOR: (True, True, True, True),
    R.CHAIR: (True, True, True, False),
    R.VICE_CHAIR: (True, False, True, False),
    R.REGULAR: (True, False, True, False),
    R.SUBSTITUTE: (True, False, True, False),
    R.AUDITOR: (True, False, True, False),
    R.MEMBER: (False, False, False, False),
    R.APPLICANT: (False, False, False, False),
}


@pytest.mark.parametrize("role", list(Role))
def test_each_role_has_the_expected_permissions(role):
    user = build_actor(role)

    assert (
        READ_MEETINGS.allows(user, DRAFT),
        READ_AGENDA.allows(user, DRAFT),
        READ_AGENDA.allows(user, SENT),
        PLAN_MEETINGS.allows(user, DRAFT),
    ) == PERMISSIONS_BY_ROLE[role]


@pytest.mark.parametrize("needed", [READ_MEETINGS, READ_AGENDA, PLAN_MEETINGS])
def test_anonymous_user_has_no_permission(needed):
    assert not needed.allows(None, SENT)
    assert not needed.allows(None)


@pytest.mark.parametrize("role", [R.CHAIR, R.REGULAR])
def test_a_seat_in_another_body_gives_nothing_in_this_one(role):
    user = build_actor(role, OTHER)

    assert not READ_MEETINGS.allows(user, SENT)
    assert not READ_AGENDA.allows(user, SENT)
    assert not READ_AGENDA.allows(user, DRAFT)


def test_before_the_meeting_is_known_the_gate_lets_every_possible_reader_in():
    for role, (reads, *_rest) in PERMISSIONS_BY_ROLE.items():
        assert READ_MEETINGS.allows(build_actor(role)) is reads
        assert READ_AGENDA.allows(build_actor(role)) is reads


def test_a_meeting_that_was_cancelled_before_its_summons_shows_no_agenda():
    cancelled = Meeting(body_id=BOARD, state=S.CANCELLED, calendar_sequence=0)

    assert not READ_AGENDA.allows(build_actor(R.REGULAR), cancelled)


@pytest.mark.parametrize("role", list(Role))
def test_the_office_and_the_board_wish_for_a_matter(role):
    wishes = {R.DIRECTOR, R.ADMINISTRATOR, R.CHAIR, R.VICE_CHAIR, R.REGULAR, R.SUBSTITUTE}

    assert WISH_MATTER.allows(build_actor(role), DRAFT) is (role in wishes)


@pytest.mark.parametrize("role", list(Role))
def test_item_is_editable_by_the_office_and_its_co_authors(role):
    user = build_actor(role)

    assert WRITE_ITEM.allows(user, ItemAccess(frozenset({user.person_id})))
    assert WRITE_ITEM.allows(user, ItemAccess()) is (role in {R.DIRECTOR, R.ADMINISTRATOR})
    assert not WRITE_ITEM.allows(None, ItemAccess())


def test_a_coming_member_reads_a_summoned_meeting_of_the_term_but_no_list_of_held_ones():
    actor = Actor(1, 1, "Åsa", coming_seats=frozenset({ComingSeat(BOARD, date(2019, 4, 1), None)}))
    values = {"body_id": BOARD, "state": S.SUMMONED, "held_on": date(2019, 4, 5)}

    assert is_summoned_ahead(actor, Meeting(calendar_sequence=0, **values))
    assert not is_summoned_ahead(actor, SimpleNamespace(**values))
