"""Runs the linters and the tests for what has changed: check.py [COMMIT], by default since main.

Tests are chosen by folder, which anyone can predict. A file that all packages share, or that no rule knows, adds
the quick tier. Afterwards, the changed lines of domain, policies and services that the tests did not reach are listed.
They do not fail the check, since a test that was not chosen may reach them.
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from scripts import assignments, changed_lines, coverage_gate

ROOT = Path(__file__).resolve().parents[1]
BIN = Path(sys.executable).parent
QUICK_TIER = "the quick tier"
RIGHTS = "tests/integration/kernel/http/rights/test_rights.py"
# They test the checks themselves, with planted faults, and run when tests/architecture changes.
_TESTS_OF_CHECKS = {"test_gates.py", "test_tiers.py"}
_AREAS = "association|decisions|documents|finance|funding|imports|meetings|records|reporting|site"
_PACKAGE = re.compile(rf"(?:app|templates)/((?:{_AREAS})/\w+)/")
_KERNEL_FOLDER = re.compile(r"app/(kernel/\w+)/")
# These packages decide what a signed § means, which the tests of the decisions check from end to end.
_DECIDING_PACKAGES = {"meetings/minutes", "meetings/corrections", "funding/rulings"}
_TESTS_OF_DECISIONS = "tests/integration/decisions/matters"
_TESTS_BY_PREFIX = {
    # Lists that a new package, rule or citation adds a row to. The architecture tests read them.
    "app/factory.py": ("tests/integration/site/handbook", "tests/releases/test_documented.py"),
    "app/kernel/core/rules.py": (),
    "app/kernel/core/statutes.py": (),
    "tests/slow.txt": (),
    "app/command/": ("tests/server",),
    "app/server/": ("tests/server/test_installer.py",),
    "app/fleet/": ("tests/unit/fleet", "tests/integration/fleet"),
    "app/devtools/": ("tests/integration/devtools",),
    "templates/devtools/": ("tests/integration/devtools",),
    "demonstration/": ("tests/integration/devtools",),
    "docs_templates/": ("tests/unit/documents", "tests/integration/documents", "tests/releases/test_templates.py"),
    "migrations/": ("tests/migrations", "tests/releases"),
    "scripts/migration": ("tests/migrations",),
    "scripts/": ("tests/architecture", "tests/releases/test_making.py", "tests/releases/test_documented.py"),
    "Makefile": ("tests/architecture", "tests/releases/test_documented.py"),
    "docs/handbok/": ("tests/integration/site/handbook",),
    "docs/operations/": ("tests/server", "tests/releases/test_upgrade.py"),
    "docs/": (),
    "changelog.d/": (),
    "upgrade-notes/": ("tests/releases/test_upgrade.py",),
    "static/": (),
    "biome.jsonc": (),
    "tsconfig": (),
}


@dataclass
class Selection:
    """Folders and files of tests, and the packages whose part of the rights table is tried."""

    tests: set[str] = field(default_factory=set)
    packages: set[str] = field(default_factory=set)
    has_quick_tier: bool = False


def select_tests(changed: Iterable[str]) -> Selection:
    """Choose the tests for some changed paths. The quick architecture tests always run."""
    architecture = (ROOT / "tests/architecture").glob("test_*.py")
    selection = Selection({f"tests/architecture/{p.name}" for p in architecture if p.name not in _TESTS_OF_CHECKS})
    for path in changed:
        if match := _PACKAGE.match(path):
            selection.packages.add(match[1])
            selection.tests.update(_list_tests_of_package(match[1]))
        else:
            selection.tests.update(_list_tests_of_file(path))
    selection.has_quick_tier = QUICK_TIER in selection.tests
    existing = {path for path in selection.tests if (ROOT / path).exists()}
    selection.tests = {path for path in existing if existing.isdisjoint(map(str, Path(path).parents))}
    if any(Path(RIGHTS).is_relative_to(path) for path in selection.tests):
        selection.packages.clear()  # the whole table is tried
    return selection


def _list_tests_of_package(package: str) -> list[str]:
    """Return its folders. One without integration tests of its own is tested by those that import it."""
    folders = [f"tests/unit/{package}", f"tests/integration/{package}"]
    if not (ROOT / folders[1]).is_dir():
        folders += _list_importers(f"app/{package}", "integration")
    if package in _DECIDING_PACKAGES:
        folders.append(_TESTS_OF_DECISIONS)
    return folders


def _list_tests_of_file(path: str) -> Sequence[str]:
    for prefix, tests in _TESTS_BY_PREFIX.items():
        if path.startswith(prefix):
            return tests
    file = Path(path)
    if file.parts[0] == "tests" and file.name.startswith("test_"):
        return [path]
    if file.parts[0] == "tests" and file.parts[1] not in {"support", "factories", "data", "conftest.py"}:
        importers = _list_importers(path.removesuffix(".py"))
        return importers if file.parent.name == "tests" else [str(file.parent), *importers]
    if len(file.parts) == 1 and file.suffix == ".md":
        return []
    if match := _KERNEL_FOLDER.match(path):
        return [QUICK_TIER, f"tests/unit/{match[1]}", f"tests/integration/{match[1]}"]
    return [QUICK_TIER]


def _list_importers(module: str, folder: str = "") -> list[str]:
    parent, _, name = module.replace("/", ".").rpartition(".")
    statement = re.compile(rf"^from {parent}(\.{name}\b| import .*\b{name}\b)", re.MULTILINE)
    files = (ROOT / "tests" / folder).rglob("test_*.py")
    return [str(file.relative_to(ROOT)) for file in files if statement.search(file.read_text("utf-8"))]


def list_changed_paths(since: str) -> list[str]:
    """List what differs from the commit where this branch left ``since``, uncommitted and new files included."""
    changed = _ask_git("diff", "--name-only", "--no-renames", "-z", "--merge-base", since, "--")
    return sorted({*changed, *_ask_git("ls-files", "--others", "--exclude-standard", "-z")})


def _run_git(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["git", *arguments], check=False, capture_output=True, text=True)  # noqa: S607


def _ask_git(*arguments: str) -> list[str]:
    process = _run_git(*arguments)
    if process.returncode:
        sys.exit(f"{process.stderr.strip()}\nName a commit or a branch to compare with: make check since=origin/main")
    return process.stdout.split("\0")[:-1]


def list_linters(changed: Sequence[str]) -> list[list[str]]:
    """Return the commands of the static checks that the changed paths concern."""
    commands = [[f"{BIN}/ruff", "format", "--check", "."], [f"{BIN}/ruff", "check", "."]]
    if any(path.endswith((".py", ".toml")) and not path.startswith("tests/") for path in changed):
        commands += [[f"{BIN}/mypy"], [f"{BIN}/lint-imports"]]
    if templates := [path for path in changed if re.fullmatch(r"templates/.*\.html", path) and (ROOT / path).exists()]:
        commands.append([f"{BIN}/djlint", "--lint", *templates])
    if any(path.endswith((".js", ".mjs", ".ts", ".css")) or path.startswith(("biome", "tsconfig")) for path in changed):
        commands.append(["make", "lint-js"])
    return commands


def _read_earlier_sources(paths: Sequence[str], since: str) -> list[str]:
    """Return each file's text where this branch left ``since``. A new file's is empty."""
    base = _run_git("merge-base", since, "HEAD").stdout.strip()
    return [_run_git("show", f"{base}:{path}").stdout for path in paths]


def list_new_tuple_assignments(changed: Sequence[str], since: str) -> list[str]:
    paths = [path for path in changed if path.endswith(".py") and not path.startswith("migrations/versions/")]
    earlier_sources = _read_earlier_sources(paths, since)
    sources = {path: Path(path).read_text("utf-8") for path in paths if Path(path).exists()}
    return assignments.list_added(sources, earlier_sources)


def build_pytest_command(selection: Selection) -> list[str]:
    command = [f"{BIN}/pytest", "-n", os.environ.get("PYTEST_WORKERS", "2"), "--dist", "worksteal"]
    paths = sorted(selection.tests)
    if selection.packages:
        command += [f"--rights-of={package}" for package in sorted(selection.packages)]
        paths.insert(0, RIGHTS)
    if selection.has_quick_tier:
        return [*command, "--tier", "quick", *(f"--also={path}" for path in paths)]
    return [*command, "--tier", "python", *paths]


def _run_tests(selection: Selection, changed: Sequence[str], since: str) -> tuple[bool, list[str]]:
    """Return whether the tests passed, and what to print about the changed lines that they did not reach."""
    command = build_pytest_command(selection)
    measured = [path for path in changed if coverage_gate.needs_full_coverage(path) and Path(path).exists()]
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "coverage.json")
        if measured:  # only their folders, since measuring slows the tests
            sources = sorted({f"--cov={Path(path).parent}" for path in measured})
            command += [*sources, "--cov-branch", f"--cov-report=json:{report}"]
        if subprocess.run(command, check=False).returncode != 0:
            return False, []
        if not measured:
            return True, []
        return True, _describe_unreached_lines(report, measured, since)


def _describe_unreached_lines(report: Path, paths: Sequence[str], since: str) -> list[str]:
    files = json.loads(report.read_text("utf-8"))["files"] if report.exists() else {}
    findings = []
    for path, earlier_source in zip(paths, _read_earlier_sources(paths, since), strict=True):
        if path not in files:
            findings.append(f"{path}: no test imports it")
            continue
        source = Path(path).read_text("utf-8")
        changed = changed_lines.find(earlier_source, source)
        lines = source.split("\n")
        unreached = changed.intersection(coverage_gate.list_unreached_lines(files[path]))
        findings += [f"{path}:{number}: {lines[number - 1].strip()}" for number in sorted(unreached)]
    if not findings:
        return ["The tests reached every changed line of domain, policies and services."]
    return ["These tests did not reach the following lines, or one of their branches. A release needs all:", *findings]


def _run_quietly(command: list[str]) -> str:
    """Return what the command printed if it failed."""
    with tempfile.TemporaryFile("w+") as output:
        if subprocess.run(command, check=False, stdout=output, stderr=output).returncode == 0:
            return ""
        output.seek(0)
        return f"{Path(command[0]).name} failed:\n{output.read()}"


def main(since: str) -> int:
    began = time.monotonic()
    if not (changed := list_changed_paths(since)):
        print(f"Nothing has changed since {since}. To check commits that are on it: make check since=HEAD~1")
        return 0
    selection = select_tests(changed)
    tests = sorted(path for path in selection.tests if not path.startswith("tests/architecture/"))
    if selection.has_quick_tier:
        tests.insert(0, QUICK_TIER)
    rights = [f"the rights of {package}" for package in sorted(selection.packages)]
    print(f"Changed files: {len(changed)}. Testing", ", ".join(["the architecture", *tests, *rights]), flush=True)
    with ThreadPoolExecutor(1) as linters:
        outputs = linters.map(_run_quietly, list_linters(changed))
        have_tests_passed, unreached = _run_tests(selection, changed, since)
        failures = [*filter(None, outputs), *list_new_tuple_assignments(changed, since)]
    verdict = "Passed" if have_tests_passed and not failures else "FAILED"
    print(*unreached, *failures, f"{verdict} in {time.monotonic() - began:.0f} s.", sep="\n")
    return int(verdict != "Passed")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1] if sys.argv[1:] else "main"))
