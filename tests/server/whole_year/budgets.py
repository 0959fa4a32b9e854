"""The members' contributions, this year's budget with its own project, and next year's after samråd."""

from tests.server.whole_year.association import FK, KOMMUN, MEMBER_ADDRESSES, REGION
from tests.server.whole_year.grants import ASSOCIATIONS_GIRO, FINAL_WORDS
from tests.server.whole_year.person import Person

OWN_PROJECT = "Kunskapslyftet"


def request_contributions(director: Person, total: int) -> None:
    director.start("Ekonomi", "Medlemsbidrag", "Fördela bidragen").press("Fördela bidragen", total=total)
    director.follow("Begär bidragen").press("Diarieför och skicka begäran", giro=ASSOCIATIONS_GIRO)


def register_contributions(director: Person) -> None:
    for member in (FK, REGION, KOMMUN):
        director.start("Ekonomi", "Medlemsbidrag", member).press("Registrera inbetalningen")


def register_earlier_budget(director: Person, *, to_apply_for: int, own_project: int, staff: int, rent: int) -> None:
    """Enter the budget that the board adopted before it began to use Klubba."""
    director.start("Ekonomi", "Budget$").press("Påbörja budgeten för 2027")
    rows = {"individual-0": to_apply_for, "staff-0": staff, "rent-0": rent}
    rows |= {"new-0-name": OWN_PROJECT, "new-0-line": "Struktur", "new-0-0": own_project, "new-0-own": True}
    director.press("Spara budgeten", rows)
    director.follow("Registrera beslutet").press("Registrera som fastställd", day="2026-11-25", reference="§ 58")


def describe_own_project(director: Person) -> None:
    director.start("Ansökningar", OWN_PROJECT, "Beskriv projektet")
    director.press(
        "Spara beskrivningen", summary="Gemensamma utbildningar.", starts_on="2027-01-01", ends_on="2027-12-31"
    )


def send_out_next_budget(director: Person, *, contributions: int, to_apply_for: int) -> None:
    director.start("Ekonomi", "Medlemsbidrag", "2028", "Fördela bidragen").press(
        "Fördela bidragen", total=contributions
    )
    director.start("Ekonomi", "Budget$", "2028").press("Påbörja budgeten för 2028")
    director.press("Spara budgeten", {"individual-0": to_apply_for})
    director.follow("Skicka ut på samråd").press("Skicka ut förslaget")


def answer_consultation(reader: Person) -> None:
    """Answer for each member, without a login, from the link that it was sent."""
    for address in MEMBER_ADDRESSES.values():
        reader.open(reader.klubba.find_link(address, "/samrad/svar/"))
        reader.press("Skicka svaret", stance="Tillstyrker$", answered_by=f"{reader.name}, handläggare")


def propose_next_budget(director: Person) -> None:
    director.start("Ekonomi", "Budget$", "2028", "Följ samrådet").press("Avsluta samrådet")
    director.start("Ekonomi", "Budget$", "2028", "Lägg på dagordningen")
    director.press("Lägg på dagordningen", meeting="24 november")


def report_on_own_project(director: Person) -> None:
    director.start("Ansökningar", OWN_PROJECT, "Slutrapport", "Skriv rapporten")
    director.press("Granska och skicka in", FINAL_WORDS, attended=80, happened="Fyra utbildningar har hållits.")
    director.press("Skicka in rapporten")
