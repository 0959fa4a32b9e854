"""Masking and finding the names of secret initiatives."""

import pytest

from app.funding.figures.domain.exhibits import Caption, Cell, Chapter, Chart, Picture, Row, Table, iter_words
from app.funding.figures.domain.secrecy import UNNAMED, find_names, mask_chapters, mask_names
from app.kernel.text.rich.rich_text import RichText

NAMES = ["Bron", "Steget framåt"]


@pytest.mark.parametrize(
    ("text", "masked"),
    [
        ("Bron och Bronäs", f"{UNNAMED} och Bronäs"),
        ("Brons deltagare", f"{UNNAMED} deltagare"),
        ("BRONS, BRON:s och Bron-projektet", f"{UNNAMED}, {UNNAMED} och {UNNAMED}-projektet"),
        ("STEGET FRAMÅTS mål", f"{UNNAMED} mål"),
        ("Steget Framåt, steget-framåt", f"{UNNAMED}, {UNNAMED}"),
        ("i Steget framåtprojektet och NyaStegetFramåt.", f"i {UNNAMED} och {UNNAMED}."),
        ("steget går framåt", "steget går framåt"),
        ("BRON, _Bron_", f"{UNNAMED}, _{UNNAMED}_"),
        ("Steget\N{NO-BREAK SPACE}framåt", UNNAMED),
        ("över bron", "över bron"),
    ],
)
def test_a_name_is_masked_as_it_is_usually_written(text, masked):
    assert mask_names(text, NAMES) == masked
    assert bool(find_names([text], NAMES)) == (text != masked)


@pytest.mark.parametrize(
    ("words", "address", "masked", "is_kept"),
    [
        ("Bron", "https://x.example/7", UNNAMED, False),
        ("Läs", "https://x.example/steget-fram%C3%A5t", "Läs", False),
        ("Läs", "https://x.example/7", "Läs", True),
    ],
)
def test_a_link_that_gives_away_a_name_is_removed(words, address, masked, is_kept):
    look = {"utseende": [{"fran": 0, "till": len(words), "lank": address}]}

    text = mask_names(RichText.from_blocks([{"stycke": words, **look}]), NAMES)

    assert text.blocks == [{"stycke": masked, **(look if is_kept else {})}]


def test_every_kind_of_part_is_masked_and_keeps_its_numbers():
    row = Row("row", "Bron", (Cell("Bron"), Cell("7", 7)))
    table = Table("table", "Bron", ("Bron", "Text", "Antal"), (row,), "Bron")
    picture = Picture("0", "image/png", 1, 1, "Bron", "Bron")
    parts = ("Bron", table, Chart(table, (1,), "Bron"), picture, Caption("Bron"))

    [chapter] = mask_chapters([Chapter("Bron", parts)], NAMES)

    assert "Bron" not in repr(chapter)
    assert find_names((text for part in parts for text in iter_words(part)), NAMES) == ["Bron"]
    assert chapter.parts[1].rows[0].cells[1] == Cell("7", 7)
