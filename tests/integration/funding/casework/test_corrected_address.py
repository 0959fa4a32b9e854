"""A corrected address leads to one page, which sends again what went to the wrong one."""

import re
from dataclasses import replace

import pytest

from app.association.organisation.services.seats import SeatValues, add_seat
from app.association.register.domain.records import Confidentiality
from app.association.register.services.marks import mark_case
from app.funding.agreements import services as agreements
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.states import DecisionKind
from app.funding.rulings.services.letters import send_letter
from app.kernel.core.actor import Role
from app.kernel.core.clock import today
from app.kernel.mail.outbox import mark_sent
from tests.factories import board, meetings
from tests.factories.people import create_person, create_world

WRONG, RIGHT = "fel@medlefors.example", "bodil@medlefors.example"


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


def deliver(outbox):
    for mail in outbox():
        mark_sent(mail)


def correct(office, person, email=RIGHT):
    url = f"/forbundet/personer/{person.id}/andra"
    return office.post(url, data=office.get(url).form() | {"email": email})


def list_offers(office):
    return office.get("/brev").tree.xpath("//input[@name='send']/@value")


def send_all(office, outbox):
    """Click every button twice, and return what reaches the right address."""
    for key in list_offers(office) * 2:
        office.post("/brev", data={"send": key})
    assert list_offers(office) == []
    return [mail for mail in outbox() if mail.recipient == RIGHT]


def decide_and_send_letter(session, world, director, kind, **values):
    person = create_person(session, "Bodil Renberg", email=WRONG)
    application = board.create_ready_application(session, world, applicant=person)
    board.create_decided_application(session, world, kind, application=application, **values)
    return person, application, send_letter(session, actor=director, application_id=application.id)


def test_an_invitation_and_both_kinds_of_summons_are_sent_again(db_session, world, director, office, outbox, client):
    person = create_person(db_session, "Bodil Renberg", email=WRONG)
    for body, role in ((world.board, Role.SUBSTITUTE), (world.group, Role.MEMBER)):
        seat = SeatValues(person.id, role, today(), body_id=body.id, member_organisation_id=world.members[0].id)
        add_seat(db_session, actor=director, values=seat)
    meetings.send_summons(db_session, world, meetings.create_meeting(db_session, world))
    office.post(f"/forbundet/personer/{person.id}/bjud-in", data={"email": WRONG})
    occasion = {"body_id": world.group.id, "held_on": "2017-02-20", "starts_at": "13:00", "ends_at": "14:00"}
    summons = office.post("/ansokningar/grupper/ny", data=occasion).location + "/kallelse"
    office.post(summons, data=office.get(summons).form() | {"do": "send"})
    deliver(outbox)
    assert list_offers(office) == []

    assert correct(office, person).location == "/brev"
    group_summons, invitation, board_summons = sorted(send_all(office, outbox), key=lambda mail: mail.subject_type)

    assert (board_summons.subject_type, group_summons.subject_type) == ("summons_recipient", "group_sending")
    assert client.get(re.search(r"/inbjudan/\S+", invitation.body)[0]).status_code == 200


def test_a_letter_and_an_agreement_are_sent_again(db_session, world, director, office, outbox):
    person, application, letter = decide_and_send_letter(db_session, world, director, DecisionKind.GRANT)
    arguments = {"actor": director, "application_id": application.id}
    agreement = agreements.begin_agreement(db_session, **arguments)
    terms = replace(read_terms(agreement), our_signatory="Maj Ek")
    agreements.save_agreement(db_session, version=agreement.version_id, terms=terms, **arguments)
    agreements.offer_agreement(db_session, **arguments)
    deliver(outbox)

    assert correct(office, person).location == "/brev"
    sent = send_all(office, outbox)

    assert [mail.attachments[0]["sha256"] for mail in sent] == [
        letter.file_version.sha256,
        agreement.file_version.sha256,
    ]


def test_a_letter_that_has_become_confidential_is_not_offered(db_session, world, director, office, outbox):
    person, application, _ = decide_and_send_letter(db_session, world, director, DecisionKind.GRANT)
    deliver(outbox)
    mark = Confidentiality("21 kap. 1 § OSL", "Förbundet", today())
    mark_case(db_session, actor=director, case_id=application.case_id, serial=None, mark=mark)

    assert correct(office, person).location == f"/forbundet/personer/{person.id}"


def test_a_refusal_is_sent_again_to_a_corrected_contact(db_session, world, director, office, outbox):
    refusal = {"reasons": "Insatsen ryms inte i budgeten."}
    person, application, letter = decide_and_send_letter(db_session, world, director, DecisionKind.REJECT, **refusal)
    deliver(outbox)
    contact = {"given_name": "Bodil", "family_name": "Renberg", "email": RIGHT, "leaving": person.id}

    assert office.post(f"/ansokningar/{application.id}/byt-kontakt", data=contact).location == "/brev"
    sent = send_all(office, outbox)

    assert [file["sha256"] for mail in sent for file in mail.attachments] == [letter.file_version.sha256]
