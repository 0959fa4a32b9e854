"""Registers the sealing package with the application."""

from flask import Flask

from app.documents.sealing import cli, domain, routes, services
from app.documents.sealing.services import email_pdfs
from app.kernel.core import errors, todo
from app.kernel.database import audit_chain
from app.kernel.health import conditions
from app.kernel.jobs import worker
from app.kernel.mail import pdfs


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
    worker.awaited_jobs.subscribe(make_awaited_pdf)
    worker.long_jobs.subscribe(make_backlog_pdf)
    pdfs.offers.provide(email_pdfs.find_offer)
    pdfs.pdf_wanted.subscribe(email_pdfs.order_pdf)
    todo.tasks.subscribe(routes.sealing_tasks)
    audit_chain.verifications.subscribe(services.verify_pdfs)
    conditions.health_checks.subscribe(services.check_health)


def make_awaited_pdf() -> bool:
    # Imported lazily: only the worker needs the PDF libraries, and they use a lot of memory.
    from app.documents.sealing.services.export_job import run_next_export  # noqa: PLC0415

    return run_next_export(is_awaited=True)


def make_backlog_pdf() -> bool:
    from app.documents.sealing.services.export_job import run_next_export  # noqa: PLC0415 -- as above

    return run_next_export(is_awaited=False)
