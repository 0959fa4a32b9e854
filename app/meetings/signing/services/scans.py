"""Checks the uploaded scan of minutes that were signed on paper."""

from app.documents.files import services as files
from app.documents.files.domain import SCAN_TYPES
from app.kernel.core.errors import DomainError


def check_scan(filename: str, content: bytes) -> str:
    """Return the media type of a scan; raises DomainError on ``file`` for other files."""
    media_type = files.validate_upload(filename, content)
    if media_type not in SCAN_TYPES:
        raise DomainError("attest.scan_kind", field="file")
    return media_type
