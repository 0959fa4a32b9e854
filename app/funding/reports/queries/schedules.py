"""Queries for the reports that an initiative owes and has sent, and the costs that they state."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session, joinedload

from app.funding.agreements.domain.terms import PlannedReport
from app.funding.agreements.models import AgreementReport
from app.funding.applications.domain.states import InitiativeDirection
from app.funding.figures import queries as figures
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativeState
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.initiatives.queries.grants import list_report_days
from app.funding.reports.domain.periods import Period, ReportState, compute_periods, plan_own_reports
from app.funding.reports.domain.questions import map_used_by_line
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import memo
from app.kernel.database.prepared_statements import Statement, execute, prepared


@dataclass(frozen=True, slots=True)
class Schedule:
    """An initiative with all its reports, and by number the rows of those that are begun."""

    initiative: Initiative
    periods: Sequence[Period]
    rows: dict[int, ProgressReport]

    def period(self, number: int) -> Period:
        """Return one report; raises NotFound."""
        if not 1 <= number <= len(self.periods):
            raise NotFound
        return self.periods[number - 1]

    def until(self, as_of: date | None) -> Schedule:
        """Return a copy without the rows of reports that end after a date."""
        rows = {number: row for number, row in self.rows.items() if row.ends_on <= (as_of or date.max)}
        return replace(self, rows=rows)

    @property
    def individual(self) -> bool:
        """Say whether the initiative has participants of its own."""
        return self.initiative.direction is InitiativeDirection.INDIVIDUAL

    @property
    def owed(self) -> Period | None:
        """The first report that is unsent or returned, or None."""
        return next((period for period in self.periods if period.owed), None)

    @property
    def sent(self) -> dict[int, ReportVersion]:
        """The latest sent version of each report, by report number."""
        return {number: row.versions[-1] for number, row in self.rows.items() if row.versions}

    @property
    def accepted(self) -> dict[int, ReportVersion]:
        """Return the latest accepted versions, up to the first report that has none."""
        version_by_number = {}
        for number in self.sent:
            versions = [version for version in self.rows[number].versions if version.accepted_at]
            if not versions:
                break
            version_by_number[number] = versions[-1]
        return version_by_number

    def map_corrections(
        self, number: int, version: ReportVersion, *, with_unaccepted: bool = False
    ) -> dict[int, ReportVersion]:
        """Map years to the corrections of earlier reports whose costs replace those in a version of this report."""
        versions = [other for row in self.rows.values() if row.number < number for other in row.versions]
        corrections: dict[int, ReportVersion] = {}
        for other in sorted(versions, key=lambda other: other.id):
            if other.id > version.id and (other.accepted_at or with_unaccepted):
                corrections |= {corrected.year: other for corrected in other.corrected_years}
        return corrections


def load_schedules(
    session: Session, initiatives: Sequence[Initiative], *, with_versions: bool = True
) -> list[Schedule]:
    """Load the report schedule of each initiative. Its periods alone need no versions."""
    rows: dict[int, dict[int, ProgressReport]] = {initiative.id: {} for initiative in initiatives}
    for row in execute(session, _select_reports(with_versions, initiative_ids=list(rows))).unique().scalars():
        rows[row.initiative_id][row.number] = row
    running = [initiative for initiative in initiatives if initiative.state is not InitiativeState.CANCELLED]
    days = list_report_days(session, running)
    return [_build_schedule(initiative, rows[initiative.id], days.get(initiative.id, [])) for initiative in initiatives]


@prepared
def _select_reports(with_versions: bool, /, *, initiative_ids: list[int]) -> Statement:  # noqa: FBT001 -- its shape
    reports = (
        select(ProgressReport).where(ProgressReport.initiative_id.in_(initiative_ids)).order_by(ProgressReport.number)
    )
    versions = joinedload(ProgressReport.versions).joinedload(ReportVersion.disallowed_costs)
    return reports.options(versions) if with_versions else reports


def _build_schedule(initiative: Initiative, rows: dict[int, ProgressReport], days: Sequence[PlannedReport]) -> Schedule:
    if not initiative.is_described:
        return Schedule(initiative, [], rows)
    starts_on = initiative.starts_on
    if initiative.first_report_year:
        starts_on = max(starts_on, date(initiative.first_report_year, 1, 1))
        is_individual = initiative.direction is InitiativeDirection.INDIVIDUAL
        days = plan_own_reports(starts_on, initiative.ends_on, individual=is_individual)
    periods = compute_periods(
        [row.period for row in rows.values() if row.state is not ReportState.DRAFT],
        days,
        starts_on=starts_on,
        ends_on=initiative.ends_on,
    )
    periods = [
        replace(period, state=row.state, extended_to=row.extended_to) if (row := rows.get(period.number)) else period
        for period in periods
    ]
    periods[:-1] = [replace(period, is_superseded=period.final) for period in periods[:-1]]
    return Schedule(initiative, periods, rows)


def get_schedule(session: Session, initiative: Initiative) -> Schedule:
    """Return one initiative's report schedule; memoized."""
    return memo.memoize(session, f"schedule {initiative.id}", lambda: load_schedules(session, [initiative])[0])


def list_schedules_since(session: Session, year: int) -> list[Schedule]:
    """List the schedules, by name, except some that were finished before a year; memoized.

    The last three years are always included, so that most pages read one list.
    """
    year = min(year, clock.today().year - 2)
    return memo.memoize(
        session,
        f"schedules since {year}",
        lambda: list_schedules(session, Initiative.id.not_in(_select_finished_ids(before=year))),
    )


def list_unfinished_schedules(session: Session) -> list[Schedule]:
    """List the schedules that may owe a report, now or later, by name."""
    return list_schedules(session, Initiative.id.not_in(_select_finished_ids()))


def _select_finished_ids(before: int | None = None) -> Select[int]:
    """Select the initiatives that owe no more reports, so that their periods are their rows.

    With ``before``, only those whose reports all end before that year.
    """
    report = ProgressReport
    is_last = report.final & (report.ends_on >= Initiative.ends_on)
    statement = (
        select(report.initiative_id)
        .join(Initiative)
        .group_by(report.initiative_id)
        .having(func.max(report.number) == func.max(report.number).filter(is_last))
        .having(func.count().filter(report.state.in_((ReportState.DRAFT, ReportState.RETURNED))) == 0)
        .correlate(None)
    )
    return statement.having(func.max(report.ends_on) < date(before, 1, 1)) if before else statement


class ReportingYears(NamedTuple):
    """The years that reports are about, the latest first, and the latest with a period that is over or reported."""

    years: list[int]
    latest: int


def load_reporting_years(session: Session, today: date) -> ReportingYears:
    """Return the years of all schedules, without building those of long ago."""
    recent = list_schedules_since(session, today.year)
    years = {year for schedule in recent for year in get_reporting_years(schedule)}
    reported_years = [
        period.ends_on.year
        for schedule in recent
        for period in schedule.periods
        if period.ends_on < today or not period.unsent
    ]
    report = ProgressReport
    is_elsewhere = report.state == ReportState.BEFORE
    spans = select(func.min(report.starts_on).filter(~is_elsewhere), func.max(report.ends_on)).where(
        report.initiative_id.not_in([schedule.initiative.id for schedule in recent])
    )
    days: Iterable[tuple[date | None, date]] = session.execute(spans.group_by(report.initiative_id).distinct())
    for first_day, last_day in days:
        years.update(range(first_day.year, last_day.year + 1) if first_day is not None else ())
        reported_years.append(last_day.year)
    return ReportingYears(sorted(years, reverse=True), min(max(reported_years, default=today.year), today.year))


def list_schedules(session: Session, *where: ColumnElement[bool]) -> list[Schedule]:
    """List the report schedules of all initiatives, or of the matching ones, by name."""
    rows = initiatives.list_with_extensions(session, *where)
    return load_schedules(session, sorted(rows, key=lambda row: (row.name.casefold(), row.id)))


def list_possibly_late_schedules(session: Session, today: date) -> list[Schedule]:
    """List the schedules that may have a late report, without loading all the others."""
    candidates = execute(session, _select_possibly_late(today=today)).unique().scalars().all()
    return load_schedules(session, candidates, with_versions=False) if candidates else []


@prepared
def _select_possibly_late(*, today: date) -> Statement:
    settled = select(ProgressReport.id).where(
        ProgressReport.initiative_id == Initiative.id,
        ProgressReport.due_on >= AgreementReport.due_on,
        ProgressReport.state != ReportState.DRAFT,
    )
    passed = (
        select(Initiative.id)
        .outerjoin(InitiativeExtension)
        .join(
            AgreementReport,
            AgreementReport.agreement_id.in_([Initiative.agreement_id, InitiativeExtension.agreement_id]),
        )
        .where(AgreementReport.due_on < today, ~settled.exists())
    )
    returned = select(ProgressReport.initiative_id).where(ProgressReport.state == ReportState.RETURNED)
    has_final_report = select(ProgressReport.initiative_id).where(
        ProgressReport.final, ProgressReport.state != ReportState.DRAFT
    )
    is_own_project = Initiative.first_report_year.is_not(None) & Initiative.id.not_in(has_final_report)  # no agreement
    return initiatives.select_with_extensions(
        Initiative.id.in_(passed.correlate(None))
        | Initiative.id.in_(returned)
        | Initiative.agreed_ends_on.is_not(None)
        | is_own_project
    )


def list_overdue_reports(session: Session, initiative: Initiative, today: date) -> list[Period]:
    """List an initiative's reports that are unsent or returned after their deadline."""
    return [period for period in get_schedule(session, initiative).periods if period.is_late(today)]


def has_begun_reporting(session: Session, initiative: Initiative) -> bool:
    """Say whether there is any report but those that were made elsewhere."""
    rows = get_schedule(session, initiative).rows.values()
    return any(row.state is not ReportState.BEFORE for row in rows)


def map_used_so_far(session: Session, initiative: Initiative) -> dict[tuple[str, int], int]:
    """Return öre used by granted line and year, as the last report that was sent has it."""
    schedule = get_schedule(session, initiative)
    number = max(schedule.sent, default=0)
    return map_costs(session, schedule, number, schedule.sent[number]) if number else {}


def map_costs(session: Session, schedule: Schedule, number: int, version: ReportVersion) -> dict[tuple[str, int], int]:
    """Return the öre that a version states as used, with the accepted corrections of its finished years."""
    corrections = schedule.map_corrections(number, version)
    own = {line: ore for line, ore in map_stated_costs(session, version).items() if line[1] not in corrections}
    return map_corrected_costs(session, corrections) | own


def map_corrected_costs(session: Session, corrections: Mapping[int, ReportVersion]) -> dict[tuple[str, int], int]:
    costs: dict[tuple[str, int], int] = {}
    for year, version in corrections.items():
        costs |= {line: ore for line, ore in map_stated_costs(session, version).items() if line[1] == year}
    return costs


def map_stated_costs(session: Session, version: ReportVersion) -> dict[tuple[str, int], int]:
    batch_id = version.batch_id
    counts = memo.memoize(session, f"stated costs {batch_id}", lambda: figures.map_counts_by_batch(session, [batch_id]))
    return map_used_by_line(counts[batch_id])


def list_reports_to_review(session: Session) -> list[tuple[ProgressReport, str]]:
    """List the sent reports that await the office, each with its initiative's name."""
    return [(row, name) for row, name in execute(session, _select_to_review())]


@prepared
def _select_to_review() -> Statement:
    return (
        select(ProgressReport, Initiative.name)
        .join(Initiative)
        .order_by(ProgressReport.id)
        .where(ProgressReport.state == ReportState.SENT)
    )


def get_reporting_years(report_schedule: Schedule) -> range:
    """Return the calendar years that an initiative reports about."""
    own_periods = [period for period in report_schedule.periods if period.state is not ReportState.BEFORE]
    return range(own_periods[0].starts_on.year, own_periods[-1].ends_on.year + 1) if own_periods else range(0)
