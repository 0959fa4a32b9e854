"""Bokslut: the tables of a year, and whether they agree."""

from flask import Blueprint, render_template, request

from app.finance.budget.queries import require_budget_year
from app.finance.ledger.domain.reconciliation import build_accruals_table
from app.finance.ledger.queries import list_accruals
from app.finance.statements import queries
from app.finance.statements.domain import budget_comparison
from app.finance.statements.domain.tables import SEE_STATEMENTS, PaperKind, Statements
from app.funding.figures.domain.exhibits import iter_tables
from app.funding.figures.services import render_workbook
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.web import ViewResponse, download_xlsx

pages = Blueprint("statements", __name__, url_prefix="/aret/<int:year>")


def _format_title(statements: Statements) -> str:
    return f"{'Bokslut' if statements.kind is PaperKind.ANNUAL else 'Delårsbokslut'} {statements.year}"


@pages.get("/bokslut")
@requires(SEE_STATEMENTS)
def year(year: int) -> ViewResponse:
    """Show a year's financial statements from the current books, with the failed checks."""
    statements = queries.build_closing_statements(db.session(), require_budget_year(year))
    return render_template(
        "finance/statements/year.html",
        statements=statements,
        title=_format_title(statements),
        chapters=statements.chapters,
    )


@pages.get("/bokslut/<key>")
@requires(SEE_STATEMENTS)
def accounts(year: int, key: str) -> ViewResponse:
    """Show the accounts behind an amount that no page of the books has; ``till`` picks a book."""
    books = queries.find_books_ending_on(db.session(), require_budget_year(year), request.args.get("till", ""))
    accounts_table = budget_comparison.build_accounts_table(
        db.or_404(books), db.or_404(budget_comparison.AMOUNTS.get(key))
    )
    return render_template("finance/statements/behind.html", year=year, accounts=accounts_table)


@pages.get("/bokslut.xlsx")
@requires(SEE_STATEMENTS)
def workbook(year: int) -> ViewResponse:
    """Download all statement tables, or one chapter's, as Excel with a sheet per table."""
    statements = queries.build_closing_statements(db.session(), require_budget_year(year))
    chapter_key = request.args.get("del")
    chapters = [chapter for key, chapter in statements.chapters.items() if chapter_key in {None, key}]
    tables = list(iter_tables(chapters))
    if not tables:
        raise NotFound("Det finns inga tabeller att hämta.")
    title = f"{chapters[0].heading} {year}" if chapter_key else _format_title(statements)
    return download_xlsx(render_workbook(title, tables), title)


@pages.get("/upplupet")
@requires(SEE_STATEMENTS)
def accruals(year: int) -> ViewResponse:
    """Show what each initiative had used and not been paid when the year ended."""
    rows = list_accruals(db.session(), require_budget_year(year))
    return render_template(
        "finance/statements/accruals.html",
        year=year,
        accruals=build_accruals_table(year, rows),
        movable=[row.activity for row in rows if row.movable],
    )


@pages.get("/upplupet.xlsx")
@requires(SEE_STATEMENTS)
def accruals_workbook(year: int) -> ViewResponse:
    """Download the year's accrued costs as an Excel file for the bookkeeper."""
    table = build_accruals_table(year, list_accruals(db.session(), require_budget_year(year)))
    return download_xlsx(render_workbook(table.caption, [table]), table.caption)
