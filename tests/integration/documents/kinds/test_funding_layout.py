"""How an application's documents fall on the pages."""

from io import BytesIO

import docx
import pytest

from app.documents.kinds import ANSOKAN, BEREDNINGSUNDERLAG, BESLUTSMEDDELANDE, OVERENSKOMMELSE, applications
from tests.integration.documents.word.test_templates import extract_text, fill_template, render_sample, sample, template
from tests.support import printing

SENTENCE = "Insatsen följs upp tillsammans med parterna, och resultatet redovisas för styrelsen två gånger om året."


def fill(kind, **changes) -> bytes:
    return fill_template(kind, template(kind), sample(kind) | changes).content


def write(count: int) -> list[dict[str, str]]:
    return [{"stycke": SENTENCE}] * count


def find_pages(pages: list[str], *phrases: str) -> set[int]:
    """Return the pages on which the phrases stand last."""
    return {max(number for number, page in enumerate(pages) if phrase in page) for phrase in phrases}


@pytest.mark.parametrize(
    "kind", [kind for kind in applications.KINDS if kind.name != "ansokningsblankett"], ids=lambda kind: kind.name
)
def test_every_table_has_a_header_row_and_the_case_number_says_dnr(kind):
    document = docx.Document(BytesIO(render_sample(kind).content))
    assert document.element.body.xpath(".//w:tbl[not(w:tr[1]/w:trPr/w:tblHeader)]") == []
    assert document.sections[0].header.paragraphs[-1].text.endswith(f"Dnr {sample(kind)['dnr']}")
    assert "Dnr" not in docx.Document(BytesIO(fill(kind, dnr=""))).sections[0].header.paragraphs[-1].text


def test_an_agreement_and_a_letter_without_the_later_fields_lose_nothing():
    for kind, later, words in (
        (OVERENSKOMMELSE, {"kontakter", "atagande", "allmanna_villkor", "bilaga"}, "600"),
        (BESLUTSMEDDELANDE, {"beviljat"}, "I allt högst 300"),
    ):
        stored = {name: value for name, value in sample(kind).items() if name not in later}
        rendered = fill_template(kind, template(kind), stored)
        assert rendered.gaps == ()
        assert words in extract_text(docx.Document(BytesIO(rendered.content)))


@pytest.mark.libreoffice
@pytest.mark.poppler
@pytest.mark.slow
def test_what_belongs_together_stays_on_one_page(tmp_path):
    lengths = (0, 5, 10, 15)
    card = {"rubrik": "Person 9", "uppgifter": [{"etikett": f"Rad {n}", "text": "Svar"} for n in range(5)]}
    opinions = [{"medlem": f"Medlem {n}", "yttrande": "Tillstyrker", "skal": SENTENCE} for n in range(5)]
    files = {
        "in_part": fill(BESLUTSMEDDELANDE, andring=[]),
        "rejected": fill(BESLUTSMEDDELANDE, andring=[], beviljat=[], summa="", belopp=[], skal=write(3)),
        "long_letter": fill(BESLUTSMEDDELANDE, andring=[], skal=write(7)),
    }
    for n in lengths:
        files[f"agreement{n}"] = fill(OVERENSKOMMELSE, villkor=write(n))
        files[f"brief{n}"] = fill(BEREDNINGSUNDERLAG, sammanfattning=write(n), yttranden=opinions)
    for n in range(10, 16):
        sections = [{"rubrik": "Kontakter", "svar": [{"text": write(n)}, {"kort": [card]}]}]
        files[f"application{n}"] = fill(ANSOKAN, sektioner=sections, innehall=[])

    pdfs = printing.convert_unchecked(tmp_path, files)

    pages = {name: printing.read_text(pdf).split("\f")[:-1] for name, pdf in pdfs.items()}
    assert [len(pages[name]) for name in ("in_part", "rejected", "long_letter")] == [1, 1, 2]
    assert find_pages(pages["long_letter"], "Hur man överklagar", "Sista dagen att överklaga") == {1}
    assert "10.2 Förbundet och dess revisorer" in " ".join("".join(pages["agreement0"]).split())
    for n in lengths:
        assert len(find_pages(pages[f"agreement{n}"], "Giltighet", "Bilaga 1", "Gunvor Hellsing")) == 1
        assert len(find_pages(pages[f"brief{n}"], "Medlem 0", "Medlem 4")) == 1
    card_pages = [find_pages(pages[f"application{n}"], "Person 9", "Rad 0", "Rad 4") for n in range(10, 16)]
    assert set(map(frozenset, card_pages)) == {frozenset({0}), frozenset({1})}
