"""Why typed text is not sent by e-mail."""

SENTENCES = {
    "outgoing.personal_number": (
        "Texten innehåller något som ser ut som ett personnummer ({number}) och kan inte skickas med e-post. "
        "Ta bort numret."
    ),
    "outgoing.secret_case": (
        "Ärende {number} omfattas av sekretess, och i ett sådant ärende skickas ingen egen text med e-post. "
        "Ta bort texten, eller skicka den på annat sätt."
    ),
    "outgoing.no_email": "Ingen e-post skickas, så de egna raderna når ingen. Ta bort dem.",
}
