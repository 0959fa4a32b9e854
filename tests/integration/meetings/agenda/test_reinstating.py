"""A meeting cancelled by mistake is held after all."""

from datetime import date

import pytest

from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries, services
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons.replies import list_reply_entities
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.agenda.services.summons.replies import give_answer
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY


def cancel(session, director, meeting):
    send_summons.cancel_meeting(session, actor=director, meeting=meeting, reason="Fel dag")


def reinstate(session, director, meeting):
    return planning.reinstate_meeting(session, actor=director, meeting=meeting)


def test_the_revised_summons_says_that_the_meeting_is_held(db_session, world, director, seed, outbox):
    make.send_summons(db_session, world, seed)
    first_email = outbox()[-1]
    cancel(db_session, director, seed)

    assert reinstate(db_session, director, seed) == []
    assert (seed.state, seed.cancelled_because) == (MeetingState.DRAFTING, "")
    sent_count = len(outbox())
    make.send_summons(db_session, world, seed)

    emails = outbox()[sent_count:]
    assert len(emails) == 12
    assert all("- Sammanträdet hålls. Beskedet om att det är" in email.body for email in emails)
    assert emails[-1].calendar_method == "REQUEST"
    assert "SEQUENCE:2" in emails[-1].calendar
    uid = next(line for line in first_email.calendar.splitlines() if line.startswith("UID"))
    assert uid in emails[-1].calendar


def test_reinstating_clears_all_replies(db_session, world, director, seed):
    make.send_summons(db_session, world, seed)
    person_id = list_reply_entities(db_session, seed.id)[0].person_id
    give_answer(db_session, actor=director, meeting=seed, person_id=person_id, answer=ReplyAnswer.ABSENT)
    cancel(db_session, director, seed)

    reinstate(db_session, director, seed)

    assert {row.answer for row in list_reply_entities(db_session, seed.id)} == {None}


@pytest.fixture
def matter(db_session, world, director, meeting):
    waiting_matter = services.enqueue_matter(
        db_session,
        actor=director,
        body_id=world.board.id,
        reason=WaitingReason.WISHED,
        kind=ItemKind.DECISION,
        heading="Budget",
    )
    waiting_matters.take_up_matter(db_session, actor=director, meeting=meeting, waiting_id=waiting_matter.id)
    return waiting_matter


def list_headings(session, meeting):
    return [item.heading for item in agenda.load_agenda(session, meeting.id)]


def test_requeued_matter_returns_to_the_agenda(db_session, world, director, meeting, matter):
    cancel(db_session, director, meeting)

    assert reinstate(db_session, director, meeting) == []

    assert "Budget" in list_headings(db_session, meeting)
    assert not queries.list_waiting_matters(db_session, body_id=world.board.id, day=meeting.held_on)


def test_matter_taken_up_by_another_meeting_stays_there(db_session, world, director, meeting, matter):
    cancel(db_session, director, meeting)
    other = make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    waiting_matters.take_up_matter(db_session, actor=director, meeting=other, waiting_id=matter.id)

    assert reinstate(db_session, director, meeting) == ["Budget"]

    assert "Budget" not in list_headings(db_session, meeting)
    assert "Budget" in list_headings(db_session, other)


def test_next_meeting_names_the_reinstated_one_as_previous(db_session, world, director, meeting):
    later = make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    cancel(db_session, director, meeting)
    clauses = [item.clauses for item in agenda.load_agenda(db_session, later.id)]
    assert ("lägga föregående protokoll till handlingarna",) in clauses

    reinstate(db_session, director, meeting)

    clauses = [item.clauses for item in agenda.load_agenda(db_session, later.id)]
    assert ("lägga protokollet från den 24 februari 2017 till handlingarna",) in clauses


def test_only_a_cancelled_meeting_is_reinstated(db_session, director, meeting):
    with pytest.raises(DomainError):
        reinstate(db_session, director, meeting)


def test_office_reinstates_a_meeting_with_one_button(office, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    office.post(f"{DAY}/stall-in", data={"reason": "Fel dag"})
    assert "Håll sammanträdet ändå" in office.get(DAY).words

    office.post(f"{DAY}/hall-anda")

    words = office.get(DAY).words
    assert "Granska och skicka kallelsen" in words
    assert "får veta att det hålls" in words
    assert "Sammanträdet hålls." in office.get(f"{DAY}/kallelse").words


def test_members_can_still_read_the_sent_summons(office, as_user, db_session, world, seed):
    make.send_summons(db_session, world, seed)
    office.post(f"{DAY}/stall-in", data={"reason": "Fel dag"})
    office.post(f"{DAY}/hall-anda")
    member = as_user(world.chair)

    page = member.get(f"{DAY}/kallelse")

    assert page.status_code == 200
    assert "Håll sammanträdet ändå" not in member.get(DAY).words
