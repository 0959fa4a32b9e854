"""A release needs every part of the full run on the content that the part depends on, and the run can be resumed."""

import re
import shutil
import subprocess

import pytest
from coverage import CoverageData

from app.config import ROOT
from scripts import full_run
from tests.architecture.repositories import commit, write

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
    "pyproject.toml": "[tool.coverage.run]\nparallel = true\nrelative_files = true\n",
    "Makefile": "test-machines:\n\t@echo machines $$MACHINE_SEED >> .cache/log; test ! -e .cache/broken\n",
    "conftest.py": "def pytest_addoption(parser):\n    parser.addoption('--databases')\n",
    "unit_rule.py": "LIMIT = 1\n",
    "funding_rule.py": "LIMIT = 2\n",
    "tests/integration/funding/payments/machine/test_machine.py": "def test_machine():\n    pass\n",
    "tests/unit/core/test_unit.py": TEST.format(name="unit"),
    "tests/integration/funding/payments/test_funding.py": TEST.format(name="funding"),
}


@pytest.fixture
def checkout(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTEST_WORKERS", "0")
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    commit(tmp_path, FILES)
    return tmp_path


def read_log(root):
    return (root / ".cache/log").read_text().splitlines()


def test_each_part_runs_once_and_all_count_for_coverage(checkout, monkeypatch):
    monkeypatch.setenv("MACHINE_SEED", "1")
    monkeypatch.setenv("PYTEST_ADDOPTS", "--collect-only")
    assert full_run.main(checkout, ["unit"]) == 0
    assert full_run.list_remaining_parts(checkout) == ["machines", "integration/funding"]

    assert [full_run.main(checkout, []) for _ in range(2)] == [0, 0]

    assert read_log(checkout) == ["unit both", "machines", "funding both"]
    assert full_run.list_remaining_parts(checkout) == []
    coverage = CoverageData(str(checkout / ".coverage"))
    coverage.read()
    assert [coverage.lines(name) for name in ("unit_rule.py", "funding_rule.py")] == [[1], [1]]
    (checkout / "unit_rule.py").write_text("LIMIT = 3\n")
    assert full_run.list_remaining_parts(checkout) == PARTS
    commit(checkout, {})
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_a_clone_continues_from_the_committed_results(checkout, tmp_path_factory):
    assert full_run.main(checkout, ["unit"]) == 0
    commit(checkout, {})
    clone = tmp_path_factory.mktemp("clone")
    subprocess.run(["git", "clone", "-q", checkout, clone], check=True)

    assert full_run.main(clone, []) == 0

    assert read_log(clone) == ["machines", "funding both"]
    coverage = CoverageData(str(clone / ".coverage"))
    coverage.read()
    assert [coverage.lines(name) for name in ("unit_rule.py", "funding_rule.py")] == [[1], [1]]


def test_failing_state_machines_remain_while_the_other_parts_go_on(checkout):
    (checkout / ".cache").mkdir()
    (checkout / ".cache/broken").touch()

    assert full_run.main(checkout, []) == 1
    assert full_run.list_remaining_parts(checkout) == ["machines"]


def list_remaining_names(root):
    return [path.rpartition("/")[2] for path in full_run.Checkout(root).map_remaining("unit")]


def run_beside(root, source):
    """Run the unit tests with one more file, in which a test passes before the given source."""
    head = "import os, pytest\nfrom pathlib import Path\ndef test_first():\n    pass\n"
    commit(root, {"tests/unit/test_other.py": f"{head}{source}\n"})
    status = full_run.main(root, ["unit"])
    subprocess.run(["git", "checkout", "-q", "."], cwd=root, check=True)
    return status


@pytest.mark.parametrize(
    ("workers", "source"),
    [
        ("0", "def test_other():\n    assert False"),
        ("0", "def test_other():\n    pytest.skip('missing')"),
        ("0", "def test_other(missing_fixture):\n    pass"),
        ("0", "class TestOther:\n    def test_other(self):\n        assert False"),
        ("1", "import missing_module"),
    ],
)
def test_only_the_file_in_which_a_test_fails_or_skips_remains(checkout, monkeypatch, workers, source):
    monkeypatch.setenv("PYTEST_WORKERS", workers)

    assert (run_beside(checkout, source), list_remaining_names(checkout)) == (1, ["test_other.py"])


@pytest.mark.parametrize(
    ("workers", "body"),
    [("0", "Path('unit_rule.py').write_text('')"), ("0", "raise KeyboardInterrupt"), ("1", "os._exit(1)")],
)
def test_nothing_counts_of_a_run_that_changes_the_program_or_ends_early(checkout, monkeypatch, workers, body):
    monkeypatch.setenv("PYTEST_WORKERS", workers)

    assert run_beside(checkout, f"def test_other():\n    {body}") == 1
    assert list_remaining_names(checkout) == ["test_unit.py", "test_other.py"]


def test_nothing_counts_of_a_run_that_fails_outside_its_tests(checkout):
    commit(checkout, {"tests/unit/conftest.py": "def pytest_sessionfinish(session):\n    session.exitstatus = 1\n"})

    assert (full_run.main(checkout, ["unit"]), list_remaining_names(checkout)) == (1, ["test_unit.py"])


def test_a_new_test_file_runs_alone_and_the_others_still_count_for_coverage(checkout):
    assert full_run.main(checkout, []) == 0
    commit(checkout, {"docs/guide.md": "New.\n", "tests/unit/test_other.py": "def test_other():\n    pass\n"})

    assert full_run.main(checkout, []) == 0

    assert read_log(checkout) == ["machines", "funding both", "unit both"]
    coverage = CoverageData(str(checkout / ".coverage"))
    coverage.read()
    assert coverage.lines("unit_rule.py") == [1]
    assert coverage.lines("tests/unit/test_other.py") == [1, 2]


def test_a_result_belongs_to_the_content_whether_or_not_it_is_committed(checkout):
    write(checkout, {"unit_rule.py": "LIMIT = 3\n"})
    assert full_run.main(checkout, ["machines"]) == 0

    write(checkout, {"unit_rule.py": FILES["unit_rule.py"]})
    assert "machines" in full_run.list_remaining_parts(checkout)
    commit(checkout, {"unit_rule.py": "LIMIT = 3\n"})
    assert "machines" not in full_run.list_remaining_parts(checkout)
    (checkout / "unit_rule.py").rename(checkout / "unit_rules.py")
    assert "machines" in full_run.list_remaining_parts(checkout)


def test_an_unpacked_archive_has_the_same_keys_as_the_repository(checkout):
    assert full_run.main(checkout, ["machines"]) == 0
    shutil.rmtree(checkout / ".git")

    assert full_run.list_remaining_parts(checkout) == ["integration/funding", "unit"]
    write(checkout, {"unit_rule.py": "LIMIT = 3\n"})
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_a_whole_run_fails_if_a_part_that_has_passed_changes_before_the_end(checkout):
    test = "from pathlib import Path\ndef test_other():\n    Path('tests/integration/funding/new.txt').touch()\n"
    commit(checkout, {"tests/unit/test_other.py": test})

    assert full_run.main(checkout, []) == 1
    assert full_run.list_remaining_parts(checkout) == ["machines", "integration/funding"]


DEPENDENT_FILES = {
    "Makefile": "",
    "tests/conftest.py": "",
    "tests/support/people.py": "from tests.unit.samples import NAME\n",
    "tests/architecture/test_links.py": "",
    "tests/server/test_guide.py": "",
    "tests/unit/samples.py": "",
    "tests/unit/test_schema.py": 'SCHEMA = ROOT / "docs/reference/meeting.schema.json"\n',
    "tests/integration/funding/test_grants.py": "from tests.integration.meetings import (\n    steps,\n)\n",
    "tests/integration/meetings/steps.py": "from tests.integration.decisions.matters.test_machine import play\n",
    "tests/integration/meetings/test_minutes.py": 'COMMAND = ["-m", "tests.crowd"]\n',
    "tests/browser/test_tour.py": 'TOUR = ROOT / "docs" / "tour.md"\n',
    "tests/integration/decisions/matters/test_machine.py": "",
}
INTEGRATION = "integration/decisions integration/funding integration/meetings"
EVERY_PART = f"machines browser {INTEGRATION} server unit"


@pytest.mark.parametrize(
    ("path", "parts"),
    [
        ("app/config.py", EVERY_PART),
        ("something/new.txt", EVERY_PART),
        ("docs/handbok/post.md", EVERY_PART),
        ("tests/conftest.py", EVERY_PART),
        ("tests/factories/new.py", EVERY_PART),
        ("tests/data/new.txt", EVERY_PART),
        ("tests/releases/7.tar.xz", EVERY_PART),
        ("tests/unit/samples.py", EVERY_PART),  # the shared code imports it
        ("tests/integration/conftest.py", f"machines {INTEGRATION}"),
        ("tests/integration/decisions/matters/test_machine.py", f"machines {INTEGRATION}"),
        ("tests/integration/meetings/steps.py", "integration/funding integration/meetings"),
        ("tests/integration/meetings/steps.toml", "integration/funding integration/meetings"),
        ("tests/integration/meetings/__init__.py", "integration/funding integration/meetings"),
        ("tests/integration/meetings/test_minutes.py", "integration/meetings"),
        ("tests/integration/meetings/samples/new.txt", "integration/meetings"),
        ("tests/integration/meetings/started_by_path.py", "integration/meetings"),
        ("tests/integration/decisions/matters/test_other.py", "integration/decisions"),
        ("tests/crowd.py", "integration/meetings"),
        ("tests/fleet_load.py", ""),
        ("tests/slow.txt", ""),
        ("docs/development/testing.md", "browser server"),
        ("README.md", "server"),
        ("changelog.d/new.md", "server"),
        ("upgrade-notes/new.md", "server"),
        ("docs/reference/meeting.schema.json", "browser server unit"),
    ],
)
def test_a_file_changes_the_keys_of_the_architecture_and_of_the_parts_that_depend_on_it(tmp_path, path, parts):
    def map_keys():
        files = full_run.Checkout(tmp_path)
        return {part: files.map_results(part) for part in files.list_parts()}

    commit(tmp_path, DEPENDENT_FILES)
    before = map_keys()

    commit(tmp_path, {path: DEPENDENT_FILES.get(path, "") + "# changed\n"})

    assert {part for part, key in map_keys().items() if key != before[part]} == {"architecture", *parts.split()}


def test_the_state_machines_depend_on_the_folders_that_their_target_runs():
    plan = subprocess.run(["make", "--dry-run", "test-machines"], cwd=ROOT, capture_output=True, text=True, check=True)
    paths = re.findall(r"tests/\S+", plan.stdout)

    assert len(paths) == len(full_run.MACHINE_TESTS)
    assert all(f"{path}/".startswith(full_run.MACHINE_TESTS) for path in paths)


def test_an_unknown_part_is_refused(checkout):
    assert full_run.main(checkout, ["unit", "integration"]) == 2
    assert full_run.list_remaining_parts(checkout) == PARTS


def test_each_test_file_of_klubba_is_in_one_part():
    folders = [ROOT / "tests" / part for part in full_run.Checkout(ROOT).list_parts()]

    for path in (ROOT / "tests").rglob("test_*.py"):
        assert sum(map(path.is_relative_to, folders)) == 1, path


@pytest.mark.parametrize(
    ("target", "command", "count"),
    [("test-all", "scripts.full_run", 1), ("sure", "scripts.full_run", 1), ("test-machines", "MACHINE_RUNS=30", 2)],
)
def test_both_targets_share_the_run_whose_state_machines_draw_fresh_seeds(target, command, count):
    plan = subprocess.run(["make", "--dry-run", target], cwd=ROOT, capture_output=True, text=True, check=True)

    assert plan.stdout.count(command) == count
