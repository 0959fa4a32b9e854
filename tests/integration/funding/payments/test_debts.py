"""What is owed is claimed or waived, and every page says the same (rule BACK)."""

from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select

from app.finance.ledger.domain.reconciliation import list_accruals
from app.finance.ledger.queries import read_cost_entries
from app.funding.applications.domain.states import DecisionKind
from app.funding.ledger.queries import read_entries
from app.funding.payments import queries
from app.funding.payments.models import Settlement
from app.funding.payments.queries import debts
from app.funding.payments.services import adjustments
from app.funding.reports import services as report_services
from app.funding.reports.domain.acceptance import Refusal
from app.funding.reports.queries import schedules
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries import list_applied_lines
from app.kernel.core.errors import DomainError
from app.kernel.database.db import Base
from tests.factories.economy import KR, RENT, STAFF
from tests.factories.reports import send_report
from tests.integration.funding.payments.cashier import Cashier, by_line, read_column, record_later_paragraph
from tests.integration.funding.payments.test_accepted_costs import accept
from tests.integration.funding.payments.test_entries import GIRO, TODAY, accept_final_report, void_entry
from tests.integration.funding.rulings.test_revisions import revise


@pytest.fixture
def cashier(db_session, clock):
    """80 000 kr is paid and 70 000 kr used, and 3 000 kr is claimed."""
    cashier = Cashier(db_session, clock)
    cashier.pay(staff=70_000, rent=10_000)
    cashier.claim(3_000)
    cashier.accept_final_report(60_000, 10_000)
    return cashier


def claim_of(kronor):
    return adjustments.Claim(kronor * KR, date(2018, 3, 3), "Bankgiro", GIRO)


def list_outstanding(session):
    session.expire_all()
    return [claim.outstanding // KR for claim in queries.list_outstanding_claims(session)]


@pytest.mark.parametrize("service", [adjustments.claim_repayment, adjustments.settle_initiative])
def test_a_claim_above_the_debt_is_sent_only_when_confirmed(cashier, service):
    with cashier.refused("payment.claim_above_debt"):
        cashier.adjust(service, claim=claim_of(7_001))
    assert list_outstanding(cashier.session) == [3_000]

    cashier.adjust(service, claim=replace(claim_of(7_001), may_exceed_debt=True))

    assert list_outstanding(cashier.session) == [3_000, 7_001]


def test_the_claim_form_asks_only_about_an_amount_above_the_debt(desk):
    desk.enter("tidigare", staff="10 000", day=TODAY)
    desk.on("2018-02-01")
    for _ in range(2):
        send_report(desk.session, desk.actors[desk.director], desk.found, by_line(7_000), accept=True)
    desk.session.commit()
    url, question = f"{desk.home}/pengar/aterkrav", "//input[@name='may_exceed_debt']"
    assert not desk.clerk.get(url).tree.xpath(question)

    asked = desk.fill(desk.clerk, url, amount="4 000", giro=GIRO, note="Medlen är inte använda")

    assert asked.tree.xpath(question)
    assert list_outstanding(desk.session) == []
    desk.enter("aterkrav", amount="4 000", giro=GIRO, may_exceed_debt="y")
    assert list_outstanding(desk.session) == [4_000]


@pytest.mark.both_databases
def test_a_settlement_claims_what_the_open_claims_leave(cashier):
    assert debts.list_unclaimed(cashier.session) == [(cashier.initiative, 7_000 * KR)]
    for claim in (None, claim_of(6_999)):
        with cashier.refused("payment.unaccounted"):
            cashier.adjust(adjustments.settle_initiative, claim=claim)
    with cashier.refused("payment.waiver_reason"):
        cashier.adjust(adjustments.settle_initiative, note="", claim=None, waives=True)

    cashier.adjust(adjustments.settle_initiative, claim=claim_of(7_000))

    assert list_outstanding(cashier.session) == [3_000, 7_000]
    assert debts.list_unclaimed(cashier.session) == []


@pytest.mark.parametrize(("repaid", "left"), [(7_000, [3_000]), (4_000, [6_000]), (10_000, [])])
def test_one_repayment_can_cover_several_claims(cashier, repaid, left):
    cashier.adjust(adjustments.settle_initiative, claim=claim_of(7_000))

    cashier.adjust(adjustments.record_repayment, amounts=by_line(repaid), day=date(2018, 2, 1), to_frame=True)

    assert list_outstanding(cashier.session) == left
    assert cashier.account.owed == (10_000 - repaid) * KR


def test_a_waived_debt_is_a_cost_until_the_waiver_is_voided(cashier):
    def read_year_end():
        (accrual,) = list_accruals(2017, read_entries(cashier.session))
        return accrual.cost // KR, accrual.accrued // KR, accrual.claimed // KR

    with cashier.refused("payment.waiver_amount"):
        cashier.adjust(adjustments.waive_debt, ore=7_001 * KR)
    assert read_year_end() == (70_000, -7_000, 3_000)

    cashier.adjust(adjustments.waive_debt, note="Enligt presidiet", ore=7_000 * KR)

    assert read_year_end() == (77_000, 0, 3_000)
    holders = [
        table.name
        for table in Base.metadata.sorted_tables
        if "Enligt presidiet" in str(cashier.session.execute(select(table)).all())
    ]
    assert holders == ["waiver"]
    cashier.adjust(adjustments.void_entry, row=queries.list_waivers(cashier.session, cashier.initiative)[0])
    assert read_year_end() == (70_000, -7_000, 3_000)


def test_a_debt_that_an_earlier_settlement_forgot_is_on_every_page(desk):
    desk.enter("tidigare", staff="70 000", rent="10 000", day=TODAY)
    accept_final_report(desk, 60_000, 10_000)
    version_id = queries.map_unsettled_initiatives(desk.session)[desk.found]
    desk.session.add(Settlement(report_version_id=version_id, made_on=date(2018, 2, 1)))
    desk.session.flush()

    for path in (desk.home, f"{desk.home}/pengar", "/utbetalningar", "/aret/2017/revision"):
        assert "10 000 kr är varken återkrävt eller efterskänkt" in desk.clerk.get(path).words, path
    overview = desk.clerk.get("/oversikt").words
    assert "Återkräv 10 000 kr för Vägen vidare" in overview
    assert "allt är redovisat" not in overview
    assert "Återkräv eller efterskänk" in desk.clerk.post(desk.home, data={"do": "end", "fragat": "ja"}).words
    assert desk.found.state == "running"

    assert "6 000 kr är varken" in desk.enter("efterskank", amount="4 000")
    assert "varken" not in desk.enter("efterskank")
    assert "allt är redovisat" in desk.clerk.get("/oversikt").words
    desk.clerk.post(desk.home, data={"do": "end", "fragat": "ja"})
    assert desk.found.state == "ended"
    assert "Ångra avslutet" not in desk.clerk.get(desk.home).words

    void_entry(desk, "eftergift")
    assert "Återkräv 6 000 kr för Vägen vidare" in desk.clerk.get("/oversikt").words


@pytest.mark.both_databases
def test_a_disallowed_cost_is_followed_until_it_is_waived(db_session, clock):
    cashier = Cashier(db_session, clock)
    cashier.pay(staff=50_000)
    accept(cashier, 30_000)
    accept(cashier, 50_000, refused=6_000)
    assert debts.list_unclaimed(db_session) == [(cashier.initiative, 6_000 * KR)]

    cashier.adjust(adjustments.waive_debt, ore=6_000 * KR)

    assert debts.list_unclaimed(db_session) == []


@pytest.mark.parametrize(("claimed", "left"), [(10_000, 8_000), (7_000, 5_000)])
def test_what_is_claimed_is_not_set_off_as_well(db_session, clock, claimed, left):
    cashier = Cashier(db_session, clock)
    cashier.pay(staff=70_000, rent=10_000)
    cashier.claim(claimed)
    cashier.accept_final_report(60_000, 18_000)
    assert debts.get_debt(db_session, cashier.initiative).net_left == left * KR

    cashier.adjust(adjustments.settle_initiative, claim=None)

    assert (cashier.account.owed, cashier.account.left) == (claimed * KR, left * KR)
    assert list_outstanding(db_session) == [claimed]


def test_a_waiver_is_a_cost_while_another_line_is_unpaid_and_until_it_is_repaid(db_session, clock):
    def read_year_end():
        (accrual,) = list_accruals(2017, read_cost_entries(db_session, 2017))
        return accrual.cost // KR, accrual.accrued // KR

    cashier = Cashier(db_session, clock)
    cashier.pay(staff=50_000)
    cashier.accept_final_report(30_000, 15_000)
    with cashier.effects() as effects:
        cashier.adjust(adjustments.waive_debt, ore=5_000 * KR)
    assert effects.mail == ["Ett belopp är efterskänkt"]
    assert read_year_end() == (50_000, 0)

    cashier.adjust(adjustments.record_repayment, amounts=by_line(18_000), day=date(2018, 2, 1), to_frame=True)

    assert read_year_end()[0] == 47_000


@pytest.mark.parametrize("last_year", [2017, 2018])
def test_a_waived_cost_is_accepted_only_when_the_waiver_is_voided(db_session, clock, last_year):
    def accept_all():
        schedule = schedules.get_schedule(db_session, cashier.initiative)
        number = max(schedule.accepted)
        report = {"initiative": cashier.initiative, "number": number, "version": schedule.rows[number].version_id}
        statement = {("Personal", 2017): Refusal(0)}
        report_services.restate_costs(db_session, actor=cashier.director, statement=statement, **report)

    cashier = Cashier(db_session, clock, last_year)
    cashier.pay(staff=50_000)
    accept(cashier, 30_000)
    accept(cashier, 50_000, refused=6_000)
    cashier.adjust(adjustments.waive_debt, ore=6_000 * KR)
    with pytest.raises(DomainError, match="waiver_groundless"), db_session.begin_nested():
        accept_all()

    cashier.adjust(adjustments.void_entry, row=queries.list_waivers(db_session, cashier.initiative)[0])
    accept_all()

    assert cashier.account.disallowed == 0


@pytest.mark.both_databases
def test_paid_money_needs_its_final_report(db_session, clock):
    cashier = Cashier(db_session, clock)
    report = {"actor": cashier.director, "initiative": cashier.initiative}
    final = schedules.get_schedule(db_session, cashier.initiative).periods[-1].number
    for number in range(1, final + 1):
        report_services.waive_report(db_session, number=number, reason="På papper", **report)
    assert debts.list_unreported(db_session) == []
    cashier.pay(staff=50_000)
    assert debts.list_unreported(db_session) == [(cashier.initiative, final, 50_000 * KR)]

    version = schedules.get_schedule(db_session, cashier.initiative).rows[final].version_id
    report_services.request_waived_report(db_session, number=final, version=version, **report)

    assert debts.list_unreported(db_session) == []
    with cashier.refused("report.final_needed"):
        report_services.waive_report(db_session, number=final, reason="På papper", **report)


def regrant(session, application, kronor, paragraph=None):
    """Revise the grant of 100 000 kr, so that staff gets this much."""
    lines = list_applied_lines(session, application.id)
    amounts = {(year, line.position): ore for line in lines for year, ore in line.years.items()}
    amounts[2017, lines[0].position] -= (80_000 - kronor) * KR
    kind = DecisionKind.GRANT if kronor == 80_000 else DecisionKind.GRANT_IN_PART
    revise(session, application, Ruling(kind, amounts, reasons="Fel belopp"), paragraph)


def waive_a_cut(cashier):
    cashier.pay(staff=80_000, rent=20_000)
    regrant(cashier.session, cashier.agreement.application, 70_000)
    cashier.adjust(adjustments.void_entry, row=queries.list_outstanding_claims(cashier.session)[0])
    cashier.adjust(adjustments.waive_debt, ore=10_000 * KR)


def list_waived(cashier):
    return [row.ore // KR for row in queries.list_waivers(cashier.session, cashier.initiative) if not row.struck_on]


@pytest.mark.parametrize(
    ("is_new_decision", "granted", "waived"), [(False, 80_000, []), (True, 80_000, []), (False, 74_000, [6_000])]
)
def test_a_waiver_follows_the_decision_that_takes_its_debt_away(db_session, clock, is_new_decision, granted, waived):
    cashier = Cashier(db_session, clock)
    waive_a_cut(cashier)
    paragraph = record_later_paragraph(db_session, cashier.agreement.application) if is_new_decision else None

    with cashier.effects() as effects:
        regrant(cashier.session, cashier.agreement.application, granted, paragraph)

    assert (list_waived(cashier), effects.mail.count("Ett belopp behöver inte längre efterskänkas")) == (waived, 1)
    cashier.accept_final_report(67_000, 20_000)
    assert debts.sum_unclaimed(db_session, cashier.initiative) == (13_000 - sum(waived)) * KR
    (accrual,) = list_accruals(2017, read_cost_entries(db_session, 2017))
    assert accrual.cost == (87_000 + sum(waived)) * KR


def test_a_waived_debt_that_is_repaid_all_the_same_does_not_cover_unused_money(db_session, clock):
    cashier = Cashier(db_session, clock)
    waive_a_cut(cashier)
    cashier.adjust(adjustments.record_repayment, amounts=by_line(10_000), day=date(2017, 4, 3), to_frame=True)

    cashier.accept_final_report(57_000, 20_000)

    assert (list_waived(cashier), debts.sum_unclaimed(db_session, cashier.initiative)) == ([], 13_000 * KR)


def test_a_waiver_on_several_lines_is_shown_at_the_settlement_and_voided_at_once(desk, outbox):
    desk.enter("tidigare", staff="70 000", rent="10 000", day=TODAY)
    accept_final_report(desk, 60_000, 8_000)
    desk.enter("efterskank", amount="11 000")
    settlement = desk.clerk.get(f"{desk.home}/pengar/slutreglera")
    assert read_column(settlement, "Godtagen kostnad") == [60_000, 8_000, 68_000]
    assert read_column(settlement, "Efterskänkt") == [10_000, 1_000, 11_000]
    assert read_column(settlement, "Att återbetala") == [0, 1_000, 1_000]
    sent = len(outbox())

    shown = desk.enter(f"stryk/eftergift/{queries.list_waivers(desk.session, desk.found)[0].id}", do="all")

    assert "12 000 kr är varken" in shown
    (email,) = outbox()[sent:]
    assert "Eftergifterna på sammanlagt 11 000 kr gäller inte längre." in " ".join(email.body.split())


def test_the_repayment_form_follows_a_claim_for_part_of_the_debt(desk):
    desk.enter("tidigare", staff="70 000", vat="17 500", day=TODAY)
    accept_final_report(desk, 60_000, 0)
    assert "Insatsen har fått 17 500 kr i moms." in desk.clerk.get(f"{desk.home}/pengar/aterkrav").words
    assert "Makulera kravet på 5 000 kr (varav moms 1 000 kr)" in desk.enter(
        "aterkrav", amount="4 000", vat="1 000", giro=GIRO
    )

    offered = desk.clerk.get(f"{desk.home}/pengar/aterbetalning").form()

    assert ["".join(offered[name].split()) for name in (STAFF.field, "vat")] == ["4000", "1000"]
    assert RENT.field not in offered


def test_the_year_end_list_says_what_was_claimed_after_the_year(cashier):
    cashier.adjust(adjustments.settle_initiative, claim=claim_of(7_000))

    (accrual,) = list_accruals(2017, read_entries(cashier.session))

    assert (accrual.claimed, accrual.claimed_later) == (10_000 * KR, 7_000 * KR)
    assert "7 000 kr av fordran återkrävdes efter årets slut." in " ".join(accrual.remark.split())


def test_nothing_is_deducted_when_nothing_is_owed(db_session, clock):
    cashier = Cashier(db_session, clock)
    cashier.pay(staff=50_000)

    with cashier.refused("payment.nothing_to_deduct"):
        cashier.adjust(adjustments.deduct_debt)
