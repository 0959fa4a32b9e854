"""Build a report's editable sheet, with the amount that the owner may use per line.

It is separate from the other queries because it uses the payment queries, which use those.
"""

from collections import Counter
from dataclasses import replace

from sqlalchemy.orm import Session

from app.funding.agreements.domain import GrantedLine
from app.funding.figures import queries as figures
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.reports.domain import ReportState
from app.funding.reports.domain.sheet import Sheet
from app.funding.reports.queries import Schedule


def build_sheet(session: Session, own: Schedule, number: int) -> Sheet:
    """Build a report's sheet from its draft, or prefilled if it is not begun."""
    sent = own.sent
    counts = figures.counts(session, [one.batch_id for one in sent.values()])
    found = Sheet(
        period=own.period(number),
        individual=own.individual,
        choices=figures.choices(session),
        agreed_goals=own.initiative.goals,
        granted=_lines(session, own.initiative),
        earlier=[counts[one.batch_id] for at, one in sent.items() if at < number],
        later=[counts[one.batch_id] for at, one in sent.items() if at > number],
        since=own.period(min(sent)).starts_on
        if sent and own.period(1).state is ReportState.BEFORE
        else None,
        sent=counts[sent[number].batch_id] if number in sent else (),
        answers=own.rows[number].answers if number in own.rows else {},
    )
    if number in own.rows:
        return found
    if not sent:
        return replace(found, answers=found.suggestions)
    last = max(sent)
    return replace(found, answers=found.carried_over(sent[last].answers, own.rows[last].ends_on))


def _lines(session: Session, found: Initiative) -> list[GrantedLine]:
    """Return what the owner may use on each line."""
    ore = Counter(
        {(one.text, one.year): one.ore for one in initiatives.granted_lines(session, found)}
    )
    ore.update(payments.moved_by_line(session, found))
    ore.subtract(payments.released_by_line(session, found))
    return [GrantedLine(text, year, amount) for (text, year), amount in ore.items()]
