"""The last attested minutes become an annex with one press."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.domain.records import Confidentiality
from app.association.register.models import Record, RecordFile
from app.association.register.services import marks as register_marks
from app.kernel.core.clock import today
from app.kernel.core.errors import DomainError
from app.meetings.agenda import services
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.annexes import annex_offers
from app.meetings.agenda.services.items.agenda import add_item
from app.meetings.agenda.services.summons import personal_links
from app.meetings.signing.queries import find_attested_document
from tests.factories import cycle
from tests.factories import meetings as make
from tests.factories.economy import create_financed_initiative

AGENDA = "/sammantraden/2017-02-24/dagordning"


def list_offers(session, meeting):
    items = agenda.load_agenda(session, meeting.id, agenda.list_annexes(session, meeting.id))
    return services.list_offers(session, meeting, items)


@pytest.mark.parametrize("secrecy", ["", "28 kap. 12 § OSL"])
def test_the_attested_minutes_are_attached_once_with_their_secrecy(db_session, world, as_user, secrecy):
    earlier, version = cycle.create_attested_minutes(db_session, world)
    earlier.items[-1].secrecy = secrecy
    meeting = make.create_meeting(db_session, world)
    office = as_user(world.director)
    page = office.get(AGENDA)
    form = page.form(f"{AGENDA}/bifoga") | {"offer": page.value("offer")}
    other_file = form["offer"].replace(":", ":9")

    for key in (other_file, "", form["offer"], form["offer"]):
        assert office.post(f"{AGENDA}/bifoga", data=form | {"offer": key}).status_code == 303

    (annex,) = agenda.list_annexes(db_session, meeting.id)
    assert annex.file_version_id == find_attested_document(db_session, version.id).id
    assert (annex.title, annex.secrecy) == ("Protokoll 2016-11-18", secrecy)
    item = agenda.get_item(db_session, meeting_id=meeting.id, item_id=annex.item_id)
    assert item.standing is StandingPart.PREVIOUS_MINUTES
    assert list_offers(db_session, meeting) == []
    before = make.create_meeting(db_session, world, held_on=date(2016, 10, 3))
    assert list_offers(db_session, before) == []


def test_minutes_that_wait_for_signatures_are_not_offered(db_session, world):
    cycle.create_frozen_minutes(db_session, world)
    assert list_offers(db_session, make.create_meeting(db_session, world)) == []


def test_older_minutes_than_the_item_names_are_not_offered(db_session, world):
    cycle.create_attested_minutes(db_session, world)
    meeting = make.create_meeting(db_session, world)
    between = make.create_meeting(db_session, world, held_on=date(2017, 1, 13))

    assert list_offers(db_session, meeting) == []
    assert [offer.title for offer in list_offers(db_session, between)] == ["Protokoll 2016-11-18"]


@pytest.mark.parametrize("marked", ["record", "case", "item"])
def test_later_secrecy_mark_hides_the_attached_minutes_from_the_link(db_session, world, director, client, marked):
    earlier, version = cycle.create_attested_minutes(db_session, world)
    meeting = make.create_meeting(db_session, world)
    (offer,) = list_offers(db_session, meeting)
    annex_offers.accept_offer(db_session, actor=director, meeting=meeting, key=offer.key)
    personal_links.turn_on_links(db_session, actor=director)
    summons = make.send_summons(db_session, world, meeting)
    link = personal_links.map_personal_links(db_session, meeting)[world.chair.person_id]
    db_session.commit()
    assert client.get(f"{link}/bilaga/1").status_code == 200

    mark = Confidentiality("28 kap. 12 § OSL", "Förbundet", today())
    record = db_session.scalars(
        select(Record).join(RecordFile).where(RecordFile.file_version_id == version.file_version_id).order_by(Record.id)
    ).first()
    if marked == "item":
        earlier.items[-1].secrecy = mark.provision
    else:
        serial = record.serial if marked == "record" else None
        register_marks.mark_case(db_session, actor=director, case_id=record.case_id, mark=mark, serial=serial)
    db_session.commit()

    assert client.get(f"{link}/bilaga/1").status_code == 404
    assert personal_links.find_packet_obstacle(db_session, meeting, summons.data).code == "summons.packet_secret"


def test_a_report_whose_figures_are_gone_is_shown_as_outdated_and_a_press_says_why(db_session, world, director):
    create_financed_initiative(db_session, world)
    meeting = make.create_meeting(db_session, world, held_on=date(2017, 9, 22))
    about = {"actor": director, "meeting": meeting}
    item = add_item(db_session, heading="Insatsuppföljning 2017", **about)

    def get_offer():
        return next(offer for offer in list_offers(db_session, meeting) if offer.item_id == item.id)

    annex_offers.accept_offer(db_session, key=get_offer().key, **about)
    item.heading = "Insatsuppföljning 2015"

    assert get_offer().title.endswith("2015 (uppgifterna har ändrats)")
    with pytest.raises(DomainError, match=r"report\.no_initiatives"):
        annex_offers.accept_offer(db_session, key=get_offer().key, **about)


def test_the_minutes_are_not_offered_without_an_item_about_them(db_session, world):
    cycle.create_attested_minutes(db_session, world)
    meeting = make.create_meeting(db_session, world)
    items = agenda.load_agenda(db_session, meeting.id)
    others = [item for item in items if item.standing is not StandingPart.PREVIOUS_MINUTES]

    assert [len(services.list_offers(db_session, meeting, each)) for each in (items, others)] == [1, 0]
