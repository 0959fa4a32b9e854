"""A claim on a grant of two years, through repayments and revised decisions. Amounts are thousands of kronor."""

from dataclasses import replace
from datetime import date

import pytest

from app.finance.ledger.queries import list_accruals, read_ledger
from app.funding.agreements.queries import find_agreement
from app.funding.applications.domain.states import DecisionKind
from app.funding.payments import queries
from app.funding.payments.domain.account import Key
from app.funding.payments.models import RepaymentClaim
from app.funding.payments.services import adjustments
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries import list_applied_lines
from app.kernel.core.errors import DomainError
from tests.factories.economy import KR
from tests.factories.reports import send_report
from tests.integration.funding.payments.cashier import record_later_paragraph
from tests.integration.funding.payments.machine.model import COSTS
from tests.integration.funding.payments.machine.office import Office
from tests.integration.funding.rulings.test_revisions import revise

pytestmark = pytest.mark.thorough(reason="few grants change; CI has the ordinary grant and its balance")

THOUSAND = 1000 * KR
YEARS = (2017, 2018)
GRANTED = {(text, year): kronor for year in YEARS for text, kronor in COSTS.items()}


def for_staff(*amounts):
    return {Key("Personal", year): amount * THOUSAND for year, amount in zip(YEARS, amounts, strict=True) if amount}


class PaidGrant(Office):
    def pay_earlier(self, amounts, day, vat_ore=0):
        self._adjust(adjustments.record_earlier_payment, amounts=amounts, day=day, vat_ore=vat_ore)

    def report_unused(self, *amounts):
        self.go_to(date(2019, 2, 1))
        used = {line: kronor * KR - for_staff(*amounts).get(line, 0) for line, kronor in GRANTED.items()}
        while period := self._period:
            so_far = {line: ore for line, ore in used.items() if line[1] <= period.ends_on.year}
            send_report(self.session, self.director, self.initiative, so_far, accept=True)

    def claim_for(self, year, amount):
        claim = replace(self._build_claim(amount * 1000, year), may_exceed_debt=True)
        self._adjust(adjustments.claim_repayment, claim=claim)

    def pay_back(self, *amounts, vat=0):
        repaid = {"amounts": for_staff(*amounts), "vat_ore": vat * THOUSAND}
        self._adjust(adjustments.record_repayment, **repaid, day=self.today, to_frame=False)
        self.session.commit()
        return max(queries.list_payments(self.session, self.initiative), key=lambda payment: payment.id)

    def void(self, payment):
        self._adjust(adjustments.request_voiding, row=payment)
        version = queries.get_account_version(self.session, self.initiative)
        second = adjustments.Adjustment(self.director, self.initiative, version, "")
        adjustments.void_entry(self.session, second, row=payment)

    def lower_by(self, *amounts):
        application = find_agreement(self.session, self.initiative.application_id).application
        lines = list_applied_lines(self.session, application.id)
        granted = {(year, line.position): ore for line in lines for year, ore in line.years.items()}
        for key, ore in for_staff(*amounts).items():
            granted[key.year, lines[0].position] -= ore
        ruling = Ruling(DecisionKind.GRANT_IN_PART, granted, reasons="Lägre kostnader")
        revise(self.session, application, ruling, record_later_paragraph(self.session, application))

    def list_receivables(self):
        """Return what is claimed for each year, by that year's own ledger. The claims must say the same."""
        self.session.commit()
        self.session.expire_all()
        ledgers = {year: read_ledger(self.session, year) for year in YEARS}
        amounts = [each.receivable(year, each.find_initiative(self.initiative.id)) for year, each in ledgers.items()]
        claims = queries.list_outstanding_claims(self.session)
        assert amounts == [sum(claim.outstanding_by_year.get(year, 0) for claim in claims) for year in YEARS]
        assert sum(amounts) == sum(claim.outstanding for claim in claims)
        return [ore / THOUSAND for ore in amounts]


@pytest.fixture
def grant(db_session, clock, new_client, sign_in):
    """Everything is paid, and 2017 with moms."""
    grant = PaidGrant(db_session, clock, None, new_client, sign_in)
    grant.go_to(date(2018, 5, 2))
    for line, kronor in GRANTED.items():
        grant.pay_earlier({Key(*line): kronor * KR}, date(line[1], 4, 3), kronor * KR // 4 if line[1] == 2017 else 0)
    return grant


@pytest.mark.both_databases
@pytest.mark.parametrize(("year", "left"), [(2017, [20, 0]), (2018, [0, 20])])
def test_a_claim_follows_a_repayment_for_another_year(db_session, grant, year, left):
    grant.report_unused(10, 20)
    grant.claim_for(year, 30)
    grant.pay_back(4, 6)
    assert grant.list_receivables() == left

    grant.pay_back(6, 14)

    assert grant.list_receivables() == [0, 0]
    closings = [accrual for each in (*YEARS, 2019) for accrual in list_accruals(db_session, each)]
    figures = [(each.cost, each.claimed, each.claimed_earlier) for each in closings]
    assert [[ore / THOUSAND for ore in row] for row in figures] == [[90, 10, 0], [80, 20, 10]]


def test_a_revised_decision_changes_only_its_own_years_claim(grant):
    grant.claim_for(2017, 10)
    grant.claim_for(2017, 7)
    grant.lower_by(0, 12)
    assert grant.list_receivables() == [17, 12]

    grant.pay_back(17, 0)
    grant.claim_for(2018, 8)
    grant.lower_by(0, 5)

    assert grant.list_receivables() == [0, 13]


def test_an_eased_cut_does_not_move_the_claim_to_an_unclaimed_debt(grant):
    grant.lower_by(0, 20)
    grant.report_unused(10, 0)

    grant.lower_by(0, 15)

    assert grant.list_receivables() == [0, 15]


def test_a_debt_that_another_years_claim_covers_is_not_claimed_twice(grant):
    grant.report_unused(0, 20)
    grant.claim_for(2017, 20)

    grant.lower_by(0, 25)

    assert grant.list_receivables() == [0, 25]


def test_a_mistaken_repayment_of_a_cut_is_voided(grant):
    grant.lower_by(10, 20)

    grant.void(grant.pay_back(10, 20))

    assert grant.list_receivables() == [10, 20]


@pytest.mark.parametrize("is_released", [False, True])
def test_a_repayment_stays_while_its_money_is_used_again(grant, is_released):
    repayment = grant.pay_back(0, 5)
    if is_released:
        grant._adjust(adjustments.release_to_frame, amounts=for_staff(0, 5))
    else:
        grant.pay_earlier(for_staff(0, 5), grant.today)

    with pytest.raises(DomainError, match=r"payment\.needed"):
        grant.void(repayment)


def test_a_revised_claim_has_moms_only_for_the_year_that_was_paid_with_it(db_session, grant):
    vat = []
    for cuts in ((8, 0), (8, 12), (4, 12), (4, 0), (0, 4)):
        grant.lower_by(*cuts)
        vat += [claim.outstanding_vat / THOUSAND for claim in queries.list_outstanding_claims(db_session)]

    assert vat == [2, 2, 1, 1, 0]


def test_one_repayment_for_two_years_leaves_each_its_share_of_moms(db_session, grant):
    grant.lower_by(8, 12)
    grant.pay_back(8, 12, vat=2)

    grant.lower_by(12, 32)

    (claim,) = queries.list_outstanding_claims(db_session)
    assert (claim.outstanding, claim.outstanding_vat) == (24 * THOUSAND, 1 * THOUSAND)


def test_moms_that_one_repayment_lacked_can_come_with_the_next(db_session, grant):
    grant.lower_by(16, 2)
    with pytest.raises(DomainError, match=r"payment\.vat"):
        grant.pay_back(0, 2, vat=4)
    grant.pay_back(16, 0)

    with pytest.raises(DomainError, match=r"payment\.vat"):
        grant.pay_back(0, 2, vat=5)
    repayment = grant.pay_back(0, 2, vat=4)

    assert (repayment.gross_ore, queries.list_outstanding_claims(db_session)) == (-6 * THOUSAND, [])


def test_what_is_repaid_later_on_a_withdrawn_claim_is_a_receivable_at_each_year_end(db_session, grant):
    grant.report_unused(9, 14)
    grant.claim_for(2018, 14)
    grant.pay_back(5, 0)

    grant._adjust(adjustments.void_entry, row=queries.list_outstanding_claims(db_session)[0])

    closings = [accrual for year in YEARS for accrual in list_accruals(db_session, year)]
    assert [(each.claimed, each.claimed_earlier) for each in closings] == [(5 * THOUSAND, 0), (0, 5 * THOUSAND)]


@pytest.mark.parametrize(("claimed", "expected"), [(0, 10), (4, 10), (15, 15)])
def test_a_cut_of_money_that_is_owed_already_is_claimed(grant, claimed, expected):
    grant.report_unused(30, 20)
    if claimed:
        grant.claim_for(2017, claimed)

    grant.lower_by(10, 0)

    assert grant.list_receivables() == [expected, 0]


def test_a_claim_from_before_claims_had_years_keeps_its_share_of_moms(db_session, grant):
    grant.lower_by(20, 0)
    (with_years,) = queries.list_outstanding_claims(db_session)
    with_years.struck_on = grant.today
    columns = ("initiative_id", "ore", "vat_ore", "giro", "note", "made_on", "due_on")
    db_session.add(RepaymentClaim(**{name: getattr(with_years, name) for name in columns}))
    db_session.commit()
    db_session.expire_all()

    grant.lower_by(12, 0)

    (claim,) = queries.list_outstanding_claims(db_session)
    assert (claim.outstanding_by_year, claim.vat_ore) == ({2017: 12 * THOUSAND}, 3 * THOUSAND)


def test_a_cut_replaces_a_smaller_release_and_claims_nothing(db_session, clock, new_client, sign_in):
    grant = PaidGrant(db_session, clock, None, new_client, sign_in)
    grant._adjust(adjustments.release_to_frame, amounts=for_staff(6, 0))

    grant.lower_by(10, 0)

    line = queries.get_account(db_session, grant.initiative).get_line(Key("Personal", 2017))
    assert (line.released, line.in_force) == (0, 70 * THOUSAND)
    assert grant.list_receivables() == [0, 0]
