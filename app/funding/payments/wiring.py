"""Registers the payments package with the application."""

from flask import Flask

from app.association.register.services.hooks import case_panels
from app.association.reminders.services import awaited
from app.funding.agreements.services import agreement_signed, signing_postponed
from app.funding.initiatives.services import last_day_changed
from app.funding.payments import notifications, queries, routes
from app.funding.payments.domain import error_messages
from app.funding.payments.domain.columns import sum_column
from app.funding.payments.domain.vat import sum_paid
from app.funding.payments.routes import accounts, payees, payment_lists, requests
from app.funding.payments.services import adjustments
from app.funding.reports.queries.acceptance import claimed_costs, settled_versions
from app.kernel.core import errors
from app.kernel.core.todo import tasks


def init_app(app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    app.jinja_env.globals.update(sum_column=sum_column, sum_paid=sum_paid)
    for part in (requests, payees, accounts, payment_lists):
        app.register_blueprint(part.pages)
    agreement_signed.subscribe(adjustments.on_agreement_signed)
    signing_postponed.subscribe(adjustments.on_signing_postponed)
    claimed_costs.provide(queries.list_claimed_costs)
    settled_versions.provide(queries.is_settled_against)
    last_day_changed.subscribe(adjustments.on_last_day_changed)
    awaited.subscribe(notifications.list_awaited)
    tasks.subscribe(routes.list_payment_tasks)
    case_panels.subscribe(routes.build_payments_panel)
