"""A new association's meetings, played through the pages by people who type nothing optional."""

import io
import re

from app.devtools.seed_files import one_page_pdf
from tests.integration.site.dashboard import test_first_meeting as first_meeting
from tests.integration.site.dashboard.newcomer import Newcomer
from tests.support.page_lint import text_of
from tests.support.paper import list_notes

FIRST = {"summoned_on": "2027-02-10", "held_on": "2027-02-24", "applicant": "Anna Norén", "initiative": "Steget vidare"}
SECOND = {"summoned_on": "2027-03-10", "held_on": "2027-03-24", "applicant": "Bo Ek", "initiative": "Nästa steg"}
CONTINUE = "Spara och fortsätt"


class Typist(Newcomer):
    """Remembers what she has typed, ticked and chosen."""

    def __init__(self, client, typed):
        super().__init__(client)
        self.typed = typed

    def press(self, text, /, **values):
        self.typed.update(value for value in values.values() if isinstance(value, str))
        super().press(text, **values)

    def find_field(self, label, row=0):
        labels = [each for each in self.page.tree.xpath("//main//label") if text_of(each).startswith(label)]
        assert labels, f"no {label!r} on {self.page.request.path}: {self.page.words}"
        return (self.page.tree.xpath("//*[@id=$id]", id=labels[row].get("for", "")) or labels[row].xpath(".//input"))[0]

    def add_waiting(self, heading):
        """Put a waiting item on the agenda. Every such button has the same words."""
        (row,) = self.page.tree.xpath("//ul[@class='waiting-list']/li[contains(., $heading)]", heading=heading)
        row.find(".//button").text = heading
        self.press(f".*{heading}")

    def show(self, label):
        """Bring a document forward on Efter mötet. The one that is shown has no button."""
        if label in self.page.words:
            self.press(label)

    def fill(self, answers):
        """Return the form values for some labels. ``True`` ticks a box."""
        values = {}
        for label, answer in answers.items():
            field = self.find_field(label)
            values[field.get("name")] = field.get("value", "on") if answer is True else answer
            self.typed.add(label if answer is True else answer)
        return values


class Play:
    """``pages`` has the latest page of each final step, as it was before anything on it was answered."""

    def __init__(self, new_client, clock, outbox):
        self.new_client = new_client
        self.clock = clock
        self.outbox = outbox
        self.typed = {cell for _, *rows in first_meeting.TABLES.values() for row in rows for cell in row}
        self.typed |= {*first_meeting.TABLES, "Maja Ekhult"}  # her name is typed in two fields
        self.director = Typist(new_client(), self.typed)
        self.pages = {}
        self.questions = []
        self.today = ""

    def found_association(self):
        self.clock.stop("2027-02-10T09:00")
        director = self.director
        first_meeting.set_up(director)
        first_meeting.import_people(director)
        director.open("/ansokningar")
        director.follow("Skapa en utlysning")
        answers = {"Rubrik": "Medel 2027", "Ändamål": "Samordnat stöd.", "Ansökan som bilaga": True}
        director.press("Spara och publicera", **director.fill(answers))

    def apply(self, name, initiative):
        applicant = Typist(self.new_client(), self.typed)
        address = first_meeting.build_address(name)
        applicant.open("/sok-medel")
        applicant.follow("Medel 2027")
        applicant.follow("Påbörja ansökan")
        given_name, family_name = name.split()
        answers = {"Förnamn": given_name, "Efternamn": family_name, "E-postadress": address}
        applicant.press("Skicka länken", **applicant.fill(answers))
        body = [mail.body for mail in self.outbox() if mail.recipient == address][-1]
        applicant.open(re.search(r"https?://[^/]+(/sok-medel/borja/\S*)", body)[1])
        applicant.press("Gå vidare")
        applicant.press("Spara lösenordet", **first_meeting.PASSWORDS)
        applicant.follow("Fortsätt skriva")
        applicant.press(CONTINUE, **applicant.fill({"Organisationens namn": f"{family_name}s folkhögskola"}))
        applicant.press("Lägg till person")
        people = {}
        for row, role in enumerate(("Kontaktperson", "Behörig firmatecknare")):
            choice = applicant.find_field(role, row)
            people[choice.get("name")] = choice.get("value")
            people[applicant.find_field("Namn", row).get("name")] = name
            people[applicant.find_field("E-postadress", row).get("name")] = address
        applicant.press(CONTINUE, **people)
        period = {"Startdatum": "2027-05-01", "Slutdatum": "2027-12-31"}
        for answers in (
            {"Insatsens namn": initiative, "Individinriktad": True, "Älvsta": True, **period},
            {"Stödja samverkan mellan parterna": True},
            {"År, rad 1": "2027", "Sökt belopp i kronor, rad 1": "600 000"},
        ):
            applicant.press(CONTINUE, **applicant.fill(answers))
        file = io.BytesIO(one_page_pdf(initiative)), "Ansökan.pdf"
        applicant.press("Lägg till bilagan", **{applicant.find_field("Filer").get("name"): file})
        applicant.follow("Kontrollera hela ansökan")
        applicant.follow("Granska och skicka in")
        applicant.press("Skicka in ansökan", **applicant.fill({"Jag har läst igenom ansökan": True}))

    def prepare(self, initiative):
        director = self.director
        director.open("/oversikt")
        director.follow(f"Gå igenom ansökan {initiative}")
        director.press("Gå vidare till beredning")
        director.press("Be gruppen bereda ansökan", **director.fill({"Gruppens möte": self.today}))
        director.open("/oversikt")
        director.follow("Skriv ställningstagandena")
        director.press("Skapa rapporten och förslaget", **director.fill({f"Belopp 2027, {initiative}": "600 000"}))

    def read(self, kind):
        self.pages[kind] = self.director.page.text

    def answer(self):
        """Confirm what Klubba has assumed, so that the document says what the page marked."""
        director = self.director
        while questions := [note for note in list_notes(director.page.text) if note.presses]:
            assert questions[0].key not in self.questions
            self.questions.append(questions[0].key)
            presses = questions[0].presses
            url, fields = presses.get("Varje år i förskott") or next(iter(presses.values()))
            director.open(director.client.post(url, data=fields).location)
        self.questions += [note.key for note in list_notes(director.page.text)]

    def go_to(self, day, time):
        self.today = day
        self.clock.stop(f"{day}T{time}")
        self.director.client = self.new_client()
        self.director.open("/logga-in")
        password = first_meeting.PASSWORDS["password"]
        self.director.press("Logga in", email=first_meeting.build_address("Maja"), password=password)

    def hold_meeting(self, *, summoned_on, held_on, applicant, initiative):
        director = self.director
        self.questions = []
        self.go_to(summoned_on, "10:00")
        self.apply(applicant, initiative)
        self.prepare(initiative)
        director.open("/sammantraden")
        director.follow("Planera sammanträde")
        director.press("Planera sammanträdet", held_on=held_on, starts_at="9", ends_at="12", place="Kansliet")
        director.add_waiting(initiative)
        director.follow("Skicka kallelsen")
        self.read("kallelse")
        self.answer()
        director.press("Skicka kallelsen till")

        self.go_to(held_on, "12:10")
        director.open("/oversikt")
        director.follow("Öppna sammanträdet")
        director.press("Öppna sammanträdet")
        director.press("Spara justeraren", attester=director.find_option("Kjell Asp"))
        assert "får texten ”Inga övriga frågor anmäls.”" in director.page.words
        director.press("Besluta enligt förslagen")
        director.follow("Lås protokollet")
        if "Förvaltningsrätt saknas" in director.page.words:
            self.questions.append("appeal_court")
            director.follow("Ange förvaltningsrätten")
            director.press("Spara", appeal_court="Förvaltningsrätten i Umeå")
        self.read("protokoll")
        self.answer()
        director.press(".*ås protokollet och numrera")
        scan = io.BytesIO(one_page_pdf(held_on)), "sida.pdf"
        field = director.find_field("Skannad undertecknad sida")
        director.press("Registrera att alla har undertecknat", **{field.get("name"): scan})

        director.show("Läs överenskommelsen")
        self.read("overenskommelse")
        self.answer()
        director.show("Läs beslutsmeddelandet")
        self.read("beslutsmeddelande")
        self.answer()
        rows = director.page.tree.xpath("//input[@name='row'][@checked]/@value")
        notice = director.find_field("Anslaget är uppsatt").get("value")
        director.press("Skicka och registrera det markerade", row=[notice, *rows])
        assert "Klart: anslag, beslutsmeddelande, överenskommelse och" in director.page.words
