"""From a request to its payment (rule PAY)."""

import io
from datetime import date

import openpyxl
import pytest
from docx import Document
from openpyxl import load_workbook
from sqlalchemy import select, text, update
from sqlalchemy.exc import DBAPIError

from app.association.organisation.models import Seat
from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.association.reminders.models import Arrival
from app.association.reminders.services import send_due_reminders
from app.funding.payments import queries
from app.funding.payments.models import PaymentRequest
from app.funding.payments.services import adjustments, requests
from app.kernel.core import clock
from app.kernel.core.actor import Role
from tests.factories.economy import KR, RENT, STAFF
from tests.factories.meetings import PDF
from tests.factories.people import create_seat
from tests.factories.reports import send_report
from tests.integration.funding.initiatives.test_changes import word_text
from tests.integration.meetings.agenda.test_at_once import run_concurrently

LIST = "/utbetalningar/listor/1"


def invoice():
    return io.BytesIO(PDF), "Faktura.pdf"


def read_sheet_rows(response) -> list[dict]:
    head, *rows = load_workbook(io.BytesIO(response.data), data_only=True).worksheets[0].values
    return [dict(zip(head, row, strict=True)) for row in rows if row[2]]


def read_word_text(response) -> str:
    return " ".join(Document(io.BytesIO(response.data)).element.xpath("//w:t/text()"))


def test_rule_pay_two_persons_make_a_payment_that_leads_to_its_paragraph(desk, outbox, client, sign_in):
    assert "Rekvirera upp till 50 000 kr" in desk.owner.get(desk.home).words
    draft = desk.write(file=[invoice(), invoice()], reference="=1+1")
    assert desk.row.amounts == {STAFF: 40_000 * KR, RENT: 10_000 * KR}
    assert (desk.row.signatory, draft.words.count("Faktura.pdf")) == ("Gunvor Hedlund", 1)
    place = desk.row.place
    assert "utkast" in read_word_text(desk.owner.get(f"{place}/rekvisition.docx"))
    assert desk.chair.get(place).status_code == 404
    assert "Kryssa i att" in desk.step(desk.owner, "send", assured="").words
    desk.step(desk.owner, "send")
    assert desk.row.giro.lower() in outbox()[-1].body
    assert "redan inskickad" in desk.owner.post(f"{desk.home}/rekvirera", data=desk.sent | {"file": ""}).words
    assert desk.step(desk.owner, "check").status_code == 403
    assert "Granska rekvisition 1" in desk.clerk.get(desk.home).words
    desk.step(desk.clerk, "check")
    assert outbox()[-1].recipient == desk.world.director.person.email
    assert "Attestera rekvisition" not in desk.chair.get(desk.home).words
    for client_, event in ((desk.clerk, "approve"), (desk.clerk, "pay"), (desk.chair, "stop")):
        assert desk.step(client_, event, day="2017-04-03").status_code == 422
    desk.step(desk.director, "approve")

    assert "utbetalningslista på 50 000 kr" in desk.clerk.get("/utbetalningar").words
    assert desk.make_list().heading == "Utbetalningslista 1"
    assert "Det finns inga attesterade" in desk.make_list().words
    (listed,) = read_sheet_rows(desk.clerk.get(f"{LIST}/lista.xlsx"))
    assert (listed["Att betala, kr"], listed["Referens"]) == (50_000, "=1+1")
    assert "ligger i framtiden" in desk.fill(desk.clerk, LIST, day="2017-04-04").words
    assert "före attesten" in desk.fill(desk.clerk, LIST, day="2017-04-02").words
    desk.fill(desk.clerk, LIST, day="2017-04-03")
    assert "är utbetald" in outbox()[-1].heading
    assert desk.clerk.post(LIST, data=desk.sent).status_code == 422
    assert read_sheet_rows(desk.clerk.get(f"{LIST}/lista.xlsx"))[0]["Att betala, kr"] is None

    sign_in(client, desk.world.auditor)
    label = desk.found.application.paragraph_label
    both = [desk.world.administrator.person.name, desk.world.director.person.name]
    book = client.get("/utbetalningar")
    assert " och ".join(both) in book.words
    (link,) = (anchor for anchor in book.tree.iter("a") if (anchor.text or "").startswith(label))
    assert "Vägen vidare" in client.get(link.get("href"), follow_redirects=True).words
    page = client.get(place)
    case = next(anchor for anchor in page.tree.iter("a") if anchor.text == desk.found.case.number)
    assert f"50 000 kr enligt {label}" in client.get(case.get("href"), follow_redirects=True).words
    assert all(
        expected_text in read_word_text(client.get(f"{place}/rekvisition.docx")) for expected_text in (*both, label)
    )
    for address in ("/utbetalningar", f"{desk.home}/pengar"):
        rows = read_sheet_rows(client.get(f"{address}/betalningar.xlsx"))
        assert [row["Belopp, kr"] for row in rows] == [40_000, 10_000]
    file = f"{place}/underlag/{desk.row.files[0].id}"
    assert client.get(file).data == PDF
    assert desk.step(client, "unpay").status_code == 403
    sign_in(client, Role.APPLICANT)
    assert {client.get(url).status_code for url in (place, file, f"{desk.home}/pengar")} == {404}


def test_what_looks_like_a_second_payment_is_pointed_out(desk):
    desk.approved(uploads=[("Faktura.pdf", PDF)])
    desk.write(staff="100", file=invoice())
    desk.step(desk.owner, "send")
    cautions = desk.clerk.get(desk.row.place).words
    assert "Rekvisition 1 hade samma underlag" in cautions
    assert "100 kr mer än utbetalningsplanen" in cautions


def test_rule_pay_it_waits_while_a_report_is_overdue(desk):
    desk.on("2017-08-15")
    desk.checked()
    desk.on("2017-08-16")
    assert "väntar på lägesrapporten" in desk.step(desk.director, "approve").words
    assert desk.row.state == "checked"
    assert "Väntar på rapport" in desk.director.get("/utbetalningar").words
    send_report(desk.session, desk.actors[desk.owner], desk.found)
    assert "är attesterad" in desk.step(desk.director, "approve").words


def test_rule_pay_chair_approves_when_office_has_one_person(desk, outbox):
    desk.users.pop(desk.clerk).closed_at = clock.now()
    desk.write(desk.director)
    assert desk.step(desk.director, "send").status_code == 422
    desk.write(desk.director, file=invoice())
    desk.step(desk.director, "send")
    assert desk.world.chair.person.name in desk.step(desk.director, "check").words
    desk.on("2017-04-10")
    send_due_reminders(desk.session)
    to_chair = [email.heading for email in outbox() if email.recipient == desk.world.chair.person.email]
    leads = [heading.partition(" rekvisition 1")[0] for heading in to_chair if "Attestera" in heading]
    assert leads == ["Attestera", "Påminnelse: Attestera"]
    assert "Attestera rekvisition 1" in desk.chair.get(desk.home).words
    assert "är attesterad" in desk.step(desk.chair, "approve").words
    assert list(desk.session.scalars(select(Arrival.place))) == ["/utbetalningar"]


def test_rule_pay_author_cannot_approve_even_if_another_saved_last(desk):
    desk.write(desk.director, file=invoice())
    desk.write(desk.clerk, purpose="Löner och lokal")
    desk.step(desk.clerk, "send")
    desk.step(desk.clerk, "check")

    assert desk.step(desk.director, "approve").status_code == 422
    assert "är attesterad" in desk.step(desk.chair, "approve").words


def test_the_kind_of_an_account_is_never_put_together_with_anothers_number(desk):
    address = f"{desk.home}/rekvirera"
    desk.write()
    older = desk.owner.get(address).form() | {"giro": "5402-9681"}
    desk.write(giro_kind="Plusgiro", giro="12 34 56-6")

    refused = desk.owner.post(address, data=older)

    assert "har ändrats till ”Plusgiro”" in refused.words
    assert (refused.form()["giro_kind"], refused.form()["giro"]) == ("Bankgiro", "5402-9681")


def test_an_office_that_runs_the_initiative_itself_leaves_it_to_the_chairs(desk, outbox):
    office = Seat.role.in_([Role.DIRECTOR, Role.ADMINISTRATOR])
    desk.session.execute(update(Seat).where(office).values(valid_to=date(2017, 3, 31)))
    create_seat(desk.session, desk.users[desk.owner].person, Role.ADMINISTRATOR)
    desk.write()
    desk.step(desk.owner, "send")
    assert outbox()[-1].heading.startswith("Granska rekvisition 1")
    assert desk.step(desk.owner, "check").status_code == 422
    assert "är granskad" in desk.step(desk.chair, "check").words


def test_request_is_validated_and_can_be_returned_refused_or_withdrawn(desk, outbox):
    both = desk.write(staff="80 000,01", rent="-5", file=invoice()).words
    assert all(error in both for error in ("mer än de 80 000 kr", "utan minustecken", "Välj dem igen"))
    assert "Bankgironumret stämmer inte" in desk.write(giro="670-6601").words
    assert "som ett personnummer" in desk.write(purpose="Lön 19121212-1212").words
    desk.write(file=invoice())
    address, first = f"{desk.home}/rekvirera", desk.sent
    desk.owner.post(address, data=first | {"file": invoice()})
    older = desk.owner.get(address).form()
    desk.write(staff="1 000")
    desk.owner.post(address, data=older | {"reference": "Bo"})
    now = desk.owner.get(address)
    assert (now.value("reference"), now.value(STAFF.field)) == ("Bo", "1\xa0000")
    assert len(desk.row.files) == 1
    assert "har ändrats" in desk.owner.post(address, data=older | {"version": "0"}).words
    desk.step(desk.owner, "withdraw")

    desk.checked(uploads=[("Faktura.pdf", PDF)])
    stale_version = desk.row.version_id
    desk.step(desk.director, "return")
    assert "Fel period" in outbox()[-1].body
    assert "Ändra och skicka in rekvisition 2" in desk.owner.get(desk.home).words
    desk.write(staff="12 tkr", giro_kind="Plusgiro", giro="pg 9020900", removed=desk.row.files[0].id)
    desk.step(desk.owner, "send")
    assert (desk.row.ore, desk.row.files, desk.row.checked_by) == (22_000 * KR, [], None)
    assert "Stäm av kontot" in desk.step(desk.clerk, "check").words
    assert "stämde av plusgiro" in desk.step(desk.clerk, "check", confirmed="y").words
    assert "har ändrats" in desk.step(desk.director, "approve", version=stale_version).words
    desk.step(desk.director, "refuse")
    assert "är avslagen" in outbox()[-1].heading

    desk.checked()
    desk.step(desk.owner, "withdraw")
    assert "är återtagen" in outbox()[-1].heading
    assert desk.money.left == 100_000 * KR


def test_a_payment_that_the_bank_refused_is_stopped_and_can_be_requested_again(desk):
    desk.approved()
    desk.make_list()
    desk.step(desk.clerk, "pay", day="2017-04-03")
    desk.step(desk.clerk, "unpay")
    assert "Be ekonomibyrån ta bort" in desk.step(desk.clerk, "stop").words
    assert desk.money.left == 50_000 * KR
    desk.step(desk.clerk, "stop", confirmed="y")
    assert "100 000 kr finns kvar" in desk.owner.get(f"{desk.home}/pengar").words
    assert read_sheet_rows(desk.clerk.get(f"{LIST}/lista.xlsx"))[0]["Att betala, kr"] is None


@pytest.mark.both_databases
def test_rule_pay_concurrent_clicks_pay_once(app, desk):
    desk.checked(staff=80_000)
    row_id, version, actor = desk.row.id, desk.row.version_id, desk.actors[desk.director]
    desk.session.commit()

    def approve(session):
        row = session.get_one(PaymentRequest, row_id)
        requests.approve_request(session, actor=actor, row=row, version=version)

    def release(session):
        entry = adjustments.Adjustment(actor, session.get_one(PaymentRequest, row_id).initiative, 0, "Klart")
        adjustments.release_to_frame(session, entry, amounts={RENT: 10_000 * KR})

    for act, code in (
        (approve, "payment.changed"),
        (release, "payment.changed"),
        (lambda session: requests.create_payment_list(session, actor=actor), "payment.none_to_list"),
    ):
        assert list(map(str, run_concurrently(app, act))) == [code, code]
    assert [line.free for line in desk.money.lines] == [0, 0]
    assert len(queries.list_payment_lists(desk.session, 2017)) == 1


@pytest.mark.both_databases
def test_rule_pay_the_database_refuses_the_same_person_and_later_changes(desk):
    def refused(statement):
        with pytest.raises(DBAPIError), desk.session.begin_nested():
            desk.session.execute(text(statement))

    desk.checked()
    refused("UPDATE payment_request SET approved_by_id = checked_by_id")
    desk.step(desk.director, "approve")
    desk.make_list()
    refused("UPDATE payment_request SET giro = 'Bankgiro 5051-4900'")
    refused("UPDATE payment_part SET ore = 1")
    refused("UPDATE payment SET list_id = NULL")


def test_approver_is_warned_of_final_report_and_own_organisation(desk):
    desk.found.owner = queries.list_presidium(desk.session)[0].member_organisation
    desk.on("2018-02-01")
    desk.write(giro="670-6600", signatory="Bo Ek")
    desk.step(desk.owner, "send")
    for _ in range(2):
        send_report(desk.session, desk.actors[desk.owner], desk.found, {STAFF: 30_000 * KR})
    page_text = desk.chair.get(desk.row.place).words
    assert "har 30 000 kr använts, men sammanlagt 80 000 kr" in page_text
    assert "om du är jävig" in page_text


def test_word_document_says_to_pay_only_while_payment_is_due(desk):
    def word():
        return word_text(desk.owner.get(f"{desk.row.place}/rekvisition.docx"))

    desk.checked()
    assert "Rekvirerat 50 000 kr" in word()
    desk.step(desk.director, "refuse")
    assert "Rekvisition, avslagen" in word()
    assert "Betalas inte ut 50 000 kr" in word()
    desk.approved()
    assert "Att betala 50 000 kr" in word()
    desk.step(desk.clerk, "pay", day="2017-04-03")
    assert "Utbetalt 50 000 kr" in word()


@pytest.mark.both_databases
def test_rule_o3_confidential_reports_and_requests_are_searchable_only_by_readers(desk, new_client):
    desk.approved(purpose="Tolkarvoden")
    desk.write(purpose="Tolkutkast", staff="1")
    desk.on("2017-08-01")
    report = send_report(desk.session, desk.actors[desk.owner], desk.found)
    auditor, stranger = new_client(), new_client()
    desk.sign_in(auditor, Role.AUDITOR)
    desk.sign_in(stranger, Role.APPLICANT)
    word = report.answers["happened"].split()[1]

    def open_search_hits(client):
        search_queries = ("q=tolk&visa=rekvisitioner", f"q={word}&visa=rapporter")
        hits = (
            client.get(f"/sok?{query}").tree.findall(".//ol[@class='search-hits']/li/a") for query in search_queries
        )
        return [client.get(link.get("href")).words for links in hits for link in links]

    everybody = (desk.clerk, auditor, desk.owner, desk.chair, stranger)
    assert [len(open_search_hits(browser)) for browser in everybody] == [2, 2, 2, 2, 0]
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", clock.today())
    actor = desk.actors[desk.director]
    register_marks.mark_case(desk.session, actor=actor, case_id=desk.found.case_id, mark=mark)
    assert [len(open_search_hits(browser)) for browser in everybody] == [2, 2, 2, 0, 0]
    request, read = open_search_hits(auditor)
    assert "Tolkarvoden" in request
    assert report.answers["happened"] in read


def test_rule_o3_confidential_request_shows_amounts_but_not_text(desk):
    desk.approved(uploads=[("Faktura.pdf", PDF)])
    place, actor = desk.row.place, desk.actors[desk.director]
    assert "Löner och hyra" in desk.chair.get(place).words
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", clock.today())
    register_marks.mark_case(desk.session, actor=actor, case_id=desk.found.case_id, mark=mark)
    assert "Löner och hyra" not in desk.chair.get(place).words
    for file in ("rekvisition.docx", f"underlag/{desk.row.files[0].id}"):
        statuses = [browser.get(f"{place}/{file}").status_code for browser in (desk.chair, desk.owner)]
        assert statuses == [403, 200]
    assert "100 000 kr" in desk.chair.get("/utbetalningar/insatser").words
    (year,) = read_sheet_rows(desk.chair.get("/utbetalningar/insatser.xlsx"))
    assert (year["Under utbetalning, kr"], year["Kvar, kr"]) == (50_000, 50_000)


def test_a_list_holds_only_the_payments_that_its_button_showed(desk):
    index, action = "/utbetalningar", "/utbetalningar/listor"
    desk.approved()
    older = desk.clerk.get(index).form(action)
    desk.approved(staff=1_000, rent=500)

    desk.clerk.post(action, data=older)

    assert desk.row.payment.listed is None
    desk.clerk.post(action, data=desk.clerk.get(index).form(action))
    assert len(desk.row.payment.listed.payments) == 2


def test_rule_pay_nothing_is_approved_while_earlier_payments_are_unknown(desk):
    row = desk.checked()
    desk.found.payments_missing = True

    assert "/pengar/tidigare" in desk.director.get(row.place).text
    desk.step(desk.director, "approve")
    assert (desk.row.state, desk.money.parts) == ("checked", [])

    desk.enter("tidigare", do="nothing")
    desk.step(desk.director, "approve")
    assert desk.row.state == "approved"


def test_moms_is_paid_on_top_of_the_grant_and_listed_with_invoice_and_project(desk):
    typed = {"staff": "40 000", "rent": "", "invoice_number": "F-107"}
    assert desk.write(**typed, vat="10 001").status_code == 422
    desk.write(**typed, vat="10 000")
    desk.step(desk.owner, "send")
    desk.step(desk.clerk, "check", project_code="P12")
    desk.step(desk.director, "approve")
    desk.make_list()

    content = desk.clerk.get("/utbetalningar/listor/1/lista.xlsx").data
    _, transfer, _, total, _ = openpyxl.load_workbook(io.BytesIO(content), data_only=True).active.values
    assert (transfer[3], *transfer[14:]) == (50_000, "F-107", 10_000, "P12")
    assert total[:4] == ("Summa att betala, kr", 50_000, None, None)
    assert sum(line.taken for line in desk.money.lines) == 40_000_00
    desk.write(staff="1", rent="")
    desk.step(desk.owner, "send")
    assert desk.clerk.get(desk.row.place).value("check-project_code") == "P12"
