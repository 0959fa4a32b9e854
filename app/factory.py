"""Makes the application of its capabilities."""

import os
from datetime import timedelta

from flask import Flask
from werkzeug.middleware.proxy_fix import ProxyFix

from app import environment
from app.association import accounts, bounces, organisation, register, reminders
from app.config import ROOT, Settings
from app.decisions import (
    assignments,
    delegated,
    extracts,
    notice_board,
    per_capsulam,
    public_minutes,
)
from app.documents import files, screening, sealing
from app.finance import books, budget, statements
from app.funding import (
    agreements,
    applications,
    applying,
    calls,
    casework,
    figures,
    initiatives,
    payments,
    preparation,
    reports,
    rulings,
)
from app.kernel import cli
from app.kernel.core import clock, errors, money
from app.kernel.database import db, storage
from app.kernel.database.db import RetryingFlask
from app.kernel.http import authz, base_url, menu, ui, web
from app.kernel.ops import startup
from app.meetings import (
    agenda,
    calendar,
    corrections,
    legacy_minutes,
    minutes,
    packets,
    reader,
    review,
    signing,
)
from app.reporting import annual_report, goals, indicators, surveys, year_end
from app.site import archive, dashboard, imports, personal_data, public, search

CAPABILITIES = (
    accounts,
    bounces,
    files,
    sealing,
    screening,
    organisation,
    reminders,
    register,
    applications,
    rulings,
    preparation,
    agreements,
    applying,
    calls,
    casework,
    agenda,
    minutes,
    legacy_minutes,
    figures,
    initiatives,
    reports,
    payments,
    packets,
    reader,
    assignments,
    delegated,
    per_capsulam,
    calendar,
    review,
    signing,
    corrections,
    notice_board,
    extracts,
    public_minutes,
    books,
    budget,
    statements,
    surveys,
    indicators,
    goals,
    annual_report,
    year_end,
    public,
    archive,
    dashboard,
    personal_data,
    search,
    imports,
)


def create_app(settings: Settings | None = None) -> Flask:
    """Return the application, configured from the environment unless settings are given."""
    from_environment = settings is None
    if settings is None:
        environment.tidy(os.environ)
        base_url.use_flask_run_port(os.environ)
        settings = startup.load_settings(os.environ)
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
    startup.init_app(app, from_environment=from_environment)
    db.init_app(app, settings.database_url)
    storage.init_app(app, settings.storage_dir)
    authz.init_app(app)
    errors.register_messages(money.SENTENCES)
    ui.init_app(app)
    menu.init_app(app)
    web.init_app(app)
    base_url.init_app(app)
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
