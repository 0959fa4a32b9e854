"""The participants of a year as tables and as results of goals, without small groups. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures import domain
from app.funding.figures.domain import BreakdownChoice, Common, FigureCount, Gender, Measure
from app.funding.figures.domain.display import (
    describe_hidden_groups,
    format_count,
    format_share,
    hide_small_groups,
    is_small,
    is_unanimous,
)
from app.funding.figures.domain.exhibits import Row, RowWeight, Table, build_count_cell
from app.funding.figures.domain.goals import GoalResult
from app.funding.reports.domain.results import ParticipantResults, compute_participant_results
from app.reporting.goals.domain import goals
from app.reporting.goals.domain.gender import Pair

_Key = tuple[str, Gender]
_ROWS = {
    "participants": "Deltagare under året",
    "new": "varav nya",
    "ended": "Avslutade",
    **{reason.value: f"varav {label.lower()}" for reason, label in domain.COMMON_WORDS.items()},
    **{reason.value: f"varav till {domain.COMMON_WORDS[reason].lower()}" for reason in domain.WORK_OR_STUDIES},
}
_END_REASONS_BY_MEASURE = {
    "work": domain.WORK_OR_STUDIES,
    "only_work": {Common.WORK},
    "only_studies": {Common.STUDIES},
    "lasting": domain.WORK_OR_STUDIES | {Common.OTHER_LASTING},
}
# Each total with its splits, including unprinted ones, since they can be worked out.
_SUMS = {
    "participants": (("new", "earlier"), ("ended", "ongoing")),
    "ended": (("to_work", "elsewhere"), ("lasting", "not_lasting")),
    "to_work": (tuple(domain.WORK_OR_STUDIES),),
    "elsewhere": (tuple(reason for reason in Common if reason not in domain.WORK_OR_STUDIES),),
    "lasting": (("to_work", Common.OTHER_LASTING),),
}
_INITIATIVE_COLUMNS = {
    "participants": "Deltagare",
    "women": "Kvinnor",
    "men": "Män",
    "ended": "Avslutade",
    "to_work": "Till arbete eller studier",
}


@dataclass(frozen=True, slots=True)
class Participants:
    """A year by gender: ``exact`` for judging, ``published`` (None is hidden) for print."""

    exact: Mapping[_Key, int]
    published: Mapping[_Key, int | None]
    results: ParticipantResults

    def readings(self) -> dict[str, goals.Reading]:
        """Return the goal results that the reports provide, by measure key."""
        readings_by_key = {key: self._build_count_reading(key) for key in ("participants", "new")}
        ended = self.exact["ended", Gender.ALL]
        rows = {"work": "to_work", "only_work": "work", "only_studies": "studies"}
        for key in _END_REASONS_BY_MEASURE:
            row = rows.get(key, key)
            part = self.exact[row, Gender.ALL]
            hidden = self.published[row, Gender.ALL] is None
            goal_result = GoalResult(format_share(part, ended, "avslutade"), part, ended)
            # "Färre än 5 av 12" would print a whole that is hidden.
            readings_by_key[key] = (
                goals.TOO_FEW
                if self.published["ended", Gender.ALL] is None
                else goals.build_persons_reading(goal_result, self.results.least, hidden=hidden)
            )
        return readings_by_key

    def _build_count_reading(self, row: str) -> goals.Reading:
        exact_count, printable = self.exact[row, Gender.ALL], self.published[row, Gender.ALL]
        return goals.Reading(format_count(printable).capitalize(), exact_count, hidden=printable is None)

    def pair(self, row: str) -> Pair:
        """Return the women and men of a row."""
        keys = (row, Gender.WOMEN), (row, Gender.MEN)
        hidden = any(self.published[key] is None for key in keys)
        return Pair(self.exact[keys[0]], self.exact[keys[1]], hidden=hidden)

    def tables(self, names: Mapping[int, str]) -> tuple[Table, Table]:
        """Build the tables of all participants by gender, and of participants per initiative."""
        genders = {
            gender: label
            for gender, label in {**domain.GENDERS, Gender.ALL: "Totalt"}.items()
            if gender is not Gender.NOT_STATED or self.exact["participants", gender]
        }
        # Even an empty row for a reason would reveal why a small group ended.
        shows_reasons = any(self.published[reason, Gender.ALL] for reason in Common)
        total_rows = [
            Row(key, label, tuple(build_count_cell(self.published[key, gender]) for gender in genders))
            for key, label in _ROWS.items()
            if key not in domain.COMMON_WORDS or (shows_reasons and self.exact[key, Gender.ALL])
        ]
        initiative_rows = [
            Row(str(key), names[key], tuple(build_count_cell(line[column]) for column in _INITIATIVE_COLUMNS))
            for key, line in self.results.lines.items()
        ]
        sums = tuple(build_count_cell(self.results.whole[column]) for column in _INITIATIVE_COLUMNS)
        initiative_rows.append(Row("all", "Totalt", sums, RowWeight.SUM))
        return (
            self._build_table("participants", "Alla insatser", ("Grupp", *genders.values()), total_rows),
            self._build_table(
                "initiatives", "Varje insats", ("Insats", *_INITIATIVE_COLUMNS.values()), initiative_rows
            ),
        )

    def _build_table(self, key: str, caption: str, columns: tuple[str, ...], rows: list[Row]) -> Table:
        note = describe_hidden_groups(self.results.least)
        has_hidden = any(cell.value is None for row in rows for cell in row.cells)
        return Table(key, caption, columns, tuple(rows), note if has_hidden else "")


def _count_rows_for_gender(
    counts: Sequence[FigureCount], choices: Sequence[BreakdownChoice], year: int, gender: Gender | None
) -> dict[str, int]:
    """Count a year's participants, new, ended and end reasons; None is all genders."""
    year_counts = [count for count in counts if count.ends_on.year == year]
    earlier = domain.count_ongoing([count for count in counts if count.ends_on.year < year], gender)
    earlier += domain.sum_figures(year_counts, Measure.CARRIED, gender=gender)
    new = domain.sum_figures(year_counts, Measure.NEW, gender=gender)
    ended_by_reason = {
        reason.value: domain.sum_figures(
            year_counts, Measure.ENDED, gender=gender, breakdowns=domain.get_keys_in_classes(choices, {reason})
        )
        for reason in Common
    }
    ended = sum(ended_by_reason.values())
    to_work, lasting = (
        sum(ended_by_reason[reason] for reason in _END_REASONS_BY_MEASURE[key]) for key in ("work", "lasting")
    )
    return ended_by_reason | {
        "participants": earlier + new,
        "earlier": earlier,
        "new": new,
        "ended": ended,
        "ongoing": earlier + new - ended,
        "to_work": to_work,
        "elsewhere": ended - to_work,
        "lasting": lasting,
        "not_lasting": ended - lasting,
    }


def aggregate_participants(
    counts: Mapping[int, Sequence[FigureCount]], choices: Sequence[BreakdownChoice], *, year: int, min_group_size: int
) -> Participants:
    """Add up a year's reports, hiding what Läget i insatserna hides (rule SMALL)."""
    all_counts = [count for initiative_counts in counts.values() for count in initiative_counts]
    columns = {gender: _count_rows_for_gender(all_counts, choices, year, gender) for gender in domain.GENDERS}
    columns[Gender.ALL] = _count_rows_for_gender(all_counts, choices, year, None)
    cells = {(row, gender): value for gender, column_counts in columns.items() for row, value in column_counts.items()}
    sums: list[tuple[_Key, Sequence[_Key]]] = [
        ((row, Gender.ALL), [(row, gender) for gender in domain.GENDERS]) for row in columns[Gender.ALL]
    ]
    sums += [
        ((whole, gender), [(str(row), gender) for row in sorted(parts)])
        for gender in columns
        for whole, splits in _SUMS.items()
        for parts in splits
    ]
    year_results = compute_participant_results(counts, choices, year=year, least=min_group_size)
    genders_by_name = {"women": Gender.WOMEN, "men": Gender.MEN, "others": Gender.NOT_STATED}
    revealing_keys = [
        ("participants", genders_by_name[name]) if name in genders_by_name else (name, Gender.ALL)
        for name, value in year_results.whole.items()
        if value is None and name != "volume"
    ]
    shown_reasons = {bar.label for bar in year_results.reasons if bar.value is not None}
    year_counts = [count for count in all_counts if count.ends_on.year == year]
    revealing_keys += [
        (choice.common.value, Gender.ALL)
        for choice in choices
        if choice.name not in shown_reasons and domain.sum_figures(year_counts, Measure.ENDED, breakdowns={choice.key})
    ]
    # In a small group, even a zero reveals the outcome for each person.
    small_columns = [column for column in columns if is_small(cells["ended", column], min_group_size)]
    revealing_keys += [(row.value, column) for column in small_columns for row in Common]
    revealing_keys += [
        (row, column)
        for column in columns
        if is_unanimous(cells["to_work", column], cells["ended", column], min_group_size)
        for row in ("to_work", *(reason.value for reason in domain.WORK_OR_STUDIES))
    ]
    return Participants(cells, hide_small_groups(cells, sums, min_group_size, revealing_keys), year_results)
