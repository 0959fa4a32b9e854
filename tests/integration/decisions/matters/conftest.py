"""An application whose § is being written."""

import pytest

from tests.integration.decisions.matters.sitting import Sitting, hold_on_application


@pytest.fixture
def application_and_meeting(db_session, world):
    return hold_on_application(db_session, world)


@pytest.fixture
def application(application_and_meeting):
    return application_and_meeting[0]


@pytest.fixture
def sitting(db_session, world, application_and_meeting, office):
    application, meeting = application_and_meeting
    return Sitting(db_session, world, office, meeting, application.case_id)
