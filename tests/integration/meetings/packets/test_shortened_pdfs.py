"""A PDF that lacks text of its Word file is kept out of packets, and one that is already stored is reported."""

import hashlib

import pytest

from app.documents.files import services as files
from app.documents.files.domain import DOCX, PDF
from app.documents.files.models import PdfCopy
from app.documents.files.queries import map_pdf_copies
from app.documents.sealing.services import request_pdf
from app.kernel.core.state_machine import JobState
from app.kernel.database.storage import get_storage
from app.meetings.packets import services
from tests.integration.meetings.packets.conftest import build_word_file
from tests.integration.meetings.packets.test_build_job import list_page_texts, run_packet_job
from tests.support import printing
from tests.unit.meetings.packets.test_concatenation import build_pdf

pytestmark = [pytest.mark.libreoffice, pytest.mark.poppler, pytest.mark.slow]


def store_copy(session, word: bytes, text: str) -> str:
    """Store a PDF copy as an earlier release did, and return the Word file's SHA-256."""
    sha256 = hashlib.sha256(word).hexdigest()
    session.add(PdfCopy(source_sha256=sha256, pdf_sha256=get_storage().put(build_pdf(text))))
    return sha256


def test_a_packet_mends_a_stored_copy_and_names_an_annex_that_cannot_be_mended(db_session, director, meeting, add):
    add("Plan.docx", plan := printing.build_payment_plan())
    add("Villkor.docx", printing.build_text_beside_the_page())
    plan_sha256 = store_copy(db_session, plan, "januari")

    packet = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    *_, rest_of_plan, placeholder = (" ".join(text.split()) for text in list_page_texts(packet))
    assert (packet.state, packet.left_out) == (JobState.DONE, 1)
    assert "oktober 50 000 kr" in rest_of_plan
    assert "Öppna den i Word, spara den som PDF" in placeholder
    assert "oktober" in printing.read_text(
        get_storage().get(map_pdf_copies(db_session, [plan_sha256])[plan_sha256].pdf_sha256)
    )


def test_the_command_names_stored_pdfs_that_lack_text_and_changes_none(app, db_session, add, tmp_path):
    for name, text in (("Hel", "Bidrag 450"), ("Kort", "Bidrag")):
        add(f"{name}.docx", word := build_word_file(f"{name} Bidrag 450"))
        store_copy(db_session, word, f"{name} {text}")
    details = {"actor": None, "kind": "avtal", "title": "Avtal"}
    source = files.store(db_session, **details, filename="Avtal.docx", media_type=DOCX, content=build_word_file("Ja"))
    export = request_pdf(db_session, source=source, sealed=True)
    sealed = files.store(db_session, **details, filename="Avtal.pdf", media_type=PDF, content=build_pdf("Nej"))
    export.state, export.file_version = JobState.DONE, sealed
    db_session.commit()
    stored_before = get_storage().list_names()

    outcome = app.test_cli_runner().invoke(args=["audit", "pdfs", "--out", str(tmp_path / "hela")])

    lines = outcome.output.splitlines()
    assert outcome.exit_code == 1
    assert [line.split()[1] for line in lines if line.startswith("FEL")] == ["Avtal.pdf", "Kort.docx"]
    assert [line.strip() for line in lines if "”" in line] == ["”Ja”", "”Kort Bidrag 450”"]
    assert lines[-1] == "3 PDF-filer har jämförts med sina Word-filer. 2 fel."
    complete = sorted(printing.read_text(path.read_bytes()).strip() for path in (tmp_path / "hela").iterdir())
    assert complete == ["Ja", "Kort Bidrag 450"]
    assert get_storage().list_names() == stored_before
