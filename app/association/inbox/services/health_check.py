"""The health check of the mailbox. It logs in and opens the folder, but fetches nothing."""

from collections.abc import Iterator
from contextlib import suppress

from sqlalchemy.exc import SQLAlchemyError

from app.association.inbox import queries
from app.association.inbox.services.fetch_job import open_mailbox
from app.config import ImapSettings
from app.kernel.core import clock
from app.kernel.core.settings import absolute_url, settings
from app.kernel.health import conditions
from app.kernel.health.checks import read_only_session
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.mail import imap
from app.kernel.mail.imap_errors import MailboxError, ThrottledError
from app.kernel.text.swedish import pluralize

COMPONENT = "Brevlåda"
TIMEOUTS = imap.Timeouts(reply=5, session=8)  # within the time that all checks have
_PAUSE_ADVICE = "Meddelandena ligger kvar i brevlådan, och hämtas när väntetiden har gått."


@conditions.component(COMPONENT)
def check_mailbox() -> Iterator[CheckResult]:
    trouble, waiting = "", 0
    is_paused = False
    with suppress(SQLAlchemyError), read_only_session() as session:  # the database has its own check
        waiting = queries.count_messages(session).waiting
        if cursor := queries.find_cursor(session):
            trouble = cursor.trouble
            is_paused = cursor.paused_until is not None and clock.now() < cursor.paused_until
    mailbox = settings().imap
    if mailbox and is_paused:
        yield CheckResult(COMPONENT, HealthState.WARNING, trouble, _PAUSE_ADVICE)
    elif mailbox:
        yield _try_mailbox(mailbox, trouble)
    elif waiting:
        count = pluralize(waiting, "ett hämtat meddelande", "hämtade meddelanden")
        sentence = f"Ingen brevlåda är längre inställd, men {count} väntar på att diarieföras."
        yield CheckResult(COMPONENT, HealthState.WARNING, sentence, f"Öppna {absolute_url('/diarium/inkommet')}.")


def _try_mailbox(mailbox: ImapSettings, trouble: str) -> CheckResult:
    try:
        with open_mailbox(mailbox, TIMEOUTS):
            summary = f"Brevlådan {mailbox.username} går att läsa hos {mailbox.host}"
    except ThrottledError as error:
        return CheckResult(COMPONENT, HealthState.WARNING, str(error), _PAUSE_ADVICE)
    except MailboxError as error:
        advice = "Meddelandena ligger kvar i brevlådan, och hämtas när det är åtgärdat."
        return CheckResult(COMPONENT, HealthState.STOPPED, str(error), advice)
    if trouble:  # the worker may have other settings, or fail on one message
        advice = "Klubba försöker igen inom en halvtimme. Har inställningarna ändrats? Starta om worker."
        return CheckResult(COMPONENT, HealthState.WARNING, f"{summary}, men hämtningen står stilla: {trouble}", advice)
    return CheckResult(COMPONENT, HealthState.OK, f"{summary}.")
