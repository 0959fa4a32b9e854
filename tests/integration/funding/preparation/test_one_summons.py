"""A group reads, answers and follows its applications from one summons, without a login."""

import re
from collections import Counter
from datetime import date
from io import BytesIO

import docx
import pytest
from sqlalchemy import select

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body, Seat
from app.association.reminders.services import send_due_reminders
from app.association.reminders.services.arrivals import send_arrival_digest
from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.applications.models import GroupMeeting, Opinion
from app.funding.applications.queries import filter_readable_ids
from app.funding.casework.services import intake
from app.funding.preparation.notifications import send_receipts
from app.funding.preparation.services.board import send_to_board
from app.funding.preparation.services.group_meeting import meetings
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings.services.frame import set_frame
from app.kernel.mail.outbox import has_become_secret
from tests.factories.board import create_decided_application
from tests.factories.people import create_body, create_world
from tests.integration.funding.casework.test_amendments import ask_about_budget
from tests.integration.funding.casework.test_registration import FILE, drop, find_latest, submit
from tests.integration.funding.preparation.preparing_acts import director_actor, get_latest_round, page_url
from tests.integration.funding.preparation.test_application_page import send
from tests.integration.funding.preparation.test_send_summons import PAGE, SUMMONS, find_link, mark, press
from tests.support.emails import build_eml
from tests.support.people import actor_of
from tests.support.returned_links import quote_in_reply

pytestmark = pytest.mark.usefixtures("clock")
MEETS_ON = "2017-03-14"
TASK = "Skicka kallelsen till LSG den 14 mars 2017"


def build_word_file(text):
    document, content = docx.Document(), BytesIO()
    document.add_paragraph(text)
    document.save(content)
    return content.getvalue()


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def register(office, sign_in, db_session, world):
    def register(name, content=None, filename="Ansökan.docx", **values):
        sign_in(office, world.director)  # days may have passed
        url = drop(office, content or build_word_file(f"{name} öppnar en vävstuga."), filename)
        submit(office, url, name=name, **{"do": "group", "body_id": world.group.id, "meets_on": MEETS_ON} | values)
        return find_latest(db_session)

    return register


@pytest.fixture
def summon(office, outbox, world):
    """Send the summons, and return the five members' links."""

    def summon():
        press(office, SUMMONS, "send", starts_at="9", ends_at="11")
        by_address = {mail.recipient: mail for mail in outbox() if mail.heading.startswith("Kallelse")}
        return [find_link(by_address[user.person.email]) for user in world.group_users]

    return summon


def map_applications(page):
    return {a.text: a.get("href") for a in page.tree.xpath("//main//ul[@class='link-list']//a")}


def read_previews(page):
    return [preview.text_content().strip() for preview in page.tree.find_class("inbox-preview")]


def work(session):
    session.expire_all()
    for task in (send_receipts, send_arrival_digest, send_due_reminders):
        task(session)
    session.commit()


def take_position(session, world, application):
    version = get_latest_round(session, application).version_id
    actor = director_actor(world)
    rounds.set_position(session, actor=actor, application_id=application.id, version=version, stance=Stance.GRANT)


def make_report(session, world, clock):
    clock.stop(f"{MEETS_ON}T13:00")
    session.expire_all()
    session.get(GroupMeeting, 1).present = "Gun Berg, Arbetsförmedlingen"
    send_to_board.hand_over(session, actor=director_actor(world), meeting_id=1, board_meeting_id=None)


def test_a_quarter_costs_five_members_sixteen_emails(register, summon, new_client, clock, outbox, db_session, world):
    names, applications = ("Vägen in", "Unga i rörelse", "Språkstegen", "Hälsa och arbete"), []
    for day, name in zip((15, 20, 23, 28), names, strict=True):
        clock.stop(f"2017-02-{day}T10:00")
        applications.append(register(name))
        work(db_session)
    links = summon()

    def give_opinions(link, day):
        clock.stop(f"{day}T10:00")
        member = new_client()
        page = member.get(map_applications(member.get(link))[names[0]])
        for name in names:
            assert read_previews(page) == [f"{name} öppnar en vävstuga."]
            page = send(member, page)
            clock.move(minutes=12)
            work(db_session)
        clock.move(hours=1)
        work(db_session)

    give_opinions(links[0], "2017-03-01")
    give_opinions(links[1], "2017-03-03")
    clock.stop("2017-03-13T08:05")
    work(db_session)
    give_opinions(links[2], "2017-03-13")
    for application in applications:
        take_position(db_session, world, application)
    make_report(db_session, world, clock)
    work(db_session)

    members = {user.person.email for user in world.group_users}
    kinds = Counter(re.match(r"\w+", mail.heading)[0] for mail in outbox() if mail.recipient in members)
    assert kinds == {"Kallelse": 5, "Kvitto": 3, "Påminnelse": 3, "Rapport": 5}
    assert [mail.heading for mail in outbox() if mail.recipient not in members] == []
    summons = outbox()[0].body
    assert (re.findall(r"\d\. (.+), dnr", summons), summons.count("://")) == (list(names), 1)
    assert "senast den 14 mars 2017" in summons


def test_the_task_ends_with_the_summons_and_a_later_application_asks_by_itself(register, summon, office, outbox):
    register("Bron")
    assert (TASK in office.get("/oversikt/att-gora").words, outbox()) == (True, [])
    summon()
    register("Stegen")

    assert TASK not in office.get("/oversikt/att-gora").words
    assert [mail.heading.split(":")[0] for mail in outbox()] == ["Kallelse"] * 5 + ["Att yttra sig om"] * 5


@pytest.mark.parametrize(
    ("path", "data"), [("kallelse/annat-satt", {}), ("stall-in", {}), ("arende", {"do": "remove:1"})]
)
def test_the_request_is_sent_when_no_summons_will_come(register, office, outbox, path, data):
    register("Bron")
    for _ in range(2):
        office.post(f"{PAGE}/{path}", data=data)

    assert [mail.heading.split(",")[0] for mail in outbox()] == ["Att yttra sig om: Bron"] * 5
    assert TASK not in office.get("/oversikt/att-gora").words


@pytest.mark.parametrize(("path", "data"), [("stall-in", {}), ("arende", {"do": "remove:1"})])
def test_an_application_that_leaves_a_summoned_meeting_asks_by_itself(register, summon, office, outbox, path, data):
    register("Bron")
    summon()

    office.post(f"{PAGE}/{path}", data=data)

    assert sum(mail.heading.startswith("Att yttra sig om: Bron") for mail in outbox()) == 5


def test_an_application_dismissed_before_the_summons_asks_by_itself_when_resumed(register, outbox, db_session, world):
    application = register("Bron")
    about = {"actor": director_actor(world), "application_id": application.id}
    intake.dismiss_application(db_session, reason="Dubblett.", **about)
    assert (get_latest_round(db_session, application).awaits_summons, outbox()) == (True, [])

    intake.resume_application(db_session, **about)

    assert not get_latest_round(db_session, application).awaits_summons
    assert sorted(mail.recipient for mail in outbox()) == sorted(user.person.email for user in world.group_users)


def test_a_member_without_an_account_gets_a_link_that_creates_one(register, office, outbox, db_session, world):
    member = world.group_users[0]
    address, member.password_hash = member.person.email, None
    application = register("Bron")
    mark(application.case)
    db_session.commit()

    office.post(f"{PAGE}/kallelse/annat-satt")

    [mail] = [mail for mail in outbox() if mail.recipient == address]
    assert [link.split("/")[3:5] for link in re.findall(r"https?://\S+", mail.body)] == [["svara", "konto"]]


def test_a_group_that_has_not_been_asked_is_not_reminded(register, clock, db_session, outbox):
    register("Bron")
    clock.stop("2017-03-13T08:05")
    work(db_session)

    assert outbox() == []


def test_a_confidential_application_reaches_no_email_and_no_link(
    register, summon, new_client, outbox, db_session, world, clock
):
    plain, secret = register("Bron"), register("Hemligheten")
    mark(secret.case)
    link, member = summon()[0], new_client()
    opinion = link.replace("/grupp/", "/yttrande/")
    (file,) = member.get(opinion).tree.xpath("//a[text()='Hämta filen']/@href")
    assert list(map_applications(member.get(link))) == ["Bron", f"Ansökan, dnr {secret.case_number}"]

    urls = [f"{opinion}?omgang=2&visa=1", f"{opinion}/bilaga/2?omgang=2", f"{opinion}/bilaga/2?omgang=1&sida=1", file]
    assert [member.get(url).status_code for url in urls] == [410, 410, 404, 200]
    for application in (plain, secret):
        take_position(db_session, world, application)
    make_report(db_session, world, clock)

    page = member.get(find_link(outbox()[-1]))
    assert ("Hemligheten" in page.text, page.tree.find_class("document")) == (False, [])
    assert [mail.heading for mail in outbox() if "Hemligheten" in mail.heading + mail.body or mail.attachments] == []
    assert f"2. Ansökan, dnr {secret.case_number}" in page.words


def test_a_later_mark_stops_the_waiting_summons_and_the_receipt_names_nothing(
    register, summon, new_client, outbox, db_session, clock
):
    application = register("Hemligheten")
    link, member = summon()[0], new_client()
    send(member, member.get(map_applications(member.get(link))["Hemligheten"]))
    assert not has_become_secret(db_session, outbox()[0])

    mark(application.case)
    db_session.commit()
    clock.move(hours=1)
    work(db_session)

    receipt = outbox()[-1]
    assert has_become_secret(db_session, outbox()[0])
    assert (receipt.heading[:6], "Hemligheten" in receipt.heading + receipt.body) == ("Kvitto", False)
    assert "Hemligheten" not in member.get(link).text


def test_a_link_shows_only_its_own_meetings_screened_files(register, summon, new_client, db_session, world):
    register("Bron", FILE, "Ansökan.pdf")
    register("Stegen", build_word_file("Deltagaren har personnummer 850709-9805."), what_number="")
    other = Body(name="Andra gruppen", kind=world.group.kind)
    db_session.add(other)
    register("Växthuset", body_id=str(db_session.flush() or other.id), meeting_only="y")
    opinion, member = summon()[0].replace("/grupp/", "/yttrande/"), new_client()

    (image,) = member.get(opinion).tree.xpath("//div[contains(@class, 'inbox-preview')]/img/@src")
    assert member.get(image).content_type == "image/webp"
    assert [member.get(image.replace("sida=1", f"sida={page}")).status_code for page in (2, -1)] == [404, 404]
    withheld = member.get(f"{opinion}?omgang=2&visa=1")
    assert (withheld.heading, read_previews(withheld), "850709" in withheld.text) == ("Stegen", [], False)
    paths = ("/bilaga/2?omgang=2&sida=1", "/bilaga/3?omgang=1", "/bilaga/3?omgang=3", "?omgang=3")
    assert [member.get(opinion + path).status_code for path in paths] == [404, 404, 410, 410]


@pytest.mark.parametrize("quoted", ["/grupp/", "/yttrande/"])
def test_a_link_that_comes_back_in_a_reply_ends_for_both_pages(register, summon, new_client, db_session, quoted):
    register("Bron")
    link = summon()[0]
    quote_in_reply(db_session, link.replace("/grupp/", quoted))

    assert [new_client().get(link.replace("/grupp/", path)).status_code for path in ("/grupp/", "/yttrande/")] == [
        410
    ] * 2


def test_the_link_ends_with_the_seat(register, summon, new_client, db_session, world):
    register("Bron")
    opinion = summon()[0].replace("/grupp/", "/yttrande/")
    db_session.scalar(select(Seat).filter_by(person_id=world.group_users[0].person_id)).valid_to = date(2017, 2, 14)

    assert new_client().get(opinion).status_code == 410


def test_a_completion_is_shown_with_its_question(register, summon, office, new_client, as_user, db_session, world):
    application = register("Bron")
    question = ask_about_budget(db_session, world, application).points[0].text
    email = build_eml("Hyran ingår.", date="Tue, 14 Feb 2017 09:00:00 +0100")
    submit(office, drop(office, email, "Svar.eml", f"?kompletterar={application.id}"), {})
    by_link = new_client().get(summon()[0].replace("/grupp/", "/yttrande/"))

    for page in (by_link, as_user(world.group_users[0]).get(page_url(application))):
        own_file, answer = read_previews(page)
        assert (own_file, "Hyran ingår." in answer) == ("Bron öppnar en vävstuga.", True)
        assert question in page.tree.get_element_by_id("bilagor").text_content()


def test_an_opinion_on_a_wrong_file_is_marked_and_its_member_is_told(
    register, summon, office, new_client, db_session, world, outbox, clock
):
    application, member = register("Bron"), new_client()
    send(member, member.get(summon()[0].replace("/grupp/", "/yttrande/")), text="Bra.")
    clock.move(minutes=5)
    before = len(outbox())

    query = f"?kompletterar={application.id}&ersatter=1"
    submit(office, drop(office, build_word_file("Rätt text."), "Rätt.docx", query), {})

    db_session.expire_all()
    round_ = get_latest_round(db_session, application)
    assert [mail.recipient for mail in outbox()[before:]] == [world.group_users[0].person.email]
    assert round_.describe_early_opinions([]).startswith(f"{round_.opinions[0].organisation} yttrade sig innan")


def test_a_member_sees_the_boards_table_of_money(register, summon, new_client, db_session, world):
    set_frame(db_session, actor=director_actor(world), year=2017, ore=900_000_00)
    register("Bron", ore_2017="300 000")

    page = new_client().get(summon()[0].replace("/grupp/", "/yttrande/"))

    cells = page.tree.xpath("//table[contains(caption, 'Ramen')]/tbody/tr[1]/*")
    assert [" ".join(cell.text_content().split()) for cell in cells] == ["2017", "900 000", "0", "900 000", "600 000"]


def test_an_opinion_is_changed_until_the_group_has_a_position(register, summon, new_client, as_user, db_session, world):
    application = register("Bron")
    url, member = summon()[0].replace("/grupp/", "/yttrande/"), new_client()
    send(member, member.get(url), text="Bra.")
    typed = member.get(url).form()
    assert typed["text"].strip() == "Bra."
    refused = member.post(url, data=typed | {"stance": "Avstyrker", "text": ""})
    assert refused.tree.xpath("//details[@open]//*[@name='replaces']/@value") == [typed["replaces"]]
    assert get_latest_round(db_session, application).stance_counts == "1 tillstyrker, 4 utan svar"
    for _ in range(2):
        member.post(url, data=typed | {"stance": "Avstyrker", "text": "För dyr."})
    logged_in, action = as_user(world.group_users[0]), f"{page_url(application)}/beredning/yttrande"
    form = logged_in.get(page_url(application)).form(f"{action}?medlem=1")
    assert logged_in.post(action, data=form | {"stance": "Återremitterar"}).status_code == 303
    last = member.get(url).form()
    take_position(db_session, world, application)

    assert "Ändra yttrandet" not in member.get(url).words
    member.post(url, data=last | {"stance": "Tillstyrker"})
    db_session.expire_all()
    own = select(Opinion).filter_by(position=1).order_by(Opinion.id)
    assert [(row.stance, row.replaced_at is None) for row in db_session.scalars(own)] == [
        ("grant", False),
        ("reject", False),
        ("refer_back", True),
    ]


def test_a_recused_member_neither_undoes_it_nor_reads_the_report_before_the_decision(
    register, summon, new_client, office, outbox, db_session, world, clock
):
    application = register("Bron")
    recused, member = summon()[0], new_client()
    url = f"{recused.replace('/grupp/', '/yttrande/')}?omgang=1"
    send(member, member.get(url), stance="Jäv", ground="party")
    recusal = get_latest_round(db_session, application).opinions[0]
    member.post(url, data={"replaces": recusal.id, "stance": "Tillstyrker"})
    take_position(db_session, world, application)
    make_report(db_session, world, clock)
    other = find_link(next(mail for mail in outbox()[5:] if mail.recipient == world.group_users[1].person.email))

    assert [len(member.get(link).tree.find_class("document")) for link in (recused, other)] == [0, 1]
    assert "LSG föreslår styrelsen" in member.get(other).words
    words = member.get(recused).words
    assert ("där ni har anmält jäv" in words, "logga in och läsa" in words) == (True, False)
    clock.stop("2017-02-15T12:00")  # the factory holds its meeting on a fixed day
    create_decided_application(db_session, world, DecisionKind.REJECT, application=application, reasons="Inga medel.")

    page = member.get(recused)
    assert len(page.tree.find_class("document")) == 1
    assert page.tree.find_class("link-list-side")[0].text_content().strip() == "Avslagen"
    assert "Avslagen" in office.get(PAGE).tree.get_element_by_id("ansokan-1").text_content()


def test_a_recusal_hides_the_stored_report_after_the_application_has_left_the_meeting(
    register, summon, new_client, as_user, db_session, world, clock
):
    application = register("Bron")
    link, member = summon()[0], new_client()
    send(member, member.get(f"{link.replace('/grupp/', '/yttrande/')}?omgang=1"), stance="Jäv", ground="party")
    take_position(db_session, world, application)
    clock.stop(f"{MEETS_ON}T13:00")
    db_session.get(GroupMeeting, 1).present = "Gun Berg, Arbetsförmedlingen"
    about = {"actor": director_actor(world), "meeting_id": 1}
    meetings.make_report(db_session, **about)

    def read():
        statuses = [as_user(user).get(f"{PAGE}/rapport.docx").status_code for user in world.group_users[:2]]
        return len(member.get(link).tree.find_class("document")), statuses

    meetings.remove_matter(db_session, preparation_id=1, **about)
    assert read() == (0, [404, 200])
    assert as_user(world.group_users[0]).get(PAGE).tree.find(f".//a[@href='{PAGE}/rapport']") is None

    meetings.make_report(db_session, **about)  # without the application
    assert read() == (1, [200, 200])


@pytest.mark.parametrize("has_position", [False, True])
def test_a_group_keeps_an_application_only_if_it_took_a_position(register, as_user, db_session, world, has_position):
    application, member = register("Bron"), world.group_users[0]
    if has_position:
        take_position(db_session, world, application)
    other = create_body(db_session, "Beredningsgruppen", BodyKind.PREPARATORY)

    rounds.assign_to_group(
        db_session, actor=director_actor(world), application_id=application.id, body_id=other.id, meeting_only=True
    )

    assert as_user(member).get(page_url(application)).status_code == (200 if has_position else 404)
    assert bool(filter_readable_ids(db_session, actor_of(db_session, member), [application.id])) is has_position


@pytest.mark.parametrize(
    ("path", "data", "count"),
    [
        ("kallelse/annat-satt", {}, 5),
        ("flytta", {"held_on": "2017-03-15"}, 5),
        ("svar", {}, 0),  # tells the group nothing
    ],
)
def test_a_group_that_knows_of_a_meeting_without_a_summons_is_told_that_it_is_cancelled(
    register, office, outbox, path, data, count
):
    register("Bron")
    office.post(f"{PAGE}/{path}", data=data)

    office.post(f"{PAGE}/stall-in")

    assert len({mail.recipient for mail in outbox() if mail.heading.startswith("Inställt möte")}) == count


@pytest.mark.parametrize(("path", "data"), [("stall-in", {}), ("arende", {"do": "remove:1"})])
def test_an_application_that_loses_its_meeting_has_a_task_until_it_is_planned_again(
    register, office, db_session, path, data
):
    application = register("Bron")

    def list_links():
        return office.get("/oversikt/att-gora").tree.xpath(
            f"//main//a[starts-with(@href, '{page_url(application)}')]/@href"
        )

    office.post(f"{PAGE}/{path}", data=data)
    (link,) = list_links()
    assert office.post(link, data=office.get(link).form()).status_code == 303

    db_session.expire_all()
    assert (get_latest_round(db_session, application).meeting, list_links()) == (None, [])
