"""The heading of a message's new case, and the places that an attachment can go to. Pure."""

from dataclasses import dataclass

from app.association.register.domain import RecordFacts
from app.kernel.text.sensitive import list_numbers_and_masks

SENTENCES = {
    "saved_mail.one_file": "Välj ett e-postmeddelande (.eml eller .msg), ett i taget.",
    "saved_mail.unreadable": "{reason} Du kan ändå diarieföra filen: öppna ärendet och välj Registrera en handling.",
    "saved_mail.gone": "Meddelandet är borttaget. Släpp det på sidan igen.",
    "saved_mail.registered": "Meddelandet är redan diariefört som handling {number}.",
    "saved_mail.no_destination": "Välj var filen ska bifogas. En dagordning går att välja tills sammanträdet börjar.",
    "saved_mail.no_deed": "Svaret kan inte längre registreras som du valde. Kontrollera alternativen och försök igen.",
    "saved_mail.marked": "Handlingen har sekretessmarkering. Filen kan därför inte läggas i ansökan, som sökanden ser.",
}


def propose_heading(facts: RecordFacts) -> str:
    """Return the heading of a new case. A subject with a personnummer is about a person, whom no heading may name."""
    return f"E-post {facts.dated.isoformat()}" if list_numbers_and_masks(facts.content) else facts.content


@dataclass(frozen=True, slots=True)
class Destination:
    """An agenda item or an application that can take an attachment. ``file_ids`` are the files that it has."""

    key: str  # begins with the name of its table
    label: str
    is_of_case: bool
    file_ids: frozenset[int] = frozenset()
