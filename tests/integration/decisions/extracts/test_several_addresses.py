"""One line under "Expedieras till" can stand for several addresses, or for all members."""

from datetime import date

import pytest
from sqlalchemy import select, update

from app.association.organisation.models import Seat
from app.association.organisation.queries import list_members
from app.decisions.extracts import queries, services
from app.decisions.extracts.domain import DeliveryMethod
from app.decisions.extracts.models import DispatchRecipient
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from tests.factories import cycle
from tests.integration.decisions.extracts.test_corrected_recipients import EXTRACTS, PAGE, Dispatcher

SEND = f"{EXTRACTS}/skicka?p=5"
LINE = "Förbundets medlemmar"
MEMBERS = ["m@post.example", "n@post.example", "s@post.example"]
TO_MEMBERS = {"recipients-0-address": ""}
TYPED = {"recipients-0-address": "A@post.example; Bo Ek <b@post.example>, a@post.example"}


@pytest.fixture
def desk(db_session, world, as_user, outbox):
    desk = Dispatcher(db_session, world, as_user(world.director), outbox, LINE)
    for member in list_members(db_session, clock.today())[3:]:
        member.left_on = desk.meeting.held_on.replace(year=2015)
    db_session.commit()
    return desk


def submit(desk, values):
    return desk.office.post(SEND, data=desk.office.get(SEND).form() | values)


def list_addresses(desk):
    return sorted(message.recipient for message in desk.outbox())


@pytest.mark.parametrize(
    ("values", "addresses"), [(TO_MEMBERS, MEMBERS), (TYPED, ["a@post.example", "b@post.example"])]
)
def test_every_address_gets_the_extract_once_and_the_corrected_one(desk, values, addresses):
    assert submit(desk, values).status_code == 303
    assert list_addresses(desk) == addresses
    assert queries.list_waiting_recipients(desk.session) == []

    desk.rectify_other_text()

    assert sorted(desk.send()) == addresses
    assert queries.list_waiting_recipients(desk.session) == []


def test_the_members_are_shown_and_ready_to_send_to(desk):
    assert "Malå kommun (m@post.example)" in desk.office.get(PAGE).words
    assert sorted(desk.send()) == MEMBERS


def test_each_auditor_gets_an_extract(db_session, world, as_user, outbox):
    desk = Dispatcher(db_session, world, as_user(world.director), outbox, "Revisorerna")

    assert desk.send() == [world.auditor.person.email]
    assert queries.list_waiting_recipients(db_session) == []


def test_an_address_in_the_line_is_used_although_the_line_names_a_member(db_session, world, as_user, outbox):
    desk = Dispatcher(db_session, world, as_user(world.director), outbox, "Norsjö kommun, eva.lund@post.example")

    assert desk.send() == ["eva.lund@post.example"]
    desk.rectify_other_text()
    assert desk.send() == ["eva.lund@post.example"]


def test_the_editor_offers_the_registers_recipients(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)

    page = as_user(world.director).get(f"/sammantraden/{meeting.day}/protokoll/skriv?oppen=5")

    names = sorted(member.name for member in list_members(db_session, clock.today()))
    assert " ".join([LINE, "Revisorerna", *names]) in page.words


def test_one_faulty_address_stops_them_all(desk):
    assert submit(desk, {"recipients-0-address": "a@post.example, b@post"}).status_code == 422
    assert desk.outbox() == []


def test_a_member_without_an_address_is_left_to_the_office(desk):
    desk.members[0].email = ""
    desk.session.commit()

    submit(desk, TO_MEMBERS)

    assert list_addresses(desk) == ["m@post.example", "s@post.example"]
    assert [line.name for line in queries.list_waiting_recipients(desk.session)] == [f"Norsjö kommun, {LINE}"]


def test_a_corrected_extract_goes_to_a_members_present_address(desk):
    submit(desk, TO_MEMBERS)
    desk.members[0].email = "ny@post.example"

    desk.rectify_other_text()

    assert sorted(desk.send()) == ["m@post.example", "ny@post.example", "s@post.example"]


def test_a_rattelse_of_the_line_strikes_those_who_were_added_to_it(desk):
    submit(desk, TO_MEMBERS)

    desk.rectify(LINE, "Malå kommun")

    assert [row.name for row in desk.rows if not row.not_needed] == ["Malå kommun"]
    assert desk.send() == ["m@post.example"]


def test_the_member_that_was_left_gets_the_extract_once_it_has_an_address(desk):
    desk.members[0].email = ""
    desk.session.commit()
    submit(desk, TO_MEMBERS)
    desk.members[0].email = "n@post.example"
    desk.session.commit()

    assert desk.send() == ["n@post.example"]
    assert len(desk.rows) == 4


def test_an_extract_to_the_auditors_needs_an_address_when_there_is_no_auditor(db_session, world, as_user, outbox):
    desk = Dispatcher(db_session, world, as_user(world.director), outbox, "Revisorerna")
    db_session.execute(update(Seat).filter_by(role=Role.AUDITOR).values(valid_to=date(2015, 12, 31)))
    rows = db_session.scalars(select(DispatchRecipient.id)).all()
    about = {"actor": cycle.office(world), "meeting_id": desk.meeting.id, "numbers": (5,)}

    with pytest.raises(DomainError, match=r"dispatch\.no_address"):
        services.send_extracts(db_session, choices=[services.Choice(tuple(rows), DeliveryMethod.MAIL, "")], **about)
