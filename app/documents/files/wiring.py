"""Registers the files package with the application."""

from flask import Flask

from app.documents.files import cli, domain, services
from app.documents.pdf import libreoffice, sandbox
from app.documents.word import parse_prose
from app.documents.word.prose import layout_blocks
from app.kernel.core import errors
from app.kernel.database import audit_chain, storage
from app.kernel.health import conditions
from app.kernel.jobs import worker
from app.kernel.mail import outbox
from app.kernel.text.rich.rich_text import has_own_blocks
from app.kernel.text.rich.stored_text import unpack_texts


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.cli.add_command(cli.commands)
    app.jinja_env.filters.update(blocks=parse_prose, laid_out=layout_blocks, unpacked=unpack_texts)
    app.jinja_env.tests.update(with_blocks=has_own_blocks)
    audit_chain.verifications.subscribe(services.verify_files)
    outbox.attaching.subscribe(services.refuse_macros)
    worker.long_jobs.subscribe(storage.clean_temp_directories)
    conditions.health_checks.subscribe(libreoffice.check_libreoffice)
    conditions.health_checks.subscribe(libreoffice.check_fonts)
    conditions.health_checks.subscribe(sandbox.check_sandbox)
