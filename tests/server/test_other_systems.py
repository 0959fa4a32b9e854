"""Help for systems that Klubba is not tested on: Git for Windows, macOS, and an old SQLite."""

import shutil
import sqlite3
import subprocess

import pytest

from app.config import ROOT, Settings, SettingsError
from app.documents.pdf import libreoffice


@pytest.mark.slow
def test_git_for_windows_changes_no_line_ending(tmp_path):
    files = {"start.sh": b"set -eu\n", "export.csv": b"a;b\r\n"}
    shutil.copy(ROOT / ".gitattributes", tmp_path)
    for name, content in files.items():
        (tmp_path / name).write_bytes(content)

    for command in ("init -q", "add .", "checkout-index --all --prefix=clone/"):
        subprocess.run(["git", "-c", "core.autocrlf=true", *command.split()], cwd=tmp_path, check=True)

    assert {name: (tmp_path / "clone" / name).read_bytes() for name in files} == files


def test_libreoffice_is_found_where_macos_keeps_it(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    assert libreoffice.find_executable() is None
    program = tmp_path / "Applications/LibreOffice.app/Contents/MacOS/soffice"
    program.parent.mkdir(parents=True)
    program.touch(mode=0o755)

    assert libreoffice.find_executable() == str(program)


def test_an_old_sqlite_is_refused_before_anything_is_created(tmp_path, monkeypatch):
    environment = {"KLUBBA_HOME": str(tmp_path)}
    monkeypatch.setattr(sqlite3, "sqlite_version_info", (3, 34, 1))

    with pytest.raises(SettingsError, match=r"3\.35.*PostgreSQL"):
        Settings.from_env(environment)

    assert list(tmp_path.iterdir()) == []
    assert Settings.from_env(environment | {"DATABASE_URL": "postgresql:///k"}).database_url.startswith("postgresql")
    monkeypatch.setattr(sqlite3, "sqlite_version_info", (3, 35, 0))
    assert Settings.from_env(environment).database_url.startswith("sqlite")
