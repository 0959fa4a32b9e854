"""Every warning, task and e-mail that a new association meets on the way through its first meeting."""

import io
import re

import docx
from sqlalchemy import select

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services.authentication import compute_totp_code
from app.association.organisation.models import Seat
from app.association.reminders import services as reminders
from app.kernel.core.clock import now
from app.kernel.health import heartbeat
from tests.integration.site.dashboard.newcomer import Newcomer

KOMMUN, REGION = "Älvsta kommun", "Region Västerbotten"
FK, AF = "Försäkringskassan", "Arbetsförmedlingen"
GROUP = "Utvecklingsgruppen"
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
    GROUP: [("Namn", "Organisation"), ("Lars Lund", KOMMUN), ("Malin Lind", AF)],
    "Revisorer": [("Namn", "Uppdrag", "Utsedd av"), ("Rut Ring", "Revisor", REGION)],
}
PASSWORDS = dict.fromkeys(("password", "again"), "sju blåa båtar gungar")

MEETING = "/sammantraden/2027-02-24"
RECOVERY_CODES = (
    f"{MEETING}/justering/forsta",
    "Koderna visas bara den här gången. Skriv ut sidan, eller skriv av koderna, innan du lämnar den.",
)
SIGNING_TASK = "Justera protokollet från den 24 februari 2027"
SUMMONS_EMAIL = "Kallelse: Styrelsens sammanträde 2027-02-24"
SIGNING_EMAIL = "Protokoll att justera senast 10 mars: sammanträdet den 24 februari 2027 (Styrelsen)"
PAYMENT_WORDS = re.compile("utbetal|attest|rekvisition", re.IGNORECASE)


def build_address(name):
    return f"{name.split()[0].lower()}@alvsta.example"


def build_people_docx():
    document = docx.Document()
    for heading, (columns, *people) in TABLES.items():
        document.add_heading(heading)
        table = document.add_table(0, len(columns) + 1)
        for row in ((*columns, "E-post"), *((*person, build_address(person[0])) for person in people)):
            for cell, text in zip(table.add_row().cells, row, strict=True):
                cell.text = text
    content = io.BytesIO()
    document.save(content)
    return io.BytesIO(content.getvalue()), "Personer.docx"


def set_up(director):
    """Answer what the set-up requires, and leave the rest as it is offered."""
    director.open("/")
    director.follow("Börja")
    step = "Spara och fortsätt"
    director.press(step, name="Samordningsförbundet Älvsta", organisation_number="222000-0000", town="Älvsta")
    director.press(step, regions=REGION, municipalities=KOMMUN)
    director.press(step)
    director.press(step)
    director.press(step, given_name="Maja", family_name="Ekhult", email=build_address("Maja"))
    director.press("Skapa förbundet", **PASSWORDS)


def import_people(director):
    director.follow("Importera")
    director.press("Förhandsgranska", kind="people", files=build_people_docx())
    director.press("Spara allt")


def summon(director):
    director.open("/sammantraden")
    director.follow("Planera sammanträde")
    director.press("Planera sammanträdet", held_on="2027-02-24", starts_at="9", ends_at="12", place="Kansliet")
    director.press("Lägg till", headings="Sammanträdestider")
    director.follow("Ärende 5 har inget")
    director.press("Spara$|Klar", **{"clauses-0": "godkänna tiderna"})
    director.follow("Skicka kallelsen")
    director.press("Skicka kallelsen till")


def write_and_lock_minutes(director):
    director.follow("Öppna sammanträdet")
    director.press("Öppna sammanträdet")
    director.follow("Gäster, distans och tjänstgöring")
    director.press("Spara närvaron")  # the roll call, after which the lock asks nothing
    director.open(f"{MEETING}/protokoll/skriv")
    director.press("Spara justeraren", attester=director.find_option("Kjell Asp"))
    director.press("Besluta enligt förslagen")
    director.follow("Lås protokollet")
    director.press(".*ås protokollet och numrera")


def sign(signer):
    secret = signer.page.tree.find(".//p[@class='secret-key']/code").text.replace(" ", "")
    signer.press("Justera protokollet", code=compute_totp_code(secret, compute_totp_counter(now())))


def test_a_new_association_meets_no_false_alarm(new_client, db_session, clock, outbox):
    people = {name: Newcomer(new_client()) for name in ("Maja", "Bengt", "Kjell", "Sara")}
    director = people["Maja"]

    def go_to(moment):
        clock.stop(moment)
        for task in (heartbeat.record_worker_alive, reminders.send_urgent_reminders, reminders.send_due_reminders):
            task(db_session)

    def open_link(name, path):
        body = [mail.body for mail in outbox() if mail.recipient == build_address(name)][-1]
        people[name].open(re.search(rf"https?://[^/]+({path}\S*)", body)[1])

    go_to("2027-02-10T09:00")
    set_up(director)
    import_people(director)
    assert db_session.scalars(select(Seat.appointed_by).filter_by(role="auditor")).all() == [REGION]
    director.open("/forbundet")
    summon(director)
    for name in ("Bengt", "Kjell", "Sara"):
        open_link(name, "/handlingar/")
        open_link(name, "/sammantraden/svar/")
        people[name].press("Jag kommer")
    go_to("2027-02-24T12:10")
    director.open("/logga-in")
    director.press("Logga in", email=build_address("Maja"), password=PASSWORDS["password"])
    write_and_lock_minutes(director)
    sign(director)
    for name in ("Bengt", "Kjell"):
        open_link(name, "/svara/konto/")
        people[name].press("Spara lösenordet", **PASSWORDS)
        sign(people[name])
    tasks = {name: list(person.tasks) for name, person in people.items()}  # what follows the signing has its own tests
    open_steps = director.list_open_steps()
    go_to("2027-03-08T09:00")  # when signers would be reminded

    assert open_steps == [
        "Fyll i adressen som ska stå i breven",
        "Ladda upp logotyp och brevmall",
        "Bjud in ledamöterna att logga in",
        "Kontrollera att e-posten kommer fram",
    ]
    assert {name: person.warnings for name, person in people.items()} == {
        "Maja": [
            (
                "/oversikt",
                (
                    "Ingen e-postserver är inställd Kallelser och annan e-post når ingen. "
                    "Be den som sköter driften om hjälp. Visa driftstatus"
                ),
            ),
            (f"{MEETING}/dagordning", "Ärende 5 har inget förslag till beslut"),
            RECOVERY_CODES,
        ],
        "Bengt": [RECOVERY_CODES],
        "Kjell": [RECOVERY_CODES],
        "Sara": [],
    }
    assert tasks == {
        "Maja": [
            "Ange medlemmarnas adresser och registratorer",
            "Be medlemmarna utse ledamöter och ersättare för nästa period",  # the term ends on 31 March
            "Bekräfta antalet ordinarie platser i styrelsen",
            "Skicka kallelsen till sammanträdet 24 februari 2027",
            "Skriv klart protokollet från den 24 februari 2027",
            SIGNING_TASK,
        ],
        "Bengt": [SIGNING_TASK],
        "Kjell": [SIGNING_TASK],
        "Sara": [],
    }
    summoned = ["Maja", *(name for name, *_ in TABLES["Styrelsen"][1:])]
    assert sorted((mail.recipient, mail.heading) for mail in outbox()) == sorted(
        [(build_address(name), SUMMONS_EMAIL) for name in summoned]
        + [(build_address(name), SIGNING_EMAIL) for name in ("Bengt", "Kjell")]
    )
    about_payments = {path for person in people.values() for path, words in person.read if PAYMENT_WORDS.search(words)}
    assert about_payments == {"/kom-igang/delar"}  # where the parts of Klubba are chosen
