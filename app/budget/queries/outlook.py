"""The posts of a year's money, one statement for each source however many rows there are."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from sqlalchemy import BigInteger, cast, func, select, union_all
from sqlalchemy.orm import Session

from app.applications.domain import Direction
from app.applications.models import Application
from app.applications.queries import deciding
from app.books import queries as books
from app.books.domain.lines import INDIVIDUAL, RESULTS, STRUCTURAL, Line, Section
from app.books.domain.outcome import Outcome
from app.budget import queries
from app.budget.domain import outlook as rules
from app.budget.domain.outlook import Column, Outlook, Post
from app.budget.domain.plan import FRAME_LINES, YEARS, Item, Plan
from app.budget.domain.sharing import EntryKind
from app.economy.domain import KIND_WORDS
from app.economy.models import LineChange, Payment, PaymentPart, PaymentRequest
from app.figures.domain import Measure
from app.figures.models import Figure, FigureBatch
from app.followup.models import Initiative, InitiativeExtension
from app.kernel import clock
from app.reports.models import ProgressReport, ReportVersion

_INTERIM = (8, 31)  # the day whose forecast is judged, in a year that is not under way


def _line(direction: Direction | None) -> str:
    return STRUCTURAL if direction is Direction.STRUCTURAL else INDIVIDUAL


@dataclass(frozen=True, slots=True)
class _Initiatives:
    """The row of every initiative, by its id and by those of its applications."""

    by_id: Mapping[int, Item]
    by_application: Mapping[int, Item]

    def of(self, application: Application) -> Item:
        """Return the row of a grant; before its agreement is signed it has only a name."""
        found = self.by_application.get(application.id)
        return (
            found
            or self.by_application.get(application.extends_id or 0)
            or Item(_line(application.direction), application.name)
        )


def _initiatives(session: Session) -> _Initiatives:
    signed = union_all(
        select(Initiative.id.label("initiative_id"), Initiative.application_id),
        select(InitiativeExtension.initiative_id, InitiativeExtension.application_id),
    ).subquery()
    rows = session.execute(
        select(Initiative.id, Initiative.name, Initiative.direction, signed.c.application_id).join(
            signed, signed.c.initiative_id == Initiative.id
        )
    ).all()
    by_id = {row.id: Item(_line(row.direction), row.name, row.id) for row in rows}
    return _Initiatives(by_id, {row.application_id: by_id[row.id] for row in rows})


def _granted(session: Session, year: int, known: _Initiatives) -> Iterator[Post]:
    """Yield what the frame counts as decided: the §§, less what has gone back (rule FRAME)."""
    for row in deciding.decided_for(session, [year]):
        one = row.application
        href = f"/ansokningar/{one.id}"
        text = f"Beslut {one.paragraph_label}"
        yield Post(known.of(one), Column.GRANTED, text, row.ore, one.decided_on, href)
    back = select(LineChange).filter_by(year=year, target=None, struck_on=None)
    for change in session.scalars(back.order_by(LineChange.id)):
        item, href = known.by_id[change.initiative_id], _money_page(change.initiative_id)
        yield Post(item, Column.GRANTED, change.name, -change.ore, change.made_on, href)


def _money_page(initiative_id: int) -> str:
    return f"/insatser/{initiative_id}/pengar"


def _paid(session: Session, year: int, known: _Initiatives) -> Iterator[Post]:
    """Yield the payments of the year's grants, whenever they were made."""
    ore = cast(func.sum(PaymentPart.ore), BigInteger).label("ore")
    rows = session.execute(
        select(Payment.initiative_id, Payment.kind, Payment.paid_on, PaymentRequest.number, ore)
        .join(PaymentPart, PaymentPart.payment_id == Payment.id)
        .outerjoin(PaymentRequest, PaymentRequest.id == Payment.request_id)
        .where(PaymentPart.year == year, Payment.paid_on.is_not(None), Payment.struck_on.is_(None))
        .group_by(Payment.id, PaymentRequest.number)
        .having(ore != 0)
        .order_by(Payment.paid_on, Payment.id)
    )
    for row in rows:
        text = f"Rekvisition {row.number}" if row.number else KIND_WORDS[row.kind]
        item, href = known.by_id[row.initiative_id], _money_page(row.initiative_id)
        yield Post(item, Column.PAID, text, row.ore, row.paid_on, href)


def _said(session: Session, year: int, known: _Initiatives) -> Iterator[Post]:
    """Yield what each sent report expects of the whole year, or says was used; the latest last."""
    last = date(year, 12, 31)
    closes = (ProgressReport.ends_on >= last) | (
        ProgressReport.final & (ProgressReport.ends_on >= Initiative.ends_on)
    )
    telling = ((Figure.measure == Measure.USED) & closes) | (
        (Figure.measure == Measure.FORECAST) & ~closes
    )
    ore = cast(func.sum(Figure.value), BigInteger).label("ore")
    rows = session.execute(
        select(ProgressReport.initiative_id, FigureBatch.source, FigureBatch.given_at, ore)
        .join(Initiative, Initiative.id == ProgressReport.initiative_id)
        .join(ReportVersion, ReportVersion.report_id == ProgressReport.id)
        .join(FigureBatch, FigureBatch.id == ReportVersion.batch_id)
        .join(Figure, Figure.batch_id == FigureBatch.id)
        .where(Figure.ends_on == last, telling)
        .group_by(ProgressReport.id, FigureBatch.id)
        .order_by(ProgressReport.number, FigureBatch.id)
    )
    for row in rows:
        item, day = known.by_id[row.initiative_id], clock.day_of(row.given_at)
        yield Post(item, Column.SAID, f"{row.source.lower()}, inskickad {day}", row.ore, day)


def _budgeted(plan: Plan | None, known: _Initiatives) -> Iterator[Post]:
    if plan is None:
        return
    href = f"/budget/{plan.year}/{plan.number}"
    for item, (ore, *_) in plan.amounts.items():
        if ore:
            part = "" if item.line in FRAME_LINES else item.name  # an initiative has its own row
            text = f"{part or 'Budget'}, {plan.words}"
            row = known.by_id.get(item.initiative_id or 0, item)
            yield Post(row, Column.BUDGET, text, ore, href=href)


def _contributed(session: Session, year: int) -> Iterator[Post]:
    found = queries.contribution_year(session, year)
    if found is None:
        return
    for one in queries.standings(found):
        item, href = Item(one.line), f"/bidrag/{year}/medlemmar/{one.member_id}"
        yield Post(item, Column.GRANTED, f"Beslutat bidrag, {one.name}", one.decided, href=href)
        for came in queries.contribution(found, one.member_id).standing(EntryKind.RECEIVED):
            yield Post(item, Column.PAID, f"Inbetalt av {one.name}", came.ore, came.dated, href)


def _booked(outcome: Outcome | None, known: _Initiatives) -> Iterator[Post]:
    """Yield the accounts; a cost on an initiative stands there, and not on its line as well."""
    if outcome is None:
        return
    for post in (one for one in outcome.posts if one.line.section in RESULTS and one.ore):
        item = Item(post.line.key, post.object_name if post.line.key in FRAME_LINES else "")
        href = f"/bokforing/{outcome.year}/rader/{post.line.key}"
        if post.initiative_id and post.line.section is Section.COST:
            item = known.by_id[post.initiative_id]
            href = f"/bokforing/{outcome.year}/insatser/{post.initiative_id}"
        text = ", ".join(filter(None, [f"Konto {post.account} {post.name}", post.object_name]))
        yield Post(item, Column.BOOKED, text, post.ore, href=href)


def _own_posts(session: Session, year: int, known: _Initiatives) -> list[Post]:
    """Return the posts that are neither the budget's nor the books'."""
    return [
        *_contributed(session, year),
        *_granted(session, year, known),
        *_paid(session, year, known),
        *_said(session, year, known),
    ]


def _whole(
    session: Session, year: int, known: _Initiatives, own: Sequence[Post], lines: Mapping[str, Line]
) -> Outlook:
    outcome, plan = books.outcome(session, year), queries.plan(session, year)
    posts = [*_budgeted(plan, known), *own, *_booked(outcome, known)]
    booked_to = outcome.ends_on if outcome else None
    return rules.outlook(year, posts, lines, booked_to, plan.words if plan else "")


def outlook(session: Session, year: int) -> Outlook:
    """Return a year's money: budget, granted, paid, booked, forecast and remainder."""
    known = _initiatives(session)
    return _whole(session, year, known, _own_posts(session, year, known), books.lines(session))


def hindsight(session: Session, year: int) -> str:
    """Say how wrong the forecast of the year before was at the same time of year, if known."""
    today, before = clock.today(), year - 1
    if before >= today.year:
        return ""
    leap = (today.month, today.day) == (2, 29)
    day = date(before, *((today.month, today.day - leap) if year == today.year else _INTERIM))
    known, lines = _initiatives(session), books.lines(session)
    own, then = _own_posts(session, before, known), queries.adopted(session, before, by=day)
    budget = _budgeted(queries.as_plan(then, lines) if then else None, known)
    return rules.hindsight(_whole(session, before, known, own, lines), [*budget, *own], lines, day)


def granted(session: Session, year: int) -> dict[Item, tuple[int, ...]]:
    """Return what each initiative is granted for a year and the two after it."""
    known = _initiatives(session)
    found: dict[Item, list[int]] = {}
    for at in YEARS:
        for post in _granted(session, year + at, known):
            row = next((one for one in found if one.is_same(post.item)), post.item)
            found.setdefault(row, [0 for _ in YEARS])[at] += post.ore
    return {item: tuple(years) for item, years in found.items() if any(years)}
