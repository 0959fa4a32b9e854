"""Preparing an application for the board: opinions, group meetings, the brief and the agenda."""

from flask import Flask

from app.applications.domain import STANCE_WORDS
from app.kernel import errors
from app.preparation import domain
from app.preparation.routes import agenda, opinions, rounds
from app.preparation.services import agenda as agenda_services
from app.preparation.services import rounds as round_services
from app.registry import services as registry


def init_app(app: Flask) -> None:
    """Register the capability with the application."""
    errors.register_messages(domain.SENTENCES)
    app.jinja_env.globals.update(stance_words=STANCE_WORDS, ground_words=domain.GROUND_WORDS)
    registry.matter_lost.subscribe(agenda_services.lost)
    registry.matter_moved.subscribe(agenda_services.moved)
    registry.matter_regained.subscribe(agenda_services.regained)
    registry.matters_waiting.subscribe(agenda_services.waiting)
    registry.matter_called.subscribe(agenda_services.call_up)
    registry.recusal_hints.subscribe(round_services.board_hints)
