"""Detect the columns of a list of initiatives, including each year's grant. Pure."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import groupby

from app.site.imports.domain import grant_words, times
from app.site.imports.domain.heads import Head, find_head, synonyms
from app.site.imports.domain.mapping import Mapper
from app.site.imports.domain.source import SourceLine, SourceTable, key

COLUMNS = synonyms(
    owner="huvudman, ägare, insatsägare, projektägare, ansvarig part, ansvarig organisation, "
    "ansvarig myndighet, sökande, mottagare, utförare, organisation, part, drivs av, ansvarig",
    name="insats, insatsnamn, insatsens namn, projekt, projektnamn, insatser, namn, benämning, "
    "verksamhet, aktivitet, titel, rubrik",
    starts_on="startdatum, start, från, fr.o.m., från och med, börjar, startar, projektstart",
    ends_on="slutdatum, slut, till, t.o.m., till och med, slutar, projektslut",
    period="period, insatsperiod, projektperiod, projekttid, tid, löptid, insatstid, "
    "tidsperiod, period*",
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
_SURELY_OURS = re.compile(r"bevilj|beslutat|förbund|finsam|revider", re.IGNORECASE)
_PART_OF_A_YEAR = re.compile(
    r"\b(?:[vh]t|q[1-4]|kv\w*|halvår\w*|tertial|vår\w*|höst\w*)\b", re.IGNORECASE
)
_A_STATUS = re.compile(r"\D{0,30}")
_NTH_YEAR = re.compile(r"\bår (\d)\b", re.IGNORECASE)
_YEARS_OFFERED = 5  # before and after this year, beside those that the head names


def map_head(
    table: SourceTable, mapper: Mapper, this_year: int
) -> tuple[Head | None, dict[int, str]]:
    """Map a table's columns; return its header and the full name of each column."""
    head, names, upper = _find_head(table), dict[int, str](), SourceLine(0, ())
    if head:
        upper, lower = head.above[-1] if head.above else upper, head.line
        if head.below and _continues_head(head, head.below[0]):
            upper, lower, head = head.line, head.below[0], replace(head, below=head.below[1:])
        names = dict(_join_names(head, upper, lower))
        mapper.use_cells(
            cell
            for line in (upper, lower)
            for n, cell in enumerate(line.cells)
            if cell.text and cell.text in names.get(n, "")
        )
        head = _suggest_money(_suggest_state(_find_names(head)), names)
    years = {year for name in names.values() if (year := _year_of(name))}
    if this_year > _YEARS_OFFERED:
        years.update(range(this_year - _YEARS_OFFERED, this_year + _YEARS_OFFERED))
    years.update(int(answer) for answer in mapper.answers.values() if times.YEAR.fullmatch(answer))
    options = {str(n): f"Beviljat {'år ' * (n < 10)}{n}" for n in sorted(years)}  # noqa: PLR2004
    guesses = [n for n in (head.years if head else ()) if not grant_words.suggest(names[n])]
    return mapper.map_columns(
        table, head, COLUMNS, names=names, years=options, guesses=guesses
    ), names


def _find_head(table: SourceTable) -> Head | None:
    """Find the header, which in a budget may name only the initiative and the years."""
    head = find_head(table, COLUMNS) or find_head(table, COLUMNS, at_least=1)
    is_head = head and (len(head.columns) > 1 or any(map(_year_of, head.line.filled[1:])))
    return head if is_head else None


def _find_names(head: Head) -> Head:
    """Find the name column when it is called "Insats/ägare" or has no heading."""
    if "name" in head.columns:
        return head
    if re.search(r"[/(]", head.text(head.line, "owner")):
        named = {"name" if name == "owner" else name: n for name, n in head.columns.items()}
        return replace(head, columns=named)
    return head if head.line.at(0).text else replace(head, columns={**head.columns, "name": 0})


def _year_of(name: str) -> int | None:
    """Return the year in a column's name, also as "Beviljat -25" or, counted from 1, "År 2"."""
    if nth := _NTH_YEAR.search(name):
        return int(nth[1])
    return times.year_in(re.sub(r"(?<=[a-zåäö.]) ?[-'](?=[12]\d$)", " 20", times.flat(name)))


def _list_text_columns(head: Head) -> set[int]:
    return {n for meaning, n in head.columns.items() if meaning not in {"amount", "year"}}


def _continues_head(head: Head, line: SourceLine) -> bool:
    """Say whether a row is the lower half of the head: names or years above the money."""
    own = {n: c.text for n, c in enumerate(line.cells) if c.text not in {"", head.line.at(n).text}}
    has_amounts = any(re.search(r"\d", text) and not _year_of(text) for text in own.values())
    return bool(own) and not has_amounts and not own.keys() & {0, *_list_text_columns(head)}


def _join_names(head: Head, upper: SourceLine, lower: SourceLine) -> Iterator[tuple[int, str]]:
    """Yield each column's name joined with the (possibly merged) header cell above it."""
    over, text_columns = "", {0, *_list_text_columns(head)}
    for n in range(max(len(upper.cells), len(lower.cells))):
        over = upper.at(n).text or over
        if n in text_columns and not _year_of(lower.at(n).text):
            over = ""
        if lower.at(n).text or head.line.at(n).text:
            parts = dict.fromkeys(filter(key, (over, lower.at(n).text)))
            yield n, " ".join(parts) or head.line.at(n).text


def _suggest_state(head: Head) -> Head:
    """Suggest as status column one whose values say granted or not granted."""
    free = (n for n in range(len(head.line.cells)) if n not in head.columns.values())
    for n in (*free, *filter(None, map(head.columns.get, ("direction", "amount", "decided_on")))):
        values = {line.at(n).text for line in head.below}
        if "state" in head.columns or not all(map(_A_STATUS.fullmatch, values)):
            continue
        suggestions = {grant_words.suggest(value) for value in values}
        if grant_words.NOT_GRANTED in suggestions or any(map(grant_words.says_granted, values)):
            others = {meaning: at for meaning, at in head.columns.items() if at != n}
            return replace(head, columns=others | {"state": n})
    return head


def _suggest_money(head: Head, names: Mapping[int, str]) -> Head:
    """Preselect the amount column of each year, or all columns for parts of that year."""
    ours = [n for n, name in names.items() if grant_words.suggest(name) == grant_words.GRANTED]
    unknown = [n for n, name in names.items() if _year_of(name) and not grant_words.suggest(name)]
    wordings = {tuple(grant_words.split_words(names[n])) for n in unknown}
    if len(wordings) == 1 and not any(
        _year_of(names[n]) or n == head.columns.get("amount") for n in ours
    ):
        ours = unknown  # the table's only money, such as "Ram 2026"; it is marked as a guess
    dated = sorted((year, n) for n in ours if (year := _year_of(names[n])))
    years: dict[int, int] = {}
    for year, pairs in groupby(dated, key=lambda pair: pair[0]):
        columns = [n for _, n in pairs]
        columns = [n for n in columns if _SURELY_OURS.search(names[n])] or columns
        parts = [n for n in columns if _PART_OF_A_YEAR.search(names[n])]
        years |= dict.fromkeys(parts or columns[:1], year)
    mapped = {
        meaning: n
        for meaning, n in head.columns.items()
        if n not in years and (meaning != "amount" or (n in ours and not _year_of(names[n])))
    }
    return replace(head, columns=mapped, years=years)
