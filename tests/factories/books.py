"""Small files of the books, and the printed tables that the two whole ones must give."""

import json
from pathlib import Path

from app.finance.books.domain.lines import StatementSection
from app.finance.books.domain.outcome import BookOutcome

DATA = Path(__file__).parents[1] / "data" / "books"
BUREAU, KOMMUN = "forbund-2024-typ4.se", "forbund-2018-kommunbas.se"

CHART = """
#KONTO 1930 "Företagskonto"
#KONTO 2067 "Balanserat resultat"
#KONTO 3980 "Driftbidrag från staten"
#KONTO 4010 "Individinriktade insatser"
"""
# A year with a surplus of 300 kr.
OPEN = """
#IB 0 1930 100.00
#IB 0 2067 -100.00
#UB 0 1930 400.00
#UB 0 2067 -100.00
#RES 0 3980 -1000.00
#RES 0 4010 700.00
"""


def sie(records: str = OPEN, *, year: int = 2016, encoding: str = "cp437") -> bytes:
    """Return a SIE file of type 4 for a calendar year, with these records after its chart."""
    head = f"#FLAGGA 0\n#FORMAT PC8\n#SIETYP 4\n#RAR 0 {year}0101 {year}1231"
    return f"{head}{CHART}{records}".encode(encoding)


def printed_rows(name: str) -> dict[str, list[int]]:
    """Return the öre of every printed row of a whole file, this year and last."""
    return json.loads((DATA / "rows.json").read_text())[name]


def build_rows_from_outcomes(years: list[BookOutcome], notes: dict[str, str]) -> dict[str, list[int]]:
    """Build the rows of ``printed_rows`` from outcomes; ``notes`` maps notes to line keys."""
    rows: dict[str, list[int]] = {}
    for year in years:
        total = year.total
        year_rows = {name: year.lines.get(key, 0) for name, key in notes.items()} | {
            "balance_sheet.assets": year.assets,
            "balance_sheet.cash": total(StatementSection.CASH),
            "balance_sheet.equity": year.equity,
            "balance_sheet.equity_and_liabilities": year.equity + total(StatementSection.LIABILITIES),
            "balance_sheet.equity_brought": year.lines["equity_brought"],
            "balance_sheet.liabilities": total(StatementSection.LIABILITIES),
            "balance_sheet.receivables": total(StatementSection.RECEIVABLES),
            "balance_sheet.result": year.result,
            "income_statement.cost": -total(StatementSection.COST),
            "income_statement.fin_cost": -total(StatementSection.FIN_COST),
            "income_statement.fin_income": total(StatementSection.FIN_INCOME),
            "income_statement.income": total(StatementSection.INCOME),
            "income_statement.operating_result": total(StatementSection.INCOME) - total(StatementSection.COST),
            "income_statement.result": year.result,
        }
        for name, ore in year_rows.items():
            rows.setdefault(name, []).append(ore)
    end, start = years[0].total, years[0].opening.total
    return rows | {
        "cash_flow.change": [end(StatementSection.CASH) - start(StatementSection.CASH)],
        "cash_flow.closing": [end(StatementSection.CASH)],
        "cash_flow.liabilities": [end(StatementSection.LIABILITIES) - start(StatementSection.LIABILITIES)],
        "cash_flow.opening": [start(StatementSection.CASH)],
        "cash_flow.receivables": [start(StatementSection.RECEIVABLES) - end(StatementSection.RECEIVABLES)],
        "cash_flow.result": [years[0].result],
    }
