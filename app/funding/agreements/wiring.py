"""Registers the agreements package with the application."""

from flask import Flask

from app.documents.sealing.services import may_read_pdf
from app.funding.agreements import domain, routes
from app.funding.agreements.routes import pdf
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    may_read_pdf.subscribe(pdf.may_read_pdf)
