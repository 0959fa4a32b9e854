"""Counts the page loads from an e-mail link or a start page to the user's goal."""

import re
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Page, Response, expect
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services.authentication import compute_totp_code
from app.kernel.core import clock as kernel_clock
from app.kernel.mail.outbox import OutboxMessage
from tests.browser import acts
from tests.browser.meetings.test_reading import PAGE, READY, get_user, load_board_with_papers, wait_until_true
from tests.browser.test_every_page import create_signed_in_client
from tests.factories import cycle
from tests.factories.people import create_world
from tests.support import demonstration as loaded

PAPERS = "/sammantraden/2037-02-20"


class PageHistory:
    """Every page that a browser has shown, in order."""

    def __init__(self, page: Page) -> None:
        self.pages: list[str] = []
        page.on("response", self._record_response)

    def _record_response(self, response: Response) -> None:
        request = response.request
        is_page_load = request.is_navigation_request() and request.frame.parent_frame is None
        if is_page_load and response.status < 300:
            self.pages.append(response.url)


@pytest.fixture
def walker(
    live_server: Callable[..., str], open_page: Any, enter: Any, app: Any, clock: Any
) -> Callable[..., tuple[Page, PageHistory]]:
    """``walker(loader, name)`` returns a signed-in page and its page history."""

    def go(loader: Any, name: str, **options: Any) -> tuple[Page, PageHistory]:
        page: Page = open_page(live_server(loader), **options)
        enter(page, get_user(app, name))
        return page, PageHistory(page)

    return go


@pytest.mark.parametrize("scripts", [True, False], ids=["with scripts", "without scripts"])
def test_email_link_reaches_the_papers_in_two_pages(walker: Any, *, scripts: bool) -> None:
    page, history = walker(load_board_with_papers, "Kent", javascript=scripts)
    page.goto(PAPERS)  # where the letter's link leads
    page.get_by_role("link", name="Läs handlingarna").first.click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Handlingar till styrelsen")
    assert len(history.pages) <= 2


def test_from_the_first_page_to_the_papers_is_one_step(walker: Any) -> None:
    page, history = walker(load_board_with_papers, "Kent")
    page.goto("/oversikt")
    page.get_by_role("link", name="Läs handlingarna").first.click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Handlingar till styrelsen")
    assert len(history.pages) == 2


def get_summons_link(app: Any) -> str:
    with app.app_context(), Session(app.extensions["engine"]) as session:
        email_bodies = "\n".join(session.scalars(select(OutboxMessage.body)))
    return re.findall(rf"https?://[^/\s]+({PAPERS}\S*)", email_bodies)[0]


@pytest.mark.parametrize("way_in", ["/", "/oversikt", "the summons"])
@pytest.mark.thorough(reason="a long journey in the browser")
def test_without_network_the_papers_are_the_first_page(walker: Any, app: Any, way_in: str) -> None:
    page, history = walker(load_board_with_papers, "Kent")
    address = get_summons_link(app) if way_in == "the summons" else way_in
    page.goto(PAGE)  # at home, the evening before
    expect(page.locator("[data-worker]")).to_have_text(READY)
    wait_until_true(
        page,
        """async () => (await navigator.serviceWorker.getRegistrations())
            .filter((one) => one.active?.state === "activated").length === 2""",
    )
    page.context.set_offline(True)
    history.pages.clear()
    page.goto(address)
    expect(page.get_by_role("heading", level=1)).to_contain_text("Handlingar till styrelsen")
    expect(page.locator("[data-worker]")).to_contain_text("Ingen kontakt")
    assert [urlsplit(url).path for url in history.pages] == [PAGE]


def load_frozen_minutes(session: Session) -> None:
    """Minutes that wait for their signatures, by people who have signed nothing before."""
    cycle.create_frozen_minutes(session, create_world(session))


def test_the_first_signature_of_all_is_three_pages_and_ends_at_the_minutes(walker: Any) -> None:
    page, history = walker(load_frozen_minutes, "Kent")
    page.goto(f"/sammantraden/{cycle.HELD}/justering")
    expect(page.get_by_role("heading", level=1)).to_contain_text("Justering av protokollet")
    page.locator("summary", has_text="Använd en autentiseringsapp").click()
    fill_authenticator_code(page, page.locator(".secret-key code").inner_text().replace(" ", ""))
    page.get_by_role("button", name=re.compile("^Justera protokollet")).click()
    expect(page.get_by_text("Du har justerat protokollet.")).to_be_visible()
    page.get_by_role("link", name="Jag har sparat koderna").click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Protokoll från den")
    assert len(history.pages) <= 3, history.pages


def fill_authenticator_code(page: Page, secret: str) -> None:
    code = compute_totp_code(secret, compute_totp_counter(kernel_clock.now()))
    page.get_by_label("Kod från autentiseringsappen").fill(code)


@pytest.fixture
def guest(demonstration: Any, open_page: Any, clock: Any) -> Callable[..., tuple[Page, PageHistory]]:
    """``guest("margareta")`` gives a page of the demonstration, as somebody or as anybody."""
    clock.stop(loaded.TODAY)

    def open_as(key: str = "") -> tuple[Page, PageHistory]:
        page: Page = open_page(demonstration.address)
        if key:
            acts.copy_session_cookie(create_signed_in_client(demonstration.app, key), demonstration.app, page.context)
        return page, PageHistory(page)

    return open_as


def test_from_a_notice_to_what_was_decided_is_one_step(guest: Any) -> None:
    page, history = guest()
    page.goto("/anslagstavla")
    page.get_by_role("link", name=re.compile("^Läs (protokollet|beslutet)$")).first.click()
    expect(page.get_by_role("heading", level=1)).not_to_have_text("Anslagstavla")
    expect(page.get_by_role("heading", name="Så överklagar du beslutet")).to_be_visible()
    assert len(history.pages) == 2


def test_from_an_initiative_to_the_paragraph_that_granted_it_is_one_step(guest: Any) -> None:
    page, history = guest("margareta")
    page.goto("/insatser")
    page.get_by_role("link", name="Stegen vidare", exact=True).click()
    pages_before = len(history.pages)
    page.get_by_role("main").get_by_role("link", name=re.compile("^Beslut § ")).first.click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("Protokoll från den")
    assert len(history.pages) == pages_before + 1


def test_rejected_applicant_sees_the_reasons_and_how_to_appeal(guest: Any) -> None:
    page, history = guest("fatima")
    page.goto("/ansokningar")
    page.get_by_text("Avslutade och avslagna").click()
    refused = page.get_by_role("listitem").filter(has_text="Avslagen")
    refused.get_by_role("link").first.click()
    rejection_heading = page.get_by_role("heading", name="Styrelsen har beslutat att avslå er ansökan")
    expect(rejection_heading).to_be_visible()
    pages_before = len(history.pages)
    page.get_by_role("link", name="Läs hur man överklagar").click()
    expect(page.get_by_text(re.compile("[Ff]örvaltningsrätten")).first).to_be_visible()
    assert len(history.pages) == pages_before + 1


def test_the_office_sees_its_day_and_a_meeting_in_two_screens(guest: Any) -> None:
    page, _ = guest("helena")
    for path, most in (("/oversikt", 1800), ("/sammantraden/2018-10-26", 1600)):
        assert page.goto(path).ok
        assert page.evaluate("document.documentElement.scrollHeight") <= most, path


def test_member_pages_through_the_papers_and_resumes_reading(walker: Any) -> None:
    page, _ = walker(load_board_with_papers, "Kent", width=820)
    page.goto(f"{PAPERS}/las-handlingar")
    expect(page.locator("html.js-ready")).to_be_attached()
    for direction, number in (("Nästa", 2), ("Nästa", 3), ("Nästa", 4), ("Föregående", 3)):
        link = page.get_by_role("link", name=f"{direction}: ")
        expect(link).to_contain_text(f"Ärende {number},")  # and there is only one
        link.click()
    current_heading = page.locator("[data-current] h2")
    expect(current_heading).to_have_text(re.compile(r"^3\."))

    page.goto("/oversikt")
    expect(page.get_by_text("Läst hittills: 3 av")).to_be_visible()
    page.get_by_role("link", name="Fortsätt med ärende 3").click()
    expect(current_heading).to_have_text(re.compile(r"^3\."))
    expect(current_heading).to_be_in_viewport()
