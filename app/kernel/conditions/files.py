"""The stored files are there, and there is room for more."""

import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

from sqlalchemy import column, select, table
from sqlalchemy.engine import make_url

from app.kernel import health
from app.kernel.conditions.database import reading
from app.kernel.health import Condition, State
from app.kernel.settings import settings
from app.kernel.storage import Trouble, trouble

FILES, DISK = "Filer", "Disk"
_NAMED = 3  # missing files that are named
_FULL, _LITTLE = 100 * 1024**2, 2 * 1024**3  # bytes
_BLOCK = 1 << 16  # more than a full disk keeps apart for small files
_ROW = table("file_version", column("sha256"), column("filename"), column("id"))


@health.part(FILES)
def files() -> Iterator[Condition]:
    """Say whether every file that the database names is there."""
    folder = settings().storage_dir
    if closed := _closed(folder):
        sentence = f"Programmet får inte läsa i {closed}."
        yield Condition(FILES, State.STOPPED, sentence, Trouble.CLOSED.advice)
        return
    with reading() as session:
        rows = session.execute(select(_ROW.c.sha256, _ROW.c.filename).order_by(_ROW.c.id)).all()
    kept = {path.name for path in folder.glob("??/*")}
    named = {row.sha256: row.filename for row in rows}
    missing = [filename for sha256, filename in named.items() if sha256 not in kept]
    if missing:
        more = f" och {len(missing) - _NAMED} till" if len(missing) > _NAMED else ""
        sentence = f"{len(missing)} av {len(named)} filer saknas i {folder}: "
        advice = "Är mappen fel? Rätta KLUBBA_FILES. Annars: hämta filerna ur säkerhetskopian."
        yield Condition(
            FILES, State.STOPPED, f"{sentence}{', '.join(missing[:_NAMED])}{more}.", advice
        )
    else:
        sentence = f"Alla {len(named)} filer finns i {folder}." if named else "Inga filer ännu."
        yield Condition(FILES, State.RIGHT, sentence)


def _closed(folder: Path) -> Path | None:
    """Return the first folder of the files that another user keeps to himself."""
    return folder if _is_closed(folder) else next(filter(_is_closed, folder.glob("??")), None)


def _is_closed(folder: Path) -> bool:
    """Say whether this user may not see what lies in a folder, which then looks empty."""
    try:
        any(folder.iterdir())
    except PermissionError:
        return True
    except OSError:  # its files are told as missing
        return False
    return False


@health.part(DISK)
def disk() -> Iterator[Condition]:
    """Say whether files, database and what is being made can be written, and how much more."""
    folders = {_existing(folder): None for folder in _written()}
    refused = [condition for folder in folders for condition in _refusal(folder)]
    if refused:
        yield from refused
        return
    free, folder = min((shutil.disk_usage(one).free, one) for one in folders)
    sentence = f"{_size(free)} är ledigt i {folder}."
    if free >= _LITTLE:
        yield Condition(DISK, State.RIGHT, sentence)
    else:
        yield Condition(
            DISK, State.STOPPED if free < _FULL else State.WARNING, sentence, Trouble.FULL.advice
        )


def _written() -> Iterator[Path]:
    yield settings().storage_dir
    url = make_url(settings().database_url)
    if url.get_backend_name() == "sqlite":
        yield Path(str(url.database)).parent
    try:
        yield Path(tempfile.gettempdir())
    except FileNotFoundError:  # none that can be written in
        yield Path("/tmp")  # noqa: S108 -- looked at, not used


def _refusal(folder: Path) -> Iterator[Condition]:
    """Write a file without a name, which is gone again at once; tell when that is refused."""
    try:
        with tempfile.TemporaryFile(dir=folder) as tried:
            tried.write(bytes(_BLOCK))
    except OSError as error:
        why = trouble(error) or Trouble.BROKEN
        told = f"Det går inte att spara i {folder}. {why.sentence}"
        yield Condition(DISK, State.STOPPED, told, why.advice)


def _existing(path: Path) -> Path:
    """Return the path, or the nearest folder above it that there is."""
    return next(one for one in (path, *path.absolute().parents) if one.exists())


def _size(number: int) -> str:
    giga = number / 1024**3
    return f"{giga:.0f} GB" if giga >= 1 else f"{number / 1024**2:.0f} MB"
