"""A group is summoned, and gets its notes, through the pages."""

import re
from datetime import date, datetime, time
from io import BytesIO

import pytest
from icalendar import Calendar
from sqlalchemy import select

from app.association.accounts.queries import get_sender_name
from app.association.organisation.models import MemberOrganisation, Seat
from app.association.organisation.queries import get_association
from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.devtools.seed_files import one_page_pdf
from app.funding.applications.models import GroupMeeting
from app.funding.preparation import queries
from app.funding.preparation.domain import SendingKind
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.services.group_meeting.send_summons import send_notes
from app.kernel.core.clock import STOCKHOLM
from app.kernel.core.errors import DomainError
from app.meetings.calendar.models import DutyDone
from app.meetings.calendar.services import create_feed_token
from tests.integration.funding.preparation.preparing_acts import create_application_in_preparation, member
from tests.integration.funding.preparation.test_group_meetings import read_docx_text
from tests.support.returned_links import quote_in_reply

pytestmark = pytest.mark.usefixtures("clock")
NEW = "/ansokningar/grupper/ny"
PAGE = "/ansokningar/grupper/1"
SUMMONS = f"{PAGE}/kallelse"
NOTES = f"{PAGE}/anteckningar"
GUEST = "greta@gast.example"
VIDEO = "https://video.example/8507099805"
OCCASION = {"held_on": "2017-02-15", "starts_at": "13", "ends_at": "15", "place": "Rum 2", "digital_link": VIDEO}
TASK = "Skicka den uppdaterade kallelsen"
NUMBER = "850709-9805"


def press(client, address, do="save", **typed):
    return client.post(address, data=client.get(address).form() | typed | {"do": do}, follow_redirects=True)


def paper(name, text=""):
    return BytesIO(one_page_pdf(text or name)), f"{name}.pdf"


def find_link(message):
    return re.search(r"/svara/grupp/\S+", message.body)[0]


def map_files(page):
    return {link.text: link.get("href") for link in page.tree.xpath("//main//a[contains(text(), '.pdf')]")}


def read_event(message):
    return Calendar.from_ical(message.calendar).walk("VEVENT")[0]


def list_records(session):
    session.expire_all()
    return session.scalars(select(Record).order_by(Record.id)).all()


def mark(row):
    row.confidentiality_provision = "26 kap. 1 § OSL"
    row.confidentiality_authority = "Förbundet"
    row.confidentiality_marked_on = date(2017, 2, 15)


@pytest.fixture
def planned(office, world):
    press(office, NEW, body_id=world.group.id, **OCCASION)
    press(office, SUMMONS, new_points="Läget\n\nUtbildning", guest_name="Greta Gäst", guest_email=GUEST)


@pytest.fixture
def summons(planned, office, outbox):
    """Return the guest's e-mail, the last of six."""
    press(office, SUMMONS, "send", files1=paper("Statistik"), files2=paper("Program"))
    assert len(outbox()) == 6
    return outbox()[-1]


def test_a_meeting_is_summoned_with_two_files_and_its_notes_are_sent(summons, office, new_client, outbox, db_session):
    event = read_event(summons)
    assert (summons.recipient, summons.calendar_method) == (GUEST, "REQUEST")
    assert event["description"] == f"Meddela kansliet om du inte kan komma.\n\n{VIDEO}"
    assert event.start == datetime(2017, 2, 15, 13, tzinfo=STOCKHOLM)
    assert "Dagordning\n1. Läget\n2. Utbildning\n\n" in summons.body
    assert len(set(map(find_link, outbox()))) == 6
    files = map_files(new_client().get(find_link(summons)))
    assert list(files) == ["Statistik.pdf", "Program.pdf"]
    assert new_client().get(files["Program.pdf"]).data.startswith(b"%PDF")

    assert press(office, PAGE, "notes", note1="Kön är kortare.", other_points="Vi ses i maj.").request.path == NOTES
    form = office.get(NOTES).form()
    assert [office.post(NOTES, data=form).status_code for _ in range(2)] == [303, 422]

    notes = summons_queries.find_sending(db_session, 1, SendingKind.NOTES).file_version
    assert "Punkter\n1. Läget\nKön är kortare.\n2. Utbildning\n3. Övrigt\nVi ses i maj." in read_docx_text(notes)
    assert [message.attachments[0]["sha256"] for message in outbox()[6:]] == [notes.sha256] * 6
    assert meeting_queries.find_report_matter(db_session, 1) is None
    press(office, PAGE, "report")
    records = list_records(db_session)
    assert [row.content.split()[0] for row in records] == ["Kallelse,", "Bilaga", "Bilaga", "Anteckningar,", "Rapport"]
    assert len({row.case_id for row in records}) == 1
    assert "Kön är kortare." in read_docx_text(db_session.get(GroupMeeting, 1).file_version)


def test_several_dates_are_created_together_or_not_at_all(office, world, db_session):
    values = OCCASION | {"body_id": world.group.id}
    for fault in ({"more_days": "snart"}, {"ends_at": "12"}, {"ends_at": ""}, {"digital_link": "rum 2"}):
        assert press(office, NEW, **values | fault).status_code == 422
    press(office, NEW, **values, more_days="15 mars\n\n2017-04-12")
    assert press(office, NEW, **values, more_days="2017-01-10").status_code == 422

    rows = [(row.held_on.month, row.starts_at) for row in meeting_queries.list_group_meetings(db_session)]
    assert rows == [(4, time(13)), (3, time(13)), (2, time(13))]


def test_a_change_is_a_task_until_it_updates_the_same_calendar_entry(summons, office, new_client, outbox):
    press(office, SUMMONS, "send")
    assert TASK not in office.get("/oversikt").words
    press(office, SUMMONS, "move_up:2", starts_at="14", heading1="Nuläget", files1=paper("Utkast"))
    assert (TASK in office.get("/oversikt").words, len(outbox())) == (True, 6)
    page = new_client().get(find_link(summons))
    assert ("Nuläget" in page.words, "Utkast.pdf" in map_files(page)) == (False, False)

    press(office, SUMMONS, "send")

    event = read_event(outbox()[11])
    assert (event["uid"], event["sequence"], event.start.astimezone(STOCKHOLM).hour) == (
        read_event(summons)["uid"],
        2,
        14,
    )
    assert "1. Utbildning\n2. Nuläget" in outbox()[11].body
    assert TASK not in office.get("/oversikt").words
    assert press(office, SUMMONS, starts_at="", ends_at="").status_code == 422


def test_a_move_updates_the_calendars_but_sends_no_unsent_draft(summons, office, outbox):
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})
    assert [read_event(message).start.date() for message in outbox()[6:]] == [date(2017, 3, 1)] * 6

    press(office, SUMMONS, new_points="Halvfärdigt")
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-08"})

    assert [("8 mars" in message.body, "Halvfärdigt" in message.body) for message in outbox()[12:]] == [
        (True, False)
    ] * 6
    assert TASK in office.get("/oversikt").words


def test_a_cancelled_meeting_frees_its_applications_and_can_be_held_after_all(
    summons, office, outbox, db_session, world
):
    create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15), meeting_only=True)
    for _ in range(2):
        office.post(f"{PAGE}/stall-in", follow_redirects=True)
    press(office, SUMMONS, "send")
    assert [message.calendar_method for message in outbox()[6:]] == ["CANCEL"] * 6
    assert queries.list_meeting_rounds(db_session, 1) == ()
    assert "Inställt" in office.get("/ansokningar/grupper").words

    office.post(f"{PAGE}/stall-in", data={"do": "reinstate"})
    assert TASK in office.get("/oversikt").words
    press(office, SUMMONS, "send")

    assert [(message.calendar_method, read_event(message)["sequence"]) for message in outbox()[12:]] == [
        ("REQUEST", 3)
    ] * 6


def test_only_the_guest_who_is_added_or_removed_is_told(summons, office, new_client, outbox):
    press(office, SUMMONS, "send", guest_email="ny@gast.example")
    press(office, SUMMONS, "remove_guest:1", guest_email="NY@gast.example")
    assert new_client().get(find_link(summons)).status_code == 410
    press(office, SUMMONS, "send", guest_email=GUEST)

    sent = [(message.recipient, message.calendar_method) for message in outbox()[6:]]
    assert sent == [("ny@gast.example", "REQUEST"), (GUEST, "CANCEL"), (GUEST, "REQUEST")]


def test_a_link_ends_with_the_seat_the_login_a_reply_or_its_term(summons, new_client, outbox, db_session, world, clock):
    by_address = {message.recipient: find_link(message) for message in outbox()}
    links = [by_address[user.email] for user in world.group_users]
    db_session.scalars(select(Seat).filter_by(person_id=world.group_users[0].person_id)).one().valid_to = date(
        2017, 2, 14
    )
    world.group_users[1].closed_at = summons.created_at
    quote_in_reply(db_session, links[2])

    assert [new_client().get(link).status_code for link in links] == [410, 410, 410, 200, 200]
    clock.move(days=61)
    assert new_client().get(links[3]).status_code == 410


def test_a_removed_file_is_closed_and_erased_unless_it_was_sent(
    summons, office, new_client, db_session, as_user, world
):
    sent = map_files(new_client().get(find_link(summons)))["Statistik.pdf"]
    content = one_page_pdf("Fel")
    files = map_files(press(office, SUMMONS, files2=[(BytesIO(content), "Fel.pdf") for _ in range(2)]))
    reader = as_user(world.group_users[0])
    assert [reader.get(address).status_code for address in files.values()] == [200, 200, 404]
    assert list(map_files(reader.get(PAGE))) == ["Statistik.pdf", "Program.pdf"]
    versions = [file.file_version for file in summons_queries.list_point_files(db_session, 1)]

    press(office, SUMMONS, "remove_file:1")
    press(office, SUMMONS, "remove_point:2")

    db_session.expire_all()
    assert [version.is_erased for version in versions] == [False, False, True]
    assert new_client().get(sent).status_code == 404


def test_a_file_with_a_personal_number_needs_a_login_or_a_reason(planned, office, new_client, outbox):
    press(office, SUMMONS, "send", files1=paper("Lista", f"Deltagare {NUMBER}"))
    link = find_link(outbox()[-1])
    assert (map_files(new_client().get(link)), new_client().get(f"{link}/bilaga/1").status_code) == ({}, 404)

    press(office, SUMMONS, release_reason="Numret är påhittat.")

    assert new_client().get(f"{link}/bilaga/1").status_code == 200


def test_a_mark_closes_one_file_or_the_whole_meeting(summons, office, new_client, outbox, db_session):
    mark(list_records(db_session)[1])
    assert list(map_files(new_client().get(find_link(summons)))) == ["Program.pdf"]

    mark(list_records(db_session)[0])
    press(office, SUMMONS, "send", starts_at="14")
    press(office, PAGE, note1="Läget är känsligt.")
    press(office, NOTES)

    page = new_client().get(find_link(summons))
    assert (map_files(page), "Läget" in page.words) == ({}, False)
    assert [("Läget" in f"{row.body}{row.calendar}", row.attachments) for row in outbox()[6:]] == [(False, [])] * 12


def test_the_preparation_of_an_application_reaches_no_guest(planned, office, new_client, outbox, db_session, world):
    application = create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15), meeting_only=True)
    press(office, SUMMONS, "send")
    assert [application.name in message.body for message in outbox()] == [True] * 5 + [False]
    opinion_links = [find_link(message).replace("/grupp/", "/yttrande/") for message in outbox()]
    assert [new_client().get(url).status_code for url in opinion_links] == [200] * 5 + [410]
    assert application.name not in new_client().get(find_link(outbox()[5])).text
    mark(application.case)
    press(office, PAGE, note1=f"Om {application.name}", **{"round1-notes": "Gruppen tvekar."})
    assert press(office, NOTES).status_code == 422
    press(office, PAGE, note1="Inget nytt.")
    press(office, NOTES)

    text = (
        read_docx_text(summons_queries.find_sending(db_session, 1, SendingKind.NOTES).file_version) + outbox()[5].body
    )
    assert (text.count(f"3. Ansökan, dnr {application.case_number}"), application.name in text, "tvekar" in text) == (
        2,
        False,
        False,
    )


def test_a_refused_summons_keeps_what_was_typed(planned, office, outbox, db_session, clock):
    assert "personnummer" in press(office, SUMMONS, "send", heading1=f"Om {NUMBER}").words
    assert "behöver tiderna" in press(office, SUMMONS, "send", starts_at="", ends_at="").words
    assert "Välj bilagorna igen" in press(office, SUMMONS, "send", guest_name="Ann", files1=paper("Plan")).words
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-02-01"})
    assert "redan varit" in press(office, SUMMONS, "send").words
    office.post(f"{PAGE}/stall-in")

    assert (summons_queries.list_points(db_session, 1)[0].heading, list(outbox())) == (f"Om {NUMBER}", [])


def test_an_old_page_neither_sends_nor_overwrites_a_colleagues_change(planned, office, outbox, db_session):
    old = office.get(SUMMONS).form()
    press(office, SUMMONS, heading1="Nuläget")
    assert office.post(SUMMONS, data=old | {"heading1": "Annat"}).status_code == 409
    office.post(SUMMONS, data=old | {"heading2": "Kurs", "do": "send"})
    old = office.get(SUMMONS).form()
    press(office, SUMMONS, new_points="Lokal")
    office.post(SUMMONS, data=old | {"do": "send"})

    assert ([point.heading for point in summons_queries.list_points(db_session, 1)], list(outbox())) == (
        ["Nuläget", "Kurs", "Lokal"],
        [],
    )


def test_no_note_is_lost_when_the_points_change(planned, office, db_session):
    old = office.get(PAGE).form()
    press(office, PAGE, note1="Första.")
    assert office.post(PAGE, data=old | {"note1": "Annat."}).status_code == 409
    assert office.post(PAGE, data=old | {"note2": "Andra."}, headers={"Accept": "application/json"}).status_code == 200
    assert press(office, SUMMONS, "remove_point:1").status_code == 422
    assert press(office, PAGE, note1=NUMBER).status_code == 422
    old = office.get(PAGE).form()
    press(office, SUMMONS, new_points="Lokal")
    assert office.post(PAGE, data=old | {"note2": "Andra, längre."}).status_code == 303
    old = office.get(PAGE).form()
    press(office, SUMMONS, "remove_point:3")

    assert "Tredje." in office.post(PAGE, data=old | {"note3": "Tredje."}).words
    assert [point.note for point in summons_queries.list_points(db_session, 1)] == ["Första.", "Andra, längre."]


def test_corrected_notes_are_a_new_version_and_the_meeting_stays_held(planned, office, db_session, as_user, world):
    assert office.post(NOTES).status_code == 422
    press(office, PAGE, note1="Tio deltagare.")
    old = office.get(NOTES).form()
    press(office, NOTES)
    assert "inte skickade" in press(office, PAGE, note1="Tolv deltagare.").words
    assert office.post(NOTES, data=old).status_code == 422
    press(office, NOTES)
    office.post(f"{PAGE}/stall-in")

    notes = summons_queries.find_sending(db_session, 1, SendingKind.NOTES)
    assert (notes.file_version.number, notes.meeting.is_cancelled) == (2, False)
    assert as_user(world.group_users[0]).get(f"{PAGE}/fil/{notes.file_version_id}").status_code == 200
    assert "Anteckningar klara" in office.get("/ansokningar/grupper").words


def test_a_consultation_goes_to_the_members_and_can_mark_the_years_duty(office, world, db_session, outbox):
    for row in db_session.scalars(select(MemberOrganisation)):
        row.email = f"medlem{row.id}@medlem.example"
    press(office, NEW, body_id=world.board.id, **OCCASION)
    press(office, SUMMONS, "send", new_points="Budget 2018")
    assert {row.recipient for row in outbox()} == {f"medlem{number}@medlem.example" for number in range(1, 6)}
    assert outbox()[0].heading == "Kallelse: Medlemssamråd 15 februari"
    assert "inte vidare" not in outbox()[0].body
    assert read_event(outbox()[0])["summary"] == f"Medlemssamråd, {get_sender_name(db_session)}"
    words = press(office, PAGE, "notes").words
    assert ("Fyll i närvaron" in words, "Skicka anteckningarna" in words) == (True, False)
    with pytest.raises(DomainError, match=r"group\.notes_too_early"):
        send_notes(db_session, actor=member(world, 0), meeting_id=1)
    press(office, PAGE, others="Ann Ek, Norrsele kommun")
    press(office, NOTES, marks_duty="y")
    press(office, PAGE, "report")

    done = db_session.scalars(select(DutyDone)).one()
    assert (done.year, done.kind, done.reference, len(outbox())) == (2017, "consultation", "Ärende 2017/0001", 10)


def test_a_members_feed_has_her_groups_meeting_with_the_invitations_id(summons, office, db_session, world, new_client):
    press(office, NEW, body_id=world.board.id, **OCCASION)
    token = create_feed_token(db_session, actor=member(world, 0))

    events = Calendar.from_ical(new_client().get(f"/kalender/egen/{token}.ics").data).walk("VEVENT")

    assert [event["uid"] for event in events] == [read_event(summons)["uid"]]


def test_a_summons_for_the_old_day_is_not_sent_again(summons, office, outbox):
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})
    messages = [summons, outbox()[-1]]
    for message in messages:
        message.failed_at = message.created_at

    assert [office.post(f"/brev/{message.id}/igen").status_code for message in messages] == [422, 303]


def test_a_meeting_is_not_moved_to_before_its_summons_or_ahead_once_its_notes_are_sent(summons, office, db_session):
    office.post(f"{PAGE}/flytta", data={"held_on": "2016-02-16"})
    press(office, PAGE, "notes", note1="Klart.")
    office.post(NOTES, data=office.get(NOTES).form())
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})

    assert db_session.scalar(select(GroupMeeting.held_on)) == date(2017, 2, 15)


def test_an_early_note_does_not_make_a_leaver_present(planned, office, db_session, world):
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})
    assert "others" not in press(office, PAGE, note1="Att ta upp.").form()
    assert db_session.scalar(select(GroupMeeting.present)) == ""
    seat = db_session.scalars(select(Seat).filter_by(person_id=world.group_users[0].person_id)).one()
    seat.valid_to = date(2017, 2, 14)
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-02-15"})
    press(office, PAGE, "notes")

    assert len(db_session.scalar(select(GroupMeeting.present)).splitlines()) == 5  # with the director


def test_changed_attendance_is_stored_before_the_day(planned, office, db_session):
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})
    names = office.get(PAGE).form()["seated"]
    attendance = select(GroupMeeting.present, GroupMeeting.absent)
    press(office, PAGE, seated=names[1:])
    assert db_session.execute(attendance).one() == ("", names[0])
    assert office.get(PAGE).form()["seated"] == names[1:]


@pytest.mark.parametrize(("day", "ticks"), [("2017-03-01", 5), ("2017-02-14", 4)])
def test_attendance_follows_a_corrected_date_but_not_a_postponement(planned, office, day, ticks):
    press(office, PAGE, seated=office.get(PAGE).form()["seated"][1:], others="Greta Gäst")
    office.post(f"{PAGE}/flytta", data={"held_on": day})

    form = office.get(PAGE).form()
    assert (len(form["seated"]), "Greta" in form.get("others", "")) == (ticks, ticks == 4)


def test_a_member_who_is_absent_beforehand_stays_so_with_a_new_surname(planned, office, world):
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})
    person = world.group_users[0].person
    others = [name for name in office.get(PAGE).form()["seated"] if not name.startswith(f"{person.name},")]
    press(office, PAGE, seated=others)
    person.family_name = "Nygift"

    assert office.get(PAGE).form()["seated"] == others
    assert "Nygift" in office.get(PAGE).words


def test_a_reported_meeting_is_not_moved_ahead_and_keeps_its_attendance(planned, office, db_session):
    names = office.get(PAGE).form()["seated"]
    press(office, PAGE, seated=names[1:])
    press(office, f"{PAGE}/rapport")

    refused = office.post(f"{PAGE}/flytta", data={"held_on": "2018-02-15"}, follow_redirects=True)

    assert "rapporten är diarieförd" in refused.words
    assert db_session.execute(select(GroupMeeting.held_on, GroupMeeting.absent)).one() == (date(2017, 2, 15), names[0])


@pytest.mark.parametrize(
    "spell", [str, lambda line: line.partition(",")[0].lower().replace(" ", "  ")], ids=["whole", "name alone"]
)
def test_a_member_whose_name_is_typed_is_present_once(planned, office, db_session, spell):
    names = office.get(PAGE).form()["seated"]
    press(office, PAGE, seated=names[1:], others="\n".join(map(spell, names[:2])))

    assert db_session.execute(select(GroupMeeting.present, GroupMeeting.absent)).one() == ("\n".join(names), "")


def test_the_report_has_the_summons_numbers_and_the_page_says_when_it_is_outdated(summons, office, db_session, world):
    application = create_application_in_preparation(db_session, world, meets_on=date(2017, 2, 15), meeting_only=True)
    assert f"Punkt 3, dnr {application.case_number}" in press(office, PAGE, other_points="Vi ses i maj.").words
    press(office, f"{PAGE}/rapport")

    text = read_docx_text(db_session.get(GroupMeeting, 1).file_version)
    headings = re.findall(r"^(\d\. .+|Punkter|Övrig.*|Ansökningar)$", text, re.MULTILINE)
    assert headings == ["Punkter", "1. Läget", "2. Utbildning", "Övrigt", "Ansökningar", f"3. {application.name}"]
    on_screen = office.get(f"{PAGE}/rapport").tree.xpath("//article//*[self::h2 or self::h3]/text()")
    assert on_screen[-len(headings) :] == headings
    pages = [office.get(PAGE), press(office, PAGE, others="Greta Gäst")]
    assert ["sedan rapporten gjordes" in page.words for page in pages] == [False, True]
    assert "Inbjudna: Greta Gäst." in pages[0].words


def test_a_pasted_agenda_loses_its_marks_but_no_line(planned, office, db_session):
    form = office.get(SUMMONS).form() | {"new_points": "1. Öppnande\n• Ekonomi\n2)\tPlan (5 min)\n• Ekonomi\n3 nya"}
    assert [office.post(SUMMONS, data=form).status_code for _ in range(2)] == [303, 303]
    press(office, SUMMONS, new_points="Ekonomi")

    headings = [point.heading for point in summons_queries.list_points(db_session, 1)]
    assert headings[2:] == ["Öppnande", "Ekonomi", "Plan (5 min)", "Ekonomi", "3 nya", "Ekonomi"]


def test_the_notes_are_a_task_until_they_are_sent_or_thirty_days_pass(summons, office, db_session):
    task = "Skicka anteckningarna från"
    days = [date(2017, 3, 17), date(2017, 3, 18)]
    assert [len(summons_queries.list_summoned_meetings(db_session, day)) for day in days] == [1, 0]
    assert task not in office.get("/oversikt").words
    db_session.get(GroupMeeting, 1).held_on = date(2017, 2, 14)
    assert task in office.get("/oversikt").words
    press(office, PAGE, "notes")
    press(office, NOTES)
    assert task not in office.get("/oversikt").words


def test_the_personal_page_and_the_case_follow_a_move(summons, office, new_client, db_session):
    video_links = "//a[text()='Anslut till mötet']/@href"
    assert new_client().get(find_link(summons)).tree.xpath(video_links) == [VIDEO]
    press(office, SUMMONS, digital_link="https://video.example/utkast")
    office.post(f"{PAGE}/flytta", data={"held_on": "2017-03-01"})

    page = new_client().get(find_link(summons))
    assert ("flyttat till onsdag 1 mars" in page.words, page.tree.xpath(video_links)) == (True, [])
    assert list_records(db_session)[0].case.heading == "Möte i LSG 2017-03-01"


def test_later_dates_get_the_first_meetings_year(office, world, db_session):
    press(office, NEW, body_id=world.group.id, **OCCASION, more_days="3 juni\n20 december")

    days = [str(row.held_on) for row in meeting_queries.list_group_meetings(db_session)]
    assert days == ["2017-12-20", "2017-06-03", "2017-02-15"]


def test_the_organiser_gets_the_calendar_entry_without_being_invited(planned, office, outbox, db_session):
    get_association(db_session).email = GUEST

    press(office, SUMMONS, "send")

    invitations = [(message.calendar_method, "attendee" in read_event(message)) for message in outbox()]
    assert invitations == [*[("REQUEST", True)] * 5, ("PUBLISH", False)]


@pytest.mark.parametrize("heading", ["Övrigt", "Ev. övriga frågor (5 min)"])
def test_other_notes_stand_under_the_summons_own_point_for_them(office, world, db_session, heading):
    press(office, NEW, body_id=world.group.id, **OCCASION)
    press(office, SUMMONS, new_points=f"Läget\n{heading}\nNästa möte")
    press(office, SUMMONS, "send")
    press(office, PAGE, "notes", note2="Lokalen byts.", note3="I maj.", other_points="Enkäten är klar.")
    office.post(NOTES, data=office.get(NOTES).form())

    text = read_docx_text(summons_queries.find_sending(db_session, 1, SendingKind.NOTES).file_version)
    assert f"1. Läget\n2. {heading}\nLokalen byts.\nEnkäten är klar.\n3. Nästa möte\nI maj." in text
    assert text.lower().count("övrig") == 1


def test_rule_o3_a_point_that_quotes_a_marked_case_is_asked_about_once(planned, office, new_client, outbox, db_session):
    heading = "Hot mot Tyra Holmkvist"
    mark(register_cases.open_case(db_session, actor=None, heading=heading))
    press(office, SUMMONS, new_points=heading)

    (key,) = press(office, SUMMONS, "send").tree.xpath("//input[@name='reviewed_text']/@value")
    assert not outbox()
    press(office, SUMMONS, "send", reviewed_text=key)
    press(office, SUMMONS, "send", starts_at="14")

    assert (len(outbox()), heading in new_client().get(find_link(outbox()[-1])).words) == (12, True)
