"""Ekonomi from real §§, payments, reports and books."""

import io
from datetime import date

import openpyxl
import pytest

from app.finance.activities.queries import list_projects
from app.finance.books import queries as books
from app.finance.books import services as bookkeeping
from app.finance.books.domain.states import AccountChart
from app.finance.budget import queries
from app.finance.ledger.queries import read_follow_up, read_ledger
from app.finance.statements.domain.tables import PaperKind
from app.finance.statements.queries import build_closing_statements, build_statements
from app.funding.ledger.domain.entries import Measure
from app.funding.payments import queries as payments
from app.funding.payments.services import adjustments
from app.funding.reports.services import accept_report
from app.funding.rulings.queries import frame as frame_queries
from app.reporting.year_end.queries.exports import build_export
from tests.factories.economy import KR, RENT, STAFF, create_financed_initiative
from tests.factories.reports import create_initiative, send_report

SIE = """#FLAGGA 0
#FORMAT PC8
#SIETYP 3
#RAR 0 {year}0101 {year}1231
#KONTO 1930 Bank
#KONTO 4010 "Individinriktade insatser"
#KONTO 5010 Lokalhyra
#KONTO 3980 "Driftbidrag från staten"
#DIM 6 Projekt
#OBJEKT 6 1 "{project}"
#UB 0 1930 48000
#RES 0 3980 -100000
#RES 0 4010 45000
#RES 0 5010 7000
#PSALDO 0 {year}06 4010 {{6 1}} 40000
#PSALDO 0 {year}06 5010 {{6 1}} 2000
"""


def import_books(desk, ends_on, project="Vägen vidare"):
    session, actor_kwarg = desk.session, {"actor": desk.actor}
    brought = bookkeeping.parse_upload("bok.se", SIE.format(year=ends_on.year, project=project).encode("cp437"))
    new_book = bookkeeping.add_book(session, upload=brought, **actor_kwarg)
    period = bookkeeping.Period(ends_on, AccountChart.BAS, new_book.dimension)
    bookkeeping.confirm_period(session, book=new_book, version=new_book.version_id, period=period, **actor_kwarg)
    places = books.suggest_placements(session, new_book)
    bookkeeping.place_accounts(session, book=new_book, version=new_book.version_id, places=places, **actor_kwarg)
    bookkeeping.use_book(session, book=new_book, version=new_book.version_id, **actor_kwarg)


@pytest.fixture
def initiative(desk, clock, sign_in):
    """Vägen vidare in August 2017: 100 000 kr granted, 50 000 paid and 5 000 given back."""
    financed_initiative, _ = create_financed_initiative(desk.session, desk.world)
    clock.stop("2017-08-10T12:00")
    sign_in(desk.client, desk.world.director)

    def entry():
        return adjustments.Adjustment(
            desk.actor, financed_initiative, payments.get_account_version(desk.session, financed_initiative), ""
        )

    paid = {STAFF: 40_000 * KR, RENT: 10_000 * KR}
    adjustments.record_earlier_payment(desk.session, entry(), amounts=paid, day=date(2017, 4, 3))
    adjustments.release_to_frame(desk.session, entry(), amounts={RENT: 5_000 * KR})
    return financed_initiative


def read_row_cells(page, label):
    rows = page.tree.xpath("//tr[not(td[@class='chart-bars'])]")
    row = next(table_row for table_row in rows if "".join(table_row[0].itertext()).strip() == label)
    return [" ".join("".join(cell.itertext()).split()) for cell in row[1:]]


@pytest.mark.both_databases
def test_every_amount_is_counted_once_and_opens_the_rows_that_it_is_the_sum_of(desk, initiative):
    desk.fill("/ansokningar/ram?ar=2017", ore="300 000")
    desk.share(2017, total="400 000")
    desk.fill(f"/bidrag/2017/medlemmar/{desk.ids[1]}", ore="100 000")
    desk.send("/budget/2017", {})
    desk.fill("/budget/2017/1/andra", {"rent-0": "12 000"})
    import_books(desk, date(2017, 6, 30))

    page = desk.client.get("/ekonomi")

    assert read_row_cells(page, "Vägen vidare") == ["95 000", "100 000", "5 000", "50 000", "42 000", "95 000", "0"]
    assert read_row_cells(page, "Lokalhyra") == ["12 000", "–", "–", "–", "5 000", "12 000", "7 000"]
    assert read_row_cells(page, "Summa insatser")[0::6] == ["300 000", "200 000"]
    assert read_row_cells(page, "Resultat")[4] == "48 000"
    assert frame_queries.load_frame_facts(desk.session).decided[2017] == 95_000 * KR
    opened = {}
    for link in page.tree.iterfind(".//td//a"):
        path, _, column = link.get("href").partition("#")
        if path not in opened:
            opened[path] = desk.client.get(path).tree
        last = opened[path].findall(f".//section[@id='{column}']//tr")[-1][-1]
        assert "".join(last.itertext()).strip() == f"{link.text}\xa0kr"
    assert len(opened) > 10
    content = desk.client.get("/ekonomi/2017/budgetuppfoljning.xlsx").data
    table, grounds = (list(sheet.values) for sheet in openpyxl.load_workbook(io.BytesIO(content)))
    assert ("Vägen vidare", 95_000, 100_000, 5_000, 50_000, 42_000, 95_000, 0) in table
    assert ("Vägen vidare", "Återfört", "Återföring till ramen", "2017-08-10", 5_000) in grounds
    assert desk.client.get("/ekonomi/2017/rader/audit").status_code == 404


def test_the_forecast_follows_the_reports_and_is_judged_a_year_later(desk, initiative, clock, sign_in):
    send_report(desk.session, desk.actor, initiative, {STAFF: 30_000 * KR}, accept=True)
    clock.stop("2018-02-20T12:00")
    row = send_report(desk.session, desk.actor, initiative, {STAFF: 40_000 * KR, RENT: 10_000 * KR})
    assert read_ledger(desk.session, 2017).by_initiative(Measure.FORECAST, 2017) == {initiative.id: 95_000 * KR}
    accept_report(desk.session, actor=desk.actor, initiative=initiative, number=row.number, version=row.version_id)
    forecast = read_ledger(desk.session, 2017).by_initiative(Measure.FORECAST, 2017)
    assert forecast == {initiative.id: 50_000 * KR}
    import_books(desk, date(2017, 12, 31))
    clock.stop("2018-08-20T12:00")
    sign_in(desk.client, desk.world.director)
    desk.send("/budget/2018", {})

    page_text = " ".join(desk.client.get("/ekonomi").words.split())

    assert "den 20 augusti 2017 blir prognosen för kostnaderna det året 95 000 kr" in page_text
    assert "Bokfört blev 52 000 kr. Prognosen var 43 000 kr eller 83 % för hög" in page_text
    assert desk.plan().by_line() == {"state": 100_000 * KR, "individual": 45_000 * KR, "rent": 7_000 * KR}
    assert queries.name_budget_using_line(desk.session, "rent") == "budgeten för 2018"
    assert queries.name_budget_using_line(desk.session, "audit") == ""


def test_a_forecast_is_not_judged_until_its_whole_year_is_booked(desk, initiative, clock):
    clock.stop("2018-08-20T12:00")
    import_books(desk, date(2017, 8, 31))
    assert read_follow_up(desk.session, 2018).sources.hindsight(2018) == ""

    import_books(desk, date(2017, 12, 31))
    verdict = read_follow_up(desk.session, 2018).sources.hindsight(2018)
    assert "Bokfört blev 52 000 kr" in " ".join(verdict.split())


def test_both_tables_compare_the_books_with_the_grant_on_their_last_day(desk, initiative):
    desk.draft(2017, "300 000")
    form = desk.client.get("/budget/2017/1/andra").form()
    (item,) = (item for item in desk.plan(2017).amounts if item.activity)
    desk.send("/budget/2017/1/andra", form | {item.field(0): ""})
    desk.enter(2017)
    import_books(desk, date(2017, 6, 30))  # 5 000 kr was returned in August

    (pace,) = read_follow_up(desk.session, 2017).pace.initiatives
    statements = build_statements(desk.session, PaperKind.INTERIM, 2017, signed=())

    budgets = {row.label: row.cells[1].value for row in statements.exhibits["costs"][0].table.rows}
    assert pace.allowed == budgets["Vägen vidare"] == 100_000 * KR
    assert sum(budgets.values()) == 2 * budgets["Summa insatser"]


def test_the_statements_of_the_page_do_not_grow_with_years_or_rows(desk, initiative, counting):
    def add(year):
        desk.share(year)
        desk.draft(year)
        desk.enter(year, day=f"{year - 1}-11-20")
        import_books(desk, date(year, 6, 30))
        for name in ("Ett", "Två"):
            create_initiative(desk.session, desk.actor, f"{name} {year}", year=year)

    def statements():
        desk.client.get("/ekonomi")
        with counting() as counted:
            desk.client.get("/ekonomi")
        return len(counted)

    add(2017)
    add(2016)
    few = statements()
    for year in (2015, 2014):
        add(year)
    for member in desk.ids[1:]:
        desk.fill(f"/bidrag/2017/medlemmar/{member}", ore="1")
    desk.draft(2017, rent="1", audit="2")
    desk.enter(2017, 2)

    assert statements() == few


def test_a_planned_row_is_joined_with_the_initiative_that_it_became_without_a_new_paragraph(desk, initiative):
    desk.draft(2017, frame="")
    planned = {"new-0-name": "Vägen", "new-0-line": "individual", "new-0-0": "90 000"}
    desk.fill("/budget/2017/1/andra", planned | {f"individual-{initiative.id}-0": ""})
    desk.enter(2017)
    page = desk.client.get("/ekonomi")
    assert read_row_cells(page, "Summa insatser")[5] == "185 000"
    (link,) = page.tree.xpath("//a[.='Slå ihop raderna']/@href")

    page = desk.send(link.partition("#")[0], {"same_as": f"initiative-{initiative.id}"})

    assert read_row_cells(page, "Summa insatser") == ["90 000", "100 000", "5 000", "50 000", "–", "95 000", "−5 000"]
    row = f"/ekonomi/2017/rader/individual-{initiative.id}"
    desk.send(row, desk.sent)
    assert desk.send(row, {"same_as": "Något annat"}).request.path == row
    assert read_row_cells(desk.send(row, {"same_as": ""}), "Summa insatser")[5] == "185 000"


def test_a_row_that_is_joined_with_a_project_in_the_books_is_one_row_everywhere(desk):
    desk.draft(2017, frame="")
    desk.fill("/budget/2017/1/andra", {"new-0-name": "Lotsen", "new-0-line": "individual", "new-0-0": "90 000"})
    desk.enter(2017)
    import_books(desk, date(2017, 1, 31))
    (row,) = {link.partition("#")[0] for link in desk.client.get("/ekonomi").tree.xpath("//tr[th='Lotsen']//a/@href")}
    (booked,) = (project for project in list_projects(desk.session) if project.name != "Lotsen")

    desk.send(row, {"same_as": booked.key})

    desk.session.expire_all()
    costs = next(table for table in build_closing_statements(desk.session, 2017).tables if table.key == "costs")
    assert [(row.label, row.cells[0].value, row.cells[1].value) for row in costs.rows[:-2]] == [
        ("Lotsen", 42_000 * KR, 90_000 * KR)
    ]
    values = build_export(desk.session, "finsam", 2017).parts[2].values
    assert {42_000 * KR, 90_000 * KR} <= {value.fact.value for value in values if value.fact}
    page = desk.send(row, desk.client.get(row).form(row) | {"same_as": ""})
    assert [read_row_cells(page, name)[3] for name in ("Lotsen", booked.name)] == ["–", "42 000"]


def test_revision_shows_changes_and_what_is_already_spent(desk, initiative):
    desk.draft(2017, rent="12 000")
    desk.enter(2017)
    import_books(desk, date(2017, 6, 30))

    page = desk.draft(2017, rent="100")

    assert read_row_cells(page, "Lokalhyra") == ["12 000", "100", "−11 900"]
    warning = "Lokalhyra har 100 kr i budgeten, men 5 000 kr är redan bokfört"
    assert warning in " ".join(desk.client.get("/budget/2017/2/beslut").words.split())


@pytest.mark.parametrize(
    ("ends_on", "source"),
    [
        (date(2016, 12, 31), ", enligt årets utfall."),
        (date(2016, 6, 30), ". Det är en prognos för 2016, gjord med bokföring till och med den 30 juni 2016."),
    ],
)
def test_draft_shows_projected_equity(desk, ends_on, source):
    import_books(desk, ends_on)

    page_text = " ".join(desk.draft(2017, frame="150 000", state="100 000", rent="").words.split())

    assert f"48 000 kr den 31 december 2016{source} Med budgeten" in page_text
    assert "blir det egna kapitalet −2 000 kr efter 2017" in page_text
    assert "tar det egna kapitalet slut 2017" in page_text


@pytest.mark.both_databases
def test_forecast_from_stale_page_shows_saved_value(desk, initiative):
    import_books(desk, date(2017, 6, 30))
    address = "/ekonomi/2017/rader/rent/prognos"
    older = desk.client.get("/ekonomi/2017/rader/rent").form(address)
    desk.send(address, older | {"ore": "80 000", "why": "Ny lokal"})
    page = desk.send(address, older | {"ore": "90 000", "why": "Höjd hyra"})
    assert "”Prognos för hela året” har ändrats till ”80 000”" in page.words
    assert read_row_cells(desk.send(address, page.form(address)), "Lokalhyra")[5] == "90 000"


def test_the_office_gives_a_row_a_forecast_of_its_own_and_takes_it_away(desk, initiative):
    import_books(desk, date(2017, 6, 30))
    address, why = "/ekonomi/2017/rader/rent/prognos", "Två halvår"
    assert "lägre än det bokförda" in desk.send(address, {"ore": "4 000", "why": why}).words
    assert "bygger på." in desk.send(address, {"ore": "10 000"}).words

    desk.send(address, {"ore": "10 000", "why": why})

    assert read_row_cells(desk.send(address, desk.sent), "Lokalhyra")[4:6] == ["5 000", "10 000"]
    assert len(queries.list_own_forecasts(desk.session, 2017)) == 1
    assert f"bedömning 2017-08-10: {why}" in desk.client.get("/ekonomi/2017/rader/rent").words
    desk.send(address, {})
    assert read_row_cells(desk.send(address, {}), "Lokalhyra")[5] == "5 000"
    assert desk.send("/ekonomi/2017/rader/kostnader/prognos", {}).status_code == 404


def test_a_forecast_that_is_only_what_is_booked_is_pointed_out_until_the_office_makes_its_own(desk):
    def read_warnings():
        desk.session.expire_all()
        closing = build_closing_statements(desk.session, 2017)
        (table,) = closing.exhibits["income_statement"]
        warnings = [lack.text for lack in closing.lacks if lack.href == "/ekonomi/2017"]
        assert all(warning in table.remark for warning in warnings)
        return warnings

    desk.draft(2017, state="300 000")
    desk.enter(2017)
    import_books(desk, date(2017, 1, 31))
    sentence = "Budget saknas för {}, så prognosen omfattar där bara det som hittills är bokfört."
    assert read_warnings() == [sentence.format("Vägen vidare och Lokalhyra")]

    desk.send("/ekonomi/2017/rader/rent/prognos", {"ore": "60 000", "why": "Hyran är 5 000 kr i månaden."})

    assert read_warnings() == [sentence.format("Vägen vidare")]
