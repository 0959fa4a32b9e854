"""Store the grants of standing initiatives, which are decided by each year's adopted budget and not on an application.

They are stored like imported grants, so reports and payments need no special case. Each budget adds a decision with the
difference from the amount before, which leaves the ledger of earlier days unchanged.
"""

from collections import Counter
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.funding.agreements import exchange as imported_grants
from app.funding.agreements import queries as agreements
from app.funding.agreements.domain.default_schedule import build_default_reports
from app.funding.agreements.domain.earlier_grants import EarlierGrant
from app.funding.agreements.domain.terms import PlannedReport
from app.funding.agreements.queries.drafts import read_terms
from app.funding.agreements.queries.report_plans import get_rules
from app.funding.agreements.services import replace_terms
from app.funding.applications.domain.states import DecisionKind
from app.funding.initiatives import services as initiatives
from app.funding.initiatives.domain import NO_DAY, OwnAnswers
from app.funding.payments.queries import lock_initiative
from app.funding.payments.services import record_account_change, revisions, waivers
from app.funding.reports.queries.schedules import get_schedule
from app.funding.rulings import queries
from app.funding.rulings.domain.ruling import WHOLE_AMOUNT, Stage
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db

if TYPE_CHECKING:
    from app.funding.initiatives.models import Initiative


def hand_over_project(session: Session, *, actor: Actor, project: Initiative, owner: str, year: int) -> Initiative:
    """Create a grant to ``owner``, without money yet, that continues the association's own project from ``year``."""
    if _has_report_since(session, project, year):
        raise DomainError("initiative.reported_in", year=year)
    starts_on = project.starts_on if project.starts_on.year == year else date(year, 1, 1)
    # One case for both, so that a confidentiality mark on it still covers the name and the description.
    case = project.case or register_cases.open_case(
        session, actor=actor, heading=f"Stående insats: {project.name}", counterpart=owner
    )
    session.flush()
    grant = EarlierGrant(project.name, owner, {}, starts_on, date(year, 12, 31), project.direction)
    initiative = initiatives.create_registered_grant(session, actor=actor, grant=grant, case_id=case.id)
    initiative.goals = project.goals
    initiative.following_body_id = project.following_body_id
    application = initiative.first_application
    application.paragraph_label = "Fastställd budget"
    for key, answers in OwnAnswers(**project.own_answers).sections.items():
        imported_grants.merge_answers(session, actor.name, application, key, answers)
    if project.starts_on.year >= year:  # the grant replaces the project's whole period
        # With ``NO_DAY`` as its first and last day, the project runs in no year.
        project.case, project.starts_on, project.ends_on = None, NO_DAY, NO_DAY
    return initiative


def end_project_before(session: Session, project: Initiative, year: int) -> None:
    """End a project before the year in which its grant takes over, unless it has reported on that year or later."""
    if project.starts_on.year < year and not _has_report_since(session, project, year):
        project.ends_on = min(project.ends_on, date(year - 1, 12, 31))


def _has_report_since(session: Session, project: Initiative, year: int) -> bool:
    return any(report.ends_on.year >= year for report in get_schedule(session, project).rows.values())


def set_granted(
    session: Session, actor: Actor | None, initiative: Initiative, *, year: int, ore: int | None, cited: str, day: date
) -> None:
    """Set a year's granted amount to ``ore``, as the budget ``cited`` has decided.

    None means that the year has no adopted budget: earlier budgets are undone, and the imported amount applies. A cut
    makes no repayment claim, since an adoption may be undone just to correct a typo. The money page shows what is owed.
    """
    lock_initiative(session, initiative)
    application = initiative.first_application
    budget_decisions = queries.list_budget_decisions(session, application.id)
    if ore is None:
        change = -sum(line.ore for decision in budget_decisions for line in decision.lines if line.year == year)
    else:
        change = ore - queries.sum_granted_by_year(session, [application.id]).get(year, 0)
    if not change:
        return
    session.add(
        ApplicationDecision(
            moved_in=True,  # stored as an imported decision
            application_id=application.id,
            round=len(budget_decisions) + 2,  # rounds count from 1, and the first is the imported decision
            stage=Stage.DECISION,
            kind=DecisionKind.GRANT,
            reasons=cited,
            meeting_on=day,
            written_at=clock.now(),
            written_by=actor.name if actor else audit_log.SYSTEM_NAME,
            lines=[GrantLine(year=year, position=0, text=WHOLE_AMOUNT, ore=change)],
        )
    )
    _update_terms(session, initiative)
    # A cut overlaps with money that the office has already returned to the funding budget, which must not count twice.
    cuts = -Counter({(WHOLE_AMOUNT, year): change})  # negating keeps only positive counts: empty for an increase
    revisions.offset_cuts_against_releases(session, actor, initiative, cuts, day)
    waivers.lower_groundless_waivers(session, initiative)  # an increase may remove a debt that was waived
    log_text = f"ändrade det beviljade för {year} med {format_kronor(change)} ({cited})"
    record_account_change(session, actor, initiative, "revised", log_text)


def _update_terms(session: Session, initiative: Initiative) -> None:
    """Let the period and the amounts run to the end of the last year that has money."""
    application = initiative.first_application
    granted = queries.sum_granted_by_year(session, [application.id])
    starts_on = initiative.starts_on
    ends_on = date(max([starts_on.year, *granted]), 12, 31)
    application.applied_ore = application.granted_ore = sum(granted.values())
    application.ends_on = initiative.ends_on = ends_on
    terms = EarlierGrant(initiative.name, initiative.owner, granted, starts_on, ends_on).terms
    replace_terms(session, db.require(agreements.find_agreement(session, application.id)), terms)


def plan_reports(session: Session, initiative: Initiative, *, is_dropped: bool) -> None:
    """Plan the reports for the funded years. The last is final only if the next budget has dropped the initiative."""
    starts_on, ends_on, rules = initiative.starts_on, initiative.ends_on, get_rules(session)
    reports = build_default_reports(starts_on, ends_on, rules=rules)
    if not is_dropped:
        # Replace the final report by the first ordinary report that would be due if the grant ran for another year.
        continued = build_default_reports(starts_on, date(ends_on.year + 1, 12, 31), rules=rules)
        next_day = min(report.due_on for report in continued if report.due_on > ends_on)
        reports = (*reports[:-1], PlannedReport(next_day))
    agreement = db.require(agreements.find_agreement(session, initiative.first_application.id))
    replace_terms(session, agreement, replace(read_terms(agreement), reports=reports))
