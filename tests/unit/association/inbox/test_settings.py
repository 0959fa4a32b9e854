"""A mailbox is set wholly or not at all, and is only ever read over TLS."""

from datetime import date

import pytest

from app.config import ImapSettings, Settings, SettingsError

BASE = {"SECRET_KEY": "x" * 32}
MAILBOX = {"KLUBBA_IMAP_HOST": "post.example", "KLUBBA_IMAP_USERNAME": "kansli", "KLUBBA_IMAP_PASSWORD": "hemligt"}
OAUTH = {"SMTP_OAUTH_CLIENT_ID": "a", "SMTP_OAUTH_CLIENT_SECRET": "b", "SMTP_OAUTH_TENANT": "c", "SMTP_USERNAME": "d"}


def read(variables):
    return Settings.from_env(BASE | variables).imap


def test_the_settings_are_read_with_tls_as_the_default():
    assert read({}) is None
    assert read(MAILBOX) == ImapSettings("post.example", "kansli", "hemligt", 993, False, "", "INBOX", None)
    assert "hemligt" not in repr(read(MAILBOX))
    chosen = read(MAILBOX | {"KLUBBA_IMAP_SECURITY": "STARTTLS", "KLUBBA_IMAP_SINCE": "2026-12-01"})
    assert (chosen.port, chosen.uses_starttls, chosen.since) == (143, True, date(2026, 12, 1))
    assert read(MAILBOX | OAUTH | {"KLUBBA_IMAP_PASSWORD": ""}).password == ""


@pytest.mark.parametrize(
    ("name", "value"),
    [("SECURITY", "none"), ("SINCE", "i går"), ("PORT", "0"), ("HOST", ""), ("USERNAME", ""), ("PASSWORD", "")],
)
def test_a_wrong_or_missing_setting_is_named(name, value):
    with pytest.raises(SettingsError, match=f"KLUBBA_IMAP_{name}"):
        read(MAILBOX | {f"KLUBBA_IMAP_{name}": value})


def test_the_mailbox_takes_what_it_lacks_from_the_sender_but_not_another_applications_secret():
    assert read(MAILBOX | OAUTH).oauth is None
    elsewhere = read(MAILBOX | OAUTH | {"KLUBBA_IMAP_OAUTH_TENANT": "e"}).oauth
    assert (elsewhere.client_id, elsewhere.client_secret, elsewhere.token_url.split("/")[3]) == ("a", "b", "e")
    with pytest.raises(SettingsError, match="kräver KLUBBA_IMAP_OAUTH_CLIENT_SECRET"):
        read(MAILBOX | OAUTH | {"KLUBBA_IMAP_OAUTH_CLIENT_ID": "f"})
    with pytest.raises(SettingsError, match="kräver KLUBBA_IMAP_OAUTH_TENANT"):
        read(MAILBOX | {"KLUBBA_IMAP_OAUTH_CLIENT_ID": "f"})
