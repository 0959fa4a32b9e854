"""Files are stored atomically under their hash, and tampering is detected."""

import hashlib
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from app.kernel.database.storage import DiskStorage


def test_bytes_come_back_under_their_hash(tmp_path):
    storage = DiskStorage(tmp_path)

    sha256 = storage.put("Åäö".encode())

    assert sha256 == hashlib.sha256("Åäö".encode()).hexdigest()
    assert storage.get(sha256) == "Åäö".encode()


def test_the_same_bytes_are_kept_once(tmp_path):
    storage = DiskStorage(tmp_path)

    assert storage.put(b"x") == storage.put(b"x")
    assert len([p for p in tmp_path.rglob("*") if p.is_file()]) == 1


def test_a_damaged_file_is_whole_again_when_the_same_bytes_come(tmp_path):
    storage = DiskStorage(tmp_path)
    sha256 = storage.put(b"justerat")
    (tmp_path / sha256[:2] / sha256).write_bytes(b"juster")

    assert storage.put(b"justerat") == sha256
    assert storage.get(sha256) == b"justerat"


def test_put_syncs_file_and_folders_before_returning(tmp_path, monkeypatch):
    flushed = []
    real_fsync = os.fsync

    def watched(handle: int) -> None:
        flushed.append(Path(f"/proc/self/fd/{handle}").readlink())
        real_fsync(handle)

    monkeypatch.setattr(os, "fsync", watched)

    sha256 = DiskStorage(tmp_path / "files").put(b"justerat")

    shard_folder = tmp_path / "files" / sha256[:2]
    assert flushed[-2:] == [shard_folder, tmp_path / "files"]
    assert [path.parent for path in flushed].count(shard_folder) == 1  # the file, before it got its name
    assert tmp_path in flushed


def test_missing_file_raises(tmp_path):
    with pytest.raises(FileNotFoundError):
        DiskStorage(tmp_path).get("0" * 64)


def test_tampering_is_noticed(tmp_path):
    storage = DiskStorage(tmp_path)
    sha256 = storage.put(b"justerat")
    (tmp_path / sha256[:2] / sha256).write_bytes(b"justerad")

    with pytest.raises(ValueError, match="has been changed"):
        storage.get(sha256)


def test_a_failed_write_leaves_nothing_behind(tmp_path, monkeypatch):
    def full(_descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)

    with pytest.raises(OSError, match="No space"):
        DiskStorage(tmp_path).put(b"x")

    assert [p for p in tmp_path.rglob("*") if p.is_file()] == []


@pytest.mark.slow
def test_a_process_killed_while_writing_leaves_no_half_file(tmp_path):
    program = (
        "import sys; from pathlib import Path\n"
        "from app.kernel.database.storage import DiskStorage\n"
        "storage = DiskStorage(Path(sys.argv[1])); print('started', flush=True)\n"
        "for number in range(10**6): storage.put(str(number).encode() * 100_000)\n"
    )
    writing = subprocess.Popen([sys.executable, "-c", program, str(tmp_path)], stdout=subprocess.PIPE)
    assert writing.stdout is not None
    writing.stdout.readline()
    while len(list(tmp_path.rglob("?" * 64))) < 5:
        assert writing.poll() is None
    writing.send_signal(signal.SIGKILL)
    writing.wait()
    writing.stdout.close()

    for path in tmp_path.rglob("?" * 64):
        assert hashlib.sha256(path.read_bytes()).hexdigest() == path.name


def test_a_large_file_is_kept_and_read_a_little_at_a_time(tmp_path):
    storage = DiskStorage(tmp_path)
    with (tmp_path / "stor.pdf").open("w+b") as file:
        file.write(b"%PDF-1.7\n" + b"x" * 3_000_000)
        sha256 = storage.put_file(file)
        assert storage.put_file(file) == sha256

    with storage.open(sha256) as stored_file:
        assert stored_file.read(5) == b"%PDF-"


def test_a_file_that_has_been_changed_is_not_opened(tmp_path):
    storage = DiskStorage(tmp_path)
    sha256 = storage.put(b"%PDF-1.7 hel")
    (tmp_path / sha256[:2] / sha256).write_bytes(b"%PDF-1.7 halv")

    with pytest.raises(ValueError, match="has been changed"):
        storage.open(sha256)
