"""The upgrade guides install a build between releases, which has the installed version number."""

import re
import shlex
import subprocess
import sys
import venv
from zipfile import ZipFile

import pytest

from app.config import ROOT


def build_wheel(folder, content):
    folder.mkdir()
    with ZipFile(folder / "klubba-1.0-py3-none-any.whl", "w") as wheel:
        wheel.writestr("build.txt", content)
        wheel.writestr("klubba-1.0.dist-info/METADATA", "Metadata-Version: 2.1\nName: klubba\nVersion: 1.0\n")
        wheel.writestr("klubba-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr("klubba-1.0.dist-info/RECORD", "build.txt,,\n")
    return folder / "klubba-1.0-py3-none-any.whl"


@pytest.mark.parametrize("page", ["upgrade.md", "fleet.md"])
def test_the_guides_pip_line_replaces_a_build_with_the_same_number(tmp_path, page):
    guide = (ROOT / "docs/operations" / page).read_text("utf-8")
    (arguments,) = re.findall(r"^/opt/klubba/bin/pip (install.*) klubba-NEW-\S+$", guide, re.MULTILINE)
    venv.create(tmp_path / "venv", symlinks=True)
    (packages,) = (tmp_path / "venv").glob("lib/*/site-packages")
    with ZipFile(build_wheel(tmp_path / "old", "release")) as installed:
        installed.extractall(packages)

    pip = [sys.executable, "-m", "pip", "--isolated", "--python", tmp_path / "venv/bin/python"]
    subprocess.run([*pip, *shlex.split(arguments), "--no-index", build_wheel(tmp_path / "new", "later")], check=True)

    assert (packages / "build.txt").read_text() == "later"
    assert "changelog.d/" in guide  # where that build's instructions are
