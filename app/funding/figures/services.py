"""Saving a batch of figures, changing the breakdowns, and making files of exhibits."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import asdict, replace
from datetime import UTC, datetime, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files import services as files
from app.documents.kinds import RAPPORT
from app.documents.word import Properties
from app.documents.word.marks import Mark
from app.funding.figures import domain, queries
from app.funding.figures.documents import Block, build_report_context, build_workbook
from app.funding.figures.domain.exhibits import Table, WholeDocument
from app.funding.figures.domain.goals import JudgedGoal
from app.funding.figures.models import Breakdown, Figure, FigureBatch, Goal
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


_record_audit = audit_log.Recorder("breakdown")


def save_batch(
    session: Session,
    *,
    actor: Actor,
    subject: audit_log.HasIdentity,
    source: str,
    counts: Iterable[domain.FigureCount],
    goals: Iterable[JudgedGoal],
    replaces_id: int | None,
    reason: str,
) -> FigureBatch:
    """Save an immutable batch of figures and goals; the caller writes the audit log."""
    batch = FigureBatch(
        subject_type=subject.__tablename__,
        subject_id=subject.id,
        source=source,
        given_at=clock.now(),
        given_by=actor.name,
        replaces_id=replaces_id,
        reason=reason,
    )
    session.add(batch)
    session.flush()
    session.add_all(Figure(batch_id=batch.id, **asdict(count)) for count in counts)
    session.add_all(Goal(batch_id=batch.id, **asdict(goal)) for goal in goals)
    return batch


def save_breakdown(session: Session, *, actor: Actor, choice: domain.BreakdownChoice) -> domain.BreakdownChoice:
    """Change a breakdown, or add one that has no key yet.

    Raises:
        DomainError: ``breakdown.unknown_stays``, ``.twice``, ``.years``, ``.used``.
    """
    others = {option.key: option for option in queries.list_breakdown_choices(session)}
    before = others.pop(choice.key, None)
    if choice.key in domain.UNKNOWN:
        raise DomainError("breakdown.unknown_stays")
    names = {option.name.casefold() for option in others.values() if option.listing is choice.listing}
    if choice.name.casefold() in names:
        raise DomainError("breakdown.twice", field="name")
    if choice.last_year and not choice.is_asked_in(choice.last_year):
        raise DomainError("breakdown.years", field="last_year")
    if before and before.common is not choice.common and queries.is_breakdown_used(session, choice.key):
        raise DomainError("breakdown.used", field="common")
    choice = choice if before else replace(choice, key=f"own{len(others)}")
    row = queries.find_breakdown(session, choice.key) or Breakdown()
    for name, value in asdict(choice).items():
        setattr(row, name, value)
    session.add(row)
    log_text = f"{'ändrade' if before else 'lade till'} {choice.name} i rapporternas indelningar"
    _record_audit(session, actor, row, "saved", log_text, before=asdict(before) if before else {})
    return choice


def render_workbook(title: str, tables: Iterable[Table]) -> bytes:
    """Return the tables as an Excel file, a sheet for each."""
    return build_workbook(title, tables, clock.today())


def render_word(session: Session, document: WholeDocument, mark: Mark | None = None) -> bytes:
    """Render a document in the association's Word template, as a draft unless ``mark`` says otherwise."""
    return files.render_document(session, RAPPORT, *_build_word_inputs(session, document), mark=mark).content


def store_as_word(
    session: Session,
    document: WholeDocument,
    *,
    actor: Actor | None,
    filename: str,
    after: FileVersion | None = None,
    mark: Mark | None = None,
) -> FileVersion:
    """Store a document as a Word file: a new one, or a new version ``after`` another."""
    template_data, properties = _build_word_inputs(session, document)
    if mark is None and after is None:  # "version 1" could be taken for the budget's own version
        mark = files.mark_version(template_data, None, label="Låst handling")
    return files.render_and_store(
        session, RAPPORT, template_data, properties, actor=actor, filename=filename, after=after, mark=mark
    )


def _build_word_inputs(session: Session, document: WholeDocument) -> tuple[Block, Properties]:
    template_data = build_report_context(document, organisation.get_association(session), "Styrelsen")
    return template_data, RAPPORT.properties(template_data, datetime.combine(document.day, time(12), UTC))
