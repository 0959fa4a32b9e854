"""What one web process notes of the board, the others see."""

import multiprocessing

import pytest

from app.decisions.notice_board.services.proofs import Window


@pytest.mark.parametrize(("options", "is_seen"), [({}, True), ({"is_shared": False}, False)])
def test_a_visit_in_a_fork_is_seen_only_through_a_shared_window(options, is_seen):
    window = Window(**options)
    fork = multiprocessing.get_context("fork").Process(target=window.read)
    fork.start()
    fork.join()

    assert (fork.exitcode, window.read_at is not None) == (0, is_seen)
