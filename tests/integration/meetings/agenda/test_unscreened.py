"""An annex that has not been scanned is never treated as clean. No worker runs unless a test says so."""

from io import BytesIO

import docx
import pytest

from app.documents.files import services as files
from app.documents.files.domain import TXT
from app.documents.screening import queries as screening
from app.documents.screening.domain import MAX_BYTES_AT_ONCE, Unscreened
from app.documents.screening.services import approve_findings, save_scan
from app.documents.screening.services.scan_job import scan_next_file
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import personal_links
from tests.factories import meetings as make
from tests.factories.office_files import scan
from tests.integration.meetings.agenda.test_personal_links import SUMMONS, get_papers_link, set_papers_by_link
from tests.support.letterheads import LOGOTYPE
from tests.unit.meetings.packets.test_concatenation import build_pdf

CLEAN, SENSITIVE = "Budget", "Anna 121212-1212"
WARNING, PENDING = "Att kontrollera i bilagorna", "Bilagor som inte är kontrollerade ännu"


@pytest.fixture
def add(db_session, director, meeting):
    """``add(text)`` adds an annex; a ``large`` one is too large for a page to scan."""
    set_papers_by_link(db_session, director, on=True)
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Ärendet")

    def add_annex(text, *, large=False, pages=1):
        content = build_pdf(*[text] * pages)
        if large:
            body, _, trailer = content.rpartition(b"startxref")
            content = body + b"%" + b"x" * MAX_BYTES_AT_ONCE + b"\nstartxref" + trailer
        file = {"filename": "Underlag.pdf", "content": content}
        return annex_files.add_annex(db_session, actor=director, meeting=meeting, item_id=item.id, **file)

    return add_annex


@pytest.fixture
def images(db_session, director, meeting):
    """Add a picture and a scanned PDF as annexes."""
    set_papers_by_link(db_session, director, on=True)
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Ärendet")
    return [
        annex_files.add_annex(
            db_session, actor=director, meeting=meeting, item_id=item.id, filename=name, content=content
        )
        for name, content in (("Foto.png", LOGOTYPE.read_bytes()), ("Intyg.pdf", scan(SENSITIVE)))
    ]


def run_worker(session):
    session.commit()
    while scan_next_file():
        pass


def list_statuses(client, link, count):
    return [client.get(f"{link}/bilaga/{number}").status_code for number in range(1, count + 1)]


def test_the_page_scans_small_annexes_itself(add, office, client, world, outbox):
    add(SENSITIVE)
    add(CLEAN)

    page = office.get(SUMMONS)
    assert (WARNING in page.words, PENDING in page.words) == (True, False)

    assert office.post(SUMMONS, data=page.form()).status_code == 303
    assert list_statuses(client, get_papers_link(outbox, world.chair), 2) == [404, 200]


def test_the_review_comes_without_its_form_until_a_long_annex_is_screened(db_session, add, office, monkeypatch):
    add(SENSITIVE, pages=11)
    with monkeypatch.context() as patch:
        patch.delattr(screening, "scan_content")
        first = office.get(SUMMONS)
    assert first.tree.xpath("//input[@name='after_version']") == []
    assert first.tree.xpath("//meta[@http-equiv='refresh']/@content") == ["0; url=?vanta=1"]

    waited = office.get(f"{SUMMONS}?vanta=1")
    assert (WARNING in waited.words, "release_reason" in waited.form()) == (True, True)
    assert waited.tree.xpath("//meta[@http-equiv='refresh']") == []

    run_worker(db_session)
    assert office.get(SUMMONS).form() == waited.form()


@pytest.mark.parametrize(("lines", "has_form"), [(20, True), (1500, False)])
def test_the_review_does_not_wait_for_a_long_word_annex(db_session, director, meeting, office, lines, has_form):
    document, file = docx.Document(), BytesIO()
    for number in range(lines):
        document.add_paragraph(f"Avsnitt {number} beskriver hur teamet har ordnat sina veckor.")
    document.save(file)
    item = agenda.add_item(db_session, actor=director, meeting=meeting, heading="Ärendet")
    word = {"filename": "Utredning.docx", "content": file.getvalue()}
    annex_files.add_annex(db_session, actor=director, meeting=meeting, item_id=item.id, **word)

    pages = [office.get(url) for url in (SUMMONS, f"{SUMMONS}?vanta=1")]
    assert [bool(page.tree.xpath("//input[@name='after_version']")) for page in pages] == [has_form, True]


def test_a_long_annex_with_a_finding_needs_a_login(add, office, client, world, outbox):
    add(SENSITIVE, pages=11)
    form = office.get(f"{SUMMONS}?vanta=1").form()

    refused = office.post(SUMMONS, data=form | {"with_packet": "y"})
    assert (refused.status_code, WARNING in refused.words) == (422, True)
    assert office.post(SUMMONS, data=form).status_code == 303
    assert list_statuses(client, get_papers_link(outbox, world.chair), 1) == [404]


@pytest.mark.parametrize(("reason", "status"), [("", 404), ("Jag har läst dem", 200)])
def test_pictures_and_scans_need_a_login_or_a_reason(images, office, client, world, outbox, reason, status):
    page = office.get(SUMMONS)
    assert "Bilaga 1, Foto: innehåll som Klubba inte kan läsa (bild)" in page.words
    assert "Bilaga 2, Intyg, sidan 1: innehåll som Klubba inte kan läsa" in page.words
    assert "granska den själv. Du kan skicka kallelsen utan att ange skäl. Just de här bilagorna" in page.words

    assert office.post(SUMMONS, data=page.form() | {"release_reason": reason}).status_code == 303
    assert list_statuses(client, get_papers_link(outbox, world.chair), 2) == [status, status]


def test_the_packet_can_go_with_pictures_and_scans_if_a_reason_is_given(db_session, images, office):
    db_session.commit()
    page = office.get(SUMMONS)
    assert "Bifoga hela handlingspaketet som PDF" in page.words
    form = page.form() | {"with_packet": "y"}

    assert "Handlingspaketet kan inte bifogas" in office.post(SUMMONS, data=form).words
    assert office.post(SUMMONS, data=form | {"release_reason": "Jag har läst dem"}).status_code == 303


def test_an_empty_result_saved_for_a_picture_is_replaced(db_session, images, director):
    sha256 = images[0].file_version.sha256
    save_scan(db_session, sha256, [])

    (finding,) = screening.list_file_findings(db_session, {sha256: "Bilaga 1"})
    approve_findings(db_session, actor=director, findings=[finding], reason="En logotyp")

    assert screening.map_stored_files(db_session, [sha256])[sha256].finds == [["unread", "", "bild"]]


def test_large_annexes_are_named_and_need_a_login_until_scanned(db_session, add, office, client, world, outbox):
    add(SENSITIVE, large=True)
    add(CLEAN, large=True)
    add(CLEAN)

    page = office.get(SUMMONS)
    assert f"{PENDING} Bilaga 1, Underlag Bilaga 2, Underlag Du kan skicka" in page.words
    assert office.post(SUMMONS, data=page.form()).status_code == 303

    link = get_papers_link(outbox, world.chair)
    assert list_statuses(client, link, 3) == [404, 404, 200]
    run_worker(db_session)
    assert list_statuses(client, link, 3) == [404, 200, 200]


def test_a_reason_covers_only_what_the_page_showed(db_session, add, office, client, world, outbox):
    add(SENSITIVE, large=True)
    add(SENSITIVE)
    form = office.get(SUMMONS).form()
    run_worker(db_session)

    office.post(SUMMONS, data=form | {"release_reason": "Påhittat nummer"})

    assert list_statuses(client, get_papers_link(outbox, world.chair), 2) == [404, 200]


def test_an_unscreened_file_cannot_be_approved(db_session, add, director):
    names = {add(CLEAN, large=True).file_version.sha256: "Bilaga 1"}
    findings = screening.list_file_findings(db_session, names)

    approve_findings(db_session, actor=director, findings=findings, reason="Jag har läst den")

    assert [type(finding) for finding in screening.list_unapproved_findings(db_session, findings)] == [Unscreened]
    assert screening.list_file_findings(db_session, names, scan_all=True) == []


def test_an_approval_saves_the_scan_that_an_erasure_needs(db_session, add, director):
    sha256 = add(SENSITIVE).file_version.sha256
    findings = screening.list_file_findings(db_session, {sha256: "Bilaga 1"})

    approve_findings(db_session, actor=director, findings=findings, reason="Påhittat nummer")

    assert screening.map_stored_files(db_session, [sha256])[sha256].finds == [
        ["personal_number", "sidan 1", "121212-…"]
    ]


@pytest.mark.parametrize(("is_scanned", "attachment_count"), [(False, 1), (True, 2)])
def test_a_packet_is_ordered_at_once_but_attached_only_after_the_scan(
    db_session, world, meeting, add, outbox, is_scanned, attachment_count
):
    add(CLEAN, large=True)
    make.send_summons(db_session, world, meeting, with_packet=True)
    if is_scanned:
        run_worker(db_session)
    names = {"kind": "handlingspaket", "title": "Paket", "filename": "paket.pdf", "media_type": "application/pdf"}

    personal_links.attach(db_session, meeting, files.store(db_session, actor=None, content=b"%PDF", **names))

    assert {len(email.attachments) for email in outbox()} == {attachment_count}


@pytest.mark.both_databases
def test_the_worker_scans_an_annex_of_any_kind_and_age(db_session, add, clock):
    names = {"kind": "handling", "title": "Lista", "filename": "lista.txt", "media_type": TXT}
    annex, (attached, other) = (
        add(CLEAN),
        (files.store(db_session, actor=None, content=c, **names) for c in (b"a", b"b")),
    )
    annex.file_version = attached
    clock.move(days=400)

    run_worker(db_session)

    stored = screening.map_stored_files(db_session, [attached.sha256, other.sha256])
    assert (stored[attached.sha256].finds, stored[other.sha256].finds) == ([], None)
