"""Rendering e-mails from templates, without a request or an application."""

from datetime import UTC, datetime
from email import message_from_bytes, policy

import pytest
from jinja2 import UndefinedError

from app.kernel.mail.message import build_message
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.mail.templates import Email, format_body, render_email

TEMPLATE = "meetings/review/email/draft_commented.txt"


def render(chair):
    return render_email(TEMPLATE, chair=chair, meeting="mötet", link="LÄNK")


def test_the_layout_adds_greeting_sign_off_and_footer():
    email = Email("Ämne", "Text.", "du är ledamot.").with_paragraphs("", "Länk.")

    assert format_body(email, sender="Förbundet", name="Asta") == (
        "Hej Asta\n\nText.\n\nLänk.\n\nMed vänlig hälsning\nFörbundet\n\n"
        "--\nDu får det här meddelandet eftersom du är ledamot.\n"
    )
    assert format_body(email, sender="Förbundet").startswith("Hej\n\nText.")


def test_what_a_user_typed_is_neither_escaped_nor_evaluated():
    typed = "<b>A & B</b> {{ 7 * 7 }} {% if %} {0}"
    email = render(typed)

    assert email.subject.startswith(typed)
    assert typed in format_body(email, sender="Förbundet")


def test_a_missing_name_is_an_error():
    with pytest.raises(UndefinedError, match="link"):
        render_email(TEMPLATE, chair="Asta", meeting="mötet")


@pytest.mark.parametrize("line_break", ["\n", "\r\n", "\u2028", " =?utf-8?q?=0D=0A?="])
def test_a_line_break_in_the_subject_adds_no_header(line_break):
    email = render(f"Asta{line_break}Bcc: annan@example.org")
    row = OutboxMessage(
        message_id="<1@klubba>",
        recipient="bo@example.org",
        heading=email.subject,
        body=email.text,
        attachments=[],
        created_at=datetime(2017, 2, 15, tzinfo=UTC),
    )

    sent = build_message(row, sender="klubba@example.org", storage=None).as_bytes()

    received = message_from_bytes(sent, policy=policy.default)
    assert received["Bcc"] is None
    assert received["Subject"] == email.subject
