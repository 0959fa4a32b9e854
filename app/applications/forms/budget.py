"""The form of the budget, whose rows and columns are added, taken away and moved.

The posted values are moved, not the fields: what cannot be read yet moves along as it was typed.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from werkzeug.datastructures import MultiDict
from wtforms import FieldList, FormField

from app.applications.domain.answering import read_answers
from app.applications.domain.budget import (
    FINANCING_FORMS,
    ApplicationBudget,
    budget_of,
    payer_of,
    payer_words,
)
from app.applications.domain.form import COST_CATEGORIES, Answers, Section, cost_kinds
from app.applications.domain.refusals import Path
from app.applications.forms.section import ListChoice, RowForm, SectionForm, mark_optional
from app.kernel.forms import LONG_TEXT, Money, Text

Posted = MultiDict[str, str]
_STEPS = {"up": -1, "down": 1}


def act_on_rows(posted: Posted, act: str, tables: Sequence[str]) -> Posted | None:
    """Do what a button asks ("goals:add", "goals:remove:3", "goals:up:3"); None for other acts.

    ``tables`` are the names of the lists that the page has; rows count from 0.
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
        # Only that the row is there is said; its columns are empty.
        moved.add(f"{name}-{len(indices)}-new", "")
    return moved


def _order(what: str, count: int, at: int) -> list[int] | None:
    """Return the old places in their new order; None when there is nothing to do."""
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
    """Return the numbers of the rows of a list that were posted, in order."""
    prefix = f"{name}-"
    heads = {key[len(prefix) :].split("-")[0] for key in posted if key.startswith(prefix)}
    return sorted(int(head) for head in heads if head.isdecimal())


def renumbered(posted: Posted, name: str, number_of: Callable[[int], int | None]) -> Posted:
    """Return what was posted with other row numbers in one list; None takes a row away."""
    prefix = f"{name}-"
    found: Posted = MultiDict()
    for key, value in posted.items(multi=True):
        head, dash, rest = key[len(prefix) :].partition("-")
        if not key.startswith(prefix) or not head.isdecimal():
            found.add(key, value)
        elif (number := number_of(int(head))) is not None:
            found.add(f"{prefix}{number}{dash}{rest}", value)
    return found


class CostRow(RowForm):
    """One row of costs: an amount for each period."""

    category = ListChoice("Slag", COST_CATEGORIES)
    text = Text("Vad kostnaden är", limit=LONG_TEXT)
    financier = Text("Betalas av", limit=LONG_TEXT)
    amounts = FieldList(Money("Belopp"), "Belopp")


class PayerRow(RowForm):
    """Somebody else who pays."""

    financier = Text("Finansiär", limit=LONG_TEXT)
    form = ListChoice("Form", FINANCING_FORMS)
    ore = Money("Belopp")


class YearRow(RowForm):
    """What is applied for in one calendar year."""

    year = Text("År", limit=LONG_TEXT)
    ore = Money("Belopp")


class BudgetForm(SectionForm):
    """The whole budget."""

    periods = FieldList(Text("Period", limit=LONG_TEXT), "Perioder")
    costs = FieldList(FormField(CostRow), "Kostnader")
    financing = FieldList(FormField(PayerRow), "Finansiering")
    applied = FieldList(FormField(YearRow), "Söks av förbundet")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        _square(self)

    def tables(self) -> list[str]:
        """Return the names of the lists of rows."""
        return ["periods", "costs", "financing", "applied"]

    def content(self) -> dict[str, Any]:
        """Return what was typed; amounts by the names of the periods as they were typed."""
        periods = [field.data or "" for field in self.periods.entries]
        return {
            "periods": periods,
            "costs": [_cost(row.form, periods) for row in self.costs.entries],
            "financing": [dict(row.form.data) for row in self.financing.entries],
            "applied": [dict(row.form.data) for row in self.applied.entries],
        }

    def field_at(self, path: Path) -> Any:
        """Return the field of an answer; amounts are known by their period's name."""
        names = [field.data or "" for field in self.periods.entries]
        steps = [
            names.index(step) if "amounts" in path[:at] and step in names else step
            for at, step in enumerate(path)
        ]
        return super().field_at(tuple(steps))

    def counted(self) -> ApplicationBudget:
        """Return the sums of what is typed now, right or wrong."""
        return budget_of(read_answers(self.page, self.content())[0])

    def column_sums(self) -> list[int]:
        """Return öre by period, in the order of the columns."""
        rows = [entry.form["amounts"].data for entry in self.costs.entries]
        return [sum(ore or 0 for ore in column) for column in zip(*rows, strict=True)] or [
            0 for _ in self.periods.entries
        ]


def _cost(row: Any, periods: Sequence[str]) -> dict[str, Any]:
    amounts: dict[str, int] = {}
    for name, field in zip(periods, row["amounts"].entries, strict=False):
        if field.data is not None:
            amounts[name] = amounts.get(name, 0) + field.data
    texts = {"category": row["category"].data, "text": row["text"].data}
    return {**texts, "financier": payer_of(row["financier"].data or ""), "amounts": amounts}


def _square(form: BudgetForm) -> None:
    """Give every row of costs as many amounts as there are periods, and the other way."""
    rows: list[Any] = [entry.form["amounts"] for entry in form.costs.entries]
    lists: list[Any] = [form.periods, *rows]
    columns = max(len(fields.entries) for fields in lists)
    for fields in lists:
        while len(fields.entries) < columns:
            fields.append_entry()


def moved_form(form: SectionForm, posted: Posted, act: str) -> SectionForm | None:
    """Return the form with a row or a period added, taken away or moved; None for other acts."""
    moved = act_on_rows(posted, act, form.tables())
    if moved is None:
        return None
    if act.startswith("periods:remove:"):
        moved = _without_amounts(moved, int(act.rpartition(":")[2]))
    fresh = type(form)(formdata=moved)
    mark_optional(fresh)
    return fresh


def _without_amounts(posted: Posted, at: int) -> Posted:
    """Take away the amounts of a period in every row of costs."""

    def number_of(number: int) -> int | None:
        return None if number == at else number - (number > at)

    for row in row_numbers(posted, "costs"):
        posted = renumbered(posted, f"costs-{row}-amounts", number_of)
    return posted


def budget_form(page: Section, answers: Answers, version: int, initiative: Answers) -> BudgetForm:
    """Return the form filled from stored answers, or from what was posted.

    ``initiative`` gives the years that an empty budget begins with.
    """
    form: BudgetForm = _class_of(page)(data=_typed(answers, _years(initiative)))
    if not form.is_submitted():
        form.began_from(answers, version)
    return form


def _class_of(page: Section) -> type[BudgetForm]:
    category = _instead_of(CostRow.category, ListChoice("Slag", cost_kinds(page)))
    row = type("OwnCostRow", (CostRow,), {"category": category})
    costs = _instead_of(BudgetForm.costs, FieldList(FormField(row), "Kostnader"))
    return type("PageForm", (BudgetForm,), {"page": page, "costs": costs})


def _instead_of(field: Any, other: Any) -> Any:
    """Return the other field in the first one's place, by which WTForms orders them."""
    other.creation_counter = field.creation_counter
    return other


def _years(initiative: Answers) -> list[str]:
    first, last = initiative.get("starts_on"), initiative.get("ends_on")
    if not first or not last:
        return [""]
    years = range(int(first[:4]), int(last[:4]) + 1)
    return [str(year) for year in years][:_MOST_YEARS]


_MOST_YEARS = 6


def _typed(answers: Answers, years: Sequence[str]) -> dict[str, Any]:
    budget = budget_of(answers)
    periods = list(budget.periods) or list(years)
    empty_cost: Mapping[str, Any] = {"amounts": [None for _ in periods]}
    return {
        "periods": periods,
        "costs": [_typed_cost(cost, periods) for cost in budget.costs] or [empty_cost],
        "financing": [asdict(one) for one in budget.financing] or [{}],
        "applied": [{"year": str(year), "ore": ore} for year, ore in sorted(budget.applied.items())]
        or [{"year": year, "ore": None} for year in years],
    }


def _typed_cost(cost: Any, periods: Sequence[str]) -> dict[str, Any]:
    amounts = [cost.amounts.get(period) for period in periods]
    return asdict(cost) | {"financier": payer_words(cost.financier), "amounts": amounts}
