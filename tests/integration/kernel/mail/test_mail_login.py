"""Logging in to the mail server: passwords as people choose them, and tokens of OAuth 2."""

from dataclasses import replace

import pytest
from aiosmtpd.smtp import AuthResult
from sqlalchemy import select

from app.kernel.jobs import worker
from app.kernel.mail.outbox import OutboxMessage, queue_mail
from app.kernel.mail.transport import create_mailer
from tests.support import smtp
from tests.support.smtp import build_smtp_settings
from tests.support.tokens import running_token_server

MAILBOX = "klubba@klubba.se"


@pytest.fixture
def reload_email(db_session, clock):
    """Queue one e-mail, and return a function that reloads it."""
    facts = {"heading": "Kallelse", "body": "Välkommen.", "subject_type": "x", "subject_id": 1}
    queue_mail(db_session, recipient="siv@example.se", **facts)
    db_session.commit()

    def read():
        db_session.expire_all()
        message = db_session.scalars(select(OutboxMessage).order_by(OutboxMessage.id)).first()
        db_session.commit()
        return message

    return read


def deliver(settings, mailer=None):
    mailer = mailer or create_mailer(settings)
    while worker.deliver_next(settings, mailer):
        pass


@pytest.mark.parametrize("mechanism", ["PLAIN", "LOGIN"])
def test_a_name_and_a_password_with_swedish_letters_are_let_in(app, reload_email, tmp_path, clock, mechanism):
    others = {"PLAIN", "LOGIN"} - {mechanism}
    with smtp.serving(tmp_path, security="starttls", auth_exclude_mechanism=others) as box:
        box.login = ("förbundet".encode(), "blåbärsö €".encode())
        # The ring comes as a sign of its own from some keyboards and files.
        credentials = {"smtp_username": "fo\u0308rbundet", "smtp_password": "bla\u030abärsö €"}
        deliver(build_smtp_settings(app, box, **credentials))

    assert reload_email().sent_at


def test_rejected_password_is_tried_once_and_the_email_waits(app, reload_email, tmp_path, clock):
    with smtp.serving(tmp_path, security="starttls") as box:
        credentials = {"smtp_username": "klubba", "smtp_password": "fel lösen"}
        for _ in range(20):
            deliver(build_smtp_settings(app, box, **credentials))
            clock.move(minutes=1)
        assert len(box.logins) == 1
        waiting = reload_email()
        assert (waiting.attempts, waiting.failed_at) == (0, None)
        assert "Kontrollera SMTP_USERNAME och SMTP_PASSWORD" in waiting.last_error
        assert "Lösenordet har å, ä, ö" in waiting.last_error
        assert "Svaret var: 535" in waiting.last_error

        clock.move(minutes=30)
        deliver(build_smtp_settings(app, box, smtp_username="klubba", smtp_password="hemligt"))

    assert reload_email().sent_at


class TestTokens:
    @pytest.fixture
    def box(self, tmp_path):
        with smtp.serving(tmp_path, security="starttls") as box:
            yield box

    @pytest.fixture
    def office(self, box):
        with running_token_server(box) as office:
            yield office

    def settings(self, app, box, office, **oauth):
        return build_smtp_settings(app, box, smtp_username=MAILBOX, smtp_oauth=replace(office.settings, **oauth))

    def test_token_is_reused_until_it_expires(self, app, reload_email, db_session, box, office, clock):
        settings = self.settings(app, box, office)
        mailer = create_mailer(settings)
        deliver(settings, mailer)
        (token_request,) = office.asked
        assert token_request["grant_type"] == "client_credentials"
        assert token_request["scope"] == "https://outlook.office365.com/.default"

        for minutes, fetched in ((50, 1), (6, 2)):
            clock.move(minutes=minutes)
            queue_mail(db_session, recipient="bo@example.se", heading="x", body="x", subject_type="x", subject_id=1)
            db_session.commit()
            deliver(settings, mailer)
            assert len(office.asked) == fetched

        assert len(box.received) == 3

    def test_revoked_token_is_replaced(self, app, reload_email, box, office, clock):
        settings = self.settings(app, box, office)
        mailer = create_mailer(settings)
        mailer.open()
        mailer.close()
        box.tokens.clear()
        deliver(settings, mailer)

        assert reload_email().sent_at
        assert len(office.asked) == 2

    @pytest.mark.parametrize(
        ("answer", "expected_error"),
        [
            ("AADSTS7000215: Invalid client secret provided.", "hemlighetens värde, inte dess id"),
            ("AADSTS7000222: The provided client secret keys are expired.", "har gått ut"),
        ],
    )
    def test_rejected_secret_is_reported_and_the_email_waits(
        self, app, reload_email, box, office, clock, answer, expected_error
    ):
        office.refusal = answer
        deliver(self.settings(app, box, office))

        waiting = reload_email()
        assert (waiting.attempts, waiting.failed_at) == (0, None)
        assert expected_error in waiting.last_error
        assert answer in waiting.last_error

    def test_forbidden_mailbox_is_reported(self, app, reload_email, box, office, clock):
        settings = self.settings(app, box, office)
        deliver(replace(settings, smtp_username="annan@klubba.se"))

        assert "släpper inte in appen till brevlådan annan@klubba.se" in reload_email().last_error

    def test_unreachable_token_server_is_reported(self, app, reload_email, box, office, clock):
        with smtp.silent_server() as port:
            pass  # nobody listens there any more
        closed = f"https://{smtp.HOST}:{port}/token"
        deliver(self.settings(app, box, office, token_url=closed))

        assert "Kontrollera SMTP_OAUTH_TOKEN_URL" in reload_email().last_error


def test_a_server_that_has_ended_passwords_gets_the_advice_to_use_oauth(app, reload_email, tmp_path):
    reply = "550 5.7.30 Basic authentication is not supported for Client Submission"

    def refuse(*_arguments):
        return AuthResult(success=False, handled=False, message=reply)

    with smtp.serving(tmp_path, security="starttls", authenticator=refuse) as box:
        deliver(build_smtp_settings(app, box, smtp_username="klubba", smtp_password="hemligt"))

    assert reload_email().failed_at is None
    assert "SMTP_OAUTH_CLIENT_ID" in reload_email().last_error
    assert "SMTP_PASSWORD" not in reload_email().last_error
