"""The office, signed in, and an open survey."""

import pytest

from app.association.organisation.domain.bodies import BodyKind
from tests.factories import surveys
from tests.support import people


@pytest.fixture
def director(db_session, client, sign_in, clock):
    people.make_association(db_session)
    people.make_body(db_session, BodyKind.BOARD)
    return sign_in(client)


@pytest.fixture
def link(db_session, director):
    return surveys.create_open_survey(db_session, director)
