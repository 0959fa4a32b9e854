"""Bokslut: the tables of a year, and whether they agree."""

from flask import Blueprint, render_template, request

from app.finance.budget.queries import known_year
from app.finance.ledger.domain.year_end import accruals_table
from app.finance.ledger.queries import list_accruals
from app.finance.statements import queries
from app.finance.statements.domain import SEE_STATEMENTS, PaperKind, Statements, operations
from app.funding.figures.domain.exhibits import iter_tables
from app.funding.figures.services import render_workbook
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.web import ViewResponse, download_xlsx

pages = Blueprint("statements", __name__, url_prefix="/aret/<int:year>")


def _title(found: Statements) -> str:
    return f"{'Bokslut' if found.kind is PaperKind.ANNUAL else 'Delårsbokslut'} {found.year}"


@pages.get("/bokslut")
@requires(SEE_STATEMENTS)
def year(year: int) -> ViewResponse:
    """Show a year's financial statements from the current books, with the failed checks."""
    found = queries.closing(db.session(), known_year(year))
    return render_template(
        "finance/statements/year.html", found=found, title=_title(found), chapters=found.chapters
    )


@pages.get("/bokslut/<key>")
@requires(SEE_STATEMENTS)
def accounts(year: int, key: str) -> ViewResponse:
    """Show the accounts behind an amount that no page of the books has; ``till`` picks a book."""
    books = queries.ending_on(db.session(), known_year(year), request.args.get("till", ""))
    found = operations.accounts(db.or_404(books), db.or_404(operations.AMOUNTS.get(key)))
    return render_template("finance/statements/behind.html", year=year, accounts=found)


@pages.get("/bokslut.xlsx")
@requires(SEE_STATEMENTS)
def workbook(year: int) -> ViewResponse:
    """Download all statement tables, or one chapter's, as Excel with a sheet per table."""
    found = queries.closing(db.session(), known_year(year))
    wanted = request.args.get("del")
    chapters = [one for key, one in found.chapters.items() if wanted in {None, key}]
    tables = list(iter_tables(chapters))
    if not tables:
        raise NotFound("Det finns inga tabeller att hämta.")
    title = f"{chapters[0].heading} {year}" if wanted else _title(found)
    return download_xlsx(render_workbook(title, tables), title)


@pages.get("/upplupet")
@requires(SEE_STATEMENTS)
def accruals(year: int) -> ViewResponse:
    """Show what each initiative had used and not been paid when the year ended."""
    rows = list_accruals(db.session(), known_year(year))
    return render_template(
        "finance/statements/accruals.html", year=year, accruals=accruals_table(year, rows)
    )


@pages.get("/upplupet.xlsx")
@requires(SEE_STATEMENTS)
def accruals_workbook(year: int) -> ViewResponse:
    """Download the year's accrued costs as an Excel file for the bookkeeper."""
    table = accruals_table(year, list_accruals(db.session(), known_year(year)))
    return download_xlsx(render_workbook(table.caption, [table]), table.caption)
