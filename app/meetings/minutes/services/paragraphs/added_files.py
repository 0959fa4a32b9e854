"""Files that are added to a § while the minutes are written, such as a presentation or a written reservation."""

import hashlib
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.services import records as register_records
from app.kernel.core.actor import Actor
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.queries.draft_rows import list_added_files
from app.meetings.minutes.services.access import get_editable_paragraph, require_writable

if TYPE_CHECKING:
    from app.meetings.agenda.models import Annex, Meeting
    from app.meetings.minutes.models import Paragraph


def _lock_paragraph(session: Session, meeting: Meeting, paragraph_id: int) -> Paragraph:
    """Refuse once the minutes or the § are locked. The number needs the meeting's full lock, so that comes first."""
    agenda_queries.lock_meeting(session, meeting.id)
    require_writable(session, meeting)
    return get_editable_paragraph(session, meeting, paragraph_id)


def add_file(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    paragraph_id: int,
    filename: str,
    content: bytes,
    title: str = "",
    secrecy: str = "",
) -> Annex:
    """Make a file the §'s last annex. A double press finds the same bytes there, and adds nothing."""
    paragraph = _lock_paragraph(session, meeting, paragraph_id)
    sha256 = hashlib.sha256(content).hexdigest()
    for annex in list_added_files(session, paragraph.id):
        if annex.file_version.sha256 == sha256:
            annex.secrecy = annex.secrecy or secrecy.strip()
            return annex
    return agenda_services.add_paragraph_annex(
        session,
        actor=actor,
        meeting=meeting,
        paragraph_id=paragraph.id,
        item_id=paragraph.agenda_item_id,
        filename=filename,
        content=content,
        title=title,
        secrecy=secrecy,
    )


def remove_file(session: Session, *, actor: Actor | None, meeting: Meeting, paragraph_id: int, annex_id: int) -> None:
    """Remove a file that was added to the §, if it is still there. The summons's annexes always stay."""
    paragraph = _lock_paragraph(session, meeting, paragraph_id)
    for annex in list_added_files(session, paragraph.id):
        if annex.id == annex_id:
            agenda_services.remove_paragraph_annex(session, actor=actor, meeting=meeting, annex=annex)


def register_files(session: Session, facts: MinutesFacts) -> None:
    """Register the added files of attested minutes, since no summons has done so (rule O2)."""
    for paragraph in facts.paragraphs:
        for annex in (annex for annex in paragraph.annexes if annex.paragraph_id):
            register_records.register_record(
                session,
                actor=None,
                case_id=facts.case_id,
                content=f"Bilaga {annex.number} till protokollet, {paragraph.label}",
                file_version_ids=[annex.file_version_id],
                is_public=True,
            )
