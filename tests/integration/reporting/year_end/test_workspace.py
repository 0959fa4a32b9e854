"""Året, Bokslut and the auditor's page, with real books, budgets and payments."""

import io
from datetime import date

import pytest
from openpyxl import load_workbook

from app.devtools.bench import figures as bench_figures
from app.finance.books import queries as booked
from app.finance.books import services as books
from app.finance.books.domain.states import AccountChart, BookState
from app.finance.budget import services
from app.finance.statements import queries as statements
from app.finance.statements.domain.tables import EXHIBITS, PaperKind
from app.funding.payments.models import Payment
from app.kernel.core.actor import Role
from app.meetings.calendar import queries as calendar
from app.meetings.calendar import services as duties
from app.meetings.calendar.domain import NOT_OURS, DutyKind
from tests.factories import cycle, year_documents
from tests.factories.people import create_world
from tests.factories.statements import get_row_texts, replace_nbsp
from tests.support.snapshots import snapshot


@pytest.fixture
def office(db_session, clock):
    return cycle.office(create_world(db_session))


@pytest.fixture
def last_year(db_session, office):
    snapshot(bench_figures.seed_years)(db_session, office, range(2016, 2017), initiatives=2)


def get_page_text(client, path):
    return replace_nbsp(client.get(path, follow_redirects=True).words)


def import_and_confirm_books(session, office, text, ends_on):
    book = books.add_book(session, actor=office, upload=books.parse_upload("ny.se", text.encode()))
    period = books.Period(ends_on, AccountChart.BAS, "")
    books.confirm_period(session, actor=office, book=book, version=book.version_id, period=period)
    return book


@pytest.mark.usefixtures("last_year")
def test_year_page_defaults_to_year_whose_report_is_due(client, sign_in):
    sign_in(client, Role.DIRECTOR)
    page = client.get("/aret", follow_redirects=True)
    assert page.heading == "Årsöversikt 2016"
    assert "Skriv årsredovisningen" in page.words
    assert "började använda bokföringen för 2016" in page.words
    assert "Påbörja budgeten" not in page.words


@pytest.mark.usefixtures("last_year")
def test_the_board_sees_the_steps_and_the_tables_but_has_nothing_to_press(client, sign_in):
    sign_in(client, Role.REGULAR)
    page_text = get_page_text(client, "/aret/2016")
    assert "Årsredovisningen är inte påbörjad." in page_text
    assert "Skriv årsredovisningen" not in page_text
    assert "Händelser" not in page_text
    assert "Summorna går ihop" in get_page_text(client, "/aret/2016/bokslut")
    assert client.get("/aret/2016/revision").status_code == 403


def test_years_without_anything_say_so(client, sign_in, db_session, office):
    sign_in(client, Role.DIRECTOR)
    assert "Inget behöver göras före den 1 september 2017" in get_page_text(client, "/aret/2018")
    assert "Bokföringen för hela 2016 är inte inläst" in get_page_text(client, "/aret/2016/bokslut")
    assert "Inget har betalats" in get_page_text(client, "/aret/2016/revision")
    gone = ("1066", "99999/bokslut", "2016/bokslut.xlsx", "2016/revision/saldon.xlsx")
    assert {client.get(f"/aret/{path}").status_code for path in gone} == {404}
    import_and_confirm_books(db_session, office, "#FLAGGA 0\n#UB 0 1940 5\n#RES 0 3999 -5", date(2016, 12, 31))
    assert "är inläst, men den används inte ännu" in get_page_text(client, "/aret/2016/bokslut")


def test_not_applicable_mark_is_logged_once_and_can_be_undone(client, sign_in, db_session, office):
    sign_in(client, Role.DIRECTOR)
    for _ in range(2):
        page = client.post("/aret/2016/galler-inte/bokslut", follow_redirects=True)
    assert "Inget att göra" in page.words
    assert page.words.count("registrerade att det är gjort") == 1
    assert calendar.list_duties(db_session, 2017)[0].reference == NOT_OURS
    page = client.post("/aret/2016/galler-inte/arsredovisning/angra", follow_redirects=True)
    assert "Läs in bokföringen" in page.words

    done = {"year": 2017, "kind": DutyKind.ANNUAL_REPORT, "done_on": date(2017, 2, 1)}
    duties.mark_duty(db_session, actor=office, reference="§ 4", **done)
    services.create_draft(db_session, actor=office, year=2018)
    client.post("/aret/2016/galler-inte/arsredovisning/angra")
    assert calendar.list_duties(db_session, 2017)[0].reference == "§ 4"
    page = client.post("/aret/2018/galler-inte/plan", follow_redirects=True)
    assert "kan inte hoppas över" in page.words


@pytest.mark.usefixtures("last_year")
def test_the_checks_reach_the_page(client, sign_in, db_session, office):
    db_session.query(Payment).filter_by(id=1).one().struck_on = date(2017, 1, 2)
    import_and_confirm_books(db_session, office, "#FLAGGA 0\n#UB 0 1940 5\n#RES 0 3999 -5", date(2016, 12, 31))
    sign_in(client, Role.DIRECTOR)
    page_text = get_page_text(client, "/aret/2016/bokslut")
    assert "Bron 2016: 500 000 kr är bokfört, men 0 kr är utbetalt för 2016." in page_text
    assert "har saldo men ingen rad" in page_text
    assert "Visa avvikelserna" in get_page_text(client, "/aret/2016")


@pytest.mark.usefixtures("last_year")
def test_the_auditor_reads_balances_and_payments_and_gets_them_as_excel(client, sign_in):
    sign_in(client, Role.AUDITOR)
    page = client.get("/aret/2016/revision")
    assert "1930 Kassa och bank 16 000,00 17 000,00" in replace_nbsp(page.words)
    assert "Fyren 2016" in page.words
    assert not page.tree.xpath("//main//form")
    sheets = [
        len(load_workbook(io.BytesIO(client.get(f"/aret/2016/{path}").data)).sheetnames)
        for path in ("revision/saldon.xlsx", "bokslut.xlsx?del=notes", "bokslut.xlsx")
    ]
    assert sheets == [1, 5, 14]


@pytest.mark.both_databases
@pytest.mark.usefixtures("last_year")
def test_each_kind_of_document_gets_its_tables_and_fields(db_session, office):
    annual = statements.build_statements(db_session, PaperKind.ANNUAL, 2016)
    assert tuple(annual.exhibits) == EXHIBITS[PaperKind.ANNUAL]
    assert (annual.faults, replace_nbsp(annual.fields["resultat"].value)) == ((), "1 000 kr")
    assert [lack.text.partition(", så")[0] for lack in annual.lacks] == [
        "Panter och ansvarsförbindelser den 31 december 2016 är inte angivna.",
        "Panter och ansvarsförbindelser den 31 december 2015 är inte angivna.",
        "Bron 2016 saknar godkänd rapport för hela 2016",
        "Fyren 2016 saknar godkänd rapport för hela 2016",
    ]

    plan = statements.build_statements(db_session, PaperKind.PLAN, 2016)
    assert replace_nbsp(plan.fields["budget.insatser"].value) == "1 000 000 kr"
    (planned,) = plan.exhibits["planned"]
    assert "1 000 000 kr för 2016, 0 kr för 2017 och 0 kr för 2018" in replace_nbsp(planned)
    assert [lack.stops for lack in statements.build_statements(db_session, PaperKind.PLAN, 2018).lacks] == [True, False]

    assert statements.build_statements(db_session, PaperKind.INTERIM, 2017).fields["period"].value is None
    part = "#FLAGGA 0\n#IB 0 1930 900\n#IB 0 2067 -900\n"
    part += "#UB 0 1930 950\n#UB 0 2067 -900\n#RES 0 3980 -50"
    book = import_and_confirm_books(db_session, office, part, date(2017, 1, 31))
    books.use_book(db_session, actor=office, book=book, version=book.version_id)
    interim = statements.build_statements(db_session, PaperKind.INTERIM, 2017)
    assert interim.fields["period"].value == "1 januari–31 januari 2017"
    assert get_row_texts(interim.tables, "operating.result") == ["50", "1 000"]
    assert {fault.rule for fault in interim.faults} == {"ADD", "BOOKS"}

    bench_figures.adopt_budget(db_session, office, 2017, [])
    foreseen = statements.build_statements(db_session, PaperKind.INTERIM, 2017)
    assert replace_nbsp(foreseen.fields["prognos.intakter"].value) == "4 571 000 kr"


@pytest.mark.usefixtures("last_year")
def test_year_pages_query_count_does_not_grow_with_years(client, sign_in, db_session, office, counting):
    def count_queries_by_page():
        counts = {}
        for page_label, path in bench_figures.PAGES:
            client.get(path.format(year=2016))
            with counting() as statements_run:
                assert client.get(path.format(year=2016)).status_code == 200
            counts[page_label] = len(statements_run)
        return counts

    sign_in(client, Role.DIRECTOR)
    after_one = count_queries_by_page()
    bench_figures.seed_years(db_session, office, range(2007, 2016), initiatives=1)
    grown = {label: now - after_one[label] for label, now in count_queries_by_page().items() if now > after_one[label]}
    # These two also read last year's budget or file, which a first year does not have.
    assert grown.keys() <= {"the year's money in one table", "the year's books"}
    assert max(grown.values(), default=0) <= 2


@pytest.mark.usefixtures("clock")
def test_a_signed_report_leads_the_auditor_on_and_binds_next_years_column(client, sign_in, db_session):
    world = create_world(db_session)
    year_documents.create_signed_report(db_session, world)
    sign_in(client, Role.AUDITOR)
    assert "Gå till revisionen" in get_page_text(client, "/aret/2016")
    page = client.get("/aret/2016/revision")
    assert "§ 7 den 15 februari 2017" in replace_nbsp(page.words)
    (audit_url,) = page.tree.xpath("//a[.='Lämna revisionsberättelsen']/@href")
    assert client.get(audit_url).status_code == 200

    office = cycle.office(world)
    year_documents.import_books(db_session, world, costs=900_500)
    part = "#FLAGGA 0\n#UB 0 1930 50\n#RES 0 3010 -50"
    book = import_and_confirm_books(db_session, office, part, date(2017, 1, 31))
    books.use_book(db_session, actor=office, book=book, version=book.version_id)
    page_text = get_page_text(client, "/aret/2017/bokslut")
    assert "är nu 900 500 kr, men i den undertecknade årsredovisningen för 2016 står 900 000" in page_text
    sign_in(client, Role.DIRECTOR)
    assert "Skicka till revisorer och medlemmar" in get_page_text(client, "/aret/2016")


def test_rule_last_the_books_of_a_locked_report_stay_and_are_missed_if_gone(db_session, clock, client, sign_in):
    world = create_world(db_session)
    year_documents.create_frozen_report(db_session, world)
    year_documents.import_books(db_session, world, month=8)
    part, whole = booked.list_books(db_session)
    sign_in(client, world.director)

    def withdraw(book):
        return client.post(f"{book.place}/sluta-anvanda", data={"version": book.version_id})

    assert "Årsredovisning 2016 är låst och bygger på" in withdraw(whole).words
    whole.state = BookState.PLACED  # as an earlier version allowed
    pages = "/aret/2016", "/aret/2016/revision"
    assert all("används inte längre" in get_page_text(client, url) for url in pages)
    assert withdraw(part).status_code == 303
    assert all("används inte längre" in get_page_text(client, url) for url in pages)


def test_books_that_end_in_december_are_no_whole_year(db_session, clock):
    world = create_world(db_session)
    year_documents.import_books(db_session, world, 2015)
    year_documents.import_books(db_session, world, day=20)
    (table,) = statements.build_closing_statements(db_session, 2016).exhibits["income_statement"]
    assert (table.columns[1], table.columns[-1]) == ("1 jan–20 dec 2016", "Helår 2015")
