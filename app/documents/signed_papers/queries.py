"""What may be said about a registered scan."""

from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session, aliased

from app.documents.files.models import FileVersion
from app.documents.signed_papers.domain import Outcome, describe_outcome
from app.documents.signed_papers.models import PaperCheck


def describe_scans(session: Session, scan_ids: Collection[int]) -> dict[int, str]:
    """Map each scan to a sentence on what was compared. For one that has been replaced, it is of the newest file."""
    if not scan_ids:
        return {}
    version = aliased(FileVersion)
    rows = session.execute(
        select(FileVersion.id, PaperCheck)
        .join(version, version.document_id == FileVersion.document_id)
        .outerjoin(PaperCheck, PaperCheck.scan_id == version.id)
        .where(FileVersion.id.in_(scan_ids))
        .order_by(FileVersion.id, version.number)
    )
    checks: dict[int, PaperCheck | None] = {row.id: row.PaperCheck for row in rows}
    unchecked = describe_outcome(Outcome.NOT_COMPARED)
    return {scan_id: unchecked if check is None else check.sentence for scan_id, check in checks.items()}
