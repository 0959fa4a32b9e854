"""An installation that has something to lose."""

from __future__ import annotations

import pytest

from app.kernel.database import audit_chain
from tests.support.installations import store


@pytest.fixture
def kept(app, db_session):
    """Ten stored files, sealed."""
    for number in range(10):
        store(db_session, number)
    audit_chain.seal_new_rows(db_session)
    db_session.commit()
    return app
