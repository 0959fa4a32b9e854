"""Check that what the database holds encrypted can be read with the present SECRET_KEY."""

from collections.abc import Iterable, Iterator

from sqlalchemy import select

from app.kernel.core.hooks import Hook
from app.kernel.database.encryption import UNREADABLE_LINK
from app.kernel.health.checks import read_only_session
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.mail.outbox import OutboxMessage, pending_filters

checks: Hook[[], Iterable[CheckResult]] = Hook()
"""A package that encrypts something subscribes a check that tries to decrypt it."""


def list_problems() -> list[CheckResult]:
    """Run the decryption checks, including for queued e-mail, and return the failures."""
    results = [result for check in (*checks, _check_waiting_mail) for result in check()]
    return [result for result in results if result.state is not HealthState.OK]


def _check_waiting_mail() -> Iterator[CheckResult]:
    """Report queued e-mails whose links the present SECRET_KEY cannot decrypt."""
    with read_only_session() as session:
        bodies = session.scalars(select(OutboxMessage.body).where(*pending_filters()))
        count = sum(UNREADABLE_LINK in body for body in bodies)
    if count:
        yield CheckResult(
            "E-post",
            HealthState.STOPPED,
            f"Länkarna i {count} meddelanden som väntar går inte att läsa, eftersom SECRET_KEY har bytts.",
            "Sätt tillbaka den förra SECRET_KEY, eller filen secret i KLUBBA_HOME, innan worker startas.",
        )
