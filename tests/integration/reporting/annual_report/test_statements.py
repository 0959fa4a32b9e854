"""The unit of a document's tables, and books that were placed before placements had a line."""

from datetime import date

from app.finance.books import queries as book_queries
from app.finance.books import services as books
from app.finance.books.domain.outcome import LinePlacement
from app.finance.books.domain.states import AccountChart
from app.finance.statements import queries as statements
from app.finance.statements.domain import checks
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.domain.exhibits import iter_tables
from app.reporting.annual_report import queries, services
from app.reporting.annual_report.services import adoption, drafts
from tests.factories import year_documents as make
from tests.factories.books import sie
from tests.factories.statements import get_row_texts
from tests.integration.reporting.annual_report.conftest import REPORT

WITH_FUND = """
#KONTO 1820 Räntefond
#KONTO 8310 Ränta
#KONTO 8321 "Orealiserad vinst"
#IB 0 1820 500
#IB 0 2067 -500
#UB 0 1820 530
#UB 0 1930 7
#UB 0 2067 -500
#RES 0 8310 -7
#RES 0 8321 -30
"""


def test_tkr_is_frozen_with_the_document_and_inherited(office, db_session, world, director, refusal):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    office.post(f"{REPORT}/enhet", data={"unit": "tkr"})
    adoption.freeze_document(db_session, actor=director, document_id=document.id)

    frozen = [*iter_tables(queries.load_frozen_paper(document).chapters)]
    assert get_row_texts(frozen, "balance_requirement.total") == ["100", "–"]
    assert {table.columns[0] for table in frozen if table.key != "board"} == {"Belopp i tkr"}
    assert services.find_changes_since_freeze(db_session, document) is None
    assert refusal(drafts.choose_unit, document, in_thousands=False) == "frozen"
    assert drafts.create_document(db_session, actor=director, kind=PaperKind.ANNUAL, year=2017).in_thousands


def test_a_locked_delarsrapport_is_compared_with_the_books_of_its_own_period(db_session, world, director):
    make.import_books(db_session, world, month=8)
    document = make.create_written_document(db_session, world, PaperKind.INTERIM)
    adoption.freeze_document(db_session, actor=director, document_id=document.id)

    make.import_books(db_session, world, month=10, costs=950_000)
    assert statements.list_outdated_documents(db_session, 2016) == []

    make.import_books(db_session, world, month=8, costs=800_000)
    assert [fault.href for fault in statements.list_outdated_documents(db_session, 2016)] == [document.path]


def use_book(session, actor, content, ends_on, places=None):
    book = books.add_book(session, actor=actor, upload=books.parse_upload("bok.se", content))
    period = books.Period(ends_on, AccountChart.BAS, "")
    books.confirm_period(session, actor=actor, book=book, version=book.version_id, period=period)
    if book.new:
        places = book_queries.suggest_placements(session, book) | places
        books.place_accounts(session, actor=actor, book=book, version=book.version_id, places=places)
    books.use_book(session, actor=actor, book=book, version=book.version_id)
    return book


def test_a_fund_among_the_receivables_is_pointed_out_until_somebody_has_chosen(office, db_session, director):
    old_places = {"1820": LinePlacement("other_receivables"), "8321": LinePlacement("fin_income")}
    book = use_book(db_session, director, sie(WITH_FUND), date(2016, 12, 31), old_places)
    book.places_reviewed = False  # as the migration leaves it
    db_session.commit()
    address = f"{book.place}/konton"

    closing = statements.build_closing_statements(db_session, 2016)
    assert checks.Cells(closing.tables).value("balance_sheet.receivables") == 53_000
    assert [(fault.key, fault.stops) for fault in closing.faults] == [(f"PLACE:{address}:1820,8321", False)]
    page = office.get(address)
    assert "Förslag: ”Kortfristiga placeringar”" in page.words

    office.post(address, data=page.form() | {"rad-8321": "unrealised_gains"})
    assert statements.build_closing_statements(db_session, 2016).faults == ()
    later = use_book(db_session, director, sie(WITH_FUND, year=2017), date(2017, 1, 31))
    assert book_queries.load_placements(db_session, later)["1820"].line == "other_receivables"
    assert book_queries.list_placement_suggestions(db_session, later) == []

    line, section = (office.get(f"/bokforing/2016/rader/{key}") for key in ("rad-fin_income", "fin_income"))
    assert ("Summa 7,00" in line.words, "Summa 37,00" in section.words) == (True, True)
