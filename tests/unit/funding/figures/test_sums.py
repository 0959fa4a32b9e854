"""The sums in a workbook are formulas, and their stored values are what the formulas give."""

import subprocess
from datetime import date
from io import BytesIO

import openpyxl
import pytest

from app.documents.pdf.libreoffice import find_executable
from app.finance.books.documents import parse_books_file
from app.finance.books.domain.book_tables import exact_cell, kronor_cell
from app.finance.budget.domain.plan import BudgetItem
from app.funding.figures.documents import build_workbook
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.exhibits import Cell, Chapter, Row, RowWeight, Table, WholeDocument, build_count_cell
from app.funding.figures.domain.sums import map_sums_across
from app.imports.existing_data.documents import read_source
from app.kernel.text.spreadsheets.table_reader import read_sheets
from app.kernel.text.spreadsheets.table_writer import Ore, Total, to_xlsx
from tests.unit.finance.budget.test_plan import STEPS, plan
from tests.unit.finance.statements.test_notes import TABLES

DAY = date(2026, 3, 1)
BUDGET = plan(
    {
        BudgetItem("state"): (900_000_00, 0, 0),
        STEPS: (0, 0, 0),
        BudgetItem("staff"): (500_000_50, 0, 0),
        BudgetItem("audit"): (30_000_00, 0, 0),
        BudgetItem("fin_cost"): (2_000_00, 0, 0),
    }
).table
BALANCES = Table(
    "balances",
    "Saldolista 2025-01-01 – 2025-12-31",
    ("Konto", "Saldo"),
    (
        Row("1930", "1930 Bank", (exact_cell(100_30),)),
        Row("2440", "2440 Leverantörsskulder", (exact_cell(-40_10),)),
        Row("3010", "3010 Bidrag", (exact_cell(-60_20),)),
        Row("total", "Summa", (exact_cell(0),), RowWeight.SUM),
    ),
)


def build_table(*rows, columns=("Post", "A", "B"), build_cell=kronor_cell) -> Table:
    """Build a table from (label, value, …). A label that begins with "Summa" makes a sum row."""
    table_rows = (
        Row(label, label, tuple(map(build_cell, values)), RowWeight.SUM if "Summa" in label else RowWeight.PLAIN)
        for label, *values in rows
    )
    return Table("table", "Tabell", columns, tuple(table_rows))


PARTICIPANTS = build_table(
    ("Stegen", 10, 12, 22),
    ("Vägen", 11, None, 14),
    ("Summa", 21, 15, 36),
    columns=("Insats", "Kvinnor", "Män", "Totalt"),
    build_cell=build_count_cell,
)


def write(*tables) -> bytes:
    return build_workbook("Året", tables, DAY)


def write_list() -> bytes:
    rows = [("=1+1", Ore(100_50), 12), ("Vägen", Ore(-100_50), "dolt")]
    foot = [("Summa", Ore(0), 15), ("Att betala", None, Total(Ore(0), 1))]
    return to_xlsx("Lista", ("Insats", "Kronor", "Antal"), rows, made_on=DAY, foot=foot)


def read_rows(content: bytes, *, stored: bool = False) -> dict[str, tuple]:
    sheet = openpyxl.load_workbook(BytesIO(content), data_only=stored).active
    return {row[0]: row[1:] for row in sheet.values}


def test_the_budgets_formulas_take_in_groups_and_years_that_are_still_zero():
    rows = read_rows(write(BUDGET))

    assert rows["Summa förbundets egna kostnader"] == ("=SUM(B11:B12)", "=SUM(C11:C12)", "=SUM(D11:D12)")
    assert rows["Summa kostnader"][2] == "=SUM(D9,D13)"
    assert rows["Resultat"][2] == "=SUM(D6,D17)-SUM(D14)"
    assert read_rows(write(BUDGET), stored=True)["Resultat"] == (367_999.5, 0, 0)


def test_a_frozen_budget_keeps_its_formulas():
    frozen = snapshots.serialize_document(WholeDocument("Plan", "Plan", DAY, (Chapter("Budget", (BUDGET,)),)))

    assert write(*snapshots.deserialize_document(frozen).chapters[0].parts) == write(BUDGET)


def test_running_totals_and_differences_are_found_and_a_part_of_a_row_is_not_counted():
    table = build_table(
        ("Bidrag", 900, None),
        ("varav staten", 450, None),
        ("Hyra", 100, 70),
        ("Summa 1", 1000, 70),
        ("Ränta", 5, 0),
        ("Summa 2", 1005, 70),
        ("Avdrag", 300, 20),
        ("Summa 3", 705, 50),
    )
    rows = read_rows(write(table))

    assert [rows[f"Summa {number}"][1] for number in (1, 2, 3)] == ["=SUM(C4,C6)", "=SUM(C7:C8)", "=SUM(C9)-SUM(C10)"]


def test_a_total_that_the_shown_rows_do_not_give_stays_a_number():
    rows = read_rows(write(PARTICIPANTS))
    assert (rows["Stegen"], rows["Vägen"]) == ((10, 12, "=SUM(B4:C4)"), (11, "dolt", 14))
    assert rows["Summa"] == ("=SUM(B4:B5)", 15, "=SUM(D4:D5)")
    assert read_rows(write(build_table(("Hyra", 100, 0), ("Summa", 700, 0))))["Summa"] == (7, 0)


def test_every_sum_of_the_statements_is_a_formula_if_its_parts_are_known():
    fixed = []
    for table in TABLES:
        rows = list(openpyxl.load_workbook(BytesIO(write(table))).active.values)[3:]
        for row, values in zip(table.rows, rows, strict=False):
            if row.weight is RowWeight.SUM and table.rows[1:]:
                fixed += [(table.key, row.key, value) for value in values if isinstance(value, int | float)]

    assert fixed == [
        # Last year's opening balances are unknown.
        ("investments", "closing", 120_000),
        ("cash_flow", "closing", 2_500_000),
        ("note_fixed_assets", "acquisition", 200_000),
        ("note_fixed_assets", "accumulated", -80_000),
        ("note_placements", "total", 4_000_000),
        ("note_provisions", "total", 300_000),
    ]


def test_a_lists_totals_stand_outside_its_filter_and_typed_text_stays_text():
    sheet = openpyxl.load_workbook(BytesIO(write_list())).active

    assert list(sheet.values)[-2:] == [("Summa", "=SUM(B2:B3)", 15), ("Att betala", None, "=SUM(B2:B3)")]
    assert (sheet.auto_filter.ref, sheet["A2"].data_type) == ("A1:C3", "s")
    typed = Table("table", "=1+1", ("=A1", "B"), (Row("sum", "=SUM(B1)", (Cell("=2+2"),), RowWeight.SUM),))
    assert {
        cell.data_type for row in openpyxl.load_workbook(BytesIO(write(typed))).active for cell in row if cell.value
    } == {"s"}


def test_klubba_reads_its_own_formulas_also_when_a_sum_is_zero():
    (sheet,) = read_sheets(write(BUDGET))

    assert sheet.remarks == ()
    assert [cell.value for cell in sheet.cells[17]] == ["Resultat", 367_999.5, 0, 0]
    assert parse_books_file(write(BALANCES)).unread == []


def read_values(content: bytes) -> list[list]:
    return [
        [round(cell.value, 2) if isinstance(cell.value, float) else cell.value for cell in row]
        for sheet in read_sheets(content)
        for row in sheet.cells
    ]


@pytest.mark.libreoffice
@pytest.mark.slow
def test_libreoffice_calculates_the_stored_values_and_klubba_reads_what_it_saves(tmp_path):
    files = {
        "budget.xlsx": write(BUDGET),
        "balances.xlsx": write(BALANCES),
        "statements.xlsx": write(*TABLES, PARTICIPANTS),
        "list.xlsx": write_list(),
    }
    for name, content in files.items():
        openpyxl.load_workbook(BytesIO(content)).save(tmp_path / name)  # drops the stored values
        assert any(sheet.unread for sheet in read_sheets((tmp_path / name).read_bytes()))
    command = [find_executable(), "--headless", f"-env:UserInstallation={tmp_path.as_uri()}/profile"]
    subprocess.run(
        [*command, "--convert-to", "xlsx", "--outdir", "saved", *files], cwd=tmp_path, check=True, capture_output=True
    )
    saved = {name: (tmp_path / "saved" / name).read_bytes() for name in files}

    for name, content in files.items():
        assert read_values(saved[name]) == read_values(content)
    assert parse_books_file(saved["balances.xlsx"]) == parse_books_file(files["balances.xlsx"])
    assert read_source("budget.xlsx", saved["budget.xlsx"]) == read_source("budget.xlsx", files["budget.xlsx"])


@pytest.mark.parametrize(("total", "sums"), [(22, {(0, 3): range(1, 3)}), (23, {})])
def test_a_total_is_the_sum_only_of_columns_that_add_up_to_it(total, sums):
    columns = ("Insats", "Platser", "Kvinnor", "Män", "Totalt")
    table = build_table(("Stegen", 30, 10, 12, total), columns=columns, build_cell=build_count_cell)

    assert map_sums_across(table) == sums
