"""The association of these tests, and its boards."""

import pytest

from app.decisions.notice_board.services.proofs import Window
from tests.factories.people import create_notice_board
from tests.integration.after_the_meeting import own_board_world as world

__all__ = ["world"]


@pytest.fixture(autouse=True)
def own_window(app):
    """Keep what a test notes of the board from other tests, and from the forks that finish it with a mutant."""
    before = app.extensions["notice_board"]
    app.extensions["notice_board"] = Window(is_shared=False)
    yield
    app.extensions["notice_board"] = before


@pytest.fixture
def physical(db_session, world):
    """A notice board on a wall."""
    return create_notice_board(db_session, "Kansliets anslagstavla", digital=False)
