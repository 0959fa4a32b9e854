"""Find the decision that a payment cites as its ground, such as "§ 5" of a certain meeting.

A decision can be replaced by a correction or a new one. A payment keeps citing the one that was in effect when it was
approved.
"""

from collections.abc import Iterable, Sequence
from datetime import date
from typing import NamedTuple

from sqlalchemy import func, select
from sqlalchemy.orm import Session, aliased

from app.association.register.domain.matters import DecisionCited
from app.funding.applications.domain.states import cite_decision
from app.funding.applications.models import Application
from app.funding.payments.models import Payment
from app.funding.rulings.domain.ruling import OUTCOMES
from app.funding.rulings.models import ApplicationDecision, RecordedDecision
from app.funding.rulings.queries import list_budget_decisions
from app.kernel.core import clock
from app.kernel.database import memo
from app.kernel.database.prepared_statements import Statement, execute, prepared


class Citation(NamedTuple):
    """A reference to a decision. Its fields are named as on ``Application``, so that either can be shown."""

    application_id: int
    decision_words: str
    decision_cited: DecisionCited


class _Replaced(NamedTuple):
    citation: Citation
    replaced_on: date


def cite_latest(application: Application) -> Citation:
    return Citation(application.id, application.decision_words, application.decision_cited)


def cite_budgets(session: Session, application: Application, years: Iterable[int], day: date) -> list[Citation]:
    """Cite each year's budget for a standing initiative: its latest version up to ``day``, or else its first."""
    by_year: dict[int, Citation] = {}
    for decision in list_budget_decisions(session, application.id):
        year = decision.lines[0].year  # a budget grants money for one year
        if year not in by_year or clock.local_date(decision.written_at) <= day:
            # ``reasons`` names the budget. The record id is 0, since no § in the application's case decided it.
            by_year[year] = Citation(application.id, decision.reasons, DecisionCited(0, decision.reasons))
    return list(dict.fromkeys(by_year.get(year, cite_latest(application)) for year in sorted(years)))


def map_citations(session: Session, payments: Iterable[Payment]) -> dict[int, list[Citation]]:
    """Map each payment's id to the decisions in effect at its approval, or else on the day it was paid."""
    replaced = memo.memoize(session, "replaced decisions", lambda: _list_replaced(session))
    citations: dict[int, list[Citation]] = {}
    for payment in payments:
        cited: list[Citation] = []
        for grant in payment.grants:  # the applications whose decisions fund the payment
            # Budgets grant a standing initiative (``budgeted_from``) its money on a placeholder (``moved_in``).
            if grant.moved_in and payment.initiative.budgeted_from:
                cited += cite_budgets(session, grant, (part.year for part in payment.parts), payment.made_on)
            else:
                cited += _list_in_effect(payment, grant, replaced)
        citations[payment.id] = cited
    return citations


def _list_in_effect(payment: Payment, grant: Application, replaced: Sequence[_Replaced]) -> list[Citation]:
    """Cite the grant's decision on the payment's day.

    If it was replaced that very day, the approved request says which one applied. Without a request, both are cited.
    """
    day = payment.made_on  # the day of approval, if it was requested
    if payment.paid_on and not payment.request_id:
        day = payment.paid_on
    history = [row for row in replaced if row.citation.application_id == grant.id]
    replaced_that_day = [row.citation for row in history if row.replaced_on == day]
    # The decision in effect that evening is the first one that was replaced later, or else the present one.
    at_end_of_day = next((row.citation for row in history if row.replaced_on > day), cite_latest(grant))
    citations = list(dict.fromkeys([*replaced_that_day, at_end_of_day]))
    if len(citations) > 1 and payment.request:
        # ``frozen`` holds the fields of the request's document; "beslutet" lists the decisions that it cites.
        approved = payment.request.frozen.get("beslutet", "").split("; ")
        return [citation for citation in citations if citation.decision_words in approved] or citations
    return citations


def _list_replaced(session: Session) -> list[_Replaced]:
    """List every replaced decision, oldest first. They are rare, so all are read at once."""
    return [
        _Replaced(
            Citation(
                row.application_id,
                cite_decision(row.paragraph_label, row.meeting_on),
                DecisionCited(row.record_id, row.paragraph_label),
            ),
            clock.local_date(row.replaced_at),
        )
        for row in execute(session, _select_replaced())
    ]


@prepared
def _select_replaced() -> Statement:
    """Select each replaced decision with its § (``former_record_id``), and the time of the first revision after it.

    A revision is a later decision on the same application that has a ``cause``.
    """
    decision = ApplicationDecision
    later = aliased(ApplicationDecision)
    columns = decision.application_id, RecordedDecision.record_id, RecordedDecision.paragraph_label
    return (
        select(*columns, RecordedDecision.meeting_on, func.min(later.written_at).label("replaced_at"))
        .join_from(decision, RecordedDecision, RecordedDecision.record_id == decision.former_record_id)
        .join(later, (later.application_id == decision.application_id) & (later.id > decision.id) & (later.cause != ""))
        .where(decision.former_record_id.is_not(None), decision.kind.in_(sorted(OUTCOMES)))
        .group_by(decision.id, *columns, RecordedDecision.meeting_on)
        .order_by(decision.id)
    )
