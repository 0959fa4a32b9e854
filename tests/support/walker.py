"""A seeded walk through the pages: it follows links, submits forms and collects server errors."""

import io
import logging
import random
import traceback
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any
from urllib.parse import urljoin, urlsplit
from xml.etree.ElementTree import Element

from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.exceptions import HTTPException

from app.association.accounts.models import User
from app.kernel.core import clock
from tests.support import people
from tests.support.html_client import Page, form_values

ANONYMOUS = "anonymous"
START_PAGES = ("/", "/oversikt")
_SERVER_ERROR = 500
_MAX_REDIRECTS = 5
_SUBMIT_SHARE = 0.6  # of the steps, while there are forms that the person has not submitted

_TEXTS = ("Östra ängen", "Se över hyran.\n\n- före juni\n- efter juni", "bevilja 20 000 kr")
_NUMBERS = ("0", "1", "7", "45", "2018", "2019", "100 000")
_BAD_VALUES = (
    *("", " ", "-5", "1,5", "²", "1e9", "9" * 10, "9" * 25, "NaN", "12 %"),
    *("0001-01-01", "9999-12-31", "2018-02-30", "24.61", "a@", "å" * 400),
    *("<b>&\"'", "{{ 1 }} {0} %s", "rad\x00bruten", "😀", "19121212-1212"),
)
_FILES = (
    ("tom.pdf", b""),
    ("trasig.pdf", b"%PDF-1.7\n"),
    ("trasig.docx", b"PK\x03\x04"),
    ("tabell.csv", "Konto;Belopp\n3010;1 000\nå;\n".encode()),
    ("anteckning.txt", b"En anteckning."),
)


@dataclass(frozen=True)
class Submission:
    """A form that has been sent, as a check gets it."""

    person: str
    address: str
    values: Mapping[str, Any]
    status: int


Check = Callable[[Session, Submission], None]  # raises AssertionError when something is wrong


@dataclass
class Report:
    """What a walk did. ``faults`` holds the first occurrence of each distinct fault."""

    seed: int
    steps: int = 0
    submissions: int = 0
    form_addresses: set[str] = field(default_factory=set)
    form_routes: set[str] = field(default_factory=set)
    faults: dict[str, str] = field(default_factory=dict)

    def __str__(self) -> str:
        return (
            f"seed {self.seed}: {self.steps} steps, {self.submissions} submissions to "
            f"{len(self.form_addresses)} form addresses ({len(self.form_routes)} routes), "
            f"{len(self.faults)} faults"
        )


@dataclass
class _Visitor:
    """One person's browser, and the links and forms that it has come across, by route."""

    name: str
    client: FlaskClient
    links: dict[str, dict[str, None]] = field(default_factory=dict)
    forms: dict[str, tuple[str, Element]] = field(default_factory=dict)
    uses: Counter[str] = field(default_factory=Counter)


class _ErrorLog(logging.Handler):
    """Keeps the last exception that the application logged."""

    error: BaseException | None = None

    def emit(self, record: logging.LogRecord) -> None:
        if record.exc_info:
            self.error = record.exc_info[1]


class Walker:
    """Walks as several people in turn. The same seed on the same data takes the same steps.

    ``weights`` gives each person's share of the steps, by the part of the e-mail before the @.
    """

    def __init__(self, app: Flask, seed: int, weights: Mapping[str, int], checks: Sequence[Check] = ()) -> None:
        self._app, self._weights, self._checks = app, weights, checks
        self._random = random.Random(seed)
        self._urls = app.url_map.bind("localhost")
        self._log = _ErrorLog()
        self._uses: Counter[str] = Counter()
        self._visitors = [_Visitor(name, FlaskClient(app, Page)) for name in weights]
        self.report = Report(seed)
        for visitor in self._visitors:
            self._sign_in(visitor)
            for address in START_PAGES:
                self._add_link(visitor, address)

    def walk(self, steps: int) -> Report:
        logger = logging.getLogger("app")
        logger.addHandler(self._log)
        try:
            for _ in range(steps):
                self.report.steps += 1
                self._step(self._random.choices(self._visitors, list(self._weights.values()))[0])
        finally:
            logger.removeHandler(self._log)
        return self.report

    def _sign_in(self, visitor: _Visitor) -> None:
        if visitor.name == ANONYMOUS:
            return
        with self._app.app_context(), Session(self._app.extensions["engine"]) as session:
            user = session.scalar(select(User).where(User.email.startswith(f"{visitor.name}@")))
            if user is not None:  # the walk may have changed the address
                people.sign_in(session, visitor.client, user)

    def _step(self, visitor: _Visitor) -> None:
        has_new_form = any(not visitor.uses[key] for key in visitor.forms)
        share = _SUBMIT_SHARE if has_new_form else _SUBMIT_SHARE / 2
        if visitor.forms and self._random.random() < share:
            self._submit(visitor, *visitor.forms[self._pick_least_used(visitor, visitor.forms)])
        else:
            addresses = visitor.links[self._pick_least_used(visitor, visitor.links)]
            self._request(visitor, "GET", self._random.choice(list(addresses)))

    def _pick_least_used(self, visitor: _Visitor, keys: Mapping[str, object]) -> str:
        """Prefer what this person has not tried, and then what nobody has."""
        key = min(keys, key=lambda k: (visitor.uses[k], self._uses[k], self._random.random()))
        visitor.uses[key] += 1
        self._uses[key] += 1
        return key

    def _submit(self, visitor: _Visitor, address: str, form: Element) -> None:
        values = self._fill_in(form)
        if form.get("method") != "post":
            self._request(visitor, "GET", urlsplit(address).path, values)
            return
        status = self._request(visitor, "POST", address, values)
        self.report.submissions += 1
        self.report.form_addresses.add(urlsplit(address).path)
        self.report.form_routes.add(self._route(address, "POST") or "")
        self._run_checks(Submission(visitor.name, address, values, status))
        if self._route(address, "POST") == "accounts.logout":
            self._sign_in(visitor)
            visitor.forms.clear()  # their CSRF tokens ended with the login

    def _run_checks(self, submission: Submission) -> None:
        for check in self._checks:
            with self._app.app_context(), Session(self._app.extensions["engine"]) as session:
                try:
                    check(session, submission)
                except AssertionError as error:
                    self._add_fault(f"{check.__name__}: {error}", str(submission))

    def _fill_in(self, form: Element) -> dict[str, Any]:
        """Return the prefilled values: as they are, with plausible changes, or with a bad one."""
        values = form_values(form)
        controls = [control for control in form.iter() if control.get("name") and "disabled" not in control.attrib]
        buttons = [control for control in form.iter("button") if control.get("type") != "button"]
        inputs = [c for c in controls if c.tag != "button" and c.get("type") != "hidden"]
        manner = self._random.choice(("prefilled", "plausible", "plausible", "bad", "bad"))
        for control in inputs if manner != "prefilled" else ():
            name = control.attrib["name"]
            change_share = 2 / max(len(inputs), 4) if values.get(name) else 8 / max(len(inputs), 10)
            if self._random.random() < change_share:
                values[name] = self._plausible_value(control)
        if manner == "bad" and inputs:
            values[self._random.choice(inputs).attrib["name"]] = self._random.choice(_BAD_VALUES)
        if buttons and (name := (button := self._random.choice(buttons)).get("name")):
            values[name] = button.get("value", "")
        return values

    def _plausible_value(self, control: Element) -> Any:
        name, kind, choose = control.attrib["name"], control.get("type"), self._random.choice
        if control.tag == "select":
            return choose([option.get("value", "") for option in control.iter("option")] or [""])
        if kind in {"checkbox", "radio"}:
            return choose([control.get("value", "on")] * 3 + [[]] * (kind == "checkbox"))
        if kind == "file":
            filename, content = choose(_FILES)
            return io.BytesIO(content), filename
        return self._plausible_text(name, control)

    def _plausible_text(self, name: str, control: Element) -> str:
        choose = self._random.choice
        hints = " ".join(control.attrib.values()).lower() + " ".join(control.attrib)
        if "date" in hints or name.endswith(("_on", "day", "deadline", "valid_from", "valid_to")):
            return str(clock.today() + timedelta(days=choose((-400, -20, -1, 0, 0, 9, 40, 400))))
        if name.endswith("_at"):
            return choose(("09.00", "13:30", "23.59"))
        if "mail" in hints:
            return f"person{self._random.randrange(50)}@klubba.example"
        return choose(_NUMBERS if "numeric" in hints or "decimal" in hints else _TEXTS)

    def _request(self, visitor: _Visitor, method: str, address: str, values: dict[str, Any] | None = None) -> int:
        """Send a request, follow its redirects, and return the status of the first answer."""
        sent = {name: value for name, value in (values or {}).items() if name != "csrf_token"}
        description = f"{visitor.name}: {method} {address} {sent or ''}"
        payload = {"data" if method == "POST" else "query_string": values} if values else {}
        self._log.error = None
        page = visitor.client.open(address, method=method, buffered=True, **payload)
        status = page.status_code
        for _ in range(_MAX_REDIRECTS):
            if not page.location or not self._route(page.location, "GET"):
                break
            address = page.location.partition("#")[0]
            page = visitor.client.get(address, buffered=True)
        if page.status_code == _SERVER_ERROR:
            self._add_server_error(f"{description} (at {address})")
        elif page.mimetype == "text/html" and not page.location and isinstance(page, Page):
            self._collect_links_and_forms(visitor, address, page)
        return status

    def _add_server_error(self, description: str) -> None:
        error = self._log.error
        frames = traceback.extract_tb(error.__traceback__) if error else []
        app_frames = [frame for frame in frames if "site-packages" not in frame.filename][-5:]
        place = f"{app_frames[-1].filename}:{app_frames[-1].lineno}" if app_frames else description
        details = f"{description}\n{''.join(traceback.format_list(app_frames))}{error!r}"
        self._add_fault(f"500 {type(error).__name__} at {place}", details)

    def _add_fault(self, title: str, details: str) -> None:
        self.report.faults.setdefault(title, f"step {self.report.steps}, {details}")

    def _collect_links_and_forms(self, visitor: _Visitor, address: str, page: Page) -> None:
        for link in page.tree.iter("a"):
            self._add_link(visitor, link.get("href", "").partition("#")[0])
        for form in page.tree.iter("form"):
            action = urljoin(address, form.get("action", "")).partition("#")[0]
            method = form.get("method", "get").upper()
            if route := self._route(action, method):
                # One route may take several forms; their buttons and hidden steps tell them apart.
                steps = [c.get("value", "") for c in form.iter() if c.get("name") == "do"]
                visitor.forms[f"{method} {route} {steps[:1]}"] = action, form

    def _add_link(self, visitor: _Visitor, address: str) -> None:
        if address.startswith("/") and (route := self._route(address, "GET")):
            visitor.links.setdefault(route, {})[address] = None

    def _route(self, address: str, method: str) -> str | None:
        """Return the endpoint of an address of this application, or None for any other."""
        parts = urlsplit(address)
        if parts.netloc or parts.scheme:
            return None
        try:
            return str(self._urls.match(parts.path, method=method)[0])
        except HTTPException:
            return None
