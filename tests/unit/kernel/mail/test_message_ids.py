"""A Message-ID ends in the sender's domain."""

import pytest

from app.kernel.mail.outbox import build_message_id


@pytest.mark.parametrize(
    ("sender", "domain"),
    [
        ("klubba@forbundet.example", "forbundet.example"),
        ("Kansliet <klubba@förbundet.example>", "xn--frbundet-n4a.example"),
        ("klubba@a..example", "klubba.invalid"),
        ("", "klubba.invalid"),
    ],
)
def test_the_domain_is_the_senders(sender, domain):
    assert build_message_id(sender).endswith(f"@{domain}>")
