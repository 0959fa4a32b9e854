"""Questions to the figures of reports: a year of all initiatives, and one since its start."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from itertools import takewhile

from sqlalchemy.orm import Session

from app.applications.queries import changing
from app.figures import queries as figures
from app.figures.domain import Count, Measure, total
from app.figures.domain.goals import Outcome, recounted
from app.followup import queries as followup
from app.followup.models import Initiative
from app.kernel.words import counted, day_words
from app.reports.domain import Period, ReportState
from app.reports.domain.results import Results, results
from app.reports.models import ReportVersion
from app.reports.queries import Schedule, every_schedule, is_marked


@dataclass(frozen=True, slots=True)
class Standing:
    """One initiative in a year; money is öre, and None where no report says anything."""

    initiative: Initiative
    latest: Period | None
    reporting: str
    settled_to: date  # the last day that nothing is left to report or accept about
    goals: Sequence[Outcome]
    attended: int
    granted: int
    used: int | None
    forecast: int | None
    unsigned: Sequence[str]  # §§ about changes that the frame counts already


@dataclass(frozen=True, slots=True)
class Situation:
    """Läget i insatserna."""

    year: int
    standings: Sequence[Standing]
    results: Results
    summary: str
    outside: Sequence[str]  # initiatives of the year that have reported it outside Klubba
    before: Results | None  # last year, when this one is whole and can be compared with it


def years_of(own: Schedule) -> range:
    """Return the calendar years that an initiative reports about."""
    asked = [one for one in own.periods if one.state is not ReportState.BEFORE]
    return range(asked[0].starts_on.year, asked[-1].ends_on.year + 1) if asked else range(0)


def situation(
    session: Session, every: Sequence[Schedule], *, year: int, today: date, least: int
) -> Situation:
    """Return what the latest version of each sent report says about a year."""
    near = [own for own in every if {year - 1, year} & set(years_of(own))]
    batches = [one.batch_id for own in near for one in own.sent.values()]
    counts, goals = figures.counts(session, batches), figures.goals(session, batches)
    choices = figures.choices(session)

    def of_year(wanted: int) -> Results:
        return results(_reported(near, counts, wanted), choices, year=wanted, least=least)

    def standing(own: Schedule) -> Standing:
        sent = _sent_about(own, year)
        reports = [
            [c for c in counts[one.batch_id] if c.ends_on.year == year] for one in own.sent.values()
        ]
        said = goals[own.sent[sent[-1].number].batch_id] if sent else ()
        until = [
            c for one in own.sent.values() for c in counts[one.batch_id] if c.ends_on.year <= year
        ]
        changes = changing.under_way(session, followup.application_ids(own.initiative))
        return Standing(
            initiative=own.initiative,
            latest=sent[-1] if sent else None,
            reporting=" ".join(_reporting(own, year, today)),
            settled_to=_settled_to(own, sent),
            goals=[recounted(one, until, choices) for one in said],
            attended=sum(total(one, Measure.ATTENDED) for one in reports),
            granted=followup.granted_by_year(session, own.initiative).get(year, 0),
            unsigned=[one.decision_words for one in changes if one.awaits_agreement],
            used=_latest(reports, Measure.USED),
            forecast=_latest(
                reports, Measure.USED if sent and _closes_year(sent[-1]) else Measure.FORECAST
            ),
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


def reported(session: Session, every: Sequence[Schedule], year: int) -> dict[int, list[Count]]:
    """Return by initiative all figures of those that have reported participants of a year."""
    near = [own for own in every if _sent_about(own, year)]
    batches = [one.batch_id for own in near for one in own.sent.values()]
    return _reported(near, figures.counts(session, batches), year)


def _reported(
    every: Sequence[Schedule], counts: Mapping[int, Sequence[Count]], year: int
) -> dict[int, list[Count]]:
    return {
        own.initiative.id: [c for one in own.sent.values() for c in counts[one.batch_id]]
        for own in every
        if own.individual and _sent_about(own, year)
    }


def awaited(every: Sequence[Schedule], year: int) -> list[str]:
    """Return the initiatives that have participants of a year still to report."""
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


def _latest(reports: Sequence[Sequence[Count]], measure: Measure) -> int | None:
    saying = [one for one in reports if any(count.measure is measure for count in one)]
    return total(saying[-1], measure) if saying else None


def _reporting(own: Schedule, year: int, today: date) -> Iterator[str]:
    """Yield how far the year's figures can be trusted."""
    sent = _sent_about(own, year)
    yield f"Till och med {day_words(sent[-1].ends_on)}." if sent else "Ingen rapport."
    if sent and sent[0].starts_on != max(date(year, 1, 1), own.initiative.starts_on):
        yield f"Räknat från {day_words(sent[0].starts_on)}."
    if not all(own.sent[one.number].accepted_at for one in sent):
        yield "Inte godkänt ännu."
    if late := sum(
        one.unsent and one.late(today) for one in own.periods if one.starts_on.year <= year
    ):
        yield counted(late, "En rapport är sen.", "rapporter är sena.")


@dataclass(frozen=True, slots=True)
class SoFar:
    """One initiative since its start."""

    since: date
    until: date
    final: bool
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


def openly(session: Session, own: Schedule, *, least: int) -> SoFar | None:
    """Return what everybody may read of an initiative's accepted reports (rules SMALL, O3).

    What a year's table of all initiatives hides is hidden here too, since its sums may be public.
    Why people ended tells of health, also in a large group and from one report to the next.
    """
    found = so_far(session, own, own.accepted, least=least)
    if found is None or is_marked(session, own.initiative, list(own.accepted.values())):
        return None
    every, choices = every_schedule(session), figures.choices(session)
    whole = {**found.results.whole}
    for year in (one for one in years_of(own) if _sent_about(own, one)):
        table = results(reported(session, every, year), choices, year=year, least=least)
        whole |= {key: n for key, n in table.lines.get(own.initiative.id, {}).items() if n is None}
    lines = {own.initiative.id: whole}
    shown = replace(found.results, whole=whole, lines=lines, reasons=(), referrers=())
    return replace(found, results=shown)
