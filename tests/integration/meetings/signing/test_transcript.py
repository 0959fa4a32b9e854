"""Minutes that were signed outside Klubba, and are retyped in it (rules ATT, K20)."""

from datetime import date
from hashlib import sha256
from io import BytesIO

import pytest
from PIL import Image
from reportlab.pdfgen.canvas import Canvas
from sqlalchemy import select

from app.association.register.models import Record
from app.association.reminders.services import send_urgent_reminders
from app.decisions.circulation.domain import Audience
from app.decisions.circulation.services import send_minutes
from app.decisions.notice_board import queries as notices
from app.decisions.notice_board.services.postings import register_postings
from app.documents.files.services import read_content
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.documents import list_retyped_passages
from app.meetings.minutes.queries import find_current_version, get_paragraph
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle, immediately
from tests.factories.people import create_member_boards
from tests.support.html_client import form_values

DAY = "/sammantraden/2016-11-18"
PAGE = f"{DAY}/justering"


@pytest.fixture
def office(as_user, world):
    return as_user(world.director)


@pytest.fixture
def meeting(db_session, world, clock, public_address):
    meeting = cycle.create_closed_meeting(db_session, world)
    create_member_boards(db_session, world)
    clock.stop("2016-12-05T10:00")
    return meeting


@pytest.fixture
def version(db_session, world, meeting):
    return minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting, is_transcript=True)


def print_original(version, was="", instead=""):
    """Return a PDF with the transcript's texts, in a layout of its own."""
    content = BytesIO()
    page = Canvas(content, invariant=1, pagesize=(1200, 842))
    passages = list_retyped_passages(version.data)
    text = "\n".join(f"att {each.text}" if each.is_decision else each.text for each in passages)
    for index, line in enumerate(text.replace(was, instead).splitlines()):
        page.drawString(40, 800 - 16 * index, line)
    page.save()
    return content.getvalue()


def upload(office, content, day="2016-11-23", name="protokoll.pdf", **more):
    form = office.get(PAGE).form(f"{PAGE}/papper") | {
        "papper-file": (BytesIO(content), name),
        "papper-attested_on": day,
    }
    return office.post(f"{PAGE}/papper", data=form | more)


def read_lock_form(office):
    return form_values(office.get(f"{DAY}/las").tree.xpath("//form[.//input[@name='is_transcript']]")[0])


def confirmation(page):
    return {"accepts_differences": page.tree.xpath("//input[@name='accepts_differences']/@value")[0]}


def test_nobody_is_asked_to_sign_a_transcript(db_session, world, meeting, office, outbox, clock):
    sent_before = len(outbox())

    office.post(f"{DAY}/las", data=read_lock_form(office) | {"is_transcript": "y"})
    assert office.get("/oversikt/att-gora").words.count("Registrera det undertecknade protokollet") == 1
    clock.move(days=7)
    send_urgent_reminders(db_session)

    version = find_current_version(db_session, meeting.id)
    assert version.is_transcript
    assert len(outbox()) == sent_before
    with pytest.raises(DomainError, match=r"attest\.transcript"):
        cycle.sign(db_session, meeting, version, world.chair)


def test_an_unlocked_transcript_is_offered_as_one_again(db_session, world, meeting, version, office):
    minutes_lock.unlock_minutes(db_session, actor=cycle.office(world), meeting=meeting, reason="Fel belopp.")

    assert read_lock_form(office)["is_transcript"] == "y"


@pytest.mark.poppler
def test_the_signed_file_is_the_minutes_with_its_real_day(db_session, world, meeting, version, office, outbox):
    original = print_original(version)

    assert upload(office, original, day="2016-11-17").status_code == 422
    assert upload(office, original).status_code == 303

    assert {attestation.attested_on for attestation in version.attestations} == {date(2016, 11, 23)}
    record = db_session.scalars(select(Record).where(Record.content.endswith(", justerat"))).one()
    assert [read_content(link.file_version) for link in record.files] == [original]
    send_minutes(db_session, actor=cycle.office(world), meeting_id=meeting.id, audience=Audience.BODY)
    assert [attachment["sha256"] for attachment in outbox()[-1].attachments] == [sha256(original).hexdigest()]
    link = office.get(f"{DAY}/protokoll").tree.xpath("//a[contains(., 'undertecknade protokollet')]/@href")[0]
    assert office.get(link).data == original


@pytest.mark.poppler
def test_a_decision_that_was_retyped_wrongly_takes_no_effect_unseen(db_session, meeting, version, office):
    original = print_original(version, "31 mars", "30 juni")
    paragraph = get_paragraph(db_session, immediately.get_case_paragraph(db_session, meeting).id)

    refused = upload(office, original)

    cells = [
        "".join(cell.itertext()).strip() for cell in refused.tree.xpath("//table[contains(., 'Låst text')]//strong")
    ]
    assert [cell[-12:] for cell in cells] == ["31 mars 2017", "30 juni 2017"]
    assert (meeting.state, paragraph.record_id) == (MeetingState.FROZEN, None)
    assert upload(office, original, **confirmation(refused)).status_code == 303
    assert paragraph.record_id is not None


def register_illegible(office):
    picture = BytesIO()
    Image.new("RGB", (600, 850), "white").save(picture, "PNG")
    refused = upload(office, picture.getvalue(), name="protokoll.png")
    assert refused.status_code == 422
    assert upload(office, picture.getvalue(), name="protokoll.png", **confirmation(refused)).status_code == 303


def test_rule_k20_the_time_to_appeal_runs_from_the_real_day_of_the_notice(db_session, meeting, version, office, outbox):
    sent_before = len(outbox())
    register_illegible(office)
    assert notices.list_version_postings(db_session, version.id) == []
    assert office.get(f"{DAY}/efter").status_code == 200

    board_ids = [board.id for board in notices.list_missing_boards(db_session, meeting.id)]
    register_postings(db_session, actor=None, meeting_id=meeting.id, board_ids=board_ids, posted_on=date(2016, 11, 24))

    assert notices.get_appeal_period(db_session, version.id).last_day == date(2016, 12, 15)
    assert meeting.state is MeetingState.POSTED
    assert len(outbox()) == sent_before
