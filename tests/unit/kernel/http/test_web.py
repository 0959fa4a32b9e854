"""Safe redirect targets."""

import pytest

from app.kernel.http.web import sanitize_redirect_url


@pytest.mark.parametrize(
    ("text", "target"),
    [
        ("/sammantraden/1?visa=allt", "/sammantraden/1?visa=allt"),
        (None, "/hem"),
        ("", "/hem"),
        ("https://annan.example/", "/hem"),
        ("//annan.example/", "/hem"),
        ("/\\annan.example/", "/hem"),
        ("/a\\b", "/hem"),
        ("/a\nb", "/hem"),
        ("sammantraden", "/hem"),
        ("/x:y", "/x:y"),
    ],
)
def test_only_local_urls_are_redirect_targets(text: str | None, target: str) -> None:
    assert sanitize_redirect_url(text, "/hem") == target
