"""A member's opinion in chromium: saved by itself, read through, sent; with and without scripts."""

from datetime import date

import pytest
from playwright.sync_api import expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.funding.applications.domain.states import ApplicationState, Stance
from app.funding.preparation.services.opinions import rounds
from tests.factories.applications import create_application
from tests.factories.people import actor_for, create_world
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    send_opinion_for_member,
)

pytestmark = pytest.mark.usefixtures("clock")
ADDRESS = "/ansokningar/1/beredning/yttrande"
SECRET = "Regionen säger blankt nej."


def load_preparation_round(session: Session) -> None:
    """Create an application sent to the group for opinions, which the region has answered."""
    world = create_world(session, logins=False)
    application = create_application(session, state=ApplicationState.REGISTERED)
    rounds.assign_to_group(
        session,
        actor=director_actor(world),
        application_id=application.id,
        body_id=world.group.id,
        due_on=date(2017, 2, 20),
    )
    session.flush()
    send_opinion_for_member(session, world, application, 2, stance=Stance.REJECT, text=SECRET)
    assert get_latest_round(session, application).tally.answered == 1


@pytest.fixture
def member_page(live_server, open_page, enter, db_session):
    """A browser signed in as the first member of the group."""

    def make(**options):
        base_url = live_server(load_preparation_round)
        page = open_page(base_url, **options)
        user = db_session.scalars(select(User).where(User.email.like("gun.gruppmana@%"))).one()
        actor = actor_for(user)
        db_session.commit()
        enter(page, actor)
        return page

    return make


def send_opinion(page):
    page.get_by_role("button", name="Läs igenom och skicka").click()
    expect(page.get_by_role("heading", level=1)).to_have_text("Läs igenom yttrandet")
    page.get_by_role("button", name="Skicka yttrandet från Arbetsförmedlingen").click()
    expect(page.get_by_text(SECRET)).to_be_visible()
    expect(page.get_by_role("textbox")).to_have_count(0)


def test_rule_prep_an_opinion_saves_itself_and_shows_the_others_when_it_is_sent(member_page, axe):
    page = member_page(width=820)
    page.goto("/ansokningar/yttranden")
    page.get_by_role("link", name="Vägen vidare").click()
    expect(page.get_by_text(SECRET)).to_have_count(0)
    page.get_by_label("Tillstyrker delvis").check()
    page.get_by_label("Belopp som ni tillstyrker").fill("450 000")
    expect(page.locator("html.js-ready")).to_be_attached()  # or the text area that the editor hides is found
    page.get_by_role("textbox", name="Skäl").fill("Sista året prövas senare.")
    page.get_by_role("textbox", name="Skäl").blur()
    expect(page.locator("[data-save-state]")).to_contain_text("Sparat")
    page.reload()
    expect(page.get_by_role("textbox", name="Skäl")).to_have_text("Sista året prövas senare.")
    send_opinion(page)
    axe(page)


def test_an_opinion_is_sent_without_scripts_on_a_narrow_screen(member_page):
    page = member_page(width=320, javascript=False)
    page.goto(ADDRESS)
    page.get_by_label("Avstyrker").check()
    page.get_by_role("textbox", name="Skäl").fill("För få deltagare.")
    send_opinion(page)
