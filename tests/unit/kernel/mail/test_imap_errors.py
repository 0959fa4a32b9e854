"""What the replies of an IMAP server are taken to mean."""

import pytest

from app.config import ImapSettings
from app.kernel.mail.imap_errors import explain_refused_login, recognise_reply

MICROSOFT = ImapSettings("Outlook.Office365.com", "kansli", "hemligt")  # never connected to


@pytest.mark.parametrize(("backoff", "seconds"), [("299910", 299.91), ("0", 60), ("9" * 15, 86400), ("snart", 300)])
def test_the_pause_is_the_servers_within_reason(backoff, seconds):
    error = recognise_reply(f"Request is throttled. Suggested Backoff Time: {backoff} milliseconds", MICROSOFT)

    assert error.retry_after.total_seconds() == seconds


def test_a_password_at_microsoft_is_not_said_to_be_wrong():
    advice = str(explain_refused_login("AUTHENTICATE failed.", MICROSOFT, ""))

    assert "KLUBBA_IMAP_OAUTH_CLIENT_ID" in advice
    assert "KLUBBA_IMAP_PASSWORD" not in advice
