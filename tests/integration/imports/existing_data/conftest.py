"""An association that has just been set up, with nothing but its members and its director."""

import pytest

from tests.factories import moving


@pytest.fixture
def office(db_session, clock, client, sign_in):
    clock.stop("2025-11-03T09:00")
    sign_in(client, moving.new_association(db_session))
    return client
