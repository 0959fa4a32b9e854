"""Suggest a placement for a new account or object. A person confirms it."""

from collections.abc import Mapping, Sequence

from app.finance.books.domain import charts_of_accounts
from app.finance.books.domain.bookkeeping_file import ParsedFile, dimension_of
from app.finance.books.domain.lines import FRAME_LINES, STRUCTURAL, BookLine, StatementSection
from app.finance.books.domain.outcome import LinePlacement
from app.finance.books.domain.states import AccountChart
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.ledger.domain.activities import Activity, build_project_activity

_COST_CENTRES = "1"  # the dimension that SIE reserves for them


def suggest_placement(
    parsed: ParsedFile, chart: AccountChart, key: str, lines: Mapping[str, BookLine], activities: Sequence[Activity]
) -> LinePlacement:
    """Suggest a report line and, for a cost, an activity for an account or object."""
    line = charts_of_accounts.suggest_line(parsed, chart, key, lines)
    if charts_of_accounts.guess_section(parsed, chart, key) is not StatementSection.COST:
        return LinePlacement(line)
    name = parsed.names.get(key, "")
    activity = _find_activity_by_name(name, activities)
    if activity is None:
        is_ambiguous = any(candidate.is_called(name) for candidate in activities)
        return LinePlacement(line, None if is_ambiguous else _suggest_project(parsed, chart, key, lines))
    keeps_line = charts_of_accounts.is_direction_in_name(parsed, key)
    return LinePlacement(line if keeps_line else activity.direction.value, activity)


def _find_activity_by_name(name: str, activities: Sequence[Activity]) -> Activity | None:
    """Return the activity with the closest name, preferring grants to own projects."""
    granted = {activity: activity.name for activity in activities if activity.is_funded}
    granted_names = set(granted.values())
    # The books may still use a project's former name.
    project_names = {
        activity: name if activity.former_names and activity.is_called(name) else activity.name
        for activity in activities
    }
    projects = {activity: called for activity, called in project_names.items() if called not in granted_names}
    return charts_of_accounts.suggest_initiative(name, projects | granted)


def suggest_project_name(parsed: ParsedFile, key: str) -> str:
    """Return the name for an own project created from an account or an object."""
    return parsed.names.get(key) or key.split(":", 1)[-1]


def _suggest_project(
    parsed: ParsedFile, chart: AccountChart, key: str, lines: Mapping[str, BookLine]
) -> Activity | None:
    """Return a new own project for an object, unless it looks like a part of the office."""
    if not dimension_of(key):
        return None
    name = suggest_project_name(parsed, key)
    if charts_of_accounts.find_line_by_name(name.lower(), StatementSection.COST, lines) not in {None, *FRAME_LINES}:
        return None
    cost_lines = {
        charts_of_accounts.suggest_line(parsed, chart, account, lines)
        for year in parsed.years.values()
        for account in year.parts.get(key, ())
        if charts_of_accounts.guess_section(parsed, chart, account) is StatementSection.COST
    }
    if not cost_lines or (dimension_of(key) == _COST_CENTRES and cost_lines - {*FRAME_LINES}):
        return None
    is_structural = cost_lines & {*FRAME_LINES} == {STRUCTURAL}
    direction = InitiativeDirection.STRUCTURAL if is_structural else InitiativeDirection.INDIVIDUAL
    return build_project_activity(name, direction=direction)
