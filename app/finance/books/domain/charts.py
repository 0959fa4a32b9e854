"""Suggest the report line of an account or object, for a person to review. Pure."""

import re
from collections.abc import Iterator, Mapping
from typing import NamedTuple, TypeVar

from app.finance.books.domain import AccountChart
from app.finance.books.domain.lines import (
    ACCUMULATED,
    ACQUISITION,
    CURRENT_ASSETS,
    DETAIL_KEYS,
    BookLine,
    StatementSection,
    all_lines,
    as_read,
    is_member,
)
from app.finance.books.domain.parsed import ParsedFile, dimension_of, is_balance

K = TypeVar("K")
# Account number prefixes by line. The longest matching prefix wins.
_BOTH = {
    "acquisition": "10 11 12",
    "financial_assets": "13",
    "other_receivables": "14 15 16",
    "customers": "151",
    "accrued_income": "17",
    "placements": "18",
    "cash": "19",
    "equity_brought": "20",
    "provisions": "21 22",
    "pensions": "221",
    "long_debt": "23",
    "other_liabilities": "24 25 28",
    "taxes": "26 27",
    "other_accrued": "29",
    "other_income": "3",
    "other_cost": "4 5 6 7",
}
_OWN = {
    AccountChart.BAS: {
        "vat": "165",
        "suppliers": "244",
        "taxes": "25",
        "prepaid": "297",
        "contributions": "398",
        "sale_gains": "381 397",
        "sale_losses": "797",
        "rent": "50",
        "board": "641 724",
        "audit": "642",
        "accounting": "653",
        "administration": "655",
        "staff": "68 7",
        "education": "761",
        "impairment": "77",
        "depreciation": "78",
        "other_cost": "79 89",
        "fin_income": "80 81 82 83",
        "unrealised_gains": "829 832",
        "unrealised_losses": "827 837",
        "unrealised_reversed": "828 838",
        "fin_cost": "84",
        "extraordinary": "87 88",
        "closing": "899",
    },
    AccountChart.KOMMUN_BAS: {
        "vat": "167",
        "pensions": "222",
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
_UNREALISED = r"^(?!.*valuta).*(?:oreal|verkligt värde|värdeförändring|nedskr)"
# A word in the name says more than the number, but only within the number's section.
_WORDS = {
    "sale_gains": r"reavinst|realisationsvinst|vinst.*(?:avyttr|försälj)|försälj.*anläggning",
    "sale_losses": r"reaförlust|realisationsförlust|förlust.*(?:avyttr|försälj)",
    "unrealised_reversed": r"återf.*(?:oreal|värde|nedskr)",
    "unrealised_gains": _UNREALISED,
    "unrealised_losses": _UNREALISED,
    "financial_sale_gains": r"(?:vinst|försälj|avyttr).*(?:anläggning|\banl\b|långfristig)",
    "impairment": r"^nedskr",
    "accumulated": r"\back|avskr|nedskr|värdeminsk",
    "pensions": r"pension",
    "state": r"\bstat|försäkringskass|arbetsförmedl",
    "other_income": r"\beu\b|\besf|projekt|övrig",
    "contributions": r"medlem|kommun|region|landsting|parter",
    "structural": r"struktur",
    "individual": r"individ|insats|köp av (?:huvud)?verksamhet|bidrag till|lämnade bidrag",
    "financial_audit": r"räkenskapsrevis",
    "audit": r"revis",
    "accounting": r"redovisning|bokföring|ekonomitjänst",
    "board": r"styrelse|förtroendeval",
    "education": r"utbildning|konferens",
    "rent": r"lokal",
    "administration": r"\badm|^kansli\w*$",
    "staff": r"^(?:personal|löner?|förbundschef)$",
    "vat": r"moms|mervärde",
    "suppliers": r"leverantör",
    "prepaid": r"förutbetal\w+ (?:bidrag|intäkt)",
    "accrued_consultants": r"konsult",
    "accrued_projects": r"projekt|insats",
}
_COMMON = {"driftbidrag", "från", "kommun", "stad", "region", "län", "landsting"}
_STANDARD = all_lines()


# Where the charts differ: what an account is called, and how its number then begins.
_TELLING_NAMES = (
    (r"\blön|slön|arbetsgivaravg|sociala avg|personalkostn|pensionskostn", "7", "5"),
    (r"^arvode|styrelsearvode|förtroendeval", ("64", "72"), "5"),
    (r"lokal", "50", "60"),
    (r"revis|redovisningstj|konsult", ("64", "65"), "74"),
    (r"avskr", "78", "79"),
    (r"ränteint", "83", "84"),
    (r"räntekost|bankkost|bankavg", ("84", "65"), "85"),
    (r"leverantörsskuld", "244", ("241", "25")),
    (r"bidrag", "39", "35"),
    (r"moms", "165", "167"),
)
# The same by balances, for accounts without names: the group, the sign, and the chart's vote.
_TELLING_BALANCES = {
    ("39", -1): -1,
    ("83", -1): -1,
    ("84", 1): -1,
    ("35", -1): 1,
    ("84", -1): 1,
    ("85", 1): 1,
}


def chart_of(parsed: ParsedFile) -> AccountChart:
    """Detect the chart of accounts by majority vote of the accounts, defaulting to BAS.

    SIE has no name for Kommun-Bas, so programs write a BAS name whatever the accounts are.
    """
    if "kommun" in parsed.chart.lower():
        return AccountChart.KOMMUN_BAS
    votes = sum(_vote_for_kommun_bas(parsed, account) for account in parsed.to_place())
    return AccountChart.KOMMUN_BAS if votes > 0 else AccountChart.BAS


def _vote_for_kommun_bas(parsed: ParsedFile, account: str) -> int:
    """Score an account: positive if it suggests Kommun-Bas, negative if it suggests BAS."""
    name, sign = parsed.names.get(account, "").lower(), 1 if _balance(parsed, account) > 0 else -1
    return _TELLING_BALANCES.get((account[:2], sign), 0) + sum(
        account.startswith(kommun_bas) - account.startswith(bas)
        for words, bas, kommun_bas in _TELLING_NAMES
        if re.search(words, name)
    )


def _balance(parsed: ParsedFile, account: str) -> int:
    """Return the latest amount that a file has on an account."""
    for _, year in sorted(parsed.years.items(), reverse=True):
        for amounts in (year.closing, year.results, year.opening):
            if ore := amounts.get(account):
                return ore
    return 0


def share_accounts(parsed: ParsedFile, other: ParsedFile) -> bool:
    """Say whether most accounts of a file have the same number and name in another."""
    accounts = parsed.to_place()
    same = sum(
        as_read(parsed.names[account]) == as_read(other.names[account])
        for account in accounts
        if account in parsed.names and account in other.names
    )
    return 2 * same > len(accounts)


def section_of(parsed: ParsedFile, chart: AccountChart, key: str) -> StatementSection | None:
    """Guess the statement section from an account's number, or from an object's accounts."""
    if dimension_of(key):
        accounts = [one for year in parsed.years.values() for one in year.parts.get(key, ())]
        sections = {section_of(parsed, chart, account) for account in accounts}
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


def fitting(parsed: ParsedFile, key: str, lines: Mapping[str, BookLine]) -> list[BookLine]:
    """Return the lines that an account or an object may be placed on (rule PLACE)."""
    if dimension_of(key):
        return [
            line
            for line in lines.values()
            if line.section in (StatementSection.INCOME, StatementSection.COST)
        ]
    balance = is_balance(key) or (
        key[0] not in "345678" and not any(key in one.results for one in parsed.years.values())
    )
    return [line for line in lines.values() if line.section.is_balance == balance]


def suggested_line(
    parsed: ParsedFile, chart: AccountChart, key: str, lines: Mapping[str, BookLine]
) -> str | None:
    """Suggest the line key for an account or object; objects are matched by name only."""
    section, name = section_of(parsed, chart, key), parsed.names.get(key, "").lower()
    if section in CURRENT_ASSETS and "koncernkonto" in name:  # a kommun is the bank
        return StatementSection.CASH.value
    if not dimension_of(key):
        return line_by_name(name, section, lines) or _line_by_number(parsed, chart, key)
    is_state = section is StatementSection.INCOME and re.search(_WORDS["state"], name)
    return _named(name, _among(section, lines)) or ("state" if is_state else None)


def _line_by_number(parsed: ParsedFile, chart: AccountChart, account: str) -> str | None:
    """Suggest a line key from the account number, for when the name gives no hint."""
    line = _by_number(chart, account)
    if line is None:
        return None
    if line.key == "vat" and parsed.names.get(account):  # a VAT account says so in its name
        return "other_receivables"
    if line.key == ACQUISITION and _balance(parsed, account) < 0:
        return ACCUMULATED
    return line.key


class BetterPlace(NamedTuple):
    """A suggestion to move an account from its current line to one of ``DETAIL_KEYS``."""

    account: str
    label: str
    current: BookLine
    suggested: BookLine

    @property
    def words(self) -> str:
        """The suggestion as a Swedish sentence."""
        return (
            f"{self.label} är kopplat till ”{self.current.name}”. Förslag: ”{self.suggested.name}”."
        )


def find_better_places(
    parsed: ParsedFile,
    chart: AccountChart,
    placed: Mapping[str, str],
    lines: Mapping[str, BookLine],
) -> Iterator[BetterPlace]:
    """Yield a suggestion for each account that seems to belong on a detail line."""
    for account, line in sorted(placed.items()):
        if line not in DETAIL_KEYS and not dimension_of(account):
            suggested = suggested_line(parsed, chart, account, lines)
            if suggested in DETAIL_KEYS:
                yield BetterPlace(account, parsed.called(account), lines[line], lines[suggested])


def line_by_name(
    name: str, section: StatementSection | None, lines: Mapping[str, BookLine]
) -> str | None:
    """Return the key of the line in a section that matches a lower-case name."""
    among = _among(section, lines)
    keys = {line.key for line in among}
    worded = (one for one, words in _WORDS.items() if one in keys and re.search(words, name))
    return _named(name, among) or next(worded, None)


def _among(section: StatementSection | None, lines: Mapping[str, BookLine]) -> list[BookLine]:
    return [line for line in lines.values() if line.section is section]


def _named(name: str, among: list[BookLine]) -> str | None:
    name = name.replace("strukturella", "strukturövergripande")  # bookkeepers write either
    named = [line.key for line in among if line.name.lower() == name] or _members(name, among)
    return named[0] if len(named) == 1 else None


def _members(name: str, among: list[BookLine]) -> list[str]:
    """Return the keys of the member lines that match a name, by member name or else kind."""
    members = {line.key: _stems(line.name) for line in among if is_member(line.key)}
    said = _stems(name)
    found = [key for key, stems in members.items() if (stems - _COMMON) & said]
    if found or said - _COMMON - {"bidrag", "medlemsbidrag", "regionen", "kommunen", "landstinget"}:
        return found
    kind = "region" if re.search("region|landsting", name) else "kommun" * ("kommun" in name)
    return [key for key, stems in members.items() if kind in stems]


def _stems(name: str) -> set[str]:
    return {word.removesuffix("s") for word in re.findall(r"\w+", name.lower())}


def names_direction(parsed: ParsedFile, key: str) -> bool:
    """Return whether the name of a cost in the books says individinriktad or strukturell."""
    accounts = [key, *(one for year in parsed.years.values() for one in year.parts.get(key, ()))]
    return any(re.search("(?i)individ|struktur", parsed.names.get(one, "")) for one in accounts)


def suggested_initiative(name: str, initiatives: Mapping[K, str]) -> K | None:
    """Return the only initiative whose name matches the given name, wholly or in part."""
    said = _stems(name)
    stems = {key: _stems(one) for key, one in initiatives.items()}
    found = [key for key, own in stems.items() if own == said]
    found = found or [key for key, own in stems.items() if own and own < said]
    found = found or [key for key, own in stems.items() if said and said < own]
    return found[0] if len(found) == 1 else None
