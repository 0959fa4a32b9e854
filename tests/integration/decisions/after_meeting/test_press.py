"""The page after a meeting: its rows, and the one press."""

import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from datetime import date
from threading import Barrier

import pytest
from sqlalchemy import func, select

from app.association.accounts.models import User
from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services import association as association_services
from app.association.organisation.services import seats as seat_services
from app.association.organisation.services.seats import SeatValues
from app.association.register.models import Record, RecordFile
from app.decisions.circulation.domain import Audience
from app.decisions.circulation.models import Circulation
from app.decisions.circulation.services import send_minutes
from app.decisions.notice_board import queries as notice_board
from app.decisions.public_minutes import queries as published
from app.documents.confirmations.domain import ASSOCIATION
from app.documents.confirmations.services import confirm
from app.documents.files.models import FileVersion
from app.documents.secrecy.queries import list_secret_files
from app.funding.agreements import services as agreements
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries import drafts
from app.funding.applications.queries import list_collaborators
from app.funding.rulings.models import DecisionLetter
from app.funding.rulings.services.letters import send_letter
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.kernel.mail import outbox as mail
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.models import Paragraph
from app.meetings.signing.models import AttestedDocument
from app.records.record_requests.services.answers import list_findings
from tests.factories import board, cycle
from tests.factories.leaving import record_leaving
from tests.factories.people import create_applicant, create_member_boards, create_person, create_world
from tests.integration.decisions.after_meeting.page import fill_press, map_rows, press
from tests.integration.decisions.public_minutes.minutes import (
    PLACE,
    SECRET,
    attest_with_background,
    draft_with_background,
)
from tests.integration.meetings.corrections.test_correction import sign_correction

DAY = "/sammantraden/2017-02-24"
PAGE = f"{DAY}/efter"
READY, WAITING, DONE = "klart-att-skicka", "aterstar", "utfort"


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-24T16:00")
    association = create_world(db_session)
    create_member_boards(db_session, association)
    set_court(db_session, "Förvaltningsrätten i Umeå")
    return association


def set_court(session, court):
    association_services.change_settings(session, actor=None, charter=replace(get_charter(session), appeal_court=court))


@pytest.fixture
def granted(db_session, world):
    application = board.create_ready_application(db_session, world, applicant=create_applicant(db_session))
    application = board.create_decided_application(db_session, world, application=application)
    confirm(db_session, actor=cycle.office(world), subject=ASSOCIATION, key="general_clauses", value="")
    name_signatory(db_session, world, application)
    return application


def name_signatory(session, world, application):
    terms = replace(drafts.build_default_terms(session, application), owner_signatory="Gunvor Hedlund")
    terms = replace(terms, payments_chosen=True, reports_chosen=True, signatory_chosen=True)
    agreements.save_agreement(session, actor=cycle.office(world), application_id=application.id, version=0, terms=terms)


def mask_and_publish(office):
    review = office.get(f"{DAY}/publicering")
    for action in (form.get("action") for form in review.tree.iter("form") if "/fynd/" in form.get("action", "")):
        office.post(action, data={"verdict": "mask", f"f{action[-12:]}-provision": "26 kap. 1 § OSL"})
    publish = f"{DAY}/publicering/forhandsgranska"
    office.post(publish, data=office.get(f"{DAY}/publicering").form(publish))


def count(session, model):
    return session.scalar(select(func.count()).select_from(model))


def test_each_duty_has_one_row_with_the_ticked_first_and_the_button_counts_them(world, granted, as_user):
    page = as_user(world.director).get(PAGE)

    rows = page.tree.xpath("//form[@id='utskick']//li")
    assert [row.xpath(".//input[@name='row']")[0].checked for row in rows] == [True] * 5 + [False]
    assert [bool(row.xpath("details[@open]")) for row in rows] == [True, False, False, False, False, True]
    assert page.words.count("Protokollet till styrelsen") == 1
    (button,) = page.tree.xpath("//*[@data-final-button]/button")
    assert button.text_content() == "Skicka och registrera det markerade (5 av 6)"


def test_one_press_does_all_that_needs_no_choice_and_a_second_does_nothing(db_session, world, granted, as_user, outbox):
    office, meeting = as_user(world.director), agenda_queries.get_meeting_on(db_session, date(2017, 2, 24))
    letter, agreement = f"letter-{granted.id}", f"agreement-{granted.id}"
    minutes = ["minutes-body", "minutes-auditors", "minutes-members"]
    page = office.get(PAGE)
    *others, notice = map_rows(page, READY)
    assert (notice.partition("-")[0], others) == ("notice", [letter, agreement, *minutes])
    assert "Beviljat belopp är högst 600\xa0000\xa0kr." in page.tree.find(".//article").text_content()
    form = fill_press(page, tick="notice", **{f"{letter}-own_lines": "Välkomna till uppstarten."})
    earlier = len(outbox())

    after = office.post(f"{PAGE}/utfor", data=form, follow_redirects=True)

    assert "Klart: anslag, beslutsmeddelande, överenskommelse och utskick av protokollet." in after.words
    assert list(map_rows(after, DONE)) == [letter, agreement, *minutes]
    assert list(map_rows(after, WAITING)) == ["minutes-no-address", "publication"]
    assert meeting.state is MeetingState.POSTED
    assert db_session.scalars(select(Agreement.state)).all() == ["offered"]
    assert published.list_all_versions(db_session) == []
    sent = outbox()[earlier:]
    assert "Välkomna till uppstarten." in sent[0].body
    copies = [message for message in sent if message.subject_type == "circulation"]
    assert Counter(message.recipient for message in copies) == Counter(
        [user.person.email for user in (*world.board_users, world.auditor)]
        + [f"registrator{number}@alvbygden.example" for number in (1, 2, 3)]
    )
    assert {len(message.attachments) for message in copies} == {1}
    registered = select(Record.counterpart).filter_by(
        case_id=meeting.case_id, content="Justerat protokoll, expedierat med e-post", direction="out"
    )
    assert db_session.scalars(registered.order_by(Record.id)).all() == [
        "Styrelsen",
        "Revisorerna",
        "; ".join(member.name for member in world.members[2:]),
    ]

    records = count(db_session, Record)
    again = office.post(f"{PAGE}/utfor", data=form, follow_redirects=True)
    assert "lämnades utan åtgärd. Det var redan gjort." in again.words
    assert (len(outbox()), count(db_session, Record)) == (earlier + len(sent), records)

    mail.mark_refused(outbox()[earlier], "550 okänd mottagare")
    assert "Kom inte fram" in map_rows(office.get(PAGE), WAITING)[letter]


@pytest.mark.both_databases
def test_two_people_who_press_at_once_send_everything_once(db_session, world, granted, as_user):
    browsers = [as_user(world.director), as_user(world.administrator)]
    forms = [fill_press(browser.get(PAGE)) for browser in browsers]
    barrier = Barrier(2)
    db_session.commit()

    def send(browser, form):
        barrier.wait()
        return browser.post(f"{PAGE}/utfor", data=form).status_code

    with ThreadPoolExecutor(2) as threads:
        assert list(threads.map(send, browsers, forms)) == [303, 303]

    assert [count(db_session, model) for model in (DecisionLetter, Agreement, Circulation)] == [1, 1, 5]


def test_a_notice_is_registered_only_when_somebody_says_that_it_is_up(db_session, world, granted, as_user):
    after = press(as_user(world.director), PAGE)

    assert ("Klart: beslutsmeddelande, " in after.words, "utan åtgärd" in after.words) == (True, False)
    assert len(notice_board.list_waiting_boards(db_session, kernel_clock.today())) == 3


def test_a_refused_answer_keeps_what_was_typed_and_nothing_is_done(db_session, world, granted, as_user):
    office = as_user(world.director)
    *_, notice = map_rows(office.get(PAGE), READY)
    lines = f"letter-{granted.id}-own_lines"

    for values in ({f"{notice}-posted_on": "2017-02-23"}, {f"{notice}-posted_on": ""}, {lines: f"Om {SECRET}"}):
        refused = press(office, PAGE, tick="notice", **values)

        ((name, typed),) = values.items()
        assert (refused.status_code, refused.value(name)) == (422, typed)
        assert refused.tree.find(f".//a[@href='#{name}']") is not None
        assert len(fill_press(refused)["row"]) == 6
    assert count(db_session, DecisionLetter) == count(db_session, Circulation) == 0
    assert len(notice_board.list_waiting_boards(db_session, kernel_clock.today())) == 3


def test_what_has_changed_or_needs_a_choice_is_left_with_its_reason(db_session, world, as_user):
    application = board.create_decided_application(db_session, world)
    office = as_user(world.director)
    form = fill_press(office.get(PAGE))
    set_court(db_session, "")
    world.members[0].email = "kontor@myndighet.example"

    after = office.post(f"{PAGE}/utfor", data=form, follow_redirects=True)

    waiting = map_rows(after, WAITING)
    assert "Brevet anger ingen domstol" in waiting[f"letter-{application.id}"]
    assert f"agreement-{application.id}" in waiting
    assert "Protokollet till medlemmarna lämnades utan åtgärd. Uppgifterna har ändrats" in after.words
    assert "kontor@myndighet.example" in map_rows(after, READY)["minutes-members"]
    assert db_session.scalars(select(Circulation.audience).order_by(Circulation.id)).all() == ["body", "auditors"]
    assert count(db_session, DecisionLetter) == count(db_session, Agreement) == 0


def test_others_read_the_page_and_cannot_press(db_session, world, granted, as_user):
    form = fill_press(as_user(world.director).get(PAGE))

    for user in (world.chair, world.auditor):
        browser = as_user(user)
        page = browser.get(PAGE)
        assert (map_rows(page, READY), map_rows(page, WAITING), len(map_rows(page, "anslag"))) == ({}, {}, 4)
        assert browser.post(f"{PAGE}/utfor", data=form).status_code == 403


@pytest.mark.parametrize("marks", [{"background": SECRET}, {"background": "Rör en enskild.", "doors": True}])
def test_rule_o3_sensitive_minutes_are_linked_to_and_members_wait_for_the_masked_ones(
    db_session, world, as_user, outbox, marks
):
    meeting = attest_with_background(db_session, world, held_on=date(2017, 2, 24), **marks)
    office = as_user(world.director)

    assert "Publicera det maskat först" in map_rows(press(office, PAGE), WAITING)["minutes-members"]
    for audience, code in ((Audience.BODY, "circulation.nobody"), (Audience.MEMBERS, "circulation.unpublished")):
        with pytest.raises(DomainError, match=code):
            send_minutes(db_session, actor=cycle.office(world), meeting_id=meeting.id, audience=audience)
    assert count(db_session, Circulation) == 2
    mask_and_publish(office)
    press(office, PAGE)

    copies = [message for message in outbox() if message.subject_type == "circulation"]
    assert [message for message in copies if message.attachments or SECRET in message.body] == []
    to_members = {message.recipient for message in copies if "/protokoll/2017/2017-02-24" in message.body}
    assert to_members == {f"registrator{number}@alvbygden.example" for number in (1, 2, 3)}
    assert sum(f"{DAY}/protokoll" in message.body for message in copies) == len(world.board_users) + 1


def test_a_member_whose_address_comes_later_gets_the_minutes_alone(db_session, world, as_user, outbox):
    cycle.create_attested_minutes(db_session, world, date(2017, 2, 24))
    office, member_page = as_user(world.director), "/forbundet/medlemmar/adresser"
    assert member_page in press(office, PAGE).text
    earlier = len(outbox())

    form = office.get(member_page).form() | {f"email_{world.members[0].id}": "kontor@myndighet.example"}
    saved = office.post(member_page, data=form, follow_redirects=True)
    assert f"E-postadress saknas för {world.members[1].name}. Klubba kan inte" in saved.words
    press(office, PAGE)

    assert [message.recipient for message in outbox()[earlier:]] == ["kontor@myndighet.example"]


def test_the_one_task_leads_here(world, granted, as_user):
    office = as_user(world.director)

    links = [link for link in office.get("/oversikt").tree.iter("a") if link.get("href", "").startswith(PAGE)]

    assert ["".join(link.itertext()).strip() for link in links] == [
        "Slutför sammanträdet den 24 februari 2017: anslag, beslutsmeddelanden, publicering, överenskommelser"
    ]


def test_the_notice_has_a_button_of_its_own_that_sends_nothing(db_session, world, granted, as_user):
    office = as_user(world.director)
    page = office.get(PAGE)
    form = fill_press(page) | {"only": page.tree.find(".//button[@name='only']").get("value")}

    assert office.post(f"{PAGE}/utfor", data=form).status_code == 303

    assert notice_board.list_waiting_boards(db_session, kernel_clock.today()) == []
    assert count(db_session, DecisionLetter) == count(db_session, Circulation) == 0


def test_rule_o3_closed_doors_hold_back_every_part_of_the_minutes(db_session, world, as_user, outbox):
    meeting = draft_with_background(db_session, world, "Kim Sjö är sjukskriven.", date(2017, 2, 24), doors=True)
    paragraphs = cycle.load_minutes_facts(db_session, meeting).paragraphs
    for place in (PLACE, PLACE + 1):
        db_session.get_one(Paragraph, paragraphs[place].id).dispatch_to = world.members[2].name
    cycle.freeze_and_sign(db_session, world, meeting)
    office, earlier = as_user(world.director), len(outbox())

    after = press(office, PAGE)

    (held,) = (words for key, words in map_rows(after, WAITING).items() if key.startswith("extract"))
    assert held.startswith("Utdrag av § 5 ")
    assert "behöver prövas" in held
    attached = [(message.recipient, "§ 6" in message.heading) for message in outbox()[earlier:] if message.attachments]
    assert attached == [("registrator1@alvbygden.example", True)]
    send = f"{DAY}/expediering/skicka?p=5"
    refused = office.post(send, data=office.get(send).form())
    assert (refused.status_code, "stängda dörrar" in refused.words) == (422, True)

    signed = db_session.get_one(FileVersion, db_session.scalars(select(AttestedDocument.file_version_id)).one())
    assert list_secret_files(db_session, [signed.sha256]) == {signed.sha256}
    frozen_id = notice_board.list_attested_versions(db_session, meeting.id)[0].file_version_id
    record_id = db_session.scalars(select(RecordFile.record_id).filter_by(file_version_id=frozen_id)).first()
    assert [found.where for found in list_findings(db_session, db_session.get_one(Record, record_id))] == ["§ 5"]


def test_a_reader_without_an_account_gets_in_and_one_who_cannot_is_named(
    db_session, world, as_user, new_client, outbox
):
    attest_with_background(db_session, world, SECRET, held_on=date(2017, 2, 24))
    auditor = create_person(db_session, "Rut Revisor", email="rut@revision.example")
    seat_services.add_seat(db_session, actor=None, values=SeatValues(auditor.id, Role.AUDITOR, date(2017, 1, 1)))
    db_session.get_one(User, world.auditor.id).closed_at = kernel_clock.now()

    after = press(as_user(world.director), PAGE)

    assert f"{world.auditor.person.name} kan inte logga in" in map_rows(after, DONE)["minutes-auditors"]
    (body,) = (message.body for message in outbox() if message.recipient == auditor.email)
    link, browser = re.search(r"/svara/konto/\S+", body)[0], new_client()
    passwords = dict.fromkeys(("password", "again"), "sju blåa båtar gungar")
    minutes = browser.post(link, data=browser.get(link).form() | passwords, follow_redirects=True)
    assert (minutes.status_code, minutes.request.path) == (200, f"{DAY}/protokoll")


def test_a_correction_is_offered_to_all_who_got_the_minutes_and_is_attached(db_session, world, as_user, outbox):
    meeting, _ = cycle.create_attested_minutes(db_session, world, date(2017, 2, 24))
    office = as_user(world.director)
    press(office, PAGE)
    sign_correction(db_session, world, meeting)
    earlier = len(outbox())

    assert map_rows(office.get(PAGE), READY)["minutes-auditors"].startswith("Det rättade protokollet till revisorerna")
    after = press(office, PAGE)

    sent = outbox()[earlier:]
    assert len(sent) == len(world.board_users) + 1 + 3
    assert {(message.heading[:16], len(message.attachments)) for message in sent} == {("Rättat protokoll", 2)}
    assert "§ 5 rättats" in " ".join(sent[0].body.split())
    assert [key for key in map_rows(after, READY) if key.startswith("minutes")] == []


def test_members_get_no_link_to_a_publication_that_lacks_a_correction(db_session, world, as_user, clock):
    meeting = attest_with_background(db_session, world, SECRET, held_on=date(2017, 2, 24))
    office = as_user(world.director)
    mask_and_publish(office)
    assert "minutes-members" in map_rows(office.get(PAGE), READY)
    clock.move(minutes=1)
    sign_correction(db_session, world, meeting)

    assert "saknar rättelsen" in map_rows(press(office, PAGE), WAITING)["minutes-members"]
    mask_and_publish(office)
    assert "minutes-members" in map_rows(office.get(PAGE), READY)


def test_the_row_says_that_an_agreement_lacks_an_organisation_number(world, granted, as_user):
    office, sentence = as_user(world.director), f"Organisationsnummer saknas för {granted.organisation} och"
    for number in ("", "802000-0009"):
        granted.organisation_number = number
        assert (sentence in map_rows(office.get(PAGE), READY)[f"agreement-{granted.id}"]) is (not number)


def test_nothing_is_offered_as_sent_to_a_contact_who_has_left(db_session, world, granted, as_user):
    (contact,) = list_collaborators(db_session, granted.id)
    record_leaving(db_session, cycle.office(world), contact.person_id)
    office = as_user(world.director)

    row = map_rows(office.get(PAGE), WAITING)[f"letter-{granted.id}"]
    assert ("kan nås med e-post" in row, "Rätta eller byt kontakt" in row) == (True, True)

    send_letter(db_session, actor=cycle.office(world), application_id=granted.id)
    assert db_session.scalars(select(DecisionLetter.sent_to)).all() == [""]
    assert "Rätta eller byt kontakt" in map_rows(office.get(PAGE), WAITING)[f"agreement-{granted.id}"]


@pytest.mark.parametrize("refused", ["letter", "agreement"])
def test_a_document_whose_email_was_refused_remains_and_is_sent_again(
    db_session, world, granted, as_user, outbox, refused
):
    office = as_user(world.director)
    press(office, PAGE, only=("letter", "agreement"))
    file = db_session.scalars(select(DecisionLetter if refused == "letter" else Agreement)).one().file_version
    message = next(sent for sent in outbox() if file.sha256 in str(sent.attachments))
    message.failed_at = kernel_clock.now()
    message.last_error = "550 okänd mottagare"
    keys = {f"letter-{granted.id}", f"agreement-{granted.id}"}

    page = office.get(PAGE)

    assert keys & map_rows(page, WAITING).keys() == {f"{refused}-{granted.id}"}
    (again,) = page.tree.xpath(f"//li[@id='{refused}-{granted.id}']//form/@action")
    office.post(again)
    assert message.failed_at is None
    assert keys <= map_rows(office.get(PAGE), DONE).keys()
