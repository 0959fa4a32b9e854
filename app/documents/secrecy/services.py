"""Keep a file confidential after the agenda item or annex that carried its confidentiality mark is removed."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.documents.secrecy.models import KeptMark


def keep_secret(session: Session, file_ids: Iterable[int], provision: str) -> None:
    """Store the legal provision on the files themselves, which otherwise only inherit it from the item or annex."""
    for file_id in sorted(set(file_ids)):
        if session.get(KeptMark, file_id) is None:
            session.add(KeptMark(file_version_id=file_id, provision=provision))


def drop_kept_mark(session: Session, file_id: int) -> bool:
    """Delete a file's ``KeptMark``; return whether it had one."""
    mark = session.get(KeptMark, file_id)
    if mark is not None:
        session.delete(mark)
    return mark is not None
