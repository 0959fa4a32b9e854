"""An own project is an initiative without an application."""

from dataclasses import replace
from datetime import date
from zlib import crc32

import pytest
from sqlalchemy import func, select

from app.association.organisation.services.features import choose_features
from app.association.register.domain.records import Confidentiality
from app.association.register.services import marks as register_marks
from app.devtools.demo.bookkeeping import import_sie_file
from app.finance.books import queries as books
from app.finance.books import services as bookkeeping
from app.finance.books.domain.lines import StatementSection
from app.finance.budget import queries as budgets
from app.finance.budget import services as budgeting
from app.finance.budget.domain.pasted_budget import map_items_by_name
from app.finance.budget.domain.plan import BudgetItem
from app.finance.budget.services import outside_adoption, proposal
from app.finance.ledger.queries import read_ledger
from app.finance.statements.domain import checks
from app.finance.statements.domain.tables import Column, Frozen, Item, PaperKind, build_amounts_table, total_item
from app.finance.statements.queries import build_statements
from app.funding.figures.domain import snapshots
from app.funding.figures.domain.prose import check_prose
from app.funding.initiatives import queries
from app.funding.initiatives.domain import NO_DAY
from app.funding.initiatives.queries import names as name_queries
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import build_initiative_activity
from app.funding.reports.notifications import list_awaited
from app.funding.reports.services import extend_deadline
from app.funding.rulings.services import standing_grants
from app.kernel.core.actor import Role
from app.kernel.core.errors import NotFound
from app.kernel.core.features import Feature
from app.kernel.mail.outbox import OutboxMessage
from app.reporting.annual_report import services as annual_report
from app.reporting.year_end.queries.exports import build_export
from tests.factories.economy import create_financed_initiative
from tests.factories.people import actor_for, create_world
from tests.factories.reports import send_report
from tests.factories.year_documents import create_written_document
from tests.support.effects import refused

# Teamet has 300 000 kr. Dialogen has 100 000 kr on the account for structural work, and 200 000 kr of salaries.
BOOKS = """#FLAGGA 0
#FORMAT PC8
#SIETYP 3
#FNAMN "Förbundet"
#KPTYP EUBAS97
#RAR 0 20160101 20161231
#KONTO 1930 "Bank"
#KONTO 3980 "Driftbidrag från staten"
#KONTO 4010 "Individinriktade insatser"
#KONTO 4020 "Strukturella insatser"
#KONTO 7210 "Löner"
#DIM 6 Projekt
#OBJEKT 6 1 "Teamet"
#OBJEKT 6 2 "Dialogen"
#UB 0 1930 400000
#RES 0 3980 -1000000
#RES 0 4010 300000
#RES 0 4020 100000
#RES 0 7210 200000
#PSALDO 0 201612 4010 {6 1} 300000
#PSALDO 0 201612 4020 {6 2} 100000
#PSALDO 0 201612 7210 {6 2} 200000
""".encode("cp437")
DESCRIPTION = {
    "summary": "Ett team med alla parter.",
    "target_group": "Unga vuxna.",
    "starts_on": "2015-09-01",
    "ends_on": "2017-12-31",
    "women": "30",
    "men": "20",
    "method": "sus",
    "goals-0-goal": "Fler går till arbete eller studier",
    "goals-0-target": "minst 40 %",
}


class Office:
    """An office whose books of 2016 name two projects."""

    def __init__(self, session, client, sign_in):
        self.session, self.client, self.world = session, client, create_world(session)
        self.actor = sign_in(client, actor_for(self.world.director))
        import_sie_file(session, self.actor, date(2016, 12, 31), BOOKS)
        projects = {row.name: row for row in queries.list_all_initiatives(session)}
        self.team, self.dialogue = projects.pop("Teamet"), projects.pop("Dialogen")
        assert not projects

    def describe(self, project, **values):
        path = f"/insatser/{project.id}/mal"
        answer = self.client.post(path, data=self.client.get(path).form() | DESCRIPTION | values)
        self.session.expire_all()
        return answer

    def report_year(self):
        self.describe(self.team)
        return [send_report(self.session, self.actor, self.team) for _ in range(2)]

    def write_budget(self, year, rows):
        """Write a draft with kronor by name, all outside the frame."""
        budget = budgets.find_open_version(self.session, year)
        budget = budget or budgeting.create_draft(self.session, actor=self.actor, year=year)
        amounts = {BudgetItem("individual", name): (kronor * 100,) * 3 for name, kronor in rows.items()}
        budgeting.save_draft(self.session, amounts=amounts, reserved=list(rows), **self.budget_args(budget))
        self.session.flush()
        return budget

    def budget_args(self, budget):
        version = budgets.find_budget_year(self.session, budget.year).version_id
        return {"actor": self.actor, "budget": budget, "version": version}

    def list_pages(self):
        document = create_written_document(self.session, self.world)
        return annual_report.build_draft(self.session, document).pages


@pytest.fixture
def office(db_session, client, sign_in, clock):
    clock.stop("2017-02-20T10:00")
    return Office(db_session, client, sign_in)


def read_rows(table):
    return {row.label: row.cells[0].value // 100 for row in table.rows}


def test_every_route_of_an_initiative_answers_for_an_own_project(app, office):
    office.report_year()
    values = {"number": 1, "serial": 1, "year": 2016, "name": "arsredovisning", "kind": "betalning"}
    rules = [rule for rule in app.url_map.iter_rules() if "initiative_id" in rule.arguments]
    shown = {office.team.id: set(), office.dialogue.id: set()}
    for initiative_id, endpoints in shown.items():
        for rule in rules:
            arguments = {name: values.get(name, 1) for name in rule.arguments} | {"initiative_id": initiative_id}
            _, path = rule.build(arguments)
            of_grants = rule.endpoint.startswith(
                ("money.", "payees.", "requisitions.", "initiatives.", "followup.step")
            )
            if "GET" in rule.methods:
                status = office.client.get(path).status_code
                assert status == 404 if of_grants else status < 500, path
                endpoints.update([rule.endpoint] * (status == 200))
            if "POST" in rule.methods and of_grants:
                assert office.client.post(path, data={"do": "end", "fragat": "ja"}).status_code == 404, path

    with pytest.raises(NotFound):
        extend_deadline(
            office.session, actor=office.actor, initiative=office.team, number=3, day=date(2018, 3, 1), reason="Sjukdom"
        )
    assert len(rules) > 20
    assert shown[office.dialogue.id] == {
        "followup.initiative",
        "followup.describe",
        "followup.reports",
        "books.initiative",
        "following.choose",
    }
    assert shown[office.team.id] == {*shown[office.dialogue.id], "reports.report", "reports.word"}
    listed = office.client.get("/insatser", follow_redirects=True).words
    assert "Teamet Eget projekt Pågår" in listed
    assert "Dialogen Eget projekt Saknar beskrivning" in listed
    for path in ("/rapporter", "/rapporter", f"/insatser/{office.team.id}/rapporter/3/skriv"):
        assert "Teamet" in office.client.get(path).words
    assert "Teamet" not in office.client.get("/beviljade-insatser").words


def test_a_late_report_is_among_the_offices_tasks_until_it_is_written(office, clock):
    def list_task_urls():
        return office.client.get("/oversikt/att-gora").tree.xpath("//main//a/@href")

    assert "/rapporter" not in list_task_urls()
    office.describe(office.team)
    assert "/rapporter" in list_task_urls()

    office.report_year()

    assert "/rapporter" not in list_task_urls()


def test_reports_count_at_once_and_nobody_is_reminded(office):
    mails = office.session.scalar(select(func.count()).select_from(OutboxMessage))
    office.describe(office.team)
    assert list_awaited(office.session, date(2017, 2, 20)) == []

    reports = office.report_year()

    assert [(report.state, str(report.starts_on), str(report.ends_on)) for report in reports] == [
        ("accepted", "2016-01-01", "2016-06-30"),
        ("accepted", "2016-07-01", "2016-12-31"),
    ]
    assert office.session.scalar(select(func.count()).select_from(OutboxMessage)) == mails
    assert read_ledger(office.session, 2016).total(Measure.GRANTED) == 0
    values, key = build_export(office.session, "finsam", 2016).values, f"p{crc32(b'Teamet')}"
    names = ("target_group", "esf", "starts_on", "planned", "women", "participants", "outcome")
    figures = [values[f"{name}-{key}"].figure for name in names]
    assert figures == ["Unga vuxna.", "Nej", "2015-09-01", 50, 36, 62, 300_000]
    assert "en rapport är påbörjad" in office.describe(office.team, direction="structural").words
    assert "rapporterat till och med" in office.describe(office.team, ends_on="2016-11-30").words
    assert "före startdatum" in office.describe(office.dialogue, ends_on="2014-01-01").words


def test_a_final_report_leaves_no_money_to_settle(office):
    office.describe(office.team, ends_on="2016-12-31")
    *_, last_report = [send_report(office.session, office.actor, office.team) for _ in range(2)]
    office.session.commit()

    assert (last_report.final, last_report.state) == (True, "accepted")
    assert "Slutreglera" not in office.client.get("/oversikt/att-gora", follow_redirects=True).words


def test_annual_report_has_the_project_and_sets_its_participants_against_its_cost(office):
    office.report_year()

    computed = build_statements(office.session, PaperKind.ANNUAL, 2016)
    [page] = office.list_pages()

    assert read_rows(next(table for table in computed.tables if table.key == "directions")) == {
        "Individinriktade insatser": 300_000,
        "Summa individinriktat": 300_000,
        "Strukturövergripande insatser": 100_000,
        "Tillkommer: strukturövergripande på andra rader": 200_000,
        "Summa strukturövergripande": 300_000,
        "Summa insatser": 600_000,
    }
    assert "insatser som står för 50\xa0% av kostnaden" in computed.exhibits["initiatives"][0]
    assert computed.fields["kostnader.insatser_med_deltagare"].value == "300\xa0000\xa0kr"
    text = "Insatserna hade {{deltagare}} deltagare och kostade {{kostnader.insatser}}."
    assert ["inte har redovisat deltagare" in remark.text for remark in check_prose(text, computed.fields)] == [True]
    assert check_prose(text + " {{kostnader.insatser_med_deltagare}}", computed.fields) == []
    assert [lack.href for lack in computed.lacks if "inte beskrivet" in lack.text] == [
        f"/insatser/{office.dialogue.id}"
    ]
    assert page.printed_texts["description"] == "Ett team med alla parter."
    assert page.participants["participants"].value == 62
    assert [row.label for row in page.goals.rows] == ["Fler går till arbete eller studier"]
    assert page.amounts.rows[-1].cells[0].value == 300_000_00


@pytest.mark.both_databases
def test_a_mark_on_its_case_makes_the_project_secret(office):
    office.describe(office.team, name="Bron")
    assert "Bron" in office.client.get("/insatser", follow_redirects=True).words
    mark = Confidentiality("28 kap. 12 § OSL", "Förbundet", date(2017, 2, 20))

    register_marks.mark_case(office.session, actor=office.actor, case_id=office.team.case_id, mark=mark)

    assert name_queries.list_secret_names(office.session) == {"Bron", "Teamet"}
    assert [marked.name for marked in name_queries.list_case_names(office.session, None)] == ["Bron", "Teamet"]
    assert office.list_pages() == []


def read_budget(budget):
    return [(row.name, row.ore // 100) for row in budget.lines if row.name], budget.reserved


def test_a_new_name_shows_everywhere_and_changes_no_figure_or_key(office):
    session = office.session
    office.report_year()
    project = build_initiative_activity(office.team)
    for name in ("Teamet", "Teamets lokaler"):
        bookkeeping.add_line(session, actor=office.actor, name=name, section=StatementSection.COST, activity=project)
    draft = office.write_budget(2017, {"Teamet": 320_000})
    tables = build_statements(session, PaperKind.ANNUAL, 2016).tables

    assert office.describe(office.team, name="Bron").status_code == 303  # now sorted before Dialogen

    page = f"/insatser/{office.team.id}"
    assert "bytte namn på projektet från Teamet till Bron" in office.client.get(page).words
    for path in ("/insatser", f"{page}/rapporter/1", "/rapporter"):
        words = office.client.get(path, follow_redirects=True).words
        assert ("Bron" in words, "Teamet" in words) == (True, False), path
    assert office.team.case.heading == "Eget projekt: Bron"
    assert read_budget(draft) == ([("Bron", 320_000)], ["Bron"])
    assert [line.name for line in books.load_lines(session).values() if line.activity_id] == ["Bron", "Teamets lokaler"]
    assert {row.name: row.key for row in read_ledger(session, 2016).list_activities(2016)}["Bron"] == project.key
    assert build_export(session, "finsam", 2016).values[f"name-p{crc32(b'Teamet')}"].figure == "Bron"
    new_tables = build_statements(session, PaperKind.ANNUAL, 2016).tables
    assert {row.label for table in new_tables for row in table.rows if row.key == "named-teamet"} == {"Bron"}
    assert snapshots.list_changed_tables(tables, new_tables) == []
    for taken in ("BRON", "teamet"):
        assert "Insatsen Bron har eller har haft det namnet" in office.describe(office.dialogue, name=taken).words
    assert "Skriv vad projektet heter" in office.describe(office.dialogue, name=" ").words


def test_a_project_cannot_take_a_granted_initiatives_name(office):
    granted, _ = create_financed_initiative(office.session, office.world)

    page = office.describe(office.team, name=granted.name.upper())

    assert (page.status_code, office.team.name) == (422, "Teamet")


def test_a_pasted_name_that_two_rows_have_is_asked_about(office):
    draft = office.write_budget(2017, {"Teamet": 320_000})
    office.describe(office.team, name="Lokalhyra")
    path, pasted = "/budget/2017/1/andra", "Lokalhyra\t330 000\nLokalhyra\t75 000"

    form = office.client.post(path, data=office.client.get(path).form() | {"do": "paste", "pasted": pasted}).form()

    assert [(form[f"new-{row}-name"], form[f"new-{row}-line"]) for row in (0, 1)] == [("Lokalhyra", "")] * 2
    assert office.client.post(path, data=form | {"do": "save"}).status_code == 422
    project = f"individual:{BudgetItem('individual', 'Lokalhyra').key}"
    office.client.post(path, data=form | {"do": "save", "new-0-line": project, "new-1-line": "rent"})
    office.session.expire_all()
    assert budgets.load_plan(office.session, draft).by_line() == {"individual": 330_000_00, "rent": 75_000_00}


def test_a_locked_budget_keeps_the_former_name_and_every_draft_gets_the_new_one(office):
    session = office.session
    adopted = office.write_budget(2017, {"Teamet": 320_000})
    outside_adoption.record_external_adoption(
        session, day=date(2016, 11, 25), reference="§ 4", **office.budget_args(adopted)
    )
    held = office.write_budget(2018, {"Teamet": 330_000})
    proposal.hold_open_version(session, actor=office.actor, year=2018)

    office.describe(office.team, name="Bron")

    assert read_budget(adopted) == ([("Teamet", 320_000)], ["Teamet"])
    assert read_budget(held) == ([("Teamet", 330_000)], ["Teamet"])
    proposal.release_held_version(session, actor=office.actor, budget_id=held.id)
    assert read_budget(held) == ([("Bron", 330_000)], ["Bron"])
    assert read_budget(budgeting.create_draft(session, actor=office.actor, year=2017)) == (
        [("Bron", 320_000)],
        ["Bron"],
    )


def test_books_and_budgets_that_use_the_former_name_find_the_project(office):
    session = office.session
    office.describe(office.team, name="Bron")

    # The firm has given it another number, so that only the name is left to go by.
    next_year = BOOKS.replace(b"2016", b"2017").replace(b"6 1", b"6 7").replace(b"201712", b"201701")
    import_sie_file(session, office.actor, date(2017, 1, 31), next_year)
    budget = office.write_budget(2017, {"Teamet": 320_000, "Bron": 5_000})

    assert read_budget(budget) == ([("Bron", 325_000)], ["Bron"])
    assert read_ledger(session, 2017).total(Measure.BOOKED, 2017, build_initiative_activity(office.team)) == 300_000_00
    assert sorted(row.name for row in queries.list_all_initiatives(session)) == ["Bron", "Dialogen"]
    plan = budgets.load_plan(session, budget)
    assert map_items_by_name(plan.amounts, plan.lines)["teamet"].name == "Bron"


def test_projects_are_described_and_reported_without_the_module_for_applications(office, new_client, sign_in):
    choose_features(office.session, actor=None, features=set(Feature) - {Feature.APPLICATIONS})

    def follow(page, text):
        [href] = set(page.tree.xpath("//a[starts-with(normalize-space(), $text)]/@href", text=text))
        return office.client.get(href, follow_redirects=True)

    listing = follow(follow(office.client.get("/oversikt"), "Ekonomi"), "Insatser")
    assert "Ansökningar" not in listing.words
    assert "Beviljat till" not in listing.words
    assert follow(follow(listing, "Teamet"), "Beskriv projektet").request.path == f"/insatser/{office.team.id}/mal"
    office.describe(office.team)
    assert follow(listing, "Teamet").tree.xpath(f"//a[starts-with(@href, '/insatser/{office.team.id}/rapporter/1')]")
    send_report(office.session, office.actor, office.team)
    lacks = build_statements(office.session, PaperKind.ANNUAL, 2016).lacks
    assert [lack.href for lack in lacks if "inte beskrivet" in lack.text] == [f"/insatser/{office.dialogue.id}"]
    sign_in(applicant := new_client(), Role.APPLICANT)
    assert (
        applicant.get("/insatser", follow_redirects=True).tree.xpath(
            "//nav[@aria-label='Huvudmeny']//a[@href='/insatser']"
        )
        == []
    )


def test_a_label_has_one_amount_when_a_project_is_booked_on_the_other_directions_account(office):
    office.describe(office.team, direction="structural")

    computed = build_statements(office.session, PaperKind.ANNUAL, 2016)

    tables = {table.key: table for table in computed.tables}
    assert read_rows(tables["note_2"])["Individinriktade insatser"] == 300_000
    assert read_rows(tables["directions"]) == {
        "Individinriktade insatser": 300_000,
        "Avgår: den del som är strukturövergripande": -300_000,
        "Summa individinriktat": 0,
        "Strukturövergripande insatser": 100_000,
        "Tillkommer: strukturövergripande på andra rader": 500_000,
        "Summa strukturövergripande": 600_000,
        "Summa insatser": 600_000,
    }
    assert [fault.text for fault in computed.faults if fault.rule == "ADD"] == []

    def build_earlier_table(individual, structural):
        ore = {"individual": individual, "structural": structural, "total": individual + structural}
        items = [Item("individual", "Individ"), Item("structural", "Struktur"), total_item("total", "Summa")]
        return build_amounts_table("directions", "Kostnad per inriktning", items, [Column("Utfall 2016", ore)])

    earlier = build_earlier_table(0, 600_000_00)
    assert [(fault.key, fault.stops) for fault in checks.check_sums([tables["note_2"], earlier])] == [
        ("ADD:directions.individual.0=note_2.individual.0:-30000000", True),
        ("ADD:directions.structural.0=note_2.structural.0:50000000", True),
    ]
    frozen = Frozen("Årsredovisning", "/", (earlier,))
    assert list(checks.check_frozen_is_current(frozen, computed.tables)) == []
    changed = replace(frozen, tables=(build_earlier_table(300_000_00, 300_000_00),))
    assert [fault.rule for fault in checks.check_frozen_is_current(changed, computed.tables)] == ["LAST"]


def read_years(budget):
    return {row.name or row.line: (row.ore // 100, row.next_ore // 100, row.last_ore // 100) for row in budget.lines}


def read_forecast(office, year):
    return read_ledger(office.session, year).total(Measure.FORECAST, year, build_initiative_activity(office.team))


def test_a_draft_remarks_on_an_ended_project_and_keeps_its_money_until_the_office_removes_it(office):
    draft = office.write_budget(2018, {"Teamet": 320_000, "Dialogen": 50_000})
    assert read_forecast(office, 2018) == 320_000_00

    office.describe(office.team, ends_on="2017-10-31")

    remark = "Projektet Teamet slutar den 31 oktober 2017, men har 320"
    assert read_years(draft)["Teamet"] == (320_000,) * 3
    assert read_forecast(office, 2018) == 0
    assert remark in office.client.get("/ekonomi/2018").words
    lacks = build_statements(office.session, PaperKind.PLAN, 2018).lacks
    assert [(lack.href, lack.stops) for lack in lacks if remark in lack.text] == [("/budget/2018", False)]

    office.describe(office.team, ends_on="2018-01-31")

    assert read_forecast(office, 2018) == 320_000_00
    page = office.client.get("/budget/2018")
    assert "slutar den 31 januari 2018, men har 320 000 kr för 2019 och 320 000 kr för 2020" in page.words
    [form] = page.tree.xpath("//form[.//input[@value='ta-bort-avslutade']]")
    office.client.post(form.get("action"), data={field.get("name"): field.get("value") for field in form.iter("input")})
    office.session.expire_all()
    assert read_years(draft) == {"Teamet": (320_000, 0, 0), "Dialogen": (50_000,) * 3}
    assert draft.reserved == ["Dialogen", "Teamet"]
    assert "slutar den" not in office.client.get("/budget/2018").words


def test_an_adopted_budget_keeps_an_ended_project_and_new_drafts_leave_it_out(office):
    session = office.session
    adopted = office.write_budget(2017, {"Teamet": 320_000})
    outside_adoption.record_external_adoption(
        session, day=date(2016, 11, 25), reference="§ 4", **office.budget_args(adopted)
    )
    office.describe(office.team, ends_on="2017-10-31")

    version = office.budget_args(adopted)["version"]
    office.client.post("/budget/2017/1", data={"do": "ta-bort-avslutade", "version": version})
    page = office.client.post("/budget/2018", follow_redirects=True)
    revision = budgeting.create_draft(session, actor=office.actor, year=2017)

    assert read_years(adopted) == {"Teamet": (320_000,) * 3}
    assert read_years(revision) == {"Teamet": (320_000, 0, 0)}
    assert read_years(budgets.find_open_version(session, 2018)) == {}
    assert "Medel till Teamet är inte med för åren efter slutdatum" in page.words


def test_its_page_has_every_year_with_money(office):
    adopted = office.write_budget(2017, {"Teamet": 320_000})
    outside_adoption.record_external_adoption(
        office.session, day=date(2016, 11, 25), reference="§ 4", **office.budget_args(adopted)
    )
    office.describe(office.team)

    words = office.client.get(f"/insatser/{office.team.id}").words

    assert "Prognos 2016 – 300 000 kr 300 000 kr 2017 320 000 kr – 320 000 kr" in words


def test_its_page_has_the_income_that_is_booked_on_it(office):
    with_income = BOOKS + b"#PSALDO 0 201612 3980 {6 1} -120000\n"
    import_sie_file(office.session, office.actor, date(2016, 12, 31), with_income)

    words = office.client.get(f"/insatser/{office.team.id}").words

    assert "Bokförda intäkter 2016 – 300 000 kr 300 000 kr 120 000 kr" in words


def test_the_office_creates_a_project_that_a_budget_then_finds_by_name(office):
    [path] = office.client.get("/insatser", follow_redirects=True).tree.xpath(
        "//a[normalize-space()='Skapa eget projekt']/@href"
    )

    def create(name, **values):
        values = DESCRIPTION | {"name": name, "direction": "structural"} | values
        return office.client.post(path, data=office.client.get(path).form() | values, follow_redirects=True)

    assert create("Felet", ends_on="2014-01-01").status_code == 422
    assert "Inget är budgeterat eller bokfört" in create("Bron").words
    assert create("BRON").status_code == 422
    assert create("Dialogen").request.path == f"/insatser/{office.dialogue.id}"
    office.session.expire_all()
    budget = office.write_budget(2017, {"Bron": 5_000})

    projects = {row.name: row for row in queries.list_all_initiatives(office.session)}
    assert sorted(projects) == ["Bron", "Dialogen", "Teamet"]
    assert (projects["Bron"].direction, projects["Bron"].case.heading) == ("structural", "Eget projekt: Bron")
    assert [row.activity_id for row in budget.lines] == [projects["Bron"].activity_id]


def hand_over_team(office, year):
    return standing_grants.hand_over_project(
        office.session, actor=office.actor, project=office.team, owner="Norrsele kommun", year=year
    )


def test_a_project_is_not_handed_over_from_a_year_that_it_has_reported_on(office):
    office.report_year()

    with refused(office.session, "initiative.reported_in"):
        hand_over_team(office, 2016)


def test_a_project_is_not_ended_before_a_year_that_it_has_reported_on(office):
    office.report_year()

    standing_grants.end_project_before(office.session, office.team, 2016)

    assert office.team.ends_on == date(2017, 12, 31)


def test_a_project_that_is_handed_over_in_its_first_year_leaves_its_start_and_case_to_the_grant(office):
    office.describe(office.team)
    case_id = office.team.case_id

    grant = hand_over_team(office, 2015)

    assert (grant.starts_on, grant.case.id) == (date(2015, 9, 1), case_id)
    assert (office.team.case, office.team.starts_on, office.team.ends_on) == (None, NO_DAY, NO_DAY)
