"""Search an installation for words that should have been erased."""

import io
import json
import subprocess
import tempfile
import zipfile
from collections.abc import Iterator
from pathlib import Path

from sqlalchemy import LargeBinary, Text, cast, select

from app.kernel.core.settings import settings
from app.kernel.database import audit_chain, db, engines
from app.kernel.ops import backup, backup_database, cleanup


def find_traces(*words: str) -> set[str]:
    """Return the columns and files that hold any of the words. Commit first."""
    return _search(words, [*_read_columns(), *_read_sqlite_files(), *_read(settings().storage_dir)])


def find_traces_in_new_backup(*words: str) -> set[str]:
    with tempfile.TemporaryDirectory() as parent:
        folder = Path(parent) / "backup"
        manifest = backup.create_backup(db.engine(), settings().storage_dir, folder)
        assert (manifest.missing, manifest.damaged) == ([], [])
        contents = list(_read(folder))
        if manifest.database == backup_database.DUMP_FILENAME:  # compressed
            with db.engine().connect() as connection:
                version = backup_database.server_major_version(connection)
            program = backup_database.find_programs("pg_restore", version)[0]
            script = subprocess.check_output([program, "--file=-", folder / manifest.database])
            contents.append(("dump", script))
        return _search(words, contents)


def verify_audit() -> list[tuple[str, str]]:
    with db.new_session(read_only=True) as session:
        return [(item.place, item.sentence) for item in audit_chain.verify(session).findings]


def assert_erased(*words: str) -> None:
    """After the worker's cleanup nothing holds the words, and the audit chain verifies."""
    assert find_traces_in_new_backup(*words) == set()  # also before the cleanup
    cleanup.run_pending_cleanups()
    assert find_traces(*words) == set()
    assert verify_audit() == []


def _search(words: tuple[str, ...], contents: list[tuple[str, bytes]]) -> set[str]:
    # As typed, as the search index has them, and as JSON escapes them.
    spellings = {
        spelling.encode().lower() for word in words for spelling in (word, word.lower(), json.dumps(word)[1:-1])
    }
    lowered = ((place, content.lower()) for place, content in contents)
    return {place for place, content in lowered if any(word in content for word in spellings)}


def _read_columns() -> Iterator[tuple[str, bytes]]:
    with db.new_session(read_only=True) as session:
        for table in db.Base.metadata.sorted_tables:
            columns = list(table.columns)
            statement = select(*(c if isinstance(c.type, LargeBinary) else cast(c, Text) for c in columns))
            rows = session.execute(statement).all()
            for column, values in zip(columns, zip(*rows, strict=True), strict=False):
                parts = (v if isinstance(v, bytes) else str(v).encode() for v in values)
                yield f"{table.name}.{column.name}", b"\n".join(parts)


def _read_sqlite_files() -> Iterator[tuple[str, bytes]]:
    if file := engines.sqlite_path(db.engine()):
        for path in sorted(file.parent.glob(f"{file.name}*")):
            # Closing a database file in this process would drop SQLite's locks on it.
            yield (path.name.replace(file.name, "sqlite"), subprocess.check_output(["/bin/cat", path]))


def _read(folder: Path) -> Iterator[tuple[str, bytes]]:
    for path in sorted(folder.rglob("*")):
        if path.is_file():
            content = path.read_bytes()
            yield "files", content
            if content.startswith(b"PK"):
                with zipfile.ZipFile(io.BytesIO(content)) as archive:
                    yield from (("word files", archive.read(name)) for name in archive.namelist())
