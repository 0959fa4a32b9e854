"""An association with attested minutes that hold what may not be published."""

from functools import partial

import pytest

from app.decisions.public_minutes import queries, services
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from tests.factories import cycle
from tests.integration.after_the_meeting import world
from tests.integration.decisions.public_minutes.minutes import attest_with_background
from tests.support.snapshots import snapshot

__all__ = ["world"]


@pytest.fixture
def office(world):
    return cycle.office(world)


@pytest.fixture
def browser(new_client, sign_in, world):
    """A browser of the director."""
    director_browser = new_client()
    sign_in(director_browser, world.director)
    return director_browser


@pytest.fixture
def minutes(db_session, world):
    """``minutes(background)`` returns a meeting whose first decision § has that background."""

    def make(background="", **values):
        return attest_with_background(db_session, world, background, **values)

    return make


@snapshot
def _decide_all(session, office, meeting):
    for finding in services.load_masking_review(session, meeting.id).left:
        services.decide_finding(
            session,
            actor=office,
            meeting_id=meeting.id,
            key=finding.key,
            verdict=Verdict.MASK,
            provision="26 kap. 1 § OSL" if finding.kind is Kind.CONFIDENTIALITY else "",
        )


@snapshot
def _publish(session, office, meeting, unpublish_on=None):
    review = services.load_masking_review(session, meeting.id)
    withdrawals = services.count_withdrawals(queries.list_versions(session, review.version.id))
    version = services.publish_minutes(
        session,
        actor=office,
        meeting_id=meeting.id,
        sha256=review.sha256,
        unpublish_on=unpublish_on,
        withdrawals=withdrawals,
    )
    session.flush()
    return version


@pytest.fixture
def decide_all(db_session, office):
    """Mask everything that is found in a meeting's minutes."""
    return partial(_decide_all, db_session, office)


@pytest.fixture
def publish(db_session, office):
    """Publish a meeting's minutes as they would be previewed."""
    return partial(_publish, db_session, office)
