"""The statements against the lists in lag (2018:597), and against documents frozen in the earlier form."""

from datetime import date

import pytest

from app.finance.books.domain.outcome import Contingencies
from app.finance.statements.domain import checks, earlier_form, prose_fields
from app.finance.statements.domain.tables import Frozen
from app.funding.figures.domain.exhibits import Cell, Row, Table, Unit
from tests.factories.statements import KR, build_expected, build_outcome, build_tables, get_row_texts, replace_nbsp

# 5 kap. 2 §
INCOME_STATEMENT = """
Verksamhetens intäkter
Verksamhetens kostnader
Avskrivningar
Verksamhetens nettokostnader
Skatteintäkter
Generella statsbidrag och utjämning
Verksamhetens resultat
Finansiella intäkter
Finansiella kostnader
Resultat efter finansiella poster
Extraordinära poster
Årets resultat
"""
# 6 kap. 2 §, as amended by SFS 2023:643, without its numbering
BALANCE_SHEET = """
TILLGÅNGAR
Anläggningstillgångar
Immateriella anläggningstillgångar
Materiella anläggningstillgångar
Mark, byggnader och tekniska anläggningar
Maskiner och inventarier
Övriga materiella anläggningstillgångar
Finansiella anläggningstillgångar
Bidrag till infrastruktur
Omsättningstillgångar
Förråd m.m.
Fordringar
Kortfristiga placeringar
Kassa och bank
EGET KAPITAL, AVSÄTTNINGAR OCH SKULDER
Eget kapital
Eget kapital vid årets början
varav resultatreserv
Årets resultat
Eget kapital vid årets slut
varav resultatreserv
Avsättningar
Avsättningar för pensioner och liknande förpliktelser
Andra avsättningar
Skulder
Långfristiga skulder
Kortfristiga skulder
PANTER OCH ANSVARSFÖRBINDELSER
Panter och därmed jämförliga säkerheter
Ansvarsförbindelser
Pensionsförpliktelser som inte har upptagits bland skulderna eller avsättningarna
Övriga ansvarsförbindelser
"""
NEVER_BOOKED = {
    *("Skatteintäkter", "Generella statsbidrag och utjämning"),
    *("Bidrag till infrastruktur", "Förråd m.m.", "varav resultatreserv"),
}

# Assets 1 700, provisions and debts 500, so equity 1 200.
LAST = build_outcome(2023, state=900, rent=800, acquisition=200, cash=1500, pensions=100, suppliers=400)
RESULTS = {"state": 5000, "rent": 4100, "depreciation": 60, "fin_income": 9, "unrealised_gains": 20, "fin_cost": 4}
ASSETS = {"intangible": 70, "buildings": 300, "acquisition": 260, "accumulated": -40, "other_tangible": 15}
ASSETS |= {"financial_assets": 110, "vat": 410, "placements": 520, "cash": 1300}
DEBTS = {"pensions": 130, "provisions": 50, "long_debt": 200, "suppliers": 507}
NOW = build_outcome(2024, **RESULTS, extraordinary=-7, **ASSETS, **DEBTS)
YEAR_ENDS = date(2024, 12, 31), date(2023, 12, 31)
ENTERED = {YEAR_ENDS[0]: Contingencies(11 * KR, 22 * KR, 33 * KR), YEAR_ENDS[1]: Contingencies(0, 25 * KR, 0)}
TABLES = build_tables(NOW, LAST, contingencies=ENTERED)


def get_table(tables, key):
    return checks.Cells(tables).tables[key]


def read_rows(tables, key):
    """Return the label and kronor of each row with cells."""
    rows = (row for row in get_table(tables, key).rows if row.cells)
    return [(row.label, *(cell.text if cell.value is None else cell.value // KR for cell in row.cells)) for row in rows]


@pytest.mark.parametrize(("key", "statute"), [("income_statement", INCOME_STATEMENT), ("balance_sheet", BALANCE_SHEET)])
def test_the_rows_are_the_statutes_in_its_order(key, statute):
    labels = [row.label for row in get_table(TABLES, key).rows if not row.label.startswith("Summa ")]
    prescribed = [label.lower() for label in statute.strip().splitlines() if label not in NEVER_BOOKED]
    assert [label.removeprefix("varav ").lower() for label in labels] == prescribed


def test_the_amounts_are_those_worked_out_by_hand():
    assert [row[1:] for row in read_rows(TABLES, "income_statement")] == [
        *((5000, 900), (-4100, -800), (-60, 0), (840, 100), (840, 100)),
        *((29, 0), (-4, 0), (865, 100), (-7, 0), (858, 100)),
    ]
    assert [row[1:] for row in read_rows(TABLES, "balance_sheet")] == [
        *((70, 0), (535, 200), (300, 0), (220, 200), (15, 0), (110, 0), (715, 200)),
        *((410, 0), (520, 0), (1300, 1500), (2230, 1500), (2945, 1700)),
        *((1200, 1100), (858, 100), (2058, 1200)),
        *((130, 100), (50, 0), (180, 100), (200, 0), (507, 400), (707, 400), (2945, 1700)),
        *((11, 0), (55, 25), (22, 25), (33, 0)),
    ]
    assert read_rows(TABLES, "balance_requirement") == [
        ("Årets resultat enligt resultaträkningen", 858, 100),
        ("Orealiserade vinster (−) och förluster i värdepapper", -20, 0),
        ("Årets resultat efter balanskravsjusteringar", 838, 100),
        ("Balanskravsresultat", 838, 100),
    ]
    assert checks.check_sums(TABLES) == []


def test_rows_that_are_empty_in_both_years_are_left_out_and_their_fields_are_zero():
    tables = build_tables(build_outcome(2024, state=5, vat=5), contingencies={YEAR_ENDS[0]: Contingencies()})
    sheet = get_table(tables, "balance_sheet")
    assert [row.label for row in sheet.rows] == [
        *("TILLGÅNGAR", "Omsättningstillgångar", "Fordringar", "Summa omsättningstillgångar", "Summa tillgångar"),
        *("EGET KAPITAL, AVSÄTTNINGAR OCH SKULDER", "Eget kapital", "Eget kapital vid årets början"),
        *("Årets resultat", "Eget kapital vid årets slut", "Summa eget kapital, avsättningar och skulder"),
        "Panter och ansvarsförbindelser",
    ]
    assert [cell.text for cell in sheet.rows[-1].cells] == ["Inga", "–"]
    assert sheet.remark.endswith("Uppgift om panter och ansvarsförbindelser saknas för 2023-12-31.")
    assert get_row_texts(tables, "income_statement.cost") == []
    values = {field.name: field.value and replace_nbsp(field.value) for field in prose_fields.build_book_fields(tables)}
    assert [values[name] for name in ("kostnader", "likvida_medel", "kostnader.i_fjol")] == ["0 kr", "0 kr", None]


def test_equity_begins_where_last_year_ended_also_when_something_is_booked_directly_on_it():
    tables = build_tables(build_outcome(2024, state=50, cash=1280), LAST)
    rows = ("equity_brought", "direct", "result", "equity")
    assert [get_row_texts(tables, f"balance_sheet.{row}")[0] for row in rows] == ["1 200", "30", "50", "1 280"]


PART = build_outcome(2024, month=8, state=600, rent=450, cash=1350)
SAME_PERIOD = build_outcome(2023, month=8, state=580, rent=500)
EXPECTED = {
    "budget": build_expected("Budget 2024", {"state": 1000, "rent": 990, "fin_income": 3}),
    "forecast": build_expected("Prognos 2024", {"state": 1000, "rent": 940}),
}


def test_a_part_year_has_last_years_period_the_forecast_and_the_budget_on_every_row():
    tables = build_tables(PART, LAST, same_period=SAME_PERIOD, **EXPECTED)
    table = get_table(tables, "income_statement")
    assert table.columns[1:] == ("jan–aug 2024", "jan–aug 2023", "Prognos 2024", "Budget 2024", "Helår 2023")
    assert read_rows(tables, "income_statement") == [
        ("Verksamhetens intäkter", 600, 580, 1000, 1000, 900),
        ("Verksamhetens kostnader", -450, -500, -940, -990, -800),
        ("Verksamhetens nettokostnader", 150, 80, 60, 10, 100),
        ("Verksamhetens resultat", 150, 80, 60, 10, 100),
        ("Finansiella intäkter", 0, 0, 0, 3, 0),
        ("Resultat efter finansiella poster", 150, 80, 60, 13, 100),
        ("Periodens resultat", 150, 80, 60, 13, 100),
    ]
    assert (table.remark, checks.check_sums(tables)) == ("", [])


def test_a_missing_comparison_keeps_its_column_and_is_said():
    tables = build_tables(PART, LAST)
    assert get_row_texts(tables, "income_statement.result") == ["150", "–", "–", "–", "100"]
    remark = get_table(tables, "income_statement").remark
    assert remark == "Uppgifter saknas för jan–aug 2023, prognos 2024 och budget 2024."


def build_earlier_table(key, **kronor):
    """Return a statement's plain rows as releases 1 to 3 froze them."""
    rows = (Row(row, row, tuple(Cell("", value * KR, Unit.ORE) for value in values)) for row, values in kronor.items())
    return Table(key, key, ("", "", "", ""), tuple(rows))


def list_changes(frozen_table, tables):
    return [fault.key for fault in checks.check_frozen_is_current(Frozen("Dokumentet", "/", (frozen_table,)), tables)]


EARLIER_BALANCES = {
    "fixed_assets": (715, 200),
    "receivables": (410, 0),
    "placements": (520, 0),
    "cash": (1300, 1500),
    "equity_brought": (1200, 1100),
    "result": (858, 100),
    "provisions": (180, 100),
    "long_debt": (200, 0),
    "liabilities": (507, 400),
}


def test_a_balance_sheet_in_the_earlier_form_has_changed_only_if_an_amount_has():
    assert list_changes(build_earlier_table("balance_sheet", **EARLIER_BALANCES), TABLES) == []
    for row, (now, before) in EARLIER_BALANCES.items():
        other = build_earlier_table("balance_sheet", **EARLIER_BALANCES | {row: (now + 1, before)})
        assert list_changes(other, TABLES) == ["LAST:frozen"]


def test_retained_earnings_in_the_earlier_form_hold_what_was_booked_directly():
    frozen = build_earlier_table(
        "balance_sheet",
        fixed_assets=(0, 200),
        cash=(1280, 1500),
        equity_brought=(1230, 1100),
        result=(50, 100),
        provisions=(0, 100),
        liabilities=(0, 400),
    )
    assert list_changes(frozen, build_tables(build_outcome(2024, state=50, cash=1280), LAST)) == []


@pytest.mark.parametrize(
    ("same_period", "income", "cost"),
    [(None, (600, 900), (-450, -800)), (SAME_PERIOD, (600, 580, 900), (-450, -500, -800))],
)
def test_a_part_year_in_the_earlier_form_has_not_changed_by_getting_more_columns(same_period, income, cost):
    tables = build_tables(PART, LAST, same_period=same_period, **EXPECTED)
    assert list_changes(build_earlier_table("income_statement", income=income, cost=cost), tables) == []
    assert list_changes(build_earlier_table("income_statement", income=cost, cost=cost), tables) == ["LAST:frozen"]


def test_rule_last_compares_with_a_report_that_was_signed_in_the_earlier_form():
    def list_differences(**kronor):
        signed = build_earlier_table("balance_sheet", **EARLIER_BALANCES | {"equity": (2058, 1200)} | kronor)
        next_year = build_tables(build_outcome(2025, cash=1), NOW, contingencies=ENTERED)
        return [fault.key for fault in checks.check_against_signed(next_year, [signed], 2025)]

    assert list_differences() == []
    assert list_differences(provisions=(170, 100)) == [f"LAST:balance_sheet.provisions:{10 * KR}"]


def test_a_whole_years_income_statement_keeps_its_columns_in_the_earlier_form():
    today = get_table(TABLES, "income_statement")
    frozen = build_earlier_table("income_statement", income=(5000, 900))

    assert earlier_form.restate([today], [frozen]) == [today]
