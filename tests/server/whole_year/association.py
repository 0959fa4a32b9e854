"""The association and its people: the set-up, and the new term of office."""

import io
from typing import Any

import docx

from tests.server.whole_year.person import File, Person, build_address

NAME, NUMBER = "Samordningsförbundet Älvsta", "222000-0000"
KOMMUN, REGION = "Älvsta kommun", "Region Västerbotten"
FK, AF = "Försäkringskassan", "Arbetsförmedlingen"
REGISTRARS = {KOMMUN: "registrator@kommun.example", REGION: "registrator@region.example"}
MEMBER_ADDRESSES = {
    KOMMUN: "post@kommun.example",
    REGION: "post@region.example",
    FK: "post@fk.example",
    AF: "post@af.example",
}
TABLES = {
    "Styrelsen": [
        ("Namn", "Uppdrag", "Utsedd av"),
        ("Bengt Alvik", "Ordförande", KOMMUN),
        ("Annika Ekdal", "Vice ordförande", FK),
        ("Kjell Asp", "Ledamot", REGION),
        ("Sara Holm", "Ledamot", AF),
        ("Ulf Berg", "Ersättare", KOMMUN),
        ("Eva Dahl", "Ersättare", FK),
        ("Per Falk", "Ersättare", REGION),
        ("Moa Gran", "Ersättare", AF),
    ],
    "Utvecklingsgruppen": [("Namn", "Organisation"), ("Lars Lund", KOMMUN), ("Malin Lind", AF)],
    "Revisorer": [("Namn", "Uppdrag", "Utsedd av"), ("Rut Ring", "Revisor", REGION)],
}


def set_up(director: Person) -> None:
    step = "Spara och fortsätt"
    given_name, family_name = director.name.split()
    director.open("/").follow("Börja")
    director.press(step, name=NAME, organisation_number=NUMBER, town="Älvsta")
    director.press(step, regions=REGION, municipalities=KOMMUN)
    director.press(step, {director.find_field("Förvaltningsrätt"): "Förvaltningsrätten i Umeå"})
    director.press(step, features=["Möten", "Ansökningar", "Budget", "Verksamhetsår"])
    director.press(step, given_name=given_name, family_name=family_name, email=director.email)
    director.choose_password("Skapa förbundet")


def import_people(director: Person) -> None:
    document = docx.Document()
    for heading, (columns, *people) in TABLES.items():
        document.add_heading(heading)
        table = document.add_table(0, len(columns) + 1)
        for row in ((*columns, "E-post"), *((*person, build_address(person[0])) for person in people)):
            for cell, text in zip(table.add_row().cells, row, strict=True):
                cell.text = text
    content = io.BytesIO()
    document.save(content)
    director.start("Förbundet", "Inställningar", "Importera")
    director.press("Förhandsgranska", kind="Personer och uppdrag", files=File("Personer.docx", content.getvalue()))
    director.press(
        "Uppdatera förhandsgranskningen", {director.find_field("Mandatperiod"): "Från i dag till 2027-03-31"}
    )
    director.press("Spara allt")
    director.follow("Bjud in alla").press("Bjud in de markerade")


def enter_addresses(director: Person) -> None:
    director.start("Förbundet", "Ändra uppgifterna")
    director.press("Spara uppgifterna", postal_address="Box 1, 931 00 Älvsta", email="kansli@alvsta.example")
    director.start("Förbundet", "Ändra adresser och registratorer")
    registrars = {director.find_field(f"Registrator hos {name}"): address for name, address in REGISTRARS.items()}
    emails = {director.find_field(f"E-postadress till {name}"): address for name, address in MEMBER_ADDRESSES.items()}
    director.press("Spara adresserna", registrars | emails)


def accept_invitation(person: Person) -> None:
    person.open_mail("/inbjudan/").choose_password()


def start_new_term(director: Person, chair: Person) -> None:
    """The municipality sends a new chair, and the others go on."""
    given_name, family_name = chair.name.split()
    director.start("Förbundet", "Styrelsen", "Ny mandatperiod")
    (seat,) = director.page.tree.xpath("//select[option[@selected]='Alvik, Bengt']/@name")
    prefix = seat.removesuffix("person")
    newcomer = {"person": "Vakant", "given_name": given_name, "family_name": family_name, "email": chair.email}
    (vice_chair,) = director.page.tree.xpath("//select[option[@selected]='Ekdal, Annika']/@name")
    fields = {prefix + name: value for name, value in newcomer.items()}
    fields |= {
        prefix + "role": "Ordförande",
        vice_chair.replace("person", "role"): "Vice ordförande",
    }  # never suggested
    director.press("Granska ändringarna", fields)
    director.press("Spara mandatperioden")
    director.start("Förbundet", "Personer", "Bjud in alla").press("Bjud in de markerade", people=chair.name)


def renew_term(director: Person) -> None:
    """Everybody goes on, under the same chair."""
    director.start("Förbundet", "Styrelsen", "Ny mandatperiod")
    (chair,) = director.page.tree.xpath("//select[option[@selected]='Alvik, Bengt']/@name")
    director.press("Granska ändringarna", {chair.replace("person", "role"): "Ordförande"})
    director.press("Spara mandatperioden")


def confirm_seats(director: Person, count: int) -> None:
    director.start("Förbundet").press(f"Bekräfta {count} platser")


def employ(director: Person, successor: Person, first_day: str) -> None:
    given_name, family_name = successor.name.split()
    director.start("Förbundet", "Personer", "Lägg till en person")
    director.press("Lägg till personen", given_name=given_name, family_name=family_name, email=successor.email)
    director.start("Förbundet").follow("Visa alla", within="Kansli och revisorer").follow("Lägg till uppdrag")
    director.press("Lägg till uppdraget", person_id=f".*{family_name}", role="Förbundschef", valid_from=first_day)
    director.start("Förbundet", "Personer", "Bjud in alla").press("Bjud in de markerade", people=successor.name)


def record_leaving(director: Person, person: Person, last_day: str, **choices: Any) -> None:
    """Take what *Någon slutar* proposes, but for the choices with these labels, and close the account."""
    director.start("Förbundet", "Personer", f".*{person.name.split()[1]}", "Någon slutar")
    director.press("Fortsätt", last_day=last_day)
    fields = {director.find_field(label): value for label, value in choices.items()}
    director.press("Lämna över", fields, closes_account="Ja")
