"""The page where the office reports a registered record to the board under "Meddelanden", or cancels that report."""

from collections.abc import Iterable
from typing import Any

from flask import Blueprint, flash, url_for

from app.association.register.queries import get_record
from app.kernel.core.errors import NotFound
from app.kernel.database import db, secrecy
from app.kernel.http.authz import requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda.domain.items import reported_records
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT
from app.meetings.agenda.forms import ReportRecordForm
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.items.reported_records import list_coming_meetings, map_meetings, map_notes
from app.meetings.agenda.services.items import reported_records as record_services
from app.meetings.agenda.services.items.reported_item import map_obstacles

pages = Blueprint("reported_records", __name__, url_prefix="/diarium/<int:case_id>/handling/<int:serial>/anmal")


@pages.route("", methods=GET_POST)
@requires(PLAN_MEETINGS)
def report(case_id: int, serial: int) -> ViewResponse:
    """Report a record to the board, or show which meeting it is reported to."""
    session = db.session()
    record = get_record(session, case_id=case_id, serial=serial)
    if record.erased_at:
        raise NotFound
    form = ReportRecordForm.among(list_coming_meetings(session))
    if form.run_on_submit(record_services.report_record, record=record):
        return flash_and_redirect(f"Handling {record.number} anmäls till styrelsen.", "registry.case", case_id=case_id)
    meeting = map_meetings(session, [record.id]).get(record.id)
    return form.render(
        "meetings/agenda/report_record.html",
        record=record,
        note=map_notes(session, [record.id]).get(record.id),
        meeting=meeting,
        is_summoned=meeting and meeting.state not in UNSENT,
        is_opened=meeting and meeting.state not in AGENDA_OPEN,
        obstacles=map_obstacles(session, record),  # why a file cannot be an annex
        provision=secrecy.find_provision(session, record),
    )


@pages.post("/aterkalla")
@requires(PLAN_MEETINGS)
def take_back(case_id: int, serial: int) -> ViewResponse:
    """Cancel the report, which takes the record off the agenda or out of the queue."""
    record = get_record(db.session(), case_id=case_id, serial=serial)
    form = Form()
    if form.run_on_submit(record_services.take_back_report, record=record):
        flash("Anmälan är återkallad.", "success")
    form.flash_errors()
    return redirect_to("registry.case", case_id=case_id)


def list_record_rows(matters: Iterable[WaitingMatter]) -> list[dict[str, Any]]:
    """Return the row that gathers all reported records in the agenda page's list of waiting matters, if any."""
    records = [matter.record for matter in matters if matter.record]
    links = [
        (record.content, url_for("reported_records.report", case_id=record.case_id, serial=record.serial))
        for record in records
    ]
    # "act" is the value that the row's button posts. This one puts all the records on the agenda.
    return (
        [{"act": "records", "heading": reported_records.HEADING, "notes": ["Att anmäla"], "links": links}]
        if links
        else []
    )
