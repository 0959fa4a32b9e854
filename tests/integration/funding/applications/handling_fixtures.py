"""Fixtures that create an application, request its completion and answer the request."""

import pytest

from app.documents.files import services as files
from app.funding.applications import queries
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import ApplicationFile
from app.funding.applying.services import completions
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from tests.factories.applications import create_application
from tests.factories.people import create_login, create_person, create_seat
from tests.integration.funding.applications.handling import DUE, POINTS
from tests.support.snapshots import snapshot

__all__ = [
    "answer",
    "applicant",
    "applicant_actor",
    "ask",
    "attach",
    "change",
    "fatima",
    "make",
    "office",
    "office_actor",
]

_create_application = snapshot(create_application)


@snapshot
def _create_applicant(session):
    person = create_person(session, "Fatima Hadad", email="fatima@medlefors.example")
    create_seat(session, person, Role.APPLICANT)
    return create_login(session, person, password=None)


@snapshot
def _request_completion(session, **kwargs):
    return completions.request_completion(session, **kwargs)


@pytest.fixture
def office_actor(world):
    """The administrator as an actor for service calls."""
    return world.actor(world.administrator, Role.ADMINISTRATOR)


@pytest.fixture
def fatima(db_session, world):
    """The applicant's login."""
    return _create_applicant(db_session)


@pytest.fixture
def applicant_actor(world, fatima):
    """The applicant as an actor for service calls."""
    return world.actor(fatima, Role.APPLICANT)


@pytest.fixture
def make(db_session, fatima):
    """``make(state)`` creates an application with Fatima as the applicant."""

    def create(state=ApplicationState.SUBMITTED, **values):
        return _create_application(db_session, applicant=fatima.person, state=state, **values)

    return create


@pytest.fixture
def ask(db_session, office_actor):
    """``ask(application)`` asks for completion of two parts."""

    def request_completion(application, **changes):
        kwargs = {"points": POINTS, "due_on": DUE, **changes}
        return _request_completion(db_session, actor=office_actor, application_id=application.id, **kwargs)

    return request_completion


@pytest.fixture
def change(db_session):
    """``change(application, key, **values)`` overwrites answers in one form section."""

    def change_answers(application, key="target_group", **values):
        row = queries.find_section_row(db_session, application.id, key)
        row.content = {**row.content, **values}
        db_session.flush()

    return change_answers


@pytest.fixture
def answer(db_session, applicant_actor):
    """``answer(application)`` sends the completion."""

    def send_completion(application):
        return completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)

    return send_completion


@pytest.fixture
def attach(db_session, applicant_actor):
    """``attach(application, content)`` adds a file, as the applicant does."""

    def attach_file(application, content):
        stored = files.store(
            db_session,
            actor=applicant_actor,
            kind="bilaga",
            title=content.decode(),
            filename="bilaga.txt",
            media_type="text/plain",
            content=content,
        )
        db_session.flush()
        attachment = ApplicationFile(
            application_id=application.id,
            title=content.decode(),
            file_version_id=stored.id,
            added_at=kernel_clock.now(),
            added_by="Fatima Hadad",
        )
        db_session.add(attachment)
        db_session.flush()
        return attachment

    return attach_file


@pytest.fixture
def office(as_user, world):
    """The administrator's browser."""
    return as_user(world.administrator)


@pytest.fixture
def applicant(as_user, fatima):
    """The applicant's browser."""
    return as_user(fatima)
