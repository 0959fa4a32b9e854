"""`.ci/run` fails early, reports both tiers, and repeats any part. Its commands are stubs here."""

import os
import re
import shutil
import subprocess
from dataclasses import dataclass

import pytest

from app.config import ROOT

STUB = """#!/bin/sh
set -- "${0##*/}" "$@"
echo "$*" >>commands
[ "$*" != "$FAILING" ]
"""
PARTS = ["types", "lint", "start", "early", "quick", "slow"]
QUICK_TIER = "make test PYTEST_OPTIONS=--without-early"
SLOW_TIER = "make test-slow PYTEST_OPTIONS=--without-early"


@dataclass
class Run:
    status: int
    output: str
    commands: list[str]

    @property
    def results(self) -> dict[str, str]:
        return dict(re.findall(r"\d s  (\w+): (.+)", self.output))


@pytest.fixture
def run_ci(tmp_path):
    shutil.copytree(ROOT / ".ci", tmp_path / ".ci")
    # The stub of env drops an option that only GNU's has, so that these tests also run on macOS.
    stubs = {
        "bin/env": '#!/bin/sh\nshift\nexec "$@"\n',
        "bin/make": STUB,
        ".venv/bin/python": STUB,
        "scripts/system_packages.sh": STUB,
    }
    for name, script in stubs.items():
        stub = tmp_path / name
        stub.parent.mkdir(parents=True, exist_ok=True)
        stub.write_text(script)
        stub.chmod(0o755)
    log = tmp_path / "commands"
    log.touch()

    def run(*parts: str, failing: str = "") -> Run:
        variables = {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}", "FAILING": failing}
        command = [tmp_path / ".ci/run", *parts]
        process = subprocess.run(command, env=variables, capture_output=True, text=True, check=False)
        return Run(process.returncode, process.stdout + process.stderr, log.read_text().splitlines())

    return run


def test_a_whole_run_has_the_early_tests_before_the_tiers(run_ci):
    run = run_ci()

    assert run.status == 0
    assert run.results == dict.fromkeys(PARTS, "passed")
    assert run.commands[-3:] == ["make test-early", QUICK_TIER, SLOW_TIER]


@pytest.mark.parametrize(
    ("command", "part"),
    [
        ("make types", "types"),
        ("make lint", "lint"),
        ("make lint-js", "lint"),
        ("system_packages.sh", "lint"),
        ("python scripts/smoke.py", "start"),
        ("python scripts/smoke.py installed", "start"),
        ("make test-early", "early"),
    ],
)
def test_an_early_failure_stops_the_run_before_the_tiers(run_ci, command, part):
    run = run_ci(failing=command)

    assert run.status == 1
    assert (run.results[part], run.results["quick"], run.results["slow"]) == ("FAILED", "not run", "not run")
    assert re.search(rf"\.ci/run {part} .*quick slow$", run.output)
    assert QUICK_TIER not in run.commands


@pytest.mark.parametrize(("command", "part"), [(QUICK_TIER, "quick"), (SLOW_TIER, "slow")])
def test_both_tiers_are_reported_when_one_fails(run_ci, command, part):
    run = run_ci(failing=command)

    assert run.status == 1
    assert run.results == dict.fromkeys(PARTS, "passed") | {part: "FAILED"}
    assert run.output.endswith(f".ci/run {part}\n")


def test_only_the_named_parts_run_and_a_failure_stops_none_of_them(run_ci):
    run = run_ci("quick", "early", failing=QUICK_TIER)

    assert run.status == 1
    assert run.commands == ["make dev", QUICK_TIER, "make test-early"]
    assert run.results == {"quick": "FAILED", "early": "passed"}


@pytest.mark.parametrize("part", ["lint", "start"])
def test_a_part_alone_installs_the_programs_that_it_needs(run_ci, part):
    run = run_ci(part)

    assert run.status == 0
    assert "system_packages.sh" in run.commands


def test_no_part_runs_after_a_failed_installation(run_ci):
    run = run_ci(failing="make dev")

    assert (run.status, run.commands) == (1, ["make dev"])


def test_an_unknown_name_lists_the_parts_and_runs_nothing(run_ci):
    run = run_ci("quick", "fast")

    assert (run.status, run.commands) == (2, [])
    assert re.findall(r"^  (\w+) ", run.output, re.MULTILINE) == PARTS
