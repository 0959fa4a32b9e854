"""Summarize a running grant's results and costs, for the reviewers of an application to extend or change it."""

from sqlalchemy.orm import Session

from app.association.organisation.queries.settings import get_charter
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import UNDECIDED
from app.funding.applications.models import Application
from app.funding.figures.domain.goals import VERDICT_WORDS
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.ledger.domain.balance import Balance
from app.funding.payments.queries.costs import read_balance
from app.funding.reports.queries.results import InitiativeResults, compute_public_results
from app.funding.reports.queries.schedules import get_schedule
from app.kernel.core.money import format_kronor
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.kernel.text.swedish import format_day


def describe_results_so_far(session: Session, application: Application) -> list[str]:
    """Return paragraphs on payments and accepted reports; none unless an undecided application continues a grant.

    The text is read without a login and in the board's documents, so it has only the public figures, which hide small
    groups of people (rules SMALL, O3).
    """
    if application.extends_id is None or application.state not in UNDECIDED:
        return []
    initiative = initiatives.find_initiative_for_application(session, application.extends_id)
    if initiative is None:
        return []
    schedule = get_schedule(session, initiative)
    balance = read_balance(session, initiative)
    granted = format_kronor(sum(line.ore for line in grant_queries.list_granted_lines(session, initiative)))
    paid = f"Förbundet har betalat ut {format_kronor(sum(row.paid for row in balance.years))} av beviljade {granted}."
    if balance.unknown:
        paid = f"Förbundet har beviljat {granted}. De tidigare utbetalningarna är inte registrerade."
    # An application to change the initiative's owner also gets the balance that the new owner takes over.
    handover = [balance.handover_sentence] if application.topic is Topic.OWNER else []
    if not schedule.accepted:
        return [paid, "Ingen godkänd rapport om insatsen är registrerad.", *handover]
    totals = compute_public_results(session, schedule, least=get_charter(session).smallest_group)
    if totals is None:  # the reports are confidential
        return [paid, "Insatsens rapporter har en sekretessmarkering och återges inte här."]
    return [
        paid,
        f"De godkända rapporterna avser tiden från {format_day(totals.since)} till {format_day(totals.until)}.",
        _describe_costs(balance),
        *handover,
        *_describe_results(totals),
    ]


def _describe_costs(balance: Balance) -> str:
    text = f"Insatsen har använt {format_kronor(sum(row.used for row in balance.years))}."
    if disallowed := sum(row.cost.disallowed for row in balance.years):
        text += f" Av det använda godtar förbundet inte {format_kronor(disallowed)}."
    return text


def _describe_results(totals: InitiativeResults) -> list[str]:
    paragraphs = []
    if summary := totals.results.summary():
        paragraphs.append(summary)
    if totals.results.hidden_note:
        paragraphs.append(f"Tal som kan röja en grupp på färre än {totals.results.least} personer visas inte.")
    if totals.attended:
        paragraphs.append(f"Utbildningar och andra aktiviteter har haft {totals.attended} deltagare.")
    for goal in totals.goals:
        if goal.verdict:  # the owner's comment and the measured value are left out, since they may identify people
            text = mask_personal_numbers(goal.text).rstrip(".")
            paragraphs.append(f"Mål: {text}. Bedömning: {VERDICT_WORDS[goal.verdict].lower()}.")
    return paragraphs
