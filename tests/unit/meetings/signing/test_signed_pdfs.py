"""The report on a signed PDF returned from a signing service."""

from typing import NamedTuple

import pytest

from app.meetings.signing.domain import SignatureCheck, assess_returned_file, format_page_numbers


class Page(NamedTuple):
    number: int
    come: tuple[str, ...] = ()
    more: bool = False


PEOPLE = {1: "Bo Almqvist", 2: "Maj Lindell"}
SEAL = SignatureCheck("Underskrift AB", whole=True, valid=True)


def test_unchanged_pages_are_confirmed_and_additions_are_flagged():
    report = assess_returned_file(
        [Page(1, ("Verifikat", "0912"), True), Page(2, ("Verifikat", "0912"), True), Page(3)],
        ["Undertecknat av Bo Erik Almqvist med e-legitimation"],
        [SEAL],
        PEOPLE,
    )

    assert report.named == (1,)
    assert report.confirmed == (
        "Sidorna 1–3 har samma text och utseende som i den fil som låstes.",
        "Filen är förseglad av Underskrift AB och har inte ändrats sedan dess.",
        "Bo Almqvist är namngiven i det som är tillagt.",
    )
    assert report.look == (
        "På sidorna 1–2 står också: ”Verifikat 0912”",
        "Sidan 4 är tillagd. Där står: ”Undertecknat av Bo Erik Almqvist med e-legitimation”",
        "Maj Lindell är inte namngiven i det som är tillagt.",
    )


def test_a_broken_or_missing_seal_and_a_drawing_are_to_be_looked_at():
    broken = SignatureCheck("Bluff", whole=False, valid=True)

    drawn = assess_returned_file([Page(1, more=True)], ["x" * 30 + " y" * 400], [broken], {})
    bare = assess_returned_file([Page(1)], [], [], {})

    assert drawn.look[0] == "På sidan 1 har grafik lagts till."
    assert drawn.look[1].endswith(" …”")
    assert "Sigillet från Bluff kunde inte bekräftas" in drawn.look[2]
    assert bare.look == ("Filen har inget sigill som visar att den är oförändrad.",)


@pytest.mark.parametrize(
    ("numbers", "words"), [([4], "sidan 4"), ([1, 2, 3, 5], "sidorna 1–3 och 5"), ([1, 3, 5], "sidorna 1, 3 och 5")]
)
def test_page_numbers_are_formatted_as_ranges(numbers, words):
    assert format_page_numbers(numbers) == words
