"""Which reports an initiative owes, the life of one, and who may do what. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date, timedelta
from enum import StrEnum

from app.funding.agreements.domain.terms import PlannedReport
from app.funding.initiatives.domain import has_applicant_role, is_on_owner_side
from app.kernel.core.actor import is_auditor, is_board, is_office, is_preparatory_member, permission
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import StateMachine, Transition

SEE_ALL = permission("reports.see_all", is_office, is_board, is_auditor)
WRITE_REPORT = permission("reports.write", is_office, (has_applicant_role, is_on_owner_side))
READ_EARLIER_VERSIONS = permission("reports.read_earlier_versions", is_office, is_auditor, is_on_owner_side)
FOLLOW_REPORTS = permission("reports.follow", is_preparatory_member)
HANDLE_REPORTS = permission("reports.handle", is_office)


class ReportState(StrEnum):
    """Where a report is; one that is only awaited has no row."""

    DRAFT = "draft"
    SENT = "sent"
    RETURNED = "returned"
    ACCEPTED = "accepted"
    CORRECTING = "correcting"
    WAIVED = "waived"
    BEFORE = "before"  # all that were due before the installation could take reports


class ReportEvent(StrEnum):
    """What can happen to a report."""

    SEND = "send"
    RETURN = "return"
    ACCEPT = "accept"
    CORRECT = "correct"
    KEEP_SENT = "keep_sent"
    KEEP_ACCEPTED = "keep_accepted"
    WAIVE = "waive"
    ASK_AGAIN = "ask_again"


EDITABLE_STATES = (ReportState.DRAFT, ReportState.RETURNED, ReportState.CORRECTING)
REPORT_MACHINE: StateMachine[ReportState, ReportEvent, None] = StateMachine(
    "report",
    ReportState.DRAFT,
    [
        *(Transition(state, ReportEvent.SEND, ReportState.SENT) for state in EDITABLE_STATES),
        Transition(ReportState.SENT, ReportEvent.RETURN, ReportState.RETURNED),
        Transition(ReportState.SENT, ReportEvent.ACCEPT, ReportState.ACCEPTED),
        Transition(ReportState.SENT, ReportEvent.CORRECT, ReportState.CORRECTING),
        Transition(ReportState.ACCEPTED, ReportEvent.CORRECT, ReportState.CORRECTING),
        Transition(ReportState.CORRECTING, ReportEvent.KEEP_SENT, ReportState.SENT),
        Transition(ReportState.CORRECTING, ReportEvent.KEEP_ACCEPTED, ReportState.ACCEPTED),
        Transition(ReportState.DRAFT, ReportEvent.WAIVE, ReportState.WAIVED),
        Transition(ReportState.WAIVED, ReportEvent.ASK_AGAIN, ReportState.DRAFT),
        Transition(ReportState.BEFORE, ReportEvent.ASK_AGAIN, ReportState.DRAFT),
    ],
)
_TAGS = {
    None: ("coming", "Väntas"),
    ReportState.DRAFT: ("draft", "Utkast"),
    ReportState.SENT: ("current", "Inskickad"),
    ReportState.RETURNED: ("warning", "Återsänd"),
    ReportState.ACCEPTED: ("done", "Godkänd"),
    ReportState.CORRECTING: ("draft", "Rättas"),
    ReportState.WAIVED: ("skipped", "Behövs inte"),
    ReportState.BEFORE: ("skipped", "Utanför Klubba"),
}


@dataclass(frozen=True, slots=True)
class Period:
    """One report that an initiative owes or has made: its number stays when days are moved."""

    number: int
    starts_on: date
    ends_on: date
    due_on: date
    final: bool
    state: ReportState | None = None
    extended_to: date | None = None
    is_superseded: bool = False  # a final report after which the initiative went on

    @property
    def deadline(self) -> date:
        """Return the last day: the agreement's, or a later one that the office has given."""
        return max(self.due_on, self.extended_to or self.due_on)

    @property
    def name(self) -> str:
        """The Swedish name of the kind: "Slutrapport" or "Lägesrapport"."""
        return "Slutrapport" if self.final else "Lägesrapport"

    @property
    def title(self) -> str:
        """The Swedish title, numbered for a progress report: "Lägesrapport 2"."""
        if self.state is ReportState.BEFORE:
            return "Tidigare rapporter"
        if self.is_superseded:
            return "Tidigare slutrapport"
        return self.name if self.final else f"{self.name} {self.number}"

    @property
    def span(self) -> str:
        """The reporting period as text."""
        if self.final and self.starts_on == self.ends_on:  # ended within time that is reported
            return "tiden efter förra rapporten"
        return f"{self.starts_on} – {self.ends_on}"

    @property
    def unsent(self) -> bool:
        """Whether the report is not begun, or is still a first draft."""
        return self.state in {None, ReportState.DRAFT}

    @property
    def owed(self) -> bool:
        """Whether the report is unsent, or has been returned for changes."""
        return self.unsent or self.state is ReportState.RETURNED

    def is_late(self, today: date) -> bool:
        """Return whether the report is still owed after its deadline (rule LATE)."""
        return self.owed and self.deadline < today

    def tag(self, today: date) -> tuple[str, str]:
        """Return the report's status as (icon, label)."""
        return ("late", "Sen") if self.unsent and self.is_late(today) else _TAGS[self.state]


_DAY = timedelta(days=1)
LEAST_TIME_AFTER_END = timedelta(days=30)  # for the final report, from the day that an early end is registered
_LONGEST_EXTENSION = timedelta(days=365)
# Reports in these months are about the year or the half-year that has ended.
_COUNTED_FROM = {2: 1, 3: 1, 8: 7}


def _compute_period_end(due_on: date, starts_on: date) -> date:
    """Return the month end that a report covers up to, or its due date if there is none."""
    month = (due_on + _DAY).replace(day=1)
    month_starts = (month.replace(month=_COUNTED_FROM.get(month.month, month.month)), month)
    return next((month_start - _DAY for month_start in month_starts if month_start > starts_on), due_on)


def compute_periods(
    settled: Sequence[Period], days: Sequence[PlannedReport], *, starts_on: date, ends_on: date
) -> list[Period]:
    """List the settled reports unchanged, then those that the agreements now require.

    Each period begins the day after the previous one, so nobody is counted twice or missed; a
    waived report's time goes to the next.
    """
    all_periods = list(settled)
    if all_periods and all_periods[-1].final and all_periods[-1].ends_on >= ends_on:
        return all_periods
    covered_until = max(
        (period.ends_on for period in all_periods if period.state is not ReportState.WAIVED), default=starts_on - _DAY
    )
    last_settled_due = max((period.due_on for period in all_periods), default=date.min)
    final_on = max((day.due_on for day in days if day.final), default=None)
    for day in days:
        period_end = _compute_period_end(day.due_on, covered_until + _DAY)
        if final_on and period_end >= ends_on:
            continue
        period_end = min(period_end, ends_on)  # a standing initiative has no final report to cover its last days
        if last_settled_due < day.due_on < (final_on or date.max) and covered_until < period_end:
            all_periods.append(Period(len(all_periods) + 1, covered_until + _DAY, period_end, day.due_on, final=False))
            covered_until = period_end
    if final_on:
        period_end = max(ends_on, covered_until)
        all_periods.append(
            Period(len(all_periods) + 1, min(covered_until + _DAY, period_end), period_end, final_on, final=True)
        )
    return all_periods


_TIME_TO_REPORT = timedelta(days=46)


def plan_own_reports(starts_on: date, ends_on: date, *, individual: bool) -> list[PlannedReport]:
    """Plan an own project's reports: each year, and with participants each half-year too."""
    days = [
        PlannedReport(period_end + _TIME_TO_REPORT, final=False)
        for year in range(starts_on.year, ends_on.year + 1)
        for period_end in ([date(year, 6, 30)] if individual else []) + [date(year, 12, 31)]
        if starts_on <= period_end < ends_on
    ]
    return [*days, PlannedReport(ends_on + _TIME_TO_REPORT, final=True)] if starts_on <= ends_on else []


def merge_past_periods(all_periods: Sequence[Period], today: date) -> Period | None:
    """Merge the periods already due into one, reported elsewhere; None if there are none."""
    past_periods = [period for period in all_periods if period.due_on < today]
    if not past_periods:
        return None
    return replace(past_periods[-1], number=1, starts_on=past_periods[0].starts_on, state=ReportState.BEFORE)


def validate_extension(period: Period, day: date | None, today: date) -> date:
    """Validate and return a report's extended deadline."""
    if not period.owed:
        raise DomainError("report.closed")
    earliest = max(period.due_on, today)
    if day is None or not earliest <= day <= earliest + _LONGEST_EXTENSION:
        latest = earliest + _LONGEST_EXTENSION
        raise DomainError("report.extension_day", field="day", earliest=earliest, latest=latest)
    return day


def get_write_blocker(period: Period, all_periods: Sequence[Period], today: date) -> str:
    """Return the error code for why a report cannot be edited; empty if it can."""
    if period.state not in {None, *EDITABLE_STATES}:
        return "report.closed"
    if any(earlier.unsent for earlier in all_periods[: period.number - 1]):
        return "report.in_order"
    return "report.not_begun" if today < min(period.starts_on, period.due_on) else ""
