"""The record that a message's headers propose, and the places that an attachment can go to. Pure."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date

from app.association.register.domain import RecordDirection, RecordFacts
from app.kernel.core import clock
from app.kernel.text.emails import Message
from app.kernel.text.sensitive import list_numbers_and_masks, mask_personal_numbers

_MAX_LENGTH = 300  # characters, as in the form

SENTENCES = {
    "saved_mail.one_file": "Välj ett e-postmeddelande (.eml eller .msg), ett i taget.",
    "saved_mail.unreadable": "{reason} Du kan ändå diarieföra filen: öppna ärendet och välj Registrera en handling.",
    "saved_mail.gone": "Meddelandet är borttaget. Släpp det på sidan igen.",
    "saved_mail.registered": "Meddelandet är redan diariefört som handling {number}.",
    "saved_mail.no_destination": "Välj var filen ska bifogas. En dagordning går att välja tills sammanträdet börjar.",
    "saved_mail.marked": "Handlingen har sekretessmarkering. Filen kan därför inte läggas i ansökan, som sökanden ser.",
}


def propose_record(message: Message, own_addresses: Collection[str], today: date) -> RecordFacts:
    """Propose a record's facts. ``own_addresses`` are the association's and the office's, in lower case."""
    recipients = (*message.to, *message.cc)
    outsiders = [address for address in recipients if address.email.lower() not in own_addresses]
    if message.sender.email.lower() not in own_addresses:
        direction, parties = RecordDirection.IN, [message.sender]
    elif outsiders or not recipients:
        direction, parties = RecordDirection.OUT, outsiders
    else:
        direction, parties = RecordDirection.INTERNAL, [message.sender]
    dated = min(clock.local_date(message.sent_at), today) if message.sent_at else today
    counterpart = ", ".join(address.name or address.email for address in parties)
    return RecordFacts(direction, dated, _shorten(counterpart), _shorten(message.subject) or "E-post utan ämne")


def propose_heading(facts: RecordFacts) -> str:
    """Return the heading of a new case. A subject with a personnummer is about a person, whom no heading may name."""
    return f"E-post {facts.dated.isoformat()}" if list_numbers_and_masks(facts.content) else facts.content


def _shorten(text: str) -> str:
    """Mask personnummer first, or half of one could be left."""
    text = mask_personal_numbers(text)
    return text if len(text) <= _MAX_LENGTH else f"{text[: _MAX_LENGTH - 2].rstrip()} …"


@dataclass(frozen=True, slots=True)
class Destination:
    """An agenda item or an application that can take an attachment. ``file_ids`` are the files that it has."""

    key: str  # begins with the name of its table
    label: str
    is_of_case: bool
    file_ids: frozenset[int] = frozenset()
