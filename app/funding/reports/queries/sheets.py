"""Build a report's editable sheet, with the amount that the owner may use per line.

It is separate from the other queries because it uses the payment queries, which use those.
"""

from collections import Counter
from dataclasses import replace

from sqlalchemy.orm import Session

from app.funding.agreements.domain.terms import GrantedLine
from app.funding.agreements.queries.carry_overs import map_carrying_years, sum_carried_by_line
from app.funding.figures import queries as figures
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import grants as grant_queries
from app.funding.payments import queries as payments
from app.funding.payments.domain.carry_over import compute_claimed_unused
from app.funding.payments.domain.repayment_claims import sum_claimed_by_year
from app.funding.payments.queries.debts import list_open_claims
from app.funding.reports.domain.acceptance import ReportedCosts
from app.funding.reports.domain.periods import ReportState
from app.funding.reports.domain.questions import Sheet
from app.funding.reports.queries.acceptance import map_disallowed
from app.funding.reports.queries.schedules import Schedule, map_corrected_costs


def build_sheet(session: Session, schedule: Schedule, number: int) -> Sheet:
    """Build a report's sheet from its draft, or prefilled if it is not begun."""
    sent = schedule.sent
    counts = figures.map_counts_by_batch(session, [version.batch_id for version in sent.values()])
    first = schedule.period(1)
    has_earlier_time = first.state is ReportState.BEFORE or (
        schedule.initiative.is_own and first.starts_on > schedule.initiative.starts_on
    )
    sheet = Sheet(
        period=schedule.period(number),
        individual=schedule.individual,
        choices=figures.list_breakdown_choices(session),
        agreed_goals=schedule.initiative.goals,
        granted=() if schedule.initiative.is_own else _list_usable_lines(session, schedule.initiative),
        earlier=[counts[version.batch_id] for report_number, version in sent.items() if report_number < number],
        later=[counts[version.batch_id] for report_number, version in sent.items() if report_number > number],
        since=schedule.period(min(sent)).starts_on if sent and has_earlier_time else None,
        sent=counts[sent[number].batch_id] if number in sent else (),
        answers=schedule.rows[number].answers if number in schedule.rows else {},
        carrying_years=list(map_carrying_years(session, schedule.initiative)),
        carried=sum_carried_by_line(session, schedule.initiative),
    )
    if schedule.initiative.extensions:
        account = payments.get_account(session, schedule.initiative)
        claimed = sum_claimed_by_year(list_open_claims(session, schedule.initiative), account)
        claimed_unused = {year: compute_claimed_unused(account, year, ore) for year, ore in claimed.items()}
        sheet = replace(sheet, years_moved_from=account.years_moved_from, claimed_unused=claimed_unused)
    if sheet.granted:
        first_year = schedule.initiative.starts_on.year
        if has_earlier_time:  # an imported grant may have been entered without its first years
            first_year = min(line.year for line in sheet.granted)
        sheet = replace(sheet, years=range(first_year, schedule.initiative.ends_on.year + 1))
    if previous := max((other for other in sent if other < number), default=None):
        corrections = schedule.map_corrections(previous, sent[previous], with_unaccepted=True)
        sheet = replace(sheet, corrected=map_corrected_costs(session, corrections))
        if number not in sent or not any(version.accepted_at for version in schedule.rows[number].versions):
            closed = ReportedCosts(
                sheet.used_before, map_disallowed(session, schedule), schedule.rows[previous].ends_on
            )
            sheet = replace(sheet, closed=closed)
    if sheet.period.final and schedule.initiative.agreed_ends_on:
        sheet = replace(sheet, last_year=schedule.initiative.ends_on.year)
    if number in schedule.rows:
        return sheet
    if not sent:
        return replace(sheet, answers=sheet.suggestions)
    last = max(sent)
    return replace(sheet, answers=sheet.carry_over_answers(sent[last].answers, schedule.rows[last].ends_on))


def _list_usable_lines(session: Session, initiative: Initiative) -> list[GrantedLine]:
    """List the öre per line: granted, adjusted by the office's moves and releases."""
    ore = Counter({(line.text, line.year): line.ore for line in grant_queries.list_granted_lines(session, initiative)})
    ore.update(payments.map_moved_by_line(session, initiative))
    ore.subtract(payments.map_released_by_line(session, initiative))
    return [GrantedLine(text, year, amount) for (text, year), amount in ore.items()]
