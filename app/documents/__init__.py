"""Versioned file storage and Word template rendering. Contains no business rules."""

from flask import Flask

from app.documents import cli, domain, services
from app.documents.engine import prose
from app.documents.engine.prose import laid_out
from app.documents.pdf import office
from app.kernel import audit, errors, health, storage, worker


def init_app(app: Flask) -> None:
    errors.add_sentences(domain.SENTENCES)
    app.cli.add_command(cli.commands)
    app.jinja_env.filters.update(blocks=prose, laid_out=laid_out)
    audit.verifications.subscribe(services.verify_files)
    worker.long_work.subscribe(storage.clean)
    health.conditions.subscribe(office.libreoffice)
    health.conditions.subscribe(office.fonts)
