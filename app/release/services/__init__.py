"""Approving findings. Files are scanned by the worker, in ``scanning``."""

from collections.abc import Iterable

from sqlalchemy.orm import Session

from app.kernel import clock, history
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.finding import WHAT_WORDS, Find, personal_number_spans
from app.release import queries
from app.release.models import Release


def still_inside(
    session: Session,
    *,
    actor: Actor | None,
    finds: Iterable[Find],
    reason: str = "",
    is_none: bool = False,
) -> list[Find]:
    """Approve all findings if a reason is given; return those that remain unapproved.

    Approvals are stored, so the user is not asked again. Set ``is_false_positive`` when the reason
    says that the finding is not what it looks like.

    Raises:
        DomainError: ``release.holds_number`` on ``release_reason``.
    """
    unapproved = queries.undecided(session, finds)
    if not unapproved or not reason.strip():
        return unapproved
    if personal_number_spans(reason):
        raise DomainError("release.holds_number", field="release_reason")
    for finding in unapproved:
        label = WHAT_WORDS[finding.what]
        message = (
            f"angav att det som ser ut som {label} i {finding.where} är något annat"
            if is_none
            else f"lät {label} i {finding.where} gå ut"
        )
        approval = Release(
            key=queries.key_of(finding),
            what=finding.what,
            found_in=finding.where,
            reason=reason.strip(),
            decided_at=clock.now(),
            decided_by=actor.name if actor else history.SYSTEM,
        )
        session.add(approval)
        history.Noting("release")(
            session, actor, approval, "let_out", f"{message}: {approval.reason}"
        )
    return []
