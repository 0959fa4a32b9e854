"""The archive and verification page, and the office's task when verification fails."""

from datetime import date, timedelta
from textwrap import wrap

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import audit_chain, db
from app.kernel.http.authz import requires
from app.kernel.http.web import ViewResponse
from app.kernel.text.swedish import pluralize
from app.records.archive import domain, queries

pages = Blueprint("archive", __name__, url_prefix="/arkiv")

_MAX_CHECK_AGE = timedelta(days=2)
_DIGEST_GROUP_LENGTH = 8  # letters of a SHA-256 that are read together


@pages.get("")
@requires(domain.READ_TRUST)
def index() -> ViewResponse:
    """Show the last verification, the newest seal, and the packages that have been made."""
    session = db.session()
    check, head = audit_chain.get_last_check(session), audit_chain.get_head(session)
    return render_template(
        "records/archive/index.html",
        check=check,
        late=check is None or clock.now() - check.checked_at > _MAX_CHECK_AGE,
        head=head,
        groups=wrap(head.sha256, _DIGEST_GROUP_LENGTH) if head else [],
        packages=queries.list_export_log_entries(session),
        years=queries.list_archivable_years(session),
    )


def list_verification_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """Give the office an overdue task if the last audit chain check found faults."""
    if not actor.may(domain.MEND):
        return []
    last_check = audit_chain.get_last_check(session)
    if last_check is None or not last_check.findings:
        return []
    fault_count_text = pluralize(len(last_check.findings), "ett fel", "fel")
    # This should never happen, so the task is overdue from the day the fault is found.
    due = clock.local_date(last_check.checked_at) - timedelta(days=1)
    return [
        Task(
            f"Utred kontrollen av handlingar och logg, som visade {fault_count_text}",
            url_for("archive.index"),
            due,
            "något är ändrat utanför systemet",
        )
    ]
