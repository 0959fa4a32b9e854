"""Where the bytes of files lie: on the disk before anything refers to them, by their own SHA-256.

Whoever works in a folder holds a lock on it, which the system lets go when that process ends.
Folders without a holder are removed by the next one, with the programs that still run there.
"""

import errno
import fcntl
import hashlib
import logging
import os
import shutil
import signal
import sqlite3
import tempfile
import time
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from enum import Enum
from io import BytesIO
from pathlib import Path
from typing import BinaryIO, cast

from flask import Flask, current_app

# What shares (CIFS) and sticks (FAT) answer when asked for something that they do not offer.
_NOT_OFFERED = {errno.EINVAL, errno.ENOTSUP, errno.EPERM, errno.EACCES, errno.ENOSYS}
_GROUP_WRITES = 0o020
_ROOM = 1 << 20  # bytes: below this SQLite cannot even make its journal


def write_file(path: Path, content: BinaryIO | bytes) -> None:
    """Write a file that is whole or not there at all; ``flush_names`` makes its name stay."""
    handle, name = tempfile.mkstemp(dir=path.parent)
    temporary = Path(name)
    try:
        with os.fdopen(handle, "wb") as kept:
            shutil.copyfileobj(BytesIO(content) if isinstance(content, bytes) else content, kept)
            kept.flush()
            os.fsync(kept.fileno())
        close_to_others(temporary)
        temporary.rename(path)
    finally:
        temporary.unlink(missing_ok=True)


def make_directory(path: Path) -> None:
    """Make a directory, and those above it, so that they are there also after a power cut."""
    if path.is_dir():
        return
    make_directory(path.parent)
    with suppress(FileExistsError):
        path.mkdir(mode=0o700)
        close_to_others(path)
    flush_names(path.parent)


def flush_names(folder: Path) -> None:
    """See that the names in a directory have reached the disk, where the disk offers that."""
    try:
        handle = os.open(folder, os.O_RDONLY)
    except PermissionError:
        return
    try:
        os.fsync(handle)
    except OSError as error:
        if error.errno not in _NOT_OFFERED:
            raise
    finally:
        os.close(handle)


def close_to_others(path: Path) -> None:
    """Let only the owner read something new, and the group where it may write in the directory.

    Web and worker may run as two users that share a group; the directory tells that they do.
    """
    own = 0o700 if path.is_dir() else 0o600
    shared = path.parent.stat().st_mode & _GROUP_WRITES
    try:
        path.chmod(own | own >> 3 if shared else own)
    except OSError as error:
        if error.errno not in _NOT_OFFERED:
            raise


class DiskTrouble(Enum):
    """Why a disk refused: in Swedish what is the matter, and what to do."""

    FULL = "Disken är full.", "Ta bort sådant som inte behövs, eller ge mer plats."
    CLOSED = (
        "Programmet får inte läsa eller skriva där.",
        "Ge programmets användare rätt till platsen.",
    )
    READ_ONLY = (
        "Disken går bara att läsa.",
        "Montera den så att den går att skriva på. Blev den så av sig själv kan den vara trasig.",
    )
    GONE = "Filen eller mappen finns inte.", "Se efter att disken är ansluten och sökvägen rätt."
    NO_FOLDER = "Där ligger en fil, inte en mapp.", "Ange en mapp."
    TOO_LARGE = "Disken tar inte emot så stora filer.", "Välj en disk med ett annat filsystem."
    BROKEN = "Disken svarar med fel.", "Läs systemets logg. Byt disken om den är trasig."

    @property
    def sentence(self) -> str:
        """Return what is the matter."""
        return self.value[0]

    @property
    def advice(self) -> str:
        """Return what to do about it."""
        return self.value[1]


_BY_NUMBER = {
    DiskTrouble.FULL: (errno.ENOSPC, errno.EDQUOT),
    DiskTrouble.CLOSED: (errno.EACCES, errno.EPERM),
    DiskTrouble.READ_ONLY: (errno.EROFS,),
    DiskTrouble.GONE: (
        *(errno.ENOENT, errno.ENODEV, errno.ENXIO),
        *(errno.ESTALE, errno.ENOTCONN, errno.EHOSTDOWN),  # a share that went away
    ),
    DiskTrouble.NO_FOLDER: (errno.ENOTDIR, errno.EEXIST, errno.EISDIR),
    DiskTrouble.TOO_LARGE: (errno.EFBIG,),
    DiskTrouble.BROKEN: (errno.EIO,),
}
_BY_SQLITE = {
    DiskTrouble.FULL: (sqlite3.SQLITE_FULL,),
    DiskTrouble.CLOSED: (sqlite3.SQLITE_PERM, sqlite3.SQLITE_READONLY),
    DiskTrouble.GONE: (sqlite3.SQLITE_CANTOPEN,),
    DiskTrouble.BROKEN: (sqlite3.SQLITE_IOERR, sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB),
}
_BY_STATE = {
    DiskTrouble.FULL: ("53100",),
    DiskTrouble.READ_ONLY: ("25006",),
    DiskTrouble.BROKEN: ("58030",),
}


def trouble(error: BaseException, *places: Path) -> DiskTrouble | None:
    """Return what a disk refused with, whoever tells it, or None when the error is another.

    SQLite says only that it could not open or write; the ``places`` that it writes in tell why.
    """
    for told in _chain(error):
        code = getattr(told, "sqlite_errorcode", None)
        if code is not None:
            found = _known(_BY_SQLITE, code & 0xFF)
            seen = (look(place) for place in places) if found else ()
            return next(filter(None, seen), found)
        if isinstance(told, OSError) and (found := _known(_BY_NUMBER, told.errno)):
            return found
        if found := _known(_BY_STATE, getattr(told, "sqlstate", None)):
            return found
    return None


def look(place: Path) -> DiskTrouble | None:
    """Say why nothing can be written in a directory, or in an existing file, if that is so."""
    try:
        disk = os.statvfs(place)
    except OSError as error:
        return _known(_BY_NUMBER, error.errno) or DiskTrouble.BROKEN
    if disk.f_flag & os.ST_RDONLY:
        return DiskTrouble.READ_ONLY
    if not os.access(place, os.W_OK):
        return DiskTrouble.CLOSED
    return DiskTrouble.FULL if disk.f_bavail * disk.f_frsize < _ROOM else None


def _known(table: Mapping[DiskTrouble, Iterable[object]], code: object) -> DiskTrouble | None:
    return next((found for found, codes in table.items() if code in codes), None)


def _chain(error: BaseException | None) -> Iterator[BaseException]:
    """Give an error and what it came from; SQLAlchemy keeps the driver's own as ``orig``."""
    while error is not None:
        yield error
        error = getattr(error, "orig", None) or error.__cause__ or error.__context__


NAMES_FILES = "names_files"
"""Marks a column that names stored files: ``mapped_column(info={NAMES_FILES: True})``. It holds a
SHA-256, or as JSON a list of {"sha256", "filename"}; a backup is whole when it has all of them."""


class Storage:
    """Immutable bytes in a directory, under their SHA-256; a file is whole or not there at all."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._lasting: set[Path] = set()  # directories whose own names have reached the disk

    def put(self, content: bytes) -> str:
        """Have the bytes on the disk when this returns their SHA-256 in hex; safe to run again."""
        return self.put_file(BytesIO(content))

    def put_file(self, file: BinaryIO) -> str:
        """Do the same with an open file, a little at a time; mends a file that was damaged."""
        sha256 = digest_of(file)
        path = place(self._root, sha256)
        make_directory(path.parent)
        if not is_whole(path):
            write_file(path, file)
        # Also when they were there: who made them a moment ago may not have come so far yet.
        flush_names(path.parent)
        if path.parent not in self._lasting:
            flush_names(self._root)
            self._lasting.add(path.parent)
        return sha256

    def get(self, sha256: str) -> bytes:
        """Return the bytes; raises FileNotFoundError, or ValueError when they have changed."""
        content = place(self._root, sha256).read_bytes()
        if hashlib.sha256(content).hexdigest() != sha256:
            raise ValueError(f"the stored file {sha256} has been changed")
        return content

    def open(self, sha256: str) -> BinaryIO:
        """Return the bytes as an open file, checked as by ``get``; the caller closes it."""
        file = place(self._root, sha256).open("rb")
        if digest_of(file) != sha256:
            file.close()
            raise ValueError(f"the stored file {sha256} has been changed")
        return file


def place(folder: Path, sha256: str) -> Path:
    """Return where a storage keeps a file."""
    return folder / sha256[:2] / sha256


def digest_of(file: BinaryIO) -> str:
    """Return the SHA-256 in hex of a file, which is left at its beginning."""
    digest = hashlib.sha256()
    file.seek(0)
    while part := file.read(1 << 20):
        digest.update(part)
    file.seek(0)
    return digest.hexdigest()


def is_whole(path: Path) -> bool:
    """Say whether a stored file is there and holds the bytes that its name tells."""
    try:
        with path.open("rb") as file:
            return digest_of(file) == path.name
    except FileNotFoundError:
        return False


def init_app(app: Flask, root: Path) -> None:
    """Let the application keep its files in a directory."""
    app.extensions["storage"] = Storage(root)


def storage() -> Storage:
    """Return the current application's storage."""
    return cast("Storage", current_app.extensions["storage"])


log = logging.getLogger(__name__)

PURPOSES = ("pdf", "packet")
_LOCK, _BEFORE = "upptagen", "snart-upptagen"
_TRIES = 20
_WAITS = 250  # five seconds; one that waits for a broken disk may never end
_NEW = 60 * 60  # seconds; a folder without a lock may belong to one that is just making it


def _prefix(purpose: str) -> str:
    return f"klubba-{purpose}-"


@contextmanager
def folder(purpose: str) -> Iterator[Path]:
    """Give an empty folder that is removed afterwards; ``purpose`` is one of PURPOSES."""
    clean()
    made = Path(tempfile.mkdtemp(prefix=_prefix(purpose)))
    with (made / _BEFORE).open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        (made / _BEFORE).rename(made / _LOCK)  # others see it only when somebody holds it
        try:
            yield made
        finally:
            with suppress(OSError):  # what was made is worth more than a clean table
                _remove(made)


def clean() -> None:
    """Remove the folders of processes that were killed."""
    place = Path(tempfile.gettempdir())
    for found in [one for purpose in PURPOSES for one in place.glob(f"{_prefix(purpose)}*")]:
        with suppress(OSError):  # another process was first
            if _is_left(found):
                _remove(found)
                log.warning("Tog bort %s, som en avbruten process hade lämnat.", found)


def _remove(found: Path) -> None:
    """End the programs in a folder and remove it, the lock last.

    A program that is just ending may still write there; what it leaves has a lock that nobody
    holds, and goes next time.
    """
    end_programs_in(found)
    for _ in range(_TRIES):
        for part in found.iterdir():
            if part.is_dir() and not part.is_symlink():
                shutil.rmtree(part, ignore_errors=True)
            elif part.name != _LOCK:
                part.unlink(missing_ok=True)
        if {part.name for part in found.iterdir()} <= {_LOCK}:
            shutil.rmtree(found)
            return
        time.sleep(0.05)


def _is_left(found: Path) -> bool:
    about = found.lstat()
    if found.is_symlink() or not found.is_dir() or about.st_uid != os.getuid():
        return False
    try:
        lock = (found / _LOCK).open("r+")
    except FileNotFoundError:
        return time.time() - about.st_mtime > _NEW
    with lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True


def end_programs_in(found: Path) -> None:
    """End the programs that were started with files in a folder, and wait until they are gone.

    A killed program lives until it next gets the processor, and may just have started another.
    """
    for _ in range(_WAITS):
        if not (running := list(_programs_in(found))):
            return
        for number in running:
            with suppress(OSError):
                os.kill(number, signal.SIGKILL)
        time.sleep(0.02)


def _programs_in(found: Path) -> Iterator[int]:
    """Give the numbers of this user's programs that name a folder, where the system lists them."""
    wanted = os.fsencode(found)
    for entry in Path("/proc").glob("[0-9]*"):
        with suppress(OSError, ValueError):
            number, ours = int(entry.name), entry.stat().st_uid == os.getuid()
            if ours and number != os.getpid() and wanted in (entry / "cmdline").read_bytes():
                yield number
