"""Replace the bytes of a file version under an erasure (ADR 58)."""

from collections.abc import Mapping
from typing import Any

from sqlalchemy.orm import Session

from app.documents.files import domain, queries
from app.documents.files.models import FileVersion
from app.documents.files.services.rendering import render_document
from app.documents.files.services.versions import log_stored
from app.documents.kinds import KINDS
from app.documents.word import marks
from app.kernel.database import audit_log, erasure
from app.kernel.database.erasure_log import Erasure
from app.kernel.ops.file_lock import lock_storage


def blank_file(session: Session, act: Erasure, version: FileVersion) -> None:
    """Replace a version's content and name with the placeholder; blank its log entries.

    The document's title is erased too, once all its versions are.
    """
    names = {"filename": domain.ERASED_FILENAME, "media_type": domain.TXT}
    _replace_content(session, act, version, domain.ERASED_CONTENT, **names)
    if all(other.is_erased for other in queries.list_versions(session, version.document_id)):
        version.document.title = domain.ERASED_TITLE
        version.document.message_id_hash = None


def redact_document(session: Session, act: Erasure, version: FileVersion, data: Mapping[str, Any]) -> None:
    """Replace a generated document's data; re-render it unless erased or edited by hand."""
    if version.is_erased or version.edited_by_hand:
        erasure.overwrite(session, act, version, data=dict(data))
        return
    kind = KINDS[version.document.kind]
    properties = kind.properties(data, version.created_at)
    content = render_document(session, kind, data, properties, mark=marks.REDACTED).content
    _replace_content(session, act, version, content, data=dict(data))
    log_stored(session, None, version, kind.name)


def redact_message(session: Session, act: Erasure, version: FileVersion, text: str) -> None:
    """Replace the text of a stored message."""
    _replace_content(session, act, version, text.encode())
    log_stored(session, None, version, domain.MESSAGE_KIND)


def _replace_content(session: Session, act: Erasure, version: FileVersion, content: bytes, **values: Any) -> None:
    """Overwrite a version's file, queue the old one for removal, and blank its log."""
    erasure.release_file(session, version.sha256)
    sha256 = lock_storage(session).put(content)
    erasure.overwrite(session, act, version, sha256=sha256, size=len(content), **values)
    for entry in audit_log.list_entries(session, version):
        erasure.blank_log_entry(session, act, entry)
