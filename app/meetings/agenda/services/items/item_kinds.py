"""Change an agenda item's kind, or make it the item that closes the meeting.

The agenda page offers "closing" among the kinds, but it is stored as a ``StandingPart``.
"""

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, is_close_by_heading
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda

_audit_item = audit_log.Recorder("agenda_item")


def change_kind(session: Session, *, actor: Actor | None, meeting: Meeting, item_id: int, kind: ItemKind) -> None:
    """Give an item another kind. If it was the closing item, it becomes an ordinary item again.

    Raises:
        DomainError: ``agenda.heading_closes``, ``agenda.has_ruling``, ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    if is_close_by_heading(item, subordinate=item.subordinate):  # it would remain the closing item anyway
        raise DomainError("agenda.heading_closes")
    agenda.update_item(session, actor, item, kind=kind)
    if item.standing is StandingPart.CLOSING:
        item.standing = StandingPart.NONE
        _audit_item(session, actor, item, "edited", f"ändrade ärendet ”{item.heading}”")


def make_close(session: Session, *, actor: Actor | None, meeting: Meeting, item_id: int) -> None:
    """Make an item the closing item, and move it to the end of the agenda.

    Raises:
        DomainError: ``agenda.has_close``, ``agenda.cannot_close``, ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    items = item_queries.list_item_entities(session, meeting.id)
    if any(other.is_close for other in items if other is not item):
        raise DomainError("agenda.has_close")
    # The closing decides nothing, and cannot also be another standing item, such as the opening.
    if item.clauses or item.standing not in {StandingPart.NONE, StandingPart.CLOSING}:
        raise DomainError("agenda.cannot_close")
    agenda.update_item(session, actor, item, kind=ItemKind.INFORMATION, subordinate=False)
    if item.standing is StandingPart.NONE:
        item.standing = StandingPart.CLOSING
        _audit_item(session, actor, item, "edited", f"ändrade ärendet ”{item.heading}”")
    # The order is unchanged, but ``order_items`` always puts the closing item last.
    agenda.order_items(session, actor=actor, meeting=meeting, order=[other.id for other in items])
