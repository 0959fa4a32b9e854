"""The pages where the office customises a call's form."""

from typing import Any

from flask import render_template, request, url_for
from werkzeug.datastructures import MultiDict

from app.funding.applications.domain import call_form
from app.funding.applications.domain.call_form import START_WORDS
from app.funding.applications.domain.form import Section
from app.funding.applications.forms.rows import rebuild_form_after_row_action
from app.funding.applications.forms.section import SectionForm, build_filled_form, build_form_class
from app.funding.applications.models import Call
from app.funding.applications.policies import MANAGE_CALLS
from app.funding.applications.queries import calls
from app.funding.applications.routes import pages
from app.funding.calls import queries
from app.funding.calls.domain import questions
from app.funding.calls.forms import PresetChoiceForm
from app.funding.calls.services import questions as services
from app.kernel.database import db
from app.kernel.database.wordings import Owner
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect

_QUESTIONS = "/utlysningar/<int:call_id>/fragor"


@pages.route(_QUESTIONS, methods=GET_POST)
@requires(MANAGE_CALLS)
def call_questions(call_id: int) -> ViewResponse:
    """Show a call's form, and edit its pages, cost categories, reporting and terms."""
    call = calls.get_call(db.session(), call_id)
    page, answers = (questions.build_overview_editor(call.form), questions.get_overview_answers(call.form))
    form = build_filled_form(
        build_form_class(page), answers, call.version_id, Owner(call.__tablename__, call.id, "questions")
    )
    if _save_on_submit(form, call, None):
        return flash_and_redirect("Frågorna är ändrade.", "applications.call_questions", call_id=call_id)
    return form.render(
        "funding/calls/call_questions.html",
        call=call,
        page=page,
        start=START_WORDS[call.form.start],
        parts=[_build_part_link(call, part) for part in questions.list_editable_parts(call.form)],
        counted=describe_form_size(call.form),
        starting=PresetChoiceForm(formdata=None, start=str(call.form.start)),
        start_help=questions.START_HELP,
        application_count=len(queries.list_call_applications(db.session(), call_id)),
    )


def _save_on_submit(form: SectionForm, call: Call, part: Section | None) -> bool:
    """On a valid submit, save the call's form editor; return whether it was saved."""
    return form.validate_on_submit() and form.run_service(
        services.change_form,
        actor=require_actor(),
        call_id=call.id,
        part=part,
        version=form.version.data or 0,
        content=form.content(),
        base_fingerprints=form.seen_answers,
    )


def describe_form_size(form: call_form.TailoredForm) -> str:
    """Describe a form's size: "9 delar med 31 frågor"."""
    sections = call_form.list_sections(form)
    number = sum(len(page.fields) for page in sections) + len(call_form.list_requested_attachments(form))
    return f"{len(sections)} delar med {number} frågor"


def _build_part_link(call: Call, part: Section) -> dict[str, Any]:
    """Build one form page's entry for the ``link_list`` macro."""
    form, custom_count = call.form, len(call.form.list_custom_questions(part.key))
    section = call_form.find_section(form, part.key)
    left_out = not section and part.key in form.left_out
    count = custom_count if part.key == call_form.FILES else len(section.fields) if section else 0
    singular, plural = ("bilaga", "bilagor") if part.key == call_form.FILES else ("fråga", "frågor")
    note = f"{count} {singular if count == 1 else plural}" if count else f"Inga {plural}"
    if custom_count and part.key != call_form.FILES:
        note += f", varav {custom_count} {'egen' if custom_count == 1 else 'egna'}"
    return {
        "href": url_for("applications.call_part", call_id=call.id, key=part.key),
        "text": part.title,
        "note": "" if left_out and part.key != call_form.FILES else note,
        "state": "Inte med" if left_out else "",
        "kind": "skipped" if left_out else "",
    }


@pages.route(f"{_QUESTIONS}/<key>", methods=GET_POST)
@requires(MANAGE_CALLS)
def call_part(call_id: int, key: str) -> ViewResponse:
    """Edit which of a page's questions are asked, and the association's own questions."""
    call = calls.get_call(db.session(), call_id)
    part = db.or_404({candidate.key: candidate for candidate in questions.list_editable_parts(call.form)}.get(key))
    page = questions.build_part_editor(call.form, part)
    owner = Owner(call.__tablename__, call.id, f"questions:{key}")
    form = build_filled_form(
        build_form_class(page), questions.get_part_answers(call.form, part), call.version_id, owner
    )
    if rebuilt_form := rebuild_form_after_row_action(form, MultiDict(request.form), request.form.get("do", "")):
        form = rebuilt_form
    elif _save_on_submit(form, call, part):
        message = f"Delen {part.title} är ändrad."
        return flash_and_redirect(message, "applications.call_questions", call_id=call_id)
    return form.render(
        "funding/calls/call_part.html", call=call, page=page, fixed=questions.list_mandatory_labels(call.form, part)
    )


@pages.post(f"{_QUESTIONS}/borja-om")
@requires(MANAGE_CALLS)
def call_start(call_id: int) -> ViewResponse:
    """Replace a call's form with a preset."""
    form = PresetChoiceForm()
    if not form.validate_on_submit() or not form.run_service(
        services.reset_form_to_preset,
        actor=require_actor(),
        call_id=call_id,
        start=call_form.FormPreset(form.start.data),
    ):
        call = calls.get_call(db.session(), call_id)
        return render_template("funding/calls/call_start.html", form=form, call=call), 422
    return flash_and_redirect("Formuläret är bytt.", "applications.call_questions", call_id=call_id)
