"""Last year's text and the disclosures, from the first draft to the locked document."""

from datetime import date

from app.finance.statements.domain.tables import PaperKind
from app.funding.ledger.domain.activities import UNALLOCATED
from app.funding.ledger.domain.entries import Entry, Ledger, Stage
from app.kernel.database import audit_log
from app.reporting.annual_report.domain import commitments
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import adoption, drafts
from tests.factories import year_documents as make
from tests.integration.reporting.annual_report.conftest import REPORT
from tests.integration.reporting.annual_report.test_statements import use_book

LOCK, ANSWERS = f"{REPORT}/las", f"{REPORT}/avvikelser"


def begin_from_last_year(session, world, director):
    earlier = make.create_written_document(session, world, year=2015)
    return earlier, drafts.create_document(session, actor=director, kind=PaperKind.ANNUAL, year=2016)


def test_last_years_texts_are_shown_and_confirmed_with_one_tick(office, db_session, world, director, refusal):
    make.import_books(db_session, world)
    _, document = begin_from_last_year(db_session, world, director)
    carried = [section for section in document.sections if section.from_year]
    assert refusal(adoption.freeze_document, document) == "flawed"

    page = office.get(LOCK)
    assert "Om förväntad utveckling 2016." in page.words
    assert office.post(LOCK, data=page.form()).status_code == 422
    assert office.post(LOCK, data=page.form() | {"confirms_texts": "y"}).status_code == 303

    db_session.expire_all()
    assert (document.state, len(carried)) == (DocumentState.PROPOSED, 8)
    for section in carried:
        (entry,) = audit_log.list_entries(db_session, section)
        assert (section.from_year, entry.action, entry.user_id) == (None, "year_document.confirmed", director.user_id)


def test_a_deficit_is_answered_and_last_years_words_on_it_are_opened(office, db_session, world, director, refusal):
    make.import_books(db_session, world, costs=1_050_000)
    _, document = begin_from_last_year(db_session, world, director)
    assert "negativt för 2016 (−50 000 kr)" in office.get(LOCK).words

    office.post(ANSWERS, data=office.get(ANSWERS).form() | {"text": "Det regleras {{ar.nasta}}."})
    assert refusal(adoption.freeze_document, document, confirms_texts=True) == "flawed"
    make.write_section(db_session, world, document, "balance", "Det blev {{balanskravsresultat}}.")
    assert office.post(LOCK, data=office.get(LOCK).form() | {"confirms_texts": "y"}).status_code == 303

    assert "Årets underskott Det regleras 2017." in office.get(f"{REPORT}/text").words


def test_last_years_principles_are_offered_and_count_once_saved(office, db_session, world, director):
    equipment = b'\n#KONTO 1220 "Inventarier"\n#IB 0 1220 500\n#UB 0 1220 500\n#UB 0 2067 -500\n#IB 0 2067 -500'
    use_book(db_session, director, make.sie() + equipment, date(2016, 12, 31), {})
    earlier, document = begin_from_last_year(db_session, world, director)
    earlier.explanations = {"disclosure:valuation": "Till anskaffningsvärde."}
    db_session.flush()
    assert "nyttjandeperioden" in office.get(LOCK).words
    assert "anskaffningsvärde." not in office.get(f"{REPORT}/text").words

    office.post(ANSWERS, data=office.get(ANSWERS).form())

    db_session.expire_all()
    assert document.explanations == {"disclosure:valuation": "Till anskaffningsvärde."}


def test_grants_for_later_years_are_those_of_the_balance_day():
    def entry(stage, year, kronor, day):
        return Entry(stage, UNALLOCATED, year, 100 * kronor, day=day)

    autumn, balance_day, spring = date(2016, 10, 1), date(2016, 12, 31), date(2017, 2, 1)
    entries = [
        *(entry(Stage.GRANTED, year, kronor, autumn) for year, kronor in ((2016, 1), (2017, 500), (2018, 70))),
        entry(Stage.RETURNED, 2017, 100, autumn),
        entry(Stage.GRANTED, 2018, 9_000, spring),
    ]

    table = commitments.build_table(Ledger.on(entries, balance_day), balance_day)

    assert [(row.label, row.cells[0].text) for row in table.rows] == [
        ("För 2017", "400"),
        ("För 2018", "70"),
        ("Summa", "470"),
    ]
    assert commitments.build_table(Ledger.on(entries[:1], balance_day), balance_day) is None
