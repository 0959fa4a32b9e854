"""No reader of Word files drops a visible character or joins it to its neighbour."""

import re
import unicodedata
from io import BytesIO

import docx
import pytest

from app.documents.file_text.documents import read_file
from app.documents.file_text.domain.uploads import ScannedText
from app.documents.file_text.queries import extract_text
from app.documents.files.domain import DOCX
from app.documents.screening.queries.scanners import list_found
from app.documents.word.reviewed_copy import read_returned
from app.funding.calls.domain.form_blocks import read_blocks
from tests.factories.office_xml import field, list_item, numbering, paragraph, run, table, word_file
from tests.factories.word_signs import PLAIN_SIGNS, SIGNS, generate_paragraph
from tests.support.word_editing import WordFile, save_in_libreoffice

OUTLINE = numbering(("decimal", "%1"), ("decimal", "%1.%2"), ("decimal", "%1.%2.%3"))
HEADINGS = "".join(list_item("Mål", level) for level in (0, 0, 2, 1))
# CT_R and CT_P in wml.xsd of ECMA-376, without sym, which needs a code.
RUN_CHILDREN = """rPr br t contentPart delText instrText delInstrText noBreakHyphen softHyphen dayShort monthShort
    yearShort dayLong monthLong yearLong annotationRef footnoteRef endnoteRef separator continuationSeparator pgNum cr
    tab object pict fldChar ruby footnoteReference endnoteReference commentReference drawing ptab
    lastRenderedPageBreak"""
PARAGRAPH_CHILDREN = """pPr customXml smartTag sdt dir bdo r proofErr permStart permEnd bookmarkStart bookmarkEnd ins
    del moveFrom moveTo fldSimple hyperlink subDoc"""
RANGES = "moveFrom moveTo comment customXmlIns customXmlDel customXmlMoveFrom customXmlMoveTo"


def read_annex(content):
    return [block.text for block in read_file(content, DOCX).blocks]


def test_the_figures_and_signs_of_a_generated_document_come_out_of_every_reader():
    for seed in range(20):
        xml, expected = generate_paragraph(seed, SIGNS)
        content = word_file(xml, comments=f"<w:comment>{xml}</w:comment>")
        first, *lines = read_returned(content).lines

        readings = {
            "annex": read_annex(content)[0],
            "search": extract_text(content, DOCX).pages[0].text,
            "form": read_blocks(content)[-1],
            "minutes": " ".join(line.text for line in lines),
            "comment": first.remarks[0].text,
        }

        assert {name: " ".join(text.split()) for name, text in readings.items()} == dict.fromkeys(readings, expected)


def test_every_child_that_the_schema_allows_is_known():
    children = [f"<w:r><w:{name}/></w:r>" for name in RUN_CHILDREN.split()]
    children += [f"<w:{name}/>" for name in PARAGRAPH_CHILDREN.split()]
    children += [f"<w:{name}RangeStart/><w:{name}RangeEnd/>" for name in RANGES.split()]

    [text] = read_annex(word_file(paragraph(*children, "<m:oMathPara/><m:oMath/>")))

    assert set(re.findall(r"\[(.*?)\]", text)) == {"objekt", "datum", "sidnummer", "bild", "not 1", "slutnot 1"}


@pytest.mark.slow
@pytest.mark.libreoffice
def test_the_reader_agrees_with_libreoffice(tmp_path):
    document = docx.Document()
    document.add_paragraph("Bilaga")
    document.save(stream := BytesIO())
    xml = HEADINGS + "".join(generate_paragraph(seed, PLAIN_SIGNS)[0] for seed in range(50))
    content = WordFile(stream.getvalue()).add_xml(xml, after="Bilaga", numbering=OUTLINE).save()

    exported = save_in_libreoffice(content, tmp_path, "txt:Text (encoded):UTF8").decode("utf-8-sig")

    # The export keeps the symbol fonts' own codes, and does not raise figures.
    translated = exported.translate(str.maketrans("\uf0e0\uf0fc\uf0fb\uf02d\uf0b3\uf0b1\u2011", "→✓✗−≥±-"))
    assert unicodedata.normalize("NFKC", " ".join(read_annex(content))).split() == translated.split()


def test_a_skipped_level_counts_as_begun():
    assert read_annex(word_file(HEADINGS, numbering=OUTLINE)) == ["1 Mål", "2 Mål", "2.1.1 Mål", "2.2 Mål"]


def test_an_annex_says_that_it_has_tracked_changes_and_a_deleted_item_takes_no_number():
    deleted = list_item("").replace("</w:pPr>", "<w:rPr><w:del/></w:rPr></w:pPr>")
    files = [word_file(list_item("Köp"), middle, list_item("Sälj"), numbering=OUTLINE) for middle in (deleted, "")]

    assert read_annex(files[0]) == ["1 Köp", "2 Sälj"]
    assert ["spårade" in read_file(content, DOCX).describe(ScannedText()) for content in files] == [True, False]


@pytest.mark.parametrize(
    ("address", "look", "expected"),
    [
        ("https://a.example/ada", "", "Se Ada (https://a.example/ada)"),
        ("https://a.example/ada", "<w:vanish/>", "Se"),
        ("https://a.example/ada", "<w:strike/>", "Se [överstruket: Ada]"),
        ("https://a.example/ada", '<w:highlight w:val="black"/>', "Se [övertäckt]"),
        ("file:///C:/ada.docx", "", "Se Ada"),
    ],
)
def test_only_a_visible_link_has_its_address(address, look, expected):
    code = f'HYPERLINK "{address}"'
    links = (field(code, run("Ada", look)), f"<w:fldSimple w:instr='{code}'>{run('Ada', look)}</w:fldSimple>")

    assert read_annex(word_file(*(paragraph(run("Se "), link) for link in links))) == [expected] * 2


def test_a_form_keeps_numbers_and_levels():
    levels = numbering(("decimal", "%1."), ("bullet", "o"))
    content = word_file(table([list_item("Kurs") + list_item("Vår", 1) + list_item("Praktik")]), numbering=levels)

    assert read_blocks(content) == [[["1. Kurs\n\u2003- Vår\n2. Praktik"]]]


def test_a_personnummer_is_found_after_a_figure_and_a_tab():
    content = word_file(paragraph(run("123"), "<w:r><w:tab/></w:r>", run("19121212-1212")))

    assert len(list_found(content, DOCX)) == 1


def test_a_form_in_an_unknown_version_of_zip_counts_as_corrupt():
    content = bytearray(word_file(paragraph(run("Svar"))))
    content[content.rindex(b"PK\x01\x02") + 6] = 119

    assert read_blocks(bytes(content)) == []
