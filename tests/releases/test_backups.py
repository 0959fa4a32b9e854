"""Backups that released versions took are put back, upgraded and whole."""

from __future__ import annotations

from pathlib import Path

import pytest

from app.kernel import backup, schema
from tests.support import postgres, releases
from tests.support.installations import empty_app, run

RELEASES = sorted(Path(__file__).parent.glob("*.tar.xz"))
WAYS = [("sqlite", "sqlite"), ("postgresql", "postgresql"), ("sqlite", "postgresql")]


@pytest.mark.slow
@pytest.mark.parametrize("release", RELEASES, ids=lambda path: path.name.partition(".")[0])
@pytest.mark.parametrize(("taken_on", "kind"), WAYS)
def test_a_backup_of_every_release_comes_back(release, taken_on, kind, tmp_path):
    if kind == "postgresql" and not postgres.available():
        pytest.skip(postgres.MISSING)
    releases.unpack(release, tmp_path)
    copy = tmp_path / f"backup-{taken_on}"

    with empty_app(kind, tmp_path) as other:
        done = run(other, "restore", copy, "--verify")
        assert done.exit_code == 0, done.output
        with other.extensions["engine"].connect() as connection:
            assert schema.number(connection) == schema.wanted()
    assert done.output.strip().endswith("Allt är som det lämnades.")
    assert len(backup.read(copy).files) > 100
