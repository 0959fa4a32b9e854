"""The balansräkning, in the form of lag (2018:597) 6 kap. 1 and 2 §§. Pure.

No line of the books is Bidrag till infrastruktur, Förråd or a resultatreserv, so those rows are never printed.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict, replace
from datetime import date

from app.finance.books.domain import lines
from app.finance.books.domain.lines import CURRENT_ASSETS, SECTION_LABELS, StatementSection
from app.finance.books.domain.outcome import CONTINGENCY_LABELS, BookOutcome, Contingencies
from app.finance.statements.domain.asset_movements import line_amount
from app.finance.statements.domain.cash_flow import DIRECT_EQUITY_ITEM, Books, result_label
from app.finance.statements.domain.tables import (
    HEADINGS,
    UNKNOWN,
    Column,
    Item,
    build_amounts_table,
    describe_missing_columns,
    heading_item,
    total_item,
)
from app.funding.figures.domain.exhibits import Cell, Row, Table
from app.kernel.text.swedish import join_words

KEY = "balance_sheet"
# The rows of the fixed assets: key, label and lines.
_FIXED_ASSET_ROWS = (
    ("intangible", "Immateriella anläggningstillgångar", (lines.INTANGIBLE,)),
    ("tangible", "Materiella anläggningstillgångar", lines.TANGIBLE_LINES),
    ("buildings", "varav mark, byggnader och tekniska anläggningar", (lines.BUILDINGS,)),
    ("equipment", "varav maskiner och inventarier", lines.EQUIPMENT_LINES),
    ("other_tangible", "varav övriga materiella anläggningstillgångar", (lines.OTHER_TANGIBLE,)),
    ("financial_assets", "Finansiella anläggningstillgångar", (lines.FINANCIAL_ASSETS,)),
    ("unsplit", "Anläggningstillgångar, ej uppdelade", (StatementSection.FIXED_ASSETS.value,)),
)
_LINK_KEYS = {
    "tangible": "materiella",
    "equipment": "inventarier",
    "other_provisions": "andra-avsattningar",
    "unsplit": lines.line_url_slug(StatementSection.FIXED_ASSETS),
}
_CONTINGENCIES = "Panter och ansvarsförbindelser"
_CONTINGENCY_ITEMS = (
    heading_item("contingencies_heading", _CONTINGENCIES.upper()),
    Item("pledges", CONTINGENCY_LABELS["pledges"], rare=True),
    Item("obligations", "Ansvarsförbindelser", rare=True),
    *(
        Item(key, f"varav {CONTINGENCY_LABELS[key].lower()}", rare=True)
        for key in ("pension_obligations", "other_obligations")
    ),
)
CONTINGENCY_ROWS = tuple(item.key for item in _CONTINGENCY_ITEMS)


def _compute_rows(books: Books, booked: BookOutcome) -> dict[str, int]:
    ore: dict[str, int] = {section: booked.total(section) for section in StatementSection if section.is_balance}
    for key, _, line_keys in _FIXED_ASSET_ROWS:
        ore[key] = sum(line_amount(booked, line) for line in line_keys)
    equity = books.compute_equity_change(booked)
    debts = ore[StatementSection.LONG_DEBT] + ore[StatementSection.LIABILITIES]
    pensions = line_amount(booked, lines.PENSIONS)
    return ore | {
        "current_assets": sum(ore[section] for section in CURRENT_ASSETS),
        "assets": booked.assets,
        "equity_brought": equity["opening"],
        "direct": equity["direct"],
        "result": booked.result,
        "pensions": pensions,
        "other_provisions": ore[StatementSection.PROVISIONS] - pensions,
        "debts": debts,
        "equity_and_liabilities": booked.equity + ore[StatementSection.PROVISIONS] + debts,
    }


def _group(key: str, heading: str, items: Sequence[Item]) -> list[Item]:
    """Return some rows between their heading and their sum, or nothing if there are none."""
    if not items:
        return []
    return [heading_item(f"{key}_heading", heading), *items, total_item(key, f"Summa {heading.lower()}")]


def _iter_items(books: Books) -> Iterator[Item]:
    """Yield the rows that have an account behind them in either column, with headings and sums."""

    def section_items(*sections: StatementSection) -> list[Item]:
        labels = SECTION_LABELS | {StatementSection.RECEIVABLES: "Fordringar"}
        return [Item(section, labels[section]) for section in sections if books.has_amounts(section)]

    fixed_lines = books.list_used_lines(StatementSection.FIXED_ASSETS)
    fixed_assets = [Item(key, label) for key, label, line_keys in _FIXED_ASSET_ROWS if fixed_lines & {*line_keys}]
    provision_lines = books.list_used_lines(StatementSection.PROVISIONS)
    provisions = []
    if lines.PENSIONS in provision_lines:
        provisions.append(Item("pensions", "Avsättningar för pensioner och liknande förpliktelser"))
    if provision_lines - {lines.PENSIONS}:
        provisions.append(Item("other_provisions", "Andra avsättningar"))

    yield heading_item("asset_side", "TILLGÅNGAR")
    yield from _group(StatementSection.FIXED_ASSETS, "Anläggningstillgångar", fixed_assets)
    yield from _group("current_assets", "Omsättningstillgångar", section_items(*CURRENT_ASSETS))
    yield total_item("assets", "Summa tillgångar")
    yield heading_item("debt_side", "EGET KAPITAL, AVSÄTTNINGAR OCH SKULDER")
    yield heading_item("equity_heading", "Eget kapital")
    yield Item("equity_brought", "Eget kapital vid årets början")
    yield DIRECT_EQUITY_ITEM
    yield Item("result", result_label(books.now))
    yield total_item(
        StatementSection.EQUITY, f"Eget kapital vid {'årets' if books.now.whole_year else 'periodens'} slut"
    )
    yield from _group(StatementSection.PROVISIONS, "Avsättningar", provisions)
    yield from _group("debts", "Skulder", section_items(StatementSection.LONG_DEBT, StatementSection.LIABILITIES))
    yield total_item("equity_and_liabilities", "Summa eget kapital, avsättningar och skulder")


def _build_contingency_rows(entered: Sequence[Contingencies | None]) -> tuple[Row, ...]:
    """Build the rows below the sums, or one row that says that there are none."""
    columns = [
        Column("", asdict(amounts) | {"obligations": amounts.pension_obligations + amounts.other_obligations})
        if amounts
        else Column("")
        for amounts in entered
    ]
    if any(ore for column in columns for ore in column.ore.values()):
        return build_amounts_table(KEY, "", _CONTINGENCY_ITEMS, columns).rows
    cells = tuple(Cell("Inga") if amounts else UNKNOWN for amounts in entered)
    return (Row("no_contingencies", _CONTINGENCIES, cells),)


def build_table(books: Books, contingencies: Mapping[date, Contingencies]) -> Table:
    """Build the balansräkning. A day that ``contingencies`` lacks is unknown, not zero."""
    columns = books.columns(lambda booked: _compute_rows(books, booked), _LINK_KEYS, on_day=True)
    remark = describe_missing_columns(columns)
    if unknown_days := [str(day) for day in books.balance_days if day not in contingencies]:
        remark += f" Uppgift om {_CONTINGENCIES.lower()} saknas för {join_words(unknown_days)}."
    table = build_amounts_table(KEY, HEADINGS[KEY], _iter_items(books), columns, remark.strip())
    entered = [contingencies.get(day) for day in books.balance_days]
    return replace(table, rows=table.rows + _build_contingency_rows(entered))
