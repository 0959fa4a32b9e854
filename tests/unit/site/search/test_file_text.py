"""The text of each kind of file, its limits, and its passages."""

import zipfile
from io import BytesIO

import pytest

from app.documents.file_text import queries as page_text
from app.documents.files.domain import DOCX, ODT, PDF, PPTX, XLSX
from app.kernel.text.sensitive_content import MASKED
from app.site.search.domain import find_match_spans, join_divided_words, split_passages, tokenize_query
from tests.factories import office_files


def read(content: bytes, media_type: str) -> list[tuple[str, str]]:
    text = page_text.extract_text(content, media_type)
    assert text.problem == ""
    return [(page.label, page.text.strip()) for page in text.pages]


def test_each_kind_of_file_gives_its_text_by_page():
    assert read(office_files.pdf("Ett", "Två"), PDF) == [("sidan 1", "Ett"), ("sidan 2", "Två")]
    assert read(office_files.slides("Ett", "Två"), PPTX) == [("bild 1", "Ett"), ("bild 2", "Två")]
    assert read(office_files.word("Ett", "Två", footer="Fot"), DOCX) == [
        ("sidan 1", "Ett"),
        ("sidan 2", "Två"),
        ("sidhuvud eller sidfot", "Fot"),
    ]
    assert read(office_files.word("Utan sidor"), DOCX) == [("", "Utan sidor")]
    book = office_files.workbook(Stegen=[["Lön", 100, None, 200]])
    assert read(book, XLSX) == [("bladet Stegen", "Lön | 100 | 200")]


def test_open_document_keeps_words_apart_and_leaves_comments_out():
    stream = BytesIO()
    with zipfile.ZipFile(stream, "w") as archive:
        xml = "<d><h>Ett</h><p>Tv<span>å</span><s/>tre<annotation><p>Nej</p></annotation></p></d>"
        archive.writestr("content.xml", xml)

    assert read(stream.getvalue(), ODT) == [("", "Ett\nTvå tre")]


def test_a_page_break_in_a_table_row_counts_once():
    mark = page_text.PAGE_MARK
    table = page_text._join_table([[f"a{mark}b", f"{mark}c"], ["d"]])

    assert table.split(mark) == ["a", "b | c\nd"]


def test_a_picture_of_a_page_is_a_scan_also_under_a_stamp_and_an_empty_page_is_not():
    assert page_text.extract_text(office_files.scan("Ett", stamp="Signerat"), PDF).scans == [1]
    assert page_text.extract_text(office_files.pdf("Ett", ""), PDF).scans == []


def test_a_picture_of_a_page_is_a_scan_also_with_a_whole_text_layer():
    layer = "Fragan har beretts av f6rbundets kansli under h6sten.\n" * 20

    assert page_text.extract_text(office_files.scan("Ett", stamp=layer), PDF).scans == [1]
    assert page_text.extract_text(office_files.pdf(layer), PDF).scans == []


@pytest.mark.parametrize(
    ("lines", "joined"),
    [
        ("en hälso-\npedagog", "en hälsopedagog"),
        ("ESF-\nprojekt i Norsjö-\nMalå, e-\npost", "ESF-projekt i Norsjö-Malå, e-post"),
        ("hälso-\noch sjukvård 2017-\n2019 -\nklart", "hälso-\noch sjukvård 2017-\n2019 -\nklart"),
    ],
)
def test_a_divided_word_keeps_only_a_real_hyphen(lines, joined):
    assert join_divided_words(lines) == joined


def test_a_divided_word_stays_in_one_passage():
    passages = split_passages(f"Inledning\n{'ord ' * 119}hälso-\npedagogen {'ord ' * 20}")

    assert any("hälso-\npedagogen" in passage for passage in passages)


@pytest.mark.parametrize("media_type", [PDF, DOCX, XLSX, PPTX, ODT, "application/msword"])
def test_a_file_that_cannot_be_read_says_so(media_type):
    text = page_text.extract_text(b"PK\x03\x04 broken", media_type)

    assert text.pages == []
    assert text.problem


@pytest.mark.parametrize(
    ("limit", "value", "expected_pages"), [("MAX_PAGES", 1, ["Ett"]), ("MAX_CHARACTERS", 10, ["Ett", "Två"])]
)
def test_a_limit_keeps_the_beginning_and_names_the_page(monkeypatch, limit, value, expected_pages):
    monkeypatch.setattr(page_text, limit, value)

    text = page_text.extract_text(office_files.pdf("Ett", "Två\nTre fyra"), PDF)

    assert [page.text.strip() for page in text.pages] == expected_pages
    assert "sidan 2" in text.problem


def test_scanned_pages_over_the_limit_are_named(monkeypatch):
    monkeypatch.setattr(page_text, "MAX_SCANNED_PAGES", 1)

    text = page_text.extract_text(office_files.scan("Ett", "Två"), PDF)

    assert text.scans == [1]
    assert "sidan 2" in text.problem


@pytest.mark.parametrize("padding", range(480, 500, 3))
def test_passages_lose_nothing_and_cut_no_amount(padding):
    text = f"{'a' * padding} blir 1 487 000 kr {'ord ' * 200}slut"

    passages = list(split_passages(text))

    assert " ".join(passages) == text
    assert any("1 487 000" in passage for passage in passages)


@pytest.mark.parametrize("number", ["19121212-1212", "121212-\n1212", "121212-12\n12", "1912\u00ad12121212"])
def test_passages_hold_no_personnummer(number):
    assert list(split_passages(f"Gäller {number} här")) == [f"Gäller {MASKED} här"]


def test_an_amount_over_two_lines_stays_in_one_passage():
    passages = split_passages(f"{'ord ' * 120}blir 654\n000 kr {'ord ' * 20}")

    assert any("654\n000" in passage for passage in passages)


def test_words_longer_than_a_passage_are_cut_and_leave_no_empty_passage():
    assert list(split_passages(f"{'a' * 500} {'b' * 600}")) == ["a" * 500, "b" * 500, "b" * 100]


def test_a_word_inside_a_phrase_is_marked_once_with_the_phrase():
    words = list(tokenize_query('"vår öppna mottagning" öppna'))

    assert find_match_spans("Vår öppna mottagning har öppna dörrar", words) == [(0, 20), (25, 30)]
