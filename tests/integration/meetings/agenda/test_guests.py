"""Adding or removing a guest notifies only the people concerned (rule SUM)."""

from datetime import timedelta

import pytest

from app.association.organisation.domain.departures import Outcome
from app.association.organisation.services import departures
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make
from tests.factories.leaving import record_leaving
from tests.factories.people import create_person
from tests.integration.meetings.agenda.samples import DAY


@pytest.fixture
def guest(db_session):
    return create_person(db_session, "Siv Revisor", email="siv@revision.example")


@pytest.fixture
def invite(db_session, director, seed):
    """Return a function that sets the guests invited besides the original invitees."""
    before = [(row.person_id, row.part) for row in deliveries.list_invitees(db_session, seed)]

    def set_guests(*people):
        invited = [*before, *((person.id, InviteePart.OTHER) for person in people)]
        planning.set_invitees(db_session, actor=director, meeting=seed, invited=invited)

    return set_guests


@pytest.mark.parametrize("is_planned_first", [True, False])
@pytest.mark.parametrize("part", InviteePart)
def test_the_next_meeting_starts_with_the_recipients_for_information(
    db_session, world, director, seed, guest, part, is_planned_first
):
    def plan_next():
        return make.create_meeting(db_session, world, held_on=seed.held_on + timedelta(days=56))

    planned = plan_next() if is_planned_first else None
    planning.set_invitees(db_session, actor=director, meeting=seed, invited=[(guest.id, part)])
    make.send_summons(db_session, world, seed)

    invited = deliveries.list_invitees(db_session, planned or plan_next())

    expected = [part] if part is InviteePart.FOR_INFORMATION else []
    assert [row.part for row in invited if row.person_id == guest.id] == expected


def test_the_list_of_recipients_leads_back_to_the_review_that_opened_it(office, seed):
    review = f"/sammantraden/{seed.day.slug}/kallelse"
    [url] = office.get(review).tree.xpath("//a[.='Ändra kallade']/@href")
    page = office.get(url)
    [action] = page.tree.xpath("//main//form[@method='post']")

    assert office.post(action.get("action") or url, data=page.form()).location == review


def test_only_the_added_guest_is_emailed(office, db_session, world, seed, invite, guest, outbox):
    first = make.send_summons(db_session, world, seed)
    reader = world.board_users[2].person_id
    send_summons.record_opening(db_session, summons_id=first.id, person_id=reader)
    before = len(outbox())
    invite(guest)
    page = office.get(f"{DAY}/kallelse")
    assert "Skicka den reviderade kallelsen till en person" in page.words

    office.post(f"{DAY}/kallelse", data=page.form())

    (email,) = outbox()[before:]
    assert email.recipient == "siv@revision.example"
    newest = deliveries.find_last_summons(db_session, seed.id)
    assert len(newest.recipients) == 13, "all of them have the summons"
    assert deliveries.find_opened_at(db_session, summons_id=newest.id, person_id=reader)


def test_guest_removed_from_a_moved_meeting_is_notified_of_the_move(db_session, world, seed, invite, guest, outbox):
    invite(guest)
    make.send_summons(db_session, world, seed)
    invite()
    seed.held_on += timedelta(days=7)

    make.send_summons(db_session, world, seed)

    last_email = [email for email in outbox() if email.recipient == "siv@revision.example"][-1]
    assert "24 februari 2017. Sammanträdet är flyttat till en annan dag" in last_email.body


def test_only_the_removed_guest_is_notified(db_session, world, seed, invite, guest, outbox):
    invite(guest)
    make.send_summons(db_session, world, seed)
    before = len(outbox())
    invite()

    make.send_summons(db_session, world, seed)

    (email,) = outbox()[before:]
    assert email.recipient == "siv@revision.example"
    assert email.heading.startswith("Du kallas inte längre")
    assert "Sammanträdet hålls, men" in email.body
    assert "METHOD:CANCEL" in email.calendar
    assert email.attachments == []


def test_guest_removed_without_a_new_summons_is_notified_of_cancellation(
    db_session, world, director, seed, invite, guest, outbox
):
    make.send_summons(db_session, world, seed)
    invite(guest)
    make.send_summons(db_session, world, seed)
    invite()
    before = len(outbox())

    send_summons.cancel_meeting(db_session, actor=director, meeting=seed, reason="Sjukdom")

    recipients = [email.recipient for email in outbox()[before:]]
    assert len(recipients) == 13
    assert "siv@revision.example" in recipients


def test_a_change_that_concerns_all_goes_to_all(db_session, world, seed, invite, guest, outbox):
    make.send_summons(db_session, world, seed)
    before = len(outbox())
    invite(guest)
    agenda.add_item(db_session, actor=None, meeting=seed, heading="Nytt ärende")

    make.send_summons(db_session, world, seed)

    assert len(outbox()[before:]) == 13


def test_guest_added_later_is_flagged_and_gets_a_first_summons(
    app, office, db_session, world, seed, invite, guest, outbox
):
    make.send_summons(db_session, world, seed)
    assert "Skicka en reviderad kallelse" not in office.get("/oversikt").words
    invite(guest)
    agenda.add_item(db_session, actor=None, meeting=seed, heading="Nytt ärende")

    assert "Siv Revisor har inte fått någon kallelse" in office.get(DAY).words
    assert "Skicka en reviderad kallelse till sammanträdet" in office.get("/oversikt").words
    before = len(outbox())
    make.send_summons(db_session, world, seed)

    emails_by_recipient = {email.recipient: email for email in outbox()[before:]}
    guest_email = emails_by_recipient.pop("siv@revision.example")
    assert guest_email.heading.startswith("Kallelse: ")
    assert "Du kallas till styrelsens sammanträde.\n\n" in guest_email.body
    assert "Det här är nytt" not in guest_email.body
    assert {email.heading.partition(":")[0] for email in emails_by_recipient.values()} == {"Reviderad kallelse"}
    assert "Skicka en reviderad kallelse" not in office.get("/oversikt").words


def test_an_undone_departure_leaves_an_invitation_that_was_made_since(db_session, director, seed, guest, invite):
    invite(guest)
    departure = record_leaving(db_session, director, guest.id, guest=Outcome.DROP)
    assert guest.id not in {row.person_id for row in deliveries.list_invitee_entities(db_session, seed.id)}
    planning.set_invitees(db_session, actor=director, meeting=seed, invited=[(guest.id, InviteePart.FOR_INFORMATION)])

    departures.take_back_departure(db_session, actor=director, person_id=guest.id, departure_id=departure.id)

    invited = [(row.person_id, row.part) for row in deliveries.list_invitees(db_session, seed)]
    assert invited == [(guest.id, InviteePart.FOR_INFORMATION)]
