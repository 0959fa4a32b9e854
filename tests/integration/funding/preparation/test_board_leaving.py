"""Cases that leave the agenda again: the application is ready for the board."""

from datetime import date

import pytest

from app.funding.applications.domain.states import ApplicationState
from app.funding.preparation.services.board import agenda as agenda_services
from app.funding.rulings import queries
from app.funding.rulings.services import proposals
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.items.agenda import list_removal_entries
from app.meetings.agenda.services.items import agenda, restore_item
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def application(db_session, world):
    return board.create_ready_application(db_session, world)


def _take_off(session, world, application, _meeting):
    agenda_services.take_off_agenda(session, actor=cycle.office(world), application_id=application.id)


def _remove_item(session, world, application, meeting):
    item = agenda_queries.find_item_about_case(session, meeting_id=meeting.id, case_id=application.case_id)
    agenda.remove_item(session, actor=cycle.office(world), meeting=meeting, item_id=item.id)


def _detach_item_from_case(session, world, application, meeting):
    item = agenda_queries.find_item_about_case(session, meeting_id=meeting.id, case_id=application.case_id)
    agenda.edit_item(
        session,
        actor=cycle.office(world),
        meeting=meeting,
        item_id=item.id,
        version=item.version_id,
        heading=item.heading,
        kind=item.kind,
        case_id=None,
    )


def _cancel(session, world, _application, meeting):
    send_summons.cancel_meeting(session, actor=cycle.office(world), meeting=meeting, reason="Sjukdom")


def _remove_paragraph(session, world, application, meeting):
    board.summon_and_open(session, world, meeting)
    facts = cycle.load_minutes_facts(session, meeting)
    row = next(paragraph for paragraph in facts.paragraphs if paragraph.case_id == application.case_id)
    paragraph_edits.remove_paragraph(session, actor=cycle.office(world), meeting=meeting, paragraph_id=row.id)


def _attest_without_decision(session, world, application, meeting):
    board.summon_and_open(session, world, meeting)
    facts = cycle.load_minutes_facts(session, meeting)
    row = next(paragraph for paragraph in facts.paragraphs if paragraph.case_id == application.case_id)
    outcomes.set_outcome(
        session, actor=cycle.office(world), meeting=meeting, paragraph_id=row.id, outcome=Outcome.NOTED
    )
    board.close_and_attest(session, world, meeting)


@pytest.mark.parametrize("leave", [_take_off, _remove_item, _cancel, _remove_paragraph, _attest_without_decision])
def test_a_case_that_leaves_the_agenda_is_ready_for_the_board_again(db_session, world, application, leave):
    meeting = board.place_on_agenda(db_session, world, application)
    leave(db_session, world, application, meeting)
    assert application.state is ApplicationState.READY_FOR_BOARD
    assert queries.find_proposal(db_session, application.id).meeting_on is None
    assert application.outcome is None


def test_an_item_with_a_proposed_ruling_keeps_its_case(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    with pytest.raises(DomainError, match=r"agenda\.has_ruling"):
        _detach_item_from_case(db_session, world, application, meeting)
    assert application.state is ApplicationState.ON_AGENDA


@pytest.mark.parametrize("leave", [_remove_item, _remove_paragraph])
def test_a_case_that_is_put_back_is_on_the_agenda_again(db_session, world, application, leave):
    meeting = board.place_on_agenda(db_session, world, application)
    leave(db_session, world, application, meeting)
    db_session.flush()
    (entry,) = list_removal_entries(db_session, meeting.id)

    restore_item.restore_removed(db_session, actor=cycle.office(world), meeting=meeting, entry_id=entry.id)

    assert application.state is ApplicationState.ON_AGENDA
    assert queries.find_proposal(db_session, application.id).meeting_on == meeting.held_on


def test_case_cannot_be_taken_off_agenda_after_meeting_has_begun(db_session, world, application):
    board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    with pytest.raises(DomainError, match=r"board\.meeting_begun"):
        _take_off(db_session, world, application, None)
    assert application.state is ApplicationState.ON_AGENDA


def test_a_case_that_another_agenda_still_has_stays_on_the_agenda(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    other = create_meeting(db_session, world, held_on=date(2017, 4, 28))
    agenda.add_item(
        db_session,
        actor=cycle.office(world),
        meeting=other,
        heading="Information om ansökan",
        case_id=application.case_id,
    )
    _remove_item(db_session, world, application, other)
    assert application.state is ApplicationState.ON_AGENDA
    _remove_item(db_session, world, application, meeting)
    assert application.state is ApplicationState.READY_FOR_BOARD


def test_a_cancelled_meeting_that_is_held_after_all_has_its_cases_back(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    _cancel(db_session, world, application, meeting)

    planning.reinstate_meeting(db_session, actor=cycle.office(world), meeting=meeting)

    assert application.state is ApplicationState.ON_AGENDA
    assert queries.find_proposal(db_session, application.id).meeting_on == meeting.held_on


def test_a_case_that_another_meeting_has_taken_up_stays_there(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    _cancel(db_session, world, application, meeting)
    other = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    board.place_on_agenda(db_session, world, application, other)

    planning.reinstate_meeting(db_session, actor=cycle.office(world), meeting=meeting)

    placements = proposals.list_meetings_with_case(db_session, application)
    assert [placement.meeting_id for placement in placements] == [other.id]
    assert application.state is ApplicationState.ON_AGENDA
