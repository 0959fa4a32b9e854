"""The budget proposal for everybody, and the office's page about the announcement (rule F19)."""

from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.budget_meeting import notifications, queries, services
from app.decisions.budget_meeting.domain import ANNOUNCE_MEETING
from app.documents.files.queries import get_file_version
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.panels import PanelLink
from app.kernel.core.settings import has_public_address, settings
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.forms import DateField, Form
from app.kernel.http.web import ViewResponse, download_stored, flash_and_redirect, redirect_to
from app.kernel.mail import outbox
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import MeetingState

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("budget_meeting", __name__)

_PROPOSAL = services.PROPOSAL_PATH.format(day="<day:day>")
_ANNOUNCEMENT = "/sammantraden/<day:day>/tillkannagivande"


class PostingForm(Form):
    """The day when the announcement went up on one board."""

    posted_on = DateField("Datum för anslaget", "Ange det datum då anslaget sattes upp.")


def _get_public_meeting_or_404(day: date) -> tuple[Meeting, str]:
    """Return a meeting that is announced as public, with its time and place; 404 for any other."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    occasion = queries.get_announced_occasion(db.session(), meeting)
    if not occasion:
        raise NotFound
    return meeting, occasion


@pages.get(_PROPOSAL)
@requires(PUBLIC)
def proposal(day: date) -> ViewResponse:
    """Show when and where the budget is adopted, and the proposal."""
    meeting, occasion = _get_public_meeting_or_404(day)
    return render_template(
        "decisions/budget_meeting/proposal.html",
        meeting=meeting,
        occasion=occasion,
        is_untreated=queries.is_budget_untreated(db.session(), meeting),
        annexes=queries.list_proposal_annexes(db.session(), meeting),
    )


@pages.get(f"{_PROPOSAL}/bilagor/<int:number>")
@requires(PUBLIC)
def proposal_file(day: date, number: int) -> ViewResponse:
    """Download one annex of the budget proposal, as sent with the summons."""
    meeting, _ = _get_public_meeting_or_404(day)
    annexes = {annex.number: annex for annex in queries.list_proposal_annexes(db.session(), meeting)}
    annex = db.or_404(annexes.get(number))
    return download_stored(get_file_version(db.session(), annex.file_version_id))


@pages.get(_ANNOUNCEMENT)
@requires(ANNOUNCE_MEETING)
def announcement(day: date) -> ViewResponse:
    """Show each notice board, and whether the meeting is announced on it."""
    return _render_announcement(day, {})


@pages.post(f"{_ANNOUNCEMENT}/tavla/<int:board_id>")
@requires(ANNOUNCE_MEETING)
def register_posting(day: date, board_id: int) -> ViewResponse:
    """Register the day when the announcement went up on a board."""
    meeting, _ = _get_public_meeting_or_404(day)
    form = PostingForm(prefix=f"tavla-{board_id}-")
    if form.run_on_submit(services.register_posting, meeting=meeting, board_id=board_id):
        return flash_and_redirect("Anslaget är registrerat.", ".announcement", day=day)
    return _render_announcement(day, {board_id: form}), 422


@pages.post(f"{_ANNOUNCEMENT}/tavla/<int:board_id>/skicka")
@requires(ANNOUNCE_MEETING)
def send_to_registrar(day: date, board_id: int) -> ViewResponse:
    """Send the announcement to a board's registrar; the page then tells how the e-mail fares."""
    meeting, _ = _get_public_meeting_or_404(day)
    form = Form()
    form.run_on_submit(services.send_to_registrar, meeting=meeting, board_id=board_id)
    form.flash_errors()
    return redirect_to(".announcement", day=day)


def _render_announcement(day: date, invalid_forms: dict[int, PostingForm]) -> str:
    session, today = db.session(), clock.today()
    meeting, occasion = _get_public_meeting_or_404(day)
    boards = queries.list_boards(session, today)
    empty_forms = {
        board.id: PostingForm(formdata=None, prefix=f"tavla-{board.id}-", posted_on=today) for board in boards
    }
    return render_template(
        "decisions/budget_meeting/announcement.html",
        meeting=meeting,
        boards=boards,
        forms=empty_forms | invalid_forms,
        refused=invalid_forms.values(),
        announcements=queries.map_announcements_by_board(session, meeting.id),
        without_board=[row for row in organisation.list_member_boards(session, today) if row.lacks_board],
        requests={
            address: (message.created_at, outbox.get_status(message))
            for address, message in notifications.get_latest_requests(session, meeting.id).items()
        },
        notice_text=services.build_notice_text(session, meeting, occasion),
        has_proposal=bool(queries.list_proposal_annexes(session, meeting)),
        has_public_address=has_public_address(),
        has_mail_server=bool(settings().smtp_host),
    )


def build_announcement_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the office's panel on a public meeting and what its announcement lacks."""
    if meeting.state is not MeetingState.SUMMONED or not actor.may(ANNOUNCE_MEETING):
        return Panel()
    if not agenda_queries.list_budget_item_ids(session, meeting):
        return Panel()
    if not queries.get_announced_occasion(session, meeting):
        text = "Budgeten är på dagordningen. Tillkännage sammanträdet med en reviderad kallelse"
        return Panel(lacks=(PanelLack(text, url_for("meetings.summons", day=meeting.day)),))
    href = url_for("budget_meeting.announcement", day=meeting.day)
    announcements = queries.map_announcements_by_board(session, meeting.id)
    posted = {board_id for board_id, row in announcements.items() if row.posted_on}
    lacks = [
        f"Sammanträdet är inte tillkännagivet på {board.name}"
        for board in queries.list_boards(session, clock.today())
        if board.id not in posted
    ]
    if not queries.list_proposal_annexes(session, meeting):
        lacks.append("Förslaget till budget kan inte läsas utan inloggning")
    return Panel(
        heading="Offentligt sammanträde",
        links=(PanelLink("Tillkännagivande", href),),
        lacks=tuple(PanelLack(text, href, "warning") for text in lacks),
    )


def list_announcement_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    if not actor.may(ANNOUNCE_MEETING):
        return []
    return [
        Task(
            f"Registrera anslagen om budgetsammanträdet den {ui.long_date(meeting.hours.get_next_day(today))}",
            url_for("budget_meeting.announcement", day=meeting.day),
            meeting.hours.get_next_day(today),
            "sammanträdet är offentligt",
        )
        for meeting in queries.list_unposted_meetings(session, today)
    ]
