"""The ``world`` of tests about what follows a meeting; import it in place of the usual one."""

import pytest

from tests.factories import cycle
from tests.factories.people import create_world, postpone_local_members


@pytest.fixture
def world(db_session, clock):
    """A whole association on the Monday after the meeting of 2016-11-18."""
    clock.stop(cycle.AFTERNOON)
    return create_world(db_session)


@pytest.fixture
def own_board_world(db_session, clock, public_address):
    """The same with a public address, where only the association's own boards announce minutes."""
    clock.stop(cycle.AFTERNOON)
    world = create_world(db_session)
    postpone_local_members(db_session, world)
    return world
