"""Adding or removing a guest notifies only the people concerned (rule SUM)."""

from __future__ import annotations

from datetime import timedelta

import pytest

from app.meetings.agenda.domain import InviteePart
from app.meetings.agenda.queries import sending
from app.meetings.agenda.services import agenda, planning, summoning
from tests.factories import meetings as make
from tests.factories.people import create_person
from tests.integration.meetings.agenda.samples import DAY


@pytest.fixture
def guest(db_session):
    return create_person(db_session, "Siv Revisor", email="siv@revision.example")


@pytest.fixture
def invite(db_session, director, seed):
    """Return a function that sets the guests invited besides the original invitees."""
    before = [(row.person_id, row.part) for row in sending.list_invitees(db_session, seed)]

    def do(*people):
        invited = [*before, *((one.id, InviteePart.OTHER) for one in people)]
        planning.set_invitees(db_session, actor=director, meeting=seed, invited=invited)

    return do


def test_one_more_guest_gets_the_summons_and_nobody_else_a_letter(
    office, db_session, world, seed, invite, guest, outbox
):
    first = make.send_summons(db_session, world, seed)
    reader = world.board_users[2].person_id
    summoning.record_opening(db_session, summons_id=first.id, person_id=reader)
    before = len(outbox())
    invite(guest)
    page = office.get(f"{DAY}/kallelse")
    assert "Skicka den reviderade kallelsen till en person" in page.words

    office.post(f"{DAY}/kallelse", data=page.form())

    (letter,) = outbox()[before:]
    assert letter.recipient == "siv@revision.example"
    newest = sending.find_last_summons(db_session, seed.id)
    assert len(newest.recipients) == 13, "all of them have the summons"
    assert sending.find_opened_at(db_session, summons_id=newest.id, person_id=reader)


def test_whoever_is_called_no_more_to_a_moved_meeting_is_not_told_that_it_is_held(
    db_session, world, seed, invite, guest, outbox
):
    invite(guest)
    make.send_summons(db_session, world, seed)
    invite()
    seed.held_on += timedelta(days=7)

    make.send_summons(db_session, world, seed)

    letter = [one for one in outbox() if one.recipient == "siv@revision.example"][-1]
    assert "24 februari 2017. Sammanträdet är flyttat till en annan dag" in letter.body


def test_a_removed_guest_is_told_and_the_others_are_left_in_peace(
    db_session, world, seed, invite, guest, outbox
):
    invite(guest)
    make.send_summons(db_session, world, seed)
    before = len(outbox())
    invite()

    make.send_summons(db_session, world, seed)

    (letter,) = outbox()[before:]
    assert letter.recipient == "siv@revision.example"
    assert letter.heading.startswith("Du kallas inte längre")
    assert "Sammanträdet hålls, men" in letter.body
    assert "METHOD:CANCEL" in letter.calendar
    assert letter.attachments == []


def test_a_guest_removed_without_a_new_summons_is_told_when_the_meeting_is_cancelled(
    db_session, world, director, seed, invite, guest, outbox
):
    make.send_summons(db_session, world, seed)
    invite(guest)
    make.send_summons(db_session, world, seed)
    invite()
    before = len(outbox())

    summoning.cancel_meeting(db_session, actor=director, meeting=seed, reason="Sjukdom")

    told = [letter.recipient for letter in outbox()[before:]]
    assert len(told) == 13
    assert "siv@revision.example" in told


def test_a_change_that_concerns_all_goes_to_all(db_session, world, seed, invite, guest, outbox):
    make.send_summons(db_session, world, seed)
    before = len(outbox())
    invite(guest)
    agenda.add_item(db_session, actor=None, meeting=seed, heading="Nytt ärende")

    make.send_summons(db_session, world, seed)

    assert len(outbox()[before:]) == 13


def test_one_who_is_called_later_is_missed_and_gets_a_first_letter(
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

    letters = {letter.recipient: letter for letter in outbox()[before:]}
    first = letters.pop("siv@revision.example")
    assert first.heading.startswith("Kallelse: ")
    assert "Du kallas till sammanträde." in first.body
    assert "Det här är nytt" not in first.body
    assert {one.heading.partition(":")[0] for one in letters.values()} == {"Reviderad kallelse"}
    assert "Skicka en reviderad kallelse" not in office.get("/oversikt").words
