"""The year's frame, and what is decided and reserved against it (rule FRAME)."""

from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy import Select, func, select
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.association.register.domain.rulings import FrameUse
from app.funding.applications import domain, models
from app.funding.applications.models import Application
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import read_grants
from app.funding.payments import queries as payment_queries
from app.funding.rulings import queries
from app.funding.rulings.domain import Ruling, Stage
from app.funding.rulings.domain.frame import YEARS_SHOWN, FrameFacts, FrameYear, compute_frame_years
from app.funding.rulings.models import ApplicationDecision, FundFrame, GrantLine
from app.kernel.core import clock
from app.kernel.core.features import Feature
from app.kernel.core.hooks import Hook

budgeted: Hook[[Session, int], str] = Hook()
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


@dataclass(frozen=True, slots=True)
class DecidedRow:
    """One decision's öre from one year's frame; negative when it gives money back."""

    year: int
    application: Application
    ore: int


def list_decided_rows(session: Session, years: Sequence[int]) -> list[DecidedRow]:
    """List the decisions behind some years' decided sums, oldest first."""
    entries = read_grants(session, years).list_entries(Measure.GRANTED)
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
    ledger, takes = read_grants(session, frames), Counter(compute_frame_usage(session, application, ruling))
    for entry in ledger.list_entries(Measure.GRANTED):
        takes[entry.year] -= entry.ore if entry.application_id == application.id else 0
    return [FrameUse(year, takes[year], ore - ledger.committed(year)) for year, ore in sorted(frames.items())]


def _sum_proposals_on_agendas(session: Session) -> dict[int, int]:
    """Sum the öre that proposals on agendas would take, recomputing those that give back."""
    rows = session.execute(_select_proposed_by_year().add_columns(func.min(GrantLine.ore))).all()
    ore_by_year = Counter({year: int(ore) for year, ore, _ in rows})
    if any(smallest_line < 0 for *_, smallest_line in rows):
        lowering = _select_proposed_by_year().with_only_columns(GrantLine.decision_id).where(GrantLine.ore < 0)
        for decision_id in set(session.scalars(lowering.group_by(GrantLine.decision_id))):
            proposal = session.get_one(ApplicationDecision, decision_id)
            ore_by_year.update(compute_frame_usage(session, proposal.application, queries.read_ruling(proposal)))
            ore_by_year.subtract(queries.read_ruling(proposal).by_year)
    return {year: ore for year, ore in ore_by_year.items() if ore}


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
    reserved, ledger = _sum_reserved(session), read_grants(session, years)
    here: dict[int, int] = {}
    here_reserved: dict[int, int] = {}
    if application and ruling and application.state in domain.PENDING:
        here = compute_frame_usage(session, application, ruling)
        if application.reserved:
            here_reserved = queries.fetch_ore_by_year(
                session, _select_reserved_by_year().where(Application.id == application.id)
            )
    return FrameFacts(
        frames={frame.year: frame.ore for frame in list_frames(session)},
        decided={year: ledger.committed(year) for year in ledger.by_year(Measure.GRANTED)},
        reserved=reserved[False],
        reserved_on_agenda=reserved[True],
        on_agenda=_sum_proposals_on_agendas(session),
        here=here,
        here_reserved=here_reserved,
    )


def _sum_reserved(session: Session) -> dict[bool, dict[int, int]]:
    """Return what is reserved by year, for what is on an agenda (True) and for other pending."""
    on_agenda = Application.state == domain.ApplicationState.ON_AGENDA
    rows = session.execute(
        _select_reserved_by_year()
        .add_columns(on_agenda)
        .where(Application.state.in_([*domain.PENDING, domain.ApplicationState.ON_AGENDA]))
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


def _select_proposed_by_year() -> Select[*tuple[Any, ...]]:
    """Select the öre by year of each on-agenda application's latest proposal."""
    latest = (
        select(func.max(ApplicationDecision.round))
        .where(ApplicationDecision.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    return (
        queries.select_granted_by_year()
        .join(Application, Application.id == ApplicationDecision.application_id)
        .where(
            Application.state == domain.ApplicationState.ON_AGENDA,
            ApplicationDecision.stage == Stage.PROPOSAL,
            ApplicationDecision.round == latest,
        )
    )
