"""The machine's actions in a §: rulings, motions, questions and votes."""

from dataclasses import replace
from datetime import timedelta

from app.decisions.assignments import services as assignments
from app.kernel.database.edit_conflicts import content_version
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import ActKind, BallotFacts, MotionFacts, Option, PropositionFacts
from app.meetings.minutes.domain.terms import Choice, MotionKind, OptionKind, Outcome
from app.meetings.minutes.domain.voting import question_results
from app.meetings.minutes.services.decision import decision_clauses, outcomes
from app.meetings.minutes.services.voting import deliberation
from tests.integration.decisions.matters import model
from tests.integration.decisions.matters.actions.registry import (
    BOOLEANS,
    MOTIONS,
    PERCENTS,
    action,
    open_paragraphs,
    paragraphs,
)


@action(4, paragraphs(lambda paragraph: paragraph.is_open), percent=PERCENTS)
def enter_ruling(office, paragraph, percent):
    enter(office, paragraph, *office.build_ruling(paragraph.case, percent))


def enter(office, paragraph, grant, ruling):
    minutes_services.set_ruling(office.session, ruling=ruling, **office.about_paragraph(paragraph))
    paragraph.enter(grant)


@action(30, open_paragraphs(lambda p: not (p.entered or p.answers)), percent=PERCENTS)
def enter_new_ruling(office, paragraph, percent):
    enter_ruling(office, paragraph, percent)


@action(4, open_paragraphs())
def add_free_clause(office, paragraph):
    clause = f"beloppet dock ska vara högst {len(office.script)} kr"
    decision_clauses.add_clause(office.session, clause=clause, **office.about_paragraph(paragraph))


@action(2, paragraphs(lambda paragraph: paragraph.is_open))
def confirm(office, paragraph):
    minutes_services.confirm_text(office.session, **office.about_paragraph(paragraph))


@action(3, open_paragraphs())
def assign(office, paragraph):
    task, person_id = f"utreda fråga {len(office.script)}", office.world.director.person_id
    due_on = paragraph.meeting.day + timedelta(days=30 + len(office.script))
    row = assignments.give_commission(
        office.session, what=task, person_id=person_id, due_on=due_on, **office.about_paragraph(paragraph)
    )
    office.session.flush()
    paragraph.assignments[row.id] = (task, person_id, due_on)


@action(2, open_paragraphs(lambda paragraph: paragraph.assignments))
def take_back_assignment(office, paragraph):
    row_id = min(paragraph.assignments)
    assignments.remove_commission(office.session, actor=office.actor, commission_id=row_id)
    del paragraph.assignments[row_id]


@action(30, open_paragraphs(lambda p: len(p.motions) < 3), kind=MOTIONS, percent=PERCENTS[1:])
def move(office, paragraph, kind, percent):
    facts, row = office.read_paragraph(paragraph)
    servers = facts.table.servers(row.place)
    mover = servers[(1 + len(paragraph.motions)) % len(servers)]
    motion, verdict = MotionFacts(0, MotionKind(kind.split()[0]), (mover.id,)), None
    if kind == "amendment":
        verdict, ruling = office.build_ruling(paragraph.case, percent)
        motion = replace(motion, keys=(RULING_KEY,), ruling=ruling)
    elif kind == "addition":
        motion = replace(motion, text="beloppet ändras till 200 000 kr")
    elif kind == "referral_back":
        verdict = model.POSTPONED
        motion = replace(motion, ending=Ending(Outcome.REFERRED_BACK, "till kansliet"))
    elif kind == "tabling of the rest" and row.draft.ruling and len(row.draft.parts) > 1:
        motion = replace(motion, keys=tuple(row.draft.parts)[1:])
    elif kind != "rejection":
        keys = (RULING_KEY,) if kind == "tabling of the ruling" else ()
        motion, verdict = replace(motion, keys=keys), model.POSTPONED
    saved = deliberation.save_motion(office.session, motion=motion, **office.about_paragraph(paragraph))
    paragraph.motions[saved.id] = model.Motion(saved.id, kind, verdict)


def _list_motions(office):
    return [(p, motion) for p in open_paragraphs()(office) for motion in p.motions.values()]


def change_motion(office, paragraph, motion, **changes):
    stored = office.read_paragraph(paragraph)[1].deliberation.find(ActKind.MOTION, motion.id)
    deliberation.save_motion(
        office.session,
        motion=replace(stored, **changes),
        version=content_version(stored),
        **office.about_paragraph(paragraph),
    )


@action(5, lambda o: [t for t in _list_motions(o) if t[1].kind == "amendment"], percent=PERCENTS)
def edit_motion(office, target, percent):
    paragraph, motion = target
    grant, ruling = office.build_ruling(paragraph.case, percent)
    change_motion(office, paragraph, motion, ruling=ruling)
    motion.verdict = grant


@action(3, _list_motions)
def withdraw_motion(office, target):
    """Withdraw it, or let a withdrawn one stand again."""
    paragraph, motion = target
    change_motion(office, paragraph, motion, withdrawn=not motion.withdrawn)
    motion.withdrawn = not motion.withdrawn


def _find_sides(office, paragraph, *, again=False):
    """Return the sides of the next question, or else of the last one if it is put ``again``."""
    pending = question_results.list_pending(*office.read_paragraph(paragraph))
    if paragraph.answers and (again or not pending):
        last = paragraph.answers[-1]
        return [last.winner, last.loser]
    return [side.motion_id or str(side.kind) for side in pending[0].sides] if pending else []


def _has_question(paragraph):
    return len(paragraph.answers) < len(paragraph.motions)


@action(25, open_paragraphs(_has_question), second_wins=(True, False))
def find(office, paragraph, second_wins):
    """The chair puts the next question and finds who won."""
    pending = question_results.list_pending(*office.read_paragraph(paragraph))
    if pending:
        winner, loser = pending[0].sides[:: -1 if second_wins else 1]
        row = deliberation.save_proposition(
            office.session,
            proposition=PropositionFacts(0, winner=winner, loser=loser),
            **office.about_paragraph(paragraph),
        )
        sides = (side.motion_id or str(side.kind) for side in (winner, loser))
        paragraph.answers.append(model.Answer(row.id, False, *sides))


@action(
    14,
    open_paragraphs(lambda paragraph: paragraph.motions),
    second_wins=(True, False),
    yes_wins=BOOLEANS,
    again=BOOLEANS,
)
def vote(office, paragraph, second_wins, yes_wins, again):
    """Vote three against the rest, with the winner as the ja or the nej side."""
    sides = _find_sides(office, paragraph, again=again)[:: -1 if second_wins else 1]
    if not sides:
        return
    yes, no = (
        Option(OptionKind.MOTION, side) if side in paragraph.motions else Option(OptionKind(side))
        for side in sides[:: 1 if yes_wins else -1]
    )
    facts, row = office.read_paragraph(paragraph)
    votes = tuple(
        (person.id, Choice.YES if (seat < 3) == yes_wins else Choice.NO)
        for seat, person in enumerate(facts.table.servers(row.place))
    )
    ballot = BallotFacts(0, votes=votes, yes=yes, no=no)
    saved = deliberation.save_ballot(office.session, ballot=ballot, **office.about_paragraph(paragraph))
    paragraph.answers.append(model.Answer(saved.id, True, *sides))


@action(2, open_paragraphs(lambda p: not p.answers), outcome=("tabled", "referred_back"))
def table(office, paragraph, outcome):
    outcomes.set_outcome(
        office.session, outcome=Outcome(outcome), reason="till kansliet", **office.about_paragraph(paragraph)
    )
    paragraph.is_tabled, paragraph.is_dropped = True, False


@action(1, open_paragraphs(lambda paragraph: not paragraph.answers))
def drop(office, paragraph):
    outcomes.set_outcome(office.session, outcome=Outcome.WITHDRAWN, **office.about_paragraph(paragraph))
    paragraph.is_tabled, paragraph.is_dropped = False, True


@action(4, open_paragraphs(lambda p: p.answers or p.is_tabled or p.is_dropped))
def undo(office, paragraph):
    if paragraph.is_tabled or paragraph.is_dropped:
        outcomes.set_outcome(office.session, outcome=Outcome.NONE, **office.about_paragraph(paragraph))
        paragraph.is_tabled = paragraph.is_dropped = False
        return
    last = paragraph.answers[-1]
    part = ActKind.BALLOT if last.is_ballot else ActKind.PROPOSITION
    deliberation.remove_from_paragraph(office.session, part=part, row_id=last.id, **office.about_paragraph(paragraph))
    paragraph.answers.pop()
