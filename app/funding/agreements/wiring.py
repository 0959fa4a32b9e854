"""Registers the agreements package with the application."""

from flask import Flask

from app.documents.sealing.services import may_read_pdf
from app.funding.agreements.domain import error_messages
from app.funding.agreements.routes import agreement_page, decision_letter, pdf, signatures
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    errors.register_messages(error_messages.SENTENCES)
    may_read_pdf.subscribe(pdf.may_read_pdf)
