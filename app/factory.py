"""Makes the application of its capabilities."""

import os
from datetime import timedelta

from flask import Flask
from werkzeug.middleware.proxy_fix import ProxyFix

from app import (
    accounts,
    agreements,
    annual_report,
    applications,
    applying,
    archive,
    association,
    books,
    budget,
    calls,
    casework,
    commissions,
    correction,
    decisions,
    delegation,
    disclosure,
    dispatch,
    documents,
    earlier,
    economy,
    environment,
    figures,
    followup,
    indicators,
    letters,
    meetings,
    minutes,
    moving_in,
    overview,
    packets,
    per_capsulam,
    personal_data,
    planning,
    preparation,
    publication,
    reading,
    registry,
    release,
    reminders,
    reports,
    review,
    rulings,
    sealing,
    search,
    signing,
    social_accounts,
    statements,
    surveys,
    year,
)
from app.config import ROOT, Settings
from app.kernel import (
    authz,
    cli,
    clock,
    db,
    errors,
    menu,
    money,
    own_address,
    starting,
    storage,
    ui,
    web,
)
from app.kernel.db import RetryingFlask

CAPABILITIES = (
    accounts,
    letters,
    documents,
    sealing,
    release,
    association,
    reminders,
    registry,
    applications,
    rulings,
    preparation,
    agreements,
    applying,
    calls,
    casework,
    meetings,
    minutes,
    earlier,
    figures,
    followup,
    reports,
    economy,
    packets,
    reading,
    commissions,
    delegation,
    per_capsulam,
    planning,
    review,
    signing,
    correction,
    publication,
    dispatch,
    disclosure,
    books,
    budget,
    statements,
    surveys,
    indicators,
    social_accounts,
    annual_report,
    year,
    decisions,
    archive,
    overview,
    personal_data,
    search,
    moving_in,
)


def create_app(settings: Settings | None = None) -> Flask:
    """Return the application, configured from the environment unless settings are given."""
    from_environment = settings is None
    if settings is None:
        environment.tidy(os.environ)
        own_address.use_flask_run_port(os.environ)
        settings = starting.load_settings(os.environ)
    app = RetryingFlask(
        "app", template_folder=str(ROOT / "templates"), static_folder=str(ROOT / "static")
    )
    app.extensions["settings"] = settings
    _configure(app, settings)
    if settings.proxies:
        trusted = settings.proxies
        app.wsgi_app = ProxyFix(  # type: ignore[method-assign]
            app.wsgi_app, x_for=trusted, x_proto=trusted, x_host=trusted
        )
    if settings.clock:
        clock.start_from(settings.clock)
    starting.init_app(app, from_environment=from_environment)
    db.init_app(app, settings.database_url)
    storage.init_app(app, settings.storage_dir)
    authz.init_app(app)
    errors.register_messages(money.SENTENCES)
    ui.init_app(app)
    menu.init_app(app)
    web.init_app(app)
    own_address.init_app(app)
    cli.init_app(app)
    for capability in CAPABILITIES:
        capability.init_app(app)
    _developer_tools(app, settings)
    return app


def _configure(app: Flask, settings: Settings) -> None:
    app.url_map.converters["int"] = web.BoundedIntConverter
    app.config.update(
        SECRET_KEY=settings.secret_key,
        SESSION_COOKIE_NAME="__Host-klubba" if settings.production else "klubba",
        SESSION_COOKIE_SECURE=settings.production,
        SESSION_COOKIE_HTTPONLY=True,
        SESSION_COOKIE_SAMESITE="Lax",
        # The login session in the database has its own life; the cookie is written when it changes.
        SESSION_REFRESH_EACH_REQUEST=False,
        PERMANENT_SESSION_LIFETIME=timedelta(days=14),
        MAX_CONTENT_LENGTH=settings.max_upload,
        # Minutes with many rows and long texts go beyond the framework's small defaults.
        MAX_FORM_MEMORY_SIZE=5 * 1024 * 1024,
        MAX_FORM_PARTS=5000,
    )


def _developer_tools(app: Flask, settings: Settings) -> None:
    """Commands for demonstration and measuring, and the style page in developer mode."""
    from app import devtools  # noqa: PLC0415 -- nothing else may import the developer's tools

    devtools.init_app(app, developer=settings.developer)
