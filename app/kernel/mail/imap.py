"""Reads one folder over IMAP, with verified TLS. It is opened read-only, so nothing at the server changes."""

import imaplib
import re
import socket
import ssl
import threading
import unicodedata
from base64 import b64decode, b64encode
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass
from datetime import date, datetime
from email.utils import parsedate_to_datetime
from typing import Any

from app.config import ImapSettings
from app.kernel.core import clock, tls
from app.kernel.mail.imap_errors import (
    LOGIN_RETRY_DELAY,
    MailboxError,
    explain_refused_folder,
    explain_refused_login,
    recognise_reply,
)
from app.kernel.mail.smtp import TokenSource, explain_cert_error
from app.kernel.mail.smtp_errors import HaltedError
from app.kernel.text.cleaning import clean_line

_CONNECTION_ERRORS = (OSError, ValueError, imaplib.IMAP4.error)
_MAX_LITERAL = 64 * 1024 * 1024  # bytes; more than is ever asked for
_MAX_REPLY = 300  # characters of a server's reply in a message
_MONTHS = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
_SIZE = re.compile(rb"RFC822\.SIZE (\d+)")
_ARRIVAL = re.compile(rb'INTERNALDATE "([^"]+)"')
_LISTED_FOLDER = re.compile(rb'\((?P<flags>[^)]*)\) \S+ "?(?P<name>.*?)"?')
_UNSEEN = re.compile(rb"\(UNSEEN (\d{1,9})\)", re.IGNORECASE)
_JUNK_NAME = re.compile(r"(inbox.)?(junk( e-?mail)?|spam|skräppost)", re.IGNORECASE)  # where no flag says it


@dataclass(frozen=True, slots=True)
class Timeouts:
    """In seconds. ``session`` ends a server that keeps answering a little at a time."""

    reply: float = 30
    session: float = 600


@dataclass(frozen=True, slots=True)
class Arrival:
    """What the server knows about a message. Some servers only estimate the size."""

    at: datetime
    size: int


class _Client(imaplib.IMAP4):
    def __init__(self, mailbox: ImapSettings, connection: socket.socket) -> None:
        self._connection = connection
        super().__init__(mailbox.host, mailbox.port)

    def _create_socket(self, _timeout: float | None) -> socket.socket:
        return self._connection

    def read(self, size: int) -> bytes:
        if size > _MAX_LITERAL:
            raise self.abort(f"an answer of {size} bytes")
        return super().read(size)


class Folder:
    """An open folder. Every method may raise MailboxError."""

    def __init__(self, client: imaplib.IMAP4, mailbox: ImapSettings) -> None:
        self._client, self._mailbox = client, mailbox
        status, reply = client.select(_quote_folder(mailbox.folder), readonly=True)
        if status != "OK":
            refusal = _format_reply(reply)
            raise recognise_reply(refusal, mailbox) or explain_refused_folder(
                refusal, mailbox, list(_map_folder_flags(client))
            )
        self.uid_validity = int(client.response("UIDVALIDITY")[1][-1] or 0)
        self._next_uid = int(client.response("UIDNEXT")[1][-1] or 0)  # an old server does not tell
        self._is_empty = reply[-1] in {None, b"0"}

    def will_reuse(self, uid: int) -> bool:
        """A server that is restored from a backup may give out a UID again without changing UIDVALIDITY."""
        return 0 < self._next_uid <= uid

    def find_last_uid(self) -> int:
        """Return a UID that every later message will exceed."""
        return self._next_uid - 1 if self._next_uid else max(self._search("UID", "*"), default=0)

    def list_uids_after(self, uid: int) -> list[int]:
        # A range always includes the last message, even if that is below its start.
        return [later_uid for later_uid in self._search("UID", f"{uid + 1}:*") if later_uid > uid]

    def list_uids_since(self, day: date, *, first_uid: int, last_uid: int) -> list[int]:
        """List the messages in a range that arrived on or after a day, in the server's time zone."""
        if first_uid > last_uid:
            return []
        return self._search("UID", f"{first_uid}:{last_uid}", "SINCE", f"{day.day}-{_MONTHS[day.month - 1]}-{day.year}")

    def find_arrival(self, uid: int) -> Arrival | None:
        """Return None if the message has left the folder."""
        lines = self._ask("FETCH", str(uid), "(INTERNALDATE RFC822.SIZE)")
        reply = b" ".join(line for line in lines if isinstance(line, bytes))
        size, arrival = _SIZE.search(reply), _ARRIVAL.search(reply)
        if size and arrival:
            return Arrival(_parse_moment(arrival[1]), int(size[1]))
        if uid in self._search("UID", str(uid)):
            raise MailboxError(f"{self._mailbox.host} lämnar inte ut ett av meddelandena.")
        return None

    def fetch(self, uid: int, *, limit: int, only_headers: bool = False) -> bytes:
        """Return at most ``limit`` bytes from the start of a message."""
        lines = self._ask("FETCH", str(uid), f"(BODY.PEEK[{'HEADER' if only_headers else ''}]<0.{limit}>)")
        for line in lines:
            if isinstance(line, tuple):
                return bytes(line[1])
        raise MailboxError(f"{self._mailbox.host} lämnar inte ut ett av meddelandena.")

    def count_unread_junk(self) -> int | None:
        """Count the unread messages in the mailbox's junk folders (RFC 6154). A failure gives None, not an error."""
        counts = []
        for name, flags in _map_folder_flags(self._client).items():
            is_junk = rb"\junk" in flags or _JUNK_NAME.fullmatch(name)
            if not is_junk or name == self._mailbox.folder:
                continue
            with suppress(*_CONNECTION_ERRORS):
                _, reply = self._client.status(_quote_folder(name), "(UNSEEN)")
                if unseen := _UNSEEN.search(reply[-1] or b""):
                    counts.append(int(unseen[1]))
        return sum(counts) if counts else None

    def _search(self, *criteria: str) -> list[int]:
        lines = [] if self._is_empty else self._ask("SEARCH", *criteria)
        return sorted({int(word) for line in lines if line for word in line.split() if word.isdigit()})

    def _ask(self, command: str, *arguments: str) -> list[Any]:
        host = self._mailbox.host
        try:
            status, reply = self._client.uid(command, *arguments)
        except _CONNECTION_ERRORS as error:
            refusal = _format_reply([error])
            reason = f"{host} avbröt hämtningen eller slutade svara. ({refusal})"
            raise recognise_reply(refusal, self._mailbox) or MailboxError(reason) from error
        if status != "OK":
            refusal = _format_reply(reply)
            reason = f"{host} lämnar inte ut meddelandena. Svaret var: {refusal}"
            raise recognise_reply(refusal, self._mailbox) or MailboxError(reason)
        return reply


@contextmanager
def open_folder(mailbox: ImapSettings, tokens: TokenSource, timeouts: Timeouts) -> Iterator[Folder]:
    """Connect, log in and open the folder; raises MailboxError."""
    with ExitStack() as stack:
        try:
            client = _connect(mailbox, timeouts, stack)
            _log_in(client, mailbox, tokens)
            folder = Folder(client, mailbox)
        except _CONNECTION_ERRORS as error:
            recognised = recognise_reply(_format_reply([error]), mailbox)  # imaplib raises on BAD and BYE
            raise recognised or MailboxError(_explain_connection_error(error, mailbox)) from error
        yield folder
        with suppress(*_CONNECTION_ERRORS):
            client.logout()


def _connect(mailbox: ImapSettings, timeouts: Timeouts, stack: ExitStack) -> imaplib.IMAP4:
    try:
        context = tls.create_client_context(mailbox.ca_file)
    except OSError as error:
        raise MailboxError(f"KLUBBA_IMAP_CA_FILE ska vara en PEM-fil med certifikat. ({error})") from error
    connection = stack.enter_context(socket.create_connection((mailbox.host, mailbox.port), timeouts.reply))
    # TLS takes over the socket, so the watchdog needs a handle of its own.
    watchdog = threading.Timer(timeouts.session, _cut, [stack.enter_context(connection.dup())])
    watchdog.daemon = True
    watchdog.start()
    stack.callback(watchdog.cancel)
    if not mailbox.uses_starttls:
        connection = stack.enter_context(context.wrap_socket(connection, server_hostname=mailbox.host))
    client = _Client(mailbox, connection)
    stack.callback(_close, client)
    if mailbox.uses_starttls:
        if "STARTTLS" not in client.capabilities:
            raise MailboxError(
                f"{mailbox.host} erbjuder inte STARTTLS på port {mailbox.port}, och e-post hämtas bara krypterad. "
                "Ange KLUBBA_IMAP_SECURITY=tls och den port som hör till, oftast 993."
            )
        client.starttls(context)
    return client


def _cut(connection: socket.socket) -> None:
    with suppress(OSError):
        connection.shutdown(socket.SHUT_RDWR)


def _close(client: imaplib.IMAP4) -> None:
    with suppress(OSError):
        client.shutdown()


def _log_in(client: imaplib.IMAP4, mailbox: ImapSettings, tokens: TokenSource) -> None:
    try:
        if mailbox.password:
            _log_in_with_password(client, mailbox)
        else:
            _log_in_with_token(client, mailbox, tokens)
    except HaltedError as error:  # no token
        raise MailboxError(str(error), LOGIN_RETRY_DELAY) from error
    except imaplib.IMAP4.abort:
        raise
    except imaplib.IMAP4.error as error:
        refusal = _format_reply(list(error.args))
        recognised = recognise_reply(refusal, mailbox)
        raise recognised or explain_refused_login(refusal, mailbox, tokens.oauth.client_id) from error


def _log_in_with_password(client: imaplib.IMAP4, mailbox: ImapSettings) -> None:
    """Prefer PLAIN, which unlike LOGIN can carry å, ä and ö."""
    if "AUTH=PLAIN" in client.capabilities or not f"{mailbox.username}{mailbox.password}".isascii():
        _authenticate(client, "PLAIN", f"\0{mailbox.username}\0{mailbox.password}")
    else:
        client.login(_quote(mailbox.username), mailbox.password)


def _log_in_with_token(client: imaplib.IMAP4, mailbox: ImapSettings, tokens: TokenSource) -> None:
    """A rejected token may have been revoked, so it is renewed once."""
    try:
        _authenticate(client, "XOAUTH2", f"user={mailbox.username}\x01auth=Bearer {tokens.get_token()}\x01\x01")
    except imaplib.IMAP4.abort:
        raise
    except imaplib.IMAP4.error as error:
        if recognise_reply(str(error), mailbox):  # no fault of the token
            raise
        _authenticate(client, "XOAUTH2", f"user={mailbox.username}\x01auth=Bearer {tokens.renew_token()}\x01\x01")


def _authenticate(client: imaplib.IMAP4, mechanism: str, credentials: str) -> None:
    # A server that refuses a token first sends the reason, and waits for an empty answer.
    answers = iter([unicodedata.normalize("NFC", credentials).encode("utf-8", "surrogateescape")])
    client.authenticate(mechanism, lambda _challenge: next(answers, b""))


def _explain_connection_error(error: Exception, mailbox: ImapSettings) -> str:
    host, port = mailbox.host, mailbox.port
    ports = "Port 993 hör ihop med KLUBBA_IMAP_SECURITY=tls, och port 143 med starttls."
    match error:
        case ssl.SSLCertVerificationError():
            return f"{explain_cert_error(error, host, prefix='KLUBBA_IMAP')} ({error.verify_message})"
        case ssl.SSLError():
            return f"Det gick inte att tala TLS med {host} på port {port}. {ports} ({error.reason or error})"
        case socket.gaierror():
            return f"Det går inte att hitta servern {host}. Kontrollera KLUBBA_IMAP_HOST."
        case ConnectionRefusedError():
            return (
                f"{host} tar inte emot förbindelser på port {port}. Kontrollera KLUBBA_IMAP_HOST och "
                "KLUBBA_IMAP_PORT, och att servern är i gång."
            )
        case TimeoutError():
            return f"{host} svarar inte på port {port}. En brandvägg kan stoppa trafiken. {ports}"
    return f"{host} bröt förbindelsen, eller talar inte IMAP på port {port}. ({_format_reply([error])})"


def _format_reply(parts: list[Any]) -> str:
    words = (part.decode(errors="replace") if isinstance(part, bytes) else str(part) for part in parts if part)
    return clean_line(" ".join(words)[:_MAX_REPLY])


def _parse_moment(text: bytes) -> datetime:
    """Read "17-Jul-2026 02:44:25 +0200". What is unreadable or in the future counts as now."""
    now = clock.now()
    with suppress(ValueError, TypeError, OverflowError):
        return min(parsedate_to_datetime(text.decode().replace("-", " ", 2).replace("-0000", "+0000")), now)
    return now


def _map_folder_flags(client: imaplib.IMAP4) -> dict[str, list[bytes]]:
    """Return each folder's flags, in lower case, by its name, as far as the server lists them."""
    flags = {}
    with suppress(*_CONNECTION_ERRORS):
        for line in client.list()[1]:
            text, literal_name = line if isinstance(line, tuple) else (line, b"")
            if listed := _LISTED_FOLDER.fullmatch(text or b""):
                name = literal_name or re.sub(rb"\\(.)", rb"\1", listed["name"])
                flags[_decode_folder(name)] = listed["flags"].lower().split()
    return flags


def _decode_folder(name: bytes) -> str:
    def decode(run: re.Match[str]) -> str:
        padded = run[1] + "=" * (-len(run[1]) % 4)
        return b64decode(padded, b"+,").decode("utf-16-be") or "&"

    return _format_reply([re.sub(r"&([\w+,]*)-", decode, name.decode(errors="replace"))])


def _quote(text: str) -> str:
    return '"' + re.sub(r'(["\\])', r"\\\1", text) + '"'


def _quote_folder(name: str) -> str:
    """Write a name in IMAP's own UTF-7 (RFC 3501, 5.1.3): "Ärenden" is "&AMQ-renden"."""

    def encode(run: re.Match[str]) -> str:
        return f"&{b64encode(run[0].encode('utf-16-be'), b'+,').decode().rstrip('=')}-"

    return _quote(re.sub(r"[^ -~]+", encode, unicodedata.normalize("NFC", name).replace("&", "&-")))
