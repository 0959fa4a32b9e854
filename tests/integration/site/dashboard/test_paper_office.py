"""An office that works on paper: only the director has an account, and she has no second factor."""

import re
from io import BytesIO
from zipfile import ZipFile

from sqlalchemy import select

from app.association.accounts.models import User
from app.association.reminders import services as reminders
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.initiatives.queries import find_initiative_for_application
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.payments.queries import list_requests
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.models import Correction
from tests.factories.signatures import small_pdf
from tests.integration.site.dashboard.newcomer import Newcomer
from tests.integration.site.dashboard.test_first_meeting import PASSWORDS, build_address, import_people, set_up

FIRST, SECOND = "/sammantraden/2027-02-24", "/sammantraden/2027-03-24"
APPLICATION = {
    "organisation": "Älvsta folkhögskola",
    "organisation_number": "222000-0000",
    "contact_name": "Rut Ek",
    "contact_email": "rut@skolan.example",
    "name": "Steget vidare",
    "signatory": "Rut Ek, rektor",
    "starts_on": "2027-05-01",
    "ends_on": "2027-12-31",
    "ore_2027": "100 000",
    "direction": "individual",
    "received_on": "2027-03-01",
}


def scan(name):
    return BytesIO(small_pdf(name)), f"{name}.pdf"


def plan(director, day):
    director.open("/sammantraden")
    director.follow("Planera sammanträde")
    director.press("Planera sammanträdet", held_on=day, starts_at="9", ends_at="12", place="Kansliet")


def summon(director, meeting):
    director.open(f"{meeting}/kallelse")
    director.press("Skicka kallelsen till")


def hold(director, meeting):
    director.open(f"{meeting}/narvaro")
    director.press("Öppna sammanträdet")
    director.follow("Gäster, distans och tjänstgöring")
    director.press("Spara närvaron")
    director.open(f"{meeting}/protokoll/skriv")
    director.press("Spara justeraren", attester=director.find_option("Kjell Asp"))
    director.press("Besluta enligt förslagen")
    director.follow("Lås protokollet")
    director.press(".*ås protokollet och numrera")


def register_minutes(director, meeting, signed_on):
    director.open(f"{meeting}/justering")
    assert director.page.tree.xpath("string(//input[@name='papper-attested_on']/@value)") in {"", signed_on}
    paper = {"papper-file": scan("Protokoll"), "papper-attested_on": signed_on}
    director.press("Registrera att alla har undertecknat", **paper)


def sign_agreement(director, application):
    director.open(f"/ansokningar/{application.id}/overenskommelse")
    for answer in ("Villkoren stämmer", "Bara slutrapport", "Varje år i förskott", "Det stämmer"):
        director.press(answer)
    director.open(f"/ansokningar/{application.id}")
    director.follow("Skicka beslut och överenskommelse")
    director.press("Skicka för underskrift")
    director.open(f"/ansokningar/{application.id}/overenskommelse/underskrift")
    director.press("Registrera", file=scan("Överenskommelse"), signed_on="2027-03-24")


def correct_decision(director):
    director.open(f"{SECOND}/rattelser")
    director.follow("§ 10 Föregående protokoll")
    director.press(
        "Granska rättelsen",
        was="att lägga protokollet",
        should_be="att lägga hela protokollet",
        reason="Ett ord föll bort.",
    )
    director.press("Underteckna på papper")
    signers = director.page.tree.xpath("//input[@name='papper-person_ids']/@value")
    director.press("Registrera rättelsen", **{"papper-file": scan("Rättelse"), "papper-person_ids": signers})


def test_an_office_on_paper_gets_through_two_meetings_a_grant_and_a_rattelse(new_client, db_session, clock, outbox):
    director = Newcomer(new_client())

    def go_to(moment):
        clock.stop(moment)
        reminders.send_urgent_reminders(db_session)
        director.open("/logga-in")
        director.press("Logga in", email=build_address("Maja"), password=PASSWORDS["password"])

    clock.stop("2027-02-10T09:00")
    set_up(director)
    import_people(director)
    director.open("/forbundet/installningar?visa=signs_on_paper")
    director.press("Spara", signs_on_paper="y")
    plan(director, "2027-02-24")
    director.press("Lägg till", headings="Information från kansliet")
    summon(director, FIRST)
    go_to("2027-02-24T12:10")
    hold(director, FIRST)
    go_to("2027-03-08T09:00")  # when signers would be reminded
    register_minutes(director, FIRST, "2027-03-03")

    plan(director, "2027-03-24")
    director.open("/ansokningar/registrera")
    director.press("Läs in ansökan", file=scan("Ansökan"))
    director.press("Registrera och lägg på dagordningen", **APPLICATION)
    summon(director, SECOND)
    go_to("2027-03-24T12:10")
    hold(director, SECOND)
    register_minutes(director, SECOND, "2027-03-24")
    application = db_session.scalars(select(Application)).one()
    sign_agreement(director, application)

    correct_decision(director)

    assert set(db_session.scalars(select(Meeting.state))) == {MeetingState.ATTESTED}
    assert application.state is ApplicationState.CLOSED
    assert read_grants(db_session).total(Measure.GRANTED) == 100_000_00
    assert db_session.scalars(select(Correction.made_by)).one() == "Bengt Alvik, ordförande, och Kjell Asp, justerare"
    assert len(db_session.scalars(select(User)).all()) == 1
    assert [mail.subject for mail in outbox() if re.search("/justering|/ratta|/svara/konto/", mail.body)] == []
    with ZipFile(BytesIO(director.client.get(f"{SECOND}/protokoll.docx").data)) as archive:
        assert archive.namelist() == ["protokoll-2027-03-24-justerat.docx", "rattelse-2027-03-24-1.docx"]

    go_to("2027-05-03T09:00")
    initiative = find_initiative_for_application(db_session, application.id)
    director.open(f"/insatser/{initiative.id}")
    director.follow("Ekonomi")
    director.follow("Rekvirera medel")
    invoice = {"purpose": "Förskott", "giro": "5050-1055", "file": scan("Faktura"), "entry-assured": "y"}
    director.press("Registrera och lämna till attest", **invoice)
    (request,) = list_requests(db_session, initiative)
    director.open(request.place)
    assert director.page.tree.xpath("//button[@value='approve']") == []  # somebody else must
    assert (request.state, request.approved_by_id) == ("checked", None)
