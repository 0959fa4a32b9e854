"""The final årsredovisning says who signed it, and prints only confirmed differences from the scan."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.models import Seat
from app.documents.signed_papers.domain import Outcome
from app.documents.signed_papers.models import PaperCheck
from app.kernel.core.actor import Role
from app.kernel.jobs import worker
from app.meetings.minutes.services.attendance.roll_call import RosterMark, set_attendance
from app.reporting.annual_report import notifications, queries
from app.reporting.annual_report.services import signatures
from tests.factories import board, cycle
from tests.factories import year_documents as make

ADOPTED_ON = date(2017, 2, 15)
SIGNED = f"Skrev under {ADOPTED_ON} på papper"


def sign(session, director, document, users):
    person_ids = [user.person_id for user in users]
    signatures.sign_on_paper(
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


def test_an_ended_term_finishes_nothing_and_each_seat_gets_an_answer(as_user, db_session, world, director, clock):
    document = make.create_adopted_report(db_session, world)
    sign(db_session, director, document, world.board_users[:1])
    leavers, successor = world.board_users[1:5], world.board_users[9]
    for user in (*leavers, successor):
        seat = db_session.scalars(select(Seat).filter_by(person_id=user.person_id)).one()
        seat.valid_to = ADOPTED_ON
    vacated = db_session.scalars(select(Seat).filter_by(person_id=leavers[3].person_id)).one()
    same_place = {"body_id": vacated.body_id, "member_organisation_id": vacated.member_organisation_id}
    db_session.add(Seat(person_id=successor.person_id, role=Role.REGULAR, valid_from=date(2017, 2, 16), **same_place))
    clock.move(days=2)
    office = as_user(world.director)
    db_session.commit()
    worker.periodic_tasks(db_session)

    awaited = queries.list_awaited_signers(db_session, document)
    assert (document.final, len(awaited), sum(signer.has_left for signer in awaited)) == (None, 4, 3)
    asked = notifications.build_signature_request(db_session, document, awaited).people
    assert [name for name, _ in asked] == [successor.person.name]
    assert office.get("/oversikt/att-gora").tree.xpath(f"//a[@href='{document.path}#underskrifter']")

    sign(db_session, director, document, leavers[:2])
    office.post(f"{document.path}/skriver-inte-under", data={"person_id": leavers[2].person_id, "reason": "avgått"})
    office.post(f"{document.path}/fardigstall")
    db_session.expire_all()
    assert document.final is None
    sign(db_session, director, document, [successor])

    signers = (world.chair, *leavers[:2], successor)
    assert {name: text for name, _, text in read_lines(document.final)} == {
        **{user.person.name: SIGNED for user in signers},
        leavers[2].person.name: "Skriver inte under: avgått",
    }


def test_the_office_finishes_when_the_only_unsigned_seat_was_a_mistake(office, db_session, world, director):
    document = make.create_adopted_report(db_session, world)
    sign(db_session, director, document, world.board_users[:4])
    seat = db_session.scalars(select(Seat).filter_by(person_id=world.board_users[4].person_id)).one()
    seat.valid_to = date(2016, 12, 31)
    db_session.commit()
    worker.periodic_tasks(db_session)
    assert document.final is None

    for _first_and_second_click in range(2):
        office.post(f"{document.path}/fardigstall")

    db_session.expire_all()
    assert [text for _, _, text in read_lines(document.final)] == [SIGNED] * 4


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
    assert signatures.verify_signatures(db_session)[0].findings == ()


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
