"""`make bench` always measures the pages, and runs a load benchmark when its subject has changed."""

import subprocess

import pytest

from app.config import ROOT
from scripts import bench, content
from tests.architecture.repositories import commit, write

pytestmark = pytest.mark.slow

BENCHMARK = """
import os, sys
with open(".cache/log", "a") as log:
    print("{name}", *sys.argv[1:], file=log)
sys.exit(os.path.exists(".cache/{name}-is-slow"))
"""
LOADS = [name for name in bench.SUBJECTS if name != bench.PAGES]
FILES = {
    ".gitignore": ".cache\n__pycache__\n",
    ".cache/log": "",
    "app/__init__.py": '__version__ = "1.0.0"\n',
    "app/command.py": BENCHMARK.format(name="klubba"),
    "app/fleet/worker.py": "REST = 1\n",
    "tests/__init__.py": "",
    **{f"tests/{name}.py": BENCHMARK.format(name=name) for name in LOADS},
}


@pytest.fixture
def released(tmp_path):
    commit(tmp_path, FILES)
    commit(tmp_path, {"app/__init__.py": '__version__ = "1.1.0"\n'})
    return tmp_path


def run(root, *chosen):
    """Return the exit status, and what was run."""
    write(root, {".cache/log": ""})
    return bench.main(root, list(chosen)), (root / ".cache/log").read_text().splitlines()


def test_a_load_benchmark_runs_once_for_each_change_of_its_subject(released):
    assert run(released) == (0, ["klubba bench"])

    commit(released, {"app/fleet/worker.py": "REST = 2\n"})
    assert run(released) == (0, ["klubba bench", "fleet_load"])
    assert run(released) == (0, ["klubba bench"])

    write(released, {"app/fleet/worker.py": "REST = 3\n"})
    assert run(released) == (0, ["klubba bench", "fleet_load"])


def test_a_failed_benchmark_stays_due_and_does_not_stop_the_others(released):
    commit(released, {"app/fleet/worker.py": "REST = 2\n", "app/reporting/surveys/domain.py": ""})
    write(released, {".cache/crowd-is-slow": ""})

    assert run(released) == (1, ["klubba bench", "crowd", "fleet_load"])
    assert run(released) == (1, ["klubba bench", "crowd"])


def test_named_benchmarks_run_whether_or_not_they_are_due(released):
    assert run(released, "crowd") == (0, ["crowd"])
    assert run(released, "all") == (0, ["klubba bench", *LOADS])
    assert run(released, "crowd", "missing") == (2, [])


def test_without_a_release_in_the_history_every_benchmark_is_due(tmp_path):
    commit(tmp_path, FILES)  # as in a shallow clone

    assert run(tmp_path) == (0, ["klubba bench", *LOADS])


def test_the_pages_stay_passed_until_the_program_changes_or_a_run_fails(released):
    assert not bench.has_passed(released, bench.PAGES)
    run(released)
    commit(released, {"docs/development/benchmarks.md": "New figures.\n"})
    assert bench.has_passed(released, bench.PAGES)

    write(released, {"templates/page.html": ""})
    assert not bench.has_passed(released, bench.PAGES)

    (released / "templates/page.html").unlink()
    write(released, {".cache/klubba-is-slow": ""})
    assert run(released) == (1, ["klubba bench"])
    assert not bench.has_passed(released, bench.PAGES)


def test_every_subject_exists_in_klubba_and_make_bench_runs_the_script():
    files = content.hash_files(ROOT)
    prefixes = {prefix for subject in bench.SUBJECTS.values() for prefix in subject}
    plan = subprocess.run(["make", "--dry-run", "bench"], cwd=ROOT, capture_output=True, text=True, check=True)

    missing = [prefix for prefix in prefixes if not any(path.startswith(prefix) for path in files)]
    assert missing == [], "correct these paths in SUBJECTS in scripts/bench.py"
    assert "scripts.bench" in plan.stdout
