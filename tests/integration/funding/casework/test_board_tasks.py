"""What the board's decisions ask of the office, and how many statements the pages take."""

from __future__ import annotations

import pytest

from app.funding.agreements import services
from app.funding.applications.domain import ApplicationState, DecisionKind
from app.funding.casework.routes.tasks import list_handling_tasks, list_post_decision_tasks
from app.funding.rulings.services import letters
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from tests.factories import board, cycle, decisions, earlier_release
from tests.factories.applications import create_application
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-15T12:00")
    return create_world(db_session)


def _texts(app, session, actor, of=list_post_decision_tasks) -> list[str]:
    with app.test_request_context():
        return [task.text for task in of(session, actor, kernel_clock.today())]


def test_each_step_before_the_board_waits_in_turn(app, db_session, world):
    def texts() -> list[str]:
        return _texts(app, db_session, cycle.office(world), list_handling_tasks)

    application = board.ready(db_session, world)
    assert texts() == ["Skriv förslag till beslut om ansökan Vägen vidare"]
    board.propose(db_session, world, application)
    assert texts() == ["Lägg ansökan Vägen vidare på dagordningen"]
    board.placed(db_session, world, application)
    create_application(db_session)  # an applicant's own draft
    assert texts() == []
    create_application(db_session, answers={}, on_paper=True)
    create_application(db_session, state=ApplicationState.REGISTERED)
    assert set(texts()) == {
        "Registrera resten av ansökan utan namn",
        "Lämna ansökan Vägen vidare till beredning",
    }


def test_each_step_after_the_board_waits_in_turn(app, db_session, world):
    actor = cycle.office(world)
    application = board.ready(db_session, world)
    assert _texts(app, db_session, actor) == []
    meeting = board.opened(db_session, world, board.placed(db_session, world, application))
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, ["bevilja"])
    (text,) = _texts(app, db_session, actor)
    assert text.startswith("Ange beslutet i § ")
    grant = board.ruling(db_session, application)
    decisions.state_and_confirm(db_session, world, application.case_id, grant)
    assert _texts(app, db_session, actor) == [
        "Skicka beslutsmeddelandet om Vägen vidare",
        "Skriv överenskommelsen om Vägen vidare",
    ]
    letters.send_letter(db_session, actor=actor, application_id=application.id)
    services.begin_agreement(db_session, actor=actor, application_id=application.id)
    assert _texts(app, db_session, actor) == ["Skriv överenskommelsen om Vägen vidare"]  # a draft
    assert _texts(app, db_session, world.actor(world.chair, Role.CHAIR)) == []


def test_what_is_rejected_needs_a_letter_and_no_agreement(app, db_session, world):
    board.decided(db_session, world, DecisionKind.REJECT, reasons="Medel saknas.")
    assert _texts(app, db_session, cycle.office(world)) == [
        "Skicka beslutsmeddelandet om Vägen vidare"
    ]


@pytest.mark.parametrize(
    ("path", "most"),
    [("forslag", 16), ("dagordning", 19), ("beslut", 19), ("", 32)],
)
def test_the_pages_take_as_many_statements_whatever_lies_around(
    new_client, sign_in, db_session, world, counting, path, most
):
    application = board.ready(db_session, world)
    board.placed(db_session, world, application)
    office = new_client()
    sign_in(office, world.director)
    address = f"/ansokningar/{application.id}/{path}".rstrip("/")
    office.get(address)
    with counting() as alone:
        office.get(address)
    for _ in range(3):
        board.ready(db_session, world, reserved=True)
    create_meeting(db_session, world, held_on=kernel_clock.today().replace(month=6))
    db_session.commit()
    with counting() as among_others:
        office.get(address)
    assert len(among_others) == len(alone)
    assert len(alone) <= most
