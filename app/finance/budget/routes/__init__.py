"""The Ekonomi pages: a year's table and its rows, and helpers shared by the year pages."""

from collections.abc import Callable
from dataclasses import replace
from functools import cached_property
from typing import Any

from flask import Blueprint, flash, render_template, request, url_for

from app.finance.activities.queries import read_activities
from app.finance.budget import queries
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET, ended_projects
from app.finance.budget.forms import ForecastForm, FormData, StandingForm, TieForm
from app.finance.budget.services import forecasts, standing_initiatives
from app.finance.ledger.queries import Sources, read_follow_up, read_outlook
from app.funding.figures.services import render_workbook
from app.funding.ledger.domain.activities import Activity, label_activities
from app.funding.ledger.domain.entries import Stage
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import ViewResponse, download_xlsx, flash_and_redirect, year_tabs


def build_year_context(endpoint: str, year: int) -> dict[str, Any]:
    """Build the template context of a year page: year tabs, and whether the user may edit."""
    years = queries.list_years(db.session(), queries.require_budget_year(year))
    tabs = year_tabs(years, year, endpoint)
    return {"year": year, "years": tabs, "may_manage": require_actor().may(HANDLE_BUDGET)}


def run_button_action(
    success_message: str, service: Callable[..., object], *, versioned: bool = True, **service_kwargs: Any
) -> None:
    """Run the service behind a button, and flash its success message or its errors."""
    form = VersionForm()
    version = {"version": form.expected_version} if versioned else {}
    if form.run_service(service, actor=require_actor(), **version, **service_kwargs):
        flash(success_message, "success")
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
    """Show how a year is going, and then its budget, outcome and forecast row by row."""
    year_context = build_year_context("outlook.year", year)
    follow_up = read_follow_up(db.session(), year)
    outlook = follow_up.standing.outlook
    open_plan = None if outlook.closed else outlook.plan
    row_url_prefix = url_for("outlook.row", year=year, key="-").removesuffix("-")
    return render_template(
        "finance/budget/outlook.html",
        outlook=outlook,
        standing=follow_up.standing,
        pace=follow_up.pace,
        history=follow_up.history,
        tables=outlook.list_tables(lambda row, column: f"{row_url_prefix}{row}#{column}"),
        hindsight=follow_up.sources.hindsight(year),
        unknown=outlook.paid_unknown,
        ended_warnings=ended_projects.list_warnings(open_plan, [year]) if open_plan else [],
        **year_context,
    )


@pages.get(_ROW)
@requires(SEE_BUDGET)
def row(year: int, key: str) -> ViewResponse:
    """Show the amounts that make up each cell of a row in the year's table."""
    return _RowPage(year, key).render()


@pages.post(_ROW)
@requires(HANDLE_BUDGET)
def tie(year: int, key: str) -> ViewResponse:
    """Join a budget row to the initiative that it is the same as, or separate them."""
    row_page = _RowPage(year, key)
    form, item = row_page.tie_form(request.form), db.or_404(row_page.budgeted)
    other_activity = {activity.key: activity for activity in row_page.joinable_activities}.get(form.same_as.data)
    is_standing = bool(form.is_standing.data) and other_activity in row_page.joinable_imports
    if form.validate_on_submit() and form.run_service(
        forecasts.join_budget_item,
        actor=require_actor(),
        year=year,
        item=item,
        other_activity=other_activity,
        is_standing=is_standing,
    ):
        join_text = "för sig"
        if other_activity:
            join_text = f"ihop med {row_page.whole.labels.get(other_activity, other_activity.name)}"
        message = f"Budgetens rad {item.name} räknas {join_text} från och med {year}."
        if is_standing:
            message += " Insatsen är stående, och budgeten är dess beslut."
        return flash_and_redirect(message, ".year", year=year)
    return row_page.render(tie=form)


@pages.post(f"{_ROW}/staende")
@requires(HANDLE_BUDGET)
def make_standing(year: int, key: str) -> ViewResponse:
    """Make a row's own project or imported grant a standing initiative."""
    row_page = _RowPage(year, key)
    activity, form = db.or_404(row_page.possibly_standing), row_page.standing_form(request.form)
    owner = form.owner.data if activity.project_id else ""
    if form.validate_on_submit() and (
        made_id := form.run_for_result(
            standing_initiatives.make_standing, actor=require_actor(), year=year, activity=activity, owner=owner
        )
    ):
        return flash_and_redirect(f"Insatsen är stående från {year}.", "followup.initiative", initiative_id=made_id)
    return row_page.render(stands=form)


@pages.post(f"{_ROW}/prognos")
@requires(HANDLE_BUDGET)
def expect(year: int, key: str) -> ViewResponse:
    """Save or clear the office's own forecast for a row."""
    row_page = _RowPage(year, key)
    entry, form = db.or_404(row_page.row.entry), row_page.forecast_form(request.form)
    if form.run_on_submit(forecasts.set_own_forecast, year=year, row=entry):
        return flash_and_redirect(f"Prognosen för {entry.label} är sparad.", ".year", year=year)
    return row_page.render(forecast=form)


class _RowPage:
    """The page of one row in a year's table, with its join form and forecast form."""

    def __init__(self, year: int, key: str) -> None:
        self.whole = read_outlook(db.session(), queries.require_budget_year(year))
        row = next((row for row in self.whole.sums if row.key == key and row.parts), None)
        if row is None:
            raise NotFound("Raden har inga belopp det året.")
        self.row = row
        items = self.whole.plan.amounts if self.whole.plan and row.entry else ()
        matching_items = (item for item in items if row.entry and item.is_same(row.entry.item))
        # The budget's own-project row behind this row, which can be joined or separated.
        self.budgeted = next((item for item in matching_items if item.activity and item.activity.project_id), None)

    @cached_property
    def partner(self) -> Activity | None:
        """The activity that the row's budgeted project is joined with, if any."""
        activity = self.budgeted.activity if self.budgeted else None
        project_id = (activity and activity.project_id) or 0
        return read_activities(db.session()).find_partner(project_id, self.whole.year)

    @property
    def joinable_activities(self) -> list[Activity]:
        return [*filter(None, [self.partner]), *self.whole.unbudgeted]

    @property
    def joinable_imports(self) -> list[Activity]:
        """The imported grants that would become standing by a join with this row, if nobody applies for it."""
        if self.partner or not (self.whole.plan and self.budgeted) or self.whole.plan.is_in_frame(self.budgeted):
            return []
        return [grant for grant in self.whole.unbudgeted if grant.is_registered and not grant.budgeted_from]

    @property
    def has_imported_namesake(self) -> bool:
        return any(row is self.row.entry and other in self.joinable_imports for row, other in self.whole.doubles)

    @property
    def possibly_standing(self) -> Activity | None:
        """The row's activity, if it is a budgeted own project or imported grant."""
        activity = self.row.entry.item.activity if self.row.entry and self.row.entry.budget else None
        if activity is None or activity.budgeted_from or activity.ends_before(self.whole.year):
            return None
        return activity if activity.project_id or activity.is_registered else None

    def standing_form(self, formdata: FormData = None) -> StandingForm:
        form = StandingForm(formdata)
        if db.require(self.possibly_standing).project_id:
            members = queries.list_members(db.session(), self.whole.year)
            form.owner.choices = {"": "Välj medlem"} | {member.name: member.name for member in members}
        else:
            del form.owner
        return form

    def tie_form(self, formdata: FormData = None) -> TieForm:
        form = TieForm(formdata, data={"same_as": self.partner.key if self.partner else ""})
        if formdata is None:  # a proposal and no stored value
            form.is_standing.data = self.has_imported_namesake
        own_activity = self.budgeted.activity if self.budgeted else None
        labels = label_activities([*self.joinable_activities, *filter(None, [own_activity])])
        form.same_as.choices = {"": "Ingen annan"} | {other.key: labels[other] for other in self.joinable_activities}
        return form

    def forecast_form(self, formdata: FormData = None) -> ForecastForm:
        estimates = self.row.entry.entries_at(Stage.OFFICE_ESTIMATE) if self.row.entry else ()
        ore, reason = (estimates[-1].ore, estimates[-1].text) if estimates else (None, "")
        return ForecastForm(formdata, data={"ore": ore, "why": reason})

    def render(
        self, tie: TieForm | None = None, forecast: ForecastForm | None = None, stands: StandingForm | None = None
    ) -> ViewResponse:
        """Render the row's page, showing the given forms with their errors."""
        entry, can_edit = self.row.entry, require_actor().may(HANDLE_BUDGET)
        join_form, estimate_form = tie or self.tie_form(), forecast or self.forecast_form()
        estimate_form.why.flags.optional = False  # required, except when the forecast is cleared
        may_stand = can_edit and self.possibly_standing and self.whole.year >= clock.today().year
        return (tie or stands or estimate_form).render(
            "finance/budget/row.html",
            year=self.whole.year,
            row=self.row,
            whole=self.whole,
            budgeted=self.budgeted,
            ties=can_edit and self.budgeted and self.joinable_activities and join_form,
            has_imports=bool(self.joinable_imports),
            stands=stands or (may_stand and not self.has_imported_namesake and self.standing_form()),
            expects=can_edit and entry and not self.whole.closed and estimate_form,
        )


@pages.get("/<int:year>/budgetuppfoljning.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int) -> ViewResponse:
    """Download the year's table as Excel, with the underlying amounts on a second sheet."""
    sources = Sources.read(db.session(), year - 1, queries.require_budget_year(year))
    outlook = sources.outlook(year)
    title, table = f"Budgetuppföljning {year}", outlook.table()
    remark = " ".join([outlook.sources, table.remark, sources.hindsight(year)]).strip()
    tables = replace(table, caption=title, remark=remark), outlook.grounds
    return download_xlsx(render_workbook(title, tables), title)
