"""Requests for completion: asked, answered, read, and what the answer changed."""

from typing import Any

from flask import flash, render_template, request
from sqlalchemy.orm import Session

from app.funding.applications import notifications, policies, routes
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import Access, CompletionState, tailoring
from app.funding.applications.domain.differences import changed
from app.funding.applications.models import Application, CompletionRequest, Submission
from app.funding.applications.queries import calls as call_queries
from app.funding.applying import queries
from app.funding.applying.domain.completions import every_title, lead_in, suggested_due, titles
from app.funding.applying.forms.completions import CompletionForm, WholeForm, WordsForm
from app.funding.applying.services import completions, submissions
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import format_day
from app.kernel.text.word_diff import diff_words

_ONE = f"{routes.ONE}/komplettering/<int:number>"


@routes.view(f"{routes.ONE}/komplettering/ny", policies.HANDLE_APPLICATION, GET_POST)
def completion_new(found: Application, _: Access) -> ViewResponse:
    """Let the office write a request for completion, page by page, and send it."""
    session = db.session()
    if waiting := application_queries.open_request(session, found.id):
        flash("En begäran om komplettering väntar redan på svar.", "info")
        return routes.see_page("applications.completion", found.id, number=waiting.number)
    known = titles(found.form)
    form = CompletionForm.for_parts(
        known, due_on=suggested_due(clock.today()), suggested=_suggested(session, found)
    )
    if made := form.saves(completions.request, found):
        told = routes.if_sent(found, "Begäran är skickad och registrerad i ärendet.")
        return routes.see_page("applications.completion", found.id, told, number=made.number)
    return form.render(
        "funding/applying/completion_new.html",
        application=found,
        titles=known,
        recipients=notifications.list_recipients(session, found),
    )


@routes.view(f"{routes.ONE}/hela-ansokan", policies.HANDLE_APPLICATION, GET_POST)
def ask_for_whole(found: Application, _: Access) -> ViewResponse:
    """Ask the applicant to turn an idea into a full application."""
    session = db.session()
    calls = {str(row.call.id): row.call for row in call_queries.calls(session, clock.today())}
    form = WholeForm.choosing(calls.values(), suggested_due(clock.today()))
    if form.validate_on_submit():
        asks = form.asks.data
        if made := form.run_for_result(
            form.explaining(notifications.get_screening_place(found), completions.ask_for_whole),
            actor=require_actor(),
            application_id=found.id,
            form=calls[asks].form if asks in calls else tailoring.ready(tailoring.Start(asks)),
            due_on=form.due_on.data or clock.today(),
            message=form.message.data or "",
        ):
            told = routes.if_sent(found, "Begäran är skickad. Idéns svar följer med till ansökan.")
            return routes.see_page("applications.completion", found.id, told, number=made.number)
    return form.render(
        "funding/applying/ask_for_whole.html",
        application=found,
        recipients=notifications.list_recipients(session, found),
    )


def _suggested(session: Session, application: Application) -> dict[str, str]:
    """Return the application's errors per page, as initial texts for a request."""
    texts: dict[str, list[str]] = {}
    for lack in submissions.check(session, application).lacks:
        if lack.level == "error":
            texts.setdefault(lack.section, []).append(lack.text)
    return {key: "\n".join(found) for key, found in texts.items()}


@routes.view(_ONE, policies.READ_APPLICATION)
def completion(found: Application, access: Access, number: int) -> ViewResponse:
    """Show a request for completion, with the reply form for the applicant."""
    asked = queries.completion_request(db.session(), found.id, number)
    return _completion_page(
        found, access, asked, WordsForm(version=queries.draft_version(db.session(), found.id))
    )


def _completion_page(
    found: Application, access: Access, asked: CompletionRequest, form: WordsForm
) -> ViewResponse:
    session, actor = db.session(), require_actor()
    waits = asked.state is CompletionState.OPEN and access.can_be_written
    writes = waits and actor.may(policies.WRITE_APPLICATION, access)
    return form.render(
        "funding/applying/completion.html",
        application=found,
        asked=asked,
        waits=waits,
        writes=writes,
        sends=waits and actor.may(policies.SUBMIT_APPLICATION, access),
        office=actor.may(policies.HANDLE_APPLICATION, access),
        today=clock.today(),
        lead_in=lead_in(format_day(asked.due_on)),
        titles=every_title(found.form_version),
        changed=completions.changed_keys(session, found, asked) if writes else (),
        lacks=[
            {
                "text": one.text,
                "href": routes.part_address(found.id, one.section),
                "kind": "missing",
            }
            for one in (completions.still_missing(session, found, asked) if writes else ())
        ],
        part_address=routes.part_address,
    )


@routes.view(f"{_ONE}/begaran.docx", policies.READ_APPLICATION)
def completion_document(found: Application, _: Access, number: int) -> ViewResponse:
    """Download the request for completion as it was sent, in Word."""
    return routes.stored(queries.completion_request(db.session(), found.id, number).file_version)


@routes.view(f"{_ONE}/ta-tillbaka", policies.HANDLE_APPLICATION, GET_POST)
def completion_withdraw(found: Application, _: Access, number: int) -> ViewResponse:
    """Ask for confirmation, then withdraw a request for completion."""
    asked = queries.completion_request(db.session(), found.id, number)
    if asked.state is not CompletionState.OPEN:
        flash("Begäran väntar inte på svar längre.", "info")
        return routes.see_page("applications.completion", found.id, number=number)
    if request.method == "GET":
        page = "funding/applying/completion_withdraw.html"
        return render_template(page, application=found, asked=asked)
    with db.transaction() as session:
        completions.withdraw_request(
            session, actor=require_actor(), application_id=found.id, number=number
        )
    told = "Begäran är återkallad. Den sökande har fått ett e-postmeddelande om det."
    return routes.see_page("applications.workspace", found.id, told)


@routes.view(f"{_ONE}/svara", policies.SUBMIT_APPLICATION, routes.POST)
def completion_answer(found: Application, access: Access, number: int) -> ViewResponse:
    """Submit the completion; confirm first if a requested page is unchanged."""
    session = db.session()
    asked = queries.completion_request(session, found.id, number)
    form = WordsForm(version=queries.draft_version(session, found.id))
    words = form.text.data
    # When an idea becomes an application, an unchanged page has not been forgotten.
    same = queries.submission(session, found.id, asked.before_number).form == found.form
    if access.completion_open and same and not words and "anyway" not in request.form:
        known = titles(found.form)
        changed_ones = completions.changed_keys(session, found, asked)
        untouched = [known[one.key] for one in asked.points if one.key not in changed_ones]
        if changed_ones and untouched and not completions.still_missing(session, found, asked):
            page = "funding/applying/completion_send.html"
            return form.render(page, application=found, asked=asked, untouched=untouched)
    if not form.saves(completions.answer, found):
        return _completion_page(found, access, asked, form)
    told = "Kompletteringen är skickad. Ett kvitto kommer med e-post."
    return routes.see_page("applications.workspace", found.id, told)


@routes.view(f"{_ONE}/granskad", policies.HANDLE_APPLICATION, routes.POST)
def completion_read(found: Application, _: Access, number: int) -> ViewResponse:
    """Note that the office has looked at the answer."""
    with db.transaction() as session:
        completions.mark_read(
            session, actor=require_actor(), application_id=found.id, number=number
        )
    return routes.see_page("applications.workspace", found.id, "Kompletteringen är granskad.")


@routes.view(f"{routes.ONE}/skillnad/<int:number>", policies.READ_APPLICATION)
def difference(found: Application, access: Access, number: int) -> str:
    """Show what one submission changed in the one before it, side by side."""
    session = db.session()
    after = queries.submission(session, found.id, number)
    before = queries.submission(session, found.id, number - 1)
    requests = application_queries.completion_requests(session, found.id)
    asked = next((one for one in requests if one.answer_number == number), None)
    unread = asked is not None and asked.read_at is None
    return render_template(
        "funding/applying/difference.html",
        application=found,
        before=before,
        after=after,
        asked=asked,
        titles=every_title(found.form_version),
        reads=unread and require_actor().may(policies.HANDLE_APPLICATION, access),
        sections=_sections(before, after),
        files=_files(before, after),
    )


def _sections(before: Submission, after: Submission) -> list[dict[str, Any]]:
    """Return the changed pages with a word-level diff of each changed answer."""
    found = changed(after.form, before.content["sections"], after.content["sections"])
    return [
        {
            "title": one.title,
            "rows": [(field.label, *diff_words(field.before, field.after)) for field in one.fields],
        }
        for one in found
    ]


def _files(before: Submission, after: Submission) -> list[tuple[str, str]]:
    """Return (title, what happened to it) for the attachments that differ."""
    earlier, later = (
        {one["sha256"]: one["title"] for one in sent.content["files"]} for sent in (before, after)
    )
    removed = [(title, "Borttagen") for key, title in earlier.items() if key not in later]
    return removed + [(title, "Ny") for key, title in later.items() if key not in earlier]
