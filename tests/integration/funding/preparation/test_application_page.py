"""The application as one open document, and one link through all that a meeting will treat."""

import re
from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.services.entry_links import find_link
from app.association.reminders import services as reminders
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.answer_diff import format_answers
from app.funding.applications.domain.states import ApplicationState, OpinionState, Stance
from app.funding.applications.models import Opinion
from app.funding.applications.services import create_collaborator
from app.funding.casework.queries.workspace import list_messages
from app.funding.preparation import queries
from app.funding.preparation.notifications import send_receipts
from app.funding.preparation.services.opinions import opinion_requests, rounds
from app.funding.rulings.services import frame
from app.kernel.core.errors import DomainError
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    page_url,
    send_opinion_for_member,
    snapshot_opinion,
)
from tests.integration.funding.preparation.test_personal_links import list_links, mark_case
from tests.support.snapshots import snapshot

pytestmark = pytest.mark.usefixtures("clock")
GUN, SECRET = "gun@af.example", "Regionen säger blankt nej."
NAMES = ("Bron", "Stegen", "Växthuset")


@pytest.fixture
def world(db_session):
    world = create_world(db_session, logins=False)
    world.group_users[0].person.email = GUN
    return world


@snapshot
def create_in_round(session, world, name, meets_on=date(2017, 2, 24)):
    answers = full_answers(initiative={"name": name, "in_short": f"{name} ger unga praktik"})
    application = create_application(session, state=ApplicationState.REGISTERED, answers=answers)
    about = {"actor": director_actor(world), "application_id": application.id, "body_id": world.group.id}
    rounds.assign_to_group(session, **about, meets_on=meets_on, due_on=date(2017, 2, 20))
    return application


def ask(session, *applications):
    opinion_requests.request_opinions(session, [get_latest_round(session, application) for application in applications])
    return list_links(session)[-1:]


@pytest.fixture
def three(db_session, world):
    return [create_in_round(db_session, world, name) for name in NAMES]


def send(client, page, **values):
    action = page.tree.find(".//form[@aria-label='Yttrande']").get("action")
    return client.post(action, data=page.form() | {"stance": "Tillstyrker"} | values, follow_redirects=True)


def text_of(page, path):
    return " ".join(page.tree.xpath(f"string({path})").split())


def test_every_reader_gets_every_answer_open_and_the_contacts_last(client, as_user, db_session, world):
    application = create_in_round(db_session, world, "Bron")
    frame.set_frame(db_session, actor=director_actor(world), year=2017, ore=70_000_000)
    pages = [client.get(*ask(db_session, application))]
    pages += [as_user(user).get(page_url(application)) for user in (world.director, world.group_users[0])]
    assert [text_of(page, "//table[contains(caption, 'Ramen')]//td[3]") for page in pages] == ["700 000"] * 3
    application.state = ApplicationState.ON_AGENDA
    pages.append(as_user(world.chair).get(page_url(application)))
    sections = format_answers(application.form, application_queries.get_answers(db_session, application.id))
    answers = [answer for section in sections for answer in section.answers]
    texts = [cell for answer in answers if answer.table for row in answer.table.rows for cell in row]
    texts += [line for answer in answers for line in answer.text.splitlines()]

    for page in pages:
        opening = "Medlefors folkhögskola söker 600 000 kr för 2017–2020. Bron ger unga praktik."
        assert text_of(page, "//*[@class='application-opening']") == opening
        shown = " ".join(" ".join(page.tree.xpath("//main//text()[not(ancestor::details)]")).split())
        assert [text for text in texts if " ".join(text.split()) not in shown] == []
        parts = page.tree.xpath("//@id[starts-with(., 'del-')]")
        assert (parts[0], parts[-2:]) == ("del-initiative", ["del-organisation", "del-contacts"])


def test_an_application_without_the_sentence_is_introduced_by_its_name(as_user, db_session, world):
    answers = full_answers()
    del answers["initiative"]["in_short"]
    application = create_application(db_session, state=ApplicationState.REGISTERED, answers=answers)
    application.form_version = 2

    opening = text_of(as_user(world.director).get(page_url(application)), "//*[@class='application-opening']")

    assert opening == "Medlefors folkhögskola söker 600 000 kr för 2017–2020 till insatsen Vägen vidare."


def test_one_email_leads_through_the_meeting_with_one_receipt(clock, client, as_user, db_session, world, three, outbox):
    create_in_round(db_session, world, "Senare", meets_on=date(2017, 3, 24))
    send_opinion_for_member(db_session, world, three[1], 2, stance=Stance.REJECT, text=SECRET)
    [url] = ask(db_session, *three)
    [request] = [mail for mail in outbox() if mail.recipient == GUN]
    assert request.heading == "Att yttra sig om: 3 ansökningar, svara senast 20 februari"
    assert re.findall(r"(\w+) ger unga praktik\.", request.body) == list(NAMES)
    assert "LSG har möte den 24 februari 2017." in request.body

    page, headings = client.get(url), []
    for values in (
        {},
        {"stance": "Tillstyrker delvis", "ore": "1 000", "text": "Dyr."},
        {"stance": "Jäv", "ground": "party"},
    ):
        headings.append(page.heading)
        assert "LSG har möte 24 februari 2017" in page.words
        assert SECRET not in page.text
        page = send(client, page, **values)

    assert headings == list(NAMES)
    assert "Senare" not in page.text
    sent = [snapshot_opinion(db_session, application, 0) for application in three]
    assert [(o.stance, o.ore, o.ground) for o in sent] == [
        ("grant", None, ""),
        ("grant_in_part", 100_000, ""),
        (None, None, "party"),
    ]
    clock.move(minutes=30)
    send_receipts(db_session)
    receipts = [mail for mail in outbox() if mail.heading.startswith("Kvitto")]
    assert [mail.recipient for mail in receipts] == [GUN]
    assert "Ställningstagande: Tillstyrker delvis Belopp: 1 000 kr Skäl: Dyr." in " ".join(receipts[0].body.split())
    assert [list_messages(db_session, application) for application in three] == [[], [], []]
    office = as_user(world.director)
    for address in (page_url(three[0]), "/oversikt/nytt"):
        words = office.get(address).words
        assert f"{sent[0].given_by} lämnade Arbetsförmedlingens yttrande" in words
        assert "Klubba registrerade att" not in words


def test_a_link_keeps_what_is_open_and_loses_what_is_closed_or_secret(client, db_session, world, three):
    [url] = ask(db_session, *three)
    first, second, _ = client.get(url).tree.xpath("//nav[@class='application-stops']//@href")
    about = {"actor": director_actor(world), "application_id": three[0].id}
    rounds.set_position(
        db_session, **about, version=get_latest_round(db_session, three[0]).version_id, stance=Stance.GRANT
    )
    rounds.close_round(db_session, **about)
    mark_case(db_session, world, three[1])

    page = client.get(url)

    assert page.heading == "Växthuset"
    assert "Stegen" not in page.text
    for address in (first, second):
        assert client.get(address).status_code == 410
        assert client.post(address, data={"stance": "Tillstyrker"}).status_code == 410
    assert [snapshot_opinion(db_session, application, 0).state for application in three] == [OpinionState.OPEN] * 3


def test_a_secret_application_is_asked_about_by_itself_without_its_sentence(db_session, world, three, outbox):
    mark_case(db_session, world, three[1])

    assert len(ask(db_session, *three)) == 1

    ordinary, secret = (mail.body for mail in outbox() if mail.recipient == GUN)
    assert "Stegen" not in ordinary
    assert "praktik" not in secret
    token = secret.partition("/svara/konto/")[2].split()[0]  # she has no account yet
    assert find_link(db_session, token).target == f"{page_url(three[1])}/beredning/yttrande"


def test_an_earlier_link_opens_what_is_added_and_its_open_page_still_answers_the_first(client, db_session, world):
    first = create_in_round(db_session, world, "Bron")
    [url] = ask(db_session, first)
    [action] = client.get(url).tree.xpath("//form[.//*[@name='stance']]/@action")
    second = create_in_round(db_session, world, "Stegen")
    ask(db_session, second)

    for _ in range(2):
        client.post(action, data={"stance": "Tillstyrker"})

    assert [snapshot_opinion(db_session, one, 0).state for one in (first, second)] == ["sent", "open"]
    assert client.get(url).heading == "Stegen"


def test_one_reminder_lists_what_the_member_still_owes(db_session, world, three, outbox, clock):
    send_opinion_for_member(db_session, world, three[0], 0)
    clock.stop("2017-02-20 09:00")

    reminders.send_due_reminders(db_session)

    [reminder] = [mail for mail in outbox() if mail.recipient == GUN]
    assert re.findall(r"(\w+) ger unga praktik\.", reminder.body) == ["Stegen", "Växthuset"]
    assert "LSG har möte den 24 februari 2017." in reminder.body


def test_after_login_sending_leads_on_also_for_one_who_wrote_the_application(as_user, db_session, world, three):
    create_collaborator(db_session, None, three[1], world.group_users[0].person_id, WriterPart.WRITE)
    member = as_user(world.group_users[0])

    confirmation = send(member, member.get(page_url(three[0])), do="send")
    following = member.post(confirmation.request.path, data=confirmation.form(), follow_redirects=True)

    assert following.heading == "Stegen"
    assert "Du skriver på ansökan" in text_of(following, "//*[@id='yttrande']")


def test_the_sentence_and_the_table_count_a_recusal_alike(client, as_user, db_session, world):
    application = create_in_round(db_session, world, "Bron")
    send(client, client.get(*ask(db_session, application)), stance="Jäv", ground="party")
    send_opinion_for_member(db_session, world, application, 2)

    page = as_user(world.group_users[1]).get(page_url(application))

    assert text_of(page, "//*[@id='beredning']//caption") == "Yttranden: 2 av 5 har svarat (1 med jäv)"
    states = [cell.text_content().strip() for cell in page.tree.xpath("//*[@id='beredning']//td")]
    assert states == ["Har svarat (jäv)", "Väntar", "Har svarat", "Väntar", "Väntar"]


def test_the_office_reopens_an_opinion_with_a_reason(client, as_user, db_session, world, outbox):
    application = create_in_round(db_session, world, "Bron")
    send_opinion_for_member(db_session, world, application, 2, stance=Stance.REJECT, text=SECRET)
    send(client, client.get(*ask(db_session, application)), stance="Avstyrker", text="Av misstag.")
    sent = snapshot_opinion(db_session, application, 0)
    office, url = as_user(world.director), f"{page_url(application)}/beredning/yttrande/{sent.id}/oppna"
    for reason in (" ", "Se 850709-9805"):
        assert office.post(url, data={"reason": reason}).status_code == 422

    assert office.post(url, data={"reason": "En kollega svarade."}).status_code == 303

    assert get_latest_round(db_session, application).tally.answered == 1
    assert [row.state for row in queries.list_requested_opinions(db_session, sent.given_by_id, date(2017, 2, 15))] == [
        "open"
    ]
    assert (outbox()[-1].recipient, "Kansliets skäl: En kollega svarade." in outbox()[-1].body) == (GUN, True)
    assert office.post(url, data={"reason": "Igen."}).status_code == 404
    waiting_members_page = as_user(world.group_users[1]).get(page_url(application)).text
    assert ("Av misstag" in waiting_members_page, "En kollega" in waiting_members_page) == (False, False)
    page = client.get(list_links(db_session)[-1])
    assert (page.value("text"), SECRET in page.text) == ("Av misstag.", False)
    send(client, page, text="Bra.")
    db_session.expire_all()
    own = select(Opinion).filter_by(member_organisation_id=sent.member_organisation_id).order_by(Opinion.id)
    assert [(o.stance, o.text) for o in db_session.scalars(own)] == [("reject", "Av misstag."), ("grant", "Bra.")]
    assert "Av misstag." in text_of(
        office.get(page_url(application)), "//table[caption='Tidigare svar som inte räknas']"
    )


def test_only_a_sent_opinion_in_an_open_round_is_reopened(db_session, world):
    application = create_in_round(db_session, world, "Bron")
    send_opinion_for_member(db_session, world, application, 0)
    sent, waiting = (snapshot_opinion(db_session, application, index).id for index in (0, 1))
    about = {"actor": director_actor(world), "reason": "Fel."}

    with pytest.raises(DomainError, match=r"opinion\.not_reopenable"):
        opinion_requests.reopen_opinion(db_session, opinion_id=waiting, **about)
    application.state = ApplicationState.READY_FOR_BOARD
    with pytest.raises(DomainError, match=r"preparation\.none_open"):
        opinion_requests.reopen_opinion(db_session, opinion_id=sent, **about)


def test_the_statements_do_not_grow_with_applications_or_opinions(client, as_user, db_session, world, counting):
    application = create_in_round(db_session, world, "Bron")
    [url] = ask(db_session, application)
    readers = [
        (client, url),
        *((as_user(user), page_url(application)) for user in (world.group_users[0], world.director)),
    ]

    def count_statements():
        counts = []
        for reader, address in readers:
            reader.get(address)
            with counting() as statements:
                assert reader.get(address).heading == "Bron"
            counts.append(len(statements))
        return counts

    alone = count_statements()
    others = [create_in_round(db_session, world, name) for name in NAMES[1:]]
    for index in (1, 2, 3):
        send_opinion_for_member(db_session, world, application, index)
    ask(db_session, *others)

    assert count_statements() == alone
