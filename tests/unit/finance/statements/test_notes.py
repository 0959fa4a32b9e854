"""An association with staff, fixed assets and placements: cash flow, balanskrav, notes and tkr."""

from dataclasses import replace
from datetime import date
from io import BytesIO

import openpyxl
import pytest

from app.finance.books.domain import book_tables
from app.finance.books.domain.outcome import AccountPost
from app.finance.statements.domain import (
    cash_flow,
    checks,
    cost_breakdown,
    earlier_form,
    notes,
    prose_fields,
    thousands,
)
from app.funding.figures.documents import build_workbook
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.exhibits import Chart, Row, RowWeight, Table, build_count_cell
from app.funding.ledger.domain.activities import build_project_activity
from tests.factories.statements import (
    KR,
    LINES,
    build_outcome,
    build_tables,
    get_row_texts,
    override_cells,
    replace_nbsp,
)

OPENING = {
    "acquisition": 200_000,
    "accumulated": -80_000,
    "other_receivables": 640_000,
    "placements": 4_000_000,
    "cash": 2_500_000,
    "pensions": 300_000,
    "suppliers": 2_880_000,
}
LAST = build_outcome(2023, state=900_000, staff=867_600, **OPENING)
NOW = build_outcome(
    2024,
    state=15_445_000,
    staff=15_609_000,
    audit=70_000,
    depreciation=40_000,
    fin_income=12_000,
    unrealised_gains=300_000,
    fin_cost=2_000,
    acquisition=260_000,
    accumulated=-120_000,
    other_receivables=990_000,
    placements=5_300_000,
    cash=1_136_000,
    pensions=350_000,
    suppliers=3_100_000,
)
TABLES = build_tables(NOW, LAST)


def read_kronor_column(all_tables, key, column=0):
    """Return a column of a table by the keys of its rows."""
    rows = checks.Cells(all_tables).tables[key].rows
    values = {row.key: row.cells[column].value for row in rows if row.cells}
    return {row: None if ore is None else ore // KR for row, ore in values.items()}


def list_note_captions(all_tables):
    return [table.caption for table in all_tables if table.key.startswith("note_")]


def test_placements_are_no_receivables_and_their_purchase_is_no_operation():
    balances, flows = (read_kronor_column(TABLES, "balance_sheet"), read_kronor_column(TABLES, "cash_flow"))
    assert (balances["receivables"], balances["placements"]) == (990_000, 5_300_000)
    assert [flows[row] for row in ("operating", "investing", "equipment", "securities")] == [
        -304_000,
        -1_060_000,
        -60_000,
        -1_000_000,
    ]
    assert read_kronor_column(TABLES, "note_placements") == {
        "opening": 4_000_000,
        "purchases": 1_000_000,
        "revaluation": 300_000,
        "total": 5_300_000,
    }
    assert checks.check_sums(TABLES) == []


def test_the_balanskravsresultat_leaves_out_unrealised_gains():
    assert read_kronor_column(TABLES, "balance_requirement") == {
        "result": 36_000,
        "unrealised": -300_000,
        "adjusted": -264_000,
        "total": -264_000,
    }
    values = {field.name: replace_nbsp(field.value or "") for field in prose_fields.build_annual_report_fields(TABLES)}
    assert values["balanskravsresultat"] == "−264 000 kr"
    assert values["balanskravsresultat.i_fjol"] == "32 400 kr"


@pytest.mark.parametrize(
    ("year", "adjusted", "operating", "investing"),
    [
        # The fund falls by 50.
        ({"unrealised_losses": 50, "placements": 450}, 0, 0, 0),
        # It is sold for 530, of which 80 was an unrealised gain of earlier years.
        ({"fin_income": 110, "unrealised_reversed": -80, "placements": 0, "cash": 530}, 110, 110, 420),
        # Equipment worth 60 is sold for 85, or for 45.
        ({"sale_gains": 25, "acquisition": 0, "accumulated": 0, "cash": 85}, 0, 0, 85),
        ({"sale_losses": 15, "acquisition": 0, "accumulated": 0, "cash": 45}, -15, 0, 45),
        ({"sale_gains": -15, "acquisition": 0, "accumulated": 0, "cash": 45}, -15, 0, 45),
        # Long-term securities worth 200 rise by 30, or are sold for 240.
        ({"unrealised_gains": 30, "financial_assets": 230}, 0, 0, 0),
        ({"financial_sale_gains": 40, "financial_assets": 0, "cash": 240}, 0, 0, 240),
    ],
)
def test_sales_and_changes_of_value_reach_balanskrav_and_cash_flow(year, adjusted, operating, investing):
    owned = {"acquisition": 100, "accumulated": -40, "placements": 500, "financial_assets": 200}
    all_tables = build_tables(build_outcome(2024, **owned | year), build_outcome(2023, **owned))
    flows = read_kronor_column(all_tables, "cash_flow")
    assert read_kronor_column(all_tables, "balance_requirement")["total"] == adjusted
    assert (flows["operating"], flows["investing"]) == (operating, investing)
    assert "direct" not in flows
    assert checks.check_sums(all_tables) == []


def test_a_change_of_value_is_not_guessed_onto_placements_beside_long_term_securities():
    before = build_outcome(2023, placements=500, financial_assets=200)
    all_tables = build_tables(build_outcome(2024, unrealised_gains=30, placements=510, financial_assets=220), before)
    assert read_kronor_column(all_tables, "note_placements") == {"opening": 500, "change": 10, "total": 510}
    assert "investments" not in checks.Cells(all_tables).tables


def test_fixed_assets_go_from_opening_to_closing():
    assert read_kronor_column(TABLES, "note_fixed_assets") == {
        "acquisition_opening": 200_000,
        "purchases": 60_000,
        "acquisition": 260_000,
        "accumulated_opening": -80_000,
        "depreciation": -40_000,
        "accumulated": -120_000,
        "total": 140_000,
    }
    assert read_kronor_column(TABLES, "note_fixed_assets", 1)["purchases"] is None


def test_scrapped_assets_take_their_depreciation_along_and_keep_their_row():
    before = build_outcome(2023, acquisition=100, accumulated=-100)
    all_tables = build_tables(build_outcome(2024, acquisition=70, accumulated=-70), before)
    note = read_kronor_column(all_tables, "note_fixed_assets")
    assert (note["purchases"], note["disposals"], note["total"]) == (-30, 30, 0)
    assert read_kronor_column(all_tables, "balance_sheet")["fixed_assets"] == 0


@pytest.mark.parametrize("line", ["fixed_assets", "acquisition"])
def test_a_net_value_is_never_printed_as_an_acquisition_value(line):
    before = build_outcome(2023, depreciation=20, **{line: 100})
    all_tables = build_tables(build_outcome(2024, depreciation=20, **{line: 80}), before)
    assert read_kronor_column(all_tables, "note_fixed_assets") == {"unsplit": 80, "total": 80}


def test_notes_are_numbered_as_the_statements_refer_to_them():
    all_tables = build_tables(
        build_outcome(2024, long_debt=5, **{line: ore // KR for line, ore in NOW.lines.items()}), LAST
    )
    cells = checks.Cells(all_tables)
    statements = (cells.tables[key] for key in ("income_statement", "balance_sheet", "cash_flow"))
    references = {row.label: row.note for table in statements for row in table.rows if row.note}
    numbers = [int(number) for note in references.values() for number in note.split(", ")]
    assert [*dict.fromkeys(numbers)] == [*range(1, 15)]
    assert numbers[-4:] == [14, 7, 9, 12]
    for caption in list_note_captions(all_tables):
        number, name = caption.removeprefix("Not ").split(". ")
        assert references.get(name, number).startswith(number)


def test_an_association_with_none_of_it_has_the_five_notes():
    assert list_note_captions(build_tables(build_outcome(2024, state=10, rent=4, cash=6))) == [
        "Not 1. Verksamhetens intäkter",
        "Not 2. Verksamhetens kostnader",
        "Not 3. Kortfristiga fordringar",
        "Not 4. Kortfristiga skulder",
        "Not 5. Eget kapital",
    ]


def test_financial_audit_is_shown_separately_only_when_booked_separately():
    all_tables = build_tables(build_outcome(2024, financial_audit=50, audit=20), build_outcome(2023, audit=60))
    assert read_kronor_column(all_tables, "note_audit") == {"financial_audit": 50, "audit": 20, "total": 70}
    assert read_kronor_column(all_tables, "note_audit", 1) == {"financial_audit": None, "audit": None, "total": 60}


def test_a_part_of_a_year_has_no_notes_on_audit_or_cash_flow():
    part = build_outcome(2024, month=8, audit=5, depreciation=3)
    keys = {note.key for note in notes.build_notes(cash_flow.Books(part, LAST, LINES))}
    assert keys & {"note_audit", "note_non_cash", "note_depreciation"} == {"note_depreciation"}


def test_rule_add_stops_any_wrong_amount_in_the_new_tables():
    new_tables = [table for table in TABLES if table.key.startswith(("note_", "balance_req"))]
    names = [f"{table.key}.{row.key}" for table in new_tables for row in table.rows]
    unnoticed = [name for name in names if not checks.check_sums(override_cells(TABLES, {(name, 0): 410_000}))]
    assert unnoticed == []


def test_a_line_and_its_section_lead_to_different_accounts():
    cells = checks.Cells(TABLES)
    assert cells.at("note_fin_income.fin_income").href == "/bokforing/2024/rader/rad-fin_income"
    assert cells.at("note_fin_income.total").href == "/bokforing/2024/rader/fin_income"


def five_note_tables(all_tables):
    """Return the tables that the first two releases froze."""
    return [table for table in all_tables if table.key[-1].isdigit() or table.key in OLD_STATEMENTS]


OLD_STATEMENTS = {"income_statement", "balance_sheet", "cash_flow", "operating", "investments", "costs"}


def test_rule_last_compares_with_a_report_that_was_signed_with_five_notes():
    next_year = build_tables(build_outcome(2025, cash=1), NOW)
    signed = five_note_tables(TABLES)
    assert [*checks.check_against_signed(next_year, signed, 2025)] == []
    other = override_cells(signed, {("income_statement.fin_cost", 0): -9, ("note_4.suppliers", 0): 9})
    assert [fault.key.split(":")[1] for fault in checks.check_against_signed(next_year, other, 2025)] == [
        "income_statement.fin_cost",
        "note_4.suppliers",
    ]


def test_rule_last_notices_a_gain_that_is_no_longer_unrealised():
    signed = override_cells(TABLES, {("balance_requirement.unrealised", 0): 0})
    (fault,) = checks.check_against_signed(build_tables(build_outcome(2025, cash=1), NOW), signed, 2025)
    assert fault.key == f"LAST:balance_requirement.unrealised:{-300_000 * KR}"


def test_newer_tables_are_no_change_to_a_frozen_document():
    frozen = five_note_tables(TABLES)
    assert snapshots.list_changed_tables(frozen, earlier_form.restate(TABLES, frozen)) == []


def test_last_years_cash_flow_begins_where_the_year_before_ended():
    earlier = build_outcome(2022, **OPENING | {"cash": 2_467_600})
    flows = [cash_flow.build_cash_flow(cash_flow.Books(NOW, LAST, LINES, earlier=earlier))]
    assert read_kronor_column(flows, "cash_flow", 1)["operating"] == 32_400
    assert flows[0].remark == ""


@pytest.mark.parametrize(("ore", "tkr"), [(149_999, 1), (149_950, 1), (150_000, 2), (-150_000, -2), (-49_999, 0)])
def test_tkr_are_rounded_from_ore_in_one_step(ore, tkr):
    assert thousands.whole_thousands(ore) == tkr


def test_tables_in_tkr_keep_their_ore():
    converted = [*map(thousands.convert_exhibit, TABLES)]
    assert get_row_texts(converted, "balance_requirement.total") == ["−264", "32"]
    assert {table.columns[0] for table in converted} == {"Belopp i tkr"}
    assert snapshots.hash_figures(converted) == snapshots.hash_figures(TABLES)
    assert [*checks.check_against_signed(build_tables(build_outcome(2025, cash=1), NOW), converted, 2025)] == []


def test_a_workbook_in_tkr_holds_thousands():
    table = thousands.convert_exhibit(checks.Cells(TABLES).tables["balance_requirement"])
    sheet = openpyxl.load_workbook(BytesIO(build_workbook("Bokslut", [table], date(2025, 3, 1))), data_only=True).active
    assert [cell.value for cell in sheet[sheet.max_row]] == ["Balanskravsresultat", -264, 32.4]


@pytest.mark.parametrize(("ore", "remark"), [(140_040, thousands.ROUNDING_NOTE), (110_040, "")])
def test_the_remark_on_rounding_follows_the_unit(ore, remark):
    posts = (AccountPost("1", "", LINES[line], ore) for line in ("rent", "staff"))
    note = checks.add_rounding_note(checks.Cells(build_tables(build_outcome(2024, *posts))).tables["note_2"])
    assert note.remark == checks.ROUNDING_NOTE
    assert thousands.convert_exhibit(note).remark == remark


def test_a_unit_in_the_caption_is_changed_and_counts_are_left_alone():
    money = Row("a", "A", (book_tables.kronor_cell(140_000), build_count_cell(1400)))
    rows = (money, replace(money, key="sum", weight=RowWeight.SUM))
    table = Table("budget", "Budget 2025, kronor", ("Post", "Budget", "Antal"), rows)
    chart = thousands.convert_exhibit(Chart(table, (0,), ""))
    assert (chart.table.caption, chart.table.remark) == ("Budget 2025, tkr", thousands.ROUNDING_NOTE)
    assert get_row_texts([chart.table], "budget.a") == ["1", "1 400"]
    counts = Table("counts", "Deltagare", ("Insats", "Antal"), (Row("a", "A", money.cells[1:]),))
    assert thousands.convert_exhibit(counts) == counts


def test_a_cost_without_a_direction_has_its_own_row_and_counts_in_the_total():
    booked = build_outcome(2024, individual=500, structural=200, **{"own-10": 30})

    table = cost_breakdown.build_table(cash_flow.Books(booked, None, LINES, None))

    kronor = read_kronor_column([table], "directions")
    assert kronor == {"individual": 500, "structural": 200, "unknown": 30, "total": 730}


def test_only_an_own_project_with_costs_is_asked_for_a_description():
    idle = build_project_activity("Vilande", 1)
    running = build_project_activity("Teamet", 2)
    booked = build_outcome(2024, AccountPost("4010", "Insatser", LINES["individual"], 500 * KR, running))

    assert [missing.href for missing in cost_breakdown.list_undescribed(booked, {idle: 7, running: 8})] == [
        "/insatser/8"
    ]
