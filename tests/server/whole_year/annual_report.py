"""The årsredovisning: written, locked, adopted, signed, audited and sent to the members."""

from app.devtools.seed_files import one_page_pdf
from app.kernel.core.clock import today
from tests.server.whole_year.person import File, Person


def open_page(person: Person, *links: str) -> Person:
    return person.start("Verksamhetsår", "2027$", "Årsredovisning$", *links)


def write(director: Person, initiatives: list[str]) -> None:
    open_page(director).press("Skapa utkast").follow("Skriv: ")
    while director.has("button", "Markera som klart"):
        director.press("Markera som klart", text="Årets resultat är {{resultat}}.")
    for name in initiatives:
        open_page(director, f"{name}$").press("Spara som granskad")


def state_no_pledges(director: Person) -> None:
    for year in (2026, 2027):
        director.start("Verksamhetsår", "2027$", "Bokslut$", f"Panter och ansvarsförbindelser {year}")
        director.press("Spara beloppen")


def lock(director: Person, *, deficit_disclosure: str) -> None:
    assert not open_page(director, "Granska och lås").has("button", "Lås dokumentet")
    director.follow("Årets underskott").press("Spara upplysningen", text=deficit_disclosure)
    open_page(director, "Granska och lås").press("Lås dokumentet")


def propose(director: Person) -> None:
    open_page(director, "Lägg på dagordningen").press("Lägg på dagordningen")


def sign(*members: Person) -> None:
    for member in members:
        member.open_mail("/aret/2027/").confirm("Underteckna")


def audit(auditor: Person) -> None:
    report = File("Revisionsberättelse.pdf", one_page_pdf("Vi tillstyrker ansvarsfrihet."))
    auditor.start("Lämna revisionsberättelsen").press("Lämna revisionsberättelsen", file=report, day=today())


def send_to_members(director: Person) -> None:
    open_page(director, "Skicka revisionsberättelsen till medlemmarna").press("Skicka")


def download(director: Person) -> bytes:
    return open_page(director).download("Hämta som Word")
