"""The results that the sent reports add up to, for a year and for an initiative."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import takewhile

from sqlalchemy.orm import Session

from app.funding.figures import queries as figures
from app.funding.figures.domain.goals import JudgedGoal, describe_counted_time, recompute_goal
from app.funding.figures.domain.measures import FigureCount, Measure, sum_figures
from app.funding.initiatives.models import Initiative
from app.funding.reports.domain.periods import Period, ReportState
from app.funding.reports.domain.results import ParticipantResults, compute_participant_results
from app.funding.reports.models import ReportVersion
from app.funding.reports.queries.access import is_confidential
from app.funding.reports.queries.schedules import Schedule, get_reporting_years, list_schedules_since
from app.kernel.database import memo
from app.kernel.text.swedish import format_day, join_words, pluralize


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
