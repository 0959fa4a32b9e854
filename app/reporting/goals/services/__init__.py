"""Start, edit, follow up and finalize a year's goals."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict, replace
from typing import TypeVar

from sqlalchemy.orm import Session

from app.funding.figures.domain.goals import GoalVerdict
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, editing
from app.reporting.goals import queries
from app.reporting.goals.domain import USUAL_AREAS, check_texts, gender, goals
from app.reporting.goals.models import GenderMeasure, GoalArea, GoalYear, YearGoal

_note = audit_log.Recorder("social")
R = TypeVar("R", GoalArea, YearGoal)
LAST_YEAR = "förra"


def lock_open(session: Session, plan: GoalYear) -> None:
    """Lock a year's goals until the commit; raise DomainError if the year is final."""
    session.flush()
    session.refresh(plan, with_for_update=True)
    if plan.final_at:
        raise DomainError("social.final", year=plan.year)


def refuse_twice(name: str, others: Iterable[str], field: str) -> None:
    """Reject a name that already exists, as from a form that is submitted twice."""
    if name.casefold() in {one.casefold() for one in others}:
        raise DomainError("social.twice", field=field)


def _put(rows: list[R], row: R, place: int | None) -> None:
    """Move a row to a 1-based position and renumber the list; None keeps its position."""
    order = [one for one in rows if one is not row]
    order.insert(rows.index(row) if place is None else max(place - 1, 0), row)
    for position, one in enumerate(order):
        one.position = position
    rows.sort(key=lambda one: one.position)


def begin(session: Session, *, actor: Actor, year: int, start: str) -> GoalYear:
    """Start a year with default areas, or with an earlier year's goals without results."""
    plan = queries.plan(session, year) or GoalYear(year=year)
    if not plan.is_empty:
        raise DomainError("social.begun", year=year)
    plan.areas = []
    session.add(plan)
    session.flush()  # the new areas may have the same names
    before = queries.last_before(session, year) if start == LAST_YEAR else None
    if before:
        plan.areas = [_copy(area) for area in before.areas]
        plan.measures = [GenderMeasure(name=one.name, source=one.source) for one in before.measures]
    elif start in USUAL_AREAS:
        plan.areas = [GoalArea(name=one, position=n) for n, one in enumerate(USUAL_AREAS[start])]
    else:
        raise DomainError("social.no_start", field="start")
    source = f" från målen för {before.year}" if before else ""
    _note(session, actor, plan, "begun", f"började på målen för {year}{source}")
    return plan


def _copy(area: GoalArea) -> GoalArea:
    copies = [
        YearGoal(position=one.position, **asdict(replace(one.aim, result="", comment="")))
        for one in area.goals
    ]
    return GoalArea(name=area.name, position=area.position, goals=copies)


def write_intro(session: Session, *, actor: Actor, plan: GoalYear, version: int, text: str) -> None:
    """Save the introduction of the socialt bokslut."""
    lock_open(session, plan)
    check_texts(text=text)
    labels = {"text": "Inledning"}
    if earlier := editing.save(session, plan, {"text": text}, version=version, labels=labels):
        _note(session, actor, plan, "written", "skrev i inledningen", **earlier)


def save_area(
    session: Session,
    *,
    actor: Actor,
    plan: GoalYear,
    area: GoalArea | None = None,
    version: int = 0,
    name: str,
    text: str = "",
    place: int | None = None,
) -> GoalArea:
    """Add an area, or change its name, prose or place."""
    lock_open(session, plan)
    check_texts(name=name, text=text)
    refuse_twice(name, (one.name for one in plan.areas if one is not area), "name")
    values, earlier = {"name": name, "text": text}, None
    verb = "ändrade" if area else "lade till"
    if area:
        labels = {"name": "Namn", "text": "Text"}
        earlier = editing.save(session, area, values, version=version, labels=labels)
    else:
        area = GoalArea(**values)
        plan.areas.append(area)
    _put(plan.areas, area, place)
    replaced = earlier["replaced"] if earlier else []
    _note(session, actor, plan, "area_saved", f"{verb} målområdet {name}", replaced=replaced)
    return area


def remove_area(session: Session, *, actor: Actor, plan: GoalYear, area: GoalArea) -> None:
    """Remove an area that has no goals."""
    lock_open(session, plan)
    if area.goals:
        raise DomainError("social.area_in_use")
    plan.areas.remove(area)
    sentence = f"tog bort målområdet {area.name}"
    _note(session, actor, plan, "area_removed", sentence, replaced=[("Text", area.text)])


def save_goal(
    session: Session,
    *,
    actor: Actor,
    plan: GoalYear,
    area: GoalArea,
    aim: goals.Aim,
    goal: YearGoal | None = None,
    version: int = 0,
    place: int | None = None,
) -> YearGoal:
    """Add or edit a goal; an entered result is kept if the measure is of the same kind."""
    lock_open(session, plan)
    check_texts(text=aim.text)
    refuse_twice(aim.text, (one.text for one in plan.goals if one is not goal), "text")
    details = {}
    if goal:
        before = goal.aim
        alike = before.yardstick.scale is aim.yardstick.scale
        stays = alike and aim.yardstick.origin == goals.TYPED
        values = asdict(replace(aim, result=goal.result if stays else "", comment=goal.comment))
        if editing.save(session, goal, values, version=version, labels={"text": "Mål"}):
            said = [before.text, before.indicator, before.target_words, before.result]
            details["replaced"] = [("Mål", "\n".join(filter(None, said)))]
    verb = "ändrade" if goal else "lade till"
    goal = goal or YearGoal(**asdict(aim))
    if goal not in area.goals:
        for other in (one for one in plan.areas if goal in one.goals):
            other.goals.remove(goal)
        area.goals.append(goal)
    _put(area.goals, goal, place)
    _note(session, actor, plan, "goal_saved", f"{verb} målet ”{aim.text}”", **details)
    return goal


def remove_goal(session: Session, *, actor: Actor, plan: GoalYear, goal: YearGoal) -> None:
    """Remove a goal with its result."""
    lock_open(session, plan)
    said = "\n".join(filter(None, [goal.aim.target_words, goal.comment]))
    session.delete(goal)
    sentence = f"tog bort målet ”{goal.text}”"
    _note(session, actor, plan, "goal_removed", sentence, replaced=[("Mål", said)])


def follow_up(
    session: Session,
    *,
    actor: Actor,
    plan: GoalYear,
    goal: YearGoal,
    version: int,
    result: str = "",
    comment: str = "",
) -> None:
    """Save a goal's comment, and its result if entered by hand (rules SHARE, GOAL)."""
    lock_open(session, plan)
    check_texts(result=result, comment=comment)
    by_hand = goal.aim.yardstick.origin == goals.TYPED
    aim = replace(goal.aim, result=result if by_hand else "", comment=comment)
    sources = queries.Sources(session, plan)
    found = goals.outcome(aim, {} if by_hand else sources.readings(), sources.least)
    if found.verdict is GoalVerdict.MISSED and not comment:
        raise DomainError("social.no_comment", field="comment")
    values = {"result": aim.result, "comment": comment}
    labels = ({"result": "Resultat"} if by_hand else {}) | {"comment": "Kommentar"}
    if earlier := editing.save(session, goal, values, version=version, labels=labels):
        _note(session, actor, plan, "followed_up", f"följde upp målet ”{goal.text}”", **earlier)


def save_measure(
    session: Session,
    *,
    actor: Actor,
    plan: GoalYear,
    measure: GenderMeasure | None = None,
    version: int = 0,
    name: str,
    source: str,
    numbers: Mapping[str, int | None],
) -> GenderMeasure:
    """Add or edit a gender index measure; ``numbers`` apply only to hand-entered sources."""
    lock_open(session, plan)
    check_texts(name=name)
    refuse_twice(name, (one.name for one in plan.measures if one is not measure), "name")
    pair = gender.typed(source, numbers)
    values = {one: getattr(pair, one, None) for one in gender.NUMBERS}
    values |= {"name": name, "source": source}
    verb, before = "ändrade" if measure else "lade till", {}
    if measure:
        earlier = editing.save(session, measure, values, version=version, labels={"name": "Mått"})
        before = earlier["before"] if earlier else {}
    else:
        measure = GenderMeasure(**values)
        plan.measures.append(measure)
    _note(session, actor, plan, "measure_saved", f"{verb} måttet {name}", before=before)
    return measure


def remove_measure(
    session: Session, *, actor: Actor, plan: GoalYear, measure: GenderMeasure
) -> None:
    """Take a measure out of the gender index."""
    lock_open(session, plan)
    plan.measures.remove(measure)
    _note(session, actor, plan, "measure_removed", f"tog bort måttet {measure.name}")


def make_final(session: Session, *, actor: Actor, plan: GoalYear) -> None:
    """Freeze the goals and both documents at once, so that they never disagree (rule GOAL)."""
    lock_open(session, plan)
    sources = queries.Sources(session, plan)
    areas = queries.live_areas(sources)
    outcomes = goals.goals_in(areas)
    lacks = list(filter(None, map(goals.lack, outcomes))) if outcomes else ["Året har inga mål."]
    lacks += [one.text for _, one in queries.remarks(sources, areas) if one.stops]
    if lacks:
        raise DomainError("social.lacks", lacks=" ".join(lacks))
    frozen = queries.to_freeze(sources, areas)
    plan.frozen, plan.final_at, plan.edition = frozen, clock.now(), plan.edition + 1
    sentence = f"gjorde styrkortet och det sociala bokslutet för {plan.year} slutliga"
    _note(session, actor, plan, "made_final", sentence)


def reopen(session: Session, *, actor: Actor, plan: GoalYear, reason: str) -> None:
    """Reopen a final year for changes, which removes its documents from the public page."""
    if plan.final_at is None:
        raise DomainError("social.not_final")
    check_texts(reason=reason)
    plan.frozen, plan.final_at = "", None
    _note(session, actor, plan, "reopened", f"öppnade målen för {plan.year} igen: {reason}")
