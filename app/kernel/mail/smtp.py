"""The SMTP transport: TLS, password or OAuth login, and sending with per-step timeouts."""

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
from app.kernel.core import clock, tls
from app.kernel.mail import smtp_errors, statuses
from app.kernel.mail.message import Envelope, Mailer, WholeTextPolicy, build_envelope
from app.kernel.mail.smtp_errors import HaltedError, MailError, RefusedError, Reply, TemporaryError

_IMPLICIT_TLS_PORT = 465  # RFC 8314
_CERT_EXPIRED, _CERT_NOT_YET_VALID = 10, 9  # OpenSSL verify codes
_CERT_NAME_MISMATCH = {62, 64}  # host name, IP address
_CERT_UNKNOWN_ISSUER = {2, 18, 19, 20, 21}
_AUTH_RETRY_DELAY = timedelta(minutes=30)  # repeating a wrong password can lock the account
CONNECTION_ERRORS = (OSError, ValueError, smtplib.SMTPException)
"""Raised when a connection breaks. ValueError occurs if TLS has already been shut down."""


class _Client(smtplib.SMTP):
    """An SMTP client with a short connect timeout and a longer one for a busy server's greeting."""

    def __init__(self, settings: Settings, connect_timeout: float, greeting_timeout: float) -> None:
        self._settings = settings
        self._connect_timeout = connect_timeout
        super().__init__(settings.smtp_host, settings.smtp_port, timeout=greeting_timeout)

    def _get_socket(self, host: str, port: int, timeout: float) -> socket.socket:
        sock = socket.create_connection((host, port), self._connect_timeout)
        if self._settings.smtp_security == "tls":
            sock = create_ssl_context(self._settings).wrap_socket(sock, server_hostname=host)
        sock.settimeout(timeout)
        return sock


def create_ssl_context(settings: Settings) -> ssl.SSLContext:
    """Verify the server against SMTP_CA_FILE if it is set, otherwise against the system's CAs."""
    try:
        return tls.create_client_context(settings.smtp_ca_file)
    except OSError as error:
        raise HaltedError(
            f"SMTP_CA_FILE ska vara en PEM-fil med certifikat. Det gick inte att läsa "
            f"{settings.smtp_ca_file}. ({error})"
        ) from error


def connect(settings: Settings, connect_timeout: float, greeting_timeout: float) -> smtplib.SMTP:
    """Connect and send EHLO, over TLS if the settings require it.

    Raises:
        HaltedError: with instructions for the administrator.
    """
    try:
        client = _Client(settings, connect_timeout, greeting_timeout)
        try:
            _greet_and_start_tls(client, settings)
        except BaseException:
            client.close()
            raise
    except CONNECTION_ERRORS as error:
        raise HaltedError(_explain_connection_error(error, settings)) from error
    return client


def _greet_and_start_tls(client: smtplib.SMTP, settings: Settings) -> None:
    client.ehlo_or_helo_if_needed()
    if settings.smtp_security == "starttls":
        if not client.has_extn("starttls"):
            raise HaltedError(
                f"{settings.smtp_host} erbjuder inte STARTTLS på port {settings.smtp_port}, och "
                "e-post lämnas bara krypterad. Ange SMTP_SECURITY=tls och den port som hör till, "
                f"oftast {_IMPLICIT_TLS_PORT}."
            )
        client.starttls(context=create_ssl_context(settings))
        client.ehlo_or_helo_if_needed()


def _explain_connection_error(error: Exception, settings: Settings) -> str:
    """Describe the cause and what to do about it, in Swedish."""
    host, port = settings.smtp_host, settings.smtp_port
    match error:
        case ssl.SSLCertVerificationError():
            return f"{explain_cert_error(error, host, prefix='SMTP')} ({error.reason}: {error.verify_message})"
        case ssl.SSLError():
            return (
                f"Det gick inte att tala TLS med {host} på port {port}. Port 587 och 25 hör ihop "
                f"med SMTP_SECURITY=starttls, port {_IMPLICIT_TLS_PORT} med SMTP_SECURITY=tls. "
                f"({error.reason or error})"
            )
        case socket.gaierror():
            return f"Det går inte att hitta servern {host}. Kontrollera SMTP_HOST, och att maskinen når en namnserver."
        case ConnectionRefusedError():
            return (
                f"{host} tar inte emot förbindelser på port {port}. Kontrollera SMTP_HOST och "
                "SMTP_PORT, och att servern är i gång."
            )
        case smtplib.SMTPResponseException():
            reply = Reply.parse(error.smtp_code, error.smtp_error)
            return f"{host} tar inte emot förbindelser från den här maskinen. Svaret var: {reply}"
    hint = (
        f" Port {_IMPLICIT_TLS_PORT} hör ihop med SMTP_SECURITY=tls."
        if port == _IMPLICIT_TLS_PORT and settings.smtp_security != "tls"
        else " Servern kan vara överbelastad, eller så stoppar en brandvägg trafiken."
    )
    return f"{host} svarar inte på port {port}.{hint}"


def explain_cert_error(error: ssl.SSLCertVerificationError, host: str, *, prefix: str) -> str:
    """``prefix`` begins the names of the server's settings."""
    if error.verify_code in _CERT_NAME_MISMATCH:
        return f"Certifikatet gäller inte för {host}. Ange i {prefix}_HOST det namn som det gäller för."
    if error.verify_code in {_CERT_EXPIRED, _CERT_NOT_YET_VALID}:
        return f"Certifikatet för {host} gäller inte i dag. Den som sköter servern behöver förnya det."
    if error.verify_code in _CERT_UNKNOWN_ISSUER:
        return (
            f"Certifikatet för {host} kommer från en utfärdare som maskinen inte känner. Ange "
            f"utfärdarens certifikat i {prefix}_CA_FILE."
        )
    return (
        f"Certifikatet för {host}, eller utfärdarens, uppfyller inte kraven. Den som sköter "
        "servern behöver skaffa ett nytt."
    )


_TOKEN_TIMEOUT = 20  # seconds
_MAX_RESPONSE_BYTES = 1 << 20
_RENEWAL_MARGIN = timedelta(minutes=5)  # renew a token this long before it expires


class TokenSource:
    """Fetch and cache an OAuth access token (client credentials), renewing it before expiry."""

    def __init__(self, oauth: OAuthSettings, *ca_files: str) -> None:
        self.oauth = oauth
        self._ca_files = ca_files  # trusted besides the system's
        self._token = ""
        self._renew_at: datetime | None = None

    def get_token(self) -> str:
        """Return the cached token or a new one. Raises HaltedError if none can be obtained."""
        if self._renew_at is None or clock.now() >= self._renew_at:
            return self.renew_token()
        return self._token

    def renew_token(self) -> str:
        """Fetch a new token even if the cached one has not expired."""
        self._token, lifetime = self._fetch_token()
        self._renew_at = clock.now() + max(lifetime - _RENEWAL_MARGIN, lifetime / 2)
        return self._token

    def _fetch_token(self) -> tuple[str, timedelta]:
        oauth = self.oauth
        form = {
            "grant_type": "client_credentials",
            "client_id": oauth.client_id,
            "scope": oauth.scope,
            "client_secret": oauth.client_secret,
        }
        request = Request(oauth.token_url, urlencode(form).encode())  # noqa: S310 -- https, says Settings
        try:
            ssl_context = tls.create_client_context()
            for ca_file in filter(None, self._ca_files):
                ssl_context.load_verify_locations(ca_file)
            opener = build_opener(HTTPSHandler(context=ssl_context))
            with opener.open(request, timeout=_TOKEN_TIMEOUT) as response:
                payload = json.loads(response.read(_MAX_RESPONSE_BYTES))
            lifetime = timedelta(seconds=int(payload.get("expires_in") or 0))
            return str(payload["access_token"]), lifetime
        except HTTPError as error:
            with error:
                raise HaltedError(_explain_oauth_error(error, oauth), retry_after=_AUTH_RETRY_DELAY) from error
        except (OSError, HTTPException, ValueError, KeyError, TypeError) as error:
            raise HaltedError(
                f"Det gick inte att hämta en inloggning från {oauth.token_url}. Kontrollera "
                f"{oauth.prefix}_TOKEN_URL, och att maskinen når adressen. ({error})"
            ) from error


def _explain_oauth_error(error: HTTPError, oauth: OAuthSettings) -> str:
    """Explain a refused token request. The AADSTS code is Microsoft's for an expired secret."""
    try:
        payload = json.loads(error.read(_MAX_RESPONSE_BYTES))
        detail = f"{payload['error']}: {payload.get('error_description', '')}".splitlines()[0][:300]
    except OSError, ValueError, KeyError, TypeError:
        detail = str(error)
    prefix = oauth.prefix
    if "AADSTS7000222" in detail:
        explanation = f"Appens hemlighet har gått ut. Skapa en ny och ange den i {prefix}_CLIENT_SECRET."
    elif "invalid_client" in detail:
        explanation = f"Appens hemlighet godtas inte. Ange hemlighetens värde, inte dess id, i {prefix}_CLIENT_SECRET."
    else:
        explanation = (
            f"Inloggningen för appen {oauth.client_id} nekades. Kontrollera {prefix}_TENANT, "
            f"{prefix}_CLIENT_ID och {prefix}_SCOPE."
        )
    return f"{explanation} Svaret var: {detail}"


_AUTH_CONTINUE = 334
_MECHANISM_REJECTED = {504, 534}  # unsupported or too weak; another mechanism may work
_AUTH_FAILED = 535


def log_in(server: smtplib.SMTP, settings: Settings, tokens: TokenSource | None) -> None:
    """Authenticate with OAuth or a password. Does nothing if neither is configured.

    Raises:
        HaltedError: if the login is refused or the connection breaks during it.
    """
    if tokens is None and not settings.smtp_username:
        return
    mechanisms = server.esmtp_features.get("auth", "").upper().split()
    try:
        if tokens is not None:
            _log_in_with_token(server, settings, tokens, mechanisms)
        else:
            _log_in_with_password(server, settings, mechanisms)
    except (OSError, smtplib.SMTPException) as error:
        raise HaltedError(f"{settings.smtp_host} bröt förbindelsen under inloggningen.") from error


def _log_in_with_password(server: smtplib.SMTP, settings: Settings, mechanisms: list[str]) -> None:
    """Use the first supported mechanism. A rejected password is not retried with another one."""
    reply = None
    for mechanism, authenticate in _PASSWORD_MECHANISMS.items():
        if mechanism in mechanisms:
            reply = authenticate(
                server, _encode_credential(settings.smtp_username), _encode_credential(settings.smtp_password)
            )
            if reply.is_positive:
                return
            if reply.code not in _MECHANISM_REJECTED:
                break
    if reply is None:
        _raise_no_mechanism(settings, mechanisms, "lösenord")
    _raise_login_failed(settings, reply)


def _encode_credential(text: str) -> bytes:
    """Encode as UTF-8 (RFC 4616) in NFC, since "å" may arrive as "a" plus a combining ring."""
    return unicodedata.normalize("NFC", text).encode("utf-8", "surrogateescape")


def _auth_plain(server: smtplib.SMTP, username: bytes, password: bytes) -> Reply:
    credentials = _encode_base64(b"\0" + username + b"\0" + password)
    return _send_line(server, f"AUTH PLAIN {credentials}")


def _auth_login(server: smtplib.SMTP, username: bytes, password: bytes) -> Reply:
    reply = _send_line(server, "AUTH LOGIN")
    for credential in (username, password):
        if reply.code == _AUTH_CONTINUE:
            reply = _send_line(server, _encode_base64(credential))
    return reply


def _auth_cram_md5(server: smtplib.SMTP, username: bytes, password: bytes) -> Reply:
    reply = _send_line(server, "AUTH CRAM-MD5")
    if reply.code != _AUTH_CONTINUE:
        return reply
    digest = hmac.new(password, b64decode(reply.text), "md5").hexdigest()
    return _send_line(server, _encode_base64(username + b" " + digest.encode()))


_PASSWORD_MECHANISMS: dict[str, Callable[[smtplib.SMTP, bytes, bytes], Reply]] = {
    "PLAIN": _auth_plain,
    "LOGIN": _auth_login,
    "CRAM-MD5": _auth_cram_md5,
}


def _log_in_with_token(server: smtplib.SMTP, settings: Settings, tokens: TokenSource, mechanisms: list[str]) -> None:
    """Authenticate with XOAUTH2. A rejected token may have been revoked, so it is renewed once."""
    if "XOAUTH2" not in mechanisms:
        _raise_no_mechanism(settings, mechanisms, "OAuth")
    reply = _auth_xoauth2(server, settings.smtp_username, tokens.get_token())
    if reply.code == _AUTH_FAILED:
        reply = _auth_xoauth2(server, settings.smtp_username, tokens.renew_token())
    if not reply.is_positive:
        _raise_login_failed(settings, reply)


def _auth_xoauth2(server: smtplib.SMTP, mailbox: str, token: str) -> Reply:
    credentials = f"user={mailbox}\x01auth=Bearer {token}\x01\x01".encode()
    reply = _send_line(server, f"AUTH XOAUTH2 {_encode_base64(credentials)}")
    # On failure the server first sends the reason, and the final reply only after an empty line.
    return _send_line(server, "") if reply.code == _AUTH_CONTINUE else reply


def _encode_base64(raw: bytes) -> str:
    return b64encode(raw).decode()


def _send_line(server: smtplib.SMTP, line: str) -> Reply:
    server.send(line.encode() + b"\r\n")
    return Reply.parse(*server.getreply())


def _raise_no_mechanism(settings: Settings, mechanisms: list[str], login_method: str) -> NoReturn:
    mechanism_names = ", ".join(mechanisms)
    hint = f"Den erbjuder: {mechanism_names}." if mechanism_names else "Den erbjuder ingen inloggning alls."
    if settings.smtp_oauth.client_id and settings.imap:
        hint += " Om appen bara ska läsa brevlådan: skriv KLUBBA_IMAP_OAUTH_ i stället för SMTP_OAUTH_."
    raise HaltedError(
        f"{settings.smtp_host} tar inte emot inloggning med {login_method}. {hint}", retry_after=_AUTH_RETRY_DELAY
    )


def _raise_login_failed(settings: Settings, reply: Reply) -> NoReturn:
    """Raise HaltedError for a refused login, or SMTPServerDisconnected for no reply."""
    host = settings.smtp_host
    if reply.code < 0:
        raise smtplib.SMTPServerDisconnected(reply.text)
    if not reply.is_permanent_failure:
        raise HaltedError(f"{host} kan inte ta emot inloggningar just nu. Svaret var: {reply}")
    raise HaltedError(f"{_explain_login_failure(settings, reply)} Svaret var: {reply}", retry_after=_AUTH_RETRY_DELAY)


def _explain_login_failure(settings: Settings, reply: Reply) -> str:
    host, username = settings.smtp_host, settings.smtp_username
    if settings.smtp_oauth.client_id:
        return (
            f"{host} släpper inte in appen till brevlådan {username}. Kontrollera att appen har "
            "behörigheten SMTP.SendAsApp, är registrerad i Exchange och har rätt till brevlådan."
        )
    if reply.demands_oauth:
        return smtp_errors.explain_oauth_demand(host)
    if "5.7.139" in reply.text or "disabled" in reply.text.lower():
        return (
            f"{host} tar inte emot lösenord för {username}. Slå på SMTP AUTH för brevlådan, eller "
            "använd OAuth (SMTP_OAUTH_CLIENT_ID)."
        )
    non_ascii_hint = (
        " Lösenordet har å, ä, ö eller något annat tecken som inte alla servrar förstår. Byt till ett utan."
    )
    return (
        f"{host} tog inte emot inloggningen för {username}. Kontrollera SMTP_USERNAME och "
        "SMTP_PASSWORD, eller filen i SMTP_PASSWORD_FILE, som går före."
        f"{non_ascii_hint if not settings.smtp_password.isascii() else ''}"
    )


_BLOCK_SIZE = 1 << 16
_START_MAIL_INPUT = 354
_LEADING_DOT = re.compile(rb"(?m)^\.")


@dataclass(frozen=True, slots=True)
class Timeouts:
    """Timeouts in seconds for each step of an SMTP session (RFC 5321 4.5.3.2)."""

    connect: float = 30
    greeting: float = 300
    command: float = 300
    data: float = 120
    block: float = 180
    end: float = 600

    @classmethod
    def uniform(cls, seconds: float) -> Self:
        """Use the same timeout for every step, for when a user is waiting for the result."""
        return cls(*[seconds] * 6)


class SmtpMailer(Mailer):
    """Send messages through the configured server, reusing one connection."""

    def __init__(self, settings: Settings, timeouts: Timeouts | None = None) -> None:
        self._settings = settings
        self._timeouts = timeouts or Timeouts()
        oauth = settings.smtp_oauth
        self._tokens = TokenSource(oauth, settings.smtp_ca_file) if oauth.client_id else None
        self._server: smtplib.SMTP | None = None
        self._disconnect_count = 0  # consecutive messages during which the connection broke
        self._stopped = False

    def open(self) -> None:
        """Connect and log in unless already connected. Raises HaltedError if that fails."""
        self._ensure_connected()

    def _ensure_connected(self) -> smtplib.SMTP:
        """Reuse the connection or reconnect; raise HaltedError after repeated breaks."""
        if self._server is not None:
            if self._try_reset(self._server):
                return self._server
            self._drop_connection()
        if self._disconnect_count > 1:
            self._disconnect_count = 1
            raise HaltedError(f"{self._settings.smtp_host} bryter förbindelsen när e-post lämnas.")
        try:
            self._server = self._connect_and_log_in()
        except HaltedError as error:
            if self._stopped:  # shutting down, so there is no failure to record
                raise HaltedError("", retry_after=timedelta()) from error
            raise
        return self._server

    def _connect_and_log_in(self) -> smtplib.SMTP:
        server = connect(self._settings, self._timeouts.connect, self._timeouts.greeting)
        try:
            log_in(server, self._settings, self._tokens)
        except BaseException:
            server.close()
            raise
        return server

    def _try_reset(self, server: smtplib.SMTP) -> bool:
        """Send RSET and return whether the connection is still usable."""
        try:
            return self._send_command(server, "RSET", self._timeouts.command).is_positive
        except CONNECTION_ERRORS:
            return False

    def send(self, message: EmailMessage) -> None:
        """Send one message. A normal return means that the server accepted it.

        Raises:
            RefusedError: the message is permanently rejected.
            TemporaryError: it was not sent and may be retried.
            UncertainError: it was fully transmitted, but the connection broke before the reply.
            HaltedError: the server accepts no mail from this installation.
        """
        server = self._server or self._ensure_connected()
        smtp_envelope = build_envelope(message, utf8=server.has_extn("smtputf8"), host=self._settings.smtp_host)
        content = message.as_bytes(policy=WholeTextPolicy(linesep="\r\n", utf8=smtp_envelope.utf8))
        try:
            self._send_envelope(server, smtp_envelope, len(content))
            self._send_data(server, smtp_envelope, content)
        except CONNECTION_ERRORS as error:
            reason = f"{self._settings.smtp_host} bröt förbindelsen innan meddelandet var lämnat."
            raise self._handle_disconnect(TemporaryError(reason)) from error
        except RefusedError, TemporaryError:
            self._disconnect_count = 0
            raise
        self._disconnect_count = 0

    def check_sender(self, sender: str) -> None:
        """Send MAIL FROM and then RSET. Raises MailError if the sender is not accepted."""
        server = self._ensure_connected()
        self._send_mail_from(server, sender, [])
        self._try_reset(server)

    def _send_envelope(self, server: smtplib.SMTP, smtp_envelope: Envelope, size: int) -> None:
        """Check the server's size limit, then send MAIL FROM and each RCPT TO."""
        options = ["SMTPUTF8"] if smtp_envelope.utf8 else []
        if server.has_extn("size"):
            limit = int("0" + re.sub(r"\D", "", server.esmtp_features["size"]))
            if limit and size > limit:
                raise smtp_errors.size_limit_error(size, limit)
            options.append(f"SIZE={size}")
        if server.has_extn("8bitmime"):
            options.append("BODY=8BITMIME")
        self._send_mail_from(server, smtp_envelope.sender, options)
        for address in smtp_envelope.recipients:
            reply = self._send_command(server, f"RCPT TO:<{address}>", self._timeouts.command)
            if not reply.is_positive:
                raise smtp_errors.classify_recipient_reply(reply, address, self._settings.smtp_host)

    def _send_mail_from(self, server: smtplib.SMTP, sender: str, options: Iterable[str]) -> None:
        host = self._settings.smtp_host
        command = " ".join([f"MAIL FROM:<{sender}>", *options])
        try:
            reply = self._send_command(server, command, self._timeouts.command)
        except CONNECTION_ERRORS as error:
            reason = f"{host} tar emot förbindelsen men svarar inte på frågor."
            raise self._handle_disconnect(HaltedError(reason)) from error
        if not reply.is_positive:
            raise smtp_errors.classify_sender_reply(reply, sender, host)

    def _send_data(self, server: smtplib.SMTP, smtp_envelope: Envelope, content: bytes) -> None:
        """Send DATA and the content; raise UncertainError if the final reply is lost."""
        host = self._settings.smtp_host
        reply = self._send_command(server, "DATA", self._timeouts.data)
        if reply.code != _START_MAIL_INPUT:
            raise smtp_errors.classify_data_reply(reply, smtp_envelope.sender, host)
        dot_stuffed = _LEADING_DOT.sub(b"..", content)
        sock = _require_socket(server)
        sock.settimeout(self._timeouts.block)
        for start in range(0, len(dot_stuffed), _BLOCK_SIZE):
            sock.sendall(dot_stuffed[start : start + _BLOCK_SIZE])
        try:
            # From here on the server may have the message, whatever happens to the connection.
            sock.settimeout(self._timeouts.end)
            sock.sendall(b".\r\n" if dot_stuffed.endswith(b"\r\n") else b"\r\n.\r\n")
            reply = _read_reply(server)
        except CONNECTION_ERRORS as error:
            self._drop_connection()
            self._disconnect_count += 1
            raise smtp_errors.UncertainError(statuses.UNCERTAIN_NOTE) from error
        if not reply.is_positive:
            raise smtp_errors.classify_data_reply(reply, smtp_envelope.sender, host)

    def _send_command(self, server: smtplib.SMTP, command: str, timeout: float) -> Reply:
        _require_socket(server).settimeout(timeout)
        server.send(command.encode() + b"\r\n")
        return _read_reply(server)

    def _handle_disconnect(self, error: MailError) -> MailError:
        """Drop the broken connection and return the error to raise.

        A disconnect caused by ``stop`` is not a failure: it gives an empty HaltedError, no delay.
        """
        self._drop_connection()
        self._disconnect_count += 1
        return HaltedError("", retry_after=timedelta()) if self._stopped else error

    def _drop_connection(self) -> None:
        server, self._server = self._server, None
        if server is not None:
            server.close()

    def close(self) -> None:
        """Send QUIT and disconnect. Errors are ignored, since they affect no message."""
        if self._server is not None:
            with suppress(*CONNECTION_ERRORS):
                self._send_command(self._server, "QUIT", self._timeouts.connect)
        self._drop_connection()

    def stop(self) -> None:
        """Shut down the socket from another thread, which interrupts any wait for a reply."""
        self._stopped = True
        server = self._server
        if server is not None and server.sock is not None:
            with suppress(OSError):
                # Bypass the TLS layer, whose own shutdown would wait for the other thread.
                socket.socket.shutdown(server.sock, socket.SHUT_RDWR)


def _require_socket(server: smtplib.SMTP) -> socket.socket:
    if server.sock is None:
        raise smtplib.SMTPServerDisconnected("closed")
    return server.sock


def _read_reply(server: smtplib.SMTP) -> Reply:
    reply = Reply.parse(*server.getreply())
    if reply.code < 0:
        raise smtplib.SMTPServerDisconnected(reply.text)
    return reply
