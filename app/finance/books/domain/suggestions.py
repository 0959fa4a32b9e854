"""Suggest a placement for a new account or object. A person confirms it."""

from collections.abc import Mapping, Sequence

from app.finance.books.domain import AccountChart, charts
from app.finance.books.domain.lines import (
    FRAME_LINES,
    STRUCTURAL,
    BookLine,
    StatementSection,
    as_read,
)
from app.finance.books.domain.outcome import Belonging
from app.finance.books.domain.parsed import ParsedFile, dimension_of
from app.funding.applications.domain import InitiativeDirection
from app.funding.ledger.domain.activities import Activity, build_project_activity

_COST_CENTRES = "1"  # the dimension that SIE reserves for them


def suggest_place(
    parsed: ParsedFile,
    chart: AccountChart,
    key: str,
    lines: Mapping[str, BookLine],
    activities: Sequence[Activity],
) -> Belonging:
    """Suggest a report line and, for a cost, an activity for an account or object."""
    line = charts.suggested_line(parsed, chart, key, lines)
    if charts.section_of(parsed, chart, key) is not StatementSection.COST:
        return Belonging(line)
    activity = _find_namesake(parsed.names.get(key, ""), activities)
    if activity is None:
        is_ambiguous = any(
            as_read(known.name) == as_read(parsed.names.get(key, "")) for known in activities
        )
        return Belonging(
            line, None if is_ambiguous else _suggest_project(parsed, chart, key, lines)
        )
    keeps_line = charts.names_direction(parsed, key)
    return Belonging(line if keeps_line else activity.direction.value, activity)


def _find_namesake(name: str, activities: Sequence[Activity]) -> Activity | None:
    """Return the activity with the closest name, preferring grants to own projects."""
    granted = {activity: activity.name for activity in activities if activity.is_funded}
    taken = set(granted.values())
    projects = {activity: activity.name for activity in activities if activity.name not in taken}
    return charts.suggested_initiative(name, granted | projects)


def name_project(parsed: ParsedFile, key: str) -> str:
    """Return the name for an own project created from an account or an object."""
    return parsed.names.get(key) or key.split(":", 1)[-1]


def _suggest_project(
    parsed: ParsedFile, chart: AccountChart, key: str, lines: Mapping[str, BookLine]
) -> Activity | None:
    """Return a new own project for an object, unless it looks like a part of the office."""
    if not dimension_of(key):
        return None
    name = name_project(parsed, key)
    if charts.line_by_name(name.lower(), StatementSection.COST, lines) not in {None, *FRAME_LINES}:
        return None
    cost_lines = {
        charts.suggested_line(parsed, chart, account, lines)
        for year in parsed.years.values()
        for account in year.parts.get(key, ())
        if charts.section_of(parsed, chart, account) is StatementSection.COST
    }
    if not cost_lines or (dimension_of(key) == _COST_CENTRES and cost_lines - {*FRAME_LINES}):
        return None
    is_structural = cost_lines & {*FRAME_LINES} == {STRUCTURAL}
    direction = InitiativeDirection.STRUCTURAL if is_structural else InitiativeDirection.INDIVIDUAL
    return build_project_activity(name, direction=direction)
