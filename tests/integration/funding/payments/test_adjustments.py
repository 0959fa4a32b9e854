"""The amounts, limits and audit entries of what the office enters."""

from datetime import date

import pytest

from app.funding.agreements.domain.terms import SignedAgreement
from app.funding.initiatives.routes import map_public_links
from app.funding.payments import queries
from app.funding.payments.services import adjustments
from tests.factories.economy import KR, RENT, STAFF
from tests.integration.funding.payments.cashier import PERSONAL_NUMBER, TODAY, Cashier, by_line


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


def repay(cashier, staff, *, day=TODAY, to_frame=False):
    return cashier.adjust(adjustments.record_repayment, amounts=by_line(staff), day=day, to_frame=to_frame)


def void_payment(cashier, payment):
    cashier.adjust(adjustments.request_voiding, row=payment)
    cashier.adjust(adjustments.void_entry, actor=cashier.director, row=payment)


def test_an_entry_is_refused_when_stale_too_large_or_with_a_personal_number(cashier):
    with cashier.refused("payment.changed"):
        adjustments.record_no_earlier_payments(
            cashier.session, adjustments.Adjustment(cashier.clerk, cashier.initiative, 1, "")
        )
    with cashier.refused("outgoing.personal_number"):
        cashier.adjust(adjustments.record_no_earlier_payments, note=PERSONAL_NUMBER)
    with cashier.refused("payment.over_line"):
        cashier.release(rent=20_001)
    with cashier.refused("payment.over_line"):
        cashier.pay(rent=20_001)
    with cashier.refused("payment.move_limit"):
        cashier.adjust(adjustments.move_between_lines, source=STAFF, target=RENT, ore=10_001 * KR)


def test_a_move_and_a_release_are_logged_and_mailed(cashier):
    with cashier.effects() as effects:
        cashier.adjust(adjustments.move_between_lines, source=STAFF, target=RENT, ore=2_000 * KR)
        cashier.adjust(adjustments.release_to_frame, note="", amounts=by_line(staff=1_000))

    assert cashier.list_changes() == [("Personal", 2_000, "Lokal", True), ("Personal", 1_000, None, True)]
    assert effects.audit == [
        ("economy.moved", "flyttade 2 000 kr från Personal 2017 till Lokal 2017: Enligt samtal"),
        ("economy.released", "återförde 1 000 kr till ramen"),
    ]
    assert effects.mail == ["Budgeten är omfördelad", "Medel har återförts"]


@pytest.mark.parametrize("has_paid", [True, False])
def test_an_entry_about_earlier_payments_makes_them_known(cashier, has_paid):
    cashier.initiative.payments_missing = True

    with cashier.effects() as effects:
        if has_paid:
            cashier.pay(staff=7_000, day=cashier.initiative.agreement_signed_on)
        else:
            cashier.adjust(adjustments.record_no_earlier_payments, note="")

    assert (cashier.account.unknown, cashier.account.paid) == (False, 7_000 * KR if has_paid else 0)
    assert effects.audit == [
        ("economy.earlier", "registrerade att 7 000 kr betalades ut 2017-03-10: Enligt samtal")
        if has_paid
        else ("economy.nothing_earlier", "registrerade att inget har betalats ut tidigare")
    ]


def test_a_repayment_is_at_most_what_had_been_paid_on_its_day(cashier):
    void_payment(cashier, cashier.pay(staff=9_000, day=date(2017, 3, 15)))
    cashier.pay(staff=5_000, day=date(2017, 3, 20))
    cashier.pay(staff=5_000)
    with cashier.refused("payment.before_paid"):
        repay(cashier, 5_001, day=date(2017, 3, 20))
    with cashier.refused("payment.future"):
        repay(cashier, 1, day=date(2017, 4, 4))
    with cashier.refused("payment.over_paid"):
        repay(cashier, 10_001)

    with cashier.effects() as effects:
        repay(cashier, 5_000, day=date(2017, 3, 20))

    assert (cashier.account.paid, cashier.list_changes()) == (5_000 * KR, [])
    assert effects.audit == [
        ("economy.repaid", "registrerade att 5 000 kr betalades tillbaka 2017-03-20: Enligt samtal")
    ]
    assert effects.mail == ["Återbetalningen har kommit"]


def test_a_claim_is_for_more_than_nothing_and_at_most_what_is_paid(cashier):
    cashier.pay(staff=5_000)
    for kronor in (0, 5_001):
        with cashier.refused("payment.claim_amount"):
            cashier.claim(kronor)

    with cashier.effects() as effects:
        claim = cashier.claim(5_000)

    assert (claim.outstanding, claim.giro) == (5_000 * KR, "Bankgiro 670-6600")
    assert effects.audit == [("economy.claimed", "begärde tillbaka 5 000 kr senast 2017-05-03: Enligt samtal")]
    assert [record.content for record in effects.records] == ["Begäran om återbetalning"]
    assert effects.mail == ["Återkrav, betala senast 3 maj"]


def test_a_settlement_sets_off_releases_and_says_what_is_left(cashier):
    cashier.pay(staff=63_000, rent=10_000)
    cashier.accept_final_report(60_000, 15_000)

    with cashier.effects() as effects:
        cashier.adjust(adjustments.settle_initiative, note="", claim=None)

    assert [line.paid // KR for line in cashier.account.lines] == [60_000, 13_000]
    assert cashier.list_changes() == [("Personal", 20_000, None, True), ("Lokal", 5_000, None, True)]
    set_off = "3 000 kr som fanns kvar att rekvirera"
    note = f"{set_off} har räknats av från det som inte har använts."
    assert effects.audit == [
        ("economy.set_off", f"kvittade {set_off}"),
        ("economy.settled", f"slutreglerade insatsen och återförde 25 000 kr till ramen: {note}"),
    ]
    assert effects.mail == ["Insatsen är slutreglerad", "Medel kvar att rekvirera"]


def test_the_public_list_counts_what_is_left_of_a_settled_grant(cashier, client):
    cashier.pay(staff=60_000, rent=15_000)
    cashier.accept_final_report(60_000, 15_000)
    cashier.adjust(adjustments.settle_initiative, note="", claim=None)
    cashier.session.commit()

    with client.application.test_request_context():
        (link,) = map_public_links(cashier.session, [cashier.initiative.application_id]).values()

    note = " ".join(link.note.split())
    assert note.startswith("75 000 kr till och med 2017-12-31, ")
    assert note.endswith(". Av det beviljade har 25 000 kr återförts till förbundet.")


def test_an_approved_payment_on_one_line_is_not_yet_paid_and_holds_up_the_settlement(cashier):
    cashier.pay(staff=5_000)
    cashier.approve(10_000)
    repay(cashier, 5_000)
    cashier.accept_final_report(10_000, 0)

    with cashier.refused("payment.under_way"):
        cashier.adjust(adjustments.settle_initiative, claim=None)


def test_rule_pay_a_payment_is_voided_only_after_another_has_asked(cashier):
    payment = cashier.pay(staff=5_000)
    with cashier.refused("payment.same_striker"):
        cashier.adjust(adjustments.void_entry, actor=cashier.director, row=payment)

    with cashier.effects() as effects:
        cashier.adjust(adjustments.request_voiding, note="Fel", row=payment)
        assert (payment.doubted_by_id, payment.doubt) == (cashier.clerk.person_id, "Fel")
        cashier.adjust(adjustments.reject_voiding, actor=cashier.director, note="", row=payment)

    assert (payment.doubted_by_id, payment.doubt, payment.struck_on) == (None, "", None)
    assert effects.audit == [
        ("economy.doubted", "begärde att posten tidigare utbetalning på 5 000 kr makuleras: Fel"),
        ("economy.kept", "lät posten tidigare utbetalning på 5 000 kr stå kvar"),
    ]
    assert effects.mail == ["Ta ställning till en makulering"]
    for service in (adjustments.request_voiding, adjustments.reject_voiding):
        with cashier.refused("payment.changed"):
            service(cashier.session, adjustments.Adjustment(cashier.clerk, cashier.initiative, 0, ""), row=payment)


def test_a_voided_repayment_takes_its_own_release_along_and_no_other(cashier):
    cashier.pay(staff=5_000)
    cashier.release(rent=1_000)
    repayment = repay(cashier, 2_000, to_frame=True)

    with cashier.effects() as effects:
        void_payment(cashier, repayment)

    assert cashier.account.paid == 5_000 * KR
    assert cashier.list_changes() == [("Lokal", 1_000, None, True), ("Personal", 2_000, None, False)]
    assert effects.audit[-1] == ("economy.struck", "makulerade posten återbetalning på 2 000 kr: Enligt samtal")
    assert effects.mail[-1] == "En post är makulerad"


def test_a_voided_release_keeps_the_repayment_that_it_came_from_and_its_own_date(cashier):
    cashier.pay(staff=5_000)
    repayment = repay(cashier, 2_000, to_frame=True)
    (release,) = queries.list_line_changes(cashier.session, cashier.initiative)

    cashier.adjust(adjustments.void_entry, row=release)
    assert (release.struck_on, repayment.struck_on) == (TODAY, None)

    cashier.clock.move(days=1)
    void_payment(cashier, repayment)
    assert release.struck_on == TODAY


def test_a_voided_claim_leaves_the_release_of_a_payment_with_the_same_id(cashier):
    cashier.pay(staff=5_000)
    repayment = repay(cashier, 2_000, to_frame=True)
    for _ in range(repayment.id):
        cashier.adjust(adjustments.void_entry, row=cashier.claim(1_000))

    assert cashier.list_changes() == [("Personal", 2_000, None, True)]


def test_signing_an_agreement_voids_a_release_that_its_cut_overrules(cashier):
    cashier.release(staff=50_000)
    agreement = cashier.agreement
    agreement.cuts = {"Personal": {"2017": 40_000 * KR}}

    signed = SignedAgreement(agreement.id, agreement.application_id, TODAY)
    adjustments.on_agreement_signed(cashier.session, cashier.director, signed)

    assert cashier.list_changes() == [("Personal", 50_000, None, False)]


def test_an_overruled_year_loses_its_releases_once_and_keeps_its_moves(cashier):
    cashier.release(staff=1_000)
    cashier.adjust(adjustments.void_entry, row=queries.list_line_changes(cashier.session, cashier.initiative)[0])
    cashier.release(staff=50_000)
    cashier.adjust(adjustments.move_between_lines, source=STAFF, target=RENT, ore=2_000 * KR)
    adjustments.void_overruled_releases(cashier.session, None, cashier.initiative)
    assert cashier.account.get_line(STAFF).released == 50_000 * KR
    cashier.agreement.cuts = {"Personal": {"2017": 40_000 * KR}}

    with cashier.effects() as effects:
        adjustments.void_overruled_releases(cashier.session, None, cashier.initiative)

    assert cashier.list_changes()[1:] == [("Personal", 50_000, None, False), ("Personal", 2_000, "Lokal", True)]
    assert effects.audit == [("economy.struck", "lät styrelsens beslut ersätta återföring till ramen på 50 000 kr")]
