"""One's own account: password, sessions and second factors; the office's reset."""

import re

import flask
from flask import abort, flash, g, render_template, request, url_for

from app.association.accounts import queries
from app.association.accounts.domain import login_limits
from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.domain.permissions import MANAGE_PEOPLE, OWN_ACCOUNT
from app.association.accounts.domain.providers import ProviderKind
from app.association.accounts.forms import AppCodeForm, AppPasswordForm, FactorForm, PasskeyForm, PasswordForm
from app.association.accounts.routes import pages
from app.association.accounts.routes.login_pages import build_json_response, redirect_within_site
from app.association.accounts.services import passkeys, sessions
from app.association.accounts.services import second_factors as factor_services
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, sanitize_redirect_url


@pages.get("/mitt-konto")
@requires(OWN_ACCOUNT)
def account() -> ViewResponse:
    """Show the user's own details, the password form and the open sessions."""
    return _render_account(PasswordForm())


@pages.post("/mitt-konto")
@requires(OWN_ACCOUNT)
def change_password() -> ViewResponse:
    """Change one's own password; other sessions are closed."""
    form = PasswordForm()
    if form.validate_on_submit() and form.run_service(
        sessions.change_password,
        actor=require_actor(),
        present=form.present.data or "",
        password=form.password.data or "",
        token=_get_session_token(),
    ):
        message = "Lösenordet är bytt. Andra inloggningar är avslutade."
        return flash_and_redirect(message, "accounts.account")
    return _render_account(form)


@pages.post("/mitt-konto/inloggningar/<int:session_id>/avsluta")
@requires(OWN_ACCOUNT)
def revoke_session(session_id: int) -> ViewResponse:
    """Close one of one's own sessions."""
    with db.transaction() as session:
        sessions.revoke_session(session, actor=require_actor(), session_id=session_id)
    return flash_and_redirect("Inloggningen är avslutad.", "accounts.account")


def _get_session_token() -> str:
    return str(flask.session.get("_user_id", ""))


def _render_account(form: PasswordForm) -> ViewResponse:
    session, actor = db.session(), require_actor()
    current_hash = login_limits.hash_token(_get_session_token())
    open_sessions = [
        {
            "id": row.id,
            "device": login_limits.describe_device(row.user_agent),
            "created_at": row.created_at,
            "last_seen_at": row.last_seen_at,
            "present": row.token_hash == current_hash,
        }
        for row in queries.list_open_sessions(session, actor.user_id, now=clock.now())
    ]
    user = queries.get_user(session, actor.user_id)
    return form.render(
        "association/accounts/account.html",
        user=user,
        opened=open_sessions,
        assignments=seat_queries.describe_assignments(session, clock.today()).get(actor.person_id, []),
        enrolled=queries.has_second_factor(session, user.id),
        can_sign_by_eid=bool(queries.list_eids(session, user.id)),
        is_eid_login=g.login.opened_with is ProviderKind.EID,
    )


_BASE = "/mitt-konto/tvasteg"
# The allowed passkey purposes, each with the pattern that ``bound_to`` must match.
_BOUND_TO_PATTERNS: dict[str, str] = {Purpose.SIGN: "[0-9a-f]{64}", Purpose.MANAGE: ""}


@pages.get(_BASE)
@requires(OWN_ACCOUNT)
def second_factors() -> ViewResponse:
    """Show the user's second factors and those that can be added."""
    session = db.session()
    return render_template(
        "association/accounts/second_factors.html",
        factors=queries.load_second_factors(session, require_actor().user_id),
        asked_at_login=settings_queries.get_login_factor(session),
        limited=g.get("limited_login", False),
        onward=_get_onward_url(),
    )


def _get_onward_url() -> str:
    """Return the page within the site that the user is on her way to, or ""."""
    return sanitize_redirect_url(request.args.get("next"), "")


@pages.route(f"{_BASE}/kodapp/ny", methods=GET_POST)
@requires(OWN_ACCOUNT)
def begin_totp() -> ViewResponse:
    """Ask for the password, and make the secret of an authenticator app."""
    form = AppPasswordForm()
    if form.run_on_submit(factor_services.begin_totp):
        return redirect_to("accounts.confirm_totp", next=request.args.get("next"))
    return form.render("association/accounts/totp_begin.html")


@pages.route(f"{_BASE}/kodapp", methods=GET_POST)
@requires(OWN_ACCOUNT)
def confirm_totp() -> ViewResponse:
    """Show the TOTP secret as a QR code and text, and confirm it with a first code."""
    form = AppCodeForm()
    try:
        if form.validate_on_submit():
            codes = form.run_for_result(factor_services.confirm_totp, actor=require_actor(), code=form.code.data or "")
            if codes is not None:
                return _show_recovery_codes_or_redirect("Autentiseringsappen är tillagd.", codes)
        return _render_totp_confirmation(form)
    except NotFound:
        return redirect_to("accounts.second_factors", next=request.args.get("next"))


def _render_totp_confirmation(form: AppCodeForm) -> ViewResponse:
    session, actor = db.session(), require_actor()
    secret = factor_services.get_unconfirmed_secret(session, actor=actor)
    key = factor_services.build_app_key(session, secret, queries.get_user(session, actor.user_id).email)
    return form.render("association/accounts/totp_confirm.html", key=key)


def _show_recovery_codes_or_redirect(message: str, codes: list[str]) -> ViewResponse:
    """Show new recovery codes once, or flash the message and redirect if there are none."""
    next_url = sanitize_redirect_url(request.args.get("next"), url_for("accounts.second_factors"))
    if codes:
        return render_template(
            "association/accounts/recovery_codes.html", message=message, codes=codes, onward=next_url
        )
    flash(message, "success")
    return redirect_within_site(next_url)


@pages.route(f"{_BASE}/kodapp/ta-bort", methods=GET_POST)
@requires(OWN_ACCOUNT)
def remove_totp() -> ViewResponse:
    """Ask for password and a factor, and remove the authenticator app."""
    form = FactorForm()
    if form.run_on_submit(factor_services.remove_totp):
        return flash_and_redirect("Autentiseringsappen är borttagen.", "accounts.second_factors")
    return _render_factor_confirmation(form, "totp")


@pages.route(f"{_BASE}/passnyckel/<int:passkey_id>/ta-bort", methods=GET_POST)
@requires(OWN_ACCOUNT)
def remove_passkey(passkey_id: int) -> ViewResponse:
    """Ask for password and a factor, and remove one of one's passkeys."""
    passkey = factor_services.get_own_passkey(db.session(), require_actor(), passkey_id)
    name, form = passkey.name, FactorForm()
    if form.run_on_submit(factor_services.remove_passkey, passkey_id=passkey_id):
        return flash_and_redirect(f"Passnyckeln {name} är borttagen.", "accounts.second_factors")
    return _render_factor_confirmation(form, "passkey", name)


@pages.route(f"{_BASE}/reservkoder", methods=GET_POST)
@requires(OWN_ACCOUNT)
def renew_recovery_codes() -> ViewResponse:
    """Ask for password and a factor, and show new recovery codes, this once."""
    form = FactorForm()
    if form.validate_on_submit() and (
        codes := form.run_for_result(factor_services.renew_recovery_codes, actor=require_actor(), **form.credentials)
    ):
        return _show_recovery_codes_or_redirect("Du har nya reservkoder. De gamla gäller inte längre.", codes)
    return _render_factor_confirmation(form, "codes")


def _render_factor_confirmation(form: FactorForm, factor_kind: str, name: str = "") -> ViewResponse:
    """Ask for password and second factor; redirect if the user has no second factor."""
    user_factors = queries.load_second_factors(db.session(), require_actor().user_id)
    if not user_factors.enrolled:
        return redirect_to("accounts.second_factors")
    return form.render(
        "association/accounts/factor_confirm.html", factors=user_factors, factor_kind=factor_kind, name=name
    )


@pages.route(f"{_BASE}/passnyckel/ny", methods=GET_POST)
@requires(OWN_ACCOUNT)
def add_passkey() -> ViewResponse:
    """Register the passkey that the browser creates; needs JavaScript."""
    form = PasskeyForm()
    if form.validate_on_submit():
        codes = form.run_for_result(factor_services.add_passkey, actor=require_actor(), **form.service_kwargs)
        if codes is not None:
            return _show_recovery_codes_or_redirect("Passnyckeln är tillagd.", codes)
    return form.render("association/accounts/passkey_add.html", onward=_get_onward_url())


@pages.post(f"{_BASE}/passnyckel/fraga")
@requires(OWN_ACCOUNT)
def ask_new_passkey() -> ViewResponse:
    """Return the options for registering a passkey as JSON."""
    with db.transaction() as session:
        return build_json_response(passkeys.begin_registration(session, actor=require_actor()))


@pages.post(f"{_BASE}/fraga")
@requires(OWN_ACCOUNT)
def ask_passkey() -> ViewResponse:
    """Return passkey assertion options as JSON, for signing or for changing factors."""
    purpose, bound_to = request.form.get("purpose", ""), request.form.get("bound_to", "")
    if not re.fullmatch(_BOUND_TO_PATTERNS.get(purpose, "-"), bound_to):
        abort(400)
    with db.transaction() as session:
        options = passkeys.begin_assertion(session, require_actor().user_id, Purpose(purpose), bound_to)
    return build_json_response(options)


@pages.route("/forbundet/personer/<int:person_id>/aterstall-tvasteg", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def reset_second_factor(person_id: int) -> ViewResponse:
    """Confirm and then remove a person's second factors."""
    person = queries.get_person(db.session(), person_id)
    form = Form()
    if form.run_on_submit(factor_services.reset_second_factor, person_id=person_id):
        message = f"Tvåstegsinloggningen för {person.name} är återställd."
        return flash_and_redirect(message, "accounts.person", person_id=person_id)
    return form.render("association/accounts/reset_factor.html", person=person)
