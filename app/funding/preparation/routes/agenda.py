"""The office's letter to the board, and putting an application on or off its agenda."""

from flask import flash
from sqlalchemy.orm import Session

from app.documents import kinds
from app.funding.applications.domain import Access, ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.routes import ONE, POST, filled, see_page, view
from app.funding.preparation import queries
from app.funding.preparation.forms import AgendaForm
from app.funding.preparation.services import agenda, briefs
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries.positions import get_position
from app.funding.rulings.services import proposals
from app.funding.rulings.services.proposals import agenda_notices, worded
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


@view(f"{ONE}/forslag/tjansteskrivelse", HANDLE_APPLICATION)
def proposal_document(found: Application, _: Access) -> ViewResponse:
    """Download the official letter to the board in Word, from the saved proposal."""
    return filled(kinds.TJANSTESKRIVELSE, briefs.official_letter(db.session(), found))


@view(f"{ONE}/dagordning", HANDLE_APPLICATION, GET_POST)
def put_on_agenda(found: Application, access: Access) -> ViewResponse:
    """Choose the meeting and put the case on its agenda."""
    session = db.session()
    ahead, standing = proposals.meetings_ahead(session), proposals.standing_on(session, found)
    form = AgendaForm(
        data={
            "background": agenda.background(session, found),
            "delegated": bool(found.delegated_body_id),
        }
    )
    here = {one.meeting_id for one in standing}
    on_agenda = found.state is ApplicationState.ON_AGENDA
    form.offer([one for one in ahead if one.meeting_id in here] if on_agenda else ahead)
    if form.validate_on_submit() and form.run_service(_place, form, found):
        done = "Ärendet står på dagordningen med förslaget."
        if found.state is not ApplicationState.ON_AGENDA:
            done = "Ärendet står på dagordningen för beredning. Lägg det också på styrelsens."
        for text, category in agenda_notices(db.session(), found, done, placed=True):
            flash(text, category)
        return redirect_to("applications.put_on_agenda", application_id=found.id)
    row = ruling_queries.proposal(session, found.id)
    ruling = ruling_queries.ruling_of(row) if row else None
    years = frame_queries.room(session, application=found, ruling=ruling)
    latest = queries.standing(session, found.id)
    in_preparation = found.state is ApplicationState.IN_PREPARATION
    open_round = latest if in_preparation and latest and latest.open else None
    has_position = open_round is not None and open_round.position is not None
    return form.render(
        "funding/preparation/put_on_agenda.html",
        application=found,
        row=row,
        saved=ruling,
        position=get_position(latest),
        clauses=worded(session, found, row),
        standing=standing,
        on_agenda=on_agenda,
        open_round=open_round,
        ready=on_agenda or has_position or found.state is ApplicationState.READY_FOR_BOARD,
        completion_open=access.completion_open,
        frame=years,
    )


def _place(session: Session, form: AgendaForm, application: Application) -> None:
    papers = (
        [agenda.brief_paper(session, require_actor(), application)] if form.with_brief.data else []
    )
    if form.with_application.data:
        papers += agenda.application_paper(session, application)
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


@view(f"{ONE}/dagordning/ta-av", HANDLE_APPLICATION, POST)
def take_off_agenda(found: Application, _: Access) -> ViewResponse:
    """Take the case off the agenda."""
    with db.transaction() as session:
        agenda.take_off_agenda(session, actor=require_actor(), application_id=found.id)
    done = "Ärendet är borttaget från dagordningen och åter klart för styrelsen."
    return see_page("applications.put_on_agenda", found.id, done)
