"""Books and their tables without a database."""

from dataclasses import replace
from datetime import date

from app.finance.books.domain.lines import BookLine, StatementSection, all_lines, build_member_line
from app.finance.books.domain.outcome import AccountPost, BookOutcome, find_purpose
from app.finance.statements.domain import (
    balance_requirement,
    balance_sheet,
    budget_comparison,
    cash_flow,
    income_statement,
    notes,
)
from app.funding.figures.domain.exhibits import Chart, Table, Unit
from app.funding.ledger.domain.activities import build_funded_activity
from app.funding.ledger.domain.entries import Entry, Stage

KR = 100
NAMES = {1: "Växthuset", 2: "Samkraft"}
MEMBERS = ("Region Norrbotten", "Luleå kommun", "Piteå kommun", "Bodens kommun", "Älvsbyns kommun")
LINES = all_lines(
    [
        *(build_member_line(number, name, is_region=number == 1) for number, name in enumerate(MEMBERS, 1)),
        BookLine("own-vat", "Momsfordran förra året", StatementSection.RECEIVABLES),
        BookLine("own-salaries", "Upplupna löner", StatementSection.LIABILITIES),
        BookLine("own-10", "Arena Ungdom", StatementSection.COST, 10),
        BookLine("own-20", "Rehab Team 30+", StatementSection.COST, 20),
        BookLine("own-30", "På rätt väg", StatementSection.COST, 30),
    ]
)


def build_outcome(year, *posts, month=12, opening=None, **kronor) -> BookOutcome:
    """Return books with kronor on some lines."""
    line_posts = (AccountPost(f"{n}", key, LINES[key], value * KR) for n, (key, value) in enumerate(kronor.items()))
    return BookOutcome(year, date(year, month, 31), 1, False, (*line_posts, *posts), opening)


def initiative(number):
    return build_funded_activity(NAMES.get(number, f"Insats {number}"), initiative_id=number)


def build_expected(heading, kronor) -> budget_comparison.Expected:
    """Return a budget or a forecast from kronor by line, or by (line, activity)."""
    entries = []
    for key, value in kronor.items():
        line, activity = key if isinstance(key, tuple) else (key, None)
        purpose = find_purpose(LINES[line], activity)
        entries.append(Entry(Stage.BUDGET, purpose, 0, value * KR, line=line))
    return budget_comparison.Expected(heading, entries)


def build_initiative_post(number, kronor) -> AccountPost:
    return AccountPost("4010", "Insatser", LINES["individual"], kronor * KR, initiative(number))


def build_tables(
    now, before=None, *, budget=None, forecast=None, years=(), same_period=None, contingencies=None
) -> list[Table]:
    books = cash_flow.Books(now, before, LINES, same_period)
    numbered = notes.build_notes(books)
    statements = (
        income_statement.build_table(books, budget, forecast),
        balance_sheet.build_table(books, contingencies or {}),
        cash_flow.build_cash_flow(books),
    )
    parts = [
        *([budget_comparison.build_overview_table(years)] if years else []),
        budget_comparison.build_operating_table(books, budget, forecast),
        cash_flow.build_investments(books),
        *(notes.add_references(statement, numbered) for statement in statements),
        *numbered,
        balance_requirement.build_table(books),
        budget_comparison.build_costs_chart(books, budget, forecast),
    ]
    return [part.table if isinstance(part, Chart) else part for part in parts if not isinstance(part, str)]


def override_cells(source_tables, figures) -> list[Table]:
    """Return the tables with other figures in some cells: {("table.row", column): kronor}."""

    def cell(name, place, old):
        if (name, place) not in figures:
            return old
        return replace(old, value=figures[name, place] * (KR if old.unit is Unit.ORE else 1))

    def override_row(table, row):
        cells = (cell(f"{table.key}.{row.key}", *indexed_cell) for indexed_cell in enumerate(row.cells))
        return replace(row, cells=tuple(cells))

    return [
        replace(source_table, rows=tuple(override_row(source_table, row) for row in source_table.rows))
        for source_table in source_tables
    ]


def replace_nbsp(text: str) -> str:
    return text.replace("\u00a0", " ")


def get_row_texts(all_tables, name) -> list[str]:
    """Return the texts of one row."""
    key, _, row = name.partition(".")
    table = next(candidate for candidate in all_tables if candidate.key == key)
    return [replace_nbsp(cell.text) for table_row in table.rows if table_row.key == row for cell in table_row.cells]
