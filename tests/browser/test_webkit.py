"""The minutes in Safari's engine, without the features that Safari 16.4 lacks. It is a desktop build: no touch."""

import pytest
from sqlalchemy.orm import Session
from werkzeug.wrappers import Request, Response

from app.meetings.minutes import queries
from tests.browser.meetings.test_minutes_editor import WRITE, get_secretary_user, open_meeting
from tests.support import browser, people, webkit
from tests.support.webkit import ENTER, ESCAPE

pytestmark = pytest.mark.webkit

# Stands first in main.js, since the driver has no console.
PROLOGUE = b"""
delete Element.prototype.checkVisibility;
for (const name of ["error", "unhandledrejection", "securitypolicyviolation"])
  addEventListener(name, (event) => {
    sessionStorage.errors = `${sessionStorage.errors ?? ""} ${event.message ?? event.reason ?? event.blockedURI}`;
  });
addEventListener("pageshow", ({ persisted }) => { if (persisted) sessionStorage.wasCached = "yes"; });
"""


@pytest.fixture
def window(app, kept_data, tmp_path):
    """The secretary's narrow window, with a § open."""

    @Request.application
    def serve(request):
        response = Response.from_app(app, request.environ, buffered=True)
        if request.path.endswith("/main.js") and response.status_code == 200:
            response.set_data(PROLOGUE + response.get_data())
        return response

    browser.load(app, open_meeting, kept_data / "webkit")
    client, name = app.test_client(), app.config["SESSION_COOKIE_NAME"]
    user = get_secretary_user(app)
    with app.app_context(), Session(app.extensions["engine"]) as session:
        people.sign_in(session, client, session.merge(user))
    with browser.serving(serve) as address, webkit.opened(tmp_path, "--features=-PopoverAttribute") as opened:
        opened.resize(700)
        opened.goto(f"{address}/logga-in")
        opened.command("cookie", cookie={"name": name, "value": client.get_cookie(name).value, "path": "/"})
        opened.goto(f"{address}{WRITE}?oppen=5")
        yield opened


def is_shown(window, selector):
    return window.read(f"document.querySelector({selector!r}).offsetHeight > 0")


def write(window, app, keys, ending):
    """Type at the end of the §, and return its text once that has been saved."""
    window.read("document.querySelector('.entry-open label[for=background]').click()")  # the caret starts at the end
    window.press(keys)
    window.wait(f"document.querySelector('[name=background]').value.endsWith({ending!r})")
    window.wait("!document.querySelector('form[data-unsaved]')")
    with app.app_context(), Session(app.extensions["engine"]) as session:
        return str(queries.load_minutes(session, 1).at(5).background)


def check_menus(window):
    assert window.read("'showPopover' in document.body") is False
    menus = ("#huvudmeny", "#sokfalt", "#min-meny")
    assert [menu for menu in menus if is_shown(window, menu)] == []
    for menu in menus:
        window.click(f"[popovertarget={menu[1:]}]")
        window.wait(f"document.activeElement.closest({menu!r})")
        assert [other for other in menus if is_shown(window, other)] == [menu]
        window.press(ESCAPE)
        window.wait(f"document.activeElement.matches('[popovertarget={menu[1:]}]')")
        assert not is_shown(window, menu)


def check_that_back_keeps_saved_text(window, app):
    saved = write(window, app, f"{ENTER}1. Ett{ENTER}Tre", "1. Ett\n2. Tre")
    assert saved.endswith("2. Tre")
    window.click(".site-name")
    window.wait("location.pathname === '/oversikt' && document.querySelector('html.js-ready')")
    window.read("history.back()")
    window.wait("sessionStorage.wasCached && document.querySelector('.js-ready:not(:has([inert])) .entry-open')")

    assert window.read("document.querySelector('[name=background]').value") == saved
    assert write(window, app, " till", "Tre till") == f"{saved} till"


def check_that_a_field_grows_when_the_window_narrows(window):
    field = "document.querySelector('.entry-open .clause-text textarea')"
    window.read(f"{field}.value = 'anta planen för nästa år '.repeat(12)")
    window.read(f"{field}.dispatchEvent(new Event('input'))")
    height = window.read(f"{field}.scrollHeight")
    window.resize(480)
    window.wait(f"{field}.clientHeight > {height} && {field}.scrollHeight <= {field}.clientHeight")


def test_menus_writing_and_back_work_in_the_oldest_safari(window, app):
    check_menus(window)
    check_that_back_keeps_saved_text(window, app)
    check_that_a_field_grows_when_the_window_narrows(window)

    assert window.read("sessionStorage.errors") is None
