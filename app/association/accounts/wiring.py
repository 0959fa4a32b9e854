"""Registers the accounts package with the application."""

from flask import Flask
from flask_login import LoginManager

from app.association.accounts import cli, queries, routes
from app.association.accounts.domain import external_identities
from app.association.accounts.domain.error_messages import SENTENCES
from app.association.accounts.routes import (
    account,
    bindings,
    demonstration,
    double_submit,
    entry_links,
    login_pages,
    people,
    provider_callback,
    provider_redirect,
)
from app.association.accounts.routes.sessions import load_session_user, redirect_limited_login, refuse_issuing_after_eid
from app.association.accounts.services import (
    attempts,
    authentication,
    confirmations,
    providers,
    published_password,
    sessions,
)
from app.kernel.core import errors, todo
from app.kernel.database import audit_chain
from app.kernel.health import conditions
from app.kernel.jobs import worker
from app.kernel.mail import outbox
from app.kernel.ops import secret_check


def init_app(app: Flask) -> None:
    errors.register_messages(SENTENCES)
    manager = LoginManager()
    manager.init_app(app, add_context_processor=False)  # pages are given the actor
    # A stolen cookie is met by sessions that can be revoked; a changed address is nothing odd.
    manager.session_protection = None
    manager.user_loader(load_session_user)
    app.register_blueprint(routes.pages)
    app.register_blueprint(entry_links.pages)
    app.before_request(redirect_limited_login)
    outbox.queued.subscribe(double_submit.note_mail)
    app.cli.add_command(cli.accounts)
    worker.periodic_tasks.subscribe(worker.throttle(sessions.delete_expired_records, worker.SWEEP_INTERVAL))
    conditions.health_checks.subscribe(authentication.check_authenticator_apps)
    conditions.health_checks.subscribe(published_password.check_demonstration)
    secret_check.checks.subscribe(authentication.check_authenticator_apps)
    _init_outside_logins(app)
    _init_demonstration(app)


def load_providers(app: Flask) -> None:
    """Read the application's providers; a fault in their file stops the start."""
    clients = providers.load_clients(app.extensions["settings"])
    app.extensions["login_clients"] = clients
    app.extensions["login_providers"] = tuple(client.provider for client in clients.values())


def _init_demonstration(app: Flask) -> None:
    app.register_blueprint(demonstration.pages)
    app.jinja_env.globals.update(
        demonstration_roles=demonstration.list_roles,
        demonstration_login=demonstration.get_own_email,
        demonstration_password=demonstration.get_shown_password,
        demonstration_code=demonstration.get_shown_code,
    )


def _init_outside_logins(app: Flask) -> None:
    load_providers(app)
    errors.register_messages(external_identities.SENTENCES)
    app.jinja_env.globals.update(login_providers=queries.list_providers)
    app.before_request(refuse_issuing_after_eid)
    app.register_error_handler(external_identities.ConfirmationNeeded, provider_redirect.redirect_to_eid_confirmation)
    todo.tasks.subscribe(bindings.list_comparison_tasks)
    worker.periodic_tasks.subscribe(worker.throttle(attempts.delete_old_attempts, worker.SWEEP_INTERVAL))
    conditions.health_checks.subscribe(providers.check_providers)
    audit_chain.verifications.subscribe(confirmations.verify_evidence)
