"""A call's questions as page, Word and PDF, and the import of a filled-in Word form."""

from typing import Any

from flask import flash, render_template, request

from app.funding.applications.domain.states import ApplicationState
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
from app.funding.calls.forms import FilledInForm, FormChangesForm
from app.funding.calls.routes import questions
from app.funding.calls.routes.calls import funding
from app.funding.calls.services import filled_form
from app.funding.calls.services import word_form as services
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import current_actor, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to

_SAVED = "Blanketten är inläst. Läs igenom svaren innan ansökan skickas in."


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


@pages.get(f"{ONE}/blankett-med-svar.docx")
@requires(WRITE_APPLICATION)
def filled(application_id: int) -> ViewResponse:
    """Download the Word form with the draft's present answers."""
    return download_word_file(filled_form.render_filled_form(db.session(), _get_new_draft_or_404(application_id)))


def _read_upload(form: FilledInForm, application_id: int) -> filled_form.FormReading | None:
    upload = form.file.data
    values: dict[str, Any] = {"application_id": application_id, "filename": upload.filename, "content": upload.read()}
    with db.reading_ahead() as session:
        filled_form.read_filled_form(session, **values)
    return form.run_for_result(filled_form.read_filled_form, **values)


@pages.route(f"{ONE}/blankett", methods=GET_POST)
@requires(WRITE_APPLICATION)
def bring_in(application_id: int) -> ViewResponse:
    """Show what a filled-in Word form would change in a draft, and what it has that cannot be read."""
    application, form = _get_new_draft_or_404(application_id), FilledInForm()
    reading = _read_upload(form, application_id) if form.validate_on_submit() else None
    if not reading:
        return form.render("funding/calls/bring_in.html", application=application, left=[])
    if not reading.left and not reading.changes:
        return redirect_to_page("applications.bring_in", application_id, "Blanketten ändrar inget i ansökan.")
    # Shown at once and kept nowhere, since it may quote a personnummer.
    notes = [
        {"href": build_section_url(application_id, note.key), "text": note.where, "note": note.why}
        for note in reading.left
    ]
    if not reading.changes:
        return form.render("funding/calls/bring_in.html", application=application, left=notes)
    packed = filled_form.pack_changes(application_id, reading.changes)
    return render_template(
        "funding/calls/form_changes.html",
        application=application,
        form=FormChangesForm(formdata=None, changes=packed),
        changes=reading.changes,
        is_stamped=reading.is_stamped,
        left=notes,
    )


@pages.post(f"{ONE}/blankett/spara")
@requires(WRITE_APPLICATION)
def save_form_changes(application_id: int) -> ViewResponse:
    """Save the changes that were shown."""
    _get_new_draft_or_404(application_id)
    form = FormChangesForm()
    if form.validate_on_submit() and form.run_service(
        filled_form.save_shown_changes,
        actor=require_actor(),
        application_id=application_id,
        packed=form.changes.data or "",
        replacing=request.form.getlist("replace"),
    ):
        return redirect_to_page("applications.check", application_id, _SAVED)
    form.flash_errors()
    return redirect_to("applications.bring_in", application_id=application_id)
