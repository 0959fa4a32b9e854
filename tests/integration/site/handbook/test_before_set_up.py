"""The handbook explains the set-up, so it can be read before there is an association."""

import pytest

pytestmark = pytest.mark.sqlite_only


def test_the_handbook_is_open_while_other_pages_lead_to_the_set_up(client):
    assert client.get("/logga-in").location == "/kom-igang"
    assert client.get("/hjalp").heading == "Handbok"
    assert client.get("/hjalp/kom-igang").heading == "Kom igång"
