"""The pages where the office customises a call's form."""

from typing import Any

from flask import render_template, request, url_for
from werkzeug.datastructures import MultiDict

from app.funding.applications.domain import tailoring
from app.funding.applications.domain.form import Section
from app.funding.applications.domain.tailoring import START_WORDS
from app.funding.applications.forms.rows import moved_form
from app.funding.applications.forms.section import SectionForm, filled, form_class
from app.funding.applications.models import Call
from app.funding.applications.policies import MANAGE_CALLS
from app.funding.applications.queries import calls
from app.funding.applications.routes import pages
from app.funding.calls import queries
from app.funding.calls.domain import questions
from app.funding.calls.forms import StartingForm
from app.funding.calls.services import questions as services
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect

_QUESTIONS = "/utlysningar/<int:call_id>/fragor"


@pages.route(_QUESTIONS, methods=GET_POST)
@requires(MANAGE_CALLS)
def call_questions(call_id: int) -> ViewResponse:
    """Show a call's form, and edit its pages, cost categories, reporting and terms."""
    found = calls.call(db.session(), call_id)
    page, answers = questions.about_parts(found.form), questions.answers_about_parts(found.form)
    form = filled(form_class(page), answers, found.version_id)
    if _changed(form, found, None):
        return flash_and_redirect(
            "Frågorna är ändrade.", "applications.call_questions", call_id=call_id
        )
    return form.render(
        "funding/calls/call_questions.html",
        call=found,
        page=page,
        start=START_WORDS[found.form.start],
        parts=[_row(found, one) for one in questions.parts(found.form)],
        counted=counted(found.form),
        starting=StartingForm(formdata=None, start=str(found.form.start)),
        start_help=questions.START_HELP,
        begun=len(queries.applications_in(db.session(), call_id)),
    )


def _changed(form: SectionForm, call: Call, part: Section | None) -> bool:
    return bool(
        form.validate_on_submit()
        and form.run_service(
            services.change_form,
            actor=require_actor(),
            call_id=call.id,
            part=part,
            version=form.version.data or 0,
            content=form.content(),
            seen=form.seen_answers,
        )
    )


def counted(form: tailoring.TailoredForm) -> str:
    """Describe a form's size: "9 delar med 31 frågor"."""
    asked = tailoring.sections(form)
    number = sum(len(page.fields) for page in asked) + len(tailoring.attachments(form))
    return f"{len(asked)} delar med {number} frågor"


def _row(call: Call, part: Section) -> dict[str, Any]:
    """Build one form page's entry for the ``link_list`` macro."""
    form, own = call.form, len(call.form.own_of(part.key))
    asked = tailoring.section(form, part.key)
    left_out = not asked and part.key in form.left_out
    number = own if part.key == tailoring.FILES else len(asked.fields) if asked else 0
    word, several = ("bilaga", "bilagor") if part.key == tailoring.FILES else ("fråga", "frågor")
    note = f"{number} {word if number == 1 else several}" if number else f"Inga {several}"
    if own and part.key != tailoring.FILES:
        note += f", varav {own} {'egen' if own == 1 else 'egna'}"
    return {
        "href": url_for("applications.call_part", call_id=call.id, key=part.key),
        "text": part.title,
        "note": "" if left_out and part.key != tailoring.FILES else note,
        "state": "Inte med" if left_out else "",
        "kind": "skipped" if left_out else "",
    }


@pages.route(f"{_QUESTIONS}/<key>", methods=GET_POST)
@requires(MANAGE_CALLS)
def call_part(call_id: int, key: str) -> ViewResponse:
    """Edit which of a page's questions are asked, and the association's own questions."""
    found = calls.call(db.session(), call_id)
    part = db.or_404({one.key: one for one in questions.parts(found.form)}.get(key))
    page = questions.about_part(found.form, part)
    form = filled(
        form_class(page), questions.answers_about_part(found.form, part), found.version_id
    )
    if moved := moved_form(form, MultiDict(request.form), request.form.get("do", "")):
        form = moved
    elif _changed(form, found, part):
        told = f"Delen {part.title} är ändrad."
        return flash_and_redirect(told, "applications.call_questions", call_id=call_id)
    return form.render(
        "funding/calls/call_part.html",
        call=found,
        page=page,
        fixed=questions.fixed_questions(found.form, part),
    )


@pages.post(f"{_QUESTIONS}/borja-om")
@requires(MANAGE_CALLS)
def call_start(call_id: int) -> ViewResponse:
    """Replace a call's form with a preset."""
    form = StartingForm()
    if not form.validate_on_submit() or not form.run_service(
        services.begin_from,
        actor=require_actor(),
        call_id=call_id,
        start=tailoring.Start(form.start.data),
    ):
        found = calls.call(db.session(), call_id)
        return render_template("funding/calls/call_start.html", form=form, call=found), 422
    return flash_and_redirect("Formuläret är bytt.", "applications.call_questions", call_id=call_id)
