"""Sample URLs for one §: attested immediately, unlocked or corrected."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.models import Correction
from app.meetings.minutes.models import MinutesVersion, Paragraph

Values = dict[str, Any]


def _sample_immediate_paragraphs(session: Session) -> Iterator[Values]:
    """The first § of the demonstration that has a frozen version of its own, and one without."""
    frozen_paragraph_ids = select(MinutesVersion.paragraph_id).where(MinutesVersion.paragraph_id.is_not(None))
    rows = (
        select(Meeting.held_on, Paragraph.number)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Paragraph.number.is_not(None))
        .order_by(Paragraph.id)
        .limit(1)
    )
    for condition in (Paragraph.id.in_(frozen_paragraph_ids), Paragraph.id.not_in(frozen_paragraph_ids)):
        for held_on, number in session.execute(rows.where(condition)):
            yield {"day": held_on, "number": number}


def _sample_voided_version(session: Session) -> Iterator[Values]:
    """The latest version that was unlocked, else the first that holds, which has no such page."""
    rows = (
        select(Meeting.held_on, MinutesVersion.id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .order_by(MinutesVersion.voided_at.is_(None), MinutesVersion.id)
        .limit(1)
    )
    for held_on, version_id in session.execute(rows):
        yield {"day": held_on, "version_id": version_id}


def _sample_attested_paragraph(session: Session) -> Iterator[Values]:
    """A § of attested minutes."""
    states = (MeetingState.ATTESTED, MeetingState.POSTED, MeetingState.FINAL)
    rows = (
        select(Meeting.held_on, Paragraph.number)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(Meeting.state.in_(states), Paragraph.number.is_not(None))
        .order_by(Paragraph.id)
        .limit(1)
    )
    for held_on, number in session.execute(rows):
        yield {"day": held_on, "number": number}


def _sample_correction(session: Session) -> Iterator[Values]:
    """The first rättelse, else a number that no rättelse has."""
    rows = (
        select(Meeting.held_on, Correction.number)
        .join(Meeting, Meeting.id == Correction.meeting_id)
        .order_by(Correction.id)
        .limit(1)
    )
    corrections = [{"day": day, "number": number} for day, number in session.execute(rows)]
    yield from corrections or _sample_attested_paragraph(session)


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "minutes.immediate": _sample_immediate_paragraphs,
    "minutes.immediate_word": _sample_immediate_paragraphs,
    "minutes.voided": _sample_voided_version,
    "minutes.voided_word": _sample_voided_version,
    "correction.new": _sample_attested_paragraph,
    "correction.waiting": _sample_attested_paragraph,
    "correction.correction": _sample_correction,
    "correction.printout": _sample_attested_paragraph,
    "correction.scan": _sample_correction,
    "correction.word": _sample_correction,
    "correction.sealed_pdf": _sample_correction,
}
