"""The owner is told why she cannot request money now, and when she can."""

from datetime import date

from app.funding.initiatives.queries.grants import list_planned_payments
from app.funding.payments.domain.requests import RequestState
from app.kernel.core.errors import DomainError, format_error
from app.kernel.text.swedish import format_day
from tests.integration.funding.payments.cashier import read_column
from tests.integration.funding.payments.test_entries import TODAY, accept_final_report


def test_one_sentence_stands_in_the_place_of_the_button_while_a_request_is_open(desk):
    def read_pages():
        pages = [desk.owner.get(address).words for address in (desk.home, f"{desk.home}/pengar")]
        return {("Rekvirera medel" in page, "när rekvisition 1 är avslutad" in page) for page in pages}

    assert read_pages() == {(True, False)}

    desk.checked()

    assert read_pages() == {(False, True)}


def test_the_form_names_the_next_planned_payment(desk):
    first, second = list_planned_payments(desk.session, desk.found)
    assert first.ore == 50_000_00
    desk.approved()
    assert desk.row.state is RequestState.APPROVED

    words = desk.owner.get(f"{desk.home}/rekvirera").words

    assert f"Nästa är planerad till den {format_day(second.due_on)}." in words
    assert "Nästa utbetalning" in desk.owner.get(desk.home).words


def test_the_office_is_told_that_its_request_needs_the_owners_own(desk):
    page = desk.write(desk.clerk)

    assert format_error(DomainError("payment.no_original")) in page.words
    assert (desk.row.state, page.tree.xpath("//button[@value='send']")) == (RequestState.DRAFT, [])


def test_what_is_left_of_the_budget_is_told_from_what_can_be_requested(desk):
    desk.enter("tidigare", staff="70 000", rent="10 000", day=TODAY)
    accept_final_report(desk, 60_000, 12_000)

    page = desk.owner.get(f"{desk.home}/pengar")

    assert read_column(page, "Kvar av budgeten") == [10_000, 10_000, 20_000]
    assert read_column(page, "Kan rekvireras före avräkning") == [0, 2_000, 2_000]
    assert "18 000 kr av budgeten kan inte rekvireras" in page.words
    assert "ut. 0 kr finns kvar att rekvirera" in page.words
    assert "Rekvirera medel" not in page.words


def test_the_button_waits_with_the_form_for_a_coming_year(desk):
    def read_pages(day):
        desk.on(day)
        has_form = "Inget att rekvirera" not in desk.owner.get(f"{desk.home}/rekvirera").words
        pages = [desk.owner.get(address).words for address in (desk.home, f"{desk.home}/pengar")]
        return {(has_form, "Rekvirera medel" in page, "Kommande års medel" in page) for page in pages}

    assert read_pages("2016-12-30") == {(False, False, True)}
    assert read_pages("2017-01-02") == {(True, True, False)}


def test_the_form_and_the_reviewers_page_say_that_the_initiative_ended_early(desk):
    desk.found.agreed_ends_on, desk.found.ends_on = desk.found.ends_on, date(2017, 10, 31)
    desk.session.commit()
    notice = "avslutades i förtid, med 31 oktober 2017 som sista dag"

    assert notice in desk.owner.get(f"{desk.home}/rekvirera").words
    assert notice in desk.director.get(desk.checked(staff=100, rent=0).place).words
