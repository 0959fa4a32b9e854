"""Registers the preparation package with the application."""

from flask import Flask

from app.association.register import services as register
from app.funding.applications.domain import STANCE_WORDS
from app.funding.preparation import domain
from app.funding.preparation.routes import agenda, opinions, rounds
from app.funding.preparation.services import agenda as agenda_services
from app.funding.preparation.services import rounds as round_services
from app.kernel.core import errors


def init_app(app: Flask) -> None:
    errors.register_messages(domain.SENTENCES)
    app.jinja_env.globals.update(stance_words=STANCE_WORDS, ground_words=domain.GROUND_WORDS)
    register.matter_lost.subscribe(agenda_services.lost)
    register.matter_moved.subscribe(agenda_services.moved)
    register.matter_regained.subscribe(agenda_services.regained)
    register.matters_waiting.subscribe(agenda_services.waiting)
    register.matter_called.subscribe(agenda_services.call_up)
    register.recusal_hints.subscribe(round_services.board_hints)
