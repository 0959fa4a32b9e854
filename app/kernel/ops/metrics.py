"""The installation's figures in Prometheus's text format (docs/operations/monitoring.md)."""

import json
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from itertools import accumulate

from sqlalchemy import func, select
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app import __version__
from app.kernel.core import clock
from app.kernel.database.storage import StorageUnavailableError
from app.kernel.health import checks, heartbeat
from app.kernel.health.conditions import HealthState
from app.kernel.health.request_counts import BUCKETS, Totals
from app.kernel.mail import outbox
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.ops import backup

CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8"


def render(totals: Totals) -> str:
    """Return every metric. One that cannot be measured now is left out rather than given as 0."""
    lines = [
        *_header("info", "gauge", "The running version."),
        _sample("info", 1, version=__version__),
        *_request_metrics(totals),
        *_file_metrics(),
    ]
    try:
        with checks.read_only_session() as session:
            lines += [*_mail_metrics(session), *_heartbeat_metrics(session)]
        is_up = True
    except SQLAlchemyError:
        is_up = False
    lines += _gauge("database_up", int(is_up), "Whether the database could be read.")
    return "".join(f"{line}\n" for line in lines)


def _request_metrics(totals: Totals) -> Iterator[str]:
    yield from _header("http_requests_total", "counter", "Requests by route and status class.")
    for (route, status), count in totals.requests.items():
        yield _sample("http_requests_total", count, route=route, status=status)
    yield from _header("http_route_seconds_total", "counter", "Time spent answering, by route.")
    for route, seconds in totals.seconds.items():
        yield _sample("http_route_seconds_total", seconds, route=route)
    name = "http_request_duration_seconds"
    yield from _header(name, "histogram", "Time to answer a request.")
    for bound, count in zip((*BUCKETS, "+Inf"), accumulate(totals.buckets), strict=True):
        yield _sample(f"{name}_bucket", count, le=str(bound))
    yield _sample(f"{name}_sum", sum(totals.seconds.values()))
    yield _sample(f"{name}_count", sum(totals.buckets))


def _file_metrics() -> Iterator[str]:
    with suppress(OSError):
        free_bytes, _ = checks.find_least_free_space()
        yield from _gauge("disk_free_bytes", free_bytes, "Room on the fullest disk written to.")
    with suppress(OSError, StorageUnavailableError, ValueError, KeyError, TypeError):
        age = _age(datetime.fromisoformat(backup.read_last_backup()["taken_at"]))
        yield from _gauge("backup_age_seconds", age, "Time since the latest backup.")


def _mail_metrics(session: Session) -> Iterator[str]:
    count, oldest = session.execute(
        select(func.count(), func.min(OutboxMessage.created_at)).where(*outbox.pending_filters())
    ).one()
    yield from _gauge("mail_waiting", count, "E-mails not yet sent.")
    age = _age(oldest) if count else 0
    yield from _gauge("mail_oldest_waiting_seconds", age, "Age of the oldest of them.")
    refused = session.execute(select(func.count()).where(*outbox.undelivered_filters()))
    yield from _gauge("mail_undelivered", refused.scalar_one(), "Refused e-mails to attend to.")


def _heartbeat_metrics(session: Session) -> Iterator[str]:
    if beat := heartbeat.get_latest(session).get(heartbeat.HeartbeatSource.WORKER):
        yield from _gauge("worker_silence_seconds", _age(beat.at), "Time since its heartbeat.")
    if report := heartbeat.load_report(session):
        states: dict[str, int] = {}
        for condition in report.conditions:  # worst first
            states.setdefault(condition.part, list(HealthState).index(condition.state))
        yield from _header("check_state", "gauge", "The latest check: 0 ok, 1 warning, 2 stopped.")
        yield from (_sample("check_state", state, part=part) for part, state in states.items())


def _age(moment: datetime) -> int:
    return round((clock.now() - moment).total_seconds())


def _gauge(name: str, value: float, description: str) -> list[str]:
    return [*_header(name, "gauge", description), _sample(name, value)]


def _header(name: str, metric_type: str, description: str) -> list[str]:
    return [f"# HELP klubba_{name} {description}", f"# TYPE klubba_{name} {metric_type}"]


def _sample(name: str, value: float, **labels: str) -> str:
    # JSON escapes backslash, quote and newline as Prometheus does.
    pairs = ",".join(f"{k}={json.dumps(v, ensure_ascii=False)}" for k, v in labels.items())
    return f"klubba_{name}{{{pairs}}} {value}" if pairs else f"klubba_{name} {value}"
