"""Secret links stay out of the database, and user text stays out of error messages."""

import secrets
from dataclasses import replace

import pytest
from sqlalchemy import text
from sqlalchemy.exc import IntegrityError

from app.kernel.mail import outbox as mail_outbox
from app.kernel.mail.outbox import OutboxMessage


def queue_email(session, body, heading="Din inloggning"):
    message = mail_outbox.queue_mail(
        session, recipient="bo@alvbygden.example", heading=heading, body=body,
        subject_type="invitation", subject_id=1,
    )  # fmt: skip
    session.flush()
    return message


def test_secret_link_is_encrypted_in_the_database(app, db_session):
    token = secrets.token_urlsafe(32)
    body = f"Hej Bo\n\nhttps://klubba.example/inbjudan/{token}\n\nHälsningar"
    message = queue_email(db_session, body)
    db_session.commit()

    stored = db_session.scalar(text("SELECT body FROM outbox_message"))
    assert token not in stored
    assert stored.startswith("Hej Bo\n\nhttps://klubba.example/inbjudan/⟦")
    db_session.expire_all()
    assert db_session.get_one(OutboxMessage, message.id).body == body

    before = app.extensions["settings"]
    app.extensions["settings"] = replace(before, secret_key=secrets.token_urlsafe(48))
    db_session.expire_all()
    assert "hemliga nyckel är bytt" in db_session.get_one(OutboxMessage, message.id).body
    app.extensions["settings"] = before


def test_database_error_does_not_leak_the_values(db_session):
    with pytest.raises(IntegrityError) as fault:
        queue_email(db_session, "Namnet på den som söker stöd", heading=None)

    assert "heading" in str(fault.value)
    for error_text in (str(fault.value), str(fault.value.orig)):
        assert "söker stöd" not in error_text
        assert "bo@alvbygden.example" not in error_text
