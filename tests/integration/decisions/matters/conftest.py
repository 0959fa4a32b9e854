"""An application whose § is being written."""

from __future__ import annotations

import pytest

from tests.integration.decisions.matters.sitting import Sitting, hold_on_application


@pytest.fixture
def held(db_session, world):
    return hold_on_application(db_session, world)


@pytest.fixture
def application(held):
    return held[0]


@pytest.fixture
def sitting(db_session, world, held, office):
    application, meeting = held
    return Sitting(db_session, world, office, meeting, application.case_id)
