"""Approving findings. Files are scanned by the worker, in ``scan_job``."""

from collections.abc import Iterable, Sequence

from sqlalchemy.orm import Session

from app.documents.screening import queries
from app.documents.screening.domain import FileFinding, ScanRows, Unscreened, to_file_finding
from app.documents.screening.models import FileScan, FindingApproval
from app.documents.screening.queries.numbers import compute_key_id
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text.sensitive_content import KIND_LABELS, SensitiveFinding, personal_number_spans


def approve_findings(
    session: Session,
    *,
    actor: Actor | None,
    findings: Iterable[SensitiveFinding],
    reason: str,
    is_false_positive: bool = False,
) -> None:
    """Approve and audit each unapproved finding; do nothing if ``reason`` is blank.

    Approvals are stored, so the user is not asked again. Set ``is_false_positive`` when the reason
    says that the finding is not what it looks like. An unscreened file is never approved.

    Raises:
        DomainError: ``release.holds_number`` on ``release_reason``.
    """
    if not reason.strip():
        return
    approvable = [finding for finding in findings if not isinstance(finding, Unscreened)]
    unapproved = queries.list_unapproved_findings(session, approvable)
    if unapproved and personal_number_spans(reason):
        raise DomainError("release.holds_number", field="release_reason")
    _save_missing_scans(session, {finding.sha256 for finding in unapproved if isinstance(finding, FileFinding)})
    for finding in unapproved:
        label = KIND_LABELS[finding.what]
        message = (
            f"angav att det som ser ut som {label} i {finding.where} är något annat"
            if is_false_positive
            else f"lät {label} i {finding.where} gå ut"
        )
        approval = FindingApproval(
            key=queries.finding_key(finding),
            what=finding.what,
            found_in=finding.where,
            reason=reason.strip(),
            decided_at=clock.now(),
            decided_by=actor.name if actor else audit_log.SYSTEM_NAME,
        )
        session.add(approval)
        audit_log.Recorder("release")(session, actor, approval, "let_out", f"{message}: {approval.reason}")


def _save_missing_scans(session: Session, sha256s: set[str]) -> None:
    """Save what a page has scanned itself, since an erasure finds a file's approvals through its scan."""
    for file in queries.map_stored_files(session, sha256s).values() if sha256s else ():
        if file.finds is None:
            save_scan(session, file.sha256, *queries.scan_stored_file(file.sha256, file.media_type, may_reuse=True))


def save_scan(session: Session, sha256: str, rows: ScanRows, numbers: Sequence[Sequence[str]] = ()) -> None:
    """Save a scan. An earlier finding stays if it was approved, since an erasure finds the approvals through it."""
    scan = session.get(FileScan, sha256) or FileScan(sha256=sha256, finds=[])
    approved = [row for row in scan.finds if queries.list_approval_ids(session, [to_file_finding(sha256, "", *row)])]
    scan.looked_at = clock.now()
    scan.finds = [list(row) for row in dict.fromkeys(map(tuple, [*approved, *rows]))]
    scan.numbers = [list(number) for number in numbers]
    scan.key_id = compute_key_id()
    scan.is_stale = False
    session.add(scan)


def delete_scan_unless_filed(session: Session, sha256: str) -> None:
    """Forget what was found in bytes that are going, unless a file has them too."""
    scan = session.get(FileScan, sha256)
    if scan is not None and not queries.is_file(session, sha256):
        session.delete(scan)
