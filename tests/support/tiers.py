"""Puts each test in one of three tiers, and lets a run choose its tests (docs/development/testing.md)."""

from functools import cache
from pathlib import Path

import pytest

from tests.support import programs

TIERS = ("quick", "slow", "thorough")
SLOW_LIST = Path(__file__).parents[1] / "slow.txt"
LONGEST = ("tests/releases/", "tests/server/")  # run first, or the other workers would wait for them at the end
# CI runs these before the tiers, in this order. The markers and the rights share a demonstration that no other test
# uses: one worker loads it for the markers while the other migrates. The short tests come last, to even out the two.
EARLY = (
    "tests/integration/records/erasure/markers/",
    "tests/migrations/test_migrations.py",
    "tests/integration/kernel/http/rights/",
    "tests/architecture/",
)
_DEMONSTRATION_FIXTURE = "demonstration_app"


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--tier",
        choices=(*TIERS, "early", "python", "system", "all"),
        default="all",
        help="one tier; early: the tests that CI runs first; "
        "or, of all tiers, python: the tests that need no other program, system: the rest",
    )
    parser.addoption("--without-early", action="store_true", help="leave out the tests of --tier early")
    parser.addoption(
        "--also",
        action="append",
        default=[],
        metavar="PATH",
        help="add to the tier every test in this file or folder that needs no other program",
    )
    parser.addoption("--slow-list", type=Path, default=SLOW_LIST, help="the file that lists slow test functions")


@cache
def read_slow_list(file: Path) -> frozenset[str]:
    return frozenset(line for line in file.read_text("utf-8").splitlines() if line and not line.startswith("#"))


def find_tier(item: pytest.Item) -> str:
    if any(marker.kwargs.get("reason") for marker in item.iter_markers("thorough")):
        return "thorough"
    is_slow = (
        item.get_closest_marker("slow")
        or programs.required_markers(item)
        or _DEMONSTRATION_FIXTURE in item.fixturenames
        or item.nodeid.partition("[")[0] in read_slow_list(item.config.getoption("--slow-list"))
    )
    return "slow" if is_slow else "quick"


def is_early(item: pytest.Item) -> bool:
    return item.nodeid.startswith(EARLY) and find_tier(item) != "thorough"


def is_selected(item: pytest.Item, choice: str) -> bool:
    """Say whether ``--tier choice`` runs a test."""
    if item.config.getoption("--without-early") and is_early(item):
        return False
    if choice == "early":
        return is_early(item)
    if choice in TIERS:
        return find_tier(item) == choice
    return choice in {"all", "system" if programs.required_markers(item) else "python"}


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Skip the import of files that cannot contain a chosen test."""
    choice = config.getoption("--tier")
    if choice == "early" and not config.getoption("--also"):
        for name in EARLY:
            early_path = config.rootpath / name
            if collection_path.is_relative_to(early_path) or early_path.is_relative_to(collection_path):
                return None
        return True
    is_browser = collection_path == config.rootpath / "tests" / "browser"  # all of it needs chromium
    return True if is_browser and choice in {"quick", "python"} else None


@pytest.hookimpl(trylast=True)  # after tests/browser/conftest.py has marked its tests
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    choice = config.getoption("--tier")
    added_paths = [config.rootpath / path for path in config.getoption("--also")]
    selected = []
    deselected = []
    for item in items:
        is_added = any(map(item.path.is_relative_to, added_paths)) and is_selected(item, "python")
        (selected if is_added or is_selected(item, choice) else deselected).append(item)
    items[:] = sorted(selected, key=_rank_early if choice == "early" else _rank)
    config.hook.pytest_deselected(items=deselected)


def _rank_early(item: pytest.Item) -> int:
    for position, path in enumerate(EARLY):
        if item.nodeid.startswith(path):
            return position
    return len(EARLY)


def _rank(item: pytest.Item) -> int:
    if item.nodeid.startswith("tests/architecture/"):  # together, so that one worker parses the source
        return 0
    return 1 if item.nodeid.startswith(LONGEST) else 2


def pytest_runtest_setup(item: pytest.Item) -> None:
    """A marker without a reason leaves its test in CI, where it fails."""
    if item.get_closest_marker("thorough") and find_tier(item) != "thorough":
        pytest.fail('Say why CI can do without this test: thorough(reason="…")', pytrace=False)
