"""Find the reports and payments that a draft agreement plans for after the initiative's end, to warn the office."""

from dataclasses import dataclass
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.funding.agreements.domain.terms import Terms
from app.funding.agreements.queries import drafts
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries


@dataclass(frozen=True, slots=True)
class LateDays:
    """The due dates that are too late for an initiative that ends on ``ends_on``."""

    ends_on: date
    reports: tuple[date, ...]
    payments: tuple[date, ...]


def find_late_days(session: Session, application: Application, terms: Terms) -> LateDays | None:
    """Return the planned dates after the end, or None if there are none or the end is unknown.

    The final report is late only after the extra days that the settings allow for it.

    Report dates, and payment dates that a person has chosen, are returned only if the board's decision has been
    revised, since the end may then have moved. So both tuples may be empty.
    """
    change = application.form.change  # set if the application asks to change an existing grant, such as to extend it
    if change:
        ends_on: date | None = ruling_queries.get_grant_after_change(session, application, change).ends_on
    else:
        ends_on = application.ends_on
    if ends_on is None:
        return None
    time_for_final = timedelta(days=get_charter(session).final_report_days)
    reports = []
    for report in terms.reports:
        allowed_delay = time_for_final if report.final else timedelta()
        if report.due_on - ends_on > allowed_delay:
            reports.append(report)
    payment_days = {payment.due_on for payment in terms.payments if payment.due_on > ends_on}
    if not (reports or payment_days):
        return None

    decision = ruling_queries.find_decision_in_effect(session, application.id)
    is_revised = bool(decision and decision.cause)  # only a revised decision has a cause
    # For a change, skip the dates that Klubba itself would propose with the same payment rhythm. They are agreed
    # already, or leave the initiative's owner time to write a report.
    if change:
        rhythm = drafts.find_matching_rhythm(session, application, terms)
        defaults = drafts.build_terms_paid_by(session, application, rhythm)
        reports = [report for report in reports if report not in defaults.reports]
        payment_days -= {payment.due_on for payment in defaults.payments}
    return LateDays(
        ends_on,
        reports=tuple(report.due_on for report in reports) if is_revised else (),
        payments=tuple(sorted(payment_days)) if is_revised or not terms.payments_chosen else (),
    )
