"""One grant's money in whole kronor, by arithmetic that shares no code with the product's."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from datetime import date, timedelta

YEARS = (2017, 2018)
GRANTED = {(text, year): kronor for year in YEARS for text, kronor in (("Personal", 80_000), ("Lokal", 20_000))}
LINES = list(GRANTED)
FIRST_DAY, LAST_DAY = date(2017, 4, 3), date(2018, 12, 31)


@dataclass
class Report:
    covers_to: date
    is_final: bool
    used: dict
    refused: dict


def spread(kronor, limits):
    """Fill the limits in their order."""
    shares = Counter()
    for key, limit in limits.items():
        shares[key] = max(min(kronor - shares.total(), limit), 0)
    return +shares


def sum_years(by_line):
    return {year: sum(kronor for line, kronor in by_line.items() if line[1] == year) for year in YEARS}


@dataclass
class Model:
    """The lists hold (day, year, kronor). After the settlement only whole years matter."""

    paid: Counter = field(default_factory=Counter)
    repaid: Counter = field(default_factory=Counter)
    released: Counter = field(default_factory=Counter)
    payments: list = field(default_factory=list)
    claims: list = field(default_factory=list)
    repaid_claims: list = field(default_factory=list)
    waived: Counter = field(default_factory=Counter)
    excess_since_settlement: Counter = field(default_factory=Counter)
    report: Report | None = None
    last_day: date = LAST_DAY
    is_ended: bool = False
    is_settled: bool = False

    @property
    def is_final(self):
        return bool(self.report and self.report.is_final)

    def covers(self, year):
        return self.is_final or bool(self.report and self.report.covers_to >= date(year, 12, 31))

    def compute_accepted(self, line):
        if line[1] > self.last_day.year:
            return 0
        return self.report.used.get(line, 0) - self.report.refused.get(line, 0)

    def compute_cost(self, line):
        return min(self.compute_accepted(line), GRANTED[line] - self.released[line])

    def compute_limit(self, line):
        """Return the most that may have been paid on a line."""
        year, limit = line[1], GRANTED[line] - self.released[line]
        if year > self.last_day.year:
            return 0
        if self.is_final or (self.covers(year) and self.report.refused.get(line)):
            limit = self.compute_cost(line)
        if year == self.last_day.year and not self.is_final:
            eve = max(FIRST_DAY, date(year, 1, 1)) - timedelta(days=1)
            limit = min(limit, GRANTED[line] * (self.last_day - eve) // (date(year, 12, 31) - eve))
        return limit

    def compute_left(self, line):
        return max(self.compute_limit(line) - self.paid[line], 0)

    def compute_excess(self, line):
        """Return what has been paid beyond the accepted cost. Until the end, unused money is an advance."""
        if not self.covers(line[1]):
            return 0
        excess = max(self.paid[line] - self.compute_cost(line), 0)
        return excess if self.is_final else min(excess, max(self.report.refused.get(line, 0) - self.repaid[line], 0))

    def sum_paid(self, year, until=date.max):
        return sum(kronor for day, paid_for, kronor in self.payments if paid_for == year and day <= until)

    def sum_cost(self, year):
        return sum(self.compute_cost(line) for line in LINES if line[1] == year)

    def sum_claimed(self, year, repaid_until=date.max):
        claimed = sum(kronor for _, claimed_for, kronor in self.claims if claimed_for == year)
        return claimed - sum(kronor for day, of, kronor in self.repaid_claims if of == year and day <= repaid_until)

    @property
    def owed_by_year(self):
        if self.is_settled:
            return {year: max(self.excess_since_settlement[year] - self.waived[year], 0) for year in YEARS}
        return sum_years({line: self.compute_excess(line) for line in LINES})

    @property
    def owed(self):
        return sum(self.owed_by_year.values())

    @property
    def coming_set_off(self):
        """What the settlement will set off: the debt beyond the open claims, as far as money is left."""
        is_waiting = self.is_final and not self.is_settled
        return is_waiting * min(max(self.owed - self.claimed, 0), sum(map(self.compute_left, LINES)))

    @property
    def claimed(self):
        return sum(map(self.sum_claimed, YEARS))

    @property
    def unclaimed(self):
        return max(self.owed - self.claimed, 0) - self.coming_set_off

    @property
    def uncovered_by_year(self):
        return {year: owed - self.sum_claimed(year) for year, owed in self.owed_by_year.items()}

    @property
    def unclaimed_by_year(self):
        return spread(self.unclaimed, self.uncovered_by_year)

    def compute_year_end(self, year):
        """Return the accrued cost (negative for unused money, None while unreported) and the receivable."""
        last_day = date(year, 12, 31)
        receivable = self.sum_claimed(year, last_day)
        earlier = sum(kronor for day, of, kronor in self.claims if of < year and day <= last_day)
        earlier -= sum(kronor for day, of, kronor in self.repaid_claims if of < year and day <= last_day)
        if not self.covers(year):
            return None, receivable + earlier
        cost = self.sum_cost(year) + self.waived[year]
        return cost - self.sum_paid(year, last_day) + receivable, receivable + earlier

    def pay(self, day, line, kronor):
        self.paid[line] += kronor
        self.payments.append((day, line[1], kronor))

    def repay(self, day, line, kronor, *, to_frame):
        self.repaid_claims.append((day, line[1], kronor))
        self.pay(day, line, -kronor)
        self.repaid[line] += kronor
        self.excess_since_settlement -= Counter({line[1]: kronor})
        if to_frame and not self.is_settled:
            self.released[line] += kronor

    def set_off(self, day):
        """Move what is paid in excess to the lines that have money left, and mark the grant as settled."""
        taken = spread(self.coming_set_off, self.uncovered_by_year)
        given = spread(self.coming_set_off, sum_years({line: self.compute_left(line) for line in LINES}))
        self.payments += [(day, year, given[year] - taken[year]) for year in YEARS]
        self.excess_since_settlement = Counter(self.owed_by_year) - taken
        self.is_settled = True
