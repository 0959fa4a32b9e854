"""Plan the report dates of a draft agreement from the association's settings.

The association chooses its dates once, by changing the setting or by confirming the default. Until then a draft's dates
are "assumed": the page asks about them, and they are replaced when the setting changes. Dates that a person has saved
or added are kept.
"""

from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.documents.confirmations.domain import ASSOCIATION
from app.documents.confirmations.queries import is_confirmed
from app.funding.agreements import queries
from app.funding.agreements.domain import default_schedule
from app.funding.agreements.domain.default_schedule import USUAL_RULES, ReportRules
from app.funding.agreements.domain.terms import PlannedReport, Terms, follow_reports
from app.funding.agreements.queries import in_force
from app.funding.applications.domain.call_form import Rhythm
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.database import memo

QUESTION_KEY = "report_dates"


def get_rules(session: Session) -> ReportRules:
    charter = get_charter(session)
    return ReportRules(charter.report_dates, charter.final_report_days)


def has_association_chosen(session: Session) -> bool:
    if get_rules(session).dates != USUAL_RULES.dates:
        return True
    return memo.memoize(session, "report dates confirmed", lambda: is_confirmed(session, ASSOCIATION, QUESTION_KEY, ""))


def build_plan(session: Session, application: Application, rules: ReportRules) -> tuple[PlannedReport, ...]:
    """Plan the reports by these rules, at the frequency in ``form.reports``.

    An ordinary application gets the default dates, except those that an agreement that it continues already covers.
    An application to change a grant (``form.change``) keeps the dates that the parties have agreed on.
    """
    form = application.form
    today = clock.today()
    if form.change is None:
        starts_on = application.starts_on or today
        reports = default_schedule.build_default_reports(
            starts_on, application.ends_on or starts_on, form.reports, rules
        )
        last_earlier_day = queries.find_last_earlier_report_day(session, application) or date.min
        return tuple(report for report in reports if report.due_on > last_earlier_day)

    current = in_force.find_in_force_in_chain(session, application)
    if current is None or application.topic is Topic.CANCEL:
        return ()
    before = form.change.before
    reports = current.terms.reports
    is_imported = current.applications[-1].moved_in
    if is_imported:
        # Nobody agreed on an imported grant's dates, so its coming progress reports are planned anew.
        *progress_reports, _ = default_schedule.build_default_reports(
            before.starts_on, before.ends_on, form.reports, rules
        )
        generated = [report for report in reports if report.due_on > today and not report.final]
        kept = set(reports).difference(generated)
        kept.update(report for report in progress_reports if report.due_on > today)
        reports = tuple(sorted(kept, key=lambda report: report.due_on))
    after = ruling_queries.get_grant_after_change(session, application, form.change)
    return default_schedule.build_changed_reports(reports, before, after, today=today, rhythm=form.reports, rules=rules)


def follow_setting(session: Session, application: Application, terms: Terms) -> tuple[PlannedReport, ...]:
    """Return a saved draft's reports, with the association's dates in place of the assumed ones."""
    rules = get_rules(session)
    # ``reports_chosen`` is the flag that a person has saved the draft's dates. ``USUAL_RULES`` are the defaults.
    if terms.reports_chosen or rules == USUAL_RULES:
        return terms.reports
    # The draft does not say which rules generated its dates. So try the default dates, with first the default and then
    # today's time for the final report. If the draft has every date of that plan, those are the assumed ones.
    for assumed_rules in (USUAL_RULES, ReportRules(final_days=rules.final_days)):
        assumed = build_plan(session, application, assumed_rules)
        if set(assumed) <= set(terms.reports):
            return follow_reports(terms.reports, assumed, build_plan(session, application, rules))
    return terms.reports


def list_default_days(session: Session, application: Application, terms: Terms) -> list[date]:
    """List the draft's dates that come from the setting's default, and not from a person, a call or an agreement."""
    rules = get_rules(session)
    if terms.reports_chosen or rules.dates != USUAL_RULES.dates or application.form.reports is not Rhythm.HALF_YEAR:
        return []
    plan = build_plan(session, application, rules)
    if not set(plan) <= set(terms.reports):  # edited in a draft that was saved before ``reports_chosen`` existed
        return []
    current = in_force.find_in_force_in_chain(session, application) if application.form.change else None
    if current is None:
        return [report.due_on for report in plan]
    is_imported = current.applications[-1].moved_in
    agreed = () if is_imported else current.terms.reports
    return [report.due_on for report in plan if report not in agreed and report.due_on > clock.today()]


def is_assumed(session: Session, application: Application, terms: Terms) -> bool:
    """Return whether the draft has default dates that the association has yet to confirm."""
    return bool(list_default_days(session, application, terms)) and not has_association_chosen(session)
