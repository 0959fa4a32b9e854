"""What offices' files say, in plain shapes, and the rules that read facts out of them. Pure."""

from __future__ import annotations

from app.kernel.actor import office, permission
from app.moving_in.domain import calendar, initiatives, minutes, register

MOVE_IN = permission("moving_in.move_in", office)

SENTENCES = {
    **calendar.SENTENCES,
    **initiatives.SENTENCES,
    **minutes.SENTENCES,
    **register.SENTENCES,
    "moving_in.nothing": "Välj minst en fil, eller klistra in text.",
    "moving_in.empty": "{name} innehåller ingen text.",
    "moving_in.other_format": (
        "{name} är i ett format som inte kan läsas här. Öppna filen och spara den som {instead}."
    ),
    "moving_in.not_a_document": (
        "{name} går inte att läsa. Filen kan vara skadad eller av ett annat slag. Det som kan "
        "läsas är Excel (.xlsx), Word (.docx), PDF, kalender (.ics) och text (.csv, .txt)."
    ),
    "moving_in.picture": (
        "{name} är en bild och innehåller ingen text som kan läsas. Logotypen läggs in under "
        "Förbundet."
    ),
    "moving_in.too_long": (
        "{name} har fler än {most} {unit}. Dela upp filen, till exempel med ett år i varje."
    ),
}
