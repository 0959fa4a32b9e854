"""An applicant who gets a decision letter is not sent an extract too; others are."""

from datetime import time

import pytest

from app.decisions.extracts import queries, services
from app.decisions.extracts.domain import DeliveryMethod
from app.decisions.extracts.services import Choice
from app.funding.applications.domain.states import DecisionKind
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import board, cycle
from tests.factories.people import create_world
from tests.integration.decisions.after_meeting.page import map_rows


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


@pytest.fixture
def rejected(db_session, world, clock):
    """A rejected application whose § goes to the applicant by word and by name, and to others."""
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    reasons = "Insatsen ryms inte i ramen."
    board.enter_ruling(db_session, world, application, DecisionKind.REJECT, reasons=reasons)
    actor = cycle.office(world)
    cycle.read_every_decision(db_session, world, meeting)
    for paragraph in cycle.load_minutes_facts(db_session, meeting).paragraphs:
        if paragraph.case_id == application.case_id:
            paragraph_edits.save_paragraph(
                db_session,
                actor=actor,
                meeting=meeting,
                paragraph_id=paragraph.id,
                version=paragraph.version,
                heading=paragraph.heading,
                background=paragraph.background,
                notes=paragraph.notes,
                dispatch_to=f"Sökanden\n{application.organisation}\nLSG",
                confirmed=True,
            )
    open_and_close.close_meeting(db_session, actor=actor, meeting=meeting, closed_at=time(14))
    version = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=meeting)
    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)
    db_session.flush()
    return meeting, application


def test_an_applicant_with_a_decision_letter_is_shown_so_and_is_not_waited_for(db_session, world, rejected, as_user):
    meeting, application = rejected
    page = f"/sammantraden/{meeting.held_on}"
    office = as_user(world.director)

    assert [line.name for line in queries.list_waiting_recipients(db_session)] == ["LSG"]
    recipient = queries.list_recipients(db_session, meeting.id)[-1]
    after_meeting = office.get(f"{page}/efter")
    keys = {*map_rows(after_meeting, "klart-att-skicka"), *map_rows(after_meeting, "aterstar")}
    assert {key for key in keys if key.startswith(("letter", "agreement", "extract"))} == {
        f"letter-{application.id}",
        f"extract-{recipient.id}",
    }
    assert "Sökanden" not in office.get(f"{page}/expediering/skicka?p={recipient.paragraph.number}").words


def test_rule_a5_extract_of_a_rejection_explains_how_to_appeal(db_session, world, rejected, outbox):
    meeting, _ = rejected
    row = next(recipient for recipient in queries.list_recipients(db_session, meeting.id) if recipient.name == "LSG")

    services.send_extracts(
        db_session,
        actor=cycle.office(world),
        meeting_id=meeting.id,
        numbers=(row.paragraph.number,),
        choices=[Choice((row.id,), DeliveryMethod.MAIL, "lsg@alvby.example")],
    )

    (mail,) = outbox()
    assert "Så överklagar du\nBeslutet kan prövas genom laglighetsprövning" in mail.body
    assert "avslå" in mail.body
    assert queries.list_waiting_recipients(db_session) == []
