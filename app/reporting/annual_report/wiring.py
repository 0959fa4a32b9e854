"""Registers the annual report package with the application."""

from flask import Flask

from app.association.organisation.services.duties import duties
from app.association.register.services import hooks as register_hooks
from app.association.reminders.services import awaited
from app.documents.sealing.services import may_read_pdf
from app.finance.books.services import book_users
from app.finance.budget.services.consultation import plan_papers
from app.finance.statements.queries import frozen_tables, signed_tables
from app.kernel.core import errors
from app.kernel.core.todo import tasks
from app.kernel.database import audit_chain
from app.kernel.jobs import worker
from app.meetings.agenda.queries import budget_cases
from app.reporting.annual_report import notifications, queries, routes, services
from app.reporting.annual_report.domain.error_messages import SENTENCES
from app.reporting.annual_report.routes import (
    audits,
    contents,
    document_page,
    editor,  # their views join the blueprint
    panels_and_tasks,
    workflow,
)
from app.reporting.annual_report.services import adoption, dispatch, handover, matter, signatures


def init_app(app: Flask) -> None:
    duties.subscribe(handover.list_duties)
    errors.register_messages(SENTENCES)
    app.register_blueprint(routes.pages)
    register_hooks.matter_of_case.subscribe(matter.find_document_matter)
    register_hooks.matters_waiting.subscribe(adoption.list_waiting_matters)
    register_hooks.case_panels.subscribe(panels_and_tasks.build_case_panel)
    register_hooks.case_panels.subscribe(panels_and_tasks.build_withheld_panel)
    plan_papers.provide(services.find_plan_for_consultation)
    budget_cases.subscribe(queries.select_budget_cases)
    book_users.provide(queries.find_locked_document_title)
    signed_tables.provide(queries.list_signed_tables)
    frozen_tables.provide(queries.find_frozen_tables)
    audit_chain.verifications.subscribe(signatures.verify_signatures)
    tasks.subscribe(panels_and_tasks.list_document_tasks)
    may_read_pdf.subscribe(panels_and_tasks.may_read_pdf)
    awaited.subscribe(notifications.list_awaited)
    worker.periodic_tasks.subscribe(worker.throttle(dispatch.close_fully_answered_documents))
