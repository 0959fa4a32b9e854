"""What an agreement says before it is offered, and which of its points are open. Nothing here writes."""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import format_genitive
from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.association.organisation.queries.settings import get_charter
from app.association.register.domain.amounts import list_named_amounts
from app.funding.agreements import queries
from app.funding.agreements.domain import default_schedule
from app.funding.agreements.domain.conditions import Conditions, add_earlier_conditions, remove_copy
from app.funding.agreements.domain.states import AgreementState
from app.funding.agreements.domain.terms import (
    CANCELLING_TERMS,
    USUAL_TERMS,
    PlannedPayment,
    PlannedReport,
    Terms,
    check_terms,
    sum_granted_lines,
)
from app.funding.agreements.models import Agreement
from app.funding.agreements.queries import in_force, report_plans
from app.funding.agreements.queries import signatory as signatory_queries
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import budget
from app.funding.applications.domain.answers import read_signatory
from app.funding.applications.domain.grant_changes import Change, Line, Topic, sum_by_year
from app.funding.applications.domain.states import GRANTED
from app.funding.applications.models import Application
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock, money
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day, join_words


@dataclass(frozen=True, slots=True)
class Readiness:
    """How far a granted application's agreement has come. One that nobody has saved counts as a draft."""

    state: AgreementState
    open_points: tuple[DomainError, ...] = ()

    @property
    def can_be_offered(self) -> bool:
        return self.state is AgreementState.DRAFT and not self.open_points


def find_readiness(session: Session, application: Application) -> Readiness | None:
    """Return whether the agreement can be offered as it reads, or None if the ruling calls for none."""
    agreement = queries.find_agreement(session, application.id)
    if agreement and agreement.state is not AgreementState.DRAFT and not application.letter_suffices:
        return Readiness(agreement.state)
    if check_agreement_is_due(application):
        return None
    if lacks_initiative(session, application):
        return Readiness(AgreementState.DRAFT, (DomainError("agreement.no_initiative"),))
    terms = get_draft_terms(session, application, agreement)
    return Readiness(AgreementState.DRAFT, tuple(list_open_points(session, application, terms)))


def check_agreement_is_due(application: Application) -> DomainError | None:
    """Return why the application gets no agreement, or None."""
    if application.outcome not in GRANTED:
        return DomainError("agreement.not_granted")
    if application.letter_suffices:
        return DomainError("agreement.by_letter")
    return DomainError("change.declined") if application.declined_on else None


def lacks_initiative(session: Session, application: Application) -> bool:
    """Return whether this is a change that was imported from a file without its initiative."""
    return bool(application.form.change) and in_force.find_in_force_in_chain(session, application) is None


def get_draft_terms(session: Session, application: Application, agreement: Agreement | None) -> Terms:
    """Return the terms that a draft has now, saved or not. The ruling's conditions are not among them."""
    if agreement is None:
        return build_default_terms(session, application)
    terms = read_terms(agreement)
    if _has_proposed_payments(session, application, terms) and get_charter(session).payment_rhythm:
        terms = replace(terms, payments=_map_payment_plans(session, application)[_get_payment_rhythm(session)])
    return replace(
        terms,
        reports=report_plans.follow_setting(session, application, terms),
        terms=remove_copy(terms.terms, get_conditions(session, application)),
        owner_signatory=application.follow_signatory(terms.owner_signatory),
        our_signatory=terms.our_signatory or signatory_queries.propose_signatory(session, application),
    )


def _get_payment_rhythm(session: Session) -> PaymentRhythm:
    return PaymentRhythm(get_charter(session).payment_rhythm or PaymentRhythm.YEAR_IN_ADVANCE)


def get_period(application: Application) -> tuple[date, date]:
    """Return the days that the plans are counted from; today stands in for a missing one."""
    starts_on = application.starts_on or clock.today()
    return starts_on, application.ends_on or starts_on


def _map_payment_plans(session: Session, application: Application) -> dict[PaymentRhythm, tuple[PlannedPayment, ...]]:
    """Return the plan that each way to pay gives; none for a change that lacks its initiative."""
    change = application.form.change
    if change is None:
        granted = sum_granted_by_year(session, application)
        starts_on, _ = get_period(application)
        return {
            rhythm: default_schedule.build_payments(granted, starts_on, application.ends_on, rhythm)
            for rhythm in PaymentRhythm
        }
    current = in_force.find_in_force_in_chain(session, application)
    if current is None:
        return {}
    after = ruling_queries.get_grant_after_change(session, application, change)
    advances = current.sum_moved_advances(change, after)
    return {
        rhythm: default_schedule.build_changed_payments(
            current.terms.payments, change.before, after, today=clock.today(), rhythm=rhythm, moved_advances=advances
        )
        for rhythm in PaymentRhythm
    }


def _has_proposed_payments(session: Session, application: Application, terms: Terms) -> bool:
    return not terms.payments_chosen and terms.payments in _map_payment_plans(session, application).values()


def find_assumed_rhythm(session: Session, application: Application, terms: Terms) -> PaymentRhythm | None:
    """Return the way to pay that the plan follows, if that matters and nobody has chosen either."""
    if get_charter(session).payment_rhythm or terms.payments_chosen:
        return None
    plans = _map_payment_plans(session, application)
    if len(set(plans.values())) <= 1:
        return None
    candidates = (PaymentRhythm.YEAR_IN_ADVANCE, *PaymentRhythm)
    return next((rhythm for rhythm in candidates if plans[rhythm] == terms.payments), None)


def find_plan_rhythm(session: Session, application: Application, terms: Terms) -> PaymentRhythm | None:
    """Return the way to pay that the whole plan follows. A change keeps earlier payments, and follows none."""
    return None if application.form.change else find_matching_rhythm(session, application, terms)


def find_matching_rhythm(session: Session, application: Application, terms: Terms) -> PaymentRhythm | None:
    """Return the way to pay whose default plan the terms have; None if the plan is the office's own."""
    plans = _map_payment_plans(session, application)
    candidates = (_get_payment_rhythm(session), *PaymentRhythm)
    return next((rhythm for rhythm in candidates if plans.get(rhythm) == terms.payments), None)


def get_conditions(session: Session, application: Application) -> Conditions:
    """Return the conditions of the ruling in effect."""
    effect = ruling_queries.find_decision_with_paragraph(session, application.id)
    if effect is None:
        return Conditions()
    decision, paragraph = effect
    return Conditions(ruling_queries.read_ruling(decision).conditions, format_genitive(paragraph.body_name))


def sum_granted_by_year(session: Session, application: Application) -> dict[int, int]:
    """Return the öre granted per calendar year; for a change, the new totals."""
    ore_by_year = Counter(ruling_queries.sum_application_grant(session, application.id))
    if change := application.form.change:
        ore_by_year.update(sum_by_year(change.before.amounts))
    return {year: ore for year, ore in sorted(ore_by_year.items()) if ore}


def build_default_terms(session: Session, application: Application) -> Terms:
    """Build a new agreement's initial terms from the decision and the application."""
    by_year, form = sum_granted_by_year(session, application), application.form
    signatory_text = read_signatory(application_queries.get_answers(session, application.id))
    if form.change:
        changed = _build_changed_terms(session, application, form.change)
        return replace(changed, owner_signatory=signatory_text or changed.owner_signatory)
    return Terms(
        budget=_build_granted_budget(session, application, by_year),
        reports=report_plans.build_plan(session, application, report_plans.get_rules(session)),
        payments=_map_payment_plans(session, application)[_get_payment_rhythm(session)],
        terms=form.terms or USUAL_TERMS,
        owner_signatory=signatory_text,
        our_signatory=signatory_queries.propose_signatory(session, application),
    )


def build_terms_paid_by(session: Session, application: Application, rhythm: PaymentRhythm | None) -> Terms:
    """Build the default terms with another way to pay than the association's, if one is given."""
    terms = build_default_terms(session, application)
    return replace(terms, payments=_map_payment_plans(session, application)[rhythm]) if rhythm else terms


def _build_changed_terms(session: Session, application: Application, change: Change) -> Terms:
    """Build the full terms after a change, keeping earlier conditions and moving dates."""
    current = in_force.find_in_force_in_chain(session, application)
    if current is None:
        raise DomainError("agreement.no_initiative")
    after = ruling_queries.get_grant_after_change(session, application, change)
    old_terms = current.terms
    is_cancellation = change.topic is Topic.CANCEL
    early_reason = old_terms.early_reason
    if change.carried and not early_reason:  # the plan keeps the days on which the carried money was due
        early_reason = "Oförbrukade medel har förts över till nästa år enligt beslutet om förlängning."
    if not early_reason and any(current.sum_moved_advances(change, after).values()):
        early_reason = "Medel som redan är utbetalda har flyttats till ett annat år enligt beslutet."
    return Terms(
        budget=default_schedule.build_changed_budget(old_terms.budget, after.plus(current.moved_since(change))),
        reports=report_plans.build_plan(session, application, report_plans.get_rules(session)),
        payments=_map_payment_plans(session, application)[_get_payment_rhythm(session)],
        terms=CANCELLING_TERMS if is_cancellation else _get_terms_in_force(session, current),
        owner_signatory=old_terms.owner_signatory,
        our_signatory=signatory_queries.propose_signatory(session, application, old_terms.our_signatory),
        early_reason=early_reason,
    )


def _get_terms_in_force(session: Session, current: in_force.InForce) -> str:
    """Return the text that a change inherits: the agreed terms, and the conditions that they were signed with."""
    text = current.terms.terms
    for application in current.agreed_applications:
        if decision := ruling_queries.find_agreed_decision(session, application.id):
            conditions = Conditions(ruling_queries.read_ruling(decision).conditions)
            text = add_earlier_conditions(text, conditions, cite_decision(application))
    return text


def cite_decision(application: Application) -> str:
    """Format the decision's § label, with its date when that is known."""
    label, decided_on = application.paragraph_label, application.decided_on
    return f"{label} den {format_day(decided_on)}" if decided_on else label


def _build_granted_budget(
    session: Session, application: Application, by_year: dict[int, int]
) -> budget.ApplicationBudget:
    """Build a budget from the granted lines, as costs that the association pays."""
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    lines: dict[int, tuple[str, dict[str, int]]] = {}
    for line in decision.lines if decision else ():
        _, amounts = lines.setdefault(line.position, (line.text, {}))
        amounts[str(line.year)] = line.ore
    applied_budget = budget.read_budget(application_queries.get_answers(session, application.id).get("budget"))
    categories = {cost.words: cost.category for cost in applied_budget.costs}
    return budget.ApplicationBudget(
        periods=tuple(str(year) for year in sorted(by_year)),
        costs=tuple(
            budget.Cost(categories.get(text, "other"), text, budget.ASSOCIATION, amounts)
            for _, (text, amounts) in sorted(lines.items())
        ),
        applied=by_year,
    )


def read_terms(agreement: Agreement) -> Terms:
    """Convert an agreement row to a Terms value."""
    return Terms(
        budget=budget.read_budget(agreement.budget),
        reports=tuple(PlannedReport(report.due_on, report.final) for report in agreement.reports),
        payments=tuple(PlannedPayment(payment.due_on, payment.ore) for payment in agreement.payments),
        terms=agreement.terms,
        owner_signatory=agreement.owner_signatory,
        our_signatory=agreement.our_signatory,
        early_reason=agreement.early_reason,
        confirmed_amounts=tuple(agreement.confirmed_amounts or ()),
        payments_chosen=bool(agreement.payments_chosen),
        reports_chosen=bool(agreement.reports_chosen),
        signatory_chosen=bool(agreement.signatory_chosen),
    )


def list_open_points(session: Session, application: Application, terms: Terms) -> list[DomainError]:
    """Return what keeps an agreement with these terms from being offered, each with its field."""
    decision_errors = [
        *check_not_below_paid(session, application),
        *_check_lines_match_decision(session, application, terms),
        *_check_reports_follow_revision(session, application, terms),
        *_check_other_amounts(session, application, terms),
        *signatory_queries.check_signatory(session, application, terms.our_signatory),
    ]
    return decision_errors + check_terms(
        terms,
        granted=sum_granted_by_year(session, application),
        starts_on=application.starts_on or clock.today(),
        continues_earlier=application.extends_id is not None and application.topic in {None, Topic.CANCEL},
    )


def list_other_amounts(session: Session, application: Application, terms: Terms) -> list[int]:
    """List the öre that Övriga villkor name, and that neither the ruling nor the call's own terms have."""
    named = list_named_amounts([terms.terms])
    if not named:
        return []
    granted = sum_granted_by_year(session, application)
    conditions = get_conditions(session, application).texts
    decided = {
        sum(granted.values()),
        *granted.values(),
        *_get_decided_lines(session, application).values(),
        *(cost.total for cost in _build_granted_budget(session, application, granted).costs),
        *list_named_amounts([*conditions, application.form.terms or ""]),
    }
    return [ore for ore in named if ore not in decided]


def _check_other_amounts(session: Session, application: Application, terms: Terms) -> list[DomainError]:
    amounts = [ore for ore in list_other_amounts(session, application, terms) if ore not in terms.confirmed_amounts]
    if not amounts:
        return []
    named = join_words(map(money.format_kronor, amounts))
    granted = money.format_kronor(sum(sum_granted_by_year(session, application).values()))
    return [DomainError("agreement.other_amounts", field="amounts_confirmed", named=named, granted=granted)]


def check_not_below_paid(session: Session, application: Application) -> list[DomainError]:
    """Return an error per line that a change would leave below what is paid (rule CHANGE)."""
    change = application.form.change
    current = in_force.find_in_force_in_chain(session, application) if change else None
    if not (change and current):
        return []
    after = ruling_queries.get_grant_after_change(session, application, change)
    return [DomainError("change.paid_since", **details) for details in current.list_shortfalls(change, after)]


def _check_lines_match_decision(session: Session, application: Application, terms: Terms) -> list[DomainError]:
    """Return an error per budget line that differs from the § and the office's moves."""
    budgeted_lines = {(line.text, line.year): line.ore for line in sum_granted_lines([terms.budget])}
    return [
        DomainError("agreement.line", field="costs", text=text, year=year, decided=money.format_kronor(ore))
        for (text, year), ore in _get_decided_lines(session, application).items()
        if budgeted_lines.get((text, year)) != ore
    ]


def _get_decided_lines(session: Session, application: Application) -> Mapping[Line, int]:
    """Return the öre per line that the § decided; empty if it does not divide the amount."""
    if change := application.form.change:
        after = ruling_queries.get_grant_after_change(session, application, change)
        return after.plus(get_moves_since_change(session, application)).amounts
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    if decision is None or not ruling_queries.read_ruling(decision).divides_amount:
        return {}
    lines = sum_granted_lines([_build_granted_budget(session, application, {})])
    return {(line.text, line.year): line.ore for line in lines}


def _check_reports_follow_revision(session: Session, application: Application, terms: Terms) -> list[DomainError]:
    """Return an error if a revised ruling has moved the end past the draft's final report."""
    decision = ruling_queries.find_decision_in_effect(session, application.id)
    ends_on = None
    if decision and decision.cause:
        ends_on = decision.ends_on if application.form.change else application.ends_on
    if ends_on and any(report.final and report.due_on < ends_on for report in terms.reports):
        return [DomainError("agreement.final_report_early", field="reports", day=ends_on.isoformat())]
    return []


def get_moves_since_change(session: Session, application: Application) -> dict[Line, int]:
    """Return the office's budget moves since a change was begun; the § does not list them."""
    change = application.form.change
    current = in_force.find_in_force_in_chain(session, application) if change else None
    return current.moved_since(change) if change and current else {}
