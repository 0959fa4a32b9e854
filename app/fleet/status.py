"""What ``fleet list`` shows of each association, as a table or in Prometheus's text format."""

import json
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime

from sqlalchemy import func, select, text
from sqlalchemy.orm import Session

from app.config import SettingsError
from app.documents.files.queries import sum_stored_bytes
from app.factory import create_app
from app.fleet import overlaps
from app.fleet.register import Register, Tenant
from app.kernel.core import clock
from app.kernel.database import db, engines, outages, time_limits
from app.kernel.health import heartbeat
from app.kernel.mail import outbox
from app.kernel.ops import backup, schema

_HEADINGS = (*("Förbund", "Adress", "Schema", "Säkerhetskopia", "Worker"), *("Äldsta väntande e-post", "Storlek"))
_AGES = {  # by field of Status
    "backup_at": ("backup_age_seconds", "Time since the latest backup."),
    "worker_at": ("worker_silence_seconds", "Time since the worker's heartbeat."),
    "oldest_mail_at": ("mail_oldest_waiting_seconds", "Age of the oldest e-mail not yet sent."),
}


@dataclass(frozen=True, slots=True)
class Status:
    name: str
    host: str
    problem: str = ""
    revision: str = ""
    backup_at: datetime | None = None
    worker_at: datetime | None = None
    oldest_mail_at: datetime | None = None
    size: int | None = None  # bytes of database and stored files


def read_status(tenant: Tenant) -> Status:
    """Load the association's application and read its status; errors become its problem."""
    status = Status(tenant.name, tenant.host)
    try:
        app = create_app(tenant.require_settings())
        with app.app_context():
            time_limits.use(time_limits.REQUEST)
            try:
                return _read_database(replace(status, backup_at=_read_backup_time()))
            finally:
                db.engine().dispose()
    except SettingsError as error:
        return replace(status, problem=error.message)
    except Exception as error:  # noqa: BLE001 -- the others must still be listed
        reason = outages.explain_error(error, tenant.settings) or outages.first_line(error)
        return replace(status, problem=reason)


def _read_backup_time() -> datetime | None:
    with suppress(OSError, ValueError, KeyError, TypeError):
        return datetime.fromisoformat(backup.read_last_backup()["taken_at"])
    return None


def _read_database(status: Status) -> Status:
    """Return the status with schema, heartbeat, oldest unsent e-mail and size filled in."""
    problem = schema.find_problem(db.engine().execution_options(readonly=True))
    status = replace(status, problem=str(problem or ""))
    if engines.missing_sqlite_path(db.engine()):
        return status
    with db.new_session(read_only=True) as session:
        status = replace(status, revision=schema.current_revision(session.connection()))
        if problem:
            return status
        beat = heartbeat.get_latest(session).get(heartbeat.HeartbeatSource.WORKER)
        oldest = select(func.min(outbox.OutboxMessage.created_at)).where(*outbox.pending_filters())
        return replace(
            status,
            worker_at=beat.at if beat else None,
            oldest_mail_at=session.scalar(oldest),
            size=_measure_database_and_file_bytes(session),
        )


def _measure_database_and_file_bytes(session: Session) -> int:
    size = sum_stored_bytes(session)
    if file := engines.sqlite_path(db.engine()):
        return size + file.stat().st_size
    return size + int(session.scalar(text("SELECT pg_database_size(current_database())")))


def format_table(statuses: Sequence[Status]) -> str:
    rows = [_HEADINGS, *map(_format_cells, statuses)]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ["  ".join(map(str.ljust, row, widths, strict=True)).rstrip() for row in rows]
    problems = [f"STOPP {status.name}: {status.problem}" for status in statuses if status.problem]
    return "\n".join([*lines, *problems])


def list_overlap_warnings(register: Register) -> list[str]:
    """Return a line for each place that is not one association's alone, also of those that have left."""
    tenants = [*register.list_tenants(), *register.list_former_tenants()]
    layout = register.build_layout(tenants)
    warnings = [
        f"VARNING {tenant.name}: {overlap.sentence} {overlaps.ADVICE}"
        for tenant in tenants
        for overlap in layout.find_overlaps(tenant.name, overlaps.list_places(tenant.env))
    ]
    return list(dict.fromkeys(warnings))


def _format_cells(status: Status) -> tuple[str, ...]:
    moments = (status.backup_at, status.worker_at, status.oldest_mail_at)
    return (
        *(value or "–" for value in (status.name, status.host, status.revision)),
        *(f"{at.astimezone(clock.STOCKHOLM):%Y-%m-%d %H.%M}" if at else "–" for at in moments),
        "–" if status.size is None else f"{status.size / 1e6:.0f} MB",
    )


def format_prometheus(statuses: Sequence[Status]) -> str:
    """Format the statuses as Prometheus gauges, omitting figures that are unknown."""
    up = {status.name: int(not status.problem) for status in statuses}
    sizes = {status.name: status.size for status in statuses if status.size is not None}
    lines = [
        *_format_gauge("up", "Whether settings, database and schema are in order.", up),
        *_format_gauge("size_bytes", "Size of database and stored files.", sizes),
    ]
    for field, (name, description) in _AGES.items():
        ages = {
            status.name: round((clock.now() - moment).total_seconds())
            for status in statuses
            if (moment := getattr(status, field))
        }
        lines += _format_gauge(name, description, ages)
    return "\n".join(lines)


def _format_gauge(name: str, description: str, values: dict[str, int]) -> Iterator[str]:
    yield f"# HELP klubba_fleet_{name} {description}"
    yield f"# TYPE klubba_fleet_{name} gauge"
    for association, value in values.items():
        label = json.dumps(association, ensure_ascii=False)
        yield f"klubba_fleet_{name}{{association={label}}} {value}"
