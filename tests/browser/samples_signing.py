"""Sample URLs for signing: whole minutes, a single §, and signed PDFs."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Attestation, MinutesVersion, Paragraph

Values = dict[str, Any]


def _iter_frozen_versions(session: Session) -> Iterator[tuple[MinutesVersion, Values]]:
    """The newest frozen version in every state of a meeting, and every § by itself."""
    rows = (
        select(MinutesVersion, Meeting, Paragraph.number)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(MinutesVersion.voided_at.is_(None))
        .order_by(MinutesVersion.id.desc())
    )
    seen_states = set()
    for version, meeting, number in session.execute(rows):
        if number is not None:
            yield version, {"day": meeting.held_on, "number": number}
        elif meeting.state not in seen_states:
            seen_states.add(meeting.state)
            yield version, {"day": meeting.held_on}


def _sample_signing_pages(session: Session) -> Iterator[Values]:
    for _, values in _iter_frozen_versions(session):
        yield values


def _sample_scans(session: Session) -> Iterator[Values]:
    for version, values in _iter_frozen_versions(session):
        signer_query = select(Attestation.person_id).where(Attestation.minutes_version_id == version.id)
        person_id = session.scalars(signer_query.order_by(Attestation.id)).first()
        yield {**values, "person_id": person_id or 999999}


def _sample_signed_files(session: Session) -> Iterator[Values]:
    """Yield a missing file id, since nothing in the demo was signed externally."""
    for _, values in _iter_frozen_versions(session):
        yield {**values, "file_id": 999999}


BY_ENDPOINT: dict[str, Callable[[Session], Iterable[Values]]] = {
    "signing.attestation": _sample_signing_pages,
    "signing.frozen_word": _sample_signing_pages,
    "signing.word": _sample_signing_pages,
    "signing.scan": _sample_scans,
    "signing.replace_scan": _sample_scans,
    "signing.signed_file": _sample_signed_files,
    "signing.signed_pdf": _sample_signed_files,
}
