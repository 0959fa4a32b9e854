"""Fixtures for the kernel's integration tests."""

import pytest

from app.kernel.database import audit_chain
from tests.support.installations import store


@pytest.fixture
def app_with_files(app, db_session):
    """Return the app with ten stored files and a sealed audit log."""
    for number in range(10):
        store(db_session, number)
    audit_chain.seal_new_rows(db_session)
    db_session.commit()
    return app
