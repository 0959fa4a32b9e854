"""An office of one in February 2017, about to follow up 2016."""

import pytest

from app.association.organisation.domain.bodies import PartyType
from app.kernel.core.actor import Role
from tests.support import people


@pytest.fixture
def director(db_session, client, sign_in, clock):
    people.make_association(db_session)
    people.make_member(db_session, "Bodens kommun", PartyType.MUNICIPALITY)
    actor = sign_in(client, Role.DIRECTOR)
    client.post("/mal/2016/borja", data={"start": "styrkort"})
    return actor


@pytest.fixture
def send(client, director):
    """Fill in the form of a page as a browser does, and follow where it leads."""

    def submit(path, by=client, **values):
        return by.post(path, data=by.get(path).form() | values, follow_redirects=True)

    return submit
