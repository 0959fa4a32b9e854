"""The page for the office's proposal, and the redirect to the § that decides."""

from flask import flash, request, url_for

from app.decisions.matters.routes import redirect_to_paragraph
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.routes import ONE, view
from app.funding.rulings import queries
from app.funding.rulings.domain import (
    Ruling,
    in_full,
)
from app.funding.rulings.domain.positions import Position, draft_proposal
from app.funding.rulings.forms import RulingForm, ruling_form
from app.funding.rulings.models import ApplicationDecision
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries.positions import find_position
from app.funding.rulings.services import proposals
from app.funding.rulings.services.proposals import agenda_notices
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


@view(f"{ONE}/forslag", HANDLE_APPLICATION, GET_POST)
def proposal(found: Application, _: Access) -> ViewResponse:
    """Write the proposal; its att-satser are shown before it is saved."""
    row = queries.proposal(db.session(), found.id)
    position = find_position(db.session(), found.id)
    form = _form(found, row, position)
    if _saves(form) and form.saves(proposals.save_proposal, found) is not None:
        done = "Förslaget är sparat."
        for text, category in agenda_notices(db.session(), found, done):
            flash(text, category)
        return redirect_to("applications.put_on_agenda", application_id=found.id)
    may = found.state in proposals.PROPOSABLE
    saved = queries.ruling_of(row) if row else None
    page = "funding/rulings/proposal.html"
    return _ruling_page(page, found, form, may=may, row=row, saved=saved, position=position)


def _saves(form: RulingForm) -> bool:
    """Return whether a valid form was posted to be saved, not just previewed."""
    return form.validate_on_submit() and request.form.get("do") == "save"


def _form(
    application: Application, row: ApplicationDecision | None, position: Position | None
) -> RulingForm:
    lines = queries.lines_of(db.session(), application.id)
    ruling = queries.ruling_of(row) if row else draft_proposal(position, lines)
    return ruling_form(
        lines, ruling, row.version_id if row else 0, queries.matter_of(application).new_end
    )


def _ruling_page(
    template: str, application: Application, form: RulingForm, **values: object
) -> ViewResponse:
    """Render the form with a preview of its att-satser and its effect on the frame."""
    session = db.session()
    ruling = _previewed(application, form)
    years = frame_queries.room(session, application=application, ruling=ruling)
    return form.render(
        template,
        application=application,
        lines=form.lines,
        clauses=proposals.composed(session, application, ruling) if ruling else (),
        frame=years,
        full=in_full(form.lines),
        previewed=form.is_submitted() and ruling is not None,
        earlier=application_queries.chain(session, application)[1:],
        comparison=queries.comparison(session, application, ruling=ruling),
        otherwise=application_queries.asked_changes(session, application),
        **values,
    )


def _previewed(application: Application, form: RulingForm) -> Ruling | None:
    """Return the ruling as it would be saved, or None when something is wrong with it."""
    if form.summary_errors or form.kind.data is None:
        return None
    try:
        return proposals.checked(db.session(), application, form.ruling)
    except DomainError as error:
        if form.is_submitted() and not form.what_number.data:
            form.add_domain_error(error)
        return None


@view(f"{ONE}/beslut", HANDLE_APPLICATION, GET_POST)
def decision(found: Application, _: Access) -> ViewResponse:
    """Redirect to the § in the minutes, where the ruling is entered (rule DEC)."""
    workspace = url_for("applications.workspace", application_id=found.id, _anchor="styrelsen")
    return redirect_to_paragraph(found.case_id, workspace)
