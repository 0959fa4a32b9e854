"""Parse a balance list (saldolista): one row per account, under a row of headings. Pure."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from copy import deepcopy
from datetime import date
from itertools import accumulate

from dateutil.relativedelta import relativedelta

from app.finance.books.domain.balance_leftovers import list_leftovers
from app.finance.books.domain.balance_sheets import YEAR, Entry, Rows, Sheet, read_sheet
from app.finance.books.domain.bookkeeping_file import Balances, ParsedFile, is_balance_account, object_key
from app.finance.books.domain.checks import YearBalance, classify_balance
from app.finance.books.domain.outcome import is_year_end
from app.kernel.core.errors import DomainError
from app.kernel.core.money import sum_by_key
from app.kernel.text import cleaning, parsing, skipped_content

# A name only proposes that a row with an account number is a sum; the amounts decide.
_SUM = re.compile(r"(?:del)?summa\b|s:a\b|total|beräknat resultat", re.IGNORECASE)
_DAY = re.compile(r"\b(?:20\d\d-\d\d-\d\d|20\d{6}|\d\d?[/.]\d\d?[/. ]20\d\d)\b")
_MONTH = re.compile(r"\b(20\d\d)-?(0[1-9]|1[0-2])\b")
_NAMED_MONTH = re.compile(
    rf"(?i)\b(?:(?P<day>\d\d?) )?(?P<name>{'|'.join(parsing.MONTHS)})"
    r"(?:uari|ruari|s|il|i|usti|tember|ober|ember)?\.? (?P<year>20\d\d)\b"
)
_SHORT_DAYS = re.compile(r"\b(?!20)(\d{6}) ?- ?(\d{6})\b")
_SHORT_MONTHS = re.compile(r"(?i)period\W*(\d\d(?:0[1-9]|1[0-2])) ?- ?(\d\d(?:0[1-9]|1[0-2]))\b")
_PRINT_DATE = re.compile(r"(?i)(?:utskri|skapad|uttag|framtag|export)[^|]*(?:\| [\d-]{8}[^|]*)?")
_ORGANISATION_NUMBER = re.compile(r"\b\d{6}-\d{4}\b")
_THOUSANDS = re.compile(r"\b(?:tkr|ksek|tsek|tusental)\b", re.IGNORECASE)
_PROJECT_DIMENSION = "6"
_MAX_SUSPECTS = 20  # sums that are tried as accounts, one at a time


def _is_sum_row(entry: Entry, above: Sequence[Entry], below: Sequence[Entry]) -> bool:
    """Return whether a row is all zero, or sums adjacent rows or one side of the books."""
    runs = (accumulate(row.closing for row in rows) for rows in (reversed(above), below))
    totals = sum_by_key((is_balance_account(row.account), row.closing) for row in (*above, *below))
    if not entry.closing and not entry.opening and not entry.last:
        return True
    return any(entry.closing in run for run in runs) or (
        bool(entry.closing) and abs(entry.closing) in map(abs, totals.values())
    )


def _find_named_sums(entries: Sequence[Entry]) -> set[Entry]:
    """Return the rows that are labelled as sums and whose amounts confirm it."""
    accounts: list[Entry] = []
    sums = set()
    certain_accounts = [entry for entry in entries if not _SUM.match(entry.name)]
    for entry in entries:
        below = (other for other in certain_accounts if other.row > entry.row)
        if _SUM.match(entry.name) and _is_sum_row(entry, accounts, list(below)):
            sums.add(entry)
        else:
            accounts.append(entry)
    return sums


def _find_subtotals(entries: Sequence[Entry]) -> set[Entry]:
    """Return the rows, whatever their names, that add up two or more accounts just above them."""
    sums = set()
    first_seen = {0: 0}  # Running total -> number of accounts when it was first reached.
    total = count = 0
    for entry in entries:
        if entry.closing and first_seen.get(total - entry.closing, count) < count - 1:
            sums.add(entry)
        elif entry.closing:
            total, count = total + entry.closing, count + 1
            first_seen.setdefault(total, count)
    return sums


def _propose_sum_rows(sheets: Sequence[Sheet]) -> Iterator[set[Entry]]:
    """Yield the sets of rows that may be the sums, the likeliest first."""
    named_sums = {entry for sheet in sheets for entry in _find_named_sums(sheet.entries)}
    yield named_sums
    subtotals = {entry for sheet in sheets for entry in _find_subtotals(sheet.entries)}
    # An account may happen to have the same amount as its neighbour.
    suspects = sorted(named_sums - subtotals, key=lambda entry: entry.row)[:_MAX_SUSPECTS]
    yield from (named_sums - {entry} for entry in suspects)
    yield named_sums & subtotals
    yield subtotals
    yield named_sums | subtotals
    yield {entry for sheet in sheets for entry in sheet.entries if _SUM.match(entry.name)}


def parse_sheets(sheets: Sequence[tuple[str, Rows]]) -> ParsedFile:
    """Parse spreadsheet sheets as one balance list.

    A later sheet is used only if it shares no account with the earlier ones.

    Raises:
        DomainError: no headings, an account twice, or a cell that is no amount.
    """
    candidates = [(name, rows, read_sheet(rows)) for name, rows in sheets]
    if not any(sheet for _, _, sheet in candidates):
        raise DomainError("books.no_heading")
    parsed, used_sheets, accounts = ParsedFile("Saldolista"), dict[str, Sheet](), set[str]()
    for name, rows, sheet in candidates:
        entries = sheet.entries if sheet else []
        sums = _find_named_sums(entries)
        sheet_accounts = {entry.account for entry in entries if entry not in sums}
        if sheet and sheet_accounts and not accounts & sheet_accounts:
            if any(map(_THOUSANDS.search, sheet.above)):
                raise DomainError("books.thousands")
            if not used_sheets:
                _fill_from_title(parsed, sheet.above)
            used_sheets[name] = sheet
            accounts |= sheet_accounts
        elif any(map(any, rows)):
            cause = " Bladet har samma konton en gång till." if sheet_accounts else ""
            parsed.unread.append(skipped_content.describe_sheet(name, rows) + cause)
    parsed, sums = _choose_sum_rows(parsed, list(used_sheets.values()))
    for name, sheet in used_sheets.items():
        leftovers = list_leftovers(sheet, sums, parsed)
        sheet_prefix = f"Bladet {name}. " if len(sheets) > 1 else ""
        parsed.passed_over += leftovers.passed_over
        parsed.headings = list(dict.fromkeys([*parsed.headings, *leftovers.headings]))
        parsed.unread += [sheet_prefix + text for text in leftovers.unread]
    return parsed


def _choose_sum_rows(empty_file: ParsedFile, sheets: Sequence[Sheet]) -> tuple[ParsedFile, set[Entry]]:
    """Parse with the first set of sum rows that balances, or else with the likeliest set.

    Returns the parsed file and the rows that were excluded as sums.
    """
    proposals = _propose_sum_rows(sheets)
    named_sums = next(proposals)
    likeliest = _parse_without_sum_rows(empty_file, sheets, named_sums)
    if classify_balance(likeliest.years[0]) is YearBalance.BROKEN:
        for sums in proposals:
            # A sum row mistaken for an account may be a duplicate.
            with suppress(DomainError):
                candidate = _parse_without_sum_rows(empty_file, sheets, sums)
                if classify_balance(candidate.years[0]) is not YearBalance.BROKEN:
                    return candidate, sums
    return likeliest, named_sums


def _parse_without_sum_rows(empty_file: ParsedFile, sheets: Sequence[Sheet], sums: set[Entry]) -> ParsedFile:
    """Return a copy of the file filled from all rows but ``sums``, with signs corrected."""
    parsed = deepcopy(empty_file)
    _fill_balances(parsed, [entry for sheet in sheets for entry in sheet.entries if entry not in sums])
    for year in parsed.years.values():
        parsed.remarks += [remark for remark in _normalize_signs(year) if remark not in parsed.remarks]
    return parsed


def _fill_from_title(parsed: ParsedFile, title_rows: list[str]) -> None:
    """Set the company, organisation number and dates from the rows above the accounts."""
    cells = [cell for row in title_rows for cell in row.split(" | ")]
    parsed.company = next((cell for cell in cells if "förbund" in cell.lower()), "")
    text = " | ".join(map(cleaning.fold_for_search, cells))
    parsed.organisation_number = next(iter(_ORGANISATION_NUMBER.findall(text)), "")
    parsed.made_on = next(_find_dates(" ".join(_PRINT_DATE.findall(text))), None)
    text = _PRINT_DATE.sub("", _ORGANISATION_NUMBER.sub("", text))
    text = _SHORT_MONTHS.sub(_format_month_range_as_dates, _SHORT_DAYS.sub(r"20\1 - 20\2", text))
    text = _NAMED_MONTH.sub(_format_named_month_as_iso, text)
    days = list(_find_dates(text)) or [
        date(int(year), int(month), 1) + relativedelta(day=31) for year, month in _MONTH.findall(text)
    ]
    # The title may give date ranges for the year, the period and last year.
    end_dates = days[1::2] or days or [date(int(year), 12, 31) for year in YEAR.findall(text)]
    if end_dates:
        year = max(end_dates).year
        parsed.covers_to_on = min(day for day in end_dates if day.year == year)
        parsed.years[0] = Balances(date(year, 1, 1), date(year, 12, 31))


def _format_named_month_as_iso(match: re.Match[str]) -> str:
    """Convert "31 augusti 2026" or "augusti 2026" to ISO format."""
    month = f"{match['year']}-{parsing.MONTHS.index(match['name'].lower()) + 1:02}"
    return f"{month}-{match['day']:0>2}" if match["day"] else month


def _format_month_range_as_dates(months: re.Match[str]) -> str:
    first, last = (date(2000 + int(year_month[:2]), int(year_month[2:]), 1) for year_month in months.groups())
    return f"{first} - {last + relativedelta(day=31)}"


def _find_dates(text: str) -> Iterator[date]:
    for date_text in _DAY.findall(text):
        with suppress(parsing.ParseError):
            yield parsing.parse_date(date_text)


def _fill_balances(parsed: ParsedFile, entries: list[Entry]) -> None:
    """Add the entries' amounts, names and objects to the file; reject duplicate rows."""
    current_year, previous_year = parsed.years.setdefault(0, Balances()), Balances()
    first_rows: dict[tuple[str, str], int] = {}
    object_totals = sum_by_key((entry.account, entry.closing if entry.apart.strip("|") else 0) for entry in entries)
    for entry in entries:
        if (first_row := first_rows.setdefault((entry.account, entry.apart), entry.row)) != entry.row:
            raise DomainError("books.twice", account=entry.account, first=first_row, row=entry.row)
        parsed.names.setdefault(entry.account, entry.name)
        if not entry.apart.strip("|") and entry.closing and entry.closing == object_totals[entry.account]:
            continue  # the sum of its objects, which have rows of their own
        current_year.opening[entry.account] = current_year.opening.get(entry.account, 0) + entry.opening
        for year, ore in ((current_year, entry.closing), (previous_year, entry.last)):
            amounts = year.closing if is_balance_account(entry.account) else year.results
            amounts[entry.account] = amounts.get(entry.account, 0) + ore
            if entry.object and ore and not is_balance_account(entry.account):
                name = entry.object.lstrip("0123456789")
                code, name = entry.object.removesuffix(name), name.lstrip(" -")
                part = year.parts.setdefault(key := object_key(_PROJECT_DIMENSION, code or name), {})
                part[entry.account] = part.get(entry.account, 0) + ore
                parsed.names[key] = name
    current_year.opening = {account: ore for account, ore in current_year.opening.items() if ore}
    if not all(map(is_balance_account, current_year.opening)):
        current_year.opening = {}  # These open a month within the year, not the year.
    parsed.accounts = len(object_totals)
    if previous_year.amounts and is_year_end(parsed.covers_to_on or date.max):
        parsed.years[-1] = previous_year


def _normalize_signs(year: Balances) -> Iterator[str]:
    """Flip amounts that a report printed with reversed signs; yield a remark per change."""

    def sum_classes(classes: str) -> int:
        return sum(ore for account, ore in year.amounts.items() if account[0] in classes)

    if sum_classes("3") > 0 > sum_classes("4567"):
        for amounts in (year.results, *year.parts.values()):
            amounts.update({account: -ore for account, ore in amounts.items()})
        yield "Listan har intäkter med plus och kostnader med minus. Klubba har vänt tecknen."
    if sum_classes("2") > 0 and classify_balance(year) is YearBalance.BROKEN:
        opening, closing = (
            {account: -ore if account[0] == "2" else ore for account, ore in amounts.items()}
            for amounts in (year.opening, year.closing)
        )
        if classify_balance(Balances(None, None, opening, closing, year.results)) is not YearBalance.BROKEN:
            year.opening, year.closing = opening, closing
            yield "Listan har skulder och eget kapital med plus. Klubba har vänt tecknen."
