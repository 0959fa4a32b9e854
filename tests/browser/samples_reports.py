"""Sample URLs for reports in each state, and for the breakdowns."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.funding.reports.domain.periods import Period
from app.funding.reports.queries import schedules

Maker = Callable[[Session], Iterable[dict[str, Any]]]


def _sample_reports(is_included: Callable[[Period], bool], **extra_values: int) -> Maker:
    def make(session: Session) -> Iterable[dict[str, Any]]:
        return {
            (period.state, period.final, schedule.individual): {
                "initiative_id": schedule.initiative.id,
                "number": period.number,
                **extra_values,
            }
            for schedule in schedules.list_schedules(session)
            if not schedule.initiative.is_own  # it has no owner to let in
            for period in schedule.periods
            if is_included(period) and (period == schedule.owed or not period.unsent)
        }.values()

    return make


BY_ENDPOINT: dict[str, Maker] = {
    "reports.report": _sample_reports(lambda _one: True),
    "reports.write": _sample_reports(lambda period: period.owed),
    "reports.check": _sample_reports(lambda period: period.owed),
    "reports.word": _sample_reports(lambda period: period.state in {"sent", "accepted"}, serial=1),
    "figures.edit": lambda _session: [{"key": "work"}, {"key": "ny-remittent"}],
}
