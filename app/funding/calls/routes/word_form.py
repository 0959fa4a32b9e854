"""A call's questions as page, Word and PDF, and the import of a filled-in Word form."""

from flask import flash, render_template

from app.funding.applications.domain import ApplicationState
from app.funding.applications.models import Application, Call
from app.funding.applications.policies import MANAGE_CALLS, READ_PUBLIC, WRITE_APPLICATION
from app.funding.applications.queries import calls
from app.funding.applications.routes import ONE, opened, pages, part_address, see_page, stored, word
from app.funding.calls import queries
from app.funding.calls.documents import blank_context
from app.funding.calls.forms import FilledInForm
from app.funding.calls.routes import questions
from app.funding.calls.routes.calls import funding
from app.funding.calls.services import word_form as services
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import current_actor, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


def _readable(call_id: int) -> Call:
    """Return a public call; the office also sees drafts and invitations."""
    actor = current_actor()
    query = calls.call if actor and actor.may(MANAGE_CALLS) else queries.public_call
    return query(db.session(), call_id)


@funding.get("/<int:call_id>/fragor")
@requires(READ_PUBLIC)
def public_questions(call_id: int) -> ViewResponse:
    """Show every question of a call, its attachments and its terms."""
    session, found = db.session(), _readable(call_id)
    return render_template(
        "funding/calls/public_questions.html",
        call=found,
        d=blank_context(session, found.form, found),
        counted=questions.counted(found.form),
        has_pdf=services.blank_pdf(session, found) is not None,
    )


@funding.get("/<int:call_id>/blankett.docx")
@requires(READ_PUBLIC)
def public_blank(call_id: int) -> ViewResponse:
    """Download a call's blank Word form."""
    found = _readable(call_id)
    return word(services.blank(db.session(), found.form, found))


@funding.get("/<int:call_id>/blankett.pdf")
@requires(READ_PUBLIC)
def public_blank_pdf(call_id: int) -> ViewResponse:
    """Download a call's blank form as PDF, if one exists for the current questions."""
    if made := services.blank_pdf(db.session(), _readable(call_id)):
        return stored(made)
    flash("Blanketten finns inte som PDF just nu. Alla frågor står här.", "info")
    return redirect_to("funding.public_questions", call_id=call_id)


def _draft(application_id: int) -> Application:
    """Return a draft for a new initiative; an extension has its answers already."""
    found, _ = opened(application_id, WRITE_APPLICATION)
    if found.state is not ApplicationState.DRAFT or found.extends_id:
        raise NotFound
    return found


@pages.get(f"{ONE}/blankett.docx")
@requires(WRITE_APPLICATION)
def blank(application_id: int) -> ViewResponse:
    """Download the blank Word form with the questions that this draft was begun with."""
    found = _draft(application_id)
    return word(services.blank(db.session(), found.form, found.call))


@pages.route(f"{ONE}/blankett", methods=GET_POST)
@requires(WRITE_APPLICATION)
def bring_in(application_id: int) -> ViewResponse:
    """Import a filled-in Word form into a draft, and list what was skipped."""
    found, form, left = _draft(application_id), FilledInForm(), []
    if form.validate_on_submit() and (
        brought := form.run_for_result(
            services.bring_in,
            actor=require_actor(),
            application_id=application_id,
            filename=form.file.data.filename or "",
            content=form.file.data.read(),
        )
    ):
        if not brought.left:
            told = "Blanketten är inläst. Läs igenom svaren innan ansökan skickas in."
            return see_page("applications.check", application_id, told)
        # Shown at once and kept nowhere, since it may quote a personnummer.
        left = [
            {"href": part_address(application_id, one.key), "text": one.where, "note": one.why}
            for one in brought.left
        ]
    return form.render("funding/calls/bring_in.html", application=found, left=left)
