"""A locked or final report has its page numbers stored, and Word is never told to update them."""

import re
import sqlite3
import zipfile
from contextlib import closing
from io import BytesIO

import pytest
from pypdf import PdfReader

from app.documents.files import services as files
from app.documents.pdf import libreoffice
from app.funding.figures.documents import list_contents
from app.funding.figures.services import contents_pages
from app.kernel.database import db, engines
from tests.factories import year_documents as make
from tests.integration.reporting.annual_report.conftest import REPORT


def list_pages_in_word(content):
    """Return each line's page number in the branch that Word reads."""
    archive = zipfile.ZipFile(BytesIO(content))
    xml = re.sub("<mc:Fallback>.*?</mc:Fallback>", "", archive.read("word/document.xml").decode())
    assert "w:dirty" not in xml
    assert b"updateFields" not in archive.read("word/settings.xml")
    return re.findall(r"PAGEREF .*?<w:t[ >][^<]*?(\d*)</w:t>", xml)


def lock(office, db_session, world):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    assert list_pages_in_word(office.get(f"{REPORT}/dokument.docx").data) == []
    assert office.post(f"{REPORT}/las", data=office.get(f"{REPORT}/las").form()).status_code == 303
    return document


@pytest.mark.libreoffice
def test_the_signed_report_has_the_pages_where_its_headings_stand(office, db_session, world):
    document = lock(office, db_session, world)
    make.place_on_agenda(db_session, world, document)
    make.decide(db_session, document)
    make.sign_on_paper(db_session, world, document, slice(None))

    content, entries = office.get(f"{REPORT}/dokument.docx").data, list_contents(document.final.data)
    pages = [page.extract_text() for page in PdfReader(BytesIO(libreoffice.to_pdf(content, suffix=".docx"))).pages]
    numbers = list_pages_in_word(content)
    assert len(list_pages_in_word(files.read_content(document.frozen))) == len(numbers) == len(entries) > 10
    for entry, number in zip(entries, numbers, strict=True):
        assert int(number) > 2
        assert "".join(entry["rubrik"].split()) in "".join(pages[int(number) - 1].split())


@pytest.mark.slow
@pytest.mark.sqlite_only
def test_others_can_write_during_the_conversion_and_a_failed_one_gives_no_numbers(
    office, db_session, world, monkeypatch
):
    conversions = []

    def write_meanwhile(probe):
        with closing(sqlite3.connect(engines.sqlite_path(db.engine()), timeout=0)) as other:
            other.execute("BEGIN IMMEDIATE")
        conversions.append(probe)
        return []

    monkeypatch.setattr(libreoffice, "find_executable", lambda: "soffice")
    monkeypatch.setattr(contents_pages, "read_page_numbers", write_meanwhile)

    document = lock(office, db_session, world)

    assert (len(conversions), document.frozen.number) == (1, 1)
    assert list_pages_in_word(files.read_content(document.frozen)) == []
