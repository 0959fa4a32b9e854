"""What is scaled, hidden, struck or cut off in a file reaches the rows that are reviewed."""

import pytest

from app.imports.existing_data import documents
from app.imports.existing_data.domain.rows import Context, list_included_rows
from app.imports.existing_data.services import calendar, initiatives, register
from app.imports.existing_data.services.file_reader import read_file
from tests.factories.office_xml import excel_file, paragraph, run, table, word_file

REGISTER = [
    ["Dnr", "Ärendemening", "Datum", "Riktning", "Motpart", "Handling"],
    ["2025/1", "Budget", "2025-01-10", "In", "Regionen", "Brev"],
    ["2025/2", "Fel", "2025-01-11", "In", "Regionen", "Brev"],
    ["2025/3", "Avtal", "2025-01-12", "In", "Regionen", "Utkast"],
    ["2025/3", "Avtal", "2025-01-13", "In", "Regionen", "Original"],
]


def read(module, content):
    return module.KIND.rows(documents.read_source("fil", content), Context())


@pytest.mark.parametrize(
    ("title", "stored", "number_format"),
    [
        ("Belopp i tkr", 1_150_400, "#,##0,"),
        ("Insatser", 1_150_400, "#,##0,"),
        ("Belopp i mkr", 1_150.4, "0.0,"),
        ("Insatser", 1_150.4, '0" tkr"'),
    ],
)
def test_a_scaled_amount_is_scaled_once(title, stored, number_format):
    def change(book, sheet):
        sheet.write("C3", stored, book.add_format({"num_format": number_format}))

    content = excel_file([[title], ["Insats", "Ägare", 2025], ["Trappan", "Regionen"]], change)

    (initiative,) = initiatives.KIND.as_json(read(initiatives, content))["initiatives"]

    assert initiative["kronor_by_year"] == {"2025": 1_150_400}


def test_a_struck_row_of_the_register_is_left_out_and_a_hidden_one_is_pointed_out():
    def change(book, sheet):
        sheet.set_row(1, options={"hidden": True})
        for number in (2, 3):
            sheet.write_row(number, 0, REGISTER[number], book.add_format({"font_strikeout": True}))

    rows = read(register, excel_file(REGISTER, change))

    first, last = list_included_rows(rows, "case")
    assert (first["number"], last["number"]) == ("2025/1", "2025/3")
    assert [record["content"] for record in last.list_children("record")] == ["Original"]
    assert [row["number"] for row in rows if row.left_out] == ["2025/2"]
    assert "rad 2 dold" in documents.read_source("fil", excel_file(REGISTER, change)).remarks[0]
    assert not any(row.doubts for row in read(register, excel_file(REGISTER)))


def test_a_struck_row_in_word_is_offered_and_quoted():
    cells = [[paragraph(run(text, "<w:strike/>" if row[1] == "Fel" else "")) for text in row] for row in REGISTER]

    rows = read(register, word_file(table(*cells)))

    assert [row["number"] for row in rows if row.left_out] == ["2025/2"]
    assert "”Fel”" in documents.read_source("fil", word_file(table(*cells))).remarks[0]


@pytest.mark.parametrize(
    ("rule", "count", "marked"), [("WEEKLY;COUNT=200", 200, []), ("WEEKLY;COUNT=201", 200, [199]), ("HOURLY", 1, [0])]
)
@pytest.mark.parametrize("title", ["Styrelsemöte", "Presidiet"])
def test_a_series_that_is_cut_off_says_so(title, rule, count, marked):
    event = f"DTSTART:20260105T090000\nRRULE:FREQ={rule};UNTIL=20400101\nSUMMARY:{title}"
    text = f"BEGIN:VCALENDAR\nBEGIN:VEVENT\n{event}\nEND:VEVENT\nEND:VCALENDAR"

    rows = read(calendar, text.encode())

    assert (len(rows), [n for n, row in enumerate(rows) if row.doubts]) == (count, marked)


def test_a_text_box_in_a_workbook_is_listed_as_unread():
    content = excel_file(REGISTER, lambda _, sheet: sheet.insert_textbox("H2", "Preliminär lista"))

    (entry,) = read_file("fil", content, Context(), register.KIND).unread

    assert "Preliminär lista" in entry.text
