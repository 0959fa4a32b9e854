"""The participants of a year as tables and as results of goals, without small groups. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from app.funding.figures.domain.exhibits import Row, RowWeight, Table, build_count_cell
from app.funding.figures.domain.goals import GoalResult
from app.funding.figures.domain.measures import (
    COMMON_WORDS,
    GENDERS,
    WORK_OR_STUDIES,
    BreakdownChoice,
    Common,
    FigureCount,
    Gender,
)
from app.funding.figures.domain.small_groups import describe_hidden_groups, format_count, format_share
from app.funding.reports.domain.participant_counts import Count
from app.funding.reports.domain.results import ParticipantResults, compute_participant_results
from app.reporting.goals.domain import goals
from app.reporting.goals.domain.gender_index import GenderComparison, Pair, compare_genders

_Key = tuple[str, Gender]
_ROWS = {
    "participants": "Deltagare under året",
    "new": "varav nya",
    "ended": "Avslutade",
    **{reason.value: f"varav {label.lower()}" for reason, label in COMMON_WORDS.items()},
    **{reason.value: f"varav till {COMMON_WORDS[reason].lower()}" for reason in WORK_OR_STUDIES},
}
_SHARE_ROWS_BY_MEASURE = {"work": "to_work", "only_work": "work", "only_studies": "studies", "lasting": "lasting"}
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
        return readings_by_key | {key: self._build_share_reading(row) for key, row in _SHARE_ROWS_BY_MEASURE.items()}

    def _build_share_reading(self, row: str) -> goals.Reading:
        if self.published["ended", Gender.ALL] is None:
            return goals.TOO_FEW  # "Färre än 5 av 12" would print a whole that is hidden
        part, ended = self.exact[row, Gender.ALL], self.exact["ended", Gender.ALL]
        share = GoalResult(format_share(part, ended, "avslutade"), part, ended)
        if self.published[row, Gender.ALL] is None:
            return goals.build_persons_reading(share, self.results.least, hidden=True)
        return goals.Reading(share.words, part, ended) if ended else goals.NO_READING

    def _build_count_reading(self, row: str) -> goals.Reading:
        exact_count, printable = self.exact[row, Gender.ALL], self.published[row, Gender.ALL]
        return goals.Reading(format_count(printable).capitalize(), exact_count, hidden=printable is None)

    def pair(self, row: str) -> Pair:
        """Return the women and men of a row."""
        keys = (row, Gender.WOMEN), (row, Gender.MEN)
        hidden = any(self.published[key] is None for key in keys)
        return Pair(self.exact[keys[0]], self.exact[keys[1]], hidden=hidden)

    def compare_genders(self, name: str, row: str) -> GenderComparison:
        """Judge the split of a row, and print it just when the table by gender does."""
        pair = self.pair(row)
        return compare_genders(name, row, pair, self.results.least if pair.hidden else 1)

    def tables(self, names: Mapping[int, str]) -> tuple[Table, Table]:
        """Build the tables of all participants by gender, and of participants per initiative."""
        genders = {
            gender: label
            for gender, label in {**GENDERS, Gender.ALL: "Totalt"}.items()
            if gender is not Gender.NOT_STATED or self.published["participants", gender] != 0
        }
        # Even an empty row for a reason would reveal why a small group ended.
        shows_reasons = any(self.published[reason, Gender.ALL] for reason in Common)
        total_rows = [
            Row(key, label, tuple(build_count_cell(self.published[key, gender]) for gender in genders))
            for key, label in _ROWS.items()
            if key not in COMMON_WORDS or (shows_reasons and self.published[key, Gender.ALL] != 0)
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


def _select_totals(counts: Mapping[Count, int | None]) -> dict[_Key, int | None]:
    return {(count.row, count.gender): value for count, value in counts.items() if count.initiative_id is None}


def aggregate_participants(
    counts: Mapping[int, Sequence[FigureCount]], choices: Sequence[BreakdownChoice], *, year: int, min_group_size: int
) -> Participants:
    """Add up a year's reports, hiding what Läget i insatserna hides (rule SMALL)."""
    year_results = compute_participant_results(counts, choices, year=year, least=min_group_size)
    unhidden = compute_participant_results(counts, choices, year=year)
    exact = {key: value or 0 for key, value in _select_totals(unhidden.counts).items()}
    return Participants(exact, _select_totals(year_results.counts), year_results)
