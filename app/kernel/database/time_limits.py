"""How long the database may be waited for (docs/operations/monitoring.md).

PostgreSQL waits for ever unless told otherwise. The limits are settings of a connection, and are
sent only when it is lent to another kind of work than last time, so pages pay no statement.
"""

from dataclasses import asdict, dataclass
from typing import Any

from flask import g, has_app_context

LOCK_SECONDS = 10  # on both databases; also for a free connection in the pool
# libpq's parameters, unless DATABASE_URL has them. A server that vanishes is noticed in a minute.
CONNECTION_PARAMETERS = {
    "connect_timeout": "10",
    "keepalives_idle": "30",
    "keepalives_interval": "10",
    "keepalives_count": "3",
    "tcp_user_timeout": "60000",
}


@dataclass(frozen=True, slots=True)
class TimeLimits:
    """PostgreSQL's settings of the same names, in seconds. 0 is no limit."""

    statement_timeout: float
    idle_in_transaction_session_timeout: float
    lock_timeout: float = LOCK_SECONDS


# A request may convert or read a file in mid-transaction, for as long as the proxy waits.
REQUEST = TimeLimits(statement_timeout=60, idle_in_transaction_session_timeout=300)
WORKER = TimeLimits(statement_timeout=600, idle_in_transaction_session_timeout=3600)
# Migrations, backups and imports take the time that the data needs.
COMMAND = TimeLimits(statement_timeout=0, idle_in_transaction_session_timeout=0)

# A limit that the operator has set for the server, database, role or URL shows in reset_val.
_SET_UNLESS_CONFIGURED = "SELECT set_config(name, %s, false) FROM pg_settings WHERE name = %s AND reset_val = '0'"


def use(limits: TimeLimits) -> None:
    """Choose the limits for the transactions that this application context begins from now on."""
    g.time_limits = limits


def get_current() -> TimeLimits:
    limits: TimeLimits = g.get("time_limits", COMMAND) if has_app_context() else COMMAND
    return limits


def send(dbapi: Any, limits: TimeLimits) -> None:
    """Set the limits on a PostgreSQL connection, except those the operator has set.

    They last only if the caller commits.
    """
    for name, seconds in asdict(limits).items():
        dbapi.execute(_SET_UNLESS_CONFIGURED, (str(round(seconds * 1000)), name))
