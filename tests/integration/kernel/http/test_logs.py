"""A log entry says when, where and for whom, and the error page leads to it."""

import logging
import re
import secrets
from datetime import UTC, datetime, timedelta

import pytest
from gunicorn.config import Config

from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.http import gunicorn_log, logs
from app.kernel.http.authz import PUBLIC, requires
from tests.conftest import create_client
from tests.support import people

pytestmark = pytest.mark.sqlite_only
ENTRY = re.compile(r"(\S+) (\w+) ([\w.]+)\[\d+\] (.*)")


def test_the_error_page_the_header_and_the_log_share_an_id(make_app, caplog, monkeypatch):
    app, token = make_app(), secrets.token_urlsafe(32)

    @requires(PUBLIC)
    def fail(code):
        raise ValueError(f"/prov/{code} {token}\nmaj@alvbygden.example 850709-9805")

    app.add_url_rule("/prov/<code>", "fail", fail)
    monkeypatch.setattr(caplog.handler, "formatter", logs.LogFormatter())
    with app.app_context():
        people.make_association(db.session())
        browser = create_client(app, db.session())
        actor = people.sign_in(db.session(), browser, Role.DIRECTOR)
        page = browser.get("/prov/k0d?namn=Maj", headers={"X-Request-ID": "mitt-eget"})
        next_id = browser.get("/halsa").headers["X-Request-ID"]

    request_id = page.headers["X-Request-ID"]
    assert page.status_code == 500
    assert page.tree.find(".//*[@id='request-id']").text == request_id
    assert request_id not in {"mitt-eget", next_id}
    first, *rest = caplog.text.splitlines()
    at, level, _, entry = ENTRY.fullmatch(first).groups()
    assert abs(datetime.now(UTC) - datetime.fromisoformat(at)) < timedelta(minutes=5)
    assert level == "ERROR"
    assert entry.split()[:4] == [f"request={request_id}", "method=GET", "route=/prov/<code>", f"user={actor.user_id}"]
    assert rest[-2:] == ["    ValueError: /prov/<code> [maskat]", "    [maskat] [maskat: personnummer]"]


def test_a_personal_link_is_masked_in_an_escaped_url_too():
    record = logging.makeLogRecord({"msg": f"/inbjudan/{'k' * 43} ?next=%2Finbjudan%2F{'k' * 43}"})

    assert logs.LogFormatter().format(record).endswith("/inbjudan/[maskat] ?next=%2Finbjudan%2F[maskat]")


def test_gunicorn_writes_the_same_format_without_the_address(capsys, monkeypatch):
    for attribute in ("handlers", "filters"):
        monkeypatch.setattr(logging.getLogger("gunicorn.error"), attribute, [])

    gunicorn_log.Logger(Config()).error("Error handling request %s %s", "GET", "/svara/k0d")

    entry = ENTRY.fullmatch(capsys.readouterr().err.strip())
    assert entry.groups()[1:] == ("ERROR", "gunicorn.error", "Error handling request")
