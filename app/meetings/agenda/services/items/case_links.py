"""Link an agenda item that the office has typed or pasted to its application or group report.

The item keeps its position and its text. If Klubba has already generated an item for the same matter on this agenda,
that item is merged into it. An item's ``ruling`` is the proposed decision, which it gets when its application is put on
the agenda.
"""

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling
from app.association.register.services import hooks as register_hooks
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.domain.items.case_links import list_deciding_clauses
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda, secrecy_marks, waiting_matters


def link_matter(session: Session, *, actor: Actor, meeting: Meeting, item_id: int, case_id: int) -> AgendaItem:
    """Link an item to an application's case. If the application is ready for the board, add its proposal and annexes.

    Otherwise they are added to this item later, when the application is put on this agenda.

    Raises:
        DomainError: ``agenda.already_linked``, ``meeting.agenda_closed``, or an error from ``matter_called``.
    """
    item = _lock_item(session, meeting, item_id)
    if item.ruling and item.case_id == case_id:  # already linked, and it has its proposal
        return item
    if item.case_id not in {None, case_id}:
        raise DomainError("agenda.already_linked")
    agenda.update_item(session, actor, item, case_id=case_id)
    session.flush()
    for other in item_queries.list_items_about_case(session, case_id):
        if other.meeting_id == meeting.id and other.ruling:  # Klubba has already generated an item for the application
            _merge(session, actor, item, other)
            return item
    if case_id in collect_ready_case_ids(session):
        # Ask the package that owns the application to put it on this agenda, which fills in the linked item.
        register_hooks.matter_called(session, actor, case_id, meeting.id)
    return item


def drop_typed_proposal(session: Session, *, actor: Actor, meeting: Meeting, item_id: int) -> None:
    """Remove an item's typed att-satser that grant or reject, since the office has chosen a ruling in their place."""
    item = _lock_item(session, meeting, item_id)
    clauses = [clause for clause in item.free_texts if clause not in list_deciding_clauses(item.free_texts)]
    agenda.update_item(session, actor, item, clauses=clauses)
    session.flush()


def collect_ready_case_ids(session: Session) -> set[int]:
    """Return the ids of the waiting cases that lack nothing for being put on an agenda."""
    case_ids: set[int] = set()
    for matters in register_hooks.matters_waiting(session):  # one list from each package that has cases to decide
        case_ids.update(matter.case_id for matter in matters if not matter.lacks)
    return case_ids


def _lock_item(session: Session, meeting: Meeting, item_id: int) -> AgendaItem:
    queries.lock_meeting(session, meeting.id)
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    # A standing item, such as the opening, cannot be linked to anything. It is refused with the same error.
    if item.standing is not StandingPart.NONE:
        raise DomainError("agenda.already_linked")
    return item


def _merge(session: Session, actor: Actor, item: AgendaItem, other: AgendaItem) -> None:
    """Move the text, proposal, annexes and mark of ``other`` to ``item``, and remove ``other``."""
    item.secrecy = item.secrecy or secrecy_marks.choose_mark_of_copy(session, other)
    session.flush()
    ruling = MatterRuling.from_json(other.ruling)
    waiting_matters.extend_item(session, actor, item, other.background, other.presenter, other.free_texts, ruling)
    annex_files.copy_annexes(session, actor, item, item_queries.list_item_annexes(session, other))
    agenda.remove_item(session, actor=actor, meeting=item.meeting, item_id=other.id)
    secrecy_marks.follow_marks(session, item)
