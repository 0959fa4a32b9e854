"""Detect the columns of a list of initiatives, including each year's grant. Pure."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import groupby

from app.imports.existing_data.domain import grant_words, times
from app.imports.existing_data.domain.headers import TableHeader, build_synonyms, find_header
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.source import SourceLine, SourceTable, comparison_key

COLUMNS = build_synonyms(
    owner="huvudman, ägare, insatsägare, projektägare, ansvarig part, ansvarig organisation, "
    "ansvarig myndighet, sökande, mottagare, utförare, organisation, part, drivs av, ansvarig",
    name="insats, insatsnamn, insatsens namn, projekt, projektnamn, insatser, namn, benämning, "
    "verksamhet, aktivitet, titel, rubrik",
    starts_on="startdatum, start, från, fr.o.m., från och med, börjar, startar, projektstart",
    ends_on="slutdatum, slut, till, t.o.m., till och med, slutar, projektslut",
    period="period, insatsperiod, projektperiod, projekttid, tid, löptid, insatstid, tidsperiod, period*",
    year="år, budgetår, kalenderår, verksamhetsår",
    decided_on="beslutsdatum, beslutsdag, datum för beslut, beslut, beslutad, beslutat, "
    "styrelsebeslut, beslut i styrelsen, beviljad den, sammanträde, protokoll, datum",
    paragraph="paragraf, §, beslut §, beslutsparagraf, beslut paragraf, par, punkt",
    amount="beviljat belopp, beviljade medel, beslutat belopp, beslutade medel, "
    "beviljat, beviljad, belopp, medel, budget, "
    "årsbudget, finansiering, kronor, kr, tkr, summa, totalt, total, tot",
    case="diarienummer, dnr, diarienr, ärendenummer, ärendenr, ärende-id, ärende",
    direction="inriktning, typ, insatstyp, kategori",
    state="status, läge",
    remark="kommentar, anmärkning, anm, notering, anteckning, övrigt",
)
_GRANT_COLUMN_PATTERN = re.compile(r"bevilj|beslutat|förbund|finsam|revider", re.IGNORECASE)
_PART_OF_A_YEAR = re.compile(r"\b(?:[vh]t|q[1-4]|kv\w*|halvår\w*|tertial|vår\w*|höst\w*)\b", re.IGNORECASE)
_STATUS_PATTERN = re.compile(r"\D{0,30}")
_NTH_YEAR = re.compile(r"\bår (\d)\b", re.IGNORECASE)
_YEARS_OFFERED = 5  # before and after this year, beside those that the head names


def map_grant_columns(table: SourceTable, mapper: Mapper, this_year: int) -> tuple[TableHeader | None, dict[int, str]]:
    """Map a table's columns; return its header and the full name of each column."""
    head, names, upper = _find_header(table), dict[int, str](), SourceLine(0, ())
    if head:
        upper, lower = head.above[-1] if head.above else upper, head.line
        if head.below and _is_second_header_row(head, head.below[0]):
            upper, lower, head = head.line, head.below[0], replace(head, below=head.below[1:])
        names = dict(_join_header_rows(head, upper, lower))
        for line in (upper, lower):
            mapper.skip_cells(cell for n, cell in enumerate(line.cells) if cell.text and cell.text in names.get(n, ""))
        head = _suggest_amount_columns(_suggest_status_column(_suggest_name_column(head)), names)
    years = {year for name in names.values() if (year := _parse_column_year(name))}
    if this_year > _YEARS_OFFERED:
        years.update(range(this_year - _YEARS_OFFERED, this_year + _YEARS_OFFERED))
    years.update(int(answer) for answer in mapper.answers.values() if times.YEAR.fullmatch(answer))
    options = {str(n): f"Beviljat {'år ' * (n < 10)}{n}" for n in sorted(years)}  # noqa: PLR2004
    guesses = [n for n in (head.years if head else ()) if not grant_words.guess_status(names[n])]
    return mapper.map_columns(table, head, COLUMNS, names=names, years=options, guesses=guesses), names


def _find_header(table: SourceTable) -> TableHeader | None:
    """Find the header, which in a budget may name only the initiative and the years."""
    head = find_header(table, COLUMNS) or find_header(table, COLUMNS, min_columns=1)
    is_head = head and (len(head.columns) > 1 or any(map(_parse_column_year, head.line.filled[1:])))
    return head if is_head else None


def _suggest_name_column(head: TableHeader) -> TableHeader:
    """Find the name column when it is called "Insats/ägare" or has no heading."""
    if "name" in head.columns:
        return head
    if re.search(r"[/(]", head.text(head.line, "owner")):
        columns = {"name" if name == "owner" else name: n for name, n in head.columns.items()}
        return replace(head, columns=columns)
    return head if head.line.at(0).text else replace(head, columns={**head.columns, "name": 0})


def _parse_column_year(name: str) -> int | None:
    """Return the year in a column's name, also as "Beviljat -25" or, counted from 1, "År 2"."""
    if nth := _NTH_YEAR.search(name):
        return int(nth[1])
    return times.find_year(re.sub(r"(?<=[a-zåäö.]) ?[-'](?=[12]\d$)", " 20", times.normalize_text(name)))


def _list_text_columns(head: TableHeader) -> set[int]:
    return {n for meaning, n in head.columns.items() if meaning not in {"amount", "year"}}


def _is_second_header_row(head: TableHeader, line: SourceLine) -> bool:
    """Say whether a row is the lower half of the head: names or years above the money."""
    texts_by_column = {n: cell.text for n, cell in enumerate(line.cells) if cell.text not in {"", head.line.at(n).text}}
    has_amounts = any(re.search(r"\d", text) and not _parse_column_year(text) for text in texts_by_column.values())
    return bool(texts_by_column) and not has_amounts and not texts_by_column.keys() & {0, *_list_text_columns(head)}


def _join_header_rows(head: TableHeader, upper: SourceLine, lower: SourceLine) -> Iterator[tuple[int, str]]:
    """Yield each column's name joined with the (possibly merged) header cell above it."""
    upper_name, text_columns = "", {0, *_list_text_columns(head)}
    for n in range(max(len(upper.cells), len(lower.cells))):
        upper_name = upper.at(n).text or upper_name
        if n in text_columns and not _parse_column_year(lower.at(n).text):
            upper_name = ""
        if lower.at(n).text or head.line.at(n).text:
            parts = dict.fromkeys(filter(comparison_key, (upper_name, lower.at(n).text)))
            yield n, " ".join(parts) or head.line.at(n).text


def _suggest_status_column(head: TableHeader) -> TableHeader:
    """Suggest as status column one whose values say granted or not granted."""
    unmapped_columns = (n for n in range(len(head.line.cells)) if n not in head.columns.values())
    for n in (*unmapped_columns, *filter(None, map(head.columns.get, ("direction", "amount", "decided_on")))):
        values = {line.at(n).text for line in head.below}
        if "state" in head.columns or not all(map(_STATUS_PATTERN.fullmatch, values)):
            continue
        suggestions = {grant_words.guess_status(value) for value in values}
        if grant_words.NOT_GRANTED in suggestions or any(map(grant_words.says_granted, values)):
            return head.with_column("state", n)
    return head


def _suggest_amount_columns(head: TableHeader, names: Mapping[int, str]) -> TableHeader:
    """Preselect the amount column of each year, or all columns for parts of that year."""
    grant_columns = [n for n, name in names.items() if grant_words.guess_status(name) == grant_words.GRANTED]
    unknown = [n for n, name in names.items() if _parse_column_year(name) and not grant_words.guess_status(name)]
    wordings = {tuple(grant_words.split_words(names[n])) for n in unknown}
    if len(wordings) == 1 and not any(
        _parse_column_year(names[n]) or n == head.columns.get("amount") for n in grant_columns
    ):
        grant_columns = unknown  # the table's only money, such as "Ram 2026"; it is marked as a guess
    dated = sorted((year, n) for n in grant_columns if (year := _parse_column_year(names[n])))
    years: dict[int, int] = {}
    for year, pairs in groupby(dated, key=lambda pair: pair[0]):
        columns = [n for _, n in pairs]
        columns = [n for n in columns if _GRANT_COLUMN_PATTERN.search(names[n])] or columns
        parts = [n for n in columns if _PART_OF_A_YEAR.search(names[n])]
        years |= dict.fromkeys(parts or columns[:1], year)
    mapped = {
        meaning: n
        for meaning, n in head.columns.items()
        if n not in years and (meaning != "amount" or (n in grant_columns and not _parse_column_year(names[n])))
    }
    return replace(head, columns=mapped, years=years)
