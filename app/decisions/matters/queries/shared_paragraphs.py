"""Queries for shared §§: signed §§ whose typed att-satser are carried out in other cases than their own (ADR 52).

A § holds one ruling, but its words may change several grants. Each change then gets a case, and a stated ruling that
says which att-satser it carries out. Such a ``SignedRuling`` is the only link between the case and the §.
"""

from collections.abc import Sequence

from sqlalchemy import ColumnElement, SQLColumnExpression, exists, select
from sqlalchemy.orm import Session, aliased

from app.decisions.matters.domain import apply_corrections
from app.decisions.matters.models import SignedRuling
from app.meetings.corrections.queries import map_corrections_by_paragraph
from app.meetings.minutes.models import Paragraph

IS_SHARED = SignedRuling.clause_positions.is_not(None)


def is_carried_out_in(
    paragraph_id: SQLColumnExpression[int | None], case_id: SQLColumnExpression[int | None] | int
) -> ColumnElement[bool]:
    """Build the condition that a case was opened from a §."""
    link = aliased(SignedRuling)
    is_link = (link.paragraph_id == paragraph_id) & (link.case_id == case_id) & link.clause_positions.is_not(None)
    return exists().where(is_link).correlate_except(link)


def holds_record(record_id: SQLColumnExpression[int | None] | int) -> ColumnElement[bool]:
    """Build the condition that a record is of the ``Paragraph``, in its own case or in one that was opened from it."""
    shared_ids = select(SignedRuling.paragraph_id).where(SignedRuling.record_id == record_id, IS_SHARED)
    return (Paragraph.record_id == record_id) | Paragraph.id.in_(shared_ids.correlate_except(SignedRuling))


def list_shared(session: Session, *conditions: ColumnElement[bool]) -> list[SignedRuling]:
    """List the latest ruling of each case that was opened from a §, confirmed or not."""
    rows = session.scalars(select(SignedRuling).where(IS_SHARED, *conditions).order_by(SignedRuling.id))
    return list({row.case_id: row for row in rows}.values())


def find_shared(session: Session, case_id: int) -> SignedRuling | None:
    return next(iter(list_shared(session, SignedRuling.case_id == case_id)), None)


def list_case_ids(session: Session, paragraph_id: int | None) -> list[int]:
    """List the cases that were opened from a §."""
    return [row.case_id for row in list_shared(session, SignedRuling.paragraph_id == paragraph_id)]


def list_corrections(session: Session, paragraph_id: int) -> list[tuple[str, str]]:
    """List the old and the new words of each rättelse of a §, in the order they were signed."""
    rows = map_corrections_by_paragraph(session, [paragraph_id]).get(paragraph_id, ())
    return [(row.was, row.should_be) for row in rows]


def map_typed_clauses(paragraph: Paragraph, corrections: Sequence[tuple[str, str]]) -> dict[int, str]:
    """Map the position of each att-sats that is not the §'s ruling to its wording after the rättelser."""
    ruled = paragraph.ruling["clauses"] if paragraph.ruling else ()
    return {
        position: apply_corrections(text, corrections)
        for position, text in enumerate(paragraph.texts)
        if text not in ruled
    }


def list_carried_clauses(session: Session, row: SignedRuling, *, as_stated: bool = False) -> list[str]:
    """List the att-satser that a ruling carries out: as they read now, or as they did when it was stated."""
    paragraph = session.get_one(Paragraph, row.paragraph_id)
    corrections = list_corrections(session, paragraph.id)
    clauses = map_typed_clauses(paragraph, corrections[: row.correction_count] if as_stated else corrections)
    return [clauses[position] for position in row.clause_positions or ()]


def is_outdated(session: Session, row: SignedRuling) -> bool:
    """Return whether a rättelse has changed the att-satser since the ruling was stated."""
    return list_carried_clauses(session, row) != list_carried_clauses(session, row, as_stated=True)
