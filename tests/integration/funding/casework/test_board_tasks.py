"""What the board's decisions ask of the office, and how many statements the pages take."""

import pytest

from app.funding.agreements import services
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.casework.routes.tasks import list_handling_tasks, list_post_decision_tasks
from app.funding.rulings.domain.ruling import Ruling, Stage
from app.funding.rulings.services import letters, proposals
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


def _list_task_texts(app, session, actor, task_provider=list_post_decision_tasks) -> list[str]:
    with app.test_request_context():
        return [task.text for task in task_provider(session, actor, kernel_clock.today())]


def test_office_gets_one_task_per_step_before_board(app, db_session, world):
    def texts() -> list[str]:
        return _list_task_texts(app, db_session, cycle.office(world), list_handling_tasks)

    application = board.create_ready_application(db_session, world)
    assert texts() == ["Skriv förslag till beslut om ansökan Vägen vidare"]
    board.propose(db_session, world, application)
    assert texts() == ["Lägg ansökan Vägen vidare på dagordningen"]
    board.place_on_agenda(db_session, world, application)
    create_application(db_session)  # an applicant's own draft
    assert texts() == []
    create_application(db_session, answers={}, on_paper=True)
    create_application(db_session, state=ApplicationState.REGISTERED)
    assert set(texts()) == {"Registrera resten av ansökan utan namn", "Lämna ansökan Vägen vidare till beredning"}


def test_a_decision_stated_before_a_signed_paragraph_is_asked_for_again(app, db_session, world, office):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    grant = proposals.validate_proposed_ruling(db_session, application, Ruling(DecisionKind.GRANT))
    proposals.write_ruling(db_session, None, application, Stage.DECISION, grant, 0)  # as release 2 did
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, ["bevilja 500 000 kr"])
    db_session.commit()

    (task,) = _list_task_texts(app, db_session, cycle.office(world))
    page = office.get(f"/ansokningar/{application.id}")

    links = {link.text_content().strip(): link.get("href") for link in page.tree.iter("a")}
    assert links[task.partition(" om ansökan")[0]] == f"/ansokningar/{application.id}/beslut"
    assert "Beslutet är angivet" not in page.words


def test_office_gets_tasks_for_each_step_after_board(app, db_session, world):
    actor = cycle.office(world)
    application = board.create_ready_application(db_session, world)
    assert _list_task_texts(app, db_session, actor) == []
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, ["bevilja"])
    (text,) = _list_task_texts(app, db_session, actor)
    assert text.startswith("Ange beslutet i § ")
    grant = board.build_ruling(db_session, application)
    decisions.state_and_confirm(db_session, world, application.case_id, grant)
    assert _list_task_texts(app, db_session, actor) == [
        "Skicka beslutsmeddelandet om Vägen vidare",
        "Skriv överenskommelsen om Vägen vidare",
    ]
    letters.send_letter(db_session, actor=actor, application_id=application.id)
    services.begin_agreement(db_session, actor=actor, application_id=application.id)
    assert _list_task_texts(app, db_session, actor) == ["Skriv överenskommelsen om Vägen vidare"]  # a draft
    assert _list_task_texts(app, db_session, world.actor(world.chair, Role.CHAIR)) == []


def test_what_is_rejected_needs_a_letter_and_no_agreement(app, db_session, world):
    board.create_decided_application(db_session, world, DecisionKind.REJECT, reasons="Medel saknas.")
    assert _list_task_texts(app, db_session, cycle.office(world)) == ["Skicka beslutsmeddelandet om Vägen vidare"]


@pytest.mark.parametrize("path", ["forslag", "dagordning", "beslut", ""])
def test_query_count_does_not_grow_with_other_applications(new_client, sign_in, db_session, world, counting, path):
    application = board.create_ready_application(db_session, world)
    board.place_on_agenda(db_session, world, application)
    office = new_client()
    sign_in(office, world.director)
    url = f"/ansokningar/{application.id}/{path}".rstrip("/")
    office.get(url)
    with counting() as alone:
        office.get(url)
    for _ in range(3):
        board.create_ready_application(db_session, world, reserved=True)
    create_meeting(db_session, world, held_on=kernel_clock.today().replace(month=6))
    db_session.commit()
    with counting() as among_others:
        office.get(url)
    assert len(among_others) == len(alone)
