"""Questions to the figures of reports: a year of all initiatives, and one since its start."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy.orm import Session

from app.figures import queries as figures
from app.figures.domain import Count, Measure, total
from app.figures.domain.goals import Outcome
from app.followup import queries as followup
from app.followup.models import Initiative
from app.reports.domain import Period, ReportState
from app.reports.domain.results import Results, results
from app.reports.models import ReportVersion
from app.reports.queries import Schedule


@dataclass(frozen=True, slots=True)
class Standing:
    """One initiative in a year; money is öre, and None where no report says anything."""

    initiative: Initiative
    latest: Period | None
    reporting: str
    goals: Sequence[Outcome]
    attended: int
    granted: int
    used: int | None
    forecast: int | None


@dataclass(frozen=True, slots=True)
class Situation:
    """Läget i insatserna."""

    year: int
    standings: Sequence[Standing]
    results: Results
    summary: str


def years_of(own: Schedule) -> range:
    """Return the calendar years that an initiative reports about."""
    if not own.periods:
        return range(0)
    return range(own.periods[0].starts_on.year, own.periods[-1].ends_on.year + 1)


def situation(
    session: Session, every: Sequence[Schedule], *, year: int, today: date, least: int
) -> Situation:
    """Return what the latest version of each sent report says about a year."""
    near = [own for own in every if {year - 1, year} & set(years_of(own))]
    batches = [one.batch_id for own in near for one in own.sent.values()]
    counts, goals = figures.counts(session, batches), figures.goals(session, batches)
    choices = figures.choices(session)

    def of_year(wanted: int) -> Results:
        reported = {
            own.initiative.id: [c for one in own.sent.values() for c in counts[one.batch_id]]
            for own in near
            if own.individual and _sent_about(own, wanted)
        }
        return results(reported, choices, year=wanted, least=least)

    def standing(own: Schedule) -> Standing:
        sent = _sent_about(own, year)
        reports = [
            [c for c in counts[one.batch_id] if c.ends_on.year == year] for one in own.sent.values()
        ]
        over = bool(sent) and (sent[-1].final or sent[-1].ends_on == date(year, 12, 31))
        return Standing(
            initiative=own.initiative,
            latest=sent[-1] if sent else None,
            reporting=" ".join(_reporting(own, year, today)),
            goals=goals[own.sent[sent[-1].number].batch_id] if sent else (),
            attended=sum(total(one, Measure.ATTENDED) for one in reports),
            granted=followup.granted_by_year(session, own.initiative).get(year, 0),
            used=_latest(reports, Measure.USED),
            forecast=_latest(reports, Measure.USED if over else Measure.FORECAST),
        )

    found = of_year(year)
    standings = [standing(own) for own in near if year in years_of(own)]
    return Situation(year, standings, found, found.summary(of_year(year - 1).whole["participants"]))


def _sent_about(own: Schedule, year: int) -> list[Period]:
    return [one for one in map(own.period, own.sent) if one.ends_on.year == year]


def _latest(reports: Sequence[Sequence[Count]], measure: Measure) -> int | None:
    saying = [one for one in reports if any(count.measure is measure for count in one)]
    return total(saying[-1], measure) if saying else None


def _reporting(own: Schedule, year: int, today: date) -> Iterator[str]:
    """Yield how far the year's figures can be trusted."""
    sent = _sent_about(own, year)
    yield f"Till och med {sent[-1].ends_on}." if sent else "Ingen rapport."
    if any(one.starts_on.year < year for one in sent):
        yield f"Räknat från {sent[0].starts_on}."
    if any(one.state is not ReportState.ACCEPTED for one in sent):
        yield "Inte godkänt ännu."
    if late := sum(
        one.unsent and one.late(today) for one in own.periods if one.starts_on.year <= year
    ):
        yield "En rapport är sen." if late == 1 else f"{late} rapporter är sena."


@dataclass(frozen=True, slots=True)
class SoFar:
    """One initiative since its start."""

    until: date
    results: Results
    attended: int
    goals: Sequence[Outcome]


def so_far(
    session: Session, own: Schedule, versions: Mapping[int, ReportVersion], *, least: int
) -> SoFar | None:
    """Return what some versions, by report, say together; None without any."""
    if not versions:
        return None
    batches = [one.batch_id for one in versions.values()]
    counts = figures.counts(session, batches)
    every = [one for batch in counts.values() for one in batch]
    attended = total(every, Measure.ATTENDED)
    return SoFar(
        until=own.period(max(versions)).ends_on,
        results=results({own.initiative.id: every}, figures.choices(session), least=least),
        attended=attended if attended >= least else 0,
        goals=figures.goals(session, batches[-1:])[batches[-1]],
    )
