"""Decide which sub-items of an agenda item share its § in the minutes, and move one to a § of its own.

Sub-items that share a § are lettered subheadings ("mellanrubrik" blocks) in its background text.
"""

import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart, number_to_letters
from app.meetings.agenda.queries.items.agenda import get_item
from app.meetings.minutes import queries
from app.meetings.minutes.services.access import get_editable_paragraph, require_writable
from app.meetings.minutes.services.decision.outcomes import set_closed_doors
from app.meetings.minutes.services.paragraphs.paragraph_edits import add_paragraph

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem, Meeting
    from app.meetings.minutes.models import Paragraph


def shares_paragraph(item: AgendaItem, parent: AgendaItem, secret_ids: Container[int]) -> bool:
    """Return whether a sub-item has no decision, case or secrecy of its own, and so is part of its parent's §."""
    return (
        item.kind is ItemKind.INFORMATION
        and not item.clauses
        and item.case_id in {None, parent.case_id}
        and (item.id not in secret_ids or parent.id in secret_ids)
    )


def is_only_heading(item: AgendaItem, annexed_ids: Container[int | None]) -> bool:
    """Return whether an item has no content, and is not a standing item (such as the opening) with standard text."""
    has_content = item.background or item.clauses or item.case_id or item.id in annexed_ids
    return item.standing is StandingPart.NONE and not has_content


def format_subheading(item: AgendaItem, place: int) -> str:
    """Return "a) Rapport från Timrå" for the first sub-item in a §, with its presenter."""
    heading = f"{number_to_letters(place)}) {item.heading}"
    return f"{heading} (föredragande: {item.presenter})" if item.presenter else heading


def separate_sub_item(
    session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, item_id: int
) -> Paragraph:
    """Move a sub-item, with what is written under its subheading, to a § of its own.

    Raises:
        DomainError: ``minutes.no_sub_item``, ``minutes.subheading_gone``; ``minutes.not_open``.
    """
    require_writable(session, meeting)
    shared = get_editable_paragraph(session, meeting, paragraph_id)
    facts = queries.load_minutes(session, meeting.id)
    paragraph = facts.by_id(shared.id)
    if item_id not in dict(paragraph.sub_items):  # pairs of id and heading
        raise DomainError("minutes.no_sub_item")
    item = get_item(session, meeting_id=meeting.id, item_id=item_id)
    blocks = shared.background.blocks
    headings = [heading for _, heading in paragraph.sub_items]
    start, end = _find_section(blocks, item.heading, headings)
    # The new § follows the shared one, and any §§ of earlier sub-items.
    first_position = paragraph.agenda_position or 0
    earlier = [other for other in facts.paragraphs if first_position <= (other.agenda_position or -1) < item.position]
    after_id = (earlier or [paragraph])[-1].id
    # If the shared § was handled behind closed doors, so was the new one.
    closed_doors = secrecy.Ground(secrecy.CLOSED_DOORS, shared.__tablename__, shared.id)
    is_closed = closed_doors in secrecy.list_grounds(session, shared)
    where = {"after_id": after_id, "divided_id": shared.id}
    new_paragraph = add_paragraph(session, actor=actor, meeting=meeting, heading=item.heading, kind=item.kind, **where)
    new_paragraph.agenda_item_id = item.id
    new_paragraph.case_id = item.case_id
    new_paragraph.presented_by = item.presenter
    set_closed_doors(session, actor=actor, meeting=meeting, paragraph_id=new_paragraph.id, closed=is_closed)
    new_paragraph.background = RichText.from_blocks(blocks[start + 1 : end])
    remaining_blocks = [*blocks[:start], *blocks[end:]]
    shared.background = RichText.from_blocks(list(_reletter(remaining_blocks, headings)))
    return new_paragraph


def _find_section(blocks: Sequence[Mapping[str, Any]], heading: str, headings: Sequence[str]) -> tuple[int, int]:
    """Return the index of a sub-item's subheading, and that of the next sub-item's or of the end."""
    subheadings = [block.get("mellanrubrik", "") for block in blocks]
    starts = [index for index, text in enumerate(subheadings) if _is_subheading_of(text, [heading])]
    if len(starts) != 1:
        raise DomainError("minutes.subheading_gone", heading=heading)
    start = starts[0]
    for index in range(start + 1, len(blocks)):
        if _is_subheading_of(subheadings[index], headings):
            return start, index
    return start, len(blocks)


def _reletter(blocks: Iterable[Mapping[str, Any]], headings: Sequence[str]) -> Iterator[dict[str, Any]]:
    """Letter the sub-items' subheadings from a) again."""
    place = 0
    for block in blocks:
        lettered = re.fullmatch(r"[a-z]+\) (.+)", block.get("mellanrubrik", ""))
        if lettered and _is_subheading_of(lettered[0], headings):
            place += 1
            yield {**block, "mellanrubrik": f"{number_to_letters(place)}) {lettered[1]}"}
        else:
            yield dict(block)


def _is_subheading_of(subheading: str, headings: Sequence[str]) -> bool:
    """Return whether a subheading is one of these headings, apart from its letter and presenter."""
    without_presenter = subheading.partition(" (föredragande: ")[0]
    without_letter = without_presenter.partition(") ")[2]
    return without_presenter in headings or without_letter in headings
