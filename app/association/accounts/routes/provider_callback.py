"""The callback from an identity provider.

A GET never writes, and a POST from the provider would come without the cookie. So the return
address is a page with one button, whose POST does the work.
"""

import logging
from http import HTTPStatus
from typing import TYPE_CHECKING, cast

import flask
from flask import Response, flash, g, render_template, request

from app.association.accounts import queries
from app.association.accounts.domain import external_identities, login_limits
from app.association.accounts.domain.external_identities import AttemptPurpose, Identity
from app.association.accounts.domain.providers import Provider
from app.association.accounts.forms import LoginForm, SecondStepForm
from app.association.accounts.models import OutsideAttempt
from app.association.accounts.routes import pages, provider_redirect
from app.association.accounts.routes.login_pages import (
    HOME,
    KEPT_PREFIX,
    continue_login,
    redirect_within_site,
    render_resend,
    render_second_step,
)
from app.association.accounts.routes.sessions import FORMER_BROWSER_SECRET, LOGIN_VISIT, start_session
from app.association.accounts.services import attempts, confirmations, identities, link_binding, providers, sessions
from app.association.accounts.services.attempts import Continuation
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse

if TYPE_CHECKING:
    from app.association.accounts.services.oidc import VerifiedToken

log = logging.getLogger(__name__)

_CANCELLED = {"access_denied", "login_required", "consent_required", "interaction_required"}
_REFUSAL_BY_ERROR = dict.fromkeys(_CANCELLED, "outside.cancelled") | {
    "unmet_authentication_requirements": "outside.low_level"
}


@pages.route(f"{providers.PATH}/<provider_id>/svar", methods=GET_POST)
@requires(PUBLIC)
def outside_answer(provider_id: str) -> ViewResponse:
    """Handle an identity provider's callback: GET shows a button, POST finishes it."""
    provider = providers.get_client(provider_id).provider
    reference = provider_redirect.compute_reference(request.args.get("state", ""))
    attempt = attempts.find_attempt(db.session(), reference)
    if attempt is None or attempt.provider != provider_id:
        if target := _find_target_of_other_tab():
            return redirect_within_site(target)
        is_finished = flask.session.get(LOGIN_VISIT) == _hash_state()
        return _respond_to_lapsed_attempt(is_finished=is_finished)
    if attempt.used_at is not None:
        return _respond_to_lapsed_attempt(is_finished=True)
    purpose, continuation = attempt.purpose, attempts.read_continuation(attempt)
    if request.method != "POST":
        return render_template(
            "association/accounts/outside_answer.html",
            provider=provider,
            continuation=continuation,
            reference=reference,
        )
    try:
        return _finish_attempt(provider, attempt, continuation)
    except DomainError as error:
        return _return_with_error(attempt, purpose, continuation, format_error(error))


def _return_with_error(
    attempt: OutsideAttempt, purpose: AttemptPurpose, continuation: Continuation, reason: str
) -> ViewResponse:
    """Return to where the attempt began with the error; a signing form is reposted."""
    if purpose is AttemptPurpose.SIGN:
        with db.transaction() as session:
            attempts.store_failure_reason(session, attempt, reason)
        return _repost(continuation)  # the form shows the reason, with what was typed
    flash(reason, "error")
    if continuation.fields is not None:
        form = LoginForm(formdata=None, prefix="again")
        return form.render("association/accounts/login_again.html", **_build_kept_form_context(continuation))
    return redirect_within_site(provider_redirect.build_return_url(purpose, continuation))


def _find_target_of_other_tab() -> str:
    """Return where a login was going that this browser began before it logged in in another tab."""
    if current_actor() is None or FORMER_BROWSER_SECRET not in flask.session:
        return ""
    reference = provider_redirect.compute_reference(request.args.get("state", ""), FORMER_BROWSER_SECRET)
    attempt = attempts.find_attempt(db.session(), reference)
    if attempt is None or attempt.purpose is not AttemptPurpose.LOGIN or attempt.used_at is not None:
        return ""
    continuation = attempts.read_continuation(attempt)
    # A form that waited for this login has not been sent, so that case keeps its warning.
    return (continuation.target or HOME) if continuation.fields is None else ""


def _respond_to_lapsed_attempt(*, is_finished: bool) -> ViewResponse:
    """Show an expiry page, or redirect a logged-in user; silently if the attempt finished."""
    code = "outside.attempt_used" if is_finished else "outside.unknown_attempt"
    reason = format_error(DomainError(code))
    if current_actor() is None:
        page = render_template("association/accounts/outside_lapsed.html", reason=reason)
        return page, HTTPStatus.GONE
    if not is_finished:
        # Without a warning, a signing that began in another browser would look successful.
        flash(reason, "warning")
    return redirect_within_site(HOME)


def _hash_state() -> str:
    return login_limits.hash_token(request.args.get("state", ""))


def _start_session(login: sessions.SignedInAs | sessions.SecondStep) -> None:
    """Log the browser in, remembering which provider visit led to the login."""
    flask.session[LOGIN_VISIT] = _hash_state()
    start_session(login)


def _repost(continuation: Continuation) -> Response:
    """Redirect with 307, so that the browser reposts the saved form to its own URL."""
    return cast("Response", flask.redirect(continuation.target, HTTPStatus.TEMPORARY_REDIRECT))


def _build_kept_form_context(continuation: Continuation) -> dict[str, object]:
    return {"kept_fields": continuation.fields, "target": continuation.target, "prefix": KEPT_PREFIX}


def _redeem_code(provider: Provider, attempt: OutsideAttempt) -> VerifiedToken:
    """Claim the attempt and exchange the provider's code for a token, once per request."""
    # A request that loses a race is run again, but a code can be redeemed only once.
    if "outside_token" not in g:
        with db.transaction() as session:
            attempts.claim_attempt(session, attempt)
        if "error" in request.args or not request.args.get("code"):
            code = _REFUSAL_BY_ERROR.get(request.args.get("error", ""), "outside.refused")
            log.info("[%s] svarade %.100r", provider.id, request.args.get("error"))
            raise DomainError(code, provider=provider.name)
        client = providers.get_client(provider.id)
        g.outside_token = client.redeem_code(request.args["code"], attempt.verifier)
    return cast("VerifiedToken", g.outside_token)


def _finish_attempt(provider: Provider, attempt: OutsideAttempt, continuation: Continuation) -> ViewResponse:
    """Redeem and validate the provider's answer, then sign, log in or bind by purpose."""
    actor = current_actor()
    if attempt.user_id is not None and (actor is None or actor.user_id != attempt.user_id):
        raise DomainError("outside.other_login")
    token = _redeem_code(provider, attempt)
    nonce = external_identities.compute_nonce(attempt.salt, attempt.bound_to)
    try:
        identity = external_identities.validate_claims(provider, token.claims, nonce=nonce, begun_at=attempt.created_at)
    except external_identities.MissingClaimError as error:
        names = ", ".join(sorted(token.claims))  # never the values, which may hold a personnummer
        log.warning("[%s] Svaret saknar %s i läsbar form. Det har: %.500s", provider.id, error.claim, names)
        raise
    if attempt.purpose is AttemptPurpose.SIGN:
        with db.transaction() as session:
            confirmations.store_pending_evidence(session, attempt, provider, identity, token)
        return _repost(continuation)
    if attempt.purpose is AttemptPurpose.LOGIN:
        return _log_in(provider, attempt, identity, continuation)
    return _bind_identity(provider, attempt, identity, continuation)


def _log_in(
    provider: Provider, attempt: OutsideAttempt, identity: Identity, continuation: Continuation
) -> ViewResponse:
    """Consume the attempt, log in, and go on to the target, second step or kept form."""
    with db.transaction() as session:
        attempts.consume_attempt(attempt)
        writer_id = queries.find_user_id_by_token(session, flask.session.get("_user_id", ""))
        login = identities.log_in(session, provider, identity, user_agent=request.user_agent.string)
    _start_session(login)
    if continuation.fields is None:
        return continue_login(continuation.target)
    if isinstance(login, sessions.SecondStep):
        form = SecondStepForm(formdata=None, prefix="second")
        return render_second_step(form, 200, **_build_kept_form_context(continuation))
    return render_resend(continuation.fields, continuation.target, writer_id)


def _bind_identity(
    provider: Provider, attempt: OutsideAttempt, identity: Identity, continuation: Continuation
) -> ViewResponse:
    """Consume the attempt and bind the identity; also log in if it came by e-mailed link."""
    login, purpose = None, attempt.purpose
    with db.transaction() as session:
        attempts.consume_attempt(attempt)
        if attempt.user_id is not None:
            user = queries.get_user(session, attempt.user_id)
            binding = identities.bind_identity(session, user, provider, identity, purpose)
        else:
            token, user_agent = continuation.link_token, request.user_agent.string
            binding = link_binding.bind_with_link(session, purpose, token, provider, identity)
            if binding.accepted_at is not None:
                login = identities.log_in(session, provider, identity, user_agent=user_agent)
    if login is not None:
        _start_session(login)
    if binding.accepted_at is None:
        flash(format_error(DomainError("outside.awaits_office")), "info")
        return redirect_within_site(continuation.target if attempt.user_id else flask.url_for("accounts.login"))
    flash(f"Kopplingen till {provider.name} är klar.", "success")
    return continue_login(continuation.target) if login else redirect_within_site(continuation.target)
