"""Members' contributions from the key to the money on the account."""

import io
from datetime import date

import docx
import pytest

from app.association.organisation.models import MemberOrganisation
from app.association.register import queries as register
from app.finance.budget import queries
from app.finance.budget.routes.versions import list_budget_tasks
from app.kernel.core.todo import sort_tasks
from tests.factories.meetings import director as make_director

XLSX = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"


def reload_contribution(desk, index=-1):
    desk.session.expire_all()
    return queries.list_shares_for_year(desk.session, 2018)[index]


def test_contributions_are_requested_in_parts_registered_mailed_and_received(desk, outbox):
    desk.share()
    first, last = desk.ids[3:]
    form_values = {f"email-{last}": "kassa@norrsele.example", f"ore-{first}": "", "giro": "670-6600"}

    page = desk.fill("/bidrag/2018/begar?delar=2", form_values, message="Första halvåret.")

    assert "diarieförd för 3 medlemmar. 2 saknar e-post" in page.words
    assert "har ändrats" in desk.send("/bidrag/2018/begar", desk.sent).words
    (mail,) = outbox()
    assert (mail.recipient, len(mail.attachments)) == ("kassa@norrsele.example", 1)
    assert "100\xa0000\xa0kr" in mail.body
    contribution_year = queries.find_contribution_year(desk.session, 2018)
    assert [record.direction for record in register.list_records(desk.session, contribution_year.case_id)] == [
        "out"
    ] * 3
    home, entry = f"/bidrag/2018/medlemmar/{last}", contribution_year.contributions[-1].entries[0]
    letter = docx.Document(io.BytesIO(desk.client.get(f"{home}/poster/{entry.id}/begaran.docx").data))
    cells = [cell.text for table in letter.tables for row in table.rows for cell in row.cells]
    cells += [paragraph.text.partition("\t")[2] for paragraph in letter.paragraphs]
    assert {"Norrsele kommun", "Bankgiro 670-6600", "8\xa0000\xa0000\xa0kr"} <= set(cells)

    desk.fill(home, ore="60 000")
    assert "har ändrats" in desk.send(home, desk.sent).words
    assert desk.client.get(home).value("ore") == "40\xa0000"
    assert (reload_contribution(desk).requested, reload_contribution(desk).received) == (100_000_00, 60_000_00)
    desk.send(f"{home}/poster/{entry.id}", desk.client.get(home).form())
    assert (reload_contribution(desk).requested, reload_contribution(desk).to_request) == (0, 140_000_00)
    assert "återkallad" in outbox()[-1].heading
    assert desk.client.get("/bidrag/2018/bidrag.xlsx").mimetype == XLSX


def test_a_members_own_address_is_suggested_until_another_has_been_used(desk):
    desk.share()
    desk.draft()
    last = desk.ids[-1]
    field = f"email-{last}"
    desk.fill(f"/forbundet/medlemmar/{last}", email="post@norrsele.example")

    assert desk.client.get("/bidrag/2018/begar").value(field) == "post@norrsele.example"
    assert desk.client.get("/samrad/2018").value(field) == "post@norrsele.example"

    desk.fill("/bidrag/2018/begar?delar=2", {field: "kassa@norrsele.example"}, giro="670-6600")

    assert desk.client.get("/bidrag/2018/begar").value(field) == "kassa@norrsele.example"


def test_invalid_contribution_input_is_refused_with_reason(desk):
    last = desk.ids[-1]
    home, asking = f"/bidrag/2018/medlemmar/{last}", "/bidrag/2018/begar"
    assert "blir 99,5" in desk.share(keys=("90", "9,5")).words
    assert "Norrsele kommun: Skriv andelen" in desk.share(keys=("90", "4 100")).words
    desk.share(keys=("36 900", "4 100"), basis="inhabitants")
    nobody = {f"ore-{member_id}": "" for member_id in desk.ids[1:]}

    for form_values, error in (
        ({f"ore-{last}": "200 001"}, "återstår 200"),
        ({"due_on": "2017-02-14"}, "i dag eller senare"),
        (nobody, "minst en medlem"),
    ):
        assert error in desk.fill(asking, form_values, giro="670-6600").words
    assert "Skriv högst det" in desk.fill(home, ore="200 001").words
    assert "över noll" in desk.fill(home, ore="0").words
    assert "Kontrollera årtalet" in desk.fill(home, day="2015-02-14").words
    assert "dagens datum eller ett tidigare" in desk.fill(home, day="2017-02-16").words
    assert "varför det avviker" in desk.fill(f"{home}/beslut", decided="150 000").words
    assert "hela kronor" in desk.fill(f"{home}/beslut", decided="-5").words
    desk.fill(home)
    assert "kan inte vara lägre" in desk.share(total="4 000 000", basis="per_cent").words
    assert (reload_contribution(desk).decided, reload_contribution(desk).requested) == (200_000_00, 0)


def test_a_draft_follows_the_contributions_and_next_year_has_the_key(desk):
    desk.draft()
    desk.share()
    decision = f"/bidrag/2018/medlemmar/{desk.ids[-1]}/beslut"
    desk.fill(decision, decided="150 000", reference="KF § 112")

    assert desk.plan().contributions(2020) == 7_950_000_00
    desk.enter()
    desk.share(total="8 400 000")
    assert reload_contribution(desk).decided == 150_000_00
    assert "men budgeten har 7" in desk.client.get("/budget/2018").words
    assert desk.client.get("/bidrag/2019/nyckel").value(f"key-{desk.ids[-1]}") == "10"


@pytest.mark.both_databases
def test_late_contributions_are_one_task_with_their_day(app, db_session, desk):
    desk.share()
    desk.fill("/bidrag/2018/begar", {f"ore-{desk.ids[1]}": ""}, giro="670-6600", due_on="2017-02-15")

    with app.test_request_context():
        tasks = sort_tasks(list_budget_tasks(db_session, make_director(desk.world), date(2017, 2, 16)))

    (task,) = [task for task in tasks if task.text.startswith("Påminn")]
    assert (task.due, task.href) == (date(2017, 2, 15), "/bidrag/2018")
    assert task.text.startswith("Påminn om bidragen för 2018")


@pytest.mark.both_databases
def test_a_late_contribution_is_a_task_until_it_has_come_and_can_be_reminded_of(desk, clock, sign_in, outbox):
    desk.share()
    last = desk.ids[-1]
    home, task = f"/bidrag/2018/medlemmar/{last}", "Påminn Norrsele kommun om bidraget för 2018"
    form_values = {f"ore-{member_id}": "" for member_id in desk.ids[1:-1]} | {f"email-{last}": "k@norrsele.example"}
    desk.fill("/bidrag/2018/begar", form_values, giro="670-6600", due_on="2017-02-15")
    desk.fill(home, ore="50 000")
    assert task not in desk.client.get("/oversikt").words
    clock.move(days=1)
    sign_in(desk.client, desk.world.director)
    assert task in desk.client.get("/oversikt").words

    desk.fill(f"{home}/paminn")
    desk.send(f"{home}/paminn", desk.sent)

    _, mail = outbox()
    assert (mail.recipient, len(mail.attachments)) == ("k@norrsele.example", 1)
    assert "150\xa0000\xa0kr av ert medlemsbidrag" in mail.body
    desk.fill(home)
    assert task not in desk.client.get("/oversikt").words
    desk.send(f"{home}/paminn", desk.sent | {"version": 5, "email": "k@norrsele.example"})
    assert len(outbox()) == 2
    assert queries.map_invoice_addresses(desk.session)[last] == "k@norrsele.example"


def test_one_task_asks_for_the_next_instalment_when_the_last_has_run_out(desk):
    def count_tasks(*days):
        matters = (queries.list_pending_matters(desk.session, date.fromisoformat(day)) for day in days)
        return [sum(matter.kind == "request" for matter in of_day) for of_day in matters]

    desk.share()
    assert count_tasks("2017-12-31", "2018-01-01", "2019-01-01") == [0, 1, 0]
    desk.fill("/bidrag/2018/begar?delar=2", giro="670-6600")
    assert count_tasks("2018-06-30", "2018-07-01", "2019-02-01") == [0, 1, 1]
    desk.fill("/bidrag/2018/begar?delar=2", giro="670-6600", due_on="2018-07-31")
    assert count_tasks("2018-12-31", "2019-02-01") == [0, 0]


def test_a_revised_budget_starts_with_the_present_contributions(desk):
    desk.share()
    desk.draft()
    desk.enter()
    desk.share(total="9 000 000")

    desk.send("/budget/2018", {})

    assert (desk.plan().number, desk.plan().contributions()) == (2, 9_000_000_00)


def test_only_a_typed_invoice_address_stays_when_the_register_changes(desk):
    desk.draft()
    desk.share()
    follows, typed = desk.ids[-2:]
    members = [desk.session.get_one(MemberOrganisation, key) for key in (follows, typed)]
    for member in members:
        member.email = "gammal@post.example"
    desk.fill("/bidrag/2018/begar", {f"email-{typed}": "faktura@post.example"}, giro="670-6600", due_on="2017-02-15")

    for member in members:
        member.email = "ny@post.example"

    invoices, consultation = queries.map_invoice_addresses(desk.session), desk.client.get("/samrad/2018")
    assert (invoices[follows], invoices[typed]) == ("ny@post.example", "faktura@post.example")
    assert consultation.value(f"email-{typed}") == "ny@post.example"
