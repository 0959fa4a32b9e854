"""One conversation with an SMTP server: reached over TLS, logged in to, each letter answered."""

import hmac
import json
import re
import smtplib
import socket
import ssl
import unicodedata
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta
from email.message import EmailMessage
from http.client import HTTPException
from typing import NoReturn, Self
from urllib.error import HTTPError
from urllib.parse import urlencode
from urllib.request import HTTPSHandler, Request, build_opener

from app.config import OAuthSettings, Settings
from app.kernel import clock, mail_states
from app.kernel.mail import problems
from app.kernel.mail.letters import Envelope, Mailer, WholeHeadings, envelope
from app.kernel.mail.problems import HaltedError, LaterError, MailError, RefusedError, Reply

_IMPLICIT_TLS = 465  # RFC 8314
_EXPIRED, _NOT_YET = 10, 9
_OTHER_NAME = {62, 64}
_REST = timedelta(minutes=30)  # a wrong password that is repeated can lock the account
LOST = (OSError, ValueError, smtplib.SMTPException)
"""What is raised when a connection breaks; ValueError when TLS had ended already."""


class _Client(smtplib.SMTP):
    """A client that connects quickly or not at all, but waits for a busy server's greeting."""

    def __init__(self, settings: Settings, connect: float, greeting: float) -> None:
        self._wanted = settings
        self._connect_within = connect
        super().__init__(settings.smtp_host, settings.smtp_port, timeout=greeting)

    def _get_socket(self, host: str, port: int, timeout: float) -> socket.socket:
        made = socket.create_connection((host, port), self._connect_within)
        if self._wanted.smtp_security == "tls":
            made = trusted(self._wanted).wrap_socket(made, server_hostname=host)
        made.settimeout(timeout)
        return made


def trusted(settings: Settings) -> ssl.SSLContext:
    """Return what verifies the server: the given authority, else those that the system knows."""
    try:
        return ssl.create_default_context(cafile=settings.smtp_ca_file or None)
    except OSError as error:
        raise HaltedError(
            f"SMTP_CA_FILE ska vara en PEM-fil med certifikat. Det gick inte att läsa "
            f"{settings.smtp_ca_file}. ({error})"
        ) from error


def connect(settings: Settings, connecting: float, greeting: float) -> smtplib.SMTP:
    """Return a client that has greeted, over TLS where that is asked for.

    Raises:
        HaltedError: with what somebody who looks after the installation has to do.
    """
    try:
        client = _Client(settings, connecting, greeting)
        try:
            _secure(client, settings)
        except BaseException:
            client.close()
            raise
    except LOST as error:
        raise HaltedError(_cause_words(error, settings)) from error
    return client


def _secure(client: smtplib.SMTP, settings: Settings) -> None:
    client.ehlo_or_helo_if_needed()
    if settings.smtp_security == "starttls":
        if not client.has_extn("starttls"):
            raise HaltedError(
                f"{settings.smtp_host} erbjuder inte STARTTLS på port {settings.smtp_port}, och "
                "brev lämnas bara krypterade. Ange SMTP_SECURITY=tls och den port som hör till, "
                f"oftast {_IMPLICIT_TLS}."
            )
        client.starttls(context=trusted(settings))
        client.ehlo_or_helo_if_needed()


def _cause_words(error: Exception, settings: Settings) -> str:
    """Return the cause and what to do about it."""
    host, port = settings.smtp_host, settings.smtp_port
    match error:
        case ssl.SSLCertVerificationError():
            return f"{_certificate(error, host)} ({error.reason}: {error.verify_message})"
        case ssl.SSLError():
            return (
                f"Det gick inte att tala TLS med {host} på port {port}. Port 587 och 25 hör ihop "
                f"med SMTP_SECURITY=starttls, port {_IMPLICIT_TLS} med SMTP_SECURITY=tls. "
                f"({error.reason or error})"
            )
        case socket.gaierror():
            return (
                f"Det går inte att hitta servern {host}. Kontrollera SMTP_HOST, och att maskinen "
                "når en namnserver."
            )
        case ConnectionRefusedError():
            return (
                f"{host} tar inte emot förbindelser på port {port}. Kontrollera SMTP_HOST och "
                "SMTP_PORT, och att servern är i gång."
            )
        case smtplib.SMTPResponseException():
            reply = Reply.of(error.smtp_code, error.smtp_error)
            return f"{host} tar inte emot förbindelser från den här maskinen. Svaret var: {reply}"
    also = (
        f" Port {_IMPLICIT_TLS} hör ihop med SMTP_SECURITY=tls."
        if port == _IMPLICIT_TLS and settings.smtp_security != "tls"
        else " Servern kan vara överbelastad, eller så stoppar en brandvägg trafiken."
    )
    return f"{host} svarar inte på port {port}.{also}"


def _certificate(error: ssl.SSLCertVerificationError, host: str) -> str:
    if error.verify_code in _OTHER_NAME:
        return f"Certifikatet gäller inte för {host}. Ange i SMTP_HOST det namn som det gäller för."
    if error.verify_code in {_EXPIRED, _NOT_YET}:
        return (
            f"Certifikatet för {host} gäller inte i dag. Den som sköter servern behöver förnya det."
        )
    return (
        f"Certifikatet för {host} kommer från en utfärdare som maskinen inte känner. Ange "
        "utfärdarens certifikat i SMTP_CA_FILE."
    )


_TIMEOUT = 20
_MOST = 1 << 20
_BEFORE = timedelta(minutes=5)  # a token is renewed so long before it expires


class TokenSource:
    """Gives the token that the mail server wants, and fetches a new one when it is about to end."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._token = ""
        self._until: datetime | None = None

    def token(self) -> str:
        """Return a token that still holds; raises HaltedError when there is none to get."""
        if self._until is None or clock.now() >= self._until:
            return self.renewed()
        return self._token

    def renewed(self) -> str:
        """Return a new token, whatever is said of the one that is kept."""
        self._token, lifetime = self._ask()
        self._until = clock.now() + max(lifetime - _BEFORE, lifetime / 2)
        return self._token

    def _ask(self) -> tuple[str, timedelta]:
        oauth = self._settings.smtp_oauth
        form = {
            "grant_type": "client_credentials",
            "client_id": oauth.client_id,
            "scope": oauth.scope,
            "client_secret": oauth.client_secret,
        }
        asked = Request(oauth.token_url, urlencode(form).encode())  # noqa: S310 -- https, says Settings
        try:
            trusted = ssl.create_default_context()
            if self._settings.smtp_ca_file:
                trusted.load_verify_locations(self._settings.smtp_ca_file)
            opener = build_opener(HTTPSHandler(context=trusted))
            with opener.open(asked, timeout=_TIMEOUT) as answer:
                found = json.loads(answer.read(_MOST))
            lifetime = timedelta(seconds=int(found.get("expires_in") or 0))
            return str(found["access_token"]), lifetime
        except HTTPError as error:
            raise HaltedError(_oauth_refused(error, oauth), rest=_REST) from error
        except (OSError, HTTPException, ValueError, KeyError, TypeError) as error:
            raise HaltedError(
                f"Det gick inte att hämta en inloggning från {oauth.token_url}. Kontrollera "
                f"SMTP_OAUTH_TOKEN_URL, och att maskinen når adressen. ({error})"
            ) from error


def _oauth_refused(error: HTTPError, oauth: OAuthSettings) -> str:
    """Return why no token was given; Microsoft's numbers are those that an office meets."""
    try:
        told = json.loads(error.read(_MOST))
        answer = f"{told['error']}: {told.get('error_description', '')}".splitlines()[0][:300]
    except (OSError, ValueError, KeyError, TypeError):
        answer = str(error)
    if "AADSTS7000222" in answer:
        why = "Appens hemlighet har gått ut. Skapa en ny och ange den i SMTP_OAUTH_CLIENT_SECRET."
    elif "invalid_client" in answer:
        why = (
            "Appens hemlighet godtas inte. Ange hemlighetens värde, inte dess "
            "id, i SMTP_OAUTH_CLIENT_SECRET."
        )
    else:
        why = (
            f"Inloggningen för appen {oauth.client_id} nekades. Kontrollera SMTP_OAUTH_TENANT, "
            "SMTP_OAUTH_CLIENT_ID och SMTP_OAUTH_SCOPE."
        )
    return f"{why} Svaret var: {answer}"


_LOGIN_GO_ON = 334
_WEAK = {504, 534}  # this mechanism will not do, another may
_REFUSED = 535


def log_in(server: smtplib.SMTP, settings: Settings, tokens: TokenSource | None) -> None:
    """Log in when the settings say how.

    Raises:
        HaltedError: when the server does not let us in.
        OSError, smtplib.SMTPException: when the conversation breaks.
    """
    if tokens is None and not settings.smtp_username:
        return
    offered = server.esmtp_features.get("auth", "").upper().split()
    try:
        if tokens is not None:
            _with_token(server, settings, tokens, offered)
        else:
            _with_password(server, settings, offered)
    except (OSError, smtplib.SMTPException) as error:
        raise HaltedError(f"{settings.smtp_host} bröt förbindelsen under inloggningen.") from error


def _with_password(server: smtplib.SMTP, settings: Settings, offered: list[str]) -> None:
    """Use the first way that the server offers; a refused password is not tried in other ways."""
    reply = None
    for name, way in _WAYS.items():
        if name in offered:
            reply = way(server, _bytes(settings.smtp_username), _bytes(settings.smtp_password))
            if reply.good:
                return
            if reply.code not in _WEAK:
                break
    if reply is None:
        _not_offered(settings, offered, "lösenord")
    _refused(settings, reply)


def _bytes(text: str) -> bytes:
    """Return what is sent: UTF-8 (RFC 4616), composed, for å may come as a and a ring."""
    return unicodedata.normalize("NFC", text).encode("utf-8", "surrogateescape")


def _plain(server: smtplib.SMTP, name: bytes, password: bytes) -> Reply:
    shown = _coded(b"\0" + name + b"\0" + password)
    return _send_line(server, f"AUTH PLAIN {shown}")


def _login(server: smtplib.SMTP, name: bytes, password: bytes) -> Reply:
    reply = _send_line(server, "AUTH LOGIN")
    for part in (name, password):
        if reply.code == _LOGIN_GO_ON:
            reply = _send_line(server, _coded(part))
    return reply


def _cram(server: smtplib.SMTP, name: bytes, password: bytes) -> Reply:
    reply = _send_line(server, "AUTH CRAM-MD5")
    if reply.code != _LOGIN_GO_ON:
        return reply
    digest = hmac.new(password, b64decode(reply.text), "md5").hexdigest()
    return _send_line(server, _coded(name + b" " + digest.encode()))


_WAYS: dict[str, Callable[[smtplib.SMTP, bytes, bytes], Reply]] = {
    "PLAIN": _plain,
    "LOGIN": _login,
    "CRAM-MD5": _cram,
}


def _with_token(
    server: smtplib.SMTP, settings: Settings, tokens: TokenSource, offered: list[str]
) -> None:
    """Show a token; one that is refused is renewed once, for it may have been withdrawn."""
    if "XOAUTH2" not in offered:
        _not_offered(settings, offered, "OAuth")
    reply = _xoauth2(server, settings.smtp_username, tokens.token())
    if reply.code == _REFUSED:
        reply = _xoauth2(server, settings.smtp_username, tokens.renewed())
    if not reply.good:
        _refused(settings, reply)


def _xoauth2(server: smtplib.SMTP, mailbox: str, token: str) -> Reply:
    shown = f"user={mailbox}\x01auth=Bearer {token}\x01\x01".encode()
    reply = _send_line(server, f"AUTH XOAUTH2 {_coded(shown)}")
    # A refusal comes in two steps: its reason, and after an empty line the answer itself.
    return _send_line(server, "") if reply.code == _LOGIN_GO_ON else reply


def _coded(shown: bytes) -> str:
    return b64encode(shown).decode()


def _send_line(server: smtplib.SMTP, line: str) -> Reply:
    server.send(line.encode() + b"\r\n")
    return Reply.of(*server.getreply())


def _not_offered(settings: Settings, offered: list[str], wanted: str) -> NoReturn:
    ways = ", ".join(offered)
    offers = f"Den erbjuder: {ways}." if ways else "Den erbjuder ingen inloggning alls."
    raise HaltedError(
        f"{settings.smtp_host} tar inte emot inloggning med {wanted}. {offers}", rest=_REST
    )


def _refused(settings: Settings, reply: Reply) -> NoReturn:
    host = settings.smtp_host
    if reply.code < 0:
        raise smtplib.SMTPServerDisconnected(reply.text)
    if not reply.final:
        raise HaltedError(f"{host} kan inte ta emot inloggningar just nu. Svaret var: {reply}")
    raise HaltedError(f"{_why(settings, reply)} Svaret var: {reply}", rest=_REST)


def _why(settings: Settings, reply: Reply) -> str:
    host, name = settings.smtp_host, settings.smtp_username
    if settings.smtp_oauth.client_id:
        return (
            f"{host} släpper inte in appen till brevlådan {name}. Kontrollera att appen har "
            "behörigheten SMTP.SendAsApp, är registrerad i Exchange och har rätt till brevlådan."
        )
    if "5.7.139" in reply.text or "disabled" in reply.text.lower():
        return (
            f"{host} tar inte emot lösenord för {name}. Slå på SMTP AUTH för brevlådan, eller "
            "använd OAuth (SMTP_OAUTH_CLIENT_ID)."
        )
    beyond = (
        " Lösenordet har å, ä, ö eller något annat tecken som inte alla servrar förstår. Byt till "
        "ett utan."
    )
    return (
        f"{host} tog inte emot inloggningen för {name}. Kontrollera SMTP_USERNAME och "
        f"SMTP_PASSWORD.{beyond if not settings.smtp_password.isascii() else ''}"
    )


_BLOCK = 1 << 16
_GO_ON = 354
_LINE_DOT = re.compile(rb"(?m)^\.")


@dataclass(frozen=True, slots=True)
class Patience:
    """How long each answer is waited for, in seconds (RFC 5321 4.5.3.2)."""

    connect: float = 30
    greeting: float = 300
    command: float = 300
    data: float = 120
    block: float = 180
    end: float = 600

    @classmethod
    def brief(cls, seconds: float) -> Self:
        """Return the same short time for everything, for somebody who looks on."""
        return cls(*[seconds] * 6)


class SmtpMailer(Mailer):
    """Hand letters to the configured server, many over one connection."""

    def __init__(self, settings: Settings, patience: Patience | None = None) -> None:
        self._settings = settings
        self._patience = patience or Patience()
        self._tokens = TokenSource(settings) if settings.smtp_oauth.client_id else None
        self._server: smtplib.SMTP | None = None
        self._losses = 0  # letters in a row at which the connection broke
        self._stopped = False

    def open(self) -> None:
        """Be connected and logged in; raises HaltedError when the server cannot be used."""
        self._opened()

    def _opened(self) -> smtplib.SMTP:
        if self._server is not None:
            if self._answers(self._server):
                return self._server
            self._drop()
        if self._losses > 1:
            self._losses = 1
            raise HaltedError(f"{self._settings.smtp_host} bryter förbindelsen när brev lämnas.")
        try:
            self._server = self._connected()
        except HaltedError as error:
            if self._stopped:  # nobody's fault, and nothing to note
                raise HaltedError("", rest=timedelta()) from error
            raise
        return self._server

    def _connected(self) -> smtplib.SMTP:
        server = connect(self._settings, self._patience.connect, self._patience.greeting)
        try:
            log_in(server, self._settings, self._tokens)
        except BaseException:
            server.close()
            raise
        return server

    def _answers(self, server: smtplib.SMTP) -> bool:
        """Say whether a connection that was used before still holds, and begin anew on it."""
        try:
            return self._ask(server, "RSET", self._patience.command).good
        except LOST:
            return False

    def send(self, message: EmailMessage) -> None:
        """Hand over one letter; it has left when this returns.

        Raises:
            RefusedError: nobody will take it as it is.
            LaterError: it did not leave, and may be tried again.
            UncertainError: it was handed over whole, and then the connection was lost.
            HaltedError: the server takes no letters from this installation.
        """
        server = self._server or self._opened()
        to = envelope(message, utf8=server.has_extn("smtputf8"), host=self._settings.smtp_host)
        content = message.as_bytes(policy=WholeHeadings(linesep="\r\n", utf8=to.utf8))
        try:
            self._offer(server, to, len(content))
            self._hand_over(server, to, content)
        except LOST as error:
            told = f"{self._settings.smtp_host} bröt förbindelsen innan brevet var lämnat."
            raise self._lost(LaterError(told)) from error
        except (RefusedError, LaterError):
            self._losses = 0
            raise
        self._losses = 0

    def try_sender(self, sender: str) -> None:
        """Ask whether the server takes letters from a sender, and take the question back."""
        server = self._opened()
        self._from(server, sender, [])
        self._answers(server)

    def _offer(self, server: smtplib.SMTP, to: Envelope, size: int) -> None:
        options = ["SMTPUTF8"] if to.utf8 else []
        if server.has_extn("size"):
            limit = int("0" + re.sub(r"\D", "", server.esmtp_features["size"]))
            if limit and size > limit:
                raise problems.too_big(size, limit)
            options.append(f"SIZE={size}")
        if server.has_extn("8bitmime"):
            options.append("BODY=8BITMIME")
        self._from(server, to.sender, options)
        for address in to.recipients:
            reply = self._ask(server, f"RCPT TO:<{address}>", self._patience.command)
            if not reply.good:
                raise problems.of_recipient(reply, address, self._settings.smtp_host)

    def _from(self, server: smtplib.SMTP, sender: str, options: Iterable[str]) -> None:
        host = self._settings.smtp_host
        command = " ".join([f"MAIL FROM:<{sender}>", *options])
        try:
            reply = self._ask(server, command, self._patience.command)
        except LOST as error:
            told = f"{host} tar emot förbindelsen men svarar inte på frågor."
            raise self._lost(HaltedError(told)) from error
        if not reply.good:
            raise problems.of_sender(reply, sender, host)

    def _hand_over(self, server: smtplib.SMTP, to: Envelope, content: bytes) -> None:
        """Send the letter; what comes after the server's yes changes nothing."""
        host = self._settings.smtp_host
        reply = self._ask(server, "DATA", self._patience.data)
        if reply.code != _GO_ON:
            raise problems.of_letter(reply, to.sender, host)
        quoted = _LINE_DOT.sub(b"..", content)
        sock = _socket(server)
        sock.settimeout(self._patience.block)
        for start in range(0, len(quoted), _BLOCK):
            sock.sendall(quoted[start : start + _BLOCK])
        try:
            # From here on the server may have the letter, whatever happens to the connection.
            sock.settimeout(self._patience.end)
            sock.sendall(b".\r\n" if quoted.endswith(b"\r\n") else b"\r\n.\r\n")
            reply = _reply(server)
        except LOST as error:
            self._drop()
            self._losses += 1
            raise problems.UncertainError(mail_states.UNCERTAIN) from error
        if not reply.good:
            raise problems.of_letter(reply, to.sender, host)

    def _ask(self, server: smtplib.SMTP, command: str, seconds: float) -> Reply:
        _socket(server).settimeout(seconds)
        server.send(command.encode() + b"\r\n")
        return _reply(server)

    def _lost(self, error: MailError) -> MailError:
        """Let go of a broken connection; one that we were told to cut is nobody's fault."""
        self._drop()
        self._losses += 1
        return HaltedError("", rest=timedelta()) if self._stopped else error

    def _drop(self) -> None:
        server, self._server = self._server, None
        if server is not None:
            server.close()

    def close(self) -> None:
        """Leave the server; what it says to that concerns no letter."""
        if self._server is not None:
            with suppress(*LOST):
                self._ask(self._server, "QUIT", self._patience.connect)
        self._drop()

    def stop(self) -> None:
        """Cut the conversation from another thread: what waits for an answer gets none."""
        self._stopped = True
        server = self._server
        if server is not None and server.sock is not None:
            with suppress(OSError):
                # Past TLS, whose own shutdown would wait for the other thread.
                socket.socket.shutdown(server.sock, socket.SHUT_RDWR)


def _socket(server: smtplib.SMTP) -> socket.socket:
    if server.sock is None:
        raise smtplib.SMTPServerDisconnected("closed")
    return server.sock


def _reply(server: smtplib.SMTP) -> Reply:
    reply = Reply.of(*server.getreply())
    if reply.code < 0:
        raise smtplib.SMTPServerDisconnected(reply.text)
    return reply
