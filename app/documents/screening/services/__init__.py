"""Approving findings. Files are scanned by the worker, in ``scanning``."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.documents.screening import queries
from app.documents.screening.models import FindingApproval
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text.sensitive import KIND_LABELS, SensitiveFinding, personal_number_spans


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
    says that the finding is not what it looks like.

    Raises:
        DomainError: ``release.holds_number`` on ``release_reason``.
    """
    if not reason.strip():
        return
    unapproved = queries.list_unapproved_findings(session, findings)
    if unapproved and personal_number_spans(reason):
        raise DomainError("release.holds_number", field="release_reason")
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
