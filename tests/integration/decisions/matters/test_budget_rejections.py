"""A § that rejects a budget, when the office or the board has gone on before or after its signatures."""

from datetime import date

import pytest

from app.association.register.domain.matters import AgendaMatter
from app.decisions.matters.services.audit import list_findings
from app.finance.budget import queries as budgets
from app.finance.budget import services as drafting
from app.finance.budget.services import outside_adoption, proposal
from app.finance.statements.domain.tables import PaperKind
from app.funding.rulings.queries.frame import find_frame
from app.kernel.core.errors import DomainError
from app.meetings.agenda.services import put_case_on_agenda
from app.reporting.annual_report.services import adoption as plans
from tests.factories import cycle, year_documents
from tests.factories.meetings import create_meeting
from tests.integration.decisions.matters.sitting import KR, Sitting, hold
from tests.integration.decisions.matters.test_budget_rulings import BudgetSitting, propose_and_hold

pytestmark = pytest.mark.thorough(reason="rare in an office; CI has the ordinary decision")

ADOPTED = (1_000_000, [1_000_000, 3_000_000])


@pytest.fixture
def sitting(db_session, world, as_user):
    budget, meeting = propose_and_hold(db_session, world)
    return BudgetSitting(db_session, world, as_user(world.director), budget, meeting)


@pytest.fixture
def next_meeting(db_session, world, sitting):
    return create_meeting(db_session, world, held_on=date(2017, 3, 24))


@pytest.fixture
def sit_again(db_session, world, as_user, clock, next_meeting):
    """Hold the next meeting, and return its § about a case."""

    def sit(case_id, meeting=next_meeting):
        clock.stop(f"{meeting.held_on}T08:00")
        hold(db_session, world, meeting)
        clock.stop(f"{meeting.held_on}T16:00")
        return Sitting(db_session, world, as_user(world.director), meeting, case_id)

    return sit


def as_office(sitting):
    version = budgets.find_budget_year(sitting.session, 2018).version_id
    return {"session": sitting.session, "actor": cycle.office(sitting.world), "version": version}


def take_up_again(sitting, meeting):
    item = AgendaMatter(sitting.case_id, "Budgeten igen", clauses=("ta upp budgeten",))
    put_case_on_agenda(sitting.session, cycle.office(sitting.world), meeting.id, item)


def propose_plan(session, world, meeting):
    plan = year_documents.create_written_document(session, world, PaperKind.PLAN, 2018)
    plans.freeze_document(session, actor=cycle.office(world), document_id=plan.id)
    plans.place_on_agenda(session, actor=cycle.office(world), document_id=plan.id, meeting_id=meeting.id)
    return plan


def lock_rejection(sitting):
    sitting.save("", ruling_verdict="reject")
    sitting.lock()


def test_a_budget_that_is_changed_before_the_signatures_asks_nobody_afterwards(db_session, sitting):
    lock_rejection(sitting)
    sitting.change_budget("730 000", "2 900 000")

    sitting.sign()

    assert (sitting.matter.find_awaiting(), list_findings(db_session)) == (None, [])
    assert drafting.is_editable(db_session, sitting.budget)
    assert sorted(row.ore // KR for row in sitting.budget.lines) == [730_000, 2_900_000]


@pytest.mark.parametrize(("is_locked", "unallocated"), [(False, 1_000_000), (True, 1_000_000), (True, 810_000)])
def test_a_later_decision_from_outside_waits_for_the_signatures(db_session, sitting, clock, is_locked, unallocated):
    decision = {"budget": sitting.budget, "day": date(2017, 3, 2), "reference": "§ 8"}
    sitting.save(ruling_verdict="reject")
    if is_locked:
        sitting.lock()
    sitting.change_budget(str(unallocated), "3 000 000")
    clock.stop("2017-03-03T12:00")

    with pytest.raises(DomainError, match=r"authority\.earlier_unsigned"):
        outside_adoption.record_external_adoption(**as_office(sitting), **decision)
    cycle.freeze_and_sign(db_session, sitting.world, sitting.meeting)
    outside_adoption.record_external_adoption(**as_office(sitting), **decision)

    assert (sitting.read_effect(), list_findings(db_session)) == ((unallocated, [unallocated, 3_000_000]), [])


def test_a_late_signature_leaves_what_a_later_plan_has_adopted(db_session, world, sitting, next_meeting, sit_again):
    lock_rejection(sitting)
    plan = propose_plan(db_session, world, next_meeting)
    sit_again(plan.case_id).attest()

    sitting.sign()

    assert (sitting.read_effect(), list_findings(db_session)) == (ADOPTED, [])


def test_no_new_version_is_begun_until_the_adopted_one_is_revoked(db_session, world, sitting, next_meeting, sit_again):
    sitting.attest()
    take_up_again(sitting, next_meeting)
    again = sit_again(sitting.case_id)
    begin = "//main//form[@action='/budget/2018']"
    assert len(again.office.get("/budget/2018").tree.xpath(begin)) == 1
    lock_rejection(again)

    assert again.office.get("/budget/2018").tree.xpath(begin) == []
    with pytest.raises(DomainError, match=r"budget\.rejection_unsigned"):
        drafting.create_draft(db_session, actor=cycle.office(world), year=2018)
    again.sign()

    assert find_frame(db_session, 2018) is None


def test_the_adopted_version_stands_when_a_rejected_one_is_deleted(db_session, world, sitting, next_meeting, sit_again):
    sitting.attest()
    revision = drafting.create_draft(db_session, actor=cycle.office(world), year=2018)
    proposal.propose_budget(**as_office(sitting), budget=revision, meeting_id=next_meeting.id)
    again = sit_again(sitting.case_id)
    lock_rejection(again)
    again.sign()

    drafting.discard_draft(**as_office(sitting), budget=revision)

    assert (sitting.read_effect(), list_findings(db_session)) == (ADOPTED, [])


@pytest.mark.parametrize("order", [1, -1], ids=["by date", "the plan last"])
def test_a_later_rejection_outweighs_a_plan(db_session, world, sitting, next_meeting, sit_again, order):
    sitting.save(ruling_verdict="table")
    sitting.attest()
    plan = propose_plan(db_session, world, next_meeting)
    adoption = sit_again(plan.case_id)
    adoption.lock()
    last_meeting = create_meeting(db_session, world, held_on=date(2017, 4, 7))
    take_up_again(sitting, last_meeting)
    rejection = sit_again(sitting.case_id, last_meeting)
    lock_rejection(rejection)

    for minutes in [adoption, rejection][::order]:
        minutes.sign()

    assert (plan.adopted_on, find_frame(db_session, 2018), list_findings(db_session)) == (date(2017, 3, 24), None, [])
    assert (drafting.is_editable(db_session, sitting.budget), sitting.budget.held) == (True, False)


@pytest.mark.parametrize("is_locked", [False, True])
def test_nothing_builds_on_a_budget_that_is_being_revoked(
    db_session, world, sitting, next_meeting, sit_again, is_locked
):
    sitting.attest()
    take_up_again(sitting, next_meeting)
    again = sit_again(sitting.case_id)
    again.save("", ruling_verdict="reject")
    if is_locked:
        again.lock()
    plan = year_documents.create_written_document(db_session, world, PaperKind.PLAN, 2018)

    with pytest.raises(DomainError, match=r"budget\.rejection_unsigned"):
        drafting.create_draft(db_session, actor=cycle.office(world), year=2018)
    with pytest.raises(DomainError, match=r"budget\.rejection_unsigned"):
        plans.freeze_document(db_session, actor=cycle.office(world), document_id=plan.id)
    cycle.freeze_and_sign(db_session, world, next_meeting)
    plans.freeze_document(db_session, actor=cycle.office(world), document_id=plan.id)

    assert plan.budget_id == sitting.budget.id
