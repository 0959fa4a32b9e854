"""The error messages about the review of draft minutes, by code."""

SENTENCES = {
    "review.not_open": (
        "Den här lydelsen granskas inte längre. Den är justerad eller upplåst, och sidan visar nu aktuell status."
    ),
    "review.not_draft": "Protokollet är låst, så utkastet kan inte längre kommenteras.",
    "review.no_chair": ("Det finns ingen att skicka utkastet till. Ange i närvarolistan vem som var ordförande."),
    "review.chair_without_email": (
        "{name} kan inte nås med e-post. Se över adressen och kontot under Personer, eller hämta utkastet som Word."
    ),
    "review.not_awaited": "Protokollet väntar inte längre på den underskriften.",
    "review.no_address": "{name} har ingen e-postadress. Lägg till den under Förbundet.",
    "review.no_text": "Skriv en kommentar.",
    "review.no_such_paragraph": "Paragrafen finns inte i protokollet.",
    "review.not_signer": "Bara den som ska justera kan göra det här.",
    "review.no_reason": "Skriv varför protokollet skickas tillbaka, så att det kan rättas.",
}
