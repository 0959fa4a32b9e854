"""A payment on the wrong year or grant is moved by two people, and keeps its day and approval."""

from datetime import date

import pytest

from app.association.register.services.cases import open_case
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.initiatives.services import import_initiative
from app.funding.ledger.domain.entries import Ledger, Measure, Stage
from app.funding.ledger.queries import read_entries
from app.funding.payments import queries
from app.funding.payments.domain.account import Key
from app.funding.payments.services import adjustments, moves, requests
from app.funding.rulings.domain.ruling import WHOLE_AMOUNT
from tests.factories.economy import KR, STAFF
from tests.integration.funding.payments.cashier import TODAY, Cashier

NEXT_YEAR = Key(STAFF.text, 2018)


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock, last_year=2018)


@pytest.fixture
def paid(cashier, clock):
    """40 000 kr and moms for 2017, on a list that was paid a month ago."""
    request = cashier.step(requests.mark_request_checked, cashier.send(40_000, vat_ore=10_000 * KR))
    cashier.step(requests.approve_request, request, cashier.director)
    requests.create_payment_list(cashier.session, actor=cashier.clerk)
    cashier.step(requests.mark_paid, request, day=TODAY)
    clock.stop("2017-05-03T12:00")
    cashier.session.commit()
    return request.payment


def create_other_grant(cashier, owner, name="Lotsen"):
    case = open_case(cashier.session, actor=cashier.director, heading=name)
    grant = EarlierGrant(name, owner, {2017: 90_000 * KR}, date(2017, 1, 1), date(2017, 12, 31))
    return import_initiative(cashier.session, actor=cashier.director, grant=grant, case_id=case.id)


def ask(cashier, payment, amounts):
    cashier.adjust(moves.request_move, row=payment, target=cashier.initiative, amounts=amounts)


def sum_paid(cashier, year, known_on=None):
    ledger = Ledger.on(read_entries(cashier.session), None, known_on)
    return {key: ore // KR for key, ore in ledger.by_initiative(Measure.PAID_FOR_YEAR, year).items() if ore}


def submit(client, url, **values):
    return client.post(url, data=client.get(url).form() | values, follow_redirects=True)


def test_two_people_move_a_payment_to_another_year(cashier, paid, new_client, sign_in, outbox):
    clerk, director, own_id = new_client(), new_client(), cashier.initiative.id
    sign_in(clerk, cashier.world.administrator)
    sign_in(director, cashier.world.director)
    home, sent = f"/insatser/{own_id}/pengar", len(outbox())

    submit(clerk, f"{home}/flytta/{paid.id}", note="Fel år", **{STAFF.field: "10000", NEXT_YEAR.field: "30000"})
    assert sum_paid(cashier, 2017) == {own_id: 40_000}
    assert "Ta ställning till flytten av 40 000 kr" in director.get("/oversikt/att-gora").words
    assert "En annan person bekräftar" in submit(clerk, f"{home}/stryk/betalning/{paid.id}").words
    page = submit(director, f"{home}/stryk/betalning/{paid.id}")

    cashier.session.expire_all()
    moved = queries.list_payments(cashier.session, cashier.initiative)[-1]
    assert "Posten är flyttad." in page.words
    assert (moved.paid_on, moved.vat_ore, moved.approved_request) == (TODAY, 10_000 * KR, paid.request)
    assert (sum_paid(cashier, 2017), sum_paid(cashier, 2018)) == ({own_id: 10_000}, {own_id: 30_000})
    assert sum_paid(cashier, 2017, known_on=date(2017, 4, 30)) == {own_id: 40_000}
    assert not [e for e in Ledger.on(read_entries(cashier.session), TODAY).entries if e.stage is Stage.APPROVED]
    assert (paid.request.state, paid.listed.gross_ore, paid.listed.unpaid) == ("paid", 50_000 * KR, [])
    assert [mail.recipient for mail in outbox()[sent:]] == [cashier.world.director.person.email]


def test_a_payment_moves_to_another_grant_of_its_payee(cashier, paid, new_client, sign_in):
    other = create_other_grant(cashier, cashier.initiative.owner)
    strangers = create_other_grant(cashier, "Norrsele kommun", "Bron")
    clerk, director = new_client(), new_client()
    sign_in(clerk, cashier.world.administrator)
    sign_in(director, cashier.world.director)
    home = f"/insatser/{cashier.initiative.id}/pengar"

    assert clerk.get(f"{home}/flytta/{paid.id}?till={strangers.id}").status_code == 404
    amounts = {Key(WHOLE_AMOUNT, 2017).field: "40000"}
    submit(clerk, f"{home}/flytta/{paid.id}?till={other.id}", note="Fel insats", **amounts)
    submit(director, f"{home}/stryk/betalning/{paid.id}")

    assert sum_paid(cashier, 2017) == {other.id: 40_000}
    assert (cashier.account.paid, queries.get_account(cashier.session, other).paid) == (0, 40_000 * KR)
    assert f"{paid.request.checked_by.name} och {paid.request.approved_by.name}" in (
        clerk.get(f"/insatser/{other.id}/pengar").words
    )
    assert "Betalningen flyttades 3 maj 2017" in clerk.get(paid.request.place).words


@pytest.mark.parametrize(
    ("amounts", "code"),
    [
        ({NEXT_YEAR: 39_000 * KR}, "payment.move_sum"),
        ({STAFF: 40_000 * KR}, "payment.unchanged"),
        ({Key("Lokal", 2018): 40_000 * KR}, "payment.over_line"),
        ({STAFF: 50_000 * KR, NEXT_YEAR: -10_000 * KR}, "payment.negative"),
    ],
)
def test_a_move_places_the_whole_payment_where_it_fits(cashier, paid, amounts, code):
    with cashier.refused(code):
        ask(cashier, paid, amounts)


def test_a_payment_that_a_claim_rests_on_stays(cashier, paid, clock):
    claim = adjustments.Claim(5_000 * KR, date(2017, 6, 3), "Bankgiro", "670-6600", may_exceed_debt=True)
    cashier.adjust(adjustments.claim_repayment, claim=claim)
    ask(cashier, paid, {NEXT_YEAR: 40_000 * KR})

    with cashier.refused("payment.claimed"):
        cashier.adjust(moves.confirm_move, actor=cashier.director, row=paid)


def test_a_moved_payment_cannot_be_marked_as_unpaid(cashier, paid):
    ask(cashier, paid, {NEXT_YEAR: 40_000 * KR})
    cashier.adjust(moves.confirm_move, actor=cashier.director, row=paid)

    with cashier.refused("payment.moved"):
        cashier.step(requests.mark_unpaid, paid.request, note="Kom tillbaka")
    with cashier.refused("payment.changed"):
        ask(cashier, paid, {NEXT_YEAR: 40_000 * KR})
