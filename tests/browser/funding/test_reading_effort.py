"""What it costs a member of a group to read three applications and give her opinions, from one e-mail."""

import pytest
from playwright.sync_api import expect
from sqlalchemy.orm import Session

from app.funding.preparation.services.opinions import opinion_requests
from tests.browser.counting import Counter
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import get_latest_round
from tests.integration.funding.preparation.test_application_page import GUN, NAMES, create_in_round
from tests.integration.funding.preparation.test_personal_links import list_links

pytestmark = [pytest.mark.usefixtures("clock"), pytest.mark.thorough(reason="it counts clicks along a journey")]
HIDDEN_ANSWERS = """() => [...document.querySelectorAll("[id^=del-] :is(p, td, dd)")]
    .filter((answer) => answer.textContent.trim() && !answer.checkVisibility()).length"""


def load_round(session: Session) -> None:
    world = create_world(session, logins=False)
    world.group_users[0].person.email = GUN
    applications = [create_in_round(session, world, name) for name in NAMES]
    opinion_requests.request_opinions(session, [get_latest_round(session, application) for application in applications])


@pytest.mark.parametrize(("width", "allowed"), [(1280, 6), (320, 9)])
def test_three_opinions_from_one_email(open_house, db_session, axe, width, allowed):
    member = open_house(load_round).visitor()
    page, counter = member.page, Counter(member)
    page.set_viewport_size({"width": width, "height": 800})
    [url] = list_links(db_session)
    db_session.commit()
    member.goto(url)

    for name in NAMES:
        expect(page.get_by_role("heading", level=1)).to_have_text(name)
        assert page.locator("[id^=del-]").count() == 16
        assert page.evaluate(HIDDEN_ANSWERS) == 0
        page.get_by_role("heading", name="Risker").scroll_into_view_if_needed()
        choice, jump = page.get_by_label("Tillstyrker", exact=True), page.get_by_role("link", name="Lämna yttrande")
        if jump.is_visible():
            expect(jump).to_be_in_viewport()
            jump.click()
        expect(choice).to_be_in_viewport()
        choice.check()
        page.get_by_role("button", name="Skicka").click()

    expect(page.get_by_text("Inget mer väntar på dig här.")).to_be_visible()
    assert counter.total.clicks == allowed
    axe(page)
