"""A real token server over HTTPS, whose tokens a mail server of ours lets in (RFC 6749 4.4)."""

import json
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs

from app.config import OAuthSettings
from tests.support.smtp import HOST, Postbox

SECRET = "hemligt & väl förvarat"


@dataclass
class TokenServer:
    """The token server's settings and behaviour, and the requests it has received."""

    settings: OAuthSettings
    asked: list[dict[str, str]] = field(default_factory=list)
    refusal: str = ""  # the error_description of a refusal, to any secret
    lifetime: int = 3600  # seconds


@contextmanager
def running_token_server(box: Postbox) -> Iterator[TokenServer]:
    """Run a token server whose tokens the mail server ``box`` accepts."""

    class Counter(BaseHTTPRequestHandler):
        """Answers one question for a token."""

        def do_POST(self) -> None:
            """Issue a token if the client secret is correct."""
            length = int(self.headers["Content-Length"])
            form = {name: field_value for name, (field_value,) in parse_qs(self.rfile.read(length).decode()).items()}
            office.asked.append(form)
            if office.refusal or form["client_secret"] != SECRET:
                description = office.refusal or "AADSTS7000215: Invalid client secret provided."
                self._answer(401, {"error": "invalid_client", "error_description": description})
                return
            token = f"token-{len(office.asked)}"
            box.tokens.add(token)
            self._answer(200, {"access_token": token, "expires_in": office.lifetime})

        def _answer(self, code: int, facts: dict[str, object]) -> None:
            content = json.dumps(facts).encode()
            self.send_response(code)
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content)

        def log_message(self, *_: object) -> None:
            """Stay silent."""

    server = ThreadingHTTPServer((HOST, 0), Counter)
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    box.authority.issue_cert(HOST).configure_cert(context)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    address = f"https://{HOST}:{server.server_port}/token"
    office = TokenServer(OAuthSettings(client_id="klubba", client_secret=SECRET, token_url=address))
    serving = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
    serving.start()
    try:
        yield office
    finally:
        server.shutdown()
        serving.join()
        server.server_close()
