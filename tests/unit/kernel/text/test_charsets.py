"""Text is read alike in every encoding that an office meets, however little of it is Swedish."""

import random
from email.message import EmailMessage

import pytest

from app.documents.files import domain as files
from app.finance.books.domain.sie import is_sie, parse_sie
from app.imports.existing_data.documents import read_source
from app.kernel.core.errors import DomainError
from app.kernel.text.charsets import decode_text
from app.kernel.text.emails import read_message
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets.table_reader import read_sheets
from tests.factories.books import sie

UNICODE = ["utf-8", "utf-8-sig", "utf-16"]
ENCODINGS = [*UNICODE, "cp1252", "mac_roman", "cp850"]
NAMES = ["Håkan Berg", "Åke Berg", "Per Åberg", "Bo Sjö", "André Berg", "Linnéa Ek"]


@pytest.mark.parametrize("encoding", [*ENCODINGS, "utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("name", NAMES)
def test_one_letter_is_enough(name, encoding):
    text = f"Namn;E-post\r\n{name};a@kommun.example\r\n"

    assert decode_text(text.encode(encoding)) == text


@pytest.mark.parametrize("encoding", [*UNICODE, "cp1252"])
@pytest.mark.parametrize(
    "text", [*NAMES, "Eva Öberg", "Anna Müller", "Åsa", "Anna’s", "1\u00a0000", "9–12", "§ 12", "Ek", ""]
)
def test_a_single_name_or_sign_is_read(text, encoding):
    assert decode_text(text.encode(encoding)) == text


@pytest.mark.parametrize("encoding", ENCODINGS)
@pytest.mark.parametrize("rows", [100, 20_000])
def test_the_first_swedish_letter_may_come_late(rows, encoding):
    text = "Anna Berg;anna@kommun.example;1200\r\n" * rows + "Håkan Berg;h@kommun.example;1\r\n"

    assert decode_text(text.encode(encoding))[-40:] == text[-40:]


@pytest.mark.parametrize("encoding", ENCODINGS)
def test_a_text_file_is_accepted_and_imported(encoding):
    content = "Namn;Roll\r\nÅke Berg;Ledamot\r\n".encode(encoding)

    assert files.sniff(content) == files.TXT
    assert read_source("namn.csv", content).raw.split("\n")[1] == "Åke Berg;Ledamot"


def test_padding_does_not_hide_the_encoding():
    content = "Namn;Ort\nHåkan\0\0\0\0;Växjö\0\0\0\0".encode("cp850")

    assert [cell.text for cell in read_sheets(content)[0].cells[1]] == ["Håkan", "Växjö"]


@pytest.mark.parametrize("encoding", [*UNICODE, "cp1252", "mac_roman", "cp437"])
def test_books_with_one_swedish_letter_are_read(encoding):
    content = '#FLAGGA 0\n#FORMAT PC8\n#FNAMN "Finsam Umeå"\n#RAR 0 20160101 20161231\n#UB 0 1930 1.00\n'.encode(
        encoding
    )

    assert is_sie(content)
    assert parse_sie(content).company == "Finsam Umeå"


def test_books_in_dos_may_follow_a_byte_order_mark():
    content = b"\xef\xbb\xbf" + sie()

    assert is_sie(content)
    assert parse_sie(content).names["1930"] == "Företagskonto"


@pytest.mark.parametrize("content", [random.Random(1).randbytes(4000), bytes(range(256)), b"MZ\x90\0\3\0\0\0\4\0"])
def test_binary_data_is_refused(content):
    assert files.sniff(content) == ""
    with pytest.raises(ParseError, match="ingen tabell"):
        read_sheets(content)
    with pytest.raises(DomainError, match="not_a_document"):
        read_source("namn.csv", content)


@pytest.mark.parametrize(
    ("declared", "actual", "text"),
    [
        ("iso-8859-2", "iso-8859-2", "Łukasz Dvořák"),
        ("iso-8859-1", "cp1252", "Det kostar 5 € per dag"),
        ("unknown-8bit", "mac_roman", "Förbundets löner för våren"),
    ],
)
def test_mail_is_read_as_declared_and_otherwise_detected(declared, actual, text):
    content = f"From: a@kommun.example\nContent-Type: text/plain; charset={declared}\n\n{text}".encode(actual)

    assert read_message(content).text == text


@pytest.mark.parametrize(
    ("kind", "body", "rows"),
    [
        ("html", "<p>Åke Berg, ledamot<p>Eva Ek, ersättare", ["Åke Berg, ledamot", "Eva Ek, ersättare"]),
        ("plain", "Åke Berg\t\tledamot\nEva Ek\tVice\tersättare", ["Åke Berg\t\tledamot", "Eva Ek\tVice\tersättare"]),
    ],
)
def test_the_import_reads_a_mail(kind, body, rows):
    content = f"Subject: Val\nMIME-Version: 1.0\nContent-Type: text/{kind}; charset=utf-8\n\n{body}".encode()

    assert list(filter(None, read_source("val.eml", content).raw.split("\n"))) == ["Ämne: Val", *rows]


def test_the_import_prefers_the_plain_version_of_a_mail_for_its_columns():
    mail = EmailMessage()
    mail["Subject"] = "Val"
    mail.set_content("Åke Berg\tledamot\nEva Ek\tersättare")
    mail.add_alternative("<p>Åke Berg ledamot Eva Ek ersättare", subtype="html")

    assert read_source("val.eml", bytes(mail)).raw == "Ämne: Val\nÅke Berg\tledamot\nEva Ek\tersättare"
