"""A yearly duty and a styrdokument, on their way to the board."""

from app.devtools.seed_files import one_page_pdf
from tests.server.whole_year.person import File, Person

DUTY, NAME = "Firmatecknare", "Delegationsordning"
RULES = File("Regler.pdf", one_page_pdf("Förbundschefen beslutar om inköp"))


def add_duty(director: Person, due_on: str) -> None:
    director.start("Möten", "Sammanträdesplan", "Lägg till en uppgift")
    for_board = {"is_for_board": True, "proposal": "utse ordföranden till firmatecknare"}
    director.press("Spara uppgiften", for_board, heading=DUTY, due_on=due_on, recurrence="Varje år")


def propose_rules(director: Person, meeting: str, applies_from: str) -> None:
    director.start("Förbundet", "Styrdokument", "Lägg till ett styrdokument")
    director.press("Spara styrdokumentet", name=NAME, kind=NAME, is_public=True).follow("Föreslå en ny version")
    director.press("Spara förslaget", file=RULES, applies_from=applies_from, meeting_id=meeting)
