"""Finish the comparison of a scan in the worker, when the upload ran out of time.

If the scan differs from the locked text, or cannot be read, the office gets a task and settles it by accepting the
scan.
"""

from datetime import timedelta

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.signed_papers import queries
from app.documents.signed_papers.models import PaperRecheck
from app.documents.signed_papers.services import check_scan, store_comparison
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.state_machine import JobState, RetryableError
from app.kernel.database import audit_log, db
from app.kernel.jobs.job_queue import JobQueue, Lease

_READING_SECONDS = 20 * 60
_QUEUE = JobQueue(PaperRecheck)
_QUEUE.lease_duration += timedelta(seconds=_READING_SECONDS)
_record_audit = audit_log.Recorder("signed_paper")


def run_next_recheck() -> bool:
    return _QUEUE.run_next(_finish_comparison)


def _finish_comparison(lease: Lease) -> None:
    with db.new_session(read_only=True) as session:
        recheck = queries.get_recheck(session, lease.row_id)
        docx = files.read_content(recheck.locked)
        filename = recheck.scan.filename
        content = files.read_content(recheck.scan)
    check = check_scan(docx, filename, content, seconds=_READING_SECONDS)
    if not check.is_finished:
        raise RetryableError("signed_paper.unfinished")
    with _QUEUE.locked(lease) as (_, recheck):
        confirmed_at_upload = recheck.differences  # until the job is done, the row holds the upload's result
        store_comparison(recheck, check.comparison)
        recheck.state = JobState.DONE
        recheck.finished_at = clock.now()
        if confirmed_at_upload and recheck.differences == confirmed_at_upload:  # nothing new to ask about
            recheck.settled_by = recheck.check.confirmed_by
            recheck.differences = []


def settle_recheck(session: Session, *, actor: Actor, recheck_id: int) -> None:
    """Record that the office has checked the paper and accepts it. A second click changes nothing."""
    recheck = queries.get_recheck(session, recheck_id)
    if recheck in queries.list_unsettled(session):
        recheck.settled_by = actor.name
        recheck.differences = []
        _record_audit(session, actor, recheck.scan, "settled", "kontrollerade och godtog en skannad handling")
