"""The whole demonstration, for tests that try something on all of it."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask

from app import create_app
from tests.conftest import Clock, prepare, settings_for
from tests.support import database, demonstration
from tests.support.database import TestDatabase


@pytest.fixture(scope="session")
def demonstration_app(tmp_path_factory: pytest.TempPathFactory) -> tuple[Flask, TestDatabase]:
    """One application for all of them: templates and statements are compiled once."""
    folder = tmp_path_factory.mktemp("demonstration")
    prepared = database.prepare_sqlite(folder)
    app = create_app(settings_for(prepared.url, folder))
    prepare(app)
    return app, prepared


@pytest.fixture
def demonstrated(demonstration_app: tuple[Flask, TestDatabase], clock: Clock) -> Iterator[Flask]:
    """The demonstration as it is on a day in the autumn."""
    app, prepared = demonstration_app
    clock.stop(demonstration.TODAY)
    prepared.clean()
    files = app.extensions["settings"].storage_dir
    shutil.rmtree(files, ignore_errors=True)
    files.mkdir()
    demonstration.put_into(app, Path(prepared.url.removeprefix("sqlite:///")), files)
    yield app
    app.extensions["engine"].dispose()
