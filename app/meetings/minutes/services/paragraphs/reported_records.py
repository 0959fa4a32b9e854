"""Let the minutes follow a corrected record that is reported to the board ("Meddelanden"), until they are signed."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.services.followers import FormerRecord
from app.kernel.core.actor import Actor
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items import reported_records
from app.meetings.agenda.domain.meeting.states import OPENED
from app.meetings.agenda.queries.items.reported_records import lock_reports, map_meetings
from app.meetings.agenda.services.items import reported_item
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import WRITING_STATES, MinutesFacts
from app.meetings.minutes.domain.terms import ATTESTED, Problem
from app.meetings.minutes.queries.frozen_versions import has_immediate_version
from app.meetings.minutes.services import access

if TYPE_CHECKING:
    from app.association.register.models import Record


def on_record_changed(session: Session, actor: Actor | None, record: Record, former: FormerRecord) -> None:
    """Update the titles of the record's annexes, or its bullet unless the secretary has reworded that.

    The text of a locked § cannot be written. Its bullet is found by :func:`warn_of_bullets` instead.
    """
    meeting = map_meetings(session, [record.id]).get(record.id)
    if meeting is None or access.lock_and_refresh_meeting(session, meeting.id).state not in OPENED - ATTESTED:
        return
    (matter,) = lock_reports(session, [record.id])
    item = next(item for item in meeting.items if item.id == matter.agenda_item_id)
    reported_item.retitle_annexes(session, item, matter, former)
    old_blocks = [
        {
            "punkt": reported_records.format_bullet(
                former.number, former.content, is_secret=False, is_approved=is_approved
            )
        }
        for is_approved in (True, False)
    ]
    new_block = {"punkt": reported_item.format_bullet(session, record)}
    for row in queries.list_paragraphs(session, meeting.id) if meeting.state in WRITING_STATES else ():
        blocks = [new_block if block in old_blocks else block for block in row.background.blocks]
        if blocks != list(row.background.blocks) and not has_immediate_version(session, row.id):
            row.background = RichText.from_blocks(blocks)
            reported_item.link_quotation(session, item, matter)
            access.record_audit(session, actor, row, "report_followed", f"rättade texten om handling {record.number}")


def warn_of_bullets(session: Session, facts: MinutesFacts) -> Iterator[Problem]:
    """Warn of a bullet that describes a record in other words than the register does."""
    for paragraph in facts.paragraphs:
        blocks = paragraph.background.blocks if isinstance(paragraph.background, RichText) else []
        bullets = [block["punkt"] for block in blocks if "punkt" in block]
        if not (bullets and paragraph.agenda_item_id):
            continue
        for matter in agenda_queries.list_matters_of_item(session, paragraph.agenda_item_id):
            record = matter.record
            quotes = [str(bullet) for bullet in bullets if reported_records.is_bullet_of(bullet, matter.heading)]
            if record and any(
                record.content not in quote and reported_records.UNQUOTED not in quote for quote in quotes
            ):
                sentence = f"handling {record.number} beskrivs på ett annat sätt i diariet."
                yield paragraph.warning("report_differs", sentence)
