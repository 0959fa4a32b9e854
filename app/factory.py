"""The application factory."""

import os
from datetime import timedelta

from flask import Flask
from werkzeug.middleware.proxy_fix import ProxyFix

from app import environment
from app.association.accounts import wiring as accounts
from app.association.bounces import wiring as bounces
from app.association.inbox import wiring as inbox
from app.association.organisation import wiring as organisation
from app.association.outgoing import wiring as outgoing
from app.association.personal_links import wiring as personal_links
from app.association.register import wiring as register
from app.association.reminders import wiring as reminders
from app.association.saved_mail import wiring as saved_mail
from app.config import COMMAND, ROOT, Settings, SettingsError
from app.decisions.after_meeting import wiring as after_meeting
from app.decisions.assignments import wiring as assignments
from app.decisions.budget_meeting import wiring as budget_meeting
from app.decisions.circulation import wiring as circulation
from app.decisions.delegated import wiring as delegated
from app.decisions.elections import wiring as elections
from app.decisions.extracts import wiring as extracts
from app.decisions.governing import wiring as governing
from app.decisions.matters import wiring as matters
from app.decisions.notice_board import wiring as notice_board
from app.decisions.own_duties import wiring as own_duties
from app.decisions.per_capsulam import wiring as per_capsulam
from app.decisions.public_minutes import wiring as public_minutes
from app.documents.confirmations import wiring as confirmations
from app.documents.files import wiring as files
from app.documents.screening import wiring as screening
from app.documents.sealing import wiring as sealing
from app.documents.secrecy import wiring as secrecy
from app.documents.signed_papers import wiring as signed_papers
from app.finance.activities import wiring as activities
from app.finance.books import wiring as books
from app.finance.budget import wiring as budget
from app.finance.ledger import wiring as ledger
from app.finance.statements import wiring as statements
from app.funding.agreements import wiring as agreements
from app.funding.applications import wiring as applications
from app.funding.applying import wiring as applying
from app.funding.approvers import wiring as approvers
from app.funding.calls import wiring as calls
from app.funding.casework import wiring as casework
from app.funding.figures import wiring as figures
from app.funding.initiatives import wiring as initiatives
from app.funding.ledger import wiring as funding_ledger
from app.funding.payments import wiring as payments
from app.funding.preparation import wiring as preparation
from app.funding.reports import wiring as reports
from app.funding.rulings import wiring as rulings
from app.imports.existing_data import wiring as existing_data
from app.kernel import cli
from app.kernel.core import clock, errors, money
from app.kernel.database import db, storage
from app.kernel.database.storage_factory import create_storage
from app.kernel.http import authz, base_url, health_page, logs, menu, metrics_page, ui, web
from app.kernel.http.retries import RetryingFlask
from app.kernel.http.url_rules import PlainRule
from app.kernel.ops import startup
from app.meetings.agenda import wiring as agenda
from app.meetings.attendance_list import wiring as attendance_list
from app.meetings.calendar import wiring as calendar
from app.meetings.corrections import wiring as corrections
from app.meetings.legacy_minutes import wiring as legacy_minutes
from app.meetings.minutes import wiring as minutes
from app.meetings.packets import wiring as packets
from app.meetings.reader import wiring as reader
from app.meetings.review import wiring as review
from app.meetings.signing import wiring as signing
from app.records.archive import wiring as archive
from app.records.erasure import wiring as erasure
from app.records.exposure import wiring as exposure
from app.records.personal_data import wiring as personal_data
from app.records.record_requests import wiring as record_requests
from app.records.retention import wiring as retention
from app.records.web_register import wiring as web_register
from app.reporting.annual_report import wiring as annual_report
from app.reporting.goals import wiring as goals
from app.reporting.indicators import wiring as indicators
from app.reporting.surveys import wiring as surveys
from app.reporting.year_end import wiring as year_end
from app.site.accessibility import wiring as accessibility
from app.site.dashboard import wiring as dashboard
from app.site.handbook import wiring as handbook
from app.site.messages import wiring as messages
from app.site.navigation import wiring as navigation
from app.site.public import wiring as public
from app.site.search import wiring as search
from app.site.trial import wiring as trial

# The order is visible: subscribers to a hook, such as the panels of a page, are called in it.
PACKAGES = (
    accounts,
    personal_links,
    bounces,
    files,
    sealing,
    screening,
    secrecy,
    confirmations,
    signed_papers,
    organisation,
    reminders,
    register,
    saved_mail,
    inbox,
    outgoing,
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
    approvers,
    payments,
    funding_ledger,
    packets,
    reader,
    assignments,
    matters,
    delegated,
    per_capsulam,
    calendar,
    review,
    signing,
    corrections,
    attendance_list,
    after_meeting,
    elections,
    own_duties,
    governing,
    notice_board,
    budget_meeting,
    extracts,
    public_minutes,
    circulation,
    activities,
    books,
    budget,
    ledger,
    statements,
    surveys,
    indicators,
    goals,
    annual_report,
    year_end,
    public,
    messages,
    accessibility,
    archive,
    dashboard,
    personal_data,
    record_requests,
    web_register,
    retention,
    search,
    existing_data,
    erasure,
    exposure,
    handbook,
    trial,
    navigation,
)


def create_app(settings: Settings | None = None) -> Flask:
    """Return the application, configured from the environment unless settings are given."""
    from_environment = settings is None
    if settings is None:
        environment.tidy(os.environ)
        if environment.is_whole_fleet(os.environ):
            raise SettingsError(
                "KLUBBA_FLEET är satt, så kommandot behöver veta vilket förbund det gäller. Skriv "
                f"{COMMAND} --for NAMN före det, eller {COMMAND} fleet each för alla."
            )
        logs.configure(os.environ)
        base_url.use_flask_run_port(os.environ)
        settings = startup.load_settings(os.environ)
    app = RetryingFlask("app", template_folder=str(ROOT / "templates"), static_folder=str(ROOT / "static"))
    app.extensions["settings"] = settings
    _configure(app, settings)
    if settings.proxies:
        proxy_count = settings.proxies
        app.wsgi_app = ProxyFix(  # type: ignore[method-assign]
            app.wsgi_app, x_for=proxy_count, x_proto=proxy_count, x_host=proxy_count
        )
    if settings.clock:
        clock.start_from(settings.clock)
    startup.init_app(app, from_environment=from_environment)
    db.init_app(app, settings.database_url, settings.pool_size)
    storage.init_app(app, create_storage(settings))
    authz.init_app(app)
    errors.register_messages(money.SENTENCES)
    ui.init_app(app)
    menu.init_app(app)
    web.init_app(app)
    health_page.init_app(app)
    base_url.init_app(app)
    cli.init_app(app)
    for package in PACKAGES:
        package.init_app(app)
    _register_developer_tools(app, settings)
    metrics_page.init_app(app)
    return app


def _configure(app: Flask, settings: Settings) -> None:
    app.url_rule_class = PlainRule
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


def _register_developer_tools(app: Flask, settings: Settings) -> None:
    """Register the demo and benchmark commands, and the style page in developer mode."""
    from app import devtools  # noqa: PLC0415 -- nothing else may import the developer's tools

    devtools.init_app(app, developer=settings.developer)
