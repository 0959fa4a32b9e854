"""A task and its reminder share their date and condition, and nobody waits for herself."""

from datetime import date

import pytest

from app.association.reminders.services import list_awaited_states
from app.funding.payments.services import requests
from app.funding.reports import services as reports
from app.kernel.core import clock as klubba_clock
from app.kernel.core.actor import Role
from app.kernel.core.todo import tasks
from tests.factories import year_documents
from tests.factories.people import actor_for
from tests.factories.reports import send_report
from tests.integration.funding.payments.cashier import Cashier

WAITING = "/oversikt/vantar-pa-andra"


@pytest.fixture
def cashier(app, db_session, clock):
    with app.test_request_context():
        yield Cashier(db_session, clock)


def list_task_days(session, actor, href):
    today = klubba_clock.today()
    return [task.due for list_tasks in tasks for task in list_tasks(session, actor, today) if task.href == href]


def list_reminder_days(session, href):
    return [state.awaited.due_on for state in list_awaited_states(session) if state.awaited.place == href]


def return_first_report(cashier):
    report = send_report(cashier.session, cashier.owner, cashier.initiative)
    cashier.session.flush()
    reports.return_report(
        cashier.session,
        actor=cashier.clerk,
        initiative=cashier.initiative,
        number=report.number,
        version=report.version_id,
        reason="Ge ett exempel.",
    )
    return report


def test_an_approval_is_due_five_days_after_the_check(cashier):
    request = cashier.step(requests.mark_request_checked, cashier.send())

    assert list_task_days(cashier.session, cashier.director, request.place) == [date(2017, 4, 8)]
    assert list_reminder_days(cashier.session, request.place) == [date(2017, 4, 8)]


def test_a_returned_request_is_due_after_two_weeks_unless_a_late_report_stops_it(cashier):
    request = cashier.step(requests.return_request, cashier.send(), note="Bifoga underlag.")
    owner = actor_for(cashier.owner_login, (Role.APPLICANT, None))

    assert list_task_days(cashier.session, owner, request.place) == [date(2017, 4, 17)]
    assert list_reminder_days(cashier.session, request.place) == [date(2017, 4, 17)]
    cashier.clock.stop("2017-12-01T12:00")
    assert list_task_days(cashier.session, owner, request.place) == []
    assert list_reminder_days(cashier.session, request.place) == []


@pytest.mark.both_databases
def test_a_returned_report_that_stops_a_payment_is_in_the_offices_tasks(cashier):
    request = cashier.step(requests.mark_request_checked, cashier.send())
    cashier.clock.stop("2017-12-01T12:00")
    report = return_first_report(cashier)

    assert list_task_days(cashier.session, cashier.director, request.place) == []
    assert list_task_days(cashier.session, cashier.director, "/rapporter") == [report.due_on]


def test_only_a_colleague_waits_for_an_approval(db_session, clock, as_user):
    cashier = Cashier(db_session, clock)
    request = cashier.step(requests.mark_request_checked, cashier.send())
    link = f"//main//a[@href='{request.place}']"

    assert len(as_user(cashier.world.administrator).get(WAITING).tree.xpath(link)) == 1
    assert as_user(cashier.world.director).get(WAITING).tree.xpath(link) == []


def test_the_signature_of_the_annual_report_is_due_a_week_after_the_request(app, db_session, world):
    document = year_documents.create_adopted_report(db_session, world)
    chair = world.actor(world.chair, Role.CHAIR)

    with app.test_request_context():
        assert list_task_days(db_session, chair, f"{document.path}/skriv-under") == [date(2017, 2, 22)]
    assert list_reminder_days(db_session, document.path) == [date(2017, 2, 22)]
