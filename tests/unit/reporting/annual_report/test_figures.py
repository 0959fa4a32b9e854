"""How the figures of a text are compared with those that it was written for."""

from app.finance.books.domain.book_tables import kronor_cell
from app.funding.figures.domain.exhibits import Row, Table, build_count_cell
from app.reporting.annual_report.domain import figures


def describe(before, after):
    def read(cells):
        rows = tuple(Row(label, label, (cell,)) for label, cell in cells.items())
        return figures.iter_figures([Table("table", "Tabell", ("", "2016"), rows)])

    sentences = figures.describe_changes(figures.map_values(read(before)), read(after))
    return [" ".join(sentence.split()) for sentence in sentences]


def test_ore_and_empty_rows_are_no_change():
    assert describe({"A": kronor_cell(10_010), "B": kronor_cell(0)}, {"A": kronor_cell(10_020)}) == []


def test_a_changed_count_and_a_row_that_is_gone_are_told():
    assert describe({"A": build_count_cell(172), "B": kronor_cell(500)}, {"A": build_count_cell(210)}) == [
        "Tabell, A (2016) är nu 210.",
        "En rad eller kolumn som fanns när texten skrevs har utgått.",
    ]


def test_three_changes_are_named():
    assert describe({}, dict.fromkeys("ABCD", kronor_cell(500)))[2:] == [
        "Tabell, C (2016) är nu 5 kr.",
        "Fler tal har ändrats.",
    ]
