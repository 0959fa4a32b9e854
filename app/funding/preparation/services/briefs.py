"""Documents for the board: the brief, and the office's letter."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.documents import kinds
from app.documents.files import services as files
from app.funding.applications import domain
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain import ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.services import record_audit
from app.funding.preparation import documents as preparation_documents
from app.funding.preparation import queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain import GRANTING, Ruling, build_clauses, frame, get_full_amounts
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def build_official_letter(session: Session, application: Application) -> Context:
    """Build the template data for the office's letter to the board, without storing it.

    Raises:
        DomainError: ``application.no_proposal``.
    """
    proposal = ruling_queries.find_proposal(session, application.id)
    if proposal is None:
        raise DomainError("application.no_proposal")
    ruling = ruling_queries.read_ruling(proposal)
    frame_years = frame_queries.load_frame_years(session, application=application, ruling=ruling)
    return preparation_documents.build_official_letter_context(session, application, ruling, frame=frame_years)


_DECIDED = frozenset({ApplicationState.DECIDED, ApplicationState.CLOSED})


def build_brief(session: Session, application: Application) -> Context:
    """Build the brief's template data; once decided, return what the board had.

    The frame shows what the proposed grant would take, or a grant in full when none is proposed
    (rule FRAME).
    """
    if application.state in _DECIDED:
        stored = queries.find_stored_brief(session, application.case_id or 0)
        if stored is not None and stored.data:
            return stored.data
    lines = ruling_queries.list_applied_lines(session, application.id)
    proposal = ruling_queries.find_proposal(session, application.id)
    proposed = ruling_queries.read_ruling(proposal) if proposal else None
    granting_ruling = proposed if proposed and proposed.kind in GRANTING else None
    assumed_ruling = granting_ruling or Ruling(DecisionKind.GRANT, get_full_amounts(lines))
    frame_years = frame_queries.load_frame_years(session, application=application, ruling=assumed_ruling)
    takes = counted = frame_queries.compute_frame_usage(session, application, assumed_ruling)
    if application.state is ApplicationState.ON_AGENDA:
        counted = takes if granting_ruling else {}
    elif application.state not in domain.PENDING:
        takes = counted = ruling_queries.sum_granted_by_year(session, [application.id])
    matter = ruling_queries.build_matter(application)
    return preparation_documents.build_brief_context(
        session,
        application,
        frame=frame.compute_frame_impact(frame_years, takes=takes, counted=counted)
        if any(year.frame is not None for year in frame_years)
        else (),
        clauses=build_clauses(proposed, matter, lines) if proposed else (),
    )


def make_brief(session: Session, *, actor: Actor, application_id: int) -> FileVersion:
    """Make the brief in Word and register it in the case: the annex that the board gets.

    The same content is not made twice: then the stored version is returned. A later one is a new
    version of the same document.

    Raises:
        DomainError: ``preparation.no_case`` before the application has a case.
    """
    application = application_queries.get_application(session, application_id)
    if application.case_id is None:
        raise DomainError("preparation.no_case")
    context = build_brief(session, application)
    earlier = queries.find_stored_brief(session, application.case_id)
    if earlier is not None and earlier.data == context:
        return earlier
    brief_file = files.render_and_store(
        session,
        kinds.BEREDNINGSUNDERLAG,
        context,
        actor=actor,
        filename=preparation_documents.build_brief_filename(application),
        after=earlier,
    )
    register.register_record(
        session,
        actor=actor,
        case_id=application.case_id,
        content=f"Beredningsunderlag, {application.name}",
        file_version_ids=[brief_file.id],
    )
    record_audit(session, actor, application, "brief", "gjorde beredningsunderlaget till styrelsen")
    return brief_file
