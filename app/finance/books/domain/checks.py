"""Check that books balance and open where the previous year closed (rule BOOKS). Pure."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum

from dateutil.relativedelta import relativedelta

from app.finance.books.domain.bookkeeping_file import Balances, ParsedFile, is_balance_account
from app.finance.books.domain.lines import ASSETS, DEBTS, SECTION_LABELS
from app.finance.books.domain.outcome import BookOutcome, KeyFigures, is_year_end
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor

FIRST_YEAR = 2004  # The year of the law that the associations are founded on.
_FINANCIAL_ITEMS_DIVISOR = 10  # interest and the like are never more than a tenth of the income
_MIN_PLAUSIBLE_ORE = 50_000_00  # no association has a year that small, and few have one of 50 mkr
_CLOSED_BY_MONTH = 4  # the årsredovisning is due on 1 April
MAX_ACCOUNTS, MAX_OBJECTS = 1000, 500


class YearBalance(StrEnum):
    """How a year adds up: programs move the result to equity at different times, or never."""

    OPEN = "open"
    UNMOVED = "unmoved"
    CLOSED = "closed"
    INTO_EQUITY = "closed_into_equity"
    BROKEN = "broken"


YEAR_BALANCE_LABELS = {
    YearBalance.OPEN: "Går ihop. Årets resultat är inte fört till eget kapital.",
    YearBalance.UNMOVED: "Går ihop. Ett tidigare års resultat är inte fört till eget kapital.",
    YearBalance.CLOSED: "Går ihop. Året är avslutat.",
    YearBalance.INTO_EQUITY: "Går ihop. Årets resultat ingår redan i eget kapital.",
    YearBalance.BROKEN: "Går inte ihop.",
}


def classify_balance(year: Balances) -> YearBalance:
    """Classify how a year's books balance; summing to zero is only one of the valid ways."""
    opening, closing, results = year.sums
    if closing == results == 0:
        return YearBalance.CLOSED
    if closing + results == opening:
        return YearBalance.UNMOVED if opening else YearBalance.OPEN
    return YearBalance.BROKEN if closing else YearBalance.INTO_EQUITY


def _find_balance_error(year: Balances) -> DomainError | None:
    """Return an error if a year is empty, lacks half of its accounts or is unbalanced."""
    opening, closing, results = year.sums
    difference = format_kronor(abs(closing + results - opening))
    if not year.amounts:
        return DomainError("books.no_balances")
    if not any(year.closing.values()) and results != opening:
        return DomainError("books.half", missing="balanskonton", difference=difference)
    if classify_balance(year) is not YearBalance.BROKEN:
        return None
    if all(map(is_balance_account, year.amounts)):
        return DomainError("books.half", missing="resultatkonton", difference=difference)
    sums = {"opening": format_kronor(opening), "closing": format_kronor(closing), "results": format_kronor(results)}
    return DomainError("books.unbalanced", field=None, difference=difference, **sums)


def is_comparable(year: Balances) -> bool:
    """Return whether an earlier year is complete and balanced, so usable for comparison."""
    is_whole_year = year.ends_on is None or is_year_end(year.ends_on)
    return is_whole_year and any(year.results.values()) and _find_balance_error(year) is None


def validate_file(parsed: ParsedFile) -> ParsedFile:
    """Return the file with remarks on what it lacks; raise DomainError if it is unusable."""
    current_year = parsed.years.get(0, Balances())
    if parsed.vouchers and not (current_year.closing or current_year.results):
        raise DomainError("books.only_vouchers")
    if error := _find_balance_error(current_year):
        raise error
    if len(parsed.list_keys_to_place()) > MAX_ACCOUNTS:
        raise DomainError("books.too_many", most="1 000", what="konton med belopp")
    if max(len(year.parts) for year in parsed.years.values()) > MAX_OBJECTS:
        raise DomainError("books.too_many", most=MAX_OBJECTS, what="objekt med belopp")
    return replace(parsed, remarks=[*parsed.remarks, *_build_remarks(current_year, parsed.years.get(-1))])


def _build_remarks(current_year: Balances, previous_year: Balances | None) -> Iterator[str]:
    """Yield remarks on missing results, an unmoved result and an unusable prior year."""
    if all(map(is_balance_account, current_year.amounts)):
        yield "Filen har varken intäkter eller kostnader. Kontrollera att den är fullständig."
    if classify_balance(current_year) is YearBalance.UNMOVED:
        yield (
            f"Ett tidigare års resultat, {format_kronor(current_year.sums[0])}, är inte fört till eget kapital i "
            "bokföringen. Klubba räknar in det i balanserat resultat."
        )
    if previous_year and previous_year.amounts and not is_comparable(previous_year):
        yield "Föregående år är ofullständigt eller går inte ihop i filen, och används inte."


def trim_for_storage(parsed: ParsedFile) -> ParsedFile:
    """Reduce a file to its own year, a comparable previous year, and the names they use.

    Raises:
        DomainError: its year is no calendar year.
    """
    current_year = parsed.years[0]
    starts_on, ends_on = current_year.starts_on, current_year.ends_on
    if starts_on and ends_on and starts_on.year != ends_on.year and not is_year_end(ends_on):
        raise DomainError("books.broken_year", starts_on=starts_on, ends_on=ends_on)
    previous_year = parsed.years.get(-1, Balances())
    trimmed = replace(
        parsed, years={0: current_year, -1: previous_year} if is_comparable(previous_year) else {0: current_year}
    )
    used_keys = {*trimmed.list_keys_to_place(), *(key for year in trimmed.years.values() for key in year.parts)}
    return replace(trimmed, names={key: name for key, name in parsed.names.items() if key in used_keys})


def describe_odd_start(starts_on: date | None, ends_on: date) -> str:
    """Return a warning if the books do not start on 1 January of their last year, else ""."""
    if starts_on in {None, date(ends_on.year, 1, 1)}:
        return ""
    return f"Bokföringen gäller {starts_on}–{ends_on}, men redovisas som om den började den 1 januari {ends_on.year}."


def list_period_warnings(parsed: ParsedFile, year_index: int, ends_on: date) -> Iterator[str]:
    """Yield warnings where the file contradicts the period that the user stated."""
    if odd_start := describe_odd_start(parsed.years[year_index].starts_on, ends_on):
        yield f"{odd_start} Det behöver förklaras i årsredovisningen."
    dates_by_label = {
        "Enligt filen är bokföringen förd till och med": parsed.covers_to_on,
        "Filens sista verifikation är från": parsed.last_voucher_on,
        "Filen skapades": parsed.made_on,
    }
    for label, day in () if year_index else dates_by_label.items():
        if day and day < ends_on.replace(day=1):
            yield f"{label} {day}, men den anges gälla till och med {ends_on}."
            return


def estimate_end_date(parsed: ParsedFile) -> date | None:
    """Estimate the last date that the books cover. The user always confirms it."""
    current_year, last_voucher_on = parsed.years[0], parsed.last_voucher_on
    if current_year.ends_on is None:
        return parsed.covers_to_on
    days = [parsed.covers_to_on, parsed.made_on]
    if last_voucher_on:
        days.append(last_voucher_on + relativedelta(day=31))
    starts_on = current_year.starts_on or date(current_year.ends_on.year, 1, 1)
    return min([current_year.ends_on, *(day for day in days if day and day >= starts_on)])


def _is_made_after_closing(parsed: ParsedFile, year: int) -> bool:
    """Return whether the file dates from the due date of a year's årsredovisning or later."""
    day = parsed.made_on or parsed.last_voucher_on or parsed.covers_to_on
    return day is not None and day >= date(year + 1, _CLOSED_BY_MONTH, 1)


def has_end_date_hint(parsed: ParsedFile) -> bool:
    """Return whether the file indicates how far the bookkeeping has come."""
    return bool(parsed.covers_to_on or parsed.last_voucher_on)


def propose_end_date(parsed: ParsedFile) -> date | None:
    """Return the end date to prefill; None if a file made soon after New Year has no hint."""
    day = estimate_end_date(parsed)
    if day and is_year_end(day) and parsed.made_on and not has_end_date_hint(parsed):
        return day if _is_made_after_closing(parsed, day.year) else None
    return day


def is_previous_year_likely_complete(parsed: ParsedFile) -> bool:
    """Return whether the file is late enough to assume that last year is fully booked."""
    day = estimate_end_date(parsed)
    return bool(day and _is_made_after_closing(parsed, day.year - 1))


def require_valid_end_date(year: Balances, day: date, today: date) -> None:
    """Raise DomainError if the end date is outside the file's year, too early or in future."""
    if year.ends_on:
        starts_on = max(year.starts_on or date.min, date(year.ends_on.year, 1, 1))
        if not starts_on <= day <= year.ends_on:
            raise DomainError("books.day_outside", field="ends_on", starts_on=starts_on, ends_on=year.ends_on)
    if day.year < FIRST_YEAR:
        raise DomainError("books.day_early", field="ends_on", year=FIRST_YEAR)
    if day > today:
        raise DomainError("books.day_ahead", field="ends_on")


def require_consistent_key_figures(figures: KeyFigures) -> None:
    """Reject key figures that contradict each other or seem to be typed in thousands.

    Printed reports often have a wrong sign.
    """
    if figures.equity is not None and figures.assets is not None and figures.equity > figures.assets:
        excess = format_kronor(figures.equity - figures.assets)
        raise DomainError("books.equity_over_assets", field="equity", difference=excess)
    largest = max(ore or 0 for ore in (figures.income, figures.cost, figures.assets))
    if 0 < largest < _MIN_PLAUSIBLE_ORE:
        field = "income" if figures.income else "cost" if figures.cost else "assets"
        raise DomainError("books.typed_thousands", field=field, typed=format_kronor(largest, unit=False))
    if figures.income and figures.cost and figures.result:
        operating_result = figures.income - figures.cost
        if abs(figures.result - operating_result) > figures.income // _FINANCIAL_ITEMS_DIVISOR:
            difference = format_kronor(abs(figures.result - operating_result))
            raise DomainError(
                "books.result_apart", field="result", left=format_kronor(operating_result), difference=difference
            )


@dataclass(frozen=True, slots=True)
class OpeningGap:
    """An account whose opening balance differs from last year's closing balance."""

    account: str
    name: str
    closed: int
    opened: int

    @property
    def words(self) -> str:
        """Both amounts and their difference, as a Swedish sentence."""
        return (
            f"{f'{self.account} {self.name}'.strip()} slutade förra året på {format_kronor(self.closed)} "
            f"men börjar året på {format_kronor(self.opened)}. Det skiljer "
            f"{format_kronor(abs(self.opened - self.closed))}."
        )


def list_opening_gaps(
    closing_balances: dict[str, int],
    opening_balances: dict[str, int],
    names: dict[str, str],
    equity_accounts: Collection[str],
) -> list[OpeningGap]:
    """List the accounts whose opening balance differs from last year's closing balance.

    Equity accounts are skipped, since the result is moved there between the years.
    """
    return [
        OpeningGap(key, names.get(key, ""), closing_balances.get(key, 0), opening_balances.get(key, 0))
        for key in sorted(closing_balances.keys() | opening_balances.keys())
        if key not in equity_accounts and closing_balances.get(key, 0) != opening_balances.get(key, 0)
    ]


def list_opening_gaps_by_section(closed: BookOutcome, opened: BookOutcome) -> list[OpeningGap]:
    """List opening gaps per balance sheet section, for books whose accounts differ."""
    return [
        OpeningGap("", SECTION_LABELS[section], closed.total(section), opened.total(section))
        for section in (*ASSETS, *DEBTS)
        if closed.total(section) != opened.total(section)
    ]
