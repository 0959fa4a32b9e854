"""The page that lists the annexes that a meeting has sent out, where the office can withdraw one or share it again.

A sent file stays readable even after its annex is removed from the agenda. Withdrawing hides it from all but the
office. If the removed annex or item was marked secret, the file has a "kept" mark, which can also be cleared here.
"""

from datetime import date

from flask import render_template, request

from app.documents.secrecy.queries import map_kept_marks
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect
from app.meetings.agenda.domain.annexes.annex_withdrawal import STATUS_WORDS
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.annexes.shared_annexes import list_shared_annexes, list_withdrawn_file_ids
from app.meetings.agenda.routes import get_authorized_meeting, pages
from app.meetings.agenda.services.annexes import annex_withdrawal

_SHARED = "/<day:day>/utskickade-bilagor"


@pages.get(_SHARED)
@requires(PLAN_MEETINGS)
def shared_annexes(day: date) -> ViewResponse:
    """List every file that the meeting has shared as an annex."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    annexes = list_shared_annexes(db.session(), meeting)
    return render_template(
        "meetings/agenda/shared_annexes.html",
        meeting=meeting,
        annexes=annexes,
        kept_marks=map_kept_marks(db.session(), [annex.row.file_version_id for annex in annexes]),
        withdrawn_ids=list_withdrawn_file_ids(db.session(), meeting.id),
        status_words=STATUS_WORDS,
    )


@pages.post(f"{_SHARED}/<int:file_id>")
@requires(PLAN_MEETINGS)
def withdraw_annex(day: date, file_id: int) -> ViewResponse:
    """Withdraw a file, share it again (``do=undo``), or clear its kept secrecy mark (``do=unmark``)."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if request.form.get("do") == "unmark":
        with db.transaction() as session:
            annex_withdrawal.unmark_file(session, require_actor(), meeting=meeting, file_id=file_id)
        return flash_and_redirect("Sekretessmarkeringen är borttagen.", "meetings.shared_annexes", day=day)
    withdrawn = request.form.get("do") != "undo"
    with db.transaction() as session:
        annex_withdrawal.set_withdrawn(session, require_actor(), meeting=meeting, file_id=file_id, withdrawn=withdrawn)
    message = "Bilagan är återkallad. Den finns kvar i diariet." if withdrawn else "Återkallelsen är ångrad."
    return flash_and_redirect(message, "meetings.shared_annexes", day=day)
