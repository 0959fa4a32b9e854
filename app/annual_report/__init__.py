"""The documents of the year: written, frozen, adopted, signed, sent; ansvarsfrihet."""

from flask import Flask

from app.annual_report import notifications, queries, routes, services
from app.annual_report.domain import READ_DOCUMENT, SENTENCES
from app.annual_report.routes import deciding, writing  # their views join the blueprint
from app.annual_report.services import adopting, sending, signing
from app.books.services import book_users
from app.budget.services.consulting import plan_papers
from app.kernel import audit, errors, menu, worker
from app.kernel.hooks import tasks
from app.registry import services as registry
from app.reminders.services import awaited
from app.sealing.services import may_read_pdf
from app.statements.queries import frozen_tables, signed_tables


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(SENTENCES)
    app.register_blueprint(routes.pages)
    registry.decision_recorded.subscribe(adopting.record)
    registry.matters_waiting.subscribe(adopting.waiting)
    registry.matter_called.subscribe(adopting.call_up)
    registry.matter_lost.subscribe(adopting.lost)
    registry.matter_moved.subscribe(adopting.moved)
    registry.returns_itself.subscribe(adopting.returns_itself)
    registry.case_panels.subscribe(routes.case_panel)
    plan_papers.subscribe(services.plan_for_members)
    book_users.subscribe(queries.made_of)
    signed_tables.subscribe(queries.signed_tables)
    frozen_tables.subscribe(queries.frozen_tables)
    audit.verifications.subscribe(signing.verify)
    tasks.subscribe(routes.tasks)
    may_read_pdf.subscribe(routes.may_read_pdf)
    awaited.subscribe(notifications.awaited)
    worker.periodic_tasks.subscribe(worker.throttle(signing.finish_after_ended_terms))
    worker.periodic_tasks.subscribe(worker.throttle(sending.close_answered))
    menu.add_item(
        app,
        "Året",
        "Dokument",
        "annual_report.index",
        order=49,
        permission=READ_DOCUMENT,
        covers=("annual_report.",),
    )
