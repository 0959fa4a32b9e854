"""What the public register shows, and what it never does."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.association.register.domain.records import Confidentiality, RecordDirection, RecordFacts
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.kernel.core.errors import DomainError
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.services import erase_record
from app.records.exposure.queries import list_exposures
from app.records.exposure.services.disclosure_check import run_check
from app.records.web_register import queries
from app.records.web_register.domain import PublicRow
from tests.factories import meetings

DAY = date(2017, 2, 15)
REVIEW = "/diarium/publikt/2017"
MARK = Confidentiality("28 kap. 1 § OSL", "Förbundet", DAY)


@pytest.fixture
def add_record(db_session, director):
    def add(content, counterpart="Anna Privat"):
        case = register_cases.open_case(db_session, actor=director, heading="Ärende")
        record = register_records.register_record(
            db_session,
            actor=director,
            case_id=case.id,
            content=content,
            direction=RecordDirection.IN,
            counterpart=counterpart,
        )
        db_session.flush()
        return record

    return add


def tick(office, *records):
    form = office.get(REVIEW).form() | {"record_ids": [record.id for record in records]}
    return office.post(REVIEW, data=form)


def test_public_register_is_off_until_turned_on(office, new_client, db_session, director, add_record):
    stranger = new_client()
    tick(office, add_record("Fråga om lokaler"))
    add_record("Klagomål")
    assert stranger.get("/publikt-diarium").status_code == 404
    assert office.get(f"{REVIEW}.xlsx").data[:2] == b"PK"

    charter = replace(settings_queries.get_charter(db_session), register_on_web=True)
    change_settings(db_session, actor=director, charter=charter)

    page = stranger.get("/publikt-diarium")
    assert page.headers["X-Robots-Tag"].startswith("noindex")
    is_shown = [words in page.text for words in ("Fråga om lokaler", "Klagomål", "Anna Privat")]
    assert is_shown == [True, False, False]
    assert "/publikt-diarium" in stranger.get("/beslut").text
    assert stranger.get("/publikt-diarium/2016").status_code == 404


def test_typed_words_wait_for_a_tick_and_only_organisations_are_named(office, db_session, world, add_record):
    member = world.members[0].name
    records = add_record("Yttrande", member), add_record("Brev")
    hidden = [PublicRow("2017/0002-1", DAY), PublicRow("2017/0001-1", DAY)]
    assert queries.list_public_rows(db_session, 2017) == hidden

    tick(office, *records)

    assert queries.list_public_rows(db_session, 2017) == [
        PublicRow("2017/0002-1", DAY, "Inkommen", "", "Brev"),
        PublicRow("2017/0001-1", DAY, "Inkommen", member, "Yttrande"),
    ]
    tick(office)
    assert queries.list_public_rows(db_session, 2017) == hidden


def test_a_mark_or_a_personnummer_beats_the_tick(office, db_session, director, add_record):
    in_case, itself, numbered = map(add_record, ("Ett", "Två", "Intyg 121212-1212"))
    tick(office, in_case, itself, numbered)

    register_marks.mark_case(db_session, actor=director, case_id=in_case.case_id, mark=MARK)
    register_marks.mark_case(db_session, actor=director, case_id=itself.case_id, serial=1, mark=MARK)

    rows = queries.list_public_rows(db_session, 2017)
    assert rows == [PublicRow(f"2017/000{serial}-1", DAY) for serial in (3, 2, 1)]


def test_a_tick_approves_only_the_words_that_the_page_showed(office, db_session, add_record):
    record = add_record("Brev")
    form = office.get(REVIEW).form() | {"record_ids": record.id}
    record.content = "Brev om Annas sjukdom"

    assert office.post(REVIEW, data=form).status_code == 422
    assert not record.is_public


def test_generated_record_text_is_public_without_review(db_session, world):
    meetings.send_summons(db_session, world, meetings.create_meeting(db_session, world))

    (row,) = queries.list_public_rows(db_session, 2017)

    assert (row.direction, row.counterpart, row.content[:8]) == ("Utgående", "", "Kallelse")


def test_a_correction_or_an_erasure_takes_the_words_off_the_web(office, db_session, director, add_record):
    corrected, erased = add_record("Brev"), add_record("Intyg")
    tick(office, corrected, erased)

    facts = RecordFacts(RecordDirection.IN, DAY, "Anna", "Brev om Anna")
    register_records.correct_record(db_session, actor=director, case_id=corrected.case_id, serial=1, facts=facts)
    ground = Ground(GroundKind.NOT_A_RECORD, "Annas intyg")
    erase_record(db_session, actor=director, record_id=erased.id, ground=ground)

    assert [row.content for row in queries.list_public_rows(db_session, 2017)] == ["Gallrad", ""]
    charter = replace(settings_queries.get_charter(db_session), register_on_web=True)
    change_settings(db_session, actor=director, charter=charter)
    organisation.get_association(db_session).email = "kansli@forbundet.example"
    links = [link.get("href") for link in office.get("/publikt-diarium").tree.iter("a")]
    assert [link[-11:] for link in links if "subject=" in link] == [corrected.number]


SECRET = "Fråga om Maja Lövgrens psykos"


@pytest.mark.both_databases
@pytest.mark.parametrize("is_on_web", [True, False])
def test_a_mark_hides_the_title_and_its_copy_and_reports_both(
    office, db_session, director, add_record, clock, is_on_web
):
    charter = replace(settings_queries.get_charter(db_session), register_on_web=is_on_web)
    change_settings(db_session, actor=director, charter=charter)
    records = letter, reply, _ = [add_record(title) for title in (SECRET, f"Svar: {SECRET}", "Fråga om lokaler")]
    tick(office, *records)
    register_records.register_decision(
        db_session, actor=director, case_id=letter.case_id, meeting_on=DAY, body_name="Styrelsen", paragraph_label="§ 5"
    )
    clock.move(days=14)
    later = date(2017, 3, 1)

    register_marks.mark_case(db_session, actor=director, case_id=letter.case_id, mark=replace(MARK, marked_on=later))

    assert {row.content for row in queries.list_public_rows(db_session, 2017)} == {"", "Fråga om lokaler"}
    db_session.commit()
    run_check()
    incidents = [(row.case_id, row.on_web_from, row.on_web_until) for row in list_exposures(db_session)]
    assert incidents == [(record.case_id, DAY, later) for record in (letter, reply) if is_on_web]


def test_a_title_with_confidential_words_is_not_approved(office, db_session, director, add_record):
    register_marks.mark_case(db_session, actor=director, case_id=add_record(SECRET).case_id, mark=MARK)
    reply, other = add_record(f"Svar: {SECRET}"), add_record("Fråga om lokaler")

    assert [tick(office, record).status_code for record in (reply, other)] == [422, 303]
    db_session.expire_all()
    facts = RecordFacts(RecordDirection.IN, DAY, "Anna Privat", SECRET)
    with pytest.raises(DomainError, match=r"registry\.secret_title"):
        register_records.correct_record(
            db_session, actor=director, case_id=other.case_id, serial=1, facts=facts, approves_title=True
        )
