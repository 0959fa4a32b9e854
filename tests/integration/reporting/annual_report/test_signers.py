"""The final årsredovisning says who signed it, and prints only confirmed differences from the scan."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.models import PaperCheck
from app.meetings.minutes.services.attendance import RosterMark, set_attendance
from app.reporting.annual_report import queries
from app.reporting.annual_report.services import signing
from tests.factories import board, cycle
from tests.factories import year_documents as make

ADOPTED_ON = date(2017, 2, 15)
SIGNED = f"Skrev under {ADOPTED_ON} på papper"


def sign(session, director, document, users):
    person_ids = [user.person_id for user in users]
    signing.sign_on_paper(
        session, actor=director, document_id=document.id, person_ids=person_ids, day=ADOPTED_ON, file=make.SCAN
    )


def read_lines(file):
    return [(row["namn"], row["funktion"], row["undertecknat"]) for row in file.data["underskrifter"]]


def test_a_chair_who_signed_and_then_left_is_printed_as_signing(db_session, world, director, clock):
    document = make.create_adopted_report(db_session, world)
    for seat in db_session.scalars(select(Seat).filter_by(person_id=world.chair.person_id)):
        seat.valid_to = ADOPTED_ON
    clock.move(days=2)

    sign(db_session, director, document, world.board_users[:5])

    assert read_lines(document.frozen) == [("", "", "")] * 6
    assert read_lines(document.final)[0] == ("Bo Almqvist", "Ordförande", SIGNED)


def test_a_serving_substitute_signs_in_the_regulars_place(db_session, world, director):
    document = make.create_frozen_report(db_session, world)
    make.place_on_agenda(db_session, world, document)
    meeting = queries.find_deciding_meeting(db_session, document)
    board.summon_and_open(db_session, world, meeting)
    attendees = {row.person_id: row for row in cycle.load_minutes_facts(db_session, meeting).attendees}
    absent, substitute = (attendees[world.board_users[index].person_id] for index in (4, 9))
    marks = [RosterMark(absent.id, present=False), RosterMark(substitute.id, present=True, replaces_id=absent.id)]
    set_attendance(db_session, actor=director, meeting=meeting, marks=marks)
    cycle.freeze_and_sign.__wrapped__(db_session, world, cycle.close(db_session, world, meeting))

    sign(db_session, director, document, world.board_users[:4])
    assert [signer.name for signer in queries.list_awaited_signers(db_session, document)] == [absent.name]
    sign(db_session, director, document, [substitute])

    assert read_lines(document.final)[4:] == [(substitute.name, "Tjänstgörande ersättare", SIGNED)]
    assert signing.verify_signatures(db_session)[0].findings == ()


@pytest.mark.parametrize(("outcome", "confirmed_by"), [(Outcome.PARTLY, ""), (Outcome.DIFFERS, "Eva Ek")])
def test_only_a_confirmed_difference_is_printed(office, db_session, world, outcome, confirmed_by):
    document = make.create_adopted_report(db_session, world)
    make.sign_on_paper(db_session, world, document, slice(4))
    check = PaperCheck(
        scan_id=document.signatures[0].paper_id, outcome=outcome, paragraphs=[], confirmed_by=confirmed_by
    )
    db_session.add(check)

    make.sign_on_paper(db_session, world, document, slice(None))

    printed = document.final.data["underskrift"].partition("Underskrifter på papper: ")[2]
    assert printed == (check.sentence if confirmed_by else "")
    assert check.sentence in office.get(document.path).words
