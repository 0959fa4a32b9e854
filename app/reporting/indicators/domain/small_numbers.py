"""Decide which results of a question must be hidden (rule SMALL). Pure.

The answers form a grid of initiatives and genders. Only its margins are ever printed.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping
from typing import NamedTuple

from app.funding.figures.domain.measures import Gender
from app.funding.figures.domain.small_groups import hide_small_groups, is_small, is_unanimous
from app.reporting.indicators.domain.key_figures import MIN_ANSWERS, Share


class Origin(NamedTuple):
    """The initiative that answers come from; an empty name means no particular one."""

    name: str = ""


Margin = Gender | Origin  # Gender.ALL stands for everybody
Grid = Mapping[tuple[Origin, Gender], int]  # No cell has Gender.ALL: a gender that is not asked for is not stated.
_TOGETHER = "hidden"  # The hidden margins' combined result can be derived from the total.


def find_hidden_margins(grid: Grid, min_group_size: int, already_hidden: Collection[Margin] = ()) -> set[Margin]:
    """Return the margins to hide, including those already hidden or hidden from the office."""
    grid = {cell: answers for cell, answers in grid.items() if answers}
    hidden_from_office = _hide_small_margins(grid, MIN_ANSWERS, already_hidden)
    if min_group_size == MIN_ANSWERS:
        return hidden_from_office
    return _hide_small_margins(grid, min_group_size, hidden_from_office)


def sum_margins(cells: Mapping[tuple[Origin, Gender], Share]) -> dict[Margin, Share]:
    """Sum the cells in total, per gender and per initiative."""
    sums: dict[Margin, Share] = {}
    for (origin, gender), share in cells.items():
        for margin in (Gender.ALL, gender, origin):
            sums[margin] = sums[margin] + share if margin in sums else share
    return sums


def hide_unanimous(
    cells: Mapping[tuple[Origin, Gender], Share], min_group_size: int, already_hidden: Collection[Margin] = ()
) -> set[Margin]:
    """Return the margins to hide for small groups, and those that reveal every answer.

    The whole less the margins that are shown is a result too, so it must not be unanimous either.
    """
    grid, sums = {cell: share.whole for cell, share in cells.items()}, sum_margins(cells)

    def reveals_answers(share: Share) -> bool:
        return is_unanimous(share.part, share.whole, min_group_size)

    everybody = sums.get(Gender.ALL, Share())
    if everybody.part == everybody.whole and not reveals_answers(everybody):  # its parts add nothing to it
        return find_hidden_margins(grid, min_group_size, already_hidden)
    sides = [
        [
            margin
            for margin, share in sums.items()
            if share.whole and margin is not Gender.ALL and isinstance(margin, kind)
        ]
        for kind in (Origin, Gender)
    ]
    hidden_margins = {*already_hidden, *(margin for margin, share in sums.items() if reveals_answers(share))}
    while Gender.ALL not in (hidden_margins := find_hidden_margins(grid, min_group_size, hidden_margins)):
        revealing_sides = (
            side
            for side in sides
            if reveals_answers(sum((sums[margin] for margin in side if margin in hidden_margins), Share()))
        )
        side = next(revealing_sides, None)
        if side is None:
            break
        visible = [margin for margin in side if margin not in hidden_margins]
        hidden_margins.add(min(visible, key=lambda margin: sums[margin].whole, default=Gender.ALL))
    return hidden_margins


def _hide_small_margins(grid: Grid, min_group_size: int, already_hidden: Collection[Margin]) -> set[Margin]:
    """Return the small margins, and those that would reveal one by subtraction."""
    sizes: dict[Margin, int] = {Gender.ALL: sum(grid.values())}
    for (origin, gender), answers in grid.items():
        sizes[origin] = sizes.get(origin, 0) + answers
        sizes[gender] = sizes.get(gender, 0) + answers
    for margin in already_hidden:
        sizes.setdefault(margin, 0)
    origins: list[Margin] = [candidate for candidate in sizes if isinstance(candidate, Origin)]
    genders: list[Margin] = [margin for margin in sizes if margin != Gender.ALL and not isinstance(margin, Origin)]
    sums = [(Gender.ALL, genders), (Gender.ALL, origins)]
    hidden_margins = set(already_hidden)
    while True:
        hidden_margins = {
            key for key, size in hide_small_groups(sizes, sums, min_group_size, hidden_margins).items() if size is None
        }
        visible = [origin for origin in origins if origin not in hidden_margins]
        if not visible or not _cross_reveals_small_group(grid, hidden_margins, min_group_size):
            return hidden_margins
        hidden_margins.add(min(visible, key=sizes.__getitem__))


def _cross_reveals_small_group(grid: Grid, hidden_margins: Collection[Margin], min_group_size: int) -> bool:
    """Return whether subtracting genders from initiatives leaves a small group.

    Where an initiative has all the women and one man, its result less theirs is his answer.
    """
    rows: defaultdict[Margin | str, defaultdict[Margin | str, int]] = defaultdict(lambda: defaultdict(int))
    for (origin, gender), answers in grid.items():
        row = rows[_TOGETHER if origin in hidden_margins else origin]
        row[_TOGETHER if gender in hidden_margins else gender] += answers
    columns = {column for row in rows.values() for column in row}
    totals = [(row, sum(row.values())) for row in rows.values()]
    # There are at most three columns, so any part of them is one column or all but one.
    return any(
        is_small(sum(min(row[column], total - row[column]) for row, total in totals), min_group_size)
        for column in columns
    )
