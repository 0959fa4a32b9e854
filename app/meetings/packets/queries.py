"""Queries on packets, in deterministic order."""

from collections.abc import Collection
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.documents.files.models import FileVersion
from app.kernel.core.state_machine import JobState
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.packets.models import Packet, PdfCopy


def find_newest_packet(
    session: Session, meeting_id: int, *, drafts: bool = True, states: Collection[JobState] = tuple(JobState)
) -> Packet | None:
    """Return the most recently requested packet in any of the states, with its file."""
    statement = select(Packet).where(Packet.meeting_id == meeting_id, Packet.state.in_(states))
    if not drafts:
        statement = statement.where(Packet.of_draft.is_(False))
    newest_first = statement.order_by(Packet.id.desc()).limit(1)
    return session.scalar(newest_first.options(joinedload(Packet.file_version)))


def find_unconverted_annex(
    session: Session, media_types: Collection[str], skipped_sha256s: Collection[str], today: date
) -> FileVersion | None:
    """Return an office annex of a current summons that has no PDF copy yet, or None."""
    converted = select(PdfCopy.source_sha256)
    return session.scalar(
        select(FileVersion)
        .join(Annex, Annex.file_version_id == FileVersion.id)
        .join(Meeting, Meeting.id == Annex.meeting_id)
        .where(
            Meeting.state.in_((MeetingState.SUMMONED, MeetingState.IN_SESSION)),
            Meeting.held_on >= today,
            FileVersion.media_type.in_(media_types),
            FileVersion.sha256.not_in(converted),
            FileVersion.sha256.not_in(skipped_sha256s),
        )
        .order_by(Meeting.held_on, Annex.number, FileVersion.id)
        .limit(1)
    )


def find_pdf_copy_sha256(session: Session, sha256: str) -> str | None:
    """Return the SHA-256 of an office file's PDF copy, or None."""
    return session.scalar(select(PdfCopy.pdf_sha256).where(PdfCopy.source_sha256 == sha256))


def list_pdf_copies(session: Session, media_type: str) -> list[tuple[FileVersion, str]]:
    """Return each stored file of this type that has a PDF copy, with the copy's SHA-256."""
    rows = session.execute(
        select(FileVersion, PdfCopy.pdf_sha256)
        .join(PdfCopy, PdfCopy.source_sha256 == FileVersion.sha256)
        .where(FileVersion.media_type == media_type)
        .order_by(FileVersion.id)
    )
    return [(source, pdf_sha256) for source, pdf_sha256 in rows]
