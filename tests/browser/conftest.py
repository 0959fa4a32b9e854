"""Fixtures of browser tests: chromium at a width, with or without JavaScript, and axe."""

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import chain
from pathlib import Path
from typing import Any

import pytest
from flask import Flask
from playwright.sync_api import Browser, Page, Playwright, expect, sync_playwright
from sqlalchemy.orm import Session

from app import create_app
from app.kernel.core.actor import Actor
from tests.browser import acts
from tests.browser.acts import House
from tests.browser.looks import PageChecker
from tests.conftest import build_settings, prepare_app
from tests.support import browser, people
from tests.support import demonstration as loaded
from tests.support.html_client import HtmlClient

HERE = Path(__file__).parent
expect.set_options(timeout=browser.PATIENCE)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark everything in this folder as driving chromium.

    Browsers are flaky on a busy machine, so a failing test is retried once. The summary reports
    each retry with its reason, since an intermittent fault is still a fault.
    """
    for item in items:
        if HERE in item.path.parents:
            item.add_marker(pytest.mark.browser)
            item.add_marker(pytest.mark.slow)
            item.add_marker(pytest.mark.flaky(reruns=1))


@pytest.fixture(scope="session")
def playwright() -> Iterator[Playwright]:
    """The Playwright instance of this process."""
    with sync_playwright() as started:
        yield started


@pytest.fixture(scope="session")
def chromium(playwright: Playwright) -> Iterator[Browser]:
    """One chromium per worker process."""
    opened = browser.launch_chromium(playwright, browser.LIGHT)
    yield opened
    opened.close()


@pytest.fixture(scope="session")
def whole_chromium(playwright: Playwright) -> Iterator[Browser]:
    """The full chromium build, for tests that the light build cannot run faithfully."""
    opened = browser.launch_chromium(playwright, browser.WHOLE)
    yield opened
    opened.close()


@pytest.fixture(scope="session")
def kept_data(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Where loaded databases are kept for the tests after the first one."""
    return tmp_path_factory.mktemp("kept")


@pytest.fixture
def live_server(app: Flask, kept_data: Path) -> Iterator[Callable[..., str]]:
    """``live_server(loader)`` fills a clean database, serves the app and returns its address.

    ``loader(session)`` writes and does not commit; its result is kept for later tests. The server
    runs in this process, so the ``clock`` fixture moves its time too.
    """
    with ExitStack() as stack:

        def serve(loader: browser.Loader | None = None) -> str:
            if loader is not None:
                name = f"{loader.__module__}.{loader.__qualname__}"
                browser.load(app, loader, kept_data / name)
            return stack.enter_context(browser.serving(app))

        yield serve


@pytest.fixture
def open_page(chromium: Browser) -> Iterator[Callable[..., Page]]:
    """``open_page(address, width=1280, javascript=True)`` gives a page of a new browser profile.

    After the test no script error, policy breach or missing static file may have been seen.
    """
    troubles: list[list[str]] = []
    with ExitStack() as stack:

        def make(base_url: str, *, width: int = 1280, javascript: bool = True, **options: Any) -> Page:
            context = chromium.new_context(
                base_url=base_url,
                viewport={"width": width, "height": browser.HEIGHT},
                java_script_enabled=javascript,
                locale="sv-SE",
                timezone_id="Europe/Stockholm",
                **options,
            )
            stack.callback(context.close)
            context.set_default_timeout(browser.PATIENCE)
            page = context.new_page()
            troubles.append(browser.collect_page_errors(page))
            return page

        yield make
    errors = list(chain.from_iterable(troubles))
    assert not errors, "; ".join(errors)  # the summary of retries shows only this line, and pytest would shorten it


@pytest.fixture
def axe(looks_with_scripts: PageChecker) -> Callable[[Page], None]:
    """``axe(page)`` asserts that the page is accessible and does not scroll sideways."""
    return looks_with_scripts.check_current_width


@pytest.fixture
def enter(app: Flask) -> Callable[..., Actor]:
    """``enter(page, Role.CHAIR)`` signs the page's browser in without the login page."""

    def sign_in(page: Page, role_or_person: Any) -> Actor:
        client = app.test_client()
        assert isinstance(client, HtmlClient)
        with app.app_context(), Session(app.extensions["engine"]) as session:
            actor = people.sign_in(session, client, role_or_person)
        acts.copy_session_cookie(client, app, page.context)
        return actor

    return sign_in


def _get_screenshot_folder() -> Path | None:
    folder = os.environ.get("KLUBBA_PICTURES")
    return Path(folder) if folder else None


@pytest.fixture(scope="session")
def looks_with_scripts(tmp_path_factory: pytest.TempPathFactory) -> PageChecker:
    """The checks of pages, once each in a run.

    KLUBBA_PICTURES names a folder for a picture of each page.
    """
    return PageChecker(_get_checked_pages_folder(tmp_path_factory, "with"), pictures=_get_screenshot_folder())


@pytest.fixture(scope="session")
def looks_without(tmp_path_factory: pytest.TempPathFactory) -> PageChecker:
    """The page checks without scripts; axe needs scripts and has seen the same pages."""
    return PageChecker(
        _get_checked_pages_folder(tmp_path_factory, "without"), with_axe=False, pictures=_get_screenshot_folder()
    )


def _get_checked_pages_folder(folders: pytest.TempPathFactory, scripts: str) -> Path:
    """Return the folder where all worker processes keep which pages have passed."""
    base_temp = folders.getbasetemp()
    folder = (base_temp.parent if "PYTEST_XDIST_WORKER" in os.environ else base_temp) / f"seen-{scripts}"
    folder.mkdir(exist_ok=True)
    return folder


@pytest.fixture
def open_house(
    live_server: Callable[..., str], chromium: Browser, looks_with_scripts: PageChecker, looks_without: PageChecker
) -> Iterator[Callable[..., House]]:
    """``open_house(loader, scripts=True)``: a server with data, and browsers for its people.

    Every page that anybody meets is checked with axe (only with scripts: axe is one) and at the
    three widths.
    """
    with ExitStack() as stack:

        def make(loader: browser.Loader, *, scripts: bool = True) -> House:
            look = looks_with_scripts if scripts else looks_without
            house = House(chromium, live_server(loader), look, scripts=scripts)
            stack.callback(house.close)
            return house

        yield make


@dataclass(frozen=True)
class Demonstration:
    """The demonstration association on a server of its own; nobody changes it."""

    app: Flask
    address: str


@pytest.fixture(scope="session")
def demonstration(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Demonstration]:
    """Serve the whole demo data as of ``demonstration.TODAY`` (stop the clock there)."""
    folder = tmp_path_factory.mktemp("demonstration")
    url, file = loaded.create_empty_database(folder)
    app = create_app(build_settings(url, folder))
    prepare_app(app)
    (folder / "files").mkdir()
    loaded.install_demo(app, file, folder / "files")
    with browser.serving(app) as address:
        yield Demonstration(app, address)
    app.extensions["engine"].dispose()
