"""Answers that come at once, to several processes of the real web server."""

import pytest

from tests.crowd import compute_expected_counts, crowd


@pytest.mark.thorough(reason="a load test")
def test_no_answer_is_lost_or_counted_twice_when_they_come_at_once(app, database_kind):
    counts, _ = crowd(app, 80, concurrency=16)

    assert counts == compute_expected_counts(80), database_kind
    assert counts[0] == [14, 14, 13, 13, 13, 13]
