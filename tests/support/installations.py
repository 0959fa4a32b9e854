"""Whole installations for the tests of backup: with files, and empty ones to put a copy back in."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from click.testing import Result
from flask import Flask
from sqlalchemy.orm import Session

from app import create_app
from app.documents.files import services as files
from tests.conftest import build_settings
from tests.support import database


def store(session: Session, number: int) -> None:
    """Store a file with a number in it."""
    files.store(
        session,
        actor=None,
        kind="bilaga",
        title=f"Bilaga {number}",
        filename=f"bilaga-{number}.txt",
        media_type="text/plain",
        content=f"Bilaga nummer {number}".encode() * 1000,
    )


def run(app: Flask, *arguments: Any) -> Result:
    """Run a command of an installation."""
    with app.app_context():  # a command runs in the context that is there already
        return app.test_cli_runner().invoke(args=list(map(str, arguments)))


@contextmanager
def empty_app(kind: str, folder: Path) -> Iterator[Flask]:
    """An installation without database and files, where a backup can be put back."""
    if kind == "postgresql":
        url = database.create_postgresql(f"klubba_restored_{os.getpid()}")
    else:
        url = f"sqlite:///{folder / 'restored' / 'klubba.sqlite3'}"
    app = create_app(build_settings(url, folder / "restored"))
    yield app
    app.extensions["engine"].dispose()
    if kind == "postgresql":
        database.drop_postgresql(f"klubba_restored_{os.getpid()}")
