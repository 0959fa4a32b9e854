"""Why typed text is not sent by e-mail, and what each kind of e-mail tells."""

SENTENCES = {
    "outgoing.needs_review": "Texten behöver prövas innan den skickas. Ändra den, eller kryssa i att den får skickas.",
    "outgoing.personal_number": (
        "{number} ser ut som ett personnummer och kan inte skickas med e-post. "
        "Ta bort numret, eller skriv det på ett annat sätt om det är något annat."
    ),
    "outgoing.secret_case": (
        "Ärende {number} omfattas av sekretess, och i ett sådant ärende skickas ingen egen text med e-post. "
        "Ta bort texten, eller skicka den på annat sätt."
    ),
    "outgoing.no_email": "Ingen e-post skickas, så de egna raderna når ingen. Ta bort dem.",
}

SUBJECTS_WITHOUT_TEXT = frozenset(
    {"summons", "summons_recipient", "circulation", "meeting", "minutes_version", "correction_proposal", "reply"}
)
"""An e-mail that is filed under one of these tells of it only in its attachments."""

QUOTED_TABLES = {"preparation": "application"}
"""An e-mail that is filed under the first quotes only the second, though any record of the case makes it secret."""

WITHHELD_SENTENCE = "Ärendet har en sekretessmarkering. Därför skickas namn, skäl och bilagor inte med e-post."
"""All that shows that 1.0.0 withheld an e-mail. Stored rows are compared with it, so it must not change."""

_EMAIL_NAMES = {
    "summons": "Kallelse",
    "summons_recipient": "Kallelse",
    "circulation": "Protokoll",
    "extract": "Protokollsutdrag",
    "record_request": "Svar på begäran om allmän handling",
    "application": "Meddelande om en ansökan",
    "preparation": "Meddelande till beredningen",
    "initiative": "Meddelande om en insats",
    "per_capsulam_decision": "Beslut per capsulam",
}


def name_email(subject_type: str) -> str:
    return _EMAIL_NAMES.get(subject_type, "Meddelande")
