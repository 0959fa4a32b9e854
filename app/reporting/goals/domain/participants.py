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
    **{one.value: f"varav {word.lower()}" for one, word in domain.COMMON_WORDS.items()},
    **{
        one.value: f"varav till {domain.COMMON_WORDS[one].lower()}"
        for one in domain.WORK_OR_STUDIES
    },
}
_ENDS = {
    "work": domain.WORK_OR_STUDIES,
    "only_work": {Common.WORK},
    "only_studies": {Common.STUDIES},
    "lasting": domain.WORK_OR_STUDIES | {Common.OTHER_LASTING},
}
# Also what is not printed, since it can be worked out.
_SUMS = {
    "participants": (("new", "earlier"), ("ended", "ongoing")),
    "ended": (("to_work", "elsewhere"), ("lasting", "not_lasting")),
    "to_work": (tuple(domain.WORK_OR_STUDIES),),
    "elsewhere": (tuple(one for one in Common if one not in domain.WORK_OR_STUDIES),),
    "lasting": (("to_work", Common.OTHER_LASTING),),
}
_BY_INITIATIVE = {
    "participants": "Deltagare",
    "women": "Kvinnor",
    "men": "Män",
    "ended": "Avslutade",
    "to_work": "Till arbete eller studier",
}


@dataclass(frozen=True, slots=True)
class Participants:
    """A year by gender: ``exact`` for judging, ``shown`` (None is hidden) for print."""

    exact: Mapping[_Key, int]
    shown: Mapping[_Key, int | None]
    results: ParticipantResults

    def readings(self) -> dict[str, goals.Reading]:
        """Return the goal results that the reports provide, by measure key."""
        found = {key: self._number(key) for key in ("participants", "new")}
        ended = self.exact["ended", Gender.ALL]
        rows = {"work": "to_work", "only_work": "work", "only_studies": "studies"}
        for key in _ENDS:
            row = rows.get(key, key)
            part = self.exact[row, Gender.ALL]
            hidden = self.shown[row, Gender.ALL] is None
            said = GoalResult(format_share(part, ended, "avslutade"), part, ended)
            # "Färre än 5 av 12" would print a whole that is hidden.
            found[key] = (
                goals.TOO_FEW
                if self.shown["ended", Gender.ALL] is None
                else goals.of_persons(said, self.results.least, hidden=hidden)
            )
        return found

    def _number(self, row: str) -> goals.Reading:
        value, shown = self.exact[row, Gender.ALL], self.shown[row, Gender.ALL]
        return goals.Reading(format_count(shown).capitalize(), value, hidden=shown is None)

    def pair(self, row: str) -> Pair:
        """Return the women and men of a row."""
        keys = (row, Gender.WOMEN), (row, Gender.MEN)
        hidden = any(self.shown[key] is None for key in keys)
        return Pair(self.exact[keys[0]], self.exact[keys[1]], hidden=hidden)

    def tables(self, names: Mapping[int, str]) -> tuple[Table, Table]:
        """Build the tables of all participants by gender, and of participants per initiative."""
        genders = {
            one: word
            for one, word in {**domain.GENDERS, Gender.ALL: "Totalt"}.items()
            if one is not Gender.NOT_STATED or self.exact["participants", one]
        }
        # Even an empty row for a reason would reveal why a small group ended.
        reasons = any(self.shown[one, Gender.ALL] for one in Common)
        whole = [
            Row(key, label, tuple(build_count_cell(self.shown[key, one]) for one in genders))
            for key, label in _ROWS.items()
            if key not in domain.COMMON_WORDS or (reasons and self.exact[key, Gender.ALL])
        ]
        each = [
            Row(str(key), names[key], tuple(build_count_cell(line[one]) for one in _BY_INITIATIVE))
            for key, line in self.results.lines.items()
        ]
        sums = tuple(build_count_cell(self.results.whole[one]) for one in _BY_INITIATIVE)
        each.append(Row("all", "Totalt", sums, RowWeight.SUM))
        return (
            self._table("participants", "Alla insatser", ("Grupp", *genders.values()), whole),
            self._table("initiatives", "Varje insats", ("Insats", *_BY_INITIATIVE.values()), each),
        )

    def _table(self, key: str, caption: str, columns: tuple[str, ...], rows: list[Row]) -> Table:
        note = describe_hidden_groups(self.results.least)
        hidden = any(cell.value is None for row in rows for cell in row.cells)
        return Table(key, caption, columns, tuple(rows), note if hidden else "")


def _column(
    counts: Sequence[FigureCount],
    choices: Sequence[BreakdownChoice],
    year: int,
    gender: Gender | None,
) -> dict[str, int]:
    during = [one for one in counts if one.ends_on.year == year]
    earlier = domain.count_ongoing([one for one in counts if one.ends_on.year < year], gender)
    earlier += domain.sum_figures(during, Measure.CARRIED, gender=gender)
    new = domain.sum_figures(during, Measure.NEW, gender=gender)
    ends = {
        one.value: domain.sum_figures(
            during,
            Measure.ENDED,
            gender=gender,
            breakdowns=domain.get_keys_in_classes(choices, {one}),
        )
        for one in Common
    }
    ended = sum(ends.values())
    to_work, lasting = (sum(ends[one] for one in _ENDS[key]) for key in ("work", "lasting"))
    return ends | {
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


def participants(
    counts: Mapping[int, Sequence[FigureCount]],
    choices: Sequence[BreakdownChoice],
    *,
    year: int,
    least: int,
) -> Participants:
    """Add up a year's reports, hiding what Läget i insatserna hides (rule SMALL)."""
    every = [one for own in counts.values() for one in own]
    columns = {one: _column(every, choices, year, one) for one in domain.GENDERS}
    columns[Gender.ALL] = _column(every, choices, year, None)
    cells = {(row, one): value for one, own in columns.items() for row, value in own.items()}
    sums: list[tuple[_Key, Sequence[_Key]]] = [
        ((row, Gender.ALL), [(row, one) for one in domain.GENDERS]) for row in columns[Gender.ALL]
    ]
    sums += [
        ((whole, one), [(str(row), one) for row in sorted(parts)])
        for one in columns
        for whole, ways in _SUMS.items()
        for parts in ways
    ]
    found = compute_participant_results(counts, choices, year=year, least=least)
    same = {"women": Gender.WOMEN, "men": Gender.MEN, "others": Gender.NOT_STATED}
    telling = [
        ("participants", same[name]) if name in same else (name, Gender.ALL)
        for name, value in found.whole.items()
        if value is None and name != "volume"
    ]
    told = {bar.label for bar in found.reasons if bar.value is not None}
    during = [one for one in every if one.ends_on.year == year]
    telling += [
        (one.common.value, Gender.ALL)
        for one in choices
        if one.name not in told and domain.sum_figures(during, Measure.ENDED, breakdowns={one.key})
    ]
    # That none of two women went to work tells how it went for both.
    few = [column for column in columns if is_small(cells["ended", column], least)]
    telling += [(row.value, column) for column in few for row in Common]
    telling += [
        (row, column)
        for column in columns
        if is_unanimous(cells["to_work", column], cells["ended", column], least)
        for row in ("to_work", *(reason.value for reason in domain.WORK_OR_STUDIES))
    ]
    return Participants(cells, hide_small_groups(cells, sums, least, telling), found)
