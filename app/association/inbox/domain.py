"""What becomes of a fetched message, how it is recognised again, and who may read it."""

import hashlib
from datetime import UTC, datetime, timedelta
from enum import StrEnum

from app.kernel.core.actor import is_office, permission
from app.kernel.text.emails import Message

# Nobody has judged this post yet, so any of it may be secret.
HANDLE_POST = permission("inbox.handle", is_office)

KEPT_AFTER_DISMISSAL = timedelta(days=30)
MAX_WAITING_SIZE = 2 * 1024**3  # bytes; anybody can write to the mailbox, and must not fill the disk

WITHHELD = "E-postservern lämnade inte ut meddelandet."
FULL = (
    f"Meddelandena i Inkommet tar mer än {MAX_WAITING_SIZE // 1024**3} GB. "
    "Fler hämtas när några har diarieförts eller sorterats bort."
)
SENTENCES = {"inbox.handled": "Meddelandet är redan diariefört eller gallrat."}


class Outcome(StrEnum):
    """Why a message is no longer in the list."""

    REGISTERED = "registered"
    ERASED = "erased"


def hash_parts(*parts: object) -> str:
    return hashlib.sha256("\0".join(map(str, parts)).encode(errors="backslashreplace")).hexdigest()


def hash_arrival(message: Message, arrived_at: datetime) -> str | None:
    """Identify a message whose bytes a server has rewritten. Its sender chooses the Message-ID, but not the time."""
    if not message.message_id:
        return None
    return hash_parts(message.message_id, message.subject, arrived_at.astimezone(UTC).isoformat())
