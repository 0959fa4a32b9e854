"""The finished letter of a row in the outbox: from whom, to whom, as a server wants it written."""

from dataclasses import dataclass
from email.header import Header
from email.message import EmailMessage
from email.policy import EmailPolicy
from email.utils import format_datetime
from typing import Any

from app.kernel.mail.problems import HaltedError, RefusedError
from app.kernel.occasion import as_sent
from app.kernel.outbox import OutboxMessage
from app.kernel.storage import Storage


@dataclass(frozen=True, slots=True)
class Envelope:
    """The addresses of one letter; ``utf8`` when one of them has letters beyond ASCII before @."""

    sender: str
    recipients: tuple[str, ...]
    utf8: bool


def envelope(message: EmailMessage, *, utf8: bool, host: str) -> Envelope:
    """Return the envelope of a letter; ``utf8`` says whether the server takes such addresses.

    Raises:
        RefusedError: when an address cannot be written to.
        HaltedError: when the sender's own cannot.
    """
    senders = _addresses(message["From"])
    if len(senders) != 1 or not _whole(senders[0]):
        raise HaltedError("MAIL_FROM är ingen e-postadress. Skriv den som klubba@forbundet.se.")
    recipients = _addresses(message["To"])
    for address in recipients or ("",):
        if not _whole(address):
            raise RefusedError(f"{address or 'Den'} är ingen e-postadress.")
    beyond = [one for one in (*senders, *recipients) if not one.isascii()]
    if beyond and not utf8:
        raise RefusedError(
            f"Adressen {beyond[0]} har å, ä, ö eller något annat tecken före @ som {host} inte kan "
            "skicka till."
        )
    return Envelope(senders[0], recipients, bool(beyond))


def _addresses(header: Any) -> tuple[str, ...]:
    return tuple(one.addr_spec for one in getattr(header, "addresses", ()))


def _whole(address: str) -> bool:
    name, _, domain = address.rpartition("@")
    return bool(name and domain) and not any(sign.isspace() for sign in address)


def for_header(addresses: str) -> str:
    """Return addresses with their domains in ASCII: å in a domain has a form that all servers take.

    Several may be parted by semicolons, as people write them.
    """
    return ", ".join(ascii_domain(one.strip()) for one in addresses.replace(";", ",").split(","))


def ascii_domain(address: str) -> str:
    """Return one address, maybe with a name before it, with its domain in ASCII."""
    name, at, domain = address.rpartition("@")
    closing = ">" if domain.endswith(">") else ""
    try:
        return f"{name}{at}{domain.removesuffix('>').encode('idna').decode()}{closing}"
    except UnicodeError:
        return address


# Some programs act on the calendar part and never show it; others show attached files only.
_CALENDAR_FILE = "kalender.ics"


class WholeHeadings(EmailPolicy):
    """Python's own policy loses the space where a line ends between two words with å, ä or ö."""

    def fold(self, name: str, value: Any) -> str:
        """Return a header as it is sent: a heading beyond ASCII is encoded as one text."""
        if name.lower() != "subject" or self.utf8 or value.isascii():
            return str(super().fold(name, value))
        heading = Header(value, "utf-8", header_name=name).encode(linesep=self.linesep)
        return f"{name}: {heading}{self.linesep}"

    def fold_binary(self, name: str, value: Any) -> bytes:
        """Return the same as bytes, which is what leaves."""
        return self.fold(name, value).encode("utf-8" if self.utf8 else "ascii", "surrogateescape")


def compose(row: OutboxMessage, *, sender: str, storage: Storage) -> EmailMessage:
    """Build the mail of an outbox row: text, calendar part and attachments."""
    message = EmailMessage(policy=WholeHeadings())
    message["From"] = ascii_domain(sender)
    message["To"] = for_header(row.recipient)
    message["Subject"] = row.heading
    message["Date"] = format_datetime(row.created_at)
    message["Message-ID"] = row.message_id
    message.set_content(row.body)
    if row.calendar:
        message.add_alternative(as_sent(row.calendar), subtype="calendar")
        part = list(message.iter_parts())[-1]
        part.set_param("method", row.calendar_method or "REQUEST")
    for attachment in row.attachments:
        main, _, sub = attachment["media_type"].partition("/")
        message.add_attachment(
            storage.get(attachment["sha256"]),
            maintype=main,
            subtype=sub,
            filename=attachment["filename"],
        )
    if row.calendar:
        event = as_sent(row.calendar).encode()
        message.add_attachment(
            event, maintype="application", subtype="ics", filename=_CALENDAR_FILE
        )
    return message


class Mailer:
    """Something that takes finished letters and hands them on; errors are ``MailError``."""

    keeps = False  # whether letters are kept as files instead of leaving

    def open(self) -> None:
        """Be ready to send; raises HaltedError when no letter can leave."""

    def send(self, message: EmailMessage) -> None:
        """Hand over one letter; it has left when this returns."""
        raise NotImplementedError

    def close(self) -> None:
        """Let go of what ``open`` took."""

    def stop(self) -> None:
        """Stop at once; may be called from another thread."""
