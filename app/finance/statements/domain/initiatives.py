"""The annex on initiatives, from figures that have been through rule SMALL. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import Any

from app.finance.books.domain.outcome import is_year_end
from app.finance.statements.domain.tables import UNKNOWN, Exhibit, MissingInput
from app.funding.figures.domain.exhibits import Cell, Chart, Row, RowWeight, Table, build_count_cell
from app.funding.figures.domain.goals import (
    COMPUTED,
    THINGS,
    VERDICT_MARKS,
    VERDICT_WORDS,
    JudgedGoal,
    describe_goals_reached,
)
from app.funding.figures.domain.small_groups import HIDDEN, format_count, format_share, is_small, reveals_persons
from app.funding.reports.domain.participant_counts import Count
from app.funding.reports.domain.periods import Period
from app.funding.reports.domain.results import COLUMNS, NOT_PERSONS, Counted, ParticipantResults
from app.kernel.text.swedish import format_day

# Before an initiative's id, in the key of its table of goals that have no results yet.
AWAITED_GOALS_PREFIX = "goals-awaited-"
_OPTIONAL_COLUMNS = {"others", "volume"}
# The counts that each computed goal is made of.
_GOAL_ROWS = {"work": ("to_work", "ended"), "lasting": ("lasting", "ended"), "participants": ("participants", "volume")}


@dataclass(frozen=True, slots=True)
class ReportedInitiative:
    """One initiative in a year; ``reporting`` says how far its figures go."""

    id: int
    name: str
    reporting: str
    goals: Sequence[JudgedGoal]
    has_reported: bool
    settled_to: date = date.max  # Reports are complete and accepted up to this day.
    reportable_to: date = date.max  # The last day of its last report period within the document's.
    goal_notes: str = ""  # How far the results of its goals go.
    agreed_goals: Sequence[Mapping[str, Any]] = ()
    report_to_come: Period | None = None  # Its first report, if the document cannot expect one.


@dataclass(frozen=True, slots=True)
class PreviousParticipation:
    """Last year's participants, and the names also of the initiatives that ended then."""

    names: Mapping[int, str]
    results: ParticipantResults


@dataclass(frozen=True, slots=True)
class Participation:
    """What the reports say of a year; ``summary`` is the table in words."""

    year: int
    initiatives: Sequence[ReportedInitiative]
    results: ParticipantResults
    summary: str
    outside: Sequence[str]  # the initiatives that reported the year outside Klubba
    before: PreviousParticipation | None = None
    unaccepted_note: str = ""
    # People at courses and other activities, by initiative id; None for a small group.
    attended: Mapping[int, int | None] = field(default_factory=dict)
    late_start_note: str = ""  # names the initiatives whose participants are counted for only the year's last part

    @property
    def attended_total(self) -> str | None:
        """The sum as text. It leaves out small groups, which a subtraction would otherwise reveal."""
        total = sum(filter(None, self.attended.values()))
        if not total:
            return None
        return f"minst {format_count(total)}" if None in self.attended.values() else format_count(total)


def describe_attendance(count: str | None) -> str:
    return f"Utbildningar och andra aktiviteter hade {count} deltagare under redovisningsperioden." if count else ""


def _build_participants_table(participation: Participation) -> Table:
    results = participation.results
    lines = [*results.lines.values(), results.whole]
    column_keys = [key for key in COLUMNS if key not in _OPTIONAL_COLUMNS or any(line[key] != 0 for line in lines)]

    previous_results = participation.before.results if participation.before else None

    def build_cells(line: Counted | None, previous_line: Counted | None) -> tuple[Cell, ...]:
        count_cells = [build_count_cell(line[key]) if line else UNKNOWN for key in column_keys]
        if previous_results:
            count_cells.append(build_count_cell(previous_line["participants"]) if previous_line else UNKNOWN)
        return tuple(count_cells)

    before = participation.before
    names = before.names if before else {initiative.id: initiative.name for initiative in participation.initiatives}
    previous_lines = previous_results.lines if previous_results else {}
    rows = [
        Row(f"initiative-{key}", name, build_cells(results.lines.get(key), previous_lines.get(key)))
        for key, name in names.items()
        if key in results.lines or key in previous_lines
    ]
    has_hidden = any(line["participants"] is None for line in previous_lines.values())
    hidden_note = results.hidden_note or (previous_results.hidden_note if previous_results and has_hidden else "")
    remark = f"{NOT_PERSONS if rows[1:] else ''} {hidden_note}".strip()
    totals = build_cells(results.whole, previous_results.whole if previous_results else None)
    rows.append(Row("total", "Summa", totals, RowWeight.SUM))
    columns = ["Insats", *(COLUMNS[key] for key in column_keys)]
    columns += [f"Deltagare {participation.year - 1}"] if previous_results else []
    return Table("participants", f"Deltagare {participation.year}", tuple(columns), tuple(rows), remark)


def _build_charts(results: ParticipantResults) -> Iterator[Chart]:
    """Yield bar charts of participants by reason and by referrer."""
    for caption, bars in results.charts.items():
        key, label = ("reasons", "Orsak") if bars is results.reasons else ("referrers", "Remittent")
        rows = tuple(Row(bar.label, bar.label, (build_count_cell(bar.value),)) for bar in bars)
        table = Table(key, caption, (label, "Deltagare"), rows)
        yield Chart(table, (0,), f"Staplar för antalet deltagare per {label.lower()}.")


def _format_goal_result(goal: JudgedGoal, initiative_id: int, results: ParticipantResults) -> str:
    """Format a goal's result as numbers only, hiding what reveals a small group (rule SMALL).

    The annex may be published, so it never holds an owner's own words.
    """
    if goal.value is None:
        return "–"
    is_revealing = (
        reveals_persons(goal.value, goal.whole, results.least) if goal.whole else is_small(goal.value, results.least)
    )
    rows = _GOAL_ROWS.get(goal.measure)
    if goal.measure == THINGS:
        is_hidden = False
    elif rows and initiative_id in results.lines:
        counts = [results.counts[Count(row, initiative_id)] for row in rows]
        # After its first year a goal counts more than the year's tables, and may be revealing by itself.
        is_printed = None not in counts and goal.whole and counts == [goal.value, goal.whole]
        is_hidden = None in counts or (is_revealing and not is_printed)
    else:  # the owner's own number may be any of the counts
        is_hidden = is_revealing or None in results.lines.get(initiative_id, {}).values()
    if is_hidden:
        return HIDDEN
    if goal.measure in COMPUTED:
        return goal.result
    return format_share(goal.value, goal.whole, "").replace("  ", " ") if goal.whole else format_count(goal.value)


def _build_target_cell(indicator: str | None, target: str | None) -> Cell:
    return Cell(": ".join(filter(None, (indicator, target))))


def _build_awaited_goals_table(initiative: ReportedInitiative) -> Table:
    """Build the table of agreed goals for an initiative without a report, and say why it has no results."""
    rows = tuple(
        Row(f"goal-{position}", goal["goal"], (_build_target_cell(goal.get("indicator"), goal.get("target")),))
        for position, goal in enumerate(initiative.agreed_goals, 1)
    )
    remark = initiative.reporting
    if report := initiative.report_to_come:
        remark = (
            f"Resultaten redovisas i rapporten för tiden till och med {format_day(report.ends_on)}. "
            f"Sista dag att lämna den är {format_day(report.deadline)}."
        )
    key = f"{AWAITED_GOALS_PREFIX}{initiative.id}"
    return Table(key, f"Mål för {initiative.name}", ("Mål", "Målvärde"), rows, remark)


def _build_goals_table(initiative: ReportedInitiative, results: ParticipantResults) -> Table:
    rows = []
    for position, goal in enumerate(initiative.goals, 1):
        target, result = (
            _build_target_cell(goal.indicator, goal.target),
            _format_goal_result(goal, initiative.id, results),
        )
        verdict = Cell(VERDICT_WORDS[goal.verdict], mark=VERDICT_MARKS[goal.verdict]) if goal.verdict else Cell("")
        rows.append(Row(f"goal-{position}", goal.text, (target, Cell(result), verdict)))
    columns = ("Mål", "Målvärde", "Resultat", "Bedömning")
    remark = f"{describe_goals_reached(initiative.goals)}. {initiative.goal_notes}"
    if any(row.cells[1].text == HIDDEN for row in rows):
        remark += " Ett dolt resultat skulle röja en liten grupp."
    return Table(f"goals-{initiative.id}", f"Mål för {initiative.name}", columns, tuple(rows), remark)


def build_annex(participation: Participation, about_cost: str = "") -> tuple[Exhibit, ...]:
    """Build the initiatives annex: summary, participants, charts and goal tables."""
    unreported = [initiative for initiative in participation.initiatives if not initiative.has_reported]
    missing_by_reason: Mapping[str, Sequence[str]] = {
        "Utan rapport för året": [initiative.name for initiative in unreported if not initiative.report_to_come],
        "Ska rapportera senare": [initiative.name for initiative in unreported if initiative.report_to_come],
        "Rapporterat utanför Klubba": participation.outside,
    }
    sentences = [
        participation.summary,
        participation.unaccepted_note,
        about_cost,
        describe_attendance(participation.attended_total),
        *(f"{reason}: {', '.join(names)}." for reason, names in missing_by_reason.items() if names),
    ]
    results = participation.results
    participant_exhibits: tuple[Exhibit, ...] = ()
    if results.lines:
        participant_exhibits = (_build_participants_table(participation), *_build_charts(results))
    goals = (_build_goals_table(initiative, results) for initiative in participation.initiatives if initiative.goals)
    awaited_goals = (_build_awaited_goals_table(initiative) for initiative in unreported if initiative.agreed_goals)
    text = " ".join(filter(None, sentences))
    return (*filter(None, [text]), *participant_exhibits, *goals, *awaited_goals)


def list_incomplete_reports(participation: Participation, until: date) -> Iterator[MissingInput]:
    """Yield the initiatives whose accepted reports do not cover a document's period.

    Part of a year needs only the reports whose periods have ended within it.
    """
    if participation.late_start_note:
        text = f"{participation.late_start_note} Det står i bilagan, men skriv det också där texten nämner antalet."
        yield MissingInput(text, f"/rapporter/laget?ar={participation.year}", stops=False)
    is_annual = is_year_end(until)
    for initiative in participation.initiatives:
        due_to = until if is_annual else min(until, initiative.reportable_to)
        if initiative.settled_to < due_to:
            period_text = f"hela {participation.year}" if is_annual else f"hela tiden till den {format_day(due_to)}"
            text = (
                f"{initiative.name} saknar godkänd rapport för {period_text}, så deltagare och mål är "
                f"ofullständiga. {initiative.reporting}"
            )
            yield MissingInput(text, f"/insatser/{initiative.id}", stops=False)
