"""An association and browsers of its people, and the whole demonstration.

A folder or a file that needs another ``world`` or ``office`` has its own of the same name.
"""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask

from app import create_app
from tests.conftest import Clock, build_settings, prepare_app
from tests.factories import meetings
from tests.factories.people import create_world
from tests.support import demonstration


@pytest.fixture
def world(db_session, clock):
    """An association with office, board, group and auditor, on 2017-02-15."""
    return create_world(db_session)


@pytest.fixture
def director(world):
    """The director as an actor."""
    return meetings.director(world)


@pytest.fixture
def office(client, sign_in, world):
    """The director's browser."""
    sign_in(client, world.director)
    return client


@pytest.fixture
def as_user(new_client, sign_in):
    """``as_user(world.chair)`` returns a browser of that person."""

    def open_browser(user):
        browser = new_client()
        sign_in(browser, user)
        return browser

    return open_browser


@pytest.fixture(scope="session")
def demonstration_app(tmp_path_factory: pytest.TempPathFactory) -> tuple[Flask, Path]:
    """One application for all of them, and its file: templates and statements compile once."""
    folder = tmp_path_factory.mktemp("demonstration")
    url, file = demonstration.create_empty_database(folder)
    app = create_app(build_settings(url, folder))
    prepare_app(app)
    return app, file


@pytest.fixture
def demonstrated(demonstration_app: tuple[Flask, Path], clock: Clock) -> Iterator[Flask]:
    """The demonstration as it is on a day in the autumn."""
    app, file = demonstration_app
    clock.stop(demonstration.TODAY)
    files = app.extensions["settings"].storage_dir
    shutil.rmtree(files, ignore_errors=True)
    files.mkdir()
    demonstration.install_demo(app, file, files)
    yield app
    app.extensions.pop("recent_uses", None)
    app.extensions["engine"].dispose()
