"""Runs the state machines and every test on both databases, or only the parts that are named.

A whole run takes hours. Each test file that passes therefore gets a line in the results, with the content that it
depends on (part_inputs.py). A later run skips the test file while that content is the same, whatever the commit.
`make release` requires every part, and `make sure` reads the combined coverage.
"""

import os
import re
import subprocess
import sys
from collections.abc import Collection
from pathlib import Path
from xml.etree import ElementTree as ET

from scripts import content, results
from scripts.part_inputs import find_part, is_test_file, list_own_inputs, list_shared_inputs

MACHINES = "machines"
MACHINE_TESTS = ("tests/integration/decisions/matters/test_machine.py", "tests/integration/funding/payments/machine/")
_REPORT = ".cache/full-run.xml"
_FINISHED = {0, 1}  # pytest's exit statuses when it has tried every test
_NARROWING_VARIABLES = {"PYTEST_ADDOPTS", "MACHINE_SEED", "MACHINE_STEPS"}


class Checkout:
    """The files as they are at one moment, and the results that belong to them."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.hashes = content.hash_files(root)
        self.program_key = content.compute_key(self.hashes, list_shared_inputs(root, self.hashes))
        self.passed = results.read_passed(root)
        self.test_files = sorted(filter(is_test_file, self.hashes))

    def list_parts(self) -> list[str]:
        return [MACHINES, *sorted(set(map(find_part, self.test_files)))]

    def map_results(self, part: str) -> dict[str, str]:
        """Map each test file of a part to the line that it gets when it passes."""
        lines = {}
        for test_file in self.test_files:
            if test_file.startswith(MACHINE_TESTS) if part == MACHINES else find_part(test_file) == part:
                key = content.compute_key(self.hashes, list_own_inputs(self.root, test_file, self.hashes))
                lines[test_file] = f"{self.program_key} {part} {test_file} {key}"
        return lines

    def map_remaining(self, part: str) -> dict[str, str]:
        """Like ``map_results``, without the test files that have passed."""
        return {test_file: line for test_file, line in self.map_results(part).items() if line not in self.passed}


def list_remaining_parts(root: Path) -> list[str]:
    """Return the parts with a test file that has not passed on exactly what is checked out."""
    checkout = Checkout(root)
    return [part for part in checkout.list_parts() if checkout.map_remaining(part)]


def main(root: Path, chosen: list[str]) -> int:
    """Run the chosen parts, or all, and return the exit status. A failing part does not stop the others."""
    parts = Checkout(root).list_parts()
    if unknown := set(chosen) - set(parts):
        print(f"There is no part called {min(unknown)}. The parts are: {' '.join(parts)}")
        return 2
    (root / _REPORT).parent.mkdir(exist_ok=True)

    has_failure = False
    for part in chosen or parts:
        if not _run_part(root, part):
            has_failure = True

    is_complete = _finish(root)
    return int(has_failure or not (chosen or is_complete))


def _run_part(root: Path, part: str) -> bool:
    """Run the part's test files that have not passed, and keep their results. Return whether none remains."""
    remaining = Checkout(root).map_remaining(part)
    if not remaining:
        print(f"== {part} has already passed", flush=True)
        return True
    print(f"== {part}", flush=True)
    passed = _run_machines(root, remaining) if part == MACHINES else _run_tests(root, remaining)

    checkout = Checkout(root)
    present_lines = checkout.map_results(part)
    counted = [test_file for test_file in passed if present_lines.get(test_file) == remaining[test_file]]
    if len(counted) < len(passed):
        print("A file changed during the run, so the tests that depend on it do not count.")
    if counted and part != MACHINES:
        results.add_coverage(root, checkout.program_key)
    results.add_passed(root, (remaining[test_file] for test_file in counted))
    return len(counted) == len(remaining)


def _finish(root: Path) -> bool:
    """Name the parts that remain. If none does, write the coverage of all to .coverage, and return True."""
    if remaining := list_remaining_parts(root):
        print(f"These parts have not passed: {' '.join(remaining)}")
        return False
    results.restore_coverage(root, Checkout(root).program_key)
    print("Every part has passed on what is checked out.")
    return True


def _run_machines(root: Path, test_files: Collection[str]) -> list[str]:
    """Run both machines with fresh seeds. Their test files pass or fail together."""
    return list(test_files) if _run(root, "make", "--no-print-directory", "test-machines") == 0 else []


def _run_tests(root: Path, test_files: Collection[str]) -> list[str]:
    """Run the files with coverage. Return those in which every test ran and passed."""
    workers = os.environ.get("PYTEST_WORKERS", "2")
    options = ["-n", workers, "--dist=worksteal", "--databases=both", "--cov", "--cov-report=", f"--junitxml={_REPORT}"]
    (root / _REPORT).unlink(missing_ok=True)
    status = _run(root, sys.executable, "-m", "pytest", *options, *test_files)
    if status not in _FINISHED or not (root / _REPORT).exists():
        return []
    modules = _read_passed_modules(root / _REPORT)
    passed = [test_file for test_file in test_files if test_file.removesuffix(".py").replace("/", ".") in modules]
    is_unexplained_failure = status != 0 and len(passed) == len(test_files)
    return [] if is_unexplained_failure else passed


def _read_passed_modules(report: Path) -> set[str]:
    reported, not_passed = set(), set()
    for case in ET.parse(report).iter("testcase"):  # noqa: S314 -- pytest has just written it
        # The class name is the module's, and then perhaps a class's. A module that cannot be imported has none.
        module = re.sub(r"\.[A-Z_].*", "", case.get("classname", "")) or case.get("name", "")
        reported.add(module)
        for result in case:
            if "crashed while running" in result.get("message", ""):  # then other tests may never have run
                return set()
            is_skip = result.tag == "skipped" and result.get("type") != "pytest.xfail"
            if is_skip:
                print(f"A skipped test in {module} has not passed: {result.get('message')}")
            if is_skip or result.tag in {"failure", "error"}:
                not_passed.add(module)
    return reported - not_passed


def _run(root: Path, *command: str) -> int:
    environment = {name: value for name, value in os.environ.items() if name not in _NARROWING_VARIABLES}
    return subprocess.run(command, cwd=root, env=environment, check=False).returncode


if __name__ == "__main__":
    sys.exit(main(Path.cwd(), sys.argv[1:]))
