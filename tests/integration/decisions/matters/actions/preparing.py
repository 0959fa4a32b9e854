"""The machine's actions before a meeting: proposals, the agenda, the summons and the opening."""

from datetime import time, timedelta

from sqlalchemy import select

from app.decisions.matters.services import find_matter
from app.finance.budget import queries as budget_queries
from app.finance.budget import services as budgets
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import proposal
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState
from app.funding.applications.services import advance_application
from app.funding.preparation.services.board.agenda import put_on_agenda
from app.kernel.core import clock
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem, WaitingMatter
from app.meetings.agenda.queries.items import agenda as agenda_queries
from app.meetings.agenda.services.items import agenda, restore_item, waiting_matters
from app.meetings.agenda.services.meeting import change_notices, planning
from app.meetings.agenda.services.summons import send_summons as summons_services
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.services.attendance import roll_call
from app.meetings.minutes.services.decision import decision_clauses
from app.meetings.minutes.services.lifecycle import not_held
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting, open_meeting
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting, send_summons
from tests.integration.decisions.matters import model
from tests.integration.decisions.matters.actions.registry import (
    BEFORE_OPENING,
    BOOLEANS,
    FIRST_DAY,
    KR,
    PERCENTS,
    WRITING,
    action,
    cases,
    is_pending,
    is_waiting,
    meetings_in,
)
from tests.integration.decisions.matters.checks import BUDGET_YEAR
from tests.integration.decisions.matters.model import Grant


def find_meeting(office, *, decides=True, another=False):
    """Return a meeting whose agenda is open, or plan one after all the others."""
    ahead = meetings_in(*BEFORE_OPENING, where=lambda m: m.day >= clock.today())(office)
    candidates = [meeting for meeting in ahead if meeting.decides == decides]
    if len(candidates) > another:
        return candidates[-1 if another else 0]
    body = office.world.board if decides else office.presidium
    day = max(FIRST_DAY, clock.today(), *(m.day + timedelta(days=4) for m in office.meetings))
    row = create_meeting(office.session, office.world, body_id=body.id, held_on=day)
    office.session.commit()
    office.meetings.append(model.Meeting(row.id, day, body.name, decides))
    return office.meetings[-1]


def _needs_proposal(office, case):
    state = office.get_application(case).state
    return is_pending(office, case) and (case.proposal is None or state is ApplicationState.REGISTERED)


@action(60, cases(_needs_proposal), percent=(100, 100, 80, *PERCENTS))
def propose(office, case, percent):
    application = office.get_application(case)
    if application.state is ApplicationState.REGISTERED:
        advance_application(office.session, office.actor, application, ApplicationEvent.MAKE_READY, "beredde")
    revise_proposal(office, case, percent)


@action(3, cases(lambda o, case: case.proposal and is_pending(o, case)), percent=PERCENTS)
def revise_proposal(office, case, percent):
    grant, values = office.choose_amounts(case, percent)
    board.propose(office.session, office.world, office.get_application(case), **values)
    case.proposal = grant
    for meeting in meetings_in(*BEFORE_OPENING)(office):
        meeting.follow(case)


@action(40, cases(is_waiting))
def place(office, case, **which):
    meeting = find_meeting(office, **which)
    put_on_agenda(office.session, meeting_id=meeting.id, **office.about_application(case))
    meeting.proposals[case] = case.proposal
    meeting.sent.discard(case)


@action(3, cases(lambda o, case: case.proposal and is_pending(o, case)), another=BOOLEANS)
def place_again(office, case, another):
    place(office, case, another=another)


@action(2, cases(lambda o, case: case.proposal and is_pending(o, case)))
def place_at_presidium(office, case):
    place(office, case, decides=False)


def list_budget(office, *states):
    budget = office.find_budget()
    return [budget] if (budget.state if budget else None) in states else []


@action(2, lambda o: list_budget(o, None, BudgetState.DRAFT), percent=PERCENTS[:-1])
def propose_budget(office, budget, percent):
    session, meeting, ore = office.session, find_meeting(office), percent * 50_000 * KR
    budget = budget or budgets.create_draft(session, actor=office.actor, year=BUDGET_YEAR)
    session.flush()
    year = budget_queries.find_budget_year(session, BUDGET_YEAR)
    about, amounts = ({"actor": office.actor, "budget": budget}, {BudgetItem("individual"): (ore, 0, 0)})
    budgets.save_draft(session, version=year.version_id, amounts=amounts, **about)
    session.flush()
    proposal.propose_budget(session, version=year.version_id, meeting_id=meeting.id, **about)
    if len(office.cases) == len(office.applications):
        office.cases.append(model.Case(None, year.case_id))
    (case,) = (case for case in office.cases if case.is_budget)
    case.proposal = meeting.proposals[case] = Grant(ore, ore)
    case.versions[find_matter(session, case.case_id).version] = case.proposal


@action(4, lambda o: list_budget(o, BudgetState.PROPOSED), another=BOOLEANS)
def place_budget(office, budget, another):
    (case,) = (case for case in office.cases if case.is_budget)
    meeting = find_meeting(office, another=another)
    version = budget_queries.find_budget_year(office.session, BUDGET_YEAR).version_id
    proposal.propose_budget(office.session, actor=office.actor, budget=budget, version=version, meeting_id=meeting.id)
    meeting.proposals[case] = case.proposal


@action(2, lambda office: list_budget(office, BudgetState.PROPOSED))
def withdraw_budget(office, budget):
    version = budget_queries.find_budget_year(office.session, BUDGET_YEAR).version_id
    proposal.withdraw_proposal(office.session, actor=office.actor, budget=budget, version=version)


def _list_decided(office):
    is_busy = len(meetings_in(*BEFORE_OPENING, *WRITING)(office)) > 1
    return [] if is_busy else [case for case in office.cases if not is_pending(office, case)]


@action(6, _list_decided, decides=(True, True, True, False))
def reconsider(office, case, decides):
    """Put a decided case on an agenda, for a later § that may revoke or change it."""
    agenda.add_item(
        office.session,
        heading="Omprövning",
        kind=ItemKind.DECISION,
        case_id=case.case_id,
        clauses=["underrätta sökanden"],
        **office.about_meeting(find_meeting(office, decides=decides)),
    )


def _list_queued(office):
    rows = office.session.scalars(select(WaitingMatter).where(WaitingMatter.case_id.is_not(None)))
    return [row for row in rows if row.waits and row.body_id == office.world.board.id]


@action(4, _list_queued)
def take_up(office, queued):
    waiting_matters.take_up_matter(office.session, waiting_id=queued.id, **office.about_meeting(find_meeting(office)))


@action(30, meetings_in("planned", "drafting"))
def send(office, meeting):
    send_summons(office.session, office.world, office.get_meeting(meeting))
    meeting.sent = {case for sent_in, case, _ in _list_items(office) if sent_in is meeting}


@action(3, meetings_in(*BEFORE_OPENING), days=(5, -3), tell=BOOLEANS)
def move_meeting(office, meeting, days, tell):
    row, day = office.get_meeting(meeting), meeting.day + timedelta(days=days)
    if day > clock.today() and day not in {other.day for other in office.meetings}:
        same = {name: getattr(row, name) for name in ("starts_at", "ends_at", "place")}
        planning.edit_meeting(
            office.session, version=row.version_id, held_on=day, **same, **office.about_meeting(meeting)
        )
        if tell:
            change_notices.notify_recipients(office.session, late_accepted=True, **office.about_meeting(meeting))
        meeting.day = day


@action(3, meetings_in(*BEFORE_OPENING))
def cancel_meeting(office, meeting):
    summons_services.cancel_meeting(office.session, reason="Snöoväder", **office.about_meeting(meeting))


@action(4, meetings_in("cancelled"))
def reinstate_meeting(office, meeting):
    reinstate = not_held.undo_not_held if meeting.was_not_held else planning.reinstate_meeting
    reinstate(office.session, **office.about_meeting(meeting))
    meeting.was_not_held = False
    if office.get_meeting(meeting).state != "summoned":
        meeting.sent.clear()
    for case in meeting.proposals:
        meeting.follow(case)


def _list_items(office):
    ahead = {meeting.id: meeting for meeting in meetings_in(*BEFORE_OPENING)(office)}
    by_id = {case.case_id: case for case in office.cases}
    rows = select(AgendaItem).where(AgendaItem.meeting_id.in_(ahead)).order_by(AgendaItem.id)
    return [
        (ahead[item.meeting_id], by_id[item.case_id], item)
        for item in (office.session.scalars(rows) if ahead else ())
        if item.case_id in by_id
    ]


@action(4, _list_items)
def remove_item(office, target):
    meeting, case, item = target
    proposed = meeting.proposals[case] if item.ruling else None
    agenda.remove_item(office.session, item_id=item.id, **office.about_meeting(meeting))
    office.session.flush()
    entry = agenda_queries.list_removal_entries(office.session, meeting.id)[0]
    meeting.removed.append((entry.id, case, proposed))


@action(15, meetings_in(*BEFORE_OPENING, where=lambda meeting: meeting.removed))
def put_back_item(office, meeting):
    entry_id, case, proposed = meeting.removed.pop()
    restore_item.restore_removed(office.session, entry_id=entry_id, **office.about_meeting(meeting))
    if proposed:
        meeting.proposals[case] = proposed
        meeting.follow(case)


@action(30, meetings_in("summoned"), away=(0, 0, 0, 0, 1, 2, 3), substitutes_come=(False, True))
def hold(office, meeting, away, substitutes_come):
    """Open the meeting and get through its standing items. The last ``away`` of the ledamöter stay at home."""
    session, at = office.session, office.about_meeting(meeting)
    office.test_clock.stop(f"{max(meeting.day, clock.today())}T17:00")
    open_meeting(session, **at)
    holders = list(model.map_holders(office.tenures, meeting.day).values())
    coming = set(holders[: max(1, len(holders) - away)] if meeting.decides else holders)
    if substitutes_come:
        coming |= set(model.map_holders(office.tenures, meeting.day, substitutes=True).values())
    mark_present(office, meeting, coming)
    close_meeting(session, closed_at=time(14), **at)
    by_id = {case.case_id: case for case in office.cases}
    for row in minutes.load_minutes(session, meeting.id).paragraphs:
        if case := by_id.get(row.case_id):
            proposed = meeting.proposals[case] if row.proposed_ruling else None
            office.paragraphs.append(model.Paragraph(row.id, row.place, meeting, case, proposed, entered=proposed))
        elif row.kind in {ItemKind.DECISION, ItemKind.ELECTION} and not row.clauses:
            decision_clauses.add_clause(session, paragraph_id=row.id, clause="godkänna det", **at)


def mark_present(office, meeting, coming):
    """Tick who came, and choose a justerare among those who serve, if anybody but the chair does."""
    world, at = office.world, office.about_meeting(meeting)
    chair, secretary, usual = (user.person_id for user in cycle.signers(world))
    rows = {row.person_id: row for row in minutes.load_minutes(office.session, meeting.id).attendees}
    members = rows.keys() & {tenure.person_id for tenure in office.tenures}
    marks = [roll_call.RosterMark(rows[each].id, present=each in coming) for each in sorted(members)]
    roll_call.mark_presence(office.session, marks=marks, **at)
    present = coming & members
    serving = model.list_serving(office.tenures, meeting.day, present)
    attesters = [usual] if usual in serving else serving[1:2]
    set_duties(
        office.session,
        chair_id=rows[chair].id,
        secretary_id=rows[secretary].id,
        attester_ids=[rows[each].id for each in attesters],
        attestation_place="Kansliet i Älvby",
        attestation_on=meeting.day + timedelta(days=2),
        attestation_time=time(16),
        is_slip=True,
        **at,
    )
    meeting.present, meeting.signers = present, [chair, secretary, *attesters]
