"""Requests for completion: asked, answered, read, and what the answer changed."""

from typing import Any

from flask import flash, render_template, request
from sqlalchemy.orm import Session

from app.funding.applications import notifications, policies, routes
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import call_form
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.answer_diff import compare_answers
from app.funding.applications.domain.states import CompletionState
from app.funding.applications.models import Application, CompletionRequest, Submission
from app.funding.applications.queries import calls as call_queries
from app.funding.applying import queries
from app.funding.applying.domain.completions import (
    check_state,
    format_lead_in,
    map_all_section_titles,
    map_section_titles,
    suggest_due_date,
)
from app.funding.applying.forms.completions import (
    CompletionForm,
    CompletionReplyForm,
    DueDateForm,
    FullApplicationRequestForm,
)
from app.funding.applying.services import completions, completions_by_mail, submissions
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import format_day
from app.kernel.text.word_diff import diff_words

_ONE = f"{routes.ONE}/komplettering/<int:number>"


@routes.application_view(f"{routes.ONE}/komplettering/ny", policies.HANDLE_APPLICATION, GET_POST)
def completion_new(application: Application, _: Access) -> ViewResponse:
    """Let the office write a request for completion, page by page, and send it."""
    session = db.session()
    if open_request := application_queries.find_open_completion_request(session, application.id):
        flash("En begäran om komplettering väntar redan på svar.", "info")
        return routes.redirect_to_page("applications.completion", application.id, number=open_request.number)
    try:
        check_state(application.state)
    except DomainError as error:
        if request.method != "POST":  # what is typed is shown again, with the refusal
            template = "funding/applying/completion_not_now.html"
            return render_template(template, application=application, reason=format_error(error))
    title_by_key = map_section_titles(application.form)
    form = CompletionForm.for_parts(
        title_by_key, due_on=suggest_due_date(clock.today()), suggested=_suggest_points(session, application)
    )
    if new_request := form.save_on_submit(completions.request_completion, application):
        message = routes.message_if_emailed(application, "Begäran är skickad och registrerad i ärendet.")
        return routes.redirect_to_page("applications.completion", application.id, message, number=new_request.number)
    return form.render(
        "funding/applying/completion_new.html",
        application=application,
        titles=title_by_key,
        recipients=notifications.list_recipients(session, application),
    )


@routes.application_view(f"{routes.ONE}/hela-ansokan", policies.HANDLE_APPLICATION, GET_POST)
def ask_for_whole(application: Application, _: Access) -> ViewResponse:
    """Ask the applicant to turn an idea into a full application."""
    session = db.session()
    calls = {str(row.call.id): row.call for row in call_queries.list_calls(session, clock.today())}
    form = FullApplicationRequestForm.with_choices(calls.values(), suggest_due_date(clock.today()))
    if form.validate_on_submit():
        form_choice = form.asks.data
        if new_request := form.run_for_result(
            form.with_number_explanation(
                notifications.get_screening_place(application), completions.request_full_application
            ),
            actor=require_actor(),
            application_id=application.id,
            form=calls[form_choice].form
            if form_choice in calls
            else call_form.build_preset_form(call_form.FormPreset(form_choice)),
            due_on=form.due_on.data or clock.today(),
            message=form.message.data or "",
        ):
            message = routes.message_if_emailed(application, "Begäran är skickad. Idéns svar följer med till ansökan.")
            return routes.redirect_to_page(
                "applications.completion", application.id, message, number=new_request.number
            )
    return form.render(
        "funding/applying/ask_for_whole.html",
        application=application,
        recipients=notifications.list_recipients(session, application),
    )


def _suggest_points(session: Session, application: Application) -> dict[str, str]:
    """Return the application's errors per page, as initial texts for a request."""
    texts: dict[str, list[str]] = {}
    for problem in submissions.check_answers(session, application).lacks:
        if problem.level == "error":
            texts.setdefault(problem.section, []).append(problem.text)
    return {key: "\n".join(messages) for key, messages in texts.items()}


@routes.application_view(_ONE, policies.READ_APPLICATION)
def completion(application: Application, access: Access, number: int) -> ViewResponse:
    """Show a request for completion, with the reply form for the applicant."""
    completion_request = queries.get_completion_request(db.session(), application.id, number)
    form = CompletionReplyForm(version=queries.compute_draft_version(db.session(), application.id))
    return _render_completion_page(application, access, completion_request, form)


def _render_completion_page(
    application: Application, access: Access, completion_request: CompletionRequest, form: CompletionReplyForm
) -> ViewResponse:
    session, actor = db.session(), require_actor()
    is_waiting = completion_request.state is CompletionState.OPEN and access.can_be_written
    registers = is_waiting and application.has_registered_facts and actor.may(policies.HANDLE_APPLICATION, access)
    can_write = is_waiting and not registers and actor.may(policies.WRITE_APPLICATION, access)
    return form.render(
        "funding/applying/completion.html",
        application=application,
        section_titles=map_section_titles(application.form),
        completion_request=completion_request,
        can_reopen=completions_by_mail.can_reopen(db.session(), completion_request),
        reminded_at=queries.find_reminder_time(session, completion_request),
        is_waiting=is_waiting,
        writes=can_write,
        registers=registers,
        sends=is_waiting and not registers and actor.may(policies.SUBMIT_APPLICATION, access),
        office=actor.may(policies.HANDLE_APPLICATION, access),
        due_form=DueDateForm(formdata=None),
        today=clock.today(),
        lead_in=format_lead_in(format_day(completion_request.due_on)),
        titles=map_all_section_titles(application.form_version),
        changed=completions.list_changed_page_keys(session, application, completion_request) if can_write else (),
        missing=[
            {"text": problem.text, "href": routes.build_section_url(application.id, problem.section), "kind": "missing"}
            for problem in (
                completions.list_remaining_problems(session, application, completion_request) if can_write else ()
            )
        ],
        part_address=routes.build_section_url,
    )


@routes.application_view(f"{_ONE}/begaran.docx", policies.READ_APPLICATION)
def completion_document(application: Application, _: Access, number: int) -> ViewResponse:
    """Download the request for completion as it was sent, in Word."""
    return routes.download_file_or_404(
        queries.get_completion_request(db.session(), application.id, number).file_version
    )


@routes.application_view(f"{_ONE}/ta-tillbaka", policies.HANDLE_APPLICATION, GET_POST)
def completion_withdraw(application: Application, _: Access, number: int) -> ViewResponse:
    """Ask for confirmation, then withdraw a request for completion."""
    completion_request = queries.get_completion_request(db.session(), application.id, number)
    if completion_request.state is not CompletionState.OPEN:
        flash("Begäran väntar inte på svar längre.", "info")
        return routes.redirect_to_page("applications.completion", application.id, number=number)
    if request.method == "GET":
        template = "funding/applying/completion_withdraw.html"
        return render_template(template, application=application, completion_request=completion_request)
    with db.transaction() as session:
        completions.withdraw_request(session, actor=require_actor(), application_id=application.id, number=number)
    message = "Begäran är återkallad. Ingen hos den sökande kan nås med e-post, så meddela dem själv."
    if any(recipient.email for recipient in notifications.list_recipients(db.session(), application)):
        message = "Begäran är återkallad. Den sökande har fått ett e-postmeddelande om det."
    return routes.redirect_to_page("applications.workspace", application.id, message)


@routes.application_view(f"{_ONE}/angra", policies.HANDLE_APPLICATION, routes.POST)
def completion_reopen(application: Application, _: Access, number: int) -> ViewResponse:
    """Undo the recording of an e-mail as the answer."""
    with db.transaction() as session:
        completions_by_mail.reopen_request(session, actor=require_actor(), application_id=application.id, number=number)
    return routes.redirect_to_page(
        "applications.completion", application.id, "Begäran väntar på svar igen.", number=number
    )


@routes.application_view(f"{_ONE}/sista-dag", policies.HANDLE_APPLICATION, routes.POST)
def completion_move(application: Application, _: Access, number: int) -> ViewResponse:
    """Give an open request another last day."""
    queries.get_completion_request(db.session(), application.id, number)
    form = DueDateForm()
    is_saved = form.run_on_submit(completions.move_due_date, application_id=application.id, number=number)
    form.flash_errors()
    message = routes.message_if_emailed(application, "Sista dagen är sparad.") if is_saved else ""
    return routes.redirect_to_page("applications.completion", application.id, message, number=number)


@routes.application_view(f"{_ONE}/svara", policies.SUBMIT_APPLICATION, routes.POST)
def completion_answer(application: Application, access: Access, number: int) -> ViewResponse:
    """Submit the completion; confirm first if a requested page is unchanged."""
    session = db.session()
    completion_request = queries.get_completion_request(session, application.id, number)
    form = CompletionReplyForm(version=queries.compute_draft_version(session, application.id))
    reply_text = form.text.data
    # When an idea becomes an application, an unchanged page has not been forgotten.
    is_same_form = (
        queries.get_submission(session, application.id, completion_request.before_number).form == application.form
    )
    if access.completion_open and is_same_form and not reply_text and "anyway" not in request.form:
        title_by_key = map_section_titles(application.form)
        changed_keys = completions.list_changed_page_keys(session, application, completion_request)
        untouched = [title_by_key[point.key] for point in completion_request.points if point.key not in changed_keys]
        if (
            changed_keys
            and untouched
            and not completions.list_remaining_problems(session, application, completion_request)
        ):
            template = "funding/applying/completion_send.html"
            return form.render(
                template,
                application=application,
                completion_request=completion_request,
                untouched=untouched,
                section_titles=title_by_key,
            )
    if not form.save_on_submit(completions.submit_completion, application):
        return _render_completion_page(application, access, completion_request, form)
    message = "Kompletteringen är skickad. Ett kvitto kommer med e-post."
    return routes.redirect_to_page("applications.workspace", application.id, message)


@routes.application_view(f"{_ONE}/granskad", policies.HANDLE_APPLICATION, routes.POST)
def completion_read(application: Application, _: Access, number: int) -> ViewResponse:
    """Note that the office has looked at the answer."""
    with db.transaction() as session:
        completions.mark_read(session, actor=require_actor(), application_id=application.id, number=number)
    return routes.redirect_to_page("applications.workspace", application.id, "Kompletteringen är granskad.")


@routes.application_view(f"{routes.ONE}/skillnad/<int:number>", policies.READ_APPLICATION)
def difference(application: Application, access: Access, number: int) -> str:
    """Show what one submission changed in the one before it, side by side."""
    session = db.session()
    after = queries.get_submission(session, application.id, number)
    before = queries.get_submission(session, application.id, number - 1)
    requests = application_queries.list_completion_requests(session, application.id)
    answered_request = next((candidate for candidate in requests if candidate.answer_number == number), None)
    is_unread = answered_request is not None and answered_request.read_at is None
    return render_template(
        "funding/applying/difference.html",
        application=application,
        before=before,
        after=after,
        completion_request=answered_request,
        titles=map_all_section_titles(application.form_version),
        reads=is_unread and require_actor().may(policies.HANDLE_APPLICATION, access),
        sections=_diff_sections(before, after),
        files=_diff_attachments(before, after),
    )


def _diff_sections(before: Submission, after: Submission) -> list[dict[str, Any]]:
    """Return the changed pages with a word-level diff of each changed answer."""
    section_changes = compare_answers(after.form, before.content["sections"], after.content["sections"])
    return [
        {
            "title": section_change.title,
            "rows": [(field, *diff_words(field.before, field.after)) for field in section_change.fields],
        }
        for section_change in section_changes
    ]


def _diff_attachments(before: Submission, after: Submission) -> list[tuple[str, str]]:
    """Return (title, what happened to it) for the attachments that differ."""
    earlier, later = (
        {file_entry["sha256"]: file_entry["title"] for file_entry in submission.content["files"]}
        for submission in (before, after)
    )
    removed = [(title, "Borttagen") for sha256, title in earlier.items() if sha256 not in later]
    return removed + [(title, "Ny") for sha256, title in later.items() if sha256 not in earlier]
