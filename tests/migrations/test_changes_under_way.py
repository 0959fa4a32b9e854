"""Migration 171 removes a change's copies of the grant's people, and the change can still be finished."""

from datetime import date

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory
from sqlalchemy import select, text

from app.funding.applications.models import ApplicationSection, Collaborator
from app.funding.applications.notifications import list_recipients
from app.funding.applications.queries import get_owner_answers
from app.kernel.ops import schema
from tests.factories.changes import Story

AS_RELEASE_7_STORED_IT = (
    "UPDATE application SET people_from_id = NULL WHERE id = :change",
    (
        "INSERT INTO application_collaborator (application_id, person_id, part, added_at, added_by) "
        "SELECT :change, person_id, part, added_at, added_by "
        "FROM application_collaborator WHERE application_id = :first"
    ),
    (
        "INSERT INTO application_section (application_id, key, content, saved_at, saved_by, version_id) "
        "SELECT :change, key, content, saved_at, saved_by, 1 FROM application_section "
        "WHERE application_id = :first AND key IN ('organisation', 'contacts')"
    ),
)


def upgrade_with_copies(session, first, change):
    session.flush()
    for statement in AS_RELEASE_7_STORED_IT:
        session.execute(text(statement), {"first": first.id, "change": change.id})
    script = ScriptDirectory.from_config(schema.alembic_config("sqlite://")).get_revision("171")
    with Operations.context(MigrationContext.configure(session.connection())):
        script.module._keep_people_once()
    session.commit()
    session.expire_all()


@pytest.mark.parametrize("steps_before", [0, 1, 2])
def test_a_change_is_finished_from_any_stage(db_session, clock, new_client, sign_in, steps_before):
    story = Story(db_session, clock, new_client, sign_in)
    owner_pages = get_owner_answers(db_session, story.first.id)
    change = story.write("time", ends_on="2021-06-30")
    steps = [story.send, story.decide, story.agree]

    for step in steps[:steps_before]:
        step(change)
    upgrade_with_copies(db_session, story.first, change)
    for step in steps[steps_before:]:
        step(change)

    assert story.initiative.ends_on == date(2021, 6, 30)
    assert get_owner_answers(db_session, change.id) == owner_pages
    assert [row.email for row in list_recipients(db_session, change)] == ["fatima@medlefors.example"]
    assert set(db_session.scalars(select(Collaborator.application_id))) == {story.first.id}
    assert db_session.scalar(select(ApplicationSection).filter_by(application_id=change.id, key="contacts")) is None
