"""The association's goals: followed up for the earlier years, and begun for the present year."""

from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.devtools.demo import earlier_years, frozen_on
from app.devtools.demo.people import Cast, build_actor
from app.devtools.seed_files import read_seed, to_dataclass
from app.funding.figures.domain.goals import GoalVerdict
from app.kernel.core.actor import Actor, Role
from app.kernel.database import memo
from app.kernel.text.spreadsheets import table_writer
from app.reporting.goals import queries, services
from app.reporting.goals.domain import goals
from app.reporting.goals.models import GoalYear, GoodExample
from app.reporting.goals.services import equivalents, examples

_SEED = read_seed("goals")
_NOT_JUDGED = "Målet följs upp från och med nästa år."


@dataclass(frozen=True, slots=True)
class DemoGoal:
    """A goal, its typed results of the two years, and what is said when it is missed."""

    area: str
    text: str
    measure: str
    target: int | None = None
    results: tuple[str, ...] = ("", "")
    why: str = "Styrelsen tar upp resultatet på planeringsdagen."


_GOALS = [to_dataclass(DemoGoal, seed_table) for seed_table in _SEED["goals"]]


def play_goals(cast: Cast, today: date, *, is_detailed: bool) -> None:
    """Play the goal years; the director writes, and the administrator reviews examples."""
    session, office = cast.session, cast.director
    reader = build_actor(cast.people["jonas"], Role.ADMINISTRATOR)
    years = earlier_years.YEARS if earlier_years.are_seed_years_past() else ()
    _import_scb_figures(session, office, years or (today.year - 2, today.year - 1), today)
    for year_index, year in enumerate(years):
        if year != max(years) and not is_detailed:
            continue
        with frozen_on(date(year + 1, 2, 24)):
            plan = begin_goal_year(session, office, year)
            _write_goal_texts(session, office, plan)
            for texts in _SEED["examples"][:-1] if year_index else ():
                example = _submit_example_for_review(session, office, year, texts)
                version = example.version_id
                examples.record_review(session, actor=reader, example=example, version=version, recognisable=False)
            with memo.memoizing(session):  # each save reads all reports and surveys, which it does not change
                _follow_up(session, office, plan, year_index)
            services.make_final(session, actor=office, plan=plan)
    begin_goal_year(session, office, today.year)
    _submit_example_for_review(session, office, today.year, _SEED["examples"][-1])


def _import_scb_figures(session: Session, office: Actor, years: tuple[int, ...], today: date) -> None:
    """Read a file with shares that fall slowly, until the last half-year that is published."""
    months = [(year, month) for year in range(years[0], today.year) for month in range(1, 13)]
    months += [(today.year, month) for month in range(1, 7) if today.month > 9]
    head = ["region", "kön", "månad", "åldersgrupp", "Summa helårsekvivalenter", "Ekonomiskt bistånd", "Folkmängd"]
    rows = [
        [region, gender, f"{year}M{month:02}", "20–64 år", count, count // 7, population]
        for region, both in _SEED["equivalents"].items()
        for gender, (share, population) in zip(("kvinnor", "män"), both, strict=True)
        for n, (year, month) in enumerate(months)
        if (count := population * (share - min(n, 60) // 4) // 1000)
    ]
    content = table_writer.to_csv(head, rows)
    file = equivalents.import_file(session, actor=office, name="Påhittade tal.csv", content=content)
    equivalents.save_file(session, actor=office, file=file)


def begin_goal_year(session: Session, office: Actor, year: int) -> GoalYear:
    """Start a goal year from the previous one, or else from the seeded goals."""
    if queries.find_previous_goal_year(session, year):
        return services.start_goal_year(session, actor=office, year=year, start=services.START_FROM_LAST_YEAR)
    plan = services.start_goal_year(session, actor=office, year=year, start="styrkort")
    plan_args: dict[str, Any] = {"session": session, "actor": office, "plan": plan}
    areas = dict(zip(_SEED["areas"], plan.areas, strict=True))
    for name, area in areas.items():
        services.save_area(**plan_args, area=area, version=area.version_id, name=name)
    yardsticks = goals.YARDSTICKS | queries.map_survey_yardsticks(session, year)
    for demo_goal in _GOALS:
        aim = goals.build_aim(demo_goal.text, yardsticks[demo_goal.measure], goals.Bound.AT_LEAST, demo_goal.target)
        services.save_goal(**plan_args, area=areas[demo_goal.area], aim=aim)
    for seed in _SEED["measures"]:
        services.save_measure(**plan_args, **seed | {"numbers": {}})
    return plan


def _write_goal_texts(session: Session, office: Actor, plan: GoalYear) -> None:
    plan_args: dict[str, Any] = {"session": session, "actor": office, "plan": plan}
    intro = _SEED["intro"].strip()
    services.write_intro(**plan_args, version=plan.version_id, text=intro)
    for area, (name, text) in zip(list(plan.areas), _SEED["areas"].items(), strict=True):
        services.save_area(**plan_args, area=area, version=area.version_id, name=name, text=text)
    for row, seed in zip(list(plan.measures), _SEED["measures"], strict=True):
        if "numbers" in seed:
            services.save_measure(**plan_args, measure=row, version=row.version_id, **seed)


def _follow_up(session: Session, office: Actor, plan: GoalYear, year_index: int) -> None:
    """Save each goal's typed result, with a comment where one is required."""
    plan_args: dict[str, Any] = {"session": session, "actor": office, "plan": plan}
    computed = goals.flatten_goals(queries.load_areas(session, plan.year))
    for row, computed_outcome, seed in zip(plan.goals, computed, _GOALS, strict=True):
        result = seed.results[year_index]
        typed_aim = goals.Aim(row.text, row.measure, row.indicator, row.bound, row.target, result)
        outcome = goals.judge_goal(typed_aim, {}, 0) if result else computed_outcome
        comment = seed.why if outcome.verdict is GoalVerdict.MISSED else _NOT_JUDGED
        if result or goals.describe_missing_input(outcome):
            services.save_goal_result(
                **plan_args,
                goal=row,
                version=row.version_id,
                result=result,
                comment=comment if goals.describe_missing_input(outcome) else "",
            )


def _submit_example_for_review(session: Session, office: Actor, year: int, texts: dict[str, str]) -> GoodExample:
    example = examples.save_example(session, actor=office, year=year, texts=texts)
    examples.request_review(session, actor=office, example=example)
    return example
