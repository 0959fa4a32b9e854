"""Error messages and small rules for registering a saved e-mail and its attachments. Pure."""

from dataclasses import dataclass

SENTENCES = {
    "saved_mail.one_file": "Välj ett e-postmeddelande (.eml eller .msg), ett i taget.",
    "saved_mail.unreadable": "{reason} Du kan ändå diarieföra filen: öppna ärendet och välj Registrera en handling.",
    "saved_mail.gone": "Meddelandet är borttaget. Släpp det på sidan igen.",
    "saved_mail.registered": "Meddelandet är redan diariefört som handling {number}.",
    "saved_mail.no_destination": "Välj var filen ska bifogas. En dagordning går att välja tills sammanträdet börjar.",
    "saved_mail.no_deed": "Svaret kan inte längre registreras som du valde. Kontrollera alternativen och försök igen.",
    "saved_mail.marked": "Handlingen har sekretessmarkering. Filen kan därför inte läggas i ansökan, som sökanden ser.",
}


@dataclass(frozen=True, slots=True)
class Destination:
    """An agenda item or an application that can take an attachment. ``file_ids`` are the files that it has."""

    key: str  # begins with the name of its table
    label: str
    is_of_case: bool  # it belongs to the same case as the message
    file_ids: frozenset[int] = frozenset()
