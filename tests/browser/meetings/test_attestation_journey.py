"""From frozen minutes to the archive: three signers on three devices, one of whom says no first."""

import json
import re
from datetime import UTC, date, datetime

import pytest
from playwright.sync_api import expect

from app.decisions.notice_board.models import BoardWatch
from app.decisions.notice_board.queries import list_missing_boards
from app.decisions.notice_board.services import postings, take_down
from app.devtools.demo.people import load_association
from app.documents.sealing.services.export_job import run_next_export
from app.kernel.core import clock as kernel_clock
from app.kernel.database import db
from app.meetings.agenda.queries import get_meeting_on
from tests.browser import acts
from tests.factories import seed_minutes_play

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

DAY = "2016-11-18"
MEETING = "Styrelsen fredag 18 november 2016"
REVIEW = "Granskning av protokollet från den 18 november 2016"
ATTESTATION = "Justering av protokollet"
ASKED = "Kontrollera om ansökan ska skrivas ut i sin helhet."
WRONG = "I § 63 saknas vem som ska svara för uppföljningen."
ADDED = "Förbundschefen svarar för uppföljningen."


def load_closed_meeting(session):
    """Play the meeting until it is closed and its minutes are written."""
    cast = load_association(session)
    meeting = seed_minutes_play.plan_meeting(cast)
    seed_minutes_play.mark_summoned(cast, meeting)
    seed_minutes_play.add_late_items(cast, meeting)
    seed_minutes_play.hold_meeting(cast, meeting)


@pytest.mark.libreoffice
def test_minutes_are_sent_back_corrected_signed_sealed_posted_and_archived(app, open_house, clock, tmp_path):
    house = open_house(load_closed_meeting)
    clock.stop("2016-11-21T10:00")
    helena = house.visitor("helena")
    ingrid = house.visitor("ingrid", width=820)
    lock_minutes(helena, "§§ 57–70")
    the_chair_comments_and_is_ready(ingrid)
    clock.stop("2016-11-22T18:00")
    rolf = house.visitor("rolf", width=320)
    the_attester_sends_it_back(rolf)
    clock.stop("2016-11-23T09:00")
    helena.log_in_by_request("helena")
    the_secretary_corrects(helena)
    lock_minutes(helena, "§§ 57–70")
    clock.stop("2016-11-23T12:00")
    ingrid.log_in_by_request("ingrid")
    rolf.log_in_by_request("rolf")
    the_chair_sees_what_changed(ingrid)
    for visitor in (ingrid, rolf):
        sign(visitor, "Protokoll från den 18 november 2016")
    sign(helena, "Efter mötet")
    helena.goto(f"/sammantraden/{DAY}/justering", ATTESTATION)
    helena.expect_text("Alla har justerat protokollet")
    pdf = download_sealed_pdf(app, helena)
    anybody_checks_the_seal(house, pdf, tmp_path)
    the_notice_is_up(house, clock)
    the_notice_comes_down_by_itself(app, house, clock)
    the_year_is_archived(app, helena, tmp_path)


def lock_minutes(helena, span):
    helena.goto(f"/sammantraden/{DAY}/efter", "Efter mötet")
    helena.link("Lås protokollet", "Lås protokollet")
    helena.answer_required()
    helena.press(re.compile("^Lås protokollet och numrera"), ATTESTATION)
    helena.expect_text(span)


def the_chair_comments_and_is_ready(ingrid):
    ingrid.goto(f"/sammantraden/{DAY}/granskning", REVIEW)
    beside = ingrid.page.get_by_role("complementary", name="Granskning av § 62")
    beside.get_by_text("Kommentera § 62").click()
    beside.get_by_label("Din kommentar").fill(ASKED)
    with ingrid.turning(REVIEW):
        beside.get_by_role("button", name="Spara kommentaren").click()
    ingrid.expect_text(ASKED)
    ingrid.press("Klarmarkera protokollet", REVIEW)
    ingrid.expect_text("Du har klarmarkerat")


def the_attester_sends_it_back(rolf):
    rolf.goto(f"/sammantraden/{DAY}/granskning", REVIEW)
    rolf.expect_text(ASKED)
    rolf.page.get_by_text("Skicka tillbaka protokollet", exact=True).first.click()
    rolf.fill("Vad behöver rättas?", WRONG)
    rolf.press("Skicka tillbaka protokollet")
    rolf.expect_text(re.compile("skickat tillbaka protokollet"))


def the_secretary_corrects(helena):
    helena.goto("/oversikt")
    helena.expect_text(re.compile("Rolf Hedqvist skickade tillbaka"))
    helena.goto(f"/sammantraden/{DAY}/protokoll/skriv", "Protokoll")
    helena.open_paragraph("§ 62")
    helena.expect_text(ASKED)
    with helena.turning():
        helena.page.get_by_role("button", name=re.compile("^Markera som avslutad")).click()
    helena.goto(f"/sammantraden/{DAY}/protokoll/skriv", "Protokoll")
    helena.open_paragraph("§ 63")
    helena.fill("Anteckningar efter beslutet", ADDED)
    expect(helena.page.get_by_text(acts.SAVED).first).to_be_visible()


def the_chair_sees_what_changed(ingrid):
    ingrid.goto(f"/sammantraden/{DAY}/granskning", REVIEW)
    ingrid.expect_text("Texten har ändrats sedan du läste version 1")
    beside = ingrid.page.get_by_role("complementary", name="Granskning av § 63")
    expect(beside.locator("ins")).to_contain_text(ADDED)


def sign(visitor, next_page):
    visitor.goto(f"/sammantraden/{DAY}/justering", ATTESTATION)
    visitor.confirm()
    visitor.press(re.compile("^Justera protokollet"), next_page)


def download_sealed_pdf(app, helena):
    with app.app_context():
        while run_next_export():
            pass
    helena.goto(f"/sammantraden/{DAY}/justering", ATTESTATION)
    helena.link("PDF med förbundets sigill", "Protokoll 2016-11-18, justerat som PDF")
    with helena.page.expect_download() as download:
        helena.page.get_by_role("main").get_by_role("link", name="Hämta PDF:en").click()
    return download.value.path().read_bytes()


def anybody_checks_the_seal(house, pdf, folder):
    file = folder / "protokoll.pdf"
    file.write_bytes(pdf)
    anyone = house.visitor()
    for content, words in ((pdf, "Dokumentet är äkta"), (flip_one_bit(pdf), "kan inte bekräftas")):
        file.write_bytes(content)
        anyone.goto("/kontrollera", "Kontrollera ett dokument")
        anyone.page.get_by_role("main").locator("input[type=file]").set_input_files(file)
        anyone.press("Kontrollera dokumentet")
        anyone.expect_text(re.compile(words))


def flip_one_bit(pdf):
    middle = len(pdf) // 2
    return pdf[:middle] + bytes([pdf[middle] ^ 1]) + pdf[middle + 1 :]


def the_notice_is_up(house, clock):
    anyone = house.visitor(width=320)
    clock.stop("2016-11-24T08:00")
    anyone.goto("/anslagstavla", "Anslagstavla")
    anyone.expect_text("Styrelsens protokoll den 18 november 2016 är justerat")
    anyone.expect_text("Bestäms när justeringen är anslagen")  # no member has posted it yet
    anyone.expect_text("Dagen efter sista dag för överklagande")
    assert "den 18 november 2016" in anyone.page.request.get("/anslagstavla/flode.xml").text()


def the_notice_comes_down_by_itself(app, house, clock):
    with app.app_context(), db.new_transaction() as session:
        meeting_id = get_meeting_on(session, date.fromisoformat(DAY)).id
        board_ids = [board.id for board in list_missing_boards(session, meeting_id)]
        postings.register_postings(
            session, actor=None, meeting_id=meeting_id, board_ids=board_ids, posted_on=date(2016, 11, 23)
        )
    clock.stop("2016-12-14T23:00")
    take_down_due_notices(app, watched_from=datetime(2016, 11, 23, 11, tzinfo=UTC))
    anyone = house.visitor()
    anyone.goto("/anslagstavla", "Anslagstavla")
    anyone.expect_text("Styrelsens protokoll den 18 november 2016 är justerat")
    clock.stop("2016-12-15T00:05")
    take_down_due_notices(app)
    anyone.goto("/anslagstavla", "Anslagstavla")
    heading = anyone.page.get_by_text("Styrelsens protokoll den 18 november 2016 är justerat")
    expect(heading).to_have_count(0)


def take_down_due_notices(app, watched_from=None):
    """Run the worker's take-down job, recording an unbroken watch since ``watched_from``."""
    with app.app_context(), db.new_session() as session, db.committing(session):
        if watched_from is not None:
            now = kernel_clock.now()
            session.add(BoardWatch(first_seen_at=watched_from, last_seen_at=now))
            session.flush()
        take_down.take_down_due_notices(session)


def the_year_is_archived(app, helena, folder):
    with app.app_context():
        while run_next_export():
            pass
    runner = app.test_cli_runner()
    exported = runner.invoke(args=["archive", "export", "2016", "--out", str(folder / "arkiv")])
    assert exported.exit_code == 0, exported.output
    archive_dir = next(path for path in (folder / "arkiv").iterdir() if path.is_dir())
    assert runner.invoke(args=["archive", "verify", str(archive_dir)]).exit_code == 0
    verified = runner.invoke(args=["audit", "verify", "--json"])
    assert verified.exit_code == 0, verified.output
    assert json.loads(verified.output)
    helena.log_in_by_request("helena")
    helena.goto(f"/sammantraden/{DAY}/efter", "Efter mötet")
    helena.page.locator("summary", has_text="Anslagstavlor").click()
    helena.expect_text(re.compile("Var uppe till och med"))
