"""Ekonomi: the table of a year, the posts behind each of its cells, and the same for Excel."""

from dataclasses import replace

from flask import Blueprint, render_template, url_for

from app.budget import queries
from app.budget.domain.outlook import COLUMN_WORDS, Sum
from app.budget.forms import TieForm
from app.budget.policies import HANDLE_BUDGET, SEE_BUDGET
from app.budget.queries import outlook
from app.budget.routes import as_excel, of_year
from app.budget.services import drafting
from app.economy import queries as economy
from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer, see_done

pages = Blueprint("outlook", __name__, url_prefix="/ekonomi")
_ROW = "/<int:year>/rader/<key>"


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
    money = outlook.Money.of(session, year - 1, year)
    found, rows = money.outlook(year), url_for("outlook.row", year=year, key="-").removesuffix("-")
    shown = {one.item.initiative_id for one in found.entries}
    return render_template(
        "budget/outlook.html",
        found=found,
        money=found.table(lambda row, column: f"{rows}{row}#{column}"),
        hindsight=money.hindsight(year),
        unknown=[one for one in economy.payments_missing(session) if one.id in shown],
        **around,
    )


@pages.get(_ROW)
@requires(SEE_BUDGET)
def row(year: int, key: str) -> Answer:
    """Show what each cell of a row is made of."""
    return _row_page(year, *_row(year, key))


@pages.post(_ROW)
@requires(HANDLE_BUDGET)
def tie(year: int, key: str) -> Answer:
    """Join a row of the budget with the initiative that it is, or part them again."""
    found, form = _row(year, key)
    name, same_as = db.required(found.planned).name, form.same_as.data
    if form.validate_on_submit() and form.does(
        drafting.tie, actor=acting(), year=year, name=name, same_as=same_as
    ):
        done = f"{name} räknas {f'ihop med {same_as}' if same_as else 'för sig'}."
        return see_done(done, ".year", year=year)
    return _row_page(year, found, form)


def _row(year: int, key: str) -> tuple[Sum, TieForm]:
    whole = outlook.outlook(db.session(), queries.known_year(year))
    found = next((one for one in whole.rows if one.key == key and one.parts), None)
    if found is None:
        raise NotFound("Raden har inga belopp det året.")
    tied = found.planned.same_as if found.planned else ""
    form = TieForm(same_as=tied)
    form.same_as.choices = {"": "Ingen annan"} | {n: n for n in (tied, *whole.unbudgeted) if n}
    return found, form


def _row_page(year: int, found: Sum, form: TieForm) -> Answer:
    ties = acting().may(HANDLE_BUDGET) and found.planned and len(form.same_as.choices) > 1
    return form.rendered("budget/row.html", year=year, row=found, columns=COLUMN_WORDS, ties=ties)


@pages.get("/<int:year>/budgetuppfoljning.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int) -> Answer:
    """Give the table, and on a second sheet all that it is made of."""
    money = outlook.Money.of(db.session(), year - 1, queries.known_year(year))
    found = money.outlook(year)
    title, table = f"Budgetuppföljning {year}", found.table()
    remark = " ".join([found.sources, table.remark, money.hindsight(year)]).strip()
    return as_excel(title, replace(table, caption=title, remark=remark), found.grounds)
