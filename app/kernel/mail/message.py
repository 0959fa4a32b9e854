"""Build the MIME message and SMTP envelope for an outbox row, and define the mailer interface."""

import re
from dataclasses import dataclass
from email.header import Header
from email.headerregistry import Address
from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import format_datetime
from typing import Any, NamedTuple

from jinja2.utils import urlize
from sqlalchemy.orm import Session

from app.environment import is_public
from app.kernel.core.days import fold_calendar_lines
from app.kernel.core.hooks import QuestionHook
from app.kernel.database.storage import Storage
from app.kernel.mail.attachments import iter_parts
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.smtp_errors import HaltedError, RefusedError
from app.kernel.text.emails.decoding import parse_identifiers


class Author(NamedTuple):
    """Whom the e-mail is from, as its reader sees it. The address, to which replies go, may be empty."""

    name: str
    address: str


author_of_mail: QuestionHook[[Session], Author | None] = QuestionHook()
"""Answers with the association, once it has been set up."""


@dataclass(frozen=True, slots=True)
class Envelope:
    """SMTP sender and recipients. ``utf8`` is set if an address has a non-ASCII local part."""

    sender: str
    recipients: tuple[str, ...]
    utf8: bool


def build_envelope(message: EmailMessage, *, utf8: bool, host: str) -> Envelope:
    """Extract and validate the addresses. ``utf8`` says whether the server supports SMTPUTF8.

    Raises:
        RefusedError: if a recipient is invalid, or an address needs SMTPUTF8 and the server
            lacks it.
        HaltedError: if the sender address is invalid.
    """
    senders = _parse_addresses(message["From"])
    if len(senders) != 1 or not _is_valid_address(senders[0]):
        raise HaltedError("MAIL_FROM är ingen e-postadress. Skriv den som klubba@forbundet.se.")
    recipients = _parse_addresses(message["To"])
    for address in recipients or ("",):
        if not _is_valid_address(address):
            raise RefusedError(f"{address or 'Den'} är ingen e-postadress.")
    non_ascii = [address for address in (*senders, *recipients) if not address.isascii()]
    if non_ascii and not utf8:
        raise RefusedError(
            f"Adressen {non_ascii[0]} har å, ä, ö eller något annat tecken före @ som {host} inte kan skicka till."
        )
    return Envelope(senders[0], recipients, bool(non_ascii))


def _parse_addresses(header: Any) -> tuple[str, ...]:
    return tuple(address.addr_spec for address in getattr(header, "addresses", ()))


def _is_valid_address(address: str) -> bool:
    local_part, _, domain = address.rpartition("@")
    return bool(local_part and domain) and not any(char.isspace() for char in address)


def format_addresses(addresses: str) -> str:
    """Format addresses for a header, with IDNA-encoded domains, which every server accepts.

    The input may be separated by commas or, as people often write it, by semicolons.
    """
    return ", ".join(encode_domain(address.strip()) for address in addresses.replace(";", ",").split(","))


def encode_domain(address: str) -> str:
    """IDNA-encode the domain of an address, which may have a display name.

    The address is returned unchanged if its domain cannot be encoded.
    """
    prefix, at, domain = address.rpartition("@")
    closing_bracket = ">" if domain.endswith(">") else ""
    try:
        return f"{prefix}{at}{domain.removesuffix('>').encode('idna').decode()}{closing_bracket}"
    except UnicodeError:
        return address


# An event is sent both as a calendar part and as a file: some mail clients act on the part without
# showing it, and others show only attachments.
CALENDAR_FILENAME = "kalender.ics"
_LINK_ORIGIN = re.compile(r"https?://[\w.-]+", re.ASCII)
_PLAIN_ADDRESS = re.compile(r"[\w.!#$%&'*+/=?^`{|}~-]+@[\w-]+(\.[\w-]+)*", re.ASCII)


class WholeTextPolicy(EmailPolicy):
    """Encode a non-ASCII subject or sender's name as a single string.

    Python's default policy drops the space when it folds a line between two words with å, ä or ö.
    """

    def fold(self, name: str, value: Any) -> str:
        if name.lower() in {"message-id", "in-reply-to", "references"}:  # the default encodes or folds a long id
            return f"{name}: {f'{self.linesep} '.join(value.split())}{self.linesep}"
        senders: tuple[Address, ...] = (
            getattr(value, "addresses", ()) if name.lower() == "from" and not self.utf8 else ()
        )
        if len(senders) == 1 and not senders[0].display_name.isascii():
            words = Header(senders[0].display_name, "utf-8", header_name=name).encode(linesep=self.linesep)
            return f"{name}: {words}{self.linesep} <{senders[0].addr_spec}>{self.linesep}"
        if name.lower() != "subject" or self.utf8 or value.isascii():
            return str(super().fold(name, value))
        subject = Header(value, "utf-8", header_name=name).encode(linesep=self.linesep)
        return f"{name}: {subject}{self.linesep}"

    def fold_binary(self, name: str, value: Any) -> bytes:
        """Delegate to ``fold``. This is the method that is used when a message is sent."""
        return self.fold(name, value).encode("utf-8" if self.utf8 else "ascii", "surrogateescape")


def _set_author(message: EmailMessage, author: Author) -> None:
    """Name the author and lead replies there. The sender's address stays, since the server vouches for no other."""
    senders = message["From"].addresses
    if len(senders) == 1 and senders[0].domain:  # else build_envelope refuses it
        name = " ".join(author.name.split()).replace("=?", "= ?")  # an encoded word can hide a line break
        message.replace_header("From", Address(name, senders[0].username, senders[0].domain))
    address = encode_domain(author.address)
    if _PLAIN_ADDRESS.fullmatch(address) and "=?" not in address:  # any other would hold up all e-mail
        message["Reply-To"] = address


def _format_html(text: str) -> str:
    """Return the same words, escaped, with their line breaks and with addresses as links."""
    lines = "<br>\n".join(urlize(text).splitlines())
    return f'<html lang="sv"><body>{lines}</body></html>'


def build_message(row: OutboxMessage, *, sender: str, storage: Storage, author: Author | None = None) -> EmailMessage:
    """Build the message for an outbox row: text body, calendar part and attachments."""
    message = EmailMessage(policy=WholeTextPolicy())
    message["From"] = encode_domain(sender)
    if author:
        _set_author(message, author)
    message["To"] = format_addresses(row.recipient)
    message["Subject"] = row.heading
    message["Date"] = format_datetime(row.created_at)
    message["Message-ID"] = row.message_id
    if thread := parse_identifiers(row.thread or ""):
        message["In-Reply-To"] = thread[-1]
        message["References"] = " ".join(thread)
    if row.thread is None:  # a person's answer must not be sorted away as automatic
        message["Auto-Submitted"] = "auto-generated"  # asks for no out-of-office replies (RFC 3834)
    message["X-Auto-Response-Suppress"] = "OOF, AutoReply"  # Exchange's way to ask the same
    message.set_content(row.body)
    if row.calendar:
        # Spam filters expect HTML among alternatives, but an HTML link to an internal host costs more.
        if all(map(is_public, _LINK_ORIGIN.findall(row.body))):
            message.add_alternative(_format_html(row.body), subtype="html")
        message.add_alternative(fold_calendar_lines(row.calendar), subtype="calendar")
        calendar_part = list(message.iter_parts())[-1]
        calendar_part.set_param("method", row.calendar_method or "REQUEST")
    for part in iter_parts(row.attachments):
        # A part of the type "message" may not be in base64 (RFC 2046), and any other way could change its bytes.
        media_type = "application/octet-stream" if part.media_type.startswith("message/") else part.media_type
        maintype, _, subtype = media_type.partition("/")
        message.add_attachment(storage.get(part.sha256), maintype=maintype, subtype=subtype, filename=part.filename)
    if row.calendar:
        ics_bytes = fold_calendar_lines(row.calendar).encode()
        message.add_attachment(ics_bytes, maintype="application", subtype="ics", filename=CALENDAR_FILENAME)
    return message


class Mailer:
    """Base class of mail transports. Failures are raised as ``MailError``."""

    saves_to_file = False  # true if messages are written to disk instead of being sent

    def open(self) -> None:
        """Prepare to send. Raises HaltedError if no message can be sent."""

    def send(self, message: EmailMessage) -> None:
        """Send one message. A normal return means that it was accepted."""
        raise NotImplementedError

    def close(self) -> None:
        """Release whatever ``open`` acquired."""

    def stop(self) -> None:
        """Abort immediately. May be called from another thread."""
