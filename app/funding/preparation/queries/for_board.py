"""Queries for putting prepared applications before the board.

The office's proposal is an ``ApplicationDecision`` at the stage ``PROPOSAL``. The brief (beredningsunderlag) is the
document that presents the application to the board.
"""

from collections.abc import Collection

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.register.domain.matters import AgendaMatter
from app.association.register.models import Record, RecordFile
from app.documents.files.models import Document, FileVersion
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applications.models import Application, Preparation
from app.funding.applications.queries import TOPIC
from app.funding.rulings.domain.ruling import Stage
from app.funding.rulings.models import ApplicationDecision
from app.kernel.database.prepared_statements import Statement, execute, prepared

BRIEF = "beredningsunderlag"


def find_stored_brief(session: Session, case_id: int) -> FileVersion | None:
    """Return the latest brief to the board that is registered in a case, or None."""
    return session.scalar(
        select(FileVersion)
        .join(Document, Document.id == FileVersion.document_id)
        .join(RecordFile, RecordFile.file_version_id == FileVersion.id)
        .join(Record, Record.id == RecordFile.record_id)
        .where(Record.case_id == case_id, Document.kind == BRIEF)
        .options(joinedload(FileVersion.document))
        .order_by(FileVersion.id.desc())
        .limit(1)
    )


def map_proposals(session: Session, application_ids: Collection[int]) -> dict[int, ApplicationDecision]:
    """Return each application's proposal for its current round. A round ends when the board tables or refers back."""
    proposal = aliased(ApplicationDecision)
    statement = (
        select(proposal)
        .join(Application, Application.id == proposal.application_id)
        .where(Application.id.in_(application_ids), proposal.stage == Stage.PROPOSAL)
        .where(proposal.round == _count_ended_rounds() + 1)
        .options(joinedload(proposal.lines))
    )
    return {row.application_id: row for row in session.scalars(statement).unique()}


def list_case_ids_with_document(session: Session, document_id: int) -> list[int]:
    """Return the ids of the cases in which a version of a document is registered."""
    rows = session.scalars(
        select(Record.case_id)
        .join(RecordFile, RecordFile.record_id == Record.id)
        .join(FileVersion, FileVersion.id == RecordFile.file_version_id)
        .where(FileVersion.document_id == document_id)
        .distinct()
        .order_by(Record.case_id)
    )
    return list(rows)


def _count_ended_rounds() -> ColumnElement[int]:
    """Count the times that the board has tabled or referred back the enclosing query's application."""
    return (
        select(func.count())
        .where(
            ApplicationDecision.application_id == Application.id,
            ApplicationDecision.record_id.is_not(None),  # set when the decision is signed
            ApplicationDecision.kind.in_((DecisionKind.REFER_BACK, DecisionKind.TABLE)),
        )
        .correlate(Application)
        .scalar_subquery()
    )


@prepared
def _select_ready_for_board() -> Statement:
    proposed = exists().where(
        ApplicationDecision.application_id == Application.id,
        ApplicationDecision.stage == Stage.PROPOSAL,
        ApplicationDecision.round == _count_ended_rounds() + 1,
    )
    has_position = Application.id.in_(
        select(Preparation.application_id).where(Preparation.closed_at.is_(None), Preparation.position.is_not(None))
    )
    return (
        select(Application.case_id, Application.name, TOPIC.label("topic"), proposed.label("proposed"))
        .add_columns(Application.is_board_initiated)
        .where(
            (Application.state == ApplicationState.READY_FOR_BOARD)
            | ((Application.state == ApplicationState.IN_PREPARATION) & has_position),
            Application.case_id.is_not(None),
        )
        .order_by(Application.id)
    )


def list_waiting_matters(session: Session) -> tuple[AgendaMatter, ...]:
    """List agenda matters for the applications that are ready for the board or have a position, oldest first."""
    return tuple(
        AgendaMatter(
            case_id=row.case_id,
            heading=f"{grant_changes.format_subject(row.topic, is_board_initiated=row.is_board_initiated)}, {row.name}",
            lacks="" if row.proposed else "Förslag saknas",
        )
        for row in execute(session, _select_ready_for_board())
    )
