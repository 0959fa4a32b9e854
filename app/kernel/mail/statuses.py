"""The delivery status of an e-mail, with the icon and Swedish label that pages show. Pure."""

import re
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum

OUTAGE_PREFIX = "E-posten står stilla: "
"""Prefix of ``last_error`` when the cause is an outage of our mail service, not the recipient."""
UNCERTAIN_NOTE = (
    "Det är oklart om brevet kom fram: förbindelsen bröts när servern skulle svara att den hade tagit emot det."
)
"""The ``last_error`` of a message that was transmitted in full but got no reply. Retried once.

Stored rows are compared with it, so its wording must not change.
"""
SAVED_AS_FILE_NOTE = "Sparat som fil, för ingen e-postserver är inställd."
"""The ``last_error`` of a message that was saved as a file and so reached no one."""
STOPPED_NOTE = "Klubba stoppade meddelandet, eftersom innehållet fick en sekretessmarkering innan det hann skickas."
"""The ``last_error`` of a message that a later mark has stopped. Stored rows are compared with it."""
AWAITING_PDF_NOTE = "Bilagan görs om till PDF."
"""The ``last_error`` of a message that waits for a PDF. Stored rows are compared with it."""
WORD_FILE_PREFIX = "Bilagan är en Word-fil, eftersom "
"""Prefix of ``last_error`` on a sent message whose document should have been a PDF."""
DISMISSED_PREFIX = "Skickas inte igen. "
"""Prefix of ``last_error`` on a refused message that a user has dismissed."""
BOUNCED_NOTE = "Meddelandet kom i retur."
"""How ``last_error`` begins on a message that was sent and has bounced. Stored rows are compared with it."""
_BOUNCE_CAUSES = {  # by the last two parts of the status (RFC 3463)
    **dict.fromkeys(("1.1", "1.2", "1.10"), "Adressen finns inte"),
    "2.2": "Brevlådan är full",
    **dict.fromkeys(("2.3", "3.4"), "Det var för stort"),
}

_SMTP_REPLY_REPR = re.compile(r"""\((\d{3}), b(['"])(.*?)\2""")


class MailState(StrEnum):
    """The delivery state of an e-mail."""

    COMING = "coming"
    HELD = "held"
    RETRYING = "retrying"
    SENT = "sent"
    KEPT = "kept"
    REFUSED = "refused"
    UNCERTAIN = "uncertain"
    SET_ASIDE = "set_aside"


UNDELIVERED_STATES = frozenset({MailState.REFUSED, MailState.UNCERTAIN})
"""The states in which a user has to resend or dismiss the message."""

_DISPLAY = {
    MailState.COMING: ("coming", "Skickas strax", "skickas strax"),
    MailState.HELD: ("warning", "E-posten står stilla", "väntar på att e-posten ska fungera"),
    MailState.RETRYING: ("warning", "Försöker igen", "väntar på ett nytt försök"),
    MailState.SENT: ("done", "Skickat", "har gått iväg"),
    MailState.KEPT: ("info", "Sparat som fil", "finns bara som fil"),
    MailState.REFUSED: ("late", "Kom inte fram", "kom inte fram"),
    MailState.UNCERTAIN: ("late", "Oklart om det kom fram", "kan ha kommit fram"),
    MailState.SET_ASIDE: ("skipped", "Skickas inte igen", "skickas inte igen"),
}


@dataclass(frozen=True, slots=True)
class DeliveryStatus:
    """A message's state for display. ``why`` is a sentence, or empty."""

    state: MailState
    why: str = ""

    @property
    def mark(self) -> str:
        """The icon that ``status_tag`` shows next to the label."""
        return _DISPLAY[self.state][0]

    @property
    def word(self) -> str:
        """The state's short label."""
        return _DISPLAY[self.state][1]

    @property
    def is_stopped(self) -> bool:
        """Whether a later mark has stopped it, and nobody has dealt with that."""
        return self.state is MailState.REFUSED and self.why == STOPPED_NOTE

    @property
    def is_bounced(self) -> bool:
        """Whether it has come back, and nobody has dealt with that."""
        return self.state is MailState.REFUSED and self.why.startswith(BOUNCED_NOTE)

    @property
    def sentence(self) -> str:
        """The label, followed by the reason if there is one."""
        return f"{self.word}. {self.why}" if self.why else self.word


def describe_bounce(status: str) -> str:
    cause = _BOUNCE_CAUSES.get(status.partition(".")[2], "Mottagarens server tog inte emot det")
    return f"{BOUNCED_NOTE} {cause} (felkod {status})." if status else BOUNCED_NOTE


def derive_status(sent_at: datetime | None, failed_at: datetime | None, error: str | None) -> DeliveryStatus:
    """Derive the status from the columns of an outbox row."""
    last_error = error or ""
    if sent_at:
        return _derive_sent_status(last_error)
    if failed_at:
        if last_error.startswith(DISMISSED_PREFIX):
            return DeliveryStatus(MailState.SET_ASIDE, _format_error(last_error.removeprefix(DISMISSED_PREFIX)))
        if last_error == UNCERTAIN_NOTE:
            return DeliveryStatus(MailState.UNCERTAIN, "Servern svarade aldrig att den hade tagit emot det.")
        return DeliveryStatus(MailState.REFUSED, _format_error(last_error))
    if last_error.startswith(OUTAGE_PREFIX):
        return DeliveryStatus(MailState.HELD, last_error.removeprefix(OUTAGE_PREFIX))
    state = MailState.COMING if last_error in {"", AWAITING_PDF_NOTE} else MailState.RETRYING
    return DeliveryStatus(state, _format_error(last_error))


def _derive_sent_status(note: str) -> DeliveryStatus:
    saved_as_file, prefix, cause = note.partition(WORD_FILE_PREFIX)
    if saved_as_file:
        return DeliveryStatus(MailState.KEPT, f"Ingen e-postserver är inställd. {prefix}{cause}".rstrip())
    return DeliveryStatus(MailState.SENT, note)


SENT = DeliveryStatus(MailState.SENT)


def _format_error(error: str) -> str:
    """Format an error for users. Earlier versions stored the Python repr of the SMTP reply."""
    match = _SMTP_REPLY_REPR.search(error)
    return f"Servern tog inte emot meddelandet. Svaret var: {match[1]} {match[3]}" if match else error


def explain_word_files(statuses: Iterable[DeliveryStatus]) -> str:
    """Say why any of the e-mails left with a Word file in the place of a PDF; "" if none did."""
    notes = ("".join(status.why.partition(WORD_FILE_PREFIX)[1:]) for status in statuses)
    return " ".join(filter(None, dict.fromkeys(notes)))


def summarize(statuses: Iterable[DeliveryStatus]) -> str:
    """Count e-mails by state in Swedish: "12 av 14 meddelanden har gått iväg, …".

    Those about to be sent count only in the total.
    """
    counts = Counter(status.state for status in statuses)
    omitted = {MailState.SENT, MailState.COMING}
    others = [f"{counts[state]} {_DISPLAY[state][2]}" for state in MailState if counts[state] and state not in omitted]
    return ", ".join([f"{counts[MailState.SENT]} av {counts.total()} meddelanden har gått iväg", *others])
