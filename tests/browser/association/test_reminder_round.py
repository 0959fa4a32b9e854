"""The office reminds, an owner reports by phone from the e-mail link, the office accepts."""

import re

import pytest
from playwright.sync_api import expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.kernel.core.actor import Role
from app.kernel.mail.outbox import OutboxMessage
from tests.browser.report_filling import fill_and_send
from tests.factories import cycle
from tests.factories.people import PASSWORD, create_login, create_person, create_seat, create_world
from tests.factories.reports import create_initiative, send_report

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

PASTE = """(field, text) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  field.dispatchEvent(new ClipboardEvent("paste", {clipboardData, bubbles: true}));
}"""


def load_two_late_reports(session):
    """Create three initiatives, of which only the last has reported."""
    office = cycle.office(create_world(session))
    for name, first_name in {"Bryggan": "Alva", "Steget": "Bo", "Lotsen": "Cia"}.items():
        person = create_person(session, f"{first_name} Lund", email=f"{first_name.lower()}@insats.example")
        create_seat(session, person, Role.APPLICANT)
        create_login(session, person)
        initiative = create_initiative(session, office, name, owner=person)
    send_report(session, office, initiative, accept=True)


def test_reminded_owner_reports_and_office_accepts(app, live_server, open_page, enter, axe, clock):
    clock.stop("2017-08-17T10:00")
    base_url = live_server(load_two_late_reports)
    office = open_page(base_url)
    enter(office, Role.DIRECTOR)
    office.goto("/rapporter")
    axe(office)
    office.get_by_role("button", name="Påminn om alla 2").click()
    expect(office.get_by_text("Påmind i dag")).to_have_count(2)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        emails = session.scalars(select(OutboxMessage).where(OutboxMessage.heading.startswith("Påminnelse")))
        body_by_recipient = {email.recipient: email.body for email in emails}
    assert set(body_by_recipient) == {"alva@insats.example", "bo@insats.example"}

    owner = open_page(base_url, width=320)
    owner.goto(re.search(r"/insatser/\S+", body_by_recipient["alva@insats.example"])[0])
    owner.get_by_label("E-postadress").fill("alva@insats.example")
    owner.get_by_label("Lösenord", exact=True).fill(PASSWORD)
    owner.get_by_role("button", name="Logga in", exact=True).click()
    owner.wait_for_selector(".js-ready .counts")
    owner.get_by_label("Avslutade, kvinnor").fill("2")
    expect(owner.get_by_text("2 har avslutats, men bara 0 har deltagit")).to_be_visible()
    expect(owner.get_by_text("Det saknas 2.")).to_be_visible()
    axe(owner)
    owner.get_by_label("Arbete, kvinnor").evaluate(PASTE, "\tMän\tKvinnor\r\nStudier\t0\t2\r\nFlytt\t1\t0\r\n")
    expect(owner.get_by_label("Studier, kvinnor")).to_have_value("2")
    expect(owner.get_by_text("Ingen plats fanns för: Flytt 1 0")).to_be_visible()
    expect(owner.get_by_text("Summan stämmer.")).to_be_visible()
    used = owner.get_by_label("Använt: ").first
    cost = used.evaluate("one => one.labels[0].textContent.match(/Använt: (.*) \\d{4}/)[1]")
    used.evaluate(PASTE, f"{cost}\t-   kr\r\n")  # without its year
    expect(used).to_have_value("0")
    fill_and_send(owner)

    office.reload()
    expect(office.locator("#vantas").get_by_text("Påmind i dag")).to_have_count(1)
    office.get_by_role("link", name="Bryggan, lägesrapport 1", exact=True).click()
    axe(office)
    office.get_by_role("button", name="Godkänn rapporten").click()
    expect(office.locator("#perioder").get_by_text("Godkänd")).to_have_count(2)
