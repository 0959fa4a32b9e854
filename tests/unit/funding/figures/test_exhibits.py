"""Tables and charts as data, and as a workbook."""

from datetime import date
from io import BytesIO

import openpyxl
import pytest

from app.funding.figures.documents import build_workbook
from app.funding.figures.domain.exhibits import (
    Cell,
    Chapter,
    Chart,
    Row,
    RowWeight,
    Table,
    Unit,
    convert_to_annex,
    iter_tables,
)

DAY = date(2025, 3, 21)


def build_one_column_table(*cells: Cell, caption: str = "Utfall") -> Table:
    return Table("t", caption, ("Post", "2024"), tuple(Row("r", "Rad", (cell,)) for cell in cells))


@pytest.mark.parametrize(
    ("cells", "right"),
    [
        ([Cell("12", 12), Cell("för få svar")], True),
        ([Cell("dolt"), Cell("–"), Cell("")], True),
        ([Cell("minst 40 %")], False),
        ([Cell("Uppnått", 1, mark="done")], False),
    ],
)
def test_numeric_columns_are_right_aligned(cells, right):
    assert build_one_column_table(*cells).numeric == (right,)


@pytest.mark.parametrize(
    ("cells", "spans"),
    [
        ([Cell("", 50), Cell("", 200), Cell("dolt")], [(0, 25), (0, 100), (0, 0)]),
        ([Cell("", -100), Cell("", 300)], [(0, 25), (25, 75)]),
        ([Cell("", 40, Unit.PER_CENT)], [(0, 40)]),
        ([Cell("", 0)], [(0, 0)]),
    ],
)
def test_bars_begin_at_zero_and_shares_are_drawn_against_the_whole(cells, spans):
    chart = Chart(build_one_column_table(*cells), (0,), "")

    assert [span for row in chart.spans for span in row] == spans
    assert chart.get_series_cells(Row("sum", "Summa", (Cell("", 9),), RowWeight.SUM)) == []


def test_an_annex_keeps_its_tables_one_level_down():
    plain, drawn = build_one_column_table(Cell("1", 1)), build_one_column_table(Cell("2", 2))

    first = Chapter("Del", ("Text", plain, Chart(drawn, (0,), "")))

    annex = convert_to_annex("Bilaga", [first, Chapter("Mer")])

    assert [chapter.level for chapter in annex] == [1, 2, 2]
    assert convert_to_annex("Bilaga", [first]) == (Chapter("Bilaga", first.parts),)
    assert list(iter_tables(annex)) == [plain, drawn]


def test_a_workbook_has_real_numbers_and_typed_text_is_no_formula():
    cells = Cell("−1 251", -125_050, Unit.ORE), Cell("30 %", 30, Unit.PER_CENT), Cell("dolt")
    rows = Row("a", "=1+1", cells, note="2"), Row("b", "Rubrik", weight=RowWeight.HEADING)
    table = Table("t", "Utfall", ("Post", "Kronor", "Andel", "Män"), rows, "Avrundat.")

    content = build_workbook("Året", [table], DAY)

    sheet = openpyxl.load_workbook(BytesIO(content))["Utfall"]
    assert [cell.value for cell in sheet[3]] == ["Post", "Not", "Kronor", "Andel", "Män"]
    assert [cell.value for cell in sheet[4]] == ["=1+1", "2", -1250.5, 0.3, "dolt"]
    assert (sheet["A4"].data_type, sheet["A7"].value) == ("s", "Avrundat.")
    assert content == build_workbook("Året", [table], DAY)


def test_sheets_get_names_that_excel_takes():
    long = "Kostnad per insats [kr]: 2024/2025 och därefter"
    tables = [build_one_column_table(caption=caption) for caption in (long, long.upper(), "'?'")]

    names = openpyxl.load_workbook(BytesIO(build_workbook("Året", tables, DAY))).sheetnames

    assert names == ["Kostnad per insats  kr   2024 2", "KOSTNAD PER INSATS  KR   2 2", "Tabell"]
