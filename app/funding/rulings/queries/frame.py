"""The year's frame, and what is decided and reserved against it (rule FRAME)."""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.association.register.domain.rulings import FrameUse
from app.funding.applications import models
from app.funding.applications.domain.states import PENDING, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.payments import queries as payment_queries
from app.funding.rulings import queries
from app.funding.rulings.domain.frame import YEARS_SHOWN, FrameFacts, FrameYear, compute_frame_years
from app.funding.rulings.domain.ruling import Amounts, Ruling
from app.funding.rulings.models import FundFrame
from app.funding.rulings.queries.agenda import map_placed_amounts
from app.kernel.core import clock, money
from app.kernel.core.features import Feature
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import memo

budgeted: QuestionHook[[Session, int], str] = QuestionHook()
"""Answers with the decision on the budget that gives a year its frame, or nothing (rule FRAME)."""


def list_frames(session: Session) -> Sequence[FundFrame]:
    """Return the frames that have been decided, the latest year first."""
    return session.scalars(select(FundFrame).order_by(FundFrame.year.desc())).all()


def find_frame(session: Session, year: int) -> FundFrame | None:
    """Return the frame of a year, or None."""
    return session.get(FundFrame, year)


def load_frame_years(
    session: Session,
    *,
    application: Application | None = None,
    ruling: Ruling | None = None,
    extra_years: Iterable[int] = (),
) -> list[FrameYear]:
    """Return the frame's remaining room per year, with a ruling's effect (rule FRAME).

    It covers this year and the next three. An ``application`` that is on an agenda is counted by
    its proposal there; ``ruling`` is the one being edited on its page. For an association that
    keeps no budget in Klubba, an application gets no frame rows.
    """
    if application and Feature.MONEY in get_hidden_features(session):
        return []
    first_year = clock.today().year
    years = {*range(first_year, first_year + YEARS_SHOWN), *(ruling.by_year if ruling else ()), *extra_years}
    facts = load_frame_facts(session, years, application=application, ruling=ruling)
    return compute_frame_years(facts, first=first_year, years=years)


def load_frame_year(session: Session, year: int) -> FrameYear:
    """Return one year's frame, with the room that the funding pages show (rule FRAME)."""
    return compute_frame_years(load_frame_facts(session, [year]), first=year)[0]


@dataclass(frozen=True, slots=True)
class DecidedRow:
    """One decision's öre from one year's frame; negative when it gives money back."""

    year: int
    application: Application
    ore: int


def list_decided_rows(session: Session, years: Sequence[int]) -> list[DecidedRow]:
    """List the decisions behind some years' decided sums, oldest first."""
    entries = read_grants(session, years).within_frame().list_entries(Measure.GRANTED)
    ids = {entry.application_id for entry in entries}
    application_rows = session.scalars(select(Application).where(Application.id.in_(ids)))
    applications = {application.id: application for application in application_rows}
    return [
        DecidedRow(entry.year, applications[entry.application_id or 0], entry.ore)
        for entry in sorted(entries, key=lambda entry: entry.year)
    ]


def compute_frame_usage(session: Session, application: Application, ruling: Ruling) -> dict[int, int]:
    """Return the öre a ruling would take from each year's frame, or return (rule FRAME)."""
    ore_by_year = dict(ruling.by_year)
    if application.extends_id and any(ore < 0 for ore in ruling.amounts.values()):
        texts = {line.position: line.text for line in queries.list_applied_lines(session, application.id)}
        lines = {(texts.get(position, ""), year): ore for (year, position), ore in ruling.amounts.items()}
        returned = payment_queries.sum_already_returned_by_year(session, application.extends_id, lines)
        ore_by_year |= {year: ore_by_year.get(year, 0) + ore for year, ore in returned.items()}
    return ore_by_year


def list_frame_uses(session: Session, application: Application, ruling: Ruling) -> list[FrameUse]:
    """List what a ruling takes from each year's frame, beyond what the application is granted."""
    frames = {frame.year: frame.ore for frame in list_frames(session) if frame.year in ruling.by_year}
    if not frames or Feature.MONEY in get_hidden_features(session):
        return []
    ledger = read_grants(session, frames).within_frame()
    takes = Counter(compute_frame_usage(session, application, ruling))
    for entry in ledger.list_entries(Measure.GRANTED):
        takes[entry.year] -= entry.ore if entry.application_id == application.id else 0
    return [FrameUse(year, takes[year], ore - ledger.committed(year)) for year, ore in sorted(frames.items())]


def map_agenda_usage(session: Session) -> dict[int, dict[int, int]]:
    """Return the öre by year that each application's agenda item would take from the frame; memoized."""

    def compute_usage(application_id: int, amounts: Amounts) -> dict[int, int]:
        ruling = Ruling(DecisionKind.GRANT, amounts)
        if min(amounts.values(), default=0) >= 0:
            return ruling.by_year
        return compute_frame_usage(session, session.get_one(Application, application_id), ruling)

    def load() -> dict[int, dict[int, int]]:
        return {key: compute_usage(key, amounts) for key, amounts in map_placed_amounts(session).items()}

    return memo.memoize(session, "frame usage of agendas", load)


def load_frame_facts(
    session: Session,
    years: Collection[int] | None = None,
    *,
    application: Application | None = None,
    ruling: Ruling | None = None,
) -> FrameFacts:
    """Load the frame's sums for some years or all, in four queries however many years.

    A fifth loads what is reserved for the application on the page.
    """
    reserved, ledger = _sum_reserved(session), read_grants(session, years).within_frame()
    here: dict[int, int] = {}
    here_reserved: dict[int, int] = {}
    if application and ruling and application.state in PENDING:
        here = compute_frame_usage(session, application, ruling)
        if application.reserved:
            here_reserved = queries.fetch_ore_by_year(
                session, _select_reserved_by_year().where(Application.id == application.id)
            )
    on_agenda = money.sum_by_key(pair for usage in map_agenda_usage(session).values() for pair in usage.items())
    return FrameFacts(
        frames={frame.year: frame.ore for frame in list_frames(session)},
        decided={year: ledger.committed(year) for year in ledger.by_year(Measure.GRANTED)},
        reserved=reserved[False],
        reserved_on_agenda=reserved[True],
        on_agenda={year: ore for year, ore in on_agenda.items() if ore},
        here=here,
        here_reserved=here_reserved,
    )


def _sum_reserved(session: Session) -> dict[bool, dict[int, int]]:
    """Return what is reserved by year, for what is on an agenda (True) and for other pending."""
    on_agenda = Application.state == ApplicationState.ON_AGENDA
    rows = session.execute(
        _select_reserved_by_year()
        .add_columns(on_agenda)
        .where(Application.state.in_([*PENDING, ApplicationState.ON_AGENDA]))
        .group_by(on_agenda)
    )
    reserved_by_placement: dict[bool, dict[int, int]] = {True: {}, False: {}}
    for year, ore, is_on_agenda in rows:
        if ore:
            reserved_by_placement[bool(is_on_agenda)][year] = int(ore)
    return reserved_by_placement


def _select_reserved_by_year() -> Select[*tuple[Any, ...]]:
    return (
        select(models.AppliedYear.year, func.sum(models.AppliedYear.ore))
        .join(Application, Application.id == models.AppliedYear.application_id)
        .where(Application.reserved.is_(True), models.AppliedYear.ore > 0)
        .group_by(models.AppliedYear.year)
    )
