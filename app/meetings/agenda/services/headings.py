"""Items that begin as a heading alone, several at a time."""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.kernel.core.actor import Actor
from app.meetings.agenda import queries
from app.meetings.agenda.domain.agenda import clean_heading
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda


class AddedHeadings(NamedTuple):
    """The new items, and the headings that the agenda already had."""

    items: list[AgendaItem]
    skipped: list[str]


def add_headings(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    headings: Sequence[str],
    subordinate: bool = False,
) -> AddedHeadings:
    """Add an item for each heading, except for fixed items that are on the agenda already.

    Headings that are already directly above the new row are a double submit, and add nothing.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    agenda.open_agenda(session, actor, meeting)
    present = [item.heading for item in item_queries.items(session, meeting.id)]
    fixed = organisation_queries.get_charter(session).fixed_items.casefold().splitlines()
    taken = {heading.casefold() for heading in present} & {*map(str.strip, fixed)}
    cleaned = [clean_heading(heading) for heading in headings]
    new = [heading for heading in cleaned if heading.casefold() not in taken]
    above = present[: agenda.find_new_position(session, present, subordinate=subordinate)]
    if above[-len(new) :] == new:
        return AddedHeadings([], cleaned)
    items = [
        agenda.add_item(
            session, actor=actor, meeting=meeting, heading=heading, subordinate=subordinate
        )
        for heading in new
    ]
    return AddedHeadings(items, [heading for heading in cleaned if heading not in new])


def remove_items(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]
) -> list[str]:
    """Remove the given items that have only a heading; return the other items' headings."""
    queries.lock_meeting(session, meeting.id)
    present = [item for item in item_queries.items(session, meeting.id) if item.id in item_ids]
    with_annexes = {annex.agenda_item_id for annex in meeting.annexes}
    written = [i for i in present if i.background or i.clauses or i.id in with_annexes]
    for item in present:
        if item not in written:
            agenda.remove_item(session, actor=actor, meeting=meeting, item_id=item.id)
    return [item.heading for item in written]
