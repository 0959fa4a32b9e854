"""An application that is withdrawn after the summons is marked for its readers, and noted in the minutes."""

from dataclasses import replace
from datetime import date
from urllib.parse import urlsplit

import pytest

from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.services import submissions
from app.funding.casework.services import intake
from app.funding.preparation.services.board.agenda import take_off_agenda
from app.kernel.core import clock as real_clock
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.services.summons import personal_links
from app.meetings.agenda.services.summons.revision_check import plan_revision
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services import access
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.lifecycle import lost_quorum, undo_opening
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import omitted_items
from app.meetings.packets.services import request_packet
from tests.factories import board, cycle
from tests.factories.meetings import send_summons
from tests.factories.people import create_world
from tests.integration.meetings.minutes.outcome_help import HeldMeeting
from tests.integration.meetings.minutes.test_lost_quorum import lose_quorum

DAY = "/sammantraden/2017-02-24"
REPORT = {"received_via": "telephone", "received_on": "2017-02-24", "reason": "Ordföranden ringde"}
WITHDRAWN = "Sökanden har återtagit ansökan."


@pytest.fixture
def world(db_session, clock):
    """An association whose board can sign minutes."""
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def application(db_session, world):
    return board.create_ready_application(db_session, world)


@pytest.fixture
def meeting(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    send_summons(db_session, world, meeting)
    return meeting


@pytest.fixture
def label(db_session, meeting, application):
    return agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=application.case_id).sent_as


def withdraw(session, world, application):
    submissions.withdraw_application(session, actor=cycle.office(world), application_id=application.id)


def open_on_its_day(session, world, meeting, clock):
    clock.stop("2017-02-24 15:00")
    cycle.open_with_duties(session, world, meeting)


def find_paragraph(session, meeting, application):
    return next(
        row for row in cycle.load_minutes_facts(session, meeting).paragraphs if row.case_id == application.case_id
    )


def get_agenda_notes(session, meeting):
    paragraphs = cycle.load_minutes_facts(session, meeting).paragraphs
    return next(row.notes for row in paragraphs if row.standing is StandingPart.AGENDA)


def test_every_reader_of_the_sent_papers_sees_it(as_user, client, db_session, world, application, meeting, label):
    actor = cycle.office(world)
    change_settings(
        db_session, actor=actor, charter=replace(settings_queries.get_charter(db_session), papers_by_link=True)
    )
    own_link = urlsplit(personal_links.map_personal_links(db_session, meeting)[world.chair.person_id]).path
    request_packet(db_session, actor=actor, meeting=meeting)
    member = as_user(world.chair)
    pages = [(member, DAY), (member, f"{DAY}/las-handlingar"), (member, f"{DAY}/kallelse"), (client, own_link)]
    assert [browser.get(path).words.count(WITHDRAWN) for browser, path in pages] == [0, 0, 0, 0]

    withdraw(db_session, world, application)

    assert [browser.get(path).words.count(WITHDRAWN) for browser, path in pages] == [1, 1, 1, 1]
    assert f"Ärende {label} har utgått" in member.get(f"{DAY}/kallelse").words


def test_the_board_is_to_be_told_today_and_the_minutes_note_it(db_session, world, application, meeting, label, clock):
    withdraw(db_session, world, application)
    assert plan_revision(db_session, meeting, real_clock.today()).due == real_clock.today()

    open_on_its_day(db_session, world, meeting, clock)

    note = f"Ärende {label} i kallelsen, dnr {application.case.number}, behandlas inte. {WITHDRAWN}"
    assert get_agenda_notes(db_session, meeting) == note
    assert note in str(access.build_current_context(db_session, cycle.load_minutes_facts(db_session, meeting)))


def test_an_item_that_the_office_takes_off_is_noted_too(db_session, world, application, meeting, clock):
    take_off_agenda(db_session, actor=cycle.office(world), application_id=application.id)
    assert plan_revision(db_session, meeting, real_clock.today()).due == real_clock.today()

    open_on_its_day(db_session, world, meeting, clock)

    assert get_agenda_notes(db_session, meeting).endswith(
        "behandlas inte. Det togs från dagordningen före sammanträdet."
    )


def test_a_revised_summons_leaves_nothing_to_note(db_session, world, application, meeting, clock):
    withdraw(db_session, world, application)
    send_summons(db_session, world, meeting)

    open_on_its_day(db_session, world, meeting, clock)

    assert get_agenda_notes(db_session, meeting) == ""


@pytest.mark.parametrize("is_closed", [False, True])
def test_the_office_records_it_until_the_lock(as_user, db_session, world, application, meeting, clock, is_closed):
    open_on_its_day(db_session, world, meeting, clock)
    if is_closed:
        cycle.close(db_session, world, meeting)
    office = as_user(world.director)
    path = f"/ansokningar/{application.id}/aterta"
    assert path in office.get(f"/ansokningar/{application.id}").text

    assert office.post(path, data=office.get(path).form() | REPORT).status_code == 303

    paragraph = find_paragraph(db_session, meeting, application)
    assert (paragraph.outcome, paragraph.ruling, paragraph.clauses) == (Outcome.WITHDRAWN, None, ())
    assert paragraph.notes == WITHDRAWN
    if not is_closed:
        assert WITHDRAWN in as_user(world.chair).get(f"{DAY}/las-handlingar").words
        cycle.close(db_session, world, meeting)
    cycle.freeze_and_sign(db_session, world, meeting)
    assert application.state is ApplicationState.WITHDRAWN


@pytest.mark.parametrize("is_locked", [False, True])
def test_an_untreated_one_can_be_withdrawn_before_the_signing(
    db_session, world, application, meeting, clock, is_locked
):
    open_on_its_day(db_session, world, meeting, clock)
    held = HeldMeeting(db_session, world, meeting)
    first = find_paragraph(db_session, meeting, application)
    lose_quorum(held, first.heading)
    lost_quorum.leave_untreated(db_session, actor=held.actor, meeting=meeting, from_paragraph_id=first.id)
    cycle.close(db_session, world, meeting)
    if is_locked:
        minutes_lock.freeze_minutes(db_session, actor=held.actor, meeting=meeting)

    withdraw(db_session, world, application)

    assert find_paragraph(db_session, meeting, application).outcome is Outcome.UNTREATED
    if not is_locked:
        cycle.freeze_and_sign(db_session, world, meeting)
    assert application.state is ApplicationState.WITHDRAWN


def test_it_leaves_the_agenda_when_the_opening_is_taken_back(db_session, world, application, meeting, clock):
    open_on_its_day(db_session, world, meeting, clock)
    withdraw(db_session, world, application)

    undo_opening.take_back_opening(db_session, actor=cycle.office(world), meeting=meeting)
    cycle.open_with_duties(db_session, world, meeting)

    assert application.case_id not in {row.case_id for row in cycle.load_minutes_facts(db_session, meeting).paragraphs}
    assert get_agenda_notes(db_session, meeting).endswith(f"behandlas inte. {WITHDRAWN}")


def test_one_that_comes_after_the_meeting_is_too_late(db_session, world, application, meeting, clock):
    actor = cycle.office(world)
    open_on_its_day(db_session, world, meeting, clock)
    clock.stop("2017-02-27 09:00")

    on_the_day, later = (
        submissions.check_withdrawal_allowed(db_session, actor, application, date(2017, 2, day)) for day in (24, 25)
    )

    assert (on_the_day, later.code) == (None, "application.board_has_treated_it")


@pytest.mark.parametrize("step", ["decided", "locked"])
def test_what_the_board_has_decided_stands(db_session, world, application, meeting, clock, step):
    actor = cycle.office(world)
    open_on_its_day(db_session, world, meeting, clock)
    if step == "decided":
        paragraph_id = find_paragraph(db_session, meeting, application).id
        outcomes.approve_decision(db_session, actor=actor, meeting=meeting, paragraph_id=paragraph_id)
    else:
        minutes_lock.freeze_minutes(db_session, actor=actor, meeting=cycle.close(db_session, world, meeting))

    with pytest.raises(DomainError, match="board_has_treated_it"):
        withdraw(db_session, world, application)


def test_a_resumed_one_is_still_marked_as_off_the_agenda(as_user, db_session, world, application, meeting):
    withdraw(db_session, world, application)
    intake.resume_application(db_session, actor=cycle.office(world), application_id=application.id)

    words = as_user(world.chair).get(f"{DAY}/las-handlingar").words
    assert "Ärendet har tagits från dagordningen." in words
    assert WITHDRAWN not in words


def test_the_paragraph_and_the_lock_say_that_it_is_resumed(as_user, db_session, world, application, meeting, clock):
    open_on_its_day(db_session, world, meeting, clock)
    withdraw(db_session, world, application)
    intake.resume_application(db_session, actor=cycle.office(world), application_id=application.id)

    assert find_paragraph(db_session, meeting, application).notes == omitted_items.RESUMED_SENTENCE
    cycle.close(db_session, world, meeting)
    assert "ansökan är återupptagen" in as_user(world.director).get(f"{DAY}/las").words
