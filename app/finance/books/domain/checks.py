"""Check that books balance and open where the previous year closed (rule BOOKS). Pure."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from datetime import date
from enum import StrEnum

from dateutil.relativedelta import relativedelta

from app.finance.books.domain.lines import ASSETS, DEBTS, SECTION_WORDS
from app.finance.books.domain.outcome import BookOutcome, KeyFigures, is_year_end
from app.finance.books.domain.parsed import Balances, ParsedFile, is_balance
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor

FIRST_YEAR = 2004  # of the law that the associations are founded on
_FINANCIAL = 10  # interest and the like are never more than a tenth of the income
_IN_THOUSANDS = 50_000_00  # no association has a year that small, and few have one of 50 mkr
_CLOSED_BY_MONTH = 4  # the årsredovisning is due on 1 April
MOST_ACCOUNTS, MOST_OBJECTS = 1000, 500


class YearBalance(StrEnum):
    """How a year adds up: programs move the result to equity at different times, or never."""

    OPEN = "open"
    UNMOVED = "unmoved"
    CLOSED = "closed"
    INTO_EQUITY = "closed_into_equity"
    BROKEN = "broken"


STANDING_WORDS = {
    YearBalance.OPEN: "Går ihop. Årets resultat är inte fört till eget kapital.",
    YearBalance.UNMOVED: "Går ihop. Ett tidigare års resultat är inte fört till eget kapital.",
    YearBalance.CLOSED: "Går ihop. Året är avslutat.",
    YearBalance.INTO_EQUITY: "Går ihop. Årets resultat ingår redan i eget kapital.",
    YearBalance.BROKEN: "Går inte ihop.",
}


def standing(year: Balances) -> YearBalance:
    """Classify how a year's books balance; summing to zero is only one of the valid ways."""
    opening, closing, results = year.sums
    if closing == results == 0:
        return YearBalance.CLOSED
    if closing + results == opening:
        return YearBalance.UNMOVED if opening else YearBalance.OPEN
    return YearBalance.BROKEN if closing else YearBalance.INTO_EQUITY


def _fault(year: Balances) -> DomainError | None:
    opening, closing, results = year.sums
    difference = format_kronor(abs(closing + results - opening))
    if not year.amounts:
        return DomainError("books.no_balances")
    if not any(year.closing.values()) and results != opening:
        return DomainError("books.half", missing="balanskonton", difference=difference)
    if standing(year) is not YearBalance.BROKEN:
        return None
    if all(map(is_balance, year.amounts)):
        return DomainError("books.half", missing="resultatkonton", difference=difference)
    sums = {
        "opening": format_kronor(opening),
        "closing": format_kronor(closing),
        "results": format_kronor(results),
    }
    return DomainError("books.unbalanced", field=None, difference=difference, **sums)


def is_comparable(year: Balances) -> bool:
    """Return whether an earlier year is complete and balanced, so usable for comparison."""
    whole = year.ends_on is None or is_year_end(year.ends_on)
    return whole and any(year.results.values()) and _fault(year) is None


def checked(parsed: ParsedFile) -> ParsedFile:
    """Return the file with remarks on what it lacks; raise DomainError if it is unusable."""
    own = parsed.years.get(0, Balances())
    if parsed.vouchers and not (own.closing or own.results):
        raise DomainError("books.only_vouchers")
    if fault := _fault(own):
        raise fault
    if len(parsed.to_place()) > MOST_ACCOUNTS:
        raise DomainError("books.too_many", most="1 000", what="konton med belopp")
    if max(len(one.parts) for one in parsed.years.values()) > MOST_OBJECTS:
        raise DomainError("books.too_many", most=MOST_OBJECTS, what="objekt med belopp")
    return replace(parsed, remarks=[*parsed.remarks, *_remarks(own, parsed.years.get(-1))])


def _remarks(own: Balances, before: Balances | None) -> Iterator[str]:
    if all(map(is_balance, own.amounts)):
        yield "Filen har varken intäkter eller kostnader. Kontrollera att den är fullständig."
    if standing(own) is YearBalance.UNMOVED:
        yield (
            f"Ett tidigare års resultat, {format_kronor(own.sums[0])}, "
            "är inte fört till eget kapital i "
            "bokföringen. Klubba räknar in det i balanserat resultat."
        )
    if before and before.amounts and not is_comparable(before):
        yield "Föregående år är ofullständigt eller går inte ihop i filen, och används inte."


def to_keep(parsed: ParsedFile) -> ParsedFile:
    """Reduce a file to its own year, a comparable previous year, and the names they use.

    Raises:
        DomainError: its year is no calendar year.
    """
    own = parsed.years[0]
    first, last = own.starts_on, own.ends_on
    if first and last and first.year != last.year and not is_year_end(last):
        raise DomainError("books.broken_year", starts_on=first, ends_on=last)
    before = parsed.years.get(-1, Balances())
    kept = replace(parsed, years={0: own, -1: before} if is_comparable(before) else {0: own})
    used = {*kept.to_place(), *(key for year in kept.years.values() for key in year.parts)}
    return replace(kept, names={key: name for key, name in parsed.names.items() if key in used})


def describe_odd_start(starts_on: date | None, ends_on: date) -> str:
    """Return a warning if the books do not start on 1 January of their last year, else ""."""
    if starts_on in {None, date(ends_on.year, 1, 1)}:
        return ""
    return (
        f"Bokföringen gäller {starts_on}–{ends_on}, men redovisas som om den började den "
        f"1 januari {ends_on.year}."
    )


def list_period_doubts(parsed: ParsedFile, year_index: int, ends_on: date) -> Iterator[str]:
    """Yield warnings where the file contradicts the period that the user stated."""
    if odd_start := describe_odd_start(parsed.years[year_index].starts_on, ends_on):
        yield f"{odd_start} Det behöver förklaras i årsredovisningen."
    signs = {
        "Enligt filen är bokföringen förd till och med": parsed.covers_to_on,
        "Filens sista verifikation är från": parsed.last_voucher_on,
        "Filen skapades": parsed.made_on,
    }
    for sign, day in () if year_index else signs.items():
        if day and day < ends_on.replace(day=1):
            yield f"{sign} {day}, men den anges gälla till och med {ends_on}."
            return


def likely_end(parsed: ParsedFile) -> date | None:
    """Estimate the last date that the books cover. The user always confirms it."""
    own, voucher = parsed.years[0], parsed.last_voucher_on
    if own.ends_on is None:
        return parsed.covers_to_on
    days = [parsed.covers_to_on, parsed.made_on]
    if voucher:
        days.append(voucher + relativedelta(day=31))
    first = own.starts_on or date(own.ends_on.year, 1, 1)
    return min([own.ends_on, *(day for day in days if day and day >= first)])


def _is_made_after_closing(parsed: ParsedFile, year: int) -> bool:
    """Return whether the file dates from the due date of a year's årsredovisning or later."""
    day = parsed.made_on or parsed.last_voucher_on or parsed.covers_to_on
    return day is not None and day >= date(year + 1, _CLOSED_BY_MONTH, 1)


def shows_end(parsed: ParsedFile) -> bool:
    """Return whether the file indicates how far the bookkeeping has come."""
    return bool(parsed.covers_to_on or parsed.last_voucher_on)


def propose_end(parsed: ParsedFile) -> date | None:
    """Return the end date to prefill; None if a file made soon after New Year has no hint."""
    day = likely_end(parsed)
    if day and is_year_end(day) and parsed.made_on and not shows_end(parsed):
        return day if _is_made_after_closing(parsed, day.year) else None
    return day


def propose_previous_year(parsed: ParsedFile) -> bool:
    """Return whether the file is late enough to assume that last year is fully booked."""
    day = likely_end(parsed)
    return bool(day and _is_made_after_closing(parsed, day.year - 1))


def check_end(year: Balances, day: date, today: date) -> None:
    """Raise DomainError if the end date is outside the file's year, too early or in future."""
    if year.ends_on:
        first = max(year.starts_on or date.min, date(year.ends_on.year, 1, 1))
        if not first <= day <= year.ends_on:
            raise DomainError(
                "books.day_outside", field="ends_on", starts_on=first, ends_on=year.ends_on
            )
    if day.year < FIRST_YEAR:
        raise DomainError("books.day_early", field="ends_on", year=FIRST_YEAR)
    if day > today:
        raise DomainError("books.day_ahead", field="ends_on")


def check_typed(typed: KeyFigures) -> None:
    """Reject hand-entered key figures that are inconsistent.

    Printed reports often have a wrong sign.
    """
    if typed.equity is not None and typed.assets is not None and typed.equity > typed.assets:
        over = format_kronor(typed.equity - typed.assets)
        raise DomainError("books.equity_over_assets", field="equity", difference=over)
    largest = max(one or 0 for one in (typed.income, typed.cost, typed.assets))
    if 0 < largest < _IN_THOUSANDS:
        field = "income" if typed.income else "cost" if typed.cost else "assets"
        raise DomainError(
            "books.typed_thousands", field=field, typed=format_kronor(largest, unit=False)
        )
    if typed.income and typed.cost and typed.result:
        left = typed.income - typed.cost
        if abs(typed.result - left) > typed.income // _FINANCIAL:
            told = {
                "left": format_kronor(left),
                "difference": format_kronor(abs(typed.result - left)),
            }
            raise DomainError("books.result_apart", field="result", **told)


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
            f"{f'{self.account} {self.name}'.strip()} slutade förra "
            f"året på {format_kronor(self.closed)} "
            f"men börjar året på {format_kronor(self.opened)}. Det skiljer "
            f"{format_kronor(abs(self.opened - self.closed))}."
        )


def breaks(
    closed: dict[str, int], opened: dict[str, int], names: dict[str, str], equity: Collection[str]
) -> list[OpeningGap]:
    """List the accounts whose opening balance differs from last year's closing balance.

    Equity accounts are skipped, since the result is moved there between the years.
    """
    return [
        OpeningGap(key, names.get(key, ""), closed.get(key, 0), opened.get(key, 0))
        for key in sorted(closed.keys() | opened.keys())
        if key not in equity and closed.get(key, 0) != opened.get(key, 0)
    ]


def breaks_by_section(closed: BookOutcome, opened: BookOutcome) -> list[OpeningGap]:
    """List opening gaps per balance sheet section, for books whose accounts differ."""
    return [
        OpeningGap("", SECTION_WORDS[one], closed.total(one), opened.total(one))
        for one in (*ASSETS, *DEBTS)
        if closed.total(one) != opened.total(one)
    ]
