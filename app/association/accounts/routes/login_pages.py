"""Pages for logging in and out, the second step, and accepting an invitation."""

from typing import cast

import flask
from flask import Response, flash, render_template, request, url_for
from flask_login import logout_user

from app.association.accounts import queries, services
from app.association.accounts.forms import InvitationForm, LoginForm, SecondStepForm
from app.association.accounts.routes import pages
from app.association.accounts.routes.known_browsers import read_known_browser
from app.association.accounts.routes.sessions import PENDING_LOGIN_KEY, start_session
from app.association.accounts.services import sessions
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import ViewResponse, redirect_to, sanitize_redirect_url

HOME = "/oversikt"
_REFUSED = 422
_LAPSED = 410
_TOO_MANY = 429
KEPT_PREFIX = "kept-"


@pages.get("/logga-in")
@requires(PUBLIC)
def login() -> ViewResponse:
    """Show the login form, or go on when somebody is signed in."""
    if current_actor() is not None:
        return redirect_within_site(request.args.get("next"))
    return render_template("association/accounts/login.html", form=LoginForm())


@pages.post("/logga-in")
@requires(PUBLIC)
def login_post() -> ViewResponse:
    """Sign in and go where the person was going."""
    form = LoginForm()
    status = _try_login(form)
    if status:
        return render_template("association/accounts/login.html", form=form), status
    return continue_login(request.args.get("next"))


def continue_login(target: str | None) -> ViewResponse:
    """Redirect to the second step if the login awaits it, otherwise to the target."""
    if PENDING_LOGIN_KEY in flask.session:
        return redirect_to("accounts.second_step", next=sanitize_redirect_url(target, HOME))
    return redirect_within_site(target)


@pages.get("/logga-in/andra-steget")
@requires(PUBLIC)
def second_step() -> ViewResponse:
    """Ask for a code or a passkey; back to the start when the password was too long ago."""
    try:
        sessions.get_pending_login(db.session(), flask.session.get(PENDING_LOGIN_KEY, ""))
    except DomainError as error:
        flask.session.pop(PENDING_LOGIN_KEY, None)
        flash(format_error(error), "warning")
        return redirect_to("accounts.login")
    return render_second_step(SecondStepForm())


def render_second_step(form: SecondStepForm, status: int = 200, **context: object) -> ViewResponse:
    pending_login = sessions.get_pending_login(db.session(), flask.session.get(PENDING_LOGIN_KEY, ""))
    factors = queries.load_second_factors(db.session(), pending_login.user_id)
    return render_template("association/accounts/second_step.html", form=form, factors=factors, **context), status


@pages.post("/logga-in/andra-steget")
@requires(PUBLIC)
def second_step_post() -> ViewResponse:
    """Sign in with the second factor and go where the person was going."""
    form = SecondStepForm()
    status = _try_second_step(form)
    if status == _LAPSED:
        return redirect_to("accounts.login")
    return render_second_step(form, status) if status else redirect_within_site(request.args.get("next"))


def _try_second_step(form: SecondStepForm) -> int:
    """Log in with the second factor; return 0, or the HTTP status of the failure."""
    form.validate()
    try:
        with db.transaction() as session:
            login = sessions.finish_login(
                session,
                token=flask.session.get(PENDING_LOGIN_KEY, ""),
                code=form.code.data or "",
                assertion=form.assertion.data or "",
                user_agent=request.user_agent.string,
            )
    except DomainError as error:
        form.add_domain_error(error)
        if error.code == "accounts.pending_lapsed":
            flask.session.pop(PENDING_LOGIN_KEY, None)
            flash(format_error(error), "warning")
            return _LAPSED
        return _TOO_MANY if error.code == "accounts.too_many_failures" else _REFUSED
    start_session(login)
    return 0


@pages.post("/logga-in/andra-steget/fraga")
@requires(PUBLIC)
def ask_second_step() -> ViewResponse:
    """Return the passkey assertion options for the pending login as JSON."""
    with db.transaction() as session:
        options = sessions.begin_second_step(session, token=flask.session.get(PENDING_LOGIN_KEY, ""))
    return build_json_response(options)


def build_json_response(options: str) -> Response:
    """Wrap serialised passkey options in a JSON response."""
    return Response(options, mimetype="application/json")


def _try_login(form: LoginForm) -> int:
    """Log in with the form's credentials; return 0, or the HTTP status of the failure."""
    if not form.validate_on_submit():
        return _REFUSED
    try:
        with db.transaction() as session:
            login = sessions.login(
                session,
                address=client_network(),
                user_agent=request.user_agent.string,
                browser=read_known_browser(),
                **form.service_kwargs,
            )
    except DomainError as error:
        form.add_domain_error(error)
        return _TOO_MANY if error.code == "accounts.too_many_failures" else _REFUSED
    start_session(login)
    return 0


def redirect_within_site(target: str | None) -> Response:
    """Redirect to the target if it is within this site, otherwise to the overview."""
    return cast("Response", flask.redirect(sanitize_redirect_url(target, HOME), 303))


@pages.post("/logga-ut")
@requires(PUBLIC)
def logout() -> ViewResponse:
    """Close this browser's session."""
    actor, token = current_actor(), flask.session.get("_user_id", "")
    if actor is not None:
        with db.transaction() as session:
            sessions.logout(session, actor=actor, token=token)
    logout_user()
    flask.session.clear()
    flash("Du är utloggad.", "success")
    response = redirect_to("accounts.login")
    # Papers and texts that the browser has kept for reading and writing without network.
    response.headers["Clear-Site-Data"] = '"storage"'
    return response


@pages.post("/logga-in-igen")
@requires(PUBLIC)
def login_again() -> ViewResponse:
    """Log in again after a session expired mid-edit, and offer to resend the form."""
    kept_fields = read_kept_fields()
    target = sanitize_redirect_url(request.form.get("again-target"), "")
    author_id = queries.find_user_id_by_token(db.session(), flask.session.get("_user_id", ""))
    if page := _try_login_again(kept_fields, target):
        return page
    if not target:
        return redirect_within_site(HOME)
    return render_resend(kept_fields, target, author_id)


def read_kept_fields() -> list[tuple[str, str]]:
    posted = request.form.items(multi=True)
    return [(name.removeprefix(KEPT_PREFIX), value) for name, value in posted if name.startswith(KEPT_PREFIX)]


def render_resend(kept_fields: list[tuple[str, str]], target: str, author_id: int | None) -> ViewResponse:
    """Offer to resend a kept form, noting whether another user has now logged in."""
    actor = current_actor()
    is_other_user = author_id is not None and actor is not None and author_id != actor.user_id
    return render_template(
        "association/accounts/resend.html", kept_fields=kept_fields, target=target, other=is_other_user
    )


def _try_login_again(kept_fields: list[tuple[str, str]], target: str) -> ViewResponse | None:
    """Try to log in again, in one or two steps; return the page to show, or None if done."""
    context = {"kept_fields": kept_fields, "target": target, "prefix": KEPT_PREFIX}
    second_step_form, form = SecondStepForm(prefix="second"), LoginForm(prefix="again")
    if second_step_form.step.data and PENDING_LOGIN_KEY in flask.session:
        status = _try_second_step(second_step_form)
        if status == _LAPSED:
            return render_template("association/accounts/login_again.html", form=form, **context), _REFUSED
    else:
        status = _try_login(form)
        if status:
            return render_template("association/accounts/login_again.html", form=form, **context), status
    return (
        render_second_step(second_step_form, status or 200, **context) if PENDING_LOGIN_KEY in flask.session else None
    )


@pages.get("/inbjudan/<token>")
@requires(PUBLIC)
def use_invitation(token: str) -> ViewResponse:
    """Show where to choose a password; the link is not consumed, since mail scanners open it."""
    return _render_invitation(token, InvitationForm())


@pages.post("/inbjudan/<token>")
@requires(PUBLIC)
def use_invitation_post(token: str) -> ViewResponse:
    """Consume the link: keep the password and sign in."""
    form = InvitationForm()
    if form.validate_on_submit() and (
        login := form.run_for_result(
            services.use_invitation,
            token=token,
            password=form.password.data or "",
            user_agent=request.user_agent.string,
        )
    ):
        start_session(login)
        needs_second_step = PENDING_LOGIN_KEY in flask.session
        flash(f"Lösenordet är sparat{'' if needs_second_step else ' och du är inloggad'}.", "success")
        return continue_login(request.args.get("next"))
    return _render_invitation(token, form)


def _render_invitation(token: str, form: InvitationForm) -> ViewResponse:
    try:
        invitation = services.get_usable_invitation(db.session(), token)
    except DomainError as error:
        return render_template("association/accounts/invitation_lapsed.html", reason=format_error(error)), 410
    user = invitation.user
    link = {"kind": "invitation", "token": token, "next": request.args.get("next")}
    next_url = link["next"]
    if not next_url and services.is_offered_second_factor(db.session(), user):
        next_url = url_for("accounts.second_factors", next=HOME)
    return form.render(
        "association/accounts/invitation.html",
        action=url_for("accounts.use_invitation_post", token=token, next=next_url),
        name=user.person.name,
        email=user.email,
        link=link,
        alternatives=queries.describe_password_alternatives(user),
    )
