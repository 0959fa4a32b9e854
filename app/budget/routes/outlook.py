"""Ekonomi: the table of a year, the posts behind each of its cells, and the same for Excel."""

from dataclasses import replace

from flask import Blueprint, render_template, url_for

from app.budget import queries
from app.budget.domain.outlook import COLUMN_WORDS, Column
from app.budget.policies import SEE_BUDGET
from app.budget.queries import outlook
from app.budget.routes import as_excel, of_year
from app.economy import queries as economy
from app.kernel import clock, db
from app.kernel.authz import requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer

pages = Blueprint("outlook", __name__, url_prefix="/ekonomi")


@pages.get("")
@requires(SEE_BUDGET)
def index() -> Answer:
    """Show this year."""
    return _page(clock.today().year)


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> Answer:
    """Show a year's money in one table."""
    return _page(year)


def _page(year: int) -> Answer:
    session, around = db.session(), of_year("outlook.year", year)
    found = outlook.outlook(session, year)

    def href(row: str, column: Column) -> str:
        return url_for("outlook.row", year=year, key=row, _anchor=column)

    shown = {one.item.initiative_id for one in found.entries}
    return render_template(
        "budget/outlook.html",
        found=found,
        money=found.table(href),
        hindsight=outlook.hindsight(session, year),
        unknown=[one for one in economy.payments_missing(session) if one.id in shown],
        **around,
    )


@pages.get("/<int:year>/rader/<key>")
@requires(SEE_BUDGET)
def row(year: int, key: str) -> Answer:
    """Show what each cell of a row is made of."""
    every = outlook.outlook(db.session(), queries.known_year(year)).rows
    found = next((one for one in every if one.key == key and one.parts), None)
    if found is None:
        raise NotFound("Raden har inga belopp det året.")
    return render_template("budget/row.html", year=year, row=found, columns=COLUMN_WORDS)


@pages.get("/<int:year>/budgetuppfoljning.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int) -> Answer:
    """Give the table, and on a second sheet all that it is made of."""
    session = db.session()
    found = outlook.outlook(session, queries.known_year(year))
    title, table = f"Budgetuppföljning {year}", found.table()
    remark = " ".join([found.sources, table.remark, outlook.hindsight(session, year)]).strip()
    return as_excel(title, replace(table, caption=title, remark=remark), found.grounds)
