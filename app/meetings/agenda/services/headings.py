"""Items that begin as a heading alone, several at a time."""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.kernel.core.actor import Actor
from app.meetings.agenda import queries
from app.meetings.agenda.domain.agenda import strip_heading_number
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.services import agenda


class AddedHeadings(NamedTuple):
    """The new items, and the headings that the agenda already had."""

    items: list[AgendaItem]
    skipped: list[str]


def add_headings(
    session: Session, *, actor: Actor | None, meeting: Meeting, headings: Sequence[str], subordinate: bool = False
) -> AddedHeadings:
    """Add an item for each heading, except for fixed items that are on the agenda already.

    Headings that are already directly above the new row are a double submit, and add nothing.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    agenda.ensure_agenda_open(session, actor, meeting)
    current_headings = [item.heading for item in item_queries.list_item_entities(session, meeting.id)]
    fixed_headings = organisation_queries.get_charter(session).fixed_items.casefold().splitlines()
    existing_fixed = {heading.casefold() for heading in current_headings} & {*map(str.strip, fixed_headings)}
    cleaned = [strip_heading_number(heading) for heading in headings]
    new_headings = [heading for heading in cleaned if heading.casefold() not in existing_fixed]
    headings_above = current_headings[: agenda.find_new_position(session, current_headings, subordinate=subordinate)]
    if headings_above[-len(new_headings) :] == new_headings:
        return AddedHeadings([], cleaned)
    items = [
        agenda.add_item(session, actor=actor, meeting=meeting, heading=heading, subordinate=subordinate)
        for heading in new_headings
    ]
    return AddedHeadings(items, [heading for heading in cleaned if heading not in new_headings])


def remove_empty_items(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]
) -> list[str]:
    """Remove the given items that have only a heading; return the other items' headings."""
    queries.lock_meeting(session, meeting.id)
    items = [item for item in item_queries.list_item_entities(session, meeting.id) if item.id in item_ids]
    with_annexes = {annex.agenda_item_id for annex in meeting.annexes}
    items_with_content = [i for i in items if i.background or i.clauses or i.id in with_annexes]
    for item in items:
        if item not in items_with_content:
            agenda.remove_item(session, actor=actor, meeting=meeting, item_id=item.id)
    return [item.heading for item in items_with_content]
