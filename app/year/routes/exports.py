"""Pages of what the office carries to Uppföljning Finsam and to SCB."""

from dataclasses import replace
from typing import Any

from flask import Blueprint, flash, render_template, request, url_for
from wtforms.validators import NumberRange, Optional

from app.annual_report.domain.outline import moved
from app.budget.queries import known_year
from app.figures import services as figures
from app.kernel import clock, db, history
from app.kernel.authz import acting, requires
from app.kernel.errors import DomainError, sentence
from app.kernel.forms import Form, Money, Text, Whole
from app.kernel.web import BOTH, Answer, download_xlsx, see_done, see_other, wants_json, year_tabs
from app.year import services
from app.year.domain import exports
from app.year.domain.exports import TOOLS, Kind, Value
from app.year.queries import exports as queries

pages = Blueprint("exports", __name__, url_prefix="/aret")
_PAGE = "/<int:year>/export/<any(finsam, scb):name>"
_LABEL = "Eget värde"
_HELP = "Lämna tomt för att använda det som Klubba har."
_NONE_BELOW = NumberRange(min=0, message="Ett antal är aldrig mindre än noll.")
_FIELDS = {
    Kind.MONEY: Money(_LABEL, [Optional()], description=f"Skriv hela beloppet i kronor. {_HELP}"),
    Kind.COUNT: Whole(_LABEL, [Optional(), _NONE_BELOW], description=_HELP),
    Kind.TEXT: Text(_LABEL, limit=1000, description=_HELP),
}


class OwnForm(Form):
    """One value; each kind has its own field."""

    own: Any

    @property
    def given(self) -> dict[str, Any]:
        """Return it as it is stored."""
        return {"own": None if self.own.data in {None, ""} else str(self.own.data)}


def own_form(value: Value) -> OwnForm:
    """Return the form that suits a value, filled with the office's own."""
    kind, own = value.field.kind, value.kept.own
    shown = own if own is None or kind is Kind.TEXT else int(own)
    return OwnForm.with_fields({"own": _FIELDS[kind]}, own=shown)


@pages.get(_PAGE)
@requires(exports.EXPORT)
def page(year: int, name: str) -> Answer:
    """Show a year's values in the tool's order, each to be copied and ticked."""
    session = db.session()
    found, row = queries.export(session, name, known_year(year)), queries.tool_row(session, name)
    this = clock.today().year
    years = sorted({year, *range(this - 3, this + 1)}, reverse=True)
    return render_template(
        "year/export.html",
        year=year,
        name=name,
        tool=TOOLS[name],
        export=found,
        lacks=[
            {"text": text, "href": url_for(endpoint, year=year), "kind": "warning"}
            for text, endpoint in found.lacks
        ],
        tools=[
            {
                "label": one.title,
                "href": url_for(".page", year=year, name=key),
                "current": key == name,
            }
            for key, one in TOOLS.items()
        ],
        years=year_tabs(years, year, ".page", name=name),
        entries=history.events(session, row, limit=20) if row else (),
    )


@pages.post(f"{_PAGE}/bock/<key>")
@requires(exports.EXPORT)
def tick(year: int, name: str, key: str) -> Answer:
    """Tick a value as it read on the page, or take the tick away."""
    carried = request.form.get("carried")
    try:
        with db.transaction() as session:
            services.tick(
                session, actor=acting(), name=name, year=known_year(year), key=key, carried=carried
            )
    except DomainError as error:
        flash(sentence(error), "error")
    return see_other("exports.page", year=year, name=name, _anchor=f"rad-{key}")


@pages.route(f"{_PAGE}/varde/<key>", methods=BOTH)
@requires(exports.EXPORT)
def own(year: int, name: str, key: str) -> Answer:
    """Give a value that Klubba has not, or has otherwise."""
    value = queries.value(db.session(), name, known_year(year), key)
    form = own_form(value)
    if form.submits(services.set_own, name=name, year=year, key=key):
        return see_done(
            "Värdet är sparat.", "exports.page", year=year, name=name, _anchor=f"rad-{key}"
        )
    return form.rendered(
        "year/export_own.html", year=year, name=name, tool=TOOLS[name], value=value
    )


@pages.get(f"{_PAGE}/ordning")
@requires(exports.EXPORT)
def order(year: int, name: str) -> Answer:
    """Show the order and the unit, which hold for all years."""
    layout = queries.layout(db.session(), name)
    return render_template(
        "year/export_order.html", year=known_year(year), name=name, tool=TOOLS[name], layout=layout
    )


@pages.post(f"{_PAGE}/ordning")
@requires(exports.EXPORT)
def arrange(year: int, name: str) -> Answer:
    """Move a block or a field, or change the unit."""
    act, _, key = request.form.get("do", "").partition(":")
    with db.transaction() as session:
        if act == "unit":
            services.set_unit(session, actor=acting(), name=name, thousands=key == "tkr")
        else:
            among = exports.siblings(TOOLS[name], queries.layout(session, name), key)
            dragged = request.form.get("order", "").split(",")
            keys = moved(among, key, -1 if act == "up" else 1) if among else dragged
            services.arrange(session, actor=acting(), name=name, keys=keys)
    if wants_json():
        return "", 204
    return see_other("exports.order", year=year, name=name, _anchor=f"rad-{key}" if key else None)


@pages.get(f"{_PAGE}/uppgifter.xlsx")
@requires(exports.EXPORT)
def excel(year: int, name: str) -> Answer:
    """Give the page as a workbook."""
    found = queries.export(db.session(), name, known_year(year))
    title = f"{TOOLS[name].title} {year}".replace(":", "")
    table = exports.as_table(title, found.parts, thousands=found.layout.thousands)
    remark = " ".join([*(text for text, _ in found.lacks), TOOLS[name].unverified])
    return download_xlsx(figures.as_workbook(title, [replace(table, remark=remark)]), title)
