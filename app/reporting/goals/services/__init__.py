"""Start, edit, follow up and finalize a year's goals."""

from collections.abc import Iterable, Mapping
from dataclasses import asdict, replace

from sqlalchemy.orm import Session

from app.funding.figures.domain.goals import GoalVerdict
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, edit_conflicts
from app.reporting.goals import queries
from app.reporting.goals.domain import DEFAULT_AREAS, gender_index, goals, require_valid_texts
from app.reporting.goals.models import GenderMeasure, GoalArea, GoalYear, YearGoal

_record_audit = audit_log.Recorder("social")
START_FROM_LAST_YEAR = "förra"


def lock_open_year(session: Session, plan: GoalYear) -> None:
    """Lock a year's goals until the commit; raise DomainError if the year is final."""
    _lock_year(session, plan)
    if plan.final_at:
        raise DomainError("social.final", year=plan.year)


def _lock_year(session: Session, plan: GoalYear) -> None:
    session.flush()
    session.refresh(plan, with_for_update=True)


def require_unique_name(name: str, other_names: Iterable[str], field: str) -> None:
    """Reject a name that already exists, as from a form that is submitted twice."""
    if name.casefold() in {other.casefold() for other in other_names}:
        raise DomainError("social.twice", field=field)


def _move_to_position[R: (GoalArea, YearGoal)](rows: list[R], row: R, place: int | None) -> None:
    """Move a row to a 1-based position and renumber the list; None keeps its position."""
    ordered = [other for other in rows if other is not row]
    ordered.insert(rows.index(row) if place is None else max(place - 1, 0), row)
    for position, other in enumerate(ordered):
        other.position = position
    rows.sort(key=lambda other: other.position)


def start_goal_year(session: Session, *, actor: Actor, year: int, start: str) -> GoalYear:
    """Start an empty year with default areas, or an earlier year's goals and measures.

    Existing area names are replaced, and results are not copied.
    """
    plan = queries.find_goal_year(session, year) or GoalYear(year=year)
    if not plan.is_empty:
        raise DomainError("social.begun", year=year)
    plan.areas = []
    session.add(plan)
    session.flush()  # the new areas may have the same names
    previous_year = queries.find_previous_goal_year(session, year) if start == START_FROM_LAST_YEAR else None
    if previous_year:
        plan.areas = [_copy_area_without_results(area) for area in previous_year.areas]
        plan.measures = [GenderMeasure(name=measure.name, source=measure.source) for measure in previous_year.measures]
    elif start in DEFAULT_AREAS:
        plan.areas = [GoalArea(name=name, position=position) for position, name in enumerate(DEFAULT_AREAS[start])]
    else:
        raise DomainError("social.no_start", field="start")
    source = f" från målen för {previous_year.year}" if previous_year else ""
    _record_audit(session, actor, plan, "begun", f"började på målen för {year}{source}")
    return plan


def _copy_area_without_results(area: GoalArea) -> GoalArea:
    copies = [
        YearGoal(position=goal.position, **asdict(replace(goal.aim, result="", comment=""))) for goal in area.goals
    ]
    return GoalArea(name=area.name, position=area.position, goals=copies)


def write_intro(session: Session, *, actor: Actor, plan: GoalYear, version: int, text: str) -> None:
    """Save the introduction of the socialt bokslut."""
    lock_open_year(session, plan)
    require_valid_texts(text=text)
    labels = {"text": "Inledning"}
    if changes := edit_conflicts.save(session, plan, {"text": text}, version=version, labels=labels):
        _record_audit(session, actor, plan, "written", "skrev i inledningen", **changes)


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
    lock_open_year(session, plan)
    require_valid_texts(name=name, text=text)
    require_unique_name(name, (other.name for other in plan.areas if other is not area), "name")
    values, changes = {"name": name, "text": text}, None
    verb = "ändrade" if area else "lade till"
    if area:
        labels = {"name": "Namn", "text": "Text"}
        changes = edit_conflicts.save(session, area, values, version=version, labels=labels)
    else:
        area = GoalArea(**values)
        plan.areas.append(area)
    _move_to_position(plan.areas, area, place)
    replaced = changes["replaced"] if changes else []
    _record_audit(session, actor, plan, "area_saved", f"{verb} målområdet {name}", replaced=replaced)
    return area


def remove_area(session: Session, *, actor: Actor, plan: GoalYear, area: GoalArea) -> None:
    """Remove an area that has no goals, with its pictures."""
    lock_open_year(session, plan)
    if area.goals:
        raise DomainError("social.area_in_use")
    plan.pictures = [picture for picture in plan.pictures if picture.area is not area]
    plan.areas.remove(area)
    message = f"tog bort målområdet {area.name}"
    _record_audit(session, actor, plan, "area_removed", message, replaced=[("Text", area.text)])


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
    lock_open_year(session, plan)
    require_valid_texts(text=aim.text)
    require_unique_name(aim.text, (other_goal.text for other_goal in plan.goals if other_goal is not goal), "text")
    details = {}
    if goal:
        previous_aim = goal.aim
        has_same_scale = previous_aim.yardstick.scale is aim.yardstick.scale
        keeps_result = has_same_scale and aim.yardstick.origin == goals.TYPED
        values = asdict(replace(aim, result=goal.result if keeps_result else "", comment=goal.comment))
        if edit_conflicts.save(session, goal, values, version=version, labels={"text": "Mål"}):
            previous_texts = [previous_aim.text, previous_aim.indicator, previous_aim.target_words, previous_aim.result]
            details["replaced"] = [("Mål", "\n".join(filter(None, previous_texts)))]
    verb = "ändrade" if goal else "lade till"
    goal = goal or YearGoal(**asdict(aim))
    if goal not in area.goals:
        for other in (other_area for other_area in plan.areas if goal in other_area.goals):
            other.goals.remove(goal)
        area.goals.append(goal)
    _move_to_position(area.goals, goal, place)
    _record_audit(session, actor, plan, "goal_saved", f"{verb} målet ”{aim.text}”", **details)
    return goal


def remove_goal(session: Session, *, actor: Actor, plan: GoalYear, goal: YearGoal) -> None:
    """Remove a goal with its result."""
    lock_open_year(session, plan)
    previous_text = "\n".join(filter(None, [goal.aim.target_words, goal.comment]))
    session.delete(goal)
    message = f"tog bort målet ”{goal.text}”"
    _record_audit(session, actor, plan, "goal_removed", message, replaced=[("Mål", previous_text)])


def save_goal_result(
    session: Session, *, actor: Actor, plan: GoalYear, goal: YearGoal, version: int, result: str = "", comment: str = ""
) -> None:
    """Save a goal's comment, and its result if entered by hand (rules SHARE, GOAL)."""
    lock_open_year(session, plan)
    require_valid_texts(result=result, comment=comment)
    is_manual = goal.aim.yardstick.origin == goals.TYPED
    aim = replace(goal.aim, result=result if is_manual else "", comment=comment)
    sources = queries.Sources(session, plan)
    judged = goals.judge_goal(aim, {} if is_manual else sources.readings(), sources.least)
    if judged.verdict is GoalVerdict.MISSED and not comment:
        raise DomainError("social.no_comment", field="comment")
    values = {"result": aim.result, "comment": comment}
    labels = ({"result": "Resultat"} if is_manual else {}) | {"comment": "Kommentar"}
    if changes := edit_conflicts.save(session, goal, values, version=version, labels=labels):
        _record_audit(session, actor, plan, "followed_up", f"följde upp målet ”{goal.text}”", **changes)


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
    lock_open_year(session, plan)
    require_valid_texts(name=name)
    require_unique_name(name, (other.name for other in plan.measures if other is not measure), "name")
    pair = gender_index.parse_entered_pair(source, numbers)
    values = {count_field: getattr(pair, count_field, None) for count_field in gender_index.COUNT_FIELDS}
    values |= {"name": name, "source": source}
    verb, before = "ändrade" if measure else "lade till", {}
    if measure:
        changes = edit_conflicts.save(session, measure, values, version=version, labels={"name": "Mått"})
        before = changes["before"] if changes else {}
    else:
        measure = GenderMeasure(**values)
        plan.measures.append(measure)
    _record_audit(session, actor, plan, "measure_saved", f"{verb} måttet {name}", before=before)
    return measure


def remove_measure(session: Session, *, actor: Actor, plan: GoalYear, measure: GenderMeasure) -> None:
    """Take a measure out of the gender index."""
    lock_open_year(session, plan)
    plan.measures.remove(measure)
    _record_audit(session, actor, plan, "measure_removed", f"tog bort måttet {measure.name}")


def make_final(session: Session, *, actor: Actor, plan: GoalYear) -> None:
    """Freeze the goals and both documents at once, so that they never disagree (rule GOAL)."""
    lock_open_year(session, plan)
    sources = queries.Sources(session, plan)
    areas = queries.compute_areas(sources)
    outcomes = goals.flatten_goals(areas)
    blockers = list(filter(None, map(goals.describe_missing_input, outcomes))) if outcomes else ["Året har inga mål."]
    blockers += [remark.text for _, remark in queries.list_prose_remarks(sources, areas) if remark.stops]
    if blockers:
        raise DomainError("social.lacks", lacks=" ".join(blockers))
    frozen = queries.serialize_snapshot(sources, areas)
    plan.frozen, plan.final_at, plan.edition = frozen, clock.now(), plan.edition + 1
    message = f"gjorde styrkortet och det sociala bokslutet för {plan.year} slutliga"
    _record_audit(session, actor, plan, "made_final", message)


def reopen_year(session: Session, *, actor: Actor, plan: GoalYear, reason: str) -> None:
    """Reopen a final year for changes, which removes its documents from the public page."""
    _lock_year(session, plan)
    if plan.final_at is None:
        raise DomainError("social.not_final")
    require_valid_texts(reason=reason)
    plan.frozen, plan.final_at = "", None
    _record_audit(session, actor, plan, "reopened", f"öppnade målen för {plan.year} igen: {reason}")
