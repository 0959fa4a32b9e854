"""A real SMTP server on this machine, with certificates of an authority of its own."""

import asyncio
import email
import socket
import ssl
import threading
from base64 import b64decode
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from email import policy
from email.message import EmailMessage
from pathlib import Path
from typing import Any

import trustme
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from flask import Flask

from app.config import Settings

HOST = "127.0.0.1"


@dataclass
class Postbox:
    """What the server received, and how it behaves."""

    port: int = 0
    ca_file: str = ""
    authority: trustme.CA = field(default_factory=trustme.CA)
    received: list[EmailMessage] = field(default_factory=list)
    answer: str = "250 OK"
    refuses: dict[str, str] = field(default_factory=dict)  # answers to senders and recipients
    reached: list[list[str]] = field(default_factory=list)  # the addresses of each letter
    at_quit: str = "221 Bye"
    hangs_up: bool = False  # after the letter, before the answer
    peers: set[Any] = field(default_factory=set)  # one for each connection that brought letters
    tokens: set[str] = field(default_factory=set)  # that XOAUTH2 lets in
    hold: threading.Event | None = None
    hold_recipient: threading.Event | None = None
    asked: threading.Event = field(default_factory=threading.Event)
    arrived: threading.Event = field(default_factory=threading.Event)
    over_tls: list[bool] = field(default_factory=list)
    login: tuple[bytes, bytes] = (b"klubba", b"hemligt")
    logins: list[tuple[bytes, bytes]] = field(default_factory=list)

    async def handle_MAIL(self, _server: Any, _session: Any, envelope: Any, address: str, options: Any) -> str:
        """Take a sender, unless told to refuse it."""
        if address in self.refuses:
            return self.refuses[address]
        envelope.mail_from = address
        envelope.mail_options.extend(options)
        return "250 OK"

    async def handle_RCPT(self, _server: Any, _session: Any, envelope: Any, address: str, _options: Any) -> str:
        """Take a recipient, unless told to refuse it."""
        self.asked.set()
        if self.hold_recipient is not None:
            await asyncio.to_thread(self.hold_recipient.wait)
        if address in self.refuses:
            return self.refuses[address]
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_QUIT(self, _server: Any, _session: Any, _envelope: Any) -> str:
        """Say goodbye, or what the test wants."""
        return self.at_quit

    async def auth_XOAUTH2(self, server: Any, args: list[str]) -> AuthResult:
        """Let in who shows one of the tokens for the one mailbox (Microsoft's XOAUTH2)."""
        auth_string = b64decode(args[1]).decode()
        if auth_string in {f"user=klubba@klubba.se\x01auth=Bearer {token}\x01\x01" for token in self.tokens}:
            return AuthResult(success=True)
        await server.challenge_auth("eyJzdGF0dXMiOiI0MDEifQ==", encode_to_b64=False)
        return AuthResult(success=False, handled=False)

    async def handle_DATA(self, server: Any, session: Any, envelope: Any) -> str:
        """Take one mail; wait before answering when told to hold."""
        message = email.message_from_bytes(envelope.content, policy=policy.default)
        assert isinstance(message, EmailMessage)
        self.peers.add(session.peer)
        self.reached.append(envelope.rcpt_tos)
        self.over_tls.append(server.transport.get_extra_info("ssl_object") is not None)
        if self.answer.startswith("250"):
            self.received.append(message)
        self.arrived.set()
        if self.hold is not None:
            await asyncio.to_thread(self.hold.wait)
        if self.hangs_up:
            server.transport.abort()
        return self.answer

    def check_login(self, _server: Any, _session: Any, _envelope: Any, _mechanism: str, credentials: Any) -> AuthResult:
        """Record the login attempt, and accept only the configured credentials."""
        self.logins.append((credentials.login, credentials.password))
        return AuthResult(success=self.logins[-1] == self.login, handled=False)

    @property
    def ids(self) -> list[str]:
        """Return the Message-IDs in the order of arrival."""
        return [str(message["Message-ID"]) for message in self.received]


@contextmanager
def serving(folder: Path, *, security: str, name: str = HOST, **more: Any) -> Iterator[Postbox]:
    """Run a server with ``starttls``, ``tls`` or ``none``; its certificate is for ``name``."""
    box = Postbox(port=_free_port(), ca_file=str(folder / f"ca-{name}.pem"))
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    box.authority.issue_cert(name).configure_cert(context)
    box.authority.cert_pem.write_to_path(box.ca_file)
    options: dict[str, Any] = {"authenticator": box.check_login, "enable_SMTPUTF8": True, **more}
    if security == "starttls":
        options |= {"tls_context": context, "require_starttls": True}
    elif security == "tls":
        options |= {"ssl_context": context}
    controller = Controller(box, hostname=HOST, port=box.port, ready_timeout=60, **options)
    controller.start()
    try:
        yield box
    finally:
        if box.hold is not None:
            box.hold.set()
        controller.stop()


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind((HOST, 0))
        return int(probe.getsockname()[1])


@contextmanager
def silent_server() -> Iterator[int]:
    """Give the port of a server that takes every connection and never says a word."""
    with socket.socket() as listening:
        listening.bind((HOST, 0))
        listening.listen()
        yield int(listening.getsockname()[1])


def build_smtp_settings(app: Flask, box: Postbox, security: str = "starttls", **values: Any) -> Settings:
    """Return the application's settings with this server for its mail."""
    return replace(
        app.extensions["settings"],
        smtp_host=HOST,
        smtp_port=box.port,
        smtp_security=security,
        smtp_ca_file=box.ca_file,
        **values,
    )
