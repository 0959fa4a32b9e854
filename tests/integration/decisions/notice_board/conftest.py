"""The association of these tests, and its boards."""

from __future__ import annotations

import pytest

from tests.factories.people import create_notice_board
from tests.integration.after_the_meeting import own_board_world as world

__all__ = ["world"]


@pytest.fixture
def physical(db_session, world):
    """A notice board on a wall."""
    return create_notice_board(db_session, "Kansliets anslagstavla", digital=False)
