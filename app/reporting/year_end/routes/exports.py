"""Pages for the values that the office transfers to Uppföljning Finsam and to SCB."""

from dataclasses import replace
from typing import Any

from flask import Blueprint, flash, render_template, request, url_for
from wtforms.validators import NumberRange, Optional

from app.finance.budget.queries import require_budget_year
from app.funding.figures import services as figures
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, MoneyField, TextField, WholeNumberField
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
    wants_json,
    year_tabs,
)
from app.reporting.annual_report.domain.outline import move_in_order
from app.reporting.year_end import services
from app.reporting.year_end.domain import exports
from app.reporting.year_end.domain.exports import TOOLS, Kind, Value
from app.reporting.year_end.queries import exports as queries

pages = Blueprint("exports", __name__, url_prefix="/aret")
_PAGE_PATH = "/<int:year>/export/<any(finsam, scb):name>"
_LABEL = "Eget värde"
_HELP = "Lämna tomt för att använda det som Klubba har."
_NOT_NEGATIVE = NumberRange(min=0, message="Ett antal är aldrig mindre än noll.")
_FIELDS = {
    Kind.MONEY: MoneyField(_LABEL, [Optional()], description=f"Skriv hela beloppet i kronor. {_HELP}"),
    Kind.COUNT: WholeNumberField(_LABEL, [Optional(), _NOT_NEGATIVE], description=_HELP),
    Kind.TEXT: TextField(_LABEL, limit=1000, description=_HELP),
}


class OwnForm(Form):
    """One value; each kind has its own field."""

    own: Any

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The entered value as the string that is stored, or None if empty."""
        return {"own": None if self.own.data in {None, ""} else str(self.own.data)}


def build_own_value_form(value: Value) -> OwnForm:
    """Return the form that suits a value, filled with the office's own."""
    kind, own_value = value.field.kind, value.office_input.override
    initial = own_value if own_value is None or kind is Kind.TEXT else int(own_value)
    return OwnForm.with_fields({"own": _FIELDS[kind]}, own=initial)


@pages.get(_PAGE_PATH)
@requires(exports.EXPORT)
def page(year: int, name: str) -> ViewResponse:
    """Show a year's values in the tool's order, each to be copied and ticked."""
    session = db.session()
    export = queries.build_export(session, name, require_budget_year(year))
    row = queries.find_export_tool(session, name)
    current_year = clock.today().year
    years = sorted({year, *range(current_year - 3, current_year + 1)}, reverse=True)
    return render_template(
        "reporting/year_end/export.html",
        year=year,
        name=name,
        tool=TOOLS[name],
        export=export,
        missing=[
            {"text": text, "href": url_for(endpoint, year=year), "kind": "warning"} for text, endpoint in export.lacks
        ],
        tools=[
            {"label": tool.title, "href": url_for(".page", year=year, name=key), "current": key == name}
            for key, tool in TOOLS.items()
        ],
        years=year_tabs(years, year, ".page", name=name),
        entries=audit_log.list_entries(session, row, limit=20) if row else (),
    )


@pages.post(f"{_PAGE_PATH}/bock/<key>")
@requires(exports.EXPORT)
def tick(year: int, name: str, key: str) -> ViewResponse:
    """Mark a value as transferred to the national tool, or remove that mark."""
    carried = request.form.get("carried")
    try:
        with db.transaction() as session:
            services.set_transferred(
                session, actor=require_actor(), name=name, year=require_budget_year(year), key=key, carried=carried
            )
    except DomainError as error:
        flash(format_error(error), "error")
    return redirect_to("exports.page", year=year, name=name, _anchor=f"rad-{key}")


@pages.route(f"{_PAGE_PATH}/varde/<key>", methods=GET_POST)
@requires(exports.EXPORT)
def own(year: int, name: str, key: str) -> ViewResponse:
    """Enter the office's own value where Klubba has none or a different one."""
    value = queries.get_export_value(db.session(), name, require_budget_year(year), key)
    form = build_own_value_form(value)
    if form.run_on_submit(services.set_own_value, name=name, year=year, key=key):
        return flash_and_redirect("Värdet är sparat.", "exports.page", year=year, name=name, _anchor=f"rad-{key}")
    return form.render("reporting/year_end/export_own.html", year=year, name=name, tool=TOOLS[name], value=value)


@pages.get(f"{_PAGE_PATH}/ordning")
@requires(exports.EXPORT)
def order(year: int, name: str) -> ViewResponse:
    """Show the page for changing the order and the unit, which apply to all years."""
    layout = queries.load_layout(db.session(), name)
    return render_template(
        "reporting/year_end/export_order.html",
        year=require_budget_year(year),
        name=name,
        tool=TOOLS[name],
        layout=layout,
    )


@pages.post(f"{_PAGE_PATH}/ordning")
@requires(exports.EXPORT)
def arrange(year: int, name: str) -> ViewResponse:
    """Move a block or a field, or change the unit."""
    action, _, key = request.form.get("do", "").partition(":")
    with db.transaction() as session:
        if action == "unit":
            services.set_unit(session, actor=require_actor(), name=name, thousands=key == "tkr")
        else:
            sibling_keys = exports.list_sibling_keys(TOOLS[name], queries.load_layout(session, name), key)
            dragged = request.form.get("order", "").split(",")
            keys = move_in_order(sibling_keys, key, -1 if action == "up" else 1) if sibling_keys else dragged
            services.reorder_keys(session, actor=require_actor(), name=name, keys=keys)
    if wants_json():
        return "", 204
    return redirect_to("exports.order", year=year, name=name, _anchor=f"rad-{key}" if key else None)


@pages.get(f"{_PAGE_PATH}/uppgifter.xlsx")
@requires(exports.EXPORT)
def excel(year: int, name: str) -> ViewResponse:
    """Download a tool's values for a year as an Excel file."""
    export = queries.build_export(db.session(), name, require_budget_year(year))
    title = f"{TOOLS[name].title} {year}".replace(":", "")
    table = exports.build_export_table(title, export.parts, thousands=export.layout.thousands)
    remark = " ".join([*(text for text, _ in export.lacks), TOOLS[name].unverified])
    return download_xlsx(figures.render_workbook(title, [replace(table, remark=remark)]), title)
