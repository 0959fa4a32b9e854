"""Every kind of document becomes PDF/A-2b and PDF/UA-1, the same bytes each time."""

import hashlib
import itertools
import zipfile
from datetime import UTC, datetime
from functools import cache
from io import BytesIO
from typing import Any

import docx
import page
import pikepdf
import pytest
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls

from app.documents import letterhead as branding
from app.documents.files import services as files
from app.documents.kinds import ANSLAGSBEVIS, KINDS, PROTOKOLL, DocumentKind
from app.documents.letterhead.cleanup import clean_letterhead
from app.documents.letterhead.images import clean_logotype
from app.documents.pdf import ConversionError, archival, to_archival_pdf
from app.documents.word import Properties, render
from app.kernel.core.errors import format_error
from tests.support import letterheads

pytestmark = [pytest.mark.libreoffice, pytest.mark.slow]
CREATED = datetime(2016, 11, 28, 13, 5, 0, tzinfo=UTC)


def render_word(kind: DocumentKind, data=None, template=None) -> bytes:
    properties = Properties("Räksmörgås på kansliet", "Ämne", "ord", "Förbundet", CREATED)
    template = template or files.read_disk_template(kind)
    data = files.load_sample(kind) if data is None else data
    return render(template, data, properties=properties, vocabulary=kind.vocabulary).content


@cache
def make_example_pdf(kind: DocumentKind) -> bytes:
    return to_archival_pdf(render_word(kind))


def list_conformance_failures(content: bytes) -> list[str]:
    reports = [page.validate_pdf_bytes(content, profile=profile) for profile in ("2b", "ua1")]
    return [f"{fault.rule_id} {fault.message}" for report in reports for fault in report.failures]


@pytest.mark.parametrize(
    "letterhead",
    [None, letterheads.WITH_TABLE.read_bytes, letterheads.build_floating_letterhead],
    ids=["logotype", "table", "floating"],
)
def test_branded_document_conforms_to_pdfa_and_pdfua(app, letterhead):
    kind, emblem = KINDS["kallelse"], clean_logotype(letterheads.LOGOTYPE.read_bytes())
    cleaned_letterhead = clean_letterhead(letterhead())[0] if letterhead else None
    plain = files.read_disk_template(kind)
    branded = branding.apply_branding(plain, plain, branding.Branding("Förbundet", emblem, cleaned_letterhead))

    pdf_content = to_archival_pdf(render_word(kind, template=branded))

    assert list_conformance_failures(pdf_content) == []
    with pikepdf.open(BytesIO(pdf_content)) as pdf:
        assert list(pdf.pages[0].Resources.XObject.keys())


@pytest.mark.thorough(reason="it converts every kind; CI checks the conformance of other examples")
@pytest.mark.parametrize("kind", KINDS.values(), ids=list(KINDS))
def test_every_kind_conforms_to_pdfa_and_pdfua(app, kind):
    pdf_content = make_example_pdf(kind)

    assert list_conformance_failures(pdf_content) == []
    with pikepdf.open(BytesIO(pdf_content)) as pdf:
        assert str(pdf.Root.Lang) == "sv-SE"
        assert str(pdf.docinfo.Title) == "Räksmörgås på kansliet"
        assert str(pdf.docinfo.CreationDate) == "D:20161128130500Z"
        assert pdf.Root.ViewerPreferences.DisplayDocTitle


def test_no_stream_ends_with_a_carriage_return(app):
    with pikepdf.open(BytesIO(make_example_pdf(PROTOKOLL))) as pdf:
        half = pdf.make_stream(b"q Q\r")
        pdf.Root.Klubba = half
        buffer = BytesIO()
        pdf.save(buffer, compress_streams=False)

    with pikepdf.open(BytesIO(archival.postprocess(buffer.getvalue(), render_word(PROTOKOLL)))) as pdf:
        streams = [pdf_object for pdf_object in pdf.objects if isinstance(pdf_object, pikepdf.Stream)]
        assert not any(stream.read_raw_bytes().endswith(b"\r") for stream in streams)
        assert pdf.Root.Klubba.read_bytes() == b"q Q\r"


def test_minutes_of_twenty_paragraphs_hold_with_headings_as_bookmarks(app):
    pdf_content = to_archival_pdf(render_word(PROTOKOLL, build_minutes_data(20)))

    assert list_conformance_failures(pdf_content) == []
    with pikepdf.open(BytesIO(pdf_content)) as pdf, pdf.open_outline() as outline:
        titles = [title for mark in outline.root for title in _titles(mark)]
    assert sum("§" in title for title in titles) == 20


def build_minutes_data(paragraph_count: int) -> dict[str, Any]:
    data = files.load_sample(PROTOKOLL)
    paragraphs = list(itertools.islice(itertools.cycle(data["paragrafer"]), paragraph_count))
    return {**data, "paragrafer": paragraphs}


def _titles(mark: pikepdf.OutlineItem) -> list[str]:
    return [mark.title, *(title for child in mark.children for title in _titles(child))]


def test_the_same_document_gives_the_same_bytes_and_another_one_others(app):
    first = make_example_pdf(ANSLAGSBEVIS)

    assert to_archival_pdf(render_word(ANSLAGSBEVIS)) == first
    other = render_word(ANSLAGSBEVIS, {})
    assert _identity(first) != _identity(to_archival_pdf(other))


def _identity(content: bytes) -> bytes:
    with pikepdf.open(BytesIO(content)) as pdf:
        return bytes(pdf.trailer.ID[0])


def test_what_a_later_libreoffice_writes_itself_is_left_alone(app):
    pdf_content = make_example_pdf(ANSLAGSBEVIS)

    again = archival.postprocess(pdf_content, render_word(ANSLAGSBEVIS))

    with pikepdf.open(BytesIO(pdf_content)) as original, pikepdf.open(BytesIO(again)) as reprocessed:
        assert original.Root.Metadata.read_bytes() == reprocessed.Root.Metadata.read_bytes()
    assert has_one_extension_schema(pdf_content)


def has_one_extension_schema(content: bytes) -> bool:
    with pikepdf.open(BytesIO(content)) as pdf:
        return pdf.Root.Metadata.read_bytes().count(b"<pdfaExtension:schemas>") == 1


def test_comments_in_a_word_file_are_no_part_of_its_pages(app):
    document = docx.Document()
    document.core_properties.title = "Avtal"
    document.add_comment(document.add_paragraph("Avtalet gäller.").runs, "Ring först", "Åsa")
    stream = BytesIO()
    document.save(stream)

    with pikepdf.open(BytesIO(to_archival_pdf(stream.getvalue()))) as pdf:
        assert not list(pdf.pages[0].get("/Annots", ()))


def test_a_pdf_of_something_else_is_not_taken_for_it(app, monkeypatch):
    other = make_example_pdf(ANSLAGSBEVIS)
    monkeypatch.setattr(archival, "to_pdf", lambda *_, **__: other)

    with pytest.raises(ConversionError) as refused:
        to_archival_pdf(render_word(PROTOKOLL))

    assert refused.value.code == "documents.pdf_not_whole"
    assert "inte innehåller dokumentets rubrik" in format_error(refused.value)


def test_a_paragraph_with_a_border_conforms_to_pdfua(app):
    document = docx.Document(BytesIO(render_word(ANSLAGSBEVIS)))
    border = f'<w:pBdr {nsdecls("w")}><w:bottom w:val="single" w:sz="4" w:space="0" w:color="000000"/></w:pBdr>'
    document.add_paragraph("Inramat")._p.get_or_add_pPr().append(parse_xml(border))
    stream = BytesIO()
    document.save(stream)

    assert list_conformance_failures(to_archival_pdf(stream.getvalue())) == []


def test_a_plain_word_file_without_dates_or_text_can_be_made(app):
    document = docx.Document()
    document.core_properties.title = "Tomt"
    stream = BytesIO()
    document.save(stream)

    assert b"%PDF-" in to_archival_pdf(_replace_zip_entry("docProps/core.xml", stream.getvalue()))[:8]
    assert to_archival_pdf(stream.getvalue()).startswith(b"%PDF-")


@pytest.mark.parametrize("nothing", ["empty", "no element"])
def test_a_file_without_a_title_gets_the_one_that_it_is_known_by(app, nothing):
    document = docx.Document()
    document.core_properties.title = ""
    if nothing == "no element":
        properties = document.core_properties._element
        properties.remove(properties.find("{*}title"))
    document.add_heading("Rubriken", 1)
    stream = BytesIO()
    document.save(stream)

    pdf_content = to_archival_pdf(stream.getvalue(), title="Känd som detta")

    assert [fault for fault in list_conformance_failures(pdf_content) if "TITLE" in fault or "VIEWER" in fault] == []
    with pikepdf.open(BytesIO(pdf_content)) as pdf:
        assert str(pdf.docinfo.Title) == "Känd som detta"
        identity = bytes(pdf.trailer.ID[0])
    assert identity == hashlib.sha256(stream.getvalue()).digest()[:16]


@pytest.mark.parametrize("content", [b"ingen fil", b"PK\x03\x04trasig"])
def test_what_is_no_word_file_is_refused(app, content):
    with pytest.raises(ConversionError) as refused:
        to_archival_pdf(content)

    assert refused.value.code == "documents.pdf_failed"


def test_a_word_file_with_broken_xml_is_refused(app):
    broken = _replace_zip_entry("docProps/core.xml", render_word(ANSLAGSBEVIS), replacement=b"<trasig")

    with pytest.raises(ConversionError):
        to_archival_pdf(broken)


def _replace_zip_entry(name: str, content: bytes, replacement: bytes | None = None) -> bytes:
    """Return the zip with one entry replaced, or removed if there is no replacement."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as source, zipfile.ZipFile(stream, "w") as target:
        for entry in source.namelist():
            if entry != name:
                target.writestr(entry, source.read(entry))
            elif replacement is not None:
                target.writestr(entry, replacement)
    return stream.getvalue()
