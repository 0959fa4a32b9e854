"""The checks of pages find what is new on a page whose like has passed."""

import pytest

from tests.browser.acts import Looks

STYLE = """body { margin: 0; color: #000; background: #fff } a { display: block; padding: 1rem }
.night { background: #111 }
.pale { color: #ccc } @media (min-width: 40rem) { .fades { color: #ccc } }"""
PAGE = """<!doctype html><html lang="sv"><title>Ärenden</title><meta name="viewport"
content="width=device-width"><style>{}</style><main><h1>Ärenden</h1><p>Ett ärende.</p>{}</main>"""


@pytest.fixture
def look(chromium, tmp_path):
    looks = Looks(tmp_path)
    page = chromium.new_page(viewport={"width": 1280, "height": 900})

    def at(address, more):
        body = PAGE.format(STYLE, more)
        page.route("**/*", lambda route: route.fulfill(body=body, content_type="text/html"))
        page.goto(f"http://127.0.0.1/{address}")
        looks(page)

    yield at
    page.close()


@pytest.mark.parametrize(
    ("fault", "found"),
    [
        ('<p class="pale">Vilande</p>', "color-contrast"),
        ('<p class="fades">Vilande</p>', "color-contrast"),
        (
            "<div>" + "<p>Ett</p>" * 3 + '<p class="night"><b>Två</b><span>Tre</span></p></div>',
            "Tre",
        ),
        ('<a href="/1"></a>', "link-name"),
        ('<div role="knapp">Vilande</div>', "aria-roles"),
        ('<input type="text">', "label"),
        ('<p style="width: 400px">Vilande</p>', "400 px wide in a window of 320"),
    ],
)
def test_a_fault_on_a_page_like_one_that_has_passed_is_found(look, fault, found):
    look("diarium/1", '<a href="/1">Öppna</a>')

    with pytest.raises(AssertionError, match=found):
        look("diarium/2", fault)
    with pytest.raises(AssertionError, match=found):
        look("diarium/3", fault)  # what has failed has not passed
