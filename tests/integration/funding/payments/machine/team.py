"""A standing team with one budget line a year, its books and its forecast. Amounts are kronor."""

from collections import Counter
from dataclasses import dataclass, field
from datetime import date, timedelta

from app.association.register.services.cases import open_case
from app.finance.books import queries as book_queries
from app.finance.books import services as books
from app.finance.books.domain.states import AccountChart
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.initiatives import services as initiatives
from app.funding.payments import queries
from app.funding.payments.domain.account import Key
from app.funding.payments.services import adjustments
from app.funding.reports import services as reports
from app.funding.reports.queries.schedules import get_schedule
from app.funding.rulings.domain.ruling import WHOLE_AMOUNT
from app.funding.rulings.services import standing_grants
from app.kernel.core.actor import Role
from tests.factories.books import sie
from tests.factories.economy import KR
from tests.factories.people import create_world
from tests.factories.reports import send_report
from tests.integration.funding.payments.machine.model import FIRST_DAY, YEARS, spread

NAME = "Lotsteamet"
BOOKS = """
#DIM 6 Projekt
#OBJEKT 6 71 "{name}"
#PSALDO 0 {month} 4010 {{6 71}} {kronor}
#UB 0 1930 -{kronor}
#RES 0 4010 {kronor}
"""


@dataclass
class TeamModel:
    """The team's money by year, by arithmetic that shares no code with the product's."""

    granted: dict = field(default_factory=lambda: dict.fromkeys(YEARS, 90_000))
    paid: Counter = field(default_factory=Counter)
    paid_out: Counter = field(default_factory=Counter)  # without what has gone back
    used: dict = field(default_factory=dict)  # by the accepted reports
    closed: set = field(default_factory=set)
    estimates: dict = field(default_factory=dict)
    booked: Counter = field(default_factory=Counter)

    def compute_cost(self, year):
        return min(self.used.get(year, 0), self.granted[year])

    def compute_limit(self, year):
        return self.compute_cost(year) if year in self.closed else self.granted[year]

    @property
    def left(self):
        return +Counter({year: self.compute_limit(year) - self.paid[year] for year in YEARS})

    @property
    def owed(self):
        return +Counter({year: self.paid[year] - self.compute_limit(year) for year in YEARS})

    def compute_forecast(self, year):
        expected = self.compute_limit(year)
        if year not in self.closed:
            expected = min(expected, self.estimates.get(year, expected))
        is_advance = self.booked[year] <= self.paid_out[year]
        return expected if is_advance else max(expected, self.booked[year])


class Team:
    """An action returns what it did, or None if there was nothing to do it with."""

    def __init__(self, session, clock, random):
        self.session, self.clock, self.random = session, clock, random
        self.world = create_world(session)
        self.clerk = self.world.actor(self.world.administrator, Role.ADMINISTRATOR)
        self.director = self.world.actor(self.world.director, Role.DIRECTOR)
        self.model = TeamModel()
        self.unreviewed = None  # a report that is sent, and its costs
        self.deduction = None  # the latest action, if it was a deduction: the kronor taken and given, by year
        self.actions = [self.pay, self.pay, self.report, self.report, self.repay, self.deduct, self.deduct]
        self.actions += [self.void_deduction, self.revise_budget, self.import_books, self.wait]
        self._go_to(FIRST_DAY)
        case = open_case(session, actor=self.director, heading=NAME)
        grant = EarlierGrant(NAME, "Norrsele kommun", {2017: 90_000 * KR}, date(2017, 1, 1), date(2017, 12, 31))
        self.initiative = initiatives.import_initiative(session, actor=self.director, grant=grant, case_id=case.id)
        self.initiative.budgeted_from = YEARS[0]
        for year in YEARS[1:]:
            self._grant(year)
        self._adjust(adjustments.record_no_earlier_payments)
        session.commit()

    def _go_to(self, day):
        self.today = day
        self.clock.stop(f"{day}T12:00")

    def _grant(self, year):
        ore = self.model.granted[year] * KR
        cited = "Budgeten"
        standing_grants.set_granted(
            self.session, self.clerk, self.initiative, year=year, ore=ore, cited=cited, day=self.today
        )
        standing_grants.plan_reports(self.session, self.initiative, is_dropped=False)

    def _adjust(self, service, actor=None, **values):
        self.deduction = None
        version = queries.get_account_version(self.session, self.initiative)
        adjustment = adjustments.Adjustment(actor or self.clerk, self.initiative, version, f"Ver {version}")
        service(self.session, adjustment, **values)

    @property
    def period(self):
        return get_schedule(self.session, self.initiative).owed

    def wait(self):
        self._go_to(self.today + timedelta(days=9))
        return self.today

    def pay(self):
        years = [year for year in self.model.left if year <= self.today.year]
        if not years:
            return None
        year = self.random.choice(years)
        kronor = max(self.model.left[year] // self.random.choice((1, 1, 2)), 1)
        self._adjust(adjustments.record_earlier_payment, amounts={Key(WHOLE_AMOUNT, year): kronor * KR}, day=self.today)
        self.model.paid[year] += kronor
        self.model.paid_out[year] += kronor
        return year, kronor

    def report(self):
        """Send the next report, which changes nothing, or accept the one that is sent."""
        if self.unreviewed:
            return self._accept()
        period = self.period
        if period is None:
            return None
        self._go_to(max(self.today, period.ends_on + timedelta(days=8)))
        used = self.model.used | {period.ends_on.year: self.random.choice((30_000, 70_000, 90_000, 99_000))}
        in_ore = {(WHOLE_AMOUNT, year): kronor * KR for year, kronor in used.items()}
        self.unreviewed = send_report(self.session, self.director, self.initiative, in_ore), used
        return "sent", used

    def _accept(self):
        (row, used), model = self.unreviewed, self.model
        which = {"initiative": self.initiative, "number": row.number, "version": row.version_id}
        reports.accept_report(self.session, actor=self.director, **which)
        self.unreviewed = None
        model.used = used
        model.closed = {year for year in YEARS if date(year, 12, 31) <= row.ends_on}
        if "forecast" in row.answers:
            model.estimates[(row.ends_on + timedelta(days=1)).year] = row.answers["forecast"] // KR
        return "accepted", row.number

    def revise_budget(self):
        """Raise a year's amount, which outdates the owner's estimate."""
        if self.unreviewed:
            return None
        self.wait()
        year = self.random.choice(YEARS)
        self.model.granted[year] += 5_000
        self.model.estimates.pop(year, None)
        self._grant(year)
        self.wait()  # a raise also outdates an estimate of the same day
        return year

    def repay(self):
        if not self.model.owed:
            return None
        year, kronor = self.random.choice(list(self.model.owed.items()))
        claim = adjustments.Claim(kronor * KR, self.today + timedelta(days=30), "Bankgiro", "670-6600", year)
        self._adjust(adjustments.claim_repayment, claim=claim)
        amounts = {Key(WHOLE_AMOUNT, year): kronor * KR}
        self._adjust(adjustments.record_repayment, amounts=amounts, day=self.today, to_frame=False)
        self.model.paid[year] -= kronor
        return year, kronor

    def deduct(self):
        model = self.model
        taken = spread(model.left.total(), model.owed)
        if not taken:
            return None
        given = spread(taken.total(), model.left)
        self._adjust(adjustments.deduct_debt)
        model.paid.subtract(taken)
        model.paid.update(given)
        model.paid_out.update(given)
        self.deduction = taken, given
        return taken, given

    def void_deduction(self):
        if not self.deduction:
            return None
        taken, given = self.deduction
        row = max(queries.list_payments(self.session, self.initiative), key=lambda payment: payment.id)
        self._adjust(adjustments.request_voiding, row=row)
        self._adjust(adjustments.void_entry, self.director, row=row)
        self.model.paid.update(taken)
        self.model.paid.subtract(given)
        self.model.paid_out.subtract(given)
        return taken

    def import_books(self):
        """Use books to the end of last month, which have the payments as a cost, or less, or more."""
        last_day = self.today.replace(day=1) - timedelta(days=1)
        year = last_day.year
        kronor = self.model.paid_out[year] + self.random.choice((0, 0, -7_000, 7_000))
        if last_day.month == 12 or year not in YEARS or kronor <= 0:
            return None
        records = BOOKS.format(name=NAME, month=f"{last_day:%Y%m}", kronor=kronor)
        upload = books.parse_upload("bok.se", sie(f"\n#GEN {self.random.random()}{records}", year=year))
        book = books.add_book(self.session, actor=self.director, upload=upload)
        which = {"actor": self.director, "book": book}
        period = books.Period(last_day, AccountChart.BAS, book.dimension)
        books.confirm_period(self.session, version=book.version_id, period=period, **which)
        places = book_queries.suggest_placements(self.session, book)
        books.place_accounts(self.session, version=book.version_id, places=places, **which)
        books.use_book(self.session, version=book.version_id, **which)
        self.model.booked[year] = kronor
        return last_day, kronor
