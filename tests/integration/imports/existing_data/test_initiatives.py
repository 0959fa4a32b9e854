"""An imported initiative works like any other, without invented history."""

import re
from datetime import date
from types import MappingProxyType
from urllib.parse import urlsplit

import pytest
from sqlalchemy import func, select, text

from app.association.register import queries as register
from app.association.reminders.services import send_due_reminders
from app.finance.activities.queries import read_activities
from app.finance.activities.services import store_activity
from app.finance.statements.domain.tables import PaperKind
from app.finance.statements.queries import build_statements
from app.funding.agreements.queries import find_agreement
from app.funding.applications import notifications
from app.funding.applications.models import Application
from app.funding.initiatives import queries
from app.funding.ledger.domain.activities import Activity, ActivityKind
from app.funding.ledger.queries import build_initiative_activity
from app.funding.payments import queries as payments
from app.funding.payments.domain.account import Key
from app.funding.payments.queries import plans
from app.funding.reports.queries import access, schedules
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core.actor import Role
from app.kernel.database import counters
from app.reporting.annual_report.queries import contents
from tests.factories import cycle, year_documents
from tests.factories.changes import Story, collapse_whitespace
from tests.factories.moving import DATA, submit_review, upload_for_import
from tests.factories.people import create_login, create_person, create_seat, create_world
from tests.factories.reports import send_report
from tests.integration.funding.casework.test_registration import drop, find_latest, submit

pytestmark = pytest.mark.thorough(reason="an association imports once; CI has the import pages")

LIST = DATA / "4-beviljade-insatser" / "beviljade_insatser.csv"
TEXT = DATA / "4-beviljade-insatser" / "Pågående insatser.docx"
KR = 100


def decided_kronor_by_year(session):
    session.expire_all()
    return {year: ore // KR for year, ore in frame_queries.load_frame_facts(session).decided.items()}


def undo_import(office, result_page):
    return office.post(f"{result_page.request.path}/ta-tillbaka", follow_redirects=True)


@pytest.mark.both_databases
def test_imported_initiatives_count_at_once_send_no_reminders_and_can_be_undone(db_session, office, outbox, new_client):
    result_page = submit_review(office, upload_for_import(office, LIST))
    granted = {2024: 1_100_000, 2025: 2_345_500, 2026: 500_000}
    assert decided_kronor_by_year(db_session) == granted
    running_initiative, _, _, ended_initiative = queries.list_all_initiatives(db_session)
    assert (running_initiative.state, ended_initiative.state, running_initiative.case.number) == (
        "running",
        "ended",
        "2024-31",
    )
    assert "§ 61, 2023-12-08" in office.get("/ansokningar/ram").words
    assert "Gröna rummet" in office.get("/insatser", follow_redirects=True).words
    page = office.get(f"/insatser/{ended_initiative.id}").words
    assert "Delegationsbeslut Beviljat: 90 000 kr" in page
    assert "2025-02-14" in page
    assert "undertecknades" not in page
    assert "Vägval" not in office.get("/ansokningar/export.csv").get_data().decode()
    assert (
        office.get(f"/ansokningar/{running_initiative.application_id}").location == f"/insatser/{running_initiative.id}"
    )
    assert office.get(f"/ansokningar/{running_initiative.application_id}/overenskommelse").status_code == 404
    assert new_client().get(f"/beviljade-insatser/{running_initiative.id}").status_code == 404
    assert "Inget är beviljat" not in new_client().get("/beviljade-insatser").words
    assert "importerade insatser är inte med" in office.get("/ansokningar/statistik").words
    assert "2024: 1 100 000 kr" in office.get("/ansokningar/ram").words
    assert "kom tidigare: Öppen ingång." in office.get("/rapporter?ar=2025").words
    assert ended_initiative not in payments.list_with_missing_payments(db_session)
    send_due_reminders(db_session)
    assert (outbox(), schedules.list_possibly_late_schedules(db_session, date(2025, 11, 3))) == ([], [])
    assert "Vägval Björkå finns redan" in upload_for_import(office, TEXT).words

    undo_import(office, result_page)
    history_text = office.get(result_page.request.path).words
    assert "importerade beviljade insatser (4 nya rader)" in history_text
    assert "ångrade importen 2025-11-03 av beviljade insatser" in history_text
    assert (decided_kronor_by_year(db_session), register.find_case(db_session, "2024-31")) == ({}, None)
    assert db_session.scalar(select(func.count(Application.id))) == 0
    submit_review(office, upload_for_import(office, TEXT))
    assert decided_kronor_by_year(db_session) == granted


def test_decision_paragraph_links_to_the_imported_minutes(db_session, office):
    submit_review(office, upload_for_import(office, LIST, DATA / "2-tidigare-protokoll" / "Protokoll 2025-02-14.docx"))
    initiative_url = f"/insatser/{queries.list_all_initiatives(db_session)[0].id}"
    page = office.get(initiative_url)
    (minutes_url,) = (anchor.get("href") for anchor in page.tree.iter("a") if anchor.text == "Beslut § 5")
    assert "Vägval" in office.get(minutes_url).words
    assert "importerade insatsen Vägval Björkå" in page.words
    assert minutes_url in office.get(f"{initiative_url}/pengar").text
    assert minutes_url in office.get("/ansokningar/ram").text


def test_each_initiative_gets_its_own_case_outside_the_number_series(db_session, office):
    rows = [
        "Insats;Ägare;2025;Dnr",
        *(f"{n};Björkå kommun;90 000;{d}" for n, d in zip("ABCD", ("2025-01", "2025-01", "", ""), strict=True)),
    ]
    submit_review(office, upload_for_import(office, kind="initiatives", text="\n".join(rows)))
    imported = queries.list_all_initiatives(db_session)
    assert [initiative.case.number for initiative in imported] == ["2025-01", "2025-01-1", "Insats-1", "Insats-2"]
    for page in (f"/insatser/{imported[0].id}", f"/insatser/{imported[0].id}/pengar", "/ansokningar/ram"):
        assert "Tidigare beslut" in office.get(page).words


def test_same_name_in_a_later_period_is_a_separate_initiative(db_session, office):
    for period in ("2024-01-01–2024-12-31", "2026-01-01–2026-12-31"):
        submit_review(
            office,
            upload_for_import(office, kind="initiatives", text=f"Vägval, Björkå kommun. {period}. Beviljat 90 000 kr."),
        )
    assert [initiative.state for initiative in queries.list_all_initiatives(db_session)] == ["ended", "agreed"]


class ImportedStory(Story):
    """Vägen vidare, granted in 2016 and imported a year later."""

    signatories = MappingProxyType({"our_signatory": "Maj Ek", "owner_signatory": "Per Ek"})

    def __init__(self, session, clock, new_client, sign_in):
        self.session, self.clock, self.sign_in = session, clock, sign_in
        self.world = create_world(session)
        session.execute(text("UPDATE seat SET valid_to = NULL"))
        self.actor = cycle.office(self.world)
        person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
        self.user = create_login(session, person)
        create_seat(session, person, Role.APPLICANT).valid_to = None
        self.owner, self.office = new_client(), new_client()
        self.on("2017-10-02")
        pasted = (
            "Vägen vidare, Älvby kommun. 1/3 2016–31/12 2018. Beviljat 150 tkr per år. "
            "Styrelsen 12/2 2016 § 5, dnr 2016/0003."
        )
        self.done = submit_review(self.office, upload_for_import(self.office, kind="initiatives", text=pasted))
        self.first, self.home = self.initiative.application, f"/insatser/{self.initiative.id}"

    def fill(self, client, url, **field_values):
        page = client.post(url, data=client.get(url).form() | field_values, follow_redirects=True)
        assert page.status_code == 200, page.words
        return page


def test_contact_of_imported_initiative_can_report_request_and_change(db_session, clock, new_client, sign_in, outbox):
    story = ImportedStory(db_session, clock, new_client, sign_in)
    office, owner, home = story.office, story.owner, story.home
    goal = {"goals-0-goal": "Fler i arbete", "goals-0-target": "40 %", "direction": "structural"}
    assert "Skriv målet" in office.post(f"{home}/mal", data=goal | {"goals-1-target": "7"}).words
    named = goal | {"goals-0-target": "121212-1212"}
    assert "personnummer" in office.post(f"{home}/mal", data=named).words
    story.fill(office, f"{home}/mal", **goal)
    contact = {"given_name": "Fatima", "family_name": "Hadad", "email": "fatima@medlefors.example"}
    story.fill(office, f"/ansokningar/{story.first.id}/byt-kontakt", leaving="0", **contact)
    (email,) = outbox()
    assert "ansökan" not in email.heading + email.body
    link = urlsplit(re.search(r"http\S+", email.body)[0]).path
    home = owner.get(link, follow_redirects=True).request.path
    assert "Fler i arbete" in owner.get(f"{home}/rapporter").words

    earlier, now = (Key("Medfinansiering", year).field for year in (2016, 2017))
    story.fill(office, f"{home}/pengar/tidigare", day="2016-04-01", note="Bokfört", **{earlier: "150 000"})
    for page in ("rekvirera", "pengar"):
        assert "överenskommelsens" not in owner.get(f"{home}/{page}").words.lower()
    assert "Nästa utbetalning" not in office.get(home).words  # the import's generated plan has one in 2018
    story.fill(
        owner, f"{home}/rekvirera", purpose="Löner", signatory="Per Ek", giro="Bankgiro 5050-1055", **{now: "150 000"}
    )
    assert payments.list_requests(db_session, story.initiative)[0].ore == 150_000 * KR

    story.on("2018-01-10")
    report = send_report(db_session, story.actor, story.initiative, accept=True)
    assert (report.number, str(report.starts_on), str(report.ends_on)) == (2, "2017-07-01", "2017-12-31")
    assert office.post(f"{home}/mal", data=goal).status_code == 422

    change = story.send(story.write("time", ends_on="2019-06-30"))
    story.decide(change)
    story.agree(change)
    db_session.expire_all()
    assert str(story.initiative.ends_on) == "2019-06-30"
    printed = find_agreement(db_session, change.id).file_version.data
    assert printed["utbetalningar"] == [{"dag": "Som tidigare överenskommet", "belopp": "450\xa0000\xa0kr"}]
    assert min(row["dag"] for row in printed["rapporter"]) > "2018-01-10"
    assert plans.list_agreed_payments(db_session, story.initiative) == []
    assert story.initiative.goals[0]["goal"] == "Fler i arbete"
    assert "2019-06-30" in new_client().get(f"/beviljade-insatser/{story.initiative.id}").words
    undo_import(office, story.done)
    assert story.frame == dict.fromkeys((2016, 2017, 2018), 150_000)


@pytest.mark.parametrize("is_added_to_extension", [True, False])
def test_a_contact_is_the_same_for_the_initiative_and_its_extension(
    db_session, clock, new_client, sign_in, is_added_to_extension
):
    story = ImportedStory(db_session, clock, new_client, sign_in)
    url = drop(story.office, query=f"?insats={story.first.id}")
    submit(story.office, url, {"received_on": "2017-10-02", "ends_on": "2019-06-30"}, do="agenda")
    extension = find_latest(db_session)
    page = f"/ansokningar/{(extension if is_added_to_extension else story.first).id}/byt-kontakt"

    def read_addresses():
        db_session.expire_all()
        return (
            [recipient.email for recipient in notifications.list_recipients(db_session, extension)],
            [email for _, email in access.list_initiative_recipients(db_session, story.initiative)],
        )

    assert "gäller både insatsen och" in story.office.get(page).words
    story.fill(story.office, page, leaving="0", given_name="Fatima", family_name="Hadad", email=story.user.email)
    assert read_addresses() == ([story.user.email], [story.user.email])
    assert story.owner.get(story.home).status_code == 200

    nora = {"given_name": "Nora", "family_name": "Ek", "email": "nora@alvby.example"}
    story.fill(story.office, page, leaving=str(story.user.person_id), **nora)
    assert read_addresses() == ([nora["email"]], [nora["email"]])
    assert story.owner.get(story.home).status_code == 404


def test_participants_of_half_a_year_are_pointed_out_and_not_compared(db_session, clock, new_client, sign_in):
    story = ImportedStory(db_session, clock, new_client, sign_in)
    for day in ("2018-01-10", "2018-08-10", "2019-01-10"):
        story.on(day)
        send_report(db_session, story.actor, story.initiative, accept=True)
    year_documents.import_books(db_session, story.world, year=2017)
    note = "Deltagarna i Vägen vidare är bara räknade från och med 1 juli 2017."

    half, whole = (build_statements(db_session, PaperKind.ANNUAL, year) for year in (2017, 2018))

    assert collapse_whitespace(half.exhibits["initiatives"][0]).count(note) == 1
    assert [lack.stops for lack in half.lacks if note in collapse_whitespace(lack.text)] == [False]
    (facts,) = contents.list_initiatives(db_session, date(2017, 12, 31))
    assert collapse_whitespace(facts.participants_note) == note
    summary, table, *_ = whole.exhibits["initiatives"]
    assert ("året innan" in summary, "bara räknade" in summary, "Deltagare 2017" in table.columns) == (False,) * 3


@pytest.mark.parametrize("register_first", [True, False])
def test_an_initiative_and_the_register_share_a_case_however_its_number_is_written(db_session, office, register_first):
    grant = "Insats;Ägare;År;Belopp;Beslut;Dnr\nVägen;Af;2025;100 000;2025-02-14 § 3;2025/7"
    cases = "Dnr;Ärende;Datum;I/U;Från\n2025-07;Ansökan om Vägen;2025-01-02;In;Af"

    for pasted in (cases, grant) if register_first else (grant, cases):
        submit_review(
            office, upload_for_import(office, kind="register" if pasted == cases else "initiatives", text=pasted)
        )
        assert counters.get_last(db_session, "case:2025") == 7

    (initiative,) = queries.list_all_initiatives(db_session)
    assert list(register.list_unvoided_cases(db_session)) == [initiative.case]
    assert initiative.case.heading == "Ansökan om Vägen"


def test_the_import_of_a_grant_that_budgets_or_books_point_at_is_not_undone(db_session, office):
    result_page = submit_review(office, upload_for_import(office, LIST))
    activity_id = store_activity(db_session, build_initiative_activity(queries.list_all_initiatives(db_session)[0]))

    assert "Vägval Björkå används på ett annat ställe" in undo_import(office, result_page).words

    db_session.expire_all()
    assert read_activities(db_session).get(activity_id).name == "Vägval Björkå"


def test_an_own_project_is_no_duplicate_of_a_grant_whose_case_has_no_number_in_a_series(db_session, office):
    store_activity(db_session, Activity("ny", ActivityKind.PROJECT, "Vägen"))
    grant = "Insats;Ägare;År;Belopp;Beslut;Dnr\nVägen;Af;2025;100 000;2025-02-14 § 3;A7"
    cases = "Dnr;Ärende;Datum;I/U;Från\nA7;Ansökan om Vägen;2025-01-02;In;Af"

    for kind, pasted in (("initiatives", grant), ("register", cases)):
        submit_review(office, upload_for_import(office, kind=kind, text=pasted))

    db_session.expire_all()
    (imported,) = (initiative for initiative in queries.list_all_initiatives(db_session) if not initiative.is_own)
    assert (imported.case.number, imported.case.heading) == ("A7", "Ansökan om Vägen")
    assert counters.get_last(db_session, "case:2025") == 0
