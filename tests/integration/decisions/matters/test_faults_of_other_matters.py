"""A budget, an årsredovisning and an assignment's report follow the § as an application does."""

from datetime import date

import pytest

from app.association.register.domain.authority import OutsideDecision
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import Verdict
from app.decisions.assignments import queries as assignments
from app.decisions.assignments import services as assigning
from app.decisions.matters.services import find_matter, gate
from app.decisions.matters.services.signed_paragraphs import check_correction
from app.finance.budget import queries as budgets
from app.finance.budget import services as drafting
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import proposal
from app.funding.rulings.queries import frame as frames
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes.models import Paragraph
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import adoption
from tests.factories import cycle, immediately, year_documents
from tests.factories.meetings import create_meeting
from tests.integration.decisions.matters.sitting import KR, Sitting, hold
from tests.integration.decisions.matters.test_correcting import review
from tests.support.snapshots import snapshot

BUDGET = "/budget/2018/1"
REFERRAL = {"ruling_verdict": "refer_back", "ruling_reason": "till kansliet för att rätta not 2"}


@snapshot
def hold_on_budget(session, world):
    """Return a budget with a frame of 5 000 000 kr, and the meeting where it is proposed."""
    actor, meeting = cycle.office(world), create_meeting(session, world)
    budget = drafting.create_draft(session, actor=actor, year=2018)
    year, amounts = (drafting.lock_budget_year(session, 2018), {BudgetItem("individual"): (5_000_000 * KR, 0, 0)})
    where = {"actor": actor, "budget": budget}
    drafting.save_draft(session, version=year.version_id, amounts=amounts, **where)
    session.flush()
    proposal.propose_budget(session, version=year.version_id, meeting_id=meeting.id, **where)
    return budget, hold(session, world, meeting)


@pytest.fixture
def on_budget(db_session, world, as_user):
    budget, meeting = hold_on_budget(db_session, world)
    case_id = budgets.find_budget_year(db_session, 2018).case_id
    return budget, Sitting(db_session, world, as_user(world.director), meeting, case_id)


def test_a_clause_that_lowers_the_frame_stops_the_lock_until_the_budget_is_changed(db_session, on_budget):
    budget, sitting = on_budget
    office = sitting.office
    sitting.save("ramen för insatser dock ska vara 4 000 000 kr")
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")

    version = budgets.find_budget_year(db_session, 2018).version_id
    office.post(BUDGET, data={"do": "las-upp", "version": version})
    form = office.get(f"{BUDGET}/andra").form() | {"individual-0": "4 000 000"}
    office.post(f"{BUDGET}/andra", data=form)
    sitting.assert_lock_refuses("ruling_outdated", "ruling_verdict")
    sitting.save("", do="annex")
    sitting.attest()

    assert (budget.state, budget.reference) == (BudgetState.ADOPTED, sitting.paragraph.label)
    assert frames.find_frame(db_session, 2018).ore == 4_000_000 * KR


def test_a_budget_is_referred_back_by_its_ruling_and_not_by_words(db_session, on_budget):
    budget, sitting = on_budget
    sitting.save("återremittera ärendet")
    sitting.assert_lock_refuses("unconfirmed")

    sitting.save("", **REFERRAL)
    sitting.attest()

    assert (budget.state, frames.find_frame(db_session, 2018)) == (BudgetState.DRAFT, None)


@snapshot
def hold_on_report(session, world):
    report, meeting = (year_documents.create_frozen_report(session, world), create_meeting(session, world))
    where = {"document_id": report.id, "meeting_id": meeting.id}
    adoption.place_on_agenda(session, actor=cycle.office(world), **where)
    return report, hold(session, world, meeting)


def test_an_annual_report_is_referred_back_by_its_ruling_and_not_by_words(db_session, world, as_user):
    report, meeting = hold_on_report(db_session, world)
    sitting = Sitting(db_session, world, as_user(world.director), meeting, report.case_id)
    sitting.save("återremittera ärendet")
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")

    sitting.save("", **REFERRAL)
    sitting.attest()

    assert (report.state, report.adopted_on) == (DocumentState.DRAFTING, None)


@snapshot
def hold_on_assignment(session, world):
    """Return an assignment that is due, and the meeting where it is to be reported."""
    actor, first = cycle.office(world), cycle.create_closed_meeting(session, world)
    assignment = assigning.give_commission(
        session,
        actor=actor,
        meeting=first,
        paragraph_id=immediately.get_case_paragraph(session, first).id,
        what="ta fram en plan",
        to_words="kansliet",
        due_on=date(2017, 2, 20),
    )
    cycle.freeze_and_sign(session, world, first)
    assigning.queue_due_commissions(session)
    meeting = create_meeting(session, world)
    waiting_matters.take_up_matter(
        session, actor=actor, meeting=meeting, waiting_id=session.query(WaitingMatter).one().id
    )
    return assignment, hold(session, world, meeting)


def test_more_time_for_an_assignment_is_not_its_report(db_session, world, as_user):
    assignment, meeting = hold_on_assignment(db_session, world)
    case_id = assignments.get_commission(db_session, assignment.id).case_id
    sitting = Sitting(db_session, world, as_user(world.director), meeting, case_id)

    sitting.save("lägga till en månad för uppdraget")
    sitting.attest()

    assert assignment.reported_on is None


def lock_and_sign_as_text(sitting):
    sitting.lock()
    row = sitting.session.get_one(Paragraph, sitting.paragraph.id)
    row.draft = row.ruling = row.agenda_item.ruling = None  # as release 2 locked it
    sitting.sign()


def test_a_budget_in_the_proposals_words_is_adopted_and_its_words_cannot_be_corrected(db_session, on_budget):
    budget, sitting = on_budget
    matter, paragraph = find_matter(db_session, sitting.case_id), sitting.paragraph
    assert matter.find_worded_ruling(paragraph.clauses) == paragraph.ruling

    lock_and_sign_as_text(sitting)

    assert budget.state is BudgetState.ADOPTED
    refused = review(sitting, sitting.office, was="budgeten för 2018", should_be="budgeten för 2019", leaves_ruling="y")
    assert "Texten hör till beslutet om" in refused.words
    with pytest.raises(DomainError, match=r"matter\.not_open"):
        check_correction(db_session, sitting.facts.at(1).id, paragraph.ruling)


def test_a_budget_in_the_proposals_words_waits_for_two_people_if_somebody_moved(db_session, on_budget):
    budget, sitting = on_budget
    sitting.move("approval")

    lock_and_sign_as_text(sitting)

    awaiting = find_matter(db_session, sitting.case_id).find_awaiting()
    assert (budget.state, awaiting.paragraph_label) == (BudgetState.PROPOSED, sitting.paragraph.label)


def test_a_prepared_annual_report_takes_no_ruling_but_that_of_its_meeting(db_session, world):
    report, meeting = hold_on_report(db_session, world)
    matter = find_matter(db_session, report.case_id)
    ruling = matter.build_ruling(Verdict.ADOPT, {})
    decision = DecisionRecorded(report.case_id, 0, meeting.held_on, meeting.body_id, "Styrelsen", "§ 5", ruling.clauses)
    assert (matter.is_prepared, matter.submitted_on) == (True, None)

    with pytest.raises(DomainError, match=r"authority\.needs_meeting"):
        matter.on_decided_between_meetings(None, ruling, decision)
    with pytest.raises(DomainError, match=r"matter\.not_open"):
        matter.on_revised(None, ruling, decision, clauses=ruling.clauses, cause="Rättelse 1")
    with pytest.raises(DomainError, match=r"matter\.not_open"):
        gate.put_into_effect(matter, None, OutsideDecision(), decision, actor=None)

    assert (report.state, report.adopted_on) == (DocumentState.PROPOSED, None)
