"""The page checks detect a new fault on a page similar to one that has passed."""

import pytest

from tests.browser.looks import PageChecker

STYLE = """body { margin: 0; color: #000; background: #fff } a { display: block; padding: 1rem }
.night { background: #111 } pre { overflow: auto }
@media (max-width: 40rem) { .wide { display: none } }
.small { width: 16px; height: 16px; padding: 0 }
.pale { color: #ccc } @media (min-width: 40rem) { .fades { color: #ccc } }"""
PAGE = """<!doctype html><html lang="sv"><title>Ärenden</title><meta name="viewport"
content="width=device-width"><style>{}</style><main><h1 id="h">Ärenden</h1>
<p>Ett ärende.</p>{}</main>"""


@pytest.fixture(scope="module")
def page(chromium):
    with chromium.new_page(viewport={"width": 1280, "height": 900}) as opened:
        yield opened


@pytest.fixture
def look(page, tmp_path):
    looks = PageChecker(tmp_path)

    def check_page(address, extra_html):
        body, content_type = PAGE.format(STYLE, extra_html), "text/html; charset=utf-8"
        page.unroute_all()
        page.route("**/*", lambda route: route.fulfill(body=body, content_type=content_type))
        page.goto(f"http://127.0.0.1/{address}")
        looks(page)
        return page

    return check_page


TWO = '<button class="{0}">A</button><button class="{0}">B</button>'
NAV = '<nav aria-label="{}"><a href="/1">Ett</a></nav>'
# What passes, what differs from it by as little as can be, and the rule that this breaks.
FAULTS = [
    ("<p>Vilande</p>", '<p class="pale">Vilande</p>', "color-contrast"),
    ("<p>Vilande</p>", '<p class="fades">Vilande</p>', "color-contrast"),
    ("<div><p><b>Två</b></p></div>", '<div class="night"><p><b>Två</b></p></div>', "contrast"),
    ('<a href="/1">Öppna</a>', '<a href="/1"></a>', "link-name"),
    ("<button><b>Ja</b></button>", '<button><b aria-hidden="true">Ja</b></button>', "button-name"),
    ("<button><b>Ja</b></button>", '<button><b class="wide">Ja</b></button>', "button-name"),
    ('<div role="note">Vilande</div>', '<div role="knapp">Vilande</div>', "aria-roles"),
    ('<label for="a">A</label><input id="a">', '<label for="b">A</label><input id="a">', "label"),
    ('<input aria-label="Ort">', '<input aria-label="">', "label"),
    ('<input aria-labelledby="h">', '<input aria-labelledby="borta">', "label"),
    ('<input aria-label="A" autocomplete="tel">', '<input aria-label="A" autocomplete="t">', "auto"),
    ('<p lang="fi">Hei</p>', '<p lang="finska">Hei</p>', "valid-lang"),
    ("<h2>Ett</h2><h3>Två</h3>", "<h3>Två</h3><h2>Ett</h2>", "heading-order"),
    (NAV.format("År") + NAV.format("Organ"), NAV.format("År") * 2, "landmark-unique"),
    ("<ul><li>Ett</li></ul>", "<ul><li>Ett</li><p>Två</p></ul>", "list"),
    ("<dl><dt>A</dt><dd>B</dd></dl>", "<dl><dd>B</dd><dt>A</dt></dl>", "definition-list"),
    ("<div><p><b>A</b></p></div>", "</main><div><p><b>A</b></p></div>", "region"),
    ("<pre>Ett</pre>", f"<pre>{'Ett ' * 20}</pre>", "scrollable-region-focusable"),
    (TWO.format("small").replace("><", "><p>och</p><"), TWO.format("small"), "target-size"),
    ("<p>Ett</p>", f"<p><b>{'Ett' * 20}</b></p>", "px wide in a window of 320"),
]


@pytest.mark.thorough(reason="it tests a check, and CI runs the check itself")
@pytest.mark.parametrize(("sound", "fault", "axe_rule"), FAULTS, ids=[axe_rule for *_, axe_rule in FAULTS])
def test_a_fault_on_a_page_like_one_that_has_passed_is_found(look, sound, fault, axe_rule):
    look("diarium/1", sound)

    with pytest.raises(AssertionError, match=axe_rule):
        look("arkiv/1", fault)


def test_failed_page_is_checked_again(look):
    for _ in range(2):
        with pytest.raises(AssertionError, match="link-name"):
            look("diarium/2", '<a href="/1"></a>')


def test_axe_is_spared_a_page_that_differs_only_in_words_and_addresses(look):
    look("diarium/1", '<a href="/1">Öppna</a>')

    assert not look("arkiv/1", '<a href="/2">Läs</a>').evaluate("Boolean(window.axe)")
