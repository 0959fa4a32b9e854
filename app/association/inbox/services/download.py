"""Downloads one message from the association's mailbox over IMAP, and builds its row in the inbox (Inkommet).

A message is "withheld" when the server lists it but fails to deliver it. Its headers, or an empty placeholder, are then
stored until a later attempt succeeds.
"""

import hashlib
from dataclasses import dataclass, replace
from datetime import datetime

from app.association.inbox import domain
from app.association.inbox.models import InboxMessage, TakenMessage
from app.kernel.core import clock
from app.kernel.mail import imap
from app.kernel.mail.imap_errors import MailboxError
from app.kernel.text import emails

_MAX_SHOWN_LENGTH = 300  # characters of a sender or a subject
_MAX_ANNOUNCED_SIZE = 4 * emails.MAX_SIZE  # Exchange only estimates a message's size, often far too high


@dataclass(frozen=True, slots=True)
class Fetched:
    arrived_at: datetime
    content: bytes
    content_hash: str
    shortfall: str = ""  # why ``content`` is not the whole message
    is_withheld: bool = False  # the rest may come at another attempt


def download_message(folder: imap.Folder, uid: int, arrival: imap.Arrival) -> Fetched:
    """Return the whole message, or the headers of one that is too large."""
    if arrival.size <= _MAX_ANNOUNCED_SIZE:
        content = folder.fetch(uid, limit=emails.MAX_SIZE + 1)  # the extra byte reveals one that is too large
        if arrival.size and not content:
            raise MailboxError(domain.WITHHELD)
        if len(content) <= emails.MAX_SIZE:
            return Fetched(arrival.at, content, hashlib.sha256(content).hexdigest())
    # It does not count as withheld, since another attempt would give no more.
    too_large = str(emails.UnreadableMessage(emails.Cause.TOO_LARGE))
    return replace(download_headers(folder, uid, arrival), shortfall=too_large, is_withheld=False)


def download_headers(folder: imap.Folder, uid: int, arrival: imap.Arrival) -> Fetched:
    headers = folder.fetch(uid, limit=emails.MAX_HEADERS_SIZE, only_headers=True)
    content_hash = domain.hash_parts(headers.hex(), arrival.size)
    return Fetched(arrival.at, headers, content_hash, domain.WITHHELD, is_withheld=True)


def build_blank(source: str, uid: int) -> Fetched:
    """Build the placeholder for a message of which not even the headers can be fetched."""
    return Fetched(clock.now(), b"", domain.hash_parts(source, uid), domain.WITHHELD, is_withheld=True)


def build_row(fetched: Fetched, pass_number: int) -> InboxMessage:
    """Build the unsaved ``InboxMessage``, with the ``TakenMessage`` that keeps it from being fetched twice."""
    message, problem = _read(fetched)
    arrival_hash = domain.hash_arrival(message, fetched.arrived_at)
    return InboxMessage(
        taken=TakenMessage(
            content_hash=fetched.content_hash,
            arrival_hash=arrival_hash,
            pass_number=pass_number,
            is_withheld=fetched.is_withheld,
        ),
        arrived_at=fetched.arrived_at,
        size=len(fetched.content),
        sha256=hashlib.sha256(fetched.content).hexdigest(),
        message_id_hash=emails.hash_message_id(message.message_id),
        is_whole=not fetched.shortfall,
        file_count=len(message.files),
        problem=problem,
        kind=emails.Kind.LETTER if problem else message.kind,  # LETTER: ordinary mail, not a bounce or automatic reply
        sender=str(message.sender)[:_MAX_SHOWN_LENGTH],
        subject=message.subject[:_MAX_SHOWN_LENGTH],
        text=message.full_text,
    )


def _read(fetched: Fetched) -> tuple[emails.Message, str]:
    """Return the parsed message and "", or only its headers and the reason why the rest is unreadable."""
    if fetched.shortfall:
        return emails.read_headers(fetched.content), fetched.shortfall
    try:
        return emails.read_message(fetched.content), ""
    except emails.UnreadableMessage as error:
        return emails.read_headers(fetched.content), str(error)
