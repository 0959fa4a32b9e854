"""From an invitation to signed minutes with an e-ID, across two sites in a real browser."""

from urllib.parse import urlsplit

import pytest
from playwright.sync_api import expect
from sqlalchemy import select

from app.association.accounts import queries, services
from app.kernel.database import db
from app.meetings.minutes.models import Attestation
from tests.factories import cycle
from tests.factories.people import PASSWORD, create_world
from tests.support.oidc_provider import configured

pytestmark = pytest.mark.thorough(reason="a long journey in the browser")

CHAIR, DIRECTOR = "bo.almqvist@alvbygden.example", "maj.lindell@alvbygden.example"


def load_frozen_minutes(session):
    cycle.create_frozen_minutes(session, create_world(session))


def authenticate(visitor, button, heading, provider_text="Legitimering"):
    """Authenticate at the e-ID provider; without scripts the return needs a button press."""
    page = visitor.page
    page.get_by_role("button", name=button).click()
    expect(page.locator("body", has=page.get_by_text("Legitimering", exact=True))).to_contain_text(provider_text)
    page.get_by_role("button", name="Legitimera").click()
    if not visitor.scripted:
        visitor.wait_for_page("Slutför legitimeringen")
        page.get_by_role("button", name="Slutför").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text(heading)
    visitor.wait_for_page()


@pytest.mark.oidc
def test_chair_links_an_eid_logs_in_and_signs(app, open_house, oidc_process, clock):
    clock.stop(cycle.AFTERNOON)
    house = open_house(load_frozen_minutes)
    # The provider is at 127.0.0.1, so this is another site, as SameSite counts.
    house.address = house.address.replace("127.0.0.1", "localhost")
    with app.app_context(), db.new_transaction() as session:
        user = queries.find_user_by_email(session, CHAIR)
        user.password_hash = None
        link = services.invite(session, actor=None, person_id=user.person_id, email=CHAIR)
        director = queries.find_user_by_email(session, DIRECTOR)
        other_link = services.invite(session, actor=None, person_id=director.person_id, email=DIRECTOR)
    with configured(app, oidc_process, base_url=house.address):
        oidc_process.set_scene(sub="bo", name="Bosse Almkvist")
        house.scripts = False
        chair = house.visitor(width=320)
        chair.look = lambda page: None  # axe is a script
        chair.goto(urlsplit(link).path, "Välj hur du vill logga in")
        authenticate(chair, "Använd BankID", "Logga in")
        chair.expect_text("Kansliet jämför namnen")

        house.scripts = True
        office = house.visitor()
        office.goto(urlsplit(other_link).path, "Välj ett lösenord")
        office.goto("/logga-in")
        office.fill("E-postadress", DIRECTOR)
        office.fill("Lösenord", PASSWORD)
        office.press("Logga in")
        office.link("Jämför namnet i e-legitimationen för Bo Almqvist", "Jämför namnen")
        office.press("Godkänn kopplingen", "Bo Almqvist")
        office.goto("/mitt-konto/kopplingar/ny", "Koppla en extern inloggning")

        chair = house.visitor(width=320)
        chair.goto("/sammantraden/2016-11-18/justering", "Logga in")
        authenticate(chair, "Logga in med BankID", "Justering")
        authenticate(chair, "Justera protokollet", "rotokoll", provider_text="Jag justerar protokollet")
        chair.expect_text("Du har justerat protokollet")
        chair.goto("/mitt-konto", "Mitt konto")

    with app.app_context(), db.new_session() as session:
        (signature,) = session.scalars(select(Attestation))
        assert (signature.person_id, signature.assurance.split(";")[0]) == (user.person_id, "eid")
