"""What is corrected in the register after the opening reaches the minutes until they are locked."""

from datetime import date
from io import BytesIO

import pytest
from icalendar import Calendar
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.association.organisation.services.board_size import confirm_board_seats
from app.association.register.services import cases, records
from app.kernel.core import clock
from app.meetings.agenda.services.annexes import annex_withdrawal
from app.meetings.agenda.services.items import reported_records
from app.meetings.minutes.services.attendance import roll_call
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import added_files
from tests.factories import cycle, saved_mail
from tests.factories.meetings import PDF
from tests.support.emails import build_eml

DAY = "/sammantraden/2016-11-18"
DIFFERS = "Den låsta texten stämmer inte"


@pytest.fixture
def browser(as_user, world):
    return as_user(world.director)


def save(browser, url, **values):
    response = browser.post(url, data=browser.get(url).form() | values)
    assert response.status_code == 303, response.words


def correct_seat(browser, held, person, **values):
    seat_id = held.session.scalar(select(Seat.id).filter_by(person_id=person.person_id, body_id=held.meeting.body_id))
    save(browser, f"/forbundet/platser/{seat_id}", **values)


def lock(held):
    held.session.expire_all()
    return minutes_lock.freeze_minutes(held.session, actor=held.actor, meeting=held.meeting)


def unlock(browser):
    url = f"{DAY}/justering/las-upp"
    data = browser.get(f"{DAY}/justering").form(url) | {"las-upp-reason": "Ett skrivfel."}
    assert browser.post(url, data=data).status_code == 303


@pytest.fixture
def member(held_meeting):
    """A ledamot who is present and has no duty."""
    people = held_meeting.facts.attendees
    return next(each for each in people if each.capacity == "regular" and each.present and not each.attests)


@pytest.fixture
def other_member(held_meeting, member):
    """Somebody of another member organisation."""
    return next(each for each in held_meeting.facts.attendees if each.seated and each.where != member.where)


def find_line(version, person):
    return next(row for row in version.data["beslutande"] if row["namn"] == person.name)


@pytest.mark.both_databases
def test_rule_f11_role_and_member_follow_the_seat(browser, held_meeting, world, member, other_member):
    vice = held_meeting.facts.by_person(world.vice_chair.person_id)
    correct_seat(browser, held_meeting, vice, role="regular")
    correct_seat(
        browser, held_meeting, member, role="vice_chair", member_organisation_id=other_member.member_organisation_id
    )

    assert minutes_lock.warn_of_seats(held_meeting.session, held_meeting.facts) == []
    line = find_line(lock(held_meeting), member)
    assert (line["roll"], line["organisation"]) == ("vice ordförande", other_member.where)
    change = f"{member.name} från ledamot ({member.where}) till vice ordförande ({other_member.where})"
    assert change in browser.get(f"{DAY}/handelser").words


@pytest.mark.both_databases
def test_rule_f13_a_seat_that_changes_who_serves_is_left_to_the_office(browser, held_meeting, member, other_member):
    confirm_board_seats(held_meeting.session, actor=None, seats=5)
    before = held_meeting.facts.table.quorum(1)

    correct_seat(browser, held_meeting, member, valid_to="2016-10-31")
    correct_seat(browser, held_meeting, other_member, member_organisation_id=member.member_organisation_id)

    assert held_meeting.facts.table.quorum(1) == before
    assert held_meeting.facts.attendee(other_member.id).where == member.where
    assert f"{member.name} står som ledamot ({member.where}), men har inget uppdrag" in browser.get(f"{DAY}/las").words
    browser.post(f"{DAY}/narvaro/ledamoter")
    assert held_meeting.facts.table.quorum(1).serving == before.serving - 1


def test_a_corrected_term_lists_the_person_as_absent(as_user, db_session, world):
    late = world.board_users[8]
    seat = db_session.scalar(select(Seat).filter_by(person_id=late.person_id))
    seat.valid_from = date(2017, 1, 1)
    meeting = cycle.create_closed_meeting(db_session, world)

    save(as_user(world.director), f"/forbundet/platser/{seat.id}", valid_from="2016-01-01")

    person = cycle.load_minutes_facts(db_session, meeting).by_person(late.person_id)
    assert (person.capacity, person.present) == ("substitute", False)


def test_only_fields_that_are_printed_are_offered(browser, held_meeting, member):
    guest = roll_call.add_person(
        held_meeting.session, actor=None, meeting=held_meeting.meeting, capacity="guest", family_name="Vinge"
    )

    def list_fields(attendance_id):
        url = f"{DAY}/narvaro/{attendance_id}"
        return {"title", "organisation"} & set(browser.get(url).form(f"{url}/uppgifter"))

    assert (list_fields(member.id), list_fields(guest.id)) == (set(), {"title", "organisation"})


def test_a_seat_does_not_change_a_paragraph_that_is_locked_by_itself(browser, held_meeting, world):
    held_meeting.do(minutes_lock.declare_immediate)
    held_meeting.do(minutes_lock.freeze_immediate)
    vice = held_meeting.facts.by_person(world.vice_chair.person_id)
    page = f"{DAY}/justering/paragraf/{held_meeting.about('Förlängning').number}"
    assert DIFFERS not in browser.get(page).words

    correct_seat(browser, held_meeting, vice, role="regular")

    assert held_meeting.facts.attendee(vice.id).capacity == "vice_chair"
    assert DIFFERS in browser.get(page).words


def test_the_signing_page_shows_a_correction_and_unlocking_brings_it_in(
    as_user, browser, held_meeting, world, member, other_member
):
    lock(held_meeting)
    assert DIFFERS not in browser.get(f"{DAY}/justering").words

    save(browser, f"/forbundet/personer/{member.person_id}/andra", family_name="Rättmark")
    assert "Rättmark" in browser.get(f"{DAY}/justering").words
    correct_seat(browser, held_meeting, member, member_organisation_id=other_member.member_organisation_id)

    assert held_meeting.facts.attendee(member.id).where == member.where
    for reader in (browser, as_user(world.chair)):
        assert f"men är ledamot ({other_member.where})" in reader.get(f"{DAY}/justering").words
    unlock(browser)
    assert find_line(lock(held_meeting), held_meeting.facts.attendee(member.id))["organisation"] == other_member.where
    assert DIFFERS not in browser.get(f"{DAY}/justering").words


def test_a_held_meeting_shows_the_time_and_place_of_its_minutes(browser, held_meeting):
    planned = held_meeting.meeting.place

    save(browser, f"{DAY}/narvaro/uppdrag", place="Rättsalen", opened_at="08.10", closed_at="11.20")

    for url in (DAY, "/sammantraden?ar=2016"):
        assert "08.10–11.20, Rättsalen" in browser.get(url).words
    assert planned not in browser.get(DAY).words
    (event,) = Calendar.from_ical(browser.get("/kalender/sammantraden.ics").data).walk("VEVENT")
    hours = [f"{event.decoded(name).astimezone(clock.STOCKHOLM):%H.%M}" for name in ("dtstart", "dtend")]
    assert (str(event["location"]), hours) == ("Rättsalen", ["08.10", "11.20"])


def test_the_day_of_signed_minutes_is_refused_with_advice(browser, held_meeting):
    held_meeting.attested()

    assert "Ta upp felet på nästa sammanträde" in browser.get(f"{DAY}/ratta-dag").words


def test_a_wrong_annex_is_withdrawn_and_the_right_one_added(office, opened):
    url, wrong = f"{DAY}/protokoll/skriv/5/fil", opened.facts.at(5).annexes[0]

    added = office.post(url, data=office.get(url).form(url) | {"file": (BytesIO(PDF), wrong.filename[:-4] + ".pdf")})
    assert added.status_code == 303
    action = f"{url}/{wrong.id}/ta-bort"
    office.post(action, data=office.get(url).form(action))
    right = opened.facts.at(5).annexes[-1]
    save(office, f"{DAY}/bilaga/{right.number}/andra", title="Rätt underlag")

    titles = [annex.printed_title for annex in opened.facts.at(5).annexes]
    assert (titles[0], titles[-1]) == (f"{wrong.title} (återkallad)", "Rätt underlag")
    remove = f"{DAY}/bilaga/{wrong.number}/ta-bort"
    assert "Välj Rätta bilagorna" in office.post(remove, data=office.get(remove).form()).words


def test_a_file_with_the_same_name_leads_back_to_the_annexes(office, opened):
    url = f"{DAY}/protokoll/skriv/5/fil"

    first, second = (
        office.post(url, data=office.get(url).form(url) | {"file": (BytesIO(content), "Bilder.pdf")})
        for content in (PDF, PDF + b"\n")
    )

    assert (first.location == url, second.location == url) == (False, True)
    assert [annex.title for annex in opened.facts.at(5).annexes][-2:] == ["Bilder", "Bilder"]


def test_only_the_office_withdraws_an_annex(client, sign_in, opened):
    sign_in(client, opened.user("ingrid"))
    annex = opened.facts.at(5).annexes[0]

    refused = client.post(f"{DAY}/protokoll/skriv/5/fil/{annex.id}/ta-bort", data={"do": "withdraw"})

    assert (refused.status_code, opened.facts.at(5).annexes[0].is_withdrawn) == (403, False)


def test_a_paragraph_that_is_locked_by_itself_keeps_its_words_on_a_withdrawn_annex(held_meeting):
    annex = held_meeting.do(added_files.add_file, filename="Bilder.pdf", content=PDF)
    held_meeting.do(minutes_lock.declare_immediate)
    held_meeting.do(minutes_lock.freeze_immediate)
    session, meeting = held_meeting.session, held_meeting.meeting

    annex_withdrawal.set_withdrawn(session, None, meeting=meeting, file_id=annex.file_version_id, withdrawn=True)

    codes = {problem.code for problem in minutes_lock.list_freezing_problems(session, held_meeting.facts)}
    assert "freeze.immediate_differs" not in codes


@pytest.fixture
def reported(db_session, world):
    """A closed meeting to which an e-mail and a record without a file were reported."""
    actor, meeting = cycle.office(world), cycle.create_summoned_meeting(db_session, world)
    case = cases.open_case(db_session, actor=actor, heading="Skrivelser")
    db_session.flush()
    email = saved_mail.register(
        db_session, actor, build_eml("Hej", subject="Felrubrik", date="1 Nov 2016 10:00 +0100"), case.id
    )
    note = records.register_record(db_session, actor=actor, case_id=case.id, content="Felnotis")
    db_session.flush()
    for record in (email, note):
        reported_records.report_record(
            db_session, actor=actor, record=record, meeting_id=meeting.id, approves_title=True
        )
    return cycle.hold(db_session, world, meeting), email, note


def correct_record(browser, record, **values):
    save(browser, f"/diarium/{record.case_id}/handling/{record.serial}/ratta", **values)


@pytest.mark.parametrize("approval", [{"approves_title": "y"}, {}])
def test_a_reported_record_follows_until_the_lock(browser, db_session, world, reported, approval):
    meeting, email, note = reported

    correct_record(browser, email, content="Lokalfrågan", **approval)
    correct_record(browser, note, content="Samtal om hyran", **approval)

    db_session.expire_all()
    text = str(minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting).data)
    found = [word for word in ("Felrubrik", "Felnotis", "Lokalfrågan", "Samtal om hyran") if word in text]
    assert found == (["Lokalfrågan", "Samtal om hyran"] if approval else [])
    assert DIFFERS not in browser.get(f"{DAY}/justering").words


def test_a_record_that_is_corrected_after_the_lock_shows_on_the_signing_page(browser, db_session, world, reported):
    meeting, email, note = reported
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)

    correct_record(browser, email, content="Lokalfrågan", approves_title="y")
    correct_record(browser, note, content="Samtal om hyran", approves_title="y")

    words = browser.get(f"{DAY}/justering").words
    assert "Lokalfrågan" in words
    assert f"{note.number} beskrivs på ett annat sätt" in words


def test_a_renamed_member_shows_on_the_signing_page(browser, held_meeting, world):
    lock(held_meeting)
    former, world.members[0].name = world.members[0].name, "Rättköpings kommun"

    assert f"{former} heter nu Rättköpings kommun." in browser.get(f"{DAY}/justering").words


def test_an_annex_keeps_its_title_while_the_minutes_are_locked(browser, held_meeting):
    annex = held_meeting.do(added_files.add_file, filename="Bilder.pdf", content=PDF)
    lock(held_meeting)
    url = f"{DAY}/bilaga/{annex.number}/andra"

    refused = browser.post(url, data=browser.get(url).form() | {"title": "Annat"})

    assert (refused.status_code, held_meeting.about("Förlängning").annexes[-1].title) == (422, "Bilder")
