"""Look up how registered scans of signed documents compared with their locked texts.

A scan has a ``PaperCheck`` from its upload, and also a ``PaperRecheck`` if the worker had to finish the comparison.
A recheck is *settled* when the office has accepted its result, and ``settled_by`` then has the person's name.
"""

from collections.abc import Collection, Sequence

from sqlalchemy import exists, select
from sqlalchemy.orm import Session, aliased

from app.documents.files.models import FileVersion
from app.documents.signed_papers.domain import Outcome, describe_outcome
from app.documents.signed_papers.models import PaperCheck, PaperRecheck
from app.kernel.core.state_machine import JobState
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared


def describe_scans(session: Session, scan_ids: Collection[int]) -> dict[int, str]:
    """Map each scan to a Swedish sentence about its comparison. A replaced scan is described by its newest version."""
    unchecked = describe_outcome(Outcome.NOT_COMPARED)
    checks = _map_latest_checks(session, scan_ids)
    return {scan_id: unchecked if check is None else check.sentence for scan_id, check in checks.items()}


def describe_confirmed_differences(session: Session, scan_ids: Collection[int]) -> list[str]:
    """List a sentence for each scan that differs from the locked text, and that a person has accepted."""
    sentences = []
    for latest in _map_latest_checks(session, scan_ids).values():
        # A difference found at upload was confirmed then. Use that check until the worker's result is accepted too.
        check = latest.check if isinstance(latest, PaperRecheck) and not latest.settled_by else latest
        if check and check.outcome is Outcome.DIFFERS:
            sentences.append(check.sentence)
    return list(dict.fromkeys(sentences))


def _map_latest_checks(session: Session, scan_ids: Collection[int]) -> dict[int, PaperRecheck | PaperCheck | None]:
    """Map each scan to the last comparison of its newest version. The rows are ordered so that the newest one wins."""
    if not scan_ids:
        return {}
    version = aliased(FileVersion)  # every version of the same document as the scan
    rows = session.execute(
        select(FileVersion.id, PaperCheck, PaperRecheck)
        .join(version, version.document_id == FileVersion.document_id)
        .outerjoin(PaperCheck, PaperCheck.scan_id == version.id)
        .outerjoin(PaperRecheck, PaperRecheck.scan_id == version.id)
        .where(FileVersion.id.in_(scan_ids))
        .order_by(FileVersion.id, version.number)
    )
    return {row.id: row.PaperRecheck or row.PaperCheck for row in rows}


def get_recheck(session: Session, recheck_id: int) -> PaperRecheck:
    return db.or_404(session.get(PaperRecheck, recheck_id))


def list_unsettled(session: Session) -> Sequence[PaperRecheck]:
    """List the worker's comparisons that differed or failed, unless the scan has been accepted or replaced since."""
    return execute(session, _select_unsettled()).scalars().all()


@prepared
def _select_unsettled() -> Statement:
    later = aliased(FileVersion)
    is_replaced = exists().where(later.document_id == FileVersion.document_id, later.number > FileVersion.number)
    differs = (PaperRecheck.state == JobState.DONE) & (PaperRecheck.outcome == Outcome.DIFFERS)
    return (
        select(PaperRecheck)
        .join(PaperRecheck.scan)
        .where(differs | (PaperRecheck.state == JobState.FAILED), PaperRecheck.settled_by == "", ~is_replaced)
        .order_by(PaperRecheck.id)
    )
