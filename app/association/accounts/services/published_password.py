"""Refuses sessions with the demonstration's public password in production, and reports its remaining logins."""

from collections.abc import Iterator

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.domain.demonstration import PUBLISHED_PASSWORD
from app.association.accounts.models import User
from app.association.accounts.services import authentication
from app.config import COMMAND
from app.kernel.core.app_state import get_state
from app.kernel.core.settings import settings
from app.kernel.health import conditions
from app.kernel.health.checks import read_only_session
from app.kernel.health.conditions import CheckResult, HealthState
from app.kernel.text.swedish import pluralize

PART = "Demonstration"
_START_ANEW = "Ge ett riktigt förbund en tom databas och en tom mapp (docs/operations/install.md)."


def is_session_refused(session: Session, login: queries.OpenSession) -> bool:
    """Refuse a session that was opened with the published password, before production or an upgrade forbade it."""
    # ``opened_with`` is the identity provider that was used to log in, and None for a password.
    if not (settings().production and login.is_demonstration_login and login.opened_with is None):
        return False
    return has_published_password(queries.get_user(session, login.user_id))


def has_published_password(user: User) -> bool:
    """Verifying is slow on purpose, so the result is cached by hash. The demonstration's logins share one."""
    verdicts: dict[str | None, bool] = get_state(__name__, dict)
    if user.password_hash not in verdicts:
        verdicts[user.password_hash] = authentication.verify_password(user, PUBLISHED_PASSWORD)
    return verdicts[user.password_hash]


@conditions.component(PART)
def check_demonstration() -> Iterator[CheckResult]:
    """In production, report the demonstration's data, and the open logins that still have its password or app."""
    if not settings().production:
        return
    with read_only_session() as session:
        if not queries.is_demonstration(session):
            return
        users = queries.list_open_users_with_password(session)
        with_password = [user.email for user in users if has_published_password(user)]
        with_app = queries.list_logins_with_published_app(session)
    if with_password:
        sentence = (
            f"Demonstrationens lösenord gäller inte i skarp drift, men finns kvar för {_name_some(with_password)}."
        )
        advice = (
            f"Välj ett nytt med {COMMAND} accounts invite E-POST, och stäng de andra kontona under Förbundet, Personer."
        )
        yield CheckResult(PART, HealthState.STOPPED, sentence, advice)
    if with_app:
        sentence = (
            f"Demonstrationens autentiseringsapp är också känd av alla, och finns kvar för {_name_some(with_app)}."
        )
        advice = f"Kör {COMMAND} accounts reset-second-factor E-POST för varje konto som ska vara kvar."
        yield CheckResult(PART, HealthState.WARNING, sentence, advice)
    yield CheckResult(
        PART, HealthState.WARNING, "Databasen innehåller demonstrationens påhittade uppgifter.", _START_ANEW
    )


def _name_some(emails: list[str]) -> str:
    first, *others = emails
    return f"{first} och {pluralize(len(others), 'ett konto', 'konton')} till" if others else first
