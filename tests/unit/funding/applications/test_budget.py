"""Who pays for a cost, as people type it."""

import pytest

from app.funding.applications.domain.budget import parse_financier


@pytest.mark.parametrize(
    ("typed", "payer"),
    [
        ("Förbundet", "association"),
        ("förbundet ", "association"),
        ("Samordningsförbundet", "association"),
        ("Samordningsförbundet Skellefteälven", "association"),
        ("Gemensamt", ""),
        ("", ""),
        ("Norrsele kommun", "Norrsele kommun"),
        ("Idrottsförbundet", "Idrottsförbundet"),
    ],
)
def test_the_association_is_known_as_payer_however_it_is_called(typed, payer):
    assert parse_financier(typed) == payer
