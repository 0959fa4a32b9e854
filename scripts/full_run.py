"""Runs the state machines and every test on both databases, or only the parts that are named.

A whole run takes hours. Each part that passes therefore leaves a file with its coverage data, named after the content
that the part depends on (part_inputs.py). A later run skips the part while that content is the same, whatever the
commit. `make release` requires every part, and `make sure` reads the combined coverage.
"""

import os
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree as ET

from scripts import content
from scripts.part_inputs import MACHINES, list_inputs

_RESULTS = ".cache/full-run"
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
    return [part for part, path in _map_result_paths(root, list_parts(root)).items() if not path.exists()]


def main(root: Path, chosen: list[str]) -> int:
    """Run the chosen parts, or all, and return the exit status. A failing part does not stop the others."""
    parts = list_parts(root)
    if unknown := set(chosen) - set(parts):
        print(f"There is no part called {min(unknown)}. The parts are: {' '.join(parts)}")
        return 2
    (root / _RESULTS).mkdir(parents=True, exist_ok=True)

    has_failure = False
    for part in chosen or parts:
        if not _run_part(root, part):
            has_failure = True

    is_complete = _finish(root)
    return int(has_failure or not (chosen or is_complete))


def _run_part(root: Path, part: str) -> bool:
    """Run the part unless it has passed, and keep its result. Return whether it counts as passed."""
    result_path = _map_result_paths(root, [part])[part]
    if result_path.exists():
        print(f"== {part} has already passed", flush=True)
        return True
    print(f"== {part}", flush=True)
    has_passed = _run_machines(root) if part == MACHINES else _run_tests(root, part)
    if not has_passed:
        return False
    if _map_result_paths(root, [part])[part] != result_path:
        print("A file that this part depends on changed during the run, so it does not count.")
        return False
    if part == MACHINES:
        result_path.touch()
    else:
        (root / ".coverage").replace(result_path)
    return True


def _finish(root: Path) -> bool:
    """Name the parts that remain. If none does, combine the coverage of all into .coverage, and return True."""
    result_paths = _map_result_paths(root, list_parts(root))
    remaining = [part for part, path in result_paths.items() if not path.exists()]
    if remaining:
        print(f"These parts have not passed: {' '.join(remaining)}")
        return False
    coverage_paths = [path for part, path in result_paths.items() if part != MACHINES]
    combine = [sys.executable, "-m", "coverage", "combine", "--keep", "--quiet", "--data-file=.coverage"]
    subprocess.run([*combine, *coverage_paths], cwd=root, check=True)
    print("Every part has passed on what is checked out.")
    return True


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


def _map_result_paths(root: Path, parts: list[str]) -> dict[str, Path]:
    """Return the file that each part has left if it has passed on the files as they are now."""
    hashes = content.hash_files(root)
    result_paths = {}
    for part in parts:
        key = content.compute_key(hashes, list_inputs(root, part, hashes))
        result_paths[part] = root / _RESULTS / f"{part.replace('/', '-')}-{key}"
    return result_paths


if __name__ == "__main__":
    sys.exit(main(Path.cwd(), sys.argv[1:]))
