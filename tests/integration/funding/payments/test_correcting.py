"""The office corrects a request that it typed, and the day of a payment."""

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.funding.payments import queries
from app.funding.payments.models import UndonePayment
from app.kernel.database import audit_log
from app.kernel.mail.outbox import OutboxMessage
from tests.factories.economy import KR, RENT


def enter(desk):
    """Let the clerk type and check a request."""
    values = {"do": "check", "entry-assured": "y", "file": (BytesIO(b"fel"), "Fel.csv")}
    desk.write(desk.clerk, staff="1 000", rent="", **values)
    if desk.row.state == "sent":
        desk.step(desk.clerk, "check")
    assert desk.row.state == "checked"


def correct(desk, client=None, **values):
    return desk.fill(client or desk.clerk, f"{desk.row.place}/ratta", **values)


def list_mail(desk):
    return list(desk.session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)))


def read_history(desk):
    return [entry.sentence.replace("\xa0", " ") for entry in audit_log.list_entries(desk.session, desk.row)]


@pytest.mark.both_databases
def test_a_corrected_request_is_checked_again_and_the_owner_is_not_told(desk):
    enter(desk)
    mail = list_mail(desk)

    correct(desk, staff="", rent="2 000", removed=desk.row.files[0].id, file=(BytesIO(b"ratt"), "Rätt.csv"))

    row = desk.row
    assert (row.number, row.state, row.checked_by_id, row.amounts) == (1, "sent", None, {RENT: 2000 * KR})
    assert [file.file_version.filename for file in row.files] == ["Rätt.csv"]
    assert row.frozen["summa"]["nu"].startswith("2\xa0000")
    assert list_mail(desk) == mail
    (line,) = (line for line in read_history(desk) if line.startswith("rättade"))
    assert "belopp från 1 000 kr" in line
    assert "till 2 000 kr" in line


def test_rule_pay_whoever_corrects_a_request_cannot_approve_it(desk):
    enter(desk)
    correct(desk, desk.director, staff="2 000")
    desk.step(desk.clerk, "check")

    desk.step(desk.director, "approve")
    assert desk.row.state == "checked"
    desk.step(desk.chair, "approve")
    assert (desk.row.state, desk.row.payment.ore) == ("approved", 2000 * KR)


def test_rule_pay_a_corrected_account_is_shown_to_the_owner_and_confirmed_by_another(desk):
    enter(desk)
    correct(desk, giro="5402-9681")
    desk.step(desk.director, "check", confirmed="y")

    correct(desk, giro="991-2346")

    assert desk.row.account_confirmed_by_id is None
    assert "bankgiro 991-2346" in list_mail(desk)[-1].body
    desk.step(desk.clerk, "check", confirmed="y")
    desk.step(desk.director, "approve")
    assert (desk.row.state, desk.row.account_confirmed_by_id) == ("checked", None)
    desk.step(desk.director, "approve", confirmed="y")
    assert desk.row.state == "approved"


def test_another_payee_does_not_inherit_the_organisation_number(desk):
    enter(desk)

    correct(desk, payee="Vilma AB", organisation_number="556036-0793")
    assert (desk.row.payee, desk.row.is_other_party, desk.row.organisation_number) == ("Vilma AB", True, "556036-0793")
    correct(desk, payee="Wilmer AB")

    assert (desk.row.payee, desk.row.organisation_number) == ("Wilmer AB", "")


def test_a_payee_cannot_get_a_second_open_request(desk):
    enter(desk)
    correct(desk, payee="Vilma AB")
    first = desk.row
    desk.write(staff="500", rent="")

    assert desk.fill(desk.clerk, f"{first.place}/ratta", payee=desk.found.owner).status_code == 422


@pytest.mark.parametrize("values", [{}, {"staff": "900 000"}, {"removed": 1}, {"payee": "19121212-1212"}])
def test_a_refused_correction_leaves_the_check(desk, values):
    enter(desk)

    assert correct(desk, **values).status_code == 422
    assert (desk.row.state, desk.row.ore, len(desk.row.files)) == ("checked", 1000 * KR, 1)


@pytest.mark.parametrize(("stage", "advice"), [("checked", "Välj Be insatsägaren ändra"), ("approved", "Välj Stoppa")])
def test_the_owners_request_and_an_approved_one_are_refused_with_advice(desk, stage, advice):
    getattr(desk, stage)()

    page = desk.clerk.post(f"{desk.row.place}/ratta", data={"version": desk.row.version_id}, follow_redirects=True)

    assert advice in page.words
    assert desk.row.state == stage


@pytest.mark.both_databases
@pytest.mark.parametrize(("whole_list", "other_day"), [("", 10), ("y", 5)])
def test_the_day_of_a_payment_is_corrected_without_mail(desk, whole_list, other_day):
    desk.approved(staff=1000, rent=0)
    desk.approved(staff=2000, rent=0)
    desk.make_list()
    desk.on("2017-04-10")
    desk.clerk.post("/utbetalningar/listor/1", data={"day": "2017-04-10"})
    mail = list_mail(desk)

    desk.step(desk.clerk, "redate", day="2017-04-05", whole_list=whole_list)

    assert desk.row.state == "paid"
    assert [row.payment.paid_on.day for row in queries.list_requests(desk.session, desk.found)] == [5, other_day]
    assert "rättade betalningsdagen från 2017-04-10 till 2017-04-05" in read_history(desk)
    assert set(desk.session.scalars(select(UndonePayment.paid_on))) == {date(2017, 4, 10)}
    assert list_mail(desk) == mail


@pytest.mark.parametrize("day", ["2017-04-02", "2017-04-03", "2017-04-06", "2017-04-11"])
def test_a_payment_stays_between_its_approval_and_a_repayment_of_it(desk, day):
    desk.approved()
    desk.step(desk.clerk, "pay", day="2017-04-03")
    desk.on("2017-04-10")
    desk.enter("aterbetalning", staff="100", day="2017-04-05")
    assert len(queries.list_payments(desk.session, desk.found)) == 2

    assert desk.step(desk.clerk, "redate", day=day).status_code == 422
    assert desk.row.payment.paid_on == date(2017, 4, 3)
