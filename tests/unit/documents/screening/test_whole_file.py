"""Screening reads what a file carries besides its pages, and asks nothing about ordinary files."""

import random
import subprocess
import zipfile
from email.message import EmailMessage
from io import BytesIO

import pikepdf
import pytest
from pikepdf import Dictionary, Name
from PIL import Image

from app.documents.files.domain import DOCX, ODS, ODT, PDF, PPTX, XLSX, get_suffix
from app.documents.pdf.libreoffice import find_executable
from app.documents.screening.queries.scanners import needs_conversion, scan_file
from app.kernel.text import emails
from tests.factories import office_files
from tests.support.emails import build_eml
from tests.unit.documents.pdf.test_shown import saved
from tests.unit.documents.screening.test_files import make_docx

pytestmark = pytest.mark.slow  # the libraries that read files load slowly
NUMBER = "811228-9874"
LIST = office_files.workbook(Antal=[["Våren", 12]], Namn=[["Siv Sagolund", NUMBER]])
FIGURES = office_files.workbook(Antal=[["Våren", 12]])
WORD = office_files.word("Rapport")


def number_in(place):
    return [("personal_number", place, "811228-…")]


def add_parts(content, parts):
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as before, zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED) as after:
        for name, part in ({name: before.read(name) for name in before.namelist()} | parts).items():
            after.writestr(name, part)
    return stream.getvalue()


def change_pdf(change):
    with pikepdf.open(BytesIO(office_files.pdf("Rapport"))) as pdf:
        change(pdf)
        return saved(pdf)


def attach(name, content):
    return change_pdf(lambda pdf: pdf.attachments.update({name: content}))


def annotate(pdf, subtype, **entries):
    pdf.pages[0].Annots = [pdf.make_indirect(Dictionary(Subtype=subtype, Rect=[50, 50, 90, 70], **entries))]


def build_logotype_message(size=(240, 80), files=None):
    """Noise keeps the picture above the size under which none is looked at."""
    Image.frombytes("RGB", size, random.Random(1).randbytes(3 * size[0] * size[1])).save(picture := BytesIO(), "PNG")
    message = EmailMessage()
    message["From"], message["Subject"] = "asa@kommun.example", "Lokaler"
    message.set_content('<p>Hälsningar</p><img src="cid:logga">', subtype="html")
    message.add_related(picture.getvalue(), "image", "png", cid="<logga>", filename="logga.png", disposition="inline")
    for name, content in (files or {}).items():
        message.add_attachment(content, "application", "octet-stream", filename=name)
    return message.as_bytes()


@pytest.mark.parametrize(
    ("content", "media_type", "name"),
    [
        (WORD, DOCX, "word/embeddings/Blad.xlsx"),
        (WORD, DOCX, "word/embeddings/oleObject1.bin"),
        (FIGURES, XLSX, "xl/embeddings/Blad.xlsx"),
        (office_files.slides("Rapport"), PPTX, "ppt/embeddings/Blad.xlsx"),
    ],
    ids=["docx", "unnamed", "xlsx", "pptx"],
)
def test_an_object_in_an_office_file_is_screened(content, media_type, name):
    assert scan_file(add_parts(content, {name: LIST}), media_type) == number_in("inbäddad fil 1")
    assert scan_file(add_parts(content, {name: FIGURES}), media_type) == []


@pytest.mark.parametrize("size", [9, 26 * 1024**2])
def test_an_object_that_is_unknown_or_too_large_is_unread(size):
    findings = scan_file(add_parts(WORD, {"word/embeddings/oleObject1.bin": bytes(size)}), DOCX)

    assert [kind for kind, _, _ in findings] == ["unread"]


@pytest.mark.parametrize(
    ("name", "xml", "place"),
    [
        ("xl/pivotCache/pivotCacheRecords1.xml", f'<all><r><s v="{NUMBER}"/></r></all>', "data bakom en pivottabell"),
        ("xl/pivotCache/pivotCacheDefinition1.xml", f'<all><s v="{NUMBER}"/></all>', "data bakom en pivottabell"),
        ("xl/externalLinks/externalLink1.xml", f"<link><cell><v>{NUMBER}</v></cell></link>", ""),
        ("xl/charts/chart1.xml", f"<chart><pt><v>{NUMBER}</v></pt></chart>", ""),
        ("docProps/custom.xml", f"<all><property><lpwstr>{NUMBER}</lpwstr></property></all>", "filens egenskaper"),
        ("customXml/item1.xml", f"<person>{NUMBER}</person>", "filens egenskaper"),
    ],
)
def test_data_behind_a_sheet_is_screened(name, xml, place):
    assert scan_file(add_parts(FIGURES, {name: xml}), XLSX) == number_in(place)


@pytest.mark.parametrize(
    ("title", "expected"),
    [
        (f"Intyg {NUMBER}", number_in("filens egenskaper")),
        ("Skannat 20260314-0915", []),
        ("uuid:ab811228-9874-4c1d-9e2f-0123456789ab", []),
    ],
)
def test_properties_are_screened(title, expected):
    def set_xmp(pdf):
        with pdf.open_metadata(update_docinfo=False) as metadata:
            metadata["dc:description"] = title

    assert scan_file(make_docx(lambda document: setattr(document.core_properties, "title", title)), DOCX) == expected
    assert scan_file(change_pdf(lambda pdf: setattr(pdf.docinfo, "Keywords", title)), PDF) == expected
    assert scan_file(change_pdf(set_xmp), PDF) == expected


def test_a_file_in_a_pdf_is_screened():
    def pin(pdf):
        file = Dictionary(F="lista.xlsx", EF=Dictionary(F=pdf.make_stream(LIST)))
        annotate(pdf, Name.FileAttachment, FS=file)

    message = build_eml(files={"lista.xlsx": LIST})

    assert scan_file(attach("lista.xlsx", LIST), PDF) == number_in("inbäddad fil 1")
    assert scan_file(change_pdf(pin), PDF) == number_in("inbäddad fil 1")
    assert scan_file(attach("brev.eml", message), PDF) == number_in("inbäddad fil 1, bilaga 1")
    assert scan_file(attach("faktura.xml", b"<faktura>1 200</faktura>"), PDF) == []


def test_files_within_files_are_read_as_deep_as_messages():
    content = office_files.pdf(NUMBER)
    for _ in range(emails.MAX_FORWARDS):
        content = attach("inre.pdf", content)
    place = ", ".join(["inbäddad fil 1"] * emails.MAX_FORWARDS)

    assert scan_file(content, PDF) == number_in(f"{place}, sidan 1")
    assert scan_file(attach("inre.pdf", content), PDF) == [("unread", place, "")]


def test_too_many_embedded_files_are_unread():
    parts = {f"word/embeddings/text{number}.txt": "Text" for number in range(501)}

    assert scan_file(add_parts(WORD, parts), DOCX) == [("unread", "", "")]


def test_a_redaction_that_is_only_marked_and_text_typed_on_a_page():
    marked = change_pdf(lambda pdf: annotate(pdf, Name.Redact))
    typed = change_pdf(lambda pdf: annotate(pdf, Name.FreeText, Contents=NUMBER))

    assert scan_file(marked, PDF) == [("hidden", "sidan 1", "maskning som inte är verkställd")]
    assert scan_file(typed, PDF) == number_in("sidan 1")


def test_no_page_waits_for_the_conversion_of_an_embedded_file():
    drawn = add_parts(FIGURES, {"xl/drawings/drawing1.xml": "<drawing><sp/></drawing>"})

    assert needs_conversion(attach("blad.xlsx", drawn), PDF)
    assert not needs_conversion(attach("blad.xlsx", FIGURES), PDF)


def test_a_logotype_raises_no_question_but_a_screenshot_does():
    assert scan_file(build_logotype_message(), emails.EML) == []
    assert scan_file(build_logotype_message(files={"lista.xlsx": LIST}), emails.EML) == number_in("bilaga 2")
    assert scan_file(build_logotype_message((900, 300)), emails.EML) == [("unread", "bilaga 1", "bild")]


_ODF = "urn:oasis:names:tc:opendocument:xmlns"
_NAMESPACES = " ".join(
    [
        *(f'xmlns:{name}="{_ODF}:{name}:1.0"' for name in ("office", "text", "table", "style")),
        f'xmlns:draw="{_ODF}:drawing:1.0" xmlns:svg="{_ODF}:svg-compatible:1.0"',
        'xmlns:dc="http://purl.org/dc/elements/1.1/"',
    ]
)


def flat_document(media_type, body, head=""):
    opening = f'<office:document {_NAMESPACES} office:version="1.3" office:mimetype="{media_type}">'
    return f"{opening}{head}<office:body>{body}</office:body></office:document>"


def flat_workbook(*texts, head=""):
    cell = '<table:table-cell office:value-type="string"><text:p>{}</text:p></table:table-cell>'
    sheets = (f"<table:table><table:table-row>{cell.format(text)}</table:table-row></table:table>" for text in texts)
    return flat_document(ODS, f"<office:spreadsheet>{''.join(sheets)}</office:spreadsheet>", head)


def frame(content):
    return f'<draw:frame svg:width="5cm" svg:height="2cm"><draw:object>{content}</draw:object></draw:frame>'


@pytest.fixture
def save_as(tmp_path):
    """Have LibreOffice write a flat OpenDocument file in another format."""

    def convert(xml, suffix, media_type):
        source = tmp_path / f"fil{suffix}"
        source.write_text(f'<?xml version="1.0" encoding="UTF-8"?>{xml}')
        target = source.with_suffix(get_suffix(media_type))
        command = [find_executable(), f"-env:UserInstallation={tmp_path.as_uri()}/profile", "--headless"]
        command += ["--convert-to", target.suffix[1:], "--outdir", tmp_path, source]
        subprocess.run(command, check=True, capture_output=True, timeout=120)
        return target.read_bytes()

    return convert


@pytest.mark.libreoffice
@pytest.mark.parametrize(("media_type", "place"), [(ODT, ""), (DOCX, "inbäddad fil 1")])
def test_a_workbook_that_libreoffice_has_embedded(save_as, media_type, place):
    def write(second_sheet):
        body = f"<office:text><text:p>{frame(flat_workbook('Våren', second_sheet))}</text:p></office:text>"
        padding = " " * 5000  # LibreOffice guesses the type from the beginning, where it must not see the workbook's
        return save_as(flat_document(ODT, body, padding), ".fodt", media_type)

    assert scan_file(write(NUMBER), media_type) == number_in(place)
    assert scan_file(write("Hösten"), media_type) == []


@pytest.mark.libreoffice
@pytest.mark.parametrize("media_type", [ODS, XLSX, PDF])
def test_a_title_that_libreoffice_has_written(save_as, media_type):
    head = f"<office:meta><dc:title>Intyg {NUMBER}</dc:title></office:meta>"
    content = save_as(flat_workbook("Våren", head=head), ".fods", media_type)

    assert scan_file(content, media_type) == number_in("filens egenskaper")


@pytest.mark.libreoffice
def test_a_formula_is_no_comment_but_hidden_text_is_found_in_opendocument(save_as):
    source = '<annotation encoding="StarMath 5.0">a</annotation>'
    formula = f'<math xmlns="http://www.w3.org/1998/Math/MathML"><semantics><mi>a</mi>{source}</semantics></math>'
    style = '<style:style style:name="T" style:family="text"><style:text-properties text:display="none"/></style:style>'
    body = f'<office:text><text:p><text:span text:style-name="T">Siv</text:span>{frame(formula)}</text:p></office:text>'
    xml = flat_document(ODT, body, f"<office:automatic-styles>{style}</office:automatic-styles>")

    assert scan_file(save_as(xml, ".fodt", ODT), ODT) == [("hidden", "", "text")]
