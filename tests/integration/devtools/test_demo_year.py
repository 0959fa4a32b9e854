"""The demonstration's årsredovisning for 2024, as Word and as a sealed archival PDF."""

import re
from io import BytesIO

import docx
import pypdf
import pytest
from openxml_audit import OpenXmlValidator
from sqlalchemy import delete, select

from app.association.accounts.models import Person
from app.devtools.demo import loading
from app.devtools.demo.people import build_actor
from app.documents.files import services as files
from app.documents.sealing.models import PdfExport
from app.documents.sealing.services import check_seal
from app.documents.sealing.services.export_job import run_next_export
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core.actor import Role
from app.reporting.annual_report import queries, services
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import drafts
from tests.integration.documents.pdf.test_archival import list_conformance_failures


def collapse_whitespace(text: str) -> str:
    return " ".join(text.split())


@pytest.mark.libreoffice
@pytest.mark.thorough(reason="loads a demonstration of its own")
def test_the_whole_year_is_made_from_books_reports_and_prose(db_session, clock, tmp_path):
    clock.stop("2026-10-14T09:30")
    loading.load(db_session)
    report = queries.find_document(db_session, PaperKind.ANNUAL, 2024)
    db_session.execute(delete(PdfExport).where(PdfExport.source_id != report.final_id))  # the queue
    db_session.commit()

    assert run_next_export()

    db_session.expire_all()
    assert report.state is DocumentState.CLOSED
    assert services.build_draft(db_session, report).flaws == []
    assert services.find_changes_since_freeze(db_session, report) is None
    assert sum(bool(discharge.granted) for discharge in queries.list_discharge_rows(db_session, 2024)) == 5
    for kind, year in ((PaperKind.INTERIM, 2026), (PaperKind.PLAN, 2027)):
        draft = services.build_draft(db_session, queries.find_document(db_session, kind, year))
        assert [flaw.text for flaw in draft.flaws if flaw.stops] == []
    interim = services.build_draft(db_session, queries.find_document(db_session, PaperKind.INTERIM, 2026))
    cells = {row.label: [cell.value for cell in row.cells] for table in interim.tables for row in table.rows}
    for label in ("Verksamhetens intäkter", "Verksamhetens kostnader", "Fordringar", "Kortfristiga skulder"):
        assert cells[label][0] != cells[label][1], label
    [teams] = (page for page in interim.pages if page.facts.name == "Samverkansteamen")
    stegen_vidare = cells["Individinriktade insatser"][0] - teams.amounts.rows[-1].cells[0].value
    assert stegen_vidare == 67_500_00  # half of the grant for July to December
    director = build_actor(
        db_session.scalars(select(Person).filter_by(email="helena@klubba.example")).one(), Role.DIRECTOR
    )
    this_year = drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2026)
    (granted,) = (table for table in services.build_draft(db_session, this_year).tables if table.key == "commitments")
    assert (granted.rows[0].label, granted.rows[0].cells[0].value) == ("För 2027", 600_000_00)

    (word := tmp_path / "2024.docx").write_bytes(files.read_content(report.final))
    assert OpenXmlValidator().validate(word).errors == []
    file = docx.Document(str(word))
    rows = [[collapse_whitespace(cell.text) for cell in row.cells] for table in file.tables for row in table.rows]
    assert ["Årets resultat", "", "423 486", "−725 256"] in rows
    assert ["Summa", "222", "130", "92", "92", "28", "130"] in rows
    assert ["Ingrid Sandahl", "Ordförande"] in [row[:2] for row in rows]

    pdf = files.read_content(queries.get_final_file(db_session, report))
    assert check_seal(pdf).valid
    assert list_conformance_failures(pdf) == []
    pages = [page.extract_text() for page in pypdf.PdfReader(BytesIO(pdf)).pages]
    contents_entries = re.findall(r"([^\W\d][^.:\n]*?) ?\.{5,} ?(\d+)", pages[1])
    assert {"Resultaträkning", "Noter", "Indikatorrapport"} <= {name for name, _ in contents_entries}
    assert [
        name
        for name, page_number in contents_entries
        if collapse_whitespace(name) not in collapse_whitespace(pages[int(page_number) - 1])
    ] == []
    assert "Årets resultat är 423 486 kr, mot −725 256 kr" in collapse_whitespace(" ".join(pages))
