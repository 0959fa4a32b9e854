"""The office goes through Inkommet, in chromium."""

from dataclasses import replace

from playwright.sync_api import expect

from app.association.inbox.models import MailboxCursor
from app.config import ImapSettings
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from tests.factories.inbox import create_inbox_message
from tests.factories.people import create_world
from tests.support.emails import build_eml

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
    office.link("Ritningar", "Inkommen e-post")
    office.press("Sortera bort", "Inkommet")
    office.link("Visa bortsorterat", "Bortsorterat")
    expect(office.page.locator(".inbox-list > li")).to_have_count(2)
    office.link("Visa Inkommet", "Inkommet")
    office.link("Yttrande över förslaget", "Inkommen e-post")
    office.press("Diarieför meddelandet")
    expect(office.page.get_by_role("link", name="Kalkyl.csv")).to_be_visible()
