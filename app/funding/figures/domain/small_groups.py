"""Format figures for display: shares with their wholes, and small groups hidden. Pure."""

from collections.abc import Hashable, Iterable, Mapping, Sequence

from app.kernel.core.money import NBSP

HIDDEN = "dolt"


def format_count(value: int | None) -> str:
    """Format "1 250"; None is a hidden group."""
    return HIDDEN if value is None else f"{value:,}".replace(",", NBSP).replace("-", "−")


def compute_percent(part: int, whole: int) -> int:
    """Compute a whole percentage, rounding halves up."""
    return (200 * part + whole) // (2 * whole)


def format_share(part: int, whole: int, of: str) -> str:
    """Format "28 av 92 avslutade (30 %)": never a percentage alone (rule SHARE)."""
    text = f"{format_count(part)} av {format_count(whole)} {of}"
    return f"{text} ({compute_percent(part, whole)}{NBSP}%)" if whole else text


def format_percent_change(now: int, before: int) -> str:
    """Format "−23 %": the change as a share of the earlier value."""
    sign = "−" if now < before else "+" if now > before else "±"
    return f"{sign}{compute_percent(abs(now - before), before)}{NBSP}%"


def describe_hidden_groups(min_group_size: int) -> str:
    """Return the note under a table that explains why small groups are hidden."""
    return (
        f"Där det står ”{HIDDEN}” är gruppen mindre än {min_group_size} personer, eller så "
        "skulle talet röja en sådan grupp eller hur det har gått för var och en."
    )


def is_small(count: int, min_group_size: int) -> bool:
    """Return whether a group is too small to show (rule SMALL); zero is not."""
    return 0 < count < min_group_size


def is_unanimous(part: int, whole: int, min_group_size: int) -> bool:
    """Return whether a share reveals the same fact about everyone in it (rule SMALL).

    "None of them" always does. "All of them" is allowed from twice ``min_group_size``, or the best
    results could never be reported. A minimum of one or zero hides nothing.
    """
    return min_group_size > 1 and whole > 0 and (part == 0 or part == whole < 2 * min_group_size)


def reveals_persons(part: int, whole: int, min_group_size: int) -> bool:
    """Return whether a share singles out a few people, or reveals all (rule SMALL)."""
    sides = (part, whole - part)
    return any(is_small(side, min_group_size) for side in sides) or is_unanimous(part, whole, min_group_size)


def hide_small_groups[K: Hashable](
    cells: Mapping[K, int], sums: Sequence[tuple[K, Sequence[K]]], min_group_size: int, also_hidden: Iterable[K] = ()
) -> dict[K, int | None]:
    """Hide small groups, and any cells from which they could be derived (rule SMALL).

    ``sums`` holds each whole with its parts. No sum is left with a single unknown, or with hidden
    parts that together are a small group. Zeros are shown, except those in ``also_hidden``.
    """
    hidden = {key for key, value in cells.items() if is_small(value, min_group_size)}.union(also_hidden)
    previous_count = 0
    while len(hidden) > previous_count:
        previous_count = len(hidden)
        for whole, parts in sums:
            hidden_values = [cells[key] for key in parts if key in hidden]
            revealed = (
                not hidden_values
                if whole in hidden
                else len(hidden_values) == 1 or is_small(sum(hidden_values), min_group_size)
            )
            if revealed:
                visible_keys = [key for key in parts if cells[key] and key not in hidden]
                hidden.add(min(visible_keys, key=cells.__getitem__, default=whole))
    return {key: None if key in hidden else value for key, value in cells.items()}
