"""Jäv, quorum, secrecy, appeals and rättelser of a § reach each change that was opened from it."""

from datetime import date, time

import pytest
from sqlalchemy import select

from app.decisions.matters.domain import QUORUM_INVARIANT, AppealCourse, AppealOutcome, DoubtKind, FindingKind
from app.decisions.matters.models import DecisionFinding
from app.decisions.matters.queries import appeals as appeal_queries
from app.decisions.matters.queries import list_unconfirmed
from app.decisions.matters.queries.findings import list_open
from app.decisions.matters.services import appeals, audit
from app.funding.applications.queries.doubts import list_doubts
from app.funding.rulings.services import letters
from app.kernel.core import clock as klubba_clock
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.meetings.agenda.models import WaitingMatter
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from tests.factories import board, cycle, grants
from tests.factories.decisions import countersign_correction
from tests.factories.grants import find_last_application, import_grant, sign_in_words
from tests.factories.meetings import create_meeting
from tests.integration.funding.casework.test_board_initiative import confirm, list_held, open_form
from tests.support.clicks import Visitor

ENDS = {"Fyren": "2017-06-30", "Lotsen": "2017-08-31"}
CLAUSES = [f"förlänga projekttiden för {name} till {day}" for name, day in ENDS.items()]


@pytest.fixture
def running(db_session, world):
    return {name: import_grant(db_session, world, name, {2017: 90_000}) for name in ENDS}


def state(session, office, initiative, paragraph, ends_on=None):
    open_form(office, initiative, paragraph).submit("Lämna för bekräftelse", ends_on=ends_on or ENDS[initiative.name])
    return find_last_application(session)


@pytest.fixture
def carried_out(db_session, world, office, as_user, running):
    meeting, paragraph = sign_in_words(db_session, world, "Mer tid", *CLAUSES)
    made = []
    for initiative in running.values():
        made.append(state(db_session, office, initiative, paragraph))
        confirm(as_user(world.chair))
    return meeting, paragraph, made


def list_kinds(session, made):
    return [[doubt.kind for doubt in list_doubts(session, [change.id])] for change in made]


def test_a_person_who_was_recused_in_the_paragraph_cannot_confirm(db_session, world, office, as_user, running):
    meeting, recused = create_meeting(db_session, world), world.board_users[3]
    item = grants.add_typed_item(db_session, world, meeting, "Mer tid", CLAUSES)
    board.summon_and_open(db_session, world, meeting)
    paragraph = db_session.scalars(select(Paragraph).filter_by(agenda_item_id=item.id)).one()
    about = {"actor": cycle.office(world), "meeting": meeting}
    attendees = cycle.load_minutes_facts(db_session, meeting).attendees
    attendance_id = next(row.id for row in attendees if row.person_id == recused.person_id)
    span = {"from_paragraph_id": paragraph.id, "to_paragraph_id": paragraph.id}
    presence_changes.recuse(db_session, attendance_id=attendance_id, **span, **about)
    cycle.read_every_decision(db_session, world, meeting)
    close_meeting(db_session, closed_at=time(14), **about)
    cycle.freeze_and_sign(db_session, world, meeting)
    change = state(db_session, office, running["Fyren"], paragraph)
    (row,) = list_unconfirmed(db_session)
    address = f"/sammantraden/beslut/arende/{row.case_id}/{row.record_id}/bekrafta"

    for client in (as_user(recused), office):  # nor can she who stated it
        client.post(address, data={"ruling": row.id})
        assert change.outcome is None

    confirm(as_user(world.chair))
    assert change.outcome is not None


def test_a_missing_quorum_holds_every_letter(db_session, world, carried_out):
    _, paragraph, made = carried_out
    texts = dict.fromkeys(("key", "sentence", "case_number", "title", "reference"), "x")
    finding = {"kind": FindingKind.VIOLATION, "invariant": QUORUM_INVARIANT, "found_at": klubba_clock.now()}
    db_session.add(DecisionFinding(paragraph_id=paragraph.id, **finding, **texts))
    db_session.flush()

    assert list_kinds(db_session, made) == [[DoubtKind.FINDING]] * 2
    with pytest.raises(DomainError, match=r"decision\.in_doubt"):
        letters.send_letter(db_session, actor=cycle.office(world), application_id=made[0].id)


def test_a_secret_paragraph_makes_its_changes_secret(db_session, world, office, running):
    meeting = create_meeting(db_session, world)
    item = grants.add_typed_item(db_session, world, meeting, "Mer tid", CLAUSES)
    item.secrecy = "OSL 26 kap. 1 §"
    grants.hold_and_sign(db_session, world, meeting)
    paragraph = db_session.scalars(select(Paragraph).filter_by(agenda_item_id=item.id)).one()

    change = state(db_session, office, running["Fyren"], paragraph)

    (row,) = list_unconfirmed(db_session)
    assert secrecy.list_grounds(db_session, change)
    assert secrecy.list_grounds_of(db_session, "record", row.record_id)
    assert not secrecy.list_grounds(db_session, running["Fyren"].application)


def test_a_stay_holds_and_an_annulment_brings_back_each_case(db_session, world, carried_out, clock):
    meeting, paragraph, made = carried_out
    clock.stop("2017-04-03T12:00")
    actor, day = cycle.office(world), date(2017, 3, 1)
    decision = next(
        row for row in appeal_queries.list_signed_paragraphs(db_session, meeting) if row.key == paragraph.id
    )
    appeal = appeals.record_appeal(db_session, actor=actor, decision=decision, course=AppealCourse(day, ""))

    def update(**values):
        appeals.update_appeal(db_session, actor=actor, appeal_id=appeal.id, course=AppealCourse(day, "", **values))
        db_session.flush()

    def list_remedies():
        return sorted(row.case_id for row in db_session.scalars(select(WaitingMatter)) if row.waits)

    update(stayed_on=day)
    assert all(doubt.holds and doubt.is_from_court for change in made for doubt in list_doubts(db_session, [change.id]))
    assert list(map(len, list_kinds(db_session, made))) == [1, 1]
    update(outcome=AppealOutcome.ANNULLED, final_on=day)
    appeals.bring_back_to_board(db_session, actor=actor, appeal_id=appeal.id)
    assert list_remedies() == [change.case_id for change in made]
    assert appeal_queries.list_awaiting_remedy(db_session) == []
    assert all(appeal_queries.has_annulled_decision(db_session, change.case_id) for change in made)
    update(outcome=AppealOutcome.REJECTED, final_on=day)
    assert (list_remedies(), list_kinds(db_session, made)) == ([], [[], []])


def test_a_correction_holds_every_change_and_then_reopens_the_one_that_it_concerns(
    db_session, world, office, as_user, running, carried_out
):
    meeting, paragraph, made = carried_out
    first = made[0]
    Visitor(office, f"/ansokningar/{first.id}/beslutsmeddelande").submit("Låt besluts").submit("Registrera brevet")

    sha256 = grants.propose_new_words(db_session, world, meeting, paragraph, "2017-06-30", "2017-07-31")
    assert list_kinds(db_session, made) == [[DoubtKind.CORRECTION]] * 2
    countersign_correction(db_session, world, meeting, paragraph.number, sha256)

    assert [row.case_id for row in list_open(db_session)] == [first.case_id]
    assert list_held(db_session, running) == ["Fyren"]
    clerk = Visitor(office, "/").follow("Kontrollera beslutet").follow("Ändra enligt paragrafen")
    clerk.submit("Lämna för bekräftelse", ends_on="2017-07-31")
    confirm(as_user(world.chair))
    assert find_last_application(db_session).ends_on == date(2017, 7, 31)
    assert audit.list_findings(db_session) == list_open(db_session) == []


def test_a_change_that_was_stated_before_a_correction_is_not_confirmed(db_session, world, office, as_user, running):
    meeting, paragraph = sign_in_words(db_session, world, "Mer tid", *CLAUSES)
    change = state(db_session, office, running["Fyren"], paragraph)
    grants.correct_words(db_session, world, meeting, paragraph, "2017-06-30", "2017-07-31")

    confirm(as_user(world.chair))
    assert change.outcome is None

    clerk = Visitor(office, f"/ansokningar/{change.id}").follow("Rätta eller ta bort")
    clerk.submit("Lämna för bekräftelse", ends_on="2017-07-31")
    confirm(as_user(world.chair))
    assert letters.get_decision_and_letter(db_session, change)[1]["beslut"] == [CLAUSES[0].replace("06-30", "07-31")]
    assert list_held(db_session, running) == ["Lotsen"]


def test_a_correction_raises_a_closed_finding_again_and_follows_a_corrected_name(db_session, world, office, running):
    meeting, paragraph = sign_in_words(db_session, world, "Mer tid", CLAUSES[0])
    Visitor(office, "/").follow("Kontrollera beslutet").submit("Avsluta med", note="Fel namn.")

    grants.correct_words(db_session, world, meeting, paragraph, "Fyren", "Lotsen")

    assert list_held(db_session, running) == ["Lotsen"]
    assert [each.case_id for each in audit.list_findings(db_session)] == [running["Lotsen"].case_id]
