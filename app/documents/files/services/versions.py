"""Store, read and verify file versions."""

from collections.abc import Collection, Mapping, Sequence
from functools import partial
from io import SEEK_END, BytesIO
from typing import Any, BinaryIO, Protocol

from sqlalchemy import delete, event
from sqlalchemy.orm import Session, object_session

from app.documents.files import domain, queries
from app.documents.files.models import AttachedFile, Document, FileSource, FileVersion
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import audit_log, db, erasure
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.database.storage import get_storage, hash_file
from app.kernel.ops.file_lock import lock_storage

_record_audit = audit_log.Recorder("documents")

Source = tuple[audit_log.HasIdentity, str]
"""A row and its column with a message's text, or "" if only the row's log and e-mail quote it.

A row's further columns, such as a name under the text, come after the first.
"""

files_detached: Hook[[Session, Actor | None, Collection[int]], None] = Hook()
"""Called with uploads (their ids) that were taken off a draft. Those never sent are erased."""

file_uploaded: Hook[[Session, FileVersion], None] = Hook()
"""Called just before the commit for each new file that Klubba has not made itself, whichever way it came."""

list_corrections: QuestionHook[[Session, int], Sequence[FileVersion]] = QuestionHook()
"""Asked with a file's id: if it is signed minutes, the rättelser that must go wherever it goes."""

_GENERATED_KINDS = {"handlingspaket", "publicerat_protokoll"}  # stored without the data that they were made from


@event.listens_for(FileVersion, "after_insert")
def _on_inserted(_mapper: object, _connection: object, version: FileVersion) -> None:
    if version.data is None or version.edited_by_hand:
        db.before_commit(db.require(object_session(version)), partial(_announce_upload, version))


def _announce_upload(version: FileVersion, session: Session) -> None:
    if version in session and version.document.kind not in _GENERATED_KINDS:  # a savepoint may have been rolled back
        file_uploaded(session, version)


def store(
    session: Session,
    *,
    actor: Actor | None,
    kind: str,
    title: str,
    filename: str,
    media_type: str,
    content: bytes | BinaryIO,
    data: Mapping[str, Any] | None = None,
    after: FileVersion | None = None,
) -> FileVersion:
    """Store and audit a file as the next version after ``after``, or as a new document.

    An open file is streamed. ``data`` is the context that a generated document was rendered from.
    The bytes reach the disk before the row can be committed, so no row ever refers to a missing
    file.
    """
    file = BytesIO(content) if isinstance(content, bytes) else content
    if after is None:
        document = Document(kind=kind, title=title)
    else:
        document = queries.get_document_for_update(session, after.document_id)
    version = FileVersion(
        document=document,
        number=queries.get_last_version_number(session, document.id) + 1 if after else 1,
        sha256=hash_file(file),
        size=file.seek(0, SEEK_END),
        media_type=media_type,
        filename=domain.clean_filename(filename),
        data=None if data is None else dict(data),
        edited_by_hand=False,
        created_at=clock.now(),
        created_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    session.add(version)
    session.flush()
    lock_storage(session).put_file(file, version.sha256)
    erasure.release_file_on_rollback(session, version.sha256)  # or no erasure would ever find it
    log_stored(session, actor, version, kind)
    return version


def store_message(
    session: Session, *, actor: Actor | None, title: str, filename: str, content: bytes, sources: Sequence[Source]
) -> FileVersion:
    """Store a typed message as a text file, linked to the cells that hold the same words."""
    names = {"kind": domain.MESSAGE_KIND, "title": title, "filename": filename, "media_type": domain.TXT}
    version = store(session, actor=actor, content=content, data=None, after=None, **names)
    link_sources(session, version, sources)
    return version


def link_sources(session: Session, version: FileVersion, sources: Sequence[Source]) -> None:
    session.add_all(
        FileSource(file_version_id=version.id, table_name=row.__tablename__, row_id=row.id, column_name=column)
        for row, column in sources
    )


def unlink_source(session: Session, source: Source) -> None:
    """Note that a cell no longer holds the words of the files that were written from it."""
    row, column = source
    session.execute(delete(FileSource).filter_by(table_name=row.__tablename__, row_id=row.id, column_name=column))


def link_attachments(session: Session, message: FileVersion, attachments: Sequence[FileVersion]) -> None:
    """Note that the files were taken out of a saved e-mail, so that they are erased together."""
    session.add_all(AttachedFile(message_id=message.id, file_version_id=file.id) for file in attachments)


def log_stored(session: Session, actor: Actor | None, version: FileVersion, kind: str) -> None:
    description = f"sparade fil {version.id}"
    _record_audit(session, actor, version, "stored", description, kind=kind, sha256=version.sha256)


class StoredFile(Protocol):
    """Anything that refers to stored bytes, usually a file version."""

    @property
    def sha256(self) -> str:
        """The SHA-256 of the bytes."""


def read_content(file_version: StoredFile) -> bytes:
    """Read a version's bytes; raises ValueError when they do not match their checksum."""
    return get_storage().get(file_version.sha256)


def open_content(file_version: StoredFile) -> BinaryIO:
    """Open a version's bytes, verified as by ``read_content``; the caller closes the file."""
    return get_storage().open(file_version.sha256)


def refuse_macros(sha256: str, filename: str, media_type: str) -> None:
    """Raise DomainError for a stored file with macros. What the register receives is kept, but not handed on."""
    may_be_unchecked = media_type == domain.OCTET_STREAM or media_type in domain.CURRENT_FORMATS
    if may_be_unchecked and domain.has_macros(get_storage().get(sha256)):
        raise DomainError("documents.macros_handed_on", name=filename)


def verify_files(session: Session) -> list[Verification]:
    """Check that every stored file is intact and is the one that the audit log names."""
    rows = queries.list_checksums(session)
    faults = {sha256: describe_file_damage(sha256) for sha256 in sorted({row.sha256 for row in rows})}
    findings = []
    for row in rows:
        place = f"file_version {row.id}"
        if fault := faults[row.sha256]:
            findings.append(Finding(place, f"Filen {row.filename} ({row.sha256}) {fault}."))
        if row.logged not in {None, row.sha256}:
            findings.append(Finding(place, f"Raden om {row.filename} anger en annan fil än den som loggen anger."))
    return [Verification(f"{len(rows)} filversioner i {len(faults)} filer", tuple(findings))]


def describe_file_damage(sha256: str) -> str:
    """Say in Swedish what is wrong with a stored file, or return ""."""
    try:
        get_storage().open(sha256).close()
    except FileNotFoundError:
        return "finns inte på disken"
    except ValueError:
        return "har ändrats på disken"
    return ""
