"""Format figures for display: shares with their wholes, and small groups hidden. Pure."""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from typing import TypeVar

from app.kernel.core.money import NBSP

K = TypeVar("K", bound=Hashable)
HIDDEN = "dolt"


def number(value: int | None) -> str:
    """Format "1 250"; None is a hidden group."""
    return HIDDEN if value is None else f"{value:,}".replace(",", NBSP).replace("-", "−")


def percent(part: int, whole: int) -> int:
    """Compute a whole percentage, rounding halves up."""
    return (200 * part + whole) // (2 * whole)


def share(part: int, whole: int, of: str) -> str:
    """Format "28 av 92 avslutade (30 %)": never a percentage alone (rule SHARE)."""
    words = f"{number(part)} av {number(whole)} {of}"
    return f"{words} ({percent(part, whole)}{NBSP}%)" if whole else words


def change(now: int, before: int) -> str:
    """Format "−23 %": the change as a share of the earlier value."""
    sign = "−" if now < before else "+" if now > before else "±"
    return f"{sign}{percent(abs(now - before), before)}{NBSP}%"


def why_hidden(least: int) -> str:
    """Return the note under a table that explains why small groups are hidden."""
    return (
        f"Där det står ”{HIDDEN}” är gruppen mindre än {least} personer, eller så skulle talet "
        "röja en sådan grupp."
    )


def is_small(count: int, least: int) -> bool:
    """Return whether a group is too small to show (rule SMALL); zero is not."""
    return 0 < count < least


def is_unanimous(part: int, whole: int, least: int) -> bool:
    """Return whether a share reveals the same fact about everyone in it (rule SMALL).

    "None of them" always does. "All of them" is allowed from twice ``min_group_size``, or the best
    results could never be reported. A minimum of one or zero hides nothing.
    """
    return least > 1 and whole > 0 and (part == 0 or part == whole < 2 * least)


def reveals_persons(part: int, whole: int, least: int) -> bool:
    """Return whether a share singles out a few people, or reveals all (rule SMALL)."""
    sides = (part, whole - part)
    return any(is_small(side, least) for side in sides) or is_unanimous(part, whole, least)


def without_small(
    cells: Mapping[K, int],
    sums: Sequence[tuple[K, Sequence[K]]],
    least: int,
    telling: Iterable[K] = (),
) -> dict[K, int | None]:
    """Hide small groups, and any cells from which they could be derived (rule SMALL).

    ``sums`` holds each whole with its parts. No sum is left with a single unknown, or with hidden
    parts that together are a small group. Zeros are shown, except those in ``also_hidden``.
    """
    hidden = {key for key, value in cells.items() if is_small(value, least)}.union(telling)
    before = 0
    while len(hidden) > before:
        before = len(hidden)
        for whole, parts in sums:
            gone = [cells[key] for key in parts if key in hidden]
            revealed = not gone if whole in hidden else len(gone) == 1 or is_small(sum(gone), least)
            if revealed:
                shown = [key for key in parts if cells[key] and key not in hidden]
                hidden.add(min(shown, key=cells.__getitem__, default=whole))
    return {key: None if key in hidden else value for key, value in cells.items()}
