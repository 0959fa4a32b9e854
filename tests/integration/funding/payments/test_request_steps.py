"""The states, limits and audit entries of a payment request, step by step."""

import io
from datetime import date

import docx
import pytest
from sqlalchemy import select

from app.association.register.domain.records import RecordDirection
from app.association.reminders.models import Arrival
from app.funding.payments.domain.requests import RequestState
from app.funding.payments.routes import _build_request_task
from app.funding.payments.services import requests
from tests.factories.economy import KR, STAFF
from tests.integration.funding.payments.cashier import PERSONAL_NUMBER, TODAY, Cashier

INVOICE = [("Faktura.csv", b"a;b")]
NEW_GIRO = "5050-1055"


@pytest.fixture
def cashier(db_session, clock):
    return Cashier(db_session, clock)


def test_a_draft_is_refused_for_its_amount_moms_texts_or_version(cashier):
    for code, values in (
        ("payment.over_line", {"staff": 80_001}),
        ("payment.vat", {"vat_ore": 10_001 * KR}),
        ("payment.personal_number", {"purpose": PERSONAL_NUMBER}),
        ("payment.personal_number", {"uploads": [(f"{PERSONAL_NUMBER}.csv", b"a;b")]}),
        ("payment.changed", {"version": 1}),
    ):
        with cashier.refused(code):
            cashier.save(**values)


def test_each_save_is_logged_and_makes_earlier_pages_stale(cashier):
    with cashier.effects() as effects:
        request = cashier.save(giro=NEW_GIRO, uploads=INVOICE * 2)
    assert (request.number, len(request.files), request.written_by_id) == (1, 1, cashier.owner.person_id)
    assert effects.audit == [("payment_request.saved", "sparade 40 000 kr till bankgiro 5050-1055")]
    seen, attachment = request.version_id, request.files[0]

    cashier.save(30_000, giro=NEW_GIRO, version=seen, removed=[attachment.id])

    assert (request.amounts, request.files) == ({STAFF: 30_000 * KR}, [])
    with cashier.refused("payment.changed"):
        cashier.save(version=seen)


def test_a_file_that_is_removed_from_a_draft_is_erased_and_the_other_stays(cashier):
    request = cashier.save(uploads=[*INVOICE, ("Fel.csv", b"c;d")])
    kept, removed = (attachment.file_version for attachment in request.files)

    cashier.save(version=request.version_id, removed=[request.files[1].id])

    assert (kept.is_erased, removed.is_erased) == (False, True)


def test_a_returned_request_prints_what_is_typed_and_a_withdrawn_one_what_was_sent(cashier):
    def print_request():
        return docx.Document(io.BytesIO(requests.render_request_document(cashier.session, request)[1])).element.xml

    request = cashier.step(requests.return_request, cashier.send(purpose="Löner i mars"), note="Fel period")
    cashier.save(version=request.version_id, purpose="Löner i april")
    assert ("Löner i mars" in print_request(), "Löner i april" in print_request()) == (False, True)

    cashier.step(requests.withdraw_request, request, cashier.owner)
    assert ("Löner i mars" in print_request(), "Löner i april" in print_request()) == (True, False)


@pytest.mark.parametrize("is_owner", [True, False])
def test_sending_registers_the_request_with_its_files_and_says_who_sent_it(cashier, is_owner):
    actor = cashier.owner if is_owner else cashier.clerk
    request = cashier.save(actor=actor, uploads=INVOICE)

    with cashier.effects() as effects:
        cashier.step(requests.submit_request, request, actor)

    assert (request.state, request.sent_on) == (RequestState.SENT, TODAY)
    verb = "skickade in" if is_owner else "registrerade"
    assert effects.audit == [("payment_request.send", f"{verb} rekvisitionen på 40 000 kr")]
    assert ("efter bifogat original" in request.frozen["inskickad"]) is not is_owner
    (record,) = effects.records
    assert (record.direction, record.counterpart, len(record.files)) == (RecordDirection.IN, request.payee, 2)
    assert effects.mail == ["Rekvisition 1 har kommit in"]
    arrivals = cashier.session.scalars(select(Arrival).filter_by(place=request.place)).all()
    assert len(arrivals) == is_owner


def test_a_request_that_has_stopped_fitting_goes_no_further(cashier):
    request = cashier.save()
    for service, actor in (
        (requests.submit_request, cashier.owner),
        (requests.mark_request_checked, cashier.clerk),
        (requests.approve_request, cashier.director),
    ):
        with cashier.refused("payment.over_line"):
            cashier.release(staff=40_001)
            cashier.step(service, request, actor)
        cashier.step(service, request, actor)


def test_no_step_is_taken_from_a_stale_page(cashier):
    request = cashier.save()
    for service, values in (
        (requests.submit_request, {}),
        (requests.mark_request_checked, {}),
        (requests.approve_request, {}),
        (requests.approve_strongly, {"confirmed": False, "credentials": {}}),
        (requests.return_request, {"note": "Fel"}),
        (requests.refuse_request, {"note": "Fel"}),
        (requests.stop_payment, {"note": "Fel"}),
        (requests.withdraw_request, {}),
        (requests.mark_paid, {"day": TODAY}),
        (requests.mark_unpaid, {"note": "Fel"}),
    ):
        with cashier.refused("payment.changed"):
            cashier.step(service, request, version=0, **values)


def test_rule_pay_check_and_approval_record_who_and_when(cashier):
    request = cashier.send(giro=NEW_GIRO, uploads=INVOICE)
    with cashier.refused("payment.new_account"):
        cashier.step(requests.mark_request_checked, request)

    with cashier.effects() as effects:
        cashier.step(requests.mark_request_checked, request, confirmed=True, project_code="P7")
        cashier.step(requests.approve_request, request, cashier.director)

    clerk, director = cashier.clerk.person_id, cashier.director.person_id
    assert (request.checked_by_id, request.account_confirmed_by_id, request.approved_by_id) == (clerk, clerk, director)
    assert (request.checked_on, request.approved_on, request.project_code) == (TODAY, TODAY, "P7")
    assert (request.payment.ore, request.payment.paid_on) == (40_000 * KR, None)
    assert effects.audit == [
        ("payment_request.check", "granskade rekvisitionen och stämde av bankgiro 5050-1055 med insatsägaren"),
        ("payment_request.approve", "attesterade 40 000 kr för Vägen vidare till bankgiro 5050-1055"),
    ]
    assert effects.mail == ["Attestera rekvisition 1"]
    (record,) = effects.records
    assert (record.counterpart, len(record.files)) == (cashier.director.name, 1)
    assert " ".join(record.content.split()) == "Rekvisition 1, 40 000 kr, attesterad"


def test_a_returned_request_loses_its_check_and_its_confirmed_account(cashier):
    request = cashier.step(requests.mark_request_checked, cashier.send(giro=NEW_GIRO), confirmed=True)
    with cashier.refused("outgoing.personal_number"):
        cashier.step(requests.return_request, request, note=PERSONAL_NUMBER)

    with cashier.effects() as effects:
        cashier.step(requests.return_request, request, note="Fel period")

    assert (request.state, request.returned_on, request.remark) == (RequestState.RETURNED, TODAY, "Fel period")
    assert (request.checked_by_id, request.checked_on, request.account_confirmed_by_id) == (None, None, None)
    assert effects.audit == [("payment_request.return", "skickade tillbaka rekvisitionen: Fel period")]
    assert effects.mail == [record.content for record in effects.records] == ["Rekvisition 1 behöver ändras"]


def test_the_payees_hear_of_a_withdrawal_only_if_the_request_was_sent(cashier):
    with cashier.effects() as effects:
        draft = cashier.step(requests.withdraw_request, cashier.save(), cashier.owner)
        sent = cashier.step(requests.withdraw_request, cashier.send(), cashier.owner)

    assert draft.state is sent.state is RequestState.WITHDRAWN
    assert effects.mail == ["Rekvisition 2 har kommit in", "Rekvisition 2 är återtagen"]


def test_an_unlisted_payment_is_stopped_without_confirmation(cashier):
    request = cashier.step(requests.stop_payment, cashier.approve(), note="Fel")

    assert (request.state, request.payment.struck_on) == (RequestState.REFUSED, TODAY)
    assert (cashier.account.left, requests.can_be_listed(cashier.session, request)) == (100_000 * KR, False)


def test_a_payment_is_listed_once_paid_and_unpaid(cashier):
    session, request = cashier.session, cashier.approve()
    seen = request.version_id

    with cashier.effects() as effects:
        listed = requests.create_payment_list(session, actor=cashier.clerk)
        with cashier.refused("payment.none_to_list"):
            requests.create_payment_list(session, actor=cashier.clerk)
        with cashier.refused("payment.changed"):
            cashier.step(requests.stop_payment, request, version=seen, note="Fel")
        for code, day in (("payment.future", date(2017, 4, 4)), ("payment.before_approval", date(2017, 4, 2))):
            with cashier.refused(code):
                requests.mark_list_paid(session, actor=cashier.clerk, listed=listed, day=day)
        requests.mark_list_paid(session, actor=cashier.clerk, listed=listed, day=TODAY)
        assert (request.state, cashier.account.paid) == (RequestState.PAID, 40_000 * KR)
        with cashier.refused("payment.changed"):
            requests.mark_list_paid(session, actor=cashier.clerk, listed=listed, day=TODAY)
        with cashier.refused("outgoing.personal_number"):
            cashier.step(requests.mark_unpaid, request, note=PERSONAL_NUMBER)
        cashier.step(requests.mark_unpaid, request, note="Retur")

    assert (request.state, request.payment.listed, cashier.account.paid) == (RequestState.APPROVED, listed, 0)
    assert effects.audit == [
        ("payment_request.listed", "satte upp den på utbetalningslista 1"),
        ("payment_request.pay", "registrerade att rekvisitionen betalades 2017-04-03"),
        ("payment_request.unpay", "registrerade att rekvisitionen inte är betald: Retur"),
    ]
    assert effects.mail == ["Rekvisition 1 är utbetald", "Rekvisition 1 är inte utbetald"]


def test_an_invoice_is_refused_while_another_request_for_it_stands(cashier):
    first = cashier.step(requests.mark_request_checked, cashier.send(4_000, invoice_number="F-107"))
    cashier.step(requests.approve_request, first, cashier.director)

    with cashier.refused("payment.same_invoice"):
        cashier.save(3_000, invoice_number="f 107")
    part = cashier.send(3_000, invoice_number="F-107 del 2")
    cashier.step(requests.withdraw_request, part)
    other_party = cashier.save(3_000, invoice_number="F-107", payee="Försäkringskassan", giro="5050-1055")
    cashier.step(requests.stop_payment, first, note="Fel belopp")
    again = cashier.send(3_000, invoice_number="F-107")

    assert (other_party.state, again.state) == (RequestState.DRAFT, RequestState.SENT)


def test_a_stored_repeat_of_an_invoice_is_not_approved_but_an_approved_one_is_paid(cashier, db_session):
    approved = [cashier.approve(1_000), cashier.approve(2_000)]
    waiting = cashier.step(requests.mark_request_checked, cashier.send(3_000))
    for request in (*approved, waiting):
        request.invoice_number = "40117"

    with cashier.refused("payment.same_invoice"):
        cashier.step(requests.approve_request, waiting, cashier.director)

    assert [requests.can_be_listed(db_session, request) for request in approved] == [True, True]
    task = _build_request_task(db_session, cashier.director, waiting)
    assert task.text.endswith("fakturan är redan rekvirerad")
