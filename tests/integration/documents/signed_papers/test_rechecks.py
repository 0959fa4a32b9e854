"""A comparison that runs out of time says so, and the worker finishes it."""

import sqlite3
from dataclasses import replace
from io import BytesIO

import pytest
from PIL import Image, ImageDraw, ImageFont
from sqlalchemy import select

from app.documents.files import services as files
from app.documents.files.domain import DOCX
from app.documents.signed_papers import queries, services
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.models import PaperRecheck
from app.documents.signed_papers.services import rechecks
from app.kernel.core.state_machine import MAX_ATTEMPTS, JobState, RetryableError
from tests.factories import cycle, other_formats
from tests.integration.documents.files.test_files import store
from tests.integration.meetings.signing.test_compared_paper import PAGE, upload
from tests.support import scans
from tests.unit.association.personal_links.test_finding import build_word

pytestmark = pytest.mark.tesseract

TEXT = "Styrelsen beviljar kommunen 150 000 kronor till insatsen under perioden."


@pytest.fixture(autouse=True)
def _leave_no_time_for_reading(monkeypatch):
    monkeypatch.setattr(services, "_READING_SECONDS", 0)


def draw(text):
    page = Image.new("L", (1650, 300), "white")
    ImageDraw.Draw(page).text((60, 120), text.replace(" ", "  "), "black", ImageFont.load_default(36))
    return scans.save([page], resolution=200)


def register(session, text):
    locked = store(session, content=build_word(TEXT), media_type=DOCX)
    scan = store(session, content=draw(text), filename="papper.pdf")
    check = services.check_scan(files.read_content(locked), scan.filename, files.read_content(scan))
    services.accept_scan(session, actor=None, scan=scan, locked=locked, check=check)
    session.commit()


def run_job(session):
    session.commit()
    assert rechecks.run_next_recheck()
    session.expire_all()
    return session.scalars(select(PaperRecheck)).one()


def list_task_links(client):
    return client.get("/oversikt").tree.xpath("//a[starts-with(@href, '/jamforelser/')]/@href")


def test_a_difference_that_the_worker_finds_is_a_task_until_it_is_settled(db_session, world, as_user):
    office = as_user(world.administrator)
    register(db_session, TEXT.replace("150", "450"))
    office.post(f"/jamforelser/{db_session.scalar(select(PaperRecheck.id))}")  # too early to count
    assert list_task_links(office) == []

    recheck = run_job(db_session)

    [link] = list_task_links(office)
    assert office.get(link).tree.xpath("//td//strong/text()") == ["150", "450"]
    assert list_task_links(as_user(world.chair)) == []

    office.post(link)

    db_session.expire_all()
    assert (list_task_links(office), recheck.differences) == ([], [])
    assert queries.describe_scans(db_session, [recheck.scan_id])[recheck.scan_id] == (
        "Klubba fann skillnader mellan den skannade texten och den låsta. "
        f"{world.administrator.person.name} har kontrollerat papperet och godtagit det."
    )


@pytest.mark.sqlite_only
def test_an_honest_scan_raises_no_task_and_others_can_write_while_it_is_read(db_session, clock, monkeypatch):
    register(db_session, TEXT)

    def check_while_another_writes(*args, **kwargs):
        other = sqlite3.connect(db_session.get_bind().url.database, timeout=0)
        other.execute("BEGIN IMMEDIATE")
        other.close()
        return services.check_scan(*args, **kwargs)

    monkeypatch.setattr(rechecks, "check_scan", check_while_another_writes)

    assert run_job(db_session).outcome is Outcome.SAME
    assert queries.list_unsettled(db_session) == []


def test_the_uploader_is_warned_and_a_failed_comparison_is_a_task_until_the_scan_is_replaced(
    db_session, world, as_user, clock, monkeypatch
):
    monkeypatch.setattr(rechecks, "_READING_SECONDS", 0)
    cycle.create_frozen_minutes(db_session, world)
    office = as_user(world.administrator)
    warning = "Jämförelsen med den låsta texten är inte klar"

    assert warning in office.get(upload(office, draw(TEXT)).location).words
    for _ in range(MAX_ATTEMPTS):
        recheck = run_job(db_session)
        clock.move(minutes=5)
    assert (recheck.state, len(list_task_links(office))) == (JobState.FAILED, 1)

    path = f"{PAGE}/underskrift/{world.chair.person_id}/byt"
    form = office.get(path).form() | {"file": (BytesIO(draw("Ny")), "ny.pdf"), "reason": "Skarpare"}
    assert warning in office.get(office.post(path, data=form).location).words
    assert list_task_links(office) == []


def test_a_picture_that_cannot_be_converted_just_now_leaves_the_comparison_unfinished(app, monkeypatch):
    def time_out(*_, **__):
        raise RetryableError("pdf.timeout")

    monkeypatch.setattr(services, "picture_to_pdf", time_out)

    check = services.check_scan(build_word(TEXT), "papper.heic", other_formats.HEIC)

    assert (check.comparison.outcome, check.is_finished) == (Outcome.NOT_COMPARED, False)


def test_a_difference_that_was_confirmed_at_the_upload_is_not_asked_about_again(db_session, director):
    word, paper = build_word(TEXT), draw(TEXT.replace("150", "450"))
    locked = store(db_session, content=word, media_type=DOCX)
    scan = store(db_session, content=paper, filename="papper.pdf")
    check = replace(services.check_scan(word, scan.filename, paper, seconds=120), is_finished=False, is_confirmed=True)
    services.accept_scan(db_session, actor=director, scan=scan, locked=locked, check=check)

    recheck = run_job(db_session)

    assert (recheck.outcome, recheck.settled_by, recheck.differences) == (Outcome.DIFFERS, director.name, [])
    assert queries.list_unsettled(db_session) == []
