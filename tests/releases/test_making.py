"""A release needs a clean checkout, and gets a version number and a changelog entry."""

import shutil
import tarfile
from datetime import date
from pathlib import Path

import pytest
from sqlalchemy import text

from app.config import ROOT
from app.kernel.database import db
from scripts import release
from tests.support import demonstration, postgres


@pytest.fixture
def checkout(tmp_path: Path) -> Path:
    """A checkout with what a release changes in it: this one's version and its log."""
    (tmp_path / "app").mkdir()
    shutil.copy(ROOT / "app/__init__.py", tmp_path / "app")
    (tmp_path / "CHANGELOG.md").write_text("# Changes\n\nFirst words.\n\n## 0.9.0\n\nOld.\n", "utf-8")
    (tmp_path / "changelog.d").mkdir()
    (tmp_path / "changelog.d/b.md").write_text("Ändra **b**.\n", "utf-8")
    (tmp_path / "changelog.d/a.md").write_text("\n## Not a release\n\n", "utf-8")
    return tmp_path


def test_gather_prepends_changelog_entries_and_sets_the_version(checkout: Path):
    release.gather(checkout, "99.0.0", date(2017, 2, 15))

    assert (checkout / "CHANGELOG.md").read_text("utf-8") == (
        "# Changes\n\nFirst words.\n\n## 99.0.0, 2017-02-15\n\n## Not a release\n\nÄndra **b**.\n\n## 0.9.0\n\nOld.\n"
    )
    assert list((checkout / "changelog.d").iterdir()) == []
    old_source = (ROOT / "app/__init__.py").read_text("utf-8")
    new_source = (checkout / "app/__init__.py").read_text("utf-8")
    changed = set(new_source.splitlines()) - set(old_source.splitlines())
    assert changed == {'__version__ = "99.0.0"'}

    release.gather(checkout, "99.0.1", date(2017, 2, 16))

    log = (checkout / "CHANGELOG.md").read_text("utf-8")
    assert "## 99.0.1, 2017-02-16\n\nNothing to know or to do.\n\n## 99.0.0, " in log


@pytest.mark.parametrize("version", ["", "0.9.1", "0.9.0", "1.0", "v1.0.0", "1.0.0 "])
def test_a_version_that_is_not_after_the_last_is_refused(version: str):
    message = release.refusal(version, "0.9.1", "", is_tested=True, is_measured=True)

    assert message == "Say a version after 0.9.1: make release version=0.10.0"


def test_only_a_clean_checkout_is_released():
    assert (release.refusal("0.10.0", "0.9.0", "", is_tested=True, is_measured=True) == "") == postgres.is_available()
    assert release.refusal("0.10.0", "0.9.0", " M README.md\n", is_tested=False, is_measured=True).endswith(
        ":\n M README.md\n"
    )


def test_a_commit_is_not_released_before_every_test_has_passed_on_it():
    message = release.refusal("0.10.0", "0.9.0", "", is_tested=False, is_measured=True)

    assert message.startswith("Run make test-all first.")


def test_a_program_is_not_released_before_its_pages_have_kept_their_budgets():
    assert release.refusal("0.10.0", "0.9.0", "", is_tested=True, is_measured=False).startswith("Run make bench first")


def test_release_archives_sort_numerically_and_have_no_owner(tmp_path: Path):
    (tmp_path / "stored").mkdir()
    (tmp_path / "stored/meeting.json").write_text("{}", "utf-8")
    for number in (2, 9, 10):
        release.pack(tmp_path / "stored", tmp_path / f"{number}.tar.xz")

    assert release.following(tmp_path) == 11
    with tarfile.open(tmp_path / "10.tar.xz") as packed:
        members = {m.name: (m.uid, m.gid, m.uname, m.gname) for m in packed}
    assert members == {".": (0, 0, "", ""), "./meeting.json": (0, 0, "", "")}


@pytest.mark.thorough(reason="only a release uses it, and that runs every tier first")
@pytest.mark.slow
def test_the_demonstration_has_the_meeting_and_the_application_that_a_release_exports(make_app, tmp_path: Path):
    url, file = demonstration.create_empty_database(tmp_path)
    app = make_app(database_url=url, storage_dir=tmp_path / "files")
    demonstration.install_demo(app, file, tmp_path / "files")

    with app.app_context(), db.new_session(read_only=True) as session:
        assert session.scalar(text(release.APPLICATION)) == "Vägen vidare"
        assert session.scalar(text(release.MEETING)).startswith("2018-")
