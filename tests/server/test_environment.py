"""``scripts/environment.sh`` with the real pip and uv, on a lock file that names one local wheel."""

import hashlib
import os
import re
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

import pytest

from app.config import ROOT


@pytest.fixture
def checkout(tmp_path):
    wheel = tmp_path / "sample-1-py3-none-any.whl"
    with zipfile.ZipFile(wheel, "w") as archive:
        archive.writestr("sample.py", "")
        archive.writestr("sample-1.dist-info/METADATA", "Metadata-Version: 2.1\nName: sample\nVersion: 1\n")
        archive.writestr("sample-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        archive.writestr("sample-1.dist-info/RECORD", "")
    folder = tmp_path / "min klon"
    shutil.copytree(ROOT / "requirements", folder / "requirements")
    (folder / "scripts").mkdir()
    shutil.copy(ROOT / "scripts/environment.sh", folder / "scripts")
    checksum = hashlib.sha256(wheel.read_bytes()).hexdigest()
    (folder / "requirements/base.txt").write_text(f"sample @ {wheel.as_uri()} --hash=sha256:{checksum}\n")
    (folder / "requirements/editor.txt").write_text("")
    return folder


def install(checkout, **variables):
    """Return the exit status, and the programs that have installed the wheel."""
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"  # where uv is
    offline = {"PIP_NO_INDEX": "1", "UV_OFFLINE": "1", "UV_NO_CACHE": "1"}
    environment = {"PATH": path, "PYTHON": sys.executable, **offline, **variables}
    status = subprocess.call(["sh", "scripts/environment.sh", "base"], cwd=checkout, env=environment)
    return status, [file.read_text().strip() for file in checkout.glob(".venv/lib/*/*/sample-1.dist-info/INSTALLER")]


@pytest.mark.thorough(reason="it changes seldom, and starts programs of its own")
@pytest.mark.slow
def test_pip_takes_over_when_uv_fails(checkout):
    assert install(checkout, UV_CONFIG_FILE="missing.toml") == (0, ["pip"])


@pytest.mark.thorough(reason="it changes seldom, and starts programs of its own")
@pytest.mark.slow
def test_a_wrong_hash_installs_nothing_and_the_next_attempt_starts_anew(checkout):
    lock = checkout / "requirements/base.txt"
    correct = lock.read_text()
    lock.write_text(re.sub(r"sha256:\w+", "sha256:" + "0" * 64, correct))
    assert install(checkout) == (1, [])
    (checkout / ".venv/half a package").touch()
    lock.write_text(correct)

    assert install(checkout) == (0, ["uv"])
    assert not (checkout / ".venv/half a package").exists()
    assert (checkout / ".venv/bin/pip").exists()


def test_the_installer_is_the_uv_whose_advisories_are_checked():
    locked = (ROOT / "requirements/installer.txt").read_text().partition("    # via")[0]

    assert locked.startswith("uv==")
    assert locked in (ROOT / "requirements/dev.txt").read_text(), "run make lock"
