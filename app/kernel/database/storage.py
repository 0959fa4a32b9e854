"""Content-addressed file storage, durable writes, disk errors and temporary directories.

A file is stored under its SHA-256 and is durable before any row refers to it.

A process holds a lock on its temporary directory, which the OS releases when the process ends.
The next process removes unlocked directories and kills the programs still running in them.
"""

import errno
import fcntl
import hashlib
import logging
import os
import re
import shutil
import signal
import sqlite3
import tempfile
import time
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from enum import Enum
from io import BytesIO
from pathlib import Path
from typing import BinaryIO, cast

from flask import Flask, current_app

# What network shares (CIFS) and USB sticks (FAT) return for operations they do not support.
_UNSUPPORTED_ERRNOS = {errno.EINVAL, errno.ENOTSUP, errno.EPERM, errno.EACCES, errno.ENOSYS}
_GROUP_WRITABLE = 0o020
_FOLDER_NAME_LENGTH = 2  # a file lies in the folder that is named by the start of its hash
_UNFINISHED = "tmp"  # starts the name of a file that is being written
_SHA256 = re.compile(r"[0-9a-f]{64}")
_MIN_FREE_SPACE = 1 << 20  # bytes: with less, SQLite cannot even create its journal


def write_file(path: Path, content: BinaryIO | bytes) -> None:
    """Write a file atomically. Call ``fsync_directory`` afterwards to make its name durable."""
    descriptor, name = tempfile.mkstemp(prefix=_UNFINISHED, dir=path.parent)
    temporary = Path(name)
    try:
        with os.fdopen(descriptor, "wb") as output:
            shutil.copyfileobj(BytesIO(content) if isinstance(content, bytes) else content, output)
            output.flush()
            os.fsync(output.fileno())
        restrict_permissions(temporary)
        temporary.rename(path)
    finally:
        temporary.unlink(missing_ok=True)


def make_directory(path: Path) -> None:
    """Create a private directory and its parents, synced to survive a power cut."""
    if path.is_dir():
        return
    make_directory(path.parent)
    with suppress(FileExistsError):
        path.mkdir(mode=0o700)
        restrict_permissions(path)
    fsync_directory(path.parent)


def fsync_directory(directory: Path) -> None:
    """Flush a directory's entries to disk, if the file system supports it."""
    try:
        descriptor = os.open(directory, os.O_RDONLY)
    except PermissionError:
        return
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno not in _UNSUPPORTED_ERRNOS:
            raise
    finally:
        os.close(descriptor)


def restrict_permissions(path: Path) -> None:
    """Limit a new path to its owner, and to the group if the parent is group-writable.

    The web server and the worker may run as two users in one group. A group-writable parent
    directory is the sign that they do.
    """
    owner_mode = 0o700 if path.is_dir() else 0o600
    is_shared = path.parent.stat().st_mode & _GROUP_WRITABLE
    try:
        path.chmod(owner_mode | owner_mode >> 3 if is_shared else owner_mode)
    except OSError as error:
        if error.errno not in _UNSUPPORTED_ERRNOS:
            raise


class DiskProblem(Enum):
    """A kind of disk failure, with a description and advice in Swedish."""

    FULL = "Disken är full.", "Ta bort sådant som inte behövs, eller ge mer plats."
    CLOSED = ("Programmet får inte läsa eller skriva där.", "Ge programmets användare rätt till platsen.")
    READ_ONLY = (
        "Disken går bara att läsa.",
        "Montera den så att den går att skriva på. Blev den så av sig själv kan den vara trasig.",
    )
    GONE = "Filen eller mappen finns inte.", "Se efter att disken är ansluten och sökvägen rätt."
    NO_FOLDER = "Där ligger en fil, inte en mapp.", "Ange en mapp."
    TOO_LARGE = "Disken tar inte emot så stora filer.", "Välj en disk med ett annat filsystem."
    BROKEN = "Disken svarar med fel.", "Läs systemets logg. Byt disken om den är trasig."
    CORRUPT = (
        "Databasfilen är skadad.",
        "Återställ den från en säkerhetskopia. Kontrollera i systemets logg om disken är orsaken.",
    )

    @property
    def sentence(self) -> str:
        return self.value[0]

    @property
    def advice(self) -> str:
        return self.value[1]


_ERRNOS = {
    DiskProblem.FULL: (errno.ENOSPC, errno.EDQUOT),
    DiskProblem.CLOSED: (errno.EACCES, errno.EPERM),
    DiskProblem.READ_ONLY: (errno.EROFS,),
    DiskProblem.GONE: (
        *(errno.ENOENT, errno.ENODEV, errno.ENXIO),
        *(errno.ESTALE, errno.ENOTCONN, errno.EHOSTDOWN),  # a disconnected network share
    ),
    DiskProblem.NO_FOLDER: (errno.ENOTDIR, errno.EEXIST, errno.EISDIR),
    DiskProblem.TOO_LARGE: (errno.EFBIG,),
    DiskProblem.BROKEN: (errno.EIO,),
}
_SQLITE_CODES = {
    DiskProblem.FULL: (sqlite3.SQLITE_FULL,),
    DiskProblem.CLOSED: (sqlite3.SQLITE_PERM, sqlite3.SQLITE_READONLY),
    DiskProblem.GONE: (sqlite3.SQLITE_CANTOPEN,),
    DiskProblem.BROKEN: (sqlite3.SQLITE_IOERR,),
    DiskProblem.CORRUPT: (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB),
}
_SQLSTATES = {DiskProblem.FULL: ("53100",), DiskProblem.READ_ONLY: ("25006",), DiskProblem.BROKEN: ("58030",)}


def diagnose_error(error: BaseException, *paths: Path) -> DiskProblem | None:
    """Classify an OS, SQLite or PostgreSQL error as a disk problem; None if it is not one.

    SQLite only reports that it could not open or write, so ``paths`` are inspected for the reason.
    """
    for cause in _error_chain(error):
        code = getattr(cause, "sqlite_errorcode", None)
        if code is not None:
            problem = _find_problem(_SQLITE_CODES, code & 0xFF)
            path_problems = (diagnose_path(path) for path in paths) if problem else ()
            return next(filter(None, path_problems), problem)
        if isinstance(cause, OSError) and (problem := _find_problem(_ERRNOS, cause.errno)):
            return problem
        if problem := _find_problem(_SQLSTATES, getattr(cause, "sqlstate", None)):
            return problem
    return None


def diagnose_path(path: Path) -> DiskProblem | None:
    """Return what prevents writing to a directory or an existing file, or None."""
    try:
        stats = os.statvfs(path)
    except OSError as error:
        return _find_problem(_ERRNOS, error.errno) or DiskProblem.BROKEN
    if stats.f_flag & os.ST_RDONLY:
        return DiskProblem.READ_ONLY
    if not os.access(path, os.W_OK):
        return DiskProblem.CLOSED
    return DiskProblem.FULL if stats.f_bavail * stats.f_frsize < _MIN_FREE_SPACE else None


def _find_problem(codes_by_problem: Mapping[DiskProblem, Iterable[object]], code: object) -> DiskProblem | None:
    return next((problem for problem, codes in codes_by_problem.items() if code in codes), None)


def _error_chain(error: BaseException | None) -> Iterator[BaseException]:
    """Yield an error and its causes. SQLAlchemy keeps the driver's error in ``orig``."""
    while error is not None:
        yield error
        error = getattr(error, "orig", None) or error.__cause__ or error.__context__


FILE_REFERENCE = "names_files"
"""Marks a column that refers to stored files: ``mapped_column(info={FILE_REFERENCE: True})``.
It holds a SHA-256 or a JSON list of {"sha256", "filename"}. A complete backup has all of them, and
the worker removes every other file."""


class StorageUnavailableError(Exception):
    """The bucket cannot be used now, which says nothing about the file.

    It is not an OSError, so that code which gives up on a lost file does not mistake an outage for
    one.
    """

    def __init__(self, reason: str, advice: str, detail: str) -> None:
        super().__init__(detail)
        self.reason, self.advice = reason, advice


class Storage(ABC):
    """Immutable files named by their SHA-256, and notes that processes leave for each other.

    A note is a small file with a name of its own, which may change and is not backed up. What is
    missing raises FileNotFoundError. Any call may raise StorageUnavailableError.
    """

    location: str  # for messages to the operator
    setting: str  # the variable that names the location

    def put(self, content: bytes) -> str:
        """Store the bytes durably and return their SHA-256 in hex. Idempotent. Call it on ``lock_storage``."""
        return self.put_file(BytesIO(content))

    def put_file(self, file: BinaryIO, sha256: str = "") -> str:
        """Like ``put``, but stream from an open file, whose hash may be known. Replaces a corrupt stored copy."""
        sha256 = sha256 or hash_file(file)
        file.seek(0)
        if not self.is_intact(sha256):
            self.write_unverified(sha256, file)
        self.sync([sha256])  # even if it existed: a concurrent writer may not have synced it yet
        return sha256

    def get(self, sha256: str) -> bytes:
        """Return the bytes. Raises FileNotFoundError, or ValueError if the hash does not match."""
        with self.open_unverified(sha256) as file:
            content = file.read()
        if hashlib.sha256(content).hexdigest() != sha256:
            raise ValueError(f"the stored file {sha256} has been changed")
        return content

    def open(self, sha256: str) -> BinaryIO:
        """Open the file, verified as in ``get``. The caller closes it."""
        file = self.open_unverified(sha256)
        if hash_file(file) != sha256:
            file.close()
            raise ValueError(f"the stored file {sha256} has been changed")
        return file

    def is_intact(self, sha256: str) -> bool:
        """Check that a file exists and that its SHA-256 matches its name."""
        try:
            self.open(sha256).close()
        except FileNotFoundError, ValueError:
            return False
        return True

    @abstractmethod
    def probe(self) -> str:
        """Raise if the storage cannot be used, or return a remark to the operator, or ""."""

    @abstractmethod
    def list_names(self) -> list[str]:
        """Return the SHA-256 of every file, sorted."""

    @abstractmethod
    def open_unverified(self, sha256: str) -> BinaryIO:
        """Open a file without checking its hash: a backup keeps damaged ones too."""

    @abstractmethod
    def write_unverified(self, sha256: str, file: BinaryIO) -> None:
        """Write a file atomically under this name. It is durable after ``sync``."""

    @abstractmethod
    def sync(self, names: Iterable[str]) -> None: ...

    @abstractmethod
    def remove(self, sha256: str) -> None:
        """Remove a file durably, if it exists. Only for bytes that no row refers to."""

    @abstractmethod
    def get_written_at(self, sha256: str) -> float:
        """Return when a file was written, in seconds since 1970."""

    def remove_unfinished(self, *, before: float) -> None:  # noqa: B027 -- only a disk shows half a write
        """Remove the temporary files of interrupted writes that are older than ``before``."""

    @abstractmethod
    def read_note(self, name: str) -> bytes: ...

    @abstractmethod
    def write_note(self, name: str, content: bytes, *, durable: bool = True) -> None: ...

    @abstractmethod
    def remove_note(self, name: str) -> None: ...

    @abstractmethod
    def list_notes(self, prefix: str) -> list[str]: ...


class DiskStorage(Storage):
    """Files in subdirectories of a directory, and notes at its top."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._synced: set[Path] = set()  # subdirectories whose entries in the root are on disk
        self.location = str(root)
        self.setting = "KLUBBA_FILES"

    def probe(self) -> str:
        self.list_names()  # writing is tried by the check of the disks
        return ""

    def list_names(self) -> list[str]:
        """Return every file's SHA-256, sorted; raise PermissionError if unreadable.

        To ``glob``, an unreadable folder would just look empty.
        """
        folders = (self._root / name for name in _list_directory(self._root) if len(name) == _FOLDER_NAME_LENGTH)
        return sorted(name for folder in folders for name in _list_directory(folder) if is_sha256(name))

    def open_unverified(self, sha256: str) -> BinaryIO:
        return path_for(self._root, sha256).open("rb")

    def write_unverified(self, sha256: str, file: BinaryIO) -> None:
        path = path_for(self._root, sha256)
        make_directory(path.parent)
        write_file(path, file)

    def sync(self, names: Iterable[str]) -> None:
        folders = {path_for(self._root, name).parent for name in names}
        for folder in folders:
            fsync_directory(folder)
        if not folders <= self._synced:
            fsync_directory(self._root)
            self._synced |= folders

    def remove(self, sha256: str) -> None:
        path = path_for(self._root, sha256)
        with suppress(FileNotFoundError):
            path.unlink()
            fsync_directory(path.parent)

    def get_written_at(self, sha256: str) -> float:
        return path_for(self._root, sha256).stat().st_mtime

    def remove_unfinished(self, *, before: float) -> None:
        for path in self._root.glob(f"[0-9a-f][0-9a-f]/{_UNFINISHED}*"):
            with suppress(FileNotFoundError):  # its write has just finished
                if path.is_file() and path.stat().st_mtime < before:
                    path.unlink()

    def read_note(self, name: str) -> bytes:
        return (self._root / name).read_bytes()

    def write_note(self, name: str, content: bytes, *, durable: bool = True) -> None:
        make_directory(self._root)
        if durable:
            write_file(self._root / name, content)
        else:
            (self._root / name).write_bytes(content)

    def remove_note(self, name: str) -> None:
        (self._root / name).unlink(missing_ok=True)

    def list_notes(self, prefix: str) -> list[str]:
        return sorted(path.name for path in self._root.glob(f"{prefix}*"))


def _list_directory(folder: Path) -> list[str]:
    """List the names in a folder; any error except PermissionError gives an empty list."""
    try:
        return os.listdir(folder)  # noqa: PTH208 -- a Path for each stored file is slow
    except PermissionError:
        raise
    except OSError:  # its files count as missing
        return []


def is_sha256(name: str) -> bool:
    return _SHA256.fullmatch(name) is not None


def path_for(root: Path, sha256: str) -> Path:
    return root / sha256[:_FOLDER_NAME_LENGTH] / sha256


def hash_file(file: BinaryIO) -> str:
    """Return a file's SHA-256 in hex, and rewind the file."""
    digest = hashlib.sha256()
    file.seek(0)
    while chunk := file.read(1 << 20):
        digest.update(chunk)
    file.seek(0)
    return digest.hexdigest()


def init_app(app: Flask, storage: Storage) -> None:
    app.extensions["storage"] = storage


def get_storage() -> Storage:
    return cast("Storage", current_app.extensions["storage"])


log = logging.getLogger(__name__)

TEMP_PURPOSES = ("pdf", "packet")
_LOCK_FILE, _PENDING_LOCK_FILE = "upptagen", "snart-upptagen"
_REMOVE_ATTEMPTS = 20
_KILL_ATTEMPTS = 250  # five seconds; a process blocked on a broken disk may never exit
_GRACE_PERIOD = 60 * 60  # seconds; a directory without a lock file may still be being set up


def _temp_prefix(purpose: str) -> str:
    return f"klubba-{purpose}-"


@contextmanager
def temp_directory(purpose: str) -> Iterator[Path]:
    """Clean up abandoned temporary directories, then yield a new, locked one.

    Afterwards the programs that still use it are killed and it is removed. ``purpose`` is in
    ``TEMP_PURPOSES``.
    """
    clean_temp_directories()
    directory = Path(tempfile.mkdtemp(prefix=_temp_prefix(purpose)))
    with (directory / _PENDING_LOCK_FILE).open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        (directory / _PENDING_LOCK_FILE).rename(directory / _LOCK_FILE)  # so others never see it unlocked
        try:
            yield directory
        finally:
            with suppress(OSError):  # a failed cleanup must not lose the result
                _remove_temp_directory(directory)


def clean_temp_directories() -> None:
    """Remove abandoned temporary directories, killing any programs still using them."""
    temp_root = Path(tempfile.gettempdir())
    for directory in [path for purpose in TEMP_PURPOSES for path in temp_root.glob(f"{_temp_prefix(purpose)}*")]:
        with suppress(OSError):  # another process was first
            if _is_abandoned(directory):
                _remove_temp_directory(directory)
                log.warning("Tog bort %s, som en avbruten process hade lämnat.", directory)


def _remove_temp_directory(directory: Path) -> None:
    """Kill the programs using a directory and remove it, the lock file last.

    An exiting program may still write there. The directory then keeps its unheld lock file and is
    removed by the next cleanup.
    """
    kill_processes_in(directory)
    for _ in range(_REMOVE_ATTEMPTS):
        for entry in directory.iterdir():
            if entry.is_dir() and not entry.is_symlink():
                shutil.rmtree(entry, ignore_errors=True)
            elif entry.name != _LOCK_FILE:
                entry.unlink(missing_ok=True)
        if {entry.name for entry in directory.iterdir()} <= {_LOCK_FILE}:
            shutil.rmtree(directory)
            return
        time.sleep(0.05)


def _is_abandoned(directory: Path) -> bool:
    """Return whether this user's directory is unlocked, or is old and has no lock file."""
    stat = directory.lstat()
    if directory.is_symlink() or not directory.is_dir() or stat.st_uid != os.getuid():
        return False
    try:
        lock = (directory / _LOCK_FILE).open("r+")
    except FileNotFoundError:
        return time.time() - stat.st_mtime > _GRACE_PERIOD
    with lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True


def kill_processes_in(directory: Path) -> None:
    """Kill this user's processes whose command line names the directory, and wait.

    A killed process lives until it is next scheduled, and may just have started another.
    """
    for _ in range(_KILL_ATTEMPTS):
        if not (pids := list(_find_processes(directory))):
            return
        for pid in pids:
            with suppress(OSError):
                os.kill(pid, signal.SIGKILL)
        time.sleep(0.02)


def _find_processes(directory: Path) -> Iterator[int]:
    """Yield the PIDs of this user's processes with the directory in their command line.

    Yields nothing on a system without ``/proc``.
    """
    encoded_path = os.fsencode(directory)
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError, ValueError):
            pid, is_ours = int(entry.name), entry.stat().st_uid == os.getuid()
            if is_ours and pid != os.getpid() and encoded_path in (entry / "cmdline").read_bytes():
                yield pid
