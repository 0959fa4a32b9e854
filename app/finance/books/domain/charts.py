"""Where an account or an object probably belongs: a start that somebody looks through. Pure."""

import re
from collections.abc import Mapping
from typing import TypeVar

from app.finance.books.domain import AccountChart
from app.finance.books.domain.ledger import Ledger, dimension_of, is_balance
from app.finance.books.domain.lines import NOTES, BookLine, StatementSection, all_lines, is_member

K = TypeVar("K")
# How an account's number begins, by line; the longest beginning wins.
_BOTH = {
    "fixed_assets": "10 11 12 13",
    "other_receivables": "14 15 16 18",
    "customers": "151",
    "vat": "165",
    "accrued_income": "17",
    "cash": "19",
    "equity_brought": "20",
    "provisions": "21 22",
    "long_debt": "23",
    "other_liabilities": "24 25 28",
    "taxes": "26 27",
    "other_accrued": "29",
    "other_income": "3",
    "other_cost": "4 5 6 7",
}
_OWN = {
    AccountChart.BAS: {
        "vat": "164",
        "suppliers": "244",
        "taxes": "25",
        "prepaid": "297",
        "contributions": "398",
        "rent": "50",
        "board": "641 724",
        "audit": "642",
        "accounting": "653",
        "administration": "655",
        "staff": "68 7",
        "education": "761",
        "depreciation": "77 78",
        "other_cost": "79 89",
        "fin_income": "80 81 82 83",
        "fin_cost": "84",
        "extraordinary": "87 88",
        "closing": "899",
    },
    AccountChart.KOMMUN_BAS: {
        "vat": "167",
        "suppliers": "241 251",
        "prepaid": "298",
        "contributions": "35",
        "staff": "5",
        "rent": "601",
        "depreciation": "79",
        "fin_income": "84",
        "fin_cost": "85",
        "extraordinary": "87 88",
        "closing": "89",
    },
}
_BEGINNINGS = {
    chart: {
        start: key
        for table in (_BOTH, own)
        for key, starts in table.items()
        for start in starts.split()
    }
    for chart, own in _OWN.items()
}
# A word in the name says more than the number, but only within the number's section.
_WORDS = {
    "state": r"\bstat|försäkringskass|arbetsförmedl",
    "other_income": r"\beu\b|\besf|projekt|övrig",
    "contributions": r"medlem|kommun|region|landsting|parter",
    "structural": r"struktur",
    "individual": r"individ|insats|köp av (?:huvud)?verksamhet",
    "audit": r"revis",
    "accounting": r"redovisning|bokföring|ekonomitjänst",
    "board": r"styrelse|förtroendeval",
    "education": r"utbildning|konferens",
    "rent": r"lokal",
    "administration": r"\badm|^kansli\w*$",
    "staff": r"^(?:personal|löner?|förbundschef)$",
    "vat": r"moms",
    "suppliers": r"leverantör",
    "prepaid": r"förutbetal\w+ (?:bidrag|intäkt)",
    "accrued_consultants": r"konsult",
    "accrued_projects": r"projekt|insats",
}
_COMMON = {"driftbidrag", "från", "kommun", "stad", "region", "län", "landsting"}
_STANDARD = all_lines()


def chart_of(ledger: Ledger) -> AccountChart:
    """Return the chart that a file names, or that its accounts look like."""
    if ledger.chart:
        return AccountChart.KOMMUN_BAS if "kommun" in ledger.chart.lower() else AccountChart.BAS
    starts = {account[:2] for account in ledger.years[0].amounts}
    return AccountChart.KOMMUN_BAS if "35" in starts and "39" not in starts else AccountChart.BAS


def section_of(ledger: Ledger, chart: AccountChart, key: str) -> StatementSection | None:
    """Return the section that an account's number points at, or an object's accounts."""
    if dimension_of(key):
        accounts = [one for year in ledger.years.values() for one in year.parts.get(key, ())]
        sections = {section_of(ledger, chart, account) for account in accounts}
        return (
            StatementSection.INCOME
            if sections == {StatementSection.INCOME}
            else StatementSection.COST
        )
    line = _by_number(chart, key)
    return line.section if line else None


def _by_number(chart: AccountChart, account: str) -> BookLine | None:
    starts = _BEGINNINGS[chart]
    found = (starts[account[:size]] for size in (3, 2, 1) if account[:size] in starts)
    return _STANDARD.get(next(found, ""))


def fitting(ledger: Ledger, key: str, lines: Mapping[str, BookLine]) -> list[BookLine]:
    """Return the lines that an account or an object can stand on (rule PLACE)."""
    if dimension_of(key):
        return [
            line
            for line in lines.values()
            if line.section in (StatementSection.INCOME, StatementSection.COST)
        ]
    balance = is_balance(key) or (
        key[0] not in "345678" and not any(key in one.results for one in ledger.years.values())
    )
    return [line for line in lines.values() if line.section.is_balance == balance]


def suggested_line(
    ledger: Ledger, chart: AccountChart, key: str, lines: Mapping[str, BookLine]
) -> str | None:
    """Return the key of a line; an object gets one by its name only."""
    section, name = section_of(ledger, chart, key), ledger.names.get(key, "").lower()
    if section is StatementSection.RECEIVABLES and "koncernkonto" in name:  # a kommun is the bank
        return StatementSection.CASH.value
    if not dimension_of(key):
        numbered = _by_number(chart, key)
        return line_by_name(name, section, lines) or (numbered.key if numbered else None)
    is_state = section is StatementSection.INCOME and re.search(_WORDS["state"], name)
    return _named(name, _among(section, lines)) or ("state" if is_state else None)


def line_by_name(
    name: str, section: StatementSection | None, lines: Mapping[str, BookLine]
) -> str | None:
    """Return the line of a section that a name in lower case points at."""
    among = _among(section, lines)
    keys = {line.key for line in among}
    worded = (one for one, words in _WORDS.items() if one in keys and re.search(words, name))
    return _named(name, among) or next(worded, None)


def _among(section: StatementSection | None, lines: Mapping[str, BookLine]) -> list[BookLine]:
    return [line for line in lines.values() if line.section is section and section in NOTES]


def _named(name: str, among: list[BookLine]) -> str | None:
    named = [line.key for line in among if line.name.lower() == name] or _members(name, among)
    return named[0] if len(named) == 1 else None


def _members(name: str, among: list[BookLine]) -> list[str]:
    """Return the members that a name points at: by their own names, or else by their kind."""
    members = {line.key: _stems(line.name) for line in among if is_member(line.key)}
    said = _stems(name)
    found = [key for key, stems in members.items() if (stems - _COMMON) & said]
    if found or said - _COMMON - {"bidrag", "medlemsbidrag", "regionen", "kommunen"}:
        return found
    kind = "region" if re.search("region|landsting", name) else "kommun" * ("kommun" in name)
    return [key for key, stems in members.items() if kind in stems]


def _stems(name: str) -> set[str]:
    return {word.removesuffix("s") for word in re.findall(r"\w+", name.lower())}


def names_direction(ledger: Ledger, key: str) -> bool:
    """Say whether the books themselves call a cost individinriktad or strukturell."""
    accounts = [key, *(one for year in ledger.years.values() for one in year.parts.get(key, ()))]
    return any(re.search("(?i)individ|struktur", ledger.names.get(one, "")) for one in accounts)


def suggested_initiative(name: str, initiatives: Mapping[K, str]) -> K | None:
    """Return the one initiative that is called as the account or object is, wholly or in part."""
    said = _stems(name)
    stems = {key: _stems(one) for key, one in initiatives.items()}
    found = [key for key, own in stems.items() if own == said]
    found = found or [key for key, own in stems.items() if own and own < said]
    found = found or [key for key, own in stems.items() if said and said < own]
    return found[0] if len(found) == 1 else None
