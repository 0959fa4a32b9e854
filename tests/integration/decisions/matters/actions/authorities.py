"""The machine's actions for rulings that rest on something else than a § that was signed with one."""

from datetime import timedelta
from unittest import mock

from sqlalchemy import select

from app.association.organisation.models import Setting
from app.association.register.models import RecordFile
from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.decisions.per_capsulam import services as per_capsulam
from app.decisions.per_capsulam.domain import FormAnswer, MatterAnswer, PcState
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.finance.budget import queries as budget_queries
from app.finance.budget.domain.plan import BudgetState
from app.finance.budget.services import outside_adoption
from app.kernel.core import clock
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle, earlier_release
from tests.factories.decisions import state_and_confirm
from tests.factories.people import PASSWORD, actor_for
from tests.integration.decisions.matters.actions.preparing import list_budget
from tests.integration.decisions.matters.actions.registry import BEFORE_OPENING, PERCENTS, action, cases, is_pending
from tests.integration.decisions.matters.checks import BUDGET_YEAR
from tests.integration.decisions.matters.model import (
    QUORUM,
    REJECTED,
    BrokenInvariant,
    Settlement,
    find_in_effect,
    map_holders,
)
from tests.support.second_factor import build_signing_credentials


def _corrects_own_terms(office, case, grant, decider):
    """Tell whether one person changes the amounts of her own grant, which is still the decision in effect."""
    earlier, earlier_grant = find_in_effect(office.paragraphs, case) or (None, None)
    is_own = isinstance(earlier, Settlement) and earlier.decider == decider != "Styrelsen"
    return is_own and grant != earlier_grant and REJECTED not in (grant, earlier_grant)


def settle(office, case, grant, decision, decider):
    """Note a decision between meetings, which must not pre-empt a meeting or replace another's decision."""
    own = [p for p in office.paragraphs if p.case is case and p.meeting.decides]
    is_open = is_pending(office, case) or _corrects_own_terms(office, case, grant, decider)
    if not is_open or not all(paragraph.is_signed for paragraph in own):
        raise BrokenInvariant([("I12", f"{decision.label} settled what a meeting has, or has decided")])
    record_id = office.session.scalar(select(RecordFile.record_id).filter_by(file_version_id=decision.file_version_id))
    case.settlement = Settlement(grant, record_id, decision.label, clock.today(), decider, own)


@action(1, lambda office: office.applications, percent=PERCENTS, kind=("delegated", "urgent"))
def decide_by_delegate(office, case, percent, kind):
    grant, ruling = office.build_ruling(case, percent)
    person = (office.world.chair if kind == "urgent" else office.world.director).person
    decision = delegated.register_decision(
        office.session,
        actor=office.actor,
        kind=DecisionKind(kind),
        decided_on=clock.today(),
        decided_by_id=person.id,
        heading=f"Ansökan {len(office.script)}",
        clauses=[],
        ground="Delegationsordningen punkt 3.2",
        urgency="Kursen börjar på måndag.",
        case_id=case.case_id,
        ruling=ruling,
    )
    settle(office, case, grant, decision, person.name)


@action(3, cases(is_pending), percent=PERCENTS)
def ask_per_capsulam(office, case, percent):
    session, (grant, ruling) = office.session, office.build_ruling(case, percent)
    if session.scalar(select(Setting).filter_by(name="per_capsulam")) is None:
        session.add(Setting(name="per_capsulam", value=True, changed_at=clock.now()))
        session.commit()
    deadline = clock.today() + timedelta(days=300)
    facts = per_capsulam.QuestionFacts("Ansökan", "Bråttom.", [], deadline, True, case_id=case.case_id, ruling=ruling)
    question = per_capsulam.create_question(session, actor=office.actor, facts=facts)
    per_capsulam.send_question(session, actor=office.actor, decision_id=question.id, nobody_recused=True)
    office.questions.append((question.id, case, grant))


@action(20, lambda office: office.questions, ayes=(3, 5, 2))
def answer_per_capsulam(office, asked, ayes):
    """Everybody who has a seat answers, whatever has happened to the matter since they were asked."""
    session, (question_id, case, grant) = office.session, asked
    question = session.get_one(PerCapsulamDecision, question_id)
    holders = [office.users[each] for each in map_holders(office.tenures, clock.today()).values()]
    per_capsulam.watch_deadlines(session)  # asks those who have come since
    for seat, user in enumerate(holders if question.state is PcState.ASKED else ()):
        per_capsulam.record_answer(
            session,
            actor=actor_for(user),
            decision_id=question_id,
            form=FormAnswer.YES,
            matter=MatterAnswer.YES if seat < ayes else MatterAnswer.NO,
            **build_signing_credentials(session, user, PASSWORD),
        )
    office.questions.remove(asked)
    if question.number and len(holders) < QUORUM:
        raise BrokenInvariant([("I20", f"{len(holders)} decided per capsulam")])
    if question.number and 2 * ayes >= len(holders):  # the chair, who is first, breaks a tie
        settle(office, case, grant, question, "Styrelsen")


def _get_budget_arguments(office, budget):
    version = budget_queries.find_budget_year(office.session, BUDGET_YEAR).version_id
    return {"actor": office.actor, "budget": budget, "version": version}


@action(10, lambda office: list_budget(office, BudgetState.DRAFT), days_ago=(0, 1))
def register_outside(office, budget, days_ago):
    (case,) = (case for case in office.cases if case.is_budget)
    day = clock.today() - timedelta(days=days_ago)
    outside_adoption.record_external_adoption(
        office.session, day=day, reference="§ 8", **_get_budget_arguments(office, budget)
    )
    if any(m.day == day and m.decides and m.state not in {*BEFORE_OPENING, "cancelled"} for m in office.meetings):
        raise BrokenInvariant([("I13", f"registered from outside for the meeting of {day}")])
    signed = [paragraph for paragraph in office.paragraphs if paragraph.is_signed]
    case.settlement = Settlement(case.proposal, None, "§ 8", day, "Styrelsen", signed)


def _list_registered_budgets(office):
    effects = ((case, find_in_effect(office.paragraphs, case)) for case in office.cases if case.is_budget)
    return [case for case, effect in effects if effect and effect[0] is case.settlement]


@action(4, _list_registered_budgets)
def undo_outside(office, case):
    outside_adoption.undo_external_adoption(office.session, **_get_budget_arguments(office, office.find_budget()))
    case.settlement = None


def _list_plain_paragraphs(office):
    """List the open §§ that are alone at their meeting and propose a pending application."""
    return [
        p
        for p in office.paragraphs
        if p.is_open and p.proposed and not p.case.is_budget and is_pending(office, p.case)
        if not (p.motions or p.assignments or p.is_tabled or p.is_dropped)
        if len(office.list_serving(p.meeting)) >= QUORUM and not p.meeting.resumed_on
        if p.meeting.signers == [user.person_id for user in cycle.signers(office.world)]
        if sum(other.meeting is p.meeting for other in office.paragraphs) == 1
    ]


@action(2, _list_plain_paragraphs, percent=PERCENTS)
def sign_as_text_and_state(office, paragraph, percent):
    """Sign the § as releases 1 and 2 did, and let two people state its ruling."""
    session, (grant, ruling) = office.session, office.build_ruling(paragraph.case, percent)
    row = session.get_one(Paragraph, paragraph.id)
    row.draft = row.ruling = row.agenda_item.ruling = None
    earlier_release.write_clauses(row, [*ruling.clauses, "underrätta sökanden"])
    with mock.patch.object(minutes_lock, "_run_blocking_checks", return_value=[]):  # their lock only warned
        cycle.freeze_and_sign(session, office.world, office.get_meeting(paragraph.meeting))
    paragraph.is_text, paragraph.entered = True, grant
    state_and_confirm(session, office.world, paragraph.case.case_id, ruling)
