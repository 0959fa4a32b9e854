"""The posts of a year's money, one statement for each source however many rows there are."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Self

from sqlalchemy import BigInteger, Label, cast, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.finance.books import queries as books
from app.finance.books.domain.lines import RESULTS, BookLine, StatementSection
from app.finance.books.domain.outcome import BookOutcome
from app.finance.budget import queries
from app.finance.budget.domain import outlook as rules
from app.finance.budget.domain.outlook import Outlook, OutlookColumn, OutlookPost
from app.finance.budget.domain.plan import FRAME_LINES, YEARS, BudgetItem, BudgetPlan
from app.finance.budget.domain.sharing import EntryKind
from app.finance.budget.domain.weighing import Equity
from app.finance.budget.models import OwnForecast
from app.funding.applications.models import Application
from app.funding.figures.domain import Measure
from app.funding.figures.models import Figure, FigureBatch
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.models import Initiative
from app.funding.payments.domain import KIND_WORDS
from app.funding.payments.models import LineChange, Payment, PaymentPart, PaymentRequest
from app.funding.reports.models import ProgressReport, ReportVersion
from app.funding.rulings.models import GrantLine
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core import clock
from app.kernel.database import db

_Posts = Iterator[tuple[int, OutlookPost]]  # each with its year
_INTERIM = (8, 31)  # the day whose forecast is judged, in a year that is not under way


@dataclass(frozen=True, slots=True)
class _Initiatives:
    """The row of every initiative, by its id and by those of its applications."""

    by_id: Mapping[int, BudgetItem]
    by_application: Mapping[int, BudgetItem]
    paid_unknown: Sequence[BudgetItem]  # moved in, and nobody has said what was paid before

    def of(self, grant: Any) -> BudgetItem:
        """Return the row of a grant; before its agreement is signed it has only a name."""
        return (
            self.by_application.get(grant.id)
            or self.by_application.get(grant.extends_id or 0)
            or BudgetItem(books.line_of(grant.direction), grant.name)
        )


@db.prepared
def _signed() -> db.Statement:
    signed, one = initiatives.signed_applications(), Initiative
    asked = select(one.id, one.name, one.direction, one.payments_missing, signed.c.application_id)
    return asked.join(signed, signed.c.initiative_id == Initiative.id)


def _initiatives(session: Session) -> _Initiatives:
    def ask() -> _Initiatives:
        rows = db.fetch_rows(session, _signed()).all()
        by_id = {row.id: BudgetItem(books.line_of(row.direction), row.name, row.id) for row in rows}
        unknown = sorted({by_id[row.id] for row in rows if row.payments_missing})
        return _Initiatives(by_id, {row.application_id: by_id[row.id] for row in rows}, unknown)

    return db.memoize(session, "rows of initiatives", ask)


def _sum(ore: InstrumentedAttribute[int]) -> Label[int]:
    return cast(func.sum(ore), BigInteger).label("ore")


@db.prepared
def _grants(*, years: Sequence[int]) -> db.Statement:
    one, ore = Application, _sum(GrantLine.ore)
    said = one.id, one.extends_id, one.direction, one.name, one.paragraph_label, one.decided_on
    return (
        frame_queries.standing_grants()
        .with_only_columns(GrantLine.year, ore, *said)
        .where(GrantLine.year.in_(years))
        .group_by(one.id)
        .having(ore != 0)
        .order_by(one.decided_on, one.id)
    )


@db.prepared
def _given_back(*, years: Sequence[int]) -> db.Statement:
    back = select(LineChange).filter_by(target=None, struck_on=None)
    return back.where(LineChange.year.in_(years)).order_by(LineChange.id)


def _granted(session: Session, years: Sequence[int], known: _Initiatives) -> _Posts:
    """Yield what the frame counts as decided: the §§, less what has gone back (rule FRAME)."""
    for row in db.fetch_rows(session, _grants(years=years)):
        text, href = f"Beslut {row.paragraph_label}", f"/ansokningar/{row.id}"
        yield (
            row.year,
            OutlookPost(known.of(row), OutlookColumn.GRANTED, text, row.ore, row.decided_on, href),
        )
    for back in db.execute(session, _given_back(years=years)).scalars():
        item, href = known.by_id[back.initiative_id], _money_page(back.initiative_id)
        yield (
            back.year,
            OutlookPost(item, OutlookColumn.GRANTED, back.name, -back.ore, back.made_on, href),
        )


def _money_page(initiative_id: int) -> str:
    return f"/insatser/{initiative_id}/pengar"


@db.prepared
def _payments(*, years: Sequence[int]) -> db.Statement:
    ore, year = _sum(PaymentPart.ore), PaymentPart.year
    return (
        select(
            year, ore, Payment.initiative_id, Payment.kind, Payment.paid_on, PaymentRequest.number
        )
        .join_from(Payment, PaymentPart, PaymentPart.payment_id == Payment.id)
        .outerjoin(PaymentRequest, PaymentRequest.id == Payment.request_id)
        .where(year.in_(years), Payment.paid_on.is_not(None), Payment.struck_on.is_(None))
        .group_by(year, Payment.id, PaymentRequest.number)
        .having(ore != 0)
        .order_by(Payment.paid_on, Payment.id)
    )


def _paid(session: Session, years: Sequence[int], known: _Initiatives) -> _Posts:
    """Yield the payments of the years' grants, whenever they were made."""
    for row in db.fetch_rows(session, _payments(years=years)):
        text = f"Rekvisition {row.number}" if row.number else KIND_WORDS[row.kind]
        item, href = known.by_id[row.initiative_id], _money_page(row.initiative_id)
        yield row.year, OutlookPost(item, OutlookColumn.PAID, text, row.ore, row.paid_on, href)


@db.prepared
def _reported(*, last_days: Sequence[date]) -> db.Statement:
    report, last = ProgressReport, Figure.ends_on
    closes = (report.ends_on >= last) | (report.final & (report.ends_on >= Initiative.ends_on))
    telling = ((Figure.measure == Measure.USED) & closes) | (
        (Figure.measure == Measure.FORECAST) & ~closes
    )
    return (
        select(
            report.initiative_id, last, FigureBatch.source, FigureBatch.given_at, _sum(Figure.value)
        )
        .join_from(report, Initiative, Initiative.id == report.initiative_id)
        .join(ReportVersion, ReportVersion.report_id == report.id)
        .join(FigureBatch, FigureBatch.id == ReportVersion.batch_id)
        .join(Figure, Figure.batch_id == FigureBatch.id)
        .where(last.in_(last_days), telling)
        .group_by(last, report.id, FigureBatch.id)
        .order_by(report.number, FigureBatch.id)
    )


def _expected(session: Session, years: Sequence[int], known: _Initiatives) -> _Posts:
    """Yield what each sent report expects of a whole year, or says was used; the latest last."""
    for row in db.fetch_rows(session, _reported(last_days=[date(year, 12, 31) for year in years])):
        item, day = known.by_id[row.initiative_id], clock.local_date(row.given_at)
        text = f"{row.source.lower()}, inskickad {day}"
        yield row.ends_on.year, OutlookPost(item, OutlookColumn.SAID, text, row.ore, day)


@db.prepared
def _own_forecasts(*, years: Sequence[int]) -> db.Statement:
    return select(OwnForecast).where(OwnForecast.year.in_(years)).order_by(OwnForecast.id)


def own_forecasts(session: Session, *years: int) -> Sequence[OwnForecast]:
    """Return what the office has expected of some years, the latest last."""
    return db.execute(session, _own_forecasts(years=years)).scalars().all()


def _judged(session: Session, years: Sequence[int], known: _Initiatives) -> _Posts:
    for one in own_forecasts(session, *years):
        item = known.by_id.get(one.initiative_id or 0, one.item)
        yield one.year, OutlookPost(item, OutlookColumn.JUDGED, one.why, one.ore, one.made_on)


def _budgeted(plan: BudgetPlan | None, known: _Initiatives) -> Iterator[OutlookPost]:
    if plan is None:
        return
    href = f"/budget/{plan.year}/{plan.number}"
    for item, (ore, *_) in plan.amounts.items():
        if ore:
            part = "" if item.line in FRAME_LINES else item.name  # an initiative has its own row
            text = f"{part or 'Budget'}, {plan.words}"
            row = known.by_id.get(item.initiative_id or 0, item)
            yield OutlookPost(row, OutlookColumn.BUDGET, text, ore, href=href)


def _contributed(session: Session, year: int) -> Iterator[OutlookPost]:
    found = queries.contribution_year(session, year)
    if found is None:
        return
    for one in queries.standings(found):
        item, href = BudgetItem(one.line), f"/bidrag/{year}/medlemmar/{one.member_id}"
        yield OutlookPost(
            item, OutlookColumn.GRANTED, f"Beslutat bidrag, {one.name}", one.decided, href=href
        )
        for came in queries.contribution(found, one.member_id).standing(EntryKind.RECEIVED):
            yield OutlookPost(
                item, OutlookColumn.PAID, f"Inbetalt av {one.name}", came.ore, came.dated, href
            )


def _booked(outcome: BookOutcome | None, known: _Initiatives) -> Iterator[OutlookPost]:
    """Yield the accounts; a cost on an initiative stands there, and not on its line as well."""
    if outcome is None:
        return
    for post in (one for one in outcome.posts if one.line.section in RESULTS and one.ore):
        item = BudgetItem(post.line.key, post.object_name if post.line.key in FRAME_LINES else "")
        href = f"/bokforing/{outcome.year}/rader/{post.line.key}"
        if post.initiative_id and post.line.section is StatementSection.COST:
            item = known.by_id[post.initiative_id]
            href = f"/bokforing/{outcome.year}/insatser/{post.initiative_id}"
        text = ", ".join(filter(None, [f"Konto {post.account} {post.name}", post.object_name]))
        yield OutlookPost(item, OutlookColumn.BOOKED, text, post.ore, href=href)


@dataclass(frozen=True, slots=True)
class KnownMoney:
    """What is known of the money of some years, asked for once."""

    session: Session
    known: _Initiatives
    lines: Mapping[str, BookLine]
    own: Mapping[
        int, Sequence[OutlookPost]
    ]  # the posts that are neither the budget's nor the books'
    booked: Mapping[date, BookOutcome]  # by the last day, in order

    @classmethod
    def of(cls, session: Session, *years: int) -> Self:
        """Ask for some years."""
        known = _initiatives(session)
        own = {year: list(_contributed(session, year)) for year in years}
        for source in (_granted, _paid, _expected, _judged):
            for year, post in source(session, years, known):
                own[year].append(post)
        return cls(session, known, books.lines(session), own, books.periods(session, years))

    def _booked_by(self, day: date) -> BookOutcome | None:
        own = [one for end, one in self.booked.items() if end.year == day.year and end <= day]
        return own[-1] if own else None

    def outlook(
        self, year: int, plan: BudgetPlan | None = None, outcome: BookOutcome | None = None
    ) -> Outlook:
        """Return one of them, by the budget that holds and the latest books, or those given."""
        outcome = outcome or self._booked_by(date(year, 12, 31))
        plan = plan or queries.plan(self.session, year)
        posts = [*_budgeted(plan, self.known), *self.own[year], *_booked(outcome, self.known)]
        booked_to = outcome.ends_on if outcome else None
        return rules.outlook(year, posts, self.lines, booked_to, plan.words if plan else "")

    def hindsight(self, year: int) -> str:
        """Say how wrong the forecast of the year before was at the same time of year, if known."""
        today, before = clock.today(), year - 1
        if before >= today.year:
            return ""
        leap = (today.month, today.day) == (2, 29)
        day = date(before, *((today.month, today.day - leap) if year == today.year else _INTERIM))
        then = queries.adopted(self.session, before, by=day)
        budget = _budgeted(queries.as_plan(then, self.lines) if then else None, self.known)
        known = [*budget, *self.own[before], *_booked(self._booked_by(day), self.known)]
        return rules.hindsight(self.outlook(before), known, self.lines, day)


def outlook(
    session: Session, year: int, plan: BudgetPlan | None = None, outcome: BookOutcome | None = None
) -> Outlook:
    """Return a year's money: budget, granted, paid, booked, forecast and remainder."""
    return KnownMoney.of(session, year).outlook(year, plan, outcome)


def granted(session: Session, year: int) -> dict[BudgetItem, tuple[int, ...]]:
    """Return what each initiative is granted for a year and the two after it."""
    found: dict[BudgetItem, list[int]] = {}
    for own, post in _granted(session, [year + at for at in YEARS], _initiatives(session)):
        row = next((one for one in found if one.is_same(post.item)), post.item)
        found.setdefault(row, [0 for _ in YEARS])[own - year] += post.ore
    return {item: tuple(years) for item, years in found.items() if any(years)}


def equity(session: Session, plan: BudgetPlan) -> Equity | None:
    """Return what a version does to eget kapital, when last year's is known or can be expected."""
    last = plan.year - 1
    known = books.key_figures(session, (last - 1, last))
    if (closed := known[last].equity) is not None:
        return Equity(plan, closed, expected=False)
    booked = books.outcome(session, last)
    opened = booked.equity - booked.result if booked else known[last - 1].equity
    if opened is None:
        return None
    return Equity(plan, opened + outlook(session, last).result(), expected=True)
