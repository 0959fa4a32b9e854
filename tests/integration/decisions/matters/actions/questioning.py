"""The machine's actions for questions in any order, for motions' words, and for the lock's advice."""

from dataclasses import replace
from functools import cache
from itertools import permutations

from app.association.register.domain.rulings import Verdict
from app.decisions.matters.services import find_matter
from app.finance.budget import queries as budget_queries
from app.finance.budget import services as budgets
from app.finance.budget.domain.plan import BudgetItem, BudgetState
from app.finance.budget.services import proposal
from app.kernel.core.errors import DomainError
from app.meetings.agenda import services as agenda
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.facts import ActKind, BallotFacts, MotionFacts, Option, PropositionFacts
from app.meetings.minutes.domain.locking.freeze_checks import filter_blocking
from app.meetings.minutes.domain.terms import Choice, MotionKind, OptionKind
from app.meetings.minutes.domain.voting import question_results
from app.meetings.minutes.forms.rulings import RulingFields
from app.meetings.minutes.services.decision import rulings
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.voting import deliberation
from tests.integration.decisions.matters import model
from tests.integration.decisions.matters.actions.deciding import (
    add_free_clause,
    change_motion,
    confirm,
    drop,
    enter,
    enter_ruling,
    find,
    undo,
)
from tests.integration.decisions.matters.actions.mishaps import give_up, undo_call_off
from tests.integration.decisions.matters.actions.preparing import list_budget, mark_present
from tests.integration.decisions.matters.actions.registry import (
    BOOLEANS,
    KR,
    PERCENTS,
    WRITING,
    action,
    meetings_in,
    open_paragraphs,
)
from tests.integration.decisions.matters.actions.signing import lock
from tests.integration.decisions.matters.actions.writing import build_editor_url, post_as_writer
from tests.integration.decisions.matters.checks import BUDGET_YEAR
from tests.integration.decisions.matters.model import PROPOSAL, REJECTION, BrokenInvariant, Grant
from tests.support.paragraphs import page_of

MAX_STEPS = 25  # of following advice, before it counts as going in circles


def _list_unput(paragraph):
    amendments = [m.id for m in paragraph.motions.values() if m.kind == "amendment" and not m.withdrawn]
    put = [{answer.winner, answer.loser} for answer in paragraph.answers]
    pairs = permutations([*amendments, PROPOSAL, REJECTION], 2) if amendments else ()
    return [pair for pair in pairs if set(pair) not in put]


def _record(office, paragraph, winner, loser, *, is_ballot=False):
    first, second = (
        Option(OptionKind.MOTION, side) if side in paragraph.motions else Option(OptionKind(side))
        for side in (winner, loser)
    )
    where = office.about_paragraph(paragraph)
    if is_ballot:
        facts, row = office.read_paragraph(paragraph)
        votes = tuple((p.id, Choice.YES if n < 3 else Choice.NO) for n, p in enumerate(facts.table.servers(row.place)))
        saved = deliberation.save_ballot(
            office.session, ballot=BallotFacts(0, votes=votes, yes=first, no=second), **where
        )
    else:
        proposition = PropositionFacts(0, winner=first, loser=second)
        saved = deliberation.save_proposition(office.session, proposition=proposition, **where)
    paragraph.answers.append(model.Answer(saved.id, is_ballot, winner, loser))


def _leave_usual_order(office, paragraph):
    """From now on the model is told who holds the ruling, and checks that against ``orders`` (I14)."""

    @cache
    def read(_state):
        standing = question_results.find_standing(*office.read_paragraph(paragraph))
        has_proposal_won = any(winner == PROPOSAL for winner, _ in paragraph.list_results())
        holder = next((motion.id for motion in standing.replacing), PROPOSAL if has_proposal_won else None)
        return REJECTION if standing.rejected else holder

    paragraph.read_holder = lambda: read(repr((paragraph.answers, paragraph.motions, paragraph.entered)))


@action(25, open_paragraphs(_list_unput), pair=tuple(range(12)), is_ballot=BOOLEANS)
def put_any_question(office, paragraph, pair, is_ballot):
    """Any two sides that have not met; the first of the pair wins."""
    pairs = _list_unput(paragraph)
    _record(office, paragraph, *pairs[pair % len(pairs)], is_ballot=is_ballot)
    _leave_usual_order(office, paragraph)


def _move(office, paragraph, kind, verdict=None, **values):
    facts, row = office.read_paragraph(paragraph)
    motion = MotionFacts(0, kind, (facts.table.servers(row.place)[0].id,), **values)
    saved = deliberation.save_motion(office.session, motion=motion, **office.about_paragraph(paragraph))
    paragraph.motions[saved.id] = model.Motion(saved.id, str(kind), verdict, words=motion.text)
    return paragraph.motions[saved.id]


def _has_room(paragraph):
    return paragraph.entered and len(paragraph.motions) < 4


@action(4, open_paragraphs(_has_room))
def approve_with_proviso(office, paragraph):
    _move(office, paragraph, MotionKind.APPROVAL, text="beloppet dock halveras")


@action(8, open_paragraphs(lambda p: _has_room(p) and not p.case.is_budget))
def move_condition(office, paragraph):
    text = f"delrapport nummer {len(office.script)} lämnas först"
    fields = RulingFields(find_matter(office.session, paragraph.case.case_id), paragraph.meeting.day, None)
    _move(office, paragraph, MotionKind.ADDITION, text=text, ruling=fields.build_conditions(text)).kind = "condition"


def _build_ruling(office, case, percent):
    """Return a share of what is applied for, or of the money for applications in the budget."""
    if not (case.is_budget and percent):
        return office.build_ruling(case, percent)
    matter, ore = find_matter(office.session, case.case_id), case.proposal.total * percent // 100 // KR * KR
    (cell,) = (f.name for f in matter.fields if f.label == f"Individinriktade insatser, ej fördelat {BUDGET_YEAR}")
    return Grant(ore, ore), matter.build_ruling(Verdict.ADOPT, {cell: ore})


@action(25, open_paragraphs(lambda p: _has_room(p) and p.case.is_budget), percent=PERCENTS[1:-1])
def amend_budget(office, paragraph, percent):
    grant, ruling = _build_ruling(office, paragraph.case, percent)
    _move(office, paragraph, MotionKind.AMENDMENT, grant, keys=(RULING_KEY,), ruling=ruling)


def _list_changeable_budgets(office):
    is_proposed = list_budget(office, BudgetState.PROPOSED)
    return open_paragraphs(lambda paragraph: paragraph.case.is_budget)(office) if is_proposed else []


@action(10, _list_changeable_budgets)
def move_within_line(office, paragraph):
    """Put half of the money for applications outside the frame; no sum changes."""
    session, case, about = office.session, paragraph.case, {"actor": office.actor, "budget": office.find_budget()}
    year, half = budget_queries.find_budget_year(session, BUDGET_YEAR), case.proposal.total // 2 // KR * KR
    rest = sum(row.ore for row in about["budget"].lines) - half
    proposal.withdraw_proposal(session, version=year.version_id, **about)
    amounts = {BudgetItem("individual"): (half, 0, 0), BudgetItem("individual", "Teamen"): (rest, 0, 0)}
    budgets.save_draft(session, version=year.version_id, amounts=amounts, reserved=["Teamen"], **about)
    session.flush()
    case.proposal = Grant(half, half)
    case.versions.setdefault(find_matter(session, case.case_id).version, case.proposal)


# The lock's advice. Each function does what a sentence says, and nothing that it does not say.


def _try_percents(office, step, percents):
    for percent in percents:
        try:
            return step(percent)
        except DomainError:
            office.session.rollback()
    raise DomainError("no amount is accepted")


def _fill_in(office, paragraph, problem, _yes):
    """Enter a ruling where the problem points: in the motion that won, or in the §."""
    proposed = paragraph.proposed or paragraph.entered

    def edit(percent):
        grant, ruling = _build_ruling(office, paragraph.case, percent)
        if grant == proposed:
            raise DomainError("it is the proposal")
        row = office.read_paragraph(paragraph)[1]
        keys = row.deliberation.find(*problem.act).keys or tuple(row.draft.parts)  # as the form has them
        change_motion(office, paragraph, paragraph.motions[problem.act[1]], ruling=ruling, keys=keys)
        paragraph.motions[problem.act[1]].verdict = grant

    percents = (80, 60, 40, 20, 100, 0)
    if paragraph.find_winner() == REJECTION:
        percents = percents[:-1] if proposed == model.REJECTED else (0,)
    try:
        _try_percents(office, edit if problem.act else lambda each: enter_ruling(office, paragraph, each), percents)
    except DomainError:
        if problem.act or paragraph.find_winner() != REJECTION:
            raise
        enter(office, paragraph, None, None)  # the earlier decision stands; without one the lock asks again


def _restore_proposal(office, paragraph, _problem, _yes):
    address = build_editor_url(office, paragraph)
    form = office.get_writer(0).get(page_of(address), follow_redirects=True).form(address)
    post_as_writer(office, 0, address, form | {"do": "restore"})
    paragraph.enter(paragraph.proposed)


def _move_the_change(office, paragraph, _problem, _yes):
    grant, ruling = office.build_ruling(paragraph.case, 100)
    motion = _move(office, paragraph, MotionKind.AMENDMENT, grant, keys=(RULING_KEY,), ruling=ruling)
    _record(office, paragraph, motion.id, PROPOSAL)


def _outvote_the_winner(office, paragraph, problem, _yes):
    grant, ruling = office.build_ruling(paragraph.case, 100)
    motion = _move(office, paragraph, MotionKind.AMENDMENT, grant, keys=(RULING_KEY,), ruling=ruling)
    _record(office, paragraph, motion.id, problem.act[1])


def _put_next(office, paragraph, _problem, yes):
    find(office, paragraph, second_wins=yes)


def _put_main_question(office, paragraph, problem, yes):
    _record(office, paragraph, *(PROPOSAL, REJECTION)[:: -1 if yes else 1], is_ballot="omröstning" in problem.sentence)
    _leave_usual_order(office, paragraph)


def _remove_question(office, paragraph, problem, _yes):
    part, row_id = problem.act
    deliberation.remove_from_paragraph(office.session, part=part, row_id=row_id, **office.about_paragraph(paragraph))
    paragraph.answers[:] = [a for a in paragraph.answers if (a.id, a.is_ballot) != (row_id, part is ActKind.BALLOT)]


def _say_what_it_concerns(office, paragraph, problem, _yes):
    change_motion(office, paragraph, paragraph.motions[problem.act[1]], keys=(), target_id=None)


def _take_off_elsewhere(office, paragraph, _problem, _yes):
    if not agenda.take_case_off_agenda(office.session, office.actor, paragraph.case.case_id):
        _let_it_lapse(office, paragraph, _problem, _yes)


def _let_it_lapse(office, paragraph, _problem, _yes):
    for answer in paragraph.answers[::-1]:
        part = ActKind.BALLOT if answer.is_ballot else ActKind.PROPOSITION
        _remove_question(office, paragraph, replace(_problem, act=(part, answer.id)), _yes)
    drop(office, paragraph)


def _mark_too_few(office, paragraph, _problem, _yes):
    holders = list(model.map_holders(office.tenures, paragraph.meeting.day).values())
    mark_present(office, paragraph.meeting, set(holders[: model.QUORUM - 1]))


ADVICE = {
    "Rätta närvaron eller utfallet": _mark_too_few,
    "en fråga om beslutet är obesvarad": lambda office, paragraph, *_: confirm(office, paragraph),
    "Lägg till propositionen": _put_next,
    "som avgjorde ärendet": _put_main_question,
    "Ange vad som beslutades i stället": _fill_in,
    "Välj ”Ändrar inte beslutet”": lambda office, paragraph, *_: enter(office, paragraph, None, None),
    "är inte angivet": _fill_in,
    "Läs det och spara det igen": _fill_in,
    "behöver rättas": _fill_in,
    "För in ändringen i fälten": _fill_in,
    "Fyll i dem i yrkandet": _fill_in,
    "Återgå till förslaget": _restore_proposal,
    "anteckna den som ett ändringsyrkande som vann": _move_the_change,
    "nytt ändringsyrkande som vann mot det förra": _outvote_the_winner,
    "Välj Uppdatera bilagan": lambda office, paragraph, *_: rulings.update_annex(
        office.session, **office.about_paragraph(paragraph)
    ),
    "eller ta bort den": _remove_question,
    "Ta bort den frågan": _remove_question,
    "Rätta propositionen": _remove_question,
    "Ange vad yrkandet gäller": _say_what_it_concerns,
    "Ändra utfallet": lambda office, paragraph, *_: undo(office, paragraph),
    "Ta bort ärendet där": _take_off_elsewhere,
    "Ange att det utgår, och ta bort": _let_it_lapse,
    "Skriv minst en att-sats": lambda office, paragraph, *_: add_free_clause(office, paragraph),
    "Flytta den, eller rätta ajourneringen": lambda office, paragraph, *_: undo_call_off(office, paragraph.meeting),
}


@action(50, meetings_in(*WRITING, where=lambda meeting: meeting.is_blocked), yes=BOOLEANS)
def mend_and_lock(office, meeting, yes):
    """Follow the lock's advice, one problem at a time. That must be possible, and must end (I15)."""
    if meeting.decides and len(office.list_serving(meeting)) < model.QUORUM:
        give_up(office, meeting)
        return
    by_place = {p.place: p for p in office.paragraphs if p.meeting is meeting and p.is_open}
    followed = []
    while True:
        facts = minutes.load_minutes(office.session, meeting.id)
        problems = filter_blocking(minutes_lock.list_freezing_problems(office.session, facts))
        problems = sorted(problems, key=lambda each: "mot det förra" not in each.sentence)  # it bars editing the motion
        problem = next((each for each in problems if each.position in by_place), None)
        if problem is None:
            office.refusals.update(("problem left", each.code) for each in problems)
            break
        followed.append(problem.sentence)
        office.refusals["problem", problem.code] += 1
        follow = next((step for words, step in ADVICE.items() if words in problem.sentence), None)
        if follow is None or len(followed) > MAX_STEPS:
            raise BrokenInvariant([("I15", f"the advice leads nowhere: {followed[-4:]}")])
        try:
            follow(office, by_place[problem.position], problem, yes)
        except DomainError as error:
            raise BrokenInvariant([("I15", f"the advice is refused, {error.code}: {followed[-4:]}")]) from error
        office.session.commit()
    lock(office, meeting)
