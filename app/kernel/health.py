"""How the installation is: each part says what is right, and what to do about what is not."""

import logging
import threading
import time
from collections.abc import Callable, Iterable
from concurrent.futures import Future
from dataclasses import dataclass
from enum import StrEnum

from flask import Flask, current_app
from sqlalchemy.exc import SQLAlchemyError

from app.kernel.hooks import Hook

log = logging.getLogger(__name__)

PATIENCE = 10.0  # seconds for the slowest part; they are asked at the same time


class HealthState(StrEnum):
    """Whether somebody must do something."""

    RIGHT = "rätt"
    WARNING = "varning"  # works, but not as it should
    STOPPED = "stopp"  # something stands still until somebody acts


@dataclass(frozen=True, slots=True)
class Condition:
    """One line: the part ("Databas"), its state, in Swedish what was seen and what to do."""

    part: str
    state: HealthState
    sentence: str
    advice: str = ""


Ask = Callable[[], Iterable[Condition]]

conditions: Hook[[], Iterable[Condition]] = Hook("health.conditions")
"""Asked by ``klubba check`` and its page. Subscribers look for themselves, change nothing, answer
within seconds, and never raise: what cannot be looked at is a condition too. Each is asked in a
thread with an application context of its own; :func:`part` names it, for when it does not answer.
"""

_parts: dict[Ask, str] = {}


def part(name: str) -> Callable[[Ask], Ask]:
    """Name the part that a subscriber of ``conditions`` looks at: ``@health.part("Databas")``."""

    def named(ask: Ask) -> Ask:
        _parts[ask] = name
        return ask

    return named


def look(*, patience: float = PATIENCE) -> list[Condition]:
    """Ask every part at once and return what they say, in the order in which they subscribed.

    One that has not answered after ``patience`` seconds is told as standing still, and left.
    """
    app = current_app._get_current_object()  # type: ignore[attr-defined]  # noqa: SLF001 -- Flask's documented way
    deadline = time.monotonic() + patience
    asked = [(ask, _begin(app, ask)) for ask in conditions]
    return [
        condition
        for ask, answer in asked
        for condition in _answer(_parts.get(ask, "Övrigt"), answer, deadline)
    ]


def _begin(app: Flask, ask: Ask) -> Future[list[Condition]]:
    """Ask in a thread that nothing waits for when the program ends."""
    answer: Future[list[Condition]] = Future()

    def run() -> None:
        try:
            with app.app_context():
                answer.set_result(list(ask()))
        except Exception as error:  # noqa: BLE001 -- it is told as a condition
            answer.set_exception(error)

    threading.Thread(target=run, name=f"look {_parts.get(ask, '')}", daemon=True).start()
    return answer


def _answer(name: str, answer: Future[list[Condition]], deadline: float) -> list[Condition]:
    try:
        return answer.result(max(0.0, deadline - time.monotonic()))
    except TimeoutError:
        return [
            Condition(name, HealthState.STOPPED, "Svarade inte i tid.", "Försök igen om en stund.")
        ]
    except SQLAlchemyError:
        sentence = "Kan kontrolleras först när databasen svarar som den ska."
        return [Condition(name, HealthState.WARNING, sentence)]
    except Exception as error:
        log.warning("%s gick inte att kontrollera.", name, exc_info=error)
        sentence = f"Kunde inte kontrolleras: {type(error).__name__}: {error}"
        return [Condition(name, HealthState.WARNING, sentence, "Läs mer i programmets logg.")]


def stopped(found: Iterable[Condition]) -> list[Condition]:
    """Return what stands still until somebody acts."""
    return [condition for condition in found if condition.state is HealthState.STOPPED]
