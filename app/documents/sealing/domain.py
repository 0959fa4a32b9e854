"""State labels, error messages and permissions for archival PDFs. No I/O."""

from dataclasses import dataclass
from datetime import datetime

from app.kernel.core.actor import is_office, is_signed_in, permission
from app.kernel.core.state_machine import JobState

STATE_LABELS = {
    JobState.QUEUED: "I kö",
    JobState.RUNNING: "Skapas",
    JobState.DONE: "Klar",
    JobState.FAILED: "Misslyckades",
}
STATE_STYLES = {JobState.QUEUED: "coming", JobState.RUNNING: "current", JobState.DONE: "done", JobState.FAILED: "late"}


@dataclass(frozen=True, slots=True)
class SealCheck:
    """The result of verifying a PDF's seal. ``fault`` is a Swedish message, empty if valid.

    ``at`` is the sealing time (UTC), from the timestamp authority if there is one, else from the
    sealing server; None without a readable seal. ``whole`` is true if the seal covers every byte.
    """

    valid: bool
    signer: str = ""
    at: datetime | None = None
    whole: bool = False
    fault: str = ""


SENTENCES = {
    "sealing.not_failed": "PDF:en görs redan eller är klar.",
    "sealing.other_authority": (
        "Den här servern saknar nyckeln som förbundets sigill görs med. Be den som sköter servern "
        "kopiera mappen seal från den server som skapade sigillet."
    ),
    "sealing.no_key": (
        "Dokumentet kan inte förseglas, eftersom förbundets nyckel inte är inställd på servern. "
        "Be den som sköter servern ange KLUBBA_SEAL_KEY."
    ),
    "sealing.key_unreadable": (
        "Förbundets nyckel går inte att läsa, så inget kan förseglas eller kontrolleras. Be den "
        "som sköter servern se efter att filen och lösenordet är rätt."
    ),
    "sealing.key_expired": (
        "Dokumentet kan inte förseglas, eftersom förbundets certifikat inte gäller i dag. Skaffa ett nytt certifikat."
    ),
    "sealing.no_timestamp": ("Dokumentet kan inte tidsstämplas, eftersom tjänsten för tidsstämplar inte svarar."),
    "sealing.not_sealed": "Dokumentet gick inte att försegla. Be den som sköter servern om hjälp.",
}


VIEW_EXPORT = permission("sealing.follow", is_signed_in)
RETRY_EXPORT = permission("sealing.make_again", is_office)
