"""Suggest the report line of an account or object, for a person to review. Pure."""

import re
from collections.abc import Iterator, Mapping
from fractions import Fraction
from typing import NamedTuple

from app.finance.books.domain.bookkeeping_file import ParsedFile, dimension_of, is_balance_account
from app.finance.books.domain.lines import (
    ACCUMULATED,
    ACQUISITION,
    CURRENT_ASSETS,
    DETAIL_KEYS,
    FINANCIAL_ASSETS,
    NET_ASSET_LINES,
    OTHER_INCOME,
    STATE,
    TAXES,
    VAT,
    BookLine,
    StatementSection,
    all_lines,
    is_member_line_key,
)
from app.finance.books.domain.states import AccountChart
from app.kernel.text.cleaning import normalize_name

# Account number prefixes by line. The longest matching prefix wins.
_COMMON_PREFIXES = {
    "intangible": "10",
    "buildings": "11",
    "acquisition": "12",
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
_CHART_PREFIXES = {
    AccountChart.BAS: {
        "other_tangible": "129",
        "vat": "165",
        "suppliers": "244",
        "taxes": "25",
        "prepaid": "297",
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
        "staff": "5",
        "rent": "601",
        "depreciation": "79",
        "fin_income": "84",
        "fin_cost": "85",
        "extraordinary": "87 88",
        "closing": "89",
    },
}
_LINE_BY_PREFIX = {
    chart: {
        prefix: key
        for table in (_COMMON_PREFIXES, chart_prefixes)
        for key, prefixes in table.items()
        for prefix in prefixes.split()
    }
    for chart, chart_prefixes in _CHART_PREFIXES.items()
}
_REGION = r"region(?!al)|landsting"  # not Regionalfonden
_MUNICIPALITY = r"kommun(?!ik)"
_UNREALISED = r"^(?!.*valuta).*(?:oreal|verkligt värde|värdeförändring|nedskr)"
# A word in the name says more than the number, but only within the number's section.
_NAME_PATTERNS = {
    "sale_gains": r"reavinst|realisationsvinst|vinst.*(?:avyttr|försälj)|försälj.*anläggning",
    "sale_losses": r"reaförlust|realisationsförlust|förlust.*(?:avyttr|försälj)",
    "unrealised_reversed": r"återf.*(?:oreal|värde|nedskr)",
    "unrealised_gains": _UNREALISED,
    "unrealised_losses": _UNREALISED,
    "financial_sale_gains": r"(?:vinst|försälj|avyttr).*(?:anläggning|\banl\b|långfristig)",
    "impairment": r"^nedskr",
    "accumulated": r"\back|avskr|nedskr|värdeminsk",
    "pensions": r"pension",
    "other_income": r"\beu\b|\besf|projekt|övrig",
    "state": r"\bstat|försäkringskass|arbetsförmedl",
    # Never by number: both charts keep grants from anybody in the same group.
    "contributions": rf"medlem|parter|{_MUNICIPALITY}|{_REGION}|^(?:erhållna )?drifts?bidrag[\W\d]*$",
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
_GENERIC_WORDS = {"driftbidrag", "från", "kommun", "stad", "region", "län", "landsting"}
_STANDARD_LINES = all_lines()
_VAT_GROUP = "26"  # in both charts
# The state pays half of the contributions (lag (2003:1210) 5 §). An account with less than this part
# of them is other money from a state agency, such as a lönebidrag.
_LEAST_STATE_SHARE = Fraction(1, 10)


# Where the charts differ: what an account is called, and how its number then begins.
_CHART_HINTS_BY_NAME = (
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
# Hints by balance, for unnamed accounts: (prefix, sign) -> 1 for Kommun-Bas, -1 for BAS.
_CHART_HINTS_BY_BALANCE = {("39", -1): -1, ("83", -1): -1, ("84", 1): -1, ("35", -1): 1, ("84", -1): 1, ("85", 1): 1}


def detect_chart(parsed: ParsedFile) -> AccountChart:
    """Detect the chart of accounts by majority vote of the accounts, defaulting to BAS.

    SIE has no name for Kommun-Bas, so programs write a BAS name whatever the accounts are.
    """
    if "kommun" in parsed.chart.lower():
        return AccountChart.KOMMUN_BAS
    votes = sum(_vote_for_kommun_bas(parsed, account) for account in parsed.list_keys_to_place())
    return AccountChart.KOMMUN_BAS if votes > 0 else AccountChart.BAS


def _vote_for_kommun_bas(parsed: ParsedFile, account: str) -> int:
    """Score an account: positive if it suggests Kommun-Bas, negative if it suggests BAS."""
    name, sign = (parsed.names.get(account, "").lower(), 1 if _get_latest_balance(parsed, account) > 0 else -1)
    return _CHART_HINTS_BY_BALANCE.get((account[:2], sign), 0) + sum(
        account.startswith(kommun_bas) - account.startswith(bas)
        for pattern, bas, kommun_bas in _CHART_HINTS_BY_NAME
        if re.search(pattern, name)
    )


def _get_latest_balance(parsed: ParsedFile, account: str) -> int:
    """Return an account's latest non-zero amount in any year of the file, or 0."""
    for _, year in sorted(parsed.years.items(), reverse=True):
        for amounts in (year.closing, year.results, year.opening):
            if ore := amounts.get(account):
                return ore
    return 0


def shares_most_accounts(parsed: ParsedFile, other: ParsedFile) -> bool:
    """Say whether most accounts of a file have the same number and name in another."""
    accounts = parsed.list_keys_to_place()
    shared_count = sum(
        normalize_name(parsed.names[account]) == normalize_name(other.names[account])
        for account in accounts
        if account in parsed.names and account in other.names
    )
    return 2 * shared_count > len(accounts)


def guess_section(parsed: ParsedFile, chart: AccountChart, key: str) -> StatementSection | None:
    """Guess the statement section from an account's number, or from an object's accounts."""
    if dimension_of(key):
        accounts = [account for year in parsed.years.values() for account in year.parts.get(key, ())]
        sections = {guess_section(parsed, chart, account) for account in accounts}
        return StatementSection.INCOME if sections == {StatementSection.INCOME} else StatementSection.COST
    line = _find_line_by_number(parsed, chart, key)
    return line.section if line else None


def _find_line_by_number(parsed: ParsedFile, chart: AccountChart, account: str) -> BookLine | None:
    """Return the line of an account's group. A tax account with a debit balance is a receivable."""
    line_by_prefix = _LINE_BY_PREFIX[chart]
    line_keys = (line_by_prefix[account[:size]] for size in (3, 2, 1) if account[:size] in line_by_prefix)
    line = _STANDARD_LINES.get(next(line_keys, ""))
    if line and line.key == TAXES and _get_latest_balance(parsed, account) > 0:
        return _STANDARD_LINES[VAT if account.startswith(_VAT_GROUP) else "other_receivables"]
    return line


def list_allowed_lines(parsed: ParsedFile, key: str, lines: Mapping[str, BookLine]) -> list[BookLine]:
    """Return the lines that an account or an object may be placed on (rule PLACE)."""
    if dimension_of(key):
        return [line for line in lines.values() if line.section in (StatementSection.INCOME, StatementSection.COST)]
    is_on_balance_sheet = is_balance_account(key) or (
        key[0] not in "345678" and not any(key in year.results for year in parsed.years.values())
    )
    return [line for line in lines.values() if line.section.is_balance == is_on_balance_sheet]


def suggest_line(parsed: ParsedFile, chart: AccountChart, key: str, lines: Mapping[str, BookLine]) -> str | None:
    """Suggest the line key for an account or object; objects are matched by name only."""
    section, name = guess_section(parsed, chart, key), parsed.names.get(key, "").lower()
    if section in CURRENT_ASSETS and "koncernkonto" in name:  # a kommun is the bank
        return StatementSection.CASH.value
    if dimension_of(key):
        if line := _find_line_by_own_or_member_name(name, _list_section_lines(section, lines)):
            return line
        return STATE if find_line_by_name(name, section, lines) == STATE else None
    line = _suggest_account_line(parsed, chart, key, lines)
    balance = _get_latest_balance(parsed, key)
    if line == VAT and balance < 0:
        return TAXES
    if line == STATE and 0 < -balance < _LEAST_STATE_SHARE * _sum_contributions(parsed, chart, lines):
        return OTHER_INCOME
    return line


def _suggest_account_line(
    parsed: ParsedFile, chart: AccountChart, account: str, lines: Mapping[str, BookLine]
) -> str | None:
    by_number = _suggest_line_by_number(parsed, chart, account)
    if by_number in {*NET_ASSET_LINES, FINANCIAL_ASSETS}:  # their depreciation stays with them
        return by_number
    name = parsed.names.get(account, "").lower()
    return find_line_by_name(name, guess_section(parsed, chart, account), lines) or by_number


def _sum_contributions(parsed: ParsedFile, chart: AccountChart, lines: Mapping[str, BookLine]) -> int:
    """Return the öre on the accounts whose names say that they are members' contributions."""
    total = 0
    for account in parsed.list_keys_to_place():
        line = _suggest_account_line(parsed, chart, account, lines) or ""
        if line in {STATE, "contributions"} or is_member_line_key(line):
            total -= _get_latest_balance(parsed, account)
    return total


def _suggest_line_by_number(parsed: ParsedFile, chart: AccountChart, account: str) -> str | None:
    """Suggest a line key from the account number, for when the name gives no hint."""
    line = _find_line_by_number(parsed, chart, account)
    if line is None:
        return None
    if line.key == VAT and parsed.names.get(account) and not account.startswith(_VAT_GROUP):
        return "other_receivables"  # among the receivables, a VAT account says so in its name
    if line.key == ACQUISITION and _get_latest_balance(parsed, account) < 0:
        return ACCUMULATED
    return line.key


class PlacementSuggestion(NamedTuple):
    """A suggestion to move an account from its current line to one of ``DETAIL_KEYS``."""

    account: str
    label: str
    current: BookLine
    suggested: BookLine

    @property
    def words(self) -> str:
        """The suggestion as a Swedish sentence."""
        return f"{self.label} är kopplat till ”{self.current.name}”. Förslag: ”{self.suggested.name}”."


def suggest_detail_lines(
    parsed: ParsedFile, chart: AccountChart, line_by_account: Mapping[str, str], lines: Mapping[str, BookLine]
) -> Iterator[PlacementSuggestion]:
    """Yield a suggestion for each account that seems to belong on a detail line."""
    for account, line in sorted(line_by_account.items()):
        if line not in DETAIL_KEYS and not dimension_of(account):
            suggested = suggest_line(parsed, chart, account, lines)
            if suggested in DETAIL_KEYS:
                yield PlacementSuggestion(account, parsed.format_label(account), lines[line], lines[suggested])


def find_line_by_name(name: str, section: StatementSection | None, lines: Mapping[str, BookLine]) -> str | None:
    """Return the key of the line in a section that matches a lower-case name."""
    section_lines = _list_section_lines(section, lines)
    keys = {line.key for line in section_lines}
    matching_keys = (key for key, pattern in _NAME_PATTERNS.items() if key in keys and re.search(pattern, name))
    return _find_line_by_own_or_member_name(name, section_lines) or next(matching_keys, None)


def _list_section_lines(section: StatementSection | None, lines: Mapping[str, BookLine]) -> list[BookLine]:
    return [line for line in lines.values() if line.section is section]


def _find_line_by_own_or_member_name(name: str, candidates: list[BookLine]) -> str | None:
    """Return the key of the only line that matches by its own name or its member's."""
    name = name.replace("strukturella", "strukturövergripande")  # bookkeepers write either
    same_name = [line.key for line in candidates if line.name.lower() == name]
    matching_keys = same_name or _match_member_lines(name, candidates)
    return matching_keys[0] if len(matching_keys) == 1 else None


def _match_member_lines(name: str, candidates: list[BookLine]) -> list[str]:
    """Return the keys of the member lines that match a name, by member name or else kind."""
    members = [line for line in candidates if is_member_line_key(line.key)]
    name_stems = _word_stems(name)
    if matching_keys := [line.key for line in members if (_word_stems(line.name) - _GENERIC_WORDS) & name_stems]:
        return matching_keys
    regions = {stem for stem in name_stems if re.match(_REGION, stem)}
    municipalities = {stem for stem in name_stems if re.match(_MUNICIPALITY, stem)}
    names_somebody_else = name_stems - regions - municipalities - _GENERIC_WORDS - {"bidrag", "medlemsbidrag"}
    if names_somebody_else:
        return []
    return [line.key for line in members if (regions if line.is_region else municipalities)]


def _word_stems(name: str) -> set[str]:
    return {word.removesuffix("s") for word in re.findall(r"\w+", name.lower())}


def is_direction_in_name(parsed: ParsedFile, key: str) -> bool:
    """Return whether a key's name, or its accounts', says individ or struktur."""
    accounts = [key, *(account for year in parsed.years.values() for account in year.parts.get(key, ()))]
    return any(re.search("(?i)individ|struktur", parsed.names.get(account, "")) for account in accounts)


def suggest_initiative[K](name: str, initiatives: Mapping[K, str]) -> K | None:
    """Return the only initiative whose name matches the given name, wholly or in part."""
    name_stems = _word_stems(name)
    stems_by_key = {key: _word_stems(initiative_name) for key, initiative_name in initiatives.items()}
    same = [key for key, stems in stems_by_key.items() if stems == name_stems]
    shorter = [key for key, stems in stems_by_key.items() if stems and stems < name_stems]
    longer = [key for key, stems in stems_by_key.items() if name_stems and name_stems < stems]
    matching_keys = same or shorter or longer
    return matching_keys[0] if len(matching_keys) == 1 else None
