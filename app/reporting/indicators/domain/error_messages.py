"""The error messages about the indicators, by code."""

SENTENCES = {
    "indicators.impossible": "{what}",
    "indicators.changed": (
        "Någon annan har ändrat här sedan du öppnade sidan. Öppna den igen för att se aktuella uppgifter."
    ),
    "indicators.personal_number": "Kommentaren innehåller ett personnummer. Ta bort det.",
    "indicators.not_offered": "Något av det valda går inte längre att visa. Öppna sidan igen.",
}
