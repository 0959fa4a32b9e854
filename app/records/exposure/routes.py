"""The office's page for exposures: confidential items found published or e-mailed. Each is a task until handled."""

from datetime import date

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect
from app.meetings.agenda import queries as agenda_queries
from app.records.exposure import domain, queries
from app.records.exposure.services import copies, disclosure_check

pages = Blueprint("exposure", __name__, url_prefix="/diarium/sekretesskontroll")


@pages.get("")
@requires(domain.HANDLE_EXPOSURES)
def index() -> ViewResponse:
    """Show how each item was disclosed, and to whom."""
    session = db.session()
    exposures = queries.list_exposures(session)
    meeting_ids = {exposure.meeting_id for exposure in exposures if exposure.meeting_id}
    return render_template(
        "records/exposure/index.html",
        exposures=exposures,
        sendings=queries.map_sendings(session, exposures),
        quotes=copies.map_quotes(session, exposures),
        meetings={meeting_id: agenda_queries.get_meeting(session, meeting_id) for meeting_id in meeting_ids},
    )


@pages.post("/<int:exposure_id>/hanterad")
@requires(domain.HANDLE_EXPOSURES)
def handle(exposure_id: int) -> ViewResponse:
    """Record that the office has assessed a disclosure."""
    with db.transaction() as session:
        disclosure_check.mark_handled(session, actor=require_actor(), exposure_id=exposure_id)
    return flash_and_redirect("Fallet är markerat som hanterat.", "exposure.index")


def list_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    summaries = queries.list_summaries(session) if actor.may(domain.HANDLE_EXPOSURES) else ()
    return [
        Task(
            domain.format_task(summary.reference, was_public=summary.was_public, recipients=summary.recipients),
            url_for("exposure.index", _anchor=f"fall-{summary.id}"),
            due=summary.found_on,
            mine=True,
        )
        for summary in summaries
    ]
