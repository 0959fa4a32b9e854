"""Run the installation's health checks. Each reports a status and, if needed, what to do."""

import logging
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from dataclasses import dataclass
from enum import StrEnum

from flask import Flask, current_app
from sqlalchemy.exc import SQLAlchemyError

from app.kernel.core.hooks import Hook
from app.kernel.database import time_limits

log = logging.getLogger(__name__)

CHECK_TIMEOUT = 10.0  # seconds for all checks together; they run concurrently


class HealthState(StrEnum):
    """Whether an administrator has to act."""

    OK = "rätt"
    WARNING = "varning"  # works, but not as it should
    STOPPED = "stopp"  # something is down until an administrator acts


@dataclass(frozen=True, slots=True)
class CheckResult:
    """One line of the report: the component ("Databas"), its state, and Swedish text and advice."""

    part: str
    state: HealthState
    sentence: str
    advice: str = ""


HealthCheck = Callable[[], Iterable[CheckResult]]

health_checks: Hook[[], Iterable[CheckResult]] = Hook()
"""The health checks, run by ``klubba check`` and its page. A check inspects the real thing, changes
nothing, returns within seconds and never raises: being unable to check is a result too. Each runs
in its own thread and application context. :func:`component` names it, in case it does not answer.
"""

_component_names: dict[HealthCheck, str] = {}


def component(name: str) -> Callable[[HealthCheck], HealthCheck]:
    """Decorator that names the component a check covers: ``@conditions.component("Databas")``."""

    def decorator(check: HealthCheck) -> HealthCheck:
        _component_names[check] = name
        return check

    return decorator


def run_checks(*, timeout: float = CHECK_TIMEOUT) -> list[CheckResult]:
    """Run all checks concurrently and return their results in subscription order.

    A check that has not finished by the timeout is reported as stopped and left running.
    """
    app = current_app._get_current_object()  # type: ignore[attr-defined]  # noqa: SLF001 -- Flask's documented way
    deadline = time.monotonic() + timeout
    running = [(check, _start_check(app, check)) for check in health_checks]
    return [
        check_result
        for check, future in running
        for check_result in _await_results(_component_names.get(check, "Övrigt"), future, deadline)
    ]


def _start_check(app: Flask, check: HealthCheck) -> Future[list[CheckResult]]:
    """Run the check in a daemon thread, so that one that hangs cannot block the exit."""
    future: Future[list[CheckResult]] = Future()

    def run() -> None:
        try:
            with app.app_context():
                time_limits.use(time_limits.REQUEST)
                future.set_result(list(check()))
        except Exception as error:  # noqa: BLE001 -- reported as a check result
            future.set_exception(error)

    threading.Thread(target=run, name=f"check {_component_names.get(check, '')}", daemon=True).start()
    return future


def _await_results(name: str, future: Future[list[CheckResult]], deadline: float) -> list[CheckResult]:
    """Wait for a check's results; a timeout or an exception becomes a result too."""
    try:
        return future.result(max(0.0, deadline - time.monotonic()))
    except TimeoutError:
        return [CheckResult(name, HealthState.STOPPED, "Svarade inte i tid.", "Försök igen om en stund.")]
    except SQLAlchemyError:
        message = "Kan kontrolleras först när databasen svarar som den ska."
        return [CheckResult(name, HealthState.WARNING, message)]
    except Exception as error:
        log.warning("%s gick inte att kontrollera.", name, exc_info=error)
        message = f"Kunde inte kontrolleras: {type(error).__name__}: {error}"
        return [CheckResult(name, HealthState.WARNING, message, "Läs mer i programmets logg.")]


def filter_stopped(results: Iterable[CheckResult]) -> list[CheckResult]:
    """Return the results in state STOPPED, which need an administrator."""
    return [check_result for check_result in results if check_result.state is HealthState.STOPPED]
