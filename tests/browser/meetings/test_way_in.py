"""From the public's pages to a draft of one's own, and an application that came on paper."""

import re
from datetime import date

import pytest
from playwright.sync_api import expect
from sqlalchemy import select

from app.devtools.seed_files import one_page_pdf
from app.funding.applications.models import Call
from app.kernel.core import clock as kernel_clock
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from tests.browser import acts
from tests.browser.acts import load_association_only
from tests.factories.applications import create_application

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

PASSWORD = "sju blåa båtar gungar"
CALL = "Medel för insatser 2017"
BOTH = pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])


def load_open_call(session):
    load_association_only(session)
    session.add(
        Call(
            title=CALL,
            text="Insatser som ger samordnat stöd.\n- unga vuxna\n- nyanlända",
            criteria="Samverkan väger tungt.",
            opens_on=date(2017, 1, 9),
            closes_on=date(2017, 2, 28),
            open_to_all=True,
            published_at=kernel_clock.now(),
        )
    )


def load_paper_application(session):
    load_open_call(session)
    session.flush()
    create_application(session, on_paper=True)


def get_latest_email_link(app, address):
    """Return the link in the latest mail to somebody."""
    with app.app_context(), db.new_session(read_only=True) as session:
        query = select(OutboxMessage.body).where(OutboxMessage.recipient == address)
        body = session.scalars(query.order_by(OutboxMessage.id.desc())).first()
    match = re.search(r"https?://[^/\s]+(/\S+)", body)
    assert match
    return match[1]


@BOTH
def test_a_stranger_asks_for_a_link_and_begins(app, open_house, clock, scripts):
    house = open_house(load_open_call, scripts=scripts)
    eva = house.visitor()
    eva.goto("/")
    eva.link("Se vad ni kan söka för", "Sök medel")
    eva.link(CALL, CALL)
    eva.expect_text("Samverkan väger tungt.")
    eva.link("Påbörja ansökan", "Påbörja ansökan")
    eva.fill("Förnamn", "Eva")
    eva.fill("E-postadress", "eva.ek@skolan.example")
    eva.press("Skicka länken till mig", "Påbörja ansökan")
    eva.expect_text("Fyll i efternamnet.")
    eva.fill("Efternamn", "Ek")
    eva.press("Skicka länken till mig", "Kontrollera din e-post")

    link = get_latest_email_link(app, "eva.ek@skolan.example")
    eva.goto(link, "Påbörja er ansökan")
    eva.press("Gå vidare och välj lösenord", "Välj ett lösenord")
    eva.fill("Nytt lösenord", PASSWORD)
    eva.fill("Samma lösenord en gång till", PASSWORD)
    eva.press("Spara lösenordet och logga in", "Ansökan utan namn")
    eva.goto("/oversikt", acts.OVERVIEW)
    eva.link("Skriv klart ansökan utan namn", "Ansökan utan namn")
    eva.expect_text("28 februari 2017")
    eva.link("Kontrollera vad som saknas", "Kontrollera ansökan")
    eva.link("Fyll i ”Organisationens namn”.", "Organisation")
    expect(eva.field("Organisationens namn")).to_be_visible()

    late = house.visitor()
    late.goto(link, "Länken kan inte användas")
    late.expect_text("Länken har redan använts.")


@BOTH
def test_office_submits_a_paper_application(open_house, clock, scripts):
    helena = open_house(load_paper_application, scripts=scripts).visitor("helena")
    helena.goto("/ansokningar/1", "Vägen vidare")
    helena.link("Fyll i ansökan", "Kontrollera ansökan")
    helena.expect_text("Ansökan är komplett")
    helena.link("Granska och skicka in", "Skicka in ansökan")
    helena.choose("Svaren är registrerade så som de står i ansökan")
    helena.fill("Kom in", "2017-02-13")
    helena.press("Skicka in ansökan", "Skicka in ansökan")
    helena.expect_text("Välj den inskannade filen")
    helena.page.get_by_label("Inkommen ansökan").set_input_files(
        {"name": "ansokan.pdf", "mimeType": "application/pdf", "buffer": one_page_pdf("Ansökan")}
    )
    helena.press("Skicka in ansökan", "Kvitto på ansökan")
    helena.expect_text(re.compile("Den har fått diarienummer"))
