"""Answers that come at once, to several processes of the real web server."""

import pytest

from tests.crowd import crowd, expected


@pytest.mark.slow
def test_no_answer_is_lost_or_counted_twice_when_they_come_at_once(app, database_kind):
    counts, _ = crowd(app, 80, at_once=16)

    assert counts == expected(80), database_kind
    assert counts[0] == [14, 14, 13, 13, 13, 13]
