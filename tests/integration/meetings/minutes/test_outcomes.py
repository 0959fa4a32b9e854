"""Outcomes of a §, and requeuing of postponed matters once the minutes are attested."""

from datetime import date, time

import pytest
from sqlalchemy import select
from sqlalchemy.exc import IntegrityError

from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.models import WaitingMatter
from app.meetings.minutes import services
from app.meetings.minutes.domain.facts import MotionFacts, PropositionFacts
from app.meetings.minutes.domain.terms import MotionKind, Outcome
from app.meetings.minutes.domain.voting.question_wording import TODAY
from app.meetings.minutes.models import Adjournment, Paragraph
from app.meetings.minutes.services.decision import outcomes, postponed_matters, rulings
from app.meetings.minutes.services.decision.decision_clauses import add_clause, set_reworded
from app.meetings.minutes.services.lifecycle.breaks import adjourn, remove_adjournment
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import omitted_items, paragraph_edits
from app.meetings.minutes.services.voting import deliberation
from tests.factories import board, cycle
from tests.integration.meetings.minutes.deliberating_help import build_option
from tests.integration.meetings.minutes.outcome_help import HeldMeeting

NEXT = date(2017, 2, 24)


def list_waiting_matters(session):
    return session.scalars(select(WaitingMatter).order_by(WaitingMatter.id)).all()


def test_tabling_until_a_meeting_writes_its_clause_and_its_day(held_meeting, world):
    agenda_services.create_meeting(
        held_meeting.session,
        actor=held_meeting.actor,
        body_id=world.board.id,
        held_on=NEXT,
        starts_at=time(9),
        ends_at=time(15),
        place="Norrsele",
    )
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT, reason="behövs inte")

    row = held_meeting.row()
    assert (row.outcome, row.tabled_until, row.outcome_reason) == (Outcome.TABLED, NEXT, "")
    assert held_meeting.about("Förlängning").clauses == ("bordlägga ärendet till sammanträdet den 24 februari 2017",)
    assert "bordläggs" in audit_log.list_entries(held_meeting.session, row)[0].sentence

    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=date(2017, 3, 1))
    assert held_meeting.about("Förlängning").clauses == ("bordlägga ärendet till den 1 mars 2017",)


def test_deciding_after_all_brings_the_proposal_back_and_forgets_the_rest(held_meeting):
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.REFERRED_BACK, reason="för ny beredning")
    assert held_meeting.row().outcome_reason == "för ny beredning"
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.DECIDED)
    paragraph = held_meeting.about("Förlängning")
    assert paragraph.clauses == paragraph.proposal
    assert (paragraph.outcome, paragraph.outcome_reason, paragraph.tabled_until) == (Outcome.DECIDED, "", None)


@pytest.mark.parametrize(
    ("values", "code", "field"),
    [
        ({"outcome": Outcome.REFERRED_BACK, "reason": " "}, "outcome.no_reason", "reason"),
        ({"outcome": Outcome.TABLED, "until": cycle.HELD}, "outcome.day_passed", "until"),
    ],
)
def test_an_outcome_that_lacks_something_is_refused(held_meeting, values, code, field):
    with pytest.raises(DomainError) as refused:
        held_meeting.do(outcomes.set_outcome, **values)
    assert (refused.value.code, refused.value.field) == (code, field)


def test_rule_f13_without_quorum_only_tabling_and_noting_are_taken(held_meeting):
    held_meeting.without_quorum()
    for outcome in set(Outcome) - {Outcome.NONE, Outcome.TABLED, Outcome.NOTED}:
        with pytest.raises(DomainError) as refused:
            held_meeting.do(outcomes.set_outcome, outcome=outcome, reason="för ny beredning")
        assert refused.value.code == "outcome.no_quorum"
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED)
    assert held_meeting.row().outcome is Outcome.TABLED
    with pytest.raises(DomainError) as refused:
        held_meeting.do(minutes_lock.declare_immediate)
    assert refused.value.code == "immediate.no_quorum"


def test_a_matter_that_is_taken_off_says_so_and_freezes_without_a_decision(held_meeting):
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.WITHDRAWN)
    assert held_meeting.about("Förlängning").clauses == ()
    version = minutes_lock.freeze_minutes(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting)
    frozen = next(row for row in version.file_version.data["paragrafer"] if "Förlängning" in row["rubrik"])
    assert frozen["anteckningar"] == ["Ärendet utgår."]
    assert frozen["beslut"] == []


def test_tabled_matter_is_queued_once_when_the_minutes_are_attested(held_meeting):
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT)
    held_meeting.do(outcomes.set_outcome, "Förstudie", outcome=Outcome.NOTED)
    minutes_lock.freeze_minutes(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting)
    assert list_waiting_matters(held_meeting.session) == []
    held_meeting.attested()

    paragraph = held_meeting.about("Förlängning")
    [matter] = list_waiting_matters(held_meeting.session)
    assert matter.reason is WaitingReason.TABLED
    assert matter.kind is ItemKind.DECISION
    assert (matter.heading, matter.case_id) == (paragraph.heading, paragraph.case_id)
    assert tuple(matter.clauses) == paragraph.proposal
    assert (matter.not_before, matter.paragraph_id, matter.part) == (NEXT, paragraph.id, 1)
    assert matter.told == f"{paragraph.label}, 18 november 2016"

    postponed_matters.queue_postponed(held_meeting.session, held_meeting.facts, paragraph)
    assert list_waiting_matters(held_meeting.session) == [matter]


def test_matter_referred_back_is_queued_without_a_proposal(held_meeting):
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.REFERRED_BACK, reason="för ny beredning")
    held_meeting.attested()
    [matter] = list_waiting_matters(held_meeting.session)
    assert (matter.reason, matter.clauses) == (WaitingReason.REFERRED_BACK, [])
    assert matter.not_before is None


@pytest.mark.parametrize(
    ("kind", "values", "outcome"),
    [
        (DecisionKind.TABLE, {"table_to": date(2017, 4, 28)}, Outcome.TABLED),
        (DecisionKind.REFER_BACK, {"refer_to": "för ny beredning"}, Outcome.REFERRED_BACK),
    ],
)
def test_postponed_application_changes_state_instead_of_being_queued(db_session, world, kind, values, outcome):
    application = board.create_decided_application(db_session, world, kind, **values)
    query = select(Paragraph).where(Paragraph.case_id == application.case_id)
    row = db_session.scalars(query).one()
    assert (row.outcome, row.tabled_until) == (outcome, values.get("table_to"))
    assert application.state is not ApplicationState.ON_AGENDA
    assert list_waiting_matters(db_session) == []


@pytest.mark.parametrize(
    ("outcome", "stated", "state"),
    [
        (Outcome.TABLED, False, ApplicationState.READY_FOR_BOARD),
        (Outcome.REFERRED_BACK, True, ApplicationState.REGISTERED),
    ],
)
def test_an_application_follows_the_outcome_of_its_paragraph_whatever_was_stated_before(
    db_session, world, outcome, stated, state
):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    if stated:
        board.enter_ruling(db_session, world, application)
    driver = HeldMeeting(db_session, world, meeting)
    paragraph = next(p for p in driver.facts.paragraphs if p.case_id == application.case_id)
    common_args = {"actor": driver.actor, "meeting": meeting, "paragraph_id": paragraph.id}
    outcomes.set_outcome(db_session, outcome=outcome, reason="för ny beredning", **common_args)
    board.close_and_attest(db_session, world, meeting)
    assert (application.state, application.outcome) == (state, None)
    assert list_waiting_matters(db_session) == []


def test_a_paragraph_without_a_case_comes_back_too(held_meeting):
    held_meeting.do(outcomes.set_outcome, "Förstudie", outcome=Outcome.TABLED)
    held_meeting.attested()
    [matter] = list_waiting_matters(held_meeting.session)
    assert (matter.heading, matter.case_id) == ("Förstudie om psykisk hälsa", None)


def test_a_motion_to_table_that_won_keeps_the_outcome_and_takes_the_day(held_meeting):
    mover = next(each.id for each in held_meeting.facts.attendees if each.chairs)
    motion = held_meeting.do(deliberation.save_motion, motion=MotionFacts(0, MotionKind.TABLING, (mover,)))
    finding = PropositionFacts(0, winner=build_option(motion), loser=TODAY)
    held_meeting.do(deliberation.save_proposition, proposition=finding)

    with pytest.raises(DomainError, match=r"decision\.set_by_motion"):
        held_meeting.do(outcomes.set_outcome, outcome=Outcome.DECIDED)
    held_meeting.do(outcomes.set_outcome, outcome=Outcome.TABLED, until=NEXT)

    paragraph = held_meeting.about("Förlängning")
    assert (paragraph.outcome, paragraph.tabled_until) == (Outcome.TABLED, NEXT)
    assert paragraph.draft.postponements == ()


def test_database_allows_a_tabled_until_date_only_when_tabled(held_meeting):
    row = held_meeting.row()
    row.tabled_until = NEXT
    with pytest.raises(IntegrityError):
        held_meeting.session.flush()


# Closed doors and adjournments


def test_closed_doors_are_the_first_note_of_the_paragraph(held_meeting):
    for closed in (True, True):
        held_meeting.do(outcomes.set_closed_doors, closed=closed)
    assert held_meeting.row().behind_closed_doors
    version = minutes_lock.freeze_minutes(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting)
    frozen = next(row for row in version.file_version.data["paragrafer"] if "Förlängning" in row["rubrik"])
    assert frozen["narvaro"][0] == "Ärendet behandlas inom stängda dörrar."
    events = [event.sentence for event in audit_log.list_entries(held_meeting.session, held_meeting.row())]
    assert events.count("angav att ärendet behandlas inom stängda dörrar") == 1


def test_doors_can_be_opened_again(held_meeting):
    held_meeting.do(outcomes.set_closed_doors, closed=True)
    held_meeting.do(outcomes.set_closed_doors, closed=False)
    assert not held_meeting.row().behind_closed_doors


def test_adjournment_is_noted_at_its_paragraph_and_can_be_removed(held_meeting):
    adjournment = held_meeting.do(adjourn, starts_at=time(11, 30), ends_at=time(12, 30))
    held_meeting.session.flush()
    assert [(b.starts_at, b.place) for b in held_meeting.facts.breaks] == [
        (time(11, 30), held_meeting.about("Förlängning").place)
    ]
    version = minutes_lock.freeze_minutes(held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting)
    frozen = next(row for row in version.file_version.data["paragrafer"] if "Förlängning" in row["rubrik"])
    assert "Sammanträdet ajourneras kl. 11.30–12.30." in frozen["narvaro"]
    with pytest.raises(DomainError):
        remove_adjournment(
            held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting, adjournment_id=adjournment.id
        )
    services.unlock_minutes(
        held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting, reason="Fel tid"
    )
    remove_adjournment(
        held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting, adjournment_id=adjournment.id
    )
    assert held_meeting.facts.breaks == ()


@pytest.mark.parametrize(
    ("start", "end", "code", "field"),
    [
        (time(8), time(9), "break.before_opening", "starts_at"),
        (time(13), time(15), "break.after_closing", "ends_at"),
        (time(12), time(11), "break.backwards", "ends_at"),
        (time(10), time(10, 30), "break.overlaps", "starts_at"),
    ],
)
def test_out_of_hours_backwards_or_overlapping_adjournment_is_refused(held_meeting, start, end, code, field):
    held_meeting.do(adjourn, starts_at=time(10, 15), ends_at=time(10, 45))
    with pytest.raises(DomainError) as refused:
        held_meeting.do(adjourn, starts_at=start, ends_at=end)
    assert (refused.value.code, refused.value.field) == (code, field)


def test_another_meetings_adjournment_is_not_found(held_meeting, world):
    other = HeldMeeting(
        held_meeting.session, world, cycle.create_closed_meeting(held_meeting.session, world, date(2016, 12, 9))
    )
    adjournment = other.do(adjourn, starts_at=time(10), ends_at=time(11))
    held_meeting.session.flush()
    with pytest.raises(NotFound):
        remove_adjournment(
            held_meeting.session, actor=held_meeting.actor, meeting=held_meeting.meeting, adjournment_id=adjournment.id
        )


def test_a_paragraph_with_an_adjournment_is_not_removed(held_meeting):
    held_meeting.do(adjourn, starts_at=time(10), ends_at=time(11))
    held_meeting.session.flush()
    with pytest.raises(DomainError) as refused:
        held_meeting.do(paragraph_edits.remove_paragraph)
    assert refused.value.code == "minutes.has_break"


def test_the_database_itself_refuses_an_adjournment_that_takes_no_time(held_meeting):
    paragraph = held_meeting.about("Förlängning")
    held_meeting.session.add(
        Adjournment(meeting_id=held_meeting.meeting.id, paragraph_id=paragraph.id, starts_at=time(12), ends_at=time(12))
    )
    with pytest.raises(IntegrityError):
        held_meeting.session.flush()


def test_asking_to_print_a_proposal_that_was_never_called_reworded_changes_nothing(held_meeting):
    before = held_meeting.row().version_id

    held_meeting.do(set_reworded, digest="", is_reworded=False)

    assert (held_meeting.about("Förlängning").draft.is_reworded, held_meeting.row().version_id) == (False, before)


@pytest.fixture
def at_application(db_session, world):
    """An open meeting, and its § with a ruling on an application."""
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    board.enter_ruling(db_session, world, application)
    driver = HeldMeeting(db_session, world, meeting)
    return driver, next(each for each in driver.facts.paragraphs if each.case_id == application.case_id)


def test_a_withdrawal_cannot_be_recorded_in_a_paragraph_that_has_a_motion(db_session, at_application):
    driver, paragraph = at_application
    mover = next(person.id for person in driver.facts.attendees if person.chairs)
    assert omitted_items.can_record_withdrawal(db_session, paragraph.case_id)

    driver.do(deliberation.save_motion, paragraph.heading, motion=MotionFacts(0, MotionKind.APPROVAL, (mover,)))

    assert not omitted_items.can_record_withdrawal(db_session, paragraph.case_id)


def test_free_text_beside_a_grant_cannot_be_said_to_change_a_documents_wording(at_application):
    driver, paragraph = at_application
    driver.do(add_clause, paragraph.heading, clause="följa upp insatsen i höst")

    with pytest.raises(DomainError, match=r"decision\.changed"):
        driver.do(rulings.confirm_text, paragraph.heading, changes_wording=True)
