"""Whether a published text, which may have masks of its own, shows words that are masked later."""

import pytest

from app.decisions.public_minutes.domain.masking import shows_between

MASK = "[maskat: personuppgift]"


@pytest.mark.parametrize(
    ("published", "is_shown"),
    [
        ("Vem? [1] Vera Granlöf är sjuk*.", True),
        (f"Vem? [1] {MASK} Granlöf är sjuk*.", True),
        (f"{MASK} Vera Granlöf {MASK}", True),
        (f"Vem? [1] {MASK} är sjuk*.", False),
        (f"Vem? [1] {MASK} sjuk*.", False),
        (f"{MASK} [1] {MASK} är sjuk*.", False),
        (MASK, False),
        ("", False),  # the version has no text at that place
    ],
)
def test_any_part_of_the_words_counts(published, is_shown):
    assert shows_between(published, "Vem? [1] ", " är sjuk*.") is is_shown
