"""Personal links to the papers without a login, and the packet attached to the summons."""

import re
from dataclasses import replace
from datetime import date
from io import BytesIO
from urllib.parse import urlsplit

import pytest
from sqlalchemy import select

from app.association.accounts import services as accounts
from app.association.organisation.models import Seat
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.association.register.domain.records import Confidentiality
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.reminders.services import send_urgent_reminders
from app.documents.files import services as files
from app.documents.screening.services.scan_job import scan_next_file
from app.kernel.core import clock as time
from app.kernel.mail import outbox as mail_outbox
from app.meetings.agenda.domain.items.agenda import ItemDetails
from app.meetings.agenda.domain.summons.personal_links import MAX_PACKET_BYTES
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.replies import get_reply
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import personal_links, replies, returned_links, send_summons
from app.meetings.agenda.services.summons.reminders import set_reminder
from app.meetings.packets import services as packets
from app.meetings.packets.models import Packet
from app.meetings.packets.services import build_job
from tests.factories import meetings as make
from tests.unit.meetings.packets.test_concatenation import build_pdf

SUMMONS = "/sammantraden/2017-02-24/kallelse"
PROVISION = "28 kap. 12 § OSL"


def set_papers_by_link(session, director, *, on):
    charter = replace(settings_queries.get_charter(session), papers_by_link=on)
    change_settings(session, actor=director, charter=charter)


@pytest.fixture
def add(db_session, director, meeting):
    """``add("Budget")`` makes an item with an annex of the same name."""

    def add_item_with_annex(name, *, item="", annex="", content=b"", case_id=None):
        common_args = {"actor": director, "meeting": meeting}
        details = ItemDetails(secrecy=item)
        agenda_item = agenda.add_item(db_session, heading=f"Om {name}", details=details, case_id=case_id, **common_args)
        file = {"filename": f"{name}.pdf", "content": content or build_pdf(name), "secrecy": annex}
        return annex_files.add_annex(db_session, item_id=agenda_item.id, **file, **common_args)

    return add_item_with_annex


def get_papers_link(outbox, user):
    last_email = [email for email in outbox() if email.recipient == user.person.email][-1]
    return urlsplit(re.search(r"Läs handlingarna(?: här)?:\s+(\S+)", last_email.body)[1]).path


def test_link_hides_secret_unscreened_and_unsent_papers(db_session, world, director, meeting, add, client, outbox):
    set_papers_by_link(db_session, director, on=True)
    case = register_cases.open_case(db_session, actor=director, heading="Tvist")
    add("budgeten")
    add("Sjukskrivning", item=PROVISION)
    add("Anbudet", annex=PROVISION)
    annex_marked_later = add("Utlåtandet")
    add("Tvisten", case_id=case.id)
    make.send_summons(db_session, world, meeting, release_reason="Går i säker e-post")
    add("Listan", content=build_pdf("Anna 121212-1212"))
    make.send_summons(db_session, world, meeting, link="http://localhost/inloggad")
    add("Osänt")
    annex_marked_later.secrecy = PROVISION
    mark = Confidentiality(PROVISION, "Förbundet", time.today())
    register_marks.mark_case(db_session, actor=director, case_id=case.id, mark=mark)
    db_session.commit()
    while scan_next_file():
        pass

    link = get_papers_link(outbox, world.chair)
    assert link != get_papers_link(outbox, world.vice_chair)
    assert get_papers_link(outbox, world.director) == "/inloggad/las-handlingar/kallelse"
    assert all(link not in email.calendar.replace("\r\n ", "") for email in outbox())
    page = client.get(link)
    assert page.headers["X-Robots-Tag"] == "noindex, nofollow"
    assert "Bilaga 1, budgeten" in page.words
    for hidden_text in ("Sjukskrivning", "3, Anbudet", "4, Utlåtandet", "Tvisten", "6, Listan", "Osänt"):
        assert hidden_text not in page.text
    statuses = [client.get(f"{link}/bilaga/{number}").status_code for number in range(1, 8)]
    assert statuses == [200, *[404] * 6]
    headers = client.get(f"{link}/bilaga/1").headers
    assert headers["Content-Disposition"].startswith("inline")
    assert headers["Content-Security-Policy"].startswith("default-src 'none'")


def test_link_expires_with_the_setting_seat_account_or_time(
    db_session, world, director, meeting, add, client, outbox, clock
):
    add("budgeten")
    set_papers_by_link(db_session, director, on=True)
    make.send_summons(db_session, world, meeting)
    stays, leaves, closed = (get_papers_link(outbox, user) for user in world.board_users[:3])

    def get_statuses():
        return [client.get(f"{link}/bilaga/1").status_code for link in (stays, leaves, closed)]

    assert get_statuses() == [200] * 3
    for bad_link in (stays[:-1], f"{stays}å", stays.replace(f"/{meeting.id}/", "/99/")):
        assert "gäller inte längre" in client.get(bad_link).words
    set_papers_by_link(db_session, director, on=False)
    assert get_statuses() == [410] * 3
    set_papers_by_link(db_session, director, on=True)
    seat = db_session.scalar(select(Seat).filter_by(person_id=world.vice_chair.person_id))
    seat.valid_to = date(2017, 2, 28)
    seat_fields = {"person_id": seat.person_id, "role": seat.role, "body_id": seat.body_id}
    db_session.add(Seat(valid_from=date(2017, 4, 1), **seat_fields))  # after a gap
    accounts.close_user(db_session, actor=director, person_id=world.board_users[2].person_id)
    assert get_statuses() == [200, 200, 410]
    assert "till och med den 26 mars 2017" in client.get(stays).words
    assert "till och med den 28 februari 2017" in client.get(leaves).words
    clock.stop("2017-03-26T12:00")
    assert get_statuses() == [200, 410, 410]
    clock.move(days=1)
    assert get_statuses() == [410] * 3


def get_link_path(page, words):
    (link,) = (anchor for anchor in page.tree.iter("a") if words in "".join(anchor.itertext()))
    return urlsplit(link.get("href")).path


def test_reminder_links_to_a_page_with_the_reply_form_and_any_new_date(
    db_session, world, director, meeting, add, client, outbox, clock
):
    add("budgeten")
    set_papers_by_link(db_session, director, on=True)
    make.send_summons(db_session, world, meeting)
    link = get_papers_link(outbox, world.chair)
    world.chair.person.email = "rattad@klubba.example"
    set_reminder(db_session, actor=director, meeting=meeting, enabled=True)
    clock.stop("2017-02-21T12:00")
    meeting.held_on, before = date(2017, 2, 23), len(outbox())
    send_urgent_reminders(db_session)
    assert len(outbox()) == before  # No reminder about an outdated date.
    meeting.held_on = date(2017, 2, 24)
    send_urgent_reminders(db_session)
    assert "Du har inte öppnat den" in outbox()[-1].body
    assert client.get(link).status_code == 410  # it went to the former address
    link = get_papers_link(outbox, world.chair)

    page = client.get(link)
    assert "flyttas" not in page.words
    client.post(get_link_path(page, "Svara om du kommer"), data={"answer": "attends"})
    assert "Ditt svar: Kommer." in client.get(link).words
    meeting.held_on = date(2017, 3, 3)
    words = client.get(link).words
    assert "Sammanträdet flyttas till en annan dag" in words
    assert "Ditt svar" not in words


def test_member_summoned_before_the_seat_begins_can_read_and_reply(db_session, world, director, meeting, add, as_user):
    add("budgeten")
    seat = db_session.scalar(select(Seat).filter_by(person_id=world.vice_chair.person_id))
    seat.valid_from = date(2017, 2, 20)
    earlier = make.create_meeting(db_session, world, held_on=date(2017, 2, 17))
    make.send_summons(db_session, world, earlier)
    make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    make.send_summons(db_session, world, meeting)
    elected = as_user(world.vice_chair)

    begins = "Ditt uppdrag som vice ordförande i styrelsen börjar den 20 februari 2017."
    overview = elected.get("/oversikt")
    assert begins in overview.words
    days = {day for day in ("02-17", "02-24", "03-24") if f"/sammantraden/2017-{day}" in overview.text}
    assert days == {"02-24"}
    for path in ("", "/kallelse", "/las-handlingar", "/bilaga/1"):
        assert elected.get(f"/sammantraden/2017-02-24{path}").status_code == 200
        for day in ("2017-02-17", "2017-03-24"):  # before the term, and not summoned
            assert elected.get(f"/sammantraden/{day}{path}").status_code == 403
    listed = {link.get("href").partition("#")[0] for link in elected.get("/sammantraden").tree.iter("a")}
    assert {href for href in listed if href.startswith("/sammantraden/2")} == {"/sammantraden/2017-02-24"}
    elected.post("/sammantraden/2017-02-24/svar", data={"answer": "attends"})
    reply = get_reply(db_session, meeting_id=meeting.id, person_id=seat.person_id)
    assert reply.answer is ReplyAnswer.ATTENDS


def test_a_guest_has_a_link_which_needs_a_login_while_the_setting_is_off(
    db_session, world, director, meeting, add, client, as_user
):
    add("budgeten")
    add("Anbudet", annex=PROVISION)
    guest = world.group_users[0]
    invited = [(guest.person_id, make.OTHER)]
    planning.set_invitees(db_session, actor=director, meeting=meeting, invited=invited)
    make.send_summons(db_session, world, meeting)
    browser = as_user(guest)
    link = urlsplit(get_link_path(browser.get("/sammantraden/2017-02-24"), "din egen länk")).path

    def statuses(reader):
        return [reader.get(f"{link}/bilaga/{number}").status_code for number in (1, 2)]

    assert (statuses(browser), statuses(client)) == ([200, 404], [410, 410])
    set_papers_by_link(db_session, director, on=True)
    assert statuses(client) == [200, 404]
    assert "till och med den 26 mars 2017" in client.get(link).words


def test_summons_review_lists_recipients_who_cannot_log_in(db_session, world, director, meeting, office):
    assert "kan inte logga in" not in office.get(SUMMONS).words
    for user in world.board_users[:3]:
        user.password_hash = None  # Invited, but never set a password.
    page = office.get(SUMMONS)
    warning = re.search("kan inte logga in(.*)kan inte logga in med länken", page.words)[1]
    assert {name.strip() for name in warning.split(",")} == {user.person.name for user in world.board_users[:3]}
    assert world.chair.person.family_name in office.get(get_link_path(page, "Bjud in")).words
    assert f"{SUMMONS}/egna-lankar" in {form.get("action") for form in page.tree.iter("form")}
    office.post(f"{SUMMONS}/egna-lankar")
    assert settings_queries.get_charter(db_session).papers_by_link
    assert "kan inte logga in" not in office.get(SUMMONS).words


def send_summons_with_packet(office):
    return office.post(SUMMONS, data={"with_packet": "y", "after_version": "0"})


@pytest.mark.libreoffice
@pytest.mark.slow
def test_emails_wait_for_the_packet_and_attach_it(db_session, add, office, outbox):
    add("budgeten")
    assert send_summons_with_packet(office).status_code == 303
    assert not mail_outbox.has_due_messages(db_session)
    db_session.commit()
    assert build_job.build_next_packet()
    db_session.expire_all()
    assert mail_outbox.has_due_messages(db_session)
    assert {tuple(file["filename"][-4:] for file in email.attachments) for email in outbox()} == {("docx", ".pdf")}
    assert "och alla handlingar som en PDF" in outbox()[0].body


def test_packet_begun_before_the_summons_is_rebuilt_for_the_emails(db_session, world, director, meeting, add, outbox):
    add("budgeten")
    begun = packets.request_packet(db_session, actor=director, meeting=meeting)
    draft = packets.build_contents(db_session, meeting)
    db_session.commit()

    def send_summons_during_build(lease):
        make.send_summons(db_session, world, meeting, with_packet=True)
        db_session.commit()
        build_job._finish(lease, draft, BytesIO(build_pdf("utkast")), pages=1, left_out=0)

    assert build_job.packets.run_next(send_summons_during_build)
    db_session.expire_all()
    first, rebuilt = db_session.scalars(select(Packet).order_by(Packet.id))
    assert (first, first.pages, rebuilt.of_draft) == (begun, 1, False)
    assert not mail_outbox.has_due_messages(db_session)
    assert {len(email.attachments) for email in outbox()} == {1}


@pytest.mark.parametrize(
    ("paper", "why"), [({"annex": PROVISION}, "sekretessmarkerat"), ({"large": True}, "gränsen är 10 MB")]
)
def test_secret_or_oversized_packet_cannot_be_attached(add, office, outbox, paper, why):
    padding = b"\n" * MAX_PACKET_BYTES * paper.get("large", False) + b"%%EOF"
    add("Anbudet", annex=paper.get("annex", ""), content=build_pdf("Anbudet") + padding)
    page = office.get(SUMMONS)
    assert why in page.words
    assert "Bifoga hela" not in page.words
    assert (send_summons_with_packet(office).status_code, outbox()) == (422, [])


@pytest.mark.parametrize("since", ["marked", "grown", "cancelled", "never made"])
def test_emails_are_sent_without_an_unavailable_packet(db_session, world, director, meeting, add, outbox, clock, since):
    annex = add("budgeten")
    make.send_summons(db_session, world, meeting, with_packet=True)
    emails = outbox()
    if since == "cancelled":
        send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Snö")
    elif since == "never made":
        clock.move(minutes=15)
    else:
        annex.secrecy = PROVISION * (since == "marked")
        content = b"%PDF" + b" " * MAX_PACKET_BYTES * (since == "grown")
        names = {"kind": "handlingspaket", "title": "Paket", "filename": "paket.pdf"}
        file = files.store(db_session, actor=None, media_type="application/pdf", content=content, **names)
        personal_links.attach(db_session, meeting, file)
        assert "utan handlingspaketet" in deliveries.load_history(db_session, meeting)[0].sentence
    assert {(email.next_try_at <= time.now(), len(email.attachments)) for email in emails} == {(True, 1)}


def test_a_returned_link_is_not_renewed_for_somebody_whose_seat_has_ended(db_session, world, director, meeting, outbox):
    set_papers_by_link(db_session, director, on=True)
    make.send_summons(db_session, world, meeting)
    member = world.board_users[3]
    reply_token = replies.seal_token(db_session, meeting, member.person_id, member.person.email)
    papers_token = get_papers_link(outbox, member).rpartition("/")[2]
    reply_kind, papers_kind = returned_links.list_link_kinds()

    def find_holders():
        return [reply_kind.find_holder(db_session, reply_token), papers_kind.find_holder(db_session, papers_token)]

    assert [holder.filed_under.id for holder in find_holders()] == [member.person_id] * 2
    db_session.scalars(select(Seat).filter_by(person_id=member.person_id)).one().valid_to = date(2017, 2, 1)
    assert find_holders() == [None, None]
