"""The demonstration's own projects: described by the office, and reported up to today."""

from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from sqlalchemy.orm import Session

from app.devtools.demo import earlier_years, frozen_on
from app.devtools.demo.reporting import invented
from app.devtools.seed_files import read_seed, to_dataclass
from app.finance.budget.domain.plan import YEAR_OFFSETS
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.figures.domain.goals import THINGS
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import OwnAnswers, OwnDescription
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.services import describe_own_project
from app.funding.reports import services
from app.funding.reports.domain.questions import Sheet
from app.funding.reports.queries import schedules
from app.funding.reports.queries.sheets import build_sheet
from app.kernel.core.actor import Actor


@dataclass(frozen=True, slots=True)
class OwnProject:
    """A project; a goal is text, indicator, target and result. Without a last year it runs as far as the plans."""

    name: str
    summary: str
    target_group: str
    first_year: int
    happened: str
    goals: tuple[tuple[str, ...], ...]
    last_year: int | None = None
    women: int | None = None
    men: int | None = None
    attended: int = 0
    is_esf: bool = False
    counts_things: bool = False


def play_own_projects(session: Session, office: Actor, today: date) -> None:
    """Describe the projects that the books and the budgets have named, and send their past reports."""
    if not earlier_years.are_seed_years_past():
        return
    projects = {row.name: row for row in initiatives.list_all_initiatives(session) if row.is_own}
    first_report_year = earlier_years.YEARS[-1]  # when the initiatives of the earlier years were imported
    for seed in (to_dataclass(OwnProject, table) for table in read_seed("own-projects")["projects"]):
        if project := projects.get(seed.name):
            description = _build_description(seed, project.direction, first_report_year, today)
            with frozen_on(date(max(seed.first_year, first_report_year), 3, 5)):
                describe_own_project(session, actor=office, initiative_id=project.id, description=description)
            _send_reports(session, office, project, seed, today)


def _build_description(
    seed: OwnProject, direction: InitiativeDirection, first_report_year: int, today: date
) -> OwnDescription:
    is_individual = direction is InitiativeDirection.INDIVIDUAL
    return OwnDescription(
        seed.name,
        direction,
        date(seed.first_year, 1, 1),
        date(seed.last_year or today.year + len(YEAR_OFFSETS), 12, 31),
        first_report_year,
        OwnAnswers(
            seed.summary, seed.target_group, seed.women, seed.men, "sus" if is_individual else "own", seed.is_esf
        ),
        [dict(zip(("goal", "indicator", "target"), goal[:3], strict=True)) for goal in seed.goals],
    )


def _send_reports(session: Session, office: Actor, project: Initiative, seed: OwnProject, today: date) -> None:
    for period in schedules.get_schedule(session, project).periods:
        if (day := period.due_on - timedelta(days=20)) < today:
            sheet = build_sheet(session, schedules.get_schedule(session, project), period.number)
            report_args: dict[str, Any] = {"actor": office, "initiative": project, "number": period.number}
            with frozen_on(day):
                row = services.save_report(session, version=0, answers=_build_answers(sheet, seed), **report_args)
                services.send_report(session, version=row.version_id, **report_args)


def _build_answers(sheet: Sheet, seed: OwnProject) -> dict[str, Any]:
    answers = dict(invented(sheet), happened=seed.happened, attended=seed.attended, obstacles="", ahead="")
    answers |= {
        name: 3 * count for name, count in answers.items() if name.startswith(("new-", "ended-", "why-", "from-"))
    }
    for key, (*_, result) in zip(sheet.goals, seed.goals, strict=True):
        if seed.counts_things:
            answers[f"{key}-measure"] = THINGS
        if result:
            answers |= {f"{key}-result": result, f"{key}-verdict": "reached", f"{key}-comment": ""}
    return answers
