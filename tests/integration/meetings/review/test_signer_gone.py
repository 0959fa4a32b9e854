"""A signer whose account is closed is not reminded or invited."""

import pytest

from app.association.accounts.services import close_user
from app.association.organisation.services import duties
from app.association.reminders import services as reminders
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.review.queries import list_waiting_signers, map_signer_emails
from app.meetings.review.services.reminders import remind_signer
from tests.factories import cycle, immediately
from tests.factories.leaving import list_handover_links, record_leaving


def test_the_office_gets_the_task_instead(db_session, world, as_user, outbox, clock):
    meeting = cycle.create_closed_meeting(db_session, world)
    actor = cycle.office(world)
    minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    *others, gone = [row for row in list_waiting_signers(db_session) if row.person_id != actor.person_id]
    close_user(db_session, actor=actor, person_id=gone.person_id)
    sent_count = len(outbox())

    clock.stop(f"{meeting.held_on}T10:00")
    clock.move(days=13)
    reminders.send_urgent_reminders(db_session)

    recipients = {message.recipient for message in outbox()[sent_count:]}
    assert others[0].email in recipients
    assert gone.email not in recipients
    assert [row.name for row in duties.list_stranded(db_session, kernel_clock.today())] == [gone.name]
    office = as_user(world.director)
    words = office.get(f"/sammantraden/{meeting.day.slug}/justering").words
    assert ("Kontot är stängt" in words, "Bjud in" in words) == (True, False)
    assert "Har slutat eller stängt konto" in office.get("/oversikt/vantar-pa-andra").words
    assert "Protokoll att justera" in office.get(f"/forbundet/personer/{gone.person_id}/slutar/lamna-over").words


def test_a_signer_who_has_left_has_no_address_to_name(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    record_leaving(db_session, cycle.office(world), world.chair.person_id)

    addresses = map_signer_emails(db_session, version.id)

    assert [person_id for person_id, address in addresses.items() if not address] == [world.chair.person_id]


def test_a_signer_who_has_left_cannot_be_reminded_by_hand(db_session, world):
    _meeting, version = cycle.create_frozen_minutes(db_session, world)
    record_leaving(db_session, cycle.office(world), world.chair.person_id)

    with pytest.raises(DomainError, match=r"reminder\.recipient_gone"):
        remind_signer(db_session, actor=cycle.office(world), version=version, person_id=world.chair.person_id)


def test_the_handover_leads_to_a_paragraph_that_awaits_her_signature(db_session, world):
    meeting, _ = immediately.create_frozen_paragraph(db_session, world)
    number = immediately.get_case_paragraph(db_session, meeting).number

    (link,) = list_handover_links(db_session, world.chair, "signatures")

    assert link.href == f"/sammantraden/2016-11-18/justering/paragraf/{number}"
