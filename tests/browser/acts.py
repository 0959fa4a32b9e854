"""Browser actions addressed by visible text: log in, fill in, press, check the page."""

import re
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from flask import Flask
from playwright.sync_api import Browser, BrowserContext, Locator, Page, expect
from playwright.sync_api import TimeoutError as WaitedInVain

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services import authentication
from app.devtools.demo.people import load_association
from app.devtools.seed_people import APP_SECRET, PASSWORD
from app.kernel.core import clock
from tests.support import browser
from tests.support.html_client import HtmlClient

SAVED = re.compile(r"^Sparat kl\. \d\d\.\d\d$")
LOGIN = "/logga-in"
Look = Callable[[Page], None]
# Not a locator, which asks again and again, and has Playwright's tools loaded into the page first.
_ALIVE = """patience => new Promise((alive, fail) => {
  const ask = () => document.documentElement.classList.contains('js-ready') && alive()
  new MutationObserver(ask).observe(document.documentElement, {attributes: true})
  setTimeout(fail, patience, new Error('the scripts of the page did not start'))
  ask()
})"""

# The agenda and the minutes swap in what they fetch (page-swap.js); another page has no mark either.
_MARK_PAGE = """() => {
  window.turning = true
  document.addEventListener('klubba:swapped', () => { window.turning = false })
}"""
_HAS_TURNED = "() => !window.turning && !document.querySelector('[data-swap-page][aria-busy]')"
_UNFOLD = "document.querySelector('.entry-open .entry-more')?.setAttribute('open', '')"
_ROW_PAGES = re.compile(r"/(dagordning|protokoll/skriv|narvaro/jav)\b")

OVERVIEW = re.compile(r"^Översikt$")


def open_user_menu(page: Page) -> None:
    """Open the account and logout menu under the user's initials."""
    page.get_by_role("button", name=re.compile("konto och utloggning$")).click()


def load_association_only(session: Any) -> None:
    """Load the demonstration's association and its people, and no meetings."""
    load_association(session)


@dataclass
class Visitor:
    """One user with a separate browser profile."""

    page: Page
    look: Look
    scripted: bool = True

    @property
    def context(self) -> BrowserContext:
        """Return the browser profile."""
        return self.page.context

    def goto(self, url: str, heading: str | re.Pattern[str] = "") -> None:
        """Open the URL and check the page."""
        self.page.goto(url)
        self.wait_for_page(heading)

    def wait_for_page(self, heading: str | re.Pattern[str] = "") -> None:
        """Wait for the page to load, assert its heading and run the page checks."""
        self.page.wait_for_load_state()  # costs nothing, where asking too early costs a second try
        if self._swaps_content:
            self.page.wait_for_function(_HAS_TURNED)
        if heading:
            headings = self.page.locator("h1, .entry-task > h3").filter(has_text=heading)
            expect(headings.first, f"no heading {heading!r} at {self.page.url}").to_be_visible()
        if self.scripted:
            self.page.evaluate(_ALIVE, browser.PATIENCE)
        self.look(self.page)
        if "/protokoll/skriv" in self.page.url:
            self.page.evaluate(_UNFOLD)

    @property
    def _swaps_content(self) -> bool:
        return self.scripted and _ROW_PAGES.search(self.page.url) is not None

    def open_paragraph(self, words: str) -> None:
        """Open the § of the minutes that has these words in its number or heading."""
        if not self.page.locator(".entry-open h2", has_text=words).count():
            self.link(re.compile(f"^Öppna .*{re.escape(words)}"))
        expect(self.page.locator(".entry-open h2").first).to_contain_text(words)

    def link(self, name: str | re.Pattern[str], heading: str | re.Pattern[str] = "") -> None:
        """Follow the first link with these words in the page's main part."""
        main = self.page.get_by_role("main")
        main.get_by_role("link", name=name).first.click()
        self.wait_for_page(heading)

    def menu(self, name: str, heading: str = "") -> None:
        """Follow a link in the main menu."""
        self._follow("Huvudmeny", name, heading)

    def place(self, section: str, name: str, heading: str = "") -> None:
        """Open a section of the main menu, then one of its tabs."""
        self._follow("Huvudmeny", section, "")
        self._follow(section, name, heading)

    def tab(self, row: str, name: str, heading: str = "") -> None:
        """Follow a tab in the row with this name."""
        self._follow(row, name, heading)

    def _follow(self, menu: str, name: str, heading: str) -> None:
        links = self.page.get_by_role("navigation", name=menu, exact=True)
        links.get_by_role("link", name=name, exact=True).click()
        self.wait_for_page(heading)

    def answer_required(self) -> None:
        """Confirm each question in the margin that the final step waits for."""
        questions = self.page.locator("[data-note]", has_text="Måste besvaras")
        for _ in range(questions.count()):
            with self.turning():
                questions.first.locator("form:has([name=digest]) button").click()

    def press(self, name: str | re.Pattern[str], heading: str | re.Pattern[str] = "") -> None:
        """Press a button that sends its form, and wait for the page that answers."""
        with self.turning(heading):
            try:
                exact = self.page.get_by_role("button", name=name, exact=True)
                button = exact if exact.count() else self.page.get_by_role("button", name=name)
                button.first.click()
            except WaitedInVain as error:
                error.add_note(f"no button {name!r} on:\n{self.page.inner_text('main')}")
                raise

    @contextmanager
    def turning(self, heading: str | re.Pattern[str] = "") -> Iterator[None]:
        """Wait for the page that the enclosed action loads, until it is interactive."""
        if self._swaps_content:
            self.page.evaluate(_MARK_PAGE)
            yield
            self.page.wait_for_function(_HAS_TURNED)
        else:
            with self.page.expect_navigation():
                yield
        self.wait_for_page(heading)

    def fill(self, label: str, text: str) -> None:
        """Write in the field with this label."""
        self.field(label).fill(text)

    def field(self, label: str) -> Locator:
        """Return the field with this label, whether it is marked as optional or not."""
        exactly = re.compile(rf"^{re.escape(label)}( \(valfritt\))?$")
        return self._writing_area().get_by_label(exactly)

    def _writing_area(self) -> Locator:
        """Return the open § if there is one, since the side of the minutes repeats the names."""
        opened = self.page.locator(".page-minutes .entry-open")
        is_in_minutes = _ROW_PAGES.search(self.page.url) and opened.count()
        return opened if is_in_minutes else self.page.get_by_role("main")

    def choose(self, label: str) -> None:
        """Mark a radio button or a checkbox."""
        self._writing_area().get_by_label(label, exact=True).check()

    def select(self, label: str, option: str | re.Pattern[str]) -> None:
        """Choose from a list the first option that holds these words."""
        box = self.field(label)
        words = box.locator("option").filter(has_text=option).first.inner_text()
        box.select_option(label=words)

    def expect_text(self, text: str | re.Pattern[str]) -> None:
        """Assert that the text is visible in the page's main part."""
        expect(self.page.get_by_role("main").get_by_text(text).first).to_be_visible()

    def log_in(self, key: str) -> None:
        """Log in with the demonstration's password."""
        self.page.goto(LOGIN)
        self.wait_for_page("Logga in")
        self.fill("E-postadress", f"{key}@klubba.example")
        self.fill("Lösenord", PASSWORD)
        self.press("Logga in")

    def log_in_by_request(self, key: str) -> None:
        """Log in by a direct POST, without rendering the form, and follow the redirect."""
        requests = self.context.request
        token = re.search(r'name="csrf_token"[^>]* value="([^"]*)"', requests.get(LOGIN).text())
        assert token is not None
        credentials = {"csrf_token": token[1], "email": f"{key}@klubba.example", "password": PASSWORD}
        response = requests.post(LOGIN, form={**credentials}, max_redirects=0)
        assert "location" in response.headers, f"{key} was not let in: {response.status}"
        self.goto(response.headers["location"])

    def confirm(self) -> None:
        """Re-authenticate with the password and the demo's authenticator code."""
        self.fill("Ditt lösenord", PASSWORD)
        self.fill(
            "Kod från autentiseringsappen",
            authentication.compute_totp_code(APP_SECRET, compute_totp_counter(clock.now())),
        )


class House:
    """A factory of separate browser profiles, one per user, against one server."""

    def __init__(self, chromium: Browser, address: str, look: Look, *, scripts: bool) -> None:
        self.chromium = chromium
        self.address = address
        self.look = look
        self.scripts = scripts
        self.troubles: list[list[str]] = []
        self.contexts: list[BrowserContext] = []

    def visitor(self, key: str = "", *, width: int = 1280) -> Visitor:
        """Open a new browser profile, logged in as the demo user ``key`` if given."""
        context = self.chromium.new_context(
            base_url=self.address,
            viewport={"width": width, "height": browser.HEIGHT},
            java_script_enabled=self.scripts,
            locale="sv-SE",
            timezone_id="Europe/Stockholm",
        )
        context.set_default_timeout(browser.PATIENCE)
        self.contexts.append(context)
        page = context.new_page()
        self.troubles.append(browser.collect_page_errors(page))
        visitor = Visitor(page, self.look, self.scripts)
        if key:
            visitor.log_in_by_request(key)
        return visitor

    def close(self) -> None:
        """Close every browser; no script error or policy breach may have been seen."""
        for context in self.contexts:
            context.close()
        problems = [trouble for troubles in self.troubles for trouble in troubles]
        assert not problems, problems


def fill_clauses(visitor: Visitor, texts: Iterable[str]) -> None:
    """Fill in the decision clauses (att-satser), adding rows as needed."""
    page = visitor.page
    for closed in page.locator("details:not([open])").get_by_text("Lägg till en egen att").all():
        closed.click()
    for number, text in enumerate(texts, 1):
        row = page.get_by_role("textbox", name=f"Att-sats {number}", exact=True)
        if row.count() == 0:
            add = page.get_by_role("button", name="Lägg till en att-sats")
            if visitor.scripted:
                add.click()
            else:
                with visitor.turning():
                    add.click()
        row.fill(text)


def remove_clause(visitor: Visitor, number: int) -> None:
    """Remove one decision clause (att-sats)."""
    page = visitor.page
    page.get_by_role("textbox", name=f"Att-sats {number}", exact=True).focus()
    button = page.get_by_role("button", name=f"Ta bort att-sats {number}", exact=True)
    if visitor.scripted:
        button.click()
    else:
        with page.expect_navigation():
            button.click()


def copy_session_cookie(client: HtmlClient, app: Flask, context: BrowserContext) -> None:
    """Copy a signed-in test client's session cookie to a browser context."""
    name = app.config["SESSION_COOKIE_NAME"]
    cookie = client.get_cookie(name)
    assert cookie is not None
    context.add_cookies([{"name": name, "value": cookie.value, "domain": "127.0.0.1", "path": "/"}])
