"""The office goes through Inkommet, in chromium."""

from collections import Counter
from dataclasses import replace
from datetime import timedelta

import pytest
from playwright.sync_api import expect
from sqlalchemy import select

from app.association.inbox.models import MailboxCursor
from app.association.inbox.queries import count_messages
from app.association.inbox.services import fetch_job
from app.association.organisation.queries import get_association
from app.association.register.models import Record
from app.config import ImapSettings
from app.devtools.seed_files import one_page_pdf
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from tests.factories import meetings
from tests.factories.inbox import create_inbox_message
from tests.factories.people import create_world
from tests.integration.association.inbox.test_one_page import build_word
from tests.support import dovecot
from tests.support.emails import build_eml
from tests.support.post import build_answer, build_bounce, with_headers

DOWN = "post.example tar inte emot förbindelser på port 993. Kontrollera KLUBBA_IMAP_HOST och KLUBBA_IMAP_PORT."


def load_post(session):
    create_world(session)
    session.add(MailboxCursor(id=1, since=kernel_clock.today(), trouble=DOWN, trouble_since=kernel_clock.now()))
    create_inbox_message(session, build_eml(subject="Erbjudande " + "om" * 60, sender="reklam@butik.example"))
    create_inbox_message(session, b"From: a@b.example\nSubject: Ritningar\n\n", shortfall="Meddelandet är för stort.")
    create_inbox_message(session, build_eml(files={"Yttrande.txt": b"Ja", "Kalkyl.csv": b"1;2"}))


def test_office_dismisses_one_message_and_registers_another(app, open_house, enter, clock, monkeypatch):
    mailbox = ImapSettings("127.0.0.1", "kansliet@alvbygden.example", "x")  # never connected to
    house = open_house(load_post)
    monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], imap=mailbox))
    office = house.visitor()
    enter(office.page, Role.DIRECTOR)
    office.goto("/oversikt")
    office.link("Gå igenom 3 meddelanden i Inkommet", "Inkommet")
    office.page.get_by_role("checkbox", name="Markera Erbjudande").check()
    office.press("Sortera bort markerade", "Inkommet")
    office.link("Ritningar", "Inkommet")
    office.press("Sortera bort", "Inkommet")
    office.link("Visa bortsorterat", "Bortsorterat")
    expect(office.page.locator(".inbox-list > li")).to_have_count(2)
    office.link("Visa Inkommet", "Inkommet")
    office.press("Diarieför meddelandet", "Inkommet")
    office.link("Öppna ärende 2017/0001")
    expect(office.page.get_by_role("link", name="Kalkyl.csv")).to_be_visible()


def list_mornings_post(sent):
    """Thirty messages, each with what the office does about it."""
    attached = {"Remiss.docx": build_word("Svar i mars"), "Missiv.pdf": one_page_pdf("Missiv")}
    letters = [with_headers(build_eml(subject=f"Remiss {n}", files=attached), Message_ID=f"<{n}@a>") for n in range(8)]
    own = "Maj Lindell <kansliet@forbund.example>"
    return [
        *(("register", letter) for letter in letters),
        *(("register", with_headers(build_eml(subject=f"Sv: Remiss {n}"), In_Reply_To=f"<{n}@a>")) for n in range(4)),
        *(("answer", build_eml(subject=f"Fråga {n}")) for n in range(3)),
        *(("regrets", build_answer(mail, "Jag kan inte komma.")) for mail in sent[:2]),
        *(("choose", build_eml(subject=f"Utdrag {n}, dnr KS 2017/0002")) for n in range(2)),
        *(("dismiss", build_eml(subject=f"Erbjudande {n}")) for n in range(5)),
        *(("", with_headers(build_eml(subject=f"Borta {n}"), Auto_Submitted="auto-replied")) for n in range(4)),
        ("register", build_eml(subject="VB: Yttrande", sender=own, forwarded=build_eml())),
        ("dismiss", build_bounce(sent[2].message_id, sent[2].recipient)),
    ]


def load_summons(session):
    world = create_world(session)
    get_association(session).email = "kansliet@forbund.example"
    meetings.send_summons(session, world, meetings.create_meeting(session, world))


@pytest.mark.dovecot
@pytest.mark.thorough(reason="a long journey that counts presses")
def test_thirty_messages_take_at_most_fifty_presses(app, open_house, enter, clock, monkeypatch):
    house = open_house(load_summons)
    with dovecot.running() as server, app.app_context():
        mailbox = server.create_mailbox()
        monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], imap=mailbox.settings))
        with db.new_session(read_only=True) as session:
            post = list_mornings_post(session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)).all())
        for number, (_, content) in enumerate(post):
            mailbox.deliver(content, kernel_clock.now() - timedelta(minutes=60 - number))
        while fetch_job.fetch_batch(mailbox.settings):
            pass
    office = house.visitor()
    page = office.page
    enter(page, Role.DIRECTOR)
    office.goto("/oversikt")
    presses = []
    page.expose_function("countPress", lambda: presses.append(1))
    page.add_init_script("addEventListener('pointerdown', () => countPress(), true)")
    page.reload()

    office.link("Gå igenom 30 meddelanden i Inkommet", "Inkommet")
    expect(page.get_by_role("cell", name="Svar i mars")).to_be_visible()
    for deed in filter(None, (deed for deed, _ in post)):
        if deed == "answer":
            office.press("Diarieför och svara", "Svara på e-post")
            page.locator("#text").click()
            page.keyboard.type("Ja.")
        elif deed == "regrets":
            page.get_by_role("radio", name="kan inte komma").check()
        elif deed == "choose":
            page.locator("#case_id").select_option(label="Nytt ärende")
            presses += [1, 1]  # to open the list, and to choose
        office.press(
            {"answer": "Skicka svaret", "dismiss": "Sortera bort"}.get(deed, "Diarieför meddelandet"), "Inkommet"
        )
    office.press("Sortera bort automatiska svar", "Inkommet")

    with app.app_context(), db.new_session(read_only=True) as session:
        counts = count_messages(session)
        directions = Counter(session.scalars(select(Record.direction).where(Record.id > 1)))
        assert (len(post), counts.waiting, counts.dismissed, directions) == (30, 0, 10, {"in": 20, "out": 3})
    assert len(presses) == 40
