"""The mail health check asks the server without sending an e-mail."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from app.kernel.core import clock
from app.kernel.health.conditions import HealthState
from app.kernel.mail import outbox
from app.kernel.mail.transport import check_mail as mail
from tests.support import smtp
from tests.support.smtp import settings_to


@pytest.fixture
def look(app, monkeypatch):
    """Return a function that runs the mail check with the given settings."""

    def ask(settings):
        with monkeypatch.context() as patch, app.app_context():
            patch.setitem(app.extensions, "settings", settings)
            (found,) = mail()
        return found

    return ask


def test_a_server_that_lets_us_in_and_takes_our_address_is_right(app, look, tmp_path):
    with smtp.serving(tmp_path, security="starttls") as box:
        settings = settings_to(app, box, smtp_username="klubba", smtp_password="hemligt")
        found = look(replace(settings, mail_from="Förbundet <klubba@förbund.example>"))

    assert (found.state, box.received) == (HealthState.OK, [])
    assert len(box.logins) == 1


def test_what_stops_letters_is_told(app, look, tmp_path):
    with smtp.serving(tmp_path, security="starttls") as box:
        login = {"smtp_username": "klubba", "smtp_password": "fel"}
        refused = look(settings_to(app, box, **login))
        box.refuses["klubba@localhost"] = "550 5.7.60 Not allowed to send as this sender"
        sender = look(settings_to(app, box))
    gone = look(settings_to(app, box))

    assert {refused.state, sender.state, gone.state} == {HealthState.STOPPED}
    assert "SMTP_PASSWORD" in refused.sentence
    assert "MAIL_FROM" in sender.sentence
    assert "tar inte emot förbindelser" in gone.sentence


def test_letters_that_wait_although_the_server_is_right_are_told(app, db_session, look, tmp_path):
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
    outbox.postpone(
        db_session, "Servern kräver inloggning.", until=clock.now() + timedelta(minutes=5)
    )
    db_session.commit()
    with smtp.serving(tmp_path, security="starttls") as box:
        found = look(settings_to(app, box))

    assert found.state is HealthState.WARNING
    assert found.sentence.endswith("men meddelanden väntar: Servern kräver inloggning.")
    assert "Starta om worker" in found.advice


def test_without_a_server_it_stands_still_in_production_only(app, look):
    settings = replace(app.extensions["settings"], smtp_host="")

    assert look(settings).state is HealthState.WARNING
    assert look(replace(settings, production=True)).state is HealthState.STOPPED
