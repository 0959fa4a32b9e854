"""Disk errors are diagnosed correctly, and new files are private."""

import errno
import os
import sqlite3
from pathlib import Path

import pytest
from sqlalchemy import create_engine, text
from sqlalchemy.exc import OperationalError

from app.kernel.database import storage
from app.kernel.database.storage import DiskProblem


@pytest.mark.parametrize(
    ("error_number", "expected_problem"),
    [
        (errno.ENOSPC, DiskProblem.FULL),
        (errno.EDQUOT, DiskProblem.FULL),
        (errno.EACCES, DiskProblem.CLOSED),
        (errno.EROFS, DiskProblem.READ_ONLY),
        (errno.ESTALE, DiskProblem.GONE),
        (errno.EFBIG, DiskProblem.TOO_LARGE),
        (errno.EIO, DiskProblem.BROKEN),
        (errno.ECONNREFUSED, None),
    ],
)
def test_errno_maps_to_a_disk_problem(error_number, expected_problem):
    assert storage.diagnose_error(OSError(error_number, os.strerror(error_number))) is expected_problem


def test_full_disk_is_diagnosed_through_the_exception_chain():
    def write():
        try:
            with Path("/dev/full").open("wb", buffering=0) as file:
                file.write(b"x")
        except OSError as error:
            raise RuntimeError("the letter was not kept") from error

    with pytest.raises(RuntimeError) as caught:
        write()

    assert storage.diagnose_error(caught.value) is DiskProblem.FULL
    assert storage.diagnose_error(ValueError("a date")) is None


def test_full_database_is_diagnosed_from_the_sqlalchemy_error(tmp_path):
    engine = create_engine(f"sqlite:///{tmp_path / 'x.sqlite3'}")
    with engine.connect() as connection:
        connection.execute(text("CREATE TABLE x (y)"))
        connection.execute(text("PRAGMA max_page_count = 2"))
        with pytest.raises(OperationalError) as caught:
            connection.execute(text("INSERT INTO x VALUES (zeroblob(100000))"))
    engine.dispose()

    assert storage.diagnose_error(caught.value, tmp_path) is DiskProblem.FULL


def test_unopenable_database_is_diagnosed_from_its_path(tmp_path):
    gone = tmp_path / "gone"
    with pytest.raises(sqlite3.OperationalError) as caught:
        sqlite3.connect(gone / "x.sqlite3")

    assert storage.diagnose_error(caught.value, gone) is DiskProblem.GONE
    assert storage.diagnose_path(tmp_path) is None


def test_a_locked_database_is_no_matter_of_the_disk(tmp_path):
    first, second = (sqlite3.connect(tmp_path / "x.sqlite3", isolation_level=None, timeout=0) for _ in "12")
    first.execute("BEGIN IMMEDIATE")
    with pytest.raises(sqlite3.OperationalError) as caught:
        second.execute("BEGIN IMMEDIATE")
    first.close()
    second.close()

    assert storage.diagnose_error(caught.value, tmp_path) is None


@pytest.mark.parametrize(("folder", "file"), [(0o700, 0o600), (0o775, 0o660)])
def test_new_files_are_closed_to_others_but_for_a_group_that_shares_them(tmp_path, folder, file):
    tmp_path.chmod(folder)

    storage.make_directory(tmp_path / "a" / "b")
    storage.write_file(tmp_path / "x", b"x")

    assert (tmp_path / "x").stat().st_mode & 0o777 == file
    assert {(tmp_path / name).stat().st_mode & 0o777 for name in ("a", "a/b")} == {folder & 0o770}
