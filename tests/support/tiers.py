"""The two tiers of tests: those that need only Python, and those that need another program.

A test that needs a program carries its marker. ``--tier python`` runs the others with those
programs hidden, so a missing marker fails on every machine, and not only on one without them.
"""

from __future__ import annotations

import os
import shutil
from pathlib import Path

import pytest

from tests.support import browser, dovecot, oidc_provider, postgres, s3

JS_TOOLS_INSTALLED = Path(__file__).parents[2] / ".cache/js-tools/installed"
LONGEST = ("tests/releases/", "tests/server/")  # run first, or the other workers would wait for them at the end
PROGRAMS = {  # by marker; any one of the programs will do
    "browser": browser.LIGHT,
    "bubblewrap": ("bwrap",),
    "dovecot": ("dovecot",),
    "libreoffice": ("soffice", "libreoffice"),
    "nginx": ("nginx",),
    "node": ("node",),
    "oidc": ("node",),
    "poppler": ("pdftotext", "pdftoppm", "pdfsig"),
    "postgres": ("initdb", "pg_ctl", "pg_dump", "pg_restore", "psql"),
    "s3": ("weed",),
    "tesseract": ("tesseract",),
    "systemd": ("systemd-analyze",),
}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--tier",
        choices=("python", "system", "all"),
        default="all",
        help="python: tests that need no other program; system: the rest",
    )


@pytest.hookimpl(tryfirst=True)  # before xdist starts its workers
def pytest_sessionstart(session: pytest.Session) -> None:
    is_worker = hasattr(session.config, "workerinput")  # a worker inherits the environment
    if session.config.getoption("--tier") == "python" and not is_worker:
        _hide_programs(Path(os.environ[postgres.RUN_DIRECTORY]) / "bin")


def _hide_programs(folder: Path) -> None:
    """Replace PATH with a folder of links to everything on it except ``PROGRAMS``."""
    hidden = {name for names in PROGRAMS.values() for name in names}
    programs = {
        path.name: path.absolute() for directory in reversed(os.get_exec_path()) for path in Path(directory).glob("*")
    }
    folder.mkdir()
    for name in programs.keys() - hidden:
        (folder / name).symlink_to(programs[name])
    os.environ["PATH"] = str(folder)
    os.environ[postgres.PATH_ONLY] = "1"


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """All of tests/browser is in the second tier, so the first need not import it."""
    is_browser = collection_path == config.rootpath / "tests" / "browser"
    return True if is_browser and config.getoption("--tier") == "python" else None


def required_markers(node: pytest.Item) -> set[str]:
    return {marker.name for marker in node.iter_markers()} & PROGRAMS.keys()


@pytest.hookimpl(trylast=True)  # after tests/browser/conftest.py has marked its tests
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    items.sort(key=lambda item: not item.nodeid.startswith(LONGEST))
    if (tier := config.getoption("--tier")) == "all":
        return
    by_tier = {"python": [], "system": []}
    for item in items:
        by_tier["system" if required_markers(item) else "python"].append(item)
    items[:] = by_tier.pop(tier)
    config.hook.pytest_deselected(items=by_tier.popitem()[1])


@pytest.hookimpl(tryfirst=True)  # before any fixture starts the program
def pytest_runtest_setup(item: pytest.Item) -> None:
    for marker in sorted(required_markers(item)):
        if not _is_installed(marker):
            pytest.skip(f"{marker}: not installed on this machine")


def _is_installed(marker: str) -> bool:
    if marker == "postgres":
        return postgres.is_available()
    if marker == "dovecot":
        return dovecot.find_program() is not None
    if marker == "s3":
        return s3.find_program() is not None
    if marker == "oidc" and not oidc_provider.is_installed():
        return False
    if marker == "node" and not JS_TOOLS_INSTALLED.exists():
        return False
    return any(map(shutil.which, PROGRAMS[marker]))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item):
    report = yield
    if report.skipped and item.config.getoption("--tier") == "python":
        report.outcome = "failed"
        report.longrepr = f"The python tier skips nothing; mark the test. {report.longrepr}"
    return report
