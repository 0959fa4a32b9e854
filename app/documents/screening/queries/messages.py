"""Summarize the sensitive data that screening has found in received e-mail, in the register or in the inbox.

The worker normally scans each message and stores the result. A message that it has not reached is scanned during the
request, unless it is large or has an attachment that must be converted first.
"""

from collections.abc import Mapping

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.documents.screening import domain
from app.documents.screening.domain import MessageScreening, ScanRows
from app.documents.screening.models import FileScan
from app.documents.screening.queries import scan_content
from app.kernel.core.app_state import cache_per_app
from app.kernel.database.storage import StorageUnavailableError, get_storage
from app.kernel.text import emails


def screen_messages(session: Session, sizes: Mapping[str, int]) -> dict[str, MessageScreening]:
    """Return the screening of each stored message in ``sizes``, which maps SHA-256 to size."""
    if not sizes:
        return {}
    statement = select(FileScan.sha256, FileScan.finds).where(FileScan.sha256.in_(sizes))
    results: dict[str, ScanRows | None] = {row.sha256: row.finds for row in session.execute(statement)}
    unscanned = {sha256: size for sha256, size in sizes.items() if sha256 not in results}
    for sha256 in domain.choose_files_to_scan_at_once(unscanned):
        results[sha256] = _try_scan(sha256)
    return {sha256: domain.summarize_message(results.get(sha256)) for sha256 in sizes}


def _try_scan(sha256: str) -> ScanRows | None:
    try:
        return _scan_unless_slow(sha256)
    except StorageUnavailableError, OSError, ValueError:
        return None


@cache_per_app(maxsize=256)  # a GET cannot store the result in the database
def _scan_unless_slow(sha256: str) -> ScanRows | None:
    from app.documents.screening.queries.scanners import needs_conversion  # noqa: PLC0415 -- the parsers are large

    content = get_storage().get(sha256)
    return None if needs_conversion(content, emails.EML) else scan_content(content, emails.EML).rows
