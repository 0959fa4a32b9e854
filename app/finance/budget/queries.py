"""Queries for budgets, contributions and samråd."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, TypeVar

from sqlalchemy import Integer, Select, case, cast, extract, func, null, select, union, union_all
from sqlalchemy.orm import Session, joinedload

from app.association.accounts.domain import hash_token
from app.association.organisation import queries as organisation
from app.association.organisation.models import MemberOrganisation
from app.association.register.domain import MeetingAhead
from app.finance.activities.queries import read_activities
from app.finance.books import queries as books
from app.finance.books.models import Book
from app.finance.budget import models
from app.finance.budget.domain import FIRST_YEAR, YEARS_AHEAD, consulting, sharing, weighing
from app.finance.budget.domain.plan import BudgetItem, BudgetPlan, BudgetState
from app.finance.budget.domain.sharing import EntryKind, Member, MemberShare
from app.finance.budget.models import (
    Budget,
    BudgetYear,
    Consultation,
    Contribution,
    ContributionYear,
)
from app.funding.figures.domain.exhibits import Chapter, Table
from app.funding.ledger.domain.activities import build_funded_activity
from app.funding.rulings.queries import select_granted_years
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.core.money import sum_by_key
from app.kernel.database import db
from app.meetings.agenda import queries as agenda_queries

R = TypeVar("R")


def known_year(year: int) -> int:
    """Return the year if it can have a budget; otherwise raise NotFound."""
    if not FIRST_YEAR <= year <= clock.today().year + YEARS_AHEAD:
        raise NotFound("Det går inte att skapa en budget för det året.")
    return year


def years(session: Session, *also: int) -> list[int]:
    """List the years with data and those around the current year, latest first."""
    this = clock.today().year
    found = {*db.fetch_rows(session, _years()).scalars(), this - 1, this, this + 1, *also}
    return sorted((one for one in found if FIRST_YEAR <= one <= this + YEARS_AHEAD), reverse=True)


@db.prepared
def _years() -> db.Statement:
    granted = select_granted_years()
    booked = select(cast(extract("year", Book.ends_on), Integer)).where(Book.ends_on.is_not(None))
    return union(select(Budget.year), select(ContributionYear.year), granted, booked)


@db.prepared
def _of_year(kind: Any, *, year: int) -> db.Statement:
    """Select a model's rows for a year, with their children, in one statement."""
    entries = joinedload(ContributionYear.contributions).joinedload(Contribution.entries)
    parts = {Budget: [joinedload(Budget.lines)], ContributionYear: [entries]}
    return select(kind).filter_by(year=year).options(*parts.get(kind, ()))


def _rows(session: Session, kind: type[R], year: int) -> Sequence[R]:
    def ask() -> Sequence[R]:
        return db.execute(session, _of_year(kind, year=year)).scalars().unique().all()

    return db.memoize(session, f"{kind.__name__} {year}", ask)


def budget_year(session: Session, year: int) -> BudgetYear | None:
    """Return a year's ``BudgetYear``, or None if no budget has been started."""
    return next(iter(_rows(session, BudgetYear, year)), None)


def year_of_case(session: Session, case_id: int) -> BudgetYear | None:
    """Return the year whose budget a case is about."""
    return session.scalar(select(BudgetYear).filter_by(case_id=case_id))


def list_proposed_cases(session: Session) -> list[int]:
    proposed = select(Budget.year).where(Budget.state == BudgetState.PROPOSED)
    cases = (
        select(BudgetYear.case_id).where(BudgetYear.year.in_(proposed)).order_by(BudgetYear.year)
    )
    return [case_id for case_id in session.scalars(cases) if case_id]


def select_budget_cases() -> Select[*tuple[int | None]]:
    """Select the cases that are about a year's budget (rule F19)."""
    return select(BudgetYear.case_id)


def versions(session: Session, year: int) -> Sequence[Budget]:
    """Return a year's versions, the latest first; only the latest can be open."""
    return sorted(_rows(session, Budget, year), key=lambda one: -one.number)


def version(session: Session, year: int, number: int) -> Budget:
    """Return one version; raises NotFound."""
    return db.or_404(next((one for one in versions(session, year) if one.number == number), None))


def open_version(session: Session, year: int) -> Budget | None:
    """Return the version that is not yet adopted."""
    return next((one for one in versions(session, year) if not one.decided_on), None)


def adopted(session: Session, year: int, *, by: date = date.max) -> Budget | None:
    """Return the latest adopted version, or the latest that was adopted by a given day."""
    every = versions(session, year)
    return next((one for one in every if one.decided_on and one.decided_on <= by), None)


def latest_until(session: Session, year: int) -> Budget | None:
    """Return the adopted version for a year, or else for the nearest earlier year."""
    asked = select(Budget).where(Budget.year <= year).filter_by(state=BudgetState.ADOPTED)
    return session.scalar(asked.order_by(Budget.year.desc(), Budget.number.desc()).limit(1))


def plan_of(session: Session, row: Budget) -> BudgetPlan:
    """Convert a stored budget version to a ``BudgetPlan``."""
    activities, lines, amounts = read_activities(session), books.lines(session), {}
    for line in row.lines:
        own, joined = (
            activities.get(line.activity_id),
            activities.resolve(line.activity_id, row.year),
        )
        item = BudgetItem(line.line, line.name, own, None if joined == own else joined)
        amounts[item] = (line.ore, line.next_ore, line.last_ore)
    head = row.id, row.year, row.number, row.state, row.reference, row.decided_on
    return BudgetPlan(
        *head, amounts, lines, row.reserved, books.find_line_activities(lines, activities, row.year)
    )


@db.prepared
def _own_forecasts(*, years: Sequence[int]) -> db.Statement:
    forecast = models.OwnForecast
    return select(forecast).where(forecast.year.in_(years)).order_by(forecast.id)


def own_forecasts(session: Session, *years: int) -> Sequence[models.OwnForecast]:
    """Return the office's forecasts for some years, oldest first."""
    return db.execute(session, _own_forecasts(years=years)).scalars().all()


def plan(session: Session, year: int, *, newest: bool = False) -> BudgetPlan | None:
    """Return a year's adopted plan, else its draft; ``newest`` prefers the draft."""
    every = versions(session, year)
    held = [one for one in every if newest or one.state is BudgetState.ADOPTED]
    return plan_of(session, (held or every)[0]) if every else None


def revision(session: Session, found: BudgetPlan) -> Table | None:
    """Build the table of changes from the previous version; None for the first version."""
    if found.number == 1:
        return None
    return weighing.changes(plan_of(session, version(session, found.year, found.number - 1)), found)


def adopted_words(session: Session, year: int) -> str:
    """Return the § and date that adopted a year's budget and frame, or "" (rule FRAME)."""
    row = adopted(session, year)
    return f"{row.reference}, {row.decided_on}" if row else ""


def name_budget_using_line(session: Session, key: str) -> str:
    """Return the name of a budget that uses a report line, or "" if none does."""
    planned = select(Budget.year).join(models.BudgetLine).where(models.BudgetLine.line == key)
    year = min(
        session.scalars(union(planned, select(models.OwnForecast.year).filter_by(line=key))),
        default=0,
    )
    return f"budgeten för {year}" if year else ""


def board_meetings(session: Session) -> list[MeetingAhead]:
    """Return the board's meetings whose agenda can still be written, the nearest first."""
    board = organisation.get_board(session).id
    ahead = agenda_queries.list_meetings_ahead(session, clock.today())
    return [meeting for meeting in ahead if meeting.body_id == board]


@dataclass(frozen=True, slots=True)
class Waiting:
    """A § that the office must interpret, or a member with an overdue payment."""

    year: int
    name: str
    member_id: int | None


def waiting(session: Session, today: date) -> list[Waiting]:
    """List uninterpreted § and overdue members.

    One statement is used, since the overview queries every package.
    """
    return db.fetch_all(session, Waiting, _waiting(today=today))


@db.prepared
def _waiting(*, today: date) -> db.Statement:
    entry, heard = models.ContributionEntry, Budget.heard["reference"].as_string()
    owed = case(
        (entry.kind == EntryKind.RECEIVED, -entry.ore), (entry.due_on < today, entry.ore), else_=0
    )
    late = (
        select(ContributionYear.year, MemberOrganisation.name, Contribution.member_id)
        .join_from(entry, Contribution)
        .join(ContributionYear)
        .join(MemberOrganisation)
        .where(entry.struck_on.is_(None))
        .group_by(ContributionYear.year, MemberOrganisation.name, Contribution.member_id)
        .having(func.sum(owed) > 0)
    )
    unstated = select(Budget.year, heard, null()).where(heard.is_not(None))
    return union_all(late, unstated).order_by("year", "name")


def members(session: Session, year: int) -> list[Member]:
    """Return the association's members on 1 January of a year."""
    found = organisation.list_members(session, date(year, 1, 1))
    return [_member(member) for member in found]


def _member(row: MemberOrganisation) -> Member:
    return Member(row.id, row.name, row.party_type, row.outside_region)


def contribution_year(session: Session, year: int) -> ContributionYear | None:
    """Return a year's contributions, once they have been shared out."""
    return next(iter(_rows(session, ContributionYear, year)), None)


def nearest_contributions(session: Session, year: int) -> ContributionYear | None:
    """Return a year's contributions, or else those of the nearest year: a key seldom changes."""
    order = (func.abs(ContributionYear.year - year), ContributionYear.year)
    return session.scalar(select(ContributionYear).order_by(*order).limit(1))


def contribution(found: ContributionYear, member_id: int) -> Contribution:
    """Return one member's contribution; raises NotFound."""
    return db.or_404(next((c for c in found.contributions if c.member_id == member_id), None))


def standing(found: ContributionYear, row: Contribution) -> MemberShare:
    """Summarize a member's contribution: decided, requested and received."""
    member = _member(row.member)
    payers = [_member(other.member) for other in found.contributions if other.by_key_ore]
    asked = row.standing(EntryKind.REQUESTED)
    return MemberShare(
        member_id=member.id,
        name=member.name,
        share=sharing.share_words(member, row.key, found.basis, payers),
        by_key=row.by_key_ore,
        decided=row.ore,
        received=sum(one.ore for one in row.standing(EntryKind.RECEIVED)),
        line=member.line,
        requests=tuple((one.due_on or one.dated, one.ore) for one in asked),
    )


def standings(found: ContributionYear | None) -> list[MemberShare]:
    """Summarize the contribution of every member who pays."""
    if found is None:
        return []
    paying = [one for one in found.contributions if one.by_key_ore or one.ore]
    return [standing(found, one) for one in paying]


def contributions(session: Session, year: int) -> list[MemberShare]:
    """Return a year's contributions: decided, requested and received, by member."""
    return standings(contribution_year(session, year))


def decided_by_line(session: Session, year: int) -> dict[str, int]:
    """Sum the members' decided contributions by line key."""
    return sum_by_key((one.line, one.decided) for one in contributions(session, year))


def contributions_table(session: Session, year: int) -> Table | None:
    """Return what each member is to pay, for a document."""
    found = contributions(session, year)
    return sharing.table(year, found, money=False) if found else None


def addresses(session: Session, *, money: bool = False) -> dict[int, str]:
    """Map member id to the last e-mail address used, preferring the same kind of matter."""
    found: dict[int, str] = {}
    for kind in (models.MemberView, Contribution) if money else (Contribution, models.MemberView):
        asked = select(kind.member_id, kind.email).where(kind.email != "").order_by(kind.id)
        found |= {row.member_id: row.email for row in session.execute(asked)}
    return found


def consultation(session: Session, year: int) -> Consultation | None:
    """Return the samråd about a year's budget."""
    return next(iter(_rows(session, Consultation, year)), None)


def consulted_plan(session: Session, found: Consultation) -> BudgetPlan:
    """Return the budget proposal as it was sent to the members."""
    amounts = {
        BudgetItem(
            line, name, build_funded_activity(name, initiative_id=key) if key else None
        ): tuple(years)
        for line, name, key, *years in found.amounts
    }
    row, lines = session.get_one(Budget, found.budget_id), books.lines(session)
    return BudgetPlan(row.id, row.year, row.number, BudgetState.DRAFT, "", None, amounts, lines)


def view(found: Consultation, member_id: int) -> models.MemberView:
    """Return a member's answer row in a samråd; raises NotFound."""
    return db.or_404(next((one for one in found.views if one.member_id == member_id), None))


def view_by_link(session: Session, token: str) -> models.MemberView:
    """Return the answer row that a link token opens; raises NotFound."""
    found = session.scalar(select(models.MemberView).filter_by(token_hash=hash_token(token)))
    if found is None:
        raise NotFound(
            "Länken gäller inte. Använd den i det senaste e-postmeddelandet, eller fråga kansliet."
        )
    return found


def views_chapters(session: Session, year: int) -> list[Chapter]:
    """Return the members' views on a year's budget as an annex; nothing without a samråd."""
    found = consultation(session, year)
    if found is None:
        return []
    said = [(one.member.name, one.answer) for one in found.views]
    return consulting.chapters(year, found.sent_on, said, since_consulted(session, found))


def since_consulted(session: Session, found: Consultation) -> str:
    """Return a notice if the budget changed after it was sent to the members, or ""."""
    now = plan_of(session, session.get_one(Budget, found.budget_id))
    return consulting.changes(consulted_plan(session, found), now)
