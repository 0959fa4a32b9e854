"""A Dovecot for each file of tests, and a mailbox on it for each test."""

from dataclasses import replace

import pytest

from tests.support import dovecot


@pytest.fixture(scope="module")
def server():
    with dovecot.running() as running:
        yield running


@pytest.fixture
def configure(app, monkeypatch):
    """``configure(imap=…)`` changes the application's settings, as a restart would."""

    def change(**values):
        monkeypatch.setitem(app.extensions, "settings", replace(app.extensions["settings"], **values))
        monkeypatch.setitem(app.extensions, "state", {})

    return change


@pytest.fixture
def mailbox(server, configure, db_session, clock):
    created = server.create_mailbox()
    configure(imap=created.settings)
    return created
