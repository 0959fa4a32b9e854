"""Every count of participants that a document can print, and the one decision on which to hide. Pure."""

from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import count as count_from
from typing import NamedTuple

from app.funding.figures.domain.derivation import Figure, find_withheld
from app.funding.figures.domain.measures import (
    GENDERS,
    WORK_OR_STUDIES,
    BreakdownChoice,
    Common,
    FigureCount,
    Gender,
    Listing,
    Measure,
    get_keys_in_classes,
)
from app.funding.figures.domain.small_groups import hide_small_groups, is_small, is_unanimous


class Count(NamedTuple):
    """What is counted, in one initiative or in all of them."""

    row: str
    initiative_id: int | None = None
    gender: Gender = Gender.ALL


_Sum = tuple[Count, Sequence[Count]]
_ONGOING = ""  # beside the keys of the reasons for ending
_WORK_ROWS = tuple(sorted(WORK_OR_STUDIES))
_ELSEWHERE_ROWS = tuple(reason for reason in Common if reason not in WORK_OR_STUDIES)
# Also what is not printed: "12 av 13" tells of one person.
_OUTCOME_SPLITS = (("participants", ("ended", "ongoing")), ("ended", ("to_work", "elsewhere")))
_OUTCOME_ROWS = ("participants", "ended", "to_work", "elsewhere", "ongoing")
_LASTING_ROWS = ("lasting", "not_lasting", Common.OTHER_LASTING)
_GENDER_ROWS = (*_OUTCOME_ROWS, "new", "earlier", *Common, "lasting", "not_lasting")
_GENDER_SPLITS = (*_OUTCOME_SPLITS, ("to_work", _WORK_ROWS), ("elsewhere", _ELSEWHERE_ROWS))


def choice_count(choice: BreakdownChoice) -> Count:
    """Name the count of those with one reason for ending, or one referrer."""
    return Count(f"by:{choice.key}")


class _Tally:
    """The people of a year, or since the start, in the smallest groups that the counts are sums of."""

    def __init__(
        self, counts: Mapping[int, Sequence[FigureCount]], choices: Sequence[BreakdownChoice], year: int | None
    ) -> None:
        self.initiative_ids = list(counts)
        self.reasons = [choice for choice in choices if choice.listing is Listing.REASON]
        self.referrers = [choice for choice in choices if choice.listing is Listing.REFERRER]
        self._numbers: defaultdict[object, int] = defaultdict(count_from().__next__)
        self._people: Counter[tuple[int, Gender, str]] = Counter()
        self._new: Counter[Gender] = Counter()
        self._referred: Counter[str] = Counter()
        self._volume: Counter[int] = Counter()
        for initiative_id, initiative_counts in counts.items():
            for count in initiative_counts:
                if year is None or count.ends_on.year <= year:
                    self._add(initiative_id, count, is_earlier=year not in {None, count.ends_on.year})
        ended = {choice.key for choice in self.reasons}
        to_work = get_keys_in_classes(self.reasons, WORK_OR_STUDIES)
        lasting = to_work | get_keys_in_classes(self.reasons, {Common.OTHER_LASTING})
        self._outcomes: dict[str, Collection[str]] = {
            "participants": {*ended, _ONGOING},
            "ongoing": {_ONGOING},
            "ended": ended,
            "to_work": to_work,
            "elsewhere": ended - to_work,
            "lasting": lasting,
            "not_lasting": ended - lasting,
            **{reason: get_keys_in_classes(self.reasons, {reason}) for reason in Common},
            **{choice_count(choice).row: {choice.key} for choice in self.reasons},
        }

    def _add(self, initiative_id: int, count: FigureCount, *, is_earlier: bool) -> None:
        if count.measure in {Measure.CARRIED, Measure.NEW}:
            self._people[initiative_id, count.gender, _ONGOING] += count.value
        elif count.measure is Measure.ENDED:
            self._people[initiative_id, count.gender, _ONGOING] -= count.value
        if is_earlier:
            return
        if count.measure is Measure.ENDED:
            self._people[initiative_id, count.gender, count.breakdown] += count.value
        elif count.measure is Measure.NEW:
            self._new[count.gender] += count.value
        elif count.measure is Measure.REFERRED:
            self._referred[count.breakdown] += count.value
        elif count.measure is Measure.VOLUME:
            self._volume[initiative_id] += count.value

    def build_figure(self, count: Count) -> Figure:
        ids = self.initiative_ids if count.initiative_id is None else [count.initiative_id]
        genders = list(GENDERS) if count.gender is Gender.ALL else [count.gender]
        if count.row in self._outcomes:
            groups = [(key, gender, end) for key in ids for gender in genders for end in self._outcomes[count.row]]
            return self._to_figure(sum(self._people.get(group, 0) for group in groups), groups)
        if count.row == "volume":
            return self._to_figure(sum(self._volume[key] for key in ids), ids)
        if count.row == "earlier":
            everybody, new = (self.build_figure(count._replace(row=row)) for row in ("participants", "new"))
            return Figure(everybody.value - new.value, everybody.groups, new.groups)
        if count.row == "new":
            referrals = [(gender, choice.key) for gender in genders for choice in self.referrers]
            return self._to_figure(sum(self._new[gender] for gender in genders), referrals)
        referrer = next(choice.key for choice in self.referrers if choice_count(choice) == count)
        return self._to_figure(self._referred[referrer], [(gender, referrer) for gender in genders])

    def _to_figure(self, value: int, groups: Sequence[object]) -> Figure:
        return Figure(value, frozenset(map(self._numbers.__getitem__, groups)))


def count_participants(
    counts: Mapping[int, Sequence[FigureCount]], choices: Sequence[BreakdownChoice], year: int | None, least: int
) -> dict[Count, int | None]:
    """Count all that a document prints of its participants; None is hidden (rule SMALL).

    The table of initiatives and its charts come first. The rows by gender and the goals' results
    get what can be added without giving away anything that is hidden anywhere.
    """
    tally = _Tally(counts, choices, year)
    table_sums = list(_iter_table_sums(tally))
    in_table = [
        *(count for key in (None, *tally.initiative_ids) for count in _list_line(key)),
        *map(choice_count, choices),
        Count("new"),
    ]
    elsewhere = [
        *(Count(row) for row in _GENDER_ROWS),
        *(Count(row, None, gender) for row in _GENDER_ROWS for gender in GENDERS),
        *(Count(row, key) for key in tally.initiative_ids for row in _LASTING_ROWS),
    ]
    figures = {count: tally.build_figure(count) for count in dict.fromkeys([*in_table, *elsewhere])}
    values = {count: figure.value for count, figure in figures.items()}

    telling = set(_iter_telling_outcomes(values, least))
    table_values = {count: values[count] for count in in_table}
    table = hide_small_groups(table_values, table_sums, least, also_hidden=telling & table_values.keys())
    protected = telling | {count for count in values if is_small(values[count], least) or table.get(count, 0) is None}
    for number, parts in enumerate(_iter_gender_splits()):
        small_parts = [figures[count] for count in parts if is_small(values[count], least)]
        together = sum(part.value for part in small_parts)
        if is_small(together, least) and not any(part.less for part in small_parts):
            remainder = Count(f"remainder:{number}")
            figures[remainder] = Figure(together, frozenset().union(*(part.groups for part in small_parts)))
            protected.add(remainder)
    withheld = find_withheld(figures, protected)
    return {count: None if count in withheld else value for count, value in values.items()}


def _list_line(initiative_id: int | None) -> list[Count]:
    by_gender = (Count("participants", initiative_id, gender) for gender in GENDERS)
    everybody, *outcomes = (Count(row, initiative_id) for row in _OUTCOME_ROWS)
    return [everybody, *by_gender, Count("volume", initiative_id), *outcomes]


def _iter_table_sums(tally: _Tally) -> Iterator[_Sum]:
    """Yield each whole of the table of initiatives and its charts, with its parts."""
    yield Count("to_work"), [choice_count(choice) for choice in tally.reasons if choice.common in WORK_OR_STUDIES]
    yield Count("elsewhere"), [choice_count(choice) for choice in tally.reasons if choice.common not in WORK_OR_STUDIES]
    yield Count("new"), [choice_count(choice) for choice in tally.referrers]
    for key in (*tally.initiative_ids, None):
        yield Count("participants", key), [Count("participants", key, gender) for gender in GENDERS]
        for whole, parts in _OUTCOME_SPLITS:
            yield Count(whole, key), [Count(part, key) for part in parts]
    for total in _list_line(None):
        yield total, [total._replace(initiative_id=key) for key in tally.initiative_ids]


def _iter_gender_splits() -> Iterator[list[Count]]:
    """Yield the parts of each sum in the table by gender."""
    for row in _GENDER_ROWS:
        yield [Count(row, None, gender) for gender in GENDERS]
    for gender in Gender:
        for _, parts in _GENDER_SPLITS:
            yield [Count(part, None, gender) for part in parts]


def _iter_telling_outcomes(values: Mapping[Count, int], least: int) -> Iterator[Count]:
    """Yield the outcomes that tell of everybody in a group: that none of two went to work does."""
    for ended in (count for count in values if count.row == "ended"):
        to_work, is_few = ended._replace(row="to_work"), is_small(values[ended], least)
        if is_few or is_unanimous(values[to_work], values[ended], least):
            yield to_work
            if ended.initiative_id is None and ended.gender is not Gender.ALL:
                reasons = Common if is_few else _WORK_ROWS
                yield from (ended._replace(row=reason) for reason in reasons if values[Count(reason)])
