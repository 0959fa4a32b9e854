"""Runs the state machines and every test on both databases, or only the parts that are named.

A whole run takes hours. Each part that passes therefore leaves a file with its coverage data in a folder named after
the commit, and a later run on that commit skips the part. `make release` requires every part, and `make sure` reads
the combined coverage. A run with uncommitted changes keeps nothing for the next one.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree as ET

MACHINES = "machines"
_RESULTS = ".cache/full-run"
_UNCOMMITTED = "uncommitted"
_REPORT = ".cache/full-run.xml"
_NARROWING_VARIABLES = {"PYTEST_ADDOPTS", "MACHINE_SEED", "MACHINE_STEPS"}


def list_parts(root: Path) -> list[str]:
    """Return the state machines, then each folder of tests. The integration tests are divided by area."""
    folders = set()
    for path in (root / "tests").rglob("test_*.py"):
        names = path.relative_to(root / "tests").parts
        depth = 2 if names[0] == "integration" else 1
        folders.add("/".join(names[:depth]))
    return [MACHINES, *sorted(folders)]


def list_remaining_parts(root: Path) -> list[str]:
    """Return the parts that have not passed on exactly what is checked out."""
    commit = _find_clean_commit(root)
    if commit is None:
        return list_parts(root)
    return [part for part in list_parts(root) if not _get_result_path(root, commit, part).exists()]


def main(root: Path, chosen: list[str]) -> int:
    """Run the chosen parts, or all, and return the exit status. A failing part does not stop the others."""
    parts = list_parts(root)
    if unknown := set(chosen) - set(parts):
        print(f"There is no part called {min(unknown)}. The parts are: {' '.join(parts)}")
        return 2
    commit = _find_clean_commit(root)
    run_name = commit or _UNCOMMITTED
    shutil.rmtree(root / _RESULTS / _UNCOMMITTED, ignore_errors=True)
    (root / _RESULTS / run_name).mkdir(parents=True, exist_ok=True)

    has_failure = False
    for part in chosen or parts:
        result_path = _get_result_path(root, run_name, part)
        if result_path.exists():
            print(f"== {part} has already passed", flush=True)
            continue
        print(f"== {part}", flush=True)
        has_passed = _run_machines(root) if part == MACHINES else _run_tests(root, part)
        if _find_clean_commit(root) != commit:
            print("The checkout changed during the run, so this part does not count.")
            return 1
        if not has_passed:
            has_failure = True
        elif part == MACHINES:
            result_path.touch()
        else:
            (root / ".coverage").replace(result_path)

    _finish(root, run_name)
    return int(has_failure)


def _finish(root: Path, run_name: str) -> None:
    """Name the parts that remain. If none does, combine the coverage of all into .coverage."""
    result_paths = {part: _get_result_path(root, run_name, part) for part in list_parts(root)}
    remaining = [part for part, path in result_paths.items() if not path.exists()]
    if remaining:
        print(f"These parts have not passed: {' '.join(remaining)}")
        return
    coverage_paths = [path for part, path in result_paths.items() if part != MACHINES]
    combine = [sys.executable, "-m", "coverage", "combine", "--keep", "--quiet", "--data-file=.coverage"]
    subprocess.run([*combine, *coverage_paths], cwd=root, check=True)
    if run_name == _UNCOMMITTED:
        print("Every part has passed. With uncommitted changes, that does not count for a release.")
    else:
        print(f"Every part has passed on {run_name[:9]}, so it can be released.")


def _run_machines(root: Path) -> bool:
    return _run(root, "make", "--no-print-directory", "test-machines")


def _run_tests(root: Path, part: str) -> bool:
    """Run one folder with coverage. Return whether every test in it ran and passed."""
    workers = os.environ.get("PYTEST_WORKERS", "2")
    options = ["-n", workers, "--dist=worksteal", "--databases=both", "--cov", "--cov-report=", f"--junitxml={_REPORT}"]
    if not _run(root, sys.executable, "-m", "pytest", *options, f"tests/{part}"):
        return False
    for skipped in ET.parse(root / _REPORT).iter("skipped"):  # noqa: S314 -- pytest has just written it
        if skipped.get("type") != "pytest.xfail":
            print(f"A skipped test has not passed: {skipped.get('message')}")
            return False
    return True


def _run(root: Path, *command: str) -> bool:
    environment = {name: value for name, value in os.environ.items() if name not in _NARROWING_VARIABLES}
    return subprocess.run(command, cwd=root, env=environment, check=False).returncode == 0


def _get_result_path(root: Path, run_name: str, part: str) -> Path:
    return root / _RESULTS / run_name / part.replace("/", "-")


def _find_clean_commit(root: Path) -> str | None:
    """Return the commit that is checked out; None if anything differs from it, or outside a repository."""
    if _ask_git(root, "status", "--porcelain"):
        return None
    return _ask_git(root, "rev-parse", "HEAD") or None


def _ask_git(root: Path, *arguments: str) -> str:
    command = ["git", *arguments]
    return subprocess.run(command, cwd=root, check=False, capture_output=True, text=True).stdout.strip()


if __name__ == "__main__":
    sys.exit(main(Path.cwd(), sys.argv[1:]))
