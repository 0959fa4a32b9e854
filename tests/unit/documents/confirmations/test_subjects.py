"""Only known subjects can be confirmed, and nothing typed fits in what is stored."""

import pytest

from app.documents.confirmations.domain import is_confirmable
from app.kernel.text.margin_notes import digest_value


@pytest.mark.parametrize(
    ("subject", "key", "digest", "expected"),
    [
        ("minutes:12", "recusal:12:7", digest_value("x"), True),
        ("association", "convener:1", digest_value(""), True),
        ("budget:12", "total", digest_value("x"), False),
        ("minutes:12", "Anna är sjuk", digest_value("x"), False),
        ("minutes:12", "closed_at", "11.50", False),
    ],
)
def test_what_can_be_confirmed(subject, key, digest, expected):
    assert is_confirmable(subject, key, digest) is expected
