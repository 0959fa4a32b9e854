"""The worker builds packets: contents, progress, caching and retries."""

import shutil
from io import BytesIO
from zipfile import ZipFile

import pypdf
import pytest
from PIL import Image
from sqlalchemy import func, select

from app.documents.files import services as files
from app.documents.files.models import PdfCopy
from app.documents.files.services import copies
from app.kernel.core.state_machine import MAX_ATTEMPTS, RETRY_DELAY, JobState
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.jobs import worker
from app.kernel.jobs.job_queue import LEASE_DURATION
from app.kernel.ops import cleanup
from app.meetings.agenda.services.annexes.annex_files import add_annex
from app.meetings.packets import queries, services
from app.meetings.packets.models import Packet
from app.meetings.packets.services import build_job
from tests.factories import meetings as make
from tests.integration.meetings.packets.conftest import build_word_file
from tests.unit.documents.pdf.test_shown import layer, layered, make_form_pdf
from tests.unit.meetings.packets.test_concatenation import build_pdf

pytestmark = [pytest.mark.libreoffice, pytest.mark.slow]


def list_page_texts(packet: Packet) -> list[str]:
    content = files.read_content(packet.file_version)
    return [page.extract_text() for page in pypdf.PdfReader(BytesIO(content)).pages]


def run_packet_job(db_session, packet: Packet) -> Packet:
    db_session.commit()
    assert build_job.build_next_packet()
    db_session.expire_all()
    return packet


def build_png() -> bytes:
    stream = BytesIO()
    Image.new("RGB", (30, 20)).save(stream, "PNG")
    return stream.getvalue()


def build_broken_word_file() -> bytes:
    """Return a file that claims to be a Word document but has invalid contents."""
    stream = BytesIO()
    with ZipFile(BytesIO(build_word_file("Hel"))) as whole, ZipFile(stream, "w") as broken:
        for name in whole.namelist():
            if name == "[Content_Types].xml":
                broken.writestr(name, whole.read(name))
        broken.writestr("word/document.xml", "<inget")
    return stream.getvalue()


def build_encrypted_pdf() -> bytes:
    writer = pypdf.PdfWriter(BytesIO(build_pdf("Hemlig")))
    writer.encrypt("hemligt", algorithm="RC4-128")
    stream = BytesIO()
    writer.write(stream)
    return stream.getvalue()


def test_the_whole_packet_is_one_pdf(db_session, world, director, meeting, add):
    add("Ansökan.pdf")
    add("Tjänsteskrivelse.docx", build_word_file("Skrivet i Word"))
    add("Karta.png", build_png())
    add("Siffror.csv", "År;Antal\n2016;12\n".encode())
    make.send_summons(db_session, world, meeting)

    packet = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    assert (packet.state, packet.done_papers, packet.total_papers) == (JobState.DONE, 5, 5)
    assert (packet.tries, packet.left_out, packet.of_draft) == (1, 0, False)
    assert packet.file_version.filename == "Handlingar 2017-02-24.pdf"
    front, summons, *annexes = list_page_texts(packet)
    assert packet.pages == 2 + len(annexes)
    assert "Bilaga 2, Tjänsteskrivelse" in front
    assert "Utkast" not in front
    assert "Kallelse till styrelsens sammanträde" in summons
    assert f"2 ({packet.pages})" in summons
    expected = ["Innehållet i Ansökan.pdf", "Skrivet i Word", "", "2016;12"]
    for number, (text, words) in enumerate(zip(annexes, expected, strict=True), 1):
        assert words in text
        assert f"Bilaga {number}" in text
        assert f"{number + 2} ({packet.pages})" in text
    outline = pypdf.PdfReader(BytesIO(files.read_content(packet.file_version))).outline
    assert [mark.title for mark in outline if not isinstance(mark, list)][:3] == [
        "Innehåll",
        "Kallelse",
        "1. Sammanträdet öppnas",
    ]


def test_annexes_look_as_in_their_own_files(db_session, director, meeting, add):
    add("Blankett.pdf", make_form_pdf(undrawn=True))
    add("Karta.pdf", layered(layer("Karta", "Gata") + layer("Namn", "Boende")))

    packet = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    *_, filled_in, map_of_streets = list_page_texts(packet)
    assert "Åsa Öberg" in filled_in
    assert "Gata" in map_of_streets
    assert "Boende" not in map_of_streets


def test_unreadable_annex_gets_a_placeholder_page_with_its_url(db_session, director, meeting, add, app):
    add("Trasig.pdf", make.PDF)
    add("Låst.pdf", build_encrypted_pdf())
    add("Trasig.docx", build_broken_word_file())
    add("Trasig.png", b"\x89PNG\r\n\x1a\n" + b"x" * 40)

    packet = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    assert (packet.state, packet.left_out, packet.of_draft) == (JobState.DONE, 4, True)
    front, _, broken, closed, odd, image = list_page_texts(packet)
    assert "Utkast. Kallelsen är inte skickad." in front
    assert "Bilaga 1, Trasig" in broken
    assert "skadad" in broken
    with app.test_request_context():
        from flask import url_for

        assert url_for("meetings.annex", day=meeting.held_on, number=1) in broken
    assert "skyddad med lösenord" in closed
    assert "gick inte att göra om till PDF" in odd
    assert "Bilden är skadad" in image


def test_unknown_type_and_missing_file_get_placeholder_pages(db_session, director, meeting, add, app):
    add("Ansökan.pdf")
    add("Annan.pdf")
    first, second = services.build_contents(db_session, meeting).papers
    shutil.rmtree(app.extensions["settings"].storage_dir / first.sha256[:2])
    from dataclasses import replace
    from pathlib import Path
    from tempfile import TemporaryDirectory

    with TemporaryDirectory() as folder:
        gone = build_job.convert_paper(first, meeting.held_on, Path(folder))
        odd = replace(second, media_type="application/x-okand")
        unknown = build_job.convert_paper(odd, meeting.held_on, Path(folder))
        words = [pypdf.PdfReader(part.path).pages[0].extract_text() for part in (gone, unknown)]

    assert gone.left_out
    assert unknown.left_out
    assert "kan inte läsas från lagringen" in words[0]
    assert "Filer av den här typen" in words[1]


def test_progress_is_stored_as_it_goes(db_session, director, meeting, add, monkeypatch):
    for number in range(3):
        add(f"Bilaga {number}.pdf")
    progress, part_of = [], build_job.convert_paper

    def watched(*args):
        with db.new_session(read_only=True) as other:
            packet = other.scalars(select(Packet)).one()
            progress.append((packet.state, packet.done_papers, packet.total_papers))
        return part_of(*args)

    monkeypatch.setattr(build_job, "convert_paper", watched)
    run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    assert progress == [(JobState.RUNNING, done, 4) for done in (1, 2, 3)]


def test_an_office_file_is_made_once_and_kept_for_the_next_packet(db_session, director, meeting, add, monkeypatch):
    add("Tjänsteskrivelse.docx", build_word_file("Skrivet i Word"))
    first = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))
    assert db_session.scalar(select(func.count()).select_from(PdfCopy)) == 2

    monkeypatch.setenv("PATH", "/finns/inte")
    second = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    assert second.state is JobState.DONE
    assert list_page_texts(first) == list_page_texts(second)
    assert second.file_version.document_id == first.file_version.document_id


def test_duplicate_pdf_copies_are_stored_once(db_session, app):
    first = get_storage().put(b"first")
    for content in (b"first", b"first", b"second"):
        copies._store_copy("a" * 64, content)
    cleanup.run_pending_cleanups()

    assert get_storage().list_names() == [first]
    assert db_session.scalar(select(func.count()).select_from(PdfCopy)) == 1


def test_packet_stays_queued_until_libreoffice_is_available(db_session, director, meeting, add, monkeypatch, clock):
    add("Tjänsteskrivelse.docx", build_word_file("Skrivet i Word"))
    with monkeypatch.context() as without:
        without.setenv("PATH", "/finns/inte")
        packet = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))
    assert packet.state is JobState.QUEUED
    assert "LibreOffice inte är installerat" in packet.trouble

    clock.move(minutes=2)
    assert run_packet_job(db_session, packet).state is JobState.DONE


def test_an_annex_in_word_needs_libreoffice_too(db_session, world, director, meeting, add, monkeypatch):
    make.send_summons(db_session, world, meeting)
    run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))
    add("Tjänsteskrivelse.docx", build_word_file("Skrivet i Word"))
    sent = make.send_summons(db_session, world, meeting).file_version
    db_session.commit()
    copies.ensure_pdf_copy(files.read_content(sent), sent.media_type)
    monkeypatch.setenv("PATH", "/finns/inte")

    packet = run_packet_job(db_session, services.request_packet(db_session, actor=director, meeting=meeting))

    assert packet.state is JobState.QUEUED


def test_pending_packet_is_not_requested_twice(db_session, director, meeting, add):
    first = services.request_packet(db_session, actor=director, meeting=meeting)

    assert services.request_packet(db_session, actor=director, meeting=meeting) is first


def test_a_killed_worker_is_followed_by_another(db_session, director, meeting, add, clock):
    packet = services.request_packet(db_session, actor=director, meeting=meeting)
    db_session.commit()
    assert build_job.packets.claim_next()
    assert not build_job.build_next_packet()

    clock.move(seconds=LEASE_DURATION.total_seconds() + 1)
    assert build_job.build_next_packet()

    db_session.expire_all()
    assert (packet.state, packet.tries) == (JobState.DONE, 2)


def test_failing_job_is_retried_and_finally_marked_failed(db_session, director, meeting, add, clock, monkeypatch):
    packet = services.request_packet(db_session, actor=director, meeting=meeting)
    db_session.commit()

    def broken(*_args, **_options):
        raise RuntimeError("trasig")

    monkeypatch.setattr(build_job, "build_contents", broken)
    for number in range(MAX_ATTEMPTS):
        assert build_job.build_next_packet(), number
        assert not build_job.build_next_packet()
        clock.move(seconds=RETRY_DELAY.total_seconds() + 1)

    db_session.expire_all()
    assert packet.state is JobState.FAILED
    assert "avbröts flera gånger" in packet.failed_because
    db_session.commit()
    assert not build_job.build_next_packet()


def test_annexes_without_an_item_come_last(db_session, director, meeting, add):
    add("Ansökan.pdf")
    add_annex(
        db_session, actor=director, meeting=meeting, item_id=None,
        filename="Lös.pdf", content=build_pdf("Lös"),
    )  # fmt: skip

    chapters = services.build_contents(db_session, meeting).chapters

    assert (chapters[-1].name, chapters[-1].papers[0].title) == ("Bilagor utan ärende", "Lös")


def test_worker_round_builds_the_packet(app, db_session, director, meeting, add, tmp_path):
    packet = services.request_packet(db_session, actor=director, meeting=meeting)
    db_session.commit()

    settings = app.extensions["settings"]
    worker.run_round(settings, worker.create_mailer(settings))

    db_session.expire_all()
    assert packet.state is JobState.DONE
    assert queries.find_newest_packet(db_session, meeting.id, drafts=False, states={JobState.DONE}) is None
