"""The office's letter to the board, and putting an application on or off its agenda."""

from flask import flash
from sqlalchemy.orm import Session

from app.documents import kinds
from app.documents.word import marks
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.routes import ONE, POST, application_view, redirect_to_page, render_and_download
from app.funding.preparation import documents, queries
from app.funding.preparation.forms import AgendaForm
from app.funding.preparation.services.board import agenda
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries.agenda import find_difference, find_placement
from app.funding.rulings.queries.positions import get_position
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


@application_view(f"{ONE}/forslag/tjansteskrivelse", HANDLE_APPLICATION)
def proposal_document(application: Application, _: Access) -> ViewResponse:
    """Download the official letter to the board in Word, from the saved proposal."""
    context = documents.build_official_letter(db.session(), application)
    return render_and_download(kinds.TJANSTESKRIVELSE, context, marks.mark_printout(clock.now()))


@application_view(f"{ONE}/dagordning", HANDLE_APPLICATION, GET_POST)
def put_on_agenda(application: Application, access: Access) -> ViewResponse:
    """Choose the meeting and put the case on its agenda."""
    session = db.session()
    upcoming_meetings = proposals.list_open_meetings(session)
    placements = proposals.list_meetings_with_case(session, application, only_unsigned=True)
    placement = find_placement(session, application)
    background = placement.item.background if placement else agenda.build_default_background(session, application)
    form = AgendaForm(data={"background": background, "delegated": bool(application.delegated_body_id)})
    placed_meeting_ids = {placement.meeting_id for placement in placements}
    on_agenda = application.state is ApplicationState.ON_AGENDA
    placed = [meeting for meeting in upcoming_meetings if meeting.meeting_id in placed_meeting_ids]
    # On an agenda, it can be moved to another meeting of the same body.
    body_ids = {meeting.body_id for meeting in (placed if on_agenda else upcoming_meetings)}
    form.set_meeting_choices(meeting for meeting in upcoming_meetings if meeting.body_id in body_ids)
    if on_agenda and placed and not form.is_submitted():
        form.meeting_id.data = max(placed, key=lambda meeting: meeting.is_board).meeting_id
    is_moved = on_agenda and form.meeting_id.data not in placed_meeting_ids
    if form.validate_on_submit() and form.run_service(_put_on_agenda_with_papers, form, application, is_moved=is_moved):
        message = "Ärendet står på dagordningen med förslaget."
        if application.state is not ApplicationState.ON_AGENDA:
            message = "Ärendet står på dagordningen för beredning. Lägg det också på styrelsens."
        flash(message, "success")
        if any(meeting.summoned and meeting.meeting_id == form.meeting_id.data for meeting in upcoming_meetings):
            flash("Andra läser kallelsen som den skickades, tills du skickar en reviderad kallelse.", "warning")
        return redirect_to("applications.put_on_agenda", application_id=application.id)
    proposal = ruling_queries.find_proposal(session, application.id)
    ruling = ruling_queries.read_ruling(proposal) if proposal else None
    frame_years = frame_queries.load_frame_years(session, application=application, ruling=ruling)
    latest_round = queries.find_latest_round(session, application.id)
    open_round = latest_round if latest_round and latest_round.is_in_progress else None
    has_position = open_round is not None and open_round.position is not None
    return form.render(
        "funding/preparation/put_on_agenda.html",
        application=application,
        row=proposal,
        saved=ruling,
        position=get_position(latest_round),
        clauses=proposals.compose_clauses(session, application, ruling) if ruling else (),
        difference=find_difference(session, application),
        placements=placements,
        on_agenda=on_agenda,
        open_round=open_round,
        ready=on_agenda or has_position or application.state is ApplicationState.READY_FOR_BOARD,
        completion_open=access.completion_open,
        frame=frame_years,
    )


def _put_on_agenda_with_papers(session: Session, form: AgendaForm, application: Application, *, is_moved: bool) -> None:
    if is_moved:
        agenda.take_off_agenda(session, actor=require_actor(), application_id=application.id)
    papers = [agenda.make_brief_paper(session, require_actor(), application)] if form.with_brief.data else []
    if form.with_application.data:
        papers += agenda.list_application_papers(session, application)
    agenda.put_on_agenda(
        session,
        actor=require_actor(),
        application_id=application.id,
        meeting_id=form.meeting_id.data,
        background=form.background.data or "",
        presenter=form.presenter.data or "",
        papers=papers,
        delegated=bool(form.delegated.data),
    )


@application_view(f"{ONE}/dagordning/ta-av", HANDLE_APPLICATION, POST)
def take_off_agenda(application: Application, _: Access) -> ViewResponse:
    """Take the case off the agenda."""
    with db.transaction() as session:
        agenda.take_off_agenda(session, actor=require_actor(), application_id=application.id)
    message = "Ärendet är borttaget från dagordningen och åter klart för styrelsen."
    return redirect_to_page("applications.put_on_agenda", application.id, message)
