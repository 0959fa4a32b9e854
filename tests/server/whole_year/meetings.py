"""A board meeting, from its planning to the notice and the letters."""

import re
from typing import Any

from tests.server.whole_year.association import REGISTRARS
from tests.server.whole_year.person import File, Person
from tests.support import paper

ANSWERS = "Det stämmer|Villkoren stämmer|Varje år i förskott|15 januari och 15 augusti"


class Meeting:
    """What the director does, as its secretary."""

    def __init__(self, director: Person, day: str) -> None:
        self.director = director
        self.day = day
        director.start("Möten", "Planera sammanträde")
        director.press("Planera sammanträdet", held_on=day, starts_at="9", ends_at="12", place="Kansliet")
        self._address = director.find("a", r"Styrelsen \d+ \w+ 20\d\d$").get("href")

    def open_page(self, *links: str) -> Person:
        return self.director.open(self._address).follow(*links)

    def _answer_questions(self) -> Person:
        """Answer each note about something that Klubba has assumed. The association pays in advance."""
        while questions := _list_questions(self.director):
            self.director.press(ANSWERS, within=questions[0].title)
            assert len(_list_questions(self.director)) == len(questions) - 1
        return self.director

    def add_item(self, heading: str, proposal: str) -> None:
        self.open_page("Ändra dagordningen").press("Lägg till$", headings=heading).follow(f"Öppna {heading}")
        self.director.press("Spara$", {"clauses-0": proposal})

    def attach(self, heading: str, file: File) -> None:
        self.open_page("Ändra dagordningen", f"Öppna {heading}").press("Spara ärendet", file=file)

    def remove_annex(self, heading: str) -> None:
        """Remove the item's first annex, and withdraw it from those who have been summoned."""
        self.open_page("Ändra dagordningen", f"Öppna {heading}", "Ta bort bilaga").press("Ta bort bilagan")

    def take_up(self, heading: str) -> None:
        """Put a waiting matter on the agenda."""
        self.open_page("Ändra dagordningen").press("Lägg till$", within=heading)

    def summon(self, *coming: Person) -> None:
        self.open_page("Granska och skicka kallelsen")
        if self.director.has("a", "resultatet av kontrollen"):  # a long annex; in a browser a script follows the link
            self.director.follow("resultatet av kontrollen")
        self._answer_questions().press("Skicka kallelsen till")
        for member in coming:
            member.open_mail("/sammantraden/svar/").press("Jag kommer")

    def move_to(self, day: str) -> None:
        """Change the day, and tell those who know the old one."""
        self.open_page("Ändra tid och plats").press("Spara", held_on=day)
        self.day = day

    def record_not_held(self, *came: Person) -> None:
        self.director.klubba.go_to(f"{self.day}T09:30")
        self.open_page("Registrera att sammanträdet inte kunde hållas")
        self.director.press("Registrera att", cause="För få kom", came_ids=[person.name for person in came])

    def take_back_opening(self) -> None:
        self.open_page("Ångra öppnandet").press("Ångra öppnandet")

    def elect(self, heading: str, member: Person, office: str) -> None:
        self.open_paragraph(heading, "Anteckna valet").press(
            "Anteckna valet", board_office=office, attendance_id=member.name
        )

    def replace_signer(self, signer: Person, stand_in: Person) -> None:
        self.open_page("Läs och justera protokollet", f"Utse någon annan att justera i stället för {signer.name}")
        self.director.press("Byt och lås på nytt", stand_in_id=stand_in.name, reason="Har förhinder")

    def announce_as_public(self) -> None:
        self.open_page("Tillkännagivande")
        for _ in REGISTRARS:
            self.director.press("Registrera anslaget")

    def open(self, attester: Person) -> None:
        self.director.klubba.go_to(f"{self.day}T09:00")
        self.director.start("Öppna sammanträdet").press("Öppna sammanträdet")
        self.director.press("Spara justeraren", attester=attester.name)

    def mark_present(self, *people: Person) -> None:
        self.open_page("Protokoll$").press("Spara närvaron", present=[person.name for person in people])

    def open_paragraph(self, heading: str, *links: str) -> Person:
        return self.open_page("Protokoll$", rf"Öppna § \d+ .*{heading}", *links)

    def grant_at_the_table(self, name: str, kronor: int) -> None:
        """Add a § for an application that is not on the agenda, and grant it."""
        heading = f"Ansökan om {name}"
        self.open_page("Protokoll$").press("Lägg till paragrafen", heading=heading)
        self.open_paragraph(heading, "Koppla till ett ärende").press("Spara ärendet", case_id=f".*{name}")
        amount = {self.open_paragraph(heading).find_field("Belopp 2027"): kronor}
        self.director.press("Spara$", amount, ruling_verdict="Bevilja")

    def record_appeal(self, heading: str, day: str) -> None:
        self.open_page("Efter mötet", "Registrera överklagande")
        self.director.press("Registrera överklagandet", decision=f".*{heading}", appealed_on=day, court_case="812-27")

    def follow_appeal(self, **fields: str) -> None:
        self.open_page("Efter mötet").follow("Överklagande av §").press("Spara$", fields)

    def note_recusal(self, heading: str, member: Person) -> None:
        self.open_paragraph(heading, "Jäv$")
        self.director.press(
            "Anteckna jävet", person=member.name, ground_kind="Personen eller någon närstående är eller"
        )

    def move(self, heading: str, mover: Person, kind: str, **fields: Any) -> None:
        self.open_paragraph(heading, "Yrkande$").press("Spara yrkandet", fields, movers=mover.name, kind=kind)

    def amend(self, heading: str, mover: Person, verdict: str, changes: dict[str, Any]) -> None:
        """Move that the matter be decided with other values in the fields that have these labels."""
        self.open_paragraph(heading, "Yrkande$")
        fields = {self.director.find_field(label): value for label, value in changes.items()}
        self.director.press("Spara yrkandet", fields, movers=mover.name, kind="Ändring", ruling_verdict=verdict)

    def put_question(self, heading: str, finding: str) -> None:
        """Record the chair's question by the words of what was found to be decided."""
        self.open_paragraph(heading, "Proposition$").press("Spara propositionen", finding=f".*: {finding}")

    def vote(self, heading: str, *, for_proposal: list[Person], against: list[Person]) -> None:
        self.open_paragraph(heading, "Omröstning$")
        ballots = {}
        for answer, voters in (("Ja", for_proposal), ("Nej", against)):
            for voter in voters:
                (name, *_) = self.director.find("legend", voter.name).getparent().xpath(".//input[@type='radio']/@name")
                ballots[name] = answer
        self.director.press("Spara omröstningen", ballots, sides="Ja: att bifalla förslaget. Nej: att bifalla")

    def lock(self) -> None:
        """Decide the remaining §§ as proposed, and lock the minutes."""
        self.director.klubba.clock.stop(f"{self.day}T12:00")
        self.open_page("Protokoll$").press("Besluta enligt förslagen")
        self.director.follow("Lås protokollet")
        self._answer_questions().press(".*ås protokollet och numrera")

    def sign(self, *signers: Person) -> None:
        for signer in signers:
            # The director has locked the minutes herself, and gets no e-mail about that.
            is_director = signer is self.director
            page = signer.open(f"/sammantraden/{self.day}/justering") if is_director else signer.open_mail("/justering")
            page.confirm("Justera protokollet")

    def announce(self) -> None:
        """Register the notice, send all that is ready, and publish the minutes."""
        self.open_page("Efter mötet")
        rows = [re.escape(row) for row in self._answer_questions().list_choices("row")]
        self.director.press("Skicka och registrera det markerade", row=rows)
        self.director.follow("Granska och publicera").press("Publicera protokollet")

    def take_down_notices(self) -> None:
        self.open_page("Efter mötet")
        self.director.press("Bekräfta att anslagen har varit uppe")

    def download_minutes(self) -> bytes:
        return self.open_page("Efter mötet").download("Hämta protokollet som Word")


def _list_questions(person: Person) -> list[paper.ShownNote]:
    return [note for note in paper.list_notes(person.page.text) if note.kind == "assumed"]
