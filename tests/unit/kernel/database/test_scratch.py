"""Temporary folders leave nothing behind."""

import tempfile
import time
from contextlib import suppress
from threading import Event, Thread

import pytest

from app.kernel.database import storage


@pytest.mark.slow
def test_a_program_that_still_writes_while_it_ends_leaves_nothing(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    begun = Event()

    def write(folder):
        until = time.monotonic() + 0.2
        while time.monotonic() < until and folder.exists():
            with suppress(FileNotFoundError):  # the folder can go between the check and the write
                (folder / f"{time.monotonic_ns()}").mkdir()
            begun.set()

    with storage.temp_directory("pdf") as folder:
        writer = Thread(target=write, args=(folder,))
        writer.start()
        begun.wait()
    writer.join()

    assert list(tmp_path.iterdir()) == []


def test_nobody_takes_a_folder_that_is_just_being_made(tmp_path, monkeypatch):
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    lock = storage.fcntl.flock

    def while_others_clean(file, how):
        monkeypatch.setattr(storage.fcntl, "flock", lock)
        storage.clean_temp_directories()
        lock(file, how)

    monkeypatch.setattr(storage.fcntl, "flock", while_others_clean)
    with storage.temp_directory("pdf") as folder:
        assert folder.exists()
