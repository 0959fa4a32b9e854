"""A seeded walk through the pages: it follows links, submits forms and collects server errors and failed checks."""

import logging
import random
import re
import sqlite3
import traceback
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, closing, contextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from http import HTTPStatus
from itertools import cycle
from typing import Any, cast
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
from tests.support.walk_values import Typist, list_buttons, list_figures, list_inputs, open_uploads

ANONYMOUS = "anonymous"
START_PAGES = ("/", "/oversikt")
_MAX_REDIRECTS = 5
_SUBMIT_SHARE = 0.6  # of the steps, while there are forms that the person has not submitted
LOCK, _CONFIRM = "minutes.do_freeze", "confirmations.confirm"
_MEETING = re.compile(r"/sammantraden/[\d-]{10}")
_FORMS_PER_ERRAND = (2, 7)  # the fewest and the most
_PAGES_PER_FORM = 4  # that an errand opens before it gives up looking for one
_REPEAT_SHARE = 0.5  # of the entries that are accepted
_CORRECTION_SHARE = 0.5  # of the repeats
_NO_FORM, _BUTTON, _FIELDS, _FIGURES = 0.02, 1.0, 3.0, 12.0  # how strongly a page or a form draws an errand
_ATTEMPTS = 3  # at one form, each with new values in the fields that were refused
_ERRANDS_START = timedelta(hours=4)  # after the clock's time, so that the day's meeting has hours to place things in
_PAUSE = timedelta(minutes=2)  # between two forms; longer than Klubba remembers a double click


@dataclass(frozen=True)
class Submission:
    """A form that has been sent, as a check gets it."""

    person: str
    address: str
    route: str
    values: Mapping[str, Any]
    status: int


Check = Callable[[Session, Submission], None]  # raises AssertionError when something is wrong


@dataclass
class Report:
    """What a walk did. ``faults`` holds the first occurrence of each distinct fault."""

    seed: int
    steps: int = 0
    submissions: int = 0
    repeats: int = 0
    locks: int = 0
    form_addresses: set[str] = field(default_factory=set)
    form_routes: set[str] = field(default_factory=set)
    faults: dict[str, str] = field(default_factory=dict)

    def __str__(self) -> str:
        return (
            f"seed {self.seed}: {self.steps} steps, {self.submissions} submissions to "
            f"{len(self.form_addresses)} form addresses ({len(self.form_routes)} routes), "
            f"{self.repeats} repeats, {self.locks} locked minutes, {len(self.faults)} faults"
        )


@dataclass
class _Visitor:
    """One person's browser, and the links and forms that it has come across, by route."""

    name: str
    client: FlaskClient
    links: dict[str, dict[str, None]] = field(default_factory=dict)
    forms: dict[str, tuple[str, Element]] = field(default_factory=dict)
    uses: Counter[str] = field(default_factory=Counter)


@dataclass(frozen=True)
class _Offer:
    """One button of a form, on the page at ``page``."""

    page: str
    address: str
    kind: str  # the route and the button, which are the same for every row that has the form
    form: Element
    pressed: dict[str, str]


class _ErrorLog(logging.Handler):
    """Keeps the last exception that the application logged."""

    error: BaseException | None = None

    def emit(self, record: logging.LogRecord) -> None:
        if record.exc_info:
            self.error = record.exc_info[1]

    @contextmanager
    def listening(self) -> Iterator[None]:
        self.error = None
        logger = logging.getLogger("app")
        logger.addHandler(self)
        try:
            yield
        finally:
            logger.removeHandler(self)


def _is_readable(page: Page) -> bool:
    return page.mimetype == "text/html" and not page.location and bool(page.data)


def _is_within(address: str, subject: tuple[str, ...]) -> bool:
    return any(f"{urlsplit(address).path}/".startswith(f"{start}/") for start in subject)


def _read_step(form: Element) -> list[str]:
    """One route may take several forms; their buttons and hidden steps tell them apart."""
    return [control.get("value", "") for control in form.iter() if control.get("name") == "do"][:1]


def _suits_errand(offer: _Offer) -> bool:
    """The walk knows no password, and an errand saves the questions and the lock for its end."""
    needs_password = any(control.get("type") == "password" for control in list_inputs(offer.form))
    return not needs_password and not offer.kind.startswith((LOCK, _CONFIRM))


def _rate(form: Element) -> float:
    if list_figures(form):
        return _FIGURES
    return _FIELDS if list_inputs(form) else _BUTTON


class Walker:
    """Walks as several people in turn. The same seed on the same data takes the same steps.

    ``weights`` gives each person's share of the steps, by the part of the e-mail before the @. A step is one request
    with its redirects. ``walk`` goes everywhere and keeps what it writes. ``run_errands`` stays with one subject at a
    time, since a contradiction takes several entries about the same thing, and undoes them afterwards.
    """

    def __init__(self, app: Flask, seed: int, weights: Mapping[str, int], checks: Sequence[Check] = ()) -> None:
        self._app, self._weights, self._checks = app, weights, checks
        self._random = random.Random(seed)
        self._typist = Typist(self._random)
        self._urls = app.url_map.bind("localhost")
        self._log = _ErrorLog()
        self._uses: Counter[str] = Counter()
        self._draws: Counter[str] = Counter()  # the errands' own count, or the walk would avoid their pages
        self._interest: dict[str, float] = {}  # of each route that an errand has opened
        self._opened: set[str] = set()  # the subjects' own pages, once their links are known
        self._errand: list[str] | None = None  # what the present errand has sent
        self._visitors = [_Visitor(name, FlaskClient(app, Page)) for name in weights]
        self.report = Report(seed)
        for visitor in self._visitors:
            self._sign_in(visitor)
            for address in START_PAGES:
                self._add_link(visitor, address)

    def walk(self, steps: int) -> Report:
        last_step = self.report.steps + steps
        while self.report.steps < last_step:
            self._step(self._random.choices(self._visitors, list(self._weights.values()))[0])
        return self.report

    def run_errands(self, steps: int, person: str, subjects: Sequence[tuple[str, ...]]) -> Report:
        """Take the subjects in turn. Each is some pages and all below them; the first may name a meeting to lock."""
        last_step = self.report.steps + steps
        visitor = _Visitor(person, FlaskClient(self._app, Page))
        for subject in cycle(subjects):
            if self.report.steps >= last_step:
                break
            with self._undoing_errand(), clock.frozen_at(clock.now() + _ERRANDS_START):
                self._sign_in(visitor)
                self._run_errand(visitor, subject)
        return self.report

    @contextmanager
    def _undoing_errand(self) -> Iterator[None]:
        """Restore the database afterwards, so that minutes can be locked again and a fault has a short history."""
        file = self._app.extensions["engine"].url.database
        with closing(sqlite3.connect(file)) as database, closing(sqlite3.connect(":memory:")) as saved:
            database.backup(saved)
            self._errand = []
            yield
            self._errand = None
            saved.backup(database)

    def _run_errand(self, visitor: _Visitor, subject: tuple[str, ...]) -> None:
        """Enter a few forms about a subject, some of them twice, and then lock its minutes."""
        for address in subject:
            if address not in self._opened and self._route(address, "GET"):
                self._opened.add(address)
                self._add_link(visitor, address)
                self._request(visitor, "GET", address)
        with ExitStack() as pauses:
            for _ in range(self._random.randint(*_FORMS_PER_ERRAND)):
                pauses.enter_context(clock.frozen_at(clock.now() + _PAUSE))
                offer = self._find_offer(visitor, subject)
                entry = offer and self._enter(visitor, offer)
                if offer and entry and self._random.random() < _REPEAT_SHARE:
                    pauses.enter_context(clock.frozen_at(clock.now() + _PAUSE))
                    self._repeat(visitor, offer, entry)
            if meeting := _MEETING.match(subject[0]):
                self._lock(visitor, f"{meeting[0]}/las")

    def _find_offer(self, visitor: _Visitor, subject: tuple[str, ...]) -> _Offer | None:
        """Open the subject's pages until one has a form. Prefer the kinds that are little used, or ask for figures."""
        for _ in range(_PAGES_PER_FORM):
            pages = {
                route: within
                for route, addresses in visitor.links.items()
                if (within := [address for address in addresses if _is_within(address, subject)])
            }
            route = self._draw({route: self._interest.get(route, _FIELDS) for route in pages})
            offers = self._open_offers(visitor, self._random.choice(pages[route]))
            offers = [offer for offer in offers if _is_within(offer.address, subject) and _suits_errand(offer)]
            interests = {offer.kind: _rate(offer.form) for offer in offers}
            self._interest[route] = max(interests.values(), default=self._interest.get(route, 0) / 2 + _NO_FORM)
            if offers:
                chosen = self._draw(interests)
                return self._random.choice([offer for offer in offers if offer.kind == chosen])
        return None

    def _draw(self, interests: Mapping[str, float]) -> str:
        (kind,) = self._random.choices(list(interests), [each / (1 + self._draws[k]) for k, each in interests.items()])
        self._draws[kind] += 1
        return kind

    def _enter(self, visitor: _Visitor, offer: _Offer) -> dict[str, Any] | None:
        """Fill in a form, and correct the fields that are refused. Return what was typed, if it was accepted."""
        entry = self._typist.choose_entry(offer.form)
        for _ in range(_ATTEMPTS):
            status, page = self._press(visitor, offer, entry)
            if status < HTTPStatus.BAD_REQUEST:
                return entry
            corrections = (
                self._typist.answer_errors(offer.form, page, entry)
                if status == HTTPStatus.UNPROCESSABLE_CONTENT
                else {}
            )
            if not corrections:
                break
            entry |= corrections
        return None

    def _repeat(self, visitor: _Visitor, offer: _Offer, entry: dict[str, Any]) -> None:
        """Open the form's page again and type the same, or the same with one figure or choice changed."""
        for again in self._open_offers(visitor, offer.page):
            if (again.address, again.kind) == (offer.address, offer.kind):
                change = (
                    self._typist.choose_correction(again.form, entry)
                    if self._random.random() < _CORRECTION_SHARE
                    else {}
                )
                self.report.repeats += 1
                self._press(visitor, again, entry | change)
                return

    def _lock(self, visitor: _Visitor, address: str) -> None:
        """Confirm every question on the lock page, and lock the minutes unless the page stops it."""
        offers = self._open_offers(visitor, address)
        questions = [offer for offer in offers if self._route(offer.address, "POST") == _CONFIRM]
        for question in questions:
            self._press(visitor, question, {}, follows=False)
        for offer in self._open_offers(visitor, address) if questions else offers:
            if self._route(offer.address, "POST") == LOCK:
                status, _page = self._press(visitor, offer, {})
                self.report.locks += status == HTTPStatus.SEE_OTHER

    def _open_offers(self, visitor: _Visitor, address: str) -> list[_Offer]:
        """Open a page, and list the buttons of its main part that post."""
        _status, page = self._request(visitor, "GET", address)
        if not _is_readable(page):
            return []
        offers = []
        for form in (form for main in page.tree.iter("main") for form in main.iter("form")):
            for button in list_buttons(form) if form.get("method") == "post" else ():
                action = button.get("formaction") or form.get("action", "")
                action = urljoin(page.request.full_path, action).partition("#")[0]
                pressed = {name: button.get("value", "")} if (name := button.get("name")) else {}
                if route := self._route(action, "POST"):
                    kind = re.sub(r"\d+", "", f"{route} {_read_step(form)} {pressed}")
                    offers.append(_Offer(address, action, kind, form, pressed))
        return offers

    def _press(
        self, visitor: _Visitor, offer: _Offer, entry: dict[str, Any], *, follows: bool = True
    ) -> tuple[int, Page]:
        return self._post(visitor, offer.address, form_values(offer.form) | entry | offer.pressed, follows=follows)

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
        values, buttons = self._typist.fill_in(form), list_buttons(form)
        if buttons and (name := (button := self._random.choice(buttons)).get("name")):
            values[name] = button.get("value", "")
        if form.get("method") != "post":
            self._request(visitor, "GET", urlsplit(address).path, values)
        elif self._route(address, "POST") == LOCK:
            self._lock(visitor, address)
        else:
            self._post(visitor, address, values)

    def _post(
        self, visitor: _Visitor, address: str, values: dict[str, Any], *, follows: bool = True
    ) -> tuple[int, Page]:
        status, page = self._request(visitor, "POST", address, values, follows=follows)
        route = self._route(address, "POST") or ""
        self.report.submissions += 1
        self.report.form_addresses.add(urlsplit(address).path)
        self.report.form_routes.add(route)
        self._run_checks(Submission(visitor.name, address, route, values, status))
        if route == "accounts.logout":
            self._sign_in(visitor)
            visitor.forms.clear()  # their CSRF tokens ended with the login
        return status, page

    def _run_checks(self, submission: Submission) -> None:
        for check in self._checks:
            with self._app.app_context(), Session(self._app.extensions["engine"]) as session:
                try:
                    check(session, submission)
                except AssertionError as error:
                    self._add_fault(f"{check.__name__}: {error}", str(submission))

    def _request(
        self,
        visitor: _Visitor,
        method: str,
        address: str,
        values: dict[str, Any] | None = None,
        *,
        follows: bool = True,
    ) -> tuple[int, Page]:
        """Send a request and follow its redirects. Return the status of the first answer, and the last page."""
        sent = {name: value for name, value in (values or {}).items() if name != "csrf_token"}
        description = f"{visitor.name}: {method} {address} {sent or ''}"
        payload = {"data" if method == "POST" else "query_string": open_uploads(values)} if values else {}
        self.report.steps += 1
        with self._log.listening():
            page = cast("Page", visitor.client.open(address, method=method, buffered=True, **payload))
            status = page.status_code
            for _ in range(_MAX_REDIRECTS if follows else 0):
                if not page.location or not self._route(page.location, "GET"):
                    break
                address = page.location.partition("#")[0]
                page = cast("Page", visitor.client.get(address, buffered=True))
        if self._errand is not None and method == "POST" and status < HTTPStatus.BAD_REQUEST:
            self._errand.append(description)
        if page.status_code == HTTPStatus.INTERNAL_SERVER_ERROR:
            self._add_server_error(f"{description} (at {address})")
        elif _is_readable(page):
            self._collect_links_and_forms(visitor, address, page)
        return status, page

    def _add_server_error(self, description: str) -> None:
        error = self._log.error
        frames = traceback.extract_tb(error.__traceback__) if error else []
        app_frames = [frame for frame in frames if "site-packages" not in frame.filename][-5:]
        place = f"{app_frames[-1].filename}:{app_frames[-1].lineno}" if app_frames else description
        details = f"{description}\n{''.join(traceback.format_list(app_frames))}{error!r}"
        self._add_fault(f"500 {type(error).__name__} at {place}", details)

    def _add_fault(self, title: str, details: str) -> None:
        history = ["The errand's accepted forms:", *self._errand] if self._errand else []
        self.report.faults.setdefault(title, "\n".join([f"step {self.report.steps}, {details}", *history]))

    def _collect_links_and_forms(self, visitor: _Visitor, address: str, page: Page) -> None:
        for link in page.tree.iter("a"):
            self._add_link(visitor, link.get("href", "").partition("#")[0])
        forms = {form.get("id"): form for form in page.tree.iter("form")}
        for control in page.tree.findall(".//*[@form]"):  # it stands outside the form that it belongs to
            forms[control.get("form")].append(control)
        for form in page.tree.iter("form"):
            action = urljoin(address, form.get("action", "")).partition("#")[0]
            method = form.get("method", "get").upper()
            if route := self._route(action, method):
                visitor.forms[f"{method} {route} {_read_step(form)}"] = action, form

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
