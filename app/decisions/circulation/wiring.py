"""Registers the circulation package with the application."""

from flask import Flask

from app.decisions.after_meeting import services as after_meeting
from app.decisions.circulation import domain, routes
from app.decisions.circulation.services import sensitivity
from app.documents.secret_text.queries.files import printed_marks
from app.kernel.core import errors


def init_app(_app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    after_meeting.rows.subscribe(routes.list_rows)
    printed_marks.subscribe(sensitivity.map_frozen_secrecy)
