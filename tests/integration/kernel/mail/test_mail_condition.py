"""The mail health check asks the server without sending an e-mail."""

from dataclasses import replace
from datetime import timedelta

import pytest

from app.kernel.core import clock
from app.kernel.health.conditions import HealthState
from app.kernel.mail import outbox
from app.kernel.mail.transport import check_mail as mail
from tests.support import smtp
from tests.support.smtp import build_smtp_settings


@pytest.fixture
def check_mail_with(app, monkeypatch):
    """Return a function that runs the mail check with the given settings."""

    def run_check(settings):
        with monkeypatch.context() as patch, app.app_context():
            patch.setitem(app.extensions, "settings", settings)
            (health,) = mail()
        return health

    return run_check


def test_server_accepting_login_and_sender_is_healthy(app, check_mail_with, tmp_path):
    with smtp.serving(tmp_path, security="starttls") as box:
        settings = build_smtp_settings(app, box, smtp_username="klubba", smtp_password="hemligt")
        health = check_mail_with(replace(settings, mail_from="Förbundet <klubba@förbund.example>"))

    assert (health.state, box.received) == (HealthState.OK, [])
    assert len(box.logins) == 1


def test_bad_login_refused_sender_and_down_server_are_reported(app, check_mail_with, tmp_path):
    with smtp.serving(tmp_path, security="starttls") as box:
        login = {"smtp_username": "klubba", "smtp_password": "fel"}
        refused = check_mail_with(build_smtp_settings(app, box, **login))
        box.refuses["klubba@localhost"] = "550 5.7.60 Not allowed to send as this sender"
        sender = check_mail_with(build_smtp_settings(app, box))
    gone = check_mail_with(build_smtp_settings(app, box))

    assert {refused.state, sender.state, gone.state} == {HealthState.STOPPED}
    assert "SMTP_PASSWORD" in refused.sentence
    assert "MAIL_FROM" in sender.sentence
    assert "tar inte emot förbindelser" in gone.sentence


def test_postponed_emails_give_a_warning_despite_a_healthy_server(app, db_session, check_mail_with, tmp_path):
    """The worker may have been started before the settings were mended."""
    outbox.queue_mail(
        db_session,
        recipient="karin@klubba.example",
        heading="Kallelse",
        body="Välkommen.",
        subject_type="meeting",
        subject_id=1,
    )
    db_session.flush()
    outbox.postpone(db_session, "Servern kräver inloggning.", until=clock.now() + timedelta(minutes=5))
    db_session.commit()
    with smtp.serving(tmp_path, security="starttls") as box:
        health = check_mail_with(build_smtp_settings(app, box))

    assert health.state is HealthState.WARNING
    assert health.sentence.endswith("men meddelanden väntar: Servern kräver inloggning.")
    assert "Starta om worker" in health.advice


def test_missing_smtp_host_is_fatal_only_in_production(app, check_mail_with):
    settings = replace(app.extensions["settings"], smtp_host="")

    assert check_mail_with(settings).state is HealthState.WARNING
    assert check_mail_with(replace(settings, production=True)).state is HealthState.STOPPED
