"""The last meeting's agenda as a start for the next."""

import re
from collections.abc import Collection
from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.kernel.actor import Actor
from app.kernel.hooks import Hook
from app.meetings import queries
from app.meetings.models import AgendaItem, Meeting
from app.meetings.queries import ItemRow
from app.meetings.services.agenda import add_item, details_of, order_items

earlier_headings: Hook[[Session, int, date], tuple[date, dict[int, str]] | None] = Hook(
    "meetings.earlier_headings"
)
"""Answers with the day and the headings by § of a body's last minutes from before Klubba."""

_FIXED = re.compile(  # what every agenda has already, in whatever words
    r"(?i)öppna|justera|dagordning|föregående|övriga frågor|mötets? avslut|^avslut|^se filen$"
)


def _same(row: ItemRow, present: Collection[AgendaItem]) -> int | None:
    """Return the id of the item that is the same on another agenda, or None."""
    alike = (one for one in present if one.heading.casefold() == row.heading.casefold())
    return next((one.id for one in alike), None)


def missing(session: Session, meeting: Meeting, source: Meeting) -> list[ItemRow]:
    """Return the items of the ``source`` that the meeting's agenda does not have."""
    present = queries.items(session, meeting.id)
    return [row for row in queries.agenda(session, source.id) if _same(row, present) is None]


def missing_from_earlier(session: Session, meeting: Meeting) -> tuple[date | None, dict[int, str]]:
    """Return the day of the last moved-in minutes, and by § the headings that the agenda lacks."""
    there = {one.heading.casefold() for one in queries.items(session, meeting.id)}
    for held_on, headings in filter(
        None, earlier_headings(session, meeting.body_id, meeting.held_on)
    ):
        return held_on, {
            number: heading
            for number, heading in headings.items()
            if heading.casefold() not in there and not _FIXED.search(heading)
        }
    return None, {}


def copy_earlier(
    session: Session, *, actor: Actor | None, meeting: Meeting, numbers: Collection[int]
) -> None:
    """Add an item for each of some §§ of the last moved-in minutes."""
    queries.lock_meeting(session, meeting.id)
    for number, heading in missing_from_earlier(session, meeting)[1].items():
        if number in numbers:
            add_item(session, actor=actor, meeting=meeting, heading=heading)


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
