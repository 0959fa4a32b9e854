"""Registers the outgoing package with the application."""

from flask import Flask

from app.association.outgoing import queries
from app.kernel.mail.message import author_of_mail


def init_app(_app: Flask) -> None:
    author_of_mail.subscribe(queries.find_author)
