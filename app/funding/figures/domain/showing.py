"""How figures are shown: shares with their wholes, and no small groups. Pure."""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from typing import TypeVar

from app.kernel.core.money import NBSP

K = TypeVar("K", bound=Hashable)
HIDDEN = "dolt"


def number(value: int | None) -> str:
    """Write "1 250"; None is a group that is hidden."""
    return HIDDEN if value is None else f"{value:,}".replace(",", NBSP).replace("-", "−")


def percent(part: int, whole: int) -> int:
    """Return whole per cent, a half upwards."""
    return (200 * part + whole) // (2 * whole)


def share(part: int, whole: int, of: str) -> str:
    """Write "28 av 92 avslutade (30 %)": never per cent without its whole (rule SHARE)."""
    words = f"{number(part)} av {number(whole)} {of}"
    return f"{words} ({percent(part, whole)}{NBSP}%)" if whole else words


def change(now: int, before: int) -> str:
    """Write "−23 %": the change as a share of what was before."""
    sign = "−" if now < before else "+" if now > before else "±"
    return f"{sign}{percent(abs(now - before), before)}{NBSP}%"


def why_hidden(least: int) -> str:
    """Return what stands under a table of persons where something is hidden."""
    return (
        f"Där det står ”{HIDDEN}” är gruppen mindre än {least} personer, eller så skulle talet "
        "röja en sådan grupp."
    )


def is_small(count: int, least: int) -> bool:
    """Tell whether a group is too small to show (rule SMALL). Nought is nobody."""
    return 0 < count < least


def is_unanimous(part: int, whole: int, least: int) -> bool:
    """Tell whether a share says the same of each one in its group (rule SMALL).

    "None of them" always does. "All of them" is let through from twice ``least``, or the best
    results could never be told. A ``least`` of one or nought hides nothing.
    """
    return least > 1 and whole > 0 and (part == 0 or part == whole < 2 * least)


def reveals_persons(part: int, whole: int, least: int) -> bool:
    """Tell whether a share of counted persons singles out a few, or tells of all (rule SMALL)."""
    sides = (part, whole - part)
    return any(is_small(side, least) for side in sides) or is_unanimous(part, whole, least)


def without_small(
    cells: Mapping[K, int],
    sums: Sequence[tuple[K, Sequence[K]]],
    least: int,
    telling: Iterable[K] = (),
) -> dict[K, int | None]:
    """Hide groups under ``least``, and what would let them be worked out (rule SMALL).

    ``sums`` holds each whole with its parts. No sum is left with a single unknown, or with hidden
    parts that are a small group together. Nought is nobody, and is shown, but for
    those that are ``telling``.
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
