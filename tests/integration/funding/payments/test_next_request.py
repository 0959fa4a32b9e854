"""The owner is told why she cannot request money now, and when she can."""

from app.funding.initiatives.queries import list_planned_payments
from app.funding.payments.domain import RequestState
from app.kernel.text.swedish import format_day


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
