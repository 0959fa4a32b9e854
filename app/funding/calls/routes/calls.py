"""The office's pages for managing calls, and the public pages about applying."""

from urllib.parse import urlsplit

from flask import Blueprint, redirect, render_template, request, url_for

from app.funding.applications.domain import call_form
from app.funding.applications.domain.call_form import START_WORDS
from app.funding.applications.domain.calls import CallState
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.forms import NamedForm
from app.funding.applications.models import Application, Call
from app.funding.applications.policies import BEGIN_APPLICATION, MANAGE_CALLS, READ_PUBLIC
from app.funding.applications.queries import calls as call_queries
from app.funding.applications.routes import build_absolute_url, build_application_url, build_invitation_url, pages
from app.funding.applying.services.submissions import extend_submission_deadline
from app.funding.calls import queries, services
from app.funding.calls.domain import questions
from app.funding.calls.domain.messages import CALL_WORDS
from app.funding.calls.forms import EditCallForm, MoveForm, NewCallForm, ReopenForm
from app.funding.calls.routes.questions import describe_form_size
from app.funding.calls.services import notices, sign_ups
from app.funding.calls.services.sign_ups import SignUpRequester
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import audit_log, db
from app.kernel.http.authz import current_actor, require_actor, requires
from app.kernel.http.forms import Form, VersionForm
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import pluralize

_ALL = "/utlysningar"
_EARLIER_FORMS = 5  # of the latest calls, to begin from
_ONE = f"{_ALL}/<int:call_id>"
MARKS = {
    CallState.DRAFT: "draft",
    CallState.COMING: "coming",
    CallState.OPEN: "current",
    CallState.CLOSED: "locked",
    CallState.CALLED_OFF: "skipped",
}


@pages.get(_ALL)
@requires(MANAGE_CALLS)
def calls() -> ViewResponse:
    """List the calls."""
    rows = call_queries.list_calls(db.session(), clock.today())
    return render_template("funding/calls/calls.html", rows=rows, words=CALL_WORDS, marks=MARKS)


@pages.get(_ONE)
@requires(MANAGE_CALLS)
def call(call_id: int) -> ViewResponse:
    """Show one call with its applications and audit log."""
    session = db.session()
    shown_call = call_queries.get_call(session, call_id)
    unnotified = notices.map_unnotified_changes(session, call_id)
    movable = () if shown_call.is_called_off else queries.list_movable_applications(session, call_id)
    return render_template(
        "funding/calls/call.html",
        unnotified=notices.describe_affected_people(session, unnotified) if unnotified else None,
        unnotified_version=notices.compute_unnotified_version(session, call_id) if unnotified else 0,
        move_form=MoveForm.with_choices(movable) if movable else None,
        **_build_call_row(shown_call),
        applications=queries.list_call_applications(session, call_id),
        form_summary=(f"{START_WORDS[shown_call.form.start]}, {describe_form_size(shown_call.form)}."),
        entries=audit_log.list_entries(session, shown_call),
    )


@pages.route(f"{_ALL}/ny", methods=GET_POST)
@requires(MANAGE_CALLS)
def call_new() -> ViewResponse:
    """Create a call."""
    form = NewCallForm(opens_on=clock.today())
    tailored_calls = [row.call for row in call_queries.list_calls(db.session(), clock.today()) if row.call.own_form]
    calls_by_id = {str(tailored_call.id): tailored_call for tailored_call in tailored_calls[:_EARLIER_FORMS]}
    form.start.choices = {
        **{str(start): label for start, label in START_WORDS.items()},
        **{key: f"Samma som i {earlier_call.title}" for key, earlier_call in calls_by_id.items()},
    }
    if form.validate_on_submit() and (
        new_call := form.run_for_result(
            services.create_and_publish_call if request.form.get("do") == "publish" else services.create_call,
            actor=require_actor(),
            facts=form.to_facts(),
            start=calls_by_id.get(form.start.data) or call_form.FormPreset(form.start.data),
        )
    ):
        message = "Utlysningen är sparad. Se över frågorna, och publicera den när den är klar."
        if new_call.published_at:
            message = "Utlysningen är publicerad."
        return flash_and_redirect(message, "applications.call", call_id=new_call.id)
    return form.render("funding/calls/call_form.html", start_help=questions.START_HELP)


@pages.route(f"{_ONE}/andra", methods=GET_POST)
@requires(MANAGE_CALLS)
def call_edit(call_id: int) -> ViewResponse:
    """Change a call."""
    edited_call = call_queries.get_call(db.session(), call_id)
    form = EditCallForm.for_call(edited_call)
    earlier_last_day = edited_call.closes_on
    if form.validate_on_submit():
        email_count = form.run_for_result(
            services.edit_call,
            actor=require_actor(),
            call_id=call_id,
            version=form.version.data or 0,
            facts=form.to_facts(),
            tell=form.tell.data,
        )
        if email_count is not None:
            message = "Utlysningen är ändrad."
            last_day = form.closes_on.data
            if last_day and last_day != earlier_last_day and last_day < clock.today():
                message += (
                    " Sista ansökningsdag har passerat, så inga utkast går att skicka in. Ändra dagen om den blev fel."
                )
            if email_count:
                message += " De som berörs av ändringen får e-post."
            return flash_and_redirect(message, "applications.call", call_id=call_id)
    affected = notices.describe_affected_people(db.session(), notices.list_affected_applications(db.session(), call_id))
    return form.render("funding/calls/call_form.html", call=edited_call, affected=affected)


@pages.post(f"{_ONE}/meddela")
@requires(MANAGE_CALLS)
def call_tell(call_id: int) -> ViewResponse:
    """Tell those who go by the earlier terms, or record that it is not needed."""
    if VersionForm(version=notices.compute_unnotified_version(db.session(), call_id)).is_stale():
        return redirect_to("applications.call", call_id=call_id)
    tell = request.form.get("do") != "waive"
    with db.transaction() as session:
        count = notices.settle_notices(session, actor=require_actor(), call_id=call_id, tell=tell)
    message = "Ingen e-post skickas om ändringen."
    if count:
        message = f"{pluralize(count, 'Ett e-postmeddelande', 'e-postmeddelanden')} skickas om ändringen."
    return flash_and_redirect(message, "applications.call", call_id=call_id)


@pages.post(f"{_ONE}/flytta-hit")
@requires(MANAGE_CALLS)
def call_adopt(call_id: int) -> ViewResponse:
    """Move an application here from another call."""
    call_queries.get_call(db.session(), call_id)
    form = MoveForm.with_choices(queries.list_movable_applications(db.session(), call_id))
    if form.run_on_submit(notices.move_application, call_id=call_id):
        return flash_and_redirect("Ansökan är flyttad till utlysningen.", "applications.call", call_id=call_id)
    form.flash_errors()
    return redirect_to("applications.call", call_id=call_id)


@pages.post(f"{_ONE}/publicera")
@requires(MANAGE_CALLS)
def call_publish(call_id: int) -> ViewResponse:
    """Publish a call."""
    stored_call = call_queries.get_call(db.session(), call_id)
    if stored_call.published_at is None and VersionForm(version=stored_call.version_id).is_stale():
        return redirect_to("applications.call", call_id=call_id)
    with db.transaction() as session:
        services.publish_call(session, actor=require_actor(), call_id=call_id)
    return flash_and_redirect("Utlysningen är publicerad.", "applications.call", call_id=call_id)


@pages.post(f"{_ONE}/avpublicera")
@requires(MANAGE_CALLS)
def call_unpublish(call_id: int) -> ViewResponse:
    """Take the call off the public pages."""
    with db.transaction() as session:
        services.unpublish_call(session, actor=require_actor(), call_id=call_id)
    message = "Utlysningen visas inte längre."
    if notices.list_affected_applications(db.session(), call_id):
        message += (
            " Påbörjade och inskickade ansökningar gäller fortfarande. Under Ändra utlysningen kan du ställa in den."
        )
    return flash_and_redirect(message, "applications.call", call_id=call_id)


@pages.route(f"{_ONE}/bjud-in", methods=GET_POST)
@requires(MANAGE_CALLS)
def call_invite(call_id: int) -> ViewResponse:
    """Begin an application for a named person, and e-mail them an invitation."""
    target_call = call_queries.get_call(db.session(), call_id)
    form = NamedForm()
    if form.run_on_submit(
        services.invite_to_call, call_id=call_id, build_link=build_invitation_url, page_of=build_application_url
    ):
        return flash_and_redirect(form.mailed, "applications.call", call_id=call_id)
    return form.render("funding/calls/call_invite.html", call=target_call)


@pages.route(f"{_ONE}/oppna/<int:application_id>", methods=GET_POST)
@requires(MANAGE_CALLS)
def call_reopen(call_id: int, application_id: int) -> ViewResponse:
    """Allow a draft to be submitted after the call's closing date."""
    target_call, draft = _get_call_draft_or_404(call_id, application_id)
    form = ReopenForm()
    if form.run_on_submit(extend_submission_deadline, application_id=draft.id, link=build_application_url(draft.id)):
        message = "Ansökan är öppnad. De som skriver den får ett e-postmeddelande."
        return flash_and_redirect(message, "applications.call", call_id=call_id)
    return form.render("funding/calls/reopen.html", call=target_call, application=draft)


def _get_call_draft_or_404(call_id: int, application_id: int) -> tuple[Call, Application]:
    """Return a call and one of its drafts; 404 for any other application."""
    session = db.session()
    target_call = call_queries.get_call(session, call_id)
    for application in queries.list_call_applications(session, call_id):
        if application.id == application_id and application.state is ApplicationState.DRAFT:
            return target_call, application
    raise NotFound


# A separate blueprint, so that the menu highlights "Sök medel" only here.
funding = Blueprint("funding", __name__, url_prefix="/sok-medel")


@funding.get("")
@requires(READ_PUBLIC)
def public_calls() -> ViewResponse:
    """Show the public page on what is financed, how to apply and the current calls."""
    rows = [_build_public_call_row(call) for call in queries.list_public_calls(db.session(), clock.today())]
    return render_template("funding/calls/public_calls.html", rows=rows)


def _build_call_row(call: Call) -> dict[str, object]:
    state = call.state_on(clock.today())
    return {"call": call, "state": state, "word": CALL_WORDS[state], "mark": MARKS[state]}


def _build_public_call_row(call: Call) -> dict[str, object]:
    return _build_call_row(call) | {"call": queries.mask_call(db.session(), call)}


@funding.get("/<int:call_id>")
@requires(READ_PUBLIC)
def public_call(call_id: int) -> ViewResponse:
    """Show one call to the public: purpose, criteria, dates and how to apply."""
    shown_call = queries.get_public_call(db.session(), call_id)
    actor = current_actor()
    may_apply = actor is not None and actor.may(BEGIN_APPLICATION)
    return render_template("funding/calls/public_call.html", **_build_public_call_row(shown_call), may_apply=may_apply)


@funding.route("/<int:call_id>/ansok", methods=GET_POST)
@requires(READ_PUBLIC)
def apply(call_id: int) -> ViewResponse:
    """Take a name and e-mail address, and send a link to begin an application.

    The response is the same whether or not the address has a login.
    """
    target_call = queries.get_public_call(db.session(), call_id)
    form = NamedForm()
    if form.validate_on_submit() and form.run_service(
        sign_ups.request_sign_up_link,
        call_id=call_id,
        asker=SignUpRequester(*form.who, address=client_network()),
        build_link=lambda token: build_absolute_url("funding.begin", token=token),
        login_page=build_absolute_url("applications.start", utlysning=call_id),
    ):
        return redirect_to("funding.asked", call_id=call_id)
    return form.render("funding/calls/apply.html", **_build_public_call_row(target_call))


@funding.get("/<int:call_id>/brevet")
@requires(READ_PUBLIC)
def asked(call_id: int) -> ViewResponse:
    """Show that an e-mail with a link is on its way."""
    target_call = queries.get_public_call(db.session(), call_id)
    return render_template("funding/calls/asked.html", call=queries.mask_call(db.session(), target_call))


@funding.get("/borja/<token>")
@requires(READ_PUBLIC)
def begin(token: str) -> ViewResponse:
    """Show the page to confirm a sign-up; GET keeps the link, as mail scanners open it."""
    try:
        sign_up = sign_ups.get_usable_sign_up(db.session(), token)
    except DomainError as error:
        return _render_lapsed_link(error)
    call = queries.mask_call(db.session(), sign_up.call)
    return render_template("funding/calls/begin.html", form=Form(), sign_up=sign_up, call=call)


@funding.post("/borja/<token>")
@requires(READ_PUBLIC)
def begin_post(token: str) -> ViewResponse:
    """Consume the link: make the login and the draft, and go on to choose a password."""
    if not Form().validate_on_submit():
        return begin(token)
    try:
        with db.transaction() as session:
            application, link = sign_ups.use_sign_up(session, token=token, build_link=build_invitation_url)
    except DomainError as error:
        return _render_lapsed_link(error)
    if link:
        # The same page as in the e-mail, on the host name that this browser uses.
        draft_url = url_for("applications.workspace", application_id=application.id)
        return redirect(f"{urlsplit(link).path}?next={draft_url}", 303)  # type: ignore[return-value]
    return redirect_to("applications.workspace", application_id=application.id)


def _render_lapsed_link(error: DomainError) -> ViewResponse:
    return render_template("funding/calls/begin_lapsed.html", reason=format_error(error)), 410
