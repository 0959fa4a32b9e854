"""Long commands show their progress on stderr, and an upgrade says in Swedish that the disk is full."""

import os
import sqlite3
import sys
import time
import tty
from contextlib import closing, suppress

import pytest

from app.kernel.database import engines
from app.kernel.ops import schema
from app.kernel.ops.progress import show_progress
from tests.support.installations import empty_app, run


def test_a_log_gets_each_step_and_each_quarter_of_a_count(capsys, monkeypatch):
    monkeypatch.setattr(time, "monotonic", lambda: 100.0)
    with show_progress() as progress:
        progress("Kopierar")
        for done in range(101):
            progress("Räknar", done, 100)

    written = capsys.readouterr()
    assert written.out == ""
    assert written.err.split("\n") == ["Kopierar …", *(f"Räknar: {n} av 100" for n in (0, 25, 50, 75, 100)), ""]


def test_a_slow_count_is_logged_between_the_quarters(capsys, monkeypatch):
    with show_progress() as progress:
        for done in range(5):
            monkeypatch.setattr(time, "monotonic", lambda done=done: 10.0 * done)
            progress("Räknar", done, 100)

    assert capsys.readouterr().err.splitlines() == [f"Räknar: {done} av 100" for done in (0, 2, 4)]


def test_a_terminal_gets_a_count_on_one_line_that_ends_also_at_an_error(monkeypatch):
    screen, terminal = os.openpty()
    tty.setraw(terminal)
    with os.fdopen(terminal, "w", encoding="utf-8") as stream, monkeypatch.context() as patch:
        patch.setattr(sys, "stderr", stream)
        with suppress(KeyError), show_progress() as progress:
            progress("Kopierar")
            for done in range(3):
                progress("Räknar", done, 2)
            progress("Läser", 0, 2)
            progress("Skriver", 0, 2)
            raise KeyError
    shown = b""
    with suppress(OSError):  # a closed terminal has no end of file
        while chunk := os.read(screen, 1000):
            shown += chunk
    os.close(screen)

    assert shown.decode().split("\n") == [
        "\rKopierar …",
        "\rRäknar: 0 av 2\rRäknar: 1 av 2\rRäknar: 2 av 2",
        "\rLäser: 0 av 2",
        "\rSkriver: 0 av 2",
        "",
    ]


@pytest.fixture
def installation(tmp_path):
    """An installation on SQLite with the first schema."""
    with empty_app("sqlite", tmp_path) as app:
        assert run(app, "db", "upgrade", "001").exit_code == 0
        yield app


def test_an_upgrade_shows_the_copy_and_counts_the_migrations(installation):
    upgraded = run(installation, "db", "upgrade", "003")

    assert upgraded.stderr.splitlines() == [
        "Kopierar databasen …",
        *(f"Uppgraderar databasen: {done} av 2" for done in range(3)),
        "Kontrollerar och sparar databasen …",
    ]
    assert upgraded.stdout.splitlines()[1:] == ["Databasen har uppgraderats från schema 001 till 003."]


def test_an_upgrade_that_fills_the_disk_says_so_and_changes_nothing(installation, monkeypatch):
    engine = installation.extensions["engine"]
    with closing(sqlite3.connect(engines.sqlite_path(engine))) as connection:
        pages = connection.execute("PRAGMA page_count").fetchone()[0]
    monkeypatch.setattr(engines, "PRAGMAS", (*engines.PRAGMAS, f"max_page_count={pages}"))

    refused = run(installation, "db", "upgrade")

    assert refused.exit_code == 1
    assert refused.stderr.splitlines()[-1] == (
        "Error: Databasen gick inte att uppgradera och är som den var. "
        "Disken är full. Ta bort sådant som inte behövs, eller ge mer plats."
    )
    with engine.connect() as connection:
        assert schema.current_revision(connection) == "001"
