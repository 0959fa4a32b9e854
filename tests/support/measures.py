"""Finds every amount that pages, Word files and workbooks show under the heading of a measure."""

import io
import re

import openpyxl
from docx import Document

from app.finance.ledger.queries import read_ledger
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import build_initiative_activity


def _plain(value):
    return " ".join(str("" if value is None else value).split())


def _read_tables(response):
    if "spreadsheet" in response.mimetype:
        return [list(sheet.values) for sheet in openpyxl.load_workbook(io.BytesIO(response.data), data_only=True)]
    if "wordprocessing" in response.mimetype:
        tables = Document(io.BytesIO(response.data)).tables
        return [[[cell.text for cell in row.cells] for row in table.rows] for table in tables]
    return [
        [["".join(cell.itertext()) for cell in row] for row in table.iter("tr")]
        for table in response.tree.iter("table")
    ]


def _read_ore(text):
    number = re.sub(r"\s|kr", "", text).replace("−", "-").replace(",", ".")
    return 0 if number in {"–", ""} else round(float(number) * 100)


def read_measures(response, year, label):
    """Yield (measure, öre) from the rows with a label, for each column that a measure heads."""
    headings = {
        f"{measure.heading(period)}{unit}": measure
        for measure in Measure
        for period in (year, "året")
        for unit in ("", ", kr", f" {year}")
    } | {f"Utfall {year}": Measure.BOOKED}
    for table in _read_tables(response):
        rows = ([_plain(cell) for cell in row] for row in table)
        head = next((row for row in rows if any(row[1:])), [])
        columns = {column_index: headings[cell] for column_index, cell in enumerate(head) if cell in headings}
        for row in rows:
            if row[0] == label:
                yield from ((measure, _read_ore(row[column_index])) for column_index, measure in columns.items())


def list_places(initiative, year):
    """Return each address that shows an initiative's year, with the label of its row there."""
    by_name = (
        f"/ekonomi/{year}",
        f"/utbetalningar/insatser?ar={year}",
        f"/bokforing/{year}",
        f"/aret/{year}/bokslut",
        f"/aret/{year}/upplupet",
        f"/rapporter?ar={year}",
    )
    by_year = (f"/insatser/{initiative.id}/pengar", f"/beviljade-insatser/{initiative.id}")
    return dict.fromkeys(by_name, initiative.name) | dict.fromkeys(by_year, str(year))


def list_files(initiative, year):
    paths = (
        f"/ekonomi/{year}/budgetuppfoljning.xlsx",
        f"/utbetalningar/insatser.xlsx?ar={year}",
        f"/bokforing/{year}/bokforing.xlsx",
        f"/aret/{year}/bokslut.xlsx",
        f"/aret/{year}/upplupet.xlsx",
        f"/rapporter/laget.xlsx?ar={year}",
        f"/rapporter/laget.docx?ar={year}",
    )
    return dict.fromkeys(paths, initiative.name)


def compare_with_ledger(session, client, initiative, year, places):
    """Return {(address, measure): (shown, in the ledger)} for all that some places show."""
    ledger, activity = read_ledger(session, year), build_initiative_activity(initiative)
    compared = {}
    for address, label in places.items():
        response = client.get(address)
        if response.status_code != 404:
            for measure, ore in read_measures(response, year, label):
                compared[address, measure] = ore, ledger.total(measure, year, activity)
    return compared
