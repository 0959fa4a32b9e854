"""The text of an uploaded annex: its order, its paragraphs, and what is said about it."""

import pytest

from app.meetings.reader.domain.texts import MAX_PASSAGES, FileText, Passage, embed

LINE = "Styrelsen föreslås besluta att hyra de lokaler på Storgatan 1 som"


def test_broken_lines_are_joined_and_scanned_pages_are_put_in_their_places():
    passages = [
        Passage("sidan 10", f"Lokaler\n{LINE}\nÄlvby kommun äger.\n{LINE}\n• en punkt\n{LINE} | 12\nsumma | 12", False),
        Passage("fotnot", "Se avtalet.", False),
        Passage("sidan 2", "Skannad.", True),
    ]

    assert FileText(passages).pages == [
        ("sidan 2", ["Skannad."]),
        ("sidan 10", ["Lokaler", f"{LINE} Älvby kommun äger.", LINE, "• en punkt", f"{LINE} | 12", "summa | 12"]),
        ("fotnot", ["Se avtalet."]),
    ]


@pytest.mark.parametrize(
    ("scanned", "is_finished", "expected"),
    [
        ([True, False], True, "Texten är delvis maskinläst"),
        ([None], True, "Texten kan vara maskinläst"),
        ([False], False, "Alla sidor är inte inlästa ännu."),
        ([False] * (MAX_PASSAGES + 1), True, "Bara början visas här."),
    ],
)
def test_what_the_text_may_lack_is_said(scanned, is_finished, expected):
    text = FileText([Passage("", "Ord", is_scanned) for is_scanned in scanned], is_finished)

    assert expected in text.describe(may_be_scanned=True)


def test_an_embedded_document_keeps_its_own_anchors():
    html = '<h2 id="p1">Ett</h2><h5>Fem</h5><a href="#p1">upp</a><a href="/diarium">2017/1</a>'

    assert embed(html, "b") == '<h4 id="b-p1">Ett</h4><h6>Fem</h6><a href="#b-p1">upp</a>2017/1'
