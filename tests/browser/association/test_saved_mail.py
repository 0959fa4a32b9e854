"""An e-mail is dropped on the register in chromium, and its presses are counted."""

from sqlalchemy import select

from app.association.register.models import Record
from app.association.register.services import cases as register_cases
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.meetings.agenda.models import Annex
from app.meetings.agenda.services.items import agenda
from tests.browser.counting import Counter
from tests.factories import meetings, saved_mail
from tests.factories.people import create_world
from tests.support.emails import build_eml

TEXT = "Hej!\n\nHär kommer vårt yttrande: https://kommun.example/" + "lång" * 30
MESSAGE = build_eml(TEXT, date="Tue, 14 Feb 2017 10:00:00 +0100", files={"Yttrande.txt": b"Ja", "Kalkyl.csv": b"1;2"})
DROP = """bytes => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([new Uint8Array(bytes)], "Yttrande.eml"));
  document.querySelector("h1").dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true, cancelable: true}));
}"""


def load_remiss(session):
    world = create_world(session)
    director = meetings.director(world)
    meeting = meetings.create_meeting(session, world)
    case = register_cases.open_case(session, actor=director, heading="Remiss om en ny plan")
    agenda.add_item(session, actor=director, meeting=meeting, heading="Remiss om en ny plan").case = case


def test_a_drop_and_one_press_register_a_message_and_one_more_makes_an_annex(app, open_house, enter, clock):
    office = open_house(load_remiss).visitor()
    enter(office.page, Role.DIRECTOR)
    counter = Counter(office)
    office.goto("/diarium", "Ärenden")
    office.page.wait_for_load_state("networkidle")  # until the script listens

    with office.turning("Diarieför e-post"):
        office.page.evaluate(DROP, list(MESSAGE))
    office.select("Ärende", "2017/0002 Remiss om en ny plan")
    office.press("Diarieför meddelandet")
    assert counter.total.clicks == 1

    office.link("Läs meddelandet i handling 1, fil 1", "E-post i handling 2017/0002-1")
    office.press("Bifoga filen Kalkyl.csv")
    assert counter.total.clicks == 3
    with app.app_context(), db.new_session(read_only=True) as session:
        filenames = [link.file_version.filename for link in session.scalars(select(Record)).one().files]
        assert filenames == ["Yttrande.eml", "Yttrande.txt", "Kalkyl.csv"]
        assert session.scalars(select(Annex.title)).all() == ["Kalkyl"]


def test_a_record_is_moved_and_the_cases_are_linked(app, open_house, enter, clock):
    office = open_house(load_remiss, scripts=False).visitor()
    actor = enter(office.page, Role.DIRECTOR)
    with app.app_context(), db.new_transaction() as session:
        case_id = saved_mail.register(session, actor, MESSAGE).case_id
    office.goto(f"/diarium/{case_id}")

    office.page.locator(".page-actions summary").click()
    office.link("Hänvisa till ett annat ärende")
    office.select("Ärende", "2017/0002 Remiss om en ny plan")
    office.press("Lägg till hänvisningen")
    office.page.locator("#handling-1 summary").click()
    office.link("Flytta handling 1")
    office.select("Ärende", "2017/0002 Remiss om en ny plan")
    office.press("Flytta handlingen", "2017/0002 Remiss om en ny plan")
    office.link("handling 2017/0003-1", "2017/0003 Yttrande över förslaget")

    office.expect_text("1. Flyttad 2017-02-15 till handling 2017/0002-1")
