"""A server's refusal is blamed on the sender's account or on the one message."""

import pytest

from app.kernel.mail import smtp_errors
from app.kernel.mail.smtp_errors import HaltedError, RefusedError, Reply, TemporaryError

SENDER, HOST = "klubba@forbundet.example", "post.example"
EXCEPTION = "STOREDRV.Submission.Exception:"


@pytest.mark.parametrize("classify", [smtp_errors.classify_sender_reply, smtp_errors.classify_data_reply])
@pytest.mark.parametrize(
    ("code", "text", "remedy"),
    [
        (550, "5.7.30 Basic authentication is not supported for Client Submission", "OAuth"),
        (554, f"5.2.2 mailbox full; {EXCEPTION}QuotaExceededException", "Töm"),
        (554, f"5.2.0 {EXCEPTION}SubmissionQuotaExceededException", "inom ett dygn"),
        (550, "5.4.5 Daily user sending limit exceeded", "inom ett dygn"),
        (554, f"5.2.0 {EXCEPTION}OutboundSpamException", "häva spärren"),
        (550, "5.1.8 Access denied, bad outbound sender", "MAIL_FROM"),
    ],
)
def test_a_fault_of_the_senders_account_makes_all_messages_wait(classify, code, text, remedy):
    error = classify(Reply(code, text), SENDER, HOST)

    assert isinstance(error, HaltedError)
    assert not error.only_this_message
    assert remedy in str(error)


@pytest.mark.parametrize(
    ("code", "text", "expected"),
    [
        (552, "5.2.2 The recipient's mailbox is full", RefusedError),
        (554, f"5.2.0 {EXCEPTION}InvalidRecipientsException", RefusedError),
        (550, "5.7.30 REQUIRETLS support required", RefusedError),
        (554, "5.7.1 Virus found", RefusedError),
        (432, "4.3.2 Concurrent connections limit exceeded", TemporaryError),
    ],
)
def test_a_fault_of_one_message_stops_no_other(code, text, expected):
    assert type(smtp_errors.classify_data_reply(Reply(code, text), SENDER, HOST)) is expected
