"""A call, its applications, and the group's review of them."""

import io
from dataclasses import dataclass

import docx

from tests.server.whole_year.person import File, Person


@dataclass(frozen=True)
class Application:
    name: str
    organisation: str
    starts_on: str
    kronor: int
    summary: str = "Parterna ger samordnat stöd på vägen till arbete."


def build_word_file(name: str, text: str) -> File:
    document = docx.Document()
    document.add_paragraph(text)
    content = io.BytesIO()
    document.save(content)
    return File(name, content.getvalue())


def publish(director: Person, title: str, closes_on: str) -> None:
    director.start("Ansökningar", "Utlysningar", "Skapa en utlysning")
    director.press(
        "Spara och publicera", title=title, text="Samordnat stöd.", closes_on=closes_on, start="Ansökan som bilaga"
    )


def apply(applicant: Person, call: str, application: Application) -> None:
    """Create an account from the public page, write the application and send it."""
    step = "Spara och fortsätt"
    given_name, family_name = applicant.name.split()
    applicant.open("/").follow("Sök medel", call, "Påbörja ansökan")
    applicant.press("Skicka länken", given_name=given_name, family_name=family_name, email=applicant.email)
    applicant.open_mail("/sok-medel/borja/").press("Gå vidare").choose_password().follow("Fortsätt skriva")
    applicant.press(step, name=application.organisation).press("Lägg till person")
    contacts = {}
    for row, role in enumerate(("Kontaktperson", "Behörig firmatecknare")):
        contacts |= {f"people-{row}-role": role, f"people-{row}-name": applicant.name}
        contacts |= {f"people-{row}-email": applicant.email}
    applicant.press(step, contacts)
    applicant.press(
        step,
        name=application.name,
        direction="Individinriktad",
        municipalities="Älvsta",
        starts_on=application.starts_on,
        ends_on="2027-12-31",
        summary=application.summary,
    )
    applicant.press(step, purposes="Stödja samverkan")
    applicant.press(step, {"applied-0-year": 2027, "applied-0-ore": application.kronor})
    applicant.press("Lägg till bilagan", file=build_word_file("Ansökan.docx", f"Vi söker för {application.name}."))
    applicant.follow("Kontrollera hela ansökan", "Granska och skicka in")
    applicant.press("Skicka in ansökan", {applicant.find_field("Jag har läst igenom"): True})


def ask_the_group(director: Person, applications: list[Application], meets_on: str) -> None:
    first, *others = applications
    for application in others:
        director.start(f"Gå igenom ansökan {application.name}").press("Markera som komplett")
    director.start(f"Gå igenom ansökan {first.name}").press("Gå vidare till beredning")
    also = {"others": [application.name for application in others]} if others else {}
    director.press("Be gruppen bereda ansökan", also, meets_on=meets_on)
    if "Skicka kallelsen, så" in director.page.words:  # a meeting that is summoned sends the request at once
        director.follow("Kallelse och punkter").press("Vi kallar på annat sätt")


def give_opinions(member: Person, *objections: str) -> None:
    """Answer from the e-mail's link: for each application, a reason against it or nothing."""
    member.open_mail("/svara/yttrande/")
    for objection in objections:
        stance = "Avstyrker" if objection else "Tillstyrker$"
        member.press("Skicka (och läs nästa|yttrandet)", stance=stance, text=objection)


def hold_group_meeting(director: Person, positions: dict[Application, tuple[int, str]]) -> None:
    """Enter the group's amount and reason for each application, and hand them to the board."""
    director.start("Skriv ställningstagandena")
    fields = {}
    for application, (kronor, reason) in positions.items():
        fields[director.find_field(f"Belopp 2027, {application.name}")] = kronor
        fields[director.find_field(f"Skäl, {application.name}")] = reason
    director.press("Lägg rapporten och förslage[nt] på dagordningen", fields)


def change(director: Person, title: str, **fields: str) -> None:
    """Change a call, and tell those who hold the old version."""
    director.start("Ansökningar", "Utlysningar", title, "Ändra utlysningen").press("Spara utlysningen", fields)


def withdraw(applicant: Person, application: Application) -> None:
    applicant.start("Ansökningar").follow(f".*{application.name}", "Återta ansökan").press("Återta ansökan")
