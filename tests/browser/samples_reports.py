"""Sample URLs for reports in each state, and for the breakdowns."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.funding.reports import queries
from app.funding.reports.domain import Period

Maker = Callable[[Session], Iterable[dict[str, Any]]]


def _reports(wanted: Callable[[Period], bool], **more: int) -> Maker:
    def make(session: Session) -> Iterable[dict[str, Any]]:
        return {
            (one.state, one.final, own.individual): {
                "initiative_id": own.initiative.id,
                "number": one.number,
                **more,
            }
            for own in queries.list_all_schedules(session)
            for one in own.periods
            if wanted(one) and (one == own.owed or not one.unsent)
        }.values()

    return make


BY_ENDPOINT: dict[str, Maker] = {
    "reports.report": _reports(lambda _one: True),
    "reports.write": _reports(lambda one: one.owed),
    "reports.check": _reports(lambda one: one.owed),
    "reports.word": _reports(lambda one: one.state in {"sent", "accepted"}, serial=1),
    "figures.edit": lambda _session: [{"key": "work"}, {"key": "ny-remittent"}],
}
