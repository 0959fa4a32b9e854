"""Documents for the board: the brief, and the office's letter."""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.services import records as register_records
from app.documents import kinds
from app.documents.files import services as files
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain.states import PENDING, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.services import record_audit
from app.funding.preparation import documents as preparation_documents
from app.funding.preparation.queries import for_board as board_queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.documents import UNNAMED_SIGNATORY
from app.funding.rulings.domain import frame
from app.funding.rulings.domain.ruling import Ruling, get_full_amounts
from app.funding.rulings.queries import agenda as placed_queries
from app.funding.rulings.queries import frame as frame_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda.services import attach_stored_files

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import AgendaItem, Meeting


_DECIDED = frozenset({ApplicationState.DECIDED, ApplicationState.CLOSED})


def build_brief(session: Session, application: Application) -> Context:
    """Build the brief's template data; once decided, return what the board had.

    On an agenda it shows what the item proposes, whatever the office has saved since.
    """
    if application.state in _DECIDED:
        stored = board_queries.find_stored_brief(session, application.case_id or 0)
        if stored is not None and stored.data:
            return stored.data
    proposal = ruling_queries.find_proposal(session, application.id)
    saved = proposed = ruling_queries.read_ruling(proposal) if proposal else None
    if placement := placed_queries.find_placement(session, application):
        proposed = placed_queries.read_placed_ruling(session, placement) if placement.differs else saved
    return preparation_documents.build_brief_context(
        session,
        application,
        frame=_compute_frame_impact(session, application, saved, proposed),
        clauses=placed_queries.list_shown_clauses(session, application, for_office=True),
        proposed=proposed,
    )


def _compute_frame_impact(
    session: Session, application: Application, saved: Ruling | None, proposed: Ruling | None
) -> list[frame.FrameImpact]:
    """Compute what is left in the application's years if the board follows every agenda (rule FRAME).

    The summons has the table of money. The brief has it only where an office's own templates count on that.
    """
    has_own_brief = files.has_own_template(session, kinds.BEREDNINGSUNDERLAG)
    if not (has_own_brief or files.is_field_omitted(session, kinds.KALLELSE, "ansokningar")):
        return []
    whole = Ruling(DecisionKind.GRANT, get_full_amounts(ruling_queries.list_applied_lines(session, application.id)))
    years = frame_queries.load_frame_years(
        session, application=application, ruling=saved or whole, extra_years=whole.by_year
    )
    if all(year.frame is None for year in years):
        return []
    if application.state in PENDING:
        counted = frame_queries.compute_frame_usage(session, application, saved or whole)
    elif saved and application.state is ApplicationState.ON_AGENDA:
        counted = frame_queries.map_agenda_usage(session).get(application.id, {})
    else:
        counted = ruling_queries.sum_granted_by_year(session, [application.id])
    applied = frame_queries.compute_frame_usage(session, application, whole)
    takes = frame_queries.compute_frame_usage(session, application, proposed) if proposed else {}
    return [
        frame.FrameImpact(
            year=row.year,
            frame=row.frame,
            before=None if row.if_here is None else row.if_here + counted.get(row.year, 0),  # given back first
            applied=applied.get(row.year, 0),
            proposed=takes.get(row.year, 0) if proposed else None,
        )
        for row in years
        if applied.get(row.year) or takes.get(row.year)
    ]


def find_sent_brief(session: Session, application: Application) -> FileVersion | None:
    """Return the brief that the newest summons sent, while the application is up for a decision."""
    placement = placed_queries.find_placement(session, application)
    sent_item = placed_queries.find_sent_item(session, placement.item) if placement else None
    return placed_queries.find_sent_brief(session, sent_item) if sent_item else None


def _find_outdated_brief(session: Session, application: Application, item: AgendaItem) -> FileVersion | None:
    attached = placed_queries.find_attached_brief(session, item.id)
    stored = attached and board_queries.find_stored_brief(session, application.case_id or 0)
    if attached is None or stored is None or attached.document_id != stored.document_id:
        return None
    return None if _says_the_same(attached, build_brief(session, application)) else attached


def list_outdated_briefs(session: Session, meeting: Meeting) -> list[str]:
    """List the checksums of the briefs that ``renew_briefs`` would make anew."""
    return [
        outdated.sha256
        for item, application in placed_queries.list_application_items(session, meeting.id)
        if (outdated := _find_outdated_brief(session, application, item))
    ]


def renew_attached_brief(session: Session, actor: Actor | None, application: Application, item: AgendaItem) -> None:
    """Make an item's brief anew, if it has one and that would say anything else today."""
    if _find_outdated_brief(session, application, item):
        brief = make_brief(session, actor=actor, application_id=application.id)
        papers = [("Beredningsunderlag", brief.id, "")]
        attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=papers)


def renew_briefs(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Make the briefs of an agenda anew as its summons is sent."""
    for item, application in placed_queries.list_application_items(session, meeting.id):
        renew_attached_brief(session, actor, application, item)


def _says_the_same(brief: FileVersion, context: Context) -> bool:
    """Compare the content: a new date, author or layout alone would make a revised summons report a changed annex."""
    ignored = dict.fromkeys(("datum", "underskrift", "om_ar_utdrag", "om_ar_allt"))
    if context["underskrift"] == UNNAMED_SIGNATORY:  # the earlier author may have become recused
        del ignored["underskrift"]
    return (brief.data or {}) | ignored == context | ignored


def make_brief(session: Session, *, actor: Actor | None, application_id: int) -> FileVersion:
    """Make the brief in Word and register it in the case: the annex that the board gets.

    The same content is not made twice: then the stored version is returned. A later one is a new
    version of the same document.

    Raises:
        DomainError: ``preparation.no_case`` before the application has a case.
    """
    application = application_queries.get_application(session, application_id)
    if (case_id := application.case_id) is None:
        raise DomainError("preparation.no_case")
    context = build_brief(session, application)
    earlier = board_queries.find_stored_brief(session, case_id)
    if earlier is not None and earlier.data == context:
        return earlier
    brief_file = files.render_and_store(
        session,
        kinds.BEREDNINGSUNDERLAG,
        context,
        actor=actor,
        filename=preparation_documents.build_filename("Beredningsunderlag", application.name, clock.today()),
        after=earlier,
    )
    register_records.register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=f"Beredningsunderlag, {application.name}",
        file_version_ids=[brief_file.id],
    )
    record_audit(session, actor, application, "brief", "gjorde beredningsunderlaget till styrelsen")
    return brief_file
