"""Pure data shapes for imported files, and the rules that extract facts from them."""

from app.imports.existing_data.domain import calendar, initiatives, people, register
from app.imports.existing_data.domain.minutes import decision_rows
from app.kernel.core.actor import is_office, permission

MOVE_IN = permission("moving_in.move_in", is_office)

SENTENCES = {
    **calendar.SENTENCES,
    **initiatives.SENTENCES,
    **decision_rows.SENTENCES,
    **register.SENTENCES,
    **people.SENTENCES,
    "moving_in.scanned": (
        "{name} är inskannad och har ingen text som kan läsas. Är det ett protokoll väljer du Tidigare protokoll."
    ),
    "moving_in.no_rows": "{name} går inte att läsa som {what}. Det här väntas: {hint}",
    "moving_in.unanswered": "Ingenting har sparats. Välj vad {texts} betyder i {name}.",
    "moving_in.unconfirmed": "Ingenting har sparats. Kontrollera summorna per år och bekräfta dem.",
    "moving_in.packed": "{name} är ett zip-arkiv. Packa upp den och välj mappen eller filerna.",
    "moving_in.too_many": "Importera högst {most} filer åt gången.",
    "moving_in.no_draft": "Importen är redan sparad och kan inte ändras.",
    "moving_in.rows_refused": ("Ingenting har sparats. Rätta raderna som är märkta, eller välj att inte ta med dem."),
    "moving_in.nothing_to_save": "Det finns ingenting att spara, eftersom ingen rad tas med.",
    "moving_in.failed": "Ingenting har sparats, på grund av ett fel i Klubba. Försök igen.",
    "moving_in.not_saved": "Importen är inte sparad, så den kan inte ångras.",
    "moving_in.built_on": "Importen kan inte ångras. {reasons}",
    "moving_in.nothing": "Välj minst en fil, eller klistra in text.",
    "moving_in.empty": "{name} innehåller ingen text.",
    "moving_in.other_format": (
        "{name} är i ett format som inte kan läsas här. Öppna filen och spara den som {instead}."
    ),
    "moving_in.not_a_document": (
        "{name} går inte att läsa. Filen kan vara skadad eller av en annan typ. Det som kan "
        "läsas är Excel (.xlsx), Word (.docx), PDF, kalender (.ics) och text (.csv, .txt)."
    ),
    "moving_in.picture": (
        "{name} är en bild och innehåller ingen text som kan läsas. Logotypen läggs in under "
        "Förbundet, Logotyp och brevmall."
    ),
    "moving_in.too_long": ("{name} har fler än {most} {unit}. Dela upp filen, till exempel med ett år i varje."),
}
