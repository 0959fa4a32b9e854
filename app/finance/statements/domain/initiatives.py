"""The annex on initiatives, from figures that have been through rule SMALL. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from app.finance.books.domain.outcome import is_year_end
from app.finance.statements.domain import UNKNOWN, Exhibit, MissingInput
from app.funding.figures.domain.display import (
    HIDDEN,
    format_count,
    format_share,
    is_small,
    reveals_persons,
)
from app.funding.figures.domain.exhibits import Cell, Chart, Row, RowWeight, Table, build_count_cell
from app.funding.figures.domain.goals import (
    VERDICT_MARKS,
    VERDICT_WORDS,
    JudgedGoal,
    describe_goals_reached,
)
from app.funding.reports.domain.results import COLUMNS, NOT_PERSONS, Counted, ParticipantResults
from app.kernel.text.swedish import format_day

_RARE = {"others", "volume"}


@dataclass(frozen=True, slots=True)
class Reported:
    """One initiative in a year; ``reporting`` says how far its figures go."""

    id: int
    name: str
    reporting: str
    goals: Sequence[JudgedGoal]
    has_reported: bool
    settled_to: date = date.max  # the last day that nothing is left to report or accept about


@dataclass(frozen=True, slots=True)
class Earlier:
    """Last year's participants, and the names also of the initiatives that ended then."""

    names: Mapping[int, str]
    results: ParticipantResults


@dataclass(frozen=True, slots=True)
class Participation:
    """What the reports say of a year; ``summary`` is the table in words."""

    year: int
    initiatives: Sequence[Reported]
    results: ParticipantResults
    summary: str
    outside: Sequence[str]  # the initiatives that reported the year outside Klubba
    before: Earlier | None = None


def _participants(found: Participation) -> Table:
    results = found.results
    lines = [*results.lines.values(), results.whole]
    shown = [key for key in COLUMNS if key not in _RARE or any(one[key] != 0 for one in lines)]

    last = found.before.results if found.before else None

    def cells(line: Counted | None, before: Counted | None) -> tuple[Cell, ...]:
        own = [build_count_cell(line[key]) if line else UNKNOWN for key in shown]
        return (
            (*own, build_count_cell(before["participants"]) if before else UNKNOWN)
            if last
            else (*own,)
        )

    names = found.before.names if found.before else {one.id: one.name for one in found.initiatives}
    earlier = last.lines if last else {}
    rows = [
        Row(f"initiative-{key}", name, cells(results.lines.get(key), earlier.get(key)))
        for key, name in names.items()
        if key in results.lines or key in earlier
    ]
    hidden = any(line["participants"] is None for line in earlier.values())
    why = results.hidden_note or (last.hidden_note if last and hidden else "")
    remark = f"{NOT_PERSONS if rows[1:] else ''} {why}".strip()
    rows.append(
        Row("total", "Summa", cells(results.whole, last.whole if last else None), RowWeight.SUM)
    )
    columns = ["Insats", *(COLUMNS[key] for key in shown)]
    columns += [f"Deltagare {found.year - 1}"] if last else []
    return Table("participants", f"Deltagare {found.year}", tuple(columns), tuple(rows), remark)


def _charts(results: ParticipantResults) -> Iterator[Chart]:
    for caption, bars in results.charts.items():
        key, word = ("reasons", "Orsak") if bars is results.reasons else ("referrers", "Remittent")
        rows = tuple(Row(one.label, one.label, (build_count_cell(one.value),)) for one in bars)
        table = Table(key, caption, (word, "Deltagare"), rows)
        yield Chart(table, (0,), f"Staplar för antalet deltagare per {word.lower()}.")


def _result(goal: JudgedGoal, least: int, *, telling: bool) -> str:
    """Format a goal's result as numbers only, hiding what reveals a small group (rule SMALL).

    The annex may be published, so it never holds an owner's own words.
    """
    if goal.value is None:
        return "–"
    reveals = (
        reveals_persons(goal.value, goal.whole, least)
        if goal.whole
        else is_small(goal.value, least)
    )
    if telling or reveals:
        return HIDDEN
    if goal.measure:
        return goal.result
    return (
        format_share(goal.value, goal.whole, "").replace("  ", " ")
        if goal.whole
        else format_count(goal.value)
    )


def _goals(one: Reported, results: ParticipantResults) -> Table:
    telling = None in results.lines.get(one.id, {}).values()
    rows = tuple(
        Row(
            f"goal-{place}",
            goal.text,
            (
                Cell(": ".join(filter(None, (goal.indicator, goal.target)))),
                Cell(_result(goal, results.least, telling=telling)),
                Cell(VERDICT_WORDS[goal.verdict], mark=VERDICT_MARKS[goal.verdict])
                if goal.verdict
                else Cell(""),
            ),
        )
        for place, goal in enumerate(one.goals, 1)
    )
    columns = ("Mål", "Målvärde", "Resultat", "Bedömning")
    remark = f"{describe_goals_reached(one.goals)}. {one.reporting}"
    if any(row.cells[1].text == HIDDEN for row in rows):
        remark += " Ett dolt resultat skulle röja en liten grupp."
    return Table(f"goals-{one.id}", f"Mål för {one.name}", columns, rows, remark)


def annex(found: Participation) -> tuple[Exhibit, ...]:
    """Build the initiatives annex: summary, participants, charts and goal tables."""
    silent: Mapping[str, Sequence[str]] = {
        "Utan rapport för året": [one.name for one in found.initiatives if not one.has_reported],
        "Rapporterat utanför Klubba": found.outside,
    }
    words = [found.summary, *(f"{why}: {', '.join(who)}." for why, who in silent.items() if who)]
    counted: tuple[Exhibit, ...] = (
        (_participants(found), *_charts(found.results)) if found.results.lines else ()
    )
    goals = (_goals(one, found.results) for one in found.initiatives if one.goals)
    text = " ".join(filter(None, words))
    return (*filter(None, [text]), *counted, *goals)


def unsettled(found: Participation, until: date) -> Iterator[MissingInput]:
    """Yield the initiatives whose accepted reports do not reach the end of a document's period."""
    what = (
        f"hela {found.year}" if is_year_end(until) else f"hela tiden till den {format_day(until)}"
    )
    for one in found.initiatives:
        if one.settled_to < until:
            text = (
                f"{one.name} saknar godkänd rapport för {what}, så deltagare och mål är "
                f"ofullständiga. {one.reporting}"
            )
            yield MissingInput(text, f"/insatser/{one.id}", stops=False)
