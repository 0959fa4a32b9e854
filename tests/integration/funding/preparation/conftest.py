"""An application that is being prepared."""

from datetime import date

import pytest

from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation


@pytest.fixture
def application(db_session, world):
    return create_application_in_preparation(db_session, world, due_on=date(2017, 2, 20), meets_on=date(2017, 2, 24))
