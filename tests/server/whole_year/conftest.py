"""An empty installation in January 2027."""

import pytest

from tests.server.whole_year.installation import start_empty


@pytest.fixture
def klubba(tmp_path, clock):
    clock.stop("2027-01-11T09:00")
    with start_empty(tmp_path, clock) as installation:
        yield installation
