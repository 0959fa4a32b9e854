"""The page that exports a period's attendance as an Excel workbook, as a basis for paying meeting fees (arvoden)."""

from flask import Blueprint, request

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import BodyKind
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import requires
from app.kernel.http.web import ViewResponse, download_xlsx
from app.kernel.text.spreadsheets.table_writer import to_xlsx
from app.meetings.attendance_list import queries
from app.meetings.attendance_list.domain import EXPORT_ATTENDANCE, HEADER
from app.meetings.attendance_list.forms import PeriodForm

pages = Blueprint("attendance_list", __name__)


@pages.get("/narvaro")
@requires(EXPORT_ATTENDANCE)
def export() -> ViewResponse:
    """Ask for a period, and download its attendance."""
    session = db.session()
    today = clock.today()
    form = PeriodForm(request.args or None, first=today.replace(month=1, day=1), last=today, meta={"csrf": False})
    bodies = (body for body in organisation.list_bodies(session, today) if body.kind is not BodyKind.PREPARATORY)
    form.body_id.choices = {"0": "Alla"} | {str(body.id): body.name for body in bodies}
    if not (request.args and form.validate()):
        return form.render("meetings/attendance_list/export.html")
    first = db.require(form.first.data)
    last = db.require(form.last.data)
    meetings = queries.list_meetings(session, first, min(last, today), form.body_id.data)
    rows = queries.list_rows(session, meetings)
    unsigned_meetings = queries.list_left_out(meetings)  # they have no rows, and are named below the table
    workbook = to_xlsx("Närvaro", HEADER, rows, made_on=today, foot=unsigned_meetings)
    return download_xlsx(workbook, f"Närvaro {first} till {last}")
