"""The initiatives of two annual reports are stored in full, and their amounts add up."""

from datetime import date

import pytest

from app.devtools.seed_applications import SeedInitiative, build_answers
from app.funding.applications import queries
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import AppliedYear
from app.funding.applying.services import drafts, submissions
from app.kernel.core.actor import Role
from tests.factories.people import create_world
from tests.factories.reported import REPORTED_2021, REPORTED_2024


@pytest.fixture
def office(db_session, clock):
    clock.stop("2021-05-03T09:00")
    world = create_world(db_session)
    return world.actor(world.director, Role.DIRECTOR)


@pytest.mark.parametrize("seed", [*REPORTED_2021, *REPORTED_2024], ids=lambda seed: seed.name)
def test_a_reported_initiative_is_applied_for_and_read_back_whole(db_session, office, seed: SeedInitiative):
    answers = build_answers(seed) | {"initiative": build_answers(seed)["initiative"] | {"kind": "new"}}
    application = drafts.create_draft(db_session, actor=office, on_paper=True)
    db_session.flush()
    for key, content in answers.items():
        drafts.save_section(
            db_session, actor=office, application_id=application.id, key=key, version=0, content=content
        )
    submission = submissions.submit_application(
        db_session,
        actor=office,
        application_id=application.id,
        received_on=date(2021, 5, 3),
        scan=submissions.Scan("ansokan.pdf", b"%PDF-1.4\n%%EOF\n"),
    )
    db_session.flush()

    assert application.state is ApplicationState.SUBMITTED
    assert (application.name, application.organisation) == (seed.name, seed.owner)
    assert application.applied_ore == seed.ore
    assert queries.get_answers(db_session, application.id)["budget"] == answers["budget"]
    assert submission.content["sections"]["budget"] == answers["budget"]
    stored = db_session.query(AppliedYear).filter_by(application_id=application.id).all()
    assert {row.year: row.ore for row in stored} == read_budget(answers["budget"]).applied
