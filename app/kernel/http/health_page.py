"""``/halsa``, for load balancers and monitors (docs/operations/monitoring.md)."""

import logging

from flask import Flask, Response, current_app, request
from sqlalchemy.exc import SQLAlchemyError

from app.kernel.core.settings import settings
from app.kernel.database import outages
from app.kernel.health import checks, heartbeat, locks
from app.kernel.health.conditions import filter_stopped
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.ops import schema

log = logging.getLogger(__name__)

_DISK_PROBLEM = "Disken är full eller går inte att skriva på."  # the check's own text names paths


def init_app(app: Flask) -> None:
    app.add_url_rule("/halsa", "health", health)


@requires(PUBLIC)
def health() -> Response:
    """Answer "ok" while pages can be shown, with a line for each problem.

    With ``?strikt``, any problem gives 503, and a locked database counts as one.
    """
    try:
        return _check(is_strict="strikt" in request.args)
    except SQLAlchemyError as error:
        outage = outages.diagnose_error(error, settings()) or outages.DATABASE_UNREACHABLE
        log.error("%s", outages.format_for_log(outage, error))  # noqa: TRY400 -- it says all
        return _respond(["fel", outage.words], 503)


def _check(*, is_strict: bool) -> Response:
    if schema_error := schema.find_problem(current_app.extensions["reading_engine"]):
        log.error("%s", schema_error)
        return _respond(["fel", "databasen passar inte programmet"], 503)
    if is_strict and locks.is_database_locked():
        return _respond(["fel", outages.DATABASE_LOCKED.reason], 503)
    problems = [condition.sentence for condition in filter_stopped(heartbeat.check_worker())]
    if _has_disk_problem():
        problems.append(_DISK_PROBLEM)
    if is_strict and problems:
        return _respond(["fel", *problems], 503)
    return _respond(["ok", *problems], 200)


def _has_disk_problem() -> bool:
    try:
        return bool(filter_stopped(checks.check_disk()))
    except OSError:
        return True


def _respond(lines: list[str], status: int) -> Response:
    # Expose the URL as the application sees it, to help diagnose a misconfigured proxy.
    headers = {"Link": f'<{request.base_url}>; rel="self"'}
    text = "".join(f"{line}\n" for line in lines)
    return Response(text, status, headers=headers, mimetype="text/plain")
