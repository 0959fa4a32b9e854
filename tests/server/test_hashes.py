"""The installer and the upgrade check every download with real pip, here against a folder of tiny packages."""

# ruff: noqa: F811 -- the fixtures are imported

import hashlib
import os
import re
import subprocess
import sys
import tomllib
import zipfile

import pytest

from app.config import ROOT
from app.server.machine import PIP, VENV, WHEELS, Machine
from tests.server.test_installer import (  # noqa: F401 -- fixtures
    LOCAL_PYTHON,
    OPTIONS,
    SYSTEM_PYTHON,
    FolderMachine,
    installed,
    machine,
    needs_system_python,
)

pytestmark = pytest.mark.slow

PACKAGE_BY_LOCK = {"base.txt": "library", "s3.txt": "bucket", "build.txt": "builder", "editor.txt": "editor"}
BUILDER = """
import shutil, editor
def build_wheel(folder, *_args, **_options):
    shutil.copy("klubba-1-py3-none-any.whl", folder)
    return "klubba-1-py3-none-any.whl"
"""


def write_wheel(folder, name, code=""):
    path = folder / f"{name}-1-py3-none-any.whl"
    with zipfile.ZipFile(path, "w") as wheel:
        wheel.writestr(f"{name}.py", code)
        wheel.writestr(f"{name}-1.dist-info/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: 1\n")
        wheel.writestr(f"{name}-1.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr(f"{name}-1.dist-info/RECORD", "")
    return path


@pytest.fixture
def index(machine, tmp_path, monkeypatch):
    """Give the machine a tiny checkout, and a real pip for all but the last installation. Returns pip's only source."""
    index, source = tmp_path / "index", tmp_path / "source"
    index.mkdir()
    (source / "requirements").mkdir(parents=True)
    (source / "docs").symlink_to(ROOT / "docs")
    (source / "pyproject.toml").write_text('[build-system]\nrequires = ["builder"]\nbuild-backend = "builder"\n')
    with zipfile.ZipFile(write_wheel(source, "klubba"), "a") as program:
        for lock, name in PACKAGE_BY_LOCK.items():
            wheel = write_wheel(index, name, BUILDER if name == "builder" else "")
            pin = f"{name}==1 --hash=sha256:{hashlib.sha256(wheel.read_bytes()).hexdigest()}\n"
            (source / "requirements" / lock).write_text(pin)
            program.writestr(f"app/program/requirements/{lock}", pin)
    machine.source = source
    offline = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(index), "PIP_NO_CACHE_DIR": "1"}

    def run(*command, env=os.environ):
        if command[1:3] == ("-m", "venv") and command[3] != VENV:  # the scratch environment
            return Machine.run(machine, sys.executable, *command[1:])
        if command[1:3] == ("-m", "pip"):
            return Machine.run(machine, *command, env={**env, **offline})
        return FolderMachine.run(machine, *command)

    monkeypatch.setattr(machine, "run", run)
    return index


def list_installed_wheels(machine):
    words = [word for line in machine.commands if "pip install" in line for word in line.split()]
    return {word.rpartition("/")[2].partition("-")[0] for word in words if word.endswith(".whl")}


def test_the_installer_refuses_a_changed_library_and_installs_the_right_one(machine, index):
    original = (index / "library-1-py3-none-any.whl").read_bytes()
    changed = write_wheel(index, "library", "changed = True")
    refused = machine.invoke("install", *OPTIONS, "--yes")
    assert (refused.exit_code, list_installed_wheels(machine)) == (1, set())
    assert "DO NOT MATCH THE HASHES" in refused.output

    changed.write_bytes(original)
    result = machine.invoke("install", "--yes")

    assert (result.exit_code, list_installed_wheels(machine)) == (0, {"klubba", "library"}), result.output
    assert not machine.path(WHEELS).exists()


@pytest.mark.parametrize("name", PACKAGE_BY_LOCK.values())
def test_an_upgrade_with_a_changed_download_stops_nothing(installed, index, name):
    write_wheel(index, name, "changed = True")

    result = installed.invoke("upgrade", "--yes")

    assert (result.exit_code, installed.commands) == (1, [f"{PIP} show boto3"])
    assert "DO NOT MATCH THE HASHES" in result.output
    assert f"{name}==1" in result.output


@pytest.mark.parametrize(("failing", "extras"), [(None, {"bucket"}), ("show boto3", set())])
def test_a_wheel_brings_its_own_locks(installed, index, failing, extras):
    (installed.source,) = installed.source.glob("*.whl")
    with zipfile.ZipFile(installed.source, "a") as wheel:
        for path in (ROOT / "docs/operations/install").iterdir():
            wheel.write(path, f"app/program/{path.relative_to(ROOT)}")

    result = installed.invoke("upgrade", "--yes", failing=failing)

    assert (result.exit_code, list_installed_wheels(installed)) == (0, {"klubba", "library", *extras}), result.output


@needs_system_python
def test_an_environment_of_an_older_python_is_replaced_or_put_back(installed, index, monkeypatch):
    venv, run_scratch = installed.path(VENV), installed.run
    subprocess.run([SYSTEM_PYTHON, "-m", "venv", "--without-pip", venv], check=True)
    real_programs = {installed.path(LOCAL_PYTHON): sys.executable, PIP: installed.path(PIP)}

    def run(*command):
        if VENV in command or command[:2] == (PIP, "install"):
            arguments = [venv if word == VENV else word for word in command[1:]]
            return Machine.run(installed, real_programs[command[0]], *arguments)
        return run_scratch(*command)

    def read_version(python, *modules):
        code = f"import {', '.join(['sys', *modules])}; print(sys.version)"
        return subprocess.check_output([python, "-Ic", code], text=True).strip()

    monkeypatch.setattr(installed, "run", run)
    before = installed.read_files().items()

    assert installed.invoke("upgrade", "--yes", failing="db upgrade").exit_code == 1
    assert {path.parent for path, _ in installed.read_files().items() ^ before} == {installed.path(WHEELS)}
    assert read_version(venv / "bin/python") == read_version(SYSTEM_PYTHON)

    assert installed.invoke("upgrade", "--yes").exit_code == 0
    assert read_version(venv / "bin/python", "klubba", "library", "bucket") == sys.version
    assert len(list(venv.glob("lib/python*"))) == 1
    assert list(venv.parent.iterdir()) == [venv]


def test_the_real_wheel_packs_the_locks_and_its_build_tools_are_locked():
    project = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))
    packed = project["tool"]["hatch"]["build"]["targets"]["wheel"]["force-include"]
    locked = "".join((ROOT / "requirements" / lock).read_text() for lock in ("build.txt", "editor.txt"))

    assert {"app/program/requirements/base.txt", "app/program/requirements/s3.txt"} <= set(packed.values())
    for requirement in project["build-system"]["requires"]:
        assert re.search(rf"^{re.escape(requirement)}[= ]", locked, re.MULTILINE), "add it to requirements/build.in"
