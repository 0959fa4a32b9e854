"""Queries for budgets, contributions and samråd."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import groupby
from typing import Any, Literal

from sqlalchemy import Integer, Select, cast, extract, func, literal, null, select, union
from sqlalchemy.orm import Session, joinedload

from app.association.accounts.domain.login_limits import hash_token
from app.association.organisation import queries as organisation
from app.association.organisation.models import MemberOrganisation
from app.association.register.domain.matters import MeetingAhead
from app.finance.activities.queries import list_counted_project_ids, read_activities
from app.finance.books import queries as books
from app.finance.books.models import Book
from app.finance.budget import models
from app.finance.budget.domain import FIRST_YEAR, YEARS_AHEAD, analysis, contribution_shares
from app.finance.budget.domain import consultation as consultation_rules
from app.finance.budget.domain.contribution_shares import EntryKind, Member, MemberShare
from app.finance.budget.domain.plan import BudgetItem, BudgetPlan, BudgetState
from app.finance.budget.models import Budget, BudgetLine, BudgetYear, Consultation, Contribution, ContributionYear
from app.funding.figures.domain.exhibits import Chapter, Table
from app.funding.ledger.domain.activities import build_funded_activity
from app.funding.rulings.queries import select_granted_years
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.core.money import sum_by_key
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda import queries as agenda_queries


def require_budget_year(year: int) -> int:
    """Return the year if it can have a budget; otherwise raise NotFound."""
    if not FIRST_YEAR <= year <= clock.today().year + YEARS_AHEAD:
        raise NotFound("Det går inte att skapa en budget för det året.")
    return year


def list_years(session: Session, *extra_years: int) -> list[int]:
    """List the years with data and those around the current year, latest first."""
    current_year = clock.today().year
    candidates = {
        *db.fetch_rows(session, _select_years_with_data()).scalars(),
        current_year - 1,
        current_year,
        current_year + 1,
        *extra_years,
    }
    return sorted((year for year in candidates if FIRST_YEAR <= year <= current_year + YEARS_AHEAD), reverse=True)


@prepared
def _select_years_with_data() -> Statement:
    """Select the years that have a budget, contributions, grants or books."""
    granted = select_granted_years()
    booked = select(cast(extract("year", Book.ends_on), Integer)).where(Book.ends_on.is_not(None))
    return union(select(Budget.year), select(ContributionYear.year), granted, booked)


@prepared
def _select_rows_for_year(model: Any, *, year: int) -> Statement:
    """Select a model's rows for a year, with their children, in one statement."""
    entries = joinedload(ContributionYear.contributions).joinedload(Contribution.entries)
    load_options = {Budget: [joinedload(Budget.lines)], ContributionYear: [entries]}
    return select(model).filter_by(year=year).options(*load_options.get(model, ()))


def _load_rows_for_year[R](session: Session, model: type[R], year: int) -> Sequence[R]:
    def load() -> Sequence[R]:
        return execute(session, _select_rows_for_year(model, year=year)).scalars().unique().all()

    return memo.memoize(session, f"{model.__name__} {year}", load)


def find_budget_year(session: Session, year: int) -> BudgetYear | None:
    """Return a year's ``BudgetYear``, or None if no budget has been started."""
    return next(iter(_load_rows_for_year(session, BudgetYear, year)), None)


def find_budget_year_by_case(session: Session, case_id: int) -> BudgetYear | None:
    """Return the year whose budget a case is about."""
    return session.scalar(select(BudgetYear).filter_by(case_id=case_id))


def list_proposed_cases(session: Session) -> list[int]:
    """Return the case ids of the years that have a proposed budget version, by year."""
    proposed = select(Budget.year).where(Budget.state == BudgetState.PROPOSED)
    cases = select(BudgetYear.case_id).where(BudgetYear.year.in_(proposed)).order_by(BudgetYear.year)
    return [case_id for case_id in session.scalars(cases) if case_id]


def select_budget_cases() -> Select[*tuple[int | None]]:
    """Select the cases that are about a year's budget (rule F19)."""
    return select(BudgetYear.case_id)


def list_versions(session: Session, year: int) -> Sequence[Budget]:
    """Return a year's versions, the latest first; only the latest can be open."""
    return sorted(_load_rows_for_year(session, Budget, year), key=lambda budget: -budget.number)


def get_version(session: Session, year: int, number: int) -> Budget:
    """Return one version; raises NotFound."""
    return db.or_404(next((budget for budget in list_versions(session, year) if budget.number == number), None))


def find_open_version(session: Session, year: int) -> Budget | None:
    """Return the version that is not yet adopted."""
    return next((budget for budget in list_versions(session, year) if not budget.decided_on), None)


def find_adopted_version(session: Session, year: int, *, by: date = date.max) -> Budget | None:
    """Return the latest adopted version, or the latest that was adopted by a given day."""
    budgets = list_versions(session, year)
    return next((budget for budget in budgets if budget.decided_on and budget.decided_on <= by), None)


def find_latest_adopted_until(session: Session, year: int) -> Budget | None:
    """Return the adopted version for a year, or else for the nearest earlier year."""
    statement = select(Budget).where(Budget.year <= year).filter_by(state=BudgetState.ADOPTED)
    return session.scalar(statement.order_by(Budget.year.desc(), Budget.number.desc()).limit(1))


def load_plan(session: Session, budget: Budget) -> BudgetPlan:
    """Convert a stored budget version to a ``BudgetPlan``."""
    activities, lines, amounts = read_activities(session), books.load_lines(session), {}
    for line in budget.lines:
        activity, resolved = (activities.get(line.activity_id), activities.resolve(line.activity_id, budget.year))
        item = BudgetItem(line.line, line.name, activity, None if resolved == activity else resolved)
        amounts[item] = (line.ore, line.next_ore, line.last_ore)
    line_activities = books.find_line_activities(lines, activities, budget.year)
    version_fields = (budget.id, budget.year, budget.number, budget.state, budget.reference, budget.decided_on)
    return BudgetPlan(*version_fields, amounts, lines, budget.reserved, line_activities)


@prepared
def _select_own_forecasts(*, years: Sequence[int]) -> Statement:
    forecast = models.OwnForecast
    return select(forecast).where(forecast.year.in_(years)).order_by(forecast.id)


def list_own_forecasts(session: Session, *years: int) -> Sequence[models.OwnForecast]:
    """Return the office's forecasts for some years, oldest first."""
    return execute(session, _select_own_forecasts(years=years)).scalars().all()


def find_plan(session: Session, year: int, *, newest: bool = False) -> BudgetPlan | None:
    """Return a year's adopted plan, else its draft; ``newest`` prefers the draft."""
    budgets = list_versions(session, year)
    if not budgets:
        return None
    return load_plan(session, budgets[0] if newest else max(budgets, key=_rank_version))


def _rank_version(budget: Budget) -> tuple[bool, int]:
    return budget.state is BudgetState.ADOPTED, budget.number


def map_plans_by_year(session: Session) -> dict[int, BudgetPlan]:
    """Return what ``find_plan`` does for every year that has a budget, in one statement."""
    budgets = session.scalars(select(Budget).options(joinedload(Budget.lines))).unique()
    budget_by_year = {budget.year: budget for budget in sorted(budgets, key=_rank_version)}
    return {year: load_plan(session, budget) for year, budget in budget_by_year.items()}


def build_revision_table(session: Session, budget_plan: BudgetPlan) -> Table | None:
    """Build the table of changes from the previous version; None for the first version."""
    if budget_plan.number == 1:
        return None
    return analysis.build_revision_table(
        load_plan(session, get_version(session, budget_plan.year, budget_plan.number - 1)), budget_plan
    )


def describe_adoption(session: Session, year: int) -> str:
    """Return the § and date that adopted a year's budget and frame, or "" (rule FRAME)."""
    budget = find_adopted_version(session, year)
    return f"{budget.reference}, {budget.decided_on}" if budget else ""


def name_budget_using_line(session: Session, key: str) -> str:
    """Name the earliest budget whose rows or forecasts use a line, or return ""."""
    budget_years = select(Budget.year).join(models.BudgetLine).where(models.BudgetLine.line == key)
    year = min(session.scalars(union(budget_years, select(models.OwnForecast.year).filter_by(line=key))), default=0)
    return f"budgeten för {year}" if year else ""


def list_open_board_meetings(session: Session) -> list[MeetingAhead]:
    """Return the board's meetings whose agenda can still be written, the nearest first."""
    board_id = organisation.get_board(session).id
    upcoming = agenda_queries.list_meetings_ahead(session, clock.today())
    return [meeting for meeting in upcoming if meeting.body_id == board_id]


def find_open_board_meeting(session: Session, meeting_id: int) -> MeetingAhead | None:
    return next((meeting for meeting in list_open_board_meetings(session) if meeting.meeting_id == meeting_id), None)


@dataclass(frozen=True, slots=True)
class PendingMatter:
    """A § that the office must interpret, a member with an overdue payment, or contributions to request."""

    kind: Literal["ruling", "overdue", "request"]
    year: int
    name: str
    due_on: date | None  # of the latest request that is overdue


def list_pending_matters(session: Session, today: date) -> list[PendingMatter]:
    """List uninterpreted §, overdue members and years with contributions to request."""
    matters = set(db.fetch_all(session, PendingMatter, _select_unstated_rulings()))
    for year, share, _ in _iter_all_shares(session):
        if share.overdue(today):
            matters.add(PendingMatter("overdue", year, share.name, max(d for d, _ in share.requests if d < today)))
        if share.needs_request(year, today):
            matters.add(PendingMatter("request", year, "", None))
    return sorted(matters, key=lambda matter: (matter.year, matter.name))


def list_unpaid_request_files(session: Session) -> list[int]:
    """List the request letters of the members that have not paid all that is requested for that year."""
    entries = (entry for _, share, entries in _iter_all_shares(session) if share.unpaid for entry in entries)
    return [entry.file_version_id for entry in entries if entry.file_version_id and not entry.struck_on]


def _iter_all_shares(session: Session) -> Iterator[tuple[int, MemberShare, list[Any]]]:
    """Yield each year, share and its entries from one statement, since the overview queries every package."""
    for (year, member_id, name, decided), rows in groupby(db.fetch_rows(session, _select_entries()), lambda r: r[:4]):
        entries = [row for row in rows if row.kind]
        yield year, MemberShare(member_id, name, "", decided, decided, line="", **_sum_entries(entries)), entries


def _sum_entries(entries: Sequence[Any]) -> dict[str, Any]:
    """Return the fields of a ``MemberShare`` that follow from its requests and payments, in the order of entry."""
    active = [row for row in entries if not row.struck_on]
    return {
        "received": sum(row.ore for row in active if row.kind is EntryKind.RECEIVED),
        "requests": tuple((row.due_on or row.dated, row.ore) for row in active if row.kind is EntryKind.REQUESTED),
        "advance": contribution_shares.compute_advance(
            [(row.kind, row.ore, row.dated, not row.struck_on) for row in entries]
        ),
    }


@prepared
def _select_entries() -> Statement:
    entry, decided = models.ContributionEntry, func.coalesce(Contribution.own_ore, Contribution.by_key_ore)
    return (
        select(ContributionYear.year, Contribution.member_id, MemberOrganisation.name, decided)
        .add_columns(entry.kind, entry.ore, entry.dated, entry.due_on, entry.struck_on, entry.file_version_id)
        .join_from(ContributionYear, Contribution)
        .join(MemberOrganisation)
        .outerjoin(entry)
        .order_by(Contribution.id, entry.id)
    )


@prepared
def _select_unstated_rulings() -> Statement:
    reference = Budget.heard["reference"].as_string()
    columns = (literal("ruling").label("kind"), Budget.year, reference.label("name"), null().label("due_on"))
    return select(*columns).where(reference.is_not(None))


def list_members(session: Session, year: int) -> list[Member]:
    """Return the association's members on 1 January of a year."""
    organisations = organisation.list_members(session, date(year, 1, 1))
    return [_to_member(member) for member in organisations]


def _to_member(row: MemberOrganisation) -> Member:
    return Member(row.id, row.name, row.party_type, row.outside_region)


def find_contribution_year(session: Session, year: int) -> ContributionYear | None:
    """Return a year's contributions, once they have been shared out."""
    return next(iter(_load_rows_for_year(session, ContributionYear, year)), None)


def find_nearest_contribution_year(session: Session, year: int) -> ContributionYear | None:
    """Return a year's contributions, or else those of the nearest year: a key seldom changes."""
    order = (func.abs(ContributionYear.year - year), ContributionYear.year)
    return session.scalar(select(ContributionYear).order_by(*order).limit(1))


def get_contribution(contribution_year: ContributionYear, member_id: int) -> Contribution:
    """Return one member's contribution; raises NotFound."""
    return db.or_404(next((row for row in contribution_year.contributions if row.member_id == member_id), None))


def build_member_share(contribution_year: ContributionYear, contribution: Contribution) -> MemberShare:
    """Summarize a member's contribution: decided, requested and received."""
    member = _to_member(contribution.member)
    payers = [_to_member(other.member) for other in contribution_year.contributions if other.by_key_ore]
    return MemberShare(
        member_id=member.id,
        name=member.name,
        share=contribution_shares.describe_share(member, contribution.key, contribution_year.basis, payers),
        by_key=contribution.by_key_ore,
        decided=contribution.ore,
        line=member.line,
        **_sum_entries(contribution.entries),
    )


def list_member_shares(contribution_year: ContributionYear | None) -> list[MemberShare]:
    """Summarize the contribution of every member who pays."""
    if contribution_year is None:
        return []
    paying = [row for row in contribution_year.contributions if row.by_key_ore or row.ore]
    return [build_member_share(contribution_year, contribution) for contribution in paying]


def list_shares_for_year(session: Session, year: int) -> list[MemberShare]:
    """Return a year's contributions: decided, requested and received, by member."""
    return list_member_shares(find_contribution_year(session, year))


def sum_decided_by_line(session: Session, year: int) -> dict[str, int]:
    """Sum the members' decided contributions by line key."""
    return sum_by_key((share.line, share.decided) for share in list_shares_for_year(session, year))


def build_contributions_table(session: Session, year: int) -> Table | None:
    """Return what each member is to pay, for a document."""
    shares = list_shares_for_year(session, year)
    return contribution_shares.build_contributions_table(year, shares, money=False) if shares else None


def map_invoice_addresses(session: Session) -> dict[int, str]:
    """Map member id to the address that was typed for its latest request for money, or else to the register's."""
    was_mailed = (Contribution.email != "") | Contribution.entries.any(models.ContributionEntry.sent_to != "")
    statement = select(Contribution.member_id, Contribution.email).where(was_mailed).order_by(Contribution.id)
    typed = dict(session.execute(statement).all())
    return {key: typed.get(key) or address for key, address in organisation.map_member_addresses(session).items()}


def find_consultation(session: Session, year: int) -> Consultation | None:
    """Return the samråd about a year's budget."""
    return next(iter(_load_rows_for_year(session, Consultation, year)), None)


def find_addressed_view(session: Session, message: OutboxMessage) -> models.MemberView | None:
    """Return the member that an e-mail about a samråd went to."""
    if message.subject_type != Consultation.__tablename__:
        return None
    views = session.scalars(select(models.MemberView).filter_by(consultation_id=message.subject_id))
    return next((view for view in views if view.email.lower() == message.recipient.lower()), None)


def load_consulted_plan(session: Session, consultation: Consultation) -> BudgetPlan:
    """Return the budget proposal as it was sent to the members."""
    amounts = {
        BudgetItem(
            line, name, build_funded_activity(name, initiative_id=initiative_id) if initiative_id else None
        ): tuple(years)
        for line, name, initiative_id, *years in consultation.amounts
    }
    budget, lines = session.get_one(Budget, consultation.budget_id), books.load_lines(session)
    return BudgetPlan(budget.id, budget.year, budget.number, BudgetState.DRAFT, "", None, amounts, lines)


def get_member_view(consultation: Consultation, member_id: int) -> models.MemberView:
    """Return a member's answer row in a samråd; raises NotFound."""
    return db.or_404(next((view for view in consultation.views if view.member_id == member_id), None))


def get_member_view_by_token(session: Session, token: str) -> models.MemberView:
    """Return the answer row that a link token opens; raises NotFound."""
    member_view = session.scalar(select(models.MemberView).filter_by(token_hash=hash_token(token)))
    if member_view is None:
        raise NotFound("Länken gäller inte. Använd den i det senaste e-postmeddelandet, eller fråga kansliet.")
    return member_view


def build_views_chapters(session: Session, year: int) -> list[Chapter]:
    """Return the members' views on a year's budget as an annex; nothing without a samråd."""
    consultation = find_consultation(session, year)
    if consultation is None:
        return []
    answers = [(member_view.member.name, member_view.answer) for member_view in consultation.views]
    return consultation_rules.build_annex_chapters(
        year, consultation.sent_on, answers, describe_changes_since_consultation(session, consultation)
    )


def describe_changes_since_consultation(session: Session, consultation: Consultation) -> str:
    """Return a notice if the budget changed after it was sent to the members, or ""."""
    current_plan = load_plan(session, session.get_one(Budget, consultation.budget_id))
    return consultation_rules.describe_budget_changes(load_consulted_plan(session, consultation), current_plan)


def list_budgeted_project_ids(session: Session, first_year: int) -> list[int]:
    """List the own projects that have a row in a budget from a year on."""
    rows = select(BudgetLine.activity_id, Budget.year).join_from(BudgetLine, Budget).where(Budget.year >= first_year)
    return list_counted_project_ids(session, [(row.activity_id, row.year) for row in session.execute(rows.distinct())])
