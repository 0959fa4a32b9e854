"""``klubba ledger --known-on`` gives back what the office saw. The grant is 100 000 kr, and amounts are kronor."""

import json
from datetime import date

import pytest

from app.finance.ledger import cli
from app.funding.payments.services import adjustments, requests
from tests.factories.economy import KR
from tests.integration.funding.payments.cashier import Cashier


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


@pytest.fixture
def run_ledger(app, db_session):
    def run(*options):
        db_session.commit()
        return app.test_cli_runner().invoke(cli.command, ["2017", *options])

    return run


def read_kronor(run_ledger, known_on, *keys):
    (activity,) = json.loads(run_ledger("--as-of", "2017-04-03", "--known-on", known_on, "--json").output)["activities"]
    return tuple(None if activity[key] is None else activity[key] // KR for key in keys)


@pytest.mark.both_databases
def test_a_payment_that_is_marked_late_and_taken_back_is_known_in_between(cashier, run_ledger):
    request = cashier.approve(40_000)
    cashier.clock.stop("2017-04-10T12:00")
    cashier.step(requests.mark_paid, request, day=date(2017, 4, 3))
    cashier.clock.stop("2017-04-20T12:00")
    cashier.step(requests.mark_unpaid, request, note="Fel rad")

    keys = ("paid_for_year", "paid_in_year", "approved_unpaid")
    assert [read_kronor(run_ledger, f"2017-04-{day}", *keys) for day in ("09", "10", "19", "20")] == [
        (0, 0, 40_000),
        (40_000, 40_000, 0),
        (40_000, 40_000, 0),
        (0, 0, 40_000),
    ]


def test_payments_stay_unknown_for_the_days_before_the_office_entered_them(cashier, run_ledger):
    cashier.initiative.payments_missing = True
    cashier.clock.stop("2017-04-10T12:00")
    cashier.pay(staff=30_000)
    cashier.clock.stop("2017-04-11T12:00")
    cashier.adjust(adjustments.record_no_earlier_payments)

    paid = [read_kronor(run_ledger, day, "paid_for_year") for day in ("2017-04-09", "2017-04-10")]
    assert paid == [(None,), (30_000,)]


def test_a_past_day_has_its_claims_and_no_forecast_and_a_future_day_is_refused(cashier, run_ledger):
    cashier.pay(staff=30_000)
    claim = cashier.claim(12_000)
    cashier.clock.stop("2017-04-10T12:00")
    cashier.adjust(adjustments.void_entry, row=claim)

    lines = [" ".join(line.split()) for line in run_ledger("--known-on", "2017-04-09").output.splitlines()]

    assert lines[0] == "År 2017, till och med 2017-04-09"
    assert lines[-3:] == ["Prognos –", "Under utbetalning 0 kr", "Fordran enligt återkrav 12 000 kr"]
    assert run_ledger("--known-on", "2017-04-11").exit_code == 2
