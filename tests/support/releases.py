"""What released versions stored, by number: tests/releases/1.tar.xz is the first."""

import tarfile
from pathlib import Path

import pytest

FOLDER = Path(__file__).parents[1] / "releases"
ALL = sorted(FOLDER.glob("*.tar.xz"), key=lambda p: int(p.name.split(".")[0]))

OLDER = pytest.mark.thorough(reason="CI opens only the newest release, so that a new one does not lengthen it")
EACH = [pytest.param(path, id=path.name, marks=() if path == ALL[-1] else OLDER) for path in ALL]
"""Parameters for a test of every release."""


def unpack(release: Path, folder: Path) -> Path:
    """Unpack a release into a folder and return the folder."""
    with tarfile.open(release) as packed:
        packed.extractall(folder)
    return folder
