"""Migration 166 cancels the open requests to signing services, and leaves the finished ones."""

import pytest
from alembic.migration import MigrationContext
from alembic.operations import Operations
from alembic.script import ScriptDirectory

from app.kernel.core import clock
from app.kernel.ops import schema
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.signing.domain import SigningState
from app.meetings.signing.models import SigningRequest
from tests.factories import cycle, signatures

pytestmark = pytest.mark.both_databases


def add_request(session, version, state, method, person_id=None):
    request = SigningRequest(
        minutes_version_id=version.id,
        person_id=person_id,
        people=[],
        method=method,
        state=state,
        reference=state.value,
        started_at=clock.now(),
        started_by="Helena Bergvall",
        next_at=clock.now(),
        trouble="Tjänsten svarar inte.",
    )
    session.add(request)
    return request


def test_open_requests_are_cancelled_and_their_signers_sign_another_way(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    done = signatures.add_digest_signature(db_session, version, world.chair)
    of_all = add_request(db_session, version, SigningState.STARTED, AttestationMethod.UPLOADED)
    of_one = add_request(db_session, version, SigningState.WAITING, AttestationMethod.REMOTE, world.director.person_id)
    db_session.flush()

    script = ScriptDirectory.from_config(schema.alembic_config("sqlite://")).get_revision("166")
    with Operations.context(MigrationContext.configure(db_session.connection())):
        script.module.upgrade()
    db_session.expire_all()

    assert (done.state, done.finished_at) == (SigningState.DONE, clock.now())
    for request in (of_all, of_one):
        assert (request.state, request.trouble) == (SigningState.CANCELLED, "")
        assert request.finished_at > request.started_at
    cycle.sign(db_session, meeting, version, world.director)
    assert version.signature_of(world.director.person_id).method is AttestationMethod.IN_TOOL
