"""Items that are typed or pasted into the agenda's new row, several at a time."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.kernel.core.actor import Actor
from app.kernel.text.cleaning import split_att_clauses
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import (
    STANDING_KINDS,
    ItemDetails,
    ItemKind,
    StandingPart,
    default_proposal,
)
from app.meetings.agenda.domain.items.case_links import names_report
from app.meetings.agenda.domain.items.pasted_agenda import PastedItem, is_subheading, leaves_name_blank
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda


class MergedItem(NamedTuple):
    """A fixed item that a line named: the fields that the line filled, and those where it had to yield."""

    heading: str
    filled_fields: list[str]
    unchanged_fields: list[str]


class AddedHeadings(NamedTuple):
    """The new items, the headings that the agenda already had, and whether the lines now stand in another order."""

    items: list[AgendaItem]
    skipped: list[str]
    merged: list[MergedItem]
    is_reordered: bool = False


def add_headings(
    session: Session, *, actor: Actor | None, meeting: Meeting, lines: Sequence[PastedItem], subordinate: bool = False
) -> AddedHeadings:
    """Add the items that were read, in their order. One that names a fixed item or a waiting matter's is merged.

    Lines that the agenda has just been given are a double submit, and add nothing.

    Raises:
        DomainError: ``meeting.agenda_closed``.
    """
    queries.lock_meeting(session, meeting.id)
    agenda.ensure_agenda_open(session, actor, meeting)
    items = list(item_queries.list_item_entities(session, meeting.id))
    fixed_lines = settings_queries.get_charter(session).fixed_items.casefold().splitlines()
    taken_up_ids = {matter.agenda_item_id for matter in queries.list_matters_on_agenda(session, meeting.id)}
    fixed_headings = {*map(str.strip, fixed_lines)} | {i.heading.casefold() for i in items if i.id in taken_up_ids}
    matches = [_find_fixed_item(line, items, fixed_headings) for line in lines]
    index = agenda.find_new_position(session, items, subordinate=subordinate)
    new_headings = [line.heading for line, match in zip(lines, matches, strict=True) if not match]
    earlier_items = items if len(new_headings) > 1 else items[:index][-1:]
    if new_headings and set(new_headings) <= {item.heading for item in earlier_items}:
        return AddedHeadings([], [line.heading for line in lines], [])
    leading_items = items[:index]
    added = AddedHeadings([], [], [])
    previous = None
    for n, (line, match) in enumerate(zip(lines, matches, strict=True)):
        if match:
            added.merged.append(_merge(session, actor, match, line, fixed_headings))
            added.skipped.append(line.heading)
            previous = match
            if match not in leading_items and not match.is_close:
                index = max(index, _find_index_after(items, match))
            continue
        place = index
        if line.subordinate and previous and not previous.is_close:
            place = _find_index_after(items, previous)
        elif not subordinate and (following := next((m for m in matches[n:] if m in leading_items), None)):
            place = items.index(following)
        previous = _add(session, actor, meeting, line, place, subordinate=subordinate or line.subordinate)
        items.insert(place, previous)
        added.items.append(previous)
        index += place <= index
    new_items = iter(added.items)
    places = [items.index(match or next(new_items)) for match in matches]
    return added._replace(is_reordered=places != sorted(places))


def _find_fixed_item(
    line: PastedItem, items: Sequence[AgendaItem], fixed_headings: Collection[str]
) -> AgendaItem | None:
    if line.subordinate:
        return None
    if line.standing is StandingPart.CLOSING:
        return next((item for item in items if item.is_close), None)
    heading = line.heading.casefold().rstrip(".:")
    candidates = [item for item in items if item.heading.casefold() == heading and heading in fixed_headings]
    if line.standing is not StandingPart.NONE:
        candidates += [item for item in reversed(items) if item.standing is line.standing and not item.is_close]
    reports = [item for item in items if item.kind is ItemKind.GROUP_REPORT]
    candidates += [item for item in reports if names_report(line.heading, item.heading)]
    return next(iter(candidates), None)


def _find_index_after(items: Sequence[AgendaItem], item: AgendaItem) -> int:
    """Return the index after an item and the sub-items that follow it."""
    start = items.index(item) + 1
    return next((n for n in range(start, len(items)) if not items[n].subordinate), len(items))


def _list_blocks(line: PastedItem) -> list[dict[str, str]]:
    """Return the background of a line. The time of the opening is the meeting's own."""
    has_time = line.clock and line.standing is not StandingPart.OPENING
    texts = ([f"Tid: {line.clock}"] if has_time else []) + line.notes
    return [
        {"mellanrubrik" if is_subheading(text, following) else "stycke": text}
        for text, following in pairwise([*texts, ""])
    ]


def _add(
    session: Session, actor: Actor | None, meeting: Meeting, line: PastedItem, index: int, *, subordinate: bool
) -> AgendaItem:
    blocks = _list_blocks(line)
    return agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        index=index,
        heading=line.heading,
        kind=STANDING_KINDS.get(line.standing, line.kind),
        standing=line.standing,
        subordinate=subordinate and line.standing is not StandingPart.CLOSING,
        presenter=line.presenter,
        background=RichText.from_blocks(blocks) if blocks else "",
        clauses=[*filter(None, line.clauses)] or default_proposal(line.standing, ""),
        details=ItemDetails(planned_minutes=line.minutes),
        shown_annexes={},
    )


def _merge(
    session: Session, actor: Actor | None, item: AgendaItem, line: PastedItem, fixed_headings: Collection[str]
) -> MergedItem:
    """Give a fixed item the heading and the rest of its line, but never in place of what somebody has typed there."""
    filled_fields: list[str] = []
    unchanged_fields: list[str] = []

    def fills(field: str, *, is_typed: bool) -> bool:
        (unchanged_fields if is_typed else filled_fields).append(field)
        return not is_typed

    values: agenda.ItemValues = {}
    is_renamed = item.heading.casefold() not in fixed_headings
    has_other_heading = line.heading.casefold().rstrip(".:") != item.heading.casefold().rstrip(".:")
    if has_other_heading and fills("rubrik", is_typed=is_renamed):
        values["heading"] = line.heading
    if line.presenter not in {"", item.presenter} and fills("föredragande", is_typed=bool(item.presenter)):
        values["presenter"] = line.presenter
    details = agenda.get_item_details(item)
    has_other_minutes = line.minutes and line.minutes != details.planned_minutes
    if has_other_minutes and fills("minuter", is_typed=bool(details.planned_minutes)):
        values["details"] = replace(details, planned_minutes=line.minutes)
    if blocks := [block for block in _list_blocks(line) if all(text not in item.background for text in block.values())]:
        filled_fields.append("bakgrund")
        values["background"] = item.background.append(*blocks)
    pasted_clauses = tuple(split_att_clauses(text for text in line.clauses if not leaves_name_blank(text)))
    has_other_clauses = pasted_clauses not in {(), tuple(item.free_texts)}
    fills_clauses = has_other_clauses and fills("att-satser", is_typed=_has_typed_clauses(session, item))
    if filled_fields:
        agenda.update_item(
            session, actor, item, clauses=pasted_clauses if fills_clauses else None, shown_annexes={}, **values
        )
    return MergedItem(item.heading, filled_fields, unchanged_fields)


def _has_typed_clauses(session: Session, item: AgendaItem) -> bool:
    """Return whether an item has other att-satser than those that a new agenda is given."""
    previous_name = agenda.map_previous_meeting_names(session, item.meeting.body_id).get(item.meeting, "")
    return not set(item.free_texts) <= {
        *default_proposal(item.standing, previous_name),
        *default_proposal(item.standing, ""),
    }


def remove_untouched_items(
    session: Session, *, actor: Actor | None, meeting: Meeting, item_ids: Collection[int]
) -> list[str]:
    """Remove the given items that nobody has written in since they were added; return the other items' headings."""
    queries.lock_meeting(session, meeting.id)
    items = [item for item in item_queries.list_item_entities(session, meeting.id) if item.id in item_ids]
    with_annexes = {annex.agenda_item_id for annex in meeting.annexes}
    items_with_content = [
        item
        for item in items
        if item.id in with_annexes or item.case_id or (item.version_id > 1 and (item.background or item.clauses))
    ]
    for item in items:
        if item not in items_with_content:
            agenda.remove_item(session, actor=actor, meeting=meeting, item_id=item.id)
    return [item.heading for item in items_with_content]
