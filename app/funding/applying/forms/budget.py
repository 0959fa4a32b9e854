"""The form of the budget."""

from collections.abc import Mapping, Sequence
from dataclasses import asdict
from typing import Any

from wtforms import FieldList, FormField

from app.funding.applications.domain.answers import MAX_PERIODS, parse_answers
from app.funding.applications.domain.budget import (
    FINANCING_FORMS,
    ApplicationBudget,
    format_financier_input,
    parse_financier,
    read_budget,
)
from app.funding.applications.domain.error_messages import Path
from app.funding.applications.domain.form import COST_CATEGORIES, Answers, Section, get_cost_categories
from app.funding.applications.forms.section import DropdownField, RowForm, SectionForm
from app.kernel.database.wordings import Owner
from app.kernel.http.forms import MAX_TEXT_LENGTH, MoneyField, TextField


class CostRow(RowForm):
    """One row of costs: an amount for each period."""

    category = DropdownField("Slag", COST_CATEGORIES)
    text = TextField("Beskrivning", limit=MAX_TEXT_LENGTH)
    financier = TextField("Betalas av", limit=MAX_TEXT_LENGTH)
    amounts = FieldList(MoneyField("Belopp"), "Belopp")

    @property
    def total_ore(self) -> int:
        return sum(ore or 0 for ore in self.amounts.data)


class PayerRow(RowForm):
    """One row of financing from another financier."""

    financier = TextField("Finansiär", limit=MAX_TEXT_LENGTH)
    form = DropdownField("Form", FINANCING_FORMS)
    ore = MoneyField("Belopp")


class YearRow(RowForm):
    """What is applied for in one calendar year."""

    year = TextField("År", limit=MAX_TEXT_LENGTH)
    ore = MoneyField("Belopp")


class BudgetForm(SectionForm):
    """The whole budget."""

    periods = FieldList(TextField("Period", limit=MAX_TEXT_LENGTH), "Perioder")
    costs = FieldList(FormField(CostRow), "Kostnader")
    financing = FieldList(FormField(PayerRow), "Finansiering")
    applied = FieldList(FormField(YearRow), "Söks av förbundet")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        _pad_columns(self)

    def tables(self) -> list[str]:
        """Return the names of the lists of rows."""
        return ["periods", "costs", "financing", "applied"]

    def content(self) -> dict[str, Any]:
        """Return the entered budget, with amounts keyed by the entered period names."""
        periods = [field.data or "" for field in self.periods.entries]
        return {
            "periods": periods,
            "costs": [_read_cost_row(row.form, periods) for row in self.costs.entries],
            "financing": [dict(row.form.data) for row in self.financing.entries],
            "applied": [dict(row.form.data) for row in self.applied.entries],
        }

    def find_field(self, path: Path) -> Any:
        """Return the field at an answer's path, where amounts are keyed by period name."""
        names = [field.data or "" for field in self.periods.entries]
        steps = [
            names.index(step) if "amounts" in path[:index] and step in names else step
            for index, step in enumerate(path)
        ]
        return super().find_field(tuple(steps))

    def to_budget(self) -> ApplicationBudget:
        """Convert the current input to a budget, even if it has errors."""
        return read_budget(parse_answers(self.page, self.content())[0])

    def column_sums(self) -> list[int]:
        """Return öre by period, in the order of the columns."""
        rows = [entry.form["amounts"].data for entry in self.costs.entries]
        return [sum(ore or 0 for ore in column) for column in zip(*rows, strict=True)] or [
            0 for _ in self.periods.entries
        ]


def _read_cost_row(row: Any, periods: Sequence[str]) -> dict[str, Any]:
    amounts: dict[str, int] = {}
    for name, field in zip(periods, row["amounts"].entries, strict=False):
        if field.data is not None:
            amounts[name] = amounts.get(name, 0) + field.data
    texts = {"category": row["category"].data, "text": row["text"].data}
    return {**texts, "financier": parse_financier(row["financier"].data or ""), "amounts": amounts}


def _pad_columns(form: BudgetForm) -> None:
    """Pad the periods and each cost row's amounts to the same number of columns."""
    rows: list[Any] = [entry.form["amounts"] for entry in form.costs.entries]
    field_lists: list[Any] = [form.periods, *rows]
    columns = max(len(fields.entries) for fields in field_lists)
    for fields in field_lists:
        while len(fields.entries) < columns:
            fields.append_entry()


def build_budget_form(page: Section, answers: Answers, version: int, initiative: Answers, owner: Owner) -> BudgetForm:
    """Return the form filled from stored answers, or from what was posted.

    ``initiative`` gives the years that an empty budget begins with.
    """
    form: BudgetForm = _build_form_class(page)(
        data=_to_form_data(answers, _list_default_years(initiative)), owner_id=None
    )
    form.wording_owner = owner
    if not form.is_submitted():
        form.set_baseline(answers, version)
    return form


def _build_form_class(page: Section) -> type[BudgetForm]:
    category = _keep_field_order(CostRow.category, DropdownField("Slag", get_cost_categories(page)))
    row = type("OwnCostRow", (CostRow,), {"category": category})
    costs = _keep_field_order(BudgetForm.costs, FieldList(FormField(row), "Kostnader"))
    return type("PageForm", (BudgetForm,), {"page": page, "costs": costs})


def _keep_field_order(field: Any, replacement: Any) -> Any:
    """Give the replacement the original's creation counter, by which WTForms orders."""
    replacement.creation_counter = field.creation_counter
    return replacement


def _list_default_years(initiative: Answers) -> list[str]:
    """List the initiative's years, as many as a budget can have; one blank if dates are missing."""
    starts_on, ends_on = initiative.get("starts_on"), initiative.get("ends_on")
    if not starts_on or not ends_on:
        return [""]
    years = range(int(starts_on[:4]), int(ends_on[:4]) + 1)
    return [str(year) for year in years][:MAX_PERIODS]


def _to_form_data(answers: Answers, years: Sequence[str]) -> dict[str, Any]:
    budget = read_budget(answers)
    periods = list(budget.periods) or list(years)
    empty_cost: Mapping[str, Any] = {"amounts": [None for _ in periods]}
    return {
        "periods": periods,
        "costs": [_cost_to_form_data(cost, periods) for cost in budget.costs] or [empty_cost],
        "financing": [asdict(contribution) for contribution in budget.financing] or [{}],
        "applied": [{"year": str(year), "ore": ore} for year, ore in sorted(budget.applied.items())]
        or [{"year": year, "ore": None} for year in years],
    }


def _cost_to_form_data(cost: Any, periods: Sequence[str]) -> dict[str, Any]:
    amounts = [cost.amounts.get(period) for period in periods]
    return asdict(cost) | {"financier": format_financier_input(cost.financier), "amounts": amounts}
