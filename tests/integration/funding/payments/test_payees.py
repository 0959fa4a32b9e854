"""Several parties invoice one initiative, and each has its own accounts."""

from importlib import import_module
from io import BytesIO

import pytest

from app.funding.payments import queries
from app.funding.payments.services import requests
from tests.factories.economy import KR, STAFF
from tests.integration.funding.payments.cashier import PERSONAL_NUMBER, Cashier
from tests.integration.funding.payments.test_debts import regrant
from tests.integration.funding.payments.test_requests import LIST, read_sheet_rows

AGENCY = "Försäkringskassan"
AGENCY_GIRO = "5050-1055"
OWN_GIRO = "670-6600"
INVOICE = {"payee": AGENCY, "giro": AGENCY_GIRO, "uploads": [("Faktura.csv", b"88")]}


def enter_invoice(desk, query="", **values):
    """Enter, check and approve an invoice with the agency's account."""
    values |= {"do": "check", "entry-assured": "y", "file": (BytesIO(b"88"), "Faktura.csv")}
    values |= {"purpose": "Handläggare", "giro": AGENCY_GIRO, "signatory": "Per Ås"}
    desk.fill(desk.clerk, f"{desk.home}/rekvirera{query}", staff="12 000", rent="", **values)
    desk.step(desk.director, "approve", confirmed="y")
    assert desk.row.state == "approved"


def read_proposal(desk, payee=""):
    page = desk.clerk.get(f"{desk.home}/rekvirera", query_string={"mottagare": payee})
    return page.value("giro"), page.value("signatory") == "Per Ås"


def test_another_party_is_paid_under_its_own_name_while_the_owners_request_is_open(desk):
    own = desk.checked()
    chosen = desk.clerk.post(f"{desk.home}/rekvirera/mottagare", data={"party": AGENCY}, follow_redirects=True)
    assert (chosen.value("giro"), chosen.value("signatory"), chosen.value(STAFF.field)) == ("", "", "")

    enter_invoice(desk, f"?mottagare={AGENCY}", organisation_number="2220001933")
    desk.does(requests.approve_request, desk.director, own)
    desk.make_list()

    rows = read_sheet_rows(desk.clerk.get(f"{LIST}/lista.xlsx"))[:2]
    assert [(row["Mottagare"], row["Organisationsnummer"], row["Konto"]) for row in rows] == [
        (AGENCY, "222000-1933", f"Bankgiro {AGENCY_GIRO}"),
        (desk.found.owner, "894701-8480", f"Bankgiro {OWN_GIRO}"),
    ]
    assert read_proposal(desk) == (OWN_GIRO, False)
    assert read_proposal(desk, AGENCY.upper()) == (AGENCY_GIRO, True)
    assert read_proposal(desk, "Älvby kommun") == ("", False)


def test_one_partys_account_must_be_confirmed_for_another(desk):
    enter_invoice(desk, f"?mottagare={AGENCY}")
    desk.write(giro=AGENCY_GIRO)
    desk.step(desk.owner, "send")

    page = desk.step(desk.clerk, "check")

    assert desk.row.state == "sent"
    assert f"är registrerat för {AGENCY}" in page.words


def test_an_invoice_entered_in_the_owners_name_is_not_proposed_to_it(desk):
    enter_invoice(desk)

    assert read_proposal(desk) == (OWN_GIRO, False)


def test_a_payee_needs_a_name_without_a_personal_number(desk):
    for name in ("", PERSONAL_NUMBER):
        assert desk.clerk.post(f"{desk.home}/rekvirera/mottagare", data={"other": name}).status_code == 422


@pytest.mark.both_databases
def test_sent_requests_together_stay_within_the_grant(db_session, clock):
    cashier = Cashier(db_session, clock)
    draft = cashier.save(50_001)
    invoice = cashier.send(30_000, **INVOICE)

    with cashier.refused("payment.reserved"):
        cashier.step(requests.submit_request, draft, cashier.owner)
    with cashier.refused("payment.one_at_a_time"):
        cashier.save(1, **INVOICE)
    cashier.send(50_000, version=draft.version_id)
    assert queries.map_reserved(db_session, cashier.initiative) == {STAFF: 80_000 * KR}

    regrant(db_session, cashier.agreement.application, 70_000)
    assert [bool(queries.check_request(db_session, request)) for request in (draft, invoice)] == [False, True]


@pytest.mark.both_databases
def test_the_office_is_asked_once_about_a_stored_account_that_the_application_lacks(desk):
    def list_questions():
        return desk.clerk.get("/oversikt/att-gora").tree.xpath("//main//a[contains(@href, '/konto')]/@href")

    desk.approved(staff=1_000)
    enter_invoice(desk)
    desk.approved(staff=2_000)  # the owner's, to the latest account, as earlier releases proposed
    migration = import_module("migrations.versions.148_name_the_payee_of_a_request")
    migration.mark_doubtful_accounts(desk.session.connection())
    desk.session.commit()
    assert read_proposal(desk) == (OWN_GIRO, False)
    (question,) = list_questions()

    desk.fill(desk.clerk, question, party=AGENCY)

    desk.session.expire_all()
    assert [row.account_holder for row in queries.list_requests(desk.session, desk.found)] == [AGENCY, AGENCY, None]
    assert list_questions() == []
    assert (read_proposal(desk)[0], read_proposal(desk, AGENCY)[0]) == (OWN_GIRO, AGENCY_GIRO)
