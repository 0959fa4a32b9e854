"""Every GET and POST route lets in exactly those whom table.toml names, on real objects."""

import sqlite3
import tomllib
from contextlib import closing
from datetime import datetime
from itertools import product
from pathlib import Path

import flask
import pytest
from flask.testing import FlaskClient

from app import create_app
from app.devtools.seed_files import one_page_pdf
from app.documents.pdf import libreoffice
from app.kernel.core import clock
from app.kernel.core.actor import is_signed_in, permission
from app.kernel.database import db
from app.kernel.http import web
from app.kernel.http.authz import current_actor
from tests.architecture import shape
from tests.conftest import build_settings, prepare_app
from tests.integration.kernel.http.rights import objects
from tests.integration.kernel.http.rights.people import INVOLVED, STRANGERS, add_strangers, find_user
from tests.integration.kernel.http.rights.test_missing_objects import build_url_with_unknown_ids
from tests.support import demonstration
from tests.support.people import sign_in

TODAY = datetime(2026, 12, 26, 10, 5, tzinfo=clock.STOCKHOLM)
LOGIN, FORBIDDEN, MISSING = REFUSALS = 401, 403, 404
TABLE_FILE = Path(__file__).parent / "table.toml"
TABLE = tomllib.loads(TABLE_FILE.read_text())
CLOSED_BY_MARK = TABLE.pop("closed_by_mark")


def read_table():
    """Return the words of the table for each (endpoint, method); "" stands for both methods."""
    words = {}
    for blueprint, rows in TABLE.items():
        for who, names in rows.items():
            for name, _, method in (route.partition(":") for route in names.split()):
                key = (name if name == blueprint == "health" else f"{blueprint}.{name}"), method
                assert key not in words, f"name {key} only once in {TABLE_FILE}"
                words[key] = set(who.split())
    return words


def list_routes(app):
    return {
        (rule.endpoint, method): rule
        for rule in app.url_map.iter_rules()
        for method in sorted(rule.methods & {"GET", "POST"})
        if rule.endpoint != "static"
    }


def list_endpoints(app, packages):
    """Return the endpoints of some packages, such as "funding/payments"; without any, all endpoints."""
    modules = tuple(f"app.{package.replace('/', '.')}." for package in packages) or ("",)
    return {endpoint for endpoint, view in app.view_functions.items() if view.__module__.startswith(modules)}


class Trial:
    """The demonstration with everybody signed in. What a request changes is undone."""

    def __init__(self, app, connection, snapshot):
        self.app, self.connection, self.snapshot = app, connection, snapshot
        self.words = read_table()
        with app.app_context(), db.new_session() as session:
            objects.add_missing_objects(session)
            users = add_strangers(session)
            users |= {word: find_user(session, key) for word, key in INVOLVED.items()}
            self.clients = {name: FlaskClient(app, use_cookies=True) for name in (*users, "anonymous")}
            for name, user in users.items():
                sign_in(session, self.clients[name], user)
            self.addresses = objects.map_urls_by_endpoint(app, session)
        self.actors = {name: self._read_actor(name) for name in STRANGERS}
        connection.backup(snapshot)
        self.version = self._read_version()

    def _read_actor(self, name):
        with self.clients[name] as client:
            client.get("/mitt-konto")
            return current_actor()

    def _read_version(self):
        return self.connection.execute("PRAGMA data_version").fetchone()

    def ask(self, who, method, path, form):
        """Return the status, with a redirect to the login as 401."""
        with self.clients[who].open(path, method=method, data=form) as response:
            is_login = (response.location or "").startswith("/logga-in")
        if self._read_version() != self.version:
            self.snapshot.backup(self.connection)
            self.version = self._read_version()
        return LOGIN if is_login else response.status_code

    def mark_every_case(self):
        self.connection.execute(objects.MARK_CASES)
        self.connection.commit()
        self.connection.backup(self.snapshot)

    def list_readers(self, endpoint, people):
        def reads(who):
            return any(self.ask(who, "GET", path, None) == 200 for path in self.addresses[endpoint])

        return set(filter(reads, people))

    def find_faults(self, endpoint, method, rule):
        words = self.words.get((endpoint, method)) or self.words.get((endpoint, ""))
        if not words:
            return [f"{endpoint} {method}: is not in the table"]
        required = self.app.view_functions[endpoint].permission
        if "anyone" in words:
            return [] if required.allows(None) else [f"{endpoint} {method}: needs a login"]
        paths = self.addresses.get(endpoint) or [build_url_with_unknown_ids(rule)]
        forms = objects.FORMS.get(endpoint, [{}]) if method == "POST" else [None]
        requests = list(product(paths, forms))

        def find_way_in(who, candidates):
            answers = ((self.ask(who, method, *request), request) for request in candidates)
            return next((answer for answer in answers if answer[0] not in REFUSALS), (None, None))

        allowed = [name for name, roles in STRANGERS.items() if roles & words]
        faults = []
        for who in (*allowed, *sorted(words & INVOLVED.keys())):
            status, request = find_way_in(who, requests)
            if status is None or status >= 500:
                faults.append(f"{endpoint} {method}: {who} gets {status or 'nowhere'}")
            else:
                requests.sort(key=lambda other, request=request: other != request)
        for who in (name for name in STRANGERS if name not in allowed):
            # Whoever the route's own check turns away is turned away from every object alike.
            is_admitted = required.allows(self.actors[who])
            status, request = find_way_in(who, requests if is_admitted else requests[:1])
            if status is not None:
                faults.append(f"{endpoint} {method}: {who} is let in ({status} at {request})")
        return faults


def skip_repeated_work(app, patch):
    """Do once what thousands of requests would do alike: read a login, and draw a refusal."""
    load_user, render_error = app.login_manager.user_callback, web._render_error
    logins, drawn = {}, set()

    def load_once(token):  # every change to a login or a seat is undone before the next request
        if token not in logins:
            logins[token] = load_user(token), flask.g.get("login"), flask.g.get("limited_login")
        user, flask.g.login, flask.g.limited_login = logins[token]
        return user

    def render_once(code, **values):
        key = code, current_actor(), flask.request.method
        if key in drawn:
            return "", values.get("status") or code
        response = render_error(code, **values)
        drawn.add(key)
        return response

    patch.setattr(app.login_manager, "_user_callback", load_once)
    patch.setattr(web, "_render_error", render_once)


@pytest.fixture(scope="module")
def trial(tmp_path_factory, pytestconfig):
    folder = tmp_path_factory.mktemp("rights")
    url, file = demonstration.create_empty_database(folder)
    app = create_app(build_settings(url, folder, given=frozenset()))  # a trial, which has the most routes
    prepare_app(app)
    app.config["WTF_CSRF_METHODS"] = set()
    (folder / "files").mkdir()
    is_partial = bool(pytestconfig.getoption("--rights-of"))
    demonstration.install_demo(app, file, folder / "files", TODAY, may_be_old=is_partial)
    with (
        clock.frozen_at(TODAY),
        closing(sqlite3.connect(file)) as connection,
        closing(sqlite3.connect(":memory:")) as snapshot,
        pytest.MonkeyPatch.context() as patch,
    ):
        skip_repeated_work(app, patch)
        patch.setattr(libreoffice, "to_preview_pdf", lambda _content: one_page_pdf("Exempel"))
        yield Trial(app, connection, snapshot)
    app.extensions["engine"].dispose()


def test_the_table_names_every_route_and_nothing_else(app):
    words, routes = read_table(), list_routes(app)
    unlisted = [key for key in routes if key not in words and (key[0], "") not in words]
    assert not unlisted, f"say who may use {unlisted}, under the blueprint's heading in {TABLE_FILE}"
    gone = {endpoint for endpoint, _ in words} - {key[0] for key in routes}
    assert not gone, f"there are no routes {sorted(gone)}: take them out of {TABLE_FILE}"
    known_roles = {"anyone", *INVOLVED}.union(*STRANGERS.values())
    assert set().union(*words.values()) <= known_roles, f"use only the words of people.py in {TABLE_FILE}"
    assert set(CLOSED_BY_MARK["routes"].split()) <= list_endpoints(app, ()), (
        f"take the route that is gone out of closed_by_mark in {TABLE_FILE}"
    )


def test_a_packages_part_of_the_table_is_its_own_routes(app):
    assert list_endpoints(app, ["decisions/per_capsulam"]) == {e for e in app.view_functions if "per_capsulam." in e}
    assert list_endpoints(app, [*shape.packages(), "kernel"]) == set(app.view_functions)


@pytest.mark.slow
def test_every_route_lets_in_those_of_the_table_and_nobody_else(trial, monkeypatch, pytestconfig):
    routes = list_routes(trial.app)
    chosen = list_endpoints(trial.app, pytestconfig.getoption("--rights-of"))
    faults = [fault for key, rule in routes.items() if key[0] in chosen for fault in trial.find_faults(*key, rule)]
    advice = (
        f"Correct the view's permission, or {TABLE_FILE}. If somebody who may use a route gets nowhere, "
        "give it a real object and form in objects.py beside the table."
    )
    assert faults == [], "\n".join([*faults, advice])

    trial.mark_every_case()
    readers, others = {"administrator", "auditor", "owner"}, {"substitute", "another applicant"}
    for endpoint in sorted(chosen.intersection(CLOSED_BY_MARK["routes"].split())):
        assert trial.list_readers(endpoint, readers | others) == readers, endpoint

    # The same test finds a route that is opened too far, and an object that is not checked.
    key = "registry.close_case", "POST"
    opened = permission("test.opened", is_signed_in)
    monkeypatch.setattr(trial.app.view_functions[key[0]], "permission", opened)
    assert trial.find_faults(*key, routes[key])
    key = "applications.workspace", "GET"
    monkeypatch.setattr(type(opened), "allows", lambda _self, actor, _obj=None: actor is not None)
    assert any("another applicant" in fault for fault in trial.find_faults(*key, routes[key]))
