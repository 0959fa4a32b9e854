"""Registers the package of saved e-mail with the application."""

from flask import Flask

from app.association.saved_mail import domain, queries, routes
from app.documents.screening.queries import outgoing_files
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.register_blueprint(routes.pages)
    outgoing_files.subscribe(queries.select_message_ids)  # its page warns of personnummer, also in large attachments
