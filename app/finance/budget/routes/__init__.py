"""The Ekonomi pages: a year's table and its rows, and helpers shared by the year pages."""

from collections.abc import Callable
from dataclasses import replace
from functools import cached_property
from typing import Any

from flask import Blueprint, flash, render_template, request, url_for

from app.finance.activities.queries import read_activities
from app.finance.budget import queries
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET
from app.finance.budget.forms import ForecastForm, Sent, TieForm
from app.finance.budget.services import following_up
from app.finance.ledger.queries import Sources, read_outlook
from app.funding.figures.services import render_workbook
from app.funding.ledger.domain import Stage
from app.funding.ledger.domain.activities import Activity, label_activities
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import ViewResponse, download_xlsx, flash_and_redirect, year_tabs


def of_year(endpoint: str, year: int) -> dict[str, Any]:
    """Build the template context of a year page: year tabs, and whether the user may edit."""
    years = queries.years(db.session(), queries.known_year(year))
    tabs = year_tabs(years, year, endpoint)
    return {"year": year, "years": tabs, "handles": require_actor().may(HANDLE_BUDGET)}


def press(
    done: str, service: Callable[..., object], *, versioned: bool = True, **given: Any
) -> None:
    """Run the service behind a button, and flash its success message or its errors."""
    form = VersionForm()
    version = {"version": form.expected_version} if versioned else {}
    if form.run_service(service, actor=require_actor(), **version, **given):
        flash(done, "success")
    form.flash_errors()


pages = Blueprint("outlook", __name__, url_prefix="/ekonomi")
_ROW = "/<int:year>/rader/<key>"


@pages.get("")
@requires(SEE_BUDGET)
def index() -> ViewResponse:
    """Show the financial overview of the current year."""
    return year(clock.today().year)


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> ViewResponse:
    """Show a year's budget, outcome and forecast in one table."""
    session, around = db.session(), of_year("outlook.year", year)
    money = Sources.read(session, year - 1, year)
    found, rows = money.outlook(year), url_for("outlook.row", year=year, key="-").removesuffix("-")
    return render_template(
        "finance/budget/outlook.html",
        found=found,
        money=found.table(lambda row, column: f"{rows}{row}#{column}"),
        hindsight=money.hindsight(year),
        unknown=found.paid_unknown,
        **around,
    )


@pages.get(_ROW)
@requires(SEE_BUDGET)
def row(year: int, key: str) -> ViewResponse:
    """Show the amounts that make up each cell of a row in the year's table."""
    return _Row(year, key).page()


@pages.post(_ROW)
@requires(HANDLE_BUDGET)
def tie(year: int, key: str) -> ViewResponse:
    """Join a budget row to the initiative that it is the same as, or separate them."""
    shown = _Row(year, key)
    form, item = shown.tie_form(request.form), db.or_404(shown.budgeted)
    other = {activity.key: activity for activity in shown.others}.get(form.same_as.data)
    if form.validate_on_submit() and form.run_service(
        following_up.join, actor=require_actor(), year=year, item=item, other=other
    ):
        how = f"ihop med {shown.whole.labels.get(other, other.name)}" if other else "för sig"
        message = f"Budgetens rad {item.name} räknas {how} från och med {year}."
        return flash_and_redirect(message, ".year", year=year)
    return shown.page(tie=form)


@pages.post(f"{_ROW}/prognos")
@requires(HANDLE_BUDGET)
def expect(year: int, key: str) -> ViewResponse:
    """Save or clear the office's own forecast for a row."""
    shown = _Row(year, key)
    entry, form = db.or_404(shown.row.entry), shown.forecast_form(request.form)
    if form.run_on_submit(following_up.expect, year=year, row=entry):
        return flash_and_redirect(f"Prognosen för {entry.label} är sparad.", ".year", year=year)
    return shown.page(forecast=form)


class _Row:
    """The page of one row in a year's table, with its join form and forecast form."""

    def __init__(self, year: int, key: str) -> None:
        self.whole = read_outlook(db.session(), queries.known_year(year))
        shown = next((row for row in self.whole.sums if row.key == key and row.parts), None)
        if shown is None:
            raise NotFound("Raden har inga belopp det året.")
        self.row = shown
        items = self.whole.plan.amounts if self.whole.plan and shown.entry else ()
        own = (item for item in items if shown.entry and item.is_same(shown.entry.item))
        # The own project in the budget that this row counts, which can be joined or parted.
        self.budgeted = next(
            (item for item in own if item.activity and item.activity.project_id), None
        )

    @cached_property
    def partner(self) -> Activity | None:
        activity = self.budgeted.activity if self.budgeted else None
        project_id = (activity and activity.project_id) or 0
        return read_activities(db.session()).find_partner(project_id, self.whole.year)

    @property
    def others(self) -> list[Activity]:
        return [*filter(None, [self.partner]), *self.whole.unbudgeted]

    def tie_form(self, sent: Sent = None) -> TieForm:
        form = TieForm(sent, data={"same_as": self.partner.key if self.partner else ""})
        own = self.budgeted.activity if self.budgeted else None
        labels = label_activities([*self.others, *filter(None, [own])])
        form.same_as.choices = {"": "Ingen annan"} | {
            other.key: labels[other] for other in self.others
        }
        return form

    def forecast_form(self, sent: Sent = None) -> ForecastForm:
        judged = self.row.entry.of(Stage.OFFICE_ESTIMATE) if self.row.entry else ()
        ore, why = (judged[-1].ore, judged[-1].text) if judged else (None, "")
        return ForecastForm(sent, data={"ore": ore, "why": why})

    def page(
        self, tie: TieForm | None = None, forecast: ForecastForm | None = None
    ) -> ViewResponse:
        """Render the row's page, showing the given forms with their errors."""
        entry, handles = self.row.entry, require_actor().may(HANDLE_BUDGET)
        ties, expects = tie or self.tie_form(), forecast or self.forecast_form()
        expects.why.flags.optional = False  # required, except when the forecast is cleared
        return (tie or expects).render(
            "finance/budget/row.html",
            year=self.whole.year,
            row=self.row,
            whole=self.whole,
            budgeted=self.budgeted,
            ties=handles and self.budgeted and self.others and ties,
            expects=handles and entry and not self.whole.closed and expects,
        )


@pages.get("/<int:year>/budgetuppfoljning.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int) -> ViewResponse:
    """Download the year's table as Excel, with the underlying amounts on a second sheet."""
    money = Sources.read(db.session(), year - 1, queries.known_year(year))
    found = money.outlook(year)
    title, table = f"Budgetuppföljning {year}", found.table()
    remark = " ".join([found.sources, table.remark, money.hindsight(year)]).strip()
    tables = replace(table, caption=title, remark=remark), found.grounds
    return download_xlsx(render_workbook(title, tables), title)
