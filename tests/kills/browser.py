"""A minimal HTTP client that reads a page, submits its form and returns the response."""

from dataclasses import dataclass
from io import BytesIO
from typing import Any
from urllib.error import HTTPError
from urllib.parse import urlencode, urljoin
from urllib.request import HTTPCookieProcessor, HTTPRedirectHandler, Request, build_opener

from lxml import html
from werkzeug.datastructures import FileStorage, MultiDict
from werkzeug.test import encode_multipart


class UnclearError(Exception):
    """The connection broke before a response, so it is unknown whether the form was saved."""


@dataclass(frozen=True)
class FormResponse:
    """The server's response to a submitted form."""

    status: int
    text: str

    @property
    def saved(self) -> bool:
        """Whether the response is a redirect, which means that everything was stored."""
        return self.status in {302, 303}


class _NoRedirectHandler(HTTPRedirectHandler):
    def redirect_request(self, *_: Any) -> None:
        return None


class Browser:
    """One person's browser, with cookies. ``post_to`` is another node that gets its forms."""

    def __init__(self, address: str, *, post_to: str = "") -> None:
        self.address, self.post_to = address, post_to or address
        self.opener = build_opener(HTTPCookieProcessor(), _NoRedirectHandler())

    def send(self, path: str, action: str = "", file: bytes = b"", **fields: str) -> FormResponse:
        """Open a page, fill in the form whose address holds ``action``, and send it."""
        page = self.ask(path)
        for form in html.fromstring(page.text or "<p></p>").forms:
            target = urljoin(self.post_to + path, form.action or path)
            if form.method == "POST" and action in target and not target.endswith("/logga-ut"):
                unchanged_fields = [pair for pair in form.form_values() if pair[0] not in fields]
                values = [*unchanged_fields, *fields.items()]
                if not file:
                    return self.ask(target, urlencode(values).encode())
                upload = ("file", FileStorage(BytesIO(file), "bilaga.bin"))
                boundary, body = encode_multipart(MultiDict([*values, upload]))
                headers = {"Content-Type": f'multipart/form-data; boundary="{boundary}"'}
                return self.ask(target, body, headers)
        return FormResponse(max(page.status, 404), f"no form {action} on {path}")

    def download(self, path: str) -> bytes:
        with self.opener.open(urljoin(self.address, path), timeout=60) as response:
            return response.read()

    def ask(self, url: str, data: bytes | None = None, headers: dict[str, str] | None = None) -> FormResponse:
        """Send a request; raise UnclearError if the connection breaks."""
        request = Request(urljoin(self.address, url), data, headers or {})
        try:
            with self.opener.open(request, timeout=60) as response:
                return FormResponse(response.status, response.read().decode())
        except HTTPError as error:
            with error:
                return FormResponse(error.code, error.read().decode())
        except OSError as error:  # refused, reset, broken off
            raise UnclearError(str(error)) from error
