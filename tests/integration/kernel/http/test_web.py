"""What every answer carries, and the pages that say what went wrong and what to do."""

import ast
import re
from datetime import UTC, date, datetime
from itertools import product

import pytest
from flask import Flask, Response, abort, redirect
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm.exc import StaleDataError
from werkzeug.exceptions import HTTPException
from werkzeug.routing import Rule

from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, EditConflict, NotFound, register_messages
from app.kernel.database import db
from app.kernel.http import web
from app.kernel.http.authz import PUBLIC, requires
from tests.conftest import create_client
from tests.support import people

CONFLICT = EditConflict(
    [("text", "Text", "min\ntext", "deras text"), ("title", "Rubrik", "lika", "lika")],
    version=8,
    other_person="Bo Ek",
    other_time=datetime(2017, 2, 24, 8, 2, tzinfo=UTC),
)
ERRORS: dict[str, BaseException] = {
    "stale": StaleDataError("x"),
    "conflict": CONFLICT,
    "database": OperationalError("x", None, Exception("disk I/O error")),
    "crash": ZeroDivisionError(),
    "missing": NotFound(),
    "rule": DomainError("web.rule"),
    "rules": DomainError("transition.blocked", reasons=["web.rule", "web.other"]),
}


@pytest.fixture
def app_with_failing_views(make_app) -> Flask:
    """The application with views that go wrong."""
    register_messages({"web.rule": "Det saknas en dag.", "web.other": "Det saknas en plats."})
    app = make_app()

    @requires(PUBLIC)
    def trouble(name: str) -> str:
        if name.isdigit():
            abort(int(name))
        raise ERRORS[name]

    app.add_url_rule("/fel/<name>", "trouble", trouble, methods=["GET", "POST"])
    app.add_url_rule(
        "/bara-post", "only_post", requires(PUBLIC)(lambda: Response("x", mimetype="text/plain")), methods=["POST"]
    )
    app.add_url_rule("/sparat", "saved", requires(PUBLIC)(lambda: web.autosave_ok(version=3)))
    return app


@pytest.mark.parametrize(
    ("typed_url", "canonical_url"),
    [
        ("/anslagstavla/", "/anslagstavla"),
        ("/Protokoll", "/protokoll"),
        ("/Protokoll/?sok=%C3%A5r", "/protokoll?sok=%C3%A5r"),
        ("/finns/inte/", None),
        ("/Finns", None),
    ],
)
def test_url_case_and_trailing_slash_are_redirected(browser, typed_url, canonical_url):
    response = browser.get(typed_url)

    assert (response.status_code, response.location) == ((301, canonical_url) if canonical_url else (404, None))


@pytest.fixture
def browser(app_with_failing_views):
    with app_with_failing_views.app_context():
        people.make_association(db.session())
        yield create_client(app_with_failing_views, db.session())


@pytest.mark.parametrize(
    ("name", "status", "heading"),
    [
        ("400", 400, "Formuläret har gått ut"),
        ("403", 403, "Du har inte tillgång till den här sidan"),
        ("404", 404, "Sidan finns inte"),
        ("missing", 404, "Sidan finns inte"),
        ("409", 409, "Uppgifterna har ändrats av någon annan"),
        ("stale", 409, "Uppgifterna har ändrats av någon annan"),
        ("413", 413, "Filen är för stor"),
        ("415", 415, "Formuläret har gått ut"),
        ("429", 429, "Vänta en stund"),
        ("rule", 422, "Åtgärden kan inte utföras"),
        ("crash", 500, "Ett tekniskt fel har inträffat"),
        ("500", 500, "Ett tekniskt fel har inträffat"),
        ("database", 503, "Tjänsten är tillfälligt stängd"),
        ("503", 503, "Tjänsten är tillfälligt stängd"),
    ],
)
def test_every_trouble_has_a_swedish_page_that_says_what_to_do(browser, name, status, heading):
    answer = browser.get(f"/fel/{name}")

    assert (answer.status_code, answer.heading) == (status, heading)
    assert len(answer.words) > 60
    assert "Traceback" not in answer.text
    assert answer.headers["Content-Security-Policy"].startswith("default-src 'none'")


@pytest.mark.parametrize("name", ["400", "403", "404", "409", "413", "429", "500", "503", "422"])
def test_autosave_gets_json_instead(browser, name):
    answer = browser.get(f"/fel/{name}", headers={"Accept": "application/json"})

    assert (answer.status_code, answer.json) == (int(name), {"error": int(name)})


def test_an_unknown_address_is_a_swedish_page(browser):
    assert browser.get("/finns/inte").heading == "Sidan finns inte"


def test_a_number_that_no_database_can_hold_belongs_to_no_page(client, sign_in):
    sign_in(client, Role.DIRECTOR)

    for address in ("/insatser", "/uppdrag", "/forbundet/personer"):
        assert client.get(f"{address}/99999999999999999999").status_code == 404


def test_an_address_that_only_takes_forms_is_no_page(browser):
    answer = browser.get("/bara-post")

    assert (answer.status_code, answer.heading) == (405, "Sidan finns inte")


def test_a_missing_slash_is_still_a_redirect(app_with_failing_views):
    class Moved(HTTPException):
        code = 308

        def get_response(self, *_args, **_kwargs):
            return redirect("/halsa", 308)

    with app_with_failing_views.test_request_context("/"):
        answer = app_with_failing_views.handle_http_exception(Moved())

    assert answer.status_code == 308


def test_a_conflict_shows_both_texts_and_sends_mine_on_theirs(browser):
    data = {"text": "min\ntext", "title": "lika", "version": "7", "other": "övrigt"}
    answer = browser.post("/fel/conflict", data=data, headers={"Referer": "/halsa"})

    assert answer.status_code == 409
    assert "Bo Ek" in answer.words
    assert "deras text" in answer.words
    assert "24 februari 2017 kl. 09.02" in answer.words
    form = answer.form("/fel/conflict")
    form.pop("csrf_token")
    assert form == {"text": "min\ntext", "title": "lika", "version": "8", "other": "övrigt", "overrules": "1"}


def test_a_conflict_tells_autosave_the_stored_version(browser):
    answer = browser.post("/fel/conflict", headers={"Accept": "application/json"})

    assert (answer.status_code, answer.json) == (409, {"error": 409, "version": 8})


def test_error_page_lists_every_unmet_condition(browser):
    response = browser.get("/fel/rules")

    assert "Det saknas en dag." in response.words
    assert "Det saknas en plats." in response.words
    as_json = browser.get("/fel/rules", headers={"Accept": "application/json"})
    assert as_json.json == {
        "error": 422, "sentences": ["Det saknas en dag.", "Det saknas en plats."],
    }  # fmt: skip


def test_autosave_is_answered_with_time_and_version(browser, clock):
    clock.stop("2017-02-24T14:02")

    assert browser.get("/sparat").json == {"saved_at": "14.02", "version": 3}


def test_every_answer_carries_the_security_headers(browser):
    headers = browser.get("/halsa", base_url="https://localhost").headers

    policy = headers["Content-Security-Policy"]
    assert "unsafe" not in policy
    assert "form-action 'self'" in policy
    assert "frame-ancestors 'none'" in policy
    assert headers["Referrer-Policy"] == "same-origin"
    assert headers["X-Content-Type-Options"] == "nosniff"
    assert headers["Cache-Control"] == "no-store"
    assert headers["Strict-Transport-Security"].startswith("max-age=")


def test_plain_http_gets_no_hsts_header(browser):
    assert "Strict-Transport-Security" not in browser.get("/halsa").headers


def test_versioned_assets_are_kept_and_others_are_not(browser):
    page = browser.get("/finns/inte").text
    address = re.search(r'href="(/static/css/klubba\.css\?v=\w+)"', page)[1]

    joined = browser.get(address)
    assert "immutable" in joined.headers["Cache-Control"]
    assert joined.mimetype == "text/css"
    assert joined.data.startswith(browser.get("/static/css/tokens.css").data)
    assert joined.data.endswith(browser.get("/static/css/paper.css").data)
    assert "immutable" not in browser.get("/static/css/tokens.css").headers["Cache-Control"]
    scripts = re.search(r'src="(/static/js-\w+)/main\.js"', page)[1]
    imported = browser.get(f"{scripts}/core/loader.js")
    assert "immutable" in imported.headers["Cache-Control"]
    for folder in ("js", "js-0123456789"):  # as pages from before an upgrade ask
        earlier = browser.get(f"/static/{folder}/core/loader.js")
        assert earlier.data == imported.data
        assert "immutable" not in earlier.headers["Cache-Control"]


def test_a_form_with_very_many_rows_is_taken(browser):
    data = {f"rad-{n}": "x" * 200 for n in range(3000)}

    assert browser.post("/bara-post", data=data).status_code == 200


def test_a_multipart_form_with_many_rows_is_taken(browser):
    part = '--y\r\nContent-Disposition: form-data; name="rad-{}"\r\n\r\n{}\r\n'
    rows = "".join(part.format(number, "x" * 200) for number in range(3000)) + "--y--\r\n"

    answer = browser.post("/bara-post", data=rows.encode(), content_type="multipart/form-data; boundary=y")

    assert answer.status_code == 200


def test_a_file_over_the_limit_gets_the_page_also_without_a_login(browser, app_with_failing_views):
    big = b"x" * (app_with_failing_views.config["MAX_CONTENT_LENGTH"] + 1)
    answer = browser.post("/logga-ut", data=big, content_type="multipart/form-data; boundary=y")

    assert (answer.status_code, answer.heading) == (413, "Filen är för stor")


@pytest.mark.parametrize(("end", "is_offered"), [(b"\r\n--y--\r\n", True), (b"", False)], ids=["whole", "cut off"])
def test_the_text_beside_a_file_over_the_limit_can_be_sent_again(browser, app_with_failing_views, end, is_offered):
    app_with_failing_views.config["MAX_CONTENT_LENGTH"] = 10_000
    part = '--y\r\nContent-Disposition: form-data; name="{}"{}\r\n\r\n{}'
    fields = [("csrf_token", "den postade"), ("version", "7"), ("text", 'Två "rader" <b>')]
    parts = [("file", '; filename="a.pdf"', "x" * 3_000_000), *((name, "", value) for name, value in fields)]
    body = "\r\n".join(part.format(*values) for values in parts).encode() + end

    answer = browser.post("/bara-post", data=body, content_type="multipart/form-data; boundary=y")

    offered = [(field.name, field.value) for field in answer.tree.xpath("//main//form//input")]
    assert offered == (fields if is_offered else [])


@pytest.mark.parametrize("name", ["crash", "database"])
def test_a_failed_save_hands_back_the_text(browser, name):
    answer = browser.post(f"/fel/{name}", data={"text": "Min <b>text</b>", "password": "Hemligt ord", "version": "1 A"})

    assert [box.text.strip() for box in answer.tree.iter("textarea")] == ["Min <b>text</b>"]


def test_a_download_keeps_its_swedish_name(app_with_failing_views):
    with app_with_failing_views.test_request_context("/"):
        answer = web.download(b"x", filename='Kallelse "åäö".docx', media_type="application/x")

    assert answer.headers["Content-Disposition"] == (
        "attachment; filename=\"Kallelse aao.docx\"; filename*=UTF-8''Kallelse%20%22%C3%A5%C3%A4%C3%B6%22.docx"
    )


def test_the_production_cookie_is_bound_to_the_host(make_app):
    app = make_app(production=True)

    assert app.config["SESSION_COOKIE_NAME"].startswith("__Host-")
    assert app.config["SESSION_COOKIE_SECURE"]
    assert app.config["SESSION_COOKIE_HTTPONLY"]
    assert app.config["SESSION_COOKIE_SAMESITE"] == "Lax"


def test_the_menu_holds_only_what_one_may_see(client, sign_in, db_session):
    people.make_association(db_session)
    sign_in(client, Role.ADMINISTRATOR)

    menu = [link.get("href") for link in client.get("/oversikt").tree.iter("a")]

    assert "/diarium" in menu


def test_building_a_url_compiles_nothing(make_app, monkeypatch):
    """Compiling would only move the time of the start to the first requests."""
    rules = [rule for rule in make_app().url_map.iter_rules() if not rule.arguments]

    with monkeypatch.context() as patch:
        patch.delattr(ast, "parse")
        paths = [rule.build({})[1] for rule in rules]

    assert len(paths) > 100
    assert paths == [rule.rule for rule in rules]


def test_every_rule_builds_the_url_that_werkzeug_would(app):
    samples = (7, "å b/?", date(2017, 2, 24))

    def build(builder, rule, values):
        try:
            return builder(rule, **values)
        except (AttributeError, TypeError, ValueError) as error:
            return type(error)

    for rule in app.url_map.iter_rules():
        our_builder, werkzeug_builder = rule._compile_builder(), Rule._compile_builder(rule)
        for sample, query in product(samples, ({}, {"q": ["ö &", 1]}, {"q": []})):
            values = dict.fromkeys(rule.arguments, sample) | query
            assert build(our_builder, rule, values) == build(werkzeug_builder, rule, values)
