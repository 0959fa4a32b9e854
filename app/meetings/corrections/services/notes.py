"""The rättelser as the minutes, their extracts and the lists print them."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.domain.charter import Charter
from app.association.organisation.queries import settings as settings_queries
from app.kernel.database import secrecy
from app.meetings.corrections import queries
from app.meetings.corrections.domain.correction import (
    FIRST_PAGE,
    FIRST_PAGE_LABEL,
    CorrectionRequest,
    describe_correction,
    format_correction_title,
)
from app.meetings.corrections.models import Correction
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import ParagraphNote, format_label

if TYPE_CHECKING:
    from app.meetings.agenda.models import WaitingMatter


def list_paragraph_notes(session: Session, paragraph_ids: Sequence[int]) -> list[ParagraphNote]:
    """Return the rättelser of §§ as the minutes, their extracts and lists show them."""
    rows_by_paragraph = queries.map_corrections_by_paragraph(session, paragraph_ids)
    return _build_notes(session, [row for rows in rows_by_paragraph.values() for row in rows])


def map_meeting_notes(session: Session, meeting_id: int) -> dict[int, list[ParagraphNote]]:
    """Return a meeting's rättelser by the number of their §, or under ``FIRST_PAGE``."""
    rows = queries.list_meeting_corrections(session, meeting_id)
    notes: dict[int, list[ParagraphNote]] = {}
    for row, note in zip(rows, _build_notes(session, rows), strict=True):
        notes.setdefault(row.target, []).append(note)
    return notes


def list_extract_texts(session: Session, meeting_id: int, numbers: Sequence[int]) -> list[str]:
    """Return the rättelser of some §§, and of the first page, which every extract repeats."""
    notes = map_meeting_notes(session, meeting_id)
    texts = []
    for note in notes.get(FIRST_PAGE, ()):
        correction = queries.get_correction(session, meeting_id=meeting_id, number=note.number)
        is_quoted = may_quote(session, correction)
        texts.append(note.text if is_quoted else f"{note.title} gäller {FIRST_PAGE_LABEL} och återges inte här.")
    return texts + [note.text for number in sorted(set(numbers)) for note in notes.get(number, ())]


def may_quote(session: Session, correction: Correction) -> bool:
    """Say whether a rättelse may be quoted elsewhere. The first page can name a guest of any secret §."""
    paragraphs = minutes.list_paragraphs(session, correction.meeting_id) if correction.first_page else []
    return not any(secrecy.list_grounds(session, row) for row in [correction, *paragraphs])


def _build_notes(session: Session, rows: Sequence[queries.CorrectionRow]) -> list[ParagraphNote]:
    if not rows:
        return []
    charter = settings_queries.get_charter(session)
    notes = []
    for row in rows:
        label = paragraph_label(charter, row)
        correction = CorrectionRequest(row.was, row.should_be, row.reason)
        text = describe_correction(label, row.held_on, correction, made_by=row.made_by, made_on=row.made_on)
        title = format_correction_title(row.number)
        notes.append(ParagraphNote(paragraph_id=row.paragraph_id, number=row.number, title=title, text=text))
    return notes


def paragraph_label(charter: Charter, row: queries.CorrectionRow) -> str:
    """Return the label of the § that a rättelse corrects."""
    if row.is_first_page:
        return FIRST_PAGE_LABEL
    year = row.held_on.year
    return format_label(charter.get_paragraph_pattern(row.body_id, year), row.paragraph_number, year)


def name_waiting_matter(session: Session, matter: WaitingMatter) -> str:
    if matter.correction_id is None:
        return ""
    correction = session.get_one(Correction, matter.correction_id)
    label = FIRST_PAGE_LABEL if correction.first_page else f"§ {correction.paragraph.number}"
    return f"Rättelse av {label} den {correction.meeting.held_on.isoformat()}"
