"""Moving a record to another case, and cases that refer to each other."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register import queries
from app.association.register.domain.records import Confidentiality, RecordFacts
from app.association.register.models import CaseLink, Record
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import record_moves
from app.association.register.services import records as register_records
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_chain, audit_log, db
from app.records.erasure import services as erasure
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.domain.passages import Passage
from app.records.erasure.queries.hits import find_passage
from app.records.retention.domain.kinds import Disposable
from app.records.retention.domain.terms import Term
from app.records.retention.queries.due import list_due_items
from app.records.web_register.queries import list_rows
from app.site.search import wiring as search
from tests.factories import meetings, saved_mail
from tests.factories.applications import create_application
from tests.support import traces
from tests.support.emails import build_eml
from tests.support.races import overtaken

MESSAGE = build_eml("Rabarberprojektet", subject="Krusbärsfrågan", date="Fri, 10 Feb 2017 10:00:00 +0100")
MARK = Confidentiality("21 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))


@pytest.fixture
def cases(db_session, director):
    opened = [
        register_cases.open_case(db_session, actor=director, heading=name) for name in ("Lokalhyra", "Deltagarklagan")
    ]
    db_session.flush()
    return opened


@pytest.mark.both_databases
def test_a_moved_record_shows_in_both_cases_and_is_found_and_erased_in_the_new_one(
    db_session, office, director, cases, clock
):
    wrong, right = cases
    saved_mail.register(db_session, director, MESSAGE, wrong.id)
    register_records.register_record(db_session, actor=director, case_id=right.id, content="Anteckning")
    (before,) = queries.list_records(db_session, wrong.id)
    audit_chain.seal_new_rows(db_session)
    clock.move(minutes=5)
    address = f"/diarium/{wrong.id}/handling/1/flytta"

    assert [office.post(address, data={"case_id": to}).status_code for to in ("", wrong.id)] == [422, 422]
    assert [office.post(address, data={"case_id": right.id}).status_code for _ in range(2)] == [303, 303]

    _, after = queries.list_records(db_session, right.id)
    kept = ("direction", "dated", "counterpart", "content", "registered_at", "files", "days_late")
    assert [getattr(after, name) for name in kept] == [getattr(before, name) for name in kept]
    assert "1. Flyttad 2017-02-15 till handling 2017/0002-2" in office.get(f"/diarium/{wrong.id}").words
    assert "Flyttad 2017-02-15 från handling 2017/0001-1" in office.get(f"/diarium/{right.id}").words
    assert office.get(f"/diarium/{wrong.id}/handling/1/fil/{after.files[0].id}").status_code == 404
    assert {(row.case_number, row.serial) for row in list_rows(db_session, 2017)} == {(right.number, n) for n in (1, 2)}
    assert [row.late for row in queries.list_cases(db_session, queries.CaseFilter())] == [1, 0]
    db_session.commit()
    while search.read_files():
        pass
    assert "2017/0001" not in (found := office.get("/sok?q=krusbärsfrågan").words)
    assert "2017/0002-2" in found
    (group,) = find_passage(db_session, director, Passage("Rabarberprojektet")).groups
    assert [hit.file_case_id for hit in group.hits] == [right.id]

    erasure.erase_record(db_session, actor=director, record_id=after.id, ground=Ground(GroundKind.NOT_A_RECORD, "Fel"))
    db_session.commit()
    traces.assert_erased("Rabarberprojektet", "Krusbärsfrågan")


@pytest.mark.parametrize("serial", [None, 1], ids=["of the case", "of the record"])
def test_a_mark_goes_with_the_record_also_back_again(db_session, director, cases, serial):
    first, second = cases
    register_records.register_record(db_session, actor=director, case_id=first.id, content="Intyg")
    register_marks.mark_case(db_session, actor=director, case_id=first.id, serial=serial, mark=MARK)

    record_moves.move_record(db_session, actor=director, case_id=first.id, serial=1, to_case_id=second.id)
    record_moves.move_record(db_session, actor=director, case_id=second.id, serial=1, to_case_id=first.id)

    records = db_session.scalars(select(Record).order_by(Record.id))
    marks = [(record.number, record.confidentiality_provision) for record in records]
    assert marks == [("2017/0001-1", ""), ("2017/0002-1", ""), ("2017/0001-2", MARK.provision)]


def test_an_erased_record_is_neither_moved_nor_corrected_and_none_moves_to_its_own_case(db_session, director, cases):
    first, second = cases
    in_first = {"actor": director, "case_id": first.id}
    erased, plain = (
        register_records.register_record(db_session, **in_first, content=text) for text in ("Intyg", "Brev")
    )
    db_session.flush()
    erasure.erase_record(db_session, actor=director, record_id=erased.id, ground=Ground(GroundKind.NOT_A_RECORD, "Fel"))
    records_before = [queries.list_records(db_session, case.id) for case in cases]
    facts = RecordFacts(erased.direction, erased.dated, "Kommunen", "Intyg")

    for record, target, code in ((erased, second, "move_erased"), (plain, first, "same_case")):
        with pytest.raises(DomainError, match=code):
            record_moves.move_record(db_session, **in_first, serial=record.serial, to_case_id=target.id)
    with pytest.raises(DomainError, match="record_erased"):
        register_records.correct_record(db_session, **in_first, serial=erased.serial, facts=facts)

    assert [queries.list_records(db_session, case.id) for case in cases] == records_before


def test_a_record_that_two_move_at_once_is_moved_once(db_session, database_kind, director, cases):
    first, second = cases
    register_records.register_record(db_session, actor=director, case_id=first.id, content="Intyg")
    db_session.commit()

    def move():
        with db.new_transaction() as session:
            record_moves.move_record(session, actor=director, case_id=first.id, serial=1, to_case_id=second.id)

    if database_kind == "postgresql":
        with overtaken(move, at="loaded_as_persistent"), pytest.raises(DomainError, match="already_moved"):
            move()
    else:  # SQLite has one writer at a time
        move()
        with pytest.raises(NotFound):
            move()

    assert [row.content for row in queries.list_records(db_session, second.id)] == ["Intyg"]


def test_a_record_that_klubba_has_made_stays(db_session, world, office, director, cases):
    meeting = meetings.create_seed_meeting(db_session, world)
    meetings.send_summons(db_session, world, meeting)

    with pytest.raises(DomainError) as refusal:
        record_moves.move_record(db_session, actor=director, case_id=meeting.case_id, serial=1, to_case_id=cases[0].id)

    assert refusal.value.code == "registry.move_bound"
    record = saved_mail.register(db_session, director, build_eml(), meeting.case_id)
    offered = office.get(f"/diarium/{meeting.case_id}").tree.xpath("//main//a[contains(@href, '/flytta')]/@href")
    assert offered == [f"/diarium/{meeting.case_id}/handling/{record.serial}/flytta"]


@pytest.mark.both_databases
def test_a_link_shows_in_both_cases_but_only_the_number_of_a_secret_one(db_session, office, director, cases):
    plain, secret = cases
    register_marks.mark_case(db_session, actor=director, case_id=secret.id, mark=MARK)

    for case, other in (cases, cases[::-1]):
        assert office.post(f"/diarium/{case.id}/hanvisa", data={"case_id": other.id}).status_code == 303

    assert "2017/0001 Lokalhyra" in office.get(f"/diarium/{secret.id}").words
    page = office.get(f"/diarium/{plain.id}")
    assert ("2017/0002 Sekretess" in page.words, secret.heading in page.text) == (True, False)
    office.post(f"/diarium/{secret.id}/hanvisa/ta-bort", data={"other": plain.id})
    record_moves.unlink_cases(db_session, actor=director, case_id=plain.id, other_id=secret.id)  # twice is once
    assert db_session.scalars(select(CaseLink)).all() == []
    actions = [entry.action for entry in audit_log.list_entries(db_session, plain)]
    assert actions == ["registry.unlink_case", "registry.link_case", "registry.open_case"]


def test_a_link_does_not_keep_a_message_from_its_disposal(db_session, director, cases, clock):
    record = saved_mail.register(db_session, director, build_eml(files={"a.txt": b"a"}), cases[0].id)
    record_moves.link_cases(db_session, actor=director, case_id=cases[0].id, other_id=cases[1].id)
    register_cases.close_case(db_session, actor=director, case_id=cases[0].id)
    clock.move(days=4 * 365)

    due = list_due_items(db_session, Disposable.OTHER_CASES, Term(2, "Planen", date(2017, 1, 20)))

    assert [item.id for item in due] == [record.id]


def test_a_record_that_is_secret_through_an_earlier_application_is_marked_when_moved(
    db_session, world, director, cases, clock
):
    earlier = create_application(db_session, state=ApplicationState.REGISTERED)
    extension = create_application(db_session, state=ApplicationState.REGISTERED, extends_id=earlier.id)
    register_marks.mark_case(db_session, actor=director, case_id=earlier.case_id, mark=MARK)
    record = register_records.register_record(db_session, actor=director, case_id=extension.case_id, content="Intyg")
    clock.move(days=1)

    moved = record_moves.move_record(
        db_session, actor=director, case_id=extension.case_id, serial=record.serial, to_case_id=cases[0].id
    )

    mark = (moved.confidentiality_provision, moved.confidentiality_authority, moved.confidentiality_marked_on)
    assert mark == (MARK.provision, world.association.name, date(2017, 2, 16))
