"""Requests and claims at the year end. The grant is 100 000 kr for 2017, and amounts are kronor."""

from datetime import date

import pytest

from app.finance.ledger.domain.reconciliation import Comparison, build_accruals_table
from app.finance.ledger.queries import list_accruals
from app.finance.statements.domain.tables import PaperKind
from app.funding.ledger.domain.entries import Ledger, Stage
from app.funding.ledger.queries import build_initiative_activity, read_entries
from app.funding.payments import queries as payments
from app.funding.payments.models import ClaimYear, RepaymentClaim
from app.funding.payments.services import adjustments, requests, revisions
from app.funding.reports.domain.acceptance import Refusal
from app.reporting.annual_report.services import build_draft, drafts
from tests.factories.claims import disallowing
from tests.factories.economy import KR, STAFF
from tests.integration.finance.ledger.test_new_year import NEXT, THIS, NewYear
from tests.integration.funding.payments.cashier import Cashier, by_line

YEAR_END = date(2017, 12, 31)
REQUESTS, RECEIVABLE = "Obetalda rekvisitioner", "Fordran enligt återkrav"
ACCRUED, UNUSED = "Upplupen kostnad", "Utbetalt men inte förbrukat"


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


def read_row(session, *columns, year=2017):
    """Return cells of the accounting firm's list: amounts in kronor, or else the text."""
    session.flush()
    table = build_accruals_table(year, list_accruals(session, year))
    cells = dict(zip(table.columns[1:], table.rows[0].cells, strict=True))
    return tuple(cells[name].text if cells[name].value is None else cells[name].value // KR for name in columns)


def sum_as_of(session, stage, day, year=2017, known_on=None):
    session.flush()
    entries = Ledger.on(read_entries(session), day, known_on).entries
    return sum(entry.ore for entry in entries if (entry.stage, entry.year) == (stage, year)) // KR


def claim(cashier, kronor, disallowed):
    asked = adjustments.Claim(kronor * KR, date(2018, 12, 1), "Bankgiro", "670-6600", may_exceed_debt=True)
    with disallowing(disallowed * KR):
        cashier.adjust(adjustments.claim_repayment, claim=asked)
    return payments.list_outstanding_claims(cashier.session)[0]


def repay(cashier, kronor, day, *, to_frame=True):
    cashier.clock.stop(f"{day}T12:00")
    cashier.adjust(
        adjustments.record_repayment, amounts=by_line(kronor), day=date.fromisoformat(day), to_frame=to_frame
    )


@pytest.mark.both_databases
def test_a_request_is_listed_from_its_sending_and_stays_when_paid_in_the_new_year(cashier, db_session):
    request = cashier.send(45_000)
    assert read_row(db_session, REQUESTS, ACCRUED) == (45_000, "–")
    cashier.step(requests.mark_request_checked, request)
    cashier.step(requests.approve_request, request, cashier.director)
    assert read_row(db_session, REQUESTS) == (45_000,)

    cashier.clock.stop("2018-01-04T12:00")
    cashier.step(requests.mark_paid, request, day=date(2018, 1, 4))

    assert read_row(db_session, REQUESTS, "Utbetalt den 31 december") == (45_000, 0)
    assert read_row(db_session, "Anmärkning")[0].startswith("Preliminärt")
    ledgers = (Ledger.on(read_entries(db_session), day) for day in (YEAR_END, None))
    activity = build_initiative_activity(cashier.initiative)
    assert [ledger.approved_unpaid(2017, activity) for ledger in ledgers] == [45_000 * KR, 0]


@pytest.mark.parametrize("to_frame", [True, False])
def test_a_claim_lowers_its_year_and_instalments_change_nothing(cashier, db_session, to_frame):
    cashier.pay(staff=75_000)
    cashier.accept_final_report(staff=71_000, rent=0)
    cashier.release(staff=5_000, rent=20_000)
    assert read_row(db_session, ACCRUED, UNUSED, RECEIVABLE) == (0, 4_000, 0)

    claim(cashier, 16_000, 12_000)  # the unused 4 000 kr, and a trip of 12 000 kr

    for day, kronor in (("2018-02-10", 4_000), ("2018-03-10", 6_000), ("2018-04-10", 6_000)):
        repay(cashier, kronor, day, to_frame=to_frame)
        assert read_row(db_session, ACCRUED, UNUSED, RECEIVABLE) == (0, 0, 16_000)
        assert list_accruals(db_session, 2017)[0].cost == 59_000 * KR
    assert [sum_as_of(db_session, Stage.CLAIMED, day) for day in (YEAR_END, date(2018, 2, 1))] == [0, 16_000]


def test_a_claim_is_not_set_off_against_a_debt_and_ends_when_it_is_withdrawn(cashier, db_session):
    cashier.pay(staff=50_000)
    cashier.accept_final_report(staff=70_000, rent=0)
    row = claim(cashier, 12_000, 12_000)
    assert read_row(db_session, ACCRUED, RECEIVABLE) == (20_000, 12_000)
    assert read_row(db_session, RECEIVABLE, year=2018) == (12_000,)

    repay(cashier, 5_000, "2018-03-01")
    cashier.adjust(adjustments.void_entry, row=row)

    assert (*read_row(db_session, ACCRUED, RECEIVABLE), list_accruals(db_session, 2017)[0].cost) == (
        20_000,
        5_000,
        65_000 * KR,
    )
    assert [sum_as_of(db_session, Stage.CLAIMED, day) for day in (date(2018, 2, 28), None)] == [12_000, 0]


@pytest.mark.parametrize(("day", "receivable"), [("2017-11-08", 0), ("2018-01-08", 4_000)])
def test_the_accrual_is_the_same_whenever_a_disallowed_cost_is_repaid(cashier, db_session, day, receivable):
    cashier.pay(staff=70_000)
    claim(cashier, 4_000, 4_000)
    repay(cashier, 4_000, day)
    cashier.accept_final_report(staff=74_000, rent=0, statement={STAFF: Refusal(4_000 * KR, "En resa.")})

    assert read_row(db_session, ACCRUED, RECEIVABLE) == (4_000, receivable)


@pytest.mark.parametrize(("day", "cost"), [("2017-11-08", 74_000), ("2018-01-08", 70_000)])
def test_a_claim_that_states_nothing_counts_by_what_was_open_at_the_year_end(cashier, db_session, day, cost):
    cashier.pay(staff=70_000)
    values = {"made_on": date(2017, 4, 3), "due_on": YEAR_END, "years": [ClaimYear(year=2017, ore=4_000 * KR)]}
    db_session.add(RepaymentClaim(initiative_id=cashier.initiative.id, ore=4_000 * KR, giro="", note="", **values))
    repay(cashier, 4_000, day)
    cashier.accept_final_report(staff=74_000, rent=0)

    assert list_accruals(db_session, 2017)[0].cost == cost * KR


def test_a_claim_that_a_revised_ruling_replaces_hands_on_its_unpaid_disallowed_costs(cashier, db_session):
    cashier.pay(staff=70_000)
    first = claim(cashier, 4_000, 4_000)
    repay(cashier, 1_000, "2017-11-08", to_frame=False)
    db_session.flush()
    db_session.expire(first)
    before = cashier.account

    revisions.cut_agreement(db_session, None, cashier.initiative, cashier.agreement, {STAFF: 20_000 * KR})
    revisions.adjust_money_after_revision(db_session, None, cashier.initiative, before=before, cause="Rättelse")

    (second,) = payments.list_outstanding_claims(db_session)
    assert [(part.ore, part.disallowed_ore) for part in second.years] == [(9_000 * KR, 3_000 * KR)]


def test_an_instalment_before_the_year_end_lowers_the_receivable(cashier, db_session):
    cashier.pay(staff=70_000)
    claim(cashier, 4_000, 4_000)
    repay(cashier, 1_000, "2017-11-08")

    assert read_row(db_session, RECEIVABLE) == (3_000,)


def test_a_claim_without_a_year_is_named_and_not_counted(cashier, db_session):
    cashier.pay(staff=50_000)
    days = {"made_on": YEAR_END, "due_on": YEAR_END}
    db_session.add(RepaymentClaim(initiative_id=cashier.initiative.id, ore=900 * KR, giro="", note="", **days))

    receivable, remark = read_row(db_session, RECEIVABLE, "Anmärkning")

    assert (receivable, "900\xa0kr saknar år" in remark) == (0, True)


def test_a_release_counts_until_the_day_of_the_ruling_that_replaces_it(cashier, db_session):
    cashier.release(staff=10_000)
    cashier.clock.stop("2018-02-01T12:00")
    cashier.agreement.application.decided_on = date(2018, 1, 20)

    revisions.cut_agreement(db_session, None, cashier.initiative, cashier.agreement, {STAFF: 4_000 * KR})

    days = (YEAR_END, date(2018, 1, 20), None)
    assert [sum_as_of(db_session, Stage.RETURNED, day) for day in days] == [10_000, 6_000, 6_000]
    known = [
        sum_as_of(db_session, Stage.RETURNED, days[1], known_on=day) for day in (date(2018, 1, 31), date(2018, 2, 1))
    ]
    assert known == [10_000, 6_000]


@pytest.mark.parametrize(("booked", "difference"), [(90, 0), (135, 0), (100, 10)])
def test_without_a_report_the_books_may_count_the_unpaid_requests(cashier, booked, difference):
    activity = build_initiative_activity(cashier.initiative)
    row = Comparison(activity, booked * KR, None, 100 * KR, None, outstanding=10 * KR, unpaid=45 * KR)

    assert row.difference == difference * KR


def test_the_office_chooses_the_year_and_a_later_report_leaves_the_year_end(db_session, clock, new_client, sign_in):
    story = NewYear(db_session, clock, new_client, sign_in)
    story.run("2017-04-03")
    story.pay({THIS: 135_000})
    story.on("2017-08-10")
    story.report(40_000)
    story.on("2018-01-08")
    story.report(131_000)
    story.pay({NEXT: 10_000})
    db_session.commit()
    url = f"/insatser/{story.initiative.id}/pengar/aterkrav"
    form = story.office.get(url).form() | {"amount": "16 000", "giro": "5050-1055", "note": "En resa ersätts inte."}
    form |= {"may_exceed_debt": "y"}

    with disallowing(12_000 * KR):
        statuses = [story.office.post(url, data=form | {"year": year}).status_code for year in ("", "2018", "2017")]
    story.book(119_000)

    assert statuses == [422, 422, 303]
    assert [read_row(db_session, RECEIVABLE), story.list_differences()] == [(16_000,), []]
    document = drafts.create_document(db_session, actor=story.actor, kind=PaperKind.ANNUAL, year=2017)
    (page,) = build_draft(db_session, document).pages
    assert [(row.label, row.cells[0].value // KR) for row in page.amounts.rows] == [
        ("Beviljat", 150_000),
        ("Avgår: inte förbrukat", -19_000),
        ("Förbrukat", 131_000),
        ("Avgår: kostnader som inte godtas", -12_000),
        ("Förbundets kostnad", 119_000),
    ]

    story.on("2018-08-10")
    story.report(119_000, statement={THIS: Refusal(0)})

    used = [story.amounts(2017, day)[5] for day in (YEAR_END, date(2018, 8, 9), None)]
    assert used == [131, 131, 119]
    assert list_accruals(db_session, 2017)[0].cost == 119_000 * KR
