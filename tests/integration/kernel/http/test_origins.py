"""A form is taken from our own pages only, whatever the proxy in front forgets to pass on."""

import pytest
from flask import Response

from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, SIGNED_IN, requires
from tests.conftest import create_client
from tests.support import people

PUBLIC_ADDRESS = "https://klubba.example"
AGAIN = "Skicka formuläret igen"


@pytest.fixture
def browser(make_app):
    """A browser at a production server with one form."""
    app = make_app(production=True, base_url=PUBLIC_ADDRESS, proxies=1)
    for path, needed in (("/skriv", PUBLIC), ("/sluten", SIGNED_IN)):
        view = requires(needed)(lambda: Response("taget", mimetype="text/plain"))
        app.add_url_rule(path, path.strip("/"), view, methods=["POST"])
    with app.app_context():
        people.make_association(db.session())
        yield create_client(app, db.session())


def post_without_token(browser, **headers):
    """Send a form whose token is gone."""
    http_headers = {name.replace("_", "-"): value for name, value in headers.items()}
    return browser.post("/skriv", data={"text": "Långt stycke"}, headers=http_headers, without_token=True)


@pytest.mark.parametrize(
    "headers",
    [
        {"Sec_Fetch_Site": "cross-site", "Origin": "https://lura.example"},
        {"Sec_Fetch_Site": "same-site", "Origin": "https://annan.klubba.example"},
        {"Sec_Fetch_Site": "cross-site", "Origin": "null"},
        {"Sec_Fetch_Site": "none", "Origin": "https://lura.example"},
        {"Origin": "https://lura.example"},
        {"Origin": "null"},
        {"Origin": "https://klubba.example.lura.example"},
        {"Origin": "https://klubba.example:8443"},
        {"Referer": "https://lura.example/?till=https://klubba.example/"},
        {"Referer": "https://klubba.example@lura.example/"},
        {"Origin": "http://klubba.example"},
    ],
)
def test_cross_site_post_is_not_offered_for_resubmission(browser, headers):
    response = post_without_token(browser, **headers)

    assert response.status_code == 400
    assert AGAIN not in response.text
    assert "Långt stycke" not in response.text


def test_cross_site_post_is_not_kept_for_login(browser):
    form, foreign = {"text": "Långt stycke"}, {"Origin": "https://lura.example"}

    assert "Långt stycke" in browser.post("/sluten", data=form).text
    assert "Långt stycke" not in browser.post("/sluten", data=form, headers=foreign).text


@pytest.mark.parametrize(
    "headers",
    [
        {"Sec_Fetch_Site": "same-origin", "Origin": PUBLIC_ADDRESS},
        {"Sec_Fetch_Site": "same-origin", "Origin": "null"},
        {"Origin": PUBLIC_ADDRESS},
        {"Referer": f"{PUBLIC_ADDRESS}/protokoll?å=1"},
        {},
    ],
)
def test_an_honest_person_with_an_old_page_keeps_the_text(browser, headers):
    answer = post_without_token(browser, **headers)

    assert answer.form("/skriv")["text"] == "Långt stycke"
    assert AGAIN in answer.words


@pytest.mark.parametrize(
    "passed_on",
    [{}, {"X-Forwarded-Proto": "https"}, {"X-Forwarded-Proto": "https", "X-Forwarded-Host": "klubba.example"}],
)
@pytest.mark.parametrize("site", [{}, {"Sec-Fetch-Site": "same-origin"}])
def test_a_proxy_that_hides_the_address_stops_no_login(browser, passed_on, site):
    answer = browser.post("/skriv", headers={**passed_on, **site, "Origin": PUBLIC_ADDRESS})

    assert answer.text == "taget"


def test_another_site_is_refused_on_https_also_when_it_knows_the_token(browser):
    https = {"X-Forwarded-Proto": "https"}

    for origin in ("https://lura.example", "http://klubba.example", "null"):
        assert browser.post("/skriv", headers={**https, "Origin": origin}).status_code == 400


def test_plain_http_error_names_the_setting_to_change(browser):
    response = post_without_token(browser, Origin="http://klubba.example")

    assert response.heading == "Adressen behöver börja med https"
    assert "KLUBBA_PROXIES=1" in response.words
    assert PUBLIC_ADDRESS in [link.get("href") for link in response.tree.iter("a")]


def test_autosave_from_another_site_gets_no_page(browser):
    answer = post_without_token(browser, Origin="https://lura.example", Accept="application/json")

    assert (answer.status_code, answer.json) == (400, {"error": 400})
