"""An initiative that is ended before its last day gets no money for the time after it."""

from datetime import date

import pytest

from app.funding.initiatives import services as initiatives
from app.funding.initiatives.domain import InitiativeState
from app.funding.payments.services import adjustments, requests
from app.funding.reports.queries import schedules
from app.funding.reports.services import fit_final_deadline
from tests.factories.economy import KR
from tests.factories.reports import send_report
from tests.integration.funding.payments.cashier import TODAY, Cashier, by_line

LAST_DAY = date(2017, 4, 30)


@pytest.fixture
def cashier(db_session, clock):
    cashier = Cashier(db_session, clock)
    step(cashier, initiatives.start_initiative)
    clock.stop("2017-05-02T12:00")
    return cashier


def step(cashier, service, **values):
    service(cashier.session, actor=cashier.director, initiative_id=cashier.initiative.id, **values)


def list_reports(cashier):
    periods = schedules.get_schedule(cashier.session, cashier.initiative).periods
    return [(period.ends_on, period.due_on, period.final) for period in periods]


def test_an_early_end_stops_waiting_money_until_it_is_taken_back(cashier):
    agreed_reports = list_reports(cashier)
    agreed_end, agreed_due, _ = agreed_reports[-1]
    approved = cashier.approve(40_000)
    sent = cashier.send(1_000)
    for day in (None, date(2017, 5, 3), date(2016, 12, 31)):
        with cashier.refused("initiative.last_day"):
            step(cashier, initiatives.end_initiative, last_day=day)

    with cashier.effects() as effects:
        step(cashier, initiatives.end_initiative, last_day=LAST_DAY)

    assert effects.mail == ["Insatsens sista dag är ändrad"]
    assert list_reports(cashier) == [(LAST_DAY, LAST_DAY + (agreed_due - agreed_end), True)]
    assert not requests.can_be_listed(cashier.session, approved)
    with cashier.refused("payment.after_end"):
        cashier.step(requests.mark_request_checked, sent)

    step(cashier, initiatives.reopen_initiative)

    assert (cashier.initiative.state, cashier.initiative.ends_on) == (InitiativeState.RUNNING, agreed_end)
    assert list_reports(cashier) == agreed_reports
    assert requests.can_be_listed(cashier.session, approved)


def test_the_settlement_returns_the_rest_and_makes_the_ending_final(cashier):
    step(cashier, initiatives.end_initiative, last_day=LAST_DAY)
    with cashier.refused("payment.after_end"):
        cashier.save(40_000)
    send_report(cashier.session, cashier.director, cashier.initiative, by_line(40_000, 0), accept=True)
    assert cashier.account.left == 40_000 * KR

    cashier.adjust(adjustments.settle_initiative, claim=None)

    assert cashier.list_changes() == [("Personal", 40_000, None, True), ("Lokal", 20_000, None, True)]
    with cashier.refused("transition.blocked"):
        step(cashier, initiatives.reopen_initiative)


def test_money_waits_for_the_last_day_of_an_ending_that_has_none(cashier):
    cashier.initiative.state = InitiativeState.ENDED
    with cashier.refused("payment.after_end"):
        cashier.save(1)

    step(cashier, initiatives.reopen_initiative)

    assert cashier.account.left == 100_000 * KR


def test_the_button_leads_to_the_application_and_asks_for_the_true_day(desk):
    desk.clerk.post(desk.home, data={"do": "start"})
    question = desk.clerk.post(desk.home, data={"do": "end"})
    assert "Ansök om avslut i förtid" in question.words
    assert desk.clerk.get(f"/ansokningar/{desk.found.application_id}/andra?amne=end").form()["topic"] == "end"
    assert "Ange insatsens sista dag" in desk.clerk.post(desk.home, data=question.form()).words

    page = desk.clerk.post(desk.home, data=question.form() | {"last_day": str(TODAY)}, follow_redirects=True).words

    assert "med 3 april 2017 som sista dag" in page
    assert "Återför det som blir över" in page
    assert "– 2017-04-03" in desk.clerk.get(f"/beviljade-insatser/{desk.found.id}").words
    assert "Avslutet är ångrat" in desk.clerk.post(desk.home, data={"do": "reopen"}, follow_redirects=True).words


def test_an_end_long_ago_leaves_time_for_the_final_report(cashier, clock):
    def list_deadlines():
        return [period.deadline for period in schedules.get_schedule(cashier.session, cashier.initiative).periods]

    agreed_deadlines = list_deadlines()
    clock.stop("2017-11-01T12:00")

    step(cashier, initiatives.end_initiative, last_day=LAST_DAY)
    assert list_deadlines() == [date(2017, 12, 1)]

    step(cashier, initiatives.reopen_initiative)
    assert list_deadlines() == agreed_deadlines


def test_the_question_names_a_request_that_is_on_a_list(cashier):
    cashier.approve(40_000)
    assert initiatives.list_ending_warnings(cashier.session, cashier.initiative) == []

    requests.create_payment_list(cashier.session, actor=cashier.director)

    (warning,) = initiatives.list_ending_warnings(cashier.session, cashier.initiative)
    assert " ".join(warning.split()).startswith("Rekvisition 1 på 40 000 kr står på utbetalningslista 1.")


def test_a_new_grant_after_a_revocation_does_not_undo_an_early_end(cashier):
    step(cashier, initiatives.end_initiative, last_day=date(2017, 5, 2))

    initiatives.resume_after_revocation(cashier.session, cashier.director, cashier.initiative)

    assert (cashier.initiative.state, cashier.initiative.ends_on) == (InitiativeState.ENDED, date(2017, 5, 2))


def test_a_final_report_that_is_sent_gets_no_new_deadline(cashier):
    step(cashier, initiatives.end_initiative, last_day=LAST_DAY)
    send_report(cashier.session, cashier.director, cashier.initiative, by_line(40_000))

    assert fit_final_deadline(cashier.session, cashier.initiative) is None


def test_taking_back_an_early_end_leaves_the_extra_time_of_a_progress_report(cashier, clock):
    clock.stop("2017-09-01T12:00")
    report = send_report(cashier.session, cashier.director, cashier.initiative, by_line(40_000))
    report.extended_to = date(2017, 9, 15)
    step(cashier, initiatives.end_initiative, last_day=date(2017, 8, 31))

    step(cashier, initiatives.reopen_initiative)

    assert report.extended_to == date(2017, 9, 15)
