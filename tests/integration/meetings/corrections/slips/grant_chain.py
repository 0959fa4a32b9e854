"""An application from its arrival to its second payment, with a wrong value in every fact."""

from tests.factories.office_files import scan, word
from tests.integration.meetings.corrections.slips.visitor import (
    AUDITOR,
    CHAIR,
    COLLEAGUE,
    GROUP,
    MEMBER,
    OFFICE,
    PUBLIC,
    Visitor,
    find_choice,
    list_buttons,
    list_names,
    tick_all,
    upload,
)

MEETING = "/sammantraden/2017-03-16"
_OF_GRANTS = r"/(ansokningar/(grupper/)?\d|insatser/\d|utbetalningar|diarium/\d+$)(?!.*\.(pdf|zip|webp))"
_OF_PAPERS = rf"{MEETING}/(bilaga/\d+|protokoll|dagordning|las-handlingar|efter)$"


class GrantChain(Visitor):
    STAGES = (
        "entered",
        "with_group",
        "position",
        "on_agenda",
        "summoned",
        "opened",
        "locked",
        "decided",
        "agreed",
        "requested",
        "paid",
        "reported",
    )

    def __init__(self, *args):
        super().__init__(*args)
        self.initiative = self.group = ""

    def entered(self):
        self.go_to("2017-01-20T10:00")
        page = self.open("/sammantraden/nytt")
        self.submit(page, "Planera", held_on="2017-03-16", starts_at="09.00", ends_at="12.00", place="Kansliet")
        page = self.submit(self.open("/ansokningar"), "Läs in", file=upload(word("Felfilens text"), "Ansökan.docx"))
        self.application = self.submit(
            page,
            "register",
            received_on="2017-01-09",
            organisation="Felby kommun",
            contact_name="Ulla Felsson",
            contact_email="ulla@fel.example",
            signatory="Sune Felström, chef",
            name="Felnamnet",
            in_short="Stöd till felmålgruppen.",
            starts_on="2017-04-07",
            ends_on="2018-11-27",
            ore_2017="111311",
            ore_2018="413717",
            kind="new",
            direction="individual",
        ).request.path

    def with_group(self):
        page = self.open(f"{self.application}/beredning/ny")
        self.submit(page, "Be gruppen", meets_on="2017-02-13")
        page = self.follow(self.open(self.application), "Möte i LSG")
        self.group = page.request.path
        self.submit(
            self.open(f"{self.group}/kallelse"), "Skicka kallelsen", starts_at="13", ends_at="15", place="Kansliet"
        )

    def write_position(self, page, **values):
        prefix = list_names(page, r"round\d+-text")[-1].removesuffix("text")
        return self.submit(page, "Spara", {prefix + name: value for name, value in values.items()})

    def position(self):
        self.go_to("2017-02-20T10:00")
        self.write_position(self.open(self.group), ore_2017="100000", ore_2018="313131", text="Felskälet gäller.")

    def on_agenda(self):
        self.submit(self.open(self.group), "Lägg rapporten")
        self.submit(self.open(f"{self.application}/forslag"), "Spara förslaget", conditions="Felvillkoret ska följas.")

    def summoned(self):
        self.go_to("2017-03-01T10:00")
        self.submit(self.open(f"{MEETING}/kallelse"), "Skicka")

    def opened(self):
        self.go_to("2017-03-16T09:05")
        self.submit(self.open(f"{MEETING}/narvaro"), "Öppna sammanträdet")
        page = self.open(f"{MEETING}/protokoll/skriv")
        self.submit(page, "Spara justeraren", attester=find_choice(page, "attester", "Arvidsson"))
        self.go_to("2017-03-16T15:00")

    def locked(self):
        self.submit_if_offered(f"{MEETING}/protokoll/skriv", "Besluta enligt")
        self.submit_if_offered(f"{MEETING}/narvaro/avsluta", "Avsluta sammanträdet", closed_at="12.00")
        self.submit_if_offered(f"{MEETING}/las", "Det stämmer")
        self.submit(self.open(f"{MEETING}/las"), "Lås")

    def decided(self):
        for who in (OFFICE, CHAIR, MEMBER):
            self.submit(self.open(f"{MEETING}/justering", who), "Justera protokollet")

    def send_agreement(self):
        self.go_to("2017-03-20T10:00")
        for answer in ("Varje halvår i efterskott", "15 januari och 15 augusti", "Villkoren stämmer", "Det stämmer"):
            self.submit(self.open(f"{MEETING}/efter"), answer)
        page = self.open(f"{MEETING}/efter")
        self.submit(page, "Skicka och registrera", tick_all(page, "row"))

    def agreed(self):
        self.send_agreement()
        self.submit(self.open(f"{MEETING}/publicering"), "Publicera")
        page = self.open(f"{self.application}/overenskommelse/underskrift")
        self.submit(page, "Registrera", signed_on="2017-03-19", file=upload(scan("Underskrifter"), "Avtal.pdf"))
        self.initiative = self.open("/ansokningar").tree.xpath("//*[@id='insatser']//a/@href")[0]

    def register_request(self, amount: str, **values):
        page = self.open(f"{self.initiative}/rekvirera", COLLEAGUE)
        lines = dict.fromkeys(list_names(page, "line-.*"), "") | {list_names(page, "line-2017.*")[0]: amount}
        values |= {"file": upload(scan(f"Rekvisition {amount}"), "Rekvisition.pdf"), "purpose": "Periodens kostnader."}
        page = self.submit(page, "Registrera och lämna", lines | tick_all(page, "entry.*") | values)
        self.request = page.request.path

    def requested(self):
        self.go_to("2017-07-03T10:00")
        self.register_request("7171", giro="5050-1055")

    def approve_and_list(self) -> str:
        if list_buttons(page := self.open(self.request, COLLEAGUE), "Lämna"):
            self.submit(page, "Lämna", tick_all(page, "check.*"))
        page = self.open(self.request)
        self.submit(page, "Attestera", tick_all(page, "approve.*"))
        return self.submit(self.open("/utbetalningar", COLLEAGUE), "Skapa en utbetalningslista").request.path

    def register_payment(self, payment_list: str, paid_on: str):
        self.submit(self.open(payment_list, COLLEAGUE), "Registrera listan", day=paid_on)

    def paid(self):
        self.go_to("2017-07-05T10:00")
        payment_list = self.approve_and_list()
        self.go_to("2017-07-14T10:00")
        self.register_payment(payment_list, "2017-07-11")

    def write_report(self, page, cost: str, women: int, **more):
        values = {list_names(page, "used-.*")[0]: cost, "new-women": women, "new-men": 11, "from-af": women + 11}
        page = self.submit(page, "Granska och skicka in", values | more, forecast="100000", happened="Enligt plan.")
        self.submit(page, "Skicka in")

    def reported(self):
        self.go_to("2017-08-10T10:00")
        self.write_report(self.open(f"{self.initiative}/rapporter/1/skriv", COLLEAGUE), "6363", 731)

    def finish(self):
        self.submit(self.open(f"{self.initiative}/rapporter/1"), "Godkänn rapporten")
        self.go_to("2017-09-01T10:00")
        self.register_request("1000", giro="5402-9681")
        self.register_payment(self.approve_and_list(), "2017-09-01")

    # Around a correction

    def unlock(self):
        self.submit(self.open(f"{MEETING}/justering"), "Lås upp", {"las-upp-reason": "Några uppgifter är fel."})

    def follow_up(self, stage: str):
        """Do what the pages ask for after the corrections."""
        if stage == "summoned":
            self.submit_if_offered(f"{MEETING}/kallelse", "Skicka den reviderade")
        elif stage == "locked":
            self.locked()

    def look_briefly(self, search, within: str = "$^"):
        """Read the pages that show the facts directly. The board's papers are made anew only as the summons is sent."""
        lists = ["/oversikt/att-gora", "/ansokningar", "/insatser", "/diarium", "/utbetalningar"]
        search.crawl(OFFICE, list(filter(None, [self.application, self.group, self.initiative, *lists])), within)

    def look(self, search):
        self.look_briefly(search, f"{_OF_GRANTS}|{_OF_PAPERS}")
        search.crawl(OFFICE, [MEETING], "$^")
        for who in (GROUP, MEMBER, AUDITOR):
            starts = ["/oversikt", self.application, self.group, self.initiative, f"{MEETING}/las-handlingar"]
            search.crawl(who, list(filter(None, starts)), _OF_PAPERS)
        search.crawl(PUBLIC, ["/", "/beslut", "/publikt-diarium", "/beviljade-insatser"], "/beviljade-insatser")
