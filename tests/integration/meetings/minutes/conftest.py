"""The association of these tests, and meetings whose minutes are being written."""

import pytest

from tests.factories import cycle
from tests.factories.minutes import seed_minutes_opened
from tests.integration.after_the_meeting import world
from tests.integration.meetings.minutes.outcome_help import HeldMeeting

__all__ = ["world"]


@pytest.fixture
def held_meeting(db_session, world):
    """A meeting of that association with its minutes drafted."""
    return HeldMeeting(db_session, world, cycle.create_closed_meeting(db_session, world))


@pytest.fixture
def opened(db_session):
    """The seed's meeting of 2016-11-18, opened; it brings an association of its own."""
    return seed_minutes_opened(db_session)


@pytest.fixture
def office(client, sign_in, opened):
    """The browser of that meeting's secretary."""
    sign_in(client, opened.user("helena"))
    return client
