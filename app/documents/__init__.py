"""Versioned file storage and Word template rendering. Contains no business rules."""

from flask import Flask

from app.documents import cli, domain, services
from app.documents.engine import parse_prose
from app.documents.engine.prose import layout_blocks
from app.documents.pdf import office
from app.kernel import audit, errors, health, storage, worker


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.cli.add_command(cli.commands)
    app.jinja_env.filters.update(blocks=parse_prose, laid_out=layout_blocks)
    audit.verifications.subscribe(services.verify_files)
    worker.long_jobs.subscribe(storage.clean_temp_directories)
    health.health_checks.subscribe(office.check_libreoffice)
    health.health_checks.subscribe(office.check_fonts)
