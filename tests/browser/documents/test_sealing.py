"""The page of a PDF in every state, and anybody's check of a sealed one, in chromium."""

import pytest

from app.documents.files import services as files
from app.documents.files.domain import DOCX, PDF
from app.documents.sealing import services
from app.documents.sealing.services import keys, may_read_pdf, pades
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.state_machine import JobState
from tests.browser.acts import load_association_only
from tests.integration.documents.sealing.conftest import tagged as tagged  # noqa: PLC0414 -- a fixture
from tests.support import browser

STATES = list(JobState)


@pytest.fixture
def everybody():
    """Let everybody read every PDF."""

    def yes(*_):
        return True

    may_read_pdf.subscribe(yes)
    yield
    may_read_pdf._subscribers.remove(yes)


def load_export_per_state(session):
    """One PDF in every state, numbered from 1 in the order of the states."""
    load_association_only(session)
    for state in STATES:
        source = _store_file(session, "Protokoll 2017-02-24.docx", DOCX)
        export = services.request_pdf(session, source=source, sealed=True)
        if state is JobState.DONE:
            stored = _store_file(session, "Protokoll 2017-02-24.pdf", PDF)
            export.file_version_id = stored.id
            export.finished_at = export.asked_at
        if state is JobState.FAILED:
            export.failed_because = "LibreOffice är inte installerat på servern."
        export.state = state


def _store_file(session, filename, media_type):
    stored = files.store(
        session,
        actor=None,
        kind="protokoll",
        title="Protokoll från styrelsen den 24 februari 2017",
        filename=filename,
        media_type=media_type,
        content=filename.encode(),
    )
    session.flush()
    return stored


def test_every_state_of_a_pdf_and_the_check_of_a_seal_are_accessible(
    app, live_server, open_page, enter, axe, everybody, tagged, tmp_path
):
    address = live_server(load_export_per_state)
    page = open_page(address, width=1280)
    with app.app_context():
        key = keys.get_seal_key("Samordningsförbundet Älvbygden")
    sealed = tmp_path / "Protokoll.pdf"
    sealed.write_bytes(pades.seal(tagged, key=key, moment=kernel_clock.now()))

    page.goto("/kontrollera")
    page.get_by_label("PDF-filen").set_input_files(sealed)
    page.get_by_role("button", name="Kontrollera dokumentet").click()
    page.get_by_text("Dokumentet är äkta").wait_for()
    check_at_every_width(page, axe)
    enter(page, Role.DIRECTOR)
    for number in range(1, len(STATES) + 1):
        page.goto(f"/pdf/{number}")
        check_at_every_width(page, axe)


def check_at_every_width(page, axe):
    for width in browser.WIDTHS:
        page.set_viewport_size({"width": width, "height": 900})
        axe(page)
