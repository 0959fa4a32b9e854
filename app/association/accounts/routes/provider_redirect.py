"""Redirects to an identity provider, for a login, a binding or a signature."""

import secrets

import flask
from flask import jsonify, make_response, render_template, request, url_for

from app.association.accounts import queries
from app.association.accounts.domain import login_limits
from app.association.accounts.domain.external_identities import AttemptPurpose, ConfirmationNeeded, compute_nonce
from app.association.accounts.routes import pages
from app.association.accounts.routes.login_pages import read_kept_fields
from app.association.accounts.routes.sessions import BROWSER_SECRET
from app.association.accounts.services import attempts, providers
from app.association.accounts.services.attempts import Continuation
from app.kernel.core.errors import DomainError, LimitReached, format_error
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import ViewResponse, sanitize_redirect_url

_CREDENTIALS = {"password", "present", "again", "code", "assertion", "eid_choice", "eid_reference"}


def compute_reference(state: str, secret_name: str = BROWSER_SECRET) -> str:
    """Compute an attempt's lookup key, which only the browser that began it can do."""
    return login_limits.hash_token(f"{flask.session.get(secret_name)}:{state}")


def redirect_to_provider(
    provider_id: str,
    purpose: AttemptPurpose,
    continuation: Continuation,
    *,
    user_id: int | None = None,
    bound_to: str = "",
    statement: str = "",
) -> ViewResponse:
    """Store an attempt and return a page that forwards the browser to the provider.

    It is not an HTTP redirect, since ``form-action`` would then govern every step at the provider.
    """
    client, state = providers.get_client(provider_id), secrets.token_urlsafe(32)
    flask.session.setdefault(BROWSER_SECRET, secrets.token_urlsafe(32))
    context = {"provider": client.provider, "continuation": continuation}
    try:
        with db.transaction() as session:
            attempt = attempts.begin_attempt(
                session,
                reference=compute_reference(state),
                provider_id=provider_id,
                purpose=purpose,
                continuation=continuation,
                network=client_network(),
                user_id=user_id,
                bound_to=bound_to,
                statement=statement,
            )
            bindings = queries.get_user(session, user_id).bindings if user_id and bound_to else []
            subjects = [row.subject for row in bindings if row.issuer == client.provider.issuer]
        db.close_session()
        url = client.build_authorization_url(
            state=state,
            nonce=compute_nonce(attempt.salt, bound_to),
            verifier=attempt.verifier,
            bound_to=bound_to,
            statement=statement,
            subjects=subjects,
        )
    except DomainError as error:
        page = render_template(
            "association/accounts/outside_unavailable.html",
            reason=format_error(error),
            back=build_return_url(purpose, continuation),
            **context,
        )
        return page, 429 if isinstance(error, LimitReached) else 424
    response = make_response(
        render_template("association/accounts/outside_leave.html", address=url, statement=statement, **context)
    )
    response.headers["Refresh"] = f"0; url={url}"
    return response


def build_return_url(purpose: AttemptPurpose, continuation: Continuation) -> str:
    """Return the URL of the page where an attempt with this purpose began."""
    token, target = continuation.link_token, continuation.target or None
    if purpose is AttemptPurpose.ENTRY_LINK:
        return url_for("entry_link.enter", token=token)
    if purpose is AttemptPurpose.INVITATION:
        return url_for("accounts.use_invitation", token=token, next=target)
    if purpose is AttemptPurpose.LOGIN:
        return url_for("accounts.login", next=target)
    return continuation.target


def _is_credential(name: str) -> bool:
    return name.rpartition("-")[2] in _CREDENTIALS


def redirect_to_eid_confirmation(confirmation: ConfirmationNeeded) -> ViewResponse:
    """Save the signing form and send the signer to the provider; it is reposted on return."""
    choice_field = next(name for name in request.form if name.endswith("eid_choice"))
    continuation = Continuation(
        target=request.full_path.rstrip("?"),
        fields=[pair for pair in request.form.items(multi=True) if not _is_credential(pair[0])],
        reference_field=choice_field.replace("eid_choice", "eid_reference"),
    )
    return redirect_to_provider(
        confirmation.provider.id,
        AttemptPurpose.SIGN,
        continuation,
        user_id=require_actor().user_id,
        bound_to=confirmation.bound_to,
        statement=confirmation.statement,
    )


@pages.post(f"{providers.PATH}/<provider_id>")
@requires(PUBLIC)
def begin_outside_login(provider_id: str) -> ViewResponse:
    """Start a login at a provider, carrying along any form saved by "Logga in igen"."""
    target = sanitize_redirect_url(request.form.get("again-target") or request.args.get("next"), "")
    writer_id = queries.find_user_id_by_token(db.session(), flask.session.get("_user_id", ""))
    fields = None
    if writer_id and target and "again-target" in request.form:
        fields = [(name, value) for name, value in read_kept_fields() if not _is_credential(name)]
    continuation = Continuation(target, fields)
    return redirect_to_provider(provider_id, AttemptPurpose.LOGIN, continuation)


@pages.get(f"{providers.PATH}/<provider_id>/nycklar")
@requires(PUBLIC)
def outside_keys(provider_id: str) -> ViewResponse:
    """Publish the public key that the provider checks our requests with."""
    return jsonify(keys=providers.get_client(provider_id).list_public_keys())
