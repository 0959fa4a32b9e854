"""What the year must have left behind, by the test's own arithmetic."""

import json
import re
import sqlite3
from contextlib import closing
from typing import Any

from tests.server.whole_year import books, reading
from tests.server.whole_year.archive import Package, group_record_numbers
from tests.server.whole_year.installation import Installation

MEASURES = ("budget", "granted", "returned", "paid_for_year", "used", "booked")


def read_ledger(klubba: Installation, *words: str) -> dict[str, dict[str, Any]]:
    """Return each activity's measures in kronor, without those that it lacks or that are zero."""
    activities = json.loads(klubba.run("ledger", *words, "--json"))["activities"]
    return {row["name"]: {key: row[key] / 100 for key in MEASURES if row[key]} for row in activities}


def check_statements(annual_report: bytes) -> None:
    """Compare the income statement, the balance sheet and the cash flow with the vouchers."""
    balances = books.compute_balances()
    income = -sum(balances[account] for account in (books.STATE, books.REGION, books.MUNICIPALITY))
    costs = sum(balances[account] for account in (books.GRANTS, books.SALARIES, books.RENT, books.AUDIT))
    assets = balances[books.BANK] + balances[books.VAT]
    statements = [
        {
            "Verksamhetens intäkter": income,
            "Verksamhetens kostnader": -costs,
            "Resultat efter finansiella poster": income - costs,
            "Årets resultat": income - costs,
        },
        {
            "Fordringar": balances[books.VAT],
            "Kassa och bank": balances[books.BANK],
            "Summa tillgångar": assets,
            "Eget kapital vid årets slut": -books.OPENING[books.EQUITY] + income - costs,
            "Kortfristiga skulder": -balances[books.ACCRUED],
            "Summa eget kapital, avsättningar och skulder": assets,
        },
        {
            "Årets kassaflöde": balances[books.BANK] - books.OPENING[books.BANK],
            "Likvida medel vid årets slut": balances[books.BANK],
        },
        {"Balanskravsresultat": income - costs},
    ]
    for expected in statements:
        table = reading.find_table(annual_report, *expected)
        assert {label: reading.parse_kronor(table[label][-2]) for label in expected} == expected  # the last is 2026


def count_to(last: int) -> list[int]:
    return list(range(1, last + 1))


def list_paragraph_numbers(*minutes: bytes) -> list[int]:
    lines = (line for word_file in minutes for line in reading.list_headings(word_file))
    return [int(heading[1]) for line in lines if (heading := re.match(r"§ (\d+) ", line))]


def check_register(*packages: Package, cases: dict[int, int]) -> None:
    """Check that the packages have this many cases of each year, and that no case's records have a gap."""
    records = group_record_numbers(*packages)
    assert list(records) == [f"{year}/{number:04}" for year, count in cases.items() for number in count_to(count)]
    assert records == {case: count_to(len(numbers)) for case, numbers in records.items()}


def check_audits(klubba: Installation, *packages: Package) -> None:
    """Run every command that checks something. Each exits with an error at a finding."""
    assert json.loads(klubba.run("audit", "verify", "--json"))["findings"] == []
    assert klubba.run("audit", "decisions").strip() == ""
    klubba.run("documents", "check")
    if packages:
        klubba.run("archive", "verify", str(klubba.home / "arkiv"))
    for package in packages:
        for minutes in package.list_files("*/*/*-protokoll/arkivexemplar.pdf"):
            klubba.run("sealing", "check", str(minutes))
    klubba.work()
    klubba.run("check")


def list_unfinished_work(klubba: Installation) -> list[tuple[str, int]]:
    """List the rows of every job queue that are not done, and the e-mail that is not sent."""
    with closing(sqlite3.connect(f"file:{klubba.home}/klubba.sqlite3?mode=ro", uri=True)) as database:
        queues = database.execute(
            "SELECT t.name FROM sqlite_master t, pragma_table_info(t.name) c "
            "WHERE t.type = 'table' AND c.name = 'claimed_until' AND t.sql LIKE '%failed_because%'"
        )
        conditions = {table: "state <> 'done'" for (table,) in queues} | {"outbox_message": "sent_at IS NULL"}
        assert "pdf_export" in conditions
        return [
            (table, row_id)
            for table, condition in conditions.items()
            for (row_id,) in database.execute(f"SELECT id FROM {table} WHERE {condition}")
        ]
