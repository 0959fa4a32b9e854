"""Compute a year's amounts per line of the årsredovisning from placed balances. Pure.

Every amount has the sign that a note prints: income, costs, assets and debts are all positive.
Nothing is rounded here; a sum is rounded from its öre by ``whole_kronor``.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date
from functools import cached_property
from typing import NamedTuple

from app.finance.books.domain.bookkeeping_file import Balances, dimension_of
from app.finance.books.domain.lines import (
    ASSETS,
    DEBTS,
    EQUITY_BROUGHT,
    OTHER_COST,
    RESULTS,
    BookLine,
    StatementSection,
)
from app.funding.ledger.domain.activities import ADMINISTRATION, UNALLOCATED, Activity
from app.funding.ledger.domain.entries import Entry, Stage
from app.kernel.core.money import format_kronor, sum_by_key
from app.kernel.text.swedish import format_day


def whole_kronor(ore: int) -> int:
    """Round öre to whole kronor, half away from zero."""
    return (abs(ore) + 50) // 100 * (-1 if ore < 0 else 1)


def format_whole_kronor(ore: int) -> str:
    """Format öre as whole kronor for running text."""
    return format_kronor(whole_kronor(ore) * 100)


def is_year_end(day: date) -> bool:
    """Return whether the date is 31 December."""
    return (day.month, day.day) == (12, 31)


def format_period(ends_on: date) -> str:
    """Return "2024", or "2026 till och med 31 augusti"."""
    part = "" if is_year_end(ends_on) else f" till och med {format_day(ends_on, 'd MMMM')}"
    return f"{ends_on.year}{part}"


@dataclass(frozen=True, slots=True)
class LinePlacement:
    """The line and activity of an account or object.

    An object without a line follows its accounts.
    """

    line: str | None = None
    activity: Activity | None = None


_UNPLACED = LinePlacement()


def find_purpose(line: BookLine, activity: Activity | None) -> Activity | None:
    """Return the activity that an amount on a line is a cost of, in the books and in a budget.

    Income and financial items are not a cost of any activity.
    """
    if line.section is StatementSection.COST:
        return activity or (UNALLOCATED if line.is_for_initiatives else ADMINISTRATION)
    return ADMINISTRATION if line.section is StatementSection.DEPRECIATION else None


def accounts_path(year: int, activity: Activity | None) -> str:
    """Return the URL path of an initiative's or project's accounts page, or ""."""
    if activity and activity.initiative_id:
        return f"/bokforing/{year}/insatser/{activity.initiative_id}"
    return f"/bokforing/{year}/projekt/{activity.project_id}" if activity and activity.project_id else ""


class AccountPost(NamedTuple):
    """An account's amount on one object, or the part without an object."""

    account: str
    name: str
    line: BookLine
    ore: int
    activity: Activity | None = None  # The activity that its object or account is placed on.
    object_name: str = ""
    account_line: str = ""  # The account's own line, if an object may have chosen another.

    @property
    def purpose(self) -> Activity | None:
        """The activity that the amount is a cost of; None for anything but costs."""
        return find_purpose(self.line, self.activity)

    @property
    def account_label(self) -> str:
        """The account number and name, such as "4010 Insatser"."""
        return f"{self.account} {self.name}".strip()

    @property
    def full_label(self) -> str:
        """The account label followed by the object's name, if any."""
        return ", ".join(filter(None, (self.account_label, self.object_name)))

    def to_entry(self, year: int) -> Entry:
        """Return the post as an entry of the ledger."""
        purpose, line = self.purpose, self.line.key
        href = accounts_path(year, purpose) or f"/bokforing/{year}/rader/{line}"
        entry = Entry(Stage.BOOKED, purpose, year, self.ore, f"Konto {self.full_label}", href=href, line=line)
        return entry._replace(account_line=self.account_line or line)


@dataclass(frozen=True)
class BookOutcome:
    """A year of the books, or its first part."""

    year: int
    ends_on: date
    book_id: int
    compared: bool  # read from the comparison figures in next year's file
    posts: tuple[AccountPost, ...]
    opening: BookOutcome | None = None  # the balansräkning at the start of the year, if known
    starts_on: date | None = None  # as the file states it

    @property
    def whole_year(self) -> bool:
        """Whether the books run to the end of the year."""
        return is_year_end(self.ends_on)

    @cached_property
    def lines(self) -> dict[str, int]:
        """Öre by line key. The equity lines exclude the year's result."""
        line_amounts = ((post.line.key, post.ore) for post in self.posts)
        return dict(sum_by_key([*line_amounts, (EQUITY_BROUGHT, self.unmoved)]))

    @cached_property
    def entries(self) -> tuple[Entry, ...]:
        """A ledger entry for each post of the income statement."""
        return tuple(post.to_entry(self.year) for post in self.posts if post.line.section in RESULTS)

    @property
    def unmoved(self) -> int:
        """The part of retained earnings (balanserat resultat) not booked on equity accounts.

        Programs move a result to equity at once, next year or never; assets less debts is certain.
        """
        return self.equity - self.result - self._ore_by_section[StatementSection.EQUITY]

    def total(self, section: StatementSection) -> int:
        """Return the sum of a section; that of equity holds the year's result."""
        return self.equity if section is StatementSection.EQUITY else self._ore_by_section[section]

    @cached_property
    def _ore_by_section(self) -> Counter[StatementSection]:
        return sum_by_key((post.line.section, post.ore) for post in self.posts)

    @property
    def result(self) -> int:
        """The year's result in öre, negative for a loss."""
        return -sum(section.sign * self._ore_by_section[section] for section in RESULTS)

    @property
    def assets(self) -> int:
        """Total assets (summa tillgångar) in öre."""
        return sum(self._ore_by_section[section] for section in ASSETS)

    @property
    def equity(self) -> int:
        """Equity (eget kapital) in öre, including the year's result."""
        return self.assets - sum(self._ore_by_section[section] for section in DEBTS)


@dataclass(frozen=True, slots=True)
class BookMapping:
    """The mapping of one book's accounts and objects to report lines.

    It uses one dimension only, since every dimension splits the same amounts.
    """

    places: Mapping[str, LinePlacement]
    lines: Mapping[str, BookLine]
    names: Mapping[str, str]
    dimension: str
    line_activities: Mapping[str, Activity] = field(default_factory=dict)  # of own lines

    def build_posts(self, balances: Balances) -> tuple[AccountPost, ...]:
        """Distribute a year's balances over the report lines, omitting unplaced accounts."""
        objects = {key: amounts for key, amounts in balances.parts.items() if dimension_of(key) == self.dimension}
        split_accounts = {account for amounts in objects.values() for account in amounts}
        posts: list[AccountPost] = []
        for account, ore in sorted(balances.amounts.items()):
            placement = self.places.get(account, _UNPLACED)
            line = self.lines.get(placement.line or "")
            if line is None:
                continue
            remainder = line.section.sign * ore
            if account in split_accounts:
                shares = list(self._split_by_object(account, line, objects))
                posts += shares
                remainder -= sum(share.ore for share in shares)
            if remainder:
                activity = placement.activity or self.line_activities.get(line.key)
                posts.append(AccountPost(account, self.names.get(account, ""), line, remainder, activity))
        return tuple(posts)

    def _split_by_object(
        self, account: str, line: BookLine, objects: Mapping[str, Mapping[str, int]]
    ) -> Iterator[AccountPost]:
        """Yield a post for each object's share of an account."""
        account_placement = self.places[account]
        name = self.names.get(account, "")
        for key, amounts in objects.items():
            if not (object_ore := amounts.get(account)):
                continue
            object_placement = self.places.get(key, _UNPLACED)
            object_line = self._choose_object_line(object_placement, line)
            activity = (
                object_placement.activity or account_placement.activity or self.line_activities.get(object_line.key)
            )
            object_name = self.names.get(key) or key.partition(":")[2]
            yield AccountPost(
                account, name, object_line, line.section.sign * object_ore, activity, object_name, line.key
            )

    def _choose_object_line(self, placement: LinePlacement, account_line: BookLine) -> BookLine:
        """Choose the line for an object's share of an account.

        A project's salaries stay staff costs: its line takes only costs that have no other kind.
        """
        line = self.lines.get(placement.line or "", account_line)
        has_own_kind = (
            account_line.section is StatementSection.COST
            and not account_line.is_for_initiatives
            and account_line.key != OTHER_COST
        )
        if line.section is not account_line.section or (placement.activity and has_own_kind):
            return account_line
        return line


@dataclass(frozen=True, slots=True)
class KeyFigures:
    """A year in the five-year overview. Unknown figures are None."""

    year: int
    income: int | None = None
    cost: int | None = None
    result: int | None = None
    equity: int | None = None
    assets: int | None = None
    staff: int | None = None
    booked: bool = False  # the amounts come from the books, not from manual entry

    @property
    def solidity(self) -> int | None:
        """Return equity in whole per cent of the assets."""
        if self.equity is None or not self.assets:
            return None
        return whole_kronor(self.equity * 10_000 // self.assets)


@dataclass(frozen=True, slots=True)
class Contingencies:
    """The öre of pledges and contingent liabilities on a balance day. No account holds them."""

    pledges: int = 0
    pension_obligations: int = 0
    other_obligations: int = 0


CONTINGENCY_LABELS = {
    "pledges": "Panter och därmed jämförliga säkerheter",
    "pension_obligations": "Pensionsförpliktelser som inte har upptagits bland skulderna eller avsättningarna",
    "other_obligations": "Övriga ansvarsförbindelser",
}
