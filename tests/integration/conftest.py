"""The whole demonstration, for tests that try something on all of it."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask

from app import create_app
from tests.conftest import Clock, prepare, settings_for
from tests.support import demonstration


@pytest.fixture(scope="session")
def demonstration_app(tmp_path_factory: pytest.TempPathFactory) -> tuple[Flask, Path]:
    """One application for all of them, and its file: templates and statements compile once."""
    folder = tmp_path_factory.mktemp("demonstration")
    url, file = demonstration.empty_file(folder)
    app = create_app(settings_for(url, folder))
    prepare(app)
    return app, file


@pytest.fixture
def demonstrated(demonstration_app: tuple[Flask, Path], clock: Clock) -> Iterator[Flask]:
    """The demonstration as it is on a day in the autumn."""
    app, file = demonstration_app
    clock.stop(demonstration.TODAY)
    files = app.extensions["settings"].storage_dir
    shutil.rmtree(files, ignore_errors=True)
    files.mkdir()
    demonstration.put_into(app, file, files)
    yield app
    app.extensions["engine"].dispose()
