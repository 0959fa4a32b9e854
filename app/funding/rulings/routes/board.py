"""The page for the office's proposal, and the redirect to the § that decides."""

from dataclasses import replace

from flask import make_response, redirect, request, url_for

from app.decisions.matters.routes import find_paragraph_url
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.routes import ONE, application_view, redirect_to_page
from app.funding.rulings import queries
from app.funding.rulings.domain.positions import Position, draft_proposal, needs_division
from app.funding.rulings.domain.ruling import Ruling, get_full_amounts
from app.funding.rulings.forms import RulingForm, build_ruling_form
from app.funding.rulings.models import ApplicationDecision
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries.agenda import find_difference, find_placement
from app.funding.rulings.queries.positions import find_position
from app.funding.rulings.queries.warnings import list_ruling_cautions
from app.funding.rulings.services import proposals
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import capfirst


@application_view(f"{ONE}/forslag", HANDLE_APPLICATION, GET_POST)
def proposal(application: Application, _: Access) -> ViewResponse:
    """Write the proposal; its att-satser and its effect on the frame are shown before it is saved."""
    session = db.session()
    proposal_row = queries.find_proposal(session, application.id)
    position = find_position(session, application.id)
    form = _build_form(application, proposal_row, position)
    is_save_requested = form.validate_on_submit() and request.form.get("do") == "save"  # or else only a preview
    if is_save_requested and form.save_on_submit(proposals.save_proposal, application) is not None:
        return _redirect_after_saving(application)
    ruling = _get_preview_ruling(application, form)
    cautions = list_ruling_cautions(session, application, ruling, form.lines) if ruling else []
    return form.render(
        "funding/rulings/proposal.html",
        application=application,
        may=application.state in proposals.PROPOSABLE,
        row=proposal_row,
        saved=queries.read_ruling(proposal_row) if proposal_row else None,
        position=position,
        difference=find_difference(session, application),
        lines=form.lines,
        clauses=proposals.compose_clauses(session, application, ruling) if ruling else (),
        cautions=list(map(capfirst, cautions)),
        frame=frame_queries.load_frame_years(session, application=application, ruling=ruling),
        full=get_full_amounts(form.lines),
        previewed=form.is_submitted() and ruling is not None,
        earlier=application_queries.list_application_chain(session, application)[1:],
        comparison=queries.build_comparison(session, application, ruling=ruling),
        otherwise=application_queries.list_requested_changes(session, application),
    )


def _redirect_after_saving(application: Application) -> ViewResponse:
    if application.state is not ApplicationState.ON_AGENDA:
        return redirect_to_page("applications.put_on_agenda", application.id, "Förslaget är sparat.")
    if find_difference(db.session(), application):
        return redirect_to_page("applications.proposal", application.id, "Förslaget är sparat.")
    if find_placement(db.session(), application) is None:  # an item in words, which may have been left as it was
        return redirect_to_page("applications.put_on_agenda", application.id, "Förslaget är sparat.")
    return redirect_to_page("applications.workspace", application.id, "Förslaget är sparat och står på dagordningen.")


def _build_form(
    application: Application, proposal_row: ApplicationDecision | None, position: Position | None
) -> RulingForm:
    lines = queries.list_applied_lines(db.session(), application.id)
    ruling = queries.read_ruling(proposal_row) if proposal_row else draft_proposal(position, lines)
    if position and position.years and not position.earlier_sentence and needs_division(ruling):
        # Only the costs to cut need typing. A partial grant of everything cannot be saved.
        ruling = replace(ruling, amounts=get_full_amounts(lines))
    return build_ruling_form(
        lines,
        ruling,
        proposal_row.version_id if proposal_row else 0,
        queries.build_subject(application).asked_end,
        application_id=application.id,
    )


def _get_preview_ruling(application: Application, form: RulingForm) -> Ruling | None:
    """Return the ruling as it would be saved, or None when something is wrong with it."""
    if form.summary_errors or form.kind.data is None:
        return None
    try:
        return proposals.validate_proposed_ruling(db.session(), application, form.ruling)
    except DomainError as error:
        if form.is_submitted() and not form.what_number.data:
            form.add_domain_error(error)
        return None


@application_view(f"{ONE}/beslut", HANDLE_APPLICATION)
def decision(application: Application, _: Access) -> ViewResponse:
    """Redirect to the § in the minutes, where the ruling is entered (rule DEC)."""
    workspace_url = url_for("applications.workspace", application_id=application.id, _anchor="styrelsen")
    return make_response(redirect(find_paragraph_url(db.session(), application.case_id) or workspace_url, 303))
