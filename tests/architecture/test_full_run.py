"""A release needs every part of the full run on its own commit, and the run can be resumed."""

from __future__ import annotations

import subprocess

import pytest
from coverage import CoverageData

from app.config import ROOT
from scripts import full_run

pytestmark = pytest.mark.slow

PARTS = ["machines", "integration/funding", "unit"]
TEST = """
def test_{name}(request):
    import {name}_rule
    with open(".cache/log", "a") as log:
        print("{name}", request.config.getoption("--databases"), file=log)
"""
FILES = {
    ".gitignore": ".cache\n.coverage*\n.*_cache\n__pycache__\n",
    "pytest.ini": "[pytest]\naddopts = -p xdist.plugin -p pytest_cov.plugin\n",
    "Makefile": "test-machines:\n\t@echo machines $$MACHINE_SEED >> .cache/log; test ! -e .cache/broken\n",
    "conftest.py": "def pytest_addoption(parser):\n    parser.addoption('--databases')\n",
    "unit_rule.py": "LIMIT = 1\n",
    "funding_rule.py": "LIMIT = 2\n",
    "tests/unit/core/test_unit.py": TEST.format(name="unit"),
    "tests/integration/funding/payments/test_funding.py": TEST.format(name="funding"),
}


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTEST_WORKERS", "0")
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    commit(tmp_path, FILES)
    return tmp_path


def commit(root, files):
    for name, text in files.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    git = "git init -q && git add . && git -c user.name=Test -c user.email=test@example.org commit -qm next"
    subprocess.run(["sh", "-ec", git], cwd=root, check=True)


def read_log(root):
    return (root / ".cache/log").read_text().splitlines()


def test_each_part_runs_once_on_a_commit_and_all_count_for_coverage(checkout, monkeypatch):
    monkeypatch.setenv("MACHINE_SEED", "1")
    monkeypatch.setenv("PYTEST_ADDOPTS", "--collect-only")
    assert full_run.main(checkout, ["unit"]) == 0
    assert full_run.list_remaining_parts(checkout) == ["machines", "integration/funding"]

    assert [full_run.main(checkout, []) for _ in range(2)] == [0, 0]

    assert read_log(checkout) == ["unit both", "machines", "funding both"]
    assert full_run.list_remaining_parts(checkout) == []
    coverage = CoverageData(str(checkout / ".coverage"))
    coverage.read()
    assert [coverage.lines(str(checkout / name)) for name in ("unit_rule.py", "funding_rule.py")] == [[1], [1]]
    (checkout / "unit_rule.py").write_text("LIMIT = 3\n")
    assert full_run.list_remaining_parts(checkout) == PARTS
    commit(checkout, {})
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_failing_state_machines_remain_while_the_other_parts_go_on(checkout):
    (checkout / ".cache").mkdir()
    (checkout / ".cache/broken").touch()

    assert full_run.main(checkout, []) == 1
    assert full_run.list_remaining_parts(checkout) == ["machines"]


@pytest.mark.parametrize("body", ["assert False", "pytest.skip('missing')", "Path('unit_rule.py').write_text('')"])
def test_a_part_does_not_count_if_it_fails_skips_or_changes_the_checkout(checkout, body):
    test = f"import pytest\nfrom pathlib import Path\ndef test_other():\n    {body}\n"
    commit(checkout, {"tests/unit/test_other.py": test})

    assert full_run.main(checkout, ["unit"]) == 1

    subprocess.run(["git", "checkout", "-q", "."], cwd=checkout, check=True)
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_a_run_with_uncommitted_changes_keeps_nothing(checkout):
    (checkout / "unit_rule.py").write_text("LIMIT = 3\n")

    assert [full_run.main(checkout, ["machines"]) for _ in range(2)] == [0, 0]

    assert read_log(checkout) == ["machines", "machines"]
    commit(checkout, {})
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_an_unknown_part_is_refused(checkout):
    assert full_run.main(checkout, ["unit", "integration"]) == 2
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_each_test_file_of_klubba_is_in_one_part():
    folders = [ROOT / "tests" / part for part in full_run.list_parts(ROOT)]

    for path in (ROOT / "tests").rglob("test_*.py"):
        assert sum(map(path.is_relative_to, folders)) == 1, path


@pytest.mark.parametrize(
    ("target", "command", "count"),
    [("test-all", "scripts.full_run", 1), ("sure", "scripts.full_run", 1), ("test-machines", "MACHINE_RUNS=30", 2)],
)
def test_both_targets_share_the_run_whose_state_machines_draw_fresh_seeds(target, command, count):
    plan = subprocess.run(["make", "--dry-run", target], cwd=ROOT, capture_output=True, text=True, check=True)

    assert plan.stdout.count(command) == count
