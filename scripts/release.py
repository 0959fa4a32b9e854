"""Makes a release: release.py VERSION keeps what it stores and its templates, and gathers the changes."""

import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, date, datetime
from pathlib import Path

from sqlalchemy import create_engine, text

from app import __version__
from app.config import ROOT
from app.documents.files.services import TEMPLATES
from app.documents.kinds import KINDS
from app.kernel.database.db import require
from scripts import bench, full_run, results
from tests.support import postgres, releases
from tests.support.database import create_postgresql

MEETING = """SELECT day FROM meeting WHERE state IN ('attested', 'posted', 'final')
    ORDER BY held_on DESC"""
APPLICATION = "SELECT name FROM application WHERE id IN (SELECT application_id FROM agreement) ORDER BY id"
# Not the release's own day: early in a year, the demonstration has few of that year's payments and reports.
_LOADED_AT, _STORED_AT = "2026-10-14T09:30+02:00", "2026-10-14T10:30+02:00"
_VERSION = re.compile(r'^(__version__ = ")[^"]+(")$', re.MULTILINE)


def main(version: str) -> None:
    """Do everything that can fail before anything in the checkout changes."""
    status = ["git", "status", "--porcelain"]
    changed = subprocess.run(status, check=True, stdout=subprocess.PIPE, text=True).stdout
    is_tested = not full_run.list_remaining_parts(ROOT)
    is_measured = bench.has_passed(ROOT, bench.PAGES)
    if reason := refusal(version, __version__, changed, is_tested=is_tested, is_measured=is_measured):
        sys.exit(reason)
    number = following(releases.FOLDER)
    with tempfile.TemporaryDirectory(prefix="klubba-release-") as folder:
        stored = Path(folder) / "stored"
        stored.mkdir()
        store_demo_snapshot(stored, Path(folder))
        zip_templates(releases.FOLDER / f"{number}.templates.zip")
        pack(stored, releases.FOLDER / f"{number}.tar.xz")
    gather(ROOT, version, datetime.now(UTC).date())
    shutil.rmtree(ROOT / results.FOLDER)
    print(f"{version} is made, as number {number} in tests/releases. Read CHANGELOG.md, run")
    print(f".venv/bin/pytest tests/releases, then: git add -A && git commit -m 'Release {version}'")


def refusal(version: str, current: str, changed: str, *, is_tested: bool, is_measured: bool) -> str:
    """Return why no release can be made, or ""; ``changed`` is the uncommitted changes."""
    major, minor, _ = _parts(current)
    if not re.fullmatch(r"\d+\.\d+\.\d+", version) or _parts(version) <= _parts(current):
        return f"Say a version after {current}: make release version={major}.{minor + 1}.0"
    if changed:
        return f"Commit or remove what is not committed, or it becomes part of it:\n{changed}"
    if not is_tested:
        return "Run make test-all first. The state machines and every test must pass on what is checked out."
    if not is_measured:
        return "Run make bench first, or make bench parts=pages. klubba bench must pass on the program as it is."
    return "" if postgres.is_available() else f"{postgres.MISSING}: a release keeps its backup too."


def following(folder: Path) -> int:
    """Return the number of the next release."""
    return 1 + max(int(path.name.split(".")[0]) for path in folder.glob("*.tar.xz"))


def zip_templates(archive: Path) -> None:
    """Zip the Word templates and their samples, as an office may have them."""
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as file:
        for kind in KINDS.values():
            for path in (kind.template, kind.sample):
                file.writestr(zipfile.ZipInfo(str(path)), (TEMPLATES / path).read_bytes())


def pack(stored: Path, archive: Path) -> None:
    """Pack the stored files into an archive, without the local user's name."""

    def strip_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid = member.gid = 0
        member.uname = member.gname = ""
        return member

    with tarfile.open(archive, "w:xz") as packed:
        packed.add(stored, ".", filter=strip_owner)


def gather(root: Path, version: str, today: date) -> None:
    """Move the changelog fragments to the top of CHANGELOG.md, and set the version."""
    fragments = sorted((root / "changelog.d").glob("*.md"))
    changes = "\n\n".join(path.read_text("utf-8").strip() for path in fragments)
    section = f"## {version}, {today}\n\n{changes or 'Nothing to know or to do.'}\n\n"
    log = root / "CHANGELOG.md"
    before, heading, after = log.read_text("utf-8").partition("\n## ")
    log.write_text(f"{before}\n{section}{heading.lstrip()}{after}", "utf-8")
    for path in fragments:
        path.unlink()
    init_path = root / "app" / "__init__.py"
    new_source, replacement_count = _VERSION.subn(rf"\g<1>{version}\g<2>", init_path.read_text("utf-8"))
    if replacement_count != 1:
        sys.exit(f"{init_path} sets no __version__.")
    init_path.write_text(new_source, "utf-8")


def store_demo_snapshot(stored: Path, work: Path) -> None:
    """Store backups and exported files of the crowded demonstration, which has a meeting in every state."""
    postgres.make_run_directory()
    try:
        database_urls = {
            "sqlite": f"sqlite:///{work}/sqlite/klubba.sqlite3",
            "postgresql": create_postgresql("release"),
        }
        with ThreadPoolExecutor() as executor:
            jobs = [executor.submit(_back_up, stored, work / k, url) for k, url in database_urls.items()]
            for job in jobs:
                job.result()
    finally:
        postgres.clear_run_directory()
    with create_engine(database_urls["sqlite"]).connect() as connection:
        day, name = (require(connection.scalar(text(query))) for query in (MEETING, APPLICATION))
    home = work / "sqlite"
    (stored / f"meeting-{day}.json").write_bytes(_run(home, "", "meeting", "export", day))
    (stored / "application.json").write_bytes(_run(home, "", "application", "export", name))
    for schema in ("meeting.schema.json", "application.schema.json"):
        (stored / schema).write_bytes((ROOT / "docs/reference" / schema).read_bytes())


def _back_up(stored: Path, home: Path, database_url: str) -> None:
    _run(home, database_url, "db", "upgrade")
    _run(home, database_url, module="tests.support.crowded", at=_LOADED_AT)
    _run(home, database_url, "prepare")
    _run(home, database_url, "audit", "seal")
    _run(home, database_url, "backup", str(stored / f"backup-{home.name}"))


def _run(home: Path, database_url: str, *arguments: str, module: str = "app.command", at: str = _STORED_AT) -> bytes:
    """Run a command of the program, with nothing of this machine's own settings."""
    environment = {"PATH": os.environ["PATH"], "LANG": "C.UTF-8", "KLUBBA_HOME": str(home), "KLUBBA_CLOCK": at}
    if database_url:
        environment["DATABASE_URL"] = database_url
    command = [sys.executable, "-m", module, *arguments]
    return subprocess.run(command, env=environment, check=True, stdout=subprocess.PIPE).stdout


def _parts(version: str) -> list[int]:
    return [int(part) for part in version.split(".")]


if __name__ == "__main__":
    main(" ".join(sys.argv[1:]).strip())
