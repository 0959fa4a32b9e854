"""Finds the markers in an installation without the page that finds a word, and tells which of them may stay."""

import io
import re
import subprocess
import tempfile
import zipfile
from collections import defaultdict
from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path
from typing import Any, NamedTuple

import pypdfium2
from sqlalchemy import LargeBinary, Text, cast, select
from sqlalchemy.orm import Session

from app.documents.files.models import FileVersion
from app.documents.sealing.models import PdfExport
from app.kernel.core.settings import settings
from app.kernel.database import db, engines, holds
from app.kernel.ops import backup, backup_database
from app.meetings.minutes.models import MinutesVersion
from app.records.erasure.queries.links import Ref, map_owners, to_ref
from app.records.erasure.queries.protection import map_lasting_protections
from tests.integration.records.erasure.markers.browser import MARKER, WORD
from tests.support import s3

_MARKER = re.compile(MARKER.pattern.encode(), re.IGNORECASE)
_FOLDED_LINE = re.compile(rb"\r?\n ")  # in a calendar invitation


class Cell(NamedTuple):
    row: Ref
    column: str
    marker: str

    @property
    def place(self) -> str:
        return f"{self.row.table}.{self.column}"

    @property
    def holding(self) -> holds.Holding:
        table = db.Base.metadata.tables[self.row.table]
        holding = holds.get_holding(table.c[self.column])
        return holds.get_holding(table.c[self.column.removesuffix("_blocks")]) if holding.blocks_of else holding


@lru_cache(maxsize=1000)  # most files are searched three times
def find_markers(content: bytes) -> frozenset[str]:
    """Return the markers in some bytes, in the parts of an Office file, and on the pages of a PDF."""
    parts = [content, _FOLDED_LINE.sub(b"", content)]
    if content.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            parts += [archive.read(name) for name in archive.namelist()]
        parts += [re.sub(rb"<[^>]*>", b"", part) for part in parts[2:]]  # a word may be split between runs
    elif content.startswith(b"%PDF"):
        document = pypdfium2.PdfDocument(content)
        parts += [page.get_textpage().get_text_bounded().encode() for page in document]
        document.close()
    return frozenset(found.decode().capitalize() for part in parts for found in _MARKER.findall(part))


def list_cells(session: Session) -> set[Cell]:
    """Read every column of every table, whatever it declares."""
    cells = set()
    for table in db.Base.metadata.sorted_tables:
        keys = list(table.primary_key)
        values = [(c if isinstance(c.type, LargeBinary) else cast(c, Text)).label(None) for c in table.columns]
        for row in session.connection().execute(select(*keys, *values)):
            if WORD.lower() not in str(row[:]).replace("\\r\\n ", "").lower():
                continue
            for column, value in zip(table.columns, row[len(keys) :], strict=True):
                found = find_markers(value if isinstance(value, bytes) else str(value).encode())
                cells |= {Cell(to_ref(table, row[: len(keys)]), column.name, marker) for marker in found}
    return cells


def map_kept_files(session: Session) -> dict[int, FileVersion]:
    """Return the files that stay with minutes, a decision or the like, and the PDFs that were made of them."""
    files = {file.id: file for file in session.scalars(select(FileVersion))}
    kept = set(map_lasting_protections(session, list(files)))
    kept |= set(session.scalars(select(PdfExport.file_version_id).where(PdfExport.source_id.in_(kept)))) - {None}
    return {file_id: files[file_id] for file_id in kept}


def filter_staying(session: Session, cells: set[Cell]) -> set[Cell]:
    """Keep the cells whose column is declared to stay, if the row meets the declaration's condition."""
    owners, files = map_owners(session, {cell.row for cell in cells}), map_kept_files(session)
    locked = defaultdict(set)
    for version in session.scalars(select(MinutesVersion).filter_by(voided_at=None)):
        locked[version.meeting_id].add(version.paragraph_id)

    def list_keys(cell: Cell, table: str) -> list[Any]:
        return [ref.key for ref in owners[cell.row] if ref.table == table]

    def stays(cell: Cell) -> bool:
        once = cell.holding.once
        if cell.row.table in {"file_version", "document", "search_passage"} and not cell.holding.stays:
            if cell.row.table == "search_passage":
                index = db.Base.metadata.tables["search_passage"]
                return session.scalar(select(index.c.file_id).filter_by(id=cell.row.key)) in files
            return bool(files.keys() & list_keys(cell, "file_version"))
        if once == holds.LOCKED_MINUTES:
            locks = set().union(*(locked[key] for key in list_keys(cell, "meeting")[:1]))
            is_general = cell.row.table == "attendance_change" or not list_keys(cell, "paragraph")
            return bool(locks if is_general else locks & {None, *list_keys(cell, "paragraph")})
        if once:
            name, column = once.split(".")
            table = db.Base.metadata.tables[name]
            return any(session.scalars(select(table.c[column]).where(table.c.id.in_(list_keys(cell, name)))))
        return bool(cell.holding.stays)

    return set(filter(stays, cells))


def map_stored_files() -> dict[str, set[str]]:
    """Return the markers of each stored file by its name; in a bucket, of every version that it holds."""
    found = defaultdict(set)
    for name, content in _read_bucket() if settings().s3 else _read_folder(settings().storage_dir):
        found[name] |= find_markers(content)
    return {name: markers for name, markers in found.items() if markers}


def find_in_sqlite_files() -> set[str]:
    file = engines.sqlite_path(db.engine())
    # Closing a database file in this process would drop SQLite's locks on it.
    return find_markers(subprocess.check_output(["/bin/cat", *file.parent.glob(f"{file.name}*")])) if file else set()


def find_in_new_backup() -> set[str]:
    with tempfile.TemporaryDirectory() as parent:
        folder = Path(parent) / "backup"
        manifest = backup.create_backup(db.engine(), settings().storage_dir, folder)
        assert (manifest.missing, manifest.damaged) == ([], [])
        contents = [content for _, content in _read_folder(folder)]
        if manifest.database == backup_database.DUMP_FILENAME:  # compressed
            with db.engine().connect() as connection:
                program = backup_database.find_programs("pg_restore", backup_database.server_major_version(connection))
            contents.append(subprocess.check_output([program[0], "--file=-", folder / manifest.database]))
    return set().union(*map(find_markers, contents))


def _read_folder(folder: Path) -> Iterator[tuple[str, bytes]]:
    return ((path.name, path.read_bytes()) for path in folder.rglob("*") if path.is_file())


def _read_bucket() -> Iterator[tuple[str, bytes]]:
    bucket = settings().s3.bucket
    for page in s3.admin().get_paginator("list_object_versions").paginate(Bucket=bucket):
        for version in page.get("Versions", []):
            stored = s3.admin().get_object(Bucket=bucket, Key=version["Key"], VersionId=version["VersionId"])
            yield version["Key"].rpartition("/")[2], stored["Body"].read()
