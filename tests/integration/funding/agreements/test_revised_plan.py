"""A draft's plan follows a revised ruling, and what a person has planned too late is asked about."""

from dataclasses import replace
from datetime import date

from app.funding.agreements import services
from app.funding.agreements.domain.terms import PlannedPayment, PlannedReport
from tests.factories import board, cycle
from tests.factories.economy import KR
from tests.integration.decisions.after_meeting.test_press import PAGE
from tests.integration.funding.agreements import test_notes
from tests.integration.funding.agreements.test_notes import SETTINGS, answer, get_terms, is_ticked
from tests.integration.funding.rulings.test_period_and_conditions import save_terms
from tests.integration.funding.rulings.test_revisions import grant_in_part, revise
from tests.support.paper import map_notes

world = test_notes.world
granted = test_notes.granted
office = test_notes.office
AMOUNTS = {(2017, 0): 90_000, (2018, 0): 10_000}
SHORTENED = grant_in_part(AMOUNTS, ends_on=date(2018, 1, 31))


def test_a_draft_with_an_added_report_follows_a_corrected_end(db_session, world, granted, office):
    services.add_report_days(db_session, actor=cycle.office(world), application_id=granted.id, days=[date(2017, 9, 15)])

    revise(db_session, granted, SHORTENED)

    terms = get_terms(db_session, granted)
    interim = [PlannedReport(day) for day in (date(2017, 8, 15), date(2017, 9, 15), date(2018, 1, 15))]
    assert terms.reports == (*interim, PlannedReport(date(2018, 4, 1), final=True))
    assert terms.payments == (
        PlannedPayment(granted.starts_on, 90_000 * KR),
        PlannedPayment(date(2018, 1, 1), 10_000 * KR),
    )
    assert list(map_notes(office.get(PAGE).text)) == ["general_clauses", "payment_rhythm", "our_signatory"]


def test_a_plan_follows_in_its_own_rhythm(db_session, world, granted, office):
    office.post(SETTINGS, data=office.get(SETTINGS).form() | {"payment_rhythm": "half_year_in_arrears"})
    save_terms(db_session, world, granted, payments_chosen=True)
    office.post(SETTINGS, data=office.get(SETTINGS).form() | {"payment_rhythm": "year_in_advance"})

    revise(db_session, granted, SHORTENED)

    payments = get_terms(db_session, granted).payments
    assert [payment.due_on for payment in payments] == [date(2017, 6, 30), date(2017, 12, 31), date(2018, 1, 31)]
    assert sum(payment.ore for payment in payments) == 100_000 * KR


def test_own_days_after_a_corrected_end_are_named_and_untick_the_row(db_session, world, granted, office):
    board.choose_to_pay_in_advance(db_session)
    revise(db_session, granted, replace(SHORTENED, ends_on=date(2018, 12, 31)))
    reports = (PlannedReport(date(2018, 9, 1)), PlannedReport(date(2019, 2, 1), final=True))
    payments = (PlannedPayment(date(2017, 6, 1), 90_000 * KR), PlannedPayment(date(2018, 6, 1), 10_000 * KR))
    save_terms(db_session, world, granted, reports=reports, payments=payments)
    assert is_ticked(answer(office, PAGE, "general_clauses", "Villkoren stämmer"))

    revise(db_session, granted, SHORTENED)

    page = office.get(PAGE)
    notes = map_notes(page.text)
    assert {key: note.marked for key, note in notes.items()} == {
        "late_days:redovisning": ("2018-09-01", "2019-02-01"),
        "late_days:utbetalning": ("2018-06-01",),
    }
    assert " ".join(notes["late_days:redovisning"].text.split()) == (
        "Insatsen slutar den 31 januari 2018, men planen har en rapport den 1 september 2018 och den 1 februari 2019."
    )
    assert not is_ticked(page)
    assert not is_ticked(answer(office, PAGE, "late_days:redovisning", "Låt vara"))
    assert is_ticked(answer(office, PAGE, "late_days:utbetalning", "Låt vara"))

    revise(db_session, granted, replace(SHORTENED, ends_on=date(2018, 2, 28)))
    assert list(map_notes(office.get(PAGE).text)) == list(notes)
