"""The demonstration that any release loaded is known for what it is, before it is upgraded."""

import os
import sqlite3
from contextlib import closing

import pytest

from tests.support import processes, releases

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("release", releases.EACH)
def test_empty_refuses_a_renamed_demonstration_and_changes_nothing(release, tmp_path):
    stored = releases.unpack(release, tmp_path / "release") / "backup-sqlite/database.sqlite3"
    home = tmp_path / "home"
    home.mkdir()
    file = stored.rename(home / "klubba.sqlite3")
    with closing(sqlite3.connect(file)) as connection:
        connection.execute("UPDATE association SET name = 'Samordningsförbundet Älvbygden'")
        connection.commit()
        before = list(connection.iterdump())
    environment = os.environ | {"KLUBBA_HOME": str(home), "DATABASE_URL": ""}

    refused = processes.run(processes.KLUBBA, "prepare", "--empty", env=environment)

    assert refused.returncode == 1
    assert f"Mappen {home} innehåller demonstrationen" in refused.stderr
    assert "KLUBBA_HOME=" in refused.stderr
    with closing(sqlite3.connect(file)) as connection:
        assert list(connection.iterdump()) == before
