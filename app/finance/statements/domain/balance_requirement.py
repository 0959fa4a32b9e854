"""The balanskravsutredning: the year's result without what the balanskrav leaves out. Pure."""

from app.finance.books.domain import lines
from app.finance.books.domain.outcome import BookOutcome
from app.finance.statements.domain.asset_movements import line_amount, unrealised_result
from app.finance.statements.domain.cash_flow import Books
from app.finance.statements.domain.tables import HEADINGS, Item, build_amounts_table, total_item
from app.funding.figures.domain.exhibits import Table

KEY = "balance_requirement"
_ITEMS = (
    Item("result", "Årets resultat enligt resultaträkningen"),
    Item("realised", "Avgår realisationsvinster", rare=True),
    Item("unrealised", "Orealiserade vinster (−) och förluster i värdepapper", rare=True),
    Item("reversed", "Återföring av orealiserade vinster och förluster i värdepapper", rare=True),
    total_item("adjusted", "Årets resultat efter balanskravsjusteringar"),
    total_item("total", "Balanskravsresultat"),
)


def _compute_amounts(booked: BookOutcome) -> dict[str, int]:
    # A loss on a sale burdens the result, also when it is booked on the account for gains.
    gains = (max(line_amount(booked, key), 0) for key in (lines.SALE_GAINS, lines.FINANCIAL_SALE_GAINS))
    ore = {
        "result": booked.result,
        "realised": -sum(gains),
        "unrealised": -unrealised_result(booked),
        "reversed": -line_amount(booked, lines.UNREALISED_REVERSED),
    }
    adjusted = sum(ore.values())
    return ore | {"adjusted": adjusted, "total": adjusted}  # a samordningsförbund has no resultatreserv


def build_table(books: Books) -> Table:
    """Build the balanskravsutredning table for this year and last."""
    return build_amounts_table(KEY, HEADINGS[KEY], _ITEMS, books.columns(_compute_amounts))
