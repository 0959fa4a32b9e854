"""Only the ledger adds up money (ADR 54). An import contract cannot see single names; this can."""

import re

import pytest

from tests.architecture.shape import ROOT

LEDGER = ("funding/ledger/", "finance/ledger/")
# What holds amounts, and the modules besides the ledger that may name it.
SOURCES = {
    r"\bGrantLine\b": (
        "funding/rulings/",  # writes them, and reads one ruling or the proposals on agendas
        "funding/agreements/exchange.py",
        "funding/casework/exchange.py",
        "funding/payments/queries/changed_grants.py",  # finds the decisions that lower a grant
    ),
    r"\b(PaymentPart|LineChange|ClaimYear)\b": ("funding/payments/",),
    r"\b(BudgetLine|OwnForecast)\b": ("finance/budget/", "finance/books/queries.py"),
    r"\.posts\b": (
        "finance/books/",
        "finance/statements/domain/",  # by kind, and the accounts behind an amount
        "reporting/year_end/domain/exports.py",  # by kind, for SCB
    ),
}


@pytest.mark.parametrize("name", SOURCES)
def test_rows_with_amounts_are_read_only_by_their_own_package_and_the_ledger(name):
    readers = [
        path.relative_to(ROOT / "app").as_posix()
        for path in sorted((ROOT / "app").rglob("*.py"))
        if re.search(name, path.read_text())
    ]
    allowed = (*LEDGER, "devtools/", *SOURCES[name])

    assert readers
    assert [reader for reader in readers if not reader.startswith(allowed)] == [], (
        "ask the ledger for the amount (docs/reference/ledger.md); list a module in SOURCES only if it sums nothing"
    )
