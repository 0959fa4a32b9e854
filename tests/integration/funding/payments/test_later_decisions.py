"""What the pages say about a request or a payment once its decision has changed."""

from datetime import date

import pytest

from app.decisions.matters.domain import AppealCourse
from app.decisions.matters.queries.appeals import list_signed_paragraphs
from app.decisions.matters.services.appeals import record_appeal
from app.funding.agreements.queries import find_agreement
from app.funding.applications.domain.states import DecisionKind
from app.funding.payments.queries.citations import map_citations
from app.funding.payments.services import confirmations
from app.funding.rulings.domain.ruling import Ruling
from app.meetings.agenda.queries import get_meeting_on
from tests.integration.funding.payments.cashier import TODAY, Cashier, record_later_paragraph
from tests.integration.funding.payments.test_debts import regrant
from tests.integration.funding.payments.test_requests import LIST, read_sheet_rows
from tests.integration.funding.rulings.test_revisions import revise

pytestmark = pytest.mark.thorough(reason="few grants change; CI has the ordinary grant and its balance")


def get_application(desk):
    return find_agreement(desk.session, desk.found.application_id).application


@pytest.mark.both_databases
@pytest.mark.parametrize("day", ["2017-04-03", "2017-04-19"])
def test_a_payment_keeps_the_decision_that_it_was_approved_under(desk, day):
    application = get_application(desk)
    first, second = application.decision_words, f"§ 15, {day}"
    desk.approved()
    desk.make_list()
    desk.step(desk.clerk, "pay", day="2017-04-03")
    place = desk.row.place
    desk.on(day)

    regrant(desk.session, application, 70_000, record_later_paragraph(desk.session, application))
    desk.approved(staff=1_000, rent=0)
    desk.step(desk.clerk, "pay", day=day)

    for path in (f"{desk.home}/pengar", "/utbetalningar", "/aret/2017/revision"):
        cells = desk.director.get(path).tree.xpath(
            "//table[contains(., 'Granskad och')]/tbody//td[@data-label='Beslut']"
        )
        assert [" ".join(cell.text_content().split()) for cell in cells] == [first, second], path
    shown = desk.clerk.get(place).words
    assert (first in shown, second in shown) == (True, False)
    assert read_sheet_rows(desk.clerk.get(f"{LIST}/lista.xlsx"))[0]["Beslut"] == first
    rows = read_sheet_rows(desk.clerk.get(f"{desk.home}/pengar/betalningar.xlsx"))
    assert [row["Beslut"] for row in rows[:3]] == [first, first, second]


def test_a_payment_without_a_request_cites_both_decisions_on_the_day_of_the_change(db_session, clock):
    cashier = Cashier(db_session, clock)
    application = cashier.agreement.application
    first, second = application.decision_words, "§ 15, 2017-04-19"
    clock.stop("2017-04-19T12:00")
    regrant(db_session, application, 70_000, record_later_paragraph(db_session, application))
    clock.stop("2017-04-21T12:00")

    payments = [cashier.pay(staff=1_000, day=date(2017, 4, day)) for day in (18, 19, 20)]

    cited = [[each.decision_words for each in group] for group in map_citations(db_session, payments).values()]
    assert cited == [[first], [first, second], [second]]


def test_the_owner_is_not_asked_to_request_money_that_a_court_holds(desk):
    assert "Rekvirera upp till 50 000 kr" in desk.owner.get("/oversikt").words
    application = get_application(desk)
    signed = list_signed_paragraphs(desk.session, get_meeting_on(desk.session, application.decided_on))
    (decision,) = [paragraph for paragraph in signed if paragraph.case_id == application.case_id]
    course = AppealCourse(TODAY, stayed_on=TODAY)
    record_appeal(desk.session, actor=desk.actors[desk.clerk], decision=decision, course=course)
    desk.session.commit()

    assert "Rekvirera upp till" not in desk.owner.get("/oversikt").words
    assert "100 000 kr finns kvar, men inget betalas ut tills vidare" in desk.owner.get(f"{desk.home}/pengar").words


def test_nobody_is_asked_to_approve_what_no_longer_fits(desk):
    desk.checked(staff=75_000)
    assert "Attestera rekvisition 1" in desk.director.get("/oversikt").words

    regrant(desk.session, get_application(desk), 70_000)
    desk.session.commit()

    shown = desk.director.get("/oversikt").words
    assert "Attestera rekvisition 1" not in shown
    assert "Skicka tillbaka eller avslå rekvisition 1 för Vägen vidare: beloppet ryms inte längre" in shown


def set_conditions(desk, *conditions):
    revise(desk.session, get_application(desk), Ruling(DecisionKind.GRANT, conditions=conditions))
    desk.session.commit()


def test_a_condition_that_came_after_the_approval_is_confirmed_before_the_list(desk):
    desk.approved()
    set_conditions(desk, "Rapport i maj", "Avtal om lokal")
    shown = {"conditions_shown": desk.director.get(desk.row.place).value("reconfirm-conditions_shown")}
    assert "Bekräfta nya villkor för rekvisition 1" in desk.director.get("/oversikt").words

    desk.step(desk.clerk, "reconfirm", conditions_confirmed="y", **shown)  # the checker may not
    desk.step(desk.director, "reconfirm", **shown)  # without the tick
    desk.make_list()
    assert desk.row.payment.listed is None

    desk.step(desk.director, "reconfirm", conditions_confirmed="y", **shown)
    set_conditions(desk, "Rapport i maj")
    desk.make_list()
    assert (desk.row.payment.listed.number, desk.row.approved_conditions) == (1, None)


def test_a_request_without_conditions_has_no_warning_that_they_are_unconfirmed(db_session, clock):
    request = Cashier(db_session, clock).send()

    assert confirmations.describe_unconfirmed(db_session, request, []) == ""
