"""How much an edit must remove for the earlier wording to be kept."""

import pytest

from app.kernel.text.removed_text import removes_much

FIRST = "Förbundet har under året finansierat fyra insatser för unga vuxna."
SECOND = "Kostnaden blev lägre än budgeterat, eftersom två tjänster var vakanta."
TEXT = f"{FIRST}\n{SECOND} {FIRST.upper()}"


@pytest.mark.parametrize(
    ("before", "after", "is_much"),
    [
        (TEXT, "x", True),
        (TEXT, "", True),
        (TEXT, TEXT.replace(SECOND, ""), True),
        (TEXT, f"{TEXT.replace(SECOND, '')} {'Något helt annat. ' * 20}", True),
        ("Avslag", "", True),
        (f"{TEXT} {'a' * 30}", TEXT, True),
        (f"{TEXT} {'a' * 29}", TEXT, False),
        (TEXT, TEXT.replace("fyra", "fem"), False),
        (TEXT, f"{SECOND} {FIRST.upper()}\n\n{FIRST}", False),
        (TEXT, f"Ny början. {TEXT} Nytt slut.", False),
        ("Samordningsför", "Samordningsförbundet", False),
        ("x", TEXT, False),
        ("", "", False),
    ],
)
def test_removes_much(before, after, is_much):
    assert removes_much(before, after) is is_much
