"""A text is asked for again when the figures that it was written for have changed."""

import os
import random
from datetime import date

import pytest

from app.finance.books import queries as book_queries
from app.finance.books import services as books
from app.finance.books.domain.outcome import Contingencies
from app.kernel.database import audit_log
from app.reporting.annual_report import services
from app.reporting.annual_report.domain.disclosures import DEFICIT
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import adoption, drafts
from tests.factories import year_documents as make
from tests.integration.reporting.annual_report.conftest import REPORT
from tests.integration.reporting.annual_report.test_statements import use_book

LOCK, ANSWERS, YEAR_END = f"{REPORT}/las", f"{REPORT}/avvikelser", date(2016, 12, 31)


def enter_liability(session, director, kronor):
    record = book_queries.find_latest_contingency_record(session, YEAR_END)
    amounts = Contingencies(other_obligations=100 * kronor)
    version = record.version_id if record else 0
    books.save_contingencies(session, actor=director, day=YEAR_END, version=version, amounts=amounts)


def get_section(document, key):
    return next(section for section in document.sections if section.key == key)


def unlock(session, director, document):
    if document.state is DocumentState.PROPOSED:
        adoption.reopen_document(session, actor=director, document_id=document.id)


def save_or_confirm(session, director, document, key, text):
    document_args = {"actor": director, "document_id": document.id}
    if key == DEFICIT:
        drafts.explain_check(session, **document_args, key=key, text=text or document.explanations[key])
    else:
        section = get_section(document, key)
        values = {"section_id": section.id, "version": section.version_id, "heading": section.heading}
        drafts.save_section(session, **document_args, **values, text=text or section.text, read_through=not text)


def list_outdated(session, document):
    session.expire_all()
    return [*services.build_draft(session, document, annexes=False).outdated_texts]


def test_an_answer_about_another_deficit_is_shown_with_both_amounts(office, db_session, world, director):
    make.import_books(db_session, world, costs=1_442_715)
    document = make.create_written_document(db_session, world)
    office.post(ANSWERS, data=office.get(ANSWERS).form() | {"text": "Underskottet på 442 715 kr återställs."})
    make.import_books(db_session, world)
    make.import_books(db_session, world, costs=1_962_715)

    page, change = office.get(LOCK), "har ändrats från −442 715 kr till −962 715 kr."
    assert f"{change} Underskottet på 442 715 kr återställs." in page.words
    assert office.post(LOCK, data=page.form()).status_code == 422
    answers = office.get(ANSWERS)
    assert change in answers.words
    office.post(ANSWERS, data=answers.form())
    assert list_outdated(db_session, document) == ["balance"]

    assert office.post(LOCK, data=office.get(LOCK).form() | {"confirms_texts": "y"}).status_code == 303
    entry = audit_log.list_entries(db_session, get_section(document, "balance"))[0]
    assert (entry.action, entry.user_id) == ("year_document.confirmed", director.user_id)


def test_a_liability_and_a_gain_reopen_the_sections_that_deny_them(office, db_session, world, director):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    make.write_section(db_session, world, document, "pledges", "Inga panter eller ansvarsförbindelser.")
    enter_liability(db_session, director, 0)
    drafts.choose_unit(db_session, actor=director, document_id=document.id, in_thousands=True)
    assert list_outdated(db_session, document) == []

    enter_liability(db_session, director, 250_000)
    gain = b'\n#KONTO 3973 "Vinst vid avyttring"\n#RES 0 3973 -500\n#RES 0 3010 -999500'
    use_book(db_session, director, make.sie().replace(b"#RES 0 3010 -1000000\n", b"") + gain, YEAR_END, {})
    assert list_outdated(db_session, document) == ["balance", "pledges"]
    assert office.get(REPORT).words.count("Nya siffror") == 2

    address = f"{REPORT}/avsnitt/{get_section(document, 'pledges').id}"
    page = office.get(address)
    assert "är nu 250 000 kr." in page.words
    office.post(address, data=page.form() | {"heading": "Panter", "do": "save"})
    assert list_outdated(db_session, document) == ["balance", "pledges"]
    office.post(address, data=office.get(address).form() | {"do": "next"})
    assert list_outdated(db_session, document) == ["balance"]

    document.confirmed_figures = None  # as the upgrade leaves it
    db_session.flush()
    assert list_outdated(db_session, document) == []


def test_a_correction_asks_about_the_texts_of_the_adopted_version(db_session, world, director):
    original = make.create_adopted_report(db_session, world)
    make.import_books(db_session, world, costs=950_000)

    correction = drafts.begin_correction(db_session, actor=director, document_id=original.id, reason="En faktura.")

    assert list_outdated(db_session, correction) == ["events", "balance"]


def test_every_text_is_asked_for_when_a_surplus_becomes_a_deficit(office, db_session, world, director):
    make.import_books(db_session, world)
    document = make.create_written_document(db_session, world)
    document_args = {"actor": director, "document_id": document.id}
    own = drafts.add_section(db_session, **document_args, heading="Tack", level=1, after_id=document.sections[0].id)
    make.write_section(db_session, world, document, "", "Årets överskott är {{resultat}}.")
    check = services.build_draft(db_session, document).checks[0]
    drafts.explain_check(db_session, **document_args, key=check.key, text="Det gör inget, för året gav överskott.")

    make.import_books(db_session, world, costs=950_000)
    assert list_outdated(db_session, document) == [f"section:{own.id}", "balance"]
    assert "Fältet {{resultat}} är nu 50 000 kr. Årets överskott är 50 000 kr." in office.get(LOCK).words

    make.import_books(db_session, world, costs=1_001_000)
    written = sum(bool(section.text) for section in document.sections) + 1
    assert len(list_outdated(db_session, document)) == written
    assert "Resultatet är nu negativt. Ändra förklaringen" in office.get(ANSWERS).words
    drafts.explain_check(db_session, **document_args, key=check.key, text="Det gör inget.")
    assert len(list_outdated(db_session, document)) == written - 1


def test_a_page_with_older_figures_confirms_nothing(office, db_session, world):
    make.import_books(db_session, world, costs=1_100_000)
    document = make.create_written_document(db_session, world)
    addresses = [f"{REPORT}/avsnitt/{get_section(document, key).id}" for key in ("foreword", "balance")]
    foreword, balance, answer = (office.get(address).form() for address in (*addresses, ANSWERS))
    make.import_books(db_session, world, costs=1_200_000)

    office.post(addresses[0], data=foreword | {"text": "Underskottet var litet.", "do": "save"})
    office.post(addresses[1], data=balance | {"do": "next"})
    office.post(ANSWERS, data=answer | {"text": "Det återställs nästa år."})

    assert list_outdated(db_session, document) == ["foreword", "balance", DEFICIT]
    assert get_section(document, "foreword").text == "Underskottet var litet."
    page = office.get(addresses[0])
    assert "Texten sparades på en sida som visade äldre siffror." in page.words
    office.post(addresses[0], data=page.form() | {"do": "next"})
    assert list_outdated(db_session, document) == ["balance", DEFICIT]


def test_a_correction_remembers_the_figures_of_an_own_section(db_session, world, director):
    make.import_books(db_session, world)
    original = make.create_written_document(db_session, world)
    document_args = {"actor": director, "document_id": original.id}
    drafts.add_section(db_session, **document_args, heading="Tack", level=1, after_id=original.sections[0].id)
    make.write_section(db_session, world, original, "", "Kostnaderna var låga, {{kostnader}}.")
    adoption.freeze_document(db_session, **document_args)
    make.place_on_agenda(db_session, world, original)
    make.decide(db_session, original)
    make.import_books(db_session, world, costs=950_000)

    correction = drafts.begin_correction(db_session, **document_args, reason="En faktura.")

    assert list_outdated(db_session, correction) == [f"section:{get_section(correction, '').id}", "balance"]


@pytest.mark.parametrize("seed", range(int(os.environ.get("KLUBBA_TEXT_SEEDS", "1"))))
def test_no_text_is_locked_with_other_figures_than_it_was_confirmed_for(db_session, world, director, refusal, seed):
    """The model knows only what was entered. A lock without the tick must succeed exactly when it has no doubt."""
    chance, entered = random.Random(seed), {"costs": 1_100_000, "liability": 0}
    concerns = dict.fromkeys(["balance", "income_statement", DEFICIT, "events"], "costs") | {"pledges": "liability"}
    make.import_books(db_session, world, costs=entered["costs"])
    document = make.create_written_document(db_session, world)
    document_args, confirmed_for, outcomes = {"actor": director, "document_id": document.id}, {}, set()

    keys = sorted({*concerns, *(section.key for section in document.sections if section.text)})

    def list_printed():
        return [key for key in keys if key != DEFICIT or entered["costs"] > 1_000_000]

    def get_facts(key):
        return entered.get(concerns.get(key)), entered["costs"] > 1_000_000

    def write(key, text=None):
        save_or_confirm(db_session, director, document, key, text and text + " {{resultat}}" * (key == "events"))
        confirmed_for[key] = get_facts(key)

    for key in keys:
        write(key, "Först.")
    for number, step in enumerate(chance.sample(["import", "liability", "edit", "confirm", "lock"] * 5, 25)):
        if step == "import":
            entered["costs"] = chance.choice([*sorted({900_000, 1_100_000, 1_200_000} - {entered["costs"]})])
            use_book(db_session, director, make.sie(costs=entered["costs"]) + b"\n" * (number + 1), YEAR_END, {})
        elif step == "liability":
            entered["liability"] = chance.choice([0, 250_000])
            enter_liability(db_session, director, entered["liability"])
        else:
            unlock(db_session, director, document)
            if step != "lock":
                write(chance.choice(list_printed()), f"Text {number}." if step == "edit" else None)
                continue
            doubted = {key for key in list_printed() if confirmed_for[key] != get_facts(key)}
            assert set(list_outdated(db_session, document)) == doubted
            if doubted:
                assert refusal(adoption.freeze_document, document) == "flawed"
            adoption.freeze_document(db_session, **document_args, confirms_texts=bool(doubted))
            confirmed_for |= {key: get_facts(key) for key in doubted}
            outcomes.add(bool(doubted))
    assert seed or outcomes == {False, True}
