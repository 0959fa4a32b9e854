"""Registers the outgoing package with the application."""

from flask import Flask

from app.association.outgoing import domain, queries, services
from app.association.register.services.readers import exposures
from app.kernel.core import errors
from app.kernel.mail import outbox, pdfs, templates
from app.kernel.mail.message import author_of_mail


def init_app(_app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    errors.register_messages(outbox.SENTENCES)
    templates.case_numbers.provide(queries.find_case_number)
    templates.usable_links.provide(services.issue_usable_link)
    author_of_mail.provide(queries.find_author)
    exposures.subscribe(services.list_exposures)
