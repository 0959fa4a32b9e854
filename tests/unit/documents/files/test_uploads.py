"""An uploaded file is what its name says, or is refused with what to do instead."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from app.documents.files import domain
from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.documents.files.services import detect_incoming_type, validate_upload
from app.kernel.core import errors
from app.kernel.core.errors import DomainError
from tests.factories import other_formats as other
from tests.unit.documents.files import files

errors.register_messages(domain.SENTENCES)

_MACRO_TYPE = '<Default Extension="bin" ContentType="application/vnd.ms-excel.sheet.binary.macroEnabled.main"/>'
_MAIN_PART = f'<Override PartName="/main.xml" ContentType="{files.MAIN["xlsx"]}"/>'
DECLARES_MACROS = {"[Content_Types].xml": f"<Types>{_MACRO_TYPE}{_MAIN_PART}</Types>", "main.xml": "<a/>"}
VBA_INFO_ATOM = bytes.fromhex("02000004 0c000000 03000000 01000000 02000000")


def patch(content: bytes, marker: bytes, offset: int, new: bytes) -> bytes:
    start = content.index(marker) + offset
    return content[:start] + new + content[start + len(new) :]


GOOD = {
    "export.xlsx": (files.archive(DECLARES_MACROS), domain.XLSX),
    "brev.doc": (other.DOC, domain.DOC),
    "budget.xls": (other.XLS, domain.XLS),
    "bilder.ppt": (other.PPT, domain.PPT),
    "IMG_0042.HEIC": (other.HEIC, domain.HEIC),
    "skanning.tif": (b"II*\x00" + bytes(32), domain.TIFF),
    "skanning.tiff": (b"MM\x00*" + bytes(32), domain.TIFF),
    "beslut.pdf": (files.PDF, domain.PDF),
    "Bilaga 1.DOCX": (files.word(), domain.DOCX),
    "budget.xlsx": (files.office("xlsx"), domain.XLSX),
    "bilder.pptx": (files.office("pptx"), domain.PPTX),
    "brev.odt": (files.opendocument("odt"), domain.ODT),
    "kalkyl.ods": (files.opendocument("ods"), domain.ODS),
    "visning.odp": (files.opendocument("odp"), domain.ODP),
    "karta.png": (files.PNG, domain.PNG),
    "foto.jpg": (files.JPG, domain.JPEG),
    "foto.jpeg": (files.JPG, domain.JPEG),
    "anteckning.txt": (files.TEXT, domain.TXT),
    "utf16.txt": ("Åsa\n".encode("utf-16"), domain.TXT),
    "utf8.csv": (b"\xef\xbb\xbf" + files.TEXT, domain.CSV),
    "excel.csv": (files.CSV, domain.CSV),
}


@pytest.mark.parametrize("name", GOOD)
def test_a_file_that_is_what_its_name_says_gets_its_media_type(name: str):
    content, media_type = GOOD[name]

    assert validate_upload(name, content) == media_type


# Name, content, the code, and what the sentence has to say.
BAD = [
    ("tom.pdf", b"", "empty", "tom.pdf är tom"),
    ("stor.pdf", files.PDF + bytes(26 * 1024 * 1024), "too_large", "27 MB"),
    ("halv.pdf", files.PDF[:30], "cut_off", "slutet av den saknas"),
    ("program.exe", b"MZ", "kind_not_allowed", "filtypen inte är tillåten"),
    ("utan-punkt", files.TEXT, "kind_not_allowed", "Spara den som PDF"),
    ("sida.html", b"<html>", "kind_not_allowed", "sida.html"),
    ("ritning.svg", b"<svg>", "kind_not_allowed", "ritning.svg"),
    ("gammal.rtf", b"{\\rtf1}", "old_office", ".docx eller PDF"),
    ("trasig.xls", files.OLE, "unreadable", "en äldre Excel-fil"),
    ("export.xlsx", files.archive(DECLARES_MACROS | {"xl/a.BIN": "x"}), "macros", "makron"),
    ("makro.doc", other.with_vba(other.DOC), "macros", "makron"),
    ("makro.xls", other.with_vba(other.XLS), "macros", "makron"),
    ("makroblad.xls", patch(other.XLS, b"Deltagare", -3, b"\x01"), "macros", "makron"),
    ("makro.ppt", patch(other.PPT, "Odlingen".encode("utf-16-le"), 0, VBA_INFO_ATOM), "macros", "makron"),
    ("hemlig.doc", patch(other.DOC, b"\xec\xa5", 11, b"\x13"), "locked", "lösenord"),
    ("hemlig.xls", patch(other.XLS, b"\xe1\x00\x02\x00", 0, b"\x2f"), "locked", "lösenord"),
    ("hemlig.ppt", patch(other.PPT, b"\x5f\xc0\x91\xe3", 0, b"\xdf\xc4\xd1\xf3"), "locked", "lösenord"),
    ("budget.doc", other.XLS, "not_what_it_says", "utan en äldre Excel-fil"),
    ("halv.doc", other.DOC[:4000], "unreadable", "skadad"),
    ("makro.docm", files.office("docm"), "macros", ".docx utan makron"),
    ("makro.xlsm", files.office("xlsx"), "macros", ".xlsx utan makron"),
    ("dold.docx", files.office("docm"), "macros", "makron"),
    ("dold.docx", files.office("docx", {"word/vbaProject.bin": b"x"}), "macros", "makron"),
    ("dold.xlsx", files.office("xlsx", {"xl/macrosheets/sheet1.xml": b"x"}), "macros", "makron"),
    ("dold.odt", files.opendocument("odt", {"Basic/Standard/a.xml": "x"}), "macros", "makron"),
    ("arende.docx", files.office("xlsx"), "not_what_it_says", "utan en Excel-fil (.xlsx)"),
    ("tabell.xlsx", files.word(), "not_what_it_says", "utan ett Word-dokument (.docx)"),
    ("beslut.pdf", files.word(), "not_what_it_says", "inte en PDF-fil utan"),
    ("bild.png", files.JPG, "not_what_it_says", "utan en JPEG-bild"),
    ("text.txt", files.PDF, "not_what_it_says", "utan en PDF-fil"),
    ("brev.docx", files.TEXT, "not_what_it_says", "utan en textfil"),
    ("brev.docx", files.OLE, "locked", "skyddad med lösenord"),
    ("brev.pdf", files.OLE, "unreadable", "går inte att läsa som en PDF-fil"),
    ("mall.docx", files.office("dotx"), "unreadable", "går inte att läsa"),
    ("trasig.docx", files.word()[:500], "unreadable", "spara den på nytt"),
    ("trasig.docx", files.archive({"[Content_Types].xml": "<Types"}), "unreadable", "skadad"),
    ("annat.docx", files.archive({"a.txt": "a"}), "unreadable", "ett Word-dokument (.docx)"),
    ("skrap.txt", b"\x00\x01\x02", "unreadable", "en textfil"),
    ("skrap.txt", b"\xff\xfe\x00\xd8", "unreadable", "en textfil"),
    ("skrap.csv", b"\x81\x8d\x9d\x02", "unreadable", "en CSV-fil"),
]


@pytest.mark.parametrize(("name", "content", "code", "words"), BAD, ids=[row[0] for row in BAD])
def test_a_bad_file_is_refused_with_what_to_do(name: str, content: bytes, code: str, words: str):
    with pytest.raises(DomainError) as refused:
        validate_upload(name, content)

    assert refused.value.code == f"documents.{code}"
    assert refused.value.field == "file"
    assert words in errors.format_error(refused.value)


def test_a_zip_that_unpacks_to_more_than_a_document_is_refused(monkeypatch):
    monkeypatch.setattr(domain, "MAX_UNPACKED", 100)

    with pytest.raises(DomainError) as refused:
        validate_upload("bomb.docx", files.office("docx", {"a": bytes(200)}))

    assert refused.value.code == "documents.unreadable"


def test_entities_in_the_list_of_parts_are_not_expanded():
    bomb = '<!DOCTYPE a [<!ENTITY b "c">]><Types>&b;</Types>'

    with pytest.raises(DomainError) as refused:
        validate_upload("bomb.docx", files.archive({"[Content_Types].xml": bomb}))

    assert refused.value.code == "documents.unreadable"


def _get_media_type_or_error(name: str, content: bytes) -> str:
    try:
        return validate_upload(name, content)
    except DomainError as refusal:
        return errors.format_error(refusal)


@given(st.binary(max_size=400), st.sampled_from([*domain.KINDS_BY_EXTENSION, "exe", "docm", ""]))
@example(b"PK\x03\x04", "docx")
@example(b"PK\x03\x04" + bytes(100), "odt")
def test_any_bytes_under_any_name_are_kept_or_refused_in_words(content: bytes, extension: str):
    answer = _get_media_type_or_error(f"fil.{extension}", content)

    kind = domain.KINDS_BY_EXTENSION.get(extension)
    assert answer.endswith(".") or (kind is not None and answer == kind.media_type)


@given(st.binary(min_size=1, max_size=60), st.integers(0, 5000))
@example(b"\x00", 49)
@pytest.mark.slow
def test_a_damaged_word_file_never_breaks_the_check(junk: bytes, place: int):
    whole = files.word()
    damaged = whole[:place] + junk + whole[place + len(junk) :]

    answer = _get_media_type_or_error("fil.docx", damaged)

    assert answer == domain.DOCX or answer.endswith(".")


@pytest.mark.parametrize(
    ("name", "content", "kept_as"),
    [
        ("Svar från kommunen.msg", files.OLE, "application/vnd.ms-outlook"),
        ("Trasig.doc", files.OLE, "application/octet-stream"),
        ("Protokoll.docx", files.OLE, "application/octet-stream"),  # locked by a password
        ("ritning.dwg", b"AC1032", "application/octet-stream"),
        ("sida.html", b"<html>", "application/octet-stream"),
        ("avtal.pdf", files.PDF, "application/pdf"),
    ],
)
def test_what_was_received_is_kept_as_it_came(name, content, kept_as):
    assert detect_incoming_type(name, content) == kept_as


def test_nothing_and_too_much_is_not_received():
    for content in (b"", b"x" * (MAX_UPLOAD_SIZE + 1)):
        with pytest.raises(DomainError):
            detect_incoming_type("Svar.msg", content)


def test_a_received_archive_that_is_broken_is_not_said_to_have_macros():
    with_macros = files.archive({"word/vbaProject.bin": b"x"})

    assert [domain.has_macros(content) for content in (with_macros, with_macros[:20])] == [True, False]


def test_rubbish_in_the_size_of_a_storage_is_no_damage_but_in_a_stream_it_is():
    entry = "\x01CompObj".encode("utf-16-le")
    oversized_stream = patch(other.DOC, entry, 120, b"\xff\xff\xff\x7f")
    oversized_storage = patch(oversized_stream, entry, 66, b"\x01")

    assert validate_upload("brev.doc", oversized_storage) == domain.DOC
    with pytest.raises(DomainError):
        validate_upload("brev.doc", oversized_stream)
