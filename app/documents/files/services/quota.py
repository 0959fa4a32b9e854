"""Limits on what a login outside the office may upload. Anybody can get such a login."""

from datetime import timedelta

from sqlalchemy.orm import Session

from app.documents.files import queries
from app.documents.files.models import FileVersion
from app.documents.files.services.versions import store
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError

QUOTA_MEGABYTES = 250
QUOTA_PERIOD = timedelta(days=365)
MAX_UPLOADS_A_DAY = 150  # a removed file frees its bytes, but leaves rows
_UPLOAD_KINDS = ("bilaga", "underlag")


def store_applicant_upload(
    session: Session, *, actor: Actor, kind: str, title: str, filename: str, media_type: str, content: bytes
) -> FileVersion:
    """Store an application's or payment request's file; enforce quotas unless office.

    The file is queued for removal if the transaction rolls back.

    Raises:
        DomainError: on ``file``: ``documents.over_quota``, ``documents.too_many_uploads``.
    """
    if not is_office(actor, None):
        _check_limits(session, actor, len(content))
    return store(
        session, actor=actor, kind=kind, title=title, filename=filename, media_type=media_type, content=content
    )


def _check_limits(session: Session, actor: Actor, size: int) -> None:
    """Raise DomainError if an upload would exceed the yearly quota or the daily count."""
    now = clock.now()
    uploads = queries.list_uploads(session, actor.user_id, _UPLOAD_KINDS, since=now - QUOTA_PERIOD)
    if sum(upload_size for _, upload_size in uploads) + size > QUOTA_MEGABYTES * 1024 * 1024:
        raise DomainError("documents.over_quota", field="file", limit=QUOTA_MEGABYTES)
    if sum(at > now - timedelta(days=1) for at, _ in uploads) >= MAX_UPLOADS_A_DAY:
        raise DomainError("documents.too_many_uploads", field="file", limit=MAX_UPLOADS_A_DAY)
