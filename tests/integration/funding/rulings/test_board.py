"""An application and the board: agenda, minutes, attested § (rules DEC, PART, A5)."""

from dataclasses import replace
from datetime import date, timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import DBAPIError, IntegrityError

from app.association.organisation.queries.settings import get_charter
from app.association.organisation.services.association import change_settings
from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.decisions.matters import queries as matter_queries
from app.decisions.matters.services import late_rulings
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.preparation.services.board import agenda as agenda_services
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.models import RecordedDecision
from app.funding.rulings.services import proposals
from app.kernel.core.errors import DomainError, EditConflict
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import board, cycle, decisions, earlier_release
from tests.factories.applications import full_answers
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world

GRANTED = (
    "bevilja Medlefors folkhögskola medfinansiering med högst 600\xa0000\xa0kr för insatsen Vägen "
    "vidare under perioden 2017–2020, fördelat med 150\xa0000\xa0kr 2017, 150\xa0000\xa0kr 2018, "
    "150\xa0000\xa0kr 2019 och 150\xa0000\xa0kr 2020"
)


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def application(db_session, world):
    return board.create_ready_application(db_session, world)


def test_one_click_puts_the_case_with_clauses_and_papers_on_the_agenda(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    item = agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=application.case_id)
    assert application.state is ApplicationState.ON_AGENDA
    assert [clause.text for clause in item.clauses] == [GRANTED]
    assert item.heading == "Ansökan om medfinansiering, Vägen vidare"
    papers = agenda.list_annexes(db_session, meeting.id)
    assert [paper.title for paper in papers if paper.item_id == item.id] == ["Ansökan"]
    assert queries.find_proposal(db_session, application.id).meeting_on == meeting.held_on
    (placement,) = proposals.list_meetings_with_case(db_session, application)
    assert placement.meeting_id == meeting.id


def test_placing_case_again_rewrites_same_item(db_session, world, application):
    meeting = board.place_on_agenda(db_session, world, application)
    board.propose(db_session, world, application, DecisionKind.GRANT_IN_PART, amounts=board.HALF)
    board.place_on_agenda(db_session, world, application, meeting)
    rows = [item for item in agenda.load_agenda(db_session, meeting.id) if item.case_id]
    assert len(rows) == 1
    assert rows[0].clauses[0].endswith("och i övrigt avslå den")
    assert len(rows[0].annexes) == 1


def test_proposal_meeting_date_follows_rescheduled_meeting(db_session, world, application):
    board.propose(db_session, world, application)
    meeting = board.place_on_agenda(db_session, world, application)
    later = meeting.held_on + timedelta(days=7)
    planning.edit_meeting(
        db_session,
        actor=cycle.office(world),
        meeting=meeting,
        version=meeting.version_id,
        held_on=later,
        starts_at=meeting.starts_at,
        ends_at=meeting.ends_at,
        place=meeting.place,
    )
    assert queries.find_proposal(db_session, application.id).meeting_on == later
    other = register_cases.open_case(db_session, actor=None, heading="Lokaler")
    register_hooks.treatment_changed(db_session, None, other.id)  # no application's


def test_without_a_proposal_nothing_comes_on_the_agenda(db_session, world, application):
    meeting = create_meeting(db_session, world)
    with pytest.raises(DomainError) as refusal:
        agenda_services.put_on_agenda(
            db_session, actor=cycle.office(world), application_id=application.id, meeting_id=meeting.id
        )
    assert refusal.value.details["reasons"] == ["application.no_proposal"]
    assert application.state is ApplicationState.READY_FOR_BOARD


def test_a_meeting_that_has_begun_takes_no_more_cases(db_session, world, application):
    meeting = create_meeting(db_session, world)
    board.propose(db_session, world, application)
    board.summon_and_open(db_session, world, meeting)
    with pytest.raises(DomainError, match=r"board\.no_such_meeting"):
        board.place_on_agenda(db_session, world, application, meeting)


def test_what_is_not_on_an_agenda_cannot_be_taken_off(db_session, world, application):
    with pytest.raises(DomainError, match=r"board\.not_on_agenda"):
        agenda_services.take_off_agenda(db_session, actor=cycle.office(world), application_id=application.id)


def test_a_proposal_of_more_than_is_now_applied_for_comes_on_no_agenda(db_session, world, application):
    board.propose(db_session, world, application)
    queries.find_proposal(db_session, application.id).lines[0].ore += 100  # as before a completion
    meeting = create_meeting(db_session, world, held_on=date(2017, 2, 24))

    with pytest.raises(DomainError, match=r"board\.proposal_outdated"):
        agenda_services.put_on_agenda(
            db_session, actor=cycle.office(world), application_id=application.id, meeting_id=meeting.id
        )


def test_a_draft_gets_no_proposal(db_session, world):
    draft = board.create_ready_application(db_session, world, state=ApplicationState.DRAFT)
    with pytest.raises(DomainError, match=r"board\.no_proposal_now"):
        board.propose(db_session, world, draft)


def test_the_stated_decision_is_worded_in_the_open_paragraph(db_session, world, application):
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    board.enter_ruling(db_session, world, application, DecisionKind.GRANT_IN_PART, amounts=board.HALF)
    (clause,) = board.get_case_clauses(db_session, meeting, application.case_id)
    assert clause.startswith("delvis bevilja ansökan")
    assert ", med högst 300\xa0000\xa0kr" in clause
    assert application.state is ApplicationState.ON_AGENDA


def test_rule_dec_only_the_last_signature_decides(db_session, world, application):
    """Rule DEC: stated, read, closed, frozen and half signed is not decided."""
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    board.enter_ruling(db_session, world, application)
    assert application.state is ApplicationState.ON_AGENDA
    board.close_and_attest(db_session, world, meeting)
    assert application.state is ApplicationState.DECIDED
    assert application.outcome is ApplicationOutcome.GRANTED
    assert application.granted_ore == application.applied_ore == 60_000_000
    assert application.decided_on == meeting.held_on
    assert application.paragraph_label.startswith("§ ")
    row = queries.find_decision_in_effect(db_session, application.id)
    assert row.record_id == application.decision_record_id


def test_rule_dec_frozen_minutes_without_every_signature_decide_nothing(db_session, world, application):
    """Rule DEC."""
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    board.enter_ruling(db_session, world, application)
    cycle.read_every_decision(db_session, world, meeting)
    open_and_close.close_meeting(db_session, actor=cycle.office(world), meeting=meeting, closed_at=cycle.time(14))
    version = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    for user in cycle.signers(world)[:-1]:
        cycle.sign(db_session, meeting, version, user)
    assert application.state is ApplicationState.ON_AGENDA
    cycle.sign(db_session, meeting, version, cycle.signers(world)[-1])
    assert application.state is ApplicationState.DECIDED


def test_rule_dec_the_database_refuses_an_outcome_without_an_attested_paragraph(db_session, world, application):
    """Rule DEC: around the service, by SQL, with a record of the case that is no decision."""
    record = register_records.register_record(
        db_session,
        actor=None,
        case_id=application.case_id,
        direction=RecordDirection.INTERNAL,
        dated=date(2017, 2, 15),
        counterpart="",
        content="En anteckning",
    )
    db_session.flush()
    statement = text(
        "UPDATE application SET state = 'decided', outcome = 'granted', "
        "granted_ore = applied_ore, decided_on = '2017-02-15', decision_record_id = :record "
        "WHERE id = :id"
    )
    with pytest.raises(IntegrityError):
        db_session.execute(statement, {"record": record.id, "id": application.id})


def test_rule_dec_recorded_decision_is_immutable(db_session, world, application):
    """Rule DEC."""
    board.create_decided_application(db_session, world, application=application)
    with pytest.raises(DBAPIError):
        db_session.execute(text("UPDATE recorded_decision SET paragraph_label = '§ 1'"))


def test_a_paragraph_that_nobody_changed_grants_what_was_proposed(db_session, world, application):
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    board.close_and_attest(db_session, world, meeting)
    assert application.granted_ore == 60_000_000
    assert queries.find_decision_with_paragraph(db_session, application.id)[1].clauses == [GRANTED]


def test_rule_dec_a_paragraph_that_was_signed_as_text_waits_for_two_people(db_session, world, application):
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    clauses = ["avslå ansökan med motiveringen att medel saknas"]
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, clauses)
    assert application.state is ApplicationState.ON_AGENDA
    waiting = queries.find_paragraph_awaiting_ruling(db_session, application)
    assert waiting.clauses == clauses

    rejection = board.build_ruling(db_session, application, DecisionKind.REJECT, reasons="Medel saknas.")
    decisions.state_and_confirm(db_session, world, application.case_id, rejection)

    assert application.outcome is ApplicationOutcome.REJECTED
    assert application.decision_record_id == waiting.record_id
    assert queries.find_paragraph_awaiting_ruling(db_session, application) is None


def test_rule_dec_one_person_cannot_enter_a_decision_after_signing_even_on_paper(db_session, world, application):
    change_settings(db_session, actor=None, charter=replace(get_charter(db_session), signs_on_paper=True))
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, ["avslå ansökan"])
    record_id = queries.find_paragraph_awaiting_ruling(db_session, application).record_id
    arguments = {"actor": cycle.office(world), "case_id": application.case_id, "record_id": record_id}
    rejection = board.build_ruling(db_session, application, DecisionKind.REJECT, reasons="Medel saknas.")
    stated = late_rulings.state_ruling(db_session, ruling=rejection, **arguments)

    with pytest.raises(DomainError, match=r"matter\.same_person"):
        late_rulings.confirm_ruling(db_session, ruling_id=stated.id, **arguments)


def test_the_same_paragraph_twice_changes_nothing(db_session, world, application):
    board.create_decided_application(db_session, world, application=application)
    row = db_session.scalars(select(RecordedDecision)).one()
    version = application.version_id
    (signed,) = matter_queries.list_signed(db_session, application.case_id)
    rejection = board.build_ruling(db_session, application, DecisionKind.REJECT, reasons="Medel saknas.")
    register_hooks.decision_recorded(db_session, None, replace(signed, ruling=rejection))
    db_session.flush()
    assert db_session.scalars(select(RecordedDecision)).one() is row
    assert application.version_id == version


def test_a_paragraph_about_a_case_without_application_is_left_alone(db_session, world):
    case = register_cases.open_case(db_session, actor=None, heading="Något annat")
    db_session.flush()
    decisions.record_paragraph(db_session, case.id, ["anteckna informationen"])
    register_hooks.treatment_changed(db_session, None, case.id)
    assert db_session.scalars(select(RecordedDecision)).all() == []


def test_a_paragraph_that_only_informs_about_a_prepared_case_decides_nothing(db_session, world, application):
    """Rule DEC: the § of an earlier meeting is kept but belongs to no round."""
    clauses = ["anteckna informationen"]
    decisions.record_paragraph(db_session, application.case_id, clauses, text_only=False)
    assert application.state is ApplicationState.READY_FOR_BOARD
    assert db_session.scalars(select(RecordedDecision)).one().round is None
    board.place_on_agenda(db_session, world, application)
    assert queries.find_paragraph_awaiting_ruling(db_session, application) is None


def test_rule_part_granted_in_part_is_kept_by_line_and_year(db_session, world, application):
    """Rule PART."""
    board.create_decided_application(
        db_session, world, DecisionKind.GRANT_IN_PART, application=application, amounts=board.HALF
    )
    assert application.outcome is ApplicationOutcome.GRANTED_IN_PART
    assert application.granted_ore == 30_000_000
    assert queries.sum_granted_by_year(db_session, [application.id]) == dict.fromkeys(
        (2017, 2018, 2019, 2020), 7_500_000
    )


def test_rule_a5_a_rejection_without_reasons_is_refused(db_session, world, application):
    """Rule A5."""
    with pytest.raises(DomainError) as refusal:
        board.propose(db_session, world, application, DecisionKind.REJECT)
    assert refusal.value.field == "reasons"


def test_rule_a5_the_database_refuses_a_rejection_without_reasons(db_session, world, application):
    """Rule A5."""
    board.propose(db_session, world, application)
    with pytest.raises(IntegrityError):
        db_session.execute(text("UPDATE application_decision SET kind = 'reject'"))


def test_rule_f4_a_personnummer_in_the_reasons_is_stopped(db_session, world, application):
    """Rule F4."""
    with pytest.raises(DomainError) as refusal:
        board.propose(db_session, world, application, DecisionKind.REJECT, reasons="Se 19811218-9876.")
    assert (refusal.value.code, refusal.value.field) == ("grant.personal_number", "reasons")


def test_rule_f3_nothing_is_granted_without_a_purpose(db_session, world):
    """Rule F3."""
    answers = full_answers(purpose={"purposes": []})
    application = board.create_ready_application(db_session, world, answers=answers)
    with pytest.raises(DomainError, match=r"grant\.no_purpose"):
        board.propose(db_session, world, application)
    board.propose(db_session, world, application, DecisionKind.REJECT, reasons="Saknar ändamål.")


def test_referred_back_it_is_registered_and_the_next_round_begins_empty(db_session, world, application):
    board.create_decided_application(
        db_session,
        world,
        DecisionKind.REFER_BACK,
        application=application,
        refer_to="till LSG för att förtydliga målgruppen",
    )
    assert application.state is ApplicationState.REGISTERED
    assert application.outcome is None
    assert queries.get_current_round(db_session, application.id) == 2
    assert queries.find_proposal(db_session, application.id) is None


def test_tabled_it_is_ready_with_the_same_proposal_and_can_be_decided_next_time(db_session, world, application, clock):
    board.create_decided_application(
        db_session, world, DecisionKind.TABLE, application=application, table_to=date(2017, 4, 28)
    )
    assert application.state is ApplicationState.READY_FOR_BOARD
    again = queries.find_proposal(db_session, application.id)
    assert again.round == 2
    assert queries.read_ruling(again).total == 60_000_000
    clock.stop("2017-04-01T12:00")
    meeting = create_meeting(db_session, world, held_on=date(2017, 4, 28))
    board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application, meeting))
    board.enter_ruling(db_session, world, application)
    board.close_and_attest(db_session, world, meeting)
    assert application.outcome is ApplicationOutcome.GRANTED


def test_concurrent_proposal_edits_conflict(db_session, world, application):
    board.propose(db_session, world, application)
    with pytest.raises(EditConflict) as conflict:
        proposals.save_proposal(
            db_session,
            actor=cycle.office(world),
            application_id=application.id,
            version=0,
            proposed_ruling=Ruling(DecisionKind.REJECT, reasons="Medel saknas."),
        )
    ((_, _, own_text, other_text),) = conflict.value.fields
    assert "avslå" in own_text
    assert "bevilja" in other_text
    reloaded = db_session.get(Application, application.id)
    assert reloaded.state is ApplicationState.READY_FOR_BOARD
