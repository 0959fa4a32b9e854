"""The settings that the two mail guides print work together: e-mail leaves, and the mailbox is read."""

import re

import pytest

from app.config import ROOT, Settings
from app.kernel.core.settings import settings
from tests.integration.association.inbox.test_fetch_job import deliver, fetch
from tests.integration.kernel.mail import test_mail_login
from tests.integration.kernel.mail.test_outbox import queue_email
from tests.support import smtp, tokens

pytestmark = pytest.mark.dovecot


def read_variables(guide, heading):
    section = (ROOT / "docs/operations" / guide).read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return dict(re.findall(r"^ *([A-Z_]+)=(\S+)$", section, re.MULTILINE))


@pytest.mark.parametrize(
    ("sending", "left_out", "clients"),
    [
        ("A relay or a password", (), {"READING-ID"}),
        ("A relay or a password", ("SMTP_USERNAME", "SMTP_PASSWORD"), {"READING-ID"}),
        ("Microsoft 365", (), {"APPLICATION-ID", "READING-ID"}),
        ("Microsoft 365", ("KLUBBA_IMAP_OAUTH_",), {"APPLICATION-ID"}),
    ],
)
def test_both_guides_can_be_followed(mailbox, db_session, configure, tmp_path, sending, left_out, clients):
    printed = read_variables("email.md", sending) | read_variables("mailbox.md", "Microsoft 365")
    env = {name: value for name, value in printed.items() if not name.startswith(left_out)}
    if "SMTP_USERNAME" in env:
        env["SMTP_USERNAME"] = test_mail_login.MAILBOX  # the one that the test server knows
    secret = tmp_path / "secret"
    secret.write_text(tokens.SECRET)
    deliver(mailbox, "Ett")
    queue_email(db_session)
    with smtp.serving(tmp_path, security="starttls") as box, tokens.running_token_server(box) as issuer:
        box.login = (test_mail_login.MAILBOX.encode(), tokens.SECRET.encode())
        # Only the places differ from the guides: every server and file is the test's own.
        env |= {name: str(secret) for name in env if name.endswith("_FILE")}
        env |= {name.replace("TENANT", "TOKEN_URL"): issuer.settings.token_url for name in env if "TENANT" in name}
        env |= {
            "SECRET_KEY": "x" * 32,
            "SMTP_HOST": smtp.HOST,
            "SMTP_PORT": str(box.port),
            "SMTP_CA_FILE": box.ca_file,
            "KLUBBA_IMAP_HOST": mailbox.settings.host,
            "KLUBBA_IMAP_PORT": str(mailbox.settings.port),
            "KLUBBA_IMAP_USERNAME": mailbox.settings.username,
            "KLUBBA_IMAP_CA_FILE": mailbox.settings.ca_file,
        }
        read = Settings.from_env(env)
        assert (read.imap.oauth or read.smtp_oauth).token_url == issuer.settings.token_url
        assert read.smtp_oauth.token_url in {"", issuer.settings.token_url}
        configure(**{name: getattr(read, name) for name in dir(read) if name.startswith(("smtp_", "imap", "mail_"))})

        assert fetch(db_session) == ["Ett"]
        test_mail_login.deliver(settings())

        assert box.arrived.is_set()
    assert {request["client_id"] for request in issuer.asked} == clients
