"""An association on the day after the first half-year's reports were due."""

import pytest

from tests.factories import cycle
from tests.factories.people import create_world


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-08-16T12:00")
    return create_world(db_session)


@pytest.fixture
def office(world):
    return cycle.office(world)
