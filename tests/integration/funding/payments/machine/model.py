"""One grant's money in whole kronor, by arithmetic that shares no code with the product's."""

from collections import Counter
from dataclasses import dataclass, field
from datetime import date, timedelta

YEARS = (2017, 2018, 2019)
COSTS = {"Personal": 80_000, "Lokal": 20_000}
GRANTED = {(text, year): kronor if year < 2019 else 0 for year in YEARS for text, kronor in COSTS.items()}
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


def list_lines(year):
    return [line for line in LINES if line[1] == year]


def sum_years(by_line):
    return {year: sum(kronor for line, kronor in by_line.items() if line[1] == year) for year in YEARS}


@dataclass
class Model:
    """The counters are by line, and the lists hold (day, year, kronor)."""

    cut: Counter = field(default_factory=Counter)
    added: Counter = field(default_factory=Counter)  # by changes and carry-overs
    carried: Counter = field(default_factory=Counter)
    carrying_years: range = range(0)
    moved: Counter = field(default_factory=Counter)
    paid: Counter = field(default_factory=Counter)
    released: Counter = field(default_factory=Counter)
    waived: Counter = field(default_factory=Counter)
    payments: list = field(default_factory=list)
    claims: list = field(default_factory=list)
    repaid_claims: list = field(default_factory=list)
    report: Report | None = None
    last_day: date = LAST_DAY
    agreed_day: date = LAST_DAY
    is_changed: bool = False
    is_ended: bool = False
    is_settled: bool = False

    @property
    def is_final(self):
        """A final report counts as one while it reaches the last day, which reopening and ending again can move."""
        return bool(self.report and self.report.is_final and self.report.covers_to >= self.last_day)

    def covers(self, year):
        return self.is_final or bool(self.report and self.report.covers_to >= date(year, 12, 31))

    def compute_granted(self, line):
        return GRANTED[line] - self.cut[line] + self.added[line] + self.moved[line]

    def compute_budget(self, line):
        return self.compute_granted(line) - self.released[line]

    def compute_accepted(self, line):
        if not self.report or line[1] > self.last_day.year:
            return 0
        return self.report.used.get(line, 0) - self.report.refused.get(line, 0)

    def compute_cost(self, line):
        return min(self.compute_accepted(line), self.compute_budget(line))

    def compute_limit(self, line):
        """Return the most that may have been paid on a line."""
        year, limit = line[1], self.compute_budget(line)
        if year > self.last_day.year:
            return 0
        if self.covers(year):
            limit = self.compute_cost(line)
        if year == self.last_day.year and not self.is_final:
            eve = max(FIRST_DAY, date(year, 1, 1)) - timedelta(days=1)
            limit = min(limit, self.compute_granted(line) * (self.last_day - eve) // (date(year, 12, 31) - eve))
        return limit

    def compute_left(self, line):
        return max(self.compute_limit(line) - self.paid[line], 0)

    def compute_room(self, year):
        """Return a year's unpaid budget, less what is paid above a line's budget and not waived."""
        unpaid = {line: self.compute_budget(line) - self.paid[line] for line in list_lines(year)}
        return max(sum(max(rest, 0) - max(-rest - self.waived[line], 0) for line, rest in unpaid.items()), 0)

    @property
    def left_by_year(self):
        return {year: min(self.compute_room(year), sum(map(self.compute_left, list_lines(year)))) for year in YEARS}

    def compute_excess(self, line):
        """Return what is paid beyond the budget, or in a closed year beyond the accepted cost."""
        limit = self.compute_cost(line) if self.covers(line[1]) else self.compute_budget(line)
        return max(self.paid[line] - limit, 0)

    @property
    def waived_in_effect(self):
        return self.waived & Counter({line: self.compute_excess(line) for line in LINES})

    def sum_paid(self, year, until=date.max):
        return sum(kronor for day, paid_for, kronor in self.payments if paid_for == year and day <= until)

    def sum_cost(self, year):
        return sum(map(self.compute_cost, list_lines(year))) + sum_years(self.waived_in_effect)[year]

    def sum_claimed(self, year, repaid_until=date.max):
        claimed = sum(kronor for _, claimed_for, kronor in self.claims if claimed_for == year)
        return claimed - sum(kronor for day, of, kronor in self.repaid_claims if of == year and day <= repaid_until)

    @property
    def owed_by_line(self):
        return Counter({line: self.compute_excess(line) for line in LINES}) - self.waived

    @property
    def owed(self):
        return self.owed_by_line.total()

    @property
    def claimed(self):
        return sum(map(self.sum_claimed, YEARS))

    @property
    def uncovered_by_line(self):
        """The debt that the open claims leave. They cover their own year first."""
        owed = self.owed_by_line
        beyond_claims = {year: kronor - self.sum_claimed(year) for year, kronor in sum_years(owed).items()}
        uncovered = spread(self.owed - self.claimed, beyond_claims)
        for year, kronor in sum_years(owed).items():
            covered = kronor - uncovered[year]
            owed -= spread(covered, {line: owed[line] for line in list_lines(year)})
        return owed

    @property
    def coming_set_off(self):
        """What the settlement will set off on each line: the debt beyond the open claims, as far as money is left."""
        is_waiting = self.is_final and not self.is_settled
        return spread(is_waiting * sum(self.left_by_year.values()), self.uncovered_by_line)

    @property
    def unclaimed_by_line(self):
        return self.uncovered_by_line - self.coming_set_off

    @property
    def unclaimed(self):
        return self.unclaimed_by_line.total()

    @property
    def unclaimed_by_year(self):
        return +Counter(sum_years(self.unclaimed_by_line))

    def compute_balance(self, year, until=date.max):
        return self.sum_paid(year, until) - self.sum_cost(year)

    def compute_year_end(self, year):
        """Return the accrued cost (negative for unused money, None while unreported), the receivable and advances."""
        last_day = date(year, 12, 31)
        so_far = [other for other in YEARS if other <= year]
        receivable = sum(self.sum_claimed(other, last_day) for other in so_far)
        ahead = sum(self.sum_paid(other, last_day) for other in YEARS if other > year)
        known = [
            other for other in so_far if self.covers(other) or not any(map(self.compute_budget, list_lines(other)))
        ]
        accrued = sum(self.sum_claimed(other, last_day) - self.compute_balance(other, last_day) for other in known)
        return accrued if year in known else None, receivable, ahead

    def shift(self, day, source, target, kronor):
        """Move budget to another year, with the advance that no longer fits."""
        self.added.update({source: -kronor, target: kronor})
        following = min(max(self.paid[source] - self.compute_budget(source), 0), kronor)
        self.pay(day, source, -following)
        self.pay(day, target, following)

    def carry(self, day):
        """Let each reported year of an extension pass on what it has neither used nor been asked to repay."""
        for year in filter(self.covers, self.carrying_years):
            lines = list_lines(year)
            unused = {
                line: self.compute_budget(line) + self.carried[line] - self.report.used.get(line, 0) for line in lines
            }
            kept = max(self.sum_claimed(year) - sum_years(self.report.refused)[year], 0)
            total = max(sum(unused.values()) - kept, sum_years(self.carried)[year])
            shares = spread(total * (year < self.last_day.year), unused)
            for line in lines:
                later = (line[0], year + 1)
                kronor = max(shares[line] - self.carried[line], -self.compute_budget(later))
                self.carried[line] += kronor
                self.shift(day, *((line, later) if kronor > 0 else (later, line)), abs(kronor))

    def pay(self, day, line, kronor):
        self.paid[line] += kronor
        self.payments.append((day, line[1], kronor))

    def repay(self, day, line, kronor, *, to_frame):
        self.repaid_claims.append((day, line[1], kronor))
        self.pay(day, line, -kronor)
        if to_frame and not self.is_settled:
            unpaid = max(self.compute_budget(line) - self.paid[line], 0)
            self.released[line] += min(kronor, unpaid, self.compute_room(line[1]))

    def move(self, source, target, kronor):
        """Move budget, and return whether that is allowed. What replaces a waiver takes no paid money with it."""
        owed, waived = self.owed_by_line, self.waived_in_effect
        moved_before = abs(self.moved[target])  # can exceed the tenth of a year that has shrunk since
        lacking = kronor - max(self.compute_budget(source) - self.paid[source], 0)
        self.moved.update({source: -kronor, target: kronor})
        replaced = max(waived[target] - self.compute_excess(target), 0)
        following = min(max(lacking, min(kronor, owed[source])), kronor - replaced)
        self.paid.update({source: -following, target: following})
        self.waived = waived - Counter({target: replaced})
        self.waived = self.waived_in_effect
        tenth = sum(GRANTED[line] - self.cut[line] + self.added[line] for line in (source, target)) // 10
        is_within_limits = abs(self.moved[target]) <= max(tenth, moved_before) and self.compute_budget(source) >= 0
        return is_within_limits and not (replaced and self.owed > owed.total())

    def set_off(self, day, order=LINES):
        """Move what is paid in excess and not claimed to the lines that have money left, and return the kronor.

        The first line in ``order`` gets the krona that rounding leaves.
        """
        taken = spread(sum(self.left_by_year.values()), self.uncovered_by_line)
        for line, kronor in taken.items():
            self.pay(day, line, -kronor)
        for year, share in spread(taken.total(), self.left_by_year).items():
            left = Counter({line: self.compute_left(line) for line in order if line[1] == year})
            shares = Counter({line: kronor * share // left.total() for line, kronor in left.items()})
            for line, kronor in (shares + spread(share - shares.total(), left - shares)).items():
                self.pay(day, line, kronor)
        return taken.total()
