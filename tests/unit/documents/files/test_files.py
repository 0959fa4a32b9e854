"""Names of files are safe in every file system and header; sizes are written for people."""

import unicodedata

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from app.documents.files.domain import (
    MAX_FILENAME_LENGTH,
    clean_filename,
    clean_filename_part,
    format_size,
    get_extension,
    strip_annex_number,
)

CLEANED = {
    "Bilaga 1.pdf": "Bilaga 1.pdf",
    "Årsredovisning för Älvby.docx": "Årsredovisning för Älvby.docx",
    "C:\\Users\\asa\\brev.docx": "brev.docx",
    "../../etc/passwd": "passwd",
    "a\u030arsbok.pdf": "årsbok.pdf",
    "rad\nbryt\t.pdf": "radbryt.pdf",
    'citat"tecken<>|?*:.pdf': "citattecken.pdf",
    "fakt\u202efdp.exe": "faktfdp.exe",
    "  .pdf": "fil.pdf",
    "": "fil",
    "...": "fil",
    "CON.txt": "_CON.txt",
    "lpt1": "_lpt1",
    ".htaccess": "fil.htaccess",
    "namn.medettlångtslut": "namn.medettlångtslut",
    "två  mellanslag .txt": "två mellanslag.txt",
}


@pytest.mark.parametrize("name", CLEANED)
def test_a_file_name_is_cleaned(name: str):
    assert clean_filename(name) == CLEANED[name]


@given(st.text(max_size=300))
@example("\ud800.pdf")
@example("con .txt")
@example("x" * 200 + ".docx")
@example("NUL.CON.txt")
def test_a_cleaned_name_is_safe_whatever_was_sent(name: str):
    cleaned = clean_filename(name)

    assert cleaned
    assert len(cleaned) <= MAX_FILENAME_LENGTH
    assert not set(cleaned) & set('/\\<>:"|?*\x00\r\n\t')
    assert all(unicodedata.category(c)[0] != "C" for c in cleaned)
    assert cleaned == cleaned.strip(" .")
    assert cleaned.encode()
    assert clean_filename(cleaned) == cleaned


@given(st.text(max_size=200), st.sampled_from(["pdf", "docx", "jpeg"]))
def test_a_cleaned_name_keeps_its_extension(name: str, extension: str):
    cleaned = clean_filename(f"a{name}.{extension}")

    assert get_extension(cleaned) == extension


def test_the_extension_is_in_small_letters_and_may_be_missing():
    assert get_extension("Bilaga.PDF") == "pdf"
    assert get_extension("bilaga") == ""


@pytest.mark.parametrize(("size", "words"), [(1, "1\u00a0kB"), (120_400, "120\u00a0kB"), (2_440_000, "2,4\u00a0MB")])
def test_sizes_are_written_for_people(size: int, words: str):
    assert format_size(size) == words


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("Bilaga 1 – Budget", "Budget"),
        ("bilaga nr 12: Budget 2018", "Budget 2018"),
        ("Bilaga 1", ""),
        ("Bilaga till budgeten", "Bilaga till budgeten"),
        ("Bilaga 2017 års budget", "Bilaga 2017 års budget"),
        ("Bil. 3 Budget", "Budget"),
        ("Bilaga_1_Budget", "Budget"),
        ("Bilaga A – Budget", "Budget"),
        ("1. Budget", "Budget"),
        ("§ 8 bilaga 1 Budget", "§ 8 Budget"),
        ("Rättelse av bilaga 3 Avtal", "Rättelse av bilaga 3 Avtal"),
        ("Bilaga 1 till avtalet", "Bilaga 1 till avtalet"),
        ("Bilagor", "Bilagor"),
        ("Bilaga i arbetet", "Bilaga i arbetet"),
    ],
)
def test_an_annex_keeps_no_number_of_its_own(typed: str, expected: str):
    assert strip_annex_number(typed) == expected


@pytest.mark.parametrize(
    ("typed", "expected"),
    [
        ("SE/IPS Skellefteå", "SE-IPS Skellefteå"),
        ("IPS: unga & vuxna / 2.0", "IPS-unga & vuxna-2.0"),
        ('Arbetslust – "Steg för steg" & mera', "Arbetslust – Steg för steg & mera"),
        ("/", ""),
    ],
)
def test_words_of_people_are_whole_in_the_name_of_a_file(typed: str, expected: str):
    assert clean_filename_part(typed) == expected
    assert clean_filename(f"Ansökan {expected}.docx") == f"Ansökan {expected}.docx".replace(" .", ".")
