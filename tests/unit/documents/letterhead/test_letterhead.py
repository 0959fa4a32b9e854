"""Logotypes and letterheads as offices have them, laid over the delivered templates."""

import json
import re
import zipfile
from datetime import UTC, datetime
from io import BytesIO
from pathlib import Path

import docx
import pytest
from docx.shared import Cm, Pt, RGBColor
from openxml_audit import OpenXmlValidator
from PIL import Image

from app.documents import letterhead as branding
from app.documents.kinds import KALLELSE, KINDS, PROTOKOLL
from app.documents.letterhead import Branding
from app.documents.letterhead.cleanup import clean_letterhead
from app.documents.letterhead.images import clean_logotype
from app.documents.letterhead.uploads import UnusableFileError, clean_template
from app.documents.letterhead.wordxml import iter_sections, plain_text
from app.documents.pdf.sections import put_headers_first
from app.documents.word import Properties, render, validate_template
from app.documents.word.ooxml import find, find_text
from tests.support import letterheads as made

TEMPLATES = Path(__file__).parents[4] / "docs_templates"
NAME = "Samordningsförbundet Björk & Å"
TEAL = (0, 94, 99)
LETTERHEADS = {
    "first page only": made.FIRST_PAGE.read_bytes,
    "dotx": lambda: made.as_dotx(made.FIRST_PAGE.read_bytes()),
    "table": made.WITH_TABLE.read_bytes,
    "floating": made.build_floating_letterhead,
    "even and odd": made.build_even_odd_letterhead,
    "no header": made.without_header,
    "logotype on the page": lambda: made.without_header(logotype=True),
    "fetching": made.build_letterhead_with_external_links,
}


def read_default_template(kind) -> bytes:
    return (TEMPLATES / kind.template).read_bytes()


def brand_template(letterhead=None, kind=PROTOKOLL, custom_template=None) -> bytes:
    cleaned_letterhead = clean_letterhead(letterhead)[0] if letterhead else None
    office_branding = Branding(NAME, clean_logotype(made.LOGOTYPE.read_bytes()), cleaned_letterhead)
    return branding.apply_branding(
        custom_template or read_default_template(kind), read_default_template(kind), office_branding
    )


def fill_with_sample(template: bytes, kind=PROTOKOLL) -> bytes:
    data = json.loads((TEMPLATES / kind.sample).read_text())
    properties = Properties("Prov", "", "", "", datetime(2020, 1, 1, tzinfo=UTC))
    return render(template, data, properties=properties, vocabulary=kind.vocabulary).content


def get_header_or_footer(content: bytes, side: str, page: str = "first"):
    return next(iter_sections(docx.Document(BytesIO(content))))[1][side, page].element


def read_all_parts(content: bytes) -> str:
    with zipfile.ZipFile(BytesIO(content)) as file:
        return "".join(file.read(name).decode(errors="replace") for name in file.namelist())


def has_one_logotype(content: bytes) -> bool:
    [picture] = find(get_header_or_footer(content, "header"), ".//w:drawing/*[.//a:blip]")
    return find_text(picture, "wp:docPr/@descr") == NAME and int(find_text(picture, "*/@cx")) <= Cm(6)


def list_template_errors(template: bytes, kind) -> list[str]:
    needs = {"required": kind.required, "styles": kind.styles, "signed_footer": kind.signed_footer}
    return validate_template(template, kind.vocabulary, **needs)


@pytest.mark.parametrize("kind", KINDS.values(), ids=list(KINDS))
def test_every_document_has_the_logotype_on_its_first_page_only(kind):
    template = brand_template(kind=kind)

    assert has_one_logotype(template)
    assert find_text(get_header_or_footer(template, "header"), ".//wp:inline/@distL") == "0"
    assert not find(get_header_or_footer(template, "header", "default"), ".//w:drawing")
    assert list_template_errors(template, kind) == []
    assert list_template_errors(clean_template(read_default_template(kind)), kind) == []


@pytest.mark.parametrize("letterhead", LETTERHEADS.values(), ids=list(LETTERHEADS))
def test_page_numbers_and_marks_of_attestation_stay_with_any_letterhead(letterhead, tmp_path):
    template = brand_template(letterhead())

    assert list_template_errors(template, PROTOKOLL) == []
    assert has_one_logotype(fill_with_sample(template))
    (tmp_path / "p.docx").write_bytes(fill_with_sample(template))
    assert OpenXmlValidator().validate(tmp_path / "p.docx").errors == []


def test_fonts_colours_margins_header_and_footer_are_taken_over_but_the_paper_stays_a4():
    content = fill_with_sample(brand_template(made.FIRST_PAGE.read_bytes(), KALLELSE), KALLELSE)

    document = docx.Document(BytesIO(content))
    normal, page = document.styles["Normal"].font, document.sections[0]
    assert (normal.name, normal.size) == ("Garamond", Pt(12))
    assert {document.styles[f"Heading {n}"].font.color.rgb for n in (1, 2)} == {RGBColor(*TEAL)}
    assert (page.left_margin.twips, page.page_width.twips) == (1800, 11906)
    assert sum(column.width.twips for column in document.tables[0].columns) <= 11906 - 3600
    assert plain_text(get_header_or_footer(content, "footer")).strip().startswith("Samordningsförbundet Björkådalen ·")
    assert "Björkådalen" in plain_text(get_header_or_footer(content, "header", "default"))
    assert "Storgatan" not in plain_text(get_header_or_footer(content, "footer", "default"))
    assert "Skriv här" not in read_all_parts(content)


def test_the_theme_and_the_sample_text_say_how_the_office_writes():
    themed = docx.Document(BytesIO(brand_template(made.build_floating_letterhead()))).styles
    plain = docx.Document(BytesIO(brand_template(made.without_header()))).styles

    assert themed["Normal"].font.name == plain["Normal"].font.name == "Times New Roman"
    assert str(themed["Heading 2"].font.color.rgb) == "A02060"


def test_minutes_are_not_headed_as_what_the_letterhead_was_made_for():
    content = fill_with_sample(brand_template(made.WITH_TABLE.read_bytes()))

    assert "TJÄNSTESKRIVELSE" not in read_all_parts(content)
    assert "Telefon\n0910-12 34 50" in plain_text(get_header_or_footer(content, "footer"))


@pytest.mark.parametrize(
    ("line", "remaining_text"),
    [
        ("Förbundet\tSAMMANTRÄDESPROTOKOLL\t1 (3)", "Förbundet\t\t"),
        ("Dnr: SF 2024/12\t2024-03-01", ""),
        ("Handläggare: Tuva Lind\tSida 1 (2)", ""),
        ("Datum: ÅÅÅÅ-MM-DD\n[Mottagare]", ""),
        ("Org.nr 222000-1234\t0910-12 34 50", "Org.nr 222000-1234\t0910-12 34 50"),
        ("Vi fattar beslut tillsammans", "Vi fattar beslut tillsammans"),
    ],
)
def test_only_what_belongs_to_one_document_is_left_out(line, remaining_text):
    document = docx.Document()
    document.sections[0].header.paragraphs[0].text = line

    cleaned, _found = clean_letterhead(made.to_docx_bytes(document))

    assert plain_text(get_header_or_footer(cleaned, "header")) == remaining_text


def test_even_pages_keep_their_header_and_no_page_gets_two_numbers():
    content = brand_template(made.build_even_odd_letterhead())

    assert "Jämna sidor" in plain_text(get_header_or_footer(content, "header", "even"))
    assert plain_text(get_header_or_footer(content, "footer", "default")).strip().endswith("900 00 Björkå")


def test_klubbas_lines_begin_below_a_logotype_that_floats():
    header = get_header_or_footer(brand_template(made.build_floating_letterhead()), "header")

    left_free = int(find_text(header, "w:p[2]/w:pPr/w:spacing/@w:line"))
    assert 720 + 230 + left_free > Cm(3.2).twips


def test_text_box_keeps_the_position_of_its_shape():
    [box] = find(get_header_or_footer(brand_template(made.build_floating_letterhead()), "header"), ".//v:rect")

    assert plain_text(box) == "Tillsammans för arbete och hälsa"
    assert "margin-left:85.0pt;margin-top:39.6pt;width:198.4pt" in box.get("style")


def test_nothing_in_a_letterhead_fetches_anything():
    content = brand_template(made.build_letterhead_with_external_links())

    assert not re.search(r"INCL|FILENAME|G:/|bilder\.example|External", read_all_parts(content))
    assert "Vår webbplats Storgatan" in plain_text(get_header_or_footer(content, "header"))


def test_the_same_look_gives_the_same_bytes():
    first = fill_with_sample(brand_template(made.build_floating_letterhead()))
    branding.apply_branding.cache_clear()

    assert fill_with_sample(brand_template(made.build_floating_letterhead())) == first


def test_what_the_office_changed_in_a_template_goes_before_the_letterhead():
    custom_template = docx.Document(BytesIO(read_default_template(PROTOKOLL)))
    custom_template.styles["Normal"].font.name, custom_template.sections[0].left_margin = ("Verdana", Cm(2))
    custom_template.sections[0].header.paragraphs[0].add_run().add_picture(str(made.LOGOTYPE), width=Cm(3))

    content = brand_template(made.FIRST_PAGE.read_bytes(), custom_template=made.to_docx_bytes(custom_template))

    document = docx.Document(BytesIO(content))
    assert document.styles["Normal"].font.name == "Verdana"
    assert document.styles["Heading 1"].font.color.rgb == RGBColor(*TEAL)
    assert document.sections[0].left_margin.twips == Cm(2).twips
    assert len(find(get_header_or_footer(content, "header"), ".//w:drawing")) == 1


def test_floating_picture_keeps_its_edge_distance_in_landscape():
    content = brand_template(
        made.build_floating_letterhead(), custom_template=made.in_landscape(read_default_template(PROTOKOLL))
    )

    left_offset = find_text(
        get_header_or_footer(content, "header"), ".//wp:anchor[.//a:blip]/wp:positionH/wp:posOffset"
    )
    assert round(int(left_offset) / Cm(1), 1) == 29.7 - 8


@pytest.mark.parametrize("name", ["logga_genomskinlig.png", "Logga tryck CMYK.jpg"])
def test_a_logotype_keeps_its_colours(name):
    picture = Image.open(BytesIO(clean_logotype((made.LOGOTYPE.parent / name).read_bytes())))

    pixel = picture.getpixel((picture.width * 3 // 4, picture.height // 3))
    assert pixel == pytest.approx((*TEAL, 255), abs=8)


def _white() -> bytes:
    Image.new("RGBA", (9, 9), "white").save(stream := BytesIO(), "PNG")
    return stream.getvalue()


def _with_macros() -> bytes:
    plain = b"openxmlformats-officedocument.wordprocessingml.document.main"
    macros = b"ms-word.document.macroEnabled.main"
    return made.replace_in_part(read_default_template(PROTOKOLL), "[Content_Types].xml", plain, macros)


def _narrow() -> bytes:
    return made.replace_in_part(read_default_template(PROTOKOLL), "word/document.xml", b'left="1418"', b'left="6000"')


@pytest.mark.parametrize(
    ("clean", "file", "expected_error"),
    [
        (clean_logotype, (made.LOGOTYPE.parent / "logotyp.svg").read_bytes, "en SVG-fil"),
        (clean_logotype, lambda: made.LOGOTYPE.read_bytes()[:900], "går inte att läsa"),
        (clean_logotype, _white, "syns inte på vitt papper"),
        (clean_letterhead, made.LOGOTYPE.read_bytes, "inget Word-dokument"),
        (clean_letterhead, lambda: b"\xd0\xcf\x11\xe0", "äldre format"),
        (clean_letterhead, _with_macros, "makron"),
        (clean_letterhead, _narrow, "mindre än 10 cm"),
        (clean_template, _with_macros, "makron"),
        (clean_template, made.build_letterhead_with_external_links, "länkad till.*INCLUDETEXT.*FILENAME"),
    ],
)
def test_what_cannot_be_used_is_refused_with_its_cause(clean, file, expected_error):
    with pytest.raises(UnusableFileError, match=expected_error):
        clean(file())


def test_each_header_is_written_before_its_footer():
    content = fill_with_sample(brand_template(made.build_even_odd_letterhead()))

    assert put_headers_first(content) is content
