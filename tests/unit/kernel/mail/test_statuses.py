"""The displayed status of an e-mail claims only what is known."""

from datetime import UTC, datetime

import pytest

from app.kernel.mail.statuses import (
    DISMISSED_PREFIX,
    OUTAGE_PREFIX,
    SAVED_AS_FILE_NOTE,
    UNCERTAIN_NOTE,
    derive_status,
    summarize,
)

NOW = datetime(2017, 2, 15, 12, tzinfo=UTC)


@pytest.mark.parametrize(
    ("row", "sentence"),
    [
        ((None, None, None), "Skickas strax"),
        ((NOW, None, None), "Skickat"),
        ((NOW, None, SAVED_AS_FILE_NOTE), "Sparat som fil. Ingen e-postserver är inställd."),
        ((None, None, f"{OUTAGE_PREFIX}Ingen server."), "E-posten står stilla. Ingen server."),
        ((None, None, "Upptaget."), "Försöker igen. Upptaget."),
        ((None, None, UNCERTAIN_NOTE), f"Försöker igen. {UNCERTAIN_NOTE}"),
        ((None, NOW, "Adressen är felskriven."), "Kom inte fram. Adressen är felskriven."),
        ((None, NOW, f"{DISMISSED_PREFIX}Full."), "Skickas inte igen. Full."),
    ],
)
def test_each_state_has_its_words(row, sentence):
    assert derive_status(*row).sentence == sentence


def test_unacknowledged_email_has_uncertain_status():
    assert derive_status(None, NOW, UNCERTAIN_NOTE).word == "Oklart om det kom fram"


@pytest.mark.parametrize(
    "noted",
    [
        "{'siv@example.se': (550, b'5.1.1 User unknown')}",
        "(550, b'5.1.1 User unknown')",
        "(550, b\"5.1.1 User unknown\", 'klubba@example.se')",
    ],
)
def test_what_earlier_versions_noted_is_read_as_an_answer(noted):
    expected = "Servern tog inte emot meddelandet. Svaret var: 550 5.1.1 User unknown"
    assert derive_status(None, NOW, noted).why == expected


def test_a_summary_counts_as_sent_only_what_has_left():
    statuses = (
        [derive_status(NOW, None, None)] * 12
        + [derive_status(None, NOW, "Full.")] * 2
        + [derive_status(None, None, "")]
    )

    assert summarize(statuses) == "12 av 15 meddelanden har gått iväg, 2 kom inte fram"
    assert (
        summarize([derive_status(NOW, None, SAVED_AS_FILE_NOTE)] * 15)
        == "0 av 15 meddelanden har gått iväg, 15 finns bara som fil"
    )
