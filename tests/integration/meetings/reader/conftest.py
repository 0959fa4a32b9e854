"""A board that has been summoned to a meeting with papers."""

import pytest

from tests.factories import meetings as make


@pytest.fixture
def meeting(db_session, world):
    """The meeting of 2017-02-24 with thirteen items and eight annexes, summoned to."""
    summoned_meeting = make.create_seed_meeting(db_session, world)
    make.send_summons(db_session, world, summoned_meeting)
    return summoned_meeting


@pytest.fixture
def member(as_user, world, meeting):
    """A regular member's browser."""
    return as_user(world.board_users[2])
