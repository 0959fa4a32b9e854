"""Decide which results of a question must be hidden (rule SMALL). Pure.

The answers form a grid of initiatives and genders. Only its margins are ever printed.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping
from typing import NamedTuple

from app.funding.figures.domain import Gender
from app.funding.figures.domain.display import hide_small_groups, is_small, is_unanimous
from app.reporting.indicators.domain import FEWEST, Share


class Origin(NamedTuple):
    """An initiative, or without a name none in particular."""

    name: str = ""


Margin = Gender | Origin  # Gender.ALL stands for everybody
Grid = Mapping[tuple[Origin, Gender], int]
_TOGETHER = "hidden"  # hidden margins can be worked out as one, from the whole


def hidden(grid: Grid, least: int, already: Collection[Margin] = ()) -> set[Margin]:
    """Return the margins to hide, including those already hidden or hidden from the office."""
    grid = {cell: answers for cell, answers in grid.items() if answers}
    from_office = _hidden(grid, FEWEST, already)
    return from_office if least == FEWEST else _hidden(grid, least, from_office)


def sum_margins(cells: Mapping[tuple[Origin, Gender], Share]) -> dict[Margin, Share]:
    sums: dict[Margin, Share] = {}
    for (place, gender), share in cells.items():
        for margin in (Gender.ALL, gender, place):
            sums[margin] = sums[margin] + share if margin in sums else share
    return sums


def hide_unanimous(
    cells: Mapping[tuple[Origin, Gender], Share], least: int, already: Collection[Margin] = ()
) -> set[Margin]:
    """Return the margins to hide for small groups, and those that reveal every answer.

    The whole less the margins that are shown is a result too, so it must not be unanimous either.
    """
    grid, sums = {cell: share.whole for cell, share in cells.items()}, sum_margins(cells)

    def tells(share: Share) -> bool:
        return is_unanimous(share.part, share.whole, least)

    everybody = sums.get(Gender.ALL, Share())
    if everybody.part == everybody.whole and not tells(everybody):  # its parts add nothing to it
        return hidden(grid, least, already)
    sides = [
        [
            margin
            for margin, share in sums.items()
            if share.whole and margin is not Gender.ALL and isinstance(margin, kind)
        ]
        for kind in (Origin, Gender)
    ]
    gone = {*already, *(margin for margin, share in sums.items() if tells(share))}
    while Gender.ALL not in (gone := hidden(grid, least, gone)):
        rests = (
            side
            for side in sides
            if tells(sum((sums[margin] for margin in side if margin in gone), Share()))
        )
        side = next(rests, None)
        if side is None:
            break
        shown = [margin for margin in side if margin not in gone]
        gone.add(min(shown, key=lambda margin: sums[margin].whole, default=Gender.ALL))
    return gone


def _hidden(grid: Grid, least: int, already: Collection[Margin]) -> set[Margin]:
    sizes: dict[Margin, int] = {Gender.ALL: sum(grid.values())}
    for (place, gender), answers in grid.items():
        sizes[place] = sizes.get(place, 0) + answers
        if gender != Gender.ALL:
            sizes[gender] = sizes.get(gender, 0) + answers
    for margin in already:
        sizes.setdefault(margin, 0)
    places: list[Margin] = [one for one in sizes if isinstance(one, Origin)]
    genders: list[Margin] = [
        margin for margin in sizes if margin != Gender.ALL and not isinstance(margin, Origin)
    ]
    sums = [(Gender.ALL, genders), (Gender.ALL, places)]
    gone = set(already)
    while True:
        gone = {key for key, n in hide_small_groups(sizes, sums, least, gone).items() if n is None}
        shown = [place for place in places if place not in gone]
        if not shown or not _cross(grid, gone, least):
            return gone
        gone.add(min(shown, key=sizes.__getitem__))


def _cross(grid: Grid, gone: Collection[Margin], least: int) -> bool:
    """Return whether subtracting genders from initiatives leaves a small group.

    Where an initiative has all the women and one man, its result less theirs is his answer.
    """
    rows: defaultdict[Margin | str, defaultdict[Margin | str, int]] = defaultdict(
        lambda: defaultdict(int)
    )
    for (place, gender), answers in grid.items():
        row = rows[_TOGETHER if place in gone else place]
        row[_TOGETHER if gender in gone else gender] += answers
    columns = {column for row in rows.values() for column in row}
    totals = [(row, sum(row.values())) for row in rows.values()]
    # There are at most three columns, so any part of them is one column or all but one.
    return any(
        is_small(sum(min(row[column], total - row[column]) for row, total in totals), least)
        for column in columns
    )
