"""Runs the check for disclosed confidential items, stores its findings, and marks them as handled (rule O3)."""

from collections.abc import Iterable
from datetime import timedelta

from sqlalchemy.orm import Session

from app.config import COMMAND
from app.decisions.public_minutes.services import unpublish_as_secret
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import audit_log, db
from app.kernel.database.audit_chain import NIGHTLY_CHECK_HOUR
from app.kernel.jobs import worker
from app.kernel.text.swedish import pluralize
from app.records.exposure import queries
from app.records.exposure.domain import Finding
from app.records.exposure.models import Exposure, ExposureEmail
from app.records.exposure.queries.findings import list_findings
from app.records.exposure.services import copies, titles

_record_audit = audit_log.Recorder("exposure")


def store_findings(session: Session, findings: Iterable[Finding]) -> None:
    """Store the findings that are new, or whose item has been published again. A stored finding is never removed."""
    stored_version_ids = {exposure.key: exposure.last_version_id for exposure in queries.list_exposures(session)}
    for finding in findings:
        if finding.last_version_id <= stored_version_ids.get(finding.key, -1):
            continue
        exposure = Exposure(
            key=finding.key,
            last_version_id=finding.last_version_id,
            reference=finding.reference,
            meeting_id=finding.meeting_id,
            case_id=finding.case_id,
            found_at=clock.now(),
            emails=[ExposureEmail(message_id=message_id) for message_id in sorted(finding.message_ids)],
        )
        if finding.on_web:
            exposure.on_web_from, exposure.on_web_until = finding.on_web
        if finding.in_grant_list:
            exposure.listed_from, exposure.listed_until = finding.in_grant_list
        session.add(exposure)


def withdraw_copies(session: Session) -> None:
    """Stop queued e-mail, and hide titles in the public register, that have words which are now confidential."""
    copies.stop_queued_copies(session)
    store_findings(session, titles.hide_titles(session))


def run_check() -> None:
    """Find and store the disclosures, and unpublish minutes that contain copied confidential text."""
    with db.new_transaction() as session:
        withdraw_copies(session)
    with db.new_session(read_only=True) as session:  # the search is slow, so it must not hold the write lock
        published = copies.map_unreviewed_copies(session)
        findings = [*list_findings(session, clock.today()), *copies.list_findings(session, published, clock.today())]
        version_ids = [version.id for version in published if version.unpublished_at is None]
    if findings or version_ids:
        with db.new_transaction() as session:
            store_findings(session, findings)
            unpublish_as_secret(session, queries.lock_versions(session, version_ids))


def run_check_if_due() -> None:
    """Check when the worker starts, each night, after a new mark or mask, and when minutes have left the web."""
    now = clock.local_now()
    night = (now - timedelta(hours=NIGHTLY_CHECK_HOUR)).toordinal()  # increases at that hour each night
    with db.new_session(read_only=True) as session:
        fingerprint = (night, queries.summarize_marks(session))
    worker.run_if_changed(run_check, fingerprint)


def check_after_upgrade() -> str | None:
    """Run the check, and return a line for the operator if anything is unhandled."""
    run_check()
    with db.new_session(read_only=True) as session:
        count = len(queries.list_summaries(session))
    if not count:
        return None
    return (
        f"Uppgifter som kan omfattas av sekretess har visats på webben eller skickats med e-post i "
        f"{pluralize(count, 'ett fall', 'fall')}. Meddela kansliet i dag. {COMMAND} audit secrecy visar listan."
    )


def mark_handled(session: Session, *, actor: Actor, exposure_id: int) -> None:
    exposure = queries.lock_exposure(session, exposure_id)
    if exposure.handled_at is None:
        exposure.handled_at = clock.now()
        exposure.handled_by = actor.name
        _record_audit(session, actor, exposure, "handled", f"avslutade kontrollen av sekretess: {exposure.reference}")
