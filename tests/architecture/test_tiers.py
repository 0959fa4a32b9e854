"""Each test is in one tier, CI keeps the tests of the promises, and an unmarked test can use no other program."""

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from app.config import ROOT
from scripts import slow_list
from tests.support import postgres, processes, releases, tiers

SUITE = """
import shutil
import pytest

@pytest.fixture
def demonstration_app():
    pass

def test_plain():
    assert shutil.which("sh")

def test_unmarked():
    assert shutil.which("nginx")

def test_skipping():
    pytest.skip("no reason")

@pytest.mark.thorough
def test_without_reason():
    pass

@pytest.mark.nginx
def test_marked():
    assert shutil.which("nginx")

@pytest.mark.slow
def test_slow_and_unmarked():
    assert shutil.which("nginx")

class TestListed:
    @pytest.mark.parametrize("case", [1])
    def test_listed(self, case):
        pass

def test_demonstration(demonstration_app):
    pass

@pytest.mark.slow
@pytest.mark.nginx
@pytest.mark.thorough(reason="it is dear")
def test_thorough():
    assert shutil.which("nginx")
"""
QUICK = {"test_plain": "passed", "test_unmarked": "failure", "test_skipping": "failure", "test_without_reason": "error"}
SLOW_IN_PYTHON = {"test_slow_and_unmarked": "failure", "test_listed[1]": "passed", "test_demonstration": "passed"}
LISTED = "test_suite.py::TestListed::test_listed"


def run_suite(folder: Path, *options: str, suite: str = SUITE) -> dict[str, str]:
    """Run a suite on a machine that has a program called nginx, and return each test's outcome."""
    (folder / "test_suite.py").write_text(suite)
    with tempfile.TemporaryDirectory() as name:
        machine = Path(name)
        (machine / "nginx").touch(mode=0o755)
        (machine / "slow.txt").write_text(f"# A heading\n{LISTED}\n")
        variables = {
            "PATH": f"{machine}:{os.defpath}",
            "PYTHONPATH": str(ROOT),
            "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
            "PYTEST_PLUGINS": "tests.support.programs,tests.support.tiers,tests.support.shuffle",
            postgres.RUN_DIRECTORY: str(machine),
        }
        arguments = [f"--slow-list={machine}/slow.txt", "--junitxml=report.xml", *options]
        processes.run("pytest", *arguments, cwd=folder, env=variables)
    cases = ET.parse(folder / "report.xml").iter("testcase")
    return {case.get("name"): case[0].tag if len(case) else "passed" for case in cases}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("options", "outcomes"),
    [
        ("--tier=quick", QUICK),
        ("--tier=slow", {**SLOW_IN_PYTHON, "test_marked": "passed"}),
        ("--tier=thorough", {"test_thorough": "passed"}),
        ("--tier=system", {"test_marked": "passed", "test_thorough": "passed"}),
        ("--tier=quick --also=test_suite.py", QUICK | SLOW_IN_PYTHON),
    ],
)
def test_a_run_takes_its_tier_and_fails_an_unmarked_test_that_skips_or_uses_a_program(tmp_path, options, outcomes):
    assert run_suite(tmp_path, *options.split()) == outcomes


@pytest.mark.slow
def test_the_early_tests_run_alone_and_the_slow_tier_can_leave_them_out(tmp_path):
    early_file = tmp_path / "tests/architecture/test_early.py"
    early_file.parent.mkdir(parents=True)
    early_file.write_text(SUITE)
    later = "import pytest\n@pytest.mark.slow\ndef test_later(): pass\n"

    early = run_suite(tmp_path, "--tier=early", suite="raise ImportError('only early files are imported')")
    assert early.keys() == {*QUICK, *SLOW_IN_PYTHON, "test_marked"}
    assert run_suite(tmp_path, "--tier=slow", "--without-early", suite=later) == {"test_later": "passed"}


def test_every_early_path_exists():
    missing = [path for path in tiers.EARLY if not (ROOT / path).exists()]

    assert missing == [], "correct EARLY in tests/support/tiers.py"


TWO_CLASSES = """
import pytest

@pytest.mark.parametrize("case", range(5))
class TestFirst:
    def test_first(self, case):
        pass

@pytest.mark.parametrize("case", range(5))
class TestSecond:
    def test_second(self, case):
        pass
"""


@pytest.mark.slow
def test_a_seed_gives_one_shuffled_order_that_keeps_each_class_together(tmp_path):
    order = list(run_suite(tmp_path, "--shuffle=1", suite=TWO_CLASSES))
    narrowed = list(run_suite(tmp_path, "--shuffle=1", "test_suite.py::TestFirst", suite=TWO_CLASSES))
    other_order = list(run_suite(tmp_path, "--shuffle=2", suite=TWO_CLASSES))

    assert len(order) == 10
    assert narrowed in (order[:5], order[5:])
    assert other_order != order
    assert sorted(other_order) == sorted(order)


COLLECT = """
import json, pathlib, sys, pytest
from tests.support import tiers

class Lister:
    def pytest_collection_finish(self, session):
        found = {item.nodeid: [t for t in tiers.TIERS if tiers.is_selected(item, t)] for item in session.items}
        pathlib.Path(sys.argv[1]).write_text(json.dumps(found))

sys.exit(pytest.main(["--collect-only", "-qq", "-p", "no:cacheprovider"], plugins=[Lister()]))
"""
NEWEST = re.escape(releases.ALL[-1].name)
KEPT_IN_CI = {
    "the rights table": r"tests/integration/kernel/http/rights/(?!.*postgresql)",
    "erasure's markers on SQLite": r"tests/integration/records/erasure/markers/(?!.*postgresql)",
    "the markers of secrecy": r"tests/integration/kernel/secrecy/(?!.*one_thing)",
    "the whole year": r"tests/server/whole_year/",
    "the first release through every migration": r"tests/releases/test_upgrade\.py",
    "the newest release on PostgreSQL": rf"tests/releases/test_stored\.py::test_backup.*\[(?=.*{NEWEST}).*postgresql",
    "every page in a browser": r"tests/browser/test_every_page\.py",
}


@pytest.mark.slow
def test_each_test_is_in_one_tier_and_ci_keeps_those_of_the_promises(tmp_path):
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    command = [sys.executable, "-c", COLLECT, tmp_path / "tiers.json"]
    collection = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    assert collection.returncode == 0, collection.stdout + collection.stderr
    tiers_by_test = json.loads((tmp_path / "tiers.json").read_text())

    astray = {test: found for test, found in tiers_by_test.items() if len(found) != 1}
    assert not astray, "find_tier in tests/support/tiers.py must give each test one tier"
    files = {str(file.relative_to(ROOT)) for file in (ROOT / "tests").rglob("test_*.py")}
    uncollected = files - {test.partition("::")[0] for test in tiers_by_test}
    assert not uncollected, "no tier runs these files: give them a test, or another name"
    for promise, pattern in KEPT_IN_CI.items():
        found = {tier for test, (tier,) in tiers_by_test.items() if re.match(pattern, test)}
        assert found, f"no test matches {pattern}: correct the pattern for {promise}"
        assert "thorough" not in found, f"{promise} must stay in CI: move other tests to the thorough tier"

    functions = {test.partition("[")[0] for test in tiers_by_test}
    quick = {test.partition("[")[0] for test, found in tiers_by_test.items() if found == ["quick"]}
    assert not set(slow_list.MAIN_PATH) - functions, "correct these names in MAIN_PATH in scripts/slow_list.py"
    late = set(filter(slow_list.is_always_quick, functions)) - quick
    assert not late, "`make test` must run these: remove the marker or the fixture that makes them slow"


def test_ci_and_the_thorough_target_run_each_tier_once():
    makefile = (ROOT / "Makefile").read_text("utf-8")
    tier_by_target = dict(
        re.findall(r"^(test[\w-]*):.*\n(?:\t@.*\n)*\t\$\(PYTEST\) --tier (\w+)", makefile, re.MULTILINE)
    )
    in_ci = re.findall(r"make (test[\w-]*)", (ROOT / ".ci/run").read_text("utf-8"))

    assert tuple(tier_by_target[target] for target in [*in_ci, "test-thorough"]) == ("early", *tiers.TIERS)


@pytest.mark.slow
def test_the_slow_list_names_functions_as_the_tiers_look_them_up(tmp_path):
    run_suite(tmp_path, "-k", "listed or plain", "-o", "junit_family=xunit1")

    assert slow_list.read_durations(tmp_path / "report.xml").keys() == {LISTED, "test_suite.py::test_plain"}
