"""A group's meeting without applications."""

from app.devtools.seed_files import one_page_pdf
from tests.server.whole_year.person import File, Person


def summon(director: Person, day: str, *points: str) -> list[bytes]:
    """Summon the group, with a file for each point, and return the files."""
    director.start("Möten").follow("Planera gruppmöte")
    director.press("Skapa mötet", held_on=day, starts_at="13.00", ends_at="15.00", place="Kansliet")
    director.follow("Kallelse och punkter").press("Lägg till punkterna", new_points="\n".join(points))
    files = {
        director.find_field(f"Bilagor till punkt {number}"): File(f"{point}.pdf", one_page_pdf(point))
        for number, point in enumerate(points, start=1)
    }
    director.press("Skicka kallelsen", files)
    return [file.content for file in files.values()]


def send_notes(director: Person, day: str, note: str) -> None:
    director.start("Möten").follow(f".* {day}")
    director.press("Granska och skicka anteckningarna", {director.find_field("Anteckning till punkt 1"): note})
    director.press("Skicka anteckningarna")
