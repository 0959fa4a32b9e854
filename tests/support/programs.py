"""The other programs that tests drive. A test that needs one carries its marker.

A test without such a marker runs with all of them hidden and may not skip, so a forgotten marker fails on every
machine, and not only on one without the program. A repeat on PostgreSQL sees only that server's programs, so that it
does what its twin on SQLite does.
"""

import os
import shutil
from pathlib import Path

import pytest

from tests.support import browser, dovecot, oidc_provider, postgres, s3, webkit

JS_TOOLS_INSTALLED = Path(__file__).parents[2] / ".cache/js-tools/installed"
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
    "webkit": (webkit.DRIVER,),
}


def required_markers(node: pytest.Item) -> set[str]:
    return {marker.name for marker in node.iter_markers()} & PROGRAMS.keys()


def _get_plain_path() -> Path:
    return Path(os.environ[postgres.RUN_DIRECTORY]) / "bin"


def _get_postgres_path() -> Path:
    return _get_plain_path().with_name("postgres-bin")


@pytest.hookimpl(tryfirst=True)  # before xdist starts its workers
def pytest_sessionstart() -> None:
    """Fill a folder with links to everything on PATH except ``PROGRAMS``."""
    folder = _get_plain_path()
    if folder.exists():
        return
    hidden = {name for names in PROGRAMS.values() for name in names}
    programs = {
        path.name: path.absolute() for directory in reversed(os.get_exec_path()) for path in Path(directory).glob("*")
    }
    folder.mkdir()
    for name in programs.keys() - hidden:
        (folder / name).symlink_to(programs[name])
    _get_postgres_path().mkdir()
    for name in programs.keys() & PROGRAMS["postgres"]:
        (_get_postgres_path() / name).symlink_to(programs[name])


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item):
    with pytest.MonkeyPatch.context() as patch:
        if not required_markers(item):
            patch.setenv("PATH", str(_get_plain_path()))
            patch.setenv(postgres.PATH_ONLY, "1")
        elif required_markers(item) == {"postgres"}:
            patch.setenv("PATH", f"{_get_plain_path()}{os.pathsep}{_get_postgres_path()}")
        return (yield)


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
    is_complete = {"oidc": oidc_provider.is_installed, "node": JS_TOOLS_INSTALLED.exists, "webkit": webkit.is_installed}
    if marker in is_complete and not is_complete[marker]():
        return False
    return any(map(shutil.which, PROGRAMS[marker]))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item):
    report = yield
    if report.skipped and not required_markers(item):
        report.outcome = "failed"
        report.longrepr = f"A test that needs only Python never skips; give it its program's marker. {report.longrepr}"
    return report
