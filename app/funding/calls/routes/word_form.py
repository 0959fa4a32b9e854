"""A call's questions as page, Word and PDF, and the import of a filled-in Word form."""

from flask import flash, render_template

from app.funding.applications.domain import ApplicationState
from app.funding.applications.models import Application, Call
from app.funding.applications.policies import MANAGE_CALLS, READ_PUBLIC, WRITE_APPLICATION
from app.funding.applications.queries import calls
from app.funding.applications.routes import (
    ONE,
    build_section_url,
    download_file_or_404,
    download_word_file,
    get_application_or_404,
    pages,
    redirect_to_page,
)
from app.funding.calls import queries
from app.funding.calls.documents import build_blank_form_context
from app.funding.calls.forms import FilledInForm
from app.funding.calls.routes import questions
from app.funding.calls.routes.calls import funding
from app.funding.calls.services import word_form as services
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import current_actor, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to


def _get_readable_call(call_id: int) -> Call:
    """Return a public call; the office also sees drafts and invitations."""
    actor = current_actor()
    get_call = calls.get_call if actor and actor.may(MANAGE_CALLS) else queries.get_public_call
    return get_call(db.session(), call_id)


@funding.get("/<int:call_id>/fragor")
@requires(READ_PUBLIC)
def public_questions(call_id: int) -> ViewResponse:
    """Show every question of a call, its attachments and its terms."""
    session, call = db.session(), _get_readable_call(call_id)
    return render_template(
        "funding/calls/public_questions.html",
        call=call,
        d=build_blank_form_context(session, call.form, call),
        counted=questions.describe_form_size(call.form),
        has_pdf=services.find_blank_pdf(session, call) is not None,
    )


@funding.get("/<int:call_id>/blankett.docx")
@requires(READ_PUBLIC)
def public_blank(call_id: int) -> ViewResponse:
    """Download a call's blank Word form."""
    call = _get_readable_call(call_id)
    return download_word_file(services.render_blank_form(db.session(), call.form, call))


@funding.get("/<int:call_id>/blankett.pdf")
@requires(READ_PUBLIC)
def public_blank_pdf(call_id: int) -> ViewResponse:
    """Download a call's blank form as PDF, if one exists for the current questions."""
    if pdf := services.find_blank_pdf(db.session(), _get_readable_call(call_id)):
        return download_file_or_404(pdf)
    flash("Blanketten finns inte som PDF just nu. Alla frågor står här.", "info")
    return redirect_to("funding.public_questions", call_id=call_id)


def _get_new_draft_or_404(application_id: int) -> Application:
    """Return a draft for a new initiative; an extension has its answers already."""
    application, _ = get_application_or_404(application_id, WRITE_APPLICATION)
    if application.state is not ApplicationState.DRAFT or application.extends_id:
        raise NotFound
    return application


@pages.get(f"{ONE}/blankett.docx")
@requires(WRITE_APPLICATION)
def blank(application_id: int) -> ViewResponse:
    """Download the blank Word form with the questions that this draft was begun with."""
    application = _get_new_draft_or_404(application_id)
    return download_word_file(services.render_blank_form(db.session(), application.form, application.call))


@pages.route(f"{ONE}/blankett", methods=GET_POST)
@requires(WRITE_APPLICATION)
def bring_in(application_id: int) -> ViewResponse:
    """Import a filled-in Word form into a draft, and list what was skipped."""
    application, form, notes = _get_new_draft_or_404(application_id), FilledInForm(), []
    if form.validate_on_submit() and (
        form_import := form.run_for_result(
            services.import_filled_form,
            actor=require_actor(),
            application_id=application_id,
            filename=form.file.data.filename or "",
            content=form.file.data.read(),
        )
    ):
        if not form_import.left:
            message = "Blanketten är inläst. Läs igenom svaren innan ansökan skickas in."
            return redirect_to_page("applications.check", application_id, message)
        # Shown at once and kept nowhere, since it may quote a personnummer.
        notes = [
            {"href": build_section_url(application_id, note.key), "text": note.where, "note": note.why}
            for note in form_import.left
        ]
    return form.render("funding/calls/bring_in.html", application=application, left=notes)
