"""Costs that the office does not accept. The grant is 80 000 kr for staff and 20 000 kr for rent in 2017."""

from datetime import date

import pytest
from sqlalchemy import select

from app.finance.ledger.queries import list_accruals
from app.funding.payments import queries
from app.funding.payments.domain.account import Account, Key, LineAccount, check_payable
from app.funding.payments.models import ClaimYear
from app.funding.payments.queries import debts
from app.funding.payments.services import adjustments
from app.funding.reports import services as reports
from app.funding.reports.domain.acceptance import Refusal, name_amount_field, name_reason_field
from app.funding.reports.queries.schedules import get_schedule
from app.kernel.core.errors import DomainError
from tests.factories.claims import disallowing
from tests.factories.economy import KR, RENT, STAFF
from tests.factories.reports import send_report
from tests.integration.funding.payments.cashier import TODAY, Cashier, by_line
from tests.support.html_client import form_values

TRIP = "Resan hör inte till insatsen."
GIRO = "670-6600"


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


def state(cashier, service, report, kronor, reason=TRIP):
    cashier.session.flush()
    statement = {} if kronor is None else {STAFF: Refusal(kronor * KR, reason)}
    where = {"initiative": cashier.initiative, "number": report.number, "version": report.version_id}
    service(cashier.session, actor=cashier.director, statement=statement, **where)


def accept(cashier, staff, refused=None):
    cashier.clock.stop("2018-02-01T12:00")
    report = send_report(cashier.session, cashier.director, cashier.initiative, by_line(staff))
    state(cashier, reports.accept_report, report, refused)
    return report


def read_amounts(cashier):
    """Return what is owed, what is left to request and the year's cost, in kronor."""
    account = cashier.account
    cost = list_accruals(cashier.session, 2017)[0].cost
    return account.owed // KR, account.left // KR, cost and cost // KR


def claim_as_before(cashier, kronor, disallowed):
    claim = adjustments.Claim(kronor * KR, date(2018, 12, 1), "Bankgiro", GIRO, may_exceed_debt=True)
    with disallowing(disallowed * KR):
        cashier.adjust(adjustments.claim_repayment, claim=claim)


@pytest.mark.both_databases
@pytest.mark.parametrize(("reported", "refused"), [(76_000, 6_000), (70_000, 0)])
def test_a_refused_cost_is_deducted_once_whether_or_not_the_next_report_includes_it(cashier, reported, refused):
    cashier.pay(staff=50_000)
    accept(cashier, 40_000, refused=6_000)
    final = send_report(cashier.session, cashier.director, cashier.initiative, by_line(reported))

    with pytest.raises(DomainError, match="cost_unanswered"):
        state(cashier, reports.accept_report, final, None)
    state(cashier, reports.accept_report, final, refused)

    assert read_amounts(cashier) == (0, 20_000, 70_000)
    assert [error.code for error in check_payable(cashier.account, by_line(20_001))] == ["payment.over_accepted"]


def test_a_repaid_cost_that_the_final_report_includes_is_not_offered_again(cashier):
    cashier.pay(staff=78_500)
    accept(cashier, 40_000, refused=5_000)
    cashier.adjust(adjustments.record_repayment, amounts=by_line(5_000), day=TODAY, to_frame=False)
    accept(cashier, 75_000, refused=5_000)

    assert read_amounts(cashier) == (3_500, 0, 70_000)


def test_a_line_that_is_overspent_does_not_make_up_for_one_that_is_unused(cashier):
    cashier.pay(staff=80_000, rent=20_000)
    cashier.accept_final_report(staff=85_000, rent=15_000)

    assert read_amounts(cashier) == (5_000, 0, 95_000)


def test_the_statement_can_be_changed_until_the_settlement(cashier):
    cashier.pay(staff=65_000)
    first = accept(cashier, 40_000)
    final = accept(cashier, 68_000, refused=8_000)
    assert read_amounts(cashier) == (5_000, 0, 60_000)

    state(cashier, reports.restate_costs, final, 0)
    assert read_amounts(cashier) == (0, 3_000, 68_000)
    state(cashier, reports.restate_costs, final, 3_000)  # it was never paid
    assert read_amounts(cashier) == (0, 0, 65_000)
    with pytest.raises(DomainError, match="cost_amount"):
        state(cashier, reports.restate_costs, final, 68_001)
    with pytest.raises(DomainError, match="costs_closed"):
        state(cashier, reports.restate_costs, first, 1_000)

    cashier.adjust(adjustments.settle_initiative, claim=None)
    with pytest.raises(DomainError, match="costs_closed"):
        state(cashier, reports.restate_costs, final, 0)


@pytest.mark.both_databases
def test_what_an_old_claim_disallows_counts_once_and_is_taken_over_by_a_statement(cashier):
    cashier.pay(staff=75_000)
    accept(cashier, 40_000)
    final = accept(cashier, 71_000)
    claim_as_before(cashier, 16_000, 12_000)
    assert read_amounts(cashier) == (16_000, 0, 59_000)

    state(cashier, reports.restate_costs, final, 12_000)

    assert read_amounts(cashier) == (16_000, 0, 59_000)
    assert queries.list_outstanding_claims(cashier.session)[0].disallowed_ore == 12_000 * KR


def test_an_old_claim_that_a_later_report_may_include_waits_for_the_office(cashier, db_session):
    cashier.pay(staff=75_000)
    accept(cashier, 40_000)
    final = accept(cashier, 71_000)
    claim_as_before(cashier, 4_000, 4_000)
    db_session.scalars(select(ClaimYear)).one().is_in_doubt = True

    assert read_amounts(cashier) == (4_000, 0, None)
    holds = queries.list_holds(db_session, cashier.initiative)
    assert [error.code for error in holds] == ["payment.undecided"]
    with pytest.raises(DomainError, match="undecided"):
        cashier.adjust(adjustments.settle_initiative, claim=None)

    state(cashier, reports.restate_costs, final, 0)
    assert (*read_amounts(cashier), cashier.account.undecided) == (4_000, 0, 71_000, 0)


def test_the_office_states_costs_on_the_page_and_a_right_claim_is_not_called_wrong(desk, outbox):
    def post(number, **fields):
        desk.session.commit()
        url = f"{desk.home}/rapporter/{number}"
        assert name_amount_field(STAFF) in desk.clerk.get(url).text
        desk.session.expire_all()
        version = get_schedule(desk.session, desk.found).rows[number].version_id
        return desk.clerk.post(url, data={"do": "accept", "version": version, **fields})

    desk.enter("tidigare", staff="75 000", day=str(TODAY))
    desk.on("2018-02-01")
    refusal = {name_amount_field(STAFF): "12 000", name_reason_field(STAFF): TRIP}
    send_report(desk.session, desk.actors[desk.director], desk.found, {STAFF: 40_000 * KR, RENT: 0})
    assert post(1, **{name_amount_field(STAFF): "12 000"}).status_code == 422
    assert post(1, **refusal).status_code == 303
    assert f"{STAFF}: 12 000 kr. {TRIP}" in " ".join(outbox()[-1].body.split())

    send_report(desk.session, desk.actors[desk.director], desk.found, {STAFF: 71_000 * KR, RENT: 0})
    unanswered = post(2)
    assert (unanswered.status_code, "12 000 kr av 40 000 kr godtogs inte" in unanswered.words) == (422, True)
    assert post(2, **refusal).status_code == 303
    assert post(2, do="restate", **refusal).status_code == 303

    assert desk.money.owed == 16_000 * KR
    assert "Om det inte är avsikten" not in desk.enter("aterkrav", amount="16 000", giro=GIRO)


def test_the_office_is_asked_about_an_old_claim_and_its_cost_is_not_offered_again(desk):
    def answer(amount):
        desk.session.commit()
        page = desk.clerk.get(url)
        fields = {
            control.name: control.value or ""
            for control in page.tree.xpath("//form[.//button[@value='accept']]//input")
        }
        assert fields[name_amount_field(RENT)] == ""
        assert desk.clerk.post(url, data=fields | {"do": "accept"}).status_code == 422
        fields |= {"do": "accept", name_amount_field(RENT): amount, name_reason_field(RENT): TRIP}
        assert desk.clerk.post(url, data=fields).status_code == 303
        return desk.money.get_line(RENT).used // KR, desk.money.get_line(RENT).left // KR

    director = desk.actors[desk.director]
    url = f"{desk.home}/rapporter/2"
    desk.enter("tidigare", rent="9 000", day=str(TODAY))
    desk.on("2018-02-01")
    send_report(desk.session, director, desk.found, by_line(rent=9_000), accept=True)
    with disallowing(6_000 * KR):
        desk.enter("aterkrav", amount="6 000", giro=GIRO, may_exceed_debt="y")
    desk.enter("aterbetalning", staff="", rent="6 000", day="2018-02-01")

    final = send_report(desk.session, director, desk.found, by_line(rent=3_000))
    assert answer("0") == (3_000, 0)

    desk.session.refresh(final)
    reports.begin_correction(desk.session, actor=director, initiative=desk.found, number=2, version=final.version_id)
    desk.session.flush()
    where = {"actor": director, "initiative": desk.found, "number": 2}
    answers = {name: 9_000 * KR if value == 3_000 * KR else value for name, value in final.answers.items()}
    reports.save_report(desk.session, version=final.version_id, answers=answers | {"reason": "Allt."}, **where)
    reports.send_report(desk.session, version=final.version_id, **where)
    assert answer("6000") == (3_000, 0)


@pytest.mark.parametrize(("repaid", "owed"), [(0, 11_000), (400, 10_600), (11_000, 0), (15_000, 0)])
def test_a_refused_cost_is_owed_once_beside_an_unused_advance(repaid, owed):
    line = LineAccount(STAFF, 18_000, paid=18_000, disallowed=1_000, accepted_for_year=7_000)

    assert Account([line], {}).with_repaid({STAFF: repaid}).owed == owed


def test_a_repayment_of_a_claim_goes_on_the_line_that_owes(cashier):
    cashier.pay(staff=40_000, rent=10_000)
    cashier.accept_final_report(40_000, 10_000, {STAFF: Refusal(1_000 * KR, TRIP)})
    claim_as_before(cashier, 1_000, 0)

    with cashier.refused("payment.repaid_line"):
        cashier.adjust(adjustments.record_repayment, amounts=by_line(rent=1_000), day=TODAY, to_frame=True)
    cashier.adjust(adjustments.record_repayment, amounts=by_line(1_000), day=TODAY, to_frame=True)

    assert cashier.account.get_line(STAFF).paid == 39_000 * KR
    assert queries.list_outstanding_claims(cashier.session) == []


def test_a_claim_whose_refusal_is_taken_back_gets_a_warning_and_a_task(desk):
    def restate(kronor):
        where = {"initiative": desk.found, "number": 1, "version": report.version_id}
        reports.restate_costs(desk.session, actor=director, statement={STAFF: Refusal(kronor * KR, TRIP)}, **where)
        desk.session.commit()

    director = desk.actors[desk.director]
    task = "Se över återkravet för Vägen vidare"
    desk.enter("tidigare", staff="40 000", day=str(TODAY))
    desk.on("2018-02-01")
    report = send_report(desk.session, director, desk.found, by_line(40_000), accept=True)
    desk.session.flush()
    restate(12_000)
    assert "Om det inte är avsikten" not in desk.enter("aterkrav", amount="12 000", giro=GIRO, may_exceed_debt="y")
    assert task not in desk.clerk.get("/oversikt").words

    restate(0)

    assert "ändrade bedömningen av kostnaderna ska 0 kr" in desk.clerk.get(f"{desk.home}/pengar").words
    assert task in desk.clerk.get("/oversikt").words


def test_an_old_claim_that_waits_for_its_answer_is_a_task(desk):
    desk.enter("tidigare", staff="40 000", day=str(TODAY))
    desk.on("2018-02-01")
    send_report(desk.session, desk.actors[desk.director], desk.found, by_line(40_000), accept=True)
    with disallowing(6_000 * KR):
        desk.enter("aterkrav", amount="6 000", giro=GIRO, may_exceed_debt="y")
    assert debts.list_undecided(desk.session) == []
    desk.session.scalars(select(ClaimYear)).one().is_in_doubt = True
    desk.session.commit()

    assert "Ange om återkrävda kostnader ingår i rapporten för Vägen vidare" in desk.clerk.get("/oversikt").words


def test_a_cost_that_is_accepted_after_its_money_was_released_is_named_as_such(desk):
    desk.enter("tidigare", staff="40 000", day=str(TODAY))
    desk.enter("aterfor", staff="40 000")
    desk.on("2018-02-01")
    for _ in range(2):
        send_report(desk.session, desk.actors[desk.director], desk.found, by_line(45_000), accept=True)
    desk.session.commit()

    assert (
        "5 000 kr av den godtagna kostnaden är redan återfört"
        in desk.clerk.get(f"{desk.home}/pengar/slutreglera").words
    )
    assert "utöver det som återstår efter återföring" in list_accruals(desk.session, 2017)[0].remark


@pytest.mark.parametrize(("typed", "refused"), [("12 000", 12_000), ("", 0), (None, 0)])
def test_every_button_that_accepts_a_report_sends_what_is_typed_about_its_costs(desk, typed, refused):
    desk.on("2018-02-01")
    report = send_report(desk.session, desk.actors[desk.director], desk.found, {STAFF: 40_000 * KR, RENT: 0})
    desk.session.commit()
    url = f"{desk.home}/rapporter/1"
    tree = desk.clerk.get(url).tree
    (form,) = tree.xpath("//form[.//input[@name=$name]]", name=name_amount_field(STAFF))
    (main_button,) = tree.xpath("//button[normalize-space()='Godkänn rapporten']")
    assert (main_button.get("form"), form_values(form)["do"]) == (form.get("id"), "accept")
    fields = form_values(form) | {name_amount_field(STAFF): typed, name_reason_field(STAFF): TRIP if typed else ""}
    if typed is None:  # as 1.0.0 posted it
        fields = {"version": report.version_id}

    assert desk.clerk.post(url, data=fields | {"do": "accept"}).status_code == 303

    assert (desk.money.disallowed, report.state) == (refused * KR, "accepted")


def test_costs_are_not_stated_by_accepting_a_report_again(cashier):
    report = accept(cashier, 40_000)

    with cashier.refused("report.costs_closed"):
        state(cashier, reports.accept_report, report, 6_000)


def test_an_old_claim_in_doubt_is_not_noted_on_the_report_that_is_replaced(cashier, db_session):
    cashier.pay(staff=75_000)
    first = accept(cashier, 40_000)
    claim_as_before(cashier, 4_000, 4_000)
    db_session.scalars(select(ClaimYear)).one().is_in_doubt = True

    accept(cashier, 71_000, refused=0)

    assert first.versions[-1].refusals == {}
    assert read_amounts(cashier) == (4_000, 0, 71_000)


def test_a_statement_does_not_take_over_an_old_claim_for_another_year(db_session, clock):
    cashier = Cashier(db_session, clock, last_year=2018)
    report = accept(cashier, 40_000)
    cashier.adjust(
        adjustments.record_earlier_payment, amounts={Key("Personal", 2018): 9_000 * KR}, day=date(2018, 1, 8)
    )
    claim_as_before(cashier, 4_000, 4_000)

    state(cashier, reports.restate_costs, report, 1_000)

    part = db_session.scalars(select(ClaimYear)).one()
    assert (part.year, part.taken_over_on, cashier.account.disallowed) == (2018, None, 5_000 * KR)


def test_a_personal_number_is_refused_on_the_field_of_its_reason(cashier):
    cashier.clock.stop("2018-02-01T12:00")
    report = send_report(cashier.session, cashier.director, cashier.initiative, by_line(60_000))

    with pytest.raises(DomainError) as refusal:
        state(cashier, reports.accept_report, report, 5_000, "För 850709-9805.")

    assert (refusal.value.code, refusal.value.field) == ("outgoing.personal_number", name_reason_field(STAFF))
