"""The people of the demonstration at their browsers, and what each request builds and stores."""

import io
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any, NamedTuple
from urllib.parse import urlsplit

import lxml.html
import pytest
from flask import Flask
from flask.testing import FlaskClient
from sqlalchemy import event
from werkzeug.exceptions import HTTPException
from wtforms import FormField

from app.devtools.seed_people import PASSWORD
from app.kernel.database import db
from app.kernel.http.autosave import walk_fields
from app.kernel.http.forms import Form
from tests.integration.kernel.http.rights.people import find_user
from tests.support import people, second_factor
from tests.support.authenticator import Authenticator

WORD = "Qzvik"  # every marker is this word and four letters, as some fields read meaning into digits
LETTERS = "bcfhjmpvwx"  # none of them is an ending that the index takes off
MARKER = re.compile(rf"{WORD}[{LETTERS}]{{4}}", re.IGNORECASE)
OFFICE, ANONYMOUS = "helena", "anonymous"
PEOPLE = (OFFICE, "fatima", "ingrid", "lena", ANONYMOUS)
_ERRORS = "//*[contains(@class, 'error-summary')]//li//text()"


class Upload(NamedTuple):
    name: str
    content: bytes


@dataclass
class Answer:
    """A response, with the forms that the view built and the markers that it committed."""

    address: str
    status: int
    location: str
    tree: Any
    forms: list[Form]
    stored: set[str]

    @property
    def words(self) -> str:
        return " ".join(self.tree.text_content().split())

    @property
    def errors(self) -> str:
        return "" if self.tree is None else " ".join(" ".join(self.tree.xpath(_ERRORS)).split())

    def list_ticks(self, sent: dict[str, Any]) -> list[str]:
        """List the answers to the page's questions about typed text, if one of them has not been sent."""
        keys = [] if self.tree is None else self.tree.xpath("//form//input[@name='reviewed_text']/@value")
        earlier = sent.get("reviewed_text", [])
        return [*earlier, *keys] if set(keys) - set(earlier) else []

    def list_post_forms(self) -> list[Any]:
        return (
            []
            if self.tree is None
            else self.tree.xpath("//main//form[@method='post'] | //dialog//form[@method='post']")
        )


@dataclass
class Browser:
    """Everybody's client, and what is seen of each request from inside."""

    app: Flask
    clients: dict[str, FlaskClient] = field(default_factory=dict)
    forms: list[Form] = field(default_factory=list)
    written: dict[Any, set[str]] = field(default_factory=dict)  # by connection
    committed: set[str] = field(default_factory=set)

    def sign_in(self, *names: str) -> None:
        with self.app.app_context(), db.new_session() as session:
            for name in names or PEOPLE:
                self.clients[name] = FlaskClient(self.app, use_cookies=True)
                if name != ANONYMOUS:
                    people.sign_in(session, self.clients[name], find_user(session, name))

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Note the forms that are built and the markers that are written. Nothing behaves otherwise."""
        build, engine = Form.__init__, self.app.extensions["engine"]

        def note_form(form: Form, *args: Any, **kwargs: Any) -> None:
            build(form, *args, **kwargs)
            self.forms.append(form)

        def note_write(connection: Any, _cursor: Any, statement: str, values: Any, *_: Any) -> None:
            if statement.startswith(("INSERT", "UPDATE")):
                self.written.setdefault(connection, set()).update(map(str.capitalize, MARKER.findall(str(values))))

        listeners = {
            "before_cursor_execute": note_write,
            "commit": lambda connection: self.committed.update(self.written.pop(connection, ())),
            "rollback": lambda connection: self.written.pop(connection, None),
        }
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(Form, "__init__", note_form)
            for name, listener in listeners.items():
                event.listen(engine, name, listener)
            yield
            for name, listener in listeners.items():
                event.remove(engine, name, listener)

    def open(self, who: str, address: str, values: dict[str, Any] | None = None) -> Answer:
        self.forms, self.written, self.committed = [], {}, set()
        method = "GET" if values is None else "POST"
        with self.clients[who].open(address, method=method, data=self._complete(who, values)) as response:
            assert response.status_code != 500, f"{who}: {method} {address} {values}"
            is_page = response.mimetype == "text/html" and not response.location and response.data
            tree = lxml.html.fromstring(response.text) if is_page else None
        rows = {id(f.form) for form in self.forms for _, f in walk_fields(form) if isinstance(f, FormField)}
        forms = [form for form in self.forms if id(form) not in rows]
        return Answer(address, response.status_code, response.location or "", tree, forms, self.committed)

    def _complete(self, who: str, values: dict[str, Any] | None) -> dict[str, Any] | None:
        """Add the password, a code and a new passkey where they are asked for, and open the files."""
        if values is None:
            return None
        values = {n: (io.BytesIO(v.content), v.name) if isinstance(v, Upload) else v for n, v in values.items()}
        for name in [name for name in values if name.endswith("password") and who != ANONYMOUS]:
            with self.app.app_context(), db.new_transaction() as session:
                code = second_factor.code_for(session, find_user(session, who))
            values |= {name: PASSWORD, name.removesuffix("password") + "code": code}
        if "credential" in values:
            token = {"csrf_token": values.get("csrf_token", "")}
            options = self.clients[who].post("/mitt-konto/tvasteg/passnyckel/fraga", data=token)
            values["credential"] = Authenticator("http://127.0.0.1:8000", "127.0.0.1").create(options.text)
        return values

    def find_route(self, address: str, method: str = "GET") -> tuple[str, dict[str, Any]] | None:
        parts = urlsplit(address)
        try:
            return None if parts.netloc or parts.scheme else self.app.url_map.bind("").match(parts.path, method=method)
        except HTTPException:
            return None
