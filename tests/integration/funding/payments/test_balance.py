"""A grant's balance, and unspent money across New Year. Each year has 80 000 kr for staff and 20 000 kr for rent."""

import re
from dataclasses import replace
from datetime import date

import pytest

from app.finance.ledger.queries import list_accruals
from app.finance.statements.domain.budget_comparison import build_initiative_amounts_table
from app.funding.agreements.queries import in_force
from app.funding.initiatives.queries.grants import list_planned_payments
from app.funding.ledger.domain.entries import Ledger, Measure
from app.funding.ledger.queries import read_entries
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.queries import check_request, list_payments, load_payee
from app.funding.payments.queries.costs import read_balance
from app.funding.payments.routes.requests import list_approver_warnings
from app.funding.payments.services import adjustments, requests
from app.funding.reports import services as reports
from app.funding.reports.domain.questions import iter_money_warnings, name_used_field, sum_unused
from app.funding.reports.queries.schedules import get_schedule
from app.funding.reports.queries.sheets import build_sheet
from app.funding.rulings.queries.invariants import list_money_violations
from app.kernel.core.errors import DomainError
from tests.factories import board
from tests.factories.changes import Story, collapse_whitespace
from tests.factories.economy import KR, RENT, STAFF
from tests.factories.reports import send_report
from tests.integration.funding.casework.test_registration import drop, find_latest, submit
from tests.integration.funding.payments.cashier import TODAY, Cashier, by_line, read_column

pytestmark = pytest.mark.slow
NEXT_STAFF = STAFF._replace(year=2018)


class Grant(Cashier):
    def report(self, day, staff, rent=20_000, next_staff=0):
        self.story.on(day)
        used = {STAFF: staff * KR, RENT: rent * KR, NEXT_STAFF: next_staff * KR}
        return send_report(self.session, self.director, self.initiative, used, accept=True)

    def correct(self, row, staff, *, accept=True):
        which = {"actor": self.director, "initiative": self.initiative, "number": row.number}
        reports.begin_correction(self.session, version=row.version_id, **which)
        self.session.flush()
        answers = row.answers | {name_used_field(*STAFF): staff * KR, "reason": "Fel belopp.", "forecast": 99_000 * KR}
        reports.save_report(self.session, version=row.version_id, answers=answers, **which)
        reports.send_report(self.session, version=row.version_id, **which)
        if accept:
            reports.accept_report(self.session, version=row.version_id, **which)

    def change(self, topic, amounts=None, **answers):
        application = self.story.send(self.story.write(topic, amounts, **answers))
        owed = self.account.owed
        assert "Återkräv" not in self.story.office.get("/oversikt").words
        clauses = self.story.decide(application)
        assert self.account.owed == owed
        self.story.agree(application)
        self.session.expire_all()
        assert list_money_violations(self.session, application) == []
        return clauses

    @property
    def years(self):
        """Kronor granted, accepted and paid."""
        rows = read_balance(self.session, self.initiative).years
        return [(row.granted // KR, row.accepted // KR, row.paid // KR) for row in rows]

    def read_accrued(self, year):
        return [accrual.accrued // KR for accrual in list_accruals(self.session, year)]


@pytest.fixture
def paid_grant(db_session, clock, new_client, sign_in):
    """Return a factory of a grant whose first year is paid in advance, and reported to the summer."""

    def create(last_year):
        grant = Grant(db_session, clock, last_year)
        begun = (grant.world, grant.owner_login, grant.initiative.application)
        grant.story = Story(db_session, clock, new_client, sign_in, begun=lambda _: begun, day=TODAY)
        grant.story.signatories = {"our_signatory": "Maj Ek", "owner_signatory": "Gunvor Hedlund"}
        grant.pay(80_000, 20_000)
        grant.first_report = grant.report("2017-08-10", 10_000, 5_000)
        return grant

    return create


def test_the_year_end_includes_the_advance_of_an_earlier_year(paid_grant, db_session):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    grant.report("2018-08-10", 50_000, next_staff=30_000)
    grant.adjust(adjustments.record_earlier_payment, amounts={NEXT_STAFF: 62_000 * KR}, day=date(2018, 8, 10))
    grant.report("2019-01-20", 50_000, next_staff=80_000)

    assert [grant.read_accrued(year) for year in (2016, 2017, 2018, 2019)] == [[], [-30_000], [-12_000], [-12_000]]
    days = (date(2017, 4, 2), date(2017, 4, 3), date(2017, 9, 1), date(2017, 12, 31))
    assert [read_balance(db_session, grant.initiative, day).ore // KR for day in days] == [0, 100_000, 85_000, 30_000]
    (row,) = list_accruals(db_session, 2018)
    assert collapse_whitespace(row.balance.sentence) == "Insatsägaren är skyldig förbundet 12 000 kr."
    annual = build_initiative_amounts_table(Ledger.on(read_entries(db_session), None), 2018, row.activity, row.balance)
    assert "fordran på 12 000 kr" in collapse_whitespace(annual.remark)


def test_the_checker_and_those_who_change_the_owner_see_the_balance(paid_grant, db_session):
    grant = paid_grant(2018)
    grant.adjust(adjustments.record_repayment, amounts={STAFF: 5_000 * KR}, day=TODAY, to_frame=False)

    page = grant.story.office.get(grant.send(5_000).place)
    handover = grant.story.write("owner")

    assert read_column(page, "Saldo") == [80_000, 0, 80_000]
    assert "har fått 80 000 kr mer" in grant.story.check(handover)


def test_the_board_moves_an_advance_as_far_as_it_is_unspent(paid_grant):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    plan = [payment.ore // KR for payment in list_planned_payments(grant.session, grant.initiative)]
    too_much = grant.story.write("years", {"ore_2017_1": "49 999", "ore_2018_1": "110 001"})
    assert "är 50 000 kr redan utbetalt" in grant.story.check(too_much)

    clauses = grant.change("years", {"ore_2017_1": "50 000", "ore_2018_1": "110 000"})

    assert "räknas som förskott" in clauses[1]
    assert grant.years == [(70_000, 70_000, 70_000), (130_000, 0, 30_000)]
    assert (grant.account.left, grant.read_accrued(2017)) == (100_000 * KR, [-30_000])
    assert [payment.ore // KR for payment in list_planned_payments(grant.session, grant.initiative)] == plan


def test_the_board_can_move_money_back_after_a_correction(paid_grant):
    grant = paid_grant(2018)
    row = grant.report("2018-01-20", 50_000)
    grant.change("years", {"ore_2017_1": "50 000", "ore_2018_1": "110 000"})

    grant.correct(row, 60_000)

    for page in ("pengar", "rapporter/2"):
        assert "kan flytta tillbaka" in grant.story.office.get(f"/insatser/{grant.initiative.id}/{page}").words
    grant.change("years", {"ore_2017_1": "60 000", "ore_2018_1": "100 000"})
    assert grant.years == [(80_000, 80_000, 70_000), (120_000, 0, 30_000)]


def test_a_correction_within_what_was_carried_is_not_overspending(paid_grant):
    grant = paid_grant(2017)
    grant.change("time", ends_on="2018-05-31")

    grant.correct(grant.report("2018-01-20", 50_000), 80_000, accept=False)

    sheet = build_sheet(grant.session, get_schedule(grant.session, grant.initiative), 2)
    assert list(iter_money_warnings(sheet)) == [f"{STAFF}: överföringen till 2018 minskar när rapporten godkänns."]


def test_a_closed_years_unused_money_is_deducted_and_the_deduction_voided(paid_grant, outbox):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    office, page = grant.story.office, f"/insatser/{grant.initiative.id}/pengar"
    assert "Återkräv eller räkna av 30 000 kr" in office.get("/oversikt").words

    form = office.get(f"{page}/avrakna").form()
    result = office.post(f"{page}/avrakna", data=form, follow_redirects=True)

    assert "Makulera avräkning på 30 000 kr" in result.words
    email = " ".join(outbox()[-1].body.split())
    assert re.findall(r"\d+ 000 kr|för 2017", email) == ["30 000 kr", "för 2017", "70 000 kr"]
    assert office.post(f"{page}/avrakna", data=form).status_code == 422
    assert grant.years == [(100_000, 70_000, 70_000), (100_000, 0, 30_000)]
    assert (grant.account.owed, grant.account.left) == (0, 70_000 * KR)
    assert "Återkräv" not in office.get("/oversikt").words

    deduction = list_payments(grant.session, grant.initiative)[-1]
    grant.adjust(adjustments.request_voiding, row=deduction)
    grant.adjust(adjustments.void_entry, actor=grant.director, row=deduction)
    assert (grant.account.owed, grant.account.left) == (30_000 * KR, 100_000 * KR)


def test_the_task_for_left_over_money_waits_while_an_extension_is_pending(paid_grant):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    office, page = grant.story.office, f"/insatser/{grant.initiative.id}/pengar"
    assert page in office.get("/oversikt").tree.xpath("//main//a/@href")

    grant.story.send(grant.story.write("time", ends_on="2019-03-31"))

    assert page not in office.get("/oversikt").tree.xpath("//main//a/@href")
    assert "väntar på beslut" in office.get(page).words


def test_a_corrected_report_opens_a_deducted_amount_again(paid_grant):
    grant = paid_grant(2018)
    row = grant.report("2018-01-20", 50_000)
    grant.adjust(adjustments.deduct_debt)

    grant.correct(row, 60_000)

    assert (grant.account.owed, grant.account.unpaid_by_closed_year) == (0, {2017: 10_000 * KR})
    assert grant.account.left == 80_000 * KR


def test_a_request_beside_a_closed_years_unpaid_cost_gets_a_warning(paid_grant):
    grant = paid_grant(2018)
    grant.adjust(adjustments.record_repayment, amounts={STAFF: 40_000 * KR}, day=TODAY, to_frame=False)
    grant.report("2018-01-20", 50_000)
    request = grant.send(10_000)
    request.lines[0].year = 2018

    warnings = list_approver_warnings(grant.session, grant.clerk, request, grant.account)

    assert check_request(grant.session, request) == []
    assert "10 000 kr av de godtagna kostnaderna för 2017 är inte utbetalt" in collapse_whitespace(" ".join(warnings))


def test_rule_pay_nothing_is_paid_above_a_closed_years_accepted_cost(paid_grant):
    grant = paid_grant(2018)
    grant.adjust(adjustments.record_repayment, amounts={STAFF: 40_000 * KR}, day=TODAY, to_frame=False)
    approved = grant.approve(10_001)
    waiting = grant.step(requests.mark_request_checked, grant.send(1))
    row = grant.report("2018-01-20", 50_000)

    with grant.refused("payment.over_accepted"):
        grant.step(requests.approve_request, waiting, grant.director)
    assert not requests.can_be_listed(grant.session, approved)

    grant.correct(row, 50_002)
    grant.step(requests.approve_request, waiting, grant.director)
    assert requests.can_be_listed(grant.session, approved)
    with grant.refused("payment.over_accepted"):
        grant.save(1)


def test_a_new_report_cannot_change_a_closed_year(paid_grant):
    grant = paid_grant(2018)
    closing = grant.report("2018-01-20", 50_000)

    grant.story.on("2018-08-20")

    def report(staff):
        send_report(grant.session, grant.director, grant.initiative, by_line(staff, 20_000), accept=True)

    for staff in (57_000, 49_999):
        with grant.refused("report.closed_year"):
            report(staff)
    grant.correct(closing, 57_000, accept=False)
    with grant.refused("report.changes_closed_year"):
        report(57_000)
    assert grant.account.get_line(STAFF).accepted_for_year == 50_000 * KR

    which = {"initiative": grant.initiative, "number": closing.number, "version": closing.version_id}
    reports.accept_report(grant.session, actor=grant.director, **which)
    report(57_000)
    assert grant.account.get_line(STAFF).accepted_for_year == 57_000 * KR


def test_a_deduction_that_a_correction_makes_needless_can_be_requested_again(paid_grant):
    grant = paid_grant(2018)
    row = grant.report("2018-01-20", 50_000)
    grant.adjust(adjustments.deduct_debt)

    grant.correct(row, 80_000)

    assert (grant.account.owed, grant.account.unpaid_by_closed_year) == (0, {2017: 30_000 * KR})
    assert grant.account.left == 100_000 * KR


def test_the_final_report_carries_what_the_settlement_carries(paid_grant):
    grant = paid_grant(2017)
    grant.change("time", ends_on="2018-05-31")
    grant.report("2018-01-20", 30_000, rent=40_000)
    grant.story.on("2018-06-15")
    used = {STAFF: 30_000 * KR, RENT: 40_000 * KR, NEXT_STAFF: 45_000 * KR}

    row = send_report(grant.session, grant.director, grant.initiative, used, accept=True)

    sheet = build_sheet(grant.session, get_schedule(grant.session, grant.initiative), row.number)
    assert sum_unused(sheet) == grant.account.owed == 20_000 * KR
    assert f"{NEXT_STAFF}: 15 000 kr mer än beviljat" in collapse_whitespace(" ".join(iter_money_warnings(sheet)))


def test_the_review_of_a_report_shows_what_is_paid(paid_grant):
    grant = paid_grant(2018)
    grant.story.on("2018-01-20")
    send_report(grant.session, grant.director, grant.initiative, {STAFF: 50 * KR})

    page = grant.story.office.get(f"/insatser/{grant.initiative.id}/rapporter/2")

    assert "Utbetalt hittills: 100 000 kr för 2017." in page.words


def test_the_checker_sees_what_can_be_requested_when_the_budget_has_more(paid_grant):
    grant = paid_grant(2017)
    grant.adjust(adjustments.record_repayment, amounts={STAFF: 50_000 * KR}, day=TODAY, to_frame=False)
    grant.report("2018-01-20", 50_000)

    assert "kan högst 15 000 kr rekvireras" in grant.story.office.get(grant.send(5_000).place).words


def test_the_year_end_drops_an_estimate_from_before_a_raise(paid_grant):
    grant = paid_grant(2017)
    grant.story.on("2017-09-01")

    grant.change("money", {"ore_2017_1": "95 000"})

    assert [row.estimate for row in list_accruals(grant.session, 2017)] == [None]


def test_an_extension_carries_what_the_reports_leave_unused(paid_grant, db_session):
    grant = paid_grant(2017)
    assert "oförbrukade den 31 december 2017 förs över till 2018" in grant.change("time", ends_on="2018-05-31")[1]

    row = grant.report("2018-01-20", 50_000)
    assert grant.years == [(70_000, 70_000, 70_000), (30_000, 0, 30_000)]

    grant.change("money", {"ore_2018_1": "35 000"})
    grant.correct(row, 60_000)
    grant.report("2018-06-20", 60_000, next_staff=25_000)

    assert grant.years == [(80_000, 80_000, 75_000), (25_000, 25_000, 25_000)]
    assert grant.story.frame == {2017: 80_000, 2018: 25_000}
    assert (grant.account.owed, grant.account.left) == (0, 5_000 * KR)
    known_before = Ledger.on(read_entries(db_session), None, date(2018, 1, 19))
    assert known_before.by_year(Measure.GRANTED) == {2017: 100_000 * KR}


def test_an_extension_after_the_final_report_carries_when_it_is_signed(paid_grant):
    grant = paid_grant(2017)
    grant.report("2018-01-20", 50_000, rent=24_000)
    application = grant.story.send(grant.story.write("time", ends_on="2018-05-31"))
    grant.story.decide(application)

    grant.story.agree(application)

    grant.session.expire_all()
    assert grant.years == [(74_000, 70_000, 74_000), (26_000, 0, 26_000)]


def test_the_boards_move_of_what_a_year_kept_is_not_carried_back(paid_grant):
    grant = paid_grant(2017)
    grant.adjust(adjustments.record_repayment, amounts={STAFF: 40_000 * KR}, day=TODAY, to_frame=False)
    grant.change("time", ends_on="2018-05-31")
    grant.report("2018-01-20", 50_000, rent=24_000)

    grant.change("years", {"ore_2017_1": "50 000", "ore_2018_1": "30 000"})

    assert grant.years == [(70_000, 70_000, 60_000), (30_000, 0, 0)]


def test_a_corrected_year_replaces_what_a_later_report_repeated(paid_grant, db_session):
    grant = paid_grant(2018)
    row = grant.report("2018-01-20", 50_000)
    grant.report("2018-08-10", 50_000, next_staff=30_000)

    grant.correct(row, 40_000, accept=False)
    assert grant.read_accrued(2017) == [-30_000]
    grant.correct(row, 40_000)

    assert grant.years == [(100_000, 60_000, 100_000), (100_000, 30_000, 0)]
    final = build_sheet(db_session, get_schedule(db_session, grant.initiative), 4)
    assert final.answers[name_used_field(*STAFF)] == 40_000 * KR


def test_other_corrections_leave_a_later_reports_costs(paid_grant):
    grant = paid_grant(2018)
    row = grant.report("2018-01-20", 50_000)
    grant.correct(grant.report("2018-08-10", 50_000), 55_000)

    grant.correct(row, 50_000)
    grant.correct(grant.first_report, 9_000)

    assert grant.read_accrued(2017) == [-25_000]
    assert "ändrar inte årets kostnad" in grant.story.office.get(f"/insatser/{grant.initiative.id}/rapporter/1").words


def test_the_year_end_names_an_overspent_line_and_offers_the_move(paid_grant, db_session):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 75_000, rent=27_000)

    (row,) = list_accruals(db_session, 2017)

    assert (row.overspent, row.movable, row.overspent_lines) == (7_000 * KR, 5_000 * KR, ["Lokal"])
    assert grant.story.office.get("/aret/2017/upplupet").tree.xpath("//a[contains(@href, '/omfordela')]")


@pytest.mark.parametrize("is_reported_first", [False, True])
def test_an_extension_that_is_decided_after_new_year_carries_the_rest(paid_grant, is_reported_first):
    grant = paid_grant(2017)
    application = grant.story.send(grant.story.write("time", ends_on="2018-06-30"))
    if is_reported_first:
        grant.report("2018-01-20", 50_000)
        with pytest.raises(DomainError) as refusal:
            grant.adjust(adjustments.settle_initiative, claim=None)
        assert refusal.value.code == "payment.awaits_extension"

    grant.story.on("2018-02-16")
    grant.story.decide(application)
    grant.story.agree(application)
    grant.session.expire_all()
    if not is_reported_first:
        assert grant.report("2018-02-27", 50_000).ends_on == date(2017, 12, 31)

    assert grant.years == [(70_000, 70_000, 70_000), (30_000, 0, 30_000)]
    (row,) = list_accruals(grant.session, 2017)
    at_year_end = Ledger.on(read_entries(grant.session), date(2017, 12, 31))
    table = build_initiative_amounts_table(at_year_end, 2017, row.activity, row.balance)
    assert [line.cells[0].value // KR for line in table.rows] == [100_000, -30_000, 70_000]


def read_left_behind(page):
    """Return the amounts that a page says do not follow the extension."""
    return re.findall(r"följer inte med förlängningen: (.*?)\.", collapse_whitespace(page.words))


def test_an_extension_begun_after_new_year_warns_of_last_years_unused_money(paid_grant):
    grant = paid_grant(2018)
    story = grant.story
    story.on("2018-01-10")
    application = story.write("time", ends_on="2019-03-31")
    unreported = read_left_behind(story.owner.get(f"/ansokningar/{application.id}/kontroll"))
    assert unreported == ["högst 85 000 kr för 2017 (året är inte färdigrapporterat)"]

    grant.report("2018-01-20", 50_000)
    story.send(application)
    board.propose(grant.session, grant.world, application)

    proposal = story.office.get(f"/ansokningar/{application.id}/forslag")
    assert read_left_behind(proposal) == ["30 000 kr för 2017"]


def test_the_office_is_warned_of_unused_money_and_can_register_its_move_with_the_extension(paid_grant):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    story = grant.story
    url = drop(story.office, query=f"?insats={story.first.id}")
    assert read_left_behind(story.office.get(url)) == ["30 000 kr för 2017"]

    moved = {"ore_2017_1": "50 000", "ore_2018_1": "110 000"}
    submit(story.office, url, {"received_on": "2018-01-20", "ends_on": "2019-03-31", **moved}, do="agenda")

    application = find_latest(grant.session)
    proposal = story.office.get(f"/ansokningar/{application.id}/forslag")
    assert (proposal.status_code, read_left_behind(proposal)) == (200, [])
    story.decide(application)
    story.agree(application)
    grant.session.expire_all()
    assert grant.years[:2] == [(70_000, 70_000, 70_000), (130_000, 0, 30_000)]


def test_no_warning_of_money_that_an_earlier_extension_will_carry(paid_grant):
    grant = paid_grant(2018)
    grant.change("time", ends_on="2019-03-31")
    grant.story.on("2018-01-10")

    current = in_force.find_in_force(grant.session, grant.story.first.id)

    assert in_force.describe_money_left_behind(grant.session, current, current.grant, current.carries_from) == ""


def read_final_amounts(grant, row):
    """Return the kronor that the final report's page gives as unused and as overspent."""
    words = collapse_whitespace(grant.story.office.get(f"/insatser/{grant.initiative.id}/rapporter/{row.number}").words)
    return re.findall(r"(\d{1,2} 000) kr (av det beviljade är inte använt|mer än beviljat använt)", words)


def test_the_final_report_does_not_set_one_years_overspending_against_anothers_unused_money(paid_grant):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    grant.report("2018-08-10", 50_000, next_staff=30_000)

    row = grant.report("2019-01-20", 50_000, next_staff=85_000)

    # 30 000 kr for staff in 2017 and the 20 000 kr for rent in 2018.
    assert read_final_amounts(grant, row) == [
        ("50 000", "av det beviljade är inte använt"),
        ("5 000", "mer än beviljat använt"),
    ]


def test_the_final_report_counts_carried_money_in_the_year_that_it_is_carried_to(paid_grant):
    grant = paid_grant(2017)
    grant.change("time", ends_on="2018-05-31")
    grant.story.on("2018-01-20")
    send_report(grant.session, grant.director, grant.initiative, {STAFF: 50_000 * KR, RENT: 20_000 * KR})
    final = build_sheet(grant.session, get_schedule(grant.session, grant.initiative), 3)

    answers = final.answers | {name_used_field(*NEXT_STAFF): 25_000 * KR}

    assert sum_unused(replace(final, answers=answers)) == 5_000 * KR


def test_a_final_report_that_raises_a_carried_year_has_that_much_less_unused(paid_grant):
    grant = paid_grant(2017)
    grant.change("time", ends_on="2018-05-31")
    grant.report("2018-01-20", 50_000)
    final = build_sheet(grant.session, get_schedule(grant.session, grant.initiative), 3)

    used = {name_used_field(*STAFF): 54_000 * KR, name_used_field(*NEXT_STAFF): 25_000 * KR}

    assert sum_unused(replace(final, answers=final.answers | used)) == 1_000 * KR


@pytest.mark.parametrize(
    ("staff", "rows"),
    [
        (50_000, {"granted": 100_000, "returned": -10_000, "unused": -35_000, "used": 55_000}),
        (
            95_000,
            {"granted": 100_000, "returned": -10_000, "beyond": 10_000, "used": 100_000}
            | {"overspent": -15_000, "cost": 85_000},
        ),
    ],
)
def test_the_annual_reports_rows_lead_from_the_grant_to_its_cost(db_session, clock, staff, rows):
    grant = Cashier(db_session, clock, 2018)
    grant.release(rent=10_000)
    for day, used in (("2017-08-10", 10_000), ("2018-01-20", staff)):
        clock.stop(f"{day}T12:00")
        send_report(db_session, grant.director, grant.initiative, by_line(used, 5_000), accept=True)

    (accrual,) = list_accruals(db_session, 2017)
    at_year_end = Ledger.on(read_entries(db_session), date(2017, 12, 31))
    table = build_initiative_amounts_table(at_year_end, 2017, accrual.activity, accrual.balance)

    assert {row.key: row.cells[0].value // KR for row in table.rows} == rows


def test_a_deduction_returns_the_request_that_no_longer_fits(paid_grant):
    grant = paid_grant(2018)
    grant.report("2018-01-20", 50_000)
    giro = load_payee(grant.session, grant.initiative).giros[0].split()
    amounts = {line.key: line.free for line in grant.account.list_year_lines(2018)}
    content = RequestContent(amounts, "Löner", *giro, "Gunvor Hedlund")
    request = requests.save_request(
        grant.session, actor=grant.owner, initiative=grant.initiative, version=0, content_entered=content
    )
    grant.step(requests.submit_request, request, grant.owner)
    grant.session.commit()
    office, page = grant.story.office, f"/insatser/{grant.initiative.id}/pengar/avrakna"

    result = office.post(page, data=office.get(page).form(), follow_redirects=True)

    grant.session.expire_all()
    assert f"Rekvisition {request.number} ryms inte längre" in result.words
    assert request.state == "returned"
