"""Queries for the reports that an initiative owes, and the totals of those sent."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import takewhile

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.register.models import Record, RecordFile
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.models import AgreementReport
from app.funding.applications import queries as applications
from app.funding.applications.domain import InitiativeDirection, WriterPart
from app.funding.applications.models import Collaborator
from app.funding.figures import queries as figures
from app.funding.figures.domain import FigureCount, Measure, total
from app.funding.figures.domain.goals import JudgedGoal, recounted
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import InitiativeAccess, InitiativeState
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.funding.initiatives.queries import ReportDayRow, list_report_days
from app.funding.reports import domain
from app.funding.reports.domain import Period, ReportState
from app.funding.reports.domain.results import ParticipantResults, results
from app.funding.reports.domain.sheet import used
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.text.swedish import format_day, pluralize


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

    def until(self, as_of: date | None) -> "Schedule":
        """Return it without the reports whose periods end after a day."""
        rows = {
            number: row for number, row in self.rows.items() if row.ends_on <= (as_of or date.max)
        }
        return replace(self, rows=rows)

    @property
    def individual(self) -> bool:
        """Say whether the initiative has participants of its own."""
        return self.initiative.direction is InitiativeDirection.INDIVIDUAL

    @property
    def owed(self) -> Period | None:
        """Return the report that the owner is to send next."""
        return next((one for one in self.periods if one.owed), None)

    @property
    def sent(self) -> dict[int, ReportVersion]:
        """Return the latest version of each report that has one."""
        return {number: row.versions[-1] for number, row in self.rows.items() if row.versions}

    @property
    def accepted(self) -> dict[int, ReportVersion]:
        """Return the latest accepted versions, up to the first report that has none."""
        found = {}
        for number in self.sent:
            versions = [one for one in self.rows[number].versions if one.accepted_at]
            if not versions:
                break
            found[number] = versions[-1]
        return found


def schedules(session: Session, initiatives: Sequence[Initiative]) -> list[Schedule]:
    """Load the report schedule of each initiative."""
    rows: dict[int, dict[int, ProgressReport]] = {initiative.id: {} for initiative in initiatives}
    for row in db.execute(session, _select_reports(initiative_ids=list(rows))).unique().scalars():
        rows[row.initiative_id][row.number] = row
    running = [
        initiative
        for initiative in initiatives
        if initiative.state is not InitiativeState.CANCELLED
    ]
    days = list_report_days(session, running)
    return [
        _schedule(initiative, rows[initiative.id], days.get(initiative.id, []))
        for initiative in initiatives
    ]


@db.prepared
def _select_reports(*, initiative_ids: list[int]) -> db.Statement:
    return (
        select(ProgressReport)
        .where(ProgressReport.initiative_id.in_(initiative_ids))
        .order_by(ProgressReport.number)
        .options(joinedload(ProgressReport.versions))
    )


def _schedule(
    found: Initiative, rows: dict[int, ProgressReport], days: Sequence[ReportDayRow]
) -> Schedule:
    periods = domain.periods(
        [row.period for row in rows.values() if row.state is not ReportState.DRAFT],
        days,
        starts_on=found.starts_on,
        ends_on=found.ends_on,
    )
    periods = [
        replace(period, state=row.state, extended_to=row.extended_to)
        if (row := rows.get(period.number))
        else period
        for period in periods
    ]
    return Schedule(found, periods, rows)


def schedule(session: Session, found: Initiative) -> Schedule:
    """Return one initiative's report schedule; memoized."""
    return db.memoize(session, f"schedule {found.id}", lambda: schedules(session, [found])[0])


def every_schedule(session: Session) -> list[Schedule]:
    """List all initiatives' report schedules, by name; memoized."""
    return db.memoize(session, "schedules", lambda: list_schedules(session))


def list_schedules(session: Session, *where: ColumnElement[bool]) -> list[Schedule]:
    """List the report schedules of the matching initiatives, by name."""
    rows = initiatives.list_with_extensions(session, *where)
    return schedules(session, sorted(rows, key=lambda row: (row.name.casefold(), row.id)))


def behind(session: Session, today: date) -> list[Schedule]:
    """List the schedules that may have a late report, without loading all the others."""
    candidates = db.execute(session, _select_behind(today=today)).unique().scalars().all()
    return schedules(session, candidates) if candidates else []


@db.prepared
def _select_behind(*, today: date) -> db.Statement:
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
            AgreementReport.agreement_id.in_(
                [Initiative.agreement_id, InitiativeExtension.agreement_id]
            ),
        )
        .where(AgreementReport.due_on < today, ~settled.exists())
    )
    return initiatives.select_with_extensions(Initiative.id.in_(passed.correlate(None)))


def overdue(session: Session, found: Initiative, today: date) -> list[Period]:
    """List an initiative's reports that are unsent or returned after their deadline."""
    return [one for one in schedule(session, found).periods if one.late(today)]


def has_begun_reporting(session: Session, found: Initiative) -> bool:
    """Say whether there is any report but those that were made elsewhere."""
    rows = schedule(session, found).rows.values()
    return any(row.state is not ReportState.BEFORE for row in rows)


def used_so_far(session: Session, found: Initiative) -> dict[tuple[str, int], int]:
    """Return öre used by granted line and year, as the last report that was sent has it."""
    batches = [one.batch_id for one in schedule(session, found).sent.values()][-1:]
    return used(figures.counts(session, batches)[batches[0]]) if batches else {}


def used_by_final_report(session: Session, found: Initiative) -> dict[tuple[str, int], int] | None:
    """Return öre used by granted line and year; None until the final report is accepted."""
    own = schedule(session, found)
    row = own.rows.get(len(own.periods))
    batches = [one.batch_id for one in row.versions if one.accepted_at] if row and row.final else []
    return used(figures.counts(session, batches)[batches[-1]]) if batches else None


def _list_writers(session: Session, every: Sequence[Initiative]) -> dict[int, list[Collaborator]]:
    sides = initiatives.list_owner_sides(session, every)
    people = {key: {row.person_id for row in side} for key, side in sides.items()}
    initiative_ids = {key: row.id for row in every for key in initiatives.application_ids(row)}
    by_initiative: dict[int, list[Collaborator]] = {row.id: [] for row in every}
    for row in session.scalars(
        select(Collaborator)
        .where(
            Collaborator.application_id.in_(initiative_ids),
            Collaborator.part.in_([WriterPart.WRITE, WriterPart.SUBMIT]),
        )
        .order_by(Collaborator.id)
        .options(joinedload(Collaborator.person))
    ):
        initiative_id = initiative_ids[row.application_id]
        if row.person_id in people[initiative_id]:
            by_initiative[initiative_id].append(row)
    return by_initiative


def writers(session: Session, found: Initiative) -> InitiativeAccess:
    """Return access facts for those on the owner's side who may do more than comment."""
    return InitiativeAccess(
        frozenset(row.person_id for row in _list_writers(session, [found])[found.id])
    )


def recipients(session: Session, found: Initiative) -> list[tuple[str, str]]:
    """List (name, e-mail) of the report writers, or else of the application's contacts."""
    return list_recipients(session, [found])[found.id]


def list_recipients(
    session: Session, every: Sequence[Initiative]
) -> dict[int, list[tuple[str, str]]]:
    """Return :func:`list_initiative_recipients` for several initiatives, by id."""
    if not every:
        return {}
    people = {
        key: {row.person.email: row.person.name for row in rows}
        for key, rows in _list_writers(session, every).items()
    }
    latest = {initiatives.application_ids(row)[-1]: row.id for row in every if not people[row.id]}
    answers = applications.list_answers(session, list(latest)) if latest else {}
    for application_id, sections in answers.items():
        named = sections.get("contacts", {}).get("people") or ()
        people[latest[application_id]] = {
            row.get("email"): row.get("name") for row in named if row.get("role") == "contact"
        }
    return {
        key: [(name or "", email) for email, name in names.items() if email]
        for key, names in people.items()
    }


def to_review(session: Session) -> list[tuple[ProgressReport, str]]:
    """List the sent reports that await the office, each with its initiative's name."""
    return [(row, name) for row, name in db.execute(session, _select_to_review())]


@db.prepared
def _select_to_review() -> db.Statement:
    return (
        select(ProgressReport, Initiative.name)
        .join(Initiative)
        .order_by(ProgressReport.id)
        .where(ProgressReport.state == ReportState.SENT)
    )


def is_marked(session: Session, found: Initiative, versions: Sequence[ReportVersion]) -> bool:
    """Say whether the case, or the record of one of the versions, may be secret (rule O3)."""
    file_ids = [version.file_version_id for version in versions]
    statement = _select_if_marked(initiative_id=found.id, file_ids=file_ids)
    return db.fetch_rows(session, statement).scalar() is not None


@db.prepared
def _select_if_marked(*, initiative_id: int, file_ids: list[int]) -> db.Statement:
    marked = (
        select(Record.id)
        .join(RecordFile)
        .where(
            RecordFile.file_version_id.in_(file_ids),
            Record.confidentiality_provision != "",
        )
    )
    is_secret = initiatives.is_marked_case() | marked.exists()
    return select(Initiative.id).filter_by(id=initiative_id).where(is_secret)


def marked() -> ColumnElement[bool]:
    """Build the SQL condition for confidential reports; requires a join to the initiative."""
    records = (
        select(ReportVersion.report_id)
        .join(RecordFile, RecordFile.file_version_id == ReportVersion.file_version_id)
        .join(Record)
        .where(Record.confidentiality_provision != "")
    )
    return initiatives.is_marked_case() | ProgressReport.id.in_(records)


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
    standings: Sequence[InitiativeYear]
    results: ParticipantResults
    summary: str
    outside: Sequence[str]  # initiatives of the year that have reported it outside Klubba
    before: (
        ParticipantResults | None
    )  # last year, when this one is whole and can be compared with it


def years_of(own: Schedule) -> range:
    """Return the calendar years that an initiative reports about."""
    asked = [one for one in own.periods if one.state is not ReportState.BEFORE]
    return range(asked[0].starts_on.year, asked[-1].ends_on.year + 1) if asked else range(0)


def situation(
    session: Session, every: Sequence[Schedule], *, year: int, today: date, least: int
) -> Situation:
    """Build a year's overview from the latest version of each sent report."""
    near = [own for own in every if {year - 1, year} & set(years_of(own))]
    batches = [one.batch_id for own in near for one in own.sent.values()]
    counts, goals = figures.counts(session, batches), figures.goals(session, batches)
    choices = figures.choices(session)

    def of_year(wanted: int) -> ParticipantResults:
        return results(_reported(near, counts, wanted), choices, year=wanted, least=least)

    def standing(own: Schedule) -> InitiativeYear:
        sent = _sent_about(own, year)
        reports = [
            [c for c in counts[one.batch_id] if c.ends_on.year == year] for one in own.sent.values()
        ]
        said = goals[own.sent[sent[-1].number].batch_id] if sent else ()
        until = [
            c for one in own.sent.values() for c in counts[one.batch_id] if c.ends_on.year <= year
        ]
        return InitiativeYear(
            initiative=own.initiative,
            latest=sent[-1] if sent else None,
            reporting=" ".join(_reporting(own, year, today)),
            settled_to=_settled_to(own, sent),
            goals=[recounted(one, until, choices) for one in said],
            attended=sum(total(one, Measure.ATTENDED) for one in reports),
        )

    found = of_year(year)
    standings = [standing(own) for own in near if year in years_of(own)]
    # A part of a year, or of its initiatives, is not compared with a whole one.
    closed = all(_closes_year(one.latest) for one in standings if one.latest)
    whole = closed and not awaited(near, year)
    before = of_year(year - 1) if whole else None
    outside = [
        own.initiative.name
        for own in every
        for one in own.periods
        if one.state is ReportState.BEFORE
        and one.starts_on.year <= year <= one.ends_on.year
        and year not in years_of(own)
    ]
    summary = found.summary(before.whole["participants"] if before else None)
    return Situation(year, standings, found, summary, list(dict.fromkeys(outside)), before)


def reported(
    session: Session, every: Sequence[Schedule], year: int
) -> dict[int, list[FigureCount]]:
    """Map each initiative that has reported participants for a year to all its figures."""
    near = [own for own in every if _sent_about(own, year)]
    batches = [one.batch_id for own in near for one in own.sent.values()]
    return _reported(near, figures.counts(session, batches), year)


def _reported(
    every: Sequence[Schedule], counts: Mapping[int, Sequence[FigureCount]], year: int
) -> dict[int, list[FigureCount]]:
    return {
        own.initiative.id: [c for one in own.sent.values() for c in counts[one.batch_id]]
        for own in every
        if own.individual and _sent_about(own, year)
    }


def awaited(every: Sequence[Schedule], year: int) -> list[str]:
    """List the names of initiatives that have yet to report a year's participants."""
    return [
        own.initiative.name
        for own in every
        if own.individual and any(one.unsent and one.ends_on.year == year for one in own.periods)
    ]


def _closes_year(period: Period) -> bool:
    return period.final or period.ends_on == date(period.ends_on.year, 12, 31)


def _settled_to(own: Schedule, sent: Sequence[Period]) -> date:
    accepted = [*takewhile(lambda one: own.sent[one.number].accepted_at, sent)]
    if not accepted:
        return own.initiative.starts_on - timedelta(days=1)
    return date.max if accepted[-1].final else accepted[-1].ends_on


def _sent_about(own: Schedule, year: int) -> list[Period]:
    return [one for one in map(own.period, own.sent) if one.ends_on.year == year]


def _reporting(own: Schedule, year: int, today: date) -> Iterator[str]:
    """Yield Swedish notes on how complete and reliable a year's figures are."""
    sent = _sent_about(own, year)
    yield f"Till och med {format_day(sent[-1].ends_on)}." if sent else "Ingen rapport."
    if sent and sent[0].starts_on != max(date(year, 1, 1), own.initiative.starts_on):
        yield f"Räknat från {format_day(sent[0].starts_on)}."
    if not all(own.sent[one.number].accepted_at for one in sent):
        yield "Inte godkänt ännu."
    if late := sum(
        one.unsent and one.late(today) for one in own.periods if one.starts_on.year <= year
    ):
        yield pluralize(late, "En rapport är sen.", "rapporter är sena.")


@dataclass(frozen=True, slots=True)
class SoFar:
    """One initiative's results since its start."""

    since: date
    until: date
    final: bool
    results: ParticipantResults
    attended: int
    goals: Sequence[JudgedGoal]


def so_far(
    session: Session, own: Schedule, versions: Mapping[int, ReportVersion], *, least: int
) -> SoFar | None:
    """Sum some report versions into an initiative's results; None without any."""
    if not versions:
        return None
    batches = [one.batch_id for one in versions.values()]
    counts = figures.counts(session, batches)
    every = [one for batch in counts.values() for one in batch]
    attended = total(every, Measure.ATTENDED)
    last, choices = own.period(max(versions)), figures.choices(session)
    said = figures.goals(session, batches[-1:])[batches[-1]]
    return SoFar(
        since=own.period(min(versions)).starts_on,
        until=last.ends_on,
        final=last.final,
        results=results({own.initiative.id: every}, choices, least=least),
        attended=attended if attended >= least else 0,
        goals=[recounted(one, every, choices) for one in said],
    )


def _compute_year_table(session: Session, year: int, least: int) -> ParticipantResults:
    def compute() -> ParticipantResults:
        counts = reported(session, every_schedule(session), year)
        return results(counts, figures.choices(session), year=year, least=least)

    return db.memoize(session, f"participants {year} {least}", compute)


def openly(session: Session, own: Schedule, *, least: int) -> SoFar | None:
    """Return the publishable results of an initiative's accepted reports (rules SMALL, O3).

    What a year's table of all initiatives hides is hidden here too, since its sums may be public.
    Reasons for ending reveal health, even in a large group and from one report to the next.
    """
    found = so_far(session, own, own.accepted, least=least)
    if found is None or is_marked(session, own.initiative, list(own.accepted.values())):
        return None
    whole = {**found.results.whole}
    for year in (one for one in years_of(own) if _sent_about(own, one)):
        table = _compute_year_table(session, year, least)
        whole |= {key: n for key, n in table.lines.get(own.initiative.id, {}).items() if n is None}
    lines = {own.initiative.id: whole}
    shown = replace(found.results, whole=whole, lines=lines, reasons=(), referrers=())
    return replace(found, results=shown)
