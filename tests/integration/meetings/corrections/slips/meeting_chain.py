"""A meeting from its planning to the next one's summons, with a wrong value in every fact."""

import re

from sqlalchemy import select

from app.association.organisation.models import Seat
from app.meetings.agenda.models import Meeting
from tests.factories.office_files import word
from tests.integration.meetings.corrections.slips.visitor import (
    AUDITOR,
    CHAIR,
    COLLEAGUE,
    MEMBER,
    OFFICE,
    PUBLIC,
    Visitor,
    find_choice,
    get_text,
    list_buttons,
    list_names,
    tick_all,
    upload,
)
from tests.support.emails import build_eml

ADDRESSES = "/forbundet/medlemmar/adresser"
_OF_MEETINGS = (
    r"/(sammantraden/\d|uppdrag|delegationsbeslut|diarium/\d+$|forbundet/styrdokument/\d)(?!.*\.(pdf|zip|webp))"
)
_PUBLIC = r"/(beslut|protokoll|anslagstavla|publikt-diarium|styrdokument|kalender|handlingar)(?!.*\.(pdf|webp))"


class MeetingChain(Visitor):
    STAGES = ("entered", "summoned", "opened", "locked", "signed", "sent")

    def __init__(self, *args):
        super().__init__(*args)
        self.kent, self.mia, self.mats = self.world.board_users[2:5]
        self.owner = self.world.group_users[1]
        self.users["attester"] = self.world.vice_chair
        self.signers = [OFFICE, CHAIR, "attester"]

    # Where things are

    def get_meeting_url(self, index: int = 0) -> str:
        return f"/sammantraden/{self.session.scalars(select(Meeting.day).order_by(Meeting.id)).all()[index]}"

    def open_meeting(self, path: str = "", who: str = OFFICE):
        return self.open(self.get_meeting_url() + path, who)

    def open_item(self):
        return self.open_meeting(f"/dagordning?oppen={self.item_id}")

    def open_paragraph(self):
        return self.open_meeting(f"/protokoll/skriv?oppen={self.place}")

    def edit_person(self, user, **values):
        page = self.follow(self.open(f"/forbundet/personer/{user.person_id}"), "Ändra uppgifterna")
        return self.submit(page, "Spara", values)

    def edit_seat(self, user, **values):
        seat_id = self.session.scalars(select(Seat.id).filter_by(person_id=user.person_id)).one()
        return self.submit(self.open(f"/forbundet/platser/{seat_id}"), "Spara", values)

    def save_paragraph(self, values=None, **more):
        return self.submit(self.open_paragraph(), "Spara", values, at=f"skriv/{self.place}", **more)

    def rectify_paragraph(self, was: str, should_be: str):
        url = f"{self.get_meeting_url()}/paragraf/{self.place}/ratta"
        self.rectify(url, self.signers[1:], was=was, should_be=should_be)

    def rectify_first_page(self, name: str = "", /, **values):
        """Correct fields of the first page, or of the row of the person with that name."""
        url = f"{self.get_meeting_url()}/paragraf/0/ratta"
        rows = self.open(url).tree.xpath("//input[contains(@value, $name)]/@name", name=name)
        prefix = rows[0].removesuffix("name") if name else "page_"
        self.rectify(url, self.signers[1:], {prefix + key: value for key, value in values.items()})

    def set_present(self, user, *, is_present: bool):
        page = self.open_meeting("/narvaro")
        name = next(
            name
            for name in list_names(page, ".*present")
            if user.person.name
            in get_text(page.tree.xpath("//input[@name=$n]/ancestor::*[self::tr or self::li][1]", n=name)[0])
        )
        self.submit(page, "Spara närvaron", {name: ["y"] if is_present else []})

    def set_secretary(self, who: str):
        page = self.open_meeting("/narvaro/uppdrag")
        answer = dict.fromkeys(list_names(page, "change"), "slip")  # or else somebody has taken over
        self.submit(page, "Spara", answer, secretary=find_choice(page, "secretary", self.users[who].person.name))
        self.signers[0] = who

    # The stages

    def entered(self):
        self.go_to("2017-02-27T10:00")
        self.world.members[4].email = ""  # so that its registrar gets the post
        self.edit_person(self.kent, family_name="Felnamnsson", email="felpost@alvbygden.example")
        self.edit_person(self.owner, family_name="Felmark")
        self.edit_seat(self.mia, member_organisation_id=self.world.members[4].id)
        self.edit_seat(self.mats, member_organisation_id=self.world.members[3].id, role="vice_chair")
        self.edit_seat(self.world.board_users[9], valid_to="2018-08-23")
        self.submit(self.open("/forbundet/andra"), "Spara", postal_address="Felgatan 91, 999 00 Älvby")
        self.submit(self.open(ADDRESSES), "Spara", registrar_5="felregistrator@norrsele.example")
        self.submit(
            self.open("/sammantraden/nytt"),
            "Planera",
            held_on="2017-03-14",
            starts_at="08.17",
            ends_at="12.00",
            place="Felsalen",
            digital_link="https://video.example/fellank",
        )
        self._write_item()
        self._report_letter()
        self._register_delegated_decision()
        self.governing = self.submit(
            self.open("/forbundet/styrdokument/nytt"),
            "Spara",
            name="Resepolicy",
            kind="other",
            is_public="y",
            file=upload(word("Felstyrtext"), "Resepolicy.docx"),
            reference="Styrelsen, § 3",
            decided_on="2016-02-02",
        ).request.path

    def _write_item(self):
        page = self.submit(self.open_meeting("/dagordning"), "Lägg till", at="rubriker", headings="Felrubrik om möbler")
        link = page.tree.xpath("//li[contains(., 'Felrubrik')]/@id | //a[contains(., 'Felrubrik')]/@href")
        self.item_id = re.findall(r"\d+", link[-1])[-1]
        self.submit(
            self.open_item(),
            "Spara ärendet",
            {"clauses-0": "köpa felmöbler"},
            background="Felbakgrund om kansliet.",
            presenter="Frans Felförare",
            file=upload(word("Felinnehåll"), "Offert.docx"),
        )

    def _report_letter(self):
        letter = build_eml(
            subject="Felbeskrivning", sender="Felsändare AB <a@b.example>", date="9 Feb 2017 10:00 +0100"
        )
        page = self.submit(self.open("/diarium"), "Läs in", message=upload(letter, "brev.eml"))
        page = self.submit(page, "Diarieför meddelandet")
        self.case = page.request.path
        self.submit(self.follow(page, "Anmäl"), "Anmäl", approves_title="y")

    def _register_delegated_decision(self):
        page = self.open("/delegationsbeslut/nytt")
        self.delegated = self.submit(
            page,
            "Registrera beslutet",
            {"clauses-0": "anlita felfirman"},
            heading="Feldelegation",
            decided_on="2017-02-21",
            decided_by_id=self.world.director.person_id,
            ground="Delegationsordningen 3.2",
        ).request.path

    def summon(self, url: str):
        while list_buttons(page := self.open(f"{url}/dagordning"), "Lägg till", at="vantar"):
            self.submit(page, "Lägg till", at="vantar")
        page = self.open(f"{url}/kallelse")
        self.submit(page, "Skicka", tick_all(page, "late_accepted"))

    def summoned(self):
        self.go_to("2017-03-01T10:00")
        self.summon(self.get_meeting_url())

    def opened(self):
        self.go_to("2017-03-16T09:05")
        self.submit(self.open_meeting("/narvaro"), "Öppna sammanträdet")
        page = self.open_meeting("/protokoll/skriv")
        self.submit(page, "Spara justeraren", attester=find_choice(page, "attester", "Edvall"))
        page = self.open_meeting("/protokoll/skriv")
        self.place = re.findall(r"\d+", page.tree.xpath("//li[contains(., 'rubrik om möbler')]/@id")[0])[0]
        self.set_present(self.world.board_users[5], is_present=True)
        self.set_present(self.world.administrator, is_present=True)
        self.set_secretary(COLLEAGUE)
        self.save_paragraph(dispatch_to="Norrsele kommun\nRegion Älvlandet\nStädbolaget AB")
        page = self.follow(self.open_paragraph(), "Ge ett uppdrag")
        self.submit(page, "Skriv in", person=self.owner.person_id, what="ta in felanbud", due_on="2017-05-09")
        self.commission = self.open_paragraph().tree.xpath("//main//a[starts-with(@href, '/uppdrag/')]/@href")[0]
        self.go_to("2017-03-16T15:00")

    def locked(self):
        url = self.get_meeting_url()
        self.submit_if_offered(f"{url}/protokoll/skriv?oppen={self.place}", "Ta bara med beslutet")
        self.submit_if_offered(f"{url}/protokoll/skriv", "Besluta enligt")
        self.submit_if_offered(f"{url}/narvaro/avsluta", "Avsluta sammanträdet", closed_at="12.00")
        self.submit_if_offered(f"{url}/las", "Ange att ingen")
        self.submit_if_offered(f"{url}/las", "Det stämmer")
        self.submit(self.open_meeting("/las"), "Lås")

    def signed(self):
        for who in self.signers:
            self.submit(self.open_meeting("/justering", who), "Justera protokollet")

    def sent(self):
        self.go_to("2017-03-23T10:00")
        self.submit(self.open_meeting("/efter"), "Registrera bara anslaget")
        self.submit(self.open_meeting("/efter"), "Skicka och registrera")
        page = self.follow(self.open_meeting("/efter"), "Välj leveranssätt", beside="Städbolaget")
        self.submit(page, "Skapa", {list_names(page, ".*-address")[-1]: "felbolag@stad.example"})
        self.submit(self.open_meeting("/publicering"), "Publicera")
        self.go_to("2017-03-27T10:00")

    def finish(self):
        self.go_to("2017-05-15T10:00")
        page = self.open("/sammantraden/nytt")
        self.submit(page, "Planera", held_on="2017-05-31", starts_at="13.00", ends_at="15.00", place="Kansliet")
        self.summon(self.get_meeting_url(1))

    # Around a correction

    def unlock(self):
        self.submit(self.open_meeting("/justering"), "Lås upp", {"las-upp-reason": "Några uppgifter är fel."})

    def follow_up(self, stage: str):
        """Do what the pages ask for after the corrections."""
        if stage == "summoned":
            self.submit_if_offered(f"{self.get_meeting_url()}/kallelse", "Skicka den reviderade")
        elif stage == "locked":
            self.locked()
        elif stage == "sent":
            self.submit_if_offered(f"{self.get_meeting_url()}/efter", "Skicka och registrera")

    def look_briefly(self, search, within: str = r".*/bilaga/\d+$"):
        lists = ["/oversikt/att-gora", "/sammantraden", "/sammantraden/beslut", "/uppdrag", "/delegationsbeslut"]
        lists += ["/diarium", f"/forbundet/organ/{self.world.board.id}"]
        search.crawl(OFFICE, [self.get_meeting_url(), self.case, self.governing, *lists], within)
        search.crawl(PUBLIC, ["/", "/kalender/sammantraden.ics"], "$^")

    def look(self, search):
        meeting = self.get_meeting_url()
        self.look_briefly(search, _OF_MEETINGS)
        for who in (MEMBER, AUDITOR):
            search.crawl(
                who, ["/oversikt", meeting, f"{meeting}/protokoll", f"{meeting}/las-handlingar"], ".*/bilaga/\\d+$"
            )
        public = [
            "/beslut",
            "/protokoll",
            "/anslagstavla",
            "/anslagstavla/flode.xml",
            "/publikt-diarium",
            "/styrdokument",
        ]
        search.crawl(PUBLIC, public, _PUBLIC)
