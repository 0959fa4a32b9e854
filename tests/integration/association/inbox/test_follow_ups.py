"""Post leads to its deed, but only by a person's choice. A bounce is noted by itself."""

import re
from datetime import UTC, date

import pytest
from sqlalchemy import select

from app.association.outgoing.queries import list_receipts
from app.association.register.models import Record
from app.documents.files import services as files
from app.funding.applications import queries as applications
from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.queries import get_submission
from app.funding.applying.services.completions import request_completion, withdraw_request
from app.kernel.core import clock as time
from app.kernel.mail.outbox import get_status
from app.meetings.agenda.queries.summons.replies import find_reply
from app.meetings.agenda.services.summons.resend_summons import list_unreached
from tests.factories import meetings, saved_mail
from tests.factories.applications import create_application
from tests.factories.inbox import create_inbox_message
from tests.integration.association.inbox.test_fetch_job import fetch
from tests.integration.association.inbox.test_pages import INBOX, list_records
from tests.support.emails import build_eml
from tests.support.post import build_answer, build_bounce, build_calendar_mail


@pytest.fixture
def meeting(db_session, world):
    planned = meetings.create_meeting(db_session, world)
    meetings.send_summons(db_session, world, planned)
    return planned


@pytest.fixture
def summons(meeting, world, outbox):
    """The chair's e-mail, which has left."""
    mail = next(mail for mail in outbox() if mail.recipient == world.chair.person.email)
    mail.sent_at = time.now()
    return mail


@pytest.fixture
def request_(db_session, world, director):
    application = create_application(
        db_session, applicant=world.chair.person, actor=director, state=ApplicationState.SUBMITTED
    )
    points = [("initiative", "Beskriv insatsen.")]
    return request_completion(
        db_session, actor=director, application_id=application.id, points=points, due_on=date(2017, 3, 1)
    )


def open_message(office, session, content, choice=""):
    """Return the address and values of the form, with the deed whose key ends so."""
    path = f"{INBOX}/{create_inbox_message(session, content).id}"
    page = office.get(path)
    return path, page.form(path) | ({"deed": find_key(page, choice)} if choice else {})


def find_key(page, choice):
    (key,) = (key for key in page.tree.xpath("//input[@name='deed']/@value") if key.endswith(f":{choice}"))
    return key


def get_answer(session, meeting, world):
    return find_reply(session, meeting_id=meeting.id, person_id=world.chair.person.id).answer


@pytest.mark.parametrize("is_in_thread", [True, False])
def test_regrets_are_recorded_as_the_reply_and_a_substitute_is_asked(
    summons, meeting, world, office, db_session, is_in_thread
):
    from_home = build_answer(summons, "Jag är sjuk.", sender="privat@hem.example")
    content = from_home if is_in_thread else build_eml(sender=summons.recipient.upper())
    path, values = open_message(office, db_session, content, "absent")

    office.post(path, data=values)

    assert get_answer(db_session, meeting, world) == "absent"
    assert find_reply(db_session, meeting_id=meeting.id, serves_for_id=world.chair.person.id) is not None
    assert list_records(db_session)[-1].case_id == meeting.case_id


def test_a_reply_can_be_recorded_after_registering(summons, meeting, world, office, director, db_session):
    record = saved_mail.register(db_session, director, build_answer(summons, "På länk."), meeting.case_id)
    path = f"/diarium/{record.case_id}/handling/{record.serial}/fil/{record.files[0].file_version_id}"
    assert get_answer(db_session, meeting, world) is None

    office.post(f"{path}/registrera-svar", data={"deed": find_key(office.get(f"{path}/las"), "distance")})

    assert get_answer(db_session, meeting, world) == "distance"


@pytest.mark.parametrize(("day", "is_old_post", "answer"), [(24, False, "absent"), (23, False, None), (24, True, None)])
def test_a_calendars_answer_is_proposed_only_for_the_present_time(
    summons, meeting, world, office, db_session, day, is_old_post, answer
):
    start = meeting.hours.begins.astimezone(UTC).replace(day=day)
    lines = (
        f"UID:{meeting.calendar_uid}",
        f"DTSTART:{start:%Y%m%dT%H%M%SZ}",
        f"ATTENDEE;PARTSTAT=DECLINED:mailto:{summons.recipient}",
    )
    path, values = open_message(office, db_session, build_calendar_mail("REPLY", *lines, sender=summons.recipient))
    if is_old_post:
        del values["deed"]

    assert office.post(path, data=values).status_code == 303

    assert get_answer(db_session, meeting, world) == answer


@pytest.mark.dovecot
def test_a_bounced_summons_is_not_reached_until_it_is_sent_anew(summons, meeting, mailbox, office, db_session, outbox):
    mailbox.deliver(build_bounce(summons.message_id, summons.recipient), time.now())

    fetch(db_session)

    assert get_status(summons).state == "refused"
    assert [person.email for person in list_unreached(db_session, meeting)] == [summons.recipient]
    assert [receipt.message_id for receipt in list_receipts(db_session, {"outbox_message": [summons.id]})] == [
        summons.id
    ]
    assert office.get(INBOX).form()["case_id"] == str(meeting.case_id)
    assert office.post(f"/brev/{summons.id}/igen").status_code == 422
    page = office.get(office.get("/brev").tree.xpath("//a[.='Öppna utskicket']/@href")[0])
    office.post(page.tree.xpath("//form[.//button[.='Skicka kallelsen på nytt']]/@action")[0])
    db_session.expire_all()
    assert (get_status(summons).state, list_unreached(db_session, meeting)) == ("set_aside", [])
    assert (outbox()[-1].recipient, get_status(outbox()[-1]).state) == (summons.recipient, "coming")


def test_a_bounce_counts_once_and_only_for_its_own_recipient(request_, office, director, db_session, outbox):
    mail = outbox()[-1]

    def bounce(address=mail.recipient, **values):
        mail.sent_at = time.now()
        mail.failed_at = mail.last_error = None
        saved_mail.register(db_session, director, build_bounce(mail.message_id, address, **values))
        return get_status(mail).state

    states = [bounce("annan@x.example"), bounce(action="delayed"), bounce(), bounce(), bounce(minute=30)]

    assert states == ["sent", "sent", "refused", "sent", "refused"]
    assert office.post(f"/brev/{mail.id}/igen").status_code == 303


@pytest.mark.both_databases
def test_a_completion_answers_its_request_with_its_text_and_files(request_, office, db_session, outbox):
    content = build_answer(outbox()[-1], "Vi blir tolv.", files={"Plan.txt": b"Plan", "Allt.zip": b"PK"})
    path, values = open_message(office, db_session, content, "unchanged")

    page = office.post(path, data=values, follow_redirects=True)

    db_session.expire_all()
    attached = [row.file_version for row in applications.list_attachments(db_session, request_.application_id)]
    submitted = get_submission(db_session, request_.application_id, 2).content["files"]
    assert (request_.state, request_.answer_number) == ("answered", 2)
    assert [files.read_content(file).decode("utf-8-sig") for file in attached] == ["Vi blir tolv.\n", "Plan"]
    assert [file["sha256"] for file in submitted] == [file.sha256 for file in attached]
    assert set(attached) < {link.file_version for link in list_records(db_session)[-2].files}
    assert "Allt.zip" in page.words


@pytest.mark.parametrize(("choice", "is_sent"), [("with", True), ("without", False)])
def test_unsent_changes_are_a_question(request_, office, db_session, outbox, choice, is_sent):
    section = applications.find_section_row(db_session, request_.application_id, "initiative")
    section.content = section.content | {"name": "Nytt namn"}
    path, values = open_message(office, db_session, build_answer(outbox()[-1], "Klart."), choice)

    office.post(path, data=values)

    sections = get_submission(db_session, request_.application_id, 2).content["sections"]
    assert (sections["initiative"]["name"] == "Nytt namn") == is_sent


@pytest.mark.parametrize("mishap", ["marked", "withdrawn", "other case", "empty"])
def test_nothing_is_registered_if_the_deed_cannot_be_done(request_, office, director, db_session, outbox, mishap):
    other = saved_mail.register(db_session, director, build_eml())
    path, values = open_message(
        office, db_session, build_answer(outbox()[-1], "" if mishap == "empty" else "Hej"), "unchanged"
    )
    if mishap == "withdrawn":
        withdraw_request(db_session, actor=director, application_id=request_.application_id, number=1)
    changes = {"marked": {"provision": "21 kap. 1 § OSL"}, "other case": {"case_id": other.case_id}}

    assert office.post(path, data=values | changes.get(mishap, {})).status_code == 422

    db_session.expire_all()
    assert db_session.scalars(select(Record).where(Record.id > other.id)).all() == []
    assert request_.answer_number is None


def test_a_completion_that_was_the_wrong_message_is_undone(request_, office, db_session, outbox):
    path, values = open_message(office, db_session, build_answer(outbox()[-1], "Om något annat."), "unchanged")
    office.post(path, data=values)
    record = list_records(db_session)[-2]
    page = f"/ansokningar/{request_.application_id}/komplettering/1"
    assert page in office.get(f"/diarium/{record.case_id}/handling/{record.serial}/flytta").tree.xpath("//a/@href")
    values = office.get(page).form(f"{page}/angra")

    assert [office.post(f"{page}/angra", data=values).status_code for _ in range(2)] == [303, 422]

    db_session.expire_all()
    assert (request_.state, request_.due_on) == ("open", date(2017, 3, 1))
    assert not applications.list_attachments(db_session, request_.application_id)
    path, values = open_message(office, db_session, build_answer(outbox()[-1], "Här är den."), "unchanged")
    office.post(path, data=values)
    db_session.expire_all()
    assert (request_.state, request_.answer_number) == ("answered", 3)


@pytest.mark.parametrize("is_moved", [False, True])
def test_a_bounced_request_to_serve_goes_again_with_a_link_that_works_unless_the_day_is_another(
    summons, meeting, office, director, new_client, db_session, outbox, is_moved
):
    path, values = open_message(office, db_session, build_answer(summons, "Jag är sjuk."), "absent")
    office.post(path, data=values)
    mail = outbox()[-2]
    mail.sent_at = time.now()
    saved_mail.register(db_session, director, build_bounce(mail.message_id, mail.recipient) + mail.body.encode())
    links = re.findall(r"/sammantraden/svar/\S+", mail.body)
    if is_moved:
        meeting.held_on = date(2017, 3, 3)

    assert office.post(f"/brev/{mail.id}/igen").status_code == (422 if is_moved else 303)

    db_session.expire_all()
    links += re.findall(r"/sammantraden/svar/\S+", mail.body)
    assert [new_client().get(link).status_code for link in links] == [410, 410 if is_moved else 200]


def test_regrets_from_before_the_summons_are_pointed_out(summons, office, db_session):
    create_inbox_message(db_session, build_answer(summons, "Kan inte.", date="14 Feb 2017 09:00 +0100"))

    assert office.get(INBOX).words.count("kan gälla en annan dag") == 3


@pytest.mark.parametrize("changed", [{"address": "privat@hem.example"}, {"address": ""}, {"message_id": "<1@relay>"}])
def test_a_bounce_that_half_matches_is_linked_by_its_button(summons, meeting, office, db_session, changed):
    summons.message_id = "<old@klubba>"
    summons.sent_at = time.now().replace(year=2017, month=2, day=14)
    content = build_bounce(**{"message_id": summons.message_id, "address": summons.recipient} | changed)
    path, values = open_message(office, db_session, content)
    (key,) = office.get(path).tree.xpath("//button[@name='deed']/@value")
    assert (values.get("deed"), get_status(summons).state) == (None, "sent")

    office.post(path, data=values | {"deed": key})

    db_session.expire_all()
    assert [person.email for person in list_unreached(db_session, meeting)] == [summons.recipient]
    assert list_records(db_session)[-1].case_id == meeting.case_id
    summons.failed_at = None
    summons.sent_at = summons.bounced_at  # it is sent again, and the same bounce is linked once more
    path, values = open_message(office, db_session, content + b"\n")
    assert office.post(path, data=values | {"deed": key}).status_code == 303
    db_session.expire_all()
    assert summons.failed_at is None


def test_an_applications_name_or_our_number_in_the_text_proposes_its_case(request_, office, db_session):
    application = request_.application
    post = [
        build_eml(subject=f"Fråga om {application.name}"),
        build_eml(f"Svaret bifogas. Ert dnr {application.case.number}."),
        build_eml(f"Vårt dnr {application.case.number}."),
    ]

    chosen = [open_message(office, db_session, content)[1]["case_id"] for content in post]

    assert chosen == [str(application.case_id), str(application.case_id), ""]


def test_an_automatic_reply_to_a_summons_is_not_offered_as_an_answer(summons, office, db_session):
    def count_offers(content):
        page = office.get(f"{INBOX}/{create_inbox_message(db_session, content).id}")
        assert page.status_code == 200
        return len(page.tree.xpath("//input[@name='deed'][contains(@value, ':absent')]"))

    answer = build_answer(summons, "Jag är bortrest.")

    assert [count_offers(answer), count_offers(b"Auto-Submitted: auto-replied\n" + answer)] == [1, 0]
