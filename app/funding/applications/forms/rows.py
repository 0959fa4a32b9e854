"""Add, remove and reorder the rows of a form's tables in posted data."""

from collections.abc import Callable, Sequence

from werkzeug.datastructures import MultiDict

from app.funding.applications.forms.section import SectionForm, mark_optional
from app.kernel.http.forms import ProseField

Posted = MultiDict[str, str]
_STEPS = {"up": -1, "down": 1}


def apply_row_action(posted: Posted, action: str, tables: Sequence[str]) -> Posted | None:
    """Apply a row button ("goals:add", "goals:up:3") to posted data; None for others.

    ``tables`` are the names of the page's row lists; rows count from 0.
    """
    name, _, rest = action.partition(":")
    verb, _, number = rest.partition(":")
    if name not in tables:
        return None
    indices = list_row_numbers(posted, name)
    order = _compute_row_order(verb, len(indices), int(number) if number.isdecimal() else -1)
    if order is None:
        return None
    new_index_by_old = {indices[old]: new for new, old in enumerate(order) if old < len(indices)}
    updated = renumber_rows(posted, name, new_index_by_old.get)
    if verb == "add":
        # A marker key creates the row; its columns are empty.
        updated.add(f"{name}-{len(indices)}-new", "")
    return updated


def _compute_row_order(verb: str, count: int, index: int) -> list[int] | None:
    """Return the old row indices in their new order; None for an invalid action."""
    order = list(range(count))
    if verb == "add":
        return order
    if not 0 <= index < count or verb not in {"remove", *_STEPS}:
        return None
    row = order.pop(index)
    if verb in _STEPS:
        order.insert(max(0, index + _STEPS[verb]), row)
    return order


def list_row_numbers(posted: Posted, name: str) -> list[int]:
    """List the posted row numbers of a table, in order."""
    prefix = f"{name}-"
    index_texts = {key[len(prefix) :].split("-")[0] for key in posted if key.startswith(prefix)}
    return sorted(int(index_text) for index_text in index_texts if index_text.isdecimal())


def renumber_rows(posted: Posted, name: str, renumber: Callable[[int], int | None]) -> Posted:
    """Return posted data with one table's rows renumbered; a None number drops the row."""
    prefix = f"{name}-"
    updated: Posted = MultiDict()
    for key, value in posted.items(multi=True):
        index_text, dash, rest = key[len(prefix) :].partition("-")
        if not key.startswith(prefix) or not index_text.isdecimal():
            updated.add(key, value)
        elif (number := renumber(int(index_text))) is not None:
            updated.add(f"{prefix}{number}{dash}{rest}", value)
    return updated


def rebuild_form_after_row_action(form: SectionForm, posted: Posted, action: str) -> SectionForm | None:
    """Return the form with a row or period added, removed or moved; None for other actions."""
    updated = apply_row_action(posted, action, form.tables())
    if updated is None:
        return None
    if action.startswith("periods:remove:"):
        updated = _remove_period_amounts(updated, int(action.rpartition(":")[2]))
    stored_texts = {field.name: field.object_data for field in form if isinstance(field, ProseField)}
    new_form = type(form)(formdata=updated, data=stored_texts, owner_id=None)
    new_form.wording_owner = form.wording_owner
    mark_optional(new_form)
    return new_form


def _remove_period_amounts(posted: Posted, period_index: int) -> Posted:
    """Remove one period's amounts from every posted cost row."""

    def renumber(number: int) -> int | None:
        return None if number == period_index else number - (number > period_index)

    for row in list_row_numbers(posted, "costs"):
        posted = renumber_rows(posted, f"costs-{row}-amounts", renumber)
    return posted
