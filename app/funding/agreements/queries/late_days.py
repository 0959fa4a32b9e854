"""The days in a draft's plan that do not fit the initiative's end."""

from dataclasses import dataclass
from datetime import date, timedelta

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.funding.agreements.domain import Terms
from app.funding.agreements.queries import drafts
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries


@dataclass(frozen=True, slots=True)
class LateDays:
    """The reports and payments that are planned later than ``ends_on`` gives reason for."""

    ends_on: date
    reports: tuple[date, ...]
    payments: tuple[date, ...]


def find_late_days(session: Session, application: Application, terms: Terms) -> LateDays | None:
    """Return the late days. Those that a person has chosen count only once the ruling is revised."""
    change = application.form.change
    ends_on = (
        ruling_queries.get_grant_after_change(session, application, change).ends_on if change else application.ends_on
    )
    if ends_on is None:
        return None
    time_for_final = timedelta(days=get_charter(session).final_report_days)
    reports = [
        report
        for report in terms.reports
        if report.due_on - ends_on > (time_for_final if report.final else timedelta())
    ]
    payment_days = {payment.due_on for payment in terms.payments if payment.due_on > ends_on}
    if not (reports or payment_days):
        return None
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    is_revised = bool(decision and decision.cause)
    if change:  # it keeps days from the agreement in force, and leaves time to report
        rhythm = drafts.find_matching_rhythm(session, application, terms)
        defaults = drafts.build_terms_paid_by(session, application, rhythm)
        reports = [report for report in reports if report not in defaults.reports]
        payment_days -= {payment.due_on for payment in defaults.payments}
    return LateDays(
        ends_on,
        tuple(report.due_on for report in reports) if is_revised else (),
        tuple(sorted(payment_days)) if is_revised or not terms.payments_chosen else (),
    )
