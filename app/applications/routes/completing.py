"""What the office does with a submitted application: completion, register, dismiss, overrule."""

from typing import Any

from flask import flash, render_template, request
from sqlalchemy.orm import Session

from app.applications import notifications, policies, queries, routes
from app.applications.domain import SETTLED, Access, CompletionState
from app.applications.domain.completing import every_title, lead_in, suggested_due, titles
from app.applications.domain.differences import changed, marked
from app.applications.domain.tailoring import Start, ready
from app.applications.forms.handling import (
    CompletionForm,
    DismissForm,
    PartiesForm,
    WholeForm,
    WordsForm,
)
from app.applications.models import Application, CompletionRequest, Submission
from app.applications.notifications import letter_place
from app.applications.queries import applicant, open_request
from app.applications.queries.whole import completion_request, completion_requests
from app.applications.services import completing, handling
from app.applications.services.submitting import lacks_of
from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer
from app.kernel.words import day_words

_ONE = f"{routes.ONE}/komplettering/<int:number>"


@routes.pages.route(f"{routes.ONE}/komplettering/ny", methods=["GET", "POST"])
@requires(policies.HANDLE_APPLICATION)
def completion_new(application_id: int) -> Answer:
    """Write what is missing, part by part, and send it."""
    session = db.session()
    found, _ = routes.opened(application_id, policies.HANDLE_APPLICATION)
    if waiting := open_request(session, application_id):
        flash("En begäran om komplettering väntar redan på svar.", "info")
        return routes.see_page("applications.completion", application_id, number=waiting.number)
    known = titles(found.form)
    form = CompletionForm.for_parts(
        known, due_on=suggested_due(clock.today()), suggested=_suggested(session, found)
    )
    if form.validate_on_submit() and (
        made := form.makes(
            form.explaining(letter_place(found), completing.request),
            actor=acting(),
            application_id=application_id,
            **form.to_values(),
        )
    ):
        told = routes.if_sent(found, "Begäran är skickad och registrerad i ärendet.")
        return routes.see_page("applications.completion", application_id, told, number=made.number)
    return form.rendered(
        "applications/completion_new.html",
        application=found,
        titles=known,
        recipients=notifications.recipients(session, found),
    )


@routes.pages.route(f"{routes.ONE}/hela-ansokan", methods=["GET", "POST"])
@requires(policies.HANDLE_APPLICATION)
def ask_for_whole(application_id: int) -> Answer:
    """Let an idea become an application."""
    session = db.session()
    found, _ = routes.opened(application_id, policies.HANDLE_APPLICATION)
    calls = {str(row.call.id): row.call for row in applicant.calls(session, clock.today())}
    form = WholeForm.choosing(calls.values(), suggested_due(clock.today()))
    if form.validate_on_submit():
        asks = form.asks.data
        if made := form.makes(
            form.explaining(letter_place(found), completing.ask_for_whole),
            actor=acting(),
            application_id=application_id,
            form=calls[asks].form if asks in calls else ready(Start(asks)),
            due_on=form.due_on.data or clock.today(),
            message=form.message.data or "",
        ):
            told = routes.if_sent(found, "Begäran är skickad. Idéns svar följer med till ansökan.")
            return routes.see_page(
                "applications.completion", application_id, told, number=made.number
            )
    return form.rendered(
        "applications/ask_for_whole.html",
        application=found,
        recipients=notifications.recipients(session, found),
    )


def _suggested(session: Session, application: Application) -> dict[str, str]:
    """Return what the check misses, as a text to begin with for each part."""
    content = queries.answers(session, application.id)
    texts: dict[str, list[str]] = {}
    for lack in lacks_of(session, application, content):
        if lack.level == "error":
            texts.setdefault(lack.section, []).append(lack.text)
    return {key: "\n".join(found) for key, found in texts.items()}


@routes.pages.get(_ONE)
@requires(policies.READ_APPLICATION)
def completion(application_id: int, number: int) -> Answer:
    """Show what is asked for: the applicant changes it, the office waits for it."""
    found, access = routes.opened(application_id, policies.READ_APPLICATION)
    asked = completion_request(db.session(), application_id, number)
    return _completion_page(found, access, asked, WordsForm())


def _completion_page(
    found: Application, access: Access, asked: CompletionRequest, form: WordsForm
) -> Answer:
    session, actor = db.session(), acting()
    waits = asked.state is CompletionState.OPEN and access.can_be_written
    writes = waits and actor.may(policies.WRITE_APPLICATION, access)
    return form.rendered(
        "applications/completion.html",
        application=found,
        asked=asked,
        waits=waits,
        writes=writes,
        sends=waits and actor.may(policies.SUBMIT_APPLICATION, access),
        office=actor.may(policies.HANDLE_APPLICATION, access),
        today=clock.today(),
        lead_in=lead_in(day_words(asked.due_on)),
        titles=every_title(found.form_version),
        changed=completing.changed_keys(session, found, asked) if writes else (),
        lacks=[
            {
                "text": one.text,
                "href": routes.part_address(found.id, one.section),
                "kind": "missing",
            }
            for one in (completing.still_missing(session, found, asked) if writes else ())
        ],
        part_address=routes.part_address,
    )


@routes.pages.get(f"{_ONE}/begaran.docx")
@requires(policies.READ_APPLICATION)
def completion_document(application_id: int, number: int) -> Answer:
    """Answer with the request as it was sent, in Word."""
    routes.opened(application_id, policies.READ_APPLICATION)
    return routes.stored(completion_request(db.session(), application_id, number).file_version)


@routes.pages.route(f"{_ONE}/ta-tillbaka", methods=["GET", "POST"])
@requires(policies.HANDLE_APPLICATION)
def completion_withdraw(application_id: int, number: int) -> Answer:
    """Ask, then take the request back."""
    found, _ = routes.opened(application_id, policies.HANDLE_APPLICATION)
    asked = completion_request(db.session(), application_id, number)
    if asked.state is not CompletionState.OPEN:
        flash("Begäran väntar inte på svar längre.", "info")
        return routes.see_page("applications.completion", application_id, number=number)
    if request.method == "GET":
        page = "applications/completion_withdraw.html"
        return render_template(page, application=found, asked=asked)
    with db.transaction() as session:
        completing.withdraw_request(
            session, actor=acting(), application_id=application_id, number=number
        )
    told = "Begäran är tillbakatagen. Den sökande har fått ett brev om det."
    return routes.see_page("applications.workspace", application_id, told)


@routes.pages.post(f"{_ONE}/svara")
@requires(policies.SUBMIT_APPLICATION)
def completion_answer(application_id: int, number: int) -> Answer:
    """Send the completed application; ask first when a part that was asked about is as before."""
    session = db.session()
    found, access = routes.opened(application_id, policies.SUBMIT_APPLICATION)
    asked = completion_request(session, application_id, number)
    form = WordsForm()
    words = form.text.data or ""
    # What an idea had answered is no part that somebody forgot.
    same = queries.submission(session, application_id, asked.before_number).form == found.form
    if access.completion_open and same and not words and "anyway" not in request.form:
        known = titles(found.form)
        changed_ones = completing.changed_keys(session, found, asked)
        untouched = [known[one.key] for one in asked.points if one.key not in changed_ones]
        if changed_ones and untouched and not completing.still_missing(session, found, asked):
            page = "applications/completion_send.html"
            return render_template(page, application=found, asked=asked, untouched=untouched)
    if not form.validate_on_submit() or not form.does(
        form.explaining(letter_place(found), completing.answer),
        actor=acting(),
        application_id=application_id,
        text=words,
    ):
        return _completion_page(found, access, asked, form)
    told = "Kompletteringen är skickad. Ett kvitto kommer med e-post."
    return routes.see_page("applications.workspace", application_id, told)


@routes.pages.post(f"{_ONE}/granskad")
@requires(policies.HANDLE_APPLICATION)
def completion_read(application_id: int, number: int) -> Answer:
    """Note that the office has looked at the answer."""
    routes.opened(application_id, policies.HANDLE_APPLICATION)
    with db.transaction() as session:
        completing.mark_read(session, actor=acting(), application_id=application_id, number=number)
    return routes.see_page("applications.workspace", application_id, "Kompletteringen är granskad.")


@routes.pages.get(f"{routes.ONE}/skillnad/<int:number>")
@requires(policies.READ_APPLICATION)
def difference(application_id: int, number: int) -> str:
    """Show what one submission changed in the one before it, side by side."""
    session = db.session()
    found, access = routes.opened(application_id, policies.READ_APPLICATION)
    after = queries.submission(session, application_id, number)
    before = queries.submission(session, application_id, number - 1)
    requests = completion_requests(session, application_id)
    asked = next((one for one in requests if one.answer_number == number), None)
    unread = asked is not None and asked.read_at is None
    return render_template(
        "applications/difference.html",
        application=found,
        before=before,
        after=after,
        asked=asked,
        titles=every_title(found.form_version),
        reads=unread and acting().may(policies.HANDLE_APPLICATION, access),
        sections=_sections(before, after),
        files=_files(before, after),
    )


def _sections(before: Submission, after: Submission) -> list[dict[str, Any]]:
    """Return the changed pages with each answer in parts, so that the changed words are seen."""
    found = changed(after.form, before.content["sections"], after.content["sections"])
    return [
        {
            "title": one.title,
            "rows": [(field.label, *marked(field.before, field.after)) for field in one.fields],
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


@routes.pages.post(f"{routes.ONE}/registrera")
@requires(policies.HANDLE_APPLICATION)
def register(application_id: int) -> Answer:
    """Take the application up for preparation."""
    routes.opened(application_id, policies.HANDLE_APPLICATION)
    registered = routes.done(handling.register, actor=acting(), application_id=application_id)
    told = "Ansökan är registrerad." if registered else ""
    return routes.see_page("applications.workspace", application_id, told)


@routes.pages.route(f"{routes.ONE}/avskriv", methods=["GET", "POST"])
@requires(policies.HANDLE_APPLICATION)
def dismiss(application_id: int) -> Answer:
    """Ask why, then write the application off."""
    found, _ = routes.opened(application_id, policies.HANDLE_APPLICATION)
    form = DismissForm()
    if form.validate_on_submit() and form.does(
        form.explaining(letter_place(found), handling.dismiss),
        actor=acting(),
        application_id=application_id,
        reason=form.reason.data or "",
    ):
        return routes.see_page("applications.workspace", application_id, "Ansökan är avskriven.")
    return form.rendered("applications/dismiss.html", application=found)


@routes.pages.post(f"{routes.ONE}/reservera")
@requires(policies.HANDLE_APPLICATION)
def reserve(application_id: int) -> Answer:
    """Count the amount as reserved in the frame, or no longer (rule FRAME)."""
    routes.opened(application_id, policies.HANDLE_APPLICATION)
    reserved = request.form.get("reserverad") == "ja"
    told = "Beloppet räknas " + ("" if reserved else "inte längre ") + "som reserverat i ramen."
    if not routes.done(
        handling.set_reserved, actor=acting(), application_id=application_id, reserved=reserved
    ):
        told = ""
    return routes.see_page("applications.workspace", application_id, told)


@routes.pages.route(f"{routes.ONE}/parter", methods=["GET", "POST"])
@requires(policies.OVERRULE_APPLICATION)
def override_parties(application_id: int) -> Answer:
    """Ask why, then let one slag of parties through (rule F5); drafts too, by their name only."""
    found = queries.application(db.session(), application_id)
    if found.state in SETTLED:
        raise NotFound
    form = PartiesForm(reason=found.parties_override)
    if form.validate_on_submit() and form.does(
        handling.override_parties,
        actor=acting(),
        application_id=application_id,
        reason=form.reason.data or "",
    ):
        told = "Ansökan kan nu skickas in med ett slags part."
        return routes.back_from("applications.override_parties", found, told)
    return form.rendered("applications/parties.html", application=found)
