"""The meeting of 2017-02-24, planned or with its whole agenda."""

import pytest

from tests.factories import meetings as make


@pytest.fixture
def meeting(db_session, world):
    """A planned meeting with the fixed items."""
    return make.create_meeting(db_session, world)


@pytest.fixture
def seed(db_session, world):
    """The meeting of 2017-02-24 with its thirteen items and eight annexes."""
    return make.create_seed_meeting(db_session, world)
