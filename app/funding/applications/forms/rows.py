"""Add, remove and reorder the rows of a form's tables in posted data."""

from collections.abc import Callable, Sequence

from werkzeug.datastructures import MultiDict

from app.funding.applications.forms.section import SectionForm, mark_optional

Posted = MultiDict[str, str]
_STEPS = {"up": -1, "down": 1}


def act_on_rows(posted: Posted, act: str, tables: Sequence[str]) -> Posted | None:
    """Apply a row button ("goals:add", "goals:up:3") to posted data; None for others.

    ``tables`` are the names of the page's row lists; rows count from 0.
    """
    name, _, rest = act.partition(":")
    what, _, number = rest.partition(":")
    if name not in tables:
        return None
    indices = row_numbers(posted, name)
    order = _order(what, len(indices), int(number) if number.isdecimal() else -1)
    if order is None:
        return None
    numbers = {indices[old]: new for new, old in enumerate(order) if old < len(indices)}
    moved = renumbered(posted, name, numbers.get)
    if what == "add":
        # A marker key creates the row; its columns are empty.
        moved.add(f"{name}-{len(indices)}-new", "")
    return moved


def _order(what: str, count: int, at: int) -> list[int] | None:
    """Return the old row indices in their new order; None for an invalid action."""
    order = list(range(count))
    if what == "add":
        return order
    if not 0 <= at < count or what not in {"remove", *_STEPS}:
        return None
    row = order.pop(at)
    if what in _STEPS:
        order.insert(max(0, at + _STEPS[what]), row)
    return order


def row_numbers(posted: Posted, name: str) -> list[int]:
    """List the posted row numbers of a table, in order."""
    prefix = f"{name}-"
    heads = {key[len(prefix) :].split("-")[0] for key in posted if key.startswith(prefix)}
    return sorted(int(head) for head in heads if head.isdecimal())


def renumbered(posted: Posted, name: str, number_of: Callable[[int], int | None]) -> Posted:
    """Return posted data with one table's rows renumbered; a None number drops the row."""
    prefix = f"{name}-"
    found: Posted = MultiDict()
    for key, value in posted.items(multi=True):
        head, dash, rest = key[len(prefix) :].partition("-")
        if not key.startswith(prefix) or not head.isdecimal():
            found.add(key, value)
        elif (number := number_of(int(head))) is not None:
            found.add(f"{prefix}{number}{dash}{rest}", value)
    return found


def moved_form(form: SectionForm, posted: Posted, act: str) -> SectionForm | None:
    """Return the form with a row or period added, removed or moved; None for other actions."""
    moved = act_on_rows(posted, act, form.tables())
    if moved is None:
        return None
    if act.startswith("periods:remove:"):
        moved = _without_amounts(moved, int(act.rpartition(":")[2]))
    fresh = type(form)(formdata=moved)
    mark_optional(fresh)
    return fresh


def _without_amounts(posted: Posted, at: int) -> Posted:
    """Remove one period's amounts from every posted cost row."""

    def number_of(number: int) -> int | None:
        return None if number == at else number - (number > at)

    for row in row_numbers(posted, "costs"):
        posted = renumbered(posted, f"costs-{row}-amounts", number_of)
    return posted
