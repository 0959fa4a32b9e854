"""A test client that lints every page and detects changes a view did not commit."""

import contextvars
import re
import secrets
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import cached_property
from itertools import count
from typing import Any, cast
from urllib.parse import urlsplit
from xml.etree.ElementTree import Element

from flask import Flask, g
from flask.testing import FlaskClient
from itsdangerous import URLSafeTimedSerializer
from sqlalchemy import event
from sqlalchemy.orm import Session
from werkzeug.exceptions import HTTPException, MethodNotAllowed, NotFound
from werkzeug.routing import RequestRedirect
from werkzeug.test import TestResponse

from tests.support import page_lint

_SERVER_ERROR = 500
_WHOLE_DATE = re.compile(r'<span class="nowrap">([\d-]{10})</span>')  # reads as part of its sentence
_TOKEN = re.compile(rb'name="csrf_token" value="[^"]*"')
_NUMBER = re.compile(rb"([0-9][0-9]*)")  # a pattern that begins with a class, not a repeat, is searched faster


class Page(TestResponse):
    """A test response with helpers for reading its HTML."""

    @cached_property
    def tree(self) -> Element:
        """Return the parsed page; a strict parser has looked at it when it was new."""
        return page_lint.parse(_WHOLE_DATE.sub(r"\1", self.text))

    @property
    def heading(self) -> str:
        """Return the text of the H1."""
        return page_lint.text_of(next(self.tree.iter("h1")))

    @property
    def words(self) -> str:
        """Return the text of the main part with single spaces (hard spaces become plain)."""
        main = next(self.tree.iter("main"), self.tree)
        return page_lint.text_of(main)

    def value(self, name: str) -> str | None:
        """Return what the first field with this name holds (input, textarea or select)."""
        for element in self.tree.iter():
            if element.get("name") != name:
                continue
            if element.tag == "textarea":
                return (element.text or "").removeprefix("\n")
            if element.tag == "select":
                chosen = [o for o in element.iter("option") if "selected" in o.attrib]
                return chosen[0].get("value") if chosen else None
            return element.get("value", "")
        return None

    @property
    def open_row(self) -> str:
        """Return the words of the item or § that is open."""
        (row,) = (li for li in self.tree.iter("li") if "entry-open" in li.get("class", ""))
        return " ".join(" ".join(row.itertext()).split())

    def form(self, action: str | None = None) -> dict[str, Any]:
        """Return what a browser would send from the form with this action.

        Without an action: the first POST of the open row, the main part, or the whole page, except a private note.
        """
        opened = [li for li in self.tree.iter("li") if "entry-open" in li.get("class", "")]
        scopes = [*opened, *self.tree.iter("main"), self.tree]
        forms = [form for scope in scopes for form in scope.iter("form")]
        for form in forms:
            if not action and "rough-note" in form.get("class", ""):
                continue
            is_match = form.get("action") == action if action else form.get("method") == "post"
            if is_match:
                return form_values(form)
            for button in form.iter("button") if action else ():
                if button.get("formaction") == action:
                    pressed = {button.get("name"): button.get("value")} if button.get("name") else {}
                    return form_values(form) | pressed
        raise AssertionError(f"no form {action or ''} on {self.request.path}")


def get_version_number(form_data: dict[str, Any]) -> int:
    """Return the number of the version in a form, or in an answer to autosave."""
    return int(str(form_data["version"]).partition(" ")[0])


def form_values(form: Element) -> dict[str, Any]:
    values: dict[str, Any] = {}
    for element in form.iter():
        name, kind = element.get("name"), element.get("type")
        if not name or "disabled" in element.attrib:
            continue
        if element.tag == "textarea":
            value = (element.text or "").removeprefix("\n")
        elif element.tag == "select":
            options = list(element.iter("option"))
            chosen = [o for o in options if "selected" in o.attrib] or options[:1]
            value = chosen[0].get("value", "") if chosen else ""
        elif element.tag == "input" and kind not in {"submit", "button", "file", "image"}:
            if kind in {"checkbox", "radio"} and "checked" not in element.attrib:
                continue
            value = element.get("value", "on" if kind in {"checkbox", "radio"} else "")
        else:
            continue
        if name in values:
            earlier = values[name] if isinstance(values[name], list) else [values[name]]
            values[name] = [*earlier, value]
        else:
            values[name] = value
    return values


_SHARED_SESSION = threading.RLock()  # clients in several threads use the one session of their test


class HtmlClient(FlaskClient):
    """Commits the test's session, sends the request, lints the page and expires the session."""

    foreign_words = False
    prepared: Callable[[], Session | None] = staticmethod(lambda: None)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.response_wrapper = Page

    def open(self, *args: Any, **kwargs: Any) -> Page:  # type: ignore[override]
        """Send one request in a context of its own, as a server would."""
        kwargs.setdefault("buffered", True)
        session = self.prepared()
        if session is not None:
            with _SHARED_SESSION:
                session.commit()
        response = contextvars.Context().run(super().open, *args, **kwargs)
        if session is not None:
            with _SHARED_SESSION:
                session.expire_all()
        uncommitted: list[str] = self.application.extensions.pop("left_uncommitted", [])
        assert not uncommitted, f"{response.request.path} left uncommitted: {uncommitted}"
        readers: list[str] = self.application.extensions.pop("read_under_lock", [])
        assert not readers, f"{response.request.path} parses under the write lock; use db.reading_ahead: {readers}"
        if response.status_code < _SERVER_ERROR and response.mimetype == "text/html":
            self._lint_page(cast("Page", response))
        return cast("Page", response)

    def post(self, *args: Any, **kwargs: Any) -> Page:
        """Send a POST with the CSRF token of this client's session."""
        if not kwargs.pop("without_token", False):
            kwargs["headers"] = {"X-CSRFToken": self.token(), **dict(kwargs.get("headers") or {})}
        return super().post(*args, **kwargs)  # type: ignore[return-value]

    def token(self) -> str:
        """Return a CSRF token that the application accepts from this client."""
        session = self.prepared()
        if session is not None:
            with _SHARED_SESSION:
                session.commit()
        with self.session_transaction() as cookie_session:
            raw = cookie_session.setdefault("csrf_token", secrets.token_hex(20))
        key = self.application.config["WTF_CSRF_SECRET_KEY"]
        return str(URLSafeTimedSerializer(key, salt="wtf-csrf-token").dumps(raw))

    @contextmanager
    def foreign_words_allowed(self) -> Iterator[None]:
        """Do not look for English words inside the block (hostile data, quoted names)."""
        self.foreign_words = True
        try:
            yield
        finally:
            self.foreign_words = False

    def _lint_page(self, response: Page) -> None:
        # A redirect's little page is the library's own and never shown.
        if response.location or not response.data:
            return
        page = hash((_hash_without_numbers(response.data), self.foreign_words))
        faultless: set[int] = self.application.extensions.setdefault("faultless_pages", set())
        if page in faultless:
            return
        problems = page_lint.list_problems(
            response.text, resolves=build_route_resolver(self.application), foreign_words=self.foreign_words
        )
        assert not problems, f"{response.request.path}:\n  " + "\n  ".join(problems)
        faultless.add(page)


def _hash_without_numbers(html: bytes) -> int:
    """Thousands of pages are the same but for days, rows and tokens.

    Each number is known by its first place, so that a page with the same id twice is not taken for one without.
    """
    parts = _NUMBER.split(_TOKEN.sub(b"csrf_token", html))
    numbers = parts[1::2]
    places = dict(zip(dict.fromkeys(numbers), count(), strict=False))
    return hash((*parts[::2], *map(places.get, numbers)))


def build_route_resolver(app: Flask) -> Callable[[str, str], bool]:
    """Return a function that says whether the application has a route for a path and method."""
    adapter = app.url_map.bind("localhost")

    def resolves(address: str, method: str) -> bool:
        parts = urlsplit(address)
        if parts.netloc:
            return True
        try:
            adapter.match(parts.path, method=method)
        except RequestRedirect:
            return method == "GET"
        except NotFound, MethodNotAllowed, HTTPException:
            return False
        return True

    return resolves


@event.listens_for(Session, "after_flush")
def _flushed(session: Session, _context: Any) -> None:
    session.info["flushed"] = True


@event.listens_for(Session, "after_commit")
@event.listens_for(Session, "after_rollback")
def _settled(session: Session) -> None:
    session.info.pop("flushed", None)


def watch_for_uncommitted(app: Flask) -> None:
    """Note at the end of each request what its session still held."""

    @app.teardown_request
    def record_uncommitted(_error: BaseException | None) -> None:
        session: Session | None = g.get("db_session")
        if session is None:
            return
        uncommitted = [repr(row) for row in [*session.new, *session.deleted]]
        uncommitted += [repr(row) for row in session.dirty if session.is_modified(row)]
        if session.info.pop("flushed", False):
            uncommitted.append("rows that were flushed")
        if uncommitted:
            app.extensions.setdefault("left_uncommitted", []).extend(uncommitted)
