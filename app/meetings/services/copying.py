"""The last meeting's agenda as a start for the next."""

from collections.abc import Collection
from dataclasses import replace

from sqlalchemy.orm import Session

from app.kernel.actor import Actor
from app.meetings import queries
from app.meetings.models import AgendaItem, Meeting
from app.meetings.queries import ItemRow
from app.meetings.services.agenda import add_item, details_of, order_items


def _same(row: ItemRow, present: Collection[AgendaItem]) -> int | None:
    """Return the id of the item that is the same on another agenda, or None."""
    alike = (one for one in present if one.heading.casefold() == row.heading.casefold())
    return next((one.id for one in alike), None)


def missing(session: Session, meeting: Meeting, source: Meeting) -> list[ItemRow]:
    """Return the items of the ``source`` that the meeting's agenda does not have."""
    present = queries.items(session, meeting.id)
    return [row for row in queries.agenda(session, source.id) if _same(row, present) is None]


def copy_agenda(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    source: Meeting,
    item_ids: Collection[int],
    with_texts: bool,
) -> None:
    """Copy items, each after the one that it followed; cases and annexes belong to what was.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    present = queries.items(session, meeting.id)
    order, at = [one.id for one in present], 0
    for row in queries.agenda(session, source.id):
        if same := _same(row, present):
            at = order.index(same) + 1
        elif row.id in item_ids:
            order.insert(at, _copy(session, actor, meeting, row, with_texts=with_texts).id)
            at += 1
    order_items(session, actor=actor, meeting=meeting, order=order)


def _copy(
    session: Session, actor: Actor | None, meeting: Meeting, row: ItemRow, *, with_texts: bool
) -> AgendaItem:
    item = queries.item_of_body(session, body_id=meeting.body_id, item_id=row.id)
    return add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=item.heading,
        kind=item.kind,
        presenter=item.presenter,
        subordinate=item.subordinate,
        background=item.background if with_texts else "",
        marked_up=item.marked_up and with_texts,
        clauses=row.clauses if with_texts else (),
        details=replace(details_of(item), secrecy=row.secrecy),  # its case's mark too
    )
