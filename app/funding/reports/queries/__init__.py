"""Queries for the reports that an initiative owes, and the totals of those sent."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import takewhile
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, func, select
from sqlalchemy.orm import Session, joinedload

from app.association.organisation.queries.departures import may_email
from app.association.register.domain import READ_REGISTER
from app.association.register.models import Record, RecordFile
from app.funding.agreements.domain import PlannedReport
from app.funding.agreements.models import AgreementReport
from app.funding.applications import queries as applications
from app.funding.applications.domain import InitiativeDirection, WriterPart
from app.funding.applications.models import Collaborator
from app.funding.figures import queries as figures
from app.funding.figures.domain import FigureCount, Measure, sum_figures
from app.funding.figures.domain.goals import JudgedGoal, describe_counted_time, recompute_goal
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativeAccess, InitiativeState
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.initiatives.queries.grants import list_report_days
from app.funding.reports import domain
from app.funding.reports.domain import Period, ReportState
from app.funding.reports.domain.results import ParticipantResults, compute_participant_results
from app.funding.reports.domain.sheet import map_used_by_line
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.database import db, memo, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text.swedish import format_day, join_words, pluralize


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
        days = domain.plan_own_reports(starts_on, initiative.ends_on, individual=is_individual)
    periods = domain.compute_periods(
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


def _list_writers(session: Session, initiative_rows: Sequence[Initiative]) -> dict[int, list[Collaborator]]:
    """Map initiative ids to the owner's collaborator rows that may write or submit."""
    sides = initiatives.list_owner_sides(session, initiative_rows)
    return {key: [row for row in side if row.part is not WriterPart.COMMENT] for key, side in sides.items()}


def load_writer_access(session: Session, initiative: Initiative) -> InitiativeAccess:
    """Return access facts for those on the owner's side who may do more than comment."""
    return InitiativeAccess(frozenset(row.person_id for row in _list_writers(session, [initiative])[initiative.id]))


def can_write(session: Session, actor: Actor, initiative: Initiative) -> bool:
    return actor.may(domain.WRITE_REPORT, load_writer_access(session, initiative))


def list_initiative_recipients(session: Session, initiative: Initiative) -> list[tuple[str, str]]:
    """List (name, e-mail) of the report writers, or else of the application's contacts."""
    return list_recipients(session, [initiative])[initiative.id]


def list_recipients(session: Session, initiative_rows: Sequence[Initiative]) -> dict[int, list[tuple[str, str]]]:
    """Return :func:`list_initiative_recipients` for several initiatives, by id."""
    if not initiative_rows:
        return {}
    people = {
        key: {row.person.email: row.person.name for row in rows}
        for key, rows in _list_writers(session, initiative_rows).items()
    }
    without_writers = [row.id for row in initiative_rows if not (people[row.id] or row.is_own)]
    latest = initiatives.map_by_owner_application(session, without_writers) if without_writers else {}
    answers = applications.map_answers_by_application(session, list(latest)) if latest else {}
    for application_id, sections in answers.items():
        contacts = sections.get("contacts", {}).get("people") or ()
        people[latest[application_id]] = {
            row.get("email"): row.get("name") for row in contacts if row.get("role") == "contact"
        }
    return {
        key: [(name or "", email) for email, name in names.items() if may_email(session, email)]
        for key, names in people.items()
    }


def list_named_only(session: Session, table_name: str, row_id: int) -> set[str]:
    """Return the addresses of the contacts who get e-mail about an initiative since it has no report writer."""
    initiative = session.get(Initiative, row_id) if table_name == Initiative.__tablename__ else None
    if initiative is None or _list_writers(session, [initiative])[row_id]:
        return set()
    return {email.lower() for _, email in list_initiative_recipients(session, initiative)}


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


def list_readable_versions(session: Session, actor: Actor, schedule: Schedule, number: int) -> list[ReportVersion]:
    """List the sent versions of a report that one of its readers may see, oldest first (rule O3).

    A correction may have removed text, so the board and the groups get only the latest, and none of a secret report.
    """
    initiative = schedule.initiative
    versions = schedule.rows[number].versions if number in schedule.rows else []
    is_secret = not actor.may(READ_REGISTER) and is_confidential(session, initiative, versions)
    if is_secret and not can_write(session, actor, initiative):
        return []
    if len(versions) > 1 and not actor.may(domain.READ_EARLIER_VERSIONS, initiatives.load_access(session, initiative)):
        return versions[-1:]
    return versions


def is_confidential(session: Session, initiative: Initiative, versions: Sequence[ReportVersion]) -> bool:
    """Say whether the case, or the record of one of the versions, may be secret (rule O3)."""
    file_ids = [version.file_version_id for version in versions]
    statement = _select_if_marked(initiative_id=initiative.id, file_ids=file_ids)
    return db.fetch_rows(session, statement).scalar() is not None


@prepared
def _select_if_marked(*, initiative_id: int, file_ids: list[int]) -> Statement:
    marked = (
        select(Record.id).join(RecordFile).where(RecordFile.file_version_id.in_(file_ids), secrecy.is_secret(Record.id))
    )
    is_secret = secrecy.is_secret(Initiative.id) | marked.exists()
    return select(Initiative.id).filter_by(id=initiative_id).where(is_secret)


def build_confidential_filter() -> ColumnElement[bool]:
    """Build the SQL condition for confidential reports; requires a join to the initiative."""
    records = (
        select(ReportVersion.report_id)
        .join(RecordFile, RecordFile.file_version_id == ReportVersion.file_version_id)
        .join(Record)
        .where(secrecy.is_secret(Record.id))
    )
    return secrecy.is_secret(Initiative.id) | ProgressReport.id.in_(records)


@dataclass(frozen=True, slots=True)
class InitiativeYear:
    """One initiative in a year. Its money is in the ledger."""

    initiative: Initiative
    latest: Period | None
    reporting: str
    settled_to: date  # the last day that nothing is left to report or accept about
    goals: Sequence[JudgedGoal]
    attended: int


@dataclass(frozen=True, slots=True)
class Situation:
    """A year's overview of all initiatives (Läget i insatserna)."""

    year: int
    initiative_years: Sequence[InitiativeYear]
    results: ParticipantResults
    summary: str
    outside: Sequence[str]  # initiatives of the year that have reported it outside Klubba
    before: ParticipantResults | None  # last year, when this one is whole and can be compared with it


def get_reporting_years(report_schedule: Schedule) -> range:
    """Return the calendar years that an initiative reports about."""
    own_periods = [period for period in report_schedule.periods if period.state is not ReportState.BEFORE]
    return range(own_periods[0].starts_on.year, own_periods[-1].ends_on.year + 1) if own_periods else range(0)


def list_sent_batch_ids(schedules: Sequence[Schedule]) -> list[int]:
    return [version.batch_id for schedule in schedules for version in schedule.sent.values()]


def load_situation(
    session: Session, all_schedules: Sequence[Schedule], *, year: int, today: date, least: int
) -> Situation:
    """Build a year's overview from the latest version of each sent report."""
    relevant_schedules = [
        report_schedule
        for report_schedule in all_schedules
        if {year - 1, year} & set(get_reporting_years(report_schedule))
    ]
    batch_ids = list_sent_batch_ids(relevant_schedules)
    counts, goals = (figures.map_counts_by_batch(session, batch_ids), figures.map_goals_by_batch(session, batch_ids))
    choices = figures.list_breakdown_choices(session)

    def compute_year_results(target_year: int) -> ParticipantResults:
        return compute_participant_results(
            _group_figures_by_initiative(relevant_schedules, counts, target_year),
            choices,
            year=target_year,
            least=least,
        )

    def build_initiative_year(report_schedule: Schedule) -> InitiativeYear:
        sent = _list_sent_for_year(report_schedule, year)
        reported_goals = goals[report_schedule.sent[sent[-1].number].batch_id] if sent else ()
        counts_so_far = [
            count
            for version in report_schedule.sent.values()
            for count in counts[version.batch_id]
            if count.ends_on.year <= year
        ]
        return InitiativeYear(
            initiative=report_schedule.initiative,
            latest=sent[-1] if sent else None,
            reporting=" ".join(_iter_reporting_notes(report_schedule, year, today)),
            settled_to=_get_settled_until(report_schedule, sent),
            goals=[recompute_goal(goal, counts_so_far, choices) for goal in reported_goals],
            attended=sum_figures((count for count in counts_so_far if count.ends_on.year == year), Measure.ATTENDED),
        )

    year_results = compute_year_results(year)
    initiative_years = [
        build_initiative_year(report_schedule)
        for report_schedule in relevant_schedules
        if year in get_reporting_years(report_schedule)
    ]
    # A part of a year, or of its initiatives, is not compared with a whole one.
    is_closed = all(
        _closes_year(initiative_year.latest) for initiative_year in initiative_years if initiative_year.latest
    )
    is_complete = is_closed and not list_unreported_names(relevant_schedules, year)
    begins_late = any(describe_late_starts(relevant_schedules, each) for each in (year - 1, year))
    before = compute_year_results(year - 1) if is_complete and not begins_late else None
    outside = [
        report_schedule.initiative.name
        for report_schedule in all_schedules
        for period in report_schedule.periods
        if period.state is ReportState.BEFORE
        and period.starts_on.year <= year <= period.ends_on.year
        and year not in get_reporting_years(report_schedule)
    ]
    summary = year_results.summary(before.whole["participants"] if before else None)
    return Situation(year, initiative_years, year_results, summary, list(dict.fromkeys(outside)), before)


def map_reported_figures(
    session: Session, all_schedules: Sequence[Schedule], year: int
) -> dict[int, list[FigureCount]]:
    """Map each initiative that has reported participants for a year to all its figures."""
    relevant_schedules = [
        report_schedule for report_schedule in all_schedules if _list_sent_for_year(report_schedule, year)
    ]
    batch_ids = list_sent_batch_ids(relevant_schedules)
    return _group_figures_by_initiative(relevant_schedules, figures.map_counts_by_batch(session, batch_ids), year)


def _group_figures_by_initiative(
    all_schedules: Sequence[Schedule], counts: Mapping[int, Sequence[FigureCount]], year: int
) -> dict[int, list[FigureCount]]:
    """Map individual initiatives with a report for the year to all their figures."""
    return {
        report_schedule.initiative.id: [
            count for version in report_schedule.sent.values() for count in counts[version.batch_id]
        ]
        for report_schedule in all_schedules
        if report_schedule.individual and _list_sent_for_year(report_schedule, year)
    }


def list_unreported_names(all_schedules: Sequence[Schedule], year: int) -> list[str]:
    """List the names of initiatives that have yet to report a year's participants."""
    return [
        report_schedule.initiative.name
        for report_schedule in all_schedules
        if report_schedule.individual
        and any(period.unsent and period.ends_on.year == year for period in report_schedule.periods)
    ]


def describe_unaccepted(all_schedules: Sequence[Schedule], year: int) -> str:
    """Return the sentence to print beside a year's participants if the office has not accepted them all."""
    names = join_words(
        schedule.initiative.name
        for schedule in all_schedules
        if schedule.individual and not _are_accepted(schedule, _list_sent_for_year(schedule, year))
    )
    return f"Deltagaruppgifterna från {names} är medräknade, men inte godkända av förbundet ännu." if names else ""


def describe_late_starts(all_schedules: Sequence[Schedule], year: int) -> str:
    """Return the note on a year's participants if its first months were reported outside Klubba."""
    names_by_day: dict[date, list[str]] = {}
    for schedule in all_schedules:
        sent = _list_sent_for_year(schedule, year)
        if schedule.individual and sent and sent[0].starts_on > max(date(year, 1, 1), schedule.initiative.starts_on):
            names_by_day.setdefault(sent[0].starts_on, []).append(schedule.initiative.name)
    return " ".join(
        f"Deltagarna i {join_words(names)} är bara räknade från och med {format_day(day)}."
        for day, names in sorted(names_by_day.items())
    )


def describe_reach(all_schedules: Sequence[Schedule], year: int, as_of: date | None) -> str:
    """Return the note on a year's participants if some reports cover only part of the document's period."""
    names_by_day: dict[date, list[str]] = {}
    for schedule in all_schedules:
        sent = _list_sent_for_year(schedule, year)
        if schedule.individual and sent and not sent[-1].final and sent[-1].ends_on < (as_of or date(year, 12, 31)):
            names_by_day.setdefault(sent[-1].ends_on, []).append(schedule.initiative.name)
    early_ends = [
        f"Deltagarna i {join_words(names)} är bara räknade till och med {format_day(day)}."
        for day, names in sorted(names_by_day.items())
    ]
    return " ".join([describe_late_starts(all_schedules, year), *early_ends]).strip()


def _are_accepted(report_schedule: Schedule, sent: Sequence[Period]) -> bool:
    return all(report_schedule.sent[period.number].accepted_at for period in sent)


def find_report_to_come(report_schedule: Schedule, as_of: date, today: date) -> Period | None:
    """Return the year's first report if a document about the time to ``as_of`` cannot expect it yet."""
    asked_periods = (
        period
        for period in report_schedule.periods
        if period.ends_on.year >= as_of.year and period.state not in {ReportState.WAIVED, ReportState.BEFORE}
    )
    first = next(asked_periods, None)
    return first if first and (first.ends_on > as_of or (first.unsent and not first.is_late(today))) else None


def describe_goal_reporting(report_schedule: Schedule, goals: Sequence[JudgedGoal], year: int, today: date) -> str:
    """Return the notes on reported goals, which unlike the participants are counted since the start."""
    counted_time = describe_counted_time(
        goals,
        year,
        starts_on=report_schedule.initiative.starts_on,
        reported_from=report_schedule.period(min(report_schedule.sent)).starts_on,
    )
    return " ".join([counted_time, *_iter_reporting_notes(report_schedule, year, today, since_start=True)])


def _closes_year(period: Period) -> bool:
    """Return whether a report is final or ends on 31 December."""
    return period.final or period.ends_on == date(period.ends_on.year, 12, 31)


def _get_settled_until(report_schedule: Schedule, sent: Sequence[Period]) -> date:
    """Return the last day covered by consecutively accepted reports; max if final."""
    accepted = [*takewhile(lambda period: report_schedule.sent[period.number].accepted_at, sent)]
    if not accepted:
        return report_schedule.initiative.starts_on - timedelta(days=1)
    return date.max if accepted[-1].final else accepted[-1].ends_on


def _list_sent_for_year(report_schedule: Schedule, year: int) -> list[Period]:
    return [period for period in map(report_schedule.period, report_schedule.sent) if period.ends_on.year == year]


def _iter_reporting_notes(
    report_schedule: Schedule, year: int, today: date, *, since_start: bool = False
) -> Iterator[str]:
    """Yield Swedish notes on how complete and reliable a year's figures are."""
    sent = _list_sent_for_year(report_schedule, year)
    yield f"Till och med {format_day(sent[-1].ends_on)}." if sent else "Ingen rapport."
    if sent and not since_start and sent[0].starts_on != max(date(year, 1, 1), report_schedule.initiative.starts_on):
        yield f"Räknat från {format_day(sent[0].starts_on)}."
    if not _are_accepted(report_schedule, sent):
        yield "Inte godkänt ännu."
    if late := sum(
        period.unsent and period.is_late(today) for period in report_schedule.periods if period.starts_on.year <= year
    ):
        yield pluralize(late, "En rapport är sen.", "rapporter är sena.")


@dataclass(frozen=True, slots=True)
class InitiativeResults:
    """One initiative's results since its start."""

    since: date
    until: date
    final: bool
    results: ParticipantResults
    attended: int
    goals: Sequence[JudgedGoal]


def compute_initiative_results(
    session: Session, report_schedule: Schedule, versions: Mapping[int, ReportVersion], *, least: int
) -> InitiativeResults | None:
    """Sum some report versions into an initiative's results; None without any."""
    if not versions:
        return None
    batch_ids = [version.batch_id for version in versions.values()]
    counts = figures.map_counts_by_batch(session, batch_ids)
    all_counts = [count for batch in counts.values() for count in batch]
    attended = sum_figures(all_counts, Measure.ATTENDED)
    last_period, choices = (report_schedule.period(max(versions)), figures.list_breakdown_choices(session))
    reported_goals = figures.map_goals_by_batch(session, batch_ids[-1:])[batch_ids[-1]]
    return InitiativeResults(
        since=report_schedule.period(min(versions)).starts_on,
        until=last_period.ends_on,
        final=last_period.final,
        results=compute_participant_results({report_schedule.initiative.id: all_counts}, choices, least=least),
        attended=attended if attended >= least else 0,
        goals=[recompute_goal(goal, all_counts, choices) for goal in reported_goals],
    )


def _compute_year_table(session: Session, year: int, least: int) -> ParticipantResults:
    def compute() -> ParticipantResults:
        counts = map_reported_figures(session, list_schedules_since(session, year), year)
        return compute_participant_results(counts, figures.list_breakdown_choices(session), year=year, least=least)

    return memo.memoize(session, f"participants {year} {least}", compute)


def compute_public_results(session: Session, report_schedule: Schedule, *, least: int) -> InitiativeResults | None:
    """Return the publishable results of an initiative's accepted reports (rules SMALL, O3).

    What a year's table of all initiatives hides is hidden here too, since its sums may be public.
    Reasons for ending reveal health, even in a large group and from one report to the next.
    """
    full_results = compute_initiative_results(session, report_schedule, report_schedule.accepted, least=least)
    if full_results is None or is_confidential(
        session, report_schedule.initiative, list(report_schedule.accepted.values())
    ):
        return None
    whole = {**full_results.results.whole}
    for year in get_reporting_years(report_schedule):
        if _list_sent_for_year(report_schedule, year):
            line = _compute_year_table(session, year, least).lines.get(report_schedule.initiative.id, {})
            whole |= {key: value for key, value in line.items() if value is None}
    lines = {report_schedule.initiative.id: whole}
    public_results = replace(full_results.results, whole=whole, lines=lines, reasons=(), referrers=())
    return replace(full_results, results=public_results)
