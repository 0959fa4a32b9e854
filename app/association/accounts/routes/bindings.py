"""The pages where outside identities are bound, compared by the office, and unbound."""

from datetime import date

from flask import g, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.external_identities import AttemptPurpose
from app.association.accounts.domain.login_limits import Purpose
from app.association.accounts.domain.permissions import MANAGE_PEOPLE, OWN_ACCOUNT
from app.association.accounts.forms import BindForm, InvitationForm, SecondStepForm
from app.association.accounts.routes import pages, provider_redirect
from app.association.accounts.routes.login_pages import build_json_response
from app.association.accounts.services import authentication, identities, link_binding, passkeys, providers
from app.association.accounts.services.attempts import Continuation
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, sanitize_redirect_url

# The proxy does not log /svara/ (docs/operations/security.md).
_BY_LINK = "/svara/koppla/<any(invitation, entry_link):kind>/<token>"
_OWN = "/mitt-konto/kopplingar"


@pages.post(f"{_BY_LINK}/tjanst/<provider_id>")
@requires(PUBLIC)
def bind_by_link(kind: str, token: str, provider_id: str) -> ViewResponse:
    """Redirect to the provider to link an identity; ask for any second factor first."""
    provider, purpose = providers.get_client(provider_id).provider, AttemptPurpose(kind)
    if user := link_binding.find_login_with_second_factor(db.session(), purpose, token):
        form, user_id = SecondStepForm(), user.id
        answer = form.service_kwargs_except("step")
        if not (
            "step" in request.form
            and form.validate_on_submit()
            and form.run_service(authentication.verify_second_factor, user, purpose=Purpose.LOGIN, **answer)
        ):
            return form.render(
                "association/accounts/bind_by_link.html",
                provider=provider,
                factors=queries.load_second_factors(db.session(), user_id),
                ask=url_for("accounts.ask_link_passkey", kind=kind, token=token),
            )
    target = sanitize_redirect_url(request.args.get("next"), "")
    return provider_redirect.redirect_to_provider(provider_id, purpose, Continuation(target, link_token=token))


@pages.post(f"{_BY_LINK}/fraga")
@requires(PUBLIC)
def ask_link_passkey(kind: str, token: str) -> ViewResponse:
    with db.transaction() as session:
        user = db.or_404(link_binding.find_login_with_second_factor(session, AttemptPurpose(kind), token))
        return build_json_response(passkeys.begin_assertion(session, user.id, Purpose.LOGIN))


@pages.route(f"{_OWN}/ny", methods=GET_POST)
@requires(OWN_ACCOUNT)
def bind_identity() -> ViewResponse:
    user_id, available_providers = require_actor().user_id, queries.list_providers()
    if not available_providers:
        return redirect_to("accounts.account")
    form = BindForm(provider_id=available_providers[0].id)
    form.provider_id.choices = {provider.id: provider.name for provider in available_providers}
    has_password = queries.get_user(db.session(), user_id).password_hash is not None
    if not has_password:
        form.password.validators = ()
    if form.validate_on_submit() and form.run_service(identities.confirm_owner, g.login, **form.credentials):
        continuation = Continuation(url_for("accounts.account", _anchor="kopplingar"))
        return provider_redirect.redirect_to_provider(
            form.provider_id.data, AttemptPurpose.ACCOUNT, continuation, user_id=user_id
        )
    return form.render(
        "association/accounts/bind.html",
        factors=queries.load_second_factors(db.session(), user_id),
        has_password=has_password,
    )


@pages.route(f"{_OWN}/<int:binding_id>/ta-bort", methods=GET_POST)
@requires(OWN_ACCOUNT)
def unbind_identity(binding_id: int) -> ViewResponse:
    person_id, form = require_actor().person_id, Form()
    binding = queries.get_binding(db.session(), person_id, binding_id)
    if form.run_on_submit(identities.unbind_identity, person_id=person_id, binding_id=binding_id):
        return flash_and_redirect("Kopplingen är borttagen.", "accounts.account")
    return form.render("association/accounts/unbind.html", binding=binding)


@pages.route("/mitt-konto/valj-losenord", methods=GET_POST)
@requires(OWN_ACCOUNT)
def add_password() -> ViewResponse:
    user, form = queries.get_user(db.session(), require_actor().user_id), InvitationForm()
    if user.password_hash is not None:
        return redirect_to("accounts.account")
    if form.validate_on_submit() and form.run_service(
        identities.add_password, login=g.login, password=form.password.data or ""
    ):
        return flash_and_redirect("Lösenordet är sparat.", "accounts.account")
    return form.render("association/accounts/password_add.html", email=user.email)


@pages.route("/forbundet/personer/<int:person_id>/kopplingar/<int:binding_id>", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def review_identity(person_id: int, binding_id: int) -> ViewResponse:
    """Show the two names, and let the office approve the binding or end it."""
    binding, form = queries.get_binding(db.session(), person_id, binding_id), Form()
    approves = request.form.get("do") == "approve"
    service = identities.approve_binding if approves else identities.unbind_identity
    if form.run_on_submit(service, person_id=person_id, binding_id=binding_id):
        message = f"Kopplingen är {'godkänd' if approves else 'borttagen'}."
        return flash_and_redirect(message, "accounts.person", person_id=person_id)
    return form.render("association/accounts/review_identity.html", binding=binding)


def list_comparison_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """Return the office's tasks to compare names on pending e-IDs, except the actor's own."""
    waiting = queries.list_waiting_bindings(session) if actor.may(MANAGE_PEOPLE) else ()
    return [
        Task(
            f"Jämför namnet i e-legitimationen för {row.user.person.name}",
            url_for("accounts.review_identity", person_id=row.user.person_id, binding_id=row.id),
        )
        for row in waiting
        if row.user_id != actor.user_id
    ]
