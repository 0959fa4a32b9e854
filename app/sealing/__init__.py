"""Documents as archival PDF, sealed by the association."""

from flask import Flask

from app.kernel import audit, errors, health, hooks, worker
from app.sealing import cli, domain, routes, services


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.add_sentences(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    app.cli.add_command(cli.commands)
    worker.long_work.subscribe(make_pdfs)
    hooks.tasks.subscribe(routes.sealing_tasks)
    audit.verifications.subscribe(services.verify_pdfs)
    health.conditions.subscribe(services.seal)


def make_pdfs() -> None:
    """Make the PDF that has waited longest, if any waits."""
    # Only the worker makes PDFs and seals them; the libraries take memory that pages do without.
    from app.sealing.services.making import make_next  # noqa: PLC0415

    make_next()
