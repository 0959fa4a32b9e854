"""Text that a correction has removed is shown only to the office, the auditors and the owner."""

from datetime import date, timedelta

import pytest
from sqlalchemy import select, update

from app.association.register.models import Record
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.models import Collaborator
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.meetings.agenda.queries.items.agenda import list_annex_entities
from app.meetings.agenda.services.items.reported_records import report_record, take_up_records
from app.reporting.annual_report.queries.contents import list_initiatives
from tests.factories import meetings
from tests.factories.reports import send_report
from tests.integration.funding.reports.test_pages import browser_for, fatima, initiative, owner, submit_form

__all__ = ["browser_for", "fatima", "initiative", "owner"]
REPORT = "/insatser/1/rapporter/1"
FOLLOWED = "/insatser/gruppens/1/1"
KEPT = "Två kurser har hållits."
NAME = "Granlöf"


def correct(office_browser, text):
    submit_form(office_browser, REPORT, action=f"{REPORT}/ratta")
    submit_form(office_browser, f"{REPORT}/skriv", {"happened": text, "reason": "Texten är justerad."})
    submit_form(office_browser, f"{REPORT}/skicka")


def accept(office_browser):
    submit_form(office_browser, REPORT, {"do": "accept"}, REPORT)


def read(browser):
    """Return whether the page has the removed name and the kept text, and which versions can be downloaded."""
    words = browser.get(REPORT).words
    versions = [number for number in (1, 2, 3) if browser.get(f"{REPORT}/version-{number}.docx").status_code == 200]
    return NAME in words, KEPT in words, versions


@pytest.fixture
def clerk(db_session, world, office, initiative, browser_for):
    """The office's browser. Version 2 is accepted, and names a participant."""
    send_report(db_session, office, initiative, accept=True)
    initiative.following_body_id = world.group.id
    browser = browser_for(world.director)
    correct(browser, f"{KEPT} Vera {NAME} har fått en diagnos.")
    accept(browser)
    return browser


@pytest.mark.parametrize("role", [Role.ADMINISTRATOR, Role.AUDITOR])
def test_the_office_and_the_auditors_read_every_version(clerk, browser_for, role):
    correct(clerk, KEPT)

    assert read(browser_for(role)) == (True, True, [1, 2, 3])


def test_the_owner_reads_every_version_also_without_the_right_to_write(clerk, owner, db_session, fatima):
    correct(clerk, KEPT)
    assert read(owner) == (True, True, [1, 2, 3])

    db_session.execute(update(Collaborator).filter_by(person_id=fatima.id).values(part=WriterPart.COMMENT))

    assert read(owner) == (True, True, [1, 2, 3])


@pytest.mark.parametrize("role", [Role.CHAIR, Role.REGULAR])
def test_the_board_reads_and_finds_only_the_latest_version(clerk, browser_for, role):
    member = browser_for(role)

    def is_found():
        return REPORT in [href.partition("?")[0] for href in member.get(f"/sok?q={NAME}").tree.xpath("//a/@href")]

    assert (read(member), is_found()) == ((True, True, [2]), True)

    correct(clerk, KEPT)
    assert (read(member), is_found()) == ((False, True, [3]), False)
    accept(clerk)
    assert (read(member), is_found()) == ((False, True, [3]), False)


def test_the_group_reads_no_version_until_the_correction_is_accepted(clerk, world, browser_for):
    member = browser_for(world.group_users[0])
    assert NAME in member.get(FOLLOWED).words

    correct(clerk, KEPT)
    assert member.get(FOLLOWED).status_code == 404

    accept(clerk)
    words = member.get(FOLLOWED).words
    assert (NAME in words, KEPT in words) == (False, True)


def test_the_annual_report_takes_no_text_from_a_version_that_has_been_corrected(clerk, db_session):
    def get_text():
        db_session.expire_all()
        (facts,) = list_initiatives(db_session, date(2017, 12, 31))
        return facts.texts["events"]

    assert NAME in get_text()

    correct(clerk, KEPT)
    assert get_text() == ""
    accept(clerk)
    assert get_text() == KEPT


@pytest.mark.parametrize("stage", ["waiting", "on the agenda", "summoned"])
def test_a_correction_replaces_the_version_that_is_reported_to_the_board_until_it_is_sent(
    clerk, db_session, world, stage
):
    record = db_session.scalars(select(Record).where(Record.content.contains("version 2"))).one()
    meeting = meetings.create_meeting(db_session, world, held_on=clock.today() + timedelta(days=20))
    report_record(db_session, actor=None, record=record, meeting_id=None if stage == "waiting" else meeting.id)
    if stage == "summoned":
        meetings.send_summons(db_session, world, meeting)

    correct(clerk, KEPT)
    take_up_records(db_session, actor=None, meeting=meeting)

    annexes = list_annex_entities(db_session, meeting.id)
    assert [annex.file_version.number for annex in annexes] == [2 if stage == "summoned" else 3]
