"""The office's task and page for reviewing a scan of a signed document that may differ from the locked text.

A scan is compared at upload. If that takes too long, the worker finishes it later, as a *recheck*. One that differs or
fails is a task until the office accepts (*settles*) the result or replaces the scan.
"""

from datetime import date

from flask import Blueprint, url_for
from sqlalchemy.orm import Session

from app.documents.signed_papers import queries
from app.documents.signed_papers.services import rechecks
from app.kernel.core.actor import Actor, is_office, permission
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to

pages = Blueprint("signed_papers", __name__)

SETTLE_COMPARISON = permission("signed_papers.settle", is_office)


@pages.route("/jamforelser/<int:recheck_id>", methods=GET_POST)
@requires(SETTLE_COMPARISON)
def recheck(recheck_id: int) -> ViewResponse:
    """Show how a registered scan differs from the locked text, and let the office accept it."""
    row = queries.get_recheck(db.session(), recheck_id)
    form = Form()
    if form.run_on_submit(rechecks.settle_recheck, recheck_id=recheck_id):
        return redirect_to("signed_papers.recheck", recheck_id=recheck_id)
    is_open = row in queries.list_unsettled(db.session())
    return form.render("documents/signed_papers/recheck.html", recheck=row, is_open=is_open)


def list_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    if not actor.may(SETTLE_COMPARISON):
        return []
    return [
        Task(
            f"Kontrollera det undertecknade papperet: {row.locked.document.title}",
            url_for("signed_papers.recheck", recheck_id=row.id),
            today,
            "filen gick inte att jämföra" if row.failed_because else "filen skiljer sig från den låsta texten",
        )
        for row in queries.list_unsettled(session)
    ]
