"""Which addresses the public could reach."""

import pytest

from app.environment import is_public


@pytest.mark.parametrize(
    "address",
    ["", "http://127.0.0.1:8000", "http://192.168.1.5", "http://kansli", "https://klubba.local"],
)
def test_an_address_of_one_machine_or_network_is_not_public(address):
    assert not is_public(address)


def test_a_domain_name_is_public():
    assert is_public("https://klubba.example")
